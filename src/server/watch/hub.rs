//! The watchers of one runtime.
//!
//! | State of a watcher | Served by | Next state |
//! |---|---|---|
//! | synced | `feed` | parked, if the stream's queue is full |
//! | in a group | `catch_up` | synced, once it has caught up; parked, if the queue is full |
//! | parked | nothing | in a group, once the queue has drained |
//!
//! A new watcher joins a group if its start revision has already been written. Otherwise it is
//! synced.
//!
//! A watcher that falls behind stores only the revision to resume from. If that revision is
//! compacted, the watcher is canceled. Otherwise it receives every event exactly once. The events
//! of one revision are always queued together.

use std::collections::{BTreeSet, HashMap};
use std::ops::ControlFlow;
use std::rc::Rc;
use std::task::Waker;

use super::catch_up::Groups;
use super::event::{Event, Events, MemoryBudget};
use super::matcher::{End, Keys, Matcher};
use super::queue::SendQueue;
use super::response::{EventList, Ids, NO_WATCHER, Payload, WatchReply};
use crate::format::mvcc::{self, KeyRange, KeyValue};
use crate::pb::errors;
use crate::pb::etcdserverpb::WatchCreateRequest;
use crate::store::{Error, StoreChange, StoreView};

/// Identifies a watch stream within its hub.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct StreamId(u32);

/// The statistics of a hub.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Counts {
    pub streams: usize,
    pub watchers: usize,
    /// Watchers that are catching up or parked.
    pub slow: usize,
    /// The total number of events that were queued.
    pub events: u64,
    /// The number of events that are still queued.
    pub pending: u64,
    /// The memory that unsent responses use.
    pub bytes: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    Synced,
    /// Catching up in the group with this ID.
    Group(u32),
    Parked,
    /// Canceled by a compaction. The watch ID stays in use until the client cancels it too.
    Ended,
}

#[derive(Debug)]
pub(super) struct Watcher {
    pub(super) stream: u32,
    pub(super) id: i64,
    pub(super) keys: Keys,
    /// The requested start revision, or 0 to start after the current revision.
    start: i64,
    /// The first revision still to be delivered. Ignored while the watcher is in a catch-up group.
    pub(super) from: i64,
    pub(super) state: State,
    /// The index that the watcher's [`Matcher`] assigned to it.
    pub(super) index: u32,
    no_puts: bool,
    no_deletions: bool,
    pub(super) previous: bool,
    fragments: bool,
    notify: bool,
    /// Whether an event was sent since the last progress notification was due.
    sent_event: bool,
    /// The events that catch-up has read but not yet queued.
    pub(super) buffered: Vec<Rc<Event>>,
    pub(super) revisions: u32,
}

impl Watcher {
    /// Returns whether a progress notification at `revision` would be accurate for this watcher.
    ///
    /// It is inaccurate if the watcher is behind, starts after `revision`, or was created from a
    /// view that is newer than `revision`.
    fn is_at(&self, revision: i64) -> bool {
        self.state == State::Synced && self.start <= revision && self.from <= revision + 1
    }

    pub(super) fn wants(&self, deletion: bool) -> bool {
        if deletion { !self.no_deletions } else { !self.no_puts }
    }
}

#[derive(Debug, Default)]
pub(super) struct Stream {
    pub(super) queue: SendQueue,
    /// Maps each watch ID to the watcher's slot, which is its index in `Hub::watchers`.
    ids: HashMap<i64, u32>,
    next_id: i64,
    pub(super) parked: BTreeSet<u32>,
    woken: bool,
    /// The number of progress requests deferred until the hub reaches `progress_revision`.
    progress_requests: u32,
    progress_revision: i64,
}

/// All watchers of one runtime. The hub has no lock, clock or thread.
#[derive(Debug)]
pub(crate) struct Hub {
    ids: Ids,
    /// A response of at least this many bytes is fragmented, if its watcher allows fragments.
    limit: usize,
    /// The revision up to which events were delivered to the synced watchers.
    pub(super) revision: i64,
    pub(super) watchers: Vec<Option<Watcher>>,
    free: Vec<u32>,
    pub(super) streams: Vec<Option<Stream>>,
    free_streams: Vec<u32>,
    synced: Matcher,
    pub(super) groups: Groups,
    /// The streams that have new responses.
    to_wake: Vec<u32>,
    awaiting_progress: Vec<u32>,
    pub(super) budget: MemoryBudget,
    pub(super) counts: Counts,
    catch_up_waker: Option<Waker>,
}

