//! Makes this process the only background server of a directory.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::mem::ManuallyDrop;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::env::Variables;
use super::error::{Error, Remedy, at};
use super::find::{SHORT_TIMEOUT, Server, TIMEOUT, attempts, check_database};
use super::index::IndexEntry;
use super::instance::is_trusted;
use super::launcher::Launcher;
use super::lock::try_lock;
use super::paths::{absolute, is_stream};
use super::record::{OldCommand, Record, input_version};
use super::restart::Handover;
use super::seed_change::{needs_new_store, reset_hint};
use super::setting_map::SettingMap;
use super::spec::InstanceSpec;
use crate::cmd::serve::temporary_dir;
use crate::deployment::server_config::{Flag, FlagValues};
use crate::format::data_dir::{GITIGNORE, LOCK_FILE, LOG_FILE, layout};
use crate::maintain::{AtomicFile, FileOwner, is_at};
use crate::server::{self, OwnedDirectory};

/// The directory is usually in a project, and can hold a password.
const IGNORE_ALL: &str = "# Created by `ekd start`.\n*\n";

pub(super) enum Claimed {
    New(Box<Claim>),
    /// A server with the same settings is ready.
    Running(Box<Record>),
}

/// The locked file. Dropping this removes it, and also the log if the directory has no data.
pub(super) struct Claim {
    directory: PathBuf,
    /// Only the end of the process releases the lock, because `ekd stop` waits for that.
    file: ManuallyDrop<File>,
    pub(super) owned: Arc<OwnedDirectory>,
    launcher: Launcher,
    flags: SettingMap,
    input_version: Option<String>,
    is_temporary: bool,
    is_new_directory: bool,
    /// The log is the only record of a failure, so only a clean stop removes it.
    pub(super) keeps_log: bool,
    index_entry: IndexEntry,
}

impl Claim {
    /// Waits for a server that is starting or stopping. Only `ekd start` accepts a ready one.
    pub(super) fn acquire(values: &FlagValues, launcher: &Launcher) -> Result<Claimed, Error> {
        let is_start = launcher.is_start;
        let directory = values.data_dir();
        let is_temporary = values.is_temporary();
        let flags = SettingMap::effective(values);
        let is_new_directory = !directory.exists();
        check_backup(values, &directory)?;
        for () in attempts(if is_start { TIMEOUT } else { SHORT_TIMEOUT }) {
            // This reads the lock file, so it must come before this process holds the lock.
            remove_abandoned_data(&directory);
            let is_new = !directory.exists();
            let lock = lock_directory(&directory, !is_temporary)?;
            // Of two simultaneous starts, the one that creates the directory may not get the lock.
            if is_new && is_start {
                ignore_in_git(&directory);
            }
            if let Some(file) = lock {
                let owned = OwnedDirectory::new(&file, directory.join(LOCK_FILE));
                let claim = Self {
                    owned: owned.map_err(at(&directory))?,
                    directory,
                    file: ManuallyDrop::new(file),
                    launcher: launcher.clone(),
                    flags,
                    input_version: input_version(values),
                    is_temporary,
                    is_new_directory,
                    keeps_log: true,
                    index_entry: IndexEntry::default(),
                };
                claim.withdraw().map_err(at(&claim.directory))?;
                if !is_temporary {
                    check_database(&claim.directory, File::try_lock)?;
                }
                return Ok(Claimed::New(Box::new(claim)));
            }
            let Some(server) = Server::in_directory(&directory)? else { continue };
            let Some(record) = server.into_record(&directory)? else { continue };
            if !is_start {
                return Err(Error::InUse { directory, pid: record.pid });
            }
            let changed = record.differences(values);
            if !changed.is_empty() {
                let describe = |flag: &Flag| record.flags.describe_change(&flags, *flag);
                let differences = changed.iter().map(describe).collect();
                let remedy = if needs_new_store(values, &changed, &record).is_some() {
                    Remedy::Reset(reset_hint(values))
                } else if record.is_temporary == is_temporary {
                    Remedy::Restart
                } else {
                    Remedy::Stop
                };
                return Err(Error::OtherSettings { directory, differences, remedy });
            }
            check_current(values, &record)?;
            return Ok(Claimed::Running(Box::new(record)));
        }
        Err(Error::Unsettled(directory))
    }

    pub(super) fn open_log(&self) -> Result<(PathBuf, File), Error> {
        let path = self.directory.join(LOG_FILE);
        let file = open_private(&self.directory, LOG_FILE).map_err(at(&path))?;
        Ok((path, file))
    }

    pub(super) fn update_index(&mut self) {
        self.index_entry.update(&self.directory);
    }

    /// Marks the server as ready.
    pub(super) fn publish(
        &self,
        endpoint: &str,
        log: &str,
        variables: Variables,
        spec: InstanceSpec,
        handover: &Handover,
        listen_urls: Vec<String>,
    ) -> io::Result<()> {
        let record = Record {
            pid: std::process::id().cast_signed(),
            endpoint: endpoint.to_owned(),
            log: absolute(log),
            is_temporary: self.is_temporary,
            flags: self.flags.clone(),
            variables,
            directory: self.directory.canonicalize().ok().map(absolute),
            input_version: self.input_version.clone(),
            store_inode: self.owned.store_inode(),
            launcher: Some(self.launcher.clone()),
            listen_urls: Some(listen_urls),
            spec,
            handover: handover.clone(),
            command: OldCommand::default(),
        };
        // Set the mode again, because a file that was copied here may have another mode.
        rustix::fs::fchmod(&*self.file, rustix::fs::Mode::RUSR | rustix::fs::Mode::WUSR)?;
        (&*self.file).write_all(&serde_json::to_vec(&record)?)
    }

