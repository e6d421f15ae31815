//! Decodes the payloads of WAL records.
//!
//! ```text
//!  message    protobuf fields
//!  metadata   1 NodeID   2 ClusterID
//!  entry      1 Type     2 Term      3 Index     4 Data
//!  state      1 term     2 vote      3 commit
//!  snapshot   1 index    2 term      3 conf_state (since 3.5, absent at index 0)
//!  conf state 1 voters   2 learners  3 voters_outgoing  4 learners_next  5 auto_leave
//! ```
//!
//! A missing field counts as zero. etcd 3.4 to 3.6 write an unset field as zero, and 3.7 omits it.
//! This module does not use prost, because prost copies entry data and rejects some input that etcd
//! accepts (see [`crate::pb::wire`]).

use crate::pb::raftpb::{ConfState, HardState};
use crate::pb::wire::{Bad, Wire, conf_state, low_32};
use crate::pb::write::{self, Release};

/// The IDs of the member and the cluster that wrote the log.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Metadata {
    pub node_id: u64,
    pub cluster_id: u64,
}

impl Metadata {
    pub fn decode(bytes: &[u8]) -> Result<Self, Bad> {
        let mut found = Self::default();
        let mut wire = Wire::new(bytes);
        while let Some(tag) = wire.tag()? {
            match tag.number {
                1 => found.node_id = wire.number(tag)?,
                2 => found.cluster_id = wire.number(tag)?,
                _ => drop(wire.skip(tag)?),
            }
        }
        Ok(found)
    }

    /// Encodes the metadata. The bytes are the same in every etcd release.
    pub fn encode(&self) -> Vec<u8> {
        let mut out = Vec::new();
        write::number(&mut out, 1, self.node_id);
        write::number(&mut out, 2, self.cluster_id);
        out
    }
}

/// The type of an entry's data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EntryKind {
    /// A request, or the empty entry that a new leader writes.
    Normal,
    ConfChange,
    /// A joint-consensus change. etcd never proposes one, and cannot apply one.
    ConfChangeV2,
    Unknown(i32),
}

impl From<i32> for EntryKind {
    fn from(number: i32) -> Self {
        match number {
            0 => Self::Normal,
            1 => Self::ConfChange,
            2 => Self::ConfChangeV2,
            other => Self::Unknown(other),
        }
    }
}

impl EntryKind {
    fn number(self) -> i32 {
        match self {
            Self::Normal => 0,
            Self::ConfChange => 1,
            Self::ConfChangeV2 => 2,
            Self::Unknown(other) => other,
        }
    }
}

/// One entry of the raft log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Entry<'a> {
    pub kind: EntryKind,
    pub term: u64,
    pub index: u64,
    /// The payload. Absent and empty data mean the same, but print differently as protobuf text.
    pub data: Option<&'a [u8]>,
}

impl<'a> Entry<'a> {
    #[inline]
    pub fn decode(bytes: &'a [u8]) -> Result<Self, Bad> {
        let mut found = Self { kind: EntryKind::Normal, term: 0, index: 0, data: None };
        let mut wire = Wire::new(bytes);
        while let Some(tag) = wire.tag()? {
            match tag.number {
                1 => found.kind = low_32(wire.number(tag)?).cast_signed().into(),
                2 => found.term = wire.number(tag)?,
                3 => found.index = wire.number(tag)?,
                4 => found.data = Some(wire.bytes(tag)?),
                _ => drop(wire.skip(tag)?),
            }
        }
        Ok(found)
    }

    /// Returns the data, or an empty slice if it is absent.
    pub fn data(&self) -> &'a [u8] {
        self.data.unwrap_or_default()
    }

    /// Encodes the fields before the data. etcd 3.7 omits the type of a normal entry.
    pub(super) fn encode_head(&self, out: &mut Vec<u8>, release: Release) {
        if release.writes_unset() || self.kind != EntryKind::Normal {
            write::number(out, 1, enum_varint(self.kind.number()));
        }
        write::number(out, 2, self.term);
        write::number(out, 3, self.index);
        if let Some(data) = self.data {
            write::bytes_head(out, 4, data.len());
        }
    }
}

/// Returns the varint value of a protobuf enum. Negative values are sign-extended.
fn enum_varint(number: i32) -> u64 {
    i64::from(number).cast_unsigned()
}

/// Encodes a `raftpb.HardState`. Every etcd release writes all three fields.
pub(super) fn encode_hard_state(state: &HardState) -> Vec<u8> {
    let mut out = Vec::new();
    for (field, value) in [(1, state.term()), (2, state.vote()), (3, state.commit())] {
        write::number(&mut out, field, value);
    }
    out
}

/// Decodes a `raftpb.HardState`. Absent fields are `None`.
pub fn hard_state(bytes: &[u8]) -> Result<HardState, Bad> {
    let mut found = HardState::default();
    let mut wire = Wire::new(bytes);
    while let Some(tag) = wire.tag()? {
        match tag.number {
            1 => found.term = Some(wire.number(tag)?),
            2 => found.vote = Some(wire.number(tag)?),
            3 => found.commit = Some(wire.number(tag)?),
            _ => drop(wire.skip(tag)?),
        }
    }
    Ok(found)
}

