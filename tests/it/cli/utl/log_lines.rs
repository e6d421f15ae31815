//! What the offline writers report. The expected log lines are those of etcdutl 3.7.1.

use super::sandbox::{OfflineSandbox, SNAPSHOT};

#[test]
fn compatibility_mode_logs_as_etcdutl() {
    let sandbox = OfflineSandbox::with_input(SNAPSHOT);
    let member = r#"{"cluster-id": "cdf818194e3a8c32", "local-member-id": "0", "added-peer-id": "8e9e05c52164694d", "added-peer-peer-urls": ["http://localhost:2380"], "added-peer-is-learner": false}"#;
    for (command, message, fields) in [
        ("snapshot restore input", "added member", member),
        (
            "defrag",
            "finished defragmenting directory",
            r#"{"path": "d/member/snap/db", "current-db-size-bytes-diff": "#,
        ),
        (
            "migrate --target-version 3.6",
            "storage version up-to-date",
            r#"{"storage-version": "3.6"}"#,
        ),
        (
            "migrate --target-version 3.7",
            "updated storage version",
            r#"{"new-storage-version": "3.7.0"}"#,
        ),
        (
            "migrate --target-version 3.9 --force",
            "forcefully set storage version",
            r#"{"storage-version": "3.9"}"#,
        ),
    ] {
        let outcome = sandbox.succeeds(&format!("etcdutl {command} --data-dir d"));
        assert!(outcome.stderr.contains(&format!("\t{message}\t{fields}")), "{outcome:?}");
        assert_eq!(outcome.stdout, "");
    }
}

#[test]
fn native_mode_describes_the_result() {
    let sandbox = OfflineSandbox::with_input(SNAPSHOT);
    let restore = "ekutl snapshot restore input --data-dir d";
    sandbox.succeeds(restore);
    sandbox.write("d/.keep", "");
    sandbox.fails(restore, 1, r#"hint: it contains ".keep", "member"; move"#);
    for (command, expected) in [
        ("defrag", "d: defragmented, "),
        ("migrate --target-version 3.7", "d: storage version changed from 3.6.0 to 3.7.0\n"),
        ("migrate --target-version 3.9 --force", "warning: ignored because of --force: "),
    ] {
        let stderr = sandbox.succeeds(&format!("ekutl {command} --data-dir d")).stderr;
        assert!(stderr.starts_with(expected), "{stderr}");
    }
}
