//! Encodes records into checksummed frames, and decides when a segment is full.
//!
//! ```text
//!   entries, hard state --> Encoder --> Batch --> Appender
//!
//!   Batch      the encoded frames, whether to sync, and whether to rotate the segment
//!   Appender   does one write, and then one fdatasync or a rotation if the batch needs it
//! ```
//!
//! The encoder does no I/O, so a caller can encode one batch while the previous batch syncs.
//!
//! The batch that fills a segment also holds the next segment's header. The header advances the
//! running checksum, so it must be encoded before the next batch.

use crate::pb::raftpb::HardState;
use crate::pb::write::{self, Release};

use super::frame::{self, RecordKind};
use super::payload::{self, Entry, SnapshotRecord};
use super::segment::SegmentName;

/// The reason that records were rejected. Nothing was written, and the encoder is still usable.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EncodeError {
    /// The entry would leave a gap, which makes the log unreadable to etcd.
    #[error("entry {index} does not follow the last one, {last}")]
    Gap { index: u64, last: u64 },
    /// etcd 3.5 and later require a conf state in every snapshot record above index 0.
    #[error("the snapshot record at index {index} needs a conf state")]
    NoConfState { index: u64 },
    /// A snapshot record at the last entry's index would make overwritten entries valid again.
    ///
    /// The last entry overwrote older entries that have higher indexes. A reader skips all entries
    /// up to the snapshot's index, so it would miss the overwrite and replay the older entries. To
    /// avoid this error, append another entry before the snapshot record.
    #[error(
        "a snapshot at the last entry, {index}, would bring back overwritten entries up to {overridden_to}"
    )]
    Revives { index: u64, overridden_to: u64 },
}

/// Frames to be written together, and whether a sync or a rotation follows them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct FrameBatch {
    pub(super) bytes: Vec<u8>,
    /// Whether the batch must be durable before it is acknowledged.
    pub(super) sync: bool,
    pub(super) rotation: Option<Rotation>,
}

/// A segment rotation: the name and the header records of the next segment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Rotation {
    pub(super) name: SegmentName,
    pub(super) header: Vec<u8>,
}

impl FrameBatch {
    pub(crate) fn new() -> Self {
        Self::default()
    }

    /// Returns the encoded frames.
    pub(crate) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Returns whether the batch needs a sync. It does if it has entries, a snapshot record, or a
    /// new term or vote, or if it ends a segment.
    pub(crate) fn must_sync(&self) -> bool {
        self.sync || self.rotation.is_some()
    }

    /// Empties the batch, and keeps its buffer.
    pub(crate) fn clear(&mut self) {
        self.bytes.clear();
        self.sync = false;
        self.rotation = None;
    }
}

/// Encodes records, and tracks the running checksum and the position in the log.
#[derive(Debug, Clone)]
pub struct Encoder {
    pub(super) release: Release,
    /// The size at which a segment is full.
    pub(super) segment_bytes: u64,
    /// The data of the metadata record, which every segment repeats.
    pub(super) metadata: Option<Vec<u8>>,
    pub(super) crc: u32,
    pub(super) state: HardState,
    /// The index of the last entry that was written or covered by a snapshot.
    pub(super) last_index: u64,
    /// The highest index of an overwritten entry, or 0.
    pub(super) overridden_to: u64,
    pub(super) segment: SegmentName,
    /// The offset of the next frame in the current segment.
    pub(super) offset: u64,
}

fn is_empty(state: &HardState) -> bool {
    state.term() == 0 && state.vote() == 0 && state.commit() == 0
}

impl Encoder {
    pub(super) fn new(release: Release, segment_bytes: u64, metadata: Vec<u8>) -> Self {
        Self {
            release,
            segment_bytes,
            metadata: Some(metadata),
            crc: 0,
            state: HardState::default(),
            last_index: 0,
            overridden_to: 0,
            segment: SegmentName { sequence: 0, index: 0 },
            offset: 0,
        }
    }

