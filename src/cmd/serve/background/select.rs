//! Finds the directory that a command means.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::error::Error;
use super::index;
use crate::cmd::config;
use crate::cmd::serve::entry::print_error;
use crate::cmd::serve::load::Loader;
use crate::deployment::server_config::image::default_data_dir;
use crate::deployment::server_config::{self, Flag, Parsed, Values};
use crate::format::data_dir::{INSTANCE_FILE, LOCK_FILE, LOG_FILE, layout};

/// Chooses the directory as the server does.
pub(super) fn by_flags<'a>(value_of: impl Fn(Flag) -> Option<&'a str>) -> Result<PathBuf, Error> {
    if let Some(directory) = value_of(Flag::DataDir) {
        return Ok(directory.into());
    }
    let mut values = Values::default();
    for flag in [Flag::Name, Flag::ConfigFile] {
        if let Some(value) = value_of(flag) {
            values.put(flag, value);
        }
    }
    Ok(Loader::new(false).load(values).map_err(Error::Flags)?.values.data_dir())
}

/// Returns the name under which `ekd list` shows a directory.
pub(super) fn name_of(directory: &Path) -> String {
    let name = directory.file_name().unwrap_or_default().to_string_lossy();
    name.strip_suffix(".etcd").unwrap_or(&name).to_owned()
}

/// Finds an instance by its directory, or by a name in the working directory.
pub(super) fn nearby(word: &str) -> Option<PathBuf> {
    let own_files = [INSTANCE_FILE, LOCK_FILE, LOG_FILE, layout::MEMBER];
    let is_instance = |path: &PathBuf| own_files.iter().any(|name| path.join(name).exists());
    [default_data_dir(word).into(), word.into()].into_iter().find(is_instance)
}

/// Returns the directories that `ekd list` shows under this name.
pub(super) fn listed(name: &str) -> Vec<PathBuf> {
    // Without an index, no name is listed.
    let mut directories = index::directories().unwrap_or_default();
    // Any project can have an instance with the default name, so that name identifies none.
    directories.retain(|directory| name_of(directory) == name && name != "default");
    directories
}

/// Finds an instance [`nearby`], or else the only one that is [`listed`] under this name.
pub(super) fn by_word(word: &str) -> Result<PathBuf, Error> {
    if let Some(directory) = nearby(word) {
        return Ok(directory);
    }
    let [directory] = <[PathBuf; 1]>::try_from(listed(word)).map_err(|found| {
        Error::NoInstance { word: word.to_owned(), is_listed: !found.is_empty() }
    })?;
    print_error(&format!("using the instance in {}", directory.display()));
    Ok(directory)
}

/// Replaces the name of an instance among the flags of `ekd start` or `ekd restart` with a flag.
pub(in crate::cmd::serve) fn respell_instance(args: &[OsString]) -> Result<Vec<OsString>, String> {
    let mut args = args.to_vec();
    let is_flags = |flags: &[OsString]| matches!(server_config::parse(flags), Parsed::Values(_));
    let is_word =
        |at: &usize| !args[*at].as_encoded_bytes().starts_with(b"-") && is_flags(&args[1..*at]);
    let Some(at) = (1..args.len()).find(is_word) else { return Ok(args) };
    // The error for a stray file says which flag takes it.
    let Some(word) = args[at].to_str().filter(|it| !it.is_empty() && !Path::new(it).is_file())
    else {
        return Ok(args);
    };
    let others = [&args[1..at], &args[at + 1..]].concat();
    let Parsed::Values(flags) = server_config::parse(&others) else {
        return Ok([&args[..1], &others].concat());
    };
    if flags.is_set(Flag::Name) || flags.is_set(Flag::DataDir) {
        return Err(format!("{word} selects the instance; remove --name and --data-dir"));
    }
    // Flags change what an instance remembers, so they need more than a name from elsewhere.
    let directory = match nearby(word) {
        None if !others.is_empty() => {
            Err(Error::NoInstance { word: word.to_owned(), is_listed: !listed(word).is_empty() })
        }
        _ => by_word(word),
    };
    let directory = directory.map_err(|error| error.diagnostic().to_string())?;
    // Either of these would override the directory that a name implies.
    let has_other_source = flags.is_set(Flag::ConfigFile)
        || ["ETCD_DATA_DIR", "ETCD_CONFIG_FILE"]
            .iter()
            .any(|name| config::variable(name).is_some());
    let is_name = directory == Path::new(&default_data_dir(word)) && !word.contains('/');
    args[at] = match is_name && !has_other_source {
        true => format!("--name={word}").into(),
        false => format!("--data-dir={}", directory.display()).into(),
    };
    Ok(args)
}
