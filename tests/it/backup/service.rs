//! The recorder as a service: monitoring, signals, retention and permanent errors.

use std::os::unix::net::UnixDatagram;
use std::time::Duration;

use rustix::process::Signal;
use serde_json::json;

use super::harness::{Monitor, Recorder, Setup, now, put};
use super::mock_s3::MockS3;
use crate::support::process::eventually;
use crate::support::stop_flag::SetOnDrop;

#[test]
fn health_and_strict_report_a_gap_for_their_periods() {
    let setup = Setup::new();
    let monitor = Monitor::new();
    let recorder = setup.record(&monitor.flag());
    setup.run("ekctl put a 2");
    eventually("it is stored", || monitor.metric("last_stored_revision") == Some(2.0));
    let (code, health) = monitor.health();
    assert_eq!((code, &health["health"], &health["role"]), (200, &json!("true"), &json!("active")));
    for (name, value) in [("healthy", 1.0), ("active", 1.0), ("standby", 0.0), ("gaps", 0.0)] {
        assert_eq!(monitor.metric(name), Some(value), "{name}");
    }
    assert_eq!(monitor.get("/livez").0, 200);
    assert_eq!(monitor.get("/other").0, 404);
    setup.expect(1, &format!("ekctl backup run c {}", monitor.flag()), "cannot listen on");
    recorder.stop();

    setup.run("ekctl put b 3; ekctl put b 4; ekctl put b 5; ekctl compact 5 --physical");
    let recorder = setup.record(&format!("{} --keep 1", monitor.flag()));
    eventually("the first chain is pruned", || setup.log().contains("removed chain-00000001"));
    let (code, health) = monitor.health();
    assert_eq!((code, &health["incidents"][0]["revisions"]), (503, &json!([3, 4])));
    assert_eq!((monitor.metric("gaps"), monitor.get("/livez").0), (Some(1.0), 200));
    recorder.stop();
    let gap = "revisions 3 to 4 were not recorded";
    setup.expect(0, "ekutl backup list b --max-age 1h", gap);
    setup.expect(0, "ekutl backup verify b", gap);
    setup.expect(1, "ekutl backup list b --strict", gap);
    setup.expect(1, "ekutl backup list b --strict --since 1h --max-age 1h", gap);
    setup.expect(0, "ekutl backup list b --strict --since 1us", gap);
    let _recorder = setup.record(&format!("{} --incident-period 10ms", monitor.flag()));
    eventually("the gap is old", || monitor.health().0 == 200);
}

#[test]
fn a_recorder_without_a_cluster_is_neither_healthy_nor_alive() {
    let setup = Setup::new();
    let monitor = Monitor::new();
    let exports = "export ETCDCTL_ENDPOINTS=unix://absent.sock";
    let flags = format!("b {}", monitor.flag());
    let _recorder = Recorder::start(&setup.path(""), exports, &flags);
    eventually("it fails", || monitor.metric("failures_total{part=\"cluster\"}") > Some(0.0));
    let (code, health) = monitor.health();
    assert_eq!((code, monitor.get("/livez").0), (503, 503));
    assert!(health["problems"][0].as_str().unwrap().contains("absent.sock"), "{health}");
}

#[test]
fn an_overdue_snapshot_is_reported_until_one_succeeds() {
    let mut setup = Setup::new();
    let monitor = Monitor::new();
    setup.run("ekctl user add contractor:pw; once; ekctl user delete contractor");
    let exports = setup.exports.clone();
    setup.exports += "export TMPDIR=$PWD/absent\n";
    let recorder = setup.record(&format!("{} --full-interval 10ms", monitor.flag()));
    setup.exports = exports;
    eventually("it is overdue", || monitor.metric("snapshot_overdue") == Some(1.0));
    setup.run("ekctl put a 2");
    setup.wait();
    assert_eq!(monitor.health().0, 503);
    assert!(monitor.metric("failures_total{part=\"snapshot\"}") > Some(0.0));
    recorder.stop();
    setup.expect(1, "ekutl backup list b --max-age 1h", "a snapshot has been overdue");
    setup.expect(0, "ekutl backup verify b", "a snapshot has been overdue");
    setup.expect(0, "ekutl get a b", "users or roles changed");
    setup.run("once");
    setup.expect(0, "ekutl backup list b --max-age 1h", "a snapshot was overdue");
    setup.expect(1, "ekutl backup list b --strict", "a snapshot was overdue");
    assert!(!setup.run("ekutl auth show b 2>&1").contains("contractor"));
}

