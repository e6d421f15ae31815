//! Reads each member's metrics for the second time.

use std::time::Duration;

use futures_util::future::join_all;

use super::survey::SurveyedMember;
use crate::client::Client;
use crate::ops::survey::{MemberEvidence, MemberSurvey};

/// Takes the second reading, at least `interval` after the first. `members` has the order of
/// `probes`.
pub(super) async fn finish(
    client: &Client,
    probes: &MemberSurvey,
    members: &mut [SurveyedMember],
    interval: Duration,
) {
    join_all(members.iter_mut().zip(probes.members()).map(async |(member, listed)| {
        let Some(metrics) = &mut member.metrics else { return };
        metrics.wait_for_age(interval).await;
        match probes.probe(client, listed).await.metrics().await {
            MemberEvidence::Found(next) => metrics.advance(next.into_reply()),
            // Each check of the samples names the members that have none.
            MemberEvidence::Missing(_) => {}
        }
    }))
    .await;
}
