//! Tests of the checker. It must accept the histories of a correct model, and reject each history
//! that has a planted fault.

use etcdkit::testing::disk::simulator::Random;

use super::*;
use crate::support::sweep::seeds;

const KEYS: u64 = 5;

fn key(random: &mut Random) -> String {
    format!("k{}", random.draw() % KEYS)
}

/// Generates a correct history of overlapping calls. Each call takes effect between its start and
/// its end. Some replies are lost, before or after the call takes effect.
fn history(seed: u64) -> History {
    let mut random = Random::new(seed);
    let mut history = History::default();
    let mut replay = Replay::of(&[]);
    // For each client: the index of its call in flight, and whether that call has taken effect.
    let mut busy: Vec<Option<(usize, bool)>> = vec![None; 6];
    for time in 0..1500 {
        let client = (random.draw() % 6) as usize;
        match busy[client] {
            None => {
                let call = random_call(&mut random, &replay, time);
                history.ops.push(Op { start: time, end: u64::MAX, call });
                busy[client] = Some((history.ops.len() - 1, false));
            }
            Some((number, false)) => {
                apply(&mut history, &mut replay, number);
                busy[client] = Some((number, true));
                if random.one_in(12) {
                    lose_reply(&mut history.ops[number]);
                    busy[client] = None;
                }
            }
            Some((number, true)) => {
                history.ops[number].end = time;
                busy[client] = None;
            }
        }
    }
    // Calls that are still in flight get no reply.
    for (number, _) in busy.into_iter().flatten() {
        lose_reply(&mut history.ops[number]);
    }
    history.ops.retain(|op| op.end < u64::MAX || matches!(op.call, Call::Write(..)));
    for (from, until, first) in [("a", "z", 2), ("k1", "k3", 20)] {
        let (from, until, complete) = (from.to_owned(), until.to_owned(), replay.head);
        let in_range = |change: &&(i64, String, Option<Kv>)| {
            change.0 >= first && from <= change.1 && change.1 < until
        };
        let delivered = replay.changes.iter().filter(in_range).cloned().collect();
        history.watches.push(WatchHistory { from, until, first, complete, delivered });
    }
    history
}

fn lose_reply(op: &mut Op) {
    if let Call::Write(_, outcome) = &mut op.call {
        *outcome = Outcome::Unknown;
    }
    op.end = u64::MAX;
}

fn random_call(random: &mut Random, replay: &Replay, time: u64) -> Call {
    let write =
        |when, then, otherwise| Call::Write(Write { when, then, otherwise }, Outcome::Unknown);
    let put = |key, tag: &str| Step::Put(key, format!("{tag}{time}"));
    match random.draw() % 8 {
        0..=2 => write(None, vec![put(key(random), "v")], Vec::new()),
        3 => write(None, vec![Step::Delete(key(random))], Vec::new()),
        4 | 5 => {
            let name = key(random);
            let modified = replay.get(&name, replay.head).map_or(0, |kv| kv.modified);
            let then =
                vec![Step::Get(name.clone()), put(name.clone(), "t"), Step::Get(name.clone())];
            write(Some((name.clone(), modified)), then, vec![Step::Get(name)])
        }
        6 => Call::Read {
            from: "a".to_owned(),
            until: "z".to_owned(),
            at: 0,
            revision: 0,
            result: Vec::new(),
        },
        _ => {
            let from = key(random);
            let until = from.clone() + "\0";
            Call::Read { from, until, at: 0, revision: 0, result: Vec::new() }
        }
    }
}

fn apply(history: &mut History, replay: &mut Replay, number: usize) {
    match &mut history.ops[number].call {
        Call::Write(write, outcome) => {
            let (succeeded, events, answers) = replay.run(write, replay.head);
            if !events.is_empty() {
                replay.add(&events);
                history.log.push(events);
            }
            *outcome = Outcome::Done { revision: replay.head, succeeded, answers };
        }
        Call::Read { from, until, revision, result, .. } => {
            *revision = replay.head;
            *result = replay.range(from, until, *revision);
        }
        Call::Notified(_) => {}
    }
}

/// Returns the index of the first matching call after the first third of the history.
fn find(history: &History, matches: impl Fn(&Op) -> bool) -> usize {
    let third = history.ops.len() / 3;
    let after = history.ops[third..].iter().position(matches);
    third + after.expect("the history has every kind of call")
}

/// Returns the index and revision of an acknowledged put.
fn acknowledged_put(history: &History) -> (usize, i64) {
    let number = find(history, |op| {
        matches!(&op.call, Call::Write(write, Outcome::Done { .. })
            if matches!(write.then.as_slice(), [Step::Put(..)]))
    });
    let Call::Write(_, Outcome::Done { revision, .. }) = &history.ops[number].call else {
        unreachable!("`find` matched this pattern")
    };
    (number, *revision)
}

