//! Describes a WAL entry. An operation has the name of the RPC that proposes it, if there is one.

use super::{Describe, RequestWords, escaped};
use crate::base::excerpt::Url;
use crate::format::schema::LoggedChange;
use crate::format::wal::{ConfChangeType, Entry, EntryKind, EntryPayload};
use crate::pb::etcdserverpb::{InternalRaftRequest, Request};
use crate::pb::fields::ETCDSERVERPB_INTERNALRAFTREQUEST as REQUEST;
use crate::pb::wire::Wire;

/// Most descriptions fit, so the text is allocated once.
const USUAL_TEXT_BYTES: usize = 256;

/// The escaped description of one entry.
#[derive(Debug)]
pub(crate) struct EntryText {
    /// Empty if the entry names no user.
    pub(crate) user: String,
    pub(crate) operation: &'static str,
    pub(crate) details: String,
}

impl EntryText {
    /// Every value of [`Self::operation`].
    pub(crate) const OPERATIONS: &[&str] = &[
        "Put",
        "Txn",
        "DeleteRange",
        "Range",
        "Compact",
        "LeaseGrant",
        "LeaseRevoke",
        "Alarm",
        "UserAdd",
        "UserGet",
        "UserDelete",
        "UserChangePassword",
        "UserGrantRole",
        "UserRevokeRole",
        "RoleAdd",
        "RoleGet",
        "RoleDelete",
        "RoleGrantPermission",
        "RoleRevokePermission",
        "AuthEnable",
        "AuthDisable",
        "AuthStatus",
        "UserList",
        "RoleList",
        "Authenticate",
        "LeaseCheckpoint",
        "ClusterVersionSet",
        "MemberAttrSet",
        "DowngradeInfoSet",
        "DowngradeVersionTest",
        "V2",
        "MemberPromote",
        "MemberAdd",
        "MemberRemove",
        "MemberUpdate",
        "Empty",
        "Unknown",
    ];

    /// Returns only the operation. A common request is recognized by its first tag, and not decoded.
    pub(crate) fn operation(entry: &Entry<'_>) -> &'static str {
        let tag = Wire::new(entry.data()).tag().ok().flatten();
        let name = tag.and_then(|tag| REQUEST.field(tag.number)).map(|(_, field)| field.name);
        match (entry.kind, name) {
            (EntryKind::Normal, Some("put")) => "Put",
            (EntryKind::Normal, Some("txn")) => "Txn",
            (EntryKind::Normal, Some("delete_range")) => "DeleteRange",
            _ => Self::of(entry).operation,
        }
    }

    pub(crate) fn of(entry: &Entry<'_>) -> Self {
        let mut words = RequestWords { text: String::with_capacity(USUAL_TEXT_BYTES), keys: None };
        let mut user = String::new();
        let operation = match &EntryPayload::decode(entry) {
            Ok(EntryPayload::V3(request)) => {
                if let Some(header) = &request.header {
                    user = escaped(header.username.as_bytes());
                }
                client_request(&mut words, request).or_else(|| server_request(&mut words, request))
            }
            Ok(EntryPayload::V2(request)) => Some(v2_request(&mut words, request)),
            Ok(EntryPayload::ConfChange) => membership_change(&mut words, entry),
            Ok(EntryPayload::Empty) => Some("Empty"),
            Err(_) => None,
        };
        if operation.is_none() {
            words.field("size", entry.data().len());
        }
        let operation = operation.unwrap_or("Unknown");
        debug_assert!(Self::OPERATIONS.contains(&operation), "{operation} is not listed");
        Self { user, operation, details: words.text }
    }
}

fn client_request(words: &mut RequestWords, request: &InternalRaftRequest) -> Option<&'static str> {
    use InternalRaftRequest as Logged;
    let (operation, request): (_, &dyn Describe) = match request {
        Logged { put: Some(it), .. } => ("Put", it),
        Logged { txn: Some(it), .. } => ("Txn", it),
        Logged { delete_range: Some(it), .. } => ("DeleteRange", it),
        Logged { range: Some(it), .. } => ("Range", it),
        Logged { compaction: Some(it), .. } => ("Compact", it),
        Logged { lease_grant: Some(it), .. } => ("LeaseGrant", it),
        Logged { lease_revoke: Some(it), .. } => ("LeaseRevoke", it),
        Logged { alarm: Some(it), .. } => ("Alarm", it),
        Logged { auth_user_add: Some(it), .. } => ("UserAdd", it),
        Logged { auth_user_get: Some(it), .. } => ("UserGet", it),
        Logged { auth_user_delete: Some(it), .. } => ("UserDelete", it),
        Logged { auth_user_change_password: Some(it), .. } => ("UserChangePassword", it),
        Logged { auth_user_grant_role: Some(it), .. } => ("UserGrantRole", it),
        Logged { auth_user_revoke_role: Some(it), .. } => ("UserRevokeRole", it),
        Logged { auth_role_add: Some(it), .. } => ("RoleAdd", it),
        Logged { auth_role_get: Some(it), .. } => ("RoleGet", it),
        Logged { auth_role_delete: Some(it), .. } => ("RoleDelete", it),
        Logged { auth_role_grant_permission: Some(it), .. } => ("RoleGrantPermission", it),
        Logged { auth_role_revoke_permission: Some(it), .. } => ("RoleRevokePermission", it),
        Logged { auth_enable: Some(_), .. } => return Some("AuthEnable"),
        Logged { auth_disable: Some(_), .. } => return Some("AuthDisable"),
        Logged { auth_status: Some(_), .. } => return Some("AuthStatus"),
        Logged { auth_user_list: Some(_), .. } => return Some("UserList"),
        Logged { auth_role_list: Some(_), .. } => return Some("RoleList"),
        _ => return None,
    };
    request.describe(words);
    Some(operation)
}

