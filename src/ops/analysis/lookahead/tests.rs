//! Runs the state machine against a model of etcd's passes.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use fastrand::Rng;

use super::*;
use crate::pb::mvccpb::KeyValue;

/// The events of one range. The version numbers them.
struct History(Vec<Event>);

impl History {
    /// Takes the revision and the size of each event's value.
    fn new(events: impl Iterator<Item = (i64, usize)>) -> Self {
        static VALUE: [u8; 30_000] = [0; 30_000];
        let event = |((mod_revision, size), version)| {
            let value = Bytes::from_static(&VALUE[..size]);
            let kv = Some(KeyValue { mod_revision, version, value, ..KeyValue::default() });
            Event { kv, ..Event::default() }
        };
        Self(events.zip(0..).map(event).collect())
    }

    fn dense(revisions: i64, size: usize) -> Self {
        Self::new((1..=revisions).map(|revision| (revision, size)))
    }

    /// Mixes dense and sparse stretches, transactions, silence and large values.
    fn random(random: &mut Rng) -> Self {
        let mut events = Vec::new();
        let mut revision = 0;
        for _ in 0..random.usize(1..5) {
            let step = [1, 1, 2, 9][random.usize(..4)];
            let size = [0, 0, 0, 30_000][random.usize(..4)];
            for _ in 0..[1000, 2000, random.usize(1..3000)][random.usize(..3)] {
                revision += step;
                let keys = if random.u8(..50) == 0 { 3 } else { 1 };
                events.extend(std::iter::repeat_n((revision, size), keys));
            }
            revision += [0, 0, 700, 20_000][random.usize(..4)];
        }
        Self::new(events.into_iter())
    }

    /// Returns the revisions of the batch that starts at `next`.
    fn batch(&self, next: i64) -> Vec<&[Event]> {
        let later = &self.0[self.0.partition_point(|event| revision_of(event) < next)..];
        later.chunk_by(|a, b| revision_of(a) == revision_of(b)).take(1000).collect()
    }

    fn last(&self) -> i64 {
        self.0.last().map_or(0, revision_of)
    }
}

enum Reply {
    Events { events: Vec<Event>, is_partial: bool },
    Compacted,
    Rejected,
}

/// A watcher that the client has not canceled.
struct Watcher {
    next: i64,
    unread: VecDeque<Reply>,
}

#[derive(Debug, PartialEq)]
enum Ending {
    Reached,
    /// The first watcher has every event, which a progress notification would show.
    Silent,
    Compacted,
}

struct Model<'a> {
    history: &'a History,
    lookahead: Lookahead<'a>,
    watchers: BTreeMap<WatcherId, Watcher>,
    compacted: i64,
    delivered: Vec<Event>,
    traffic: usize,
    passes: usize,
    created: usize,
}

impl<'a> Model<'a> {
    fn new(history: &'a History, end: i64, usage: &'a HelperUsage) -> Self {
        Self {
            history,
            lookahead: Lookahead::new(1, end, usage),
            watchers: BTreeMap::from([(1, Watcher { next: 1, unread: VecDeque::new() })]),
            compacted: 0,
            delivered: Vec::new(),
            traffic: 0,
            passes: 0,
            created: 0,
        }
    }

    /// Sends a batch to each watcher that `serves` accepts, in parts of `part` revisions.
    fn pass(&mut self, part: usize, mut serves: impl FnMut() -> bool) {
        self.passes += 1;
        for watcher in self.watchers.values_mut().filter(|_| serves()) {
            if watcher.next < self.compacted {
                watcher.unread.push_back(Reply::Compacted);
                continue;
            }
            let batch = self.history.batch(watcher.next);
            let mut parts = batch.chunks(part).map(<[_]>::concat).peekable();
            while let Some(events) = parts.next() {
                watcher.next = events.last().map_or(0, revision_of) + 1;
                self.traffic += events.len() * events[0].encoded_len();
                let is_partial = parts.peek().is_some();
                watcher.unread.push_back(Reply::Events { events, is_partial });
            }
        }
    }

    fn unread(&self) -> Vec<WatcherId> {
        self.watchers.iter().filter(|(_, it)| !it.unread.is_empty()).map(|(id, _)| *id).collect()
    }

    /// Passes the next reply of a watcher to the state machine, as a replay does.
    fn read(&mut self, watcher: WatcherId) -> Option<Ending> {
        let reply = self.watchers.get_mut(&watcher).unwrap().unread.pop_front().unwrap();
        let (events, is_partial) = match reply {
            Reply::Events { events, is_partial } => (events, is_partial),
            Reply::Compacted => return Some(Ending::Compacted),
            Reply::Rejected => {
                self.watchers.remove(&watcher);
                self.lookahead.give_up(watcher);
                return None;
            }
        };
        let traffic = mem::take(&mut self.traffic);
        let actions = self.lookahead.receive(Batch { watcher, events, is_partial, traffic });
        for id in actions.cancel {
            self.watchers.remove(&id).unwrap();
        }
        for next in actions.create {
            assert!(self.watchers.keys().all(|id| *id < next) && next <= self.lookahead.end);
            self.watchers.insert(next, Watcher { next, unread: VecDeque::new() });
            self.created += 1;
        }
        self.delivered.extend(actions.deliver);
        let usage = self.lookahead.usage;
        assert!(usage.helpers.get() <= MAX_HELPERS && usage.held_bytes.get() <= MAX_HELD_BYTES);
        assert!(self.watchers.keys().eq(self.lookahead.segments.iter().map(|it| &it.watcher)));
        let reached = self.delivered.last().map_or(0, revision_of);
        (reached >= self.lookahead.end).then_some(Ending::Reached)
    }

