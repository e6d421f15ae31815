//! Decides which helper watchers read ahead of a replay, and puts their events in order. This file
//! does no I/O.
//!
//! etcd reads its history once per batch, for all watchers that are behind. Watchers of one range
//! that start at different revisions therefore get several batches from one pass:
//!
//! ```text
//! revision   1          1001       2001       3001
//! pass 1     |- first --|                                   The batch is full, so helpers start.
//! pass 2                |- first --|- helper -|- helper -|  The last one is left, and gets helpers.
//! ```
//!
//! Each watcher has a segment, which holds every event between two revisions. A segment is joined
//! to the next one once it has reached that one's start, and the watcher that is further ahead
//! remains. Every segment thus has a watcher, which fills any gap after it. So a badly placed or
//! canceled helper costs time, and never an event.
//!
//! Only the first segment is delivered. If its watcher has no further event, then no watcher has.
//!
//! One batch decides the size of a round. If later values are much larger, etcd needs more memory
//! for that round than for one watch.

use std::cell::Cell;
use std::mem;

use prost::Message;

use super::load::BATCH_REVISIONS;
use super::replay::revision_of;
use crate::pb::mvccpb::Event;

/// With more helpers, etcd 3.7 saves no CPU, and each pass stalls the writes for longer.
const MAX_HELPERS: usize = 15;
/// The expected size of all batches of one pass.
const MAX_ROUND_BYTES: usize = 16 << 20;
/// This is checked after a batch has arrived, so the peak is higher.
const MAX_HELD_BYTES: usize = MAX_ROUND_BYTES;
/// Helpers do not pay if a round receives this many times the bytes that it delivers.
const MAX_WASTE: usize = 4;

/// Names a watcher by the revision at which it starts.
pub(super) type WatcherId = i64;

/// What the helpers of all ranges of one replay use together.
#[derive(Debug, Default)]
pub(super) struct HelperUsage {
    helpers: Cell<usize>,
    held_bytes: Cell<usize>,
}

/// One response of a watcher, or a part of one.
pub(super) struct Batch {
    pub(super) watcher: WatcherId,
    /// Whole revisions, which continue the watcher's earlier ones. There is at least one.
    pub(super) events: Vec<Event>,
    /// Whether the response has further parts.
    pub(super) is_partial: bool,
    /// The bytes that the stream has received since the previous batch, also for canceled watchers.
    pub(super) traffic: usize,
}

/// What the caller must do next.
#[derive(Debug, Default)]
pub(super) struct Actions {
    pub(super) deliver: Vec<Event>,
    pub(super) cancel: Vec<WatcherId>,
    pub(super) create: Vec<WatcherId>,
}

/// The size of a response.
#[derive(Debug, Clone, Copy, Default)]
struct Extent {
    first: i64,
    revisions: i64,
    bytes: usize,
}

/// Every event of the revisions `first..=reached`, and the watcher that continues them.
#[derive(Debug, Default)]
struct Segment {
    watcher: WatcherId,
    first: i64,
    reached: i64,
    /// The events that are not delivered yet, and their size in memory.
    held: Vec<Event>,
    held_bytes: usize,
    /// The parts so far of the watcher's next response.
    arriving: Extent,
    /// The watcher's last whole response.
    latest: Extent,
}

impl Segment {
    fn new(watcher: WatcherId) -> Self {
        Self { watcher, first: watcher, reached: watcher - 1, ..Self::default() }
    }

    fn add(&mut self, mut events: Vec<Event>, is_partial: bool) {
        for event in &events {
            let revision = revision_of(event);
            if self.arriving.revisions == 0 {
                self.arriving.first = revision;
            }
            if revision > self.reached {
                self.arriving.revisions += 1;
            }
            self.reached = revision;
        }
        let bytes = memory_of(&events);
        self.arriving.bytes += bytes;
        self.held_bytes += bytes;
        self.held.append(&mut events);
        if !is_partial {
            self.latest = mem::take(&mut self.arriving);
        }
    }

    /// Returns whether this segment can be joined to `next`.
    ///
    /// A silent `next` may have no events at all. The watcher that remains must have had one,
    /// because only then is a progress notification known to be newer than that watcher.
    fn meets(&self, next: &Self) -> bool {
        self.reached + 1 >= next.first && next.reached >= next.first
    }

    /// Appends the segment that this one meets, and returns the watcher that is no longer needed.
    fn join(&mut self, mut next: Self) -> WatcherId {
        if next.reached <= self.reached {
            return next.watcher;
        }
        let new = next.held.partition_point(|event| revision_of(event) <= self.reached);
        self.held_bytes += next.held_bytes - memory_of(&next.held[..new]);
        self.held.extend(next.held.drain(new..));
        self.reached = next.reached;
        self.arriving = next.arriving;
        self.latest = next.latest;
        mem::replace(&mut self.watcher, next.watcher)
    }
}

