//! Finds the directory that a command means.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::error::Error;
use super::index;
use crate::cmd::serve::load::Loader;
use crate::data_dir::{INSTANCE_FILE, LOCK_FILE, LOG_FILE, layout};
use crate::server_config::image::default_data_dir;
use crate::server_config::{self, Parsed, Values};

/// Chooses the directory as the server does. `flag` returns the value of a flag.
pub(super) fn by_flags<'a>(
    flag: impl Fn(&'static str) -> Option<&'a str>,
) -> Result<PathBuf, Error> {
    if let Some(directory) = flag("data-dir") {
        return Ok(directory.into());
    }
    let mut values = Values::default();
    for name in ["name", "config-file"] {
        if let Some(value) = flag(name) {
            values.put(name, value);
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
    directories.retain(|directory| name_of(directory) == name);
    directories
}

/// Finds an instance [`nearby`], or else the only one that is [`listed`] under this name.
pub(super) fn by_word(word: &str) -> Result<PathBuf, Error> {
    if let Some(directory) = nearby(word) {
        return Ok(directory);
    }
    match listed(word) {
        found if found.len() == 1 => Ok(found[0].clone()),
        found => Err(Error::NoInstance { word: word.to_owned(), found }),
    }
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
    let directory = by_word(word).map_err(|error| error.diagnostic().to_string())?;
    let others = [&args[1..at], &args[at + 1..]].concat();
    if let Parsed::Values(flags) = server_config::parse(&others)
        && (flags.is_set("name") || flags.is_set("data-dir"))
    {
        return Err(format!("{word} selects the instance; remove --name and --data-dir"));
    }
    args[at] = match directory == Path::new(&default_data_dir(word)) && !word.contains('/') {
        true => format!("--name={word}").into(),
        false => format!("--data-dir={}", directory.display()).into(),
    };
    Ok(args)
}