impl Hub {
    /// Creates a hub at the revision of `view`. `limit` is the fragmentation threshold in bytes.
    pub(crate) fn new(ids: Ids, limit: usize, view: &StoreView) -> Self {
        Self {
            ids,
            limit,
            revision: view.revision(),
            watchers: Vec::new(),
            free: Vec::new(),
            streams: Vec::new(),
            free_streams: Vec::new(),
            synced: Matcher::default(),
            groups: Groups::default(),
            to_wake: Vec::new(),
            awaiting_progress: Vec::new(),
            budget: MemoryBudget::default(),
            counts: Counts::default(),
            catch_up_waker: None,
        }
    }

    pub(crate) fn counts(&self) -> Counts {
        Counts { bytes: self.budget.bytes(), ..self.counts }
    }

    pub(crate) fn open(&mut self) -> StreamId {
        self.counts.streams += 1;
        let stream = Some(Stream::default());
        StreamId(match self.free_streams.pop() {
            Some(at) => {
                self.streams[at as usize] = stream;
                at
            }
            None => {
                self.streams.push(stream);
                (self.streams.len() - 1) as u32
            }
        })
    }

    /// Closes a stream and removes its watchers.
    pub(crate) fn close(&mut self, stream: StreamId) {
        let Some(stream_state) = self.streams[stream.0 as usize].as_mut() else { return };
        let slots: Vec<u32> = stream_state.ids.values().copied().collect();
        self.counts.pending -= stream_state.queue.clear(&self.budget);
        for slot in slots {
            self.remove(slot);
        }
        self.streams[stream.0 as usize] = None;
        self.free_streams.push(stream.0);
        self.awaiting_progress.retain(|waiting| *waiting != stream.0);
        self.counts.streams -= 1;
    }

    /// Handles a create request. `view` is the current view, which may be ahead of the hub.
    pub(crate) fn create(
        &mut self,
        stream: StreamId,
        request: &WatchCreateRequest,
        view: &StoreView,
    ) {
        if self.counts.watchers == 0 {
            // `feed` may be skipped while there are no watchers, so `self.revision` can be stale.
            self.revision = self.revision.max(view.revision());
            self.send_deferred_progress();
        }
        let current = self.revision.max(view.revision());
        match self.add(stream.0, request, current) {
            Ok(slot) => {
                let watcher = self.watcher(slot);
                let id = watcher.id;
                let keys = watcher.keys.clone();
                let from = watcher.from;
                // Confirm now, because the confirmation must precede the first event.
                self.reply(stream.0, id, current, Payload::Created);
                if from > current {
                    let index = self.synced.insert(&keys, slot);
                    let watcher = self.watcher_mut(slot);
                    watcher.state = State::Synced;
                    watcher.index = index;
                } else {
                    self.counts.slow += 1;
                    self.join_group(slot);
                    self.wake_catch_up();
                }
            }
            Err(reason) => {
                self.reply(stream.0, NO_WATCHER, current, Payload::Refused(reason.into()));
            }
        }
    }

    /// Rejects a create request, for example because the caller lacks permission.
    pub(crate) fn refuse(&mut self, stream: StreamId, reason: String, view: &StoreView) {
        let current = self.revision.max(view.revision());
        self.reply(stream.0, NO_WATCHER, current, Payload::Refused(reason.into()));
    }