    /// Marks the server as not ready.
    pub(super) fn withdraw(&self) -> io::Result<()> {
        self.file.set_len(0)
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        let path = self.directory.join(LOCK_FILE);
        // Remove nothing if the user has replaced the directory. Files that stay behind are
        // harmless.
        if !is_at(&self.file, &path) {
            return;
        }
        if !self.keeps_log && !self.directory.join(layout::MEMBER).exists() {
            let _ = fs::remove_file(self.directory.join(LOG_FILE));
        }
        let _ = fs::remove_file(path);
        if self.is_new_directory || self.is_temporary {
            remove_unused(&self.directory);
        }
    }
}

/// A repeated start must not pass off an earlier version of `--from` as the current one.
fn check_current(values: &FlagValues, record: &Record) -> Result<(), Error> {
    let Some(input) = values.path(Flag::From) else { return Ok(()) };
    let reason = match (&record.input_version, input_version(values)) {
        (Some(loaded), Some(current)) if !is_stream(&input) => {
            if *loaded == current {
                return Ok(());
            }
            // The version includes the ctime, which `chmod` also sets.
            "may have changed since"
        }
        // Nothing shows that a pipe or a URL still has the same data.
        _ => "can have other data by now",
    };
    Err(Error::OutdatedBackup { directory: values.data_dir(), input, reason })
}

/// Removes the temporary data of a killed server. A lock protects that of a running one.
pub(super) fn remove_abandoned_data(directory: &Path) {
    // Read the path only from a trusted file. As with `ekd.instance`, a file from a repository must
    // not choose the path.
    if fs::symlink_metadata(directory.join(LOCK_FILE)).is_ok_and(|it| is_trusted(&it))
        && let Some(path) = Record::last(directory).and_then(|it| it.handover.temporary_dir)
    {
        temporary_dir::remove_if_abandoned(path.as_ref());
    }
}

/// Removes the data of a killed temporary server, and its lock file beside a stored instance.
pub(super) fn clear_temporary(directory: &Path) -> Result<(), Error> {
    remove_abandoned_data(directory);
    let is_stale = Record::last(directory).is_some_and(|record| record.is_temporary)
        && directory.join(layout::MEMBER).exists();
    if is_stale && let Some(_lock) = lock_directory(directory, false)? {
        fs::remove_file(directory.join(LOCK_FILE)).map_err(at(directory))?;
    }
    Ok(())
}

/// The server works without this file, so a failure is no error.
fn ignore_in_git(directory: &Path) {
    if let Ok(mut file) = File::create_new(directory.join(GITIGNORE)) {
        let _ = file.write_all(IGNORE_ALL.as_bytes());
    }
}

/// Removes a directory that is empty, apart from the file of [`ignore_in_git`].
pub(super) fn remove_unused(directory: &Path) {
    let path = directory.join(GITIGNORE);
    if fs::read_dir(directory).is_ok_and(|entries| entries.take(2).count() == 1)
        && fs::read(&path).is_ok_and(|text| text == IGNORE_ALL.as_bytes())
    {
        let _ = fs::remove_file(path);
    }
    let _ = fs::remove_dir(directory);
}

/// `--from` must not modify its input.
fn check_backup(values: &FlagValues, directory: &Path) -> Result<(), Error> {
    let backup = values.path(Flag::From).and_then(|path| path.canonicalize().ok());
    let own = directory.canonicalize().or_else(|_| std::path::absolute(directory));
    if backup.zip(own.ok()).is_some_and(|(backup, own)| own.starts_with(backup)) {
        return Err(Error::Flags(format!(
            "the log in {} would modify the backup; choose another --name or working directory",
            directory.display()
        )));
    }
    Ok(())
}

/// Returns `None` if another server has the lock, or has just removed the file or the directory.
pub(super) fn lock_directory(directory: &Path, fsync: bool) -> Result<Option<File>, Error> {
    if let Err(error) = server::on_disk(fsync, false).create_dir_all(directory, 0o700)
        && !directory.is_dir()
    {
        return Err(Error::Server(error.into()));
    }
    let path = directory.join(LOCK_FILE);
    let file = match open_private(directory, LOCK_FILE) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        file => file.map_err(at(&path))?,
    };
    let is_locked = try_lock(&file).map_err(at(&path))? && is_at(&file, &path);
    Ok(is_locked.then_some(file))
}

/// Opens a file for appending. If root creates it, it belongs to the owner of the directory.
pub(super) fn open_private(directory: &Path, name: &str) -> io::Result<File> {
    let path = directory.join(name);
    let mut options = File::options();
    options.append(true).mode(AtomicFile::PRIVATE).custom_flags(nix::libc::O_NOFOLLOW);
    let file = match options.clone().create_new(true).open(&path) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => return options.open(&path),
        file => file?,
    };
    FileOwner::of_target(directory).map_or(Ok(()), |owner| owner.take_file(&file))?;
    Ok(file)
}