#[test]
fn a_signal_starts_a_snapshot_and_auth_changes_wait_for_their_interval() {
    let setup = Setup::new();
    let recorder = setup.record("--auth-interval 1h");
    setup.run("ekctl role add one");
    eventually("the role is stored", || setup.run("ekutl auth show b -w json").contains("one"));
    setup.run("ekctl role add two; ekctl role add three");
    eventually("it is noticed", || setup.run("ekutl get a b 2>&1").contains("roles changed"));
    setup.wait();
    assert_eq!(setup.reasons(), ["first", "auth-changed"]);
    recorder.signal(Signal::USR1);
    eventually("the roles are stored", || setup.run("ekutl auth show b -w json").contains("three"));
    recorder.stop();
    assert_eq!(setup.reasons(), ["first", "auth-changed", "requested"]);
}

#[test]
fn once_works_beside_a_service_on_a_busy_cluster() {
    let setup = Setup::new();
    let recorder = setup.record("--interval 500ms");
    let stop = std::sync::atomic::AtomicBool::new(false);
    std::thread::scope(|threads| {
        let _stop = SetOnDrop(&stop);
        threads.spawn(|| {
            while !stop.load(std::sync::atomic::Ordering::Relaxed) {
                setup.write(vec![put("a", &now(), 0)]);
                std::thread::sleep(Duration::from_millis(10));
            }
        });
        setup.expect(0, "once", "in chain-00000001");
        setup.expect(0, "once --full", "in chain-00000002");
    });
    setup.wait();
    drop(recorder);
    assert_eq!(setup.reasons(), ["first", "scheduled"]);
    assert_eq!(setup.run("ls b/*/snapshot.db.zst").lines().count(), 2);
    setup.expect(0, "ekutl backup list b --strict", "No file is missing");
    setup.assert_equals_server("b", 0);
}

#[test]
fn a_permanent_storage_error_ends_only_a_recorder_that_has_stored_nothing() {
    let setup = Setup::new();
    setup.run("mkdir real; ln -s real b; touch file; ln -s file new");
    let recorder = setup.record("");
    std::fs::rename(setup.path("new"), setup.path("b")).unwrap();
    eventually("it fails", || setup.log().contains("Not a directory"));
    setup.expect(1, "ekctl backup run b", "Not a directory");
    setup.run("ekctl put a 2; ln -s real new");
    std::fs::rename(setup.path("new"), setup.path("b")).unwrap();
    setup.wait();
    recorder.stop();
    setup.assert_equals_server("b", 2);
    setup.expect(1, "TMPDIR=absent ekctl backup run other", "(TMPDIR)");
}

#[test]
fn a_chain_that_is_too_large_to_replay_is_replaced() {
    let setup = Setup::new();
    setup.run("ekctl put kept 2; once");
    for _ in 0..12 {
        setup.write(vec![put("large", &"x".repeat(500_000), 0)]);
    }
    setup.run("ekctl del large; once; ekctl compact 14 --physical; ekctl defrag; ekctl put a 16");
    setup.expect(0, "trap '' XFSZ; ulimit -f 2000; once", "cannot replay chain-00000001");
    assert_eq!(setup.reasons(), ["first", "unverified"]);
    setup.assert_equals_server("b", 16);
}

#[test]
fn a_full_tmpdir_is_no_change_of_history_and_starts_a_prune() {
    for on_change in ["stop", "follow"] {
        let setup = Setup::new();
        setup.write(vec![put("large", &"x".repeat(1_200_000), 0)]);
        setup.run("once; once --full; once --full; ekctl put a 3; ekctl put a 4");
        setup.run("ekctl compact 4 --physical");
        let flags =
            format!("--keep 1 --history-change-exit-code 78 --on-history-change {on_change}");
        setup.expect(1, &format!("trap '' XFSZ; ulimit -f 1000; once {flags}"), "(TMPDIR)");
        assert_eq!(setup.reasons().len(), 1, "{on_change}");
        setup.run(&format!("once {flags}"));
        setup.assert_equals_server("b", 4);
    }
}

#[test]
fn the_watchdog_is_fed_while_the_recorder_works() {
    let mut setup = Setup::new();
    let socket = UnixDatagram::bind(setup.path("notify")).unwrap();
    socket.set_read_timeout(Some(Duration::from_secs(120))).unwrap();
    setup.exports += "export NOTIFY_SOCKET=notify WATCHDOG_USEC=4000000\n";
    let _recorder = setup.record("");
    for expected in ["READY=1\n", "WATCHDOG=1\n", "WATCHDOG=1\n"] {
        let mut message = [0; 64];
        let length = socket.recv(&mut message).unwrap();
        assert_eq!(&message[..length], expected.as_bytes());
    }
}

