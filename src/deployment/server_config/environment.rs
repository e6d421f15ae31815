//! Reads flags from environment variables: `--data-dir` is `ETCD_DATA_DIR`.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt as _;

use super::ignored::{IgnoredSetting, flag_in_variable, harm};
use super::{Flag, FlagSupport, FlagValues, legacy};
use crate::base::go::flags::quoted;

const PREFIX: &str = "ETCD_";

/// The value of an unknown variable is not logged if its name contains one of these.
const SECRET_MARKERS: [&str; 7] = ["PASS", "PWD", "SECRET", "TOKEN", "KEY", "USER", "AUTH"];

pub(crate) fn variable(flag: &str) -> String {
    format!("{PREFIX}{}", flag.to_uppercase().replace('-', "_"))
}

/// Whether a variable stands for a current or an old flag.
pub(crate) fn is_setting(name: &str) -> bool {
    let name = flag_name(name);
    etcd_flag(&name).is_some() || legacy::find(&name).is_some()
}

/// The inverse of [`variable`]. Empty if there is none.
pub(crate) fn flag_name(name: &str) -> String {
    let flag = name.strip_prefix(PREFIX).unwrap_or_default().to_lowercase().replace('_', "-");
    if variable(&flag) == name { flag } else { String::new() }
}

/// Our own flags have no `ETCD_` variable: Kubernetes sets `ETCD_PORT` for a service named etcd.
pub(crate) fn etcd_flag(name: &str) -> Option<Flag> {
    Flag::from_name(name).filter(|flag| flag.support() != FlagSupport::Own)
}

/// Adds the settings in `environment` to `values`.
///
/// # Errors
/// A value is invalid, or a flag and its variable are both set. The messages are etcd's.
pub(crate) fn read(
    values: &mut FlagValues,
    environment: impl IntoIterator<Item = (OsString, OsString)>,
) -> Result<(), String> {
    let mut variables: Vec<_> = (environment.into_iter())
        .filter_map(|(name, value)| Some((name.into_string().ok()?, value)))
        .filter(|(name, _)| name.starts_with(PREFIX))
        .collect();
    variables
        .sort_by_cached_key(|(name, _)| (legacy::find(&flag_name(name)).is_some(), name.clone()));
    for (name, raw) in &variables {
        let flag = flag_name(name);
        let raw = raw.as_bytes();
        if let Some(flag) = etcd_flag(&flag) {
            set(values, name, flag, raw)?;
        } else if let Some(old) = legacy::find(&flag) {
            // etcd 3.7 does not know these variables, so a bad value must not stop the server.
            let applied = values.unquote(name, None, raw).and_then(|value| match value {
                "" => Ok(()),
                value => old.apply(values, name, value),
            });
            applied.unwrap_or_else(|error| values.warn(format!("{name} is ignored: {error}")));
        } else if flag == Flag::ClientCertAllowedCn.name()
            && !raw.is_empty()
            && !values.is_set(Flag::ClientCertAllowedCn)
        {
            return Err(format!("{name} is not supported; use --{flag}"));
        } else {
            values.unknown_variables.push(describe_unknown(name, raw));
        }
    }
    for (name, raw) in variables.iter().filter(|(name, _)| !is_setting(name)) {
        note_misspelling(values, name, &raw.to_string_lossy());
    }
    Ok(())
}

/// Call this for an unknown variable, after all settings have been read.
pub(super) fn note_misspelling(values: &mut FlagValues, name: &str, value: &str) {
    let Some(flag) = flag_in_variable(name) else { return };
    let correct = match flag.support() {
        FlagSupport::Own => format!("--{flag}"),
        _ => variable(flag.name()),
    };
    let text = format!("{name} is not a known variable; did you mean {correct}?");
    let found = harm(values, flag, value).map(|harm| IgnoredSetting { text, harm });
    values.misspelled_variables.extend(found);
}

fn set(values: &mut FlagValues, name: &str, flag: Flag, raw: &[u8]) -> Result<(), String> {
    if flag.support() == FlagSupport::Obsolete {
        return Ok(());
    }
    let invalid = |error| format!("invalid value {} for {name}: {error}", quoted(raw));
    let value = values.unquote(name, Some(flag), raw).map_err(invalid)?;
    if value.is_empty() {
        values.empty_variables.push(flag);
        return Ok(());
    }
    if values.is_set(flag) {
        return Err(format!(
            "conflicting environment variable is shadowed by corresponding command-line flag (either unset environment variable or disable flag): {name}"
        ));
    }
    values.set(flag, value).map_err(invalid)
}

/// Returns the variable as it is logged, and etcd's message for it.
fn describe_unknown(name: &str, value: &[u8]) -> (String, &'static str) {
    if name == "ETCD_VERSION" || name == "ETCD_UNSUPPORTED_ARCH" {
        return (name.to_owned(), "cannot set special environment variable");
    }
    let is_secret = SECRET_MARKERS.iter().any(|marker| name.contains(marker));
    let value = if is_secret { "<hidden>".into() } else { String::from_utf8_lossy(value) };
    (format!("{name}={value}"), "unrecognized environment variable")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(line: &str, pairs: &[(&str, &str)]) -> Result<FlagValues, String> {
        let mut values = FlagValues::from_line(line);
        read(&mut values, pairs.iter().map(|(name, value)| (name.into(), value.into())))?;
        Ok(values)
    }

    #[test]
    fn variables_set_flags_and_unknown_ones_are_reported() {
        let pairs = [
            ("ETCD_MAX_WALS", "7"),
            ("ETCD_FOO", "a"),
            ("ETCD_PORT", "tcp://10.0.0.1:2379"),
            ("ETCD_ROOT_PASSWORD", "hunter2"),
            ("ETCD_VERSION", "3"),
            ("HOME", "/"),
            ("ETCD_DATA_DIR", ""),
        ];
        let values = load("", &pairs).unwrap();
        assert_eq!(values.uint(Flag::MaxWals), 7);
        assert!(!values.is_set(Flag::DataDir) && !values.is_set(Flag::Port));
        let expected = [
            ("ETCD_FOO=a", "unrecognized environment variable"),
            ("ETCD_PORT=tcp://10.0.0.1:2379", "unrecognized environment variable"),
            ("ETCD_ROOT_PASSWORD=<hidden>", "unrecognized environment variable"),
            ("ETCD_VERSION", "cannot set special environment variable"),
        ];
        assert_eq!(values.unknown_variables, expected.map(|(name, text)| (name.to_owned(), text)));
    }

    #[test]
    fn conflicts_and_invalid_values_are_errors() {
        let error = load("--name=a", &[("ETCD_NAME", "b")]).unwrap_err();
        assert!(error.starts_with("conflicting environment variable is shadowed"), "{error}");
        let error = load("", &[("ETCD_MAX_WALS", "abc")]).unwrap_err();
        assert_eq!(error, "invalid value \"abc\" for ETCD_MAX_WALS: parse error");
    }

    #[test]
    fn old_variables_apply_but_never_stop_the_server() {
        let pairs = [
            ("ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT", "7"),
            ("ETCD_EXPERIMENTAL_MAX_LEARNERS", "2"),
            ("ETCD_MAX_LEARNERS", "3"),
            ("ETCD_DEBUG", "maybe"),
            ("ETCD_PROXY", "on"),
        ];
        let values = load("", &pairs).unwrap();
        assert_eq!((values.int(Flag::CompactionBatchLimit), values.int(Flag::MaxLearners)), (7, 3));
        assert_eq!(values.warnings.len(), 3, "{:?}", values.warnings);
    }
}
