//! Decodes `.snap` files, and works out which one a server would start from.

use std::path::{Path, PathBuf};

use super::{OpenError, Opening, applied, with_database};
use crate::base::disk;
use crate::format::data_dir::{self, DataDir, layout};
use crate::format::snap::{self, FileKind, Snap, Store};
use crate::format::wal::{self, Access, Listing, Start, Wal};

pub(crate) use crate::format::snap::{Member, Node};

/// Everything that can be decoded from one `.snap` file.
#[derive(Debug)]
pub(crate) struct SnapReport {
    pub(crate) snap: Snap,
    pub(crate) computed_crc: u32,
    /// Whether the term, index and conf state could be decoded.
    pub(crate) has_metadata: bool,
    pub(crate) store: Option<Store>,
    pub(crate) tree: Option<Node>,
    pub(crate) errors: Vec<snap::Error>,
}

impl SnapReport {
    /// Reads the file at `path`. The report refers to the file as `name`.
    ///
    /// Fails only if the file cannot be read or its outer message cannot be decoded.
    pub(crate) fn read(path: &Path, name: &Path, no_mmap: bool) -> Result<Self, snap::Error> {
        let file = disk::open_read_only(path)?;
        let (snap, mut errors) = Snap::decode_leniently(&*disk::image(name, &file, no_mmap)?)?;
        let computed_crc = match errors.first() {
            Some(snap::Error::Crc { computed, .. }) => *computed,
            _ => snap.crc,
        };
        let has_metadata = !matches!(errors.last(), Some(snap::Error::Raft { .. }));
        let store = snap.store().map_err(|error| errors.push(error)).ok();
        let tree = Node::root(snap.json());
        Ok(Self { snap, computed_crc, has_metadata, store, tree, errors })
    }
}

/// How a server would treat a file in the `snap` directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FileStatus {
    /// The `.snap` file to start from.
    Selected,
    /// A valid file that a server does not need at startup.
    Unused,
    /// A `.snap` file without a committed snapshot record in the WAL.
    NotInWal,
    /// A `.snap.db` file that replaces the database at the next start.
    ReplacesDb,
    /// A `.snap` file that etcd could not read and renamed to `.broken`.
    SetAside,
    Damaged,
}

#[derive(Debug)]
pub(crate) struct SnapFile {
    pub(crate) name: String,
    pub(crate) size: u64,
    pub(crate) term: Option<u64>,
    pub(crate) index: Option<u64>,
    pub(crate) status: FileStatus,
    pub(crate) error: Option<String>,
}

#[derive(Debug)]
pub(crate) struct SnapListing {
    pub(crate) directory: PathBuf,
    /// Sorted by name.
    pub(crate) files: Vec<SnapFile>,
    /// The WAL's committed snapshot records, oldest first, or the error from reading the WAL.
    pub(crate) records: Result<Vec<Start>, String>,
}

impl SnapListing {
    /// Lists a data directory, or any directory that holds snapshot files.
    pub(crate) fn read(
        path: &Path,
        wal: Option<&Path>,
        opening: &Opening,
    ) -> Result<Self, data_dir::Error> {
        let (directory, default_wal) = match DataDir::open(path) {
            Ok(data_dir) => (data_dir.snap(), data_dir.wal().to_owned()),
            Err(_) if holds_snapshots(path) => (path.to_owned(), path.join("../wal")),
            Err(error) => return Err(error),
        };
        Self::with_records(
            directory,
            snapshot_records(wal.unwrap_or(&default_wal), opening),
            opening,
        )
    }

    /// Lists a `snap` directory without reading the WAL. `records` decides only each file's status.
    pub(crate) fn with_records(
        directory: PathBuf,
        records: Result<Vec<Start>, String>,
        opening: &Opening,
    ) -> Result<Self, data_dir::Error> {
        let names = snap::list(&directory)
            .map_err(|source| data_dir::Error::Io { path: directory.clone(), source })?;
        let mut listing = Self { directory, files: Vec::new(), records };
        for (path, kind) in names.iter().rev() {
            match kind {
                FileKind::Snap(_) => listing.add_snap(path, opening),
                FileKind::Broken => listing.files.push(SnapFile::new(path, FileStatus::SetAside)),
                _ => {}
            }
        }
        // Add `.snap.db` files last, because their status depends on the selected `.snap` file.
        for (path, kind) in &names {
            if let FileKind::SnapDb(index) = kind {
                listing.add_database(path, *index, opening);
            }
        }
        listing.files.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(listing)
    }

