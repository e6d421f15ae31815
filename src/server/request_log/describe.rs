//! Describes a request for the request log.

use bytes::Bytes;
use prost::Message;

use crate::format::request_text::{Describe, RequestWords, txn};
use crate::pb::etcdserverpb as pb;
use crate::pb::etcdserverpb::watch_create_request::FilterType;
use crate::pb::nested::Deep;
use crate::pb::{v3electionpb as election, v3lockpb as lock};
use crate::server::node::ServerNode;

/// Describes the request of a method other than `Watch`. A transaction needs its `reply`.
///
/// The result is empty if the request has nothing to show or cannot be decoded.
pub(super) fn request(
    node: &ServerNode,
    method: &str,
    bytes: &Bytes,
    reply: Option<&[u8]>,
) -> RequestWords {
    let mut words = RequestWords::default();
    let mut request = Request { words: &mut words, bytes };
    match method {
        "Range" | "RangeStream" => request.describe::<pb::RangeRequest>(),
        "Put" => request.describe::<pb::PutRequest>(),
        "DeleteRange" => request.describe::<pb::DeleteRangeRequest>(),
        "Txn" => request.show(|words, Deep(it)| txn::describe(words, &it, reply)),
        "Compact" => request.describe::<pb::CompactionRequest>(),
        "LeaseGrant" => request.describe::<pb::LeaseGrantRequest>(),
        "LeaseRevoke" => request.describe::<pb::LeaseRevokeRequest>(),
        "LeaseKeepAlive" => request.show(|words, it: pb::LeaseKeepAliveRequest| words.lease(it.id)),
        "LeaseTimeToLive" => request
            .show(|words, it: pb::LeaseTimeToLiveRequest| words.lease(it.id).flag("keys", it.keys)),
        "Lock" => request.show(|words, it: lock::LockRequest| words.key(&it.name).lease(it.lease)),
        "Unlock" => request.show(|words, it: lock::UnlockRequest| words.key(&it.key)),
        "Campaign" => request.show(|words, it: election::CampaignRequest| {
            words.key(&it.name).field("value_size", it.value.len()).lease(it.lease)
        }),
        "Proclaim" => request.show(|words, it: election::ProclaimRequest| {
            words.key(&it.leader.unwrap_or_default().key).field("value_size", it.value.len())
        }),
        "Resign" => request.show(|words, it: election::ResignRequest| {
            words.key(&it.leader.unwrap_or_default().key)
        }),
        "Leader" | "Observe" => {
            request.show(|words, it: election::LeaderRequest| words.key(&it.name));
        }
        "MemberAdd" => {
            request.show(|words, it: pb::MemberAddRequest| words.flag("learner", it.is_learner));
        }
        "MemberRemove" => request.show(|words, it: pb::MemberRemoveRequest| words.member(it.id)),
        "MemberUpdate" => request.show(|words, it: pb::MemberUpdateRequest| words.member(it.id)),
        "MemberPromote" => request.show(|words, it: pb::MemberPromoteRequest| words.member(it.id)),
        "MoveLeader" => request.show(|words, it: pb::MoveLeaderRequest| words.member(it.target_id)),
        "HashKV" => {
            request.show(|words, it: pb::HashKvRequest| words.number("revision", it.revision));
        }
        "Alarm" => request.describe::<pb::AlarmRequest>(),
        "Downgrade" => request.show(|words, it: pb::DowngradeRequest| {
            words.word(it.action().as_str_name()).name("version", &it.version)
        }),
        _ => auth(node, method, request),
    }
    words
}

fn auth(node: &ServerNode, method: &str, mut request: Request<'_>) {
    match method {
        // Log only a known name, because an unknown one may be a password typed into the wrong
        // field.
        "Authenticate" => request.show(|words, it: pb::AuthenticateRequest| {
            match node.auth().state().user(&it.name) {
                Ok(_) => words.name("user", &it.name),
                Err(_) => words.word("unknown user"),
            }
        }),
        "UserAdd" => request.describe::<pb::AuthUserAddRequest>(),
        "UserGet" => request.describe::<pb::AuthUserGetRequest>(),
        "UserDelete" => request.describe::<pb::AuthUserDeleteRequest>(),
        "UserChangePassword" => request.describe::<pb::AuthUserChangePasswordRequest>(),
        "UserGrantRole" => request.describe::<pb::AuthUserGrantRoleRequest>(),
        "UserRevokeRole" => request.describe::<pb::AuthUserRevokeRoleRequest>(),
        "RoleAdd" => request.describe::<pb::AuthRoleAddRequest>(),
        "RoleGet" => request.describe::<pb::AuthRoleGetRequest>(),
        "RoleDelete" => request.describe::<pb::AuthRoleDeleteRequest>(),
        "RoleGrantPermission" => request.describe::<pb::AuthRoleGrantPermissionRequest>(),
        "RoleRevokePermission" => request.describe::<pb::AuthRoleRevokePermissionRequest>(),
        _ => {}
    }
}

struct Request<'a> {
    words: &'a mut RequestWords,
    bytes: &'a Bytes,
}

impl Request<'_> {
    fn describe<Q: Message + Default + Describe>(&mut self) {
        self.show(|words, request: Q| request.describe(words));
    }

    fn show<Q: Message + Default>(
        &mut self,
        show: impl FnOnce(&mut RequestWords, Q) -> &mut RequestWords,
    ) {
        if let Ok(request) = Q::decode(self.bytes.clone()) {
            show(self.words, request);
        }
    }
}

pub(super) fn watch(request: &pb::WatchCreateRequest) -> RequestWords {
    let mut words = RequestWords::default();
    words
        .range(&request.key, &request.range_end)
        .number("start_revision", request.start_revision)
        .flag("prev_kv", request.prev_kv)
        .flag("progress_notify", request.progress_notify)
        .flag("fragment", request.fragment);
    for filter in [FilterType::Noput, FilterType::Nodelete] {
        words.flag(filter.as_str_name(), request.filters.contains(&filter.into()));
    }
    words
}
