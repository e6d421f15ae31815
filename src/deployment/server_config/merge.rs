//! Merges the command line of `ekd` with its variables or its config file, and its image's defaults.
//!
//! `ekd` runs this at its start. `deployment` runs it on the description of a container, and so
//! gets the settings that the server uses.

use std::ffi::OsString;
use std::path::Path;

use super::access_lists::{ACCESS_LISTS, is_text_lost};
use super::ignored::is_same_path;
use super::image::cfg_variables::CfgVariables;
use super::image::{OwnImage, default_host, drop_in};
use super::{Flag, FlagSupport, FlagValues, config_file, environment, own_variables};

/// The file system that the server sees. A relative path starts in its working directory.
pub(crate) trait ServerFiles {
    fn read(&self, path: &Path) -> Result<String, String>;
    fn is_file(&self, path: &Path) -> bool;
    /// Returns whether a data directory has a database.
    fn has_store(&self, data_dir: &Path) -> bool;
    /// Returns whether a data directory is on a volume, even if it does not exist yet.
    fn is_on_volume(&self, data_dir: &Path) -> bool;
}

/// Completes the `values` of the command line.
///
/// # Errors
/// A setting is invalid, or the config file cannot be read. The message can quote a value.
pub(crate) fn merge(
    mut values: FlagValues,
    mut variables: Vec<(OsString, OsString)>,
    image: &OwnImage,
    files: &dyn ServerFiles,
) -> Result<FlagValues, String> {
    if !values.is_set(Flag::ConfigFile) {
        let named = variables.extract_if(.., |(name, _)| *name == *"ETCD_CONFIG_FILE");
        environment::read(&mut values, named)?;
    }
    let mut cfg_variables = CfgVariables::default();
    if image.is_drop_in {
        cfg_variables = CfgVariables::take(&mut variables);
        drop_in::choose_sources(&mut values, &mut cfg_variables, files)?;
    }
    let config_file = values.path(Flag::ConfigFile);
    if let Some(path) = &config_file {
        values = from_file(path, &files.read(path)?, &values, &variables)?;
    }
    let has_fixed_data_dir = values.is_set(Flag::DataDir);
    own_variables::read(&mut values, &variables)?;
    if config_file.is_none() {
        environment::read(&mut values, variables)?;
        cfg_variables.check_listener(&values, image.uses_host_network)?;
    }
    // Release 0.7.0 ignored `ETCD_CFG_*`, and kept its data here.
    let plain_data_dir = values.data_dir();
    cfg_variables.apply(&mut values)?;
    if let Some(host) = &image.default_host {
        default_host::apply(&mut values, host, config_file.is_some())?;
    }
    if image.is_drop_in {
        drop_in::limit_default_host(&mut values, image, &cfg_variables);
        drop_in::apply(&mut values, has_fixed_data_dir, &plain_data_dir, &cfg_variables, files);
    }
    Ok(values)
}

/// As in etcd, the file replaces all of etcd's flags and variables. Our own flags still apply.
fn from_file(
    path: &Path,
    text: &str,
    command_line: &FlagValues,
    variables: &[(OsString, OsString)],
) -> Result<FlagValues, String> {
    let mut values = config_file::parse(&path.display().to_string(), text, command_line.dialect)?;
    values.warnings.extend_from_slice(&command_line.warnings);
    let (own, mut replaced): (Vec<_>, Vec<_>) =
        command_line.iter().partition(|(flag, _)| flag.support() == FlagSupport::Own);
    for (flag, value) in own {
        values.set(flag, value)?;
    }
    check_access_lists(&values, command_line, variables)?;
    replaced.retain(|(flag, value)| match flag {
        Flag::ConfigFile => false,
        Flag::DataDir => !is_same_path(value.as_ref(), &values.data_dir()),
        _ => values.text(*flag) != *value,
    });
    let mut ignored = Vec::new();
    for (flag, value) in replaced {
        let source = format!("--{flag}");
        let is_harmful = note_replaced(&mut values, path, &source, flag, value);
        if !is_harmful {
            ignored.push(source);
        }
    }
    for (name, value) in variables.iter().filter(|(_, value)| !value.is_empty()) {
        let name = name.to_string_lossy();
        let value = value.to_string_lossy();
        let value = value.trim().trim_matches(['"', '\'']);
        if environment::is_setting(&name) {
            let flag = environment::etcd_flag(&environment::flag_name(&name));
            let is_harmful =
                flag.is_some_and(|flag| note_replaced(&mut values, path, &name, flag, value));
            if !is_harmful {
                ignored.push(name.into_owned());
            }
        } else {
            environment::note_misspelling(&mut values, &name, value);
        }
    }
    if !ignored.is_empty() {
        values.warn(format!(
            "ignoring {}: the config file replaces flags and variables; move them into {}",
            ignored.join(", "),
            path.display()
        ));
    }
    Ok(values)
}

/// Records that the config file replaces a setting, if that can do harm. Returns whether it can.
fn note_replaced(
    values: &mut FlagValues,
    file: &Path,
    source: &str,
    flag: Flag,
    value: &str,
) -> bool {
    let line = config_file::line_for(flag, value);
    let text = format!(
        "{source} is ignored, because the config file replaces flags and variables; \
         remove it, or put `{line}` into {}",
        file.display()
    );
    values.ignore(flag, value, &text)
}

/// Fails if the config file would replace an access list from a flag or a variable.
fn check_access_lists(
    file: &FlagValues,
    command_line: &FlagValues,
    variables: &[(OsString, OsString)],
) -> Result<(), String> {
    for flag in ACCESS_LISTS {
        let is_lost = |value: &str| value != file.text(flag) && is_text_lost(file, flag, value);
        let variable = environment::variable(flag.name());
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
