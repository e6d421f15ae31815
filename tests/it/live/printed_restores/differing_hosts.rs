//! Gives three hosts different backups, bumps and kinds of input, and compares the members that join.

use std::path::Path;

use super::{Members, Wal};
use crate::support::process::Server;
use crate::support::shell::bash;

const BUMP: &str = "--mark-compacted --bump-revision";

/// Returns the hash of the keys and the list of leases.
fn state(server: &Server) -> (serde_json::Value, String) {
    // This read waits until the member has applied every write.
    server.stdout(&["get", "x"]);
    let hashes = server.stdout(&["endpoint", "hashkv", "-w", "json"]);
    let hashes: serde_json::Value = serde_json::from_str(&hashes).unwrap();
    (hashes[0]["HashKV"]["hash"].clone(), server.stdout(&["lease", "list"]))
}

/// Restores `inputs`, of which the last differs from the first two.
fn check(members: &Members, dir: &Path, inputs: [&str; 3], lease: &str) {
    bash(dir, "rm -rf m? m?.stderr");
    for (at, input) in inputs.iter().enumerate() {
        bash(
            dir,
            &format!("ekutl snapshot restore {input} --data-dir m{at} {}", members.flags(at)),
        );
    }
    let mut third = members.spawn(dir, 2, Wal::Inside);
    let mut joined = members.start(dir, 2, Wal::Inside);
    let has_joined = third.wait_until("the third member joins or is rejected", |server| {
        if server.read_log().contains("ID mismatch") {
            return Some(false);
        }
        server.ctl(&["get", "x", "--command-timeout=200ms"]).status.success().then_some(true)
    });
    if has_joined {
        joined.push(third);
    }
    // This write succeeds only on the members that have the lease.
    _ = joined[0].ctl(&["put", "leased", "v", "--lease", lease]);
    let expected = state(&joined[0]);
    assert!(expected.0.is_number());
    for server in &joined[1..] {
        assert_eq!(state(server), expected, "{inputs:?}");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn members_that_join_have_equal_hashes_and_leases() {
    let scratch = tempfile::tempdir().unwrap();
    let dir = scratch.path();
    let members = Members::new(3);
    let servers = members.start(dir, 3, Wal::Inside);
    let run = |line: &str| servers[0].stdout(&Vec::from_iter(line.split(' ')));
    run("put color green");
    run("snapshot save first.db");
    let granted = run("lease grant 3600");
    let lease = granted.split(' ').nth(1).unwrap();
    run("snapshot save leased.db");
    run("put color red");
    run("snapshot save later.db");
    bash(dir, "cp m0/member/snap/db copy.db; gzip -k first.db leased.db");
    run("put color blue");
    run("put shape round");
    drop(servers);
    // The survivor's database lags behind its WAL, as after a crash.
    bash(dir, "mv m0 survivor; cp copy.db survivor/member/snap/db; tar cSf survivor.tar survivor");

    let bumped = |input: &str, bump: u32| format!("{input} {BUMP} {bump}");
    for inputs in [
        ["leased.db", "leased.db.gz", "first.db"],
        [&bumped("first.db", 10), &bumped("first.db.gz", 10), &bumped("first.db", 20)],
        // All three get the same revision.
        [&bumped("first.db", 10), &bumped("first.db --force", 10), &bumped("later.db", 9)],
        ["copy.db --skip-hash-check", "survivor/member/snap/db --force", "survivor"],
        ["survivor", "survivor.tar", "copy.db --skip-hash-check"],
    ] {
        check(&members, dir, inputs, lease);
    }
}
