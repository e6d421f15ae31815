//! Replays the past events of a selection, with one watch for each of its ranges. The watch of a
//! busy range gets helpers, which [`WatchGroup`] hides.
//!
//! A watch has no last revision, so the difficulty is to know when all events have arrived. A watch
//! of a key that exists ends at the key's mod revision. Any other ends at a later event or at a
//! progress notification.
//!
//! The notifications of old releases are unreliable, and a gRPC proxy sends none on request. There,
//! one watch of all keys replaces the others if the user may read them. Every revision above 1 has
//! an event on some key, so that watch needs no notification.
//!
//! For any other user of an old release, silence proves nothing. A batch that is not full has all
//! events up to the revision in its header. Without such a batch, the watch waits out two of the
//! passes in which etcd serves its unsynced watches. The events of the first precede the second.
//! A pass covers 512 watches, so this second proof assumes that no more are behind at once.

use std::cell::RefCell;
use std::mem;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{OptionFuture, try_join_all};
use tokio::time::Instant;

use super::AnalysisError;
use super::load::{BATCH_REVISIONS, Load};
use super::lookahead::HelperUsage;
use super::scan::{enclosing, may_read, probe, range_of, readable_scopes};
use super::watch_group::{Received, WatchGroup};
use crate::base::release::patches::ORDERED_PROGRESS;
use crate::client::{Client, Pipeline, WatchError};
use crate::format::schema::Version;
use crate::keys::analysis::{KeyScope, KeySelector};
use crate::pb::errors;
use crate::pb::etcdserverpb::watch_create_request::FilterType;
use crate::pb::etcdserverpb::{RangeRequest, StatusResponse, WatchCreateRequest};
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

/// How often the server is asked whether the watch has caught up.
pub(super) const PROGRESS_INTERVAL: Duration = Duration::from_millis(40);
/// The number of passes without events that end a watch of an old release.
const PROVING_PASSES: u8 = 2;
/// How long a watch through a proxy waits for an event that would end it, whatever the timeout.
const PROXY_TIMEOUT: Duration = Duration::from_secs(5);
/// More bytes than this in one [`PROGRESS_INTERVAL`] belong to events, and not to a notification.
const MAX_IDLE_BYTES: usize = 1024;
/// etcd serves the watches that are behind at the same time with one pass over its history.
const CONCURRENT_WATCHES: usize = 128;

/// Receives an event. Those of one range arrive in order.
pub(super) type Visit<'a> = &'a mut dyn FnMut(EventType, KeyValue);

/// One watched range.
struct Part {
    scope: KeyScope,
    /// The revision of the range's newest event, if that is known.
    newest: Option<i64>,
}

impl Part {
    fn has_all_keys(&self) -> bool {
        self.scope.start().is_empty() && self.scope.end().is_none()
    }
}

pub(super) struct Replay<'a> {
    pub(super) client: &'a Client,
    pub(super) selector: &'a KeySelector,
    /// The last revision that can be replayed.
    pub(super) revision: i64,
    parts: Vec<Part>,
    /// Whether progress notifications can overtake events.
    notifies_early: bool,
    is_proxied: bool,
    /// Whether the server may omit the puts.
    omits_puts: bool,
    load: Load,
    helpers: HelperUsage,
}

impl<'a> Replay<'a> {
    pub(super) async fn new(
        client: &'a Client,
        selector: &'a KeySelector,
        revision: i64,
        mut load: Load,
    ) -> Result<Self, AnalysisError> {
        let part_of = async |scope| {
            let mut part = Part { scope, newest: None };
            if matches!(part.scope, KeyScope::Key(_)) {
                let reply = client.range(RangeRequest { revision, ..probe(&part.scope) }).await?;
                part.newest = reply.kvs.first().map(|pair| pair.mod_revision);
            }
            Ok::<_, AnalysisError>(part)
        };
        let mut parts = Pipeline::default()
            .call_each(readable_scopes(client, selector).await?, part_of)
            .await?;
        // Go on without the status if it is denied, because some releases show the status only to
        // root.
        let status = match client.status().await {
            Err(error) if error.is_transient() => return Err(error.into()),
            status => status.ok(),
        };
        if let Some(status) = &status {
            load.set_database_size(status.db_size_in_use);
        }
        let mut is_early = false;
        let mut is_proxied = false;
        if let Some(open) = parts.iter().find(|part| part.newest.is_none()) {
            is_early = status.as_ref().is_some_and(notifies_early);
            let idle = watch_of(&KeyScope::Key(probe(&open.scope).key.to_vec()), load.current + 1);
            is_proxied = client.replay(idle).await?.is_proxied();
        }
        let all = KeyScope::Prefix(Vec::new());
        if (is_early || is_proxied) && may_read(client, &all).await? {
            parts = vec![Part { scope: all, newest: Some(revision) }];
        }
        Ok(Self {
            client,
            selector,
            revision,
            parts,
            notifies_early: is_early,
            is_proxied,
            omits_puts: false,
            load,
            helpers: HelperUsage::default(),
        })
    }

    /// Lets the server omit the puts.
    pub(super) fn for_deletions(self) -> Self {
        Self { omits_puts: true, ..self }
    }

