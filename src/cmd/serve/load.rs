//! Merges the command line with the environment or the config file.

use std::ffi::OsString;
use std::path::Path;

use super::access_lists::{ACCESS_LISTS, is_text_lost};
use super::flags::{Support, Values};
use super::{config_file, default_host, environment};
use crate::cmd::config;

/// `ekd run` ignores the variables of these flags, since they may describe a production server.
const LOCATION_FLAGS: [&str; 7] = [
    "data-dir",
    "wal-dir",
    "listen-client-urls",
    "listen-client-http-urls",
    "listen-metrics-urls",
    "advertise-client-urls",
    "config-file",
];

/// Completes the values from the command line. `for_command` is set for `ekd run`.
pub(super) fn load(mut values: Values, for_command: bool) -> Result<Values, String> {
    let mut variables: Vec<_> = config::whole_environment().collect();
    if for_command {
        let ignored = LOCATION_FLAGS.map(environment::variable);
        variables.retain(|(name, _)| !ignored.iter().any(|each| name == each.as_str()));
    }
    if !values.is_set("config-file") {
        let named = variables.extract_if(.., |(name, _)| *name == *"ETCD_CONFIG_FILE");
        environment::read(&mut values, named)?;
    }
    let config_file = values.path("config-file");
    match &config_file {
        Some(path) => values = from_file(path, &values, &variables)?,
        None => environment::read(&mut values, variables)?,
    }
    if for_command {
        apply_run_defaults(&mut values);
    } else if let Some(host) = config::variable(default_host::VARIABLE) {
        default_host::apply(&mut values, &host.to_string_lossy(), config_file.is_some())?;
    }
    Ok(values)
}

/// As in etcd, the file replaces all of etcd's flags and variables. Our own flags still apply.
fn from_file(
    path: &Path,
    command_line: &Values,
    variables: &[(OsString, OsString)],
) -> Result<Values, String> {
    let mut values = config_file::read(path)?;
    values.warnings.extend_from_slice(&command_line.warnings);
    let mut ignored = Vec::new();
    for (flag, value) in command_line.iter().filter(|(flag, _)| flag.name != "config-file") {
        if flag.support == Support::Own {
            values.set(flag, value)?;
        } else if values.text(flag.name) != value {
            ignored.push(format!("--{}", flag.name));
        }
    }
    check_access_lists(&values, command_line, variables)?;
    let set = variables.iter().filter(|(_, value)| !value.is_empty());
    let names = set.filter_map(|(name, _)| name.to_str());
    ignored.extend(names.filter(|name| environment::is_setting(name)).map(str::to_owned));
    if !ignored.is_empty() {
        values.warn(format!(
            "ignoring {}: the config file replaces flags and variables; move them into {}",
            ignored.join(", "),
            path.display()
        ));
    }
    Ok(values)
}

/// Fails if the config file would replace an access list from a flag or a variable.
fn check_access_lists(
    file: &Values,
    command_line: &Values,
    variables: &[(OsString, OsString)],
) -> Result<(), String> {
    for flag in ACCESS_LISTS {
        let is_lost = |value: &str| value != file.text(flag) && is_text_lost(file, flag, value);
        let variable = environment::variable(flag);
        let source = if is_lost(command_line.text(flag)) {
            format!("--{flag}")
        } else if variables
            .iter()
            .any(|(name, value)| *name == *variable && is_lost(&value.to_string_lossy()))
        {
            variable
        } else {
            continue;
        };
        return Err(format!(
            "{source} restricts access, but the config file replaces flags and variables; move it into the file"
        ));
    }
    Ok(())
}

/// By default `ekd run` takes a free port, keeps no data and logs only warnings.
fn apply_run_defaults(values: &mut Values) {
    for (flag, default, alternatives) in [
        ("port", "0", &["listen-client-urls"][..]),
        ("ephemeral", "true", &["data-dir", "from"]),
        ("log-level", "warn", &["log-outputs"]),
    ] {
        if !values.is_set(flag) && !alternatives.iter().any(|name| values.is_set(name)) {
            values.put(flag, default);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn run_defaults_yield_to_flags() {
        for (line, expected) in [("", (0, true)), ("--data-dir=x --port=7", (7, false))] {
            let mut values = Values::from_line(line);
            apply_run_defaults(&mut values);
            assert_eq!((values.uint("port"), values.boolean("ephemeral")), expected);
        }
    }
}
