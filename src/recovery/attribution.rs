//! Reads who sent the request in a WAL entry, and which member received it.
//!
//! The user is unknown for the expiry of a lease, and for a revocation by `root`, because they look
//! the same in the WAL. It can also be unknown for the oldest changes in a WAL. The client comes
//! from a new entry in `managedFields`, so it is unknown for a deletion, and without the object's
//! previous value.

use std::collections::BTreeMap;

use super::RequestKind;
use super::sources::CombinedSources;
use crate::pb::etcdserverpb::RequestHeader;
use crate::store::auth::ROOT;

/// What the WAL proves about the request behind a change.
#[derive(Debug)]
pub(crate) struct RequestAttribution {
    pub(crate) index: u64,
    pub(crate) request: RequestKind,
    pub(crate) user: Result<String, Unattributed>,
    pub(crate) member: Result<ReceivingMember, Unattributed>,
}

/// The member that received a request from its client.
#[derive(Debug, Clone)]
pub(crate) struct ReceivingMember {
    pub(crate) id: u64,
    /// Empty if the database does not have it, as for a removed member.
    pub(crate) name: String,
}

/// Why a fact about a change is unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Unattributed {
    #[error("the input has no WAL")]
    NoWal,
    #[error("this member's WAL does not have the revision")]
    NotInWal,
    #[error("the revision is from an unproven request, or from a part of the WAL that is missing")]
    MayNotBeInWal,
    #[error("several requests in the WAL can have made this change")]
    SeveralRequests,
    #[error("the request may have failed")]
    MayHaveFailed,
    #[error("the database disagrees with the WAL")]
    Contradiction,
    #[error("the request has no user, as when auth is off")]
    NoUser,
    #[error("the lease may have expired, which etcd logs like a revocation by root")]
    MayBeExpiry,
    #[error("the request ID does not match exactly one known member")]
    NoSingleMember,
}

/// The current and former members by the low 16 bits of their ID. `None` if several share them.
pub(super) struct Receivers(BTreeMap<u16, Option<ReceivingMember>>);

impl Receivers {
    pub(super) fn of(sources: &CombinedSources<'_>) -> Self {
        let name_of = |id| Some(sources.buckets.members().find(|member| member.id == id)?.name);
        let mut receivers = BTreeMap::new();
        for &id in &sources.members {
            let receiver = ReceivingMember { id, name: name_of(id).unwrap_or_default() };
            receivers.entry(id as u16).and_modify(|known| *known = None).or_insert(Some(receiver));
        }
        Self(receivers)
    }

    /// Names the user and the member in the header of the entry at `index`.
    pub(super) fn identify(
        &self,
        header: Option<RequestHeader>,
        index: u64,
        request: RequestKind,
    ) -> RequestAttribution {
        // etcd puts the low 16 bits of the member's ID at the top of each request ID.
        let member = header.as_ref().and_then(|header| self.0.get(&((header.id >> 48) as u16)));
        let member = member.cloned().flatten().ok_or(Unattributed::NoSingleMember);
        let name = header.unwrap_or_default().username;
        let user = match (&request, name.as_str()) {
            (RequestKind::LeaseEnd { .. }, "" | ROOT) => Err(Unattributed::MayBeExpiry),
            (_, "") => Err(Unattributed::NoUser),
            _ => Ok(name),
        };
        RequestAttribution { index, request, user, member }
    }
}