/// Describes a request that a server builds itself.
fn server_request(words: &mut RequestWords, request: &InternalRaftRequest) -> Option<&'static str> {
    Some(if let Some(login) = &request.authenticate {
        // A login is logged only after its password was checked, so the name is that of a user.
        words.name("user", &login.name);
        "Authenticate"
    } else if let Some(batch) = &request.lease_checkpoint {
        for checkpoint in &batch.checkpoints {
            words.lease(checkpoint.id).field("ttl", checkpoint.remaining_ttl);
        }
        "LeaseCheckpoint"
    } else if let Some(set) = &request.cluster_version_set {
        words.name("version", &set.ver);
        "ClusterVersionSet"
    } else if let Some(set) = &request.cluster_member_attr_set {
        words.member(set.member_id);
        if let Some(attributes) = &set.member_attributes {
            name_and_urls(words, &attributes.name, "client_url", &attributes.client_urls);
        }
        "MemberAttrSet"
    } else if let Some(set) = &request.downgrade_info_set {
        words.field("enabled", set.enabled).name("version", &set.ver);
        "DowngradeInfoSet"
    } else {
        words.name("version", &request.downgrade_version_test.as_ref()?.ver);
        "DowngradeVersionTest"
    })
}

/// The value stays hidden here too, because the v2 store holds the password hashes of v2 users.
fn v2_request(words: &mut RequestWords, request: &Request) -> &'static str {
    words.word(escaped(request.method().as_bytes()));
    if !request.path().is_empty() {
        words.key(request.path().as_bytes());
    }
    if matches!(request.method(), "PUT" | "POST") {
        words.field("value_size", request.val().len());
    }
    words.flag("dir", request.dir()).flag("recursive", request.recursive());
    "V2"
}

fn membership_change(words: &mut RequestWords, entry: &Entry<'_>) -> Option<&'static str> {
    let LoggedChange { kind, node, context, .. } = LoggedChange::decode(entry)?;
    let operation = match kind {
        ConfChangeType::AddNode if context.is_promote => "MemberPromote",
        ConfChangeType::AddNode | ConfChangeType::AddLearnerNode => "MemberAdd",
        ConfChangeType::RemoveNode => "MemberRemove",
        ConfChangeType::UpdateNode => "MemberUpdate",
        ConfChangeType::Unknown(_) => return None,
    };
    words.member(node).flag("learner", kind == ConfChangeType::AddLearnerNode);
    name_and_urls(words, &context.member.name, "peer_url", &context.member.peer_urls);
    Some(operation)
}

fn name_and_urls(words: &mut RequestWords, name: &str, label: &str, urls: &[String]) {
    if !name.is_empty() {
        words.name("name", name);
    }
    for url in urls {
        words.name(label, Url::new(url).to_string());
    }
}
