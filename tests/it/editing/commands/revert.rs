//! Tests of `revert`.

use std::time::Duration;

use crate::editing::harness::EmbeddedServer;

#[test]
fn selection_returns_to_a_revision_or_a_backup() {
    for target in ["--rev 6", "--from old.db", "--from new.db.gz --rev 6"] {
        let cluster = EmbeddedServer::with("a1=x a2=x a3=x b=x");
        cluster.ok("ekctl put a5 x --ttl 1h; ekctl snapshot save old.db
            ekctl del a2; echo '{a1: y, a4: y, a5: x, b: y}' | ekctl import --overwrite
            ekctl snapshot save - | gzip > new.db.gz");
        assert_eq!(
            cluster.ok(&format!("ekctl revert --prefix a {target} --dry-run")),
            "~ a1\n+ a2\n- a4\n~ a5\n\
             Dry run: 1 new, 2 overwritten, 1 deleted, 1 unchanged, 0 skipped (read at revision 8)\n"
        );
        assert_eq!(
            cluster.json(&format!("ekctl revert a --prefix {target} -w json"))["revision"],
            8
        );
        assert_eq!(cluster.state(), "a1=x a2=x a3=x a5=x* b=y");
    }
}

#[test]
fn key_of_an_ended_lease_is_restored_only_on_request() {
    let cluster = EmbeddedServer::with("");
    cluster.ok("ekctl put lock old --ttl 1h");
    cluster.server.advance_leases(Duration::from_secs(3600)).unwrap();
    cluster.exits("ekctl put lock new; ekctl revert lock --rev 2", 0, "lock (its lease has ended)");
    assert_eq!(cluster.state(), "lock=new");
    cluster.ok("ekctl revert lock --rev 2 --restore-expired");
    assert_eq!(cluster.state(), "lock=old");
}

#[test]
fn doubtful_target_writes_nothing() {
    let cluster = EmbeddedServer::with("a=x b=x c=x");
    cluster
        .ok("ekd run -- sh -c 'ekctl put a y; ekctl snapshot save other.db'; ekctl compaction 3");
    for (arguments, code, message) in [
        ("--rev 3", 128, "name the keys"),
        ("a", 128, "--rev or --from"),
        ("a --rev 0", 128, "must be positive"),
        ("a --rev 9", 1, "the cluster is at 4"),
        ("a --rev 2", 1, "was compacted"),
        ("typo --rev 3", 1, "nothing matches"),
        ("--prefix c --rev 3", 1, "would only delete 1 key"),
        ("--prefix '' --from other.db", 1, "they disagree about a at revision 2"),
        ("--prefix '' --from \"$FIXTURES\"/kubernetes/snapshot.db.gz", 1, "another cluster"),
    ] {
        cluster.exits(&format!("ekctl revert --yes {arguments}"), code, message);
    }
    assert_eq!(cluster.state(), "a=x b=x c=x");
    let overridden = "warning: other.db may be from another cluster: they disagree about a";
    cluster.exits("ekctl revert --prefix '' --from other.db --force", 0, overridden);
    assert_eq!(cluster.state(), "a=y");
}

#[test]
fn damaged_snapshot_writes_nothing() {
    let cluster = EmbeddedServer::with("a=original b=x");
    cluster.ok("ekctl snapshot save - | LC_ALL=C sed s/original/0riginal/g > bad.db
        gzip -k bad.db; ekctl del a");
    for arguments in ["bad.db", "bad.db.gz", "bad.db --force"] {
        let revert = format!("ekctl revert --prefix '' --from {arguments}");
        cluster.exits(&revert, 1, "the SHA-256 at the end does not match");
    }
    assert_eq!(cluster.state(), "b=x");
    for command in ["export", "k8s audit"] {
        let script = format!("ekutl {command} bad.db.gz || true");
        cluster.exits(&script, 0, "Error: bad.db.gz is damaged");
    }
}

#[test]
fn named_key_that_never_existed_is_reported() {
    let cluster = EmbeddedServer::with("a=x");
    let revert = "ekctl put a y; ekctl revert a typo --rev 2";
    cluster.exits(revert, 0, "warning: key typo does not exist, now or in revision 2\n");
    assert_eq!(cluster.state(), "a=x");
}

#[test]
fn backup_without_a_surviving_key_is_judged_by_history_or_members() {
    let cluster = EmbeddedServer::with("a=x");
    cluster.ok("ekd run --initial-cluster-token other -- sh -c 'ekctl put a y; ekctl snapshot save other.db'
        ekctl snapshot save own.db; ekctl del a");
    cluster.exits("ekctl revert a --from other.db", 1, "they disagree about a");
    cluster.exits("ekctl compaction 3; ekctl revert a --from other.db", 1, "no member");
    cluster.ok("ekctl revert a --from own.db");
    assert_eq!(cluster.state(), "a=x");
}

#[test]
fn second_run_keeps_what_was_written_after_the_first() {
    let cluster = EmbeddedServer::with("a=x b=x c=x d=x");
    cluster.ok("ekctl snapshot save old.db; ekctl del '' --prefix");
    cluster.lose_reply("no-space");
    let revert = "ekctl revert --prefix '' --from old.db --force";
    // The limit leaves room for one key per transaction.
    cluster.exits(
        &format!("{revert} --max-request-bytes 30"),
        1,
        "disarm the alarm, run the command again with --keep-after 6",
    );
    assert_eq!(cluster.state(), "a=x");
    cluster.ok("ekctl del a; ekctl put b y; ekctl put e y");
    cluster.exits(&format!("{revert} --keep-after 6"), 7, "skipped 3 keys");
    cluster.exits(&format!("ekctl compaction 10; {revert} --keep-after 6"), 7, "was compacted");
    assert_eq!(cluster.state(), "b=y c=x d=x e=y");
}
