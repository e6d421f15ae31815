//! Finds a member that can continue the spool, without asking the storage.

use crate::backup::Error;
use crate::backup::format::State;
use crate::backup::record::compare::Evidence;
use crate::backup::record::index_lead::was_restored;
use crate::backup::record::peers::is_outvoted;
use crate::backup::record::recorder::BackupRecorder;
use crate::backup::record::source::{Cluster, MemberConnection, Standing, Vote, rejects_user};

pub(super) enum Search<M> {
    Found(M, Evidence),
    /// A member responds, but only a survey can decide what to do with it.
    Refused(Error),
    Unreachable(Error),
}

/// Tries each endpoint once. `previous` has sent the revisions up to `end`.
pub(super) async fn search<C: Cluster>(
    recorder: &BackupRecorder,
    cluster: &C,
    previous: &C::Member,
    end: &State,
) -> Search<C::Member> {
    let mut vote = cluster.vote().await;
    // Members take turns, because one can fail alone.
    let current = vote.count(Standing::Current);
    vote.endpoints[..current].sort_by_key(|(it, _)| (**it <= *previous.endpoint(), it.clone()));
    let mut refusal = None;
    let mut failure = vote.failure.take();
    for (endpoint, _) in vote.endpoints.iter().filter(|(_, it)| *it != Standing::Silent) {
        match examine(recorder, cluster, &vote, endpoint, previous.cluster_id(), end).await {
            Ok(Search::Refused(error)) => refusal = refusal.or(Some(error)),
            Ok(found) => return found,
            Err(error) => failure = failure.or(Some(error)),
        }
    }
    match refusal.or_else(|| failure.take_if(|error| rejects_user(error))) {
        Some(error) => Search::Refused(error),
        None => Search::Unreachable(failure.unwrap_or(Error::Member("no member responds".into()))),
    }
}

async fn examine<C: Cluster>(
    recorder: &BackupRecorder,
    cluster: &C,
    vote: &Vote,
    endpoint: &str,
    cluster_id: u64,
    end: &State,
) -> Result<Search<C::Member>, Error> {
    let member = cluster.connect(endpoint).await?;
    if member.cluster_id() != cluster_id || member.revision().await? < end.revision {
        return Ok(Search::Refused(member.error("it does not continue the backup")));
    }
    if is_outvoted(cluster, vote, &member).await {
        return Ok(Search::Refused(member.error("most endpoints belong to another cluster")));
    }
    let evidence = if recorder.may_hash(member.status().await?) {
        Evidence::collect(&member, end).await?
    } else if was_restored(&member, end).await? {
        return Ok(Search::Refused(member.error("it does not continue the backup")));
    } else {
        Evidence::unhashed(&member, end).await?
    };
    Ok(match evidence {
        Some(evidence) => Search::Found(member, evidence),
        None => Search::Refused(member.error(Error::Compacted(end.revision + 1))),
    })
}
