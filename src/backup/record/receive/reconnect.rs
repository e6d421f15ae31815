//! Finds a member that continues the changes received so far, after a lost connection.
//!
//! The search does not read the backup's storage, so it also works while that is down.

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
    // The `Current` endpoints come first. Try them in turn, starting after the previous endpoint,
    // because that member may have failed alone.
    let current_count = vote.count(Standing::Current);
    vote.endpoints[..current_count].sort_by_key(|(endpoint, _)| {
        let has_had_turn = **endpoint <= *previous.endpoint();
        (has_had_turn, endpoint.clone())
    });
    let mut refusal = None;
    let mut failure = vote.failure.take();
    for (endpoint, _) in vote.endpoints.iter().filter(|(_, it)| *it != Standing::Silent) {
        match examine(recorder, cluster, &vote, endpoint, previous.cluster_id(), end).await {
            Ok(Search::Refused(error)) => refusal = refusal.or(Some(error)),
            Ok(found) => return found,
            Err(error) => failure = failure.or(Some(error)),
        }
    }
    if let Some(error) = refusal {
        return Search::Refused(error);
    }
    match failure {
        Some(error) if rejects_user(&error) => Search::Refused(error),
        Some(error) => Search::Unreachable(error),
        None => Search::Unreachable(Error::Member("no member responds".into())),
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
