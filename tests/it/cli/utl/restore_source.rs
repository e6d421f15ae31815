//! The checks of a restore's source, and the commands that recover a damaged one.

use std::fs;

use etcdkit::pb::etcdserverpb::{
    DeleteRangeRequest, InternalRaftRequest, PutRequest, RequestHeader,
};
use etcdkit::testing::pb::write::Release;
use etcdkit::wal::{ConfChange, ConfChangeType, Entry, EntryKind};
use prost::Message as _;

use super::sandbox::{OfflineSandbox, SNAPSHOT};
use crate::support::assertions::assert_has;
use crate::support::database::set;
use crate::support::files::{files, open_wal};
use crate::support::shell::bash;
use crate::support::sweep;

const RESTORE: &str = "ekutl snapshot restore data --data-dir new";
const DB: &str = "data/member/snap/db";

/// Returns a stopped member whose database has another value for `color` than its WAL.
fn with_changed_value() -> OfflineSandbox {
    let sandbox = OfflineSandbox::new();
    bash(&sandbox.path(""), "ekd run --data-dir data -- ekctl put color green-value");
    sandbox.edit(DB, |bytes| {
        while let Some(at) = bytes.windows(11).position(|it| it == b"green-value") {
            bytes[at] = b'G';
        }
    });
    sandbox
}

fn hinted_command(stderr: &str) -> &str {
    stderr.split('`').find(|part| part.starts_with("ekutl salvage ")).unwrap()
}

#[test]
fn damaged_directory_is_refused_on_every_route_and_salvage_recovers_it() {
    let sandbox = with_changed_value();
    bash(&sandbox.path(""), "ekd run --data-dir old -- true; tar czf data.tgz data");
    let before = files(&sandbox.path("old"));
    let lines = [
        RESTORE,
        "ekutl snapshot restore data.tgz --data-dir new",
        "ekutl snapshot restore data --in-place --data-dir old",
        "ekutl snapshot restore data --member a=http://a:2380 --out new",
        "ekd run --from data -- true",
        "ekd run --from data.tgz -- true",
    ];
    for line in sweep::choose(lines, |line| [line.split(' ').take(2).collect()]) {
        let outcome = sandbox.run(line);
        assert!(outcome.code != 0 && outcome.stderr.contains("is damaged"), "{line}: {outcome:?}");
        assert!(!sandbox.path("new").exists() && files(&sandbox.path("old")) == before);
        sandbox.succeeds(hinted_command(&outcome.stderr));
        assert_eq!(sandbox.succeeds("ekutl get color recovered.db").stdout, "color\ngreen-value\n");
        fs::remove_file(sandbox.path("recovered.db")).unwrap();
    }
}

#[test]
fn only_force_accepts_damage_with_a_warning() {
    let sandbox = with_changed_value();
    sandbox.fails(&format!("{RESTORE} --skip-hash-check"), 1, "add --force");
    let stderr = sandbox.succeeds(&format!("{RESTORE} --force")).stderr;
    assert_has(&stderr, "warning: data is damaged");
    assert_eq!(sandbox.succeeds("ekutl get color new").stdout, "color\nGreen-value\n");
}

#[test]
fn harmless_damage_is_a_warning_and_hides_no_other() {
    const SNAP: &str = "data/member/snap/0000000000000002-0000000000000001.snap";
    let sandbox = OfflineSandbox::with_data("data-3.6");
    sandbox.write(SNAP, "");
    assert_has(&sandbox.succeeds(RESTORE).stderr, "damage that does not affect the keys");

    let sandbox = with_changed_value();
    sandbox.write(SNAP, "");
    sandbox.fails(RESTORE, 1, "keys could be wrong");
}

#[test]
fn plain_database_is_checked_except_under_the_name_of_etcdutl() {
    let sandbox = OfflineSandbox::with_data("data-3.6");
    let rows = sandbox.succeeds("ekutl get '' --prefix -w json data").json_lines();
    let revision = rows[0]["header"]["revision"].as_u64().unwrap() - 3;
    let row_key = [&revision.to_be_bytes()[..], b"_", &[0; 8]].concat();
    set(&sandbox.path(DB), "key", &row_key, None);
    fs::rename(sandbox.path(DB), sandbox.path("copy.db")).unwrap();
    let restore = "snapshot restore copy.db --skip-hash-check --data-dir";
    sandbox.fails(&format!("ekutl {restore} a"), 1, "copy.db is damaged");
    assert!(!sandbox.succeeds(&format!("etcdutl {restore} b")).stderr.contains("damaged"));
    assert_has(&sandbox.run("ekd run --from copy.db -- true").stderr, "copy.db is damaged");
}

