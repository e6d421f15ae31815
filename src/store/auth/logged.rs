//! Decides whether a request in a WAL passed the permission checks of the server that wrote it.
//!
//! etcd writes a request to the WAL before it checks permissions, and does not record the outcome.
//! Some checks changed in patch releases, but a data directory records only the minor version. If
//! the outcome depends on one of those checks, a replay cannot know it and must report the request.

use std::fmt;

use bytes::Bytes;

use super::change::{AuthChange, is_valid_range};
use super::permission_check::{KeyAccess, TxnChecks, UserIdentity};
use super::state::AuthState;
use crate::base::release::patches;
use crate::format::schema::Version;
use crate::pb::etcdserverpb::{InternalRaftRequest, TxnRequest};
use crate::store::{End, RequestOperation, StoreLeases};

/// The part of a request ID that holds the top 24 bits of etcd's 40-bit start timestamp.
const ID_TIME_BITS: u64 = 0xff_ffff << 24;
/// The value of `ID_TIME_BITS` that marks a request from `ekd`: "ekd" in ASCII.
///
/// An ID from etcd does not have this value. As a timestamp, it means August 2018, before etcd 3.4
/// was released, and it does not recur until 2053.
const ID_MARK: u64 = 0x65_6b64 << 24;

/// Marks a request ID as coming from `ekd`.
///
/// `ekd` applies the checks of etcd 3.7 at every cluster version. Without the mark, a replay could
/// assume older checks and apply a write that `ekd` denied.
pub(crate) fn mark_request_id(id: u64) -> u64 {
    (id & !ID_TIME_BITS) | ID_MARK
}

/// Returns whether the request has the mark of [`mark_request_id`].
pub(crate) fn is_from_ekd(request: &InternalRaftRequest) -> bool {
    request.header.as_ref().is_some_and(|header| header.id & ID_TIME_BITS == ID_MARK)
}

/// The result of [`AuthState::check_logged`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum AuthVerdict {
    Allowed,
    Denied,
    /// Some patch releases of the cluster version allow the request, and others deny it.
    DependsOnPatch(PatchDoubt),
}

/// A check that changed in a patch release.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Rule {
    /// A put in a transaction needs read permission for `prev_kv`, and write permission for the
    /// keys attached to its lease.
    TxnPutOptions,
    /// The operations of a nested transaction need permission.
    NestedTxn,
    /// A permission must cover at least one key.
    EmptyRange,
    /// Root may revoke a lease even if root's auth revision is outdated. This is the only change
    /// that made a check less strict.
    OutdatedRoot,
}

impl Rule {
    /// Returns the patch release of 3.`minor` that changed the check, if one did.
    fn changed_in(self, minor: i64) -> Option<i64> {
        let releases = match self {
            Self::TxnPutOptions => patches::TXN_PUT_PERMISSIONS,
            Self::NestedTxn => patches::NESTED_TXN_PERMISSIONS,
            Self::EmptyRange => patches::NONEMPTY_PERMISSIONS,
            Self::OutdatedRoot => patches::OUTDATED_ROOT_REVOKES,
        };
        releases.of_minor(minor)
    }
}

/// A request whose outcome is unknown. `Display` says what a replay did with it, and why.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Ambiguity {
    Patch(PatchDoubt),
    /// A grant asks for less access to a range that starts at `key`, and etcd may have kept the old
    /// access. The `grant_order` module explains why.
    GrantOrder {
        role: String,
        key: Bytes,
    },
}

impl Ambiguity {
    /// Returns whether etcd has done what a replay does, as far as its `release` shows that.
    pub(crate) fn is_settled_by(&self, release: Option<&Version>) -> bool {
        match self {
            Self::Patch(doubt) => {
                release.and_then(|release| doubt.outcome_in(release)) == Some(doubt.is_applied())
            }
            Self::GrantOrder { .. } => false,
        }
    }
}

impl fmt::Display for Ambiguity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Patch(doubt) => doubt.fmt(f),
            Self::GrantOrder { role, .. } => write!(
                f,
                "applied a grant that reduces the access of role {role:?}. Its effect in etcd \
                 depends on the order of the permissions with that start key, so check the role \
                 and the later writes of its users"
            ),
        }
    }
}

/// A request that only some patch releases permit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PatchDoubt {
    rule: Rule,
    /// The minor and patch version that changed the rule.
    release: (i64, i64),
    user: String,
    /// The keys, lease or role that the request changes.
    subject: String,
}

impl PatchDoubt {
    /// Returns whether a replay applies the request.
    ///
    /// A replay applies a write that etcd may have acknowledged, unless the write could change keys
    /// outside the user's permitted ranges.
    ///
    /// A replay skips a permission grant on an empty range. If etcd rejected that grant, applying
    /// it would put the auth revision ahead of etcd's, and the replay would deny every later write
    /// as outdated.
    pub(crate) fn is_applied(&self) -> bool {
        matches!(self.rule, Rule::TxnPutOptions | Rule::OutdatedRoot)
    }

