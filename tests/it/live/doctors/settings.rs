//! Both doctors on single real members whose settings are wrong.

use std::path::Path;
use std::process::Command;

use crate::support::assertions::assert_has;
use crate::support::etcd::{binary, minor, patch, sampled_servers, servers};
use crate::support::fixtures::path_with_space;
use crate::support::process::{Server, add_member_flags};
use crate::support::sandbox::{self, Outcome};

/// Every version starts with these flags.
const VALID: &str = "--auto-compaction-mode=revision --auto-compaction-retention=1.5h --cors=* \
    --cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305,TLS_RSA_WITH_AES_128_CBC_SHA \
    --auth-token=simple,a=b --logger=zap --log-outputs=stderr,stdout";
const INVALID: [&str; 9] = [
    "auto-compaction-retention=7d",
    "auto-compaction-mode=hourly",
    "tls-min-version=1.2",
    "cipher-suites=ECDHE-RSA-AES128-GCM-SHA256",
    "auth-token=jwt",
    "log-level=trace",
    "cors=example",
    "heartbeat-interval=0",
    "feature-gates=Unknown=true",
];
/// Each setting is valid from this minor version.
const NEWER: [(&str, &str); 3] =
    [("log-level=INFO", "3.5"), ("log-level=", "3.5"), ("log-level=warning", "3.7")];

#[track_caller]
fn run(directory: &Path, code: i32, line: &str) -> Outcome {
    let outcome: Outcome =
        sandbox::command(directory, "sh").args(["-c", line]).output().unwrap().into();
    assert_eq!(outcome.code, code, "{line}\n{}{}", outcome.stdout, outcome.stderr);
    outcome
}