#[test]
fn salvage_of_a_database_behind_its_wal_is_not_complete() {
    let sandbox = OfflineSandbox::with_data("killed-3.7");
    std::os::unix::fs::symlink(DB, sandbox.path("link")).unwrap();
    for (input, out) in [(DB, "a.db"), ("link", "b.db")] {
        let outcome = sandbox.run(&format!("ekutl salvage {input} --out {out}")).exits(1);
        assert_has(outcome.stdout.lines().next().unwrap(), "later writes may be missing");
        assert_has(&outcome.stdout, "Salvage the data directory instead");
        assert!(!outcome.stdout.contains("snapshot restore"), "{}", outcome.stdout);
    }
    sandbox.fails(&format!("ekutl salvage {DB} --on-loss stop --out c.db"), 1, "may be lost");
    assert_has(&sandbox.succeeds("ekutl salvage data --out d.db").stdout, "d.db: complete");
    let served = sandbox.succeeds(&format!("ekd run --from {DB} -- ekctl get '' --prefix"));
    assert_eq!(served.stdout, sandbox.succeeds("ekutl get '' --prefix d.db").stdout);

    let stopped = OfflineSandbox::with_data("data-3.7");
    assert_has(&stopped.succeeds(&format!("ekutl salvage {DB} --out a.db")).stdout, ": complete");
    fs::rename(stopped.path("data/member/wal"), stopped.path("log")).unwrap();
    let report = stopped.run(&format!("ekutl salvage {DB} --out b.db")).exits(1).stdout;
    assert_has(report.lines().next().unwrap(), "later writes may be missing");
}

#[test]
fn doctor_sends_an_unrecognized_backup_to_salvage() {
    let sandbox = OfflineSandbox::with_input(SNAPSHOT);
    let keys = sandbox.succeeds("ekutl get '' --prefix input").stdout;
    sandbox.edit("input", |bytes| *bytes = [b"Welcome to node1\n", &bytes[..]].concat());
    let stderr = sandbox.fails("ekutl doctor input", 2, "is none of them").stderr;
    assert!(!stderr.contains("--as"), "{stderr}");
    sandbox.run(hinted_command(&stderr));
    assert_eq!(sandbox.succeeds("ekutl get '' --prefix recovered.db").stdout, keys);
    sandbox.fails("ekutl verify input", 2, "--as db");
}

/// Returns a member of three whose WAL ends with an uncommitted put, followed by `last`.
fn with_uncommitted_end(last: impl FnOnce(u64) -> (EntryKind, Vec<u8>)) -> OfflineSandbox {
    let sandbox = OfflineSandbox::with_data("data-3.5");
    let put = PutRequest { key: "pending".into(), value: "1".into(), ..Default::default() };
    let mut wal = open_wal(&sandbox.path("data"), Release::V3_5);
    let (index, term) = (wal.summary.last_index.unwrap(), wal.summary.hard_state.term());
    let entries = [
        normal(InternalRaftRequest { put: Some(put), ..Default::default() }),
        last(wal.summary.metadata.unwrap().node_id),
    ];
    let entries = (index + 1..).zip(&entries);
    let entries =
        entries.map(|(index, (kind, data))| Entry { kind: *kind, term, index, data: Some(data) });
    wal.writer.append(entries, None).unwrap();
    wal.writer.flush().unwrap();
    sandbox
}

fn normal(request: InternalRaftRequest) -> (EntryKind, Vec<u8>) {
    let header = Some(RequestHeader { id: 1, ..Default::default() });
    (EntryKind::Normal, InternalRaftRequest { header, ..request }.encode_to_vec())
}

const FORCED: &str = "ekd run --data-dir data --force-new-cluster -- ekctl get pending";

#[test]
fn uncommitted_write_is_kept_unlike_the_removal_of_the_member() {
    let sandbox = with_uncommitted_end(|node_id| {
        let removal = ConfChange { id: 1, kind: ConfChangeType::RemoveNode, node_id, context: b"" };
        (EntryKind::ConfChange, removal.encode(Release::V3_5))
    });
    sandbox.succeeds(RESTORE);
    for line in ["ekutl get pending new", FORCED, "ekd run --data-dir data -- ekctl get pending"] {
        assert_eq!(sandbox.succeeds(line).stdout, "pending\n1\n", "{line}");
    }
}

#[test]
fn uncommitted_range_delete_needs_a_choice() {
    let sandbox = with_uncommitted_end(|_| {
        let all =
            DeleteRangeRequest { key: "\0".into(), range_end: "\0".into(), ..Default::default() };
        normal(InternalRaftRequest { delete_range: Some(all), ..Default::default() })
    });
    let before = files(&sandbox.path("data/member/wal"));
    for line in [RESTORE, &format!("{RESTORE} --force"), FORCED] {
        let outcome = sandbox.run(line);
        assert!(
            outcome.code != 0 && outcome.stderr.contains("--include-uncommitted"),
            "{outcome:?}"
        );
    }
    assert!(!sandbox.path("new").exists() && files(&sandbox.path("data/member/wal")) == before);
    for (choice, has_keys) in [(true, false), (false, true)] {
        sandbox.succeeds(&format!("{RESTORE}-{choice} --include-uncommitted={choice}"));
        let keys =
            sandbox.succeeds(&format!("ekutl get '' --prefix --keys-only new-{choice}")).stdout;
        assert_eq!((!keys.is_empty(), keys.contains("pending")), (has_keys, false));
    }
}

/// `ekutl` takes the free pages from its check. Under etcd's name, it finds them in the copy.
#[test]
fn checked_snapshot_is_restored_to_the_same_bytes() {
    let sandbox = OfflineSandbox::with_input(SNAPSHOT);
    let [checked, walked] = ["ekutl", "etcdutl"].map(|program| {
        sandbox.succeeds(&format!("{program} snapshot restore input --data-dir by-{program}"));
        fs::read(sandbox.path(&format!("by-{program}/member/snap/db"))).unwrap()
    });
    assert!(checked == walked);
}
