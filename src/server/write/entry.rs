//! Decodes a WAL entry into a command. The entry may come from `ekd` or from etcd 3.4 or later.
//!
//! Two v2 requests are applied: setting a member's attributes and setting the cluster version. QGET
//! and SYNC change nothing. Any other v2 request is rejected, because the server preserves the v2
//! store but cannot change it.

use crate::format::schema::{MemberChange, Version};
use crate::format::snap::Attributes;
use crate::format::wal::{ConfChange, Entry, EntryKind, EntryPayload, PayloadError};
use crate::pb::etcdserverpb::{InternalRaftRequest, Request};
use crate::store::auth::{AuthChange, UserIdentity};

use super::propose::{ClusterChange, Conf, WriteCommand, WriteRequest};

/// Why the server cannot apply a WAL entry.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UnsupportedEntry {
    #[error("it cannot be decoded: {0}")]
    Undecodable(String),
    /// Never returned: the server applies every auth entry.
    #[error("it changes users, roles or auth ({0})")]
    Auth(&'static str),
    #[error("it is the v2 request {method} {path}, and ekd cannot change v2 keys")]
    V2 { method: String, path: String },
    #[error("its request type is unknown and may come from a newer etcd")]
    Unknown,
    #[error("it is {0}, which etcd never writes")]
    Kind(String),
}

fn cluster(change: ClusterChange) -> WriteRequest {
    WriteRequest::Cluster(Box::new(change))
}

fn undecodable(error: impl ToString) -> UnsupportedEntry {
    UnsupportedEntry::Undecodable(error.to_string())
}

pub(crate) fn conf(entry: &Entry<'_>) -> Result<Option<Conf>, UnsupportedEntry> {
    if entry.kind != EntryKind::ConfChange {
        return Ok(None);
    }
    let change = ConfChange::decode(entry.data()).map_err(undecodable)?;
    let context: Option<MemberChange> = match change.context {
        [] => None,
        context => Some(serde_json::from_slice(context).map_err(undecodable)?),
    };
    let promote = context.as_ref().is_some_and(|context| context.is_promote);
    let member = context.map(|context| context.member);
    Ok(Some(Conf { id: change.id, kind: change.kind, node: change.node_id, member, promote }))
}

pub(crate) fn decode(
    entry: &Entry<'_>,
) -> Result<(Option<UserIdentity>, WriteCommand), UnsupportedEntry> {
    let request = match EntryPayload::decode(entry) {
        Ok(EntryPayload::V3(request)) => return decode_request(request),
        Ok(EntryPayload::V2(request)) => v2(&request)?,
        Ok(EntryPayload::Empty | EntryPayload::ConfChange) => {
            cluster(conf(entry)?.map_or(ClusterChange::Nothing, ClusterChange::Conf))
        }
        Err(PayloadError::Decode(error)) => return Err(undecodable(error)),
        Err(PayloadError::Kind(EntryKind::Unknown(kind))) => {
            return Err(UnsupportedEntry::Kind(format!("an entry of kind {kind}")));
        }
        Err(PayloadError::Kind(kind)) => {
            return Err(UnsupportedEntry::Kind(format!("a {kind:?} entry")));
        }
    };
    Ok((None, request.into()))
}

pub(crate) fn decode_request(
    mut request: InternalRaftRequest,
) -> Result<(Option<UserIdentity>, WriteCommand), UnsupportedEntry> {
    let identity = UserIdentity::from_header(request.header.as_ref());
    let command = match AuthChange::take_from(&mut request) {
        Some(change) => WriteCommand::Auth(Box::new(change)),
        None => v3(request)?.into(),
    };
    Ok((identity, command))
}

pub(crate) fn cluster_change(entry: &Entry<'_>) -> Result<Option<ClusterChange>, UnsupportedEntry> {
    Ok(match decode(entry)? {
        (_, WriteCommand::Request(WriteRequest::Cluster(change))) => Some(*change),
        _ => None,
    })
}

fn v3(request: InternalRaftRequest) -> Result<WriteRequest, UnsupportedEntry> {
    let read_only = request.range.is_some()
        || request.auth_status.is_some()
        || request.authenticate.is_some()
        || request.auth_user_get.is_some()
        || request.auth_user_list.is_some()
        || request.auth_role_get.is_some()
        || request.auth_role_list.is_some()
        || request.downgrade_version_test.is_some();
    if let Some(put) = request.put {
        Ok(WriteRequest::Put(put))
    } else if let Some(delete) = request.delete_range {
        Ok(WriteRequest::DeleteRange(delete))
    } else if let Some(txn) = request.txn {
        Ok(WriteRequest::Txn(Box::new(txn)))
    } else if let Some(compaction) = request.compaction {
        Ok(WriteRequest::Compact(compaction))
    } else if let Some(grant) = request.lease_grant {
        Ok(WriteRequest::LeaseGrant(grant))
    } else if let Some(revoke) = request.lease_revoke {
        Ok(WriteRequest::LeaseRevoke(revoke))
    } else if let Some(alarm) = request.alarm {
        Ok(WriteRequest::Alarm(alarm))
    } else if let Some(checkpoint) = request.lease_checkpoint {
        Ok(WriteRequest::LeaseCheckpoint(checkpoint))
    } else if let Some(set) = request.cluster_version_set {
        let version = Version::parse(&set.ver).ok_or_else(|| undecodable(&set.ver))?;
        Ok(cluster(ClusterChange::Version(version)))
    } else if let Some(set) = request.cluster_member_attr_set {
        let attributes = set.member_attributes.unwrap_or_default();
        let member = set.member_id;
        let name = attributes.name;
        let client_urls = attributes.client_urls;
        Ok(cluster(ClusterChange::Attributes { member, name, client_urls }))
    } else if let Some(set) = request.downgrade_info_set {
        let target = if set.enabled {
            Some(Version::parse(&set.ver).ok_or_else(|| undecodable(&set.ver))?)
        } else {
            None
        };
        Ok(cluster(ClusterChange::Downgrade(target)))
    } else if read_only {
        Ok(cluster(ClusterChange::Nothing))
    } else {
        Err(UnsupportedEntry::Unknown)
    }
}