    /// Validates a request and allocates a watcher's slot. The caller adds the watcher to a
    /// matcher.
    fn add(
        &mut self,
        stream: u32,
        request: &WatchCreateRequest,
        current: i64,
    ) -> Result<u32, &'static str> {
        if request.start_revision < 0 {
            return Err(errors::COMPACTED);
        }
        // As in etcd, an empty key means the smallest possible key.
        let start: &[u8] = if request.key.is_empty() { b"\0" } else { &request.key };
        let end = match KeyRange::new(start, &request.range_end).end {
            mvcc::End::One => End::One,
            mvcc::End::Open => End::To(None),
            mvcc::End::Before(end) if end <= start => return Err("mvcc: watcher range is empty"),
            mvcc::End::Before(end) => End::To(Some(Rc::from(end))),
        };
        let stream_state = self.streams[stream as usize].as_mut().expect("the stream is open");
        let id = match request.watch_id {
            0 => {
                while stream_state.ids.contains_key(&stream_state.next_id) {
                    stream_state.next_id += 1;
                }
                stream_state.next_id += 1;
                stream_state.next_id - 1
            }
            id if stream_state.ids.contains_key(&id) => {
                return Err("mvcc: duplicate watch ID provided on the WatchStream");
            }
            id => id,
        };
        let start_revision = request.start_revision;
        let watcher = Some(Watcher {
            stream,
            id,
            keys: Keys { start: Rc::from(start), end },
            start: start_revision,
            from: if start_revision == 0 { current + 1 } else { start_revision },
            state: State::Synced,
            index: 0,
            no_puts: request.filters.contains(&0),
            no_deletions: request.filters.contains(&1),
            previous: request.prev_kv,
            fragments: request.fragment,
            notify: request.progress_notify,
            sent_event: false,
            buffered: Vec::new(),
            revisions: 0,
        });
        let slot = match self.free.pop() {
            Some(slot) => {
                self.watchers[slot as usize] = watcher;
                slot
            }
            None => {
                self.watchers.push(watcher);
                (self.watchers.len() - 1) as u32
            }
        };
        stream_state.ids.insert(id, slot);
        self.counts.watchers += 1;
        Ok(slot)
    }

    /// Handles a cancel request. An unknown ID gets no response.
    pub(crate) fn cancel(&mut self, stream: StreamId, id: i64, view: &StoreView) {
        let Some(slot) = self.stream(stream.0).ids.get(&id).copied() else { return };
        self.remove(slot);
        let current = self.revision.max(view.revision());
        self.reply(stream.0, id, current, Payload::Canceled);
    }

    /// Handles a progress request. The response is deferred until `feed` reaches `view`'s revision.
    ///
    /// There is no response if the stream has no watchers or its queue is full. There is also none
    /// if any of its watchers is behind, starts in the future or was canceled by a compaction.
    pub(crate) fn progress(&mut self, stream: StreamId, view: &StoreView) {
        let revision = self.revision;
        let progress_revision = view.revision();
        let stream_state = self.stream_mut(stream.0);
        if revision >= progress_revision && stream_state.progress_requests == 0 {
            self.send_progress(stream.0);
            return;
        }
        if stream_state.progress_requests == 0 {
            self.awaiting_progress.push(stream.0);
        }
        let stream_state = self.stream_mut(stream.0);
        stream_state.progress_requests = stream_state.progress_requests.saturating_add(1);
        stream_state.progress_revision = progress_revision;
    }

    fn send_progress(&mut self, stream: u32) {
        let stream_state = self.stream(stream);
        let is_current = |slot: &u32| {
            let watcher = self.watcher(*slot);
            watcher.is_at(self.revision)
        };
        if stream_state.ids.is_empty()
            || !stream_state.ids.values().all(is_current)
            || !stream_state.queue.has_room(&self.budget)
        {
            return;
        }
        let revision = self.revision;
        self.reply(stream, NO_WATCHER, revision, Payload::Progress);
    }

    /// Sends a progress notification to each synced watcher that set `progress_notify` and has had
    /// no event since the last call.
    pub(crate) fn notify(&mut self, stream: StreamId) {
        let slots: Vec<u32> = self.stream(stream.0).ids.values().copied().collect();
        let revision = self.revision;
        for slot in slots {
            let watcher = self.watcher_mut(slot);
            if !watcher.notify {
                continue;
            }
            let sent_event = std::mem::replace(&mut watcher.sent_event, false);
            let is_current = watcher.is_at(revision);
            let id = watcher.id;
            if is_current && !sent_event && self.stream(stream.0).queue.has_room(&self.budget) {
                self.reply(stream.0, id, revision, Payload::Progress);
            }
        }
    }

    /// Sends each synced watcher the events that occurred since the previous `feed`.
    ///
    /// While there are watchers, call this with the view of each batch that changes keys. One call
    /// can cover several batches. However, if a compaction has already deleted rows of those
    /// batches, their events are lost and no error is returned.
    ///
    /// Fails if the store cannot be read. Delivery may then be partial, so all streams must end.
    pub(crate) fn feed(&mut self, view: &StoreView) -> Result<(), Error> {
        if view.revision() > self.revision {
            if self.synced.len() > 0 {
                self.send_new_events(view)?;
            }
            self.revision = view.revision();
        }
        self.send_deferred_progress();
        self.wake();
        Ok(())
    }

    fn send_new_events(&mut self, view: &StoreView) -> Result<(), Error> {
        // The current revision's events, each with the slot of a matching watcher, in row order.
        let mut found: Vec<(u32, Rc<Event>)> = Vec::new();
        let mut matches = Vec::new();
        let mut main = 0;
        let mut rows = 0;
        view.changes(self.revision + 1, |change| {
            if change.revision.main != main {
                self.deliver(main, rows, &mut found);
                main = change.revision.main;
                rows = 0;
            }
            rows += 1;
            let record = decode(&change)?;
            matches.clear();
            self.synced.find(record.key, &mut matches);
            let mut event = None;
            for slot in matches.drain(..) {
                let watcher = self.watcher(slot);
                if watcher.from > main || !watcher.wants(change.tombstone) {
                    continue;
                }
                let event = event.get_or_insert_with(|| Event::new(&change, &record, &self.budget));
                if watcher.previous {
                    event.load_previous(view)?;
                }
                found.push((slot, Rc::clone(event)));
            }
            Ok(ControlFlow::Continue(()))
        })?;
        self.deliver(main, rows, &mut found);
        Ok(())
    }

    /// Queues the events of one revision. A watcher whose queue is full is parked.
    fn deliver(&mut self, main: i64, rows: usize, found: &mut Vec<(u32, Rc<Event>)>) {
        if rows > 1 {
            // The sort is stable, so each watcher's events stay in order.
            found.sort_by_key(|(slot, _)| *slot);
        }
        let mut full: Vec<u32> = Vec::new();
        let mut last: Option<Events> = None;
        for same in found.chunk_by(|a, b| a.0 == b.0) {
            let slot = same[0].0;
            let events = match same {
                [(_, event)] => Events::One(Rc::clone(event)),
                _ => {
                    // Watchers that matched the same rows share one list.
                    let shared = last.as_ref().filter(|last| {
                        let list = same.iter().map(|(_, event)| event);
                        list.len() == last.as_slice().len()
                            && list.zip(last.as_slice()).all(|(a, b)| Rc::ptr_eq(a, b))
                    });
                    let new = || Events::Many(same.iter().map(|(_, e)| Rc::clone(e)).collect());
                    let events = shared.cloned().unwrap_or_else(new);
                    last = Some(events.clone());
                    events
                }
            };
            if !self.send(slot, main, events) {
                full.push(slot);
            }
        }
        found.clear();
        for slot in full {
            self.remove_synced(slot);
            self.counts.slow += 1;
            self.park(slot, main);
        }
    }

    /// Queues events for a watcher. Returns `false` if its stream's queue is full.
    pub(super) fn send(&mut self, slot: u32, revision: i64, events: Events) -> bool {
        let Some(watcher) = self.watchers[slot as usize].as_mut() else { return true };
        let at = watcher.stream;
        let Some(stream) = self.streams[at as usize].as_mut() else { return true };
        if !stream.queue.has_room(&self.budget) {
            return false;
        }
        watcher.sent_event = true;
        let count = events.as_slice().len() as u64;
        self.counts.events += count;
        self.counts.pending += count;
        let list = EventList::new(events, watcher.previous, watcher.fragments);
        let ids = self.ids;
        let watch_id = watcher.id;
        let response = WatchReply { ids, watch_id, revision, payload: Payload::Events(list) };
        stream.queue.push(response, &self.budget);
        if !std::mem::replace(&mut stream.woken, true) {
            self.to_wake.push(at);
        }
        true
    }

    /// Queues a response without events, even if the queue is full.
    pub(super) fn reply(&mut self, stream: u32, watch_id: i64, revision: i64, payload: Payload) {
        let response = WatchReply { ids: self.ids, watch_id, revision, payload };
        let Some(stream_state) = self.streams[stream as usize].as_mut() else { return };
        stream_state.queue.push(response, &self.budget);
        if !std::mem::replace(&mut stream_state.woken, true) {
            self.to_wake.push(stream);
        }
    }

    fn send_deferred_progress(&mut self) {
        let awaiting_progress = std::mem::take(&mut self.awaiting_progress);
        for at in awaiting_progress {
            let revision = self.revision;
            let stream = self.stream_mut(at);
            if stream.progress_revision > revision {
                self.awaiting_progress.push(at);
                continue;
            }
            for _ in 0..std::mem::take(&mut stream.progress_requests) {
                self.send_progress(at);
            }
        }
    }

    /// Wakes each stream that has new responses.
    pub(crate) fn wake(&mut self) {
        for at in self.to_wake.drain(..) {
            if let Some(stream) = self.streams[at as usize].as_mut() {
                stream.woken = false;
                if let Some(waker) = stream.queue.waker.take() {
                    waker.wake();
                }
            }
        }
    }

    /// Returns a stream's next response. If there is none, `waker` is woken when one arrives.
    pub(crate) fn next(&mut self, stream: StreamId, waker: &Waker) -> Option<WatchReply> {
        let limit = self.limit;
        let at = stream.0;
        let stream_state = self.streams[at as usize].as_mut().expect("the stream is open");
        let response = stream_state.queue.next(limit, &self.budget);
        match &response {
            Some(response) => self.counts.pending -= response.events(),
            None => stream_state.queue.waker = Some(waker.clone()),
        }
        if !stream_state.parked.is_empty() && stream_state.queue.is_drained(&self.budget) {
            for slot in std::mem::take(&mut stream_state.parked) {
                self.join_group(slot);
            }
            self.wake_catch_up();
        }
        response
    }

    /// Returns whether a stream may read more requests. Reading pauses while the stream's queue
    /// holds too many responses without events, such as create and cancel confirmations.
    pub(crate) fn takes_requests(&self, stream: StreamId) -> bool {
        self.stream(stream.0).queue.takes_requests()
    }

    /// Returns whether [`Hub::catch_up`] has work to do.
    pub(crate) fn is_behind(&self) -> bool {
        !self.groups.is_empty()
    }

    /// Registers `waker` to be woken when there is catch-up work.
    pub(crate) fn wait_behind(&mut self, waker: &Waker) {
        self.catch_up_waker = Some(waker.clone());
    }

    pub(super) fn wake_catch_up(&mut self) {
        if let Some(waker) = self.catch_up_waker.take() {
            waker.wake();
        }
    }

    /// Parks a watcher until its stream's queue drains. The watcher must not be in a matcher.
    pub(super) fn park(&mut self, slot: u32, from: i64) {
        let watcher = self.watcher_mut(slot);
        watcher.state = State::Parked;
        watcher.from = from;
        watcher.buffered = Vec::new();
        watcher.revisions = 0;
        let stream = watcher.stream;
        self.stream_mut(stream).parked.insert(slot);
    }

    /// Adds a watcher to the catch-up group for its revision. The watcher must not be in a matcher.
    fn join_group(&mut self, slot: u32) {
        let watcher = self.watcher(slot);
        let from = watcher.from;
        let keys = watcher.keys.clone();
        let (group_id, group) = self.groups.at(from);
        let index = group.members.insert(&keys, slot);
        let watcher = self.watcher_mut(slot);
        watcher.state = State::Group(group_id);
        watcher.index = index;
    }

    /// Adds a watcher that has caught up to the synced set. The watcher must not be in a matcher.
    pub(super) fn join_synced(&mut self, slot: u32, from: i64) {
        let keys = self.watcher(slot).keys.clone();
        let index = self.synced.insert(&keys, slot);
        let watcher = self.watcher_mut(slot);
        watcher.from = watcher.from.max(from);
        watcher.state = State::Synced;
        watcher.index = index;
        self.counts.slow -= 1;
    }

    fn remove_synced(&mut self, slot: u32) {
        let watcher = self.watcher(slot);
        let keys = watcher.keys.clone();
        let index = watcher.index;
        if let Some(moved) = self.synced.remove(&keys, index) {
            self.watcher_mut(moved).index = index;
        }
    }

    fn remove(&mut self, slot: u32) {
        let watcher = self.watcher(slot);
        let stream = watcher.stream;
        let id = watcher.id;
        let keys = watcher.keys.clone();
        let index = watcher.index;
        match watcher.state {
            State::Synced => self.remove_synced(slot),
            State::Group(group_id) => {
                let group = self.groups.get_mut(group_id).expect("a watcher's group exists");
                let moved = group.members.remove(&keys, index);
                if group.members.len() == 0 {
                    self.groups.remove(group_id);
                }
                if let Some(moved) = moved {
                    self.watcher_mut(moved).index = index;
                }
            }
            State::Parked => {
                self.stream_mut(stream).parked.remove(&slot);
            }
            State::Ended => {}
        }
        if matches!(self.watcher(slot).state, State::Group(_) | State::Parked) {
            self.counts.slow -= 1;
        }
        self.counts.watchers -= 1;
        self.stream_mut(stream).ids.remove(&id);
        self.watchers[slot as usize] = None;
        self.free.push(slot);
    }

    pub(super) fn watcher(&self, slot: u32) -> &Watcher {
        self.watchers[slot as usize].as_ref().expect("the slot is in use")
    }

    pub(super) fn watcher_mut(&mut self, slot: u32) -> &mut Watcher {
        self.watchers[slot as usize].as_mut().expect("the slot is in use")
    }

    pub(super) fn stream(&self, at: u32) -> &Stream {
        self.streams[at as usize].as_ref().expect("the stream is open")
    }

    pub(super) fn stream_mut(&mut self, at: u32) -> &mut Stream {
        self.streams[at as usize].as_mut().expect("the stream is open")
    }
}

pub(super) fn decode<'c>(change: &StoreChange<'c>) -> Result<KeyValue<'c>, Error> {
    KeyValue::decode(change.record)
        .map_err(|source| Error::Row { row: change.revision, reason: source.to_string() })
}