    /// Returns the `.snap` file that etcd 3.4 to 3.6 would load.
    pub(crate) fn selected(&self) -> Option<&SnapFile> {
        self.files.iter().find(|file| file.status == FileStatus::Selected)
    }

    /// Returns the WAL record that etcd 3.7 would start from. That version loads no `.snap` file.
    pub(crate) fn newest_record(&self) -> Option<Start> {
        self.records.as_ref().ok()?.last().copied()
    }

    /// Classifies a `.snap` file and adds it to the listing. Files must be added newest first.
    fn add_snap(&mut self, path: &Path, opening: &Opening) {
        let mut file = SnapFile::new(path, FileStatus::Damaged);
        match SnapReport::read(path, path, opening.no_mmap) {
            Err(error) => file.error = Some(error.to_string()),
            Ok(SnapReport { snap, computed_crc, has_metadata, errors, .. }) => {
                file.error = errors.first().map(ToString::to_string);
                file.term = has_metadata.then_some(snap.term);
                file.index = has_metadata.then_some(snap.index);
                let start = Start { index: snap.index, term: snap.term };
                // An invalid v2 store does not affect the status, because etcd selects a file
                // before it decodes the store.
                file.status = if !has_metadata || computed_crc != snap.crc {
                    FileStatus::Damaged
                } else if self.selected().is_some() {
                    FileStatus::Unused
                } else if self.records.as_ref().is_ok_and(|records| !records.contains(&start)) {
                    FileStatus::NotInWal
                } else {
                    FileStatus::Selected
                };
            }
        }
        self.files.push(file);
    }

    fn add_database(&mut self, path: &Path, index: Option<u64>, opening: &Opening) {
        let last_applied =
            |path: &Path| with_database(path, opening, |db| Ok::<_, OpenError>(applied(db)));
        let starts = [
            self.selected().and_then(|file| file.index),
            self.newest_record().map(|start| start.index),
        ];
        let error = last_applied(path).err().map(|error| error.to_string());
        let status = if error.is_some() {
            FileStatus::Damaged
        } else if starts.contains(&index)
            && last_applied(&self.directory.join(layout::DATABASE_NAME)).ok() < index
        {
            FileStatus::ReplacesDb
        } else {
            FileStatus::Unused
        };
        self.files.push(SnapFile { index, error, ..SnapFile::new(path, status) });
    }
}

impl SnapFile {
    fn new(path: &Path, status: FileStatus) -> Self {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let size = path.metadata().map_or(0, |metadata| metadata.len());
        Self { name, size, term: None, index: None, status, error: None }
    }
}

fn holds_snapshots(directory: &Path) -> bool {
    use FileKind::{Broken, Db, Snap, SnapDb};
    let files = snap::list(directory).unwrap_or_default();
    files.iter().any(|(_, kind)| matches!(kind, Snap(_) | SnapDb(_) | Db | Broken))
}

fn snapshot_records(directory: &Path, opening: &Opening) -> Result<Vec<Start>, String> {
    let listing = Listing::read(directory).map_err(|error| error.to_string())?;
    if listing.segments.is_empty() {
        return Err(wal::Error::NoSegment { folder: listing.folder }.to_string());
    }
    let access = if opening.no_mmap { Access::Positioned } else { Access::Mapped };
    let wal = Wal::open_each(&listing, access);
    let records = wal::valid_snapshots(&wal).map_err(|error| {
        let (at, problem) = error.message(Start::default());
        super::unapplied::unreadable(&wal, at, problem).to_string()
    })?;
    Ok(records.iter().map(|record| Start { index: record.index, term: record.term }).collect())
}
