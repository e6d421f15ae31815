//! What `ekctl status` and the checks of `member` print in a pipe and on a terminal.

use super::harness::Home;
use crate::support::assertions::assert_has;
use crate::support::etcd;

const ADD: &str = "member add m1 --peer-urls http://127.0.0.1:1";
const RISK: &str = "the change leaves 1 of 2 voters running, but a quorum needs 2
hint: add the member with --learner, start it, and then promote it\n";

#[test]
fn status_shows_ekd() {
    let home = Home::with_server(&["--quota-backend-bytes=8000000"]);
    let text = home.ok("ekctl status --settings");
    for part in ["8000000 bytes", "Cannot read the flags of m0"] {
        assert_has(&text, part);
    }
    let screen = home.on_terminal_until("TERM=xterm exec ekctl status --watch", "FSYNC");
    assert!(screen.starts_with("\x1b[H\x1b[J"), "{screen:?}");
    let watch = "TERM=xterm exec ekctl status --watch --interval 10ms";
    let screen = home.on_terminal_until(watch, "\x1b[J\x1b[H");
    assert_eq!(screen.matches("\x1b[H\x1b[J").count(), 1, "{screen:?}");
    let piped = home.run("ekctl status --watch --interval 10ms | head -18").exits(141).stdout;
    assert!(piped.matches("WRITES/S").count() == 2 && !piped.contains('\x1b'), "{piped}");
    for flags in ["--watch 1s", "--interval 1s", "--watch --interval 0s", "--watch --settings"] {
        home.run(&format!("ekctl status {flags}")).exits(128);
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn status_of_three_members_fits_eight_lines() {
    let etcd = etcd::newest();
    let script = format!(
        "TMPDIR=$PWD ekd cluster --etcd '{}' -- ekctl status --color never 2>log",
        etcd.display()
    );
    let screen = Home::new().on_terminal(80, &script, "");
    assert_has(&screen, "3 of 3 voters answer");
    assert!(screen.lines().count() <= 8 && screen.lines().all(|it| it.len() <= 80), "{screen}");
}

#[test]
fn second_voter_is_a_risk() {
    // The server rejects the voter, so one server shows which commands send the request.
    let home = Home::with_server(&["--guard-membership"]);
    let plan = format!(
        "Voters after the change: m0, the new member (not started)\nQuorum: 2\nRisk: {RISK}"
    );
    assert_eq!(home.ok(&format!("ekctl {ADD} --dry-run")), plan);
    let run = |flags: &str| home.run(&format!("ekctl {ADD} {flags}"));
    assert_eq!(run("--dry-run --if-safe").exits(1).stdout, plan);
    assert_eq!(run("--if-safe").exits(1).stderr, format!("Error: nothing was changed: {RISK}"));
    run("--if-safe --force").exits(128);
    let rejection = run("--force").exits(1).stderr;
    assert_eq!(run("").stderr, format!("warning: {RISK}{rejection}"));
    assert!(
        !home.run(&format!("exec -a etcdctl ekctl {ADD}")).stderr.contains("the change leaves")
    );
    home.run(&format!("exec -a etcdctl ekctl {ADD} --dry-run")).warns("unknown flag");

    home.ok("ekctl member update m0 --peer-urls http://127.0.0.1:2 --if-safe");
    home.run("ekctl member remove m0 --if-safe").exits(1).warns("leaves no voter");
    home.run("ekctl member remove 1234 --dry-run").exits(1).warns("no member has the ID 1234");
}

#[test]
fn endpoint_of_another_cluster_fails_the_status() {
    let (home, other) = (Home::with_server(&[]), Home::with_server(&["--initial-cluster-token=b"]));
    let [own, foreign] =
        [&home, &other].map(|it| it.ok("ekctl status -w json | jq -j '.members[0].endpoint'"));
    let line = format!("unset ETCDCTL_ENDPOINTS; ekctl status -w json --endpoints {own},{foreign}");
    let report = home.run(&line).exits(1).json_lines().remove(0);
    assert_eq!(report["ok"], false);
    assert_eq!(report["foreign_endpoints"], serde_json::json!([foreign]));
}

#[test]
fn wait_does_not_retry_a_mistake() {
    let home = Home::with_server(&[]);
    let flags = "--wait 1m --endpoints CLIENT_URLS";
    home.run(&format!("ekctl member remove 1234 {flags}")).exits(1).warns("is a placeholder");
    home.run(&format!("ekctl status --can-stop m0 {flags}")).exits(2).warns("is a placeholder");
    home.run("ekctl status --wait 1m").exits(128).warns("--wait requires --can-stop");
}
