//! An image that maps the file into memory.

use std::borrow::Cow;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::image::check_range;
use super::open::length_of;
use super::sparse::next_data;
use super::{Error, Image, Lockable, Window};

/// A file mapped into memory.
#[derive(Debug)]
pub struct Mapped {
    path: PathBuf,
    /// The map, or `None` for an empty file, which cannot be mapped.
    map: Option<memmap2::Mmap>,
    /// The number of mapped bytes that the file is known to contain.
    length: AtomicU64,
    /// The open file. A [`Window`] needs it to read the current length, and a large image needs it
    /// to find holes. It is otherwise `None`, so that a WAL with many segments does not exhaust
    /// file descriptors.
    file: Option<Arc<Lockable>>,
    /// Whether mapped pages are locked in RAM.
    locks: bool,
}

/// The minimum file length at which skipping holes is worth the system calls that find them.
const MIN_HOLE_SEARCH: u64 = 1 << 28;

impl Mapped {
    pub fn new(path: &Path, file: &File) -> Result<Self, Error> {
        let length = length_of(path, file)?;
        let map = Self::map(path, file, length)?;
        // If the descriptor cannot be duplicated, holes are read as zeros instead of being skipped.
        let file = if length >= MIN_HOLE_SEARCH { file.try_clone().ok() } else { None };
        let file = file.map(|duplicate| Arc::new(duplicate.into()));
        Ok(Self { path: path.to_owned(), map, length: length.into(), file, locks: false })
    }

    /// Opens a window that reserves address space for `reserve` bytes.
    pub(super) fn reserved(
        path: &Path,
        file: Arc<Lockable>,
        reserve: u64,
        locks: bool,
    ) -> Result<Self, Error> {
        let map = Self::map(path, &file, reserve)?;
        let window = Self { path: path.to_owned(), map, length: 0.into(), file: Some(file), locks };
        window.extend()?;
        Ok(window)
    }

    /// Locks part of the map in RAM until it is unmapped.
    #[expect(unsafe_code, reason = "calls mlock; see the Safety comment")]
    fn lock(&self, bytes: &[u8]) -> Result<(), Error> {
        // Safety: `bytes` is a valid mapped range, and `mlock` does not modify it.
        unsafe { rustix::mm::mlock(bytes.as_ptr().cast_mut().cast(), bytes.len()) }.map_err(
            |errno| Error::Failed {
                operation: "mlock (ulimit -l)",
                file: self.path.clone(),
                source: errno.into(),
            },
        )
    }

    #[expect(unsafe_code, reason = "maps a file; see the Safety comment")]
    fn map(path: &Path, file: &File, length: u64) -> Result<Option<memmap2::Mmap>, Error> {
        if length == 0 {
            return Ok(None);
        }
        let too_long = |_| Error::Io {
            file: path.to_owned(),
            source: io::Error::from(io::ErrorKind::FileTooLarge),
        };
        let length = usize::try_from(length).map_err(too_long)?;
        // Safety: the map is read-only, and `bytes` stays below a length that the file had. Another
        // process may change the contents, but no reader relies on them for memory safety. etcdkit
        // never modifies pages that a reader holds. Neither etcdkit nor etcd truncates a database.
        // If another program truncates the file, a read raises SIGBUS, which ends the process
        // without losing acknowledged data.
        let map = unsafe { memmap2::MmapOptions::new().len(length).map(file) };
        Ok(Some(map.map_err(|source| Error::Io { file: path.to_owned(), source })?))
    }
}

impl Image for Mapped {
    fn path(&self) -> &Path {
        &self.path
    }

    fn len(&self) -> u64 {
        self.length.load(Ordering::Acquire)
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, Error> {
        check_range(self, offset, length)?;
        let Some(map) = &self.map else { return Ok(Cow::Borrowed(&[])) };
        let start = usize::try_from(offset).expect("offsets inside a map fit usize");
        Ok(Cow::Borrowed(&map[start..start + length]))
    }

    fn warm(&self, offset: u64) -> bool {
        match self.bytes(offset, 1) {
            Ok(byte) => std::hint::black_box(byte.first().copied()).is_some(),
            Err(_) => false,
        }
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        self.file.as_ref().map_or(Some(offset), |file| next_data(file, offset))
    }

    #[expect(unsafe_code, reason = "calls madvise; see the Safety comment")]
    fn forget(&self, offset: u64, length: u64) {
        let Some(map) = &self.map else { return };
        let map_length = map.len() as u64;
        let offset = offset.min(map_length);
        let length = length.min(map_length - offset);
        let (Ok(from), Ok(count)) = (usize::try_from(offset), usize::try_from(length)) else {
            return;
        };
        // Safety: the map is shared, file-backed and never written, so a later read loads the same
        // bytes again. If the call fails, the pages stay resident.
        let _ =
            unsafe { map.unchecked_advise_range(memmap2::UncheckedAdvice::DontNeed, from, count) };
    }
}

impl Window for Mapped {
    fn extend(&self) -> Result<u64, Error> {
        let (Some(map), Some(file)) = (&self.map, &self.file) else { return Ok(self.len()) };
        let before = self.len();
        let now = length_of(&self.path, file)?.min(map.len() as u64);
        if self.locks && before < now {
            let index = |at| usize::try_from(at).expect("offsets inside a map fit usize");
            self.lock(&map[index(before)..index(now)])?;
        }
        self.length.fetch_max(now, Ordering::AcqRel);
        Ok(self.len())
    }
}
