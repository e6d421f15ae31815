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
use crate::pb::wire::Wire;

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

    /// Returns whether the entry may change the members, the version, an alarm or the v2 store.
    ///
    /// This reads only the outer fields, so a search for such rare entries need not decode the others.
    pub(crate) fn is_cluster_entry(&self) -> bool {
        if self.kind != EntryKind::Normal {
            return true;
        }
        let mut wire = Wire::new(self.data());
        while let Ok(tag) = wire.tag() {
            let Some(tag) = tag else { return false };
            let is_routine = match tag.number {
                // These fields of an `InternalRaftRequest` are for keys, leases, the header and auth.
                3..=9 | 11 | 100 | 1000..=1204 => wire.skip(tag).is_ok(),
                // A health check logs an empty alarm request, which only lists the alarms.
                10 => wire.bytes(tag).is_ok_and(<[u8]>::is_empty),
                _ => false,
            };
            if !is_routine {
                break;
            }
        }
        true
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::etcdserverpb::AlarmRequest;

    fn is_cluster_entry(data: &[u8]) -> bool {
        Entry { kind: EntryKind::Normal, term: 2, index: 9, data: Some(data) }.is_cluster_entry()
    }

    #[test]
    fn only_routine_requests_can_be_skipped() {
        let routine = InternalRaftRequest {
            header: Some(Default::default()),
            put: Some(Default::default()),
            delete_range: Some(Default::default()),
            txn: Some(Default::default()),
            lease_grant: Some(Default::default()),
            lease_revoke: Some(Default::default()),
            authenticate: Some(Default::default()),
            alarm: Some(Default::default()),
            ..Default::default()
        };
        let data = routine.encode_to_vec();
        assert!(!is_cluster_entry(&data));
        assert!(!is_cluster_entry(&[]));
        assert!(is_cluster_entry(&[&data[..], &[0x80]].concat()), "the last tag is cut short");

        let v2 = Request { method: Some("PUT".into()), ..Default::default() };
        assert!(is_cluster_entry(&v2.encode_to_vec()));
        let alarm = AlarmRequest { action: 1, member_id: 0, alarm: 1 };
        for request in [
            InternalRaftRequest { v2: Some(v2), ..routine.clone() },
            InternalRaftRequest { alarm: Some(alarm), ..routine.clone() },
            InternalRaftRequest {
                cluster_version_set: Some(Default::default()),
                ..routine.clone()
            },
            InternalRaftRequest { cluster_member_attr_set: Some(Default::default()), ..routine },
        ] {
            assert!(is_cluster_entry(&request.encode_to_vec()), "{request:?}");
        }
    }
}
