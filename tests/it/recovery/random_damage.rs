//! Salvages directories with seeded random damage to pages and WAL frames.

use std::ops::Range;

use fastrand::Rng;

use super::workspace::{DB, PAGE, WAL, Workspace};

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

fn check(source: &Workspace, seeds: Range<u64>) {
    let (keys, auth) = (source.keys("data"), source.json(0, "ekutl auth show data"));
    let mut recovered = 0;
    for seed in seeds.clone() {
        let (work, mut random) = (Workspace::copy_of(&source.path("data")), Rng::with_seed(seed));
        for _ in 0..random.u8(1..=3) {
            let (file, unit) = if random.u8(..3) == 0 { (WAL, SECTOR) } else { (DB, PAGE) };
            work.edit(file, |bytes| damage(bytes, unit, &mut random));
        }
        let doctor = work.run("ekutl doctor data");
        assert!(doctor.code <= 1, "seed {seed}: {doctor:?}");
        let ran = work.run("ekutl salvage data --out out.db");
        if ran.code == 2 {
            assert!(ran.stderr.contains("no recoverable keys"), "seed {seed}: {ran:?}");
            assert!(!work.path("out.db").exists(), "seed {seed}");
            continue;
        }
        assert!(ran.code <= 1, "seed {seed}: {ran:?}");
        let verified = work.run("ekutl verify out.db");
        assert_eq!(verified.code, 0, "seed {seed}: {verified:?}");
        let same = work.keys("out.db") == keys;
        if ran.code == 0 && doctor.stdout.starts_with("data: damaged") {
            assert!(same, "seed {seed}: complete, but the keys differ: {ran:?}\n{doctor:?}");
            assert_eq!(work.json(0, "ekutl auth show out.db"), auth, "seed {seed}");
        }
        if auth["enabled"] == true && !ran.stdout.contains("auth enabled") {
            assert!(ran.stdout.contains("DISABLED"), "seed {seed}: {ran:?}");
        }
        recovered += usize::from(same);
    }
    // Giving up on every input would satisfy the checks above.
    assert!(recovered * 3 > seeds.count(), "only {recovered} cases were fully recovered");
}

#[test]
fn with_the_full_wal() {
    check(&Workspace::mixed_workload(), 0..15);
    check(&Workspace::fixture("data-3.4"), 15..25);
    check(&Workspace::fixture("data-3.7"), 25..40);
}

#[test]
fn with_a_purged_wal() {
    check(&Workspace::mixed_workload().purged(80), 40..60);
    check(&Workspace::fixture("data-3.6").purged(408), 60..75);
}

#[test]
#[ignore = "a longer run of the tests above"]
fn manual_many_seeds() {
    let mixed = Workspace::mixed_workload();
    let fixtures = ["data-3.4", "data-3.5", "data-3.6", "data-3.7"].map(Workspace::fixture);
    for (number, source) in (1..).zip([mixed.purged(80), mixed].into_iter().chain(fixtures)) {
        check(&source, number * 1000..number * 1000 + 150);
    }
}