fn v2(request: &Request) -> Result<WriteRequest, UnsupportedEntry> {
    let method = request.method();
    let path = request.path();
    let value = request.val();
    match method {
        "QGET" | "SYNC" => return Ok(cluster(ClusterChange::Nothing)),
        "PUT" if path == "/0/version" => {
            let version = Version::parse(value).ok_or_else(|| undecodable(value))?;
            return Ok(cluster(ClusterChange::Version(version)));
        }
        "PUT" => {
            if let Some(member) = Attributes::member_at(path) {
                let Attributes { name, client_urls } =
                    serde_json::from_str(value).map_err(undecodable)?;
                return Ok(cluster(ClusterChange::Attributes { member, name, client_urls }));
            }
        }
        _ => {}
    }
    Err(UnsupportedEntry::V2 { method: method.to_owned(), path: path.to_owned() })
}

pub(crate) fn version(entry: &Entry<'_>) -> Option<Version> {
    Version::parse(EntryPayload::decode(entry).ok()?.cluster_version()?)
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;
    use crate::format::schema::Member;
    use crate::format::wal::ConfChangeType;
    use crate::pb::etcdserverpb::PutRequest;
    use crate::pb::write::Release;

    fn read(kind: EntryKind, data: &[u8]) -> Result<WriteRequest, UnsupportedEntry> {
        let data = Some(data).filter(|data| !data.is_empty());
        match decode(&Entry { kind, term: 2, index: 3, data })? {
            (None, WriteCommand::Request(request)) => Ok(request),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn encoded_entries_round_trip() {
        let put = PutRequest { key: "k".into(), value: "v".into(), ..PutRequest::default() };
        let member = Member { id: 7, peer_urls: vec!["http://p".into()], ..Member::default() };
        let changes = [
            ClusterChange::Nothing,
            ClusterChange::Attributes {
                member: 9,
                name: "m\"1".into(),
                client_urls: vec!["http://a".into(), "http://b".into()],
            },
            ClusterChange::Attributes { member: 9, name: String::new(), client_urls: vec![] },
            ClusterChange::Version(Version::new(3, 5, 0)),
            ClusterChange::Conf(Conf {
                id: 5,
                kind: ConfChangeType::AddLearnerNode,
                node: 7,
                member: Some(Member { is_learner: true, ..member.clone() }),
                promote: false,
            }),
            ClusterChange::Conf(Conf {
                id: 6,
                kind: ConfChangeType::AddNode,
                node: 7,
                member: Some(Member { id: 7, ..Member::default() }),
                promote: true,
            }),
            ClusterChange::Conf(Conf {
                id: 6,
                kind: ConfChangeType::RemoveNode,
                node: 7,
                member: None,
                promote: false,
            }),
        ];
        for release in Release::ALL {
            for change in &changes {
                let request = cluster(change.clone());
                let decoded = read(request.kind(), &request.encode(77, release)).unwrap();
                let WriteRequest::Cluster(decoded) = decoded else { panic!("{decoded:?}") };
                assert_eq!(*decoded, *change, "{release:?}");
            }
            let bytes = WriteRequest::Put(put.clone()).encode(1, release);
            let decoded = read(EntryKind::Normal, &bytes).unwrap();
            assert!(matches!(decoded, WriteRequest::Put(decoded) if decoded == put));
        }
    }

    #[test]
    fn errors_name_the_unsupported_entry() {
        let request = Request {
            method: Some("PUT".into()),
            path: Some("/1/key".into()),
            val: Some("v".into()),
            ..Request::default()
        };
        let refused = read(EntryKind::Normal, &request.encode_to_vec()).unwrap_err().to_string();
        assert!(refused.contains("PUT /1/key"), "{refused}");
        assert!(read(EntryKind::Normal, b"\xff\xff").is_err());
        // These kinds are rejected regardless of their payload.
        let second = read(EntryKind::ConfChangeV2, b"").unwrap_err().to_string();
        assert!(second.contains("a ConfChangeV2 entry"), "{second}");
        let other = read(EntryKind::Unknown(7), b"").unwrap_err().to_string();
        assert!(other.contains("an entry of kind 7"), "{other}");
    }
}
