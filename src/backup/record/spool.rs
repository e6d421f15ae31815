//! Holds changes on the local disk until the storage can take them. It does not encrypt them.

use std::cell::RefCell;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use crate::backup::Error;

/// A sequence of entries, numbered from 1.
pub(super) struct Spool {
    /// An unnamed file, so a killed process leaves nothing behind.
    file: File,
    directory: PathBuf,
    /// The offset after each entry. Entry 0 is empty.
    ends: RefCell<Vec<u64>>,
}

impl Spool {
    pub(super) fn new(directory: &Path) -> Result<Self, Error> {
        let file = tempfile::tempfile_in(directory).map_err(Error::buffer(directory))?;
        Ok(Self { file, directory: directory.to_owned(), ends: RefCell::new(vec![0]) })
    }

    pub(super) fn bytes(&self) -> u64 {
        self.ends.borrow().last().copied().unwrap_or(0)
    }

    /// Returns the number of the new entry.
    pub(super) fn append(&self, content: &[u8]) -> Result<u64, Error> {
        let offset = self.bytes();
        self.file.write_all_at(content, offset).map_err(Error::buffer(&self.directory))?;
        let mut ends = self.ends.borrow_mut();
        ends.push(offset + content.len() as u64);
        Ok(ends.len() as u64 - 1)
    }

    pub(super) fn read(&self, number: u64) -> Result<Vec<u8>, Error> {
        let ends = self.ends.borrow();
        let start = ends[number as usize - 1];
        let mut content = vec![0; (ends[number as usize] - start) as usize];
        self.file.read_exact_at(&mut content, start).map_err(Error::buffer(&self.directory))?;
        Ok(content)
    }
}
