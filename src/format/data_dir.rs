//! The layout of a data directory, and detection of what a path contains.
//!
//! ```text
//!  <data-dir>/member/snap/db                        the database
//!                         <term>-<index>.snap       a raft snapshot
//!                         <index>.snap.db           a database received from the leader
//!                         tmp*, db.tmp*, *.broken   leftovers that no server reads
//!                    wal/<sequence>-<index>.wal     a WAL segment
//!                        0.tmp, 1.tmp               preallocated segments
//! ```
//!
//! Numbers have 16 hexadecimal digits. `--wal-dir` can place the WAL elsewhere. A server locks the
//! database itself.

pub(crate) mod layout;

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

use crate::base::disk::{self, Image, Positioned};
use crate::format::bolt::{MetaFault, Metas, trailer};
use crate::format::{snap, wal};

/// The file beside `member` that identifies an `ekd` in the background.
pub(crate) const LOCK_FILE: &str = "ekd.lock";
/// The log of `ekd start`, beside `member`.
pub(crate) const LOG_FILE: &str = "ekd.log";
/// The settings that `ekd start` remembers, beside `member`.
pub(crate) const INSTANCE_FILE: &str = "ekd.instance";
/// Hides a directory that `ekd start` created from git.
pub(crate) const GITIGNORE: &str = ".gitignore";

/// The kind of file or directory at a path.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Kind {
    DataDir(DataDir),
    /// A database file, as a server writes it.
    Database(PathBuf),
    /// A saved snapshot: a database, normally followed by its SHA-256.
    Snapshot(PathBuf),
    /// A WAL segment.
    Segment(PathBuf),
    /// A `.snap` file, or a `.snap.broken` file that a server renamed.
    Snap(PathBuf),
}

/// The reason that a path cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{}: {source}", path.display())]
    Io { path: PathBuf, source: io::Error },
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(
        "{}: expected a data directory, but it has no `member` subdirectory{}",
        path.display(), above.as_ref().map_or(String::new(), |above| format!(
            "; did you mean {}?", above.display()
        ))
    )]
    NoDataDir {
        path: PathBuf,
        /// The data directory that was probably meant: the one around `path`, or directly in it.
        above: Option<PathBuf>,
    },
    /// A data directory was expected, but the path is a file.
    #[error("{}: expected a data directory, found {found}", path.display())]
    File { path: PathBuf, found: UnexpectedFile },
    /// The file is a WAL segment or a `.snap`, and has no database.
    #[error("{}: expected a database, a saved snapshot or a data directory, found {found}", path.display())]
    NoDatabase { path: PathBuf, found: UnexpectedFile },
}

/// A file of the wrong kind. Its message says what the file is, and how to use it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnexpectedFile {
    kind: Kind,
    /// The enclosing data directory, if the file is at its standard location in one.
    directory: Option<PathBuf>,
}

impl UnexpectedFile {
    fn new(kind: Kind) -> Self {
        let file = match &kind {
            Kind::Segment(file)
            | Kind::Snap(file)
            | Kind::Database(file)
            | Kind::Snapshot(file) => file.as_path(),
            Kind::DataDir(_) => Path::new(""),
        };
        let dir = if matches!(kind, Kind::Segment(_)) { layout::WAL } else { layout::SNAP };
        let directory = file
            .parent()
            .filter(|parent| parent.ends_with(dir))
            .and_then(|parent| parent.ancestors().nth(2))
            .map(|above| if above.as_os_str().is_empty() { Path::new(".") } else { above })
            .map(Path::to_owned);
        Self { kind, directory }
    }
}

impl fmt::Display for UnexpectedFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let directory =
            self.directory.as_ref().map_or("DIR".to_owned(), |found| found.display().to_string());
        match &self.kind {
            Kind::Segment(file) => {
                let file = file.display();
                write!(f, "a WAL segment; print it with `ek-dump-logs {file}`")
            }
            Kind::Snap(file) => {
                let file = file.display();
                write!(
                    f,
                    "a raft snapshot (.snap), which has no keys; print it with `ekutl snap {file}`"
                )
            }
            Kind::Database(_) | Kind::Snapshot(_) if self.directory.is_some() => {
                write!(f, "its database file; use {directory}")
            }
            Kind::Snapshot(_) => f.write_str("a snapshot file"),
            Kind::Database(_) | Kind::DataDir(_) => f.write_str("a file"),
        }
    }
}

impl Kind {
    /// Detects what `path` contains.
    ///
    /// A file named `db` is a database, or a snapshot if it has the length of one. Other files are
    /// identified by their content. A WAL segment or `.snap` whose first record is damaged is
    /// identified by its name.
    ///
    /// # Errors
    /// Fails if the path cannot be read, or is neither a data directory nor a regular file.
    pub fn of(path: &Path) -> Result<Self, Error> {
        let found = stat(path)?;
        if found.is_dir() {
            return DataDir::open(path).map(Self::DataDir);
        }
        let image = Positioned::new(path, disk::open_read_only(path)?)?;
        Ok(Self::of_image(path, &image)?)
    }

