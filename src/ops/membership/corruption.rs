//! Finds out which members a CORRUPT alarm puts in doubt.
//!
//! A corrupt member still completes the raft probe. The alarm can also name a sound member, because
//! etcd's periodic check blames a follower if the leader has the wrong data. On etcd 3.4 and 3.5.1, it
//! names no member at all. So the hashes decide if they can.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;

use crate::client::Client;
use crate::ops::survey::{Liveness, MemberSurvey, alarmed};

/// A member reads all its revisions for a hash.
const HASH_TIMEOUT: Duration = Duration::from_secs(60);

/// Returns the IDs of the members that may be corrupt. Sends no request unless an alarm is active.
pub(super) async fn find_suspects(
    client: &Client,
    survey: &MemberSurvey,
    liveness: &BTreeMap<u64, Liveness>,
) -> BTreeSet<u64> {
    let named = alarmed(survey.topology.statuses(), "CORRUPT");
    if named.is_empty() {
        return named;
    }
    // The alarm stops all writes, so the members hash the same revision.
    let patient = &client.within(HASH_TIMEOUT);
    let working = survey.members().iter().filter(|it| liveness[&it.id] == Liveness::Works);
    let hashes = join_all(working.map(async |member| {
        let reply = survey.probe(patient, member).await.hash().await;
        Some((member.id, reply.required().ok()?.hash))
    }));
    let outvoted = find_outvoted(&hashes.await.into_iter().flatten().collect());
    if outvoted.is_empty() { named } else { outvoted }
}

/// Returns the members that differ from a hash that more than half of them have.
fn find_outvoted(hashes: &BTreeMap<u64, u32>) -> BTreeSet<u64> {
    let holders = |hash| hashes.values().filter(|it| *it == hash).count();
    let Some(common) = hashes.values().find(|hash| 2 * holders(*hash) > hashes.len()) else {
        return BTreeSet::new();
    };
    hashes.iter().filter(|(_, hash)| *hash != common).map(|(id, _)| *id).collect()
}
