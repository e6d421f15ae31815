//! Measures the live keys and the writes of a cluster.

use super::AnalysisError;
use super::history::watch_of;
use super::scan::Scan;
use crate::analysis::{
    Churn, ChurnCounter, LargeKey, OnProgress, Query, Ranking, UsageCounter, UsageSummary,
};
use crate::client::Client;
use crate::pb::etcdserverpb::StatusResponse;
use crate::pb::mvccpb::event::EventType;

#[derive(Debug)]
pub(crate) struct LiveTop {
    pub(crate) revision: i64,
    /// `None` if the member does not give its status, for example to a user without permission.
    pub(crate) status: Option<StatusResponse>,
    /// Has no history, which range requests cannot see.
    pub(crate) usage: UsageSummary,
    /// The keys with the highest versions.
    pub(crate) most_rewritten: Vec<LargeKey>,
}

pub(crate) async fn top(
    client: &Client,
    query: &Query,
    progress: OnProgress<'_>,
) -> Result<LiveTop, AnalysisError> {
    let mut scan = Scan::begin(client, &query.scope, 0, progress).await?;
    let (mut counter, mut rewritten) = (UsageCounter::new(query), Ranking::new(query.limit));
    while let Some(page) = scan.next_page().await? {
        for pair in page {
            let (live_bytes, version) = ((pair.key.len() + pair.value.len()) as u64, pair.version);
            counter.add_live(&pair.key, live_bytes, version);
            if version > 1 {
                let key = || LargeKey { key: pair.key.to_vec(), live_bytes, version };
                rewritten.offer(version.unsigned_abs(), key);
            }
        }
    }
    Ok(LiveTop {
        revision: scan.revision,
        status: client.status().await.ok(),
        usage: counter.finish(),
        most_rewritten: rewritten.finish().collect(),
    })
}

/// Counts writes until `stop` completes. `stop` is first polled once the watch is established.
pub(crate) async fn watch_writes<T>(
    client: &Client,
    query: &Query,
    stop: impl Future<Output = T>,
) -> Result<(Churn, T), AnalysisError> {
    let mut watcher = client.watch(watch_of(&query.scope, 0)).await?;
    let mut counter = ChurnCounter::new(query);
    tokio::pin!(stop);
    loop {
        let response = tokio::select! {
            biased;
            stopped = &mut stop => return Ok((counter.finish(), stopped)),
            response = watcher.next() => response?.ok_or(AnalysisError::WatchClosed)?,
        };
        for event in &response.events {
            match (event.r#type(), &event.kv) {
                (EventType::Put, Some(pair)) => counter.put(&pair.key, &pair.value),
                (EventType::Delete, Some(pair)) => counter.delete(&pair.key),
                (_, None) => {}
            }
        }
    }
}
