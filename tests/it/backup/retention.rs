//! Which chains `prune` keeps.

use super::damage::{extend_header, forge};
use super::harness::{Setup, now};
use crate::support::sweep;

/// Returns a backup whose chain N begins at revision N + 1.
fn with_three_chains() -> Setup {
    let setup = Setup::new();
    setup.run("for n in 2 3 4; do ekctl put a $n; once --full; done");
    setup
}

/// Returns the numbers of the chains that have a snapshot.
fn snapshots(setup: &Setup) -> String {
    setup.run("ls b/*/snapshot.db.zst | cut -c16 | xargs").trim().to_owned()
}

#[test]
fn only_intact_chains_count() {
    let setup = with_three_chains();
    setup.run("cp -a b intact");
    for damage in [
        "rm snapshot.db.zst",
        "rm 0000000000.changes",
        "printf damaged | dd of=snapshot.db.zst bs=1 seek=99 conv=notrunc",
    ] {
        setup.run(&format!("rm -r b; cp -a intact b; cd b/chain-00000002-*; {damage}"));
        setup.expect(0, "ekutl backup prune b --keep 2", "is damaged and does not count");
        setup.assert_equals_server("b@2", 2);
        setup.expect(0, "ekutl backup prune b --keep 1", "Removed 2 chains");
    }
}

#[test]
fn the_retention_applies_to_a_snapshot_without_its_head() {
    let setup = with_three_chains();
    setup.run("rm b/chain-0000000[12]-*/{head,*.changes}");
    setup.expect(0, "ekutl backup prune b --keep-for 7d", "Removed 0 chains");
    assert_eq!(snapshots(&setup), "1 2 3");
    setup.expect(0, "ekutl backup prune b --keep-for 0s", "Removed 2 chains");
    assert_eq!(setup.reasons(), ["scheduled"]);
}

#[test]
fn the_last_chain_of_a_longer_history_stays() {
    let mut setup = with_three_chains();
    setup.restart("rm -r data");
    setup.run("once");
    let pruned_time = now();
    setup.run("ekctl put a new; once --full; once --full");
    setup.expect(0, "ekutl backup prune b --keep 1", "restored or replaced");
    assert_eq!(snapshots(&setup), "3 6");
    setup.expect(0, "ekutl get a b@4", "a 4");
    setup.expect(1, "ekutl get a b", "for the earlier data, append /chain-00000003");
    setup.expect(1, &format!("ekutl get a b@{pruned_time}"), "were pruned");
    setup.expect(0, "ekutl backup verify b --newest", "No problems found");
    assert!(setup.json("ekutl backup verify b")["chains"][1]["gap_before"].is_null());

    // A chain that is lost later is still missed.
    setup.run("once --full; cp -a b c; rm -r c/chain-00000006-*");
    setup.expect(1, "ekutl backup list c", "chain-00000006 is missing");

    let drop = "ekutl backup prune b --keep 2 --drop-earlier-histories --dry-run";
    setup.expect(0, drop, "Would remove 1 chain");
}

#[test]
fn the_last_chain_of_a_replaced_cluster_stays_for_30_days() {
    let mut setup = with_three_chains();
    setup.restart("rm -r data");
    setup.run(
        "for n in 1 2 3; do for _ in 1 2 3 4; do ekctl put b $n; done; once --full --keep 1; done",
    );
    assert_eq!(snapshots(&setup), "3 6");
    setup.expect(0, "ekutl get a b/chain-00000003-*", "a 4");

    // This appends a `state` with a `time` in 1970.
    extend_header(&setup, "b/chain-00000003-*/head", b"\x2a\x02\x10\x01");
    setup.run("ekutl backup prune b --keep 1");
    assert_eq!(snapshots(&setup), "6");
}

#[test]
fn a_compaction_between_runs_is_no_replacement() {
    // The server keeps the hash of a compacted revision, which would verify a chain that ends there.
    let writes = "for _ in 1 2 3; do ekctl put a $n; done; ekctl compaction --keep 1 --physical";
    // Without a lasting key, nothing shows that the first chain is from the same cluster.
    for (start, kept) in [("ekctl put lasting 1", "4 5"), (":", "1 4 5")] {
        let setup = Setup::new();
        let nights = format!("for n in {{1..5}}; do {writes}; once --full --keep 2 2>&1; done");
        let log = setup.run(&format!("{start}; {nights}"));
        assert!(log.contains("were not recorded") && !log.contains("warning"), "{log}");
        assert_eq!(snapshots(&setup), kept);
    }
}

#[test]
fn a_kept_hash_of_a_compacted_revision_causes_no_second_attempt() {
    let night = "ekctl put a 1; ekctl put a 2; ekctl compaction --keep 0 --physical; once --full";
    let log =
        Setup::new().run(&format!("ekctl put lasting 1; for _ in 1 2 3; do {night}; done 2>&1"));
    assert!(!log.contains("warning") && log.matches("saving a snapshot").count() == 3, "{log}");
}

#[test]
fn a_compaction_does_not_hide_a_replacement() {
    let mut setup = Setup::new();
    setup.run("ekctl put a 2; once --keep 1");
    setup.restart("rm -r data");
    let writes = "for _ in 1 2 3; do ekctl put b $n; done; ekctl compaction --keep 0 --physical";
    setup.run(&format!("for n in 1 2 3; do {writes}; once --keep 1; done"));
    assert_eq!(snapshots(&setup), "1 4");
    setup.expect(0, "ekutl get a b/chain-00000001-*", "a 2");
}