#[test]
fn a_changed_history_ends_the_service_before_it_is_ready() {
    let mut setup = Setup::new();
    setup.run("ekctl put a 2; once");
    setup.restart("rm -r data");
    let socket = UnixDatagram::bind(setup.path("notify")).unwrap();
    socket.set_nonblocking(true).unwrap();
    let run = "NOTIFY_SOCKET=notify ekctl backup run b --on-history-change stop";
    setup.expect(7, &format!("{run} --history-change-exit-code 7"), "restored or replaced");
    assert!(socket.recv(&mut [0; 64]).is_err());
}

#[test]
fn a_service_outlives_sighup() {
    let setup = Setup::new();
    let recorder = setup.record("");
    recorder.signal(Signal::HUP);
    setup.wait();
    recorder.stop();
}

#[test]
fn the_shipped_alerts_and_manifest_use_existing_metrics_and_flags() {
    let setup = Setup::new();
    let monitor = Monitor::new();
    let manifest = include_str!("../../../packaging/backup-kubernetes.yaml");
    let flags = manifest.lines().filter_map(|line| line.trim().strip_prefix("- "));
    let flags = flags.filter(|flag| flag.starts_with("--") && !flag.contains("[::]"));
    let _recorder =
        setup.record(&format!("{} {}", monitor.flag(), Vec::from_iter(flags).join(" ")));
    let metrics = monitor.get("/metrics").1;
    let alerts = include_str!("../../../packaging/backup-alerts.yaml");
    let words = alerts.split(|c: char| !c.is_alphanumeric() && c != '_');
    let names: Vec<_> = words.filter(|word| word.starts_with("etcdkit_backup_")).collect();
    assert!(names.len() > 4);
    for name in names {
        assert!(metrics.contains(&format!("# TYPE {name} ")), "{name}");
    }
}

#[test]
fn a_compaction_during_a_slow_snapshot_leaves_no_gap() {
    let mut setup = Setup::new();
    let s3 = MockS3::start(&mut setup);
    setup.run("ekctl put a 2; ekctl lease grant 1000 | cut -d' ' -f2 >lease; once");
    s3.set_rule(|request| {
        request
            .uri
            .path()
            .contains("chain-00000002-")
            .then_some((503, "SlowDown"))
            .filter(|_| request.uri.path().ends_with(".changes"))
    });
    let recorder = Recorder::start(&setup.path(""), &setup.exports, "$B --full");
    eventually("the snapshot is stored", || {
        s3.objects().keys().filter(|name| name.ends_with("snapshot.db.zst")).count() == 2
    });
    setup.run("ekctl put a 3; ekctl put a 4");
    eventually("the old chain goes on", || setup.run("ekutl get a $B") == "a\n4\n");
    setup.run("ekctl compact 4 --physical; ekctl lease revoke $(cat lease)");
    eventually("the old chain has the revocation", || {
        setup.json("rm -f out.db; ekutl backup restore $B --out out.db")["leases"] == 0
    });
    s3.set_rule(|_| None);
    eventually("the new chain begins", || setup.log().contains("in chain-00000002"));
    setup.run("ekctl put a 5");
    recorder.stop();
    setup.run("ekutl backup list $B --strict; ekutl backup verify $B");
    for revision in 2..=5 {
        let script = format!(
            "ekutl backup restore $B --chain 2 --to-rev {revision} --out {revision}.db >&2"
        );
        let value = setup.run(&format!("{script}; ekutl get a {revision}.db"));
        assert_eq!(value, format!("a\n{revision}\n"));
    }
}

#[test]
fn only_an_expired_token_ends_the_process() {
    let mut setup = Setup::new();
    let s3 = MockS3::start(&mut setup);
    setup.exports += "export AWS_SESSION_TOKEN=old\n";
    let recorder = Recorder::start(&setup.path(""), &setup.exports, "$B");
    eventually("it records", || setup.log().contains("following"));
    s3.set_rule(|_| Some((403, "InvalidAccessKeyId")));
    eventually("it retries an unknown token", || setup.log().contains("retrying"));
    s3.set_rule(|_| None);
    eventually("it recovers", || setup.log().contains("the storage is available again"));
    s3.set_rule(|_| Some((400, "ExpiredToken")));
    assert_eq!(recorder.wait().code(), Some(1));
    assert!(setup.log().contains("ExpiredToken"), "{}", setup.log());
}

#[test]
fn max_age_needs_the_same_requests_for_any_number_of_chains() {
    let mut setup = Setup::new();
    let s3 = MockS3::start(&mut setup);
    let [few, many] = [2, 4].map(|added| {
        setup.run(&format!("for n in $(seq {added}); do ekctl put a $n; once --full; done"));
        s3.take_requests();
        setup.run("ekutl backup list $B --max-age 1h --strict");
        s3.take_requests().len()
    });
    assert!(few == many && few <= 12, "{few} and {many} requests");
}
