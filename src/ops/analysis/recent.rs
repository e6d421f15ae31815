//! Reads the latest changes of a cluster.
//!
//! A watch only moves forward. The search therefore replays a short window of revisions, and then
//! longer and older ones, until it has enough changes.

use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};

use super::AnalysisError;
use super::load::BATCH_REVISIONS;
use super::replay::{Replay, detached_event, key_of, revision_of};
use crate::keys::analysis::{KeyScope, Recent};
use crate::pb::errors;
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

/// The shortest window if only some keys are selected. etcd delays each watch by up to 100 ms.
const MIN_WINDOW: i64 = 256;
const WINDOW_GROWTH: i64 = 8;
/// Each version of a key takes a request, so a watch is faster for more versions than this.
const MAX_VERSIONS: usize = 256;
/// The number of watches that may find the order within the transactions of one window.
const MAX_EXTRA_WATCHES: usize = 2;

/// Returns the compact revision if it cuts the list short, and the changes, oldest first.
pub(super) async fn recent_changes(
    replay: &Replay<'_>,
    recent: Recent,
) -> Result<(i64, Vec<Event>), AnalysisError> {
    let mut events = match replay.selector.scopes() {
        [KeyScope::Key(key)] => latest_versions(replay, key, recent).await?,
        _ => Vec::new(),
    };
    // Every revision has a change, so the first window is enough for the whole store.
    let shortest = if replay.selector.is_all() { 1 } else { MIN_WINDOW };
    let shortest = i64::try_from(recent.limit).unwrap_or(i64::MAX).max(shortest);
    let mut last = events.first().map_or(replay.revision, |oldest| revision_of(oldest) - 1);
    let mut compacted = 0;
    while last > recent.after && events.len() < recent.limit && compacted == 0 {
        // The cost of a window is its distance from the current revision, whatever its length.
        let distance = (replay.revision - last).saturating_mul(WINDOW_GROWTH).max(shortest);
        let after = (replay.revision - distance).max(recent.after);
        let (cut, mut older) =
            read_window(replay, after, last, recent.limit - events.len()).await?;
        older.append(&mut events);
        events = older;
        compacted = cut.min(last);
        last = after;
    }
    Ok((if events.len() < recent.limit { compacted } else { 0 }, events))
}

/// Returns the latest puts of a key since its creation, oldest first. Reading them by revision
/// spares etcd the search of its history.
async fn latest_versions(
    replay: &Replay<'_>,
    key: &[u8],
    recent: Recent,
) -> Result<Vec<Event>, AnalysisError> {
    let read = |revision| replay.client.range(RangeRequest { revision, ..RangeRequest::new(key) });
    let mut events = Vec::new();
    let mut version = read(replay.revision).await?.kvs.pop();
    while let Some(pair) = version.filter(|pair| pair.mod_revision > recent.after)
        && events.len() < recent.limit.min(MAX_VERSIONS)
    {
        // A put counts only if it is after the compact revision, which this read also proves.
        version = match read(pair.mod_revision - 1).await {
            Err(error) if error.is(errors::COMPACTED) => break,
            reply => reply?.kvs.pop(),
        };
        events.push(detached_event(EventType::Put, &pair));
    }
    events.reverse();
    Ok(events)
}

/// Returns the compact revision if it is above `after` or else 0, and the last `limit` changes of
/// the revisions `after + 1..=last`.
async fn read_window(
    replay: &Replay<'_>,
    after: i64,
    last: i64,
    limit: usize,
) -> Result<(i64, Vec<Event>), AnalysisError> {
    let mut newest = Newest { limit, ..Newest::default() };
    let mut keep = |kind, pair: KeyValue| {
        if pair.mod_revision > after {
            newest.add(detached_event(kind, &pair));
        }
    };
    // Start one revision early. etcd accepts a watch from the compact revision itself, although it
    // may have dropped the deletions of that revision.
    let began = replay.run(after - 1, last, &mut keep).await?;
    // Keep only the revisions after `began`. An earlier range can have older ones, because a
    // compaction can run between the watches of two ranges.
    let mut revisions = newest.revisions.split_off(&(began + 1));
    order_transactions(replay, &mut revisions).await?;
    let mut events = Vec::from_iter(revisions.into_values().flatten());
    events.drain(..events.len().saturating_sub(limit));
    Ok((if began > after { began } else { 0 }, events))
}

/// Keeps the fewest whole revisions that have the newest `limit` events.
#[derive(Default)]
struct Newest {
    limit: usize,
    revisions: BTreeMap<i64, Vec<Event>>,
    events: usize,
}

impl Newest {
    fn add(&mut self, event: Event) {
        self.revisions.entry(revision_of(&event)).or_default().push(event);
        self.events += 1;
        while let Some(oldest) = self.revisions.first_entry()
            && self.events - oldest.get().len() >= self.limit
        {
            self.events -= oldest.remove().len();
        }
    }
}

/// Orders the events of each transaction that changed several ranges.
///
/// Only one watch of all ranges shows that order, so it replays the revisions in question. Without
/// the permission for that watch, the events stay grouped by range.
async fn order_transactions(
    replay: &Replay<'_>,
    revisions: &mut BTreeMap<i64, Vec<Event>>,
) -> Result<(), AnalysisError> {
    let range_of = |event: &Event| replay.selector.scope_of(key_of(event)).map(KeyScope::start);
    let mut mixed = Vec::new();
    for (revision, events) in revisions.iter_mut() {
        if replay.has_several_watches()
            && events.iter().any(|it| range_of(it) != range_of(&events[0]))
        {
            events.sort_by_key(range_of);
            mixed.push(*revision);
        }
    }
    if mixed.is_empty() {
        return Ok(());
    }
    let Some(enclosing) = replay.enclosing().await? else { return Ok(()) };
    // Use a watch for each batch only if there are few. That skips the other keys in between, but
    // each watch costs etcd a pass over its history.
    let mut spans = batches(&mixed);
    if spans.len() > MAX_EXTRA_WATCHES {
        spans = vec![&mixed];
    }
    let positions = RefCell::new(HashMap::new());
    let record = |_, pair: KeyValue| {
        if mixed.binary_search(&pair.mod_revision).is_ok() {
            let mut positions = positions.borrow_mut();
            let position = positions.len();
            positions.insert((pair.mod_revision, pair.key.to_vec()), position);
        }
    };
    for span in spans {
        replay.run_on(enclosing.clone(), span[0] - 1, span[span.len() - 1], &record).await?;
    }
    let positions = positions.into_inner();
    for (revision, events) in revisions {
        events.sort_by_cached_key(|event| positions.get(&(*revision, key_of(event).to_vec())));
    }
    Ok(())
}

/// Splits sorted revisions into groups that each fit in one batch of a watch.
fn batches(mut revisions: &[i64]) -> Vec<&[i64]> {
    let mut batches = Vec::new();
    while let Some(first) = revisions.first() {
        let length = revisions.partition_point(|revision| revision - first < BATCH_REVISIONS);
        batches.push(&revisions[..length]);
        revisions = &revisions[length..];
    }
    batches
}