    fn of_image(path: &Path, image: &dyn Image) -> Result<Self, disk::Error> {
        let path = path.to_owned();
        // Either a symlink or its target may have the name `db`.
        let named_db = |path: &Path| path.file_name().is_some_and(|name| name == "db");
        if named_db(&path) || std::fs::canonicalize(&path).is_ok_and(|target| named_db(&target)) {
            let has_hash = trailer::offset(image.len()).is_some();
            return Ok(if has_hash { Self::Snapshot(path) } else { Self::Database(path) });
        }
        let metas = Metas::read(image)?;
        let is_meta = |page: &Result<_, MetaFault>| {
            !matches!(page, Err(MetaFault::Missing | MetaFault::Magic { .. }))
        };
        if !metas.pages.iter().any(is_meta) {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            if wal::has_segment_header(image)? || wal::is_named_segment(&name) {
                return Ok(Self::Segment(path));
            }
            if snap::has_envelope(image)? || snap::is_named_snap(&name) {
                return Ok(Self::Snap(path));
            }
        }
        // A database's length is a multiple of 512, so 32 extra bytes are a snapshot's SHA-256. A
        // snapshot that has lost its SHA-256 is recognized by its meta pages, and by the absence of
        // unused space after its last page.
        let saved = trailer::offset(image.len()).is_some()
            || metas
                .copied_pages()
                .is_some_and(|end| image.len() < end.saturating_add(trailer::LENGTH));
        Ok(if saved { Self::Snapshot(path) } else { Self::Database(path) })
    }

    /// Like [`Kind::of`], but accepts only a path that contains a database.
    ///
    /// # Errors
    /// Also fails for a WAL segment or a `.snap` file.
    pub fn with_database(path: &Path) -> Result<Self, Error> {
        match Self::of(path)? {
            found @ (Self::Segment(_) | Self::Snap(_)) => {
                Err(Error::NoDatabase { path: path.to_owned(), found: UnexpectedFile::new(found) })
            }
            found => Ok(found),
        }
    }

    /// Returns the file to read. For a data directory, this is its database.
    pub fn file(&self) -> PathBuf {
        match self {
            Self::DataDir(directory) => directory.database(),
            Self::Database(path)
            | Self::Snapshot(path)
            | Self::Segment(path)
            | Self::Snap(path) => path.clone(),
        }
    }
}

/// Returns the metadata of `path`, following symlinks.
fn stat(path: &Path) -> Result<std::fs::Metadata, Error> {
    std::fs::metadata(path).map_err(|source| Error::Io { path: path.to_owned(), source })
}

