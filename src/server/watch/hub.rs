//! The watchers of one runtime.
//!
//! ```text
//!            create                       behind the newest revision
//!              |--------------------------------.
//!              v                                v
//!  synced: served by `feed`          groups: served by `catch_up`, from history
//!              |        ^                  |          ^
//!    queue full        `-- caught up -----|          | queue drained
//!              `------> parked: waits at a revision --'
//! ```
//! A watcher that falls behind stores only the revision to resume from. It receives every event
//! exactly once, in whole revisions.

use std::collections::{BTreeSet, HashMap};
use std::ops::ControlFlow;
use std::rc::Rc;
use std::task::Waker;

use super::catch_up::Groups;
use super::event::{Event, Events, Meter};
use super::matcher::{End, Keys, Matcher};
use super::outlet::Outlet;
use super::response::{Ids, NO_WATCHER, Response, Says, Told};
use crate::mvcc::KeyValue;
use crate::pb::errors;
use crate::pb::etcdserverpb::WatchCreateRequest;
use crate::store::{Change, Error, View};

/// Identifies a watch stream within its hub.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct StreamId(u32);

/// The statistics of a hub.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counts {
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
    /// The first revision still to be delivered. In a group, the group's position applies instead.
    pub(super) from: i64,
    pub(super) state: State,
    /// The index that the watcher's [`Matcher`] assigned to it.
    pub(super) place: u32,
    no_puts: bool,
    no_deletions: bool,
    pub(super) previous: bool,
    fragments: bool,
    notify: bool,
    /// Whether an event was sent since the last progress notification was due.
    told: bool,
    /// The events that catch-up has read but not yet queued.
    pub(super) gathered: Vec<Rc<Event>>,
    pub(super) revisions: u32,
}

impl Watcher {
    /// Returns whether a progress notification at `revision` would be accurate for this watcher.
    ///
    /// That is not so if the watcher starts later, or was created from a view that the hub has not
    /// been fed yet.
    fn is_at(&self, revision: i64) -> bool {
        self.state == State::Synced && self.start <= revision && self.from <= revision + 1
    }

    pub(super) fn wants(&self, deletion: bool) -> bool {
        if deletion { !self.no_deletions } else { !self.no_puts }
    }
}

#[derive(Debug, Default)]
pub(super) struct Stream {
    pub(super) outlet: Outlet,
    /// Maps each watch ID to the watcher's slot.
    ids: HashMap<i64, u32>,
    next_id: i64,
    pub(super) parked: BTreeSet<u32>,
    woken: bool,
    /// The number of progress requests that wait until the hub reaches `progress_revision`.
    asked: u32,
    asked_at: i64,
}

/// All watchers of one runtime. The hub has no lock, clock or thread.
#[derive(Debug)]
pub struct Hub {
    ids: Ids,
    /// The size from which a response is fragmented, if its watcher allows fragments.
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
    /// The streams with deferred progress requests.
    asking: Vec<u32>,
    pub(super) meter: Meter,
    pub(super) counts: Counts,
    catcher: Option<Waker>,
}

