//! Chooses the revision and the cluster token of a restore, and finds the harm that it would do.
//!
//! | Members | Old data | Without `--bump-revision` |
//! |---|---|---|
//! | One | Yes | Bumps past the old data |
//! | One | No | Raises Kubernetes data to the clock |
//! | Several | No | Adds a fixed bump to Kubernetes data |
//! | Several | Yes | Never bumps, and reports a revision that may fall |
//!
//! Each rule answers a failure of real etcd:
//!
//! - Members with one cluster ID and different data form a healthy cluster, in which a transaction
//!   succeeds on some members and fails on others. The [`token`] of several members therefore
//!   depends on the data. Their bump never depends on a host's old data or clock, so that they agree.
//! - A fixed bump gives two restores of one backup the same revision, and kube-apiserver keeps its
//!   cache from between them. One member therefore uses the clock.
//! - A restore without old data is never refused, because installers delete that data first.
//!
//! Kubernetes data has an object's key with a value in protobuf, CBOR, `k8s:enc:` or JSON with
//! `apiVersion` and `kind`.

use std::time::{Duration, SystemTime};

use super::DataContent;
use super::token::{self, WrongToken};
use crate::maintain::{
    ClusterError, InitialCluster, RestoreError, Restored, bumped_revision, cluster_id,
};

/// More revisions than a cluster that takes 1,000 writes per second uses in a week.
pub(crate) const REVISION_BUMP: u64 = 1_000_000_000;

/// 2025-01-01T00:00:00Z. The clock's revision is the number of milliseconds since then.
const CLOCK_START: Duration = Duration::from_secs(1_735_689_600);

/// Returns a bump that takes a backup beyond the old data, which is `ahead` revisions further.
///
/// It is rounded, so that members whose old revisions differ usually find the same value.
pub(crate) fn revision_bump(ahead: u64) -> u64 {
    (ahead + REVISION_BUMP / 2).next_multiple_of(REVISION_BUMP)
}

/// Returns a token that gives a restored cluster another ID. It is the same on every member.
pub(crate) fn new_token(old_cluster: u64) -> String {
    format!("after-{old_cluster:x}")
}

/// A restore as the user has asked for it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RestoreRequest<'a> {
    pub(crate) cluster: &'a InitialCluster,
    pub(crate) name: &'a str,
    pub(crate) token: &'a str,
    /// The value of `--bump-revision`.
    pub(crate) bump: Option<u64>,
    pub(crate) content: DataContent,
    /// The SHA-256 of the database, if the token depends on it.
    pub(crate) sha256: Option<[u8; 32]>,
    pub(crate) now: SystemTime,
}

/// What the old data shows. `None` means that it is unreadable.
#[derive(Debug, Clone, Default)]
pub(crate) struct OldCluster {
    pub(crate) revision: Option<u64>,
    pub(crate) id: Option<u64>,
    pub(crate) has_peers: bool,
    /// The member of the new cluster that owned the data, if that is not the restored one.
    pub(crate) other_member: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RestoreDecision {
    pub(crate) bump: u64,
    pub(crate) token: String,
    /// Why the restore has chosen a bump by itself.
    pub(crate) reason: Option<BumpReason>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BumpReason {
    OldData,
    Kubernetes,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum RestoreHarm {
    #[error(
        "the revision would go from {old} to {new}, so a client that resumes a watch would miss writes"
    )]
    RevisionFalls { old: u64, new: u64 },
    #[error("the revision of the old data is unreadable, and the restored one may be lower")]
    RevisionUnknown,
    #[error(
        "this is Kubernetes data, and the API server keeps stale caches unless the revision rises"
    )]
    KubernetesWithoutBump,
    #[error(
        "the cluster would keep its ID, so a member with the old data could rejoin and undo the restore"
    )]
    SameClusterId,
    #[error(
        "the old data belongs to {former}, not to {name}; etcd panics if two hosts run as one member"
    )]
    OtherMember { former: String, name: String },
}

