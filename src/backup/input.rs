//! Opens an input that may be a URL, or a continuous backup with an optional `@TIME` or `@REVISION`.

use std::ffi::OsStr;
use std::fmt;
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::catalog::chain_in;
use super::chain::Chain;
use super::format::{LATEST, chain_number};
use super::{
    BackupCatalog, BackupKeyring, BackupTime, Error, OnProgress, RemoteFile, RestoreOptions,
    RestorePoint, StorageEnvironment, WriteTimes, is_url,
};
use crate::base::diagnostic::Diagnostic;
use crate::base::disk::AtomicFile;
use crate::format::data_dir::layout;
use crate::format::input::{self, InputOptions, UnpackedInput};

/// The part of a continuous backup that an input holds.
#[derive(Debug)]
pub(crate) struct ChosenChain {
    location: PathBuf,
    chain: String,
    revision: i64,
}

impl ChosenChain {
    /// Reads when the revisions of this history were written.
    pub(crate) fn write_times(
        &self,
        options: &InputOptions,
        environment: &StorageEnvironment,
    ) -> Result<WriteTimes, Error> {
        let keyring = BackupKeyring::for_reading(options.identities.clone());
        Ok(BackupCatalog::open(&self.location, None, environment)?
            .write_times(&self.chain, &keyring))
    }

    /// Unpacks the snapshot that began the chain, unless it is newer than the chosen revision.
    pub(crate) fn open_snapshot(
        &self,
        options: &InputOptions,
        environment: &StorageEnvironment,
    ) -> Result<Option<UnpackedInput>, Error> {
        let backup = BackupCatalog::open(&self.location, Some(&self.chain), environment)?;
        let chain =
            backup.chains[0].unlock(&BackupKeyring::for_reading(options.identities.clone()))?;
        if chain.head()?.origin.revision > self.revision {
            return Ok(None);
        }
        let name = format!("the snapshot in {}", self.location.display());
        let proceed = |_, _| ControlFlow::Continue(());
        let input = input::open_fetched(name.as_ref(), options, &proceed, &mut |directory| {
            let path = unpack_snapshot(&chain, directory).map_err(|error| error.diagnostic())?;
            Ok((path, Vec::new()))
        });
        input.map(Some).map_err(|error| Error::invalid(error.to_string()))
    }
}

impl fmt::Display for ChosenChain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "reading revision {} of {}", self.revision, self.chain)
    }
}

/// Like [`input::open`]. For a continuous backup, it also describes the revision that it chose.
pub(crate) fn open_input(
    path: &Path,
    options: &InputOptions,
    environment: &StorageEnvironment,
    progress: &dyn Fn(u64, Option<u64>),
) -> Result<(UnpackedInput, Option<ChosenChain>), input::Error> {
    let unpacking = |done, total| {
        progress(done, total);
        ControlFlow::Continue(())
    };
    let (location, suffix) = split_location(path);
    if !is_url(path) && !is_backup(location) {
        return Ok((input::open(path, options, &unpacking)?, None));
    }
    let progress = |done, total| progress(done, Some(total));
    let mut choice = None;
    let mut fetch = |directory: &Path| {
        let backup =
            match download_or_open(path, location, directory, options, environment, &progress)? {
                FileOrBackup::File(file) => return Ok((file, Vec::new())),
                FileOrBackup::Backup(backup) => backup,
            };
        let target = suffix.map_or(Ok(RestorePoint::Latest), parse_target)?;
        let file = directory.join("snapshot.db");
        let keyring = BackupKeyring::for_reading(options.identities.clone());
        let restore =
            RestoreOptions { keyring, min_lease_ttl: Duration::ZERO, history: options.history };
        let restored = backup.restore(target, &file, &restore, &progress)?;
        choice = Some(ChosenChain {
            location: location.to_owned(),
            chain: restored.chain,
            revision: restored.revision,
        });
        Ok((file, restored.warnings))
    };
    let input = input::open_fetched(path, options, &unpacking, &mut |directory| {
        fetch(directory).map_err(|error: Error| error.diagnostic())
    })?;
    Ok((input, choice))
}

enum FileOrBackup {
    File(PathBuf),
    Backup(Box<BackupCatalog>),
}

