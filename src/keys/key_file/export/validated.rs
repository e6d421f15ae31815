//! Checks a whole export before any of it is imported.

use std::collections::HashMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::fs::FileExt;

use bytes::Bytes;

use super::Extent;
use super::reader::{ReadError, Reader, Record};
use crate::keys::analysis::{KeyList, KeyMap};
use crate::pb::mvccpb::KeyValue;

const BUFFER_BYTES: usize = 1 << 16;
/// The buffer size for reading a single record.
const RECORD_BUFFER_BYTES: usize = 1 << 10;

pub(crate) type ExportPairs<'a> = Box<dyn Iterator<Item = Result<KeyValue, ReadError>> + 'a>;

/// An export in which every line is valid and no key appears twice.
#[derive(Debug)]
pub(crate) struct ValidatedExport {
    file: File,
    verify: bool,
    key_count: u64,
    is_sorted: bool,
    /// The revision in the header.
    pub(crate) revision: Option<i64>,
    pub(super) extent: Extent,
    ttls: HashMap<i64, i64>,
}

impl ValidatedExport {
    /// Reads all of `file`. Without `verify`, the header and the end record are optional.
    pub(crate) fn new(file: File, verify: bool) -> Result<Self, ReadError> {
        Self::check(rewind(&file.try_clone()?, verify), file, verify)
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
        let mut key_count = 0;
        let mut ttls = HashMap::new();
        let mut previous = Bytes::new();
        let mut ascending = true;
        while let Some(record) = reader.next_record()? {
            match record {
                Record::Lease { id, ttl } => {
                    if ttls.insert(id, ttl).is_some_and(|earlier| earlier != ttl) {
                        return Err(reader.invalid(format!("lease {id:016x} has two TTLs")));
                    }
                }
                Record::Key(pair) => {
                    key_count += 1;
                    ascending &= previous < pair.key;
                    previous = pair.key;
                }
            }
        }
        // Ascending keys cannot contain a duplicate. Only an unsorted file, such as an edited one,
        // needs the check that keeps every key in memory.
        if !ascending {
            reject_duplicates(rewind(&file, verify))?;
        }
        Ok(Self {
            file,
            verify,
            key_count,
            is_sorted: ascending,
            revision: reader.revision,
            extent: reader.extent,
            ttls,
        })
    }

    pub(crate) fn key_count(&self) -> u64 {
        self.key_count
    }

    /// Returns `None` for a lease that had expired or was revoked before the export.
    pub(crate) fn ttl(&self, lease: i64) -> Option<i64> {
        self.ttls.get(&lease).copied()
    }

    /// Reads the keys again, in file order. The caller must stop at the first error.
    pub(crate) fn pairs(&self) -> ExportPairs<'_> {
        let mut reader = rewind(&self.file, self.verify);
        Box::new(std::iter::from_fn(move || next_pair(&mut reader).transpose()))
    }

    /// Like [`ValidatedExport::pairs`], in key order. Sorting holds the keys in memory, but not the
    /// values.
    pub(crate) fn sorted_pairs(&self) -> Result<ExportPairs<'_>, ReadError> {
        if self.is_sorted {
            return Ok(self.pairs());
        }
        let mut reader = rewind(&self.file, self.verify);
        let mut offsets = KeyList::default();
        let mut offset = 0;
        while let Some(pair) = next_pair(&mut reader)? {
            offsets.push(&pair.key, offset);
            offset = reader.offset;
        }
        Ok(Box::new(offsets.into_sorted_values().into_iter().map(|offset| {
            let input = FileCursor { file: &self.file, offset };
            let input = BufReader::with_capacity(RECORD_BUFFER_BYTES, input);
            next_pair(&mut Reader::new(input, false))?.ok_or(ReadError::Empty)
        })))
    }
}

fn next_pair(reader: &mut Reader<impl BufRead>) -> Result<Option<KeyValue>, ReadError> {
    loop {
        match reader.next_record()? {
            Some(Record::Key(pair)) => return Ok(Some(pair)),
            Some(Record::Lease { .. }) => {}
            None => return Ok(None),
        }
    }
}

/// Reads a file from its own offset, so that several readers can share the file.
struct FileCursor<'a> {
    file: &'a File,
    offset: u64,
}

impl Read for FileCursor<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.file.read_at(buffer, self.offset)?;
        self.offset += length as u64;
        Ok(length)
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

fn rewind(file: &File, verify: bool) -> Reader<BufReader<FileCursor<'_>>> {
    Reader::new(BufReader::with_capacity(BUFFER_BYTES, FileCursor { file, offset: 0 }), verify)
}

fn reject_duplicates(mut reader: Reader<impl BufRead>) -> Result<(), ReadError> {
    let mut seen = KeyMap::<bool>::default();
    while let Some(record) = reader.next_record()? {
        if let Record::Key(pair) = record
            && std::mem::replace(seen.entry(&pair.key), true)
        {
            return Err(
                reader.invalid(format!("key \"{}\" appears twice", pair.key.escape_ascii()))
            );
        }
    }
    Ok(())
}
