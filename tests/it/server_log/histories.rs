//! Conclusions that need several records.

use super::harness::{
    READY, WON, bootstrap, explain, identify, report, report_of, rows, start, zap,
};

const START: &str = r#"starting an etcd server|"name":"a""#;
const FULL: &str = r#"failed to commit tx|"error":"no space left on device""#;

fn slow_read(second: u32, key: &str, end: &str, size: u32) -> String {
    let request = format!(r#""request":"key:\"{key}\" range_end:\"{end}\" ""#);
    let response = format!(r#""response":"range_response_count:5 size:{size}""#);
    zap(second, "warn", &format!(r#"apply request took too long|"took":"2s",{request},{response}"#))
}

#[test]
fn a_crash_loop_is_one_row_and_ends_with_a_good_start() {
    for (middle, row) in [("other", "failed-start 40"), (READY, "crash-loop 40")] {
        let attempt =
            |at| zap(at, "info", START) + &zap(at, "info", middle) + &zap(at, "fatal", FULL);
        let log: String = (0..40).map(attempt).collect();
        let failing = report(&log);
        assert_eq!(rows(&failing["events"], "kind count"), [row]);
        assert_eq!(rows(&failing["problems"], "kind count line ended"), ["disk-full 40 3"]);
        assert_eq!(failing["members"][0]["lastStart"]["failure"], "disk-full");
        let repaired = report(log + &zap(50, "info", START) + &zap(51, "info", READY));
        assert_eq!(rows(&repaired["problems"], "ended sinceLastStart"), ["ended false"]);
    }
}

#[test]
fn an_alarm_ends_when_it_is_disarmed_and_its_replay_does_not_count() {
    let alarm = |at, what| zap(at, "warn", &format!(r#"alarm {what}|"alarm":"NOSPACE""#));
    let log = alarm(0, "raised") + &alarm(1, "disarmed") + &zap(2, "info", START);
    let log = log + &alarm(3, "raised") + &alarm(3, "disarmed") + &zap(4, "info", READY);
    assert_eq!(rows(&report(&log)["problems"], "count ended"), ["1 ended"]);
    let files = [("log", log + &alarm(9, "raised"))];
    assert_eq!(rows(&report_of(&files)["problems"][0]["periods"], "ended"), ["ended", ""]);
    let later = explain(&files, &["-w=json", "--since=2026-01-03"]).json();
    assert_eq!(rows(&later["problems"], "count ended"), ["1"]);
}

#[test]
fn the_last_records_of_a_removed_member_are_no_further_problems() {
    let log = zap(0, "warn", r#"server error|"error":"the member has been permanently removed""#)
        + &zap(0, "warn", "failed to publish local member")
        + &zap(1, "fatal", r#"listener failed|"error":"server is stopping""#);
    assert_eq!(rows(&report(log)["problems"], "kind"), ["removed-member"]);
}

#[test]
fn a_panic_that_the_scheduler_logs_again_counts_once() {
    let log = zap(0, "panic", "detected disallowed v2 WAL")
        + &zap(0, "panic", r#"execute job failed|"panic":"detected disallowed v2 WAL""#);
    assert_eq!(rows(&report(log)["problems"], "count line"), ["1 1"]);
}

#[test]
fn a_reconnection_ends_only_the_rejections_of_that_peer() {
    let peer = r#"added remote peer|"remote-peer-id":"1","remote-peer-urls":["https://[::2]:1"]"#;
    for (host, expected) in [("[::2]", "1 ended"), ("[::3]", "1")] {
        let rejected =
            format!(r#"rejected connection|"remote-addr":"{host}:9","error":"x509: bad""#);
        let log = zap(0, "info", peer)
            + &zap(1, "warn", &rejected)
            + &zap(2, "info", r#"peer became active|"peer-id":"1""#);
        assert_eq!(rows(&report(log)["problems"], "count ended"), [expected]);
    }
}

#[test]
fn a_new_member_is_a_problem_only_until_it_connects() {
    let log = zap(0, "info", r#"added member|"added-peer-id":"1""#)
        + &zap(5, "warn", r#"prober detected unhealthy status|"remote-peer-id":"1""#);
    assert_eq!(rows(&report(&log)["problems"], "kind"), ["unreachable-peer"]);
    let log = log + &zap(9, "info", r#"peer became active|"peer-id":"1""#);
    assert_eq!(rows(&report(log)["problems"], "kind"), [""; 0]);
}

#[test]
fn a_small_page_of_a_large_range_is_not_expensive() {
    let stats = r#"request stats|"time spent":"1s","response type":"/etcdserverpb.KV/Range""#;
    let size = r#""response count":1200,"response size":65"#;
    let log = ["limit:1", "count_only:true"].map(|option| {
        zap(0, "warn", &format!(r#"{stats},{size},"request content":"key:a {option}""#))
    });
    assert_eq!(rows(&report(log.concat())["slowRequests"]["members"], "expensive waited"), ["0 2"]);
}

#[test]
fn a_short_election_is_no_problem() {
    let attempt = |at| zap(at, "info", "8e9e05c52164694d is starting a new election at term 2");
    assert_eq!(rows(&report(attempt(0) + &attempt(2))["problems"], "kind"), [""; 0]);
    assert_eq!(rows(&report(attempt(0) + &attempt(9))["problems"], "kind"), ["no-leader"]);
}

#[test]
fn systemd_reports_a_kill() {
    let log = format!(
        "Jan 02 08:00:00 n etcd[1]: {}Jan 02 09:00:00 n systemd[1]: etcd.service: Main process \
         exited, code=killed, status=9/KILL",
        zap(0, "info", READY)
    );
    assert_eq!(
        rows(&report(log)["problems"], "kind first"),
        ["killed 2026-01-02T01:00:00.500000Z"]
    );
}

#[test]
fn members_with_one_name_stay_apart() {
    let log = |id| {
        zap(0, "info", START)
            + &[1, 9]
                .map(|at| zap(at, "info", &format!(r#"{READY}|"local-member-id":"{id}""#)))
                .concat()
    };
    let report = report_of(&[("x.log", log(1)), ("y.log", log(2))]);
    assert_eq!(rows(&report["members"], "name id"), ["a (x) 1", "a (y) 2"]);
    assert_eq!(rows(&report["problems"], "kind"), [""; 0]);
}

#[test]
fn flags_choose_the_rows() {
    let won = |at| zap(at, "info", &format!("8e9e05c52164694d became leader at term {at}"));
    let files =
        [("log", String::from_iter((1..=40).map(|at| won(at) + &slow_read(at, "a", "b", 9))))];
    let shown = |flags| explain(&files, flags).ok().matches("(term").count();
    assert_eq!((shown(&[]), shown(&["--all"])), (15, 40));
    let period = ["-w=json", "--since=2026-01-02 00:00:07", "--until=2026-01-02T01:00:09+01:00"];
    let report = explain(&files, &period).json();
    assert_eq!(rows(&report["leaders"], "term"), ["7", "8", "9"]);
    assert_eq!(rows(&report["slowRequests"]["members"], "expensive waited"), ["0 3"]);
}

#[test]
fn the_pages_of_a_list_outrank_many_other_prefixes() {
    let mut log = slow_read(0, "/pods/", "/pods0", 3_000_000);
    log.extend((0..9000).map(|n| slow_read(n, &format!("/{n}/"), &format!("/{n}0"), 1_000_000)));
    log += &slow_read(9000, r"/pods/a/b\\000", "/pods0", 2_000_000);
    let slow = &report(log)["slowRequests"];
    let expensive = rows(&slow["expensive"], "prefix count totalBytes");
    assert_eq!(expensive[0], "/pods/ 2 5000000");
    assert!(expensive.len() <= 4096);
    assert_eq!(slow["members"][0]["expensive"], 9002);
}

#[test]
fn the_newest_events_of_a_long_log_are_kept() {
    let event = |at| zap(at, "info", r#"peer became active|"peer-id":"1""#);
    let report = report(String::from_iter((0..61_000).map(event)) + &zap(62_000, "fatal", FULL));
    assert_eq!(rows(&report["problems"], "kind line"), ["disk-full 61001"]);
    assert!(report["notes"][0].as_str().unwrap().contains("--until"));
}

#[test]
fn a_loop_of_stops_is_a_problem_and_rolling_restarts_are_not() {
    let log = |name, offset: u32| {
        let stop = r#"received signal; shutting down|"signal":"terminated""#;
        let restart =
            |at| zap(at, "info", stop) + &start(at + 1, name, "") + &zap(at + 2, "info", READY);
        String::from_iter((0..5).map(|round| restart(round * 60 + offset)))
    };
    let looping = log("a", 0);
    assert_eq!(rows(&report(&looping)["problems"], "kind count ended"), ["restart-loop 4"]);
    let recovered = report(looping + &identify(3600, 1));
    assert_eq!(rows(&recovered["problems"], "kind ended"), ["restart-loop ended"]);
    for (step, loops) in [(10, 0), (0, 3)] {
        let files = [("a", log("a", 0)), ("b", log("b", step)), ("c", log("c", 2 * step))];
        assert_eq!(rows(&report_of(&files)["problems"], "kind"), vec!["restart-loop"; loops]);
    }
}

#[test]
fn an_eviction_is_a_problem_and_a_removal_is_not() {
    let exit = zap(5, "warn", r#"server error|"error":"the member has been permanently removed""#);
    let removal = |at| zap(at, "info", r#"removed member|"removed-remote-peer-id":"1""#);
    let problems = |other: String| {
        let report = report_of(&[("a", identify(1, 1) + &exit), ("b", other)]);
        rows(&report["problems"], "kind member peer")
    };
    let forced = start(2, "b", "") + &zap(3, "info", "forcing restart member") + &removal(3);
    assert_eq!(problems(forced), ["eviction b 1", "removed-member 1"]);
    assert_eq!([problems(removal(4)), problems(removal(6))].concat(), [""; 0]);
}

#[test]
fn a_stall_is_the_whole_gap_between_heartbeats() {
    let fields = r#""heartbeat-interval":"100ms","exceeded-duration":"61ms""#;
    let log = zap(0, "warn", &format!("leader failed to send out heartbeat on time|{fields}"));
    assert_eq!(report(log)["problems"][0]["longestSeconds"], 0.261);
}

#[test]
fn a_closed_transaction_proves_no_damage() {
    let log =
        identify(0, 1) + "panic: tx closed\ngo.etcd.io/bbolt.f()\ngo.etcd.io/etcd/server/mvcc.f()";
    assert_eq!(rows(&report(log)["problems"], "kind"), ["unknown-fatal"]);
}

#[test]
fn an_error_that_the_exit_repeats_is_one_problem() {
    let error = zap(1, "error", r#"bootstrap failed|"error":"no space left on device""#);
    assert_eq!(rows(&report(&error)["problems"], "kind"), ["unknown-error"]);
    assert_eq!(rows(&report(error + &zap(1, "fatal", FULL))["problems"], "kind"), ["disk-full"]);
}

#[test]
fn a_peer_that_returns_with_a_new_id_is_reachable() {
    let observer = zap(2, "warn", r#"peer became inactive|"peer-id":"1""#)
        + &zap(9, "info", r#"peer became active|"peer-id":"2""#);
    let peer =
        start(0, "b", "") + &identify(1, 1) + &zap(2, "info", "received signal; shutting down");
    let report = report_of(&[("a", observer), ("b", peer + &start(7, "b", "") + &identify(8, 2))]);
    assert_eq!(rows(&report["problems"], "kind"), [""; 0]);
}

#[test]
fn start_without_data_is_a_problem_only_if_an_empty_cluster_follows() {
    let follows = |term| format!("8e9e05c52164694d elected leader 1111111111111111 at term {term}");
    let settings = |state: &str, directory: &str, port: u16| {
        format!(
            r#","initial-cluster-state":"{state}","data-dir":"{directory}","initial-advertise-peer-urls":["http://a:{port}"]"#
        )
    };
    let same = settings("new", "/d", 1);
    for (history, fields, election, is_problem) in [
        ("it wins the first election", same.clone(), WON.to_owned(), true),
        ("it follows the new leader", same.clone(), follows(2), true),
        ("it catches up with the old cluster", same.clone(), follows(6), false),
        ("it replaces a member", settings("existing", "/d", 1), follows(5), false),
        ("it joins a restored cluster", settings("existing", "/d", 1), follows(2), false),
        ("a harness takes another directory", settings("new", "/e", 1), WON.to_owned(), false),
        ("a harness takes another port", settings("new", "/d", 2), WON.to_owned(), false),
    ] {
        let log = bootstrap(0, &same, &follows(5)) + &bootstrap(9, &fields, &election);
        let expected: &[&str] = if is_problem { &["empty-cluster 6"] } else { &[] };
        assert_eq!(rows(&report(log)["problems"], "kind line"), expected, "{history}");
    }
    assert_eq!(rows(&report(bootstrap(0, &same, WON))["problems"], "kind"), [""; 0]);

    // The log begins while the member runs, and the member then crashes.
    for election in [WON.to_owned(), follows(2)] {
        let log = zap(0, "info", "finished scheduled compaction") + &bootstrap(9, &same, &election);
        assert_eq!(rows(&report(log)["problems"], "kind"), ["empty-cluster"]);
    }
}

#[test]
fn each_denied_user_has_a_row() {
    let denied = |at, user| {
        zap(
            at,
            "error",
            &format!(r#"cannot find a user for permission check|"user-name":"{user}""#),
        )
    };
    let files = [("a", denied(0, "app1") + &denied(1, "app2") + &denied(2, "app1"))];
    assert_eq!(rows(&report_of(&files)["problems"], "user count"), ["app1 2", "app2 1"]);
    assert!(explain(&files, &[]).ok().contains("a denied app2"));
}
