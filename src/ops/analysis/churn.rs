//! Counts the writes that a cluster applies.

use std::cell::RefCell;

use futures_util::future::try_join_all;

use super::AnalysisError;
use super::replay::watch_of;
use super::scan::readable_scopes;
use crate::client::{Client, Watcher};
use crate::keys::analysis::{Churn, ChurnCounter, UsageQuery};
use crate::pb::mvccpb::event::EventType;

/// Counts writes until `stop` completes. `stop` is first polled once the watches are established.
pub(crate) async fn watch_writes<T>(
    client: &Client,
    query: &UsageQuery,
    stop: impl Future<Output = T>,
) -> Result<(Churn, T), AnalysisError> {
    let counter = RefCell::new(ChurnCounter::new(query));
    let mut watchers = Vec::new();
    for scope in readable_scopes(client, &query.selector).await? {
        watchers.push(client.watch(watch_of(&scope, 0)).await?);
    }
    let counting = watchers.into_iter().map(|watcher| count(watcher, &counter));
    let stopped = tokio::select! {
        biased;
        stopped = stop => stopped,
        Err(error) = try_join_all(counting) => return Err(error),
    };
    Ok((counter.into_inner().finish(), stopped))
}

async fn count(
    mut watcher: Watcher,
    counter: &RefCell<ChurnCounter<'_>>,
) -> Result<(), AnalysisError> {
    while let Some(response) = watcher.next().await? {
        for event in &response.events {
            match (event.r#type(), &event.kv) {
                (EventType::Put, Some(pair)) => counter.borrow_mut().put(&pair.key, &pair.value),
                (EventType::Delete, Some(pair)) => counter.borrow_mut().delete(&pair.key),
                (_, None) => {}
            }
        }
    }
    Err(AnalysisError::WatchClosed)
}
