//! Finds out which members a CORRUPT alarm puts in doubt.
//!
//! A corrupt member still completes the raft probe. The alarm can also name a sound member, because
//! etcd's periodic check blames a follower if the leader has the wrong data. On etcd 3.4 and 3.5.1, it
//! names no member at all. So the hashes decide if they can.

use std::collections::{BTreeMap, BTreeSet};

use crate::client::{Client, Error};
use crate::ops::hashing::LARGE_HASH_TIMEOUT;
use crate::ops::survey::{Liveness, MemberEvidence, MemberSurvey, alarmed};

/// Returns the IDs of the members that may be corrupt. Sends no request unless an alarm is active.
///
/// The set has the ID 0 if the alarm names no member, and the hashes show none.
pub(crate) async fn find_suspects(
    client: &Client,
    survey: &MemberSurvey,
    liveness: &BTreeMap<u64, Liveness>,
) -> BTreeSet<u64> {
    let named = alarmed(survey.topology.statuses(), "CORRUPT");
    if named.is_empty() {
        return named;
    }
    // The alarm stops all writes, so the members hash the same revision.
    let patient = &client.within(LARGE_HASH_TIMEOUT);
    let mut hashes = BTreeMap::new();
    for member in survey.members().iter().filter(|it| liveness[&it.id] == Liveness::Works) {
        match survey.probe(patient, member).await.hash(0).await {
            Ok(MemberEvidence::Found(reply)) => {
                hashes.insert(member.id, reply.hash);
            }
            Err(Error::Deadline { .. }) => break,
            Ok(MemberEvidence::Missing(_)) | Err(_) => {}
        }
    }
    let outvoted = find_outvoted(&hashes);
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
