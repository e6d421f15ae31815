//! Gives a snapshot a second name before a save replaces it, and limits the number of such files.
//!
//! A job that saves two clusters to one name keeps a file on every run. A newly kept file therefore
//! replaces the kept files of a lower [`KeptRank`]. Of equal ones, the first and the newest stay.
//! A much larger file stays too, because a cluster that has lost its data can pass its revision.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::storage::{self, BackupStore};
use super::{Error, StorageEnvironment, is_url};
use crate::base::disk::{AtomicFile, parent_of, sync_all, unused_path, with_suffix};

const INFIX: &str = ".before-";
const SIZE_UNIT: &str = "-bytes";

/// Why a file was kept. Its name shows this.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum KeptRank {
    Revision(i64),
    /// The size of a file whose revision is unknown.
    Size(u64),
}

impl KeptRank {
    fn suffix(self) -> String {
        match self {
            Self::Revision(revision) => format!("{INFIX}{revision}"),
            Self::Size(size) => format!("{INFIX}{size}{SIZE_UNIT}"),
        }
    }

    fn parse(text: &str) -> Option<Self> {
        match text.strip_suffix(SIZE_UNIT) {
            Some(size) => size.parse().ok().map(Self::Size),
            None => text.parse().ok().map(Self::Revision),
        }
    }

    /// A size never exceeds a revision, because a file without a revision may be damaged.
    fn exceeds(self, other: Self) -> bool {
        match (self, other) {
            (Self::Revision(own), Self::Revision(other)) => own > other,
            (Self::Size(own), Self::Size(other)) => own > other,
            _ => false,
        }
    }
}

/// Returns whether a snapshot of `size` probably has data that one of `other_size` lacks.
pub(crate) fn is_much_larger(size: u64, other_size: u64) -> bool {
    size > 2 * other_size
}

/// The local file or the S3 object that a save replaces.
pub(crate) struct ReplacedSnapshot<'a> {
    path: &'a Path,
    directory: Arc<dyn BackupStore>,
}

impl<'a> ReplacedSnapshot<'a> {
    pub(crate) fn new(path: &'a Path, environment: &StorageEnvironment) -> Result<Self, Error> {
        Ok(Self { path, directory: storage::open(parent_of(path), environment)? })
    }

    /// Returns `None` if there is no such file.
    pub(crate) fn size(&self) -> Result<Option<u64>, Error> {
        if is_url(self.path) {
            return self.directory.probe(&name_of(self.path));
        }
        // A link needs no permission to read the file.
        match self.path.metadata() {
            Ok(file) => Ok(Some(file.len())),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(Error::io(self.path.display())(error)),
        }
    }

    /// Creates the second name, with a number if another file has that name, and returns it.
    pub(crate) fn keep(&self, rank: KeptRank) -> Result<PathBuf, Error> {
        let wanted = with_suffix(self.path, &rank.suffix());
        if !is_url(self.path) {
            return link(self.path, &wanted).map_err(Error::io(wanted.display()));
        }
        // Count a denied name as free. Without the right to list, S3 denies a missing object.
        let is_taken = |path: &Path| matches!(self.directory.probe(&name_of(path)), Ok(Some(_)));
        let kept = unused_path(&wanted, "", is_taken);
        let missing = || Error::io(self.path.display())(ErrorKind::NotFound.into());
        let (mut content, _) = self.directory.open(&name_of(self.path))?.ok_or_else(missing)?;
        self.directory.write(&name_of(&kept), &mut content)?;
        Ok(kept)
    }

    /// Removes the kept files that the file `kept` replaces, and returns them.
    pub(crate) fn remove_outranked(
        &self,
        kept: &Path,
        rank: KeptRank,
        read_revision: impl Fn(&Path) -> Option<i64>,
    ) -> Result<Vec<PathBuf>, Error> {
        let start = format!("{}{INFIX}", name_of(self.path));
        let mut outranked = Vec::new();
        let files = self.directory.list("")?;
        let Some(&kept_size) = files.get(&name_of(kept)) else { return Ok(Vec::new()) };
        for (name, size) in files {
            let Some(ending) = name.strip_prefix(&start) else { continue };
            let (text, is_numbered) = match ending.split_once('.') {
                Some((text, number)) if number.parse::<u64>().is_ok() => (text, true),
                _ => (ending, false),
            };
            let Some(other) = KeptRank::parse(text) else { continue };
            let path = self.path.with_file_name(&name);
            let is_repeat = other == rank && is_numbered && path != kept;
            let is_replaced = rank.exceeds(other) || is_repeat;
            if !is_replaced || is_much_larger(size, kept_size) {
                continue;
            }
            // Require that the name describes the file. A user's `etcd.db.before-3.6` must stay.
            let is_ours = match other {
                KeptRank::Revision(revision) => read_revision(&path) == Some(revision),
                KeptRank::Size(named) => size == named,
            };
            if is_ours {
                outranked.push(name);
            }
        }
        if !outranked.is_empty() {
            self.directory.remove("", &outranked)?;
        }
        Ok(outranked.iter().map(|name| self.path.with_file_name(name)).collect())
    }
}

fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// If the save then fails, the next run finds the same link again.
fn link(path: &Path, wanted: &Path) -> io::Result<PathBuf> {
    let identify = |path: &Path| path.symlink_metadata().map(|file| (file.dev(), file.ino()));
    // Resolve the path, because a second symbolic link would not keep the data.
    let file = path.canonicalize()?;
    let own = identify(&file)?;
    let is_other_file = |name: &Path| identify(name).is_ok_and(|other| other != own);
    let kept = unused_path(wanted, "", is_other_file);
    match fs::hard_link(&file, &kept) {
        Ok(()) => {}
        Err(error) if error.kind() == ErrorKind::AlreadyExists && identify(&kept)? == own => {}
        // Copy the file instead, because some file systems have no links.
        Err(_) => {
            let mut copy = AtomicFile::create(&kept)?.keep_existing();
            io::copy(&mut File::open(&file)?, &mut copy)?;
            copy.commit()?;
        }
    }
    // Ignore a failure, because the save itself reports a directory that cannot be synced.
    _ = File::open(parent_of(path)).and_then(|directory| sync_all(&directory));
    Ok(kept)
}
