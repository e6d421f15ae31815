//! Reads the history that a cluster retains, by watching from its oldest revision.

use std::collections::{BTreeMap, HashMap};

use bytes::Bytes;

use super::load::Load;
use super::replay::{Replay, detached_event, key_of, revision_of};
use super::scan::Scan;
use super::{AnalysisError, LongReplay};
use crate::client::Client;
use crate::keys::analysis::{KeySelector, NO_PROGRESS};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

/// Returns the compact revision, and all events, sorted by key and then revision.
///
/// If a key existed at the compact revision, its first event is a put of the value it had then.
pub(super) async fn changes(replay: &Replay<'_>) -> Result<(i64, Vec<Event>), AnalysisError> {
    let Replay { client, selector, revision, .. } = *replay;
    let mut events = Vec::new();
    let mut keep = |kind, pair: KeyValue| events.push(detached_event(kind, &pair));
    let compacted = replay.run(0, revision, &mut keep).await?;
    if compacted > 0 {
        // The scan below supplies the state at `compacted`, so drop the events up to that revision.
        // Such events exist if a compaction ran after one range was replayed and before another.
        events.retain(|event| revision_of(event) > compacted);
        let options = RangeRequest { revision: compacted.min(revision), ..RangeRequest::default() };
        let mut scan = Scan::begin(client, selector, &options, NO_PROGRESS).await?;
        while let Some(page) = scan.next_page().await? {
            let selected = page.iter().filter(|pair| selector.contains(&pair.key));
            events.extend(selected.map(|pair| detached_event(EventType::Put, pair)));
        }
    }
    events.sort_by(|a, b| (key_of(a), revision_of(a)).cmp(&(key_of(b), revision_of(b))));
    Ok((compacted, events))
}

/// Returns the keys whose last event is a deletion, in key order. Each key comes with the revision
/// of that deletion.
pub(super) async fn deletions(replay: &Replay<'_>) -> Result<Vec<(Bytes, i64)>, AnalysisError> {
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
    replay.run(0, replay.revision, &mut record).await?;
    Ok(deleted.into_iter().collect())
}

/// Returns the selected keys with an uncompacted deletion in the revisions `after + 1..=current`,
/// each with the revision of its first such deletion.
pub(crate) async fn deleted_between(
    client: &Client,
    selector: &KeySelector,
    after: i64,
    current: i64,
    long_replay: LongReplay,
) -> Result<HashMap<Bytes, i64>, AnalysisError> {
    let mut deleted = HashMap::new();
    let record = |key: &[u8], revision| {
        deleted.entry(Bytes::copy_from_slice(key)).or_insert(revision);
    };
    visit_deletions(client, selector, after, current, long_replay, record).await?;
    Ok(deleted)
}

/// Like [`deleted_between`], but visits each deletion with its revision. Those of a key are in order.
pub(crate) async fn visit_deletions(
    client: &Client,
    selector: &KeySelector,
    after: i64,
    current: i64,
    long_replay: LongReplay,
    mut visit: impl FnMut(&[u8], i64),
) -> Result<(), AnalysisError> {
    let replay = Replay::new(client, selector, current, Load::new(current, long_replay)).await?;
    let mut record = |kind, pair: KeyValue| {
        if kind == EventType::Delete {
            visit(&pair.key, pair.mod_revision);
        }
    };
    replay.for_deletions().run(after, current, &mut record).await?;
    Ok(())
}

/// Like [`visit_deletions`], but also visits the puts.
pub(crate) async fn visit_changes(
    client: &Client,
    selector: &KeySelector,
    after: i64,
    current: i64,
    long_replay: LongReplay,
    mut visit: impl FnMut(&[u8], EventType, i64),
) -> Result<(), AnalysisError> {
    let replay = Replay::new(client, selector, current, Load::new(current, long_replay)).await?;
    let mut record = |kind, pair: KeyValue| visit(&pair.key, kind, pair.mod_revision);
    replay.run(after, current, &mut record).await?;
    Ok(())
}
