//! Finds out which members a CORRUPT alarm puts in doubt.
//!
//! A corrupt member still completes the raft probe. The alarm can also name a sound member, because
//! etcd's periodic check blames a follower if the leader has the wrong data. Only the hashes then
//! show which member must go.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;

use crate::client::Client;
use crate::ops::survey::{Liveness, MemberSurvey, alarmed};

/// A member reads all its revisions for a hash.
const HASH_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug, Default)]
pub(super) struct Corruption {
    /// The IDs that an alarm names.
    pub(super) named: BTreeSet<u64>,
    /// By member ID. The alarm stops all writes, so the members hash the same revision.
    pub(super) hashes: BTreeMap<u64, u32>,
}

impl Corruption {
    /// Sends no request unless an alarm names a member.
    pub(super) async fn find(
        client: &Client,
        survey: &MemberSurvey,
        liveness: &BTreeMap<u64, Liveness>,
    ) -> Self {
        let named = alarmed(survey.topology.statuses(), "CORRUPT");
        if !survey.members().iter().any(|member| named.contains(&member.id)) {
            return Self::default();
        }
        let patient = &client.within(HASH_TIMEOUT);
        let working = survey.members().iter().filter(|it| liveness[&it.id] == Liveness::Works);
        let hashes = join_all(working.map(async |member| {
            let reply = survey.probe(patient, member).await.hash().await;
            Some((member.id, reply.required().ok()?.hash))
        }));
        Self { named, hashes: hashes.await.into_iter().flatten().collect() }
    }

    pub(super) fn names(&self, id: u64) -> bool {
        self.named.contains(&id)
    }

    /// Returns whether an alarm names the member, or more members have another hash than its own.
    pub(super) fn points_to(&self, id: u64) -> bool {
        let holders = |hash| self.hashes.values().filter(|it| *it == hash).count();
        let is_outvoted = |own| self.hashes.values().any(|other| holders(other) > holders(own));
        self.names(id) || self.hashes.get(&id).is_some_and(is_outvoted)
    }
}
