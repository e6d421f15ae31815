//! Reads the history that a cluster retains, by watching from its oldest revision.

use std::time::Duration;

use tokio::time::Instant;

use super::AnalysisError;
use super::scan::range_of;
use crate::analysis::Scope;
use crate::client::{Client, WatchError};
use crate::pb::etcdserverpb::{RangeRequest, WatchCreateRequest};
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};
use crate::schema::Version;

/// How often the server is asked whether the watch has caught up.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug)]
pub(crate) struct KeyHistory {
    /// 0 if the cluster was never compacted.
    pub(crate) compact_revision: i64,
    /// Oldest first. Starts with the key's value at the compaction, if it had one.
    pub(crate) events: Vec<Event>,
}

pub(crate) async fn key_history(client: &Client, key: &[u8]) -> Result<KeyHistory, AnalysisError> {
    let scope = Scope::Key(key.to_vec());
    let now = client.range(range_of(&scope)).await?;
    let end = match now.kvs.first() {
        Some(pair) => End::Event(pair.mod_revision),
        None => End::Revision(now.header.unwrap_or_default().revision),
    };
    let event =
        |kind: EventType, pair| Event { r#type: kind.into(), kv: Some(pair), prev_kv: None };
    let mut events = Vec::new();
    let compact_revision =
        replay(client, &scope, end, |kind, pair| events.push(event(kind, pair))).await?;
    if compact_revision > 0 {
        let base = RangeRequest { revision: compact_revision, ..range_of(&scope) };
        if let Some(pair) = client.range(base).await?.kvs.pop() {
            events.insert(0, event(EventType::Put, pair));
        }
    }
    Ok(KeyHistory { compact_revision, events })
}

/// The last revision to replay.
#[derive(Debug, Clone, Copy)]
pub(super) enum End {
    /// The watched keys are known to have an event at this revision.
    Event(i64),
    /// Only a progress notification or a later event shows that this revision has passed.
    Revision(i64),
}

pub(super) fn watch_of(scope: &Scope, start_revision: i64) -> WatchCreateRequest {
    let RangeRequest { key, range_end, .. } = range_of(scope);
    WatchCreateRequest { key, range_end, start_revision, ..WatchCreateRequest::default() }
}

/// Visits the events after the last compaction, in order. Returns the compact revision.
pub(super) async fn replay(
    client: &Client,
    scope: &Scope,
    end: End,
    mut visit: impl FnMut(EventType, KeyValue),
) -> Result<i64, AnalysisError> {
    let everything = Scope::Prefix(Vec::new());
    // Every revision above 1 has an event, so a watch of all keys needs no notification.
    let mut widened = match end {
        End::Revision(last @ 2..) if notifies_early(client).await => Some(End::Event(last)),
        _ => None,
    };
    let mut compact_revision = 0;
    loop {
        let request = watch_of(widened.map_or(scope, |_| &everything), compact_revision + 1);
        let mut started = false;
        let watched = watch_until(client, request, widened.unwrap_or(end), |kind, pair| {
            if scope.contains(&pair.key) {
                started = true;
                visit(kind, pair);
            }
        });
        match watched.await {
            Err(AnalysisError::Watch(WatchError::Compacted { compacted, .. }))
                if !started && compacted > compact_revision =>
            {
                compact_revision = compacted;
            }
            // The user may not be allowed to watch all keys.
            Err(AnalysisError::Watch(WatchError::Canceled { .. }))
                if !started && widened.is_some() =>
            {
                widened = None;
            }
            result => return result.map(|()| compact_revision),
        }
    }
}

/// Returns whether the server can send a progress notification ahead of earlier events.
async fn notifies_early(client: &Client) -> bool {
    let version = client.status().await.ok().and_then(|status| Version::parse(&status.version));
    version.is_some_and(|v| matches!((v.major, v.minor, v.patch), (3, 4, ..31) | (3, 5, ..13)))
}

async fn watch_until(
    client: &Client,
    request: WatchCreateRequest,
    end: End,
    mut visit: impl FnMut(EventType, KeyValue),
) -> Result<(), AnalysisError> {
    let (End::Event(last) | End::Revision(last)) = end;
    if request.start_revision > last {
        return Ok(());
    }
    let needs_notification = matches!(end, End::Revision(_));
    let mut watcher = client.watch(request).await?;
    let mut ticks = tokio::time::interval(PROGRESS_INTERVAL);
    let mut deadline = client.limit();
    loop {
        let response = tokio::select! {
            biased;
            response = watcher.next() => response?.ok_or(AnalysisError::WatchClosed)?,
            _ = ticks.tick() => {
                if deadline.is_some_and(|deadline| deadline <= Instant::now()) {
                    return Err(AnalysisError::WatchTimeout);
                }
                if needs_notification {
                    watcher.request_progress();
                }
                continue;
            }
        };
        let is_notification = needs_notification && response.events.is_empty() && !response.created;
        let mut reached =
            if is_notification { response.header.unwrap_or_default().revision } else { 0 };
        for event in response.events {
            let (kind, pair) = (event.r#type(), event.kv.unwrap_or_default());
            (reached, deadline) = (pair.mod_revision, client.limit());
            if reached <= last {
                visit(kind, pair);
            }
        }
        if reached >= last {
            return Ok(());
        }
    }
}
