//! An image that reads with `pread`.

use std::borrow::Cow;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::image::check_range;
use super::open::length_of;
use super::sparse::next_data;
use super::{Error, Image, Lockable, Window};

/// A file read with `pread`. Truncation by another process causes an error and not SIGBUS.
#[derive(Debug)]
pub struct Positioned {
    path: PathBuf,
    file: Arc<Lockable>,
    length: AtomicU64,
    reserve: u64,
}

impl Positioned {
    pub fn new(path: &Path, file: Lockable) -> Result<Self, Error> {
        let length = length_of(path, &file)?;
        Self::reserved(path, file.into(), length)
    }

    /// Opens a window that can grow to `reserve` bytes.
    pub(super) fn reserved(path: &Path, file: Arc<Lockable>, reserve: u64) -> Result<Self, Error> {
        let length = length_of(path, &file)?.min(reserve);
        Ok(Self { path: path.to_owned(), file, length: length.into(), reserve })
    }
}

impl Window for Positioned {
    fn extend(&self) -> Result<u64, Error> {
        let length = length_of(&self.path, &self.file)?.min(self.reserve);
        self.length.fetch_max(length, Ordering::AcqRel);
        Ok(self.len())
    }
}

impl Image for Positioned {
    fn path(&self) -> &Path {
        &self.path
    }

    fn len(&self) -> u64 {
        self.length.load(Ordering::Acquire)
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, Error> {
        check_range(self, offset, length)?;
        let mut buffer = vec![0; length];
        self.file
            .read_exact_at(&mut buffer, offset)
            .map_err(|source| Error::Io { file: self.path.clone(), source })?;
        Ok(Cow::Owned(buffer))
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        next_data(&self.file, offset)
    }
}