/// Returns whether `path` is a directory. Any error other than "not found" is returned.
fn is_directory(path: &Path) -> Result<bool, Error> {
    match stat(path) {
        Ok(found) => Ok(found.is_dir()),
        Err(Error::Io { source, .. }) if source.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// The paths of a data directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DataDir {
    member: PathBuf,
    wal: PathBuf,
}

impl DataDir {
    /// Opens the data directory at `path`. The path of its `member` directory is also accepted.
    ///
    /// # Errors
    /// Fails if the path cannot be read, is a file, or has no `member`, `snap` or `wal`
    /// subdirectory.
    pub fn open(path: &Path) -> Result<Self, Error> {
        if !stat(path)?.is_dir() {
            let found = UnexpectedFile::new(Kind::of(path)?);
            return Err(Error::File { path: path.to_owned(), found });
        }
        let mut member = path.join(layout::MEMBER);
        if member.is_file() {
            let text = "it is a file, as after an interrupted restore; run that restore again";
            let source = io::Error::new(io::ErrorKind::NotADirectory, text);
            return Err(Error::Io { path: member, source });
        }
        if !is_directory(&member)? {
            if !(is_directory(&path.join(layout::SNAP_NAME))?
                || is_directory(&path.join(layout::WAL_NAME))?)
            {
                let unfinished = path.join(layout::UNFINISHED_MEMBER);
                if unfinished.is_dir() {
                    let text = "a restore was interrupted; if none is running, remove this \
                                directory and run that restore again";
                    return Err(Error::Io { path: unfinished, source: io::Error::other(text) });
                }
                let meant = enclosing_data_dir(path).or_else(|| nested_data_dir(path));
                return Err(Error::NoDataDir { path: path.to_owned(), above: meant });
            }
            member = path.to_owned();
        }
        let wal = member.join(layout::WAL_NAME);
        Ok(Self { member, wal })
    }

    /// Returns the layout for a data directory at `path`, without accessing the filesystem.
    pub fn at(path: &Path) -> Self {
        let member = path.join(layout::MEMBER);
        let wal = member.join(layout::WAL_NAME);
        Self { member, wal }
    }

    /// Sets the WAL directory.
    #[must_use]
    pub fn with_wal(self, wal: PathBuf) -> Self {
        Self { wal, ..self }
    }

    /// Sets the WAL directory, if one is given.
    #[must_use]
    pub fn with_wal_in(self, wal: Option<&Path>) -> Self {
        match wal {
            Some(wal) => self.with_wal(wal.to_owned()),
            None => self,
        }
    }

    /// Returns the directory that holds the database and the `.snap` files.
    pub fn snap(&self) -> PathBuf {
        self.member.join(layout::SNAP_NAME)
    }

    pub fn database(&self) -> PathBuf {
        self.snap().join(layout::DATABASE_NAME)
    }

    /// Returns the WAL directory.
    pub fn wal(&self) -> &Path {
        &self.wal
    }
}

/// Returns the `member` directory of `path`, which is a data directory or the database in one.
pub(crate) fn member_of(path: &Path) -> Option<PathBuf> {
    if path.is_dir() {
        return Some(DataDir::open(path).ok()?.member);
    }
    let spellings = [std::path::absolute(path), path.canonicalize()];
    let database =
        spellings.into_iter().flatten().find(|path| path.ends_with(layout::DATABASE_IN_MEMBER))?;
    database.ancestors().nth(2).map(Path::to_owned)
}

/// Returns whether `file` ends in its own SHA-256, which the first commit of a server breaks.
///
/// An unreadable file has none, and its reader reports the error.
pub(crate) fn has_valid_hash(file: &Path) -> bool {
    let compare = || trailer::matches(&Positioned::new(file, disk::open_read_only(file)?)?);
    matches!(compare(), Ok(Some(true)))
}

/// Returns the enclosing data directory, if `path` is its `member/snap` or `member/wal`.
fn enclosing_data_dir(path: &Path) -> Option<PathBuf> {
    let path = std::fs::canonicalize(path).ok()?;
    let inner = path.ends_with(layout::SNAP_NAME) || path.ends_with(layout::WAL_NAME);
    let member = path.parent().filter(|parent| inner && parent.ends_with(layout::MEMBER))?;
    member.parent().map(Path::to_owned)
}

/// Returns the only data directory directly in `path`, as `cp -a /var/lib/etcd PATH/` leaves it.
pub(crate) fn nested_data_dir(path: &Path) -> Option<PathBuf> {
    const MAX_ENTRIES: usize = 1000;
    let entries = std::fs::read_dir(path).ok()?.take(MAX_ENTRIES).flatten();
    let mut nested =
        entries.map(|entry| entry.path()).filter(|entry| entry.join(layout::DATABASE).is_file());
    let first = nested.next()?;
    nested.next().is_none().then_some(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn path_kind_is_detected_from_name_and_content() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path();
        let data = root.join("data");
        std::fs::create_dir_all(data.join("member/snap")).unwrap();
        let database = data.join("member/snap/db");
        std::fs::write(&database, b"").unwrap();
        let saved = root.join("backup.db");
        std::fs::write(&saved, b"").unwrap();
        std::os::unix::fs::symlink(&database, root.join("link")).unwrap();

        let opened = DataDir::open(&data).unwrap();
        assert_eq!(opened.database(), database);
        assert_eq!(opened.wal(), data.join("member/wal"));
        assert_eq!(Kind::of(&data).unwrap(), Kind::DataDir(opened.clone()));
        assert_eq!(Kind::of(&data.join("member")).unwrap(), Kind::DataDir(opened));
        assert_eq!(Kind::of(&database).unwrap(), Kind::Database(database.clone()));
        // A length of 32 more than a multiple of 512 indicates a snapshot.
        assert_eq!(Kind::of(&saved).unwrap(), Kind::Database(saved.clone()));
        std::fs::write(&saved, [7; 544]).unwrap();
        assert_eq!(Kind::of(&saved).unwrap(), Kind::Snapshot(saved.clone()));
        // A segment is recognized by its first record, or by its name if it is damaged.
        std::fs::write(&saved, [4, 0, 0, 0, 0, 0, 0, 0x84, 8, 4, 16, 0, 0, 0, 0, 0]).unwrap();
        assert_eq!(Kind::of(&saved).unwrap(), Kind::Segment(saved.clone()));
        assert!(matches!(Kind::with_database(&saved), Err(Error::NoDatabase { .. })));
        for (name, is_segment) in
            [("1.wal", true), ("1.wal.broken", true), ("1.snap", false), ("1.snap.broken", false)]
        {
            let file = root.join(name);
            std::fs::write(&file, [0; 100]).unwrap();
            let kind = Kind::of(&file).unwrap();
            let want = if is_segment { Kind::Segment(file) } else { Kind::Snap(file) };
            assert_eq!(kind, want);
        }
        // A `.snap` is also recognized by its envelope.
        std::fs::write(&saved, [8, 5, 0x12, 3, 1, 2, 3]).unwrap();
        assert_eq!(Kind::of(&saved).unwrap(), Kind::Snap(saved));
        let found = DataDir::open(&database).unwrap_err().to_string();
        assert!(found.ends_with(&format!("its database file; use {}", data.display())));
        let found = DataDir::open(&data.join("member/snap")).unwrap_err().to_string();
        assert!(found.contains("did you mean"), "{found}");
        assert_eq!(Kind::of(&root.join("link")).unwrap(), Kind::Database(root.join("link")));
        assert!(matches!(Kind::of(root), Err(Error::NoDataDir { .. })));
        assert!(matches!(Kind::of(&root.join("none")), Err(Error::Io { .. })));
    }
}
