//! Salvages directories with seeded random damage to pages and WAL frames.
//!
//! This covers arbitrary bytes. The tests in `src/recovery/tests` cover arbitrary histories.

use std::ops::Range;

use fastrand::Rng;

use crate::recovery::workspace::{DB, PAGE, WAL, Workspace};
use crate::support::sweep;

const SECTOR: usize = 512;

/// Damages one place within the used part of a file.
fn damage(bytes: &mut Vec<u8>, unit: usize, random: &mut Rng) {
    let Some(used) = bytes.iter().rposition(|byte| *byte != 0) else { return };
    let at = random.usize(..=used);
    let (start, length) = (at / unit * unit, bytes.len());
    let block = start..length.min(start + unit);
    match random.u8(..8) {
        0 | 1 => bytes[at] ^= 1 << random.u8(..8),
        // Page headers and element tables.
        2 | 3 => bytes[(start + random.usize(..80)).min(used)] ^= 1 << random.u8(..8),
        4 => bytes[block].fill(0),
        5 => random.fill(&mut bytes[at..block.end]),
        6 => bytes.copy_within(block, random.usize(..=start) / unit * unit),
        _ => bytes.truncate(at),
    }
}

/// Salvages one damaged copy per seed, and returns how many results have exactly the original keys.
///
/// With `is_purged`, a backup replaces the start of the WAL.
fn count_exact_recoveries(source: &Workspace, is_purged: bool, seeds: Range<u64>) -> usize {
    let (keys, auth) = (source.keys("data"), source.json(0, "ekutl auth show data"));
    source.expect(0, "ekutl salvage data --out backup.db");
    let base = if is_purged {
        format!("--base '{}'", source.path("backup.db").display())
    } else {
        String::new()
    };
    let mut exact = 0;
    for seed in seeds {
        let (work, mut random) = (Workspace::copy_of(&source.path("data")), Rng::with_seed(seed));
        let mut wal_is_intact = true;
        for _ in 0..random.u8(1..=3) {
            let (file, unit) = if random.u8(..3) == 0 { (WAL, SECTOR) } else { (DB, PAGE) };
            wal_is_intact &= file != WAL;
            work.edit(file, |bytes| damage(bytes, unit, &mut random));
        }
        let doctor = work.run("ekutl doctor data");
        assert!(doctor.code <= 1, "seed {seed}: {doctor:?}");
        let ran = work.run(&format!("ekutl salvage data {base} --out out.db"));
        if ran.code == 2 && !wal_is_intact {
            assert!(ran.stderr.contains("no recoverable keys"), "seed {seed}: {ran:?}");
            assert!(!work.path("out.db").exists(), "seed {seed}");
            continue;
        }
        assert!(ran.code <= 1, "seed {seed}: {ran:?}");
        let verified = work.run("ekutl verify out.db");
        assert_eq!(verified.code, 0, "seed {seed}: {verified:?}");
        let is_exact = work.keys("out.db") == keys;
        exact += usize::from(is_exact);
        // Keys may only differ if the WAL is damaged and salvage reports a possible loss.
        if ran.code == 0 || wal_is_intact {
            assert!(is_exact, "seed {seed}: the keys differ: {ran:?}");
            assert_eq!(work.json(0, "ekutl auth show out.db"), auth, "seed {seed}");
        }
        if auth["enabled"] == true && !ran.stdout.contains("auth enabled") {
            assert!(ran.stdout.contains("DISABLED"), "seed {seed}: {ran:?}");
        }
    }
    exact
}

/// A seed can be inexact only if it damages the WAL.
#[track_caller]
fn assert_recovers(source: &Workspace, is_purged: bool, seeds: Range<u64>, max_inexact: usize) {
    let seeds = seeds.start..seeds.end.min(seeds.start + sweep::seeds(seeds.end - seeds.start));
    let inexact = seeds.clone().count() - count_exact_recoveries(source, is_purged, seeds.clone());
    assert!(inexact <= max_inexact, "{inexact} of the seeds {seeds:?} did not recover every key");
}

/// Returns a stored copy of [`Workspace::mixed_workload`]. The page layout of a new one would
/// depend on when the server commits.
fn mixed() -> Workspace {
    Workspace::archived("mixed-workload")
}

#[test]
fn salvage_recovers_with_the_full_wal() {
    assert_recovers(&mixed(), false, 0..15, 1);
    assert_recovers(&Workspace::fixture("data-3.4"), false, 15..25, 0);
    assert_recovers(&Workspace::fixture("data-3.7"), false, 25..40, 0);
}

#[test]
fn salvage_recovers_with_a_purged_wal_and_a_backup() {
    assert_recovers(&mixed().purged(80), true, 40..60, 0);
    assert_recovers(&Workspace::fixture("data-3.6").purged(408), true, 60..75, 0);
}

#[test]
fn backup_corrects_a_changed_auth_revision() {
    assert_eq!(count_exact_recoveries(&mixed().purged(80), true, 1070..1071), 1);
}

#[test]
#[ignore = "a longer run of the tests above"]
fn manual_long_many_seeds() {
    let mixed = mixed();
    let fixtures = ["data-3.4", "data-3.5", "data-3.6", "data-3.7"].map(Workspace::fixture);
    for (number, source) in (1..).zip([mixed.purged(80), mixed].into_iter().chain(fixtures)) {
        count_exact_recoveries(&source, number == 1, number * 1000..number * 1000 + 150);
    }
}
