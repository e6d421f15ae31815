//! Notices a learner that has founded a cluster of its own instead of joining.
//!
//! That happens if the settings from `member add` do not reach etcd. Its clients then write to the
//! wrong cluster, so waiting for it does harm.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, sleep};

use crate::client::members::{display_name, select};
use crate::client::reconfigure::RETRY_INTERVAL;
use crate::client::{Client, Endpoint, peer_cluster_id};
use crate::ops::survey::MemberSurvey;
use crate::pb::etcdserverpb::Member;

const PEER_PORT_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug, thiserror::Error)]
#[error("another cluster, {cluster_id:x}, answers at the address of the learner {name}")]
pub(crate) struct StrayLearner {
    name: String,
    cluster_id: u64,
}

/// Waits `until` that time for the learner `wanted` to start. The promotion reports any other fault.
pub(crate) async fn await_learner(
    client: &Client,
    wanted: &str,
    until: Instant,
) -> Result<(), StrayLearner> {
    while let Ok(survey) = MemberSurvey::list(client, &[]).await {
        let members = survey.members();
        // If no member has that name, watch the unnamed ones. A member has no name until it starts.
        let mut learners = match select(members, wanted) {
            Ok(member) => vec![member],
            Err(_) => members.iter().filter(|member| member.name.is_empty()).collect(),
        };
        learners.retain(|member| member.is_learner);
        for learner in &learners {
            if let Some(cluster_id) = find_other_cluster(client, &survey, learner).await {
                return Err(StrayLearner { name: display_name(learner), cluster_id });
            }
        }
        let has_started = learners.iter().all(|learner| !learner.name.is_empty());
        if has_started || Instant::now() + RETRY_INTERVAL >= until {
            break;
        }
        sleep(RETRY_INTERVAL).await;
    }
    Ok(())
}

async fn find_other_cluster(
    client: &Client,
    survey: &MemberSurvey,
    learner: &Member,
) -> Option<u64> {
    let location = survey.locate(client, learner).await;
    if location.status.is_ok() || location.other_cluster.is_some() {
        return location.other_cluster;
    }
    let deadline = Instant::now() + PEER_PORT_TIMEOUT;
    let ids = join_all(learner.peer_ur_ls.iter().map(async |url| {
        let page = client.peer_page(&Endpoint::parse(url, false), "/members", deadline).await?;
        peer_cluster_id(&page)
    }));
    ids.await.into_iter().flatten().find(|id| *id != survey.topology.cluster_id)
}