fn start(etcd: &Path, data: &Path, flags: &[&str]) -> Server {
    let mut server = Server::start(etcd, data, flags);
    server.wait_until("it serves", |it| it.ctl(&["get", "key"]).status.success().then_some(()));
    server
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn doctor_and_etcd_reject_the_same_values() {
    for (version, etcd) in servers() {
        let work = tempfile::tempdir().unwrap();
        let data = work.path().join("data");
        let doctor = |code, flags: &str| {
            let unit =
                format!("[Service]\nExecStart={etcd:?} --data-dir={} {flags}\n", data.display());
            std::fs::write(work.path().join("etcd.service"), unit).unwrap();
            run(
                work.path(),
                code,
                &format!("ekutl doctor --config etcd.service --etcd-version {version}"),
            )
            .stdout
        };
        doctor(0, VALID);
        start(&etcd, &data, &VALID.split(' ').collect::<Vec<_>>()).stop();
        let mut invalid = INVALID.to_vec();
        for (setting, since) in NEWER {
            if minor(version) < since {
                invalid.push(setting);
            } else {
                let flag = format!("--{setting}");
                assert!(!doctor(0, &flag).contains("must be"), "{version} accepts {setting}");
                start(&etcd, &data, &[&flag]).stop();
            }
        }
        for setting in invalid {
            let mut command = Command::new("timeout");
            add_member_flags(command.arg("20").arg(&etcd), &data);
            let output = command.arg(format!("--{setting}")).output().unwrap();
            assert!(matches!(output.status.code(), Some(1 | 2)), "{version} accepts {setting}");
            let flag = setting.split('=').next().unwrap();
            assert_has(&doctor(1, &format!("--{setting}")), &format!("--{flag} must be"));
        }
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn members_restored_without_flags_are_separate_clusters() {
    for (_, etcd) in sampled_servers() {
        let work = tempfile::tempdir().unwrap();
        let old = start(&etcd, &work.path().join("old"), &[]);
        run(work.path(), 0, &format!("ekctl --endpoints {} snapshot save old.db", old.address()));
        old.stop();
        let members = ["a", "b"].map(|name| {
            run(work.path(), 0, &format!("ekutl snapshot restore old.db --data-dir {name}"));
            start(&etcd, &work.path().join(name), &[])
        });
        members[1].stdout(&["put", "only-on-b", "1"]);
        let [a, b] = members.each_ref().map(Server::address);
        run(
            work.path(),
            0,
            &format!("ekctl doctor --sample 0 --endpoints {a},localhost:{}", a.port()),
        );
        let report = run(work.path(), 1, &format!("ekctl doctor --sample 0 --endpoints {a},{b}"));
        assert_has(
            &report.stdout,
            &format!("{b} has this cluster's ID, but is not one of its members"),
        );
        let saved = run(work.path(), 0, &format!("ekctl snapshot save new.db --endpoints {a},{b}"));
        assert_has(&saved.stderr, "belongs to another cluster with the same ID");
        members.into_iter().for_each(Server::stop);
        let report = run(work.path(), 1, "ekutl doctor a b");
        assert_has(&report.stdout, "separate clusters with equal IDs");
        assert!(!report.stdout.contains("without loss"), "{}", report.stdout);
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn authorization_bypasses_are_reported_only_with_authentication() {
    for (version, etcd) in servers() {
        let work = tempfile::tempdir().unwrap();
        let server = start(&etcd, &work.path().join("data"), &[]);
        let ekctl = |line| {
            run(work.path(), 0, &format!("ekctl --endpoints {} {line}", server.address())).stdout
        };
        assert!(!ekctl("doctor --sample 0").contains("bypasses"));
        for line in ["user add root:pw", "user grant-role root root", "auth enable"] {
            ekctl(line);
        }
        let fixes = [("3.5", 37), ("3.6", 18), ("3.7", 5)];
        let is_fixed = fixes.iter().any(|fix| fix.0 == minor(version) && fix.1 <= patch(version));
        let report = ekctl("doctor --sample 0 --dial-timeout 30s --user root:pw");
        assert_eq!(report.contains("bypasses"), !is_fixed, "{report}");
    }
}

/// The WAL records the commit of the addition only with the next entry, which never comes.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn voter_whose_addition_ends_the_quorum_is_counted() {
    for (_, etcd) in sampled_servers() {
        let work = tempfile::tempdir().unwrap();
        let mut server = start(&etcd, &work.path().join("data"), &[]);
        let added = server.ctl(&["member", "add", "new", "--peer-urls=http://127.0.0.1:1"]);
        assert!(added.status.success(), "{added:?}");
        std::fs::write(work.path().join("etcd.env"), "").unwrap();
        server.wait_until("the doctor counts both members", |_| {
            let report = run(work.path(), 0, "ekutl doctor data --config etcd.env").stdout;
            report.contains("The cluster has 2 members").then_some(())
        });
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn variable_that_turns_the_v2_api_on_stops_the_upgrade() {
    for is_on in [true, false] {
        let work = tempfile::tempdir().unwrap();
        let mut command = sandbox::command(work.path(), binary("3.5.1", "etcd"));
        let endpoint = add_member_flags(&mut command, &work.path().join("data"));
        command.env("ETCD_ENABLE_V2", is_on.to_string());
        let mut server = Server::spawn(&mut command, endpoint, work.path().join("log"));
        server.wait_until("it serves", |it| it.ctl(&["get", "key"]).status.success().then_some(()));
        // This patch release is too old for the upgrade in any case.
        let doctor =
            format!("ekctl doctor --sample 0 --etcd-version 3.6 --endpoints {}", server.address());
        let report = run(work.path(), 1, &doctor).stdout;
        assert_eq!(report.contains("Turn the v2 API off"), is_on, "{report}");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn log_shows_a_denied_user_and_then_an_empty_cluster() {
    for (version, etcd) in servers() {
        let work = tempfile::tempdir().unwrap();
        let data = work.path().join("data");
        let mut command = sandbox::command(work.path(), &etcd);
        let endpoint = add_member_flags(command.arg("--bcrypt-cost=4"), &data);
        let mut serve = |log: &str| {
            let mut server = Server::spawn(&mut command, endpoint.clone(), work.path().join(log));
            server
                .wait_until("it serves", |it| it.ctl(&["get", "k"]).status.success().then_some(()));
            server
        };
        let server = serve("first.log");
        let ekctl =
            |code, line| run(work.path(), code, &format!("ekctl --endpoints {endpoint} {line}"));
        for line in
            ["user add root:pw", "user grant-role root root", "user add app:pw", "auth enable"]
        {
            ekctl(0, line);
        }
        ekctl(1, "--user app:pw put k v");
        server.stop();
        std::fs::remove_dir_all(&data).unwrap();
        serve("second.log").stop();
        let problems =
            "ekutl logs first.log second.log -w json | jq -c '[.problems[] | [.kind, .user]]'";
        let problems = run(work.path(), 0, problems).stdout;
        for expected in [r#"["empty-cluster",null]"#, r#"["denied-write","app"]"#] {
            assert!(problems.contains(expected), "{version}: {problems}");
        }
    }
}

/// Runs a script with its own network, mounts and processes. Its argument is the etcd program.
fn run_in_private_node(script: &str) {
    let work = tempfile::tempdir().unwrap();
    let script = path_with_space("tests/it/live/doctors").join(script);
    let mut command = sandbox::command(work.path(), "unshare");
    command.args(["-rmnpf", "--mount-proc", "bash"]).arg(script).arg(binary("3.5.1", "etcd"));
    let outcome: Outcome = command.output().unwrap().into();
    assert_eq!(outcome.code, 0, "{}{}", outcome.stdout, outcome.stderr);
}

/// The node doctor asks only a member that it has discovered, so the script has a private `/etc`.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and the right to mount a file system"]
fn manual_advertised_url_must_answer_if_it_is_on_this_host() {
    run_in_private_node("advertised_url.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and the right to mount a file system"]
fn manual_hints_of_a_defragmentation_that_fills_the_disk_work() {
    run_in_private_node("full_disk.sh");
}