#[test]
fn correct_histories_pass() {
    for seed in 0..100 {
        let history = history(seed);
        assert!(history.log.len() > 100 && history.ops.len() > 300);
        history.check().unwrap_or_else(|result| panic!("seed {seed}: {result}"));
    }
}

#[test]
fn each_planted_fault_is_detected() {
    type Plant = fn(&mut History);
    // The fault, a part of the checker's message, and the function that plants the fault.
    let plants: [(&str, &str, Plant); 13] = [
        ("a stale read", "the log has the opposite order", |history| {
            let replay = Replay::of(&history.log);
            let read = find(history, |op| {
                let Call::Read { revision, .. } = op.call else { return false };
                history.ops.iter().filter(|other| other.end < op.start).any(|other| {
                    matches!(other.call,
                        Call::Read { revision: seen, .. }
                        | Call::Write(_, Outcome::Done { revision: seen, .. })
                        if seen == revision)
                })
            });
            if let Call::Read { revision, result, from, until, .. } = &mut history.ops[read].call {
                *revision -= 1;
                *result = replay.range(from, until, *revision);
            }
        }),
        ("a read with older content than its revision", "expected", |history| {
            let replay = Replay::of(&history.log);
            let whole = |op: &Op| matches!(&op.call, Call::Read { from, .. } if from == "a");
            let read = find(history, whole);
            if let Call::Read { revision, result, from, until, .. } = &mut history.ops[read].call {
                *result = replay.range(from, until, *revision - 1);
            }
        }),
        ("the last acknowledged write lost", "lost", |history| {
            let (number, revision) = acknowledged_put(history);
            history.ops.truncate(number + 1);
            history.watches.clear();
            history.log.truncate((revision - 2) as usize);
        }),
        ("an acknowledged write lost and its revision reused", "", |history| {
            let (_, revision) = acknowledged_put(history);
            history.log.remove((revision - 2) as usize);
            history.watches.clear();
        }),
        ("applied twice", "", |history| {
            let (_, revision) = acknowledged_put(history);
            let events = history.log[(revision - 2) as usize].clone();
            history.log.push(events);
            history.watches.clear();
        }),
        ("a write without an answer applied twice", "twice", |history| {
            let (number, revision) = acknowledged_put(history);
            lose_reply(&mut history.ops[number]);
            let events = history.log[(revision - 2) as usize].clone();
            history.log.push(events);
            history.watches.clear();
        }),
        ("a rejected write applied", "nobody wrote", |history| {
            let (number, _) = acknowledged_put(history);
            if let Call::Write(_, outcome) = &mut history.ops[number].call {
                *outcome = Outcome::Rejected;
            }
        }),
        ("one revision acknowledged to two calls", "one revision", |history| {
            let (number, _) = acknowledged_put(history);
            let again = history.ops[number].clone();
            history.ops.push(again);
        }),
        ("the other branch of a transaction", "expected", |history| {
            let txn = find(history, |op| {
                matches!(&op.call, Call::Write(write, Outcome::Done { .. })
                if write.when.is_some())
            });
            if let Call::Write(_, Outcome::Done { succeeded, .. }) = &mut history.ops[txn].call {
                *succeeded = !*succeeded;
            }
        }),
        ("a read of a later write", "", |history| {
            let replay = Replay::of(&history.log);
            let read = find(history, |op| matches!(op.call, Call::Read { .. }));
            let last = replay.head;
            if let Call::Read { revision, result, from, until, .. } = &mut history.ops[read].call {
                *revision = last;
                *result = replay.range(from, until, last);
            }
        }),
        ("two events swapped", "received", |history| history.watches[0].delivered.swap(50, 51)),
        ("an event left out", "received", |history| drop(history.watches[0].delivered.remove(50))),
        ("an event delivered twice", "received", |history| {
            let event = history.watches[0].delivered[50].clone();
            history.watches[0].delivered.insert(51, event);
        }),
    ];
    for (name, message, plant) in plants {
        for seed in 0..seeds(10) {
            let mut history = history(seed);
            plant(&mut history);
            let result = history.check().err();
            let result = result.unwrap_or_else(|| panic!("{name}: not found in seed {seed}"));
            assert!(result.contains(message), "{name}: {result}");
        }
    }
}

/// Every delivered event is correct, but the last one is missing.
#[test]
fn watch_that_stops_early_is_detected() {
    let mut history = history(1);
    history.watches[0].delivered.pop();
    assert!(history.check().unwrap_err().contains("did not receive"));
}
