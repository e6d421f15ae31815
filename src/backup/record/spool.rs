//! The queue from the receiver to the uploader.
//!
//! The oldest part stays in memory, so a recorder whose storage keeps up does not use the disk.
//! Later parts wait in a temporary file, which is not encrypted.

use std::collections::VecDeque;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::rc::Rc;

use bytes::Bytes;
use prost::Message;

use super::compare::Evidence;
use super::part::Part;
use super::settings::RecorderSettings;
use crate::backup::Error;

#[derive(Clone)]
pub(super) enum Entry<M> {
    Part(Box<Part>),
    /// The following parts come from another connection.
    Reconnected(M, Rc<Evidence>),
}

enum Slot<M> {
    Memory(Entry<M>),
    Disk { file: Rc<File>, offset: u64, length: usize },
}

pub(super) struct Spool<M> {
    slots: VecDeque<Slot<M>>,
    /// An unnamed file, so a killed process leaves nothing behind.
    file: Option<Rc<File>>,
    file_size: u64,
    max_size: u64,
    directory: PathBuf,
    has_failed: bool,
}

impl<M: Clone> Spool<M> {
    pub(super) fn new(settings: &RecorderSettings) -> Self {
        Self {
            slots: VecDeque::new(),
            file: None,
            file_size: 0,
            max_size: settings.full_size,
            directory: settings.temporary.clone(),
            has_failed: false,
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.slots.is_empty()
    }

    /// Returns whether the receiver must wait until the spool is drained.
    pub(super) fn is_full(&self) -> bool {
        self.has_failed || self.file_size >= self.max_size
    }

    pub(super) fn has_reconnection(&self) -> bool {
        self.slots.iter().any(|slot| matches!(slot, Slot::Memory(Entry::Reconnected(..))))
    }

    /// Adds an entry. After an error, the entry is in memory and the spool counts as full.
    pub(super) fn push(&mut self, entry: Entry<M>) -> Result<(), Error> {
        let written = match &entry {
            Entry::Part(part) if !self.is_empty() => self.write(part).map(Some),
            _ => Ok(None),
        };
        let (slot, result) = match written {
            Ok(slot) => (slot, Ok(())),
            Err(error) => (None, Err(Error::buffer(&self.directory)(error))),
        };
        self.has_failed |= result.is_err();
        self.slots.push_back(slot.unwrap_or(Slot::Memory(entry)));
        result
    }

    fn write(&mut self, part: &Part) -> std::io::Result<Slot<M>> {
        let file = match &self.file {
            Some(file) => file.clone(),
            None => self.file.insert(tempfile::tempfile_in(&self.directory)?.into()).clone(),
        };
        let content = part.encode_to_vec();
        let offset = self.file_size;
        file.write_all_at(&content, offset)?;
        self.file_size += content.len() as u64;
        Ok(Slot::Disk { file, offset, length: content.len() })
    }

    /// Returns a copy of an entry. The oldest one has the index 0.
    pub(super) fn get(&self, index: usize) -> Result<Option<Entry<M>>, Error> {
        match self.slots.get(index) {
            None => Ok(None),
            Some(Slot::Memory(entry)) => Ok(Some(entry.clone())),
            Some(Slot::Disk { file, offset, length }) => {
                let mut content = vec![0; *length];
                file.read_exact_at(&mut content, *offset)
                    .map_err(Error::buffer(&self.directory))?;
                Ok(Some(Entry::Part(Part::decode(Bytes::from(content))?.into())))
            }
        }
    }

    /// Removes the oldest entry. The last one frees the disk space.
    pub(super) fn pop(&mut self) {
        self.slots.pop_front();
        if self.is_empty() {
            self.file = None;
            self.file_size = 0;
            self.has_failed = false;
        }
    }
}
