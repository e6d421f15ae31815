//! Encodes a validated request as a proposal for the WAL.
//!
//! The calling thread does the encoding. The proposal also keeps the decoded request, so the apply
//! thread does not decode it again.

use prost::Message;
use tokio::sync::oneshot;

use super::entry::{self, UnsupportedEntry};
use crate::format::schema::{Member, Version};
use crate::format::wal::{ConfChange, ConfChangeType, EntryKind};
use crate::pb::errors;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{
    AlarmRequest, AlarmType, CompactionRequest, DeleteRangeRequest, InternalRaftRequest,
    LeaseCheckpointRequest, LeaseGrantRequest, LeaseRevokeRequest, PutRequest, RequestHeader,
    RequestOp, TxnRequest,
};
use crate::pb::membershippb::{
    Attributes, ClusterMemberAttrSetRequest, ClusterVersionSetRequest, DowngradeInfoSetRequest,
};
use crate::pb::redact::debug_only;
use crate::pb::write::{self, Release};
use crate::store::auth::{AuthChange, AuthError, UserIdentity};
use crate::store::{Applied, ApplyRefusal, RequestOperation};

/// A request that can be written to the WAL. It has not necessarily been validated.
///
/// A `Bytes` field may point into a network buffer. The store copies the data that it keeps, so
/// applying the request does not keep that buffer alive.
#[derive(Debug, Clone)]
pub enum WriteRequest {
    Put(PutRequest),
    DeleteRange(DeleteRangeRequest),
    /// A transaction that may write. Read-only transactions run on a view instead.
    Txn(Box<TxnRequest>),
    Compact(CompactionRequest),
    /// A grant whose ID is already chosen. See [`crate::server::ServerNode::lease_id`].
    LeaseGrant(LeaseGrantRequest),
    LeaseRevoke(LeaseRevokeRequest),
    LeaseCheckpoint(LeaseCheckpointRequest),
    /// Any alarm request. As in etcd, even listing alarms goes through the WAL.
    Alarm(AlarmRequest),
    Cluster(Box<ClusterChange>),
}

/// A WAL entry that changes the cluster's metadata.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ClusterChange {
    /// A no-op: the empty entry that starts a term, or a read-only request in a WAL from etcd.
    Nothing,
    /// The name and client URLs that a member publishes.
    Attributes {
        member: u64,
        name: String,
        client_urls: Vec<String>,
    },
    Version(Version),
    /// Starts a downgrade to the given version. `None` ends the downgrade.
    Downgrade(Option<Version>),
    Conf(Conf),
}

/// A membership change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Conf {
    /// The request ID, or 0 for a change that is written at startup.
    pub id: u64,
    pub kind: ConfChangeType,
    pub node: u64,
    /// `None` for a removal.
    pub member: Option<Member>,
    /// Whether an `AddNode` promotes an existing learner.
    pub promote: bool,
}

impl Conf {
    /// Returns the JSON context of the `ConfChange`, in etcd's format.
    pub(crate) fn context(&self) -> String {
        match &self.member {
            Some(member) if self.promote => {
                let mut text = member.encode();
                text.truncate(text.len() - 1);
                text + ",\"isPromote\":true}"
            }
            Some(member) => member.encode(),
            None => String::new(),
        }
    }

    fn encode(&self, release: Release) -> Vec<u8> {
        let context = self.context();
        let id = self.id;
        let kind = self.kind;
        let node_id = self.node;
        ConfChange { id, kind, node_id, context: context.as_bytes() }.encode(release)
    }
}

impl WriteRequest {
    pub(crate) fn kind(&self) -> EntryKind {
        match self {
            Self::Cluster(change) if matches!(**change, ClusterChange::Conf(_)) => {
                EntryKind::ConfChange
            }
            _ => EntryKind::Normal,
        }
    }

