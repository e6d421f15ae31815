//! A record counts once, and only for the member that wrote it.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};

use super::harness::{READY, SLOW_SYNC, identify, recorded, report, report_of, rows, start, zap};
use crate::support::sweep;

const INCIDENTS: &[&str] = &[
    "3.4-failover",
    "3.5-failover",
    "3.7-failover",
    "3.5-crashes",
    "3.5-disk",
    "3.5-partition",
    "3.5-pause",
];

/// A log whose start was rotated away. Only member 2 has a slow disk.
fn rotated(id: u32) -> String {
    let sync = if id == 2 { zap(300, "warn", SLOW_SYNC) } else { String::new() };
    zap(1, "info", "compacted") + &sync + &identify(1200, id)
}

#[test]
fn joined_logs_are_split_at_a_heading_or_where_time_turns() {
    let heading =
        |id| format!("==== START logs for container etcd of pod kube-system/e{id} ====\n");
    let dump = [1, 2, 3].map(|id| heading(id) + &rotated(id)).concat();
    assert_eq!(rows(&report(dump)["problems"], "member"), ["e2"]);
    let joined = [1, 2, 3].map(rotated).concat();
    assert_eq!(rows(&report(&joined)["problems"], "member"), ["2"]);
    let reversed: String = joined.split_inclusive('\n').rev().collect();
    assert_eq!(rows(&report(reversed)["problems"], "member"), ["2"]);
}

#[test]
fn a_record_without_proof_has_no_member() {
    let sync = zap(5, "warn", SLOW_SYNC);
    for log in [
        identify(1, 1) + &sync + &identify(9, 2),
        identify(1, 1) + &sync + &identify(6, 1) + &identify(7, 2) + &identify(8, 1),
        start(3, "a", "") + &start(4, "b", "") + &sync,
        rotated(1) + &sync,
        identify(7, 1) + &identify(9, 2) + &sync + &identify(6, 1),
    ] {
        let report = report(&log);
        assert_eq!(rows(&report["problems"], "member"), ["unknown"], "{log}");
        assert!(!rows(&report["members"], "name").contains(&"unknown".into()));
    }
}

#[test]
fn a_copy_counts_once_and_an_equal_record_of_another_member_counts() {
    let sync = zap(5, "warn", SLOW_SYNC);
    let log = |id| sync.clone() + &identify(9, id);
    let report = report_of(&[("a", log(1)), ("b", log(2)), ("c", log(1))]);
    assert_eq!(rows(&report["problems"], "member count"), ["1 1", "2 1"]);
    assert_eq!(
        rows(&report_of(&[("a", &sync), ("b", &sync)])["problems"], "member count"),
        ["a 1"]
    );
}

#[test]
fn a_mixed_log_of_3_4_keeps_its_outage() {
    let logs = ["m1", "m2", "m3"].map(|it| (it, recorded(&format!("3.4-failover/{it}"))));
    let mixed = report(interleave(&logs, |_, line| format!("{line}\n")));
    assert_eq!(rows(&mixed["problems"], "kind member"), ["unreachable-peer unknown"]);
}

#[test]
fn a_proxy_is_no_member() {
    let from = |caller| zap(2, "warn", "text").replace("etcdserver/server", caller);
    for proxy in [from("zapgrpc/zapgrpc"), from("flags/flag") + &from("etcdmain/grpc_proxy")] {
        let report = report_of(&[("etcd", start(1, "a", "")), ("metrics", proxy)]);
        assert_eq!(rows(&report["members"], "name"), ["a"]);
        assert_eq!((&report["lines"]["etcd"], &report["warnings"]), (&json!(1), &json!([])));
    }
}