#[test]
fn a_restore_with_any_bump_begins_a_history() {
    for bump in sweep::last_or_all([1, 1000, 1_000_000_000]) {
        let mut setup = Setup::new();
        // Two restores give the same cluster ID.
        setup.run("ekctl snapshot save empty.db");
        setup.restart("rm -r data; ekutl snapshot restore empty.db --data-dir data");
        setup.run("ekctl put lasting 1; ekctl snapshot save old.db; ekctl put lost 1; once");
        setup.run("ekutl backup list b -w json | jq -r '.chains[0].cluster_id' >id");
        let restore = "ekutl snapshot restore old.db --data-dir data --mark-compacted";
        setup.restart(&format!("rm -r data; {restore} --bump-revision {bump}"));
        // The compaction removes the revision at which the two histories differ.
        setup
            .run("for n in 1 2 3; do ekctl put new $n; done; ekctl compaction --keep 0 --physical");
        setup.expect(0, "once --full --keep 2", "the cluster was restored or replaced");
        setup.run("ekutl backup list b -w json | jq -r '.chains[1].cluster_id' | cmp - id");
        assert_eq!(setup.reasons(), ["first", "history-changed"]);
        setup.run("once --full --keep 2; once --full --keep 2");
        assert_eq!(snapshots(&setup), "1 3 4");
        setup.expect(0, "ekutl get lost b/chain-00000001-*", "lost 1");
    }
}

#[test]
fn an_earlier_history_keeps_a_chain_that_can_be_restored() {
    let mut setup = with_three_chains();
    setup.restart("rm -r data");
    setup.run("once; truncate -s 99 b/chain-00000003-*/snapshot.db.zst");
    setup.run("ekutl backup prune b --keep 1");
    assert_eq!(snapshots(&setup), "2 3 4");
}

#[test]
fn one_run_with_a_clock_far_ahead_does_not_stop_pruning() {
    let setup = Setup::new();
    setup.run("once");
    // This appends a `state` with a `time` in the year 2255, and a confirmed mark with that time.
    let time = b"\xff\xff\xff\xff\xff\xff\xff\x0f";
    let fields = [b"\x2a\x09\x10", &time[..], b"\x32\x0f\x08", time, b"\x10\x01\x18\x01\x20\x01"];
    extend_header(&setup, "b/*/head", &fields.concat());
    setup.run("ekctl put a 2; once; ekctl put a 3; once --full");
    setup.expect(1, "ekutl get a b@now", "which ends at 2255-");
    setup.expect(0, "ekutl backup prune b --keep-for 7d", "ends in the future");
    assert_eq!(snapshots(&setup), "1 2 3");
    setup.run("ekutl backup prune b --keep-for 0s");
    assert_eq!(snapshots(&setup), "3");
    setup.expect(1, "ekutl get a b@now", "the last restorable revision is 3");
}

/// Adds a chain `number` that never caught up: it has a snapshot, and a head of kind 4.
fn add_unfinished_chain(setup: &Setup, number: u8) {
    let original = setup.run("cd b; echo chain-00000001-*");
    let name = format!("chain-{number:08}-00000000");
    setup.run(&format!("mkdir b/{name}; cp b/{}/{{head,*.zst}} b/{name}", original.trim()));
    let head = format!("b/{name}/head");
    forge(setup, &head, original.trim().as_bytes(), name.as_bytes());
    // This sets `kind` to 4 and `sequence` to 0.
    extend_header(setup, &head, b"\x08\x04\x18\x00");
}

#[test]
fn an_unfinished_chain_stays_until_another_chain_has_its_number() {
    let setup = with_three_chains();
    add_unfinished_chain(&setup, 4);
    setup.expect(0, "ekutl backup prune b --keep 1", "Removed 2 chains");
    assert_eq!(snapshots(&setup), "3 4");
    assert_eq!(setup.reasons(), ["scheduled"]);
    setup.assert_equals_server("b", 4);
    setup.expect(2, "mkdir c; cp -a b/chain-00000004-* c; ekutl backup list c", "(not encrypted)");
    setup.run("once --full; ekutl backup prune b --keep 3");
    assert_eq!(snapshots(&setup), "3 4");
    setup.run("test ! -e b/chain-00000004-00000000");
}

#[test]
fn an_unfinished_chain_does_not_replace_a_damaged_one() {
    let setup = with_three_chains();
    let damaged = setup.run("echo b/chain-00000002-*");
    let damaged = damaged.trim();
    add_unfinished_chain(&setup, 2);
    setup.run(&format!("rm {damaged}/{{head,*.changes}}"));
    setup.expect(0, "ekutl backup prune b --keep-for 7d", "Removed 1 chain");
    setup.run(&format!("test -f {damaged}/snapshot.db.zst"));

    // A file in place of the directory makes the chain unreadable for root too.
    add_unfinished_chain(&setup, 2);
    setup.run(&format!("rm -r {damaged}; touch {damaged}"));
    setup.expect(1, "ekutl backup list b", "cannot be read");
}

#[test]
fn the_prune_marker_of_an_earlier_backup_hides_no_chain() {
    let mut setup = with_three_chains();
    setup.restart("rm -r data");
    setup.run("once; once --full; ekutl backup prune b --keep 1; test -f b/etcdkit-pruned");
    setup.run("rm -r b/chain-* b/etcdkit-latest; for n in 1 2 3; do once --full; done");
    setup.run("rm -r b/chain-00000002-*");
    setup.expect(1, "ekutl backup list b", "chain-00000002 is missing");
}
