//! Holds change files on the local disk until they have a chain.

use std::cell::RefCell;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use super::batch::Sealed;
use crate::backup::Error;
use crate::backup::chain::ChangeFile;

pub(super) struct Spool {
    /// An unnamed file, so a killed process leaves nothing behind.
    file: File,
    directory: PathBuf,
    /// The offset after each change file. File 0 is empty.
    ends: RefCell<Vec<u64>>,
}

impl Spool {
    pub(super) fn new(directory: &Path) -> Result<Self, Error> {
        let file = tempfile::tempfile_in(directory).map_err(Error::buffer(directory))?;
        Ok(Self { file, directory: directory.to_owned(), ends: RefCell::new(vec![0]) })
    }

    pub(super) fn append(&self, sealed: &Sealed) -> Result<(), Error> {
        let Some(content) = &sealed.file else { return Ok(()) };
        let mut ends = self.ends.borrow_mut();
        let offset = ends[ends.len() - 1];
        self.file.write_all_at(content, offset).map_err(Error::buffer(&self.directory))?;
        ends.push(offset + content.len() as u64);
        Ok(())
    }

    pub(super) fn read(&self, sequence: u64) -> Result<ChangeFile, Error> {
        let ends = self.ends.borrow();
        let start = ends[sequence as usize - 1];
        let mut content = vec![0; (ends[sequence as usize] - start) as usize];
        self.file.read_exact_at(&mut content, start).map_err(Error::buffer(&self.directory))?;
        ChangeFile::decode("a buffered change file", &content)
    }
}