    /// Returns the index of the last entry that was written or covered by a snapshot.
    pub fn last_index(&self) -> u64 {
        self.last_index
    }

    /// Returns the last hard state that was written.
    pub fn hard_state(&self) -> HardState {
        self.state
    }

    fn record(&mut self, out: &mut Vec<u8>, kind: RecordKind, header: &[u8], rest: &[u8]) {
        self.crc = crc32c::crc32c_append(crc32c::crc32c_append(self.crc, header), rest);
        frame::encode(out, kind, self.crc, Some((header, rest)));
    }

    /// Encodes the records that start a segment: crc, metadata and hard state.
    pub(super) fn encode_header(&mut self, out: &mut Vec<u8>) {
        frame::encode(out, RecordKind::Crc, self.crc, None);
        if let Some(metadata) = self.metadata.take() {
            self.record(out, RecordKind::Metadata, &metadata, &[]);
            self.metadata = Some(metadata);
        }
        if !is_empty(&self.state) {
            let state = payload::encode_hard_state(&self.state);
            self.record(out, RecordKind::State, &state, &[]);
        }
    }

    /// Replaces the content of `batch` with the entries, followed by the hard state if there is
    /// one.
    ///
    /// The entries may overwrite earlier entries, as after a leader change, but must not leave a
    /// gap.
    pub(crate) fn encode<'a>(
        &mut self,
        batch: &mut FrameBatch,
        entries: impl IntoIterator<Item = Entry<'a>> + Clone,
        state: Option<HardState>,
    ) -> Result<(), EncodeError> {
        let mut last = self.last_index;
        for entry in entries.clone() {
            // Entry indexes start at 1.
            if entry.index > last.saturating_add(1) || entry.index == 0 {
                return Err(EncodeError::Gap { index: entry.index, last });
            }
            last = entry.index;
        }
        batch.clear();
        let mut header = Vec::with_capacity(4 * write::MAX_VARINT);
        for entry in entries {
            header.clear();
            entry.encode_head(&mut header, self.release);
            self.record(&mut batch.bytes, RecordKind::Entry, &header, entry.data());
            if entry.index <= self.last_index {
                self.overridden_to = self.overridden_to.max(self.last_index);
            }
            self.last_index = entry.index;
            batch.sync = true;
        }
        if let Some(state) = state.filter(|state| !is_empty(state)) {
            batch.sync |= (state.term(), state.vote()) != (self.state.term(), self.state.vote());
            self.state = state;
            let state = payload::encode_hard_state(&state);
            self.record(&mut batch.bytes, RecordKind::State, &state, &[]);
        }
        self.offset += batch.bytes.len() as u64;
        if self.offset >= self.segment_bytes {
            self.segment.sequence += 1;
            self.segment.index = self.last_index + 1;
            let mut header = Vec::new();
            self.encode_header(&mut header);
            self.offset = header.len() as u64;
            batch.rotation = Some(Rotation { name: self.segment, header });
        }
        Ok(())
    }

    /// Replaces the content of `batch` with a snapshot record. This never rotates the segment.
    pub(crate) fn encode_snapshot(
        &mut self,
        batch: &mut FrameBatch,
        snapshot: &SnapshotRecord,
    ) -> Result<(), EncodeError> {
        let needs_conf_state = self.release >= Release::V3_5 && snapshot.index > 0;
        if needs_conf_state && snapshot.conf_state.is_none() {
            return Err(EncodeError::NoConfState { index: snapshot.index });
        }
        if snapshot.index == self.last_index && self.overridden_to > self.last_index {
            let index = snapshot.index;
            let overridden_to = self.overridden_to;
            return Err(EncodeError::Revives { index, overridden_to });
        }
        batch.clear();
        let data = snapshot.encode(self.release);
        self.record(&mut batch.bytes, RecordKind::Snapshot, &data, &[]);
        self.offset += batch.bytes.len() as u64;
        self.last_index = self.last_index.max(snapshot.index);
        batch.sync = true;
        Ok(())
    }
}
