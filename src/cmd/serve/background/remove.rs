//! `ekd rm` stops an instance, and deletes the files that `ekd` has created for it.

use std::fs::{self, File};
use std::io::{self, IsTerminal as _};
use std::path::{Path, PathBuf};

use super::claim::{lock_directory, open_private, remove_abandoned_data, remove_unused};
use super::control::stop_server;
use super::error::{Error, at};
use super::find::{Server, check_database, ready_server};
use super::own_files::{OwnFiles, names_in};
use super::paths::absolute;
use super::record::Record;
use super::{index, neighbors};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::Exit;
use crate::cmd::serve::data_dir::{has_store, likely_mistake};
use crate::cmd::serve::entry::print_error;
use crate::cmd::serve::log::{escape_log_line, write_stderr};
use crate::deployment::local_cluster;
use crate::format::data_dir::{GITIGNORE, INSTANCE_FILE, LOCK_FILE, LOG_FILE, layout};

/// What the command line of `ekd rm` or `ekd reset` allows.
#[derive(Clone, Copy, Default)]
pub(super) struct Consent {
    /// `--yes`
    pub(super) is_confirmed: bool,
    /// `--force`
    pub(super) is_forced: bool,
    /// Whether only a variable names the directory.
    pub(super) is_from_variable: bool,
}

/// Returns the absolute path of a directory that is no link.
pub(super) fn reject_link(directory: &Path) -> Result<PathBuf, Error> {
    // Remove a trailing slash, with which the system would resolve a link.
    let directory = PathBuf::from_iter(Path::new(&absolute(directory)).components());
    if directory.is_symlink() {
        let target = directory.canonicalize().map_err(at(&directory))?;
        return Err(Error::Link { link: directory, target });
    }
    Ok(directory)
}

pub(super) fn remove(directory: &Path, consent: Consent) -> Result<Exit, Error> {
    let directory = &reject_link(directory)?;
    let name = directory.display();
    let names = names_in(directory)?;
    if names.is_empty() {
        let text = format!("there is no instance in {name}");
        print_error(&Diagnostic::new(text).hints(neighbors::hints(directory)).to_string());
        return Ok(Exit::Success);
    }
    let has = |own: &str| names.iter().any(|name| name == own);
    // Wait for a server that is starting, because only a ready server says whether its data is
    // temporary.
    if Server::in_directory(directory)?.is_some() && Record::last(directory).is_none() {
        ready_server(directory)?;
    }
    let server = Server::of_instance(directory)?;
    let record = Record::last(directory);
    // Refuse if a temporary server uses a directory that also has stored data. A script that
    // removed its temporary server this way would delete the stored instance whenever that server
    // had failed to start.
    if record.is_some_and(|record| record.is_temporary) && has(layout::MEMBER) {
        return Err(Error::Borrowed(directory.clone()));
    }
    let files = OwnFiles::find(directory, consent)?;
    if server.is_none() {
        if ![INSTANCE_FILE, LOCK_FILE, LOG_FILE].into_iter().any(has) && !has_store(directory) {
            return Err(Error::NotAnInstance(directory.clone()));
        }
        check_unused(&files)?;
    }
    let action = if server.is_some() { "Stop the instance in" } else { "Remove the instance in" };
    ask(consent, &format!("{action} {name}, and delete its data?"))?;
    let canonical = directory.canonicalize().map_err(at(directory))?;
    server.map_or(Ok(()), |server| stop_server(&server, directory, ""))?;
    // A temporary server or cluster removes its own directory.
    if directory.exists() {
        remove_abandoned_data(directory);
        delete(directory, consent)?;
    }
    index::remove(&canonical);
    let mut kept = names_in(directory)?;
    kept.retain(|name| name != GITIGNORE);
    // Leave an empty log. Without one, the next start would take a kept backup for the data that it
    // should serve.
    if !kept.is_empty() && likely_mistake(directory).is_some() {
        open_private(directory, LOG_FILE).map_err(at(directory))?;
    }
    if kept.is_empty() {
        print_error(&format!("removed {name}"));
    } else {
        print_error(&format!("removed the instance in {name}, and kept {}", kept.join(", ")));
    }
    Ok(Exit::Success)
}

pub(super) fn ask(consent: Consent, question: &str) -> Result<(), Error> {
    if consent.is_confirmed {
        return Ok(());
    }
    if !io::stdin().is_terminal() || !io::stderr().is_terminal() {
        return Err(Error::NeedsYes);
    }
    write_stderr(&format!("{} [y/N] ", escape_log_line(question)));
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).map_err(at("stdin".as_ref()))?;
    matches!(&*answer.trim().to_lowercase(), "y" | "yes").then_some(()).ok_or(Error::Declined)
}

/// Fails if etcd or a foreground `ekd` has one of the stores.
fn check_unused(files: &OwnFiles) -> Result<(), Error> {
    files.stores.iter().try_for_each(|store| check_database(store, File::try_lock))
}

/// Holds the locks of a start, so that none can use a store that is half deleted.
fn delete(directory: &Path, consent: Consent) -> Result<(), Error> {
    let _lock = lock_directory(directory, false)?.ok_or(Error::Unsettled(directory.to_owned()))?;
    // List the files again, because they may have changed during the question.
    let deleted = OwnFiles::find(directory, consent).and_then(|files| {
        let _cluster_lock = if files.is_cluster {
            Some(local_cluster::lock(directory).map_err(|error| Error::Flags(error.to_string()))?)
        } else {
            None
        };
        check_unused(&files)?;
        files.delete()
    });
    let path = directory.join(LOCK_FILE);
    deleted.and(fs::remove_file(&path).map_err(at(&path)))?;
    remove_unused(directory);
    Ok(())
}
