//! Checks a whole export before any of it is imported.

use std::collections::HashMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, Write};

use bytes::Bytes;

use super::reader::{ReadError, Reader, Record};
use crate::analysis::KeyMap;
use crate::pb::etcdserverpb::PutRequest;

const BUFFER_BYTES: usize = 1 << 16;

/// An export in which every line is valid and no key appears twice.
#[derive(Debug)]
pub(crate) struct ValidatedExport {
    file: File,
    verify: bool,
    key_count: u64,
    ttls: HashMap<i64, i64>,
}

impl ValidatedExport {
    /// Reads all of `file`. Without `verify`, the header and the end record are optional.
    pub(crate) fn new(file: File, verify: bool) -> Result<Self, ReadError> {
        Self::check(rewind(&file.try_clone()?, verify)?, file, verify)
    }

    /// Like [`ValidatedExport::new`], for input that can be read only once.
    ///
    /// The input is copied to an unnamed temporary file as it is checked.
    pub(crate) fn spool(input: impl Read, verify: bool) -> Result<Self, ReadError> {
        let file = tempfile::tempfile().map_err(ReadError::Spool)?;
        let tee = BufReader::with_capacity(BUFFER_BYTES, Tee { input, copy: file.try_clone()? });
        Self::check(Reader::new(tee, verify), file, verify).map_err(|error| match error {
            ReadError::Io(error) => error.downcast().unwrap_or_else(ReadError::Io),
            other => other,
        })
    }

    fn check(
        mut reader: Reader<impl BufRead>,
        file: File,
        verify: bool,
    ) -> Result<Self, ReadError> {
        let (mut key_count, mut ttls) = (0, HashMap::new());
        let (mut previous, mut ascending) = (Bytes::new(), true);
        while let Some(record) = reader.next_record()? {
            match record {
                Record::Lease { id, ttl } => {
                    if ttls.insert(id, ttl).is_some_and(|earlier| earlier != ttl) {
                        return Err(reader.invalid(format!("lease {id:016x} has two TTLs")));
                    }
                }
                Record::Key(put) => {
                    key_count += 1;
                    ascending &= previous < put.key;
                    previous = put.key;
                }
            }
        }
        // Ascending keys cannot contain a duplicate. Only an unsorted file, such as an edited one,
        // needs the check that keeps every key in memory.
        if !ascending {
            reject_duplicates(rewind(&file, verify)?)?;
        }
        Ok(Self { file, verify, key_count, ttls })
    }

    pub(crate) fn key_count(&self) -> u64 {
        self.key_count
    }

    /// Returns `None` for a lease that had expired or was revoked before the export.
    pub(crate) fn ttl(&self, lease: i64) -> Option<i64> {
        self.ttls.get(&lease).copied()
    }

    /// Reads the keys again, in file order. The caller must stop at the first error.
    pub(crate) fn puts(
        &self,
    ) -> Result<impl Iterator<Item = Result<PutRequest, ReadError>>, ReadError> {
        let mut reader = rewind(&self.file, self.verify)?;
        let records = std::iter::from_fn(move || reader.next_record().transpose());
        Ok(records.filter_map(|record| match record {
            Ok(Record::Key(put)) => Some(Ok(put)),
            Ok(Record::Lease { .. }) => None,
            Err(error) => Some(Err(error)),
        }))
    }
}

struct Tee<R> {
    input: R,
    copy: File,
}

impl<R: Read> Read for Tee<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.input.read(buffer)?;
        self.copy
            .write_all(&buffer[..length])
            .map_err(ReadError::Spool)
            .map_err(io::Error::other)?;
        Ok(length)
    }
}

fn rewind(mut file: &File, verify: bool) -> Result<Reader<BufReader<&File>>, ReadError> {
    file.rewind()?;
    Ok(Reader::new(BufReader::with_capacity(BUFFER_BYTES, file), verify))
}

fn reject_duplicates(mut reader: Reader<BufReader<&File>>) -> Result<(), ReadError> {
    let mut seen = KeyMap::<bool>::default();
    while let Some(record) = reader.next_record()? {
        if let Record::Key(put) = record
            && std::mem::replace(seen.entry(&put.key), true)
        {
            return Err(reader.invalid(format!("key \"{}\" appears twice", put.key.escape_ascii())));
        }
    }
    Ok(())
}