#[test]
fn a_start_in_another_cluster_ends_no_problem() {
    let log = |at, id| {
        let ids =
            format!(r#"restarting local member|"cluster-id":"c{id}","local-member-id":"{id}""#);
        start(at, "e", "") + &zap(at, "info", &ids) + &zap(at + 1, "info", READY)
    };
    let (failed, later) = (log(1, 1) + "panic: invalid page type\n", log(900, 2));
    let apart = report_of(&[("prod.log", &failed), ("stage.log", &later)]);
    assert_eq!(rows(&apart["problems"], "member ended"), ["e (prod)"]);
    // In one log, this is a restore.
    assert_eq!(rows(&report(failed + &later)["problems"], "member ended"), ["e ended"]);
}

/// Returns every count of a report, by its subject and member.
fn counts(report: &Value) -> BTreeMap<(String, String), u64> {
    let mut counts = BTreeMap::new();
    for (list, subject, number) in [
        (&report["problems"], "kind", "count"),
        (&report["warnings"], "none", "count"),
        (&report["slowRequests"]["expensive"], "prefix", "totalBytes"),
    ] {
        for item in list.as_array().unwrap() {
            let text = |field: &str| item[field].as_str().unwrap_or_default().to_owned();
            *counts.entry((text(subject), text("member"))).or_default() +=
                item[number].as_u64().unwrap();
        }
    }
    counts
}

#[test]
fn failed_probes_count_wherever_an_excerpt_begins() {
    let log = recorded("3.5-partition/m2");
    let probe = "prober detected unhealthy status";
    for (at, _) in log.match_indices(probe) {
        let excerpt = log[at..].split_once('\n').unwrap().1.to_owned();
        let found = counts(&report_of(&[("a", excerpt), ("b", log.clone())]));
        let key = ("unreachable-peer".to_owned(), "m2".to_owned());
        assert_eq!(found[&key], log.matches(probe).count() as u64, "byte {at}");
    }
}

#[test]
fn an_excerpt_of_crashes_adds_nothing_in_either_order() {
    let log = recorded("3.5-crashes/m3");
    let lines = Vec::from_iter(log.split_inclusive('\n').take(300));
    let whole = lines.concat();
    let expected = counts(&report(&whole));
    for kind in ["damaged-database", "missing-database", "already-bootstrapped", "lost-entries"] {
        assert_eq!(expected[&(kind.into(), "m3".into())], 1, "{kind}");
    }
    let events = ["panic", "fatal", "failed to find remote peer"];
    let event_at = |at: &usize| events.iter().find(|it| lines[*at].contains(*it));
    let cuts = (0..lines.len()).filter(|at| event_at(at).is_some());
    for at in sweep::choose(cuts, |at| [format!("{:?}", event_at(at))]) {
        for excerpt in [lines[..at].concat(), lines[at..].concat()] {
            for [first, second] in [["a", "b"], ["b", "a"]] {
                let found = counts(&report_of(&[(first, &whole), (second, &excerpt)]));
                assert_eq!(found, expected, "cut at line {at}, with the whole log in {first}");
            }
        }
    }
}

#[test]
fn a_later_restart_explains_no_earlier_warning() {
    let unknown_peer = |at| zap(at, "warn", "failed to find remote peer in cluster");
    let log = unknown_peer(1) + &start(5, "m", "") + &unknown_peer(6);
    assert_eq!(rows(&report_of(&[("a", &log), ("b", &log)])["warnings"], "count"), ["1"]);
}

/// Merges logs by time, as a collector does. A line without a time follows its predecessor.
fn interleave(logs: &[(&str, String)], wrap: impl Fn(&str, &str) -> String) -> String {
    let mut lines = Vec::new();
    for (name, log) in logs {
        let mut time = "";
        for line in log.lines() {
            time = time
                .max(line.find("2026-").and_then(|at| line.get(at + 11..at + 26)).unwrap_or(""));
            lines.push((time, wrap(name, line) + "\n"));
        }
    }
    lines.sort_by_key(|line| line.0);
    lines.into_iter().map(|line| line.1).collect()
}

/// Checks the logs mixed without prefixes, alone and beside the originals. Files are read by name.
fn check_mixed(logs: &[(&str, String)]) {
    let expected = counts(&report_of(logs));
    let mixed = interleave(logs, |_, line| line.to_owned());
    for (name, others) in [("alone", &[][..]), ("ahead", logs), ("trailing", logs)] {
        let found = counts(&report_of(&[&[(name, mixed.clone())], others].concat()));
        for (key, count) in &found {
            let total = |it: &BTreeMap<(String, _), u64>| -> u64 {
                it.iter().filter(|it| it.0.0 == key.0).map(|it| it.1).sum()
            };
            let case = format!("{name} {key:?}: {found:?} {expected:?}");
            assert!(key.1 == "unknown" || Some(count) <= expected.get(key), "{case}");
            assert!(total(&found) <= total(&expected), "{case}");
        }
    }
}

#[test]
fn mixed_logs_move_no_problem_and_grow_no_count() {
    for incident in sweep::last_or_all(INCIDENTS) {
        check_mixed(&["m1", "m2", "m3"].map(|it| (it, recorded(&format!("{incident}/{it}")))));
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: sweep::seeds(24) as u32,
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_problem_moves_and_no_count_grows(
        incident in select(INCIDENTS),
        names in Just(["m1", "m2", "m3"]).prop_shuffle(),
        (from, to) in (0..50usize, 50..=100usize),
    ) {
        let logs = names.map(|name| (name, recorded(&format!("{incident}/{name}"))));
        let expected = counts(&report_of(&logs));
        let joined = String::from_iter(logs.iter().map(|it| &*it.1));
        let export = interleave(&logs, |pod, line| json!({"line": line, "pod": pod}).to_string());
        let lines = Vec::from_iter(logs[0].1.split_inclusive('\n'));
        let excerpt = lines[lines.len() * from / 100..lines.len() * to / 100].concat();
        for (form, files) in [
            ("joined", vec![("a", joined.clone())]),
            ("repeated", vec![("a", joined.repeat(2))]),
            ("exported", vec![("a", export), ("b", joined.clone())]),
            ("excerpt first", vec![("a", excerpt.clone()), ("b", joined.clone())]),
            ("excerpt last", vec![("a", joined), ("b", excerpt)]),
        ] {
            prop_assert_eq!(&counts(&report_of(&files)), &expected, "{}", form);
        }
        check_mixed(&logs);
    }
}
