//! Reads the history that a cluster retains, by watching from its oldest revision.

use std::collections::{BTreeMap, HashSet};
use std::time::Duration;

use bytes::Bytes;
use tokio::time::Instant;

use super::AnalysisError;
use super::scan::{Scan, range_of, readable_scopes};
use crate::analysis::{NO_PROGRESS, Scope, Selector};
use crate::client::{Client, WatchError};
use crate::pb::etcdserverpb::watch_create_request::FilterType;
use crate::pb::etcdserverpb::{RangeRequest, WatchCreateRequest};
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};
use crate::release::patches::ORDERED_PROGRESS;
use crate::schema::Version;

/// How often the server is asked whether the watch has caught up.
pub(super) const PROGRESS_INTERVAL: Duration = Duration::from_millis(40);
/// A watch that is silent for this long is assumed to have caught up, because etcd sends a batch of
/// past events every 100 ms to a watch that is behind.
pub(super) const QUIET_PERIOD: Duration = Duration::from_secs(1);

/// Returns the compact revision, and the events up to `revision`, sorted by key and then revision.
///
/// If a key existed at the compact revision, its first event is a put of the value it had then.
pub(super) async fn changes(
    client: &Client,
    selector: &Selector,
    revision: i64,
) -> Result<(i64, Vec<Event>), AnalysisError> {
    let mut events = Vec::new();
    let compacted =
        replay_selected(client, selector, revision, &mut |kind, pair| events.push((kind, pair)))
            .await?;
    if compacted > 0 {
        // The scan below supplies the state at `compacted`, so drop the events up to that revision.
        // Such events exist if a compaction ran after one scope was replayed and before the next.
        events.retain(|(_, pair)| pair.mod_revision > compacted);
        let options = RangeRequest { revision: compacted.min(revision), ..RangeRequest::default() };
        let mut scan = Scan::begin(client, selector, &options, NO_PROGRESS).await?;
        while let Some(page) = scan.next_page().await? {
            let selected = page.into_iter().filter(|pair| selector.contains(&pair.key));
            events.extend(selected.map(|pair| (EventType::Put, pair)));
        }
    }
    events.sort_by(|(_, a), (_, b)| (&a.key, a.mod_revision).cmp(&(&b.key, b.mod_revision)));
    let event =
        |(kind, pair): (EventType, _)| Event { r#type: kind.into(), kv: Some(pair), prev_kv: None };
    Ok((compacted, events.into_iter().map(event).collect()))
}

/// Returns the keys whose last event up to `revision` is a deletion, in key order. Each key comes
/// with the revision of that deletion.
pub(super) async fn deletions(
    client: &Client,
    selector: &Selector,
    revision: i64,
) -> Result<Vec<(Bytes, i64)>, AnalysisError> {
    let mut deleted = BTreeMap::new();
    let mut record = |kind, pair: KeyValue| {
        match kind {
            // Copy the key, so that the response's buffer can be freed.
            EventType::Delete => {
                deleted.insert(Bytes::copy_from_slice(&pair.key), pair.mod_revision)
            }
            EventType::Put => deleted.remove(&pair.key),
        };
    };
    replay_selected(client, selector, revision, &mut record).await?;
    Ok(deleted.into_iter().collect())
}

/// Returns the selected keys with an uncompacted deletion in the revisions `after + 1..=last`.
pub(crate) async fn deleted_between(
    client: &Client,
    selector: &Selector,
    after: i64,
    last: i64,
) -> Result<HashSet<Bytes>, AnalysisError> {
    let mut deleted = HashSet::new();
    let record = |key: &[u8], _| {
        deleted.insert(Bytes::copy_from_slice(key));
    };
    visit_deletions(client, selector, after, last, record).await?;
    Ok(deleted)
}

/// Like [`deleted_between`], but visits each deletion with its revision. Those of a key are in order.
pub(crate) async fn visit_deletions(
    client: &Client,
    selector: &Selector,
    after: i64,
    last: i64,
    mut visit: impl FnMut(&[u8], i64),
) -> Result<(), AnalysisError> {
    for scope in readable_scopes(client, selector).await? {
        let record = |kind, pair: KeyValue| {
            if kind == EventType::Delete && selector.contains(&pair.key) {
                visit(&pair.key, pair.mod_revision);
            }
        };
        replay(client, &scope, after, End::Revision(last), Some(FilterType::Noput), record).await?;
    }
    Ok(())
}

/// Visits the retained events of the selected keys up to `revision`. Returns the compact revision.
async fn replay_selected(
    client: &Client,
    selector: &Selector,
    revision: i64,
    visit: &mut dyn FnMut(EventType, KeyValue),
) -> Result<i64, AnalysisError> {
    let mut compacted = 0;
    // A progress notification goes to all watches of a stream. It proves that a watch has caught up
    // only if that watch is alone on its stream, so run one watch at a time.
    for scope in readable_scopes(client, selector).await? {
        let newest = match scope {
            Scope::Key(_) => {
                client.range(RangeRequest { revision, ..range_of(&scope) }).await?.kvs.pop()
            }
            Scope::Prefix(_) | Scope::Range(..) => None,
        };
        let end = newest.map_or(End::Revision(revision), |pair| End::Event(pair.mod_revision));
        let selected = |kind, pair: KeyValue| {
            if selector.contains(&pair.key) {
                visit(kind, pair);
            }
        };
        compacted = replay(client, &scope, 0, end, None, selected).await?.max(compacted);
    }
    Ok(compacted)
}

/// The last revision to replay, and how to detect that the watch has reached it.
#[derive(Debug, Clone, Copy)]
pub(super) enum End {
    /// The watched keys are known to have an event at this revision.
    Event(i64),
    /// The watched keys may have no event at this revision, so the replay also ends at a progress
    /// notification or a later event.
    Revision(i64),
    /// Like `Revision`, for a server whose progress notifications can overtake events. A
    /// notification is requested only after `QUIET_PERIOD` without a response.
    Quiet(i64),
}

pub(super) fn watch_of(scope: &Scope, start_revision: i64) -> WatchCreateRequest {
    let RangeRequest { key, range_end, .. } = range_of(scope);
    WatchCreateRequest { key, range_end, start_revision, ..WatchCreateRequest::default() }
}

/// Visits the events after the later of `after` and the compact revision, in order. Returns that
/// later revision. The events that `filter` names may be omitted.
pub(super) async fn replay(
    client: &Client,
    scope: &Scope,
    after: i64,
    mut end: End,
    filter: Option<FilterType>,
    mut visit: impl FnMut(EventType, KeyValue),
) -> Result<i64, AnalysisError> {
    let everything = Scope::Prefix(Vec::new());
    // If progress notifications are unreliable, try to watch all keys instead of only `scope`.
    // Every revision above 1 has an event on some key, so such a watch is sure to get an event at
    // `last`, and needs no notification.
    let mut widened = match end {
        End::Revision(last @ 2..) if notifies_early(client).await => {
            end = End::Quiet(last);
            Some(End::Event(last))
        }
        _ => None,
    };
    let mut compact_revision = after;
    loop {
        let mut request = watch_of(widened.map_or(scope, |_| &everything), compact_revision + 1);
        // Filter only for `End::Revision`. The other variants rely on seeing all events.
        if matches!(widened.unwrap_or(end), End::Revision(_)) {
            request.filters.extend(filter.map(i32::from));
        }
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
            // The watch of all keys was canceled, perhaps for lack of permission. Watch only
            // `scope`.
            Err(AnalysisError::Watch(WatchError::Canceled { .. }))
                if !started && widened.is_some() =>
            {
                widened = None;
            }
            result => return result.map(|()| compact_revision),
        }
    }
}