    /// Visits the selected events after the later of `after` and the compact revision, up to
    /// `last`. Returns that later revision.
    pub(super) async fn run(
        &self,
        after: i64,
        last: i64,
        visit: Visit<'_>,
    ) -> Result<i64, AnalysisError> {
        let visit = RefCell::new(visit);
        let forward = |kind, pair: KeyValue| visit.borrow_mut()(kind, pair);
        let mut began = after;
        for parts in self.parts.chunks(CONCURRENT_WATCHES) {
            let watches = parts.iter().map(|part| self.follow(part, after, last, &forward));
            began = try_join_all(watches).await?.into_iter().fold(began, i64::max);
        }
        Ok(began)
    }

    pub(super) fn has_several_watches(&self) -> bool {
        self.parts.len() > 1
    }

    /// Returns the range around all watches, if there are several and the user may read it.
    pub(super) async fn enclosing(&self) -> Result<Option<KeyScope>, AnalysisError> {
        let scopes = Vec::from_iter(self.parts.iter().map(|part| part.scope.clone()));
        let Some(scope) = enclosing(&scopes) else { return Ok(None) };
        Ok(may_read(self.client, &scope).await?.then_some(scope))
    }

    /// Like [`Self::run`], with one watch of `scope`, which must have an event at `last`.
    pub(super) async fn run_on(
        &self,
        scope: KeyScope,
        after: i64,
        last: i64,
        visit: &dyn Fn(EventType, KeyValue),
    ) -> Result<i64, AnalysisError> {
        self.follow(&Part { scope, newest: Some(last) }, after, last, visit).await
    }

    /// Like [`Self::run`], for one range.
    async fn follow(
        &self,
        part: &Part,
        mut after: i64,
        last: i64,
        visit: &dyn Fn(EventType, KeyValue),
    ) -> Result<i64, AnalysisError> {
        let end = part.newest.map_or(last, |newest| newest.min(last));
        let mut reached = after;
        // An empty store has revision 1, which has no event.
        while reached < last && last > 1 {
            let start = reached + 1;
            let expected = if part.has_all_keys() { end - reached } else { 0 };
            // A range without further events needs a watch only to learn the compact revision.
            if start > end && !self.is_compacted(&part.scope, start).await? {
                break;
            }
            // A watch from a compacted revision costs nothing, because etcd cancels it at once.
            if self.load.is_long(start, expected) && !self.is_compacted(&part.scope, start).await? {
                self.load.report(start)?;
            }
            let mut watch = Watch { replay: self, part, end, reached, visit };
            let result = watch.run().await;
            match result {
                Ok(()) if watch.reached >= end => break,
                Ok(()) => reached = watch.reached,
                Err(AnalysisError::Watch(WatchError::Compacted { compacted, .. }))
                    if watch.reached == after && compacted > after =>
                {
                    (after, reached) = (compacted, compacted);
                }
                Err(error) => return Err(error),
            }
        }
        Ok(after)
    }

    async fn is_compacted(&self, scope: &KeyScope, revision: i64) -> Result<bool, AnalysisError> {
        match self.client.range(RangeRequest { revision, ..probe(scope) }).await {
            Err(error) if error.is(errors::COMPACTED) => Ok(true),
            reply => Ok(reply.map(|_| false)?),
        }
    }
}

/// One watch, from the revision after `reached`.
struct Watch<'a> {
    replay: &'a Replay<'a>,
    part: &'a Part,
    end: i64,
    /// All events up to this revision were visited.
    reached: i64,
    visit: &'a dyn Fn(EventType, KeyValue),
}

