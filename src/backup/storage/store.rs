//! The operations that a backup needs from its storage.

use std::collections::BTreeMap;
use std::io::{self, Read};

use crate::backup::Error;

/// The content of a file, and its size.
pub(crate) type Download = (Box<dyn Read>, u64);

/// Named files. Every method blocks, and every write is atomic and durable.
pub(crate) trait BackupStore: Send + Sync {
    /// Returns the names and sizes of a directory's entries. A missing directory is empty.
    fn list(&self, directory: &str) -> Result<BTreeMap<String, u64>, Error>;

    /// Returns `None` if the file does not exist.
    fn open(&self, name: &str) -> Result<Option<Download>, Error>;

    /// Checks that a file can be read, and returns its size. Returns `None` if it does not exist.
    fn probe(&self, name: &str) -> Result<Option<u64>, Error> {
        Ok(self.open(name)?.map(|(_, size)| size))
    }

    /// Writes a file if the name is free. Returns `false` only if the file exists.
    ///
    /// A service without conditional writes replaces the file, and the result is `true`.
    fn create(&self, name: &str, content: &[u8]) -> Result<bool, Error>;

    /// Creates or replaces a file, and returns its size.
    fn write(&self, name: &str, content: &mut dyn Read) -> Result<u64, Error>;

    /// Removes files of a directory, and the directory if that empties it. A file may be absent.
    fn remove(&self, directory: &str, names: &[String]) -> Result<(), Error>;

    fn read(&self, name: &str) -> Result<Option<Vec<u8>>, Error> {
        self.open(name)?.map(read_all).transpose().map_err(Error::io(name))
    }
}

pub(super) fn read_all((mut reader, _): Download) -> io::Result<Vec<u8>> {
    let mut content = Vec::new();
    reader.read_to_end(&mut content)?;
    Ok(content)
}