    /// Returns the operation on the key space.
    pub(crate) fn op(&self) -> RequestOperation<'_> {
        match self {
            Self::Put(put) => RequestOperation::Put(put),
            Self::DeleteRange(delete) => RequestOperation::DeleteRange(delete),
            Self::Txn(txn) => RequestOperation::Txn(txn),
            Self::Compact(compact) => RequestOperation::Compact(compact),
            Self::LeaseGrant(grant) => RequestOperation::LeaseGrant(grant),
            Self::LeaseRevoke(revoke) => RequestOperation::LeaseRevoke(revoke),
            Self::LeaseCheckpoint(checkpoint) => RequestOperation::LeaseCheckpoint(checkpoint),
            Self::Alarm(alarm) => RequestOperation::Alarm(alarm),
            Self::Cluster(_) => RequestOperation::Elsewhere,
        }
    }

    /// Returns the request's cost against the quota in bytes, by etcd's formula.
    ///
    /// A put costs 256 plus its key and value, and a lease grant costs 64. A transaction costs as
    /// much as its more expensive branch. Everything else is free.
    pub(crate) fn cost(&self) -> u64 {
        match self {
            Self::Put(put) => put_cost(put),
            Self::Txn(txn) => txn_cost(txn),
            Self::LeaseGrant(_) => 64,
            _ => 0,
        }
    }

    /// Encodes the data of the WAL entry as the given etcd release would, with `id` in its header.
    ///
    /// The result is empty only for [`ClusterChange::Nothing`].
    pub fn encode(&self, id: u64, release: Release) -> Vec<u8> {
        self.encode_as(None, id, release)
    }

    fn encode_as(&self, identity: Option<&UserIdentity>, id: u64, release: Release) -> Vec<u8> {
        match self {
            Self::Put(put) => encode_request(4, put, id, identity),
            Self::DeleteRange(delete) => encode_request(5, delete, id, identity),
            Self::Txn(txn) => encode_request(6, &**txn, id, identity),
            Self::Compact(compact) => encode_request(7, compact, id, identity),
            Self::LeaseGrant(grant) => encode_request(8, grant, id, identity),
            Self::LeaseRevoke(revoke) => encode_request(9, revoke, id, identity),
            Self::Alarm(alarm) => encode_request(10, alarm, id, identity),
            Self::LeaseCheckpoint(checkpoint) => encode_request(11, checkpoint, id, identity),
            Self::Cluster(change) => change.encode(id, release),
        }
    }
}

/// The decoded content of a WAL entry.
#[derive(Debug)]
pub(crate) enum WriteCommand {
    Request(WriteRequest),
    Auth(Box<AuthChange>),
}

impl From<WriteRequest> for WriteCommand {
    fn from(request: WriteRequest) -> Self {
        Self::Request(request)
    }
}

impl WriteCommand {
    pub(crate) fn kind(&self) -> EntryKind {
        match self {
            Self::Request(request) => request.kind(),
            Self::Auth(_) => EntryKind::Normal,
        }
    }

    fn encode(&self, identity: Option<&UserIdentity>, id: u64, release: Release) -> Vec<u8> {
        match self {
            Self::Request(request) => request.encode_as(identity, id, release),
            Self::Auth(change) => {
                // To keep field-number order, write the header (100) before the auth field (1000+).
                let mut out = Vec::new();
                write_header(&mut out, id, identity);
                change.to_request().encode(&mut out).expect("encoding into a Vec cannot fail");
                out
            }
        }
    }
}

pub(crate) fn put_cost(put: &PutRequest) -> u64 {
    256 + put.key.len() as u64 + put.value.len() as u64
}

pub(crate) fn txn_cost(txn: &TxnRequest) -> u64 {
    branch_cost(&txn.success).max(branch_cost(&txn.failure))
}

fn branch_cost(ops: &[RequestOp]) -> u64 {
    let cost = |op: &RequestOp| match &op.request {
        Some(Request::RequestPut(put)) => put_cost(put),
        Some(Request::RequestTxn(nested)) => txn_cost(nested),
        _ => 0,
    };
    ops.iter().map(cost).sum()
}

/// Encodes an `InternalRaftRequest` with `request` as field `number`, followed by the header.
fn encode_request(
    number: u32,
    request: &impl Message,
    id: u64,
    identity: Option<&UserIdentity>,
) -> Vec<u8> {
    let length = request.encoded_len();
    let user_length = identity.map_or(0, |identity| identity.user.len());
    let mut out = Vec::with_capacity(length + user_length + 4 * write::MAX_VARINT);
    write::bytes_head(&mut out, number, length);
    request.encode(&mut out).expect("encoding into a Vec cannot fail");
    write_header(&mut out, id, identity);
    out
}

fn write_header(out: &mut Vec<u8>, id: u64, identity: Option<&UserIdentity>) {
    let (username, auth_revision) =
        identity.map(|who| (String::from(&*who.user), who.revision)).unwrap_or_default();
    let header = RequestHeader { id, username, auth_revision };
    write::bytes_head(out, 100, header.encoded_len());
    header.encode(out).expect("encoding into a Vec cannot fail");
}

