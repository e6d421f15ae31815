//! Runs the real recorder against a fake clock, cluster and store.
//!
//! A run depends only on its seed. A failure prints the seed and the log.

mod cluster;
mod far_behind;
mod faults;
mod keys;
mod large;
mod oracle;
mod outages;
mod scenario;
mod scripts;
mod store;
mod volumes;

use std::panic::catch_unwind;

use faults::Faults;
use scenario::simulate;

/// Runs every seed below `count` with a small and a large database, and then fails if any run did.
fn check_seeds(count: u64) {
    let faults =
        |seed| [false, true].map(|large_database| Faults { large_database, ..Faults::of(seed) });
    let fails = |&seed: &u64| {
        faults(seed).into_iter().any(|it| catch_unwind(move || simulate(seed, it)).is_err())
    };
    let failed: Vec<_> = (0..count).filter(fails).collect();
    assert!(failed.is_empty(), "these seeds failed: {failed:?}");
}

#[test]
fn every_revision_is_restorable_or_its_loss_is_reported() {
    check_seeds(crate::sweep::seeds(25));
}

#[test]
#[ignore = "a longer run of the same check"]
fn manual_long_many_seeds() {
    check_seeds(10_000);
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