/// Downloads the object at `path` into `directory`, or else opens the backup at `location`.
fn download_or_open(
    path: &Path,
    location: &Path,
    directory: &Path,
    options: &InputOptions,
    environment: &StorageEnvironment,
    progress: OnProgress<'_>,
) -> Result<FileOrBackup, Error> {
    let open = || BackupCatalog::open(location, None, environment);
    let backup = match download(path, directory, options, environment, progress) {
        // Try an empty object as a backup first, because some services answer for a folder as if it
        // were an empty object.
        Ok(Some(file)) if file.metadata().is_ok_and(|it| it.len() == 0) => match open() {
            Ok(backup) => {
                std::fs::remove_file(&file).map_err(Error::io(file.display()))?;
                backup
            }
            Err(error) if error.is_permanent() => return Ok(FileOrBackup::File(file)),
            Err(error) => return Err(error),
        },
        Ok(Some(file)) => return Ok(FileOrBackup::File(file)),
        Ok(None) => open()?,
        // After a denial, try the path as a backup. Credentials that are limited to PATH/* cannot
        // ask whether the object PATH exists.
        Err(denial) if denial.io_kind() == Some(io::ErrorKind::PermissionDenied) => {
            open().map_err(|error| if error.is_permanent() { denial } else { error })?
        }
        Err(error) => return Err(error),
    };
    Ok(FileOrBackup::Backup(Box::new(backup)))
}

/// Writes the snapshot of `chain` into `directory`, and returns its path.
fn unpack_snapshot(chain: &Chain, directory: &Path) -> Result<PathBuf, Error> {
    let path = directory.join("snapshot.db");
    let mut file = AtomicFile::create(&path).map_err(Error::io(path.display()))?;
    chain.copy_snapshot(&mut file, &|_, _| {})?;
    file.rename().map_err(Error::io(path.display()))?;
    Ok(path)
}

/// Splits off what follows the last `@`, unless that is part of a name.
pub(crate) fn split_location(path: &Path) -> (&Path, Option<&str>) {
    let bytes = path.as_os_str().as_bytes();
    if let Some(at) = bytes.iter().rposition(|byte| *byte == b'@')
        && let Ok(suffix) = str::from_utf8(&bytes[at + 1..])
        && !suffix.contains('/')
        && !path.exists()
    {
        return (Path::new(OsStr::from_bytes(&bytes[..at])), Some(suffix));
    }
    (path, None)
}

fn parse_target(text: &str) -> Result<RestorePoint, Error> {
    match text.parse() {
        Ok(revision) => Ok(RestorePoint::Revision(revision)),
        Err(_) if text == "latest" => Ok(RestorePoint::Latest),
        Err(_) => BackupTime::parse(text, BackupTime::now())
            .map(RestorePoint::Time)
            .map_err(Error::invalid),
    }
}

/// Returns whether `path` is the directory of a continuous backup.
pub(crate) fn is_backup(path: &Path) -> bool {
    let Ok(entries) = path.read_dir() else { return false };
    // Treat a data directory as one, even if someone has stored a backup inside it.
    if path.join(layout::MEMBER).exists() {
        return false;
    }
    let mut names = entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
    chain_in(path).is_some() || names.any(|name| name == LATEST || chain_number(&name).is_some())
}

/// Copies the object at `url` into `directory`, if there is such an object.
fn download(
    url: &Path,
    directory: &Path,
    options: &InputOptions,
    environment: &StorageEnvironment,
    progress: OnProgress<'_>,
) -> Result<Option<PathBuf>, Error> {
    let Some(remote) = RemoteFile::new(url, environment)? else { return Ok(None) };
    let Some((mut content, size)) = remote.download()? else { return Ok(None) };
    if size > options.max_bytes {
        return Err(Error::invalid(
            Diagnostic::new(format!(
                "{} exceeds the limit of {} bytes",
                url.display(),
                options.max_bytes
            ))
            .hint("raise the limit with --max-unpacked-size"),
        ));
    }
    let path = directory.join(url.file_name().unwrap_or("input".as_ref()));
    let mut copy = || {
        let mut file = AtomicFile::create(&path)?;
        let mut done = 0;
        while let count @ 1.. = io::copy(&mut content.by_ref().take(1 << 20), &mut file)? {
            done += count;
            progress(done, size);
        }
        file.rename()
    };
    copy().map_err(Error::io(format_args!("cannot download {}", url.display())))?;
    Ok(Some(path))
}