impl ClusterChange {
    fn encode(&self, id: u64, release: Release) -> Vec<u8> {
        let header = Some(RequestHeader { id, ..RequestHeader::default() });
        let request = InternalRaftRequest { header, ..InternalRaftRequest::default() };
        // Up to 3.5, etcd sets member attributes and the cluster version with v2 requests.
        let v2 = release <= Release::V3_5;
        match self {
            Self::Nothing => Vec::new(),
            Self::Conf(conf) => conf.encode(release),
            Self::Attributes { member, name, client_urls } if v2 => {
                let urls = Member { client_urls: client_urls.clone(), ..Member::default() };
                v2_put(
                    id,
                    &format!("/0/members/{member:x}/attributes"),
                    &v2_attributes(name, &urls),
                )
            }
            Self::Version(version) if v2 => v2_put(id, "/0/version", &version.to_string()),
            Self::Attributes { member, name, client_urls } => {
                let name = name.clone();
                let client_urls = client_urls.clone();
                let member_attributes = Some(Attributes { name, client_urls });
                let set = ClusterMemberAttrSetRequest { member_id: *member, member_attributes };
                InternalRaftRequest { cluster_member_attr_set: Some(set), ..request }
                    .encode_to_vec()
            }
            Self::Version(version) => {
                let set = ClusterVersionSetRequest { ver: version.to_string() };
                InternalRaftRequest { cluster_version_set: Some(set), ..request }.encode_to_vec()
            }
            Self::Downgrade(target) => {
                let ver = target.as_ref().map(ToString::to_string).unwrap_or_default();
                let set = DowngradeInfoSetRequest { enabled: target.is_some(), ver };
                InternalRaftRequest { downgrade_info_set: Some(set), ..request }.encode_to_vec()
            }
        }
    }
}

/// Encodes `{"name":..,"clientURLs":[..]}` as Go does, omitting empty fields.
fn v2_attributes(name: &str, urls: &Member) -> String {
    let mut parts = Vec::new();
    if !name.is_empty() {
        let mut text = String::from("\"name\":");
        write::json_string(&mut text, name);
        parts.push(text);
    }
    if !urls.client_urls.is_empty() {
        let mut text = String::from("\"clientURLs\":[");
        for (index, url) in urls.client_urls.iter().enumerate() {
            if index > 0 {
                text.push(',');
            }
            write::json_string(&mut text, url);
        }
        parts.push(text + "]");
    }
    format!("{{{}}}", parts.join(","))
}

/// Encodes a v2 PUT request. etcd up to 3.5 writes its scalar fields even when they are zero.
fn v2_put(id: u64, path: &str, value: &str) -> Vec<u8> {
    let mut out = Vec::with_capacity(value.len() + path.len() + 48);
    write::number(&mut out, 1, id);
    write::bytes(&mut out, 2, b"PUT");
    write::bytes(&mut out, 3, path.as_bytes());
    write::bytes(&mut out, 4, value.as_bytes());
    write::number(&mut out, 5, 0);
    write::bytes(&mut out, 6, b"");
    write::number(&mut out, 7, 0);
    // Fields 8 (`prevExist`) and 17 (`refresh`) are optional, so they are omitted.
    for field in 9..=16 {
        write::number(&mut out, field, 0);
    }
    out
}

/// The result of applying an entry.
#[derive(Debug)]
pub struct ApplyOutcome {
    /// The store's revision after the entry, for the response header.
    pub revision: i64,
    /// The response. The handler must set the outer header. Nested headers are already set.
    pub applied: Applied,
}

