//! Checks that a history of client calls is linearizable. It needs no search, because the revision
//! of each successful write gives its position in the order.
//!
//! A history has three parts: the calls with their start and end times, the events that each watch
//! received, and the log. The log lists the changes of each revision, as a final watch from the
//! first revision reports them. The checker enforces these rules:
//!
//! 1. Every acknowledged write is in the log at its revision, and that revision has nothing else.
//! 2. Exactly one call wrote each revision. A rejected call wrote none.
//! 3. If a call ended before another began, the log does not have them in the opposite order.
//! 4. Every read, transaction result and watch event equals a replay of the log.
//!
//! A write with an unknown outcome may appear at most once. Values are unique, so they identify
//! such a write. A deletion has no value, so the checker matches it with any unknown deletion of
//! the same key that started early enough. Matching in log order makes every choice equally good,
//! because a call that can explain one revision can also explain any later one.

use std::collections::{BTreeMap, HashMap};

mod planted;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Kv {
    pub(crate) key: String,
    pub(crate) value: String,
    pub(crate) create: i64,
    pub(crate) modified: i64,
    pub(crate) version: i64,
}

/// A key and its new value, or `None` for a deletion.
pub(crate) type Event = (String, Option<String>);

#[derive(Debug, Clone)]
pub(crate) enum Step {
    Put(String, String),
    Delete(String),
    Get(String),
}

/// A transaction. `when` holds a key and its required `mod_revision`, or 0 if the key must not
/// exist. A plain put or deletion has no `when`.
#[derive(Debug, Clone)]
pub(crate) struct Write {
    pub(crate) when: Option<(String, i64)>,
    pub(crate) then: Vec<Step>,
    pub(crate) otherwise: Vec<Step>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Answer {
    Put,
    Deleted(i64),
    Got(Option<Kv>),
}

#[derive(Debug, Clone)]
pub(crate) enum Outcome {
    Done { revision: i64, succeeded: bool, answers: Vec<Answer> },
    Rejected,
    Unknown,
}

#[derive(Debug, Clone)]
pub(crate) enum Call {
    Write(Write, Outcome),
    /// A read of the keys `from..until` at revision `at`, where 0 is the newest. `revision` and
    /// `result` are from the response.
    Read {
        from: String,
        until: String,
        at: i64,
        revision: i64,
        result: Vec<Kv>,
    },
    /// A watcher received the events of this revision.
    Notified(i64),
}

#[derive(Debug, Clone)]
pub(crate) struct Op {
    pub(crate) start: u64,
    pub(crate) end: u64,
    pub(crate) call: Call,
}

/// The events of a watch on the keys `from..until` that started at revision `first`. The watch must
/// have received every event up to revision `complete`.
#[derive(Debug, Clone, Default)]
pub(crate) struct WatchHistory {
    pub(crate) from: String,
    pub(crate) until: String,
    pub(crate) first: i64,
    pub(crate) complete: i64,
    /// The revision, the key, and its new record or `None` for a deletion.
    pub(crate) delivered: Vec<(i64, String, Option<Kv>)>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct History {
    pub(crate) ops: Vec<Op>,
    pub(crate) watches: Vec<WatchHistory>,
    /// The changes of each revision, starting at revision 2.
    pub(crate) log: Vec<Vec<Event>>,
}

/// A model of the store, with every version of every key and every change in order.
#[derive(Debug, Default)]
pub(crate) struct Replay {
    keys: BTreeMap<String, Vec<(i64, Option<Kv>)>>,
    changes: Vec<(i64, String, Option<Kv>)>,
    pub(crate) head: i64,
}

impl Replay {
    pub(crate) fn of(log: &[Vec<Event>]) -> Self {
        let mut replay = Self { head: 1, ..Self::default() };
        for events in log {
            replay.add(events);
        }
        replay
    }

    pub(crate) fn add(&mut self, events: &[Event]) {
        self.head += 1;
        let modified = self.head;
        for (key, value) in events {
            let kv = value.clone().map(|value| {
                let last = self.get(key, modified);
                let create = last.map_or(modified, |kv| kv.create);
                let version = last.map_or(1, |kv| kv.version + 1);
                Kv { key: key.clone(), value, create, modified, version }
            });
            self.changes.push((modified, key.clone(), kv.clone()));
            self.keys.entry(key.clone()).or_default().push((modified, kv));
        }
    }

    pub(crate) fn get(&self, key: &str, at: i64) -> Option<&Kv> {
        let versions = self.keys.get(key)?;
        let until = versions.partition_point(|(revision, _)| *revision <= at);
        versions[..until].last()?.1.as_ref()
    }