impl Watch<'_> {
    /// Visits events until `end` is reached, or until a new watch must continue.
    async fn run(&mut self) -> Result<(), AnalysisError> {
        let Replay { client, selector, load, helpers, .. } = self.replay;
        let request = self.request();
        let is_filtered = !request.filters.is_empty();
        let watcher = client.replay(request.clone()).await?;
        let mut group = WatchGroup::new(request, watcher, self.end, helpers);
        // A filtered batch hides how many revisions it spans, and the proofs of an old release hold
        // only for one watcher.
        if is_filtered || self.counts_passes(&group) {
            group.forgo_helpers();
        }
        // The first revision of the current batch, and the number of its revisions.
        let mut first = 0;
        let mut revisions = 0;
        // The number of revisions in the parts of the current response.
        let mut in_response = 0;
        loop {
            let response = match self.receive(&mut group).await? {
                Received::Events(response) => response,
                Received::Progress(_) => {
                    self.reached = self.end;
                    return Ok(());
                }
                Received::Interrupted => return Ok(()),
                Received::Closed => return Err(AnalysisError::WatchClosed),
            };
            let mut has_full_batch = false;
            for event in response.events {
                let kind = event.r#type();
                let pair = event.kv.unwrap_or_default();
                let revision = pair.mod_revision;
                if revision > self.reached {
                    in_response += 1;
                }
                if revision > self.reached && revision <= self.end {
                    if revisions == 0 {
                        first = revision;
                    }
                    revisions += 1;
                }
                if revisions == BATCH_REVISIONS {
                    load.add_batch(first, revision, self.end)?;
                    revisions = 0;
                    has_full_batch = true;
                }
                self.reached = revision;
                if revision <= self.end && selector.contains(&pair.key) {
                    (self.visit)(kind, pair);
                }
            }
            let is_short = !response.fragment && mem::take(&mut in_response) < BATCH_REVISIONS;
            if is_short && self.counts_passes(&group) {
                self.reached = self.reached.max(response.header.unwrap_or_default().revision);
            }
            // Start a new watch after each batch through a proxy. It can merge the watch with that
            // of another client, which silently skips the remaining batches.
            if self.reached >= self.end || (has_full_batch && group.first().is_proxied()) {
                return Ok(());
            }
        }
    }

    /// Returns whether only a short batch or silent passes can show that `end` is reached.
    fn counts_passes(&self, group: &WatchGroup<'_>) -> bool {
        self.part.newest.is_none() && self.replay.notifies_early && !group.first().is_proxied()
    }

    fn request(&self) -> WatchCreateRequest {
        let Replay { load, omits_puts, notifies_early, is_proxied, .. } = self.replay;
        let mut request = watch_of(&self.part.scope, self.reached + 1);
        // The puts are needed if one may end the watch, or if they can reveal a long replay.
        let ends_by_progress = self.part.newest.is_none() && !notifies_early && !is_proxied;
        let is_short = !load.is_long(self.reached, self.end - self.reached);
        if *omits_puts && ends_by_progress && is_short {
            request.filters.push(FilterType::Noput.into());
        }
        request
    }

    /// Waits for events. Returns a progress notification only if it shows that `end` is reached.
    async fn receive(&self, group: &mut WatchGroup<'_>) -> Result<Received, AnalysisError> {
        let needs_progress = self.part.newest.is_none();
        let key = probe(&self.part.scope).key;
        let mut passes = if self.counts_passes(group) { PROVING_PASSES } else { 0 };
        let mut pass = (passes > 0).then(|| Box::pin(group.first().next_sync_pass(key.clone())));
        let mut began = Instant::now();
        let mut deadline = self.replay.client.limit();
        let mut ticks = tokio::time::interval(PROGRESS_INTERVAL);
        loop {
            tokio::select! {
                biased;
                received = group.next() => {
                    let received = received?;
                    let Received::Progress(revision) = received else { return Ok(received) };
                    if needs_progress && passes == 0 && revision >= self.end {
                        return Ok(received);
                    }
                }
                Some(revision) = OptionFuture::from(pass.as_mut()) => {
                    // Count the pass only if the member has reached `end`, because one that lags
                    // has not stored the last events yet.
                    if revision? >= self.end {
                        passes -= 1;
                    }
                    let watcher = group.first();
                    pass = (passes > 0).then(|| Box::pin(watcher.next_sync_pass(key.clone())));
                }
                _ = ticks.tick() => {
                    // Restart the timeout while data arrives, because a large response can take
                    // longer than the timeout on a slow link.
                    if group.take_received_bytes() > MAX_IDLE_BYTES {
                        began = Instant::now();
                        deadline = self.replay.client.limit();
                    }
                    let watcher = group.first();
                    let is_late = deadline.is_some_and(|deadline| deadline <= Instant::now());
                    let is_stuck = needs_progress && began.elapsed() >= PROXY_TIMEOUT;
                    // Blame the proxy for a timeout too. One with `--namespace` can hide the last
                    // event from a watch of all keys.
                    if watcher.is_proxied() && (is_late || is_stuck) {
                        return Err(AnalysisError::Proxy);
                    }
                    if is_late {
                        return Err(AnalysisError::WatchTimeout);
                    }
                    if needs_progress && passes == 0 && !watcher.is_proxied() {
                        watcher.request_progress();
                    }
                }
            }
        }
    }
}

pub(super) fn watch_of(scope: &KeyScope, start_revision: i64) -> WatchCreateRequest {
    let RangeRequest { key, range_end, .. } = range_of(scope);
    WatchCreateRequest { key, range_end, start_revision, ..WatchCreateRequest::default() }
}

/// Returns whether the server's progress notifications are unreliable. In old releases, they can
/// overtake earlier events or fail to arrive.
pub(super) fn notifies_early(status: &StatusResponse) -> bool {
    Version::parse(&status.version).is_some_and(|it| ORDERED_PROGRESS.after(&it).is_some())
}

/// Builds an event from copies of the bytes, so that the response's buffer can be freed.
pub(super) fn detached_event(kind: EventType, pair: &KeyValue) -> Event {
    let [key, value] = [&pair.key, &pair.value].map(|it| Bytes::copy_from_slice(it));
    Event { r#type: kind.into(), kv: Some(KeyValue { key, value, ..*pair }), prev_kv: None }
}

pub(super) fn revision_of(event: &Event) -> i64 {
    event.kv.as_ref().map_or(0, |pair| pair.mod_revision)
}

pub(super) fn key_of(event: &Event) -> &[u8] {
    event.kv.as_ref().map_or(&[], |pair| &pair.key)
}
