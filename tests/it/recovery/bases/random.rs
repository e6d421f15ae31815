//! `ekutl salvage --base` on seeded histories with a restore or a rollback.

use std::collections::BTreeMap;

use etcdkit::testing::server::WriteRequest;
use fastrand::Rng;

use super::recorded::record;
use crate::recovery::workspace::{DB, Workspace, compact, guarded};
use crate::support::node::put;
use crate::support::requests;
use crate::support::sweep::seeds;

/// The key and the value of each revision from 2 on. A delete has no value.
#[derive(Clone, Default)]
struct History(Vec<(String, Option<String>)>);

impl History {
    fn revision(&self) -> i64 {
        self.0.len() as i64 + 1
    }

    /// Returns the value and the mod revision of each key.
    fn keys_at(&self, revision: i64) -> BTreeMap<&str, (&str, i64)> {
        let mut keys = BTreeMap::new();
        for ((key, value), modified) in self.0.iter().zip(2..=revision) {
            match value {
                Some(value) => keys.insert(&**key, (&**value, modified)),
                None => keys.remove(&**key),
            };
        }
        keys
    }

    /// Returns the revision, and what `ekutl get` prints for all keys.
    fn listing(&self, revision: i64) -> (Option<i64>, String) {
        let keys = self.keys_at(revision);
        (
            Some(revision),
            keys.iter().flat_map(|(key, (value, _))| [key, "\n", value, "\n"]).collect(),
        )
    }

    /// Sends puts, heartbeats, deletes and failing comparisons. Returns the last index.
    fn write(&mut self, work: &Workspace, random: &mut Rng) -> u64 {
        let mut sent = Vec::new();
        for _ in 0..random.u8(20..40) {
            let (key, value) = match random.u8(..10) {
                0..3 => ("beat".to_owned(), Some("alive".to_owned())),
                kind => (
                    format!("key/{}", random.u8(..30)),
                    (kind > 4).then(|| random.u64(..).to_string()),
                ),
            };
            let modified = self.keys_at(self.revision()).get(&*key).map_or(0, |pair| pair.1);
            let request = match &value {
                Some(value) => put(&key, value),
                None => WriteRequest::DeleteRange(requests::delete(&key, "")),
            };
            let kind = random.u8(..10);
            sent.push(match kind {
                0 => guarded(1, request),
                1..7 => guarded(modified, request),
                _ => request,
            });
            if kind > 0 && (value.is_some() || modified > 0) {
                self.0.push((key, value));
            }
        }
        work.serve(sent)
    }
}

/// Saves `NAME.db`, and `NAME-recorded.db` with the older index of a continuous backup.
fn back_up(work: &Workspace, name: &str, snapshot_index: u64) {
    work.expect(0, &format!("ekutl salvage {DB} --out {name}.db"));
    record(work, snapshot_index, &format!("{name}-recorded.db"));
}

fn orders(bases: &[String]) -> Vec<String> {
    let starting_with = |first: usize| {
        let rest = orders(&[&bases[..first], &bases[first + 1..]].concat());
        rest.into_iter().map(move |rest| format!("--base {} {rest}", bases[first]))
    };
    if bases.is_empty() {
        vec![String::new()]
    } else {
        (0..bases.len()).flat_map(starting_with).collect()
    }
}

/// Returns whether a base from before a restore gave a complete result with a purged WAL.
fn check(seed: u64) -> bool {
    let random = &mut Rng::with_seed(seed);
    let (full, mut history) = (Workspace::serving([]), History::default());
    let first = history.write(&full, random);
    back_up(&full, "old", 3);
    history.write(&full, random);
    back_up(&full, "fork", first);
    full.expect(0, "cp -r data disk");
    history.clone().write(&full, random);
    back_up(&full, "abandoned", first);
    let (is_restored, is_purged) = (seed.is_multiple_of(2), seed % 4 < 2);
    let undo =
        if is_restored { "ekutl snapshot restore fork.db --data-dir data" } else { "mv disk data" };
    full.expect(0, &format!("rm -r data; {undo}"));
    let restart = full.serve([]);
    let start = history.write(&full, random);
    full.serve([compact(history.revision() - random.i64(0..20))]);
    history.write(&full, random);
    back_up(&full, "reached", restart);
    history.write(&full, random);
    let work = if is_purged { full.purged(start) } else { Workspace::copy_of(&full.path("data")) };
    let end = history.revision();
    history.write(&full, random);
    back_up(&full, "newer", start);
    work.expect(
        0,
        &format!("cp '{}'*.db .; cp -r data lost; rm lost/member/snap/db", full.path("").display()),
    );

    let salvage = |arguments: &str| {
        let ran =
            work.run(&format!("rm -f out.db; ekutl salvage {arguments} --out out.db -w json"));
        let is_rejected = ran.stderr.contains("another history");
        assert!(
            !is_rejected || ran.stderr.contains("abandoned"),
            "seed {seed}, {arguments}: {ran:?}"
        );
        let report: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap_or_default();
        (ran.code, (report["revision"].as_i64(), work.run("ekutl get '' --prefix out.db").stdout))
    };
    for base in ["reached.db", "reached-recorded.db"] {
        assert_eq!(
            salvage(&format!("lost --base {base}")),
            (0, history.listing(end)),
            "seed {seed}, {base}"
        );
    }
    let mut accepts_early_base = false;
    for count in [1, 1, 1, 1, 2, 2, 3] {
        let mut names = ["old", "fork", "abandoned", "reached", "newer"];
        random.shuffle(&mut names);
        let bases = names.map(|name| format!("{name}{}.db", ["", "-recorded"][random.usize(..2)]));
        let mut input = ["data", "lost"][random.usize(..2)].to_owned();
        let mut revision = if names[..count].contains(&"newer") { history.revision() } else { end };
        if random.bool() {
            revision = random.i64(2..=end);
            input += &format!(" --to-rev {revision}");
        }
        let orders = orders(&bases[..count]);
        let results: Vec<_> =
            orders.iter().map(|bases| salvage(&format!("{input} {bases}"))).collect();
        let label = format!("seed {seed}, {input} {}", orders[0]);
        assert!(results.iter().all(|result| *result == results[0]), "{label}: {results:?}");
        let is_reached = names[..count].contains(&"reached") && !input.contains("--to-rev");
        if is_reached && !names[..count].iter().any(|name| ["abandoned", "newer"].contains(name)) {
            assert_eq!(results[0].0, 0, "{label}");
        }
        if let (0, keys) = &results[0] {
            assert_eq!(*keys, history.listing(revision), "{label}");
            accepts_early_base |= names[..count].iter().any(|name| ["old", "fork"].contains(name));
        }
    }
    is_restored && is_purged && accepts_early_base
}

#[test]
fn complete_result_is_right_and_valid_bases_are_accepted_in_any_order() {
    for seed in 0..seeds(4) {
        check(seed);
    }
}

#[test]
fn index_from_before_a_restore_raises_no_alarm_after_a_wal_purge() {
    assert!(check(92), "this seed no longer has that situation");
}
