//! Replays of requests whose permission check differs between etcd releases.

use std::path::Path;

use rustix::process::Signal;
use serde_json::json;
use tempfile::TempDir;

use super::harness::*;
use crate::support::etcd;
use crate::support::shell::bash;

/// Sends one request per changed check, and returns which ones the server acknowledged.
/// Afterwards, the requests are only in the WAL.
fn log_requests(program: &Path, data: &Path) -> [bool; 5] {
    let server = AuthHarness::start(program, Some(data), &[HS256]);
    server.add_user(ANONYMOUS, "root", &[]);
    server.add_user(ANONYMOUS, "app", &[("WRITE", "app/", "app0")]);
    for (lease, key) in [(1, "other/kept"), (2, "other/revoked")] {
        server.ok(ANONYMOUS, "LeaseGrant", json!({"ID": lease, "TTL": 9000}));
        server.ok(ANONYMOUS, "Put", json!({"key": key, "lease": lease}));
    }
    server.ok(ANONYMOUS, "AuthEnable", json!({}));
    let outdated = server.token("root");
    server.ok(&outdated, "RoleAdd", json!({"name": "empty"}));
    let app = server.token("app");
    assert_eq!(server.error(&app, "Put", json!({"key": "app/denied", "lease": 1})), DENIED);
    let txn = |put| json!({"success": [{"request_put": put}]});
    assert_eq!(server.error(&app, "Txn", txn(json!({"key": "other/denied"}))), DENIED);
    let nested = json!({"success": [{"request_txn": txn(json!({"key": "other/nested"}))}]});
    let grant = json!({"name": "empty", "perm": {"key": "z", "range_end": "a"}});
    let replies = [
        server.call(&app, "Txn", txn(json!({"key": "app/lease", "lease": 1}))),
        server.call(&app, "Txn", txn(json!({"key": "app/prev", "prev_kv": true}))),
        server.call(&app, "Txn", nested),
        server.call(&server.token("root"), "RoleGrantPermission", grant),
        server.call(&outdated, "LeaseRevoke", json!({"ID": 2})),
    ];
    server.ok(&server.token("app"), "Put", json!({"key": "app/last"}));
    server.stop(Signal::KILL);
    replies.map(|reply| reply.is_ok())
}

/// Lets `creator` create a directory and `program` log the requests. Then checks every replay.
fn check(
    creator: &Path,
    program: &Path,
    acknowledged: [bool; 5],
    keys: &str,
    reports: &[[&str; 2]],
) {
    let directory = TempDir::new().unwrap();
    let data = directory.path().join("data");
    AuthHarness::start(creator, Some(&data), &[]).stop(Signal::TERM);
    let empty = std::fs::read(data.join("member/snap/db")).unwrap();
    assert_eq!(log_requests(program, &data), acknowledged, "{program:?}");
    std::fs::write(data.join("member/snap/db"), empty).unwrap();
    let get = "get '' --prefix --keys-only";
    let ctl = "ekctl --dial-timeout=60s --user=root:root-secret";
    for command in [
        format!("ekutl {get} --replay data"),
        format!("ekutl snapshot restore data --data-dir new; ekutl {get} new"),
        format!("ekd run --log-level warn --data-dir data -- {ctl} {get}"),
    ] {
        let found = bash(directory.path(), &format!("exec 2>log; {command}"));
        assert_eq!(
            found.split_whitespace().collect::<Vec<_>>().join(" "),
            keys,
            "{program:?}: {command}"
        );
        let log = std::fs::read_to_string(directory.path().join("log")).unwrap();
        let lines: Vec<_> = log.lines().filter(|line| line.contains("WAL entry ")).collect();
        assert_eq!(lines.len(), reports.len(), "{program:?}: {command}: {log}");
        for (line, parts) in lines.iter().zip(reports) {
            assert!(parts.iter().all(|part| line.contains(part)), "{line}");
        }
    }
}

const OLD_CHECKS: [bool; 5] = [true, true, true, true, false];
const NEW_CHECKS: [bool; 5] = [false, false, false, false, true];

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn requests_that_depend_on_the_patch_release_are_reported() {
    let reports = [
        ["applied", "app/lease"],
        ["applied", "app/prev"],
        ["skipped", "other/nested"],
        ["skipped", "empty range"],
        ["applied", "lease 2"],
    ];
    let keys = "app/last app/lease app/prev other/kept";
    for (version, etcd) in etcd::servers(&["3.4", "3.5.1", "3.6.14", "3.7.1"]) {
        match version {
            "3.7.1" => check(&etcd, &etcd, NEW_CHECKS, "app/last other/kept", &[]),
            "3.6.14" => check(&etcd, &etcd, NEW_CHECKS, keys, &reports[..3]),
            _ => check(&etcd, &etcd, OLD_CHECKS, keys, &reports),
        }
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn write_that_ekd_denied_stays_denied_in_an_old_directory() {
    check(&etcd::binary("3.5.1", "etcd"), EKD.as_ref(), NEW_CHECKS, "app/last other/kept", &[]);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn writes_during_an_alarm_are_replayed_or_reported() {
    for (version, etcd) in etcd::servers(&["3.4", "3.5.1", "3.6.14", "3.7.1"]) {
        let (directory, is_old) = (TempDir::new().unwrap(), version < "3.6");
        let data = directory.path().join("data");
        AuthHarness::start(&etcd, Some(&data), &[]).stop(Signal::TERM);
        let empty = std::fs::read(data.join("member/snap/db")).unwrap();
        let server = AuthHarness::start(&etcd, Some(&data), &[HS256]);
        server.add_user(ANONYMOUS, "root", &[]);
        server.add_user(ANONYMOUS, "app", &[]);
        server.ok(ANONYMOUS, "Put", json!({"key": "first"}));
        server.ok(ANONYMOUS, "AuthEnable", json!({}));
        let (root, app) = (server.token("root"), server.token("app"));
        let alarm = |action, kind| {
            server.ok(&root, "Alarm", json!({"action": action, "memberID": 1, "alarm": kind}));
        };
        alarm("ACTIVATE", "NOSPACE");
        assert!(server.call(&root, "Put", json!({"key": "full"})).is_err());
        let put = json!({"success": [{"request_put": {"key": "nested"}}]});
        let nested = server.call(&root, "Txn", json!({"success": [{"request_txn": put}]}));
        let unpermitted = server.call(&app, "DeleteRange", json!({"key": "first"}));
        alarm("ACTIVATE", "CORRUPT");
        alarm("DEACTIVATE", "NOSPACE");
        let lifted = server.call(&root, "Put", json!({"key": "lifted"}));
        alarm("DEACTIVATE", "CORRUPT");
        assert_eq!([nested, unpermitted, lifted].map(|reply| reply.is_ok()), [is_old; 3]);
        server.stop(Signal::KILL);
        std::fs::write(data.join("member/snap/db"), empty).unwrap();
        let report = bash(directory.path(), "ekutl salvage data --out out.db || true");
        for text in ["out.db: unverified:", "first (revision 2)", "lifted"] {
            assert_eq!(report.contains(text), is_old, "{version}: {report}");
        }
        for command in [
            "ekutl get nested --replay data",
            "ekd run --data-dir data -- ekctl --dial-timeout=60s --user=root:root-secret get nested",
        ] {
            let output = bash(directory.path(), &format!("{command} 2>&1"));
            for text in ["nested\n", "during an alarm", "skipped 2 of WAL entries"] {
                assert_eq!(output.contains(text), is_old, "{version}: {command}: {output}");
            }
        }
    }
}
