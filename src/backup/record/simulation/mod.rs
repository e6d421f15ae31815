//! Runs the real recorder against a fake clock, cluster and store.
//!
//! A run depends only on its seed. A failure prints the seed and the log.

mod cluster;
mod oracle;
mod scenario;
mod store;

use scenario::{Faults, simulate};

fn check_seeds(count: u64) {
    for seed in 0..count {
        simulate(seed, Faults::of(seed));
    }
}

#[test]
fn every_revision_is_restorable_or_its_loss_is_reported() {
    check_seeds(200);
}

#[test]
#[ignore = "a longer run of the same check"]
fn manual_many_seeds() {
    check_seeds(10_000);
}

#[test]
fn a_run_depends_only_on_its_seed() {
    let faults = Faults::all();
    assert_eq!(simulate(1, faults), simulate(1, faults));
}