/// A WAL record which states that a snapshot exists at this index and term.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct SnapshotRecord {
    pub index: u64,
    pub term: u64,
    pub conf_state: Option<ConfState>,
}

impl SnapshotRecord {
    pub fn decode(bytes: &[u8]) -> Result<Self, Bad> {
        let mut found = Self::default();
        let mut wire = Wire::new(bytes);
        while let Some(tag) = wire.tag()? {
            match tag.number {
                1 => found.index = wire.number(tag)?,
                2 => found.term = wire.number(tag)?,
                3 => conf_state(found.conf_state.get_or_insert_default(), wire.bytes(tag)?)?,
                _ => drop(wire.skip(tag)?),
            }
        }
        Ok(found)
    }
}

impl SnapshotRecord {
    /// Encodes the record. The conf state is included only for etcd 3.5 and later.
    pub fn encode(&self, release: Release) -> Vec<u8> {
        let mut out = Vec::new();
        write::number(&mut out, 1, self.index);
        write::number(&mut out, 2, self.term);
        if release >= Release::V3_5
            && let Some(state) = &self.conf_state
        {
            write::bytes(&mut out, 3, &write::conf_state(state, release));
        }
        out
    }
}

/// The type of a membership change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConfChangeType {
    AddNode,
    RemoveNode,
    UpdateNode,
    AddLearnerNode,
    Unknown(i32),
}

impl From<i32> for ConfChangeType {
    fn from(number: i32) -> Self {
        match number {
            0 => Self::AddNode,
            1 => Self::RemoveNode,
            2 => Self::UpdateNode,
            3 => Self::AddLearnerNode,
            other => Self::Unknown(other),
        }
    }
}

impl ConfChangeType {
    fn number(self) -> i32 {
        match self {
            Self::AddNode => 0,
            Self::RemoveNode => 1,
            Self::UpdateNode => 2,
            Self::AddLearnerNode => 3,
            Self::Unknown(other) => other,
        }
    }
}

/// A membership change, which is the data of an [`EntryKind::ConfChange`] entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConfChange<'a> {
    pub id: u64,
    pub kind: ConfChangeType,
    pub node_id: u64,
    /// The member as JSON. It is empty for a removal.
    pub context: &'a [u8],
}

impl<'a> ConfChange<'a> {
    pub fn decode(bytes: &'a [u8]) -> Result<Self, Bad> {
        let mut found = Self { id: 0, kind: ConfChangeType::AddNode, node_id: 0, context: &[] };
        let mut wire = Wire::new(bytes);
        while let Some(tag) = wire.tag()? {
            match tag.number {
                1 => found.id = wire.number(tag)?,
                2 => found.kind = low_32(wire.number(tag)?).cast_signed().into(),
                3 => found.node_id = wire.number(tag)?,
                4 => found.context = wire.bytes(tag)?,
                _ => drop(wire.skip(tag)?),
            }
        }
        Ok(found)
    }

    /// Encodes the change. For etcd 3.7, this omits an ID of 0, which occurs in bootstrap changes.
    pub fn encode(&self, release: Release) -> Vec<u8> {
        let mut out = Vec::new();
        if release.writes_unset() || self.id != 0 {
            write::number(&mut out, 1, self.id);
        }
        write::number(&mut out, 2, enum_varint(self.kind.number()));
        write::number(&mut out, 3, self.node_id);
        if !self.context.is_empty() {
            write::bytes(&mut out, 4, self.context);
        }
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_of_3_6_and_3_7_decode_alike() {
        let leader = |bytes| Entry::decode(bytes).unwrap();
        let want = Entry { kind: EntryKind::Normal, term: 2, index: 2, data: None };
        assert_eq!(leader(&[8, 0, 0x10, 2, 0x18, 2]), want);
        assert_eq!(leader(&[0x10, 2, 0x18, 2]), want);
    }

    #[test]
    fn a_snapshot_record_has_a_conf_state_since_3_5() {
        let old = SnapshotRecord::decode(&[8, 0, 0x10, 0]).unwrap();
        assert_eq!(old, SnapshotRecord::default());
        let new = SnapshotRecord::decode(&[8, 11, 0x10, 2, 0x1a, 4, 8, 7, 0x28, 0]).unwrap();
        let state = ConfState { voters: vec![7], auto_leave: Some(false), ..Default::default() };
        assert_eq!(new, SnapshotRecord { index: 11, term: 2, conf_state: Some(state) });
    }

    #[test]
    fn a_conf_change_names_a_member() {
        let change = ConfChange::decode(&[8, 0, 0x10, 3, 0x18, 9, 0x22, 2, b'{', b'}']).unwrap();
        assert_eq!((change.kind, change.node_id), (ConfChangeType::AddLearnerNode, 9));
        assert_eq!(change.context, b"{}");
    }
}
