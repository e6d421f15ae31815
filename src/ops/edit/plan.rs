//! A list of changes, computed in full before any of them is written.
//!
//! Planning first lets the user confirm the exact changes. It also means that a later compaction
//! cannot interrupt the writes.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, BufReader, Read, Seek, Write};

use bytes::Bytes;
use prost::Message;

use super::{EditAction, EditRisk, EditSummary, KeyEdit, Traces, VolumesAtRisk};
use crate::keys::kubernetes::KubernetesRoot;

/// The size of the in-memory buffer. A larger plan moves to an unnamed temporary file.
const MEMORY_BYTES: usize = 1 << 20;

#[derive(Default)]
pub(crate) struct EditPlan {
    /// The earlier changes, each with a length prefix. `tail` holds the rest in the same format.
    file: Option<File>,
    tail: Vec<u8>,
    len: u64,
    /// The number of keys that need no change, and are not stored.
    pub(super) omitted: u64,
    /// The number of changes that write.
    pub(super) writes: u64,
    /// The risks of those changes.
    pub(crate) risks: BTreeSet<EditRisk>,
    pub(crate) summary: EditSummary,
    /// The keys that [`KeyEdit::prerequisite`] names in those changes.
    pub(super) prerequisites: BTreeSet<Bytes>,
    /// The writing changes with [`KeyEdit::is_rescue`].
    pub(super) rescues: Vec<KeyEdit>,
    pub(crate) volumes: VolumesAtRisk,
    pub(crate) traces: Traces,
    /// The Kubernetes roots, which the order of the writes depends on.
    pub(super) root: KubernetesRoot,
}

impl EditPlan {
    pub(super) fn push(&mut self, change: &KeyEdit) -> io::Result<()> {
        self.summary.count(change);
        if change.action() == EditAction::Keep && !change.writes() {
            self.omitted += 1;
            return Ok(());
        }
        self.len += 1;
        if change.writes() {
            self.writes += 1;
            self.risks.extend(change.risks());
            if change.is_rescue {
                self.rescues.push(change.clone());
            }
            if !change.prerequisite.is_empty() {
                self.prerequisites.insert(change.prerequisite.clone());
            }
        }
        self.tail.extend(change.encoded_len().to_le_bytes());
        change.encode(&mut self.tail)?;
        if self.tail.len() > MEMORY_BYTES {
            let file = self.file.take().map_or_else(tempfile::tempfile, Ok)?;
            self.file.insert(file).write_all(&self.tail)?;
            self.tail.clear();
        }
        Ok(())
    }

    /// Returns a plan in which `edit` has been applied to each stored change.
    pub(super) fn rewrite(self, mut edit: impl FnMut(&mut KeyEdit)) -> io::Result<Self> {
        let summary = EditSummary { unchanged: self.omitted, ..EditSummary::default() };
        let mut plan = Self { omitted: self.omitted, summary, ..Self::default() };
        for change in self.changes()? {
            let mut change = change?;
            edit(&mut change);
            plan.push(&change)?;
        }
        Ok(Self { volumes: self.volumes, traces: self.traces, root: self.root, ..plan })
    }

    /// Returns the number of stored changes.
    ///
    /// The count includes changes that will not be written, such as those with `Action::Exists`. It
    /// excludes keys that need no change.
    pub(crate) fn len(&self) -> u64 {
        self.len
    }

    /// Reads the changes from the start. Only one iterator may be in use at a time.
    pub(crate) fn changes(&self) -> io::Result<impl Iterator<Item = io::Result<KeyEdit>>> {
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
            Ok(KeyEdit::decode(Bytes::from(encoded))?)
        }))
    }
}
