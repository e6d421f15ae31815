//! Cluster membership and version.
//!
//! `may` runs etcd's strict reconfiguration check before a change is proposed. `change` validates
//! IDs, URLs and learners when the entry is applied, with the rules in `schema`.
//!
//! A second voter blocks all writes, because this server does not replicate. `--guard-membership`
//! rejects it. Without that flag, it is accepted, as in etcd.

use std::collections::{BTreeMap, BTreeSet};

use crate::format::schema::{
    Bucket, ChangeRequest, Downgrade, MAX_LEARNERS, Member, Membership, Refusal, Version, keys,
    quorum, validate_change,
};
use crate::format::wal::ConfChangeType;
use crate::pb::raftpb;
use crate::pb::write::Release;
use crate::store::StoreWriter;

use crate::pb::errors;
use crate::server::write::propose::{ClusterChange, Conf};

/// Why a membership change was rejected. The messages are etcd's, except for `Guarded`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MembershipRefused {
    #[error("{}", errors::MEMBER_EXISTS)]
    Exists,
    #[error("{}", errors::PEER_URL_EXISTS)]
    UrlExists,
    /// Too few started voters would remain for a quorum.
    #[error("{}", errors::MEMBERS_NOT_STARTED)]
    NotEnoughStarted,
    /// The other voters are not connected.
    #[error("{}", errors::UNHEALTHY)]
    Unhealthy,
    #[error("{}", errors::NO_LEADER)]
    NoLeader,
    #[error("{}", errors::MEMBER_BAD_URLS)]
    BadUrls,
    #[error("{}", errors::MEMBER_NOT_FOUND)]
    NotFound,
    #[error("{}", errors::MEMBER_NOT_LEARNER)]
    NotLearner,
    #[error("{}", errors::LEARNER_NOT_READY)]
    LearnerNotReady,
    #[error("{}", errors::TOO_MANY_LEARNERS)]
    TooManyLearners,
    /// [`MembershipRules::guard`] is set, and the change would add a second voter.
    #[error("{}", errors::MEMBERSHIP_GUARDED)]
    Guarded,
}

impl From<Refusal> for MembershipRefused {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::Exists => Self::Exists,
            Refusal::UrlExists => Self::UrlExists,
            Refusal::Removed | Refusal::NotFound => Self::NotFound,
            Refusal::NotLearner => Self::NotLearner,
            Refusal::TooManyLearners => Self::TooManyLearners,
        }
    }
}

/// A requested membership change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MemberRequest {
    /// Adds a member. Its ID is derived from `peer_urls` and from `now`, in Unix seconds.
    Add {
        peer_urls: Vec<String>,
        learner: bool,
        now: u64,
    },
    Remove(u64),
    Update {
        id: u64,
        peer_urls: Vec<String>,
    },
    Promote(u64),
}

/// The limits on membership changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MembershipRules {
    /// `--strict-reconfig-check`.
    pub strict: bool,
    /// `--guard-membership`, which rejects a second voter.
    pub guard: bool,
    /// `--max-learners`.
    pub max_learners: usize,
}

impl Default for MembershipRules {
    fn default() -> Self {
        Self { strict: true, guard: false, max_learners: MAX_LEARNERS }
    }
}

/// The applied membership, cluster version and downgrade state.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct AppliedCluster {
    pub(crate) members: BTreeMap<u64, Member>,
    pub(crate) removed: BTreeSet<u64>,
    /// `None` until the first version entry.
    pub(crate) version: Option<Version>,
    pub(crate) downgrade: Downgrade,
}

fn started(member: &Member) -> bool {
    !member.name.is_empty()
}

impl AppliedCluster {
    /// Returns the members, ordered by ID.
    pub(crate) fn members(&self) -> impl Iterator<Item = &Member> {
        self.members.values()
    }

    pub(crate) fn member(&self, id: u64) -> Option<&Member> {
        self.members.get(&id)
    }

