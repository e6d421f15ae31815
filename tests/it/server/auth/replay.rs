//! Replays of requests whose permission check differs between etcd releases.

use std::path::Path;

use regex::bytes::Regex;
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

const NEW_CHECKS: [bool; 5] = [false, false, false, false, true];

/// Returns which requests of [`log_requests`] the installed release acknowledges.
fn acknowledged_by(version: &str) -> [bool; 5] {
    let changed_in = match etcd::minor(version) {
        "3.4" => [44, 44, 42, 25, 27],
        "3.5" => [30, 30, 28, 8, 10],
        "3.6" => [11, 11, 9, 0, 0],
        _ => return NEW_CHECKS,
    };
    let patch = etcd::patch(version);
    std::array::from_fn(|at| if patch >= changed_in[at] { NEW_CHECKS[at] } else { !NEW_CHECKS[at] })
}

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
    for (version, etcd) in etcd::servers() {
        let acknowledged = acknowledged_by(version);
        match version {
            "3.7" => check(&etcd, &etcd, acknowledged, "app/last other/kept", &[]),
            "3.6" => check(&etcd, &etcd, acknowledged, keys, &reports[..3]),
            _ => check(&etcd, &etcd, acknowledged, keys, &reports),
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
    for (version, etcd) in etcd::servers() {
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
        let unpermitted = server.call(&app, "DeleteRange", json!({"key": "first"}));
        alarm("ACTIVATE", "CORRUPT");
        alarm("DEACTIVATE", "NOSPACE");
        let lifted = server.call(&root, "Put", json!({"key": "lifted"}));
        alarm("DEACTIVATE", "CORRUPT");
        assert_eq!([unpermitted, lifted].map(|reply| reply.is_ok()), [is_old; 2]);
        server.stop(Signal::KILL);
        std::fs::write(data.join("member/snap/db"), empty).unwrap();
        let report = bash(directory.path(), "ekutl salvage data --out out.db || true");
        for text in ["out.db: unverified:", "first (revision 2)", "lifted"] {
            assert_eq!(report.contains(text), is_old, "{version}: {report}");
        }
        for command in [
            "ekutl get first --replay data",
            "ekd run --data-dir data -- ekctl --dial-timeout=60s --user=root:root-secret get first",
        ] {
            let output = bash(directory.path(), &format!("{command} 2>&1"));
            assert!(output.contains("first\n"), "{version}: {command}: {output}");
            for text in ["during an alarm", "skipped 2 of WAL entries"] {
                assert_eq!(output.contains(text), is_old, "{version}: {command}: {output}");
            }
        }
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn nested_put_during_nospace_is_reported() {
    for (version, etcd) in etcd::servers() {
        let rejected_since = match etcd::minor(version) {
            "3.4" => None,
            "3.5" => Some(33),
            "3.6" => Some(14),
            _ => Some(1),
        };
        let directory = TempDir::new().unwrap();
        let data = directory.path().join("data");
        AuthHarness::start(&etcd, Some(&data), &[]).stop(Signal::TERM);
        let empty = std::fs::read(data.join("member/snap/db")).unwrap();
        let server = AuthHarness::start(&etcd, Some(&data), &[]);
        let alarm = |action| {
            server.ok(
                ANONYMOUS,
                "Alarm",
                json!({"action": action, "memberID": 1, "alarm": "NOSPACE"}),
            );
        };
        server.ok(ANONYMOUS, "Put", json!({"key": "first"}));
        alarm("ACTIVATE");
        let put = json!({"success": [{"request_put": {"key": "inner"}}]});
        let reply = server.call(ANONYMOUS, "Txn", json!({"success": [{"request_txn": put}]}));
        let is_rejected = rejected_since.is_some_and(|since| etcd::patch(version) >= since);
        assert_eq!(reply.is_err(), is_rejected, "{version}");
        alarm("DEACTIVATE");
        server.stop(Signal::KILL);
        std::fs::write(data.join("member/snap/db"), empty).unwrap();

        let is_unknown = rejected_since.is_some();
        let report = bash(directory.path(), "ekutl salvage data --out out.db || echo exit $?");
        for text in ["exit 1", "inner"] {
            assert_eq!(report.contains(text), is_unknown, "{version}: {report}");
        }
        for command in [
            "ekutl get inner --replay data",
            "ekd run --data-dir data -- ekctl --dial-timeout=60s get inner",
        ] {
            let output = bash(directory.path(), &format!("{command} 2>&1"));
            let found = ["inner\n", "in a nested transaction"].map(|text| output.contains(text));
            assert_eq!(found, [version < "3.6", is_unknown], "{version}: {command}: {output}");
        }
    }
}

/// Grants random permissions with few start keys to one role, and lets its user write after each.
/// Returns the keys that the server accepted.
fn grant_and_write(program: &Path, data: &Path, kinds: &[&str]) -> Vec<String> {
    let server = AuthHarness::start(program, Some(data), &[]);
    server.add_user(ANONYMOUS, "root", &[]);
    server.add_user(ANONYMOUS, "app", &[("WRITE", "zone", "")]);
    server.add_user(ANONYMOUS, "other", &[("READ", "unrelated", "")]);
    server.ok(ANONYMOUS, "AuthEnable", json!({}));
    let (root, app) = (server.token("root"), server.token("app"));
    let (mut random, mut accepted) = (fastrand::Rng::with_seed(1), Vec::new());
    for number in 0..80 {
        let start = random.char('a'..='l');
        let end = [String::new(), format!("{start}~")][random.usize(..2)].clone();
        let kind = kinds[random.usize(..kinds.len())];
        let perm = json!({"permType": kind, "key": start.to_string(), "range_end": end});
        server.ok(&root, "RoleGrantPermission", json!({"name": "app", "perm": perm}));
        let key = format!("{start}/{number}");
        if server.call(&app, "Put", json!({"key": key})).is_ok() {
            accepted.push(key);
        }
    }
    server.stop(Signal::TERM);
    accepted.sort();
    accepted
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn order_of_a_large_role_is_no_damage() {
    for (version, etcd) in etcd::servers() {
        for kinds in [&["READWRITE"][..], &["READ", "READWRITE"]] {
            let directory = TempDir::new().unwrap();
            let data = directory.path().join("data");
            AuthHarness::start(&etcd, Some(&data), &[]).stop(Signal::TERM);
            std::fs::copy(data.join("member/snap/db"), directory.path().join("empty")).unwrap();
            let accepted = grant_and_write(&etcd, &data, kinds);
            let run = |command: &str| bash(directory.path(), command);
            assert!(run("ekutl verify data").contains("sound"), "{version}: {kinds:?}");
            let restored = run("ekutl snapshot restore data --data-dir new >/dev/null 2>&1
                ekutl get '' --prefix --keys-only new");
            assert_eq!(Vec::from_iter(restored.split_whitespace()), accepted, "{version}");

            // A doubt about some ranges hides no damage to another role, or to another range.
            // The second edit changes the encoded access to `zone` from write (1) to readwrite (2).
            let stored = std::fs::read(data.join("member/snap/db")).unwrap();
            for (old, new) in [("unrelated", "unrelatee"), ("\x01\x12\x04zone", "\x02\x12\x04zone")]
            {
                run("rm -rf changed fixed.db; cp -R data changed");
                let changed = directory.path().join("changed/member/snap/db");
                std::fs::write(
                    changed,
                    Regex::new(old).unwrap().replace_all(&stored, new.as_bytes()),
                )
                .unwrap();
                let report = run("ekutl verify changed 2>&1 || echo exit $?");
                assert!(
                    report.contains("roles") && report.contains("exit 1"),
                    "{version}: {report}"
                );
                run("ekutl salvage changed --out fixed.db");
                let access = |input: &str| run(&format!("ekutl auth show {input} | sort -u"));
                assert_eq!(access("fixed.db"), access("data"), "{version}: {kinds:?}: {old:?}");
            }

            // Without the database, only a grant that reduces access leaves a doubt.
            for command in [
                "rm data/member/snap/db; ekutl salvage data --out out.db 2>&1 || true",
                "cp empty data/member/snap/db; ekd run --log-level warn --data-dir data -- true 2>&1",
            ] {
                let report = run(command);
                let has_doubt = report.contains("reduces the access");
                assert_eq!(has_doubt, kinds.contains(&"READ"), "{version}: {command}: {report}");
            }
        }
    }
}
