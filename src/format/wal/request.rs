//! Decodes the payload of a WAL entry.
//!
//! ```text
//!   entry kind   data
//!   ConfChange   raftpb.ConfChange, whose context is a member in JSON
//!   Normal       empty, an InternalRaftRequest, or (up to etcd 3.6) a bare v2 Request
//! ```

use prost::Message;

use super::{Entry, EntryKind};
use crate::pb::etcdserverpb::{InternalRaftRequest, Request};
use crate::pb::nested::Deep;

#[expect(clippy::large_enum_variant, reason = "nearly every entry is V3, and none is stored")]
pub(crate) enum EntryPayload {
    /// The entry that starts a leader's term.
    Empty,
    /// A membership change, which [`crate::format::wal::ConfChange::decode`] reads.
    ConfChange,
    V2(Request),
    V3(InternalRaftRequest),
}

#[derive(Debug)]
pub(crate) enum PayloadError {
    /// etcd never writes entries of this kind.
    Kind(EntryKind),
    Decode(prost::DecodeError),
}

impl Entry<'_> {
    /// Decodes the v3 request in the entry, if it has a valid one.
    pub(crate) fn request(&self) -> Option<InternalRaftRequest> {
        match EntryPayload::decode(self) {
            Ok(EntryPayload::V3(request)) => Some(request),
            _ => None,
        }
    }
}

impl EntryPayload {
    pub(crate) fn decode(entry: &Entry<'_>) -> Result<Self, PayloadError> {
        match entry.kind {
            EntryKind::Normal if entry.data().is_empty() => return Ok(Self::Empty),
            EntryKind::Normal => {}
            EntryKind::ConfChange => return Ok(Self::ConfChange),
            EntryKind::ConfChangeV2 | EntryKind::Unknown(_) => {
                return Err(PayloadError::Kind(entry.kind));
            }
        }
        match Deep::<InternalRaftRequest>::decode(entry.data()) {
            Ok(Deep(InternalRaftRequest { v2: Some(request), .. })) => Ok(Self::V2(request)),
            Ok(Deep(request)) => Ok(Self::V3(request)),
            Err(error) => match Request::decode(entry.data()) {
                Ok(request) if request.method.is_some() => Ok(Self::V2(request)),
                _ => Err(PayloadError::Decode(error)),
            },
        }
    }

    /// Returns the cluster version that the entry sets.
    pub(crate) fn cluster_version(&self) -> Option<&str> {
        match self {
            Self::V3(request) => request.cluster_version_set.as_ref().map(|set| set.ver.as_str()),
            Self::V2(request) if (request.method(), request.path()) == ("PUT", "/0/version") => {
                Some(request.val())
            }
            _ => None,
        }
    }
}
