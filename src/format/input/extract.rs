//! Writes unpacked files: confines their paths, enforces the limits and keeps them sparse.

use std::collections::BTreeSet;
use std::fs::{DirBuilder, File};
use std::io::{self, Read};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{DirBuilderExt, FileExt, OpenOptionsExt};
use std::path::{Component, Path, PathBuf};

use super::error::ErrorKind;
use super::open::OnProgress;
use super::scratch::Scratch;
use super::{InputOptions, gardener};
use crate::format::data_dir::layout;

/// Files are written in blocks of this size. A block of zeros becomes a hole.
const BLOCK_SIZE: usize = 128 << 10;
const MAX_PATH_BYTES: usize = 1024;

/// Unpacks one archive or stream into its own directory.
pub(super) struct Extractor<'a> {
    pub(super) root: PathBuf,
    /// The files that were written, relative to `root`.
    pub(super) files: BTreeSet<PathBuf>,
    /// The links that were skipped.
    pub(super) links: BTreeSet<PathBuf>,
    /// The Gardener deltas, including those outside the selection.
    pub(super) deltas: Vec<PathBuf>,
    pub(super) progress: OnProgress<'a>,
    scratch: &'a Scratch,
    options: &'a InputOptions,
    selection: &'a Path,
    pub(super) bytes: u64,
    pub(super) entries: u64,
}

impl<'a> Extractor<'a> {
    /// Creates an extractor for nesting level `depth` that skips entries outside `selection`.
    pub(super) fn new(
        scratch: &'a Scratch,
        depth: usize,
        selection: &'a Path,
        options: &'a InputOptions,
        progress: OnProgress<'a>,
    ) -> Self {
        // Commands look at the WAL next to a member's database, so keep the whole member.
        let is_database = selection.ends_with(layout::DATABASE_IN_MEMBER);
        let member = if is_database { selection.ancestors().nth(2) } else { None };
        Self {
            root: scratch.path().join(depth.to_string()),
            files: BTreeSet::new(),
            links: BTreeSet::new(),
            deltas: Vec::new(),
            progress,
            scratch,
            options,
            selection: member.unwrap_or(selection),
            bytes: 0,
            entries: 0,
        }
    }

    /// Validates an archive entry. Returns its relative path, or `None` if it is not needed.
    pub(super) fn admit(&mut self, name: &Path, size: u64) -> Result<Option<PathBuf>, ErrorKind> {
        self.entries += 1;
        if self.entries > self.options.max_entries {
            return Err(ErrorKind::TooManyEntries(self.options.max_entries));
        }
        self.check_size(size)?;
        if name.as_os_str().len() > MAX_PATH_BYTES {
            return Err(ErrorKind::Unsupported(format!("a path over {MAX_PATH_BYTES} bytes")));
        }
        let path = relative_path(name)
            .filter(|path| !path.ancestors().skip(1).any(|parent| self.links.contains(parent)))
            .ok_or_else(|| ErrorKind::UnsafePath(name.to_owned()))?;
        if gardener::is_delta(&path) {
            self.deltas.push(path.clone());
        }
        let selected = path.starts_with(self.selection) || self.selection.starts_with(&path);
        Ok((selected && !is_macos_metadata(&path)).then_some(path))
    }

    pub(super) fn create_directory(&self, path: &Path) -> Result<(), ErrorKind> {
        let create = || DirBuilder::new().recursive(true).mode(0o700).create(self.root.join(path));
        self.scratch.modify(create).map_err(|error| self.write_error(error))
    }

    /// Creates an empty file. As in tar, a later entry replaces an earlier one of the same name.
    pub(super) fn create_file(&mut self, path: &Path) -> Result<File, ErrorKind> {
        self.create_directory(path.parent().unwrap_or(path))?;
        self.files.insert(path.to_owned());
        let mut options = File::options();
        options.write(true).create(true).truncate(true).mode(0o600);
        let file = self.scratch.modify(|| options.open(self.root.join(path)));
        file.map_err(|error| self.write_error(error))
    }

    /// Writes all of `content` to a new file, and returns its length.
    pub(super) fn write_file(
        &mut self,
        path: &Path,
        content: &mut dyn Read,
    ) -> Result<u64, ErrorKind> {
        let file = self.create_file(path)?;
        let length = self.write_at(&file, 0, content)?;
        self.set_length(&file, length)?;
        Ok(length)
    }

    /// Writes all of `content` at `start`, and returns the number of bytes read.
    pub(super) fn write_at(
        &mut self,
        file: &File,
        start: u64,
        content: &mut dyn Read,
    ) -> Result<u64, ErrorKind> {
        static ZEROS: [u8; BLOCK_SIZE] = [0; BLOCK_SIZE];
        let mut block = vec![0; BLOCK_SIZE];
        let mut offset = start;
        loop {
            let count = match content.read(&mut block) {
                Ok(0) => return Ok(offset - start),
                Ok(count) => count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(error.into()),
            };
            self.count_bytes(count as u64)?;
            if block[..count] != ZEROS[..count] {
                let written = file.write_all_at(&block[..count], offset);
                written.map_err(|error| self.write_error(error))?;
            }
            offset += count as u64;
        }
    }

    pub(super) fn set_length(&self, file: &File, length: u64) -> Result<(), ErrorKind> {
        file.set_len(length).map_err(|error| self.write_error(error))
    }

    /// Reads and drops `content`. It counts toward the size limit, which also bounds the time.
    pub(super) fn discard(&mut self, content: &mut dyn Read) -> Result<(), ErrorKind> {
        let allowed = (self.options.max_bytes - self.bytes).saturating_add(1);
        let count = io::copy(&mut content.take(allowed), &mut io::sink())?;
        self.count_bytes(count)
    }

    fn count_bytes(&mut self, count: u64) -> Result<(), ErrorKind> {
        self.check_size(count)?;
        self.bytes += count;
        Ok(())
    }

    fn check_size(&self, additional: u64) -> Result<(), ErrorKind> {
        if additional > self.options.max_bytes - self.bytes {
            return Err(ErrorKind::TooLarge(self.options.max_bytes));
        }
        Ok(())
    }

    fn write_error(&self, source: io::Error) -> ErrorKind {
        use io::ErrorKind::{AlreadyExists, IsADirectory, NotADirectory};
        match source.kind() {
            AlreadyExists | IsADirectory | NotADirectory => {
                ErrorKind::Corrupt("one path names both a file and a directory".to_owned())
            }
            _ => ErrorKind::Write { directory: self.options.temporary.clone(), source },
        }
    }
}

/// Normalizes an entry name, or returns `None` if it contains `..`.
///
/// A leading `/` is removed, as tar and unzip do. RKE's backups use absolute names.
pub(super) fn relative_path(name: &Path) -> Option<PathBuf> {
    let mut path = PathBuf::new();
    for component in name.components() {
        match component {
            Component::Normal(part) => path.push(part),
            Component::RootDir | Component::CurDir => {}
            Component::ParentDir | Component::Prefix(_) => return None,
        }
    }
    Some(path)
}

/// Archivers on macOS store extended attributes in extra files that look like `.wal` or `.snap`.
pub(super) fn is_macos_metadata(path: &Path) -> bool {
    path.iter().any(|part| part == "__MACOSX" || part.as_bytes().starts_with(b"._"))
}