    pub(crate) fn range(&self, from: &str, until: &str, at: i64) -> Vec<Kv> {
        let keys = self.keys.range(from.to_owned()..until.to_owned());
        keys.filter_map(|(key, _)| self.get(key, at).cloned()).collect()
    }

    /// Evaluates `write` after revision `at`. Returns whether its condition held, its changes and
    /// its responses.
    pub(crate) fn run(&self, write: &Write, at: i64) -> (bool, Vec<Event>, Vec<Answer>) {
        let holds = write.when.as_ref().is_none_or(|(key, revision)| {
            self.get(key, at).map_or(0, |kv| kv.modified) == *revision
        });
        let (mut events, mut answers) = (Vec::<Event>::new(), Vec::new());
        for step in if holds { &write.then } else { &write.otherwise } {
            let now = |key: &str| match events.iter().rfind(|(name, _)| name == key) {
                None => self.get(key, at).cloned(),
                Some((_, None)) => None,
                Some((_, Some(value))) => {
                    let last = self.get(key, at);
                    let create = last.map_or(at + 1, |kv| kv.create);
                    let version = last.map_or(1, |kv| kv.version + 1);
                    let (key, value) = (key.to_owned(), value.clone());
                    Some(Kv { key, value, create, modified: at + 1, version })
                }
            };
            match step {
                Step::Get(key) => answers.push(Answer::Got(now(key))),
                Step::Put(key, value) => {
                    events.push((key.clone(), Some(value.clone())));
                    answers.push(Answer::Put);
                }
                Step::Delete(key) => {
                    let exists = now(key).is_some();
                    if exists {
                        events.push((key.clone(), None));
                    }
                    answers.push(Answer::Deleted(exists.into()));
                }
            }
        }
        (holds, events, answers)
    }
}

impl History {
    /// Returns an error that describes the first violation.
    pub(crate) fn check(&self) -> Result<(), String> {
        let replay = Replay::of(&self.log);
        let positions = self.positions(&replay)?;
        self.check_contents(&replay, &positions)?;
        self.check_order(&positions)?;
        self.watches.iter().try_for_each(|watched| check_watch(&replay, watched))
    }

    /// Returns each call's revision, with `true` if the call wrote it and `false` if it only saw
    /// it. The entry is `None` for a call without a known effect.
    fn positions(&self, replay: &Replay) -> Result<Vec<Option<(i64, bool)>>, String> {
        let mut positions = vec![None; self.ops.len()];
        let mut writers: Vec<Option<usize>> = vec![None; self.log.len()];
        let mut values: HashMap<&str, usize> = HashMap::new();
        let mut deletes: HashMap<&str, Vec<usize>> = HashMap::new();
        for (number, op) in self.ops.iter().enumerate() {
            match &op.call {
                Call::Read { revision, .. } | Call::Notified(revision) => {
                    positions[number] = Some((*revision, false));
                }
                Call::Write(write, Outcome::Done { revision, answers, .. }) => {
                    let wrote = |answer: &Answer| match answer {
                        Answer::Put => true,
                        Answer::Deleted(count) => *count > 0,
                        Answer::Got(_) => false,
                    };
                    let wrote = answers.iter().any(wrote);
                    positions[number] = Some((*revision, wrote));
                    let index = usize::try_from(revision - 2).ok().filter(|at| *at < writers.len());
                    match index {
                        Some(index) if wrote => {
                            if let Some(other) = writers[index].replace(number) {
                                let other = &self.ops[other];
                                return Err(format!("one revision for {op:?} and {other:?}"));
                            }
                        }
                        None if wrote => {
                            return Err(format!("lost: the log ends before {op:?}, of {write:?}"));
                        }
                        _ => {}
                    }
                }
                Call::Write(write, Outcome::Unknown) => {
                    for step in write.then.iter().chain(&write.otherwise) {
                        if let Step::Put(_, value) = step {
                            values.insert(value, number);
                        }
                    }
                    let changes = write.then.iter().filter(|step| !matches!(step, Step::Get(_)));
                    if let [Step::Delete(key)] = changes.collect::<Vec<_>>().as_slice() {
                        deletes.entry(key).or_default().push(number);
                    }
                }
                Call::Write(_, Outcome::Rejected) => {}
            }
        }
        if let Some((position, op)) = (positions.iter().zip(&self.ops))
            .find(|(position, _)| position.is_some_and(|(revision, _)| revision > replay.head))
        {
            return Err(format!("lost: the log ends before {position:?}, seen by {op:?}"));
        }
        // The latest time at which each revision can have been written. That is the end of the
        // first call that saw this revision or a later one.
        let mut latest = vec![u64::MAX; self.log.len() + 1];
        for (position, op) in positions.iter().zip(&self.ops) {
            if let Some(index) = position.and_then(|(at, _)| usize::try_from(at - 2).ok()) {
                latest[index] = latest[index].min(op.end);
            }
        }
        for index in (0..self.log.len()).rev() {
            latest[index] = latest[index].min(latest[index + 1]);
        }
        for (index, events) in self.log.iter().enumerate() {
            if writers[index].is_some() {
                continue;
            }
            let revision = index as i64 + 2;
            let put = events.iter().find_map(|(_, value)| value.as_deref());
            let writer = match (put, events.as_slice()) {
                (Some(value), _) => values.get(value).copied(),
                (None, [(key, None)]) => deletes.get_mut(key.as_str()).and_then(|numbers| {
                    let early = |number: &usize| self.ops[*number].start <= latest[index];
                    let at = numbers.iter().position(early)?;
                    Some(numbers.swap_remove(at))
                }),
                _ => None,
            };
            let Some(number) = writer else {
                return Err(format!("nobody wrote revision {revision}: {events:?}"));
            };
            if let Some((other, _)) = positions[number].replace((revision, true)) {
                let op = &self.ops[number];
                return Err(format!("twice, at {other} and {revision}: {op:?}"));
            }
        }
        Ok(positions)
    }