    /// Returns the IDs of the removed members.
    pub(crate) fn removed(&self) -> impl Iterator<Item = u64> + '_ {
        self.removed.iter().copied()
    }

    /// Returns the cluster version, if it has been set.
    pub(crate) fn version(&self) -> Option<&Version> {
        self.version.as_ref()
    }

    /// Returns the target version of a downgrade in progress.
    pub(crate) fn downgrade(&self) -> Option<&str> {
        self.downgrade.enabled.then_some(self.downgrade.target_version.as_str())
    }

    pub(crate) fn voters(&self) -> impl Iterator<Item = &Member> {
        self.members.values().filter(|member| !member.is_learner)
    }

    /// Returns the membership as a Raft `ConfState`.
    pub(crate) fn conf_state(&self) -> raftpb::ConfState {
        raftpb::ConfState {
            voters: self.voters().map(|member| member.id).collect(),
            learners: self.members().filter(|m| m.is_learner).map(|member| member.id).collect(),
            auto_leave: Some(false),
            ..raftpb::ConfState::default()
        }
    }

    /// Checks that a change may be proposed, and converts it to a WAL entry with request ID `id`.
    pub(crate) fn validate_change(
        &self,
        change: &MemberRequest,
        id: u64,
        rules: MembershipRules,
    ) -> Result<Conf, MembershipRefused> {
        match change {
            MemberRequest::Add { peer_urls, learner, now } => {
                let urls =
                    crate::maintain::PeerUrl::parse_all(peer_urls.iter().map(String::as_str))
                        .map_err(|_| MembershipRefused::BadUrls)?;
                if urls.is_empty() {
                    return Err(MembershipRefused::BadUrls);
                }
                if !learner {
                    let (count, running) = self.count();
                    let alone = running == 1 && count == 1;
                    let quorum = count.div_ceil(2) + 1;
                    if rules.strict && !alone && running < quorum {
                        return Err(MembershipRefused::NotEnoughStarted);
                    }
                }
                // etcd requires a connection to every other voter. This server never connects to
                // another member.
                if rules.strict && self.voters().nth(1).is_some() {
                    return Err(MembershipRefused::Unhealthy);
                }
                if rules.guard && !learner {
                    return Err(MembershipRefused::Guarded);
                }
                let peer_urls: Vec<String> = urls.iter().map(ToString::to_string).collect();
                let node = crate::maintain::member_id(&peer_urls, "", Some(*now));
                let member =
                    Member { id: node, peer_urls, is_learner: *learner, ..Member::default() };
                let kind =
                    if *learner { ConfChangeType::AddLearnerNode } else { ConfChangeType::AddNode };
                Ok(Conf { id, kind, node, member: Some(member), promote: false })
            }
            MemberRequest::Remove(node) => {
                let is_learner = self.member(*node).is_some_and(|member| member.is_learner);
                let left = || self.voters().filter(|member| member.id != *node);
                let count = left().count();
                let running = left().filter(|member| started(member)).count();
                // Removing the last voter is rejected even without the strict check. etcd allows
                // it, and then crashes at every start.
                let loses_quorum = count == 0 || (rules.strict && running < quorum(count));
                if !is_learner && loses_quorum {
                    return Err(MembershipRefused::NotEnoughStarted);
                }
                let kind = ConfChangeType::RemoveNode;
                Ok(Conf { id, kind, node: *node, member: None, promote: false })
            }
            MemberRequest::Update { id: node, peer_urls } => {
                // etcd accepts invalid or missing URLs, and then crashes. For an unknown member,
                // the "not found" error takes precedence.
                let urls =
                    crate::maintain::PeerUrl::parse_all(peer_urls.iter().map(String::as_str)).ok();
                if self.member(*node).is_some() && urls.is_none_or(|urls| urls.is_empty()) {
                    return Err(MembershipRefused::BadUrls);
                }
                // etcd normalizes the URLs of a new member, but stores updated URLs as given.
                let peer_urls = peer_urls.clone();
                let member = Member { id: *node, peer_urls, ..Member::default() };
                let kind = ConfChangeType::UpdateNode;
                Ok(Conf { id, kind, node: *node, member: Some(member), promote: false })
            }
            MemberRequest::Promote(node) => {
                // As in etcd, these rejections do not reach the WAL. A learner can never catch up,
                // because this server has no peer listener.
                if self.member(*node).ok_or(MembershipRefused::NotFound)?.is_learner {
                    return Err(MembershipRefused::LearnerNotReady);
                }
                let member = Some(Member { id: *node, ..Member::default() });
                let kind = ConfChangeType::AddNode;
                Ok(Conf { id, kind, node: *node, member, promote: true })
            }
        }
    }

    /// Returns the number of voters, and how many of them have started.
    fn count(&self) -> (usize, usize) {
        self.voters().fold((0, 0), |(n, s), m| (n + 1, s + usize::from(started(m))))
    }

    /// Validates a membership change, applies it, and writes the affected rows.
    pub(crate) fn change(
        &mut self,
        conf: &Conf,
        max_learners: usize,
        rows: &mut ClusterRows<'_>,
    ) -> Result<(), MembershipRefused> {
        let member = conf.member.as_ref();
        let asked = ChangeRequest {
            kind: conf.kind,
            node: conf.node,
            promote: conf.promote,
            learner: member.is_some_and(|member| member.is_learner),
            peer_urls: member.map_or(&[], |member| &member.peer_urls),
        };
        validate_change(self, &asked, max_learners)?;
        match (conf.kind, &conf.member) {
            (ConfChangeType::AddNode, _) if conf.promote => {
                if let Some(member) = self.members.get_mut(&conf.node) {
                    member.is_learner = false;
                }
            }
            (ConfChangeType::AddNode | ConfChangeType::AddLearnerNode, Some(member)) => {
                self.members.insert(conf.node, member.clone());
            }
            (ConfChangeType::UpdateNode, Some(new)) => {
                if let Some(member) = self.members.get_mut(&conf.node) {
                    member.peer_urls.clone_from(&new.peer_urls);
                }
            }
            (ConfChangeType::RemoveNode, _) => {
                self.members.remove(&conf.node);
                self.removed.insert(conf.node);
                rows.removed(conf.node);
            }
            _ => {}
        }
        if let Some(member) = self.members.get(&conf.node) {
            rows.member(member);
        }
        // Build the `ConfState` only if it will be written. Building it visits every member, so
        // doing that for each entry would make a replay quadratic.
        if rows.writer.is_some() {
            rows.conf_state(&self.conf_state());
        }
        Ok(())
    }

    pub(crate) fn apply(
        &mut self,
        change: &ClusterChange,
        max_learners: usize,
        rows: &mut ClusterRows<'_>,
    ) -> Result<(), MembershipRefused> {
        match change {
            ClusterChange::Nothing => {}
            ClusterChange::Attributes { member, name, client_urls } => {
                self.attributes(*member, name, client_urls, rows);
            }
            ClusterChange::Version(version) => self.set_version(version, rows),
            ClusterChange::Downgrade(target) => self.set_downgrade(target.as_ref(), rows),
            ClusterChange::Conf(conf) => return self.change(conf, max_learners, rows),
        }
        Ok(())
    }

    /// Stores the name and client URLs that a member published.
    fn attributes(
        &mut self,
        id: u64,
        name: &str,
        client_urls: &[String],
        rows: &mut ClusterRows<'_>,
    ) {
        // etcd also ignores the attributes of an unknown or removed member.
        let Some(member) = self.members.get_mut(&id) else { return };
        name.clone_into(&mut member.name);
        member.client_urls = client_urls.to_vec();
        rows.member(member);
    }

    fn set_version(&mut self, version: &Version, rows: &mut ClusterRows<'_>) {
        self.version = Some(version.clone());
        rows.version(version);
    }

    fn set_downgrade(&mut self, target: Option<&Version>, rows: &mut ClusterRows<'_>) {
        let target_version = target.map(ToString::to_string).unwrap_or_default();
        self.downgrade = Downgrade { target_version, enabled: target.is_some() };
        rows.downgrade(&self.downgrade);
    }
}

