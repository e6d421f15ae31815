//! The causes that no single message shows. `repo::causes` reads the snapshot.

use super::harness::{READY, WON, bootstrap, identify, recorded, report_of, rows, start, zap};

#[test]
fn each_history_has_its_cause() {
    let removed = r#"server error|"error":"the member has been permanently removed""#;
    let forced = start(2, "b", "")
        + &zap(3, "info", "forcing restart member")
        + &zap(3, "info", r#"removed member|"removed-remote-peer-id":"1""#);
    let campaign = |at| zap(at, "info", "8e9e05c52164694d is starting a new election at term 2");
    let stop = r#"received signal; shutting down|"signal":"terminated""#;
    let restart =
        |at| zap(at, "info", stop) + &start(at + 1, "a", "") + &zap(at + 2, "info", READY);
    let kill = format!(
        "Jan 02 08:00:00 n etcd[1]: {}Jan 02 09:00:00 n systemd[1]: etcd.service: Main process \
         exited, code=killed, status=9/KILL",
        zap(0, "info", READY)
    );
    let mut text = String::new();
    for (history, logs) in [
        ("a peer forces a new cluster", vec![identify(1, 1) + &zap(5, "warn", removed), forced]),
        ("elections go on for a minute", vec![(0..60).map(campaign).collect()]),
        ("five stops in five minutes", vec![(0..5).map(|round| restart(round * 60)).collect()]),
        ("the only member loses its data", vec![bootstrap(0, "", WON) + &bootstrap(9, "", WON)]),
        ("systemd reports SIGKILL", vec![kill]),
        ("a member is killed and restarted", vec![recorded("3.7-failover/m2")]),
        ("a member loses one file after another", vec![recorded("3.5-crashes/m3")]),
    ] {
        let files: Vec<_> = ["a", "b"].into_iter().zip(logs).collect();
        let mut causes = rows(&report_of(&files)["problems"], "kind");
        causes.dedup();
        text.extend(causes.iter().map(|cause| format!("{cause}: {history}\n")));
    }
    insta::assert_snapshot!("causes", text);
}
