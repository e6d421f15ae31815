//! Reads each member's metrics twice.

use std::time::Duration;

use futures_util::future::join_all;

use super::survey::Member;
use crate::client::Client;
use crate::ops::survey::{Evidence, MemberSurvey};

/// Takes the first reading. `members` has the order of `probes`.
pub(super) async fn start(client: &Client, probes: &MemberSurvey, members: &mut [Member]) {
    join_all(members.iter_mut().zip(probes.members()).map(async |(member, listed)| {
        match (probes.first_metrics(client, listed).await, &mut member.state) {
            (Evidence::Found(metrics), _) => member.metrics = Some(metrics.into_reply()),
            (Evidence::Missing(gap), Ok(state)) => state.metrics_error = Some(gap.reason),
            // The reachability check names this member.
            (Evidence::Missing(_), Err(_)) => {}
        }
    }))
    .await;
}

/// Takes the second reading, at least `interval` after the first.
pub(super) async fn finish(
    client: &Client,
    probes: &MemberSurvey,
    members: &mut [Member],
    interval: Duration,
) {
    join_all(members.iter_mut().zip(probes.members()).map(async |(member, listed)| {
        let Some(metrics) = &mut member.metrics else { return };
        metrics.wait_for_age(interval).await;
        match probes.probe(client, listed).await.metrics().await {
            Evidence::Found(next) => metrics.advance(next.into_reply()),
            // Each check of the samples names the members that have none.
            Evidence::Missing(_) => {}
        }
    }))
    .await;
}
