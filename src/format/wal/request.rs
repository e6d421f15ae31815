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

/// The numbers of `put`, `delete_range`, `txn` and `header` in an `InternalRaftRequest`.
const KEY_REQUEST_FIELDS: [u32; 4] = [4, 5, 6, 100];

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

    /// Returns whether the entry holds nothing but a put, a delete or a transaction.
    ///
    /// This reads only the outer fields, so a search for rare requests need not decode the others.
    pub(crate) fn is_key_request(&self) -> bool {
        if self.kind != EntryKind::Normal || self.data().is_empty() {
            return false;
        }
        let mut wire = Wire::new(self.data());
        while let Ok(tag) = wire.tag() {
            let Some(tag) = tag else { return true };
            if !KEY_REQUEST_FIELDS.contains(&tag.number) || wire.skip(tag).is_err() {
                return false;
            }
        }
        false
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
    use crate::pb::etcdserverpb::{DeleteRangeRequest, PutRequest, RequestHeader, TxnRequest};
    use crate::pb::membershippb::ClusterMemberAttrSetRequest;

    fn is_key_request(data: &[u8]) -> bool {
        Entry { kind: EntryKind::Normal, term: 2, index: 9, data: Some(data) }.is_key_request()
    }

    #[test]
    fn only_key_requests_can_be_skipped() {
        let keys = InternalRaftRequest {
            header: Some(RequestHeader { id: 7, ..Default::default() }),
            put: Some(PutRequest::default()),
            delete_range: Some(DeleteRangeRequest::default()),
            txn: Some(TxnRequest::default()),
            ..Default::default()
        };
        let data = keys.encode_to_vec();
        assert!(is_key_request(&data));
        assert!(!is_key_request(&[]));
        assert!(!is_key_request(&[&data[..], &[0x80]].concat()), "the last tag is cut short");

        let v2 = Request { method: Some("PUT".into()), ..Default::default() };
        assert!(!is_key_request(&v2.encode_to_vec()));
        let with_v2 = InternalRaftRequest { v2: Some(v2), ..keys.clone() };
        assert!(!is_key_request(&with_v2.encode_to_vec()));

        let cluster_member_attr_set = Some(ClusterMemberAttrSetRequest::default());
        let with_attributes = InternalRaftRequest { cluster_member_attr_set, ..keys };
        assert!(!is_key_request(&with_attributes.encode_to_vec()));
    }
}
