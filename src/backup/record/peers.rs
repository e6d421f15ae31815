//! Checks the followed member against the other endpoints.
//!
//! A member can be damaged, or can be a copy of the cluster with the same IDs. It cannot reveal
//! either by itself. With three or more endpoints, the receiver repeats the vote every 30 seconds.
//! A snapshot is rejected if more members agree on another hash.

use futures_util::StreamExt;
use futures_util::future::join_all;
use futures_util::stream::FuturesUnordered;

use super::source::{Cluster, MemberConnection, Standing, Vote};
use crate::backup::Error;
use crate::backup::format::Hash;
use crate::client;

/// How often a comparison of hashes is tried if a compaction gets in between.
const HASH_ATTEMPTS: usize = 3;

/// Returns the other endpoints that responded to the vote with one of `standings`.
fn others<'a>(
    vote: &'a Vote,
    member: &impl MemberConnection,
    standings: &[Standing],
) -> Vec<&'a str> {
    let others = vote.endpoints.iter().filter(|(endpoint, standing)| {
        endpoint != member.endpoint() && standings.contains(standing)
    });
    others.map(|(endpoint, _)| &**endpoint).collect()
}

/// Returns whether more than half of all endpoints belong to another cluster than `member`.
pub(super) async fn is_outvoted<C: Cluster>(cluster: &C, vote: &Vote, member: &C::Member) -> bool {
    let needed = vote.endpoints.len() / 2 + 1;
    let winners = others(vote, member, &[Standing::Current, Standing::Responding]);
    if vote.endpoints.contains(&(member.endpoint().to_owned(), Standing::Outvoted)) {
        return winners.len() >= needed;
    }
    // An endpoint belongs to a separate cluster if its revision is not between two reads from
    // `member`. Within one cluster, linearizable reads never go back, whichever members serve them.
    let is_separate = async |endpoint| {
        let other = cluster.connect(endpoint).await?;
        let before = member.revision().await?;
        let between = other.revision().await?;
        Ok::<_, Error>(!(before..=member.revision().await?).contains(&between))
    };
    let mut checks: FuturesUnordered<_> = winners.into_iter().map(is_separate).collect();
    let mut separate = 0;
    while separate < needed && separate + checks.len() >= needed {
        if matches!(checks.next().await, Some(Ok(true))) {
            separate += 1;
        }
    }
    separate >= needed
}

/// Compares `hash` with the other members' hashes, and returns a warning for each that differs.
/// Returns `None` if fewer than `min_peers` respond, or if no hash could be compared.
///
/// Fails if more members agree on another hash than on that of `member`.
pub(super) async fn compare_hashes<C: Cluster>(
    cluster: &C,
    member: &C::Member,
    mut hash: Option<Hash>,
    min_peers: usize,
) -> Result<Option<Vec<Error>>, Error> {
    if cluster.endpoints().len() <= min_peers {
        return Ok(None);
    }
    let vote = cluster.vote().await;
    let endpoints = others(&vote, member, &[Standing::Current, Standing::Responding]);
    let peers = join_all(endpoints.into_iter().map(|endpoint| cluster.connect(endpoint))).await;
    let peers: Vec<_> = peers.into_iter().flatten().collect();
    if peers.len() < min_peers {
        return Ok(None);
    }
    for _ in 0..HASH_ATTEMPTS {
        if hash.is_none() {
            hash = member.hash(member.revision().await?).await?;
        }
        let Some(own) = hash.take() else { continue };
        match hash_peers(&peers, own).await {
            Some(hashes) if hashes.is_empty() => break,
            Some(hashes) => return judge(member, own, &hashes).map(Some),
            None => {}
        }
    }
    Ok(None)
}

/// Returns the endpoints and hashes of the peers that answer, or `None` after a compaction.
async fn hash_peers<M: MemberConnection>(peers: &[M], own: Hash) -> Option<Vec<(&str, u32)>> {
    let mut hashes = Vec::new();
    for peer in peers {
        match peer.hash(own.revision).await {
            Ok(hash) => {
                let hash = hash.filter(|hash| hash.compact_revision == own.compact_revision)?;
                hashes.push((peer.endpoint(), hash.value));
            }
            // Stop asking, because that peer may still be hashing.
            Err(Error::Cluster(error)) if matches!(*error, client::Error::Deadline { .. }) => break,
            Err(_) => {}
        }
    }
    Some(hashes)
}

fn judge(
    member: &impl MemberConnection,
    own: Hash,
    hashes: &[(&str, u32)],
) -> Result<Vec<Error>, Error> {
    let votes = |value| hashes.iter().filter(|(_, each)| *each == value).count();
    let mut warnings = Vec::new();
    for &(endpoint, value) in hashes.iter().filter(|(_, value)| *value != own.value) {
        let problem = format!("its data differs from {endpoint} at revision {}", own.revision);
        if votes(value) > 1 + votes(own.value) {
            return Err(member.error(format!("{problem}, and most members agree with {endpoint}")));
        }
        warnings.push(member.error(problem));
    }
    Ok(warnings)
}