/// Why a proposal failed. The messages are etcd's.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unanswered {
    /// The store rejected the request, and nothing changed. The exception is a write that is found
    /// to exceed the quota only at apply time: as in etcd, it takes effect but returns NOSPACE.
    #[error(transparent)]
    Refused(#[from] ApplyRefusal),
    /// The encoded request exceeds `--max-request-bytes`.
    #[error("{}", errors::REQUEST_TOO_LARGE)]
    TooLarge,
    /// Too many proposals are in flight.
    #[error("{}", errors::TOO_MANY_REQUESTS)]
    TooMany,
    /// The request was not applied in time. It may still be applied.
    #[error("{}", errors::TIMEOUT)]
    TimedOut,
    /// There is no leader, because the cluster has several voters and this member cannot win an
    /// election alone. The request was not written.
    #[error("context deadline exceeded")]
    NoLeader,
    /// The server is stopping or has failed. The request may have been written.
    #[error("{}", errors::STOPPED)]
    Stopped,
    /// A membership change was rejected.
    #[error(transparent)]
    Members(#[from] crate::server::cluster::members::MembershipRefused),
}

/// Why a proposal failed, including auth errors. The public [`Unanswered`] has no variant for them.
#[derive(Debug)]
pub(crate) enum ProposalError {
    Auth(AuthError),
    Unanswered(Unanswered),
}

impl From<Unanswered> for ProposalError {
    fn from(unanswered: Unanswered) -> Self {
        Self::Unanswered(unanswered)
    }
}

impl ProposalError {
    /// Converts the error of a request that the server made itself.
    ///
    /// The server's own request is denied only if an auth change is applied while it is in flight.
    /// A denial is reported as a timeout, because the caller should retry in both cases.
    pub(crate) fn into_unanswered(self) -> Unanswered {
        match self {
            Self::Auth(_) => Unanswered::TimedOut,
            Self::Unanswered(unanswered) => unanswered,
        }
    }
}

/// A caller that waits for an outcome, and the runtime on which it waits.
#[derive(Debug)]
pub struct Waiter {
    pub(crate) runtime: Option<usize>,
    pub(crate) reply: oneshot::Sender<Result<ApplyOutcome, ProposalError>>,
}

impl Waiter {
    /// Sends the outcome. It is discarded if the caller has stopped waiting.
    pub(crate) fn complete(self, outcome: Result<ApplyOutcome, Unanswered>) {
        let _ = self.reply.send(outcome.map_err(ProposalError::from));
    }

    pub(crate) fn deny(self, error: AuthError) {
        let _ = self.reply.send(Err(ProposalError::Auth(error)));
    }
}

/// A command that is encoded and ready for the WAL.
pub struct WriteProposal {
    pub(crate) command: WriteCommand,
    pub(crate) identity: Option<UserIdentity>,
    /// The data of the WAL entry.
    pub(crate) data: Vec<u8>,
    /// `None` if no caller waits for the outcome.
    pub(crate) waiter: Option<Waiter>,
}

// Omit the encoded entry, which can hold a password hash.
debug_only!(WriteProposal: command, identity);

impl WriteProposal {
    pub fn new(request: WriteRequest, id: u64, release: Release, waiter: Option<Waiter>) -> Self {
        Self::new_as(None, request.into(), id, release, waiter)
    }

    pub(crate) fn new_as(
        identity: Option<UserIdentity>,
        command: WriteCommand,
        id: u64,
        release: Release,
        waiter: Option<Waiter>,
    ) -> Self {
        let data = command.encode(identity.as_ref(), id, release);
        Self { command, identity, data, waiter }
    }

    /// Builds a proposal from a raw request and its header, for crash simulations.
    #[doc(hidden)]
    pub fn from_raw(
        request: InternalRaftRequest,
        release: Release,
    ) -> Result<Self, UnsupportedEntry> {
        let id = request.header.as_ref().map_or(0, |header| header.id);
        let (identity, command) = entry::decode_request(request)?;
        Ok(Self::new_as(identity, command, id, release, None))
    }
}

/// Builds the request with which a member raises its own NOSPACE alarm.
pub(crate) fn no_space_alarm(member: u64) -> WriteRequest {
    let alarm = AlarmType::Nospace as i32;
    WriteRequest::Alarm(AlarmRequest { action: 1, member_id: member, alarm })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn request_encoding_matches_prost() {
        let put = PutRequest { key: "k".into(), value: "v".into(), lease: 7, ..Default::default() };
        let header = Some(RequestHeader { id: 1 << 60, ..RequestHeader::default() });
        let whole = InternalRaftRequest {
            header,
            put: Some(put.clone()),
            ..InternalRaftRequest::default()
        };
        assert_eq!(WriteRequest::Put(put).encode(1 << 60, Release::V3_7), whole.encode_to_vec());
        let leader = WriteRequest::Cluster(Box::new(ClusterChange::Nothing));
        assert!(leader.encode(5, Release::V3_7).is_empty());
    }

    /// The expected bytes come from the cluster version entry of etcd 3.4.23.
    #[test]
    fn v2_request_matches_etcd_3_4() {
        let version = ClusterChange::Version(Version::new(3, 4, 0));
        let id = 0x7afa_2287_0860_4d04_u64;
        let bytes = version.encode(id, Release::V3_4);
        let tail = b"\x12\x03PUT\x1a\x0a/0/version\x22\x053.4.0\x28\0\x32\0\x38\0\x48\0\x50\0\x58\0\x60\0\x68\0\x70\0\x78\0\x80\x01\0";
        assert!(bytes.ends_with(tail), "{bytes:x?}");
    }

    #[test]
    fn promotion_context_has_the_promote_flag() {
        let member = Some(Member { id: 9, ..Member::default() });
        let conf = Conf { id: 1, kind: ConfChangeType::AddNode, node: 9, member, promote: true };
        assert_eq!(conf.context(), r#"{"id":9,"peerURLs":null,"isPromote":true}"#);
    }
}
