//! Runs the real recorder against a fake clock, cluster and store.
//!
//! A run depends only on its seed. A failure prints the seed and the log.

mod cluster;
mod faults;
mod keys;
mod oracle;
mod outages;
mod scenario;
mod scripts;
mod store;
mod volumes;

use std::panic::catch_unwind;

use faults::Faults;
use scenario::simulate;

/// Runs every seed below `count`, and then fails if any of them did.
fn check_seeds(count: u64) {
    let fails = |&seed: &u64| catch_unwind(move || simulate(seed, Faults::of(seed))).is_err();
    let failed: Vec<_> = (0..count).filter(fails).collect();
    assert!(failed.is_empty(), "these seeds failed: {failed:?}");
}

#[test]
fn every_revision_is_restorable_or_its_loss_is_reported() {
    check_seeds(25);
}

#[test]
#[ignore = "a longer run of the same check"]
fn manual_long_many_seeds() {
    check_seeds(10_000);
}

#[test]
fn a_losing_recorder_writes_to_its_pruned_chain() {
    cov_mark::check!(file_is_created_in_a_pruned_chain);
    simulate(3164, Faults::basic(3164));
}

#[test]
fn a_later_snapshot_has_other_data_at_a_recorded_revision() {
    cov_mark::check!(restore_warns_about_other_data);
    simulate(4346, Faults::of(4346));
}

#[test]
fn a_busy_copy_stays_behind_the_compactions_of_production() {
    cov_mark::check!(other_writer_stays_behind_the_compactions);
    simulate(4889, Faults::of(4889));
}

#[test]
fn the_stored_revision_moves_during_a_survey() {
    cov_mark::check!(stored_revision_moves_during_the_survey);
    simulate(6546, Faults::of(6546));
}

#[test]
fn a_run_depends_only_on_its_seed() {
    let faults = Faults::all();
    assert_eq!(simulate(1, faults), simulate(1, faults));
}