impl Hub {
    /// Creates a hub at the revision of `view`. Responses of `limit` bytes or more may be
    /// fragmented.
    pub fn new(ids: Ids, limit: usize, view: &View) -> Self {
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
            asking: Vec::new(),
            meter: Meter::default(),
            counts: Counts::default(),
            catcher: None,
        }
    }

    pub fn counts(&self) -> Counts {
        Counts { bytes: self.meter.bytes(), ..self.counts }
    }

    pub fn open(&mut self) -> StreamId {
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
    pub fn close(&mut self, stream: StreamId) {
        let Some(open) = self.streams[stream.0 as usize].as_mut() else { return };
        let slots: Vec<u32> = open.ids.values().copied().collect();
        self.counts.pending -= open.outlet.clear(&self.meter);
        for slot in slots {
            self.forget(slot);
        }
        self.streams[stream.0 as usize] = None;
        self.free_streams.push(stream.0);
        self.asking.retain(|asking| *asking != stream.0);
        self.counts.streams -= 1;
    }

    /// Handles a create request. `view` is the current view, which may be ahead of the hub.
    pub fn create(&mut self, stream: StreamId, request: &WatchCreateRequest, view: &View) {
        if self.counts.watchers == 0 {
            // A hub without watchers may not have been fed.
            self.revision = self.revision.max(view.revision());
        }
        let current = self.revision.max(view.revision());
        match self.add(stream.0, request, current) {
            Ok(slot) => {
                let watcher = self.watcher(slot);
                let (id, keys, from) = (watcher.id, watcher.keys.clone(), watcher.from);
                // The confirmation must precede the watcher's first event.
                self.answer(stream.0, id, current, Says::Created);
                if from > current {
                    let place = self.synced.insert(&keys, slot);
                    let watcher = self.watcher_mut(slot);
                    (watcher.state, watcher.place) = (State::Synced, place);
                } else {
                    self.counts.slow += 1;
                    self.join_group(slot);
                    self.wake_catcher();
                }
            }
            Err(reason) => {
                self.answer(stream.0, NO_WATCHER, current, Says::Refused(reason.into()));
            }
        }
    }

    /// Rejects a create request, for example because the caller lacks permission.
    pub fn refuse(&mut self, stream: StreamId, reason: String, view: &View) {
        let current = self.revision.max(view.revision());
        self.answer(stream.0, NO_WATCHER, current, Says::Refused(reason.into()));
    }

    /// Validates a request and allocates the watcher's slot. The caller adds it to a matcher.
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
        let end = match &*request.range_end {
            [] => End::One,
            [0] => End::To(None),
            end if end <= start => return Err("mvcc: watcher range is empty"),
            end => End::To(Some(Rc::from(end))),
        };
        let open = self.streams[stream as usize].as_mut().expect("a stream that is open");
        let id = match request.watch_id {
            0 => {
                while open.ids.contains_key(&open.next_id) {
                    open.next_id += 1;
                }
                open.next_id += 1;
                open.next_id - 1
            }
            id if open.ids.contains_key(&id) => {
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
            place: 0,
            no_puts: request.filters.contains(&0),
            no_deletions: request.filters.contains(&1),
            previous: request.prev_kv,
            fragments: request.fragment,
            notify: request.progress_notify,
            told: false,
            gathered: Vec::new(),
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
        open.ids.insert(id, slot);
        self.counts.watchers += 1;
        Ok(slot)
    }

    /// Handles a cancel request. An unknown ID gets no response.
    pub fn cancel(&mut self, stream: StreamId, id: i64, view: &View) {
        let Some(slot) = self.stream(stream.0).ids.get(&id).copied() else { return };
        self.forget(slot);
        let current = self.revision.max(view.revision());
        self.answer(stream.0, id, current, Says::Canceled);
    }

    /// Handles a progress request. The response is deferred until the hub has been fed `view`.
    ///
    /// There is no response if the stream has no watchers, if one of them is behind or starts in
    /// the future, or if the queue is full.
    pub fn progress(&mut self, stream: StreamId, view: &View) {
        let (revision, asked_at) = (self.revision, view.revision());
        let open = self.stream_mut(stream.0);
        if revision >= asked_at && open.asked == 0 {
            self.tell_progress(stream.0);
            return;
        }
        if open.asked == 0 {
            self.asking.push(stream.0);
        }
        let open = self.stream_mut(stream.0);
        (open.asked, open.asked_at) = (open.asked.saturating_add(1), asked_at);
    }

    fn tell_progress(&mut self, stream: u32) {
        let open = self.stream(stream);
        let here = |slot: &u32| {
            let watcher = self.watcher(*slot);
            watcher.is_at(self.revision)
        };
        if open.ids.is_empty() || !open.ids.values().all(here) || !open.outlet.has_room(&self.meter)
        {
            return;
        }
        let revision = self.revision;
        self.answer(stream, NO_WATCHER, revision, Says::Progress);
    }

    /// Sends a progress notification to each subscribed watcher that had no event since the last
    /// call.
    pub fn notify(&mut self, stream: StreamId) {
        let slots: Vec<u32> = self.stream(stream.0).ids.values().copied().collect();
        let revision = self.revision;
        for slot in slots {
            let watcher = self.watcher_mut(slot);
            if !watcher.notify {
                continue;
            }
            let told = std::mem::replace(&mut watcher.told, false);
            let (here, id) = (watcher.is_at(revision), watcher.id);
            if here && !told && self.stream(stream.0).outlet.has_room(&self.meter) {
                self.answer(stream.0, id, revision, Says::Progress);
            }
        }
    }

    /// Sends the events since the last call to the synced watchers.
    ///
    /// While there are watchers, call this after batches that change keys. One call may cover
    /// several batches.
    ///
    /// # Errors
    /// Fails if the store cannot be read. Delivery may then be partial, so all streams must end.
    pub fn feed(&mut self, view: &View) -> Result<(), Error> {
        if view.revision() > self.revision {
            if self.synced.len() > 0 {
                self.tell(view)?;
            }
            self.revision = view.revision();
        }
        self.answer_asking();
        self.wake();
        Ok(())
    }

    fn tell(&mut self, view: &View) -> Result<(), Error> {
        // The matches of the current revision, in row order.
        let mut found: Vec<(u32, Rc<Event>)> = Vec::new();
        let (mut watching, mut main, mut rows) = (Vec::new(), 0, 0);
        view.changes(self.revision + 1, |change| {
            if change.revision.main != main {
                self.deliver(main, rows, &mut found);
                (main, rows) = (change.revision.main, 0);
            }
            rows += 1;
            let record = decode(&change)?;
            watching.clear();
            self.synced.watching(record.key, &mut watching);
            let mut event = None;
            for slot in watching.drain(..) {
                let watcher = self.watcher(slot);
                if watcher.from > main || !watcher.wants(change.tombstone) {
                    continue;
                }
                let event = event.get_or_insert_with(|| Event::new(&change, &record, &self.meter));
                if watcher.previous {
                    event.look_back(view)?;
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
        if !stream.outlet.has_room(&self.meter) {
            return false;
        }
        watcher.told = true;
        let count = events.as_slice().len() as u64;
        self.counts.events += count;
        self.counts.pending += count;
        let told = Told::new(events, watcher.previous, watcher.fragments);
        let (ids, watch_id) = (self.ids, watcher.id);
        let response = Response { ids, watch_id, revision, says: Says::Events(told) };
        stream.outlet.push(response, &self.meter);
        if !std::mem::replace(&mut stream.woken, true) {
            self.to_wake.push(at);
        }
        true
    }

    /// Queues a response without events, even if the queue is full.
    pub(super) fn answer(&mut self, stream: u32, watch_id: i64, revision: i64, says: Says) {
        let response = Response { ids: self.ids, watch_id, revision, says };
        let Some(open) = self.streams[stream as usize].as_mut() else { return };
        open.outlet.push(response, &self.meter);
        if !std::mem::replace(&mut open.woken, true) {
            self.to_wake.push(stream);
        }
    }

    fn answer_asking(&mut self) {
        let asking = std::mem::take(&mut self.asking);
        for at in asking {
            let revision = self.revision;
            let stream = self.stream_mut(at);
            if stream.asked_at > revision {
                self.asking.push(at);
                continue;
            }
            for _ in 0..std::mem::take(&mut stream.asked) {
                self.tell_progress(at);
            }
        }
    }

    /// Wakes each stream that has new responses.
    pub fn wake(&mut self) {
        for at in self.to_wake.drain(..) {
            if let Some(stream) = self.streams[at as usize].as_mut() {
                stream.woken = false;
                if let Some(waker) = stream.outlet.waker.take() {
                    waker.wake();
                }
            }
        }
    }

    /// Returns a stream's next response. If there is none, `waker` is woken when one arrives.
    pub fn next(&mut self, stream: StreamId, waker: &Waker) -> Option<Response> {
        let (limit, at) = (self.limit, stream.0);
        let open = self.streams[at as usize].as_mut().expect("a stream that is open");
        let response = open.outlet.next(limit, &self.meter);
        match &response {
            Some(response) => self.counts.pending -= response.events(),
            None => open.outlet.waker = Some(waker.clone()),
        }
        if !open.parked.is_empty() && open.outlet.is_drained(&self.meter) {
            for slot in std::mem::take(&mut open.parked) {
                self.join_group(slot);
            }
            self.wake_catcher();
        }
        response
    }

    /// Returns whether a stream may read more requests. It may not while many replies are queued.
    pub fn takes_requests(&self, stream: StreamId) -> bool {
        self.stream(stream.0).outlet.takes_requests()
    }

    /// Returns whether [`Hub::catch_up`] has work to do.
    pub fn is_behind(&self) -> bool {
        !self.groups.is_empty()
    }

    /// Registers `waker` to be woken when there is catch-up work.
    pub fn wait_behind(&mut self, waker: &Waker) {
        self.catcher = Some(waker.clone());
    }

    pub(super) fn wake_catcher(&mut self) {
        if let Some(waker) = self.catcher.take() {
            waker.wake();
        }
    }

    /// Parks a watcher until its stream's queue drains. The watcher must not be in a matcher.
    pub(super) fn park(&mut self, slot: u32, from: i64) {
        let watcher = self.watcher_mut(slot);
        (watcher.state, watcher.from) = (State::Parked, from);
        watcher.gathered = Vec::new();
        watcher.revisions = 0;
        let stream = watcher.stream;
        self.stream_mut(stream).parked.insert(slot);
    }

    /// Adds a watcher to the catch-up group for its revision. It must not be in a matcher.
    fn join_group(&mut self, slot: u32) {
        let watcher = self.watcher(slot);
        let (from, keys) = (watcher.from, watcher.keys.clone());
        let (name, group) = self.groups.at(from);
        let place = group.members.insert(&keys, slot);
        let watcher = self.watcher_mut(slot);
        (watcher.state, watcher.place) = (State::Group(name), place);
    }

    /// Adds a watcher that has caught up to the synced set. It must not be in a matcher.
    pub(super) fn join_synced(&mut self, slot: u32, from: i64) {
        let keys = self.watcher(slot).keys.clone();
        let place = self.synced.insert(&keys, slot);
        let watcher = self.watcher_mut(slot);
        watcher.from = watcher.from.max(from);
        (watcher.state, watcher.place) = (State::Synced, place);
        self.counts.slow -= 1;
    }

    fn remove_synced(&mut self, slot: u32) {
        let watcher = self.watcher(slot);
        let (keys, place) = (watcher.keys.clone(), watcher.place);
        if let Some(moved) = self.synced.remove(&keys, place) {
            self.watcher_mut(moved).place = place;
        }
    }

    /// Removes a watcher and frees its slot.
    fn forget(&mut self, slot: u32) {
        let watcher = self.watcher(slot);
        let (stream, id, keys, place) =
            (watcher.stream, watcher.id, watcher.keys.clone(), watcher.place);
        match watcher.state {
            State::Synced => self.remove_synced(slot),
            State::Group(name) => {
                let group = self.groups.get_mut(name).expect("the group of a member");
                let moved = group.members.remove(&keys, place);
                if group.members.len() == 0 {
                    self.groups.remove(name);
                }
                if let Some(moved) = moved {
                    self.watcher_mut(moved).place = place;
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
        self.watchers[slot as usize].as_ref().expect("a watcher of a list")
    }

    pub(super) fn watcher_mut(&mut self, slot: u32) -> &mut Watcher {
        self.watchers[slot as usize].as_mut().expect("a watcher of a list")
    }

    pub(super) fn stream(&self, at: u32) -> &Stream {
        self.streams[at as usize].as_ref().expect("a stream that is open")
    }

    pub(super) fn stream_mut(&mut self, at: u32) -> &mut Stream {
        self.streams[at as usize].as_mut().expect("a stream that is open")
    }
}

/// Decodes the `KeyValue` of a change.
pub(super) fn decode<'c>(change: &Change<'c>) -> Result<KeyValue<'c>, Error> {
    KeyValue::decode(change.record)
        .map_err(|source| Error::Row { row: change.revision, reason: source.to_string() })
}
