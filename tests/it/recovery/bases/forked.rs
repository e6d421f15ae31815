//! `ekutl salvage --base` with a backup from a history that a disk rollback abandoned.

use std::fs;

use super::recorded::record;
use crate::recovery::salvage::aged::puts;
use crate::recovery::workspace::{DB, Workspace, compact, guarded};
use crate::support::node::put;

const ENABLE_AUTH: &str = "ekctl user add root:pw; ekctl auth enable";

/// Returns a member, a copy of it, and an index before the puts that they share.
fn fork() -> (Workspace, Workspace, u64) {
    let own = Workspace::serving([put("old", "x")]);
    let start = own.serve([]);
    own.serve(puts("shared", 20, "x"));
    let other = Workspace::copy_of(&own.path("data"));
    (own, other, start)
}

fn without_database(own: &Workspace, start: u64) -> Workspace {
    let work = own.purged(start);
    fs::remove_file(work.path(DB)).unwrap();
    work
}

fn run(work: &Workspace, script: &str) {
    work.expect(0, &format!("ekd run --data-dir data --bcrypt-cost 4 -- sh -ec '{script}'"));
}

#[test]
fn backup_from_before_a_new_user_does_not_undo_the_puts_of_the_wal() {
    let own = Workspace::serving([put("/app/color", "old")]);
    run(
        &own,
        "ekctl user add root:pw; ekctl user add app:pw; ekctl role add app
         ekctl role grant-permission app readwrite /app/ --prefix; ekctl user grant-role app app
         ekctl auth enable; export ETCDCTL_USER=root:pw
         ekctl snapshot save nightly.db; ekctl user add colleague:pw",
    );
    let start = own.serve([]);
    run(&own, "export ETCDCTL_USER=app:pw; ekctl put /app/color new; ekctl put /app/size large");
    let work = without_database(&own, start);
    work.salvage(1, &format!("data --base '{}'", own.path("nightly.db").display()));
    assert_eq!(
        work.expect(0, "ekutl get /app/ --prefix --print-value-only out.db").stdout,
        "new\nlarge\n"
    );
}

#[test]
fn unproven_writes_do_not_replace_those_of_the_wal() {
    for (abandoned, kept) in [(1, 2), (2, 9), (9, 3)] {
        let (own, other, start) = fork();
        other.serve(puts("abandoned", abandoned, "x"));
        own.serve(puts("kept", kept, "x"));
        let work = without_database(&own, start);
        let report = work.salvage(1, &format!("data --base '{}'", other.path(DB).display()));
        assert!(report["problems"].to_string().contains("they were left out"), "{report}");
        assert_eq!(work.keys("out.db"), own.keys("data"));
    }
}

#[test]
fn failed_repetition_of_a_startup_script_is_not_a_fork() {
    let own = Workspace::serving(puts("startup", 5, "x"));
    let start = own.serve(puts("later", 15, "x"));
    own.serve(puts("startup", 5, "x").into_iter().map(|put| guarded(9999, put)));
    run(&own, "ekctl snapshot save backup.db");
    own.serve(puts("kept", 5, "x"));
    let work = without_database(&own, start);
    work.salvage(1, &format!("data --base '{}'", own.path("backup.db").display()));
    assert_eq!(work.keys("out.db"), own.keys("data"));
}

#[test]
fn abandoned_auth_change_does_not_deny_the_writes_of_the_wal() {
    for abandoned in [0, 3] {
        let (own, other, start) = fork();
        let index = other.serve(puts("abandoned", abandoned, "x"));
        run(&other, ENABLE_AUTH);
        own.serve(puts("kept", 15, "x"));
        let work = without_database(&own, start);
        let report = work.salvage(1, &format!("data {}", record(&other, index, "backup.db")));
        assert!(report["problems"].to_string().contains("auth data is damaged"), "{report}");
        assert_eq!(work.keys("out.db"), own.keys("data"));
    }
}

#[test]
fn logged_auth_change_after_the_last_put_keeps_a_backup_proven() {
    let (own, _, start) = fork();
    run(&own, &format!("{ENABLE_AUTH}; ekctl --user root:pw snapshot save backup.db"));
    run(&own, "ekctl put denied x || true; ekctl --user root:pw put kept x");
    let work = without_database(&own, start);
    work.salvage(0, &format!("data --base '{}'", own.path("backup.db").display()));
    assert_eq!(work.keys("out.db"), own.keys("data"));
}

#[test]
fn abandoned_users_and_leases_do_not_reach_a_healthy_database() {
    let (own, other, start) = fork();
    let changes = "ekctl user add bob:pw; ekctl lease grant 9000; ekctl put beat abandoned";
    run(&other, &format!("{changes}; ekctl snapshot save backup.db"));
    own.serve((0..15).map(|beat| put("beat", &beat.to_string())).chain([compact(37)]));
    let work = own.purged(start);
    let report = work.salvage(0, &format!("data --base '{}'", other.path("backup.db").display()));
    assert_eq!([&report["users"], &report["leases"]], [0, 0], "{report}");
    assert_eq!(work.keys("out.db"), own.keys("data"));
}