impl RestoreRequest<'_> {
    pub(crate) fn has_peers(&self) -> bool {
        self.cluster.names().nth(1).is_some()
    }

    /// Returns the revision of the result without an automatic bump. An empty store has revision 1.
    pub(crate) fn lowest_revision(&self) -> u64 {
        self.content.revision.saturating_add(self.bump.unwrap_or(0)).max(1)
    }

    fn cluster_id(&self, token: &str) -> Result<u64, ClusterError> {
        Ok(cluster_id(self.cluster.ids(token)?.into_iter().map(|(id, _)| id)))
    }

    /// Returns the token of a restore with `bump`. It replaces a suffix that the user has given.
    fn token_for(&self, bump: u64) -> String {
        let revision = self.content.revision.saturating_add(bump);
        match &self.sha256 {
            Some(sha256) => token::with_suffix(self.token, sha256, revision),
            None => self.token.to_owned(),
        }
    }

    /// Returns the bump, and the reason for an automatic one.
    ///
    /// `old` is the data that a server has used in the target.
    pub(crate) fn choose_bump(&self, old: Option<&OldCluster>) -> (u64, Option<BumpReason>) {
        if let Some(bump) = self.bump {
            return (bump, None);
        }
        let kubernetes = Some(BumpReason::Kubernetes);
        match (self.has_peers(), old) {
            (false, Some(old)) => (self.bump_past(old.revision), Some(BumpReason::OldData)),
            (false, None) if self.content.is_kubernetes => (self.bump_past(None), kubernetes),
            (true, None) if self.content.is_kubernetes => (REVISION_BUMP, kubernetes),
            _ => (0, None),
        }
    }

    /// Fails if the user's token was derived from other data, or from another bump.
    pub(crate) fn decide(&self, old: Option<&OldCluster>) -> Result<RestoreDecision, WrongToken> {
        let (bump, reason) = self.choose_bump(old);
        let token = self.token_for(bump);
        token::check(self.token, &token)?;
        Ok(RestoreDecision { bump, token, reason })
    }

    /// Returns what the restore of `decision` creates.
    pub(crate) fn predict(&self, decision: &RestoreDecision) -> Result<Restored, RestoreError> {
        let ids = self.cluster.ids(&decision.token)?;
        let Some(&(member_id, _)) = ids.iter().find(|(_, name)| *name == self.name) else {
            return Err(ClusterError::NoLocalName { name: self.name.to_owned() }.into());
        };
        Ok(Restored {
            member_id,
            cluster_id: self.cluster_id(&decision.token)?,
            members: ids.into_iter().map(|(id, name)| (id, name.to_owned())).collect(),
            revision: bumped_revision(self.content.revision.cast_signed(), decision.bump)?,
        })
    }

    /// Returns the bump of a cluster of one, whose clients have seen the revision `old`.
    fn bump_past(&self, old: Option<u64>) -> u64 {
        let restored = self.content.revision;
        let elapsed = self.now.duration_since(SystemTime::UNIX_EPOCH + CLOCK_START);
        let clock = u64::try_from(elapsed.unwrap_or_default().as_millis()).unwrap_or(u64::MAX);
        // Kubernetes data stays on the clock, so that a later restore passes it without old data.
        if let Some(old) = old
            && (!self.content.is_kubernetes || clock <= old.max(restored))
        {
            return revision_bump(old.saturating_sub(restored));
        }
        if clock > restored {
            return clock - restored;
        }
        // The backup is ahead of the clock. This bump still grows from one restore to the next.
        clock.max(REVISION_BUMP)
    }

    /// Returns every reason against replacing `old`.
    pub(crate) fn harms(&self, old: &OldCluster) -> Result<Vec<RestoreHarm>, ClusterError> {
        let mut harms = Vec::from_iter(self.revision_harm(old.revision));
        if self.keeps_id(self.bump.unwrap_or(0), old)? {
            harms.push(RestoreHarm::SameClusterId);
        }
        if let Some(former) = old.other_member.clone() {
            harms.push(RestoreHarm::OtherMember { former, name: self.name.to_owned() });
        }
        Ok(harms)
    }

    /// Returns whether the former or the new peers could join with their old data.
    fn keeps_id(&self, bump: u64, old: &OldCluster) -> Result<bool, ClusterError> {
        // The ID of several members is unknown until their backup has been read.
        let is_at_risk = if self.has_peers() { self.sha256.is_some() } else { old.has_peers };
        Ok(is_at_risk && old.id == Some(self.cluster_id(&self.token_for(bump))?))
    }

    fn revision_harm(&self, old: Option<u64>) -> Option<RestoreHarm> {
        if self.bump.is_none() && !self.has_peers() {
            return None;
        }
        let new = self.lowest_revision();
        // Count an equal revision as a fall too. After a bump, even the old revision itself stands
        // for other data.
        if let Some(old) = old
            && old >= new
            && old > self.content.revision.max(1)
        {
            return Some(RestoreHarm::RevisionFalls { old, new });
        }
        if self.bump.is_some() {
            return None;
        }
        match old {
            None => Some(RestoreHarm::RevisionUnknown),
            // In a cluster with peers, Kubernetes data needs a bump, because this member may lag
            // behind the one that the API server has watched.
            Some(_) => self.content.is_kubernetes.then_some(RestoreHarm::KubernetesWithoutBump),
        }
    }

    /// Returns a bump and a token that pass `old`, for the user to give to every host.
    pub(crate) fn remedy(&self, old: &OldCluster) -> Result<RestoreDecision, ClusterError> {
        let behind = old.revision.unwrap_or(0).saturating_sub(self.content.revision);
        let mut bump = revision_bump(behind).max(self.bump.unwrap_or(0));
        let mut token = self.token_for(bump);
        if let Some(old_id) = old.id
            && self.keeps_id(bump, old)?
        {
            if self.has_peers() {
                bump = bump.saturating_add(REVISION_BUMP);
                token = self.token_for(bump);
            } else {
                token = new_token(old_id);
            }
        }
        Ok(RestoreDecision { bump, token, reason: None })
    }
}

#[cfg(test)]
mod tests;
