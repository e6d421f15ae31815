//! Runs the real recorder against a fake clock, cluster and store.
//!
//! A run depends only on its seed. `ETCDKIT_SEEDS` sets the number of seeds, or a range such as
//! `7..8`. A failure prints the seed and the log.

mod cluster;
mod oracle;
mod scenario;
mod store;

use scenario::{Faults, simulate};

#[test]
fn every_revision_is_restorable_or_its_loss_is_reported() {
    for seed in chosen_seeds().unwrap_or(0..200) {
        simulate(seed, Faults::of(seed));
    }
}

fn chosen_seeds() -> Option<std::ops::Range<u64>> {
    let text = std::env::var("ETCDKIT_SEEDS").ok()?;
    let (first, end) = text.split_once("..").unwrap_or(("0", &text));
    Some(first.parse().unwrap()..end.parse().unwrap())
}

#[test]
fn a_run_depends_only_on_its_seed() {
    let faults = Faults::all();
    assert_eq!(simulate(1, faults), simulate(1, faults));
}