    /// Returns whether a patch release allows the request, or `None` if that release does not
    /// belong to the cluster version at which the request was logged.
    pub(crate) fn outcome_in(&self, release: &Version) -> Option<bool> {
        let (minor, patch) = self.release;
        let has_change = release.patch >= patch;
        ((release.major, release.minor) == (3, minor))
            .then_some(has_change == (self.rule == Rule::OutdatedRoot))
    }
}

impl fmt::Display for PatchDoubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { rule, release: (minor, patch), user, subject } = self;
        let action = if self.is_applied() { "applied" } else { "skipped" };
        let (reason, before, since) = match rule {
            Rule::TxnPutOptions => ("lacks permission for a lease or prev_kv", "allows", "denies"),
            Rule::NestedTxn => ("lacks permission for a nested transaction", "allows", "denies"),
            Rule::EmptyRange => ("grants a permission on an empty range", "allows", "denies"),
            Rule::OutdatedRoot => {
                ("has a token older than a permission change", "denies", "allows")
            }
        };
        write!(
            f,
            "{action} a request of user {user:?} that {reason}. etcd {before} it before \
             3.{minor}.{patch} and {since} it from that release on, so check {subject}"
        )
    }
}

impl AuthState {
    /// Returns whether a server at cluster `version` permitted a request from its WAL.
    ///
    /// `self` and `leases` are the state just before the request. Without `leases`, the checks on
    /// leases are skipped. An unknown version counts as 3.4. An allowed request can still fail for
    /// other reasons.
    pub(crate) fn check_logged(
        &self,
        version: Option<&Version>,
        request: &InternalRaftRequest,
        leases: Option<&StoreLeases>,
    ) -> AuthVerdict {
        let identity = UserIdentity::from_header(request.header.as_ref());
        let who = identity.as_ref();
        let op = RequestOperation::of(request);
        let mut allowed = if AuthChange::is_in(request) {
            self.check_admin(who).is_ok()
        } else {
            self.check_op(who, op, leases).is_ok()
        };
        let changed = match (op, &request.auth_role_grant_permission) {
            (RequestOperation::Txn(txn), _) if !allowed => {
                [(TxnChecks::Nested, Rule::TxnPutOptions), (TxnChecks::TopLevel, Rule::NestedTxn)]
                    .into_iter()
                    .find(|(checks, _)| self.check_txn(who, txn, leases, *checks).is_ok())
                    .map(|(_, rule)| (rule, written_keys(txn).join(", ")))
                    .filter(|(_, keys)| !keys.is_empty())
            }
            (RequestOperation::LeaseRevoke(revoke), _) if allowed => {
                if let Some(lease) = leases.and_then(|leases| leases.get(revoke.id))
                    && !lease.keys.is_empty()
                    && self.check_keys(who, KeyAccess::Write, |_| true).is_err()
                {
                    Some((Rule::OutdatedRoot, format!("the keys of lease {:x}", lease.id)))
                } else {
                    None
                }
            }
            (_, Some(grant)) if allowed && self.role(&grant.name).is_ok() => {
                allowed = grant.perm.as_ref().is_none_or(is_valid_range);
                if allowed {
                    None
                } else {
                    Some((Rule::EmptyRange, format!("role {:?}", grant.name)))
                }
            }
            _ => None,
        };
        let minor = version.map_or(4, |version| version.minor.max(4));
        if let Some((rule, subject)) = changed
            && let Some(patch) = rule.changed_in(minor)
            && !is_from_ekd(request)
        {
            let user = who.map(|who| who.user.to_string()).unwrap_or_default();
            AuthVerdict::DependsOnPatch(PatchDoubt { rule, release: (minor, patch), user, subject })
        } else if allowed {
            AuthVerdict::Allowed
        } else {
            AuthVerdict::Denied
        }
    }
}

/// Quotes the keys and ranges that either branch writes.
fn written_keys(txn: &TxnRequest) -> Vec<String> {
    let quote = |key: &[u8]| format!("\"{}\"", key.escape_ascii());
    let mut keys = Vec::new();
    RequestOperation::Txn(txn).each_write(&mut |write| match write {
        RequestOperation::Put(put) => keys.push(quote(&put.key)),
        RequestOperation::DeleteRange(delete) => {
            let start = quote(&delete.key);
            keys.push(match delete.range().end {
                End::One => start,
                End::Open => format!("{start} and all later keys"),
                End::Before(end) => format!("{start} to {}", quote(end)),
            });
        }
        _ => {}
    });
    keys
}
