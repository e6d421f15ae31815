//! The data and the flags of etcd 3.8, whose format is not final.

use serde_json::json;

use super::node::program;
use crate::recovery::workspace::{DB, Workspace};
use crate::support::database::set;

#[test]
fn purged_wal_is_dumped_from_its_last_snapshot_record() {
    let work = Workspace::archived("purged-3.8.0-alpha.0");
    work.expect(0, "ln -s \"$(command -v ek-dump-logs)\" etcd-dump-logs");
    for program in ["ek-dump-logs", "./etcd-dump-logs"] {
        let dump = work.expect(0, &format!("{program} data")).stdout;
        assert!(dump.starts_with("Snapshot:\nterm=3 index=189 "), "{dump}");
        assert!(dump.contains("\nWAL entries: 7\nlastIndex=196\n"), "{dump}");
        assert!(dump.contains(r#"key:"k45""#), "{dump}");
    }
    // An upgraded member still has its old files.
    work.expect(0, "cp \"$FIXTURES\"/snap/3.7.1-restored-* data/member/snap/0000000000000001-0000000000000001.snap");
    assert!(
        work.expect(0, "ek-dump-logs data").stdout.contains("\nWAL entries: 7\nlastIndex=196\n")
    );
    // That file has other attributes for the member, and the WAL no longer shows their change.
    let members = work.expect(0, "ekutl members data");
    assert!(!format!("{members:?}").contains("disagree"), "{members:?}");

    set(&work.path(DB), "meta", b"storageVersion", Some(b"3.6.0"));
    work.expect(1, "ek-dump-logs data");
    work.expect(1, "rm data/member/snap/*; ek-dump-logs data");
}

#[test]
fn only_a_copy_is_served() {
    let work = Workspace::archived("two-keys-3.8.0-alpha.0");
    let checksums = || work.expect(0, "cksum snapshot.db data/member/*/*").stdout;
    let before = checksums();
    for input in ["data", "snapshot.db"] {
        let script = "ekctl put new 1 >&2 && ekctl get --prefix '' -w json";
        let reply = work.expect(0, &format!("ekd run --from {input} -- sh -c \"{script}\""));
        assert!(reply.stdout.contains(r#""count":3"#), "{reply:?}");
    }
    work.expect(1, "ekd run --data-dir data -- true").warns("3.4 to 3.8 with --from");
    work.expect(1, "ekutl migrate --data-dir data --target-version 3.7");
    assert_eq!(checksums(), before);
}

#[test]
fn removed_flags_prevent_the_start() {
    let work = Workspace::fixture("killed-3.7");
    let (data, etcd) = (work.path("data"), program(&work));
    for (flag, value) in [("--max-snapshots", "5"), ("--v2-deprecation", "write-only")] {
        let unit = format!("[Service]\nExecStart={etcd} --data-dir {data:?} {flag}={value}\n");
        std::fs::write(work.path("etcd.service"), unit).unwrap();
        let doctor = "ekutl doctor --config etcd.service --etcd-version";
        assert_eq!(work.json(0, &format!("{doctor} 3.7"))["start"], "starts");
        let diagnosis = work.json(1, &format!("{doctor} 3.8"));
        assert_eq!(diagnosis["start"], "fails");
        assert_eq!(diagnosis["causes"], json!([format!("etcd 3.8 no longer accepts {flag}")]));
    }
}

#[test]
fn bbolt_commands_run_through_ekutl() {
    let work = Workspace::archived("two-keys-3.8.0-alpha.0");
    work.expect(0, "ln -s \"$(command -v ekutl)\" etcdutl");
    for program in ["ekutl", "./etcdutl"] {
        let run = |code, line: &str| work.expect(code, &format!("{program} bbolt {line}")).stdout;
        assert_eq!(run(0, "check snapshot.db"), "OK\n");
        assert_eq!(run(0, "get --format hex snapshot.db cluster clusterVersion"), "332e382e30\n");
        work.expect(0, &format!("{program} --timeout 1s bbolt check snapshot.db"));
        run(1, "get snapshot.db cluster absent");
    }
}