/// Returns whether the server's progress notifications are unreliable. In old releases, they can
/// overtake earlier events or fail to arrive.
pub(super) async fn notifies_early(client: &Client) -> bool {
    let version = client.status().await.ok().and_then(|status| Version::parse(&status.version));
    version.is_some_and(|it| ORDERED_PROGRESS.after(&it).is_some())
}

async fn watch_until(
    client: &Client,
    request: WatchCreateRequest,
    end: End,
    mut visit: impl FnMut(EventType, KeyValue),
) -> Result<(), AnalysisError> {
    let (End::Event(last) | End::Revision(last) | End::Quiet(last)) = end;
    if request.start_revision > last {
        return Ok(());
    }
    let needs_notification = !matches!(end, End::Event(_));
    let silence = if matches!(end, End::Quiet(_)) { QUIET_PERIOD } else { Duration::ZERO };
    let mut watcher = client.watch(request).await?;
    let mut ticks = tokio::time::interval(PROGRESS_INTERVAL);
    let mut deadline = client.limit();
    let mut last_response = Instant::now();
    loop {
        let response = tokio::select! {
            biased;
            response = watcher.next() => response?.ok_or(AnalysisError::WatchClosed)?,
            _ = ticks.tick() => {
                if deadline.is_some_and(|deadline| deadline <= Instant::now()) {
                    return Err(AnalysisError::WatchTimeout);
                }
                if needs_notification && last_response.elapsed() >= silence {
                    watcher.request_progress();
                }
                continue;
            }
        };
        last_response = Instant::now();
        let is_notification = needs_notification && response.events.is_empty() && !response.created;
        let mut reached =
            if is_notification { response.header.unwrap_or_default().revision } else { 0 };
        for event in response.events {
            let kind = event.r#type();
            let pair = event.kv.unwrap_or_default();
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
