//! `ekutl salvage --base` with a backup that shares no write with the input.

use std::fs;

use crate::recovery::salvage::aged::puts;
use crate::recovery::workspace::{DB, Workspace};

/// Saves a snapshot of a cluster with another member ID and 60 writes.
fn save_staging(work: &Workspace) {
    work.expect(
        0,
        "ekd run -- ekctl snapshot save empty.db &&
         ekutl snapshot restore empty.db --data-dir staging --initial-cluster-token staging &&
         ekd run --data-dir staging --name staging -- sh -c \
         'for n in $(seq 60); do ekctl put staging/$n x; done; ekctl snapshot save staging.db'",
    );
}

#[test]
fn another_cluster_is_named_first_and_does_not_replace_a_whole_wal() {
    let full = Workspace::serving(puts("old", 5, "x"));
    let start = full.serve([]);
    full.serve(puts("new", 5, "x"));
    save_staging(&full);
    let arguments = format!("data --base '{}'", full.path("staging.db").display());
    let (whole, purged) = (Workspace::copy_of(&full.path("data")), full.purged(start));
    let ids = ["data", "staging"].map(|name| {
        let members = full.expect(0, &format!("ekd run --data-dir {name} -- ekctl member list"));
        members.stdout.split(',').next().unwrap().to_owned()
    });
    for work in [&whole, &purged] {
        fs::remove_file(work.path(DB)).unwrap();
        let report = work.salvage(1, &arguments);
        let first = report["problems"][0].as_str().unwrap();
        for part in ["probably from another cluster", "has staging (", &ids[0], &ids[1]] {
            assert!(first.contains(part), "{part}: {first}");
        }
        assert!(report["estimatedLostKeys"].is_null(), "{report}");
    }
    assert_eq!(whole.keys("out.db"), full.keys("data"));
}

#[test]
fn loss_is_unknown_if_the_backup_of_a_restore_replaces_the_wal() {
    let full = Workspace::serving(puts("old", 60, "x"));
    let restore = "ekd run --data-dir data -- ekctl snapshot save backup.db && rm -r data &&
                   ekutl snapshot restore backup.db --data-dir data";
    // Both restores give the member the same ID.
    full.expect(0, restore);
    full.serve(puts("old", 60, "y"));
    full.expect(0, restore);
    let start = full.serve([]);
    full.serve(puts("new", 5, "x"));
    let work = full.purged(start);
    fs::remove_file(work.path(DB)).unwrap();
    let report = work.salvage(1, &format!("data --base '{}'", full.path("backup.db").display()));
    assert!(report["estimatedLostKeys"].is_null(), "{report}");
    assert!(!report.to_string().contains("another cluster"), "{report}");
}