    fn check_contents(
        &self,
        replay: &Replay,
        positions: &[Option<(i64, bool)>],
    ) -> Result<(), String> {
        for (op, position) in self.ops.iter().zip(positions) {
            match (&op.call, position) {
                (Call::Write(write, outcome), Some((revision, wrote))) => {
                    let before = revision - i64::from(*wrote);
                    let (branch, events, expected) = replay.run(write, before);
                    let logged: &[Event] =
                        if *wrote { &self.log[(revision - 2) as usize] } else { &[] };
                    if events != logged {
                        return Err(format!("revision {revision} is {logged:?}, not {op:?}"));
                    }
                    if let Outcome::Done { succeeded, answers, .. } = outcome
                        && (*succeeded != branch || *answers != expected)
                    {
                        return Err(format!("expected {branch} {expected:?}: {op:?}"));
                    }
                }
                (Call::Read { from, until, at, revision, result }, _) => {
                    let at = if *at == 0 { *revision } else { *at };
                    let expected = replay.range(from, until, at);
                    if *result != expected {
                        return Err(format!("expected {expected:?}: {op:?}"));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn check_order(&self, positions: &[Option<(i64, bool)>]) -> Result<(), String> {
        let placed =
            || self.ops.iter().zip(positions).filter_map(|(op, position)| Some((op, (*position)?)));
        let mut ended: Vec<_> =
            placed().map(|(op, (revision, _))| (op.end, revision, op)).collect();
        ended.sort_by_key(|(end, ..)| *end);
        let mut begun: Vec<_> = placed().collect();
        begun.sort_by_key(|(op, _)| op.start);
        let (mut next, mut newest) = (0, None::<(i64, &Op)>);
        for (op, (revision, wrote)) in begun {
            while let Some((_, seen, other)) = ended.get(next).filter(|(end, ..)| *end < op.start) {
                if newest.is_none_or(|(newest, _)| newest < *seen) {
                    newest = Some((*seen, other));
                }
                next += 1;
            }
            let Some((floor, other)) = newest else { continue };
            // A watcher may lag. Every other call must see the newest revision.
            let may_lag = matches!(op.call, Call::Notified(_));
            if !may_lag && (revision < floor || wrote && revision == floor) {
                return Err(format!(
                    "{op:?} is after {other:?}, but the log has the opposite order"
                ));
            }
        }
        Ok(())
    }
}

fn check_watch(replay: &Replay, watched: &WatchHistory) -> Result<(), String> {
    let WatchHistory { from, until, first, complete, delivered } = watched;
    let in_range = |key: &String| from <= key && key < until;
    let expected = replay.changes.iter().filter(|(at, key, _)| at >= first && in_range(key));
    let mut expected = expected.peekable();
    let mut last = 0;
    for event in delivered {
        let wanted = expected.next();
        if wanted != Some(event) {
            return Err(format!("a watch from {first}: expected {wanted:?}, received {event:?}"));
        }
        last = event.0;
    }
    match expected.peek() {
        Some(event) if event.0 <= *complete || event.0 == last => {
            Err(format!("a watch from {first} did not receive {event:?}"))
        }
        _ => Ok(()),
    }
}
