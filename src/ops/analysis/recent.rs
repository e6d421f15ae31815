//! Reads the latest changes of a cluster.
//!
//! A watch only moves forward. The search therefore replays a short window of revisions, and then
//! longer and older ones, until it has enough changes.

use std::collections::VecDeque;

use bytes::Bytes;

use super::AnalysisError;
use super::history::{End, replay};
use super::scan::{readable_scopes, scopes_to_watch};
use crate::analysis::{Recent, Scope, Selector};
use crate::client::Client;
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

/// The shortest window if only some keys are selected. etcd delays each watch by up to 100 ms.
const MIN_WINDOW: i64 = 256;
const WINDOW_GROWTH: i64 = 8;

/// Returns the compact revision if it cuts the list short, and the changes up to `revision`.
pub(super) async fn recent_changes(
    client: &Client,
    selector: &Selector,
    recent: Recent,
    revision: i64,
) -> Result<(i64, Vec<Event>), AnalysisError> {
    let scopes = scopes_to_watch(client, &readable_scopes(client, selector).await?).await?;
    // Every revision has a change, so the first window is enough for the whole store.
    let shortest = if selector.is_all() { 1 } else { MIN_WINDOW };
    let mut length = i64::try_from(recent.limit).unwrap_or(i64::MAX).max(shortest);
    let mut events = Vec::new();
    let mut last = revision;
    let mut compacted = 0;
    let mut stream = 0;
    while last > recent.after && events.len() < recent.limit && compacted == 0 {
        let after = (last - length).max(recent.after);
        let window = Window { after, last, limit: recent.limit - events.len() };
        let mut older = Vec::new();
        for scope in &scopes {
            // On a shared stream, a late progress notification could end the next watch early.
            stream += 1;
            let (cut, found) = window.read(&client.watch_stream(stream), scope, selector).await?;
            compacted = compacted.max(cut);
            older.extend(found);
        }
        // A compaction can run between the watches of two scopes.
        older.retain(|event| revision_of(event) > compacted);
        older.sort_by_key(revision_of);
        older.drain(..older.len().saturating_sub(window.limit));
        older.append(&mut events);
        events = older;
        compacted = compacted.min(last);
        (last, length) = (after, length.saturating_mul(WINDOW_GROWTH));
    }
    Ok((if events.len() < recent.limit { compacted } else { 0 }, events))
}

pub(super) fn revision_of(event: &Event) -> i64 {
    event.kv.as_ref().map_or(0, |pair| pair.mod_revision)
}

/// The last `limit` changes of the revisions `after + 1..=last`.
struct Window {
    after: i64,
    last: i64,
    limit: usize,
}

impl Window {
    /// Also returns the compact revision if it is above `after`, and otherwise 0.
    async fn read(
        &self,
        client: &Client,
        scope: &Scope,
        selector: &Selector,
    ) -> Result<(i64, VecDeque<Event>), AnalysisError> {
        let mut events = VecDeque::new();
        let keep = |kind: EventType, pair: KeyValue| {
            if pair.mod_revision <= self.after || !selector.contains(&pair.key) {
                return;
            }
            if events.len() == self.limit {
                events.pop_front();
            }
            // Copy the bytes, so that the response's buffer can be freed.
            let [key, value] = [&pair.key, &pair.value].map(|it| Bytes::copy_from_slice(it));
            let kv = Some(KeyValue { key, value, ..pair });
            events.push_back(Event { r#type: kind.into(), kv, prev_kv: None });
        };
        // Start one revision early. etcd accepts a watch from the compact revision itself, although
        // it may have dropped the deletions of that revision.
        let began =
            replay(client, scope, self.after - 1, End::Revision(self.last), None, keep).await?;
        Ok((if began > self.after { began } else { 0 }, events))
    }
}