fn memory_of(events: &[Event]) -> usize {
    size_of_val(events) + encoded_size(events)
}

fn encoded_size(events: &[Event]) -> usize {
    events.iter().map(Message::encoded_len).sum()
}

#[derive(Debug, Clone, Copy)]
enum Phase {
    /// One watcher runs, and its next full batch starts a round.
    Alone,
    /// A round lasts until one watcher is left. It counts the bytes on the stream, and those of
    /// the delivered events.
    Round { traffic: usize, useful: usize },
    /// No further helper starts.
    Stopped,
}

/// The watchers of one range.
pub(super) struct Lookahead<'a> {
    /// In the order of their revisions, which is also that of their watchers. Never empty.
    segments: Vec<Segment>,
    /// The last revision that is wanted.
    end: i64,
    phase: Phase,
    usage: &'a HelperUsage,
    /// This range's share of `usage`.
    helpers: usize,
    held_bytes: usize,
}

impl<'a> Lookahead<'a> {
    /// Begins with one watcher, which the caller has created.
    pub(super) fn new(watcher: WatcherId, end: i64, usage: &'a HelperUsage) -> Self {
        let segments = vec![Segment::new(watcher)];
        Self { segments, end, phase: Phase::Alone, usage, helpers: 0, held_bytes: 0 }
    }

    /// Starts no further helper.
    pub(super) fn stop(&mut self) {
        self.phase = Phase::Stopped;
    }

    /// Takes a batch of a watcher that was not canceled.
    pub(super) fn receive(&mut self, batch: Batch) -> Actions {
        let mut actions = Actions::default();
        let segment = self.segments.iter_mut().find(|it| it.watcher == batch.watcher);
        segment.expect("the watcher is not canceled").add(batch.events, batch.is_partial);
        self.join_segments(&mut actions);
        actions.deliver = mem::take(&mut self.segments[0].held);
        self.segments[0].held_bytes = 0;
        self.update_usage();
        while self.usage.held_bytes.get() > MAX_HELD_BYTES && self.held_bytes > 0 {
            actions.cancel.extend(self.segments.pop().map(|furthest| furthest.watcher));
            self.update_usage();
        }
        if let Phase::Round { traffic, useful } = &mut self.phase {
            *traffic += batch.traffic;
            *useful += encoded_size(&actions.deliver);
            if self.segments.len() == 1 {
                let has_paid = *traffic < MAX_WASTE * *useful;
                self.phase = if has_paid { Phase::Alone } else { Phase::Stopped };
            }
        }
        if matches!(self.phase, Phase::Alone) {
            self.start_round(&mut actions);
        }
        actions
    }

    /// Goes on without a watcher that the server has rejected. That must not be the first one.
    pub(super) fn give_up(&mut self, helper: WatcherId) {
        self.segments.retain(|segment| segment.watcher != helper);
        self.update_usage();
        self.stop();
    }

    fn join_segments(&mut self, actions: &mut Actions) {
        let mut at = 1;
        while at < self.segments.len() {
            if self.segments[at - 1].meets(&self.segments[at]) {
                let next = self.segments.remove(at);
                actions.cancel.push(self.segments[at - 1].join(next));
            } else {
                at += 1;
            }
        }
    }

    /// Adds helpers if the last response of the only watcher was a full batch.
    fn start_round(&mut self, actions: &mut Actions) {
        let Segment { reached, arriving, latest, .. } = self.segments[0];
        if latest.revisions < BATCH_REVISIONS || arriving.revisions > 0 {
            return;
        }
        // Expect the next batches to span a little less, because a gap costs a whole pass.
        let stride = BATCH_REVISIONS.max((reached - latest.first + 1) * 7 / 8);
        let fitting = (MAX_ROUND_BYTES / latest.bytes).saturating_sub(1);
        let helpers = fitting.min(MAX_HELPERS - self.usage.helpers.get());
        let starts = (1..).map(|number| reached + 1 + number * stride);
        actions.create.extend(starts.take(helpers).take_while(|start| *start <= self.end));
        if !actions.create.is_empty() {
            self.segments.extend(actions.create.iter().copied().map(Segment::new));
            self.phase = Phase::Round { traffic: 0, useful: 0 };
            self.update_usage();
        }
    }

    fn update_usage(&mut self) {
        let HelperUsage { helpers, held_bytes } = self.usage;
        let own_helpers = self.segments.len() - 1;
        let own_bytes = self.segments[1..].iter().map(|segment| segment.held_bytes).sum();
        helpers.set(helpers.get() + own_helpers - self.helpers);
        held_bytes.set(held_bytes.get() + own_bytes - self.held_bytes);
        self.helpers = own_helpers;
        self.held_bytes = own_bytes;
    }
}

impl Drop for Lookahead<'_> {
    fn drop(&mut self) {
        self.segments.truncate(1);
        self.update_usage();
    }
}

#[cfg(test)]
mod tests;
