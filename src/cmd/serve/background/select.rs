//! Finds the directory that a command means. Only `ekd logs` looks beyond the working directory.

use std::path::{Path, PathBuf};

use super::error::Error;
use super::index;
use crate::base::text::shell::quote;
use crate::cmd::config;
use crate::cmd::serve::command_line::CommandLine;
use crate::cmd::serve::entry::print_error;
use crate::cmd::serve::error::stray_argument;
use crate::cmd::serve::load::Loader;
use crate::deployment::server_config::ignored::is_same_path;
use crate::deployment::server_config::image::default_data_dir;
use crate::deployment::server_config::{Flag, FlagValues};
use crate::format::data_dir::{INSTANCE_FILE, LOCK_FILE, LOG_FILE, layout};

/// Chooses the directory as the server does.
pub(super) fn by_flags(flags: &FlagValues) -> Result<PathBuf, Error> {
    if let Some(directory) = flags.path(Flag::DataDir) {
        return Ok(directory);
    }
    let mut values = FlagValues::default();
    for flag in [Flag::Name, Flag::ConfigFile].into_iter().filter(|flag| flags.is_set(*flag)) {
        values.put(flag, flags.text(flag));
    }
    Ok(Loader::new(false).load(values).map_err(Error::Flags)?.values.data_dir())
}

/// Returns the name under which `ekd list` shows a directory.
pub(super) fn name_of(directory: &Path) -> String {
    let name = directory.file_name().unwrap_or_default().to_string_lossy();
    name.strip_suffix(".etcd").unwrap_or(&name).to_owned()
}

/// Finds an instance by its directory, or by a name in the working directory.
fn nearby(word: &str) -> Option<PathBuf> {
    let own_files = [INSTANCE_FILE, LOCK_FILE, LOG_FILE, layout::MEMBER];
    let is_instance = |path: &PathBuf| own_files.iter().any(|name| path.join(name).exists());
    [default_data_dir(word).into(), word.into()].into_iter().find(is_instance)
}

/// Returns the directories that `ekd list` shows under this name.
fn listed(name: &str) -> Vec<PathBuf> {
    // Treat an unreadable index as empty.
    let mut directories = index::directories().unwrap_or_default();
    // Any project can have an instance with the default name, so that name identifies none.
    directories.retain(|directory| name_of(directory) == name && name != "default");
    directories
}

/// Returns the directory of a name or a path, which need not hold an instance.
pub(super) fn by_word(word: &str) -> PathBuf {
    let is_path = word.contains('/') || word.ends_with(".etcd") || Path::new(word).is_dir();
    nearby(word)
        .unwrap_or_else(|| if is_path { word.into() } else { default_data_dir(word).into() })
}

/// Like [`by_word`], but also finds the only instance that is [`listed`] under this name.
pub(super) fn by_word_anywhere(word: &str) -> PathBuf {
    if nearby(word).is_none()
        && let Ok([directory]) = <[PathBuf; 1]>::try_from(listed(word))
    {
        print_error(&format!("using the instance in {}", directory.display()));
        return directory;
    }
    by_word(word)
}

/// Returns the directory whose data a command deletes, and whether only a variable names it.
pub(super) fn for_deletion(line: &CommandLine) -> Result<(PathBuf, bool), Error> {
    if let Some(word) = line.matches.get_one::<String>("instance") {
        if nearby(word).is_none() && !listed(word).is_empty() {
            return Err(Error::NoInstance { word: word.clone(), is_listed: true });
        }
        return Ok((by_word(word), false));
    }
    let flags = &line.flags;
    let directory = by_flags(flags)?;
    let is_from_variable =
        !flags.is_set(Flag::ConfigFile) && !is_same_path(&directory, &flags.data_dir());
    if is_from_variable && flags.is_set(Flag::Name) {
        return Err(Error::Ambiguous { name: flags.text(Flag::Name).to_owned(), directory });
    }
    Ok((directory, is_from_variable))
}

/// Returns the flags of `ekd start` or `ekd restart`, with one that selects the instance they name.
pub(in crate::cmd::serve) fn start_flags(line: CommandLine) -> Result<FlagValues, String> {
    let CommandLine { matches, mut flags } = line;
    let Some(word) = matches.get_one::<String>("instance") else { return Ok(flags) };
    // The error for a stray file says which flag takes it.
    if Path::new(word).is_file() {
        return Err(stray_argument(word.as_ref()));
    }
    if flags.is_set(Flag::Name) || flags.is_set(Flag::DataDir) {
        return Err(format!("{word} selects the instance; remove --name and --data-dir"));
    }
    let directory = nearby(word).ok_or_else(|| {
        let error = Error::NoInstance { word: word.clone(), is_listed: !listed(word).is_empty() };
        error.diagnostic().to_string()
    })?;
    // Either of these would override the directory that a name implies.
    let has_other_source = flags.is_set(Flag::ConfigFile)
        || ["ETCD_DATA_DIR", "ETCD_CONFIG_FILE"]
            .iter()
            .any(|name| config::variable(name).is_some());
    let is_name = directory == Path::new(&default_data_dir(word)) && !word.contains('/');
    if is_name && !has_other_source {
        flags.put(Flag::Name, word);
    } else {
        flags.put(Flag::DataDir, &directory.to_string_lossy());
    }
    Ok(flags)
}

/// Returns the flags with which another command in this shell selects the same instance.
pub(in crate::cmd::serve) fn spell(flags: &FlagValues) -> String {
    let selectors = [Flag::ConfigFile, Flag::DataDir, Flag::Name];
    match selectors.into_iter().find(|flag| flags.is_set(*flag)) {
        Some(flag) => format!(" --{flag} {}", quote(flags.text(flag))),
        None => String::new(),
    }
}