impl Membership for AppliedCluster {
    fn learner(&self, id: u64) -> Option<bool> {
        self.member(id).map(|member| member.is_learner)
    }

    fn is_removed(&self, id: u64) -> bool {
        self.removed.contains(&id)
    }

    fn has_url(&self, url: &str, but: Option<u64>) -> bool {
        let others = self.members().filter(|member| Some(member.id) != but);
        others.flat_map(|member| &member.peer_urls).any(|one| one == url)
    }

    fn learners(&self) -> usize {
        self.members().filter(|member| member.is_learner).count()
    }
}

/// Writes cluster metadata to the database, in the format of an etcd release.
#[derive(Debug)]
pub(crate) struct ClusterRows<'w> {
    /// `None` writes nothing. Recovery uses it for a dry run, and for entries that the database
    /// already reflects.
    pub(crate) writer: Option<&'w mut StoreWriter>,
    pub(crate) release: Release,
}

impl ClusterRows<'_> {
    fn set(&mut self, bucket: Bucket, key: impl Into<Vec<u8>>, value: Option<Vec<u8>>) {
        if let Some(writer) = &mut self.writer {
            writer.set(bucket, key, value);
        }
    }

    pub(crate) fn member(&mut self, member: &Member) {
        let value = member.encode().into_bytes();
        self.set(Bucket::Members, format!("{:x}", member.id), Some(value));
    }

    fn removed(&mut self, id: u64) {
        self.set(Bucket::Members, format!("{id:x}"), None);
        self.set(Bucket::MembersRemoved, format!("{id:x}"), Some(b"removed".to_vec()));
    }

    /// Writes the `ConfState`, which etcd stores from 3.5 on.
    pub(crate) fn conf_state(&mut self, state: &raftpb::ConfState) {
        if self.release < Release::V3_5 {
            return;
        }
        let list = |name: &str, ids: &[u64]| match ids {
            [] => String::new(),
            ids => {
                let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
                format!("\"{name}\":[{}],", ids.join(","))
            }
        };
        let text = format!(
            "{{{}{}\"auto_leave\":{}}}",
            list("voters", &state.voters),
            list("learners", &state.learners),
            state.auto_leave()
        );
        self.set(Bucket::Meta, keys::CONF_STATE, Some(text.into_bytes()));
    }

    fn version(&mut self, version: &Version) {
        let text = version.to_string().into_bytes();
        self.set(Bucket::Cluster, keys::CLUSTER_VERSION, Some(text));
        // As in etcd, the storage version follows the cluster version, and is absent below 3.6.
        if self.release >= Release::V3_6 {
            let stored = if (version.major, version.minor) >= (3, 6) {
                Some(Version::new(version.major, version.minor, 0).to_string().into_bytes())
            } else {
                None
            };
            self.set(Bucket::Meta, keys::STORAGE_VERSION, stored);
        }
    }

    fn downgrade(&mut self, downgrade: &Downgrade) {
        let Downgrade { target_version, enabled } = downgrade;
        let text = format!("{{\"target-version\":\"{target_version}\",\"enabled\":{enabled}}}");
        self.set(Bucket::Cluster, keys::DOWNGRADE, Some(text.into_bytes()));
    }
}
