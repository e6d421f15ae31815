//! Defragments the followers first and the leader last. Stops at the first failure.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::condition::Condition;
use crate::client::{Client, Error};
use crate::pb::etcdserverpb::StatusResponse;

/// A defragmented member has caught up when it lags by at most this many raft entries.
const MAX_LAG: u64 = 100;
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug, thiserror::Error)]
pub(crate) enum DefragError {
    #[error(transparent)]
    Status(#[from] Error),
    #[error("the cluster has no leader")]
    NoLeader,
    #[error("cannot defragment {endpoint}: {source}")]
    Defragment { endpoint: String, took: Duration, source: Error },
    #[error("{endpoint} did not catch up within {} s", CATCH_UP_TIMEOUT.as_secs())]
    Lagging { endpoint: String },
}

/// What happened to one member. Sizes are in bytes.
#[derive(Debug)]
pub(crate) enum Step {
    /// The member was skipped, because learners reject defragmentation.
    Learner,
    /// The member was skipped, because its database does not meet the `Condition`.
    Skipped {
        size: i64,
        in_use: i64,
    },
    Defragmented {
        took: Duration,
        before: i64,
        after: Option<i64>,
    },
}

#[derive(Debug)]
pub(crate) struct RollingDefrag {
    client: Client,
    /// One endpoint per member, in processing order.
    endpoints: Vec<String>,
    position: usize,
    condition: Option<Condition>,
    whole_cluster: bool,
    /// The member that must catch up before the next member is defragmented.
    recovering: Option<String>,
}

impl RollingDefrag {
    /// Decides the order in which to defragment `endpoints`. Fails if any of them is unreachable.
    ///
    /// With `whole_cluster`, the cluster must have a leader, and each member must catch up before
    /// the next member is defragmented.
    pub(crate) async fn plan(
        client: Client,
        endpoints: Vec<String>,
        whole_cluster: bool,
        condition: Option<Condition>,
    ) -> Result<Self, DefragError> {
        let mut members = Vec::new();
        for endpoint in endpoints {
            members.push((client.at(&endpoint).status().await?, endpoint));
        }
        if whole_cluster && members.iter().any(|(status, _)| status.leader == 0) {
            return Err(DefragError::NoLeader);
        }
        let id = |status: &StatusResponse| status.header.unwrap_or_default().member_id;
        members.sort_by_key(|(status, _)| (id(status) == status.leader, id(status)));
        members.dedup_by_key(|(status, _)| id(status));
        let endpoints = members.into_iter().map(|(_, endpoint)| endpoint).collect();
        Ok(Self { client, endpoints, position: 0, condition, whole_cluster, recovering: None })
    }

    /// Processes the next member and returns its endpoint, or `None` when all are done.
    pub(crate) async fn next(&mut self) -> Result<Option<(String, Step)>, DefragError> {
        if let Some(endpoint) = self.recovering.take() {
            self.wait_for_catch_up(endpoint).await?;
        }
        let Some(endpoint) = self.endpoints.get(self.position).cloned() else { return Ok(None) };
        self.position += 1;
        let step = self.defragment(&endpoint).await?;
        if self.whole_cluster && !matches!(step, Step::Learner) {
            self.recovering = Some(endpoint.clone());
        }
        Ok(Some((endpoint, step)))
    }

    async fn defragment(&self, endpoint: &str) -> Result<Step, DefragError> {
        let member = self.client.at(endpoint);
        let status = member.status().await?;
        if status.is_learner {
            return Ok(Step::Learner);
        }
        if self.condition.is_some_and(|condition| !condition.holds(&status)) {
            return Ok(Step::Skipped { size: status.db_size, in_use: status.db_size_in_use });
        }
        let started = Instant::now();
        let result = member.defragment().await;
        let took = started.elapsed();
        if let Err(source) = result {
            return Err(DefragError::Defragment { endpoint: endpoint.to_owned(), took, source });
        }
        let after = member.status().await.ok().map(|status| status.db_size);
        Ok(Step::Defragmented { took, before: status.db_size, after })
    }

    async fn wait_for_catch_up(&self, endpoint: String) -> Result<(), DefragError> {
        let started = Instant::now();
        while started.elapsed() < CATCH_UP_TIMEOUT {
            let mut furthest = 0;
            for other in self.endpoints.iter().filter(|other| **other != endpoint) {
                if let Ok(status) = self.client.at(other).status().await {
                    furthest = status.raft_applied_index.max(furthest);
                }
            }
            // Query this member last, so that new writes do not count as lag.
            if let Ok(status) = self.client.at(&endpoint).status().await
                && status.leader != 0
                && furthest.saturating_sub(status.raft_applied_index) <= MAX_LAG
            {
                return Ok(());
            }
            sleep(POLL_INTERVAL).await;
        }
        Err(DefragError::Lagging { endpoint })
    }
}
