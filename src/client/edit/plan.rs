//! A list of changes, computed in full before any of them is written.
//!
//! Planning first lets the user confirm the exact changes. It also means that a later compaction
//! cannot interrupt the writes.

use std::fs::File;
use std::io::{self, BufReader, Read, Seek, Write};

use bytes::Bytes;
use prost::Message;

use super::batches::batches;
use super::{Action, Change, EditError, Summary, Writer};
use crate::analysis::OnProgress;
use crate::client::Client;

/// The size of the in-memory buffer. A larger plan moves to an unnamed temporary file.
const MEMORY_BYTES: usize = 1 << 20;

#[derive(Default)]
pub(crate) struct Plan {
    /// The earlier changes, each with a length prefix. `tail` holds the rest in the same format.
    file: Option<File>,
    tail: Vec<u8>,
    len: u64,
    /// The number of keys that need no change, and are not stored.
    omitted: u64,
    pub(crate) summary: Summary,
}

impl Plan {
    pub(super) fn push(&mut self, change: &Change) -> io::Result<()> {
        self.summary.count(change);
        if change.action() == Action::Keep && !change.writes() {
            self.omitted += 1;
            return Ok(());
        }
        self.len += 1;
        self.tail.extend(change.encoded_len().to_le_bytes());
        change.encode(&mut self.tail)?;
        if self.tail.len() > MEMORY_BYTES {
            let file = self.file.take().map_or_else(tempfile::tempfile, Ok)?;
            self.file.insert(file).write_all(&self.tail)?;
            self.tail.clear();
        }
        Ok(())
    }

    /// Returns the number of stored changes.
    ///
    /// The count includes changes that will not be written, such as those with `Action::Exists`. It
    /// excludes keys that need no change.
    pub(crate) fn len(&self) -> u64 {
        self.len
    }

    /// Reads the changes from the start. Only one iterator may be in use at a time.
    pub(crate) fn changes(&self) -> io::Result<impl Iterator<Item = io::Result<Change>>> {
        let mut input: Box<dyn Read> = Box::new(&self.tail[..]);
        if let Some(mut file) = self.file.as_ref() {
            file.rewind()?;
            input = Box::new(BufReader::new(file).chain(input));
        }
        Ok((0..self.len).map(move |_| {
            let mut length = [0; size_of::<usize>()];
            input.read_exact(&mut length)?;
            let mut encoded = vec![0; usize::from_le_bytes(length)];
            input.read_exact(&mut encoded)?;
            Ok(Change::decode(Bytes::from(encoded))?)
        }))
    }

    /// Writes the changes. After an error, `summary` covers those whose result is known.
    pub(crate) async fn apply(
        &self,
        client: &Client,
        summary: &mut Summary,
        progress: OnProgress<'_>,
    ) -> Result<(), EditError> {
        summary.unchanged = self.omitted;
        let mut changes = batches(|| self.changes(), false)?;
        let (mut writer, mut done) = (Writer::new(client), 0);
        while done < self.len {
            let batch = changes.next().await?;
            done += batch.len() as u64;
            writer.write(batch, &mut |change| summary.count(&change)).await?;
            progress(done, self.len);
        }
        Ok(())
    }
}