    fn is_silent(&self) -> bool {
        let (id, first) = self.watchers.first_key_value().unwrap();
        assert!(*id == 1 || first.next > *id, "a silent helper has become the first watcher");
        first.unread.is_empty() && first.next > self.history.last()
    }

    /// Runs a pass, and reads all of its replies before the next one.
    fn run_promptly(&mut self, passes: usize) -> Option<Ending> {
        for _ in 0..passes {
            self.pass(1000, || true);
            while let Some(id) = self.unread().pop() {
                if let Some(ending) = self.read(id) {
                    return Some(ending);
                }
            }
            if self.is_silent() {
                return Some(Ending::Silent);
            }
        }
        None
    }

    /// Lets passes overtake the client, so that watchers start and are canceled late.
    fn run_randomly(&mut self, random: &mut Rng) -> Ending {
        let reads_per_pass = [2, 10, 100][random.usize(..3)];
        let compaction = [2, 4, usize::MAX, usize::MAX, usize::MAX][random.usize(..5)];
        while !self.is_silent() {
            let unread = self.unread();
            if !unread.is_empty() && random.u8(..reads_per_pass) > 0 {
                if let Some(ending) = self.read(unread[random.usize(..unread.len())]) {
                    return ending;
                }
                continue;
            }
            if self.passes == compaction {
                self.compacted = random.i64(1..=self.history.last());
            }
            for (id, helper) in self.watchers.iter_mut().skip(1) {
                if helper.next == *id && helper.unread.is_empty() && random.u8(..100) == 0 {
                    helper.unread.push_back(Reply::Rejected);
                }
            }
            self.pass([400, 1000, 1000][random.usize(..3)], || random.u8(..5) > 0);
        }
        Ending::Silent
    }
}

#[test]
fn events_are_those_of_one_watch() {
    let mut endings = Vec::new();
    for seed in 0..60 {
        let mut random = Rng::with_seed(seed);
        let history = History::random(&mut random);
        let last = history.last();
        let end = [last, last + 5000, random.i64(1..=last)][random.usize(..3)];
        let usage = HelperUsage::default();
        let mut model = Model::new(&history, end, &usage);
        let ending = model.run_randomly(&mut random);
        let numbers = model.delivered.iter().map(|event| event.kv.as_ref().unwrap().version);
        assert!(numbers.eq((0..).take(model.delivered.len())), "seed {seed}");
        let reached = model.delivered.last().map_or(0, revision_of);
        let next = history.0.get(model.delivered.len()).map(revision_of);
        assert!(next.is_none_or(|next| next > reached), "seed {seed} splits a revision");
        assert!(ending != Ending::Silent || next.is_none(), "seed {seed} ends early");
        if model.created > 0 {
            endings.push(ending);
        }
        drop(model);
        assert_eq!((usage.helpers.get(), usage.held_bytes.get()), (0, 0), "seed {seed}");
    }
    for ending in [Ending::Reached, Ending::Silent, Ending::Compacted] {
        assert!(endings.contains(&ending), "no run with helpers was {ending:?}");
    }
}

/// Returns the number of passes and of helpers that a prompt client needs for all of `history`.
fn cost(history: &History, end: i64) -> (usize, usize) {
    let usage = HelperUsage::default();
    let mut model = Model::new(history, end, &usage);
    model.run_promptly(100).unwrap();
    assert_eq!(model.delivered.len(), history.0.len());
    (model.passes, model.created)
}

#[test]
fn dense_history_takes_a_pass_for_16_batches() {
    assert_eq!(cost(&History::dense(33_000, 100), 33_000), (3, 30));
}

#[test]
fn short_batch_and_large_values_get_no_helpers() {
    assert_eq!(cost(&History::dense(999, 100), 50_000), (1, 0));
    assert_eq!(cost(&History::dense(3000, 10_000), 3000), (3, 0));
}

#[test]
fn helpers_stop_after_a_wasteful_round() {
    // All helpers start in the silence after the first burst, and receive the second.
    let bursts = (0..5).flat_map(|burst| (1..=1000).map(move |at| (burst * 20_000 + at, 100)));
    assert_eq!(cost(&History::new(bursts), 81_000), (5, 15));
}

#[test]
fn furthest_helpers_are_canceled_if_the_values_grow() {
    let size = |revision| if revision > 1000 { 10_000 } else { 0 };
    let history = History::new((1..=9000).map(|revision| (revision, size(revision))));
    let usage = HelperUsage::default();
    let mut model = Model::new(&history, 9000, &usage);
    assert_eq!(model.run_promptly(2), None);
    // The first watcher has delivered its batch, and one 10 MB batch of a helper fitted.
    assert_eq!(model.delivered.len(), 3000);
}

#[test]
fn ranges_share_the_helpers() {
    let history = History::dense(12_000, 0);
    let usage = HelperUsage::default();
    let mut models = [(); 3].map(|()| Model::new(&history, 12_000, &usage));
    for model in &mut models {
        model.run_promptly(1);
    }
    assert_eq!(models.each_ref().map(|model| model.created), [10, 5, 0]);
}
