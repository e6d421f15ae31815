//! Reads a real segment while it is written at random points.

use std::fs::{self, File};
use std::os::unix::fs::FileExt;

use super::*;
use crate::format::wal::{self, Access};
use crate::inspect::logs::{FrameEvent, Log, Remainder};

const NAME: &str = "0000000000000000-0000000000000000.wal";

fn real_segment() -> Vec<u8> {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures");
    fs::read(fixtures.join("data-3.7/member/wal").join(NAME)).unwrap()
}

/// Returns the end of each frame, from the length fields alone.
fn frame_ends(segment: &[u8]) -> Vec<usize> {
    let end_of = |at: usize| {
        let field = segment.get(at..at + 8).filter(|field| !is_zero(field))?;
        let record = u32::from_le_bytes(field[..4].try_into().unwrap()) as usize;
        Some(at + 8 + record.next_multiple_of(8))
    };
    std::iter::successors(end_of(0), |at| end_of(*at)).collect()
}

fn open(path: &Path) -> Wal {
    Wal::open(&Log::list_segment(path), 0..1, Access::Positioned).unwrap()
}

#[test]
fn every_pass_sees_the_same_records_of_a_growing_file() {
    let segment = real_segment();
    let dir = tempfile::tempdir().unwrap();
    let ends = frame_ends(&segment);
    let path = dir.path().join(NAME);
    for seed in 0..200 {
        let mut random = fastrand::Rng::with_seed(seed);
        let file = File::create(&path).unwrap();
        // Without preallocation, the file grows as a full or a repaired segment does.
        file.set_len(if random.bool() { 1 << 20 } else { 0 }).unwrap();
        let mut written = random.usize(ends[3]..segment.len() / 2);
        file.write_all_at(&segment[..written], 0).unwrap();
        // A frame that lacks only zeros at its end is complete in a preallocated file.
        let length = file.metadata().unwrap().len() as usize;
        let is_complete =
            |end: usize| end <= written || end <= length && is_zero(&segment[written..end]);
        let complete = ends.iter().filter(|end| is_complete(**end)).count();

        let log = Log::of(open(&path)).pin_end(true);
        for _ in 0..3 {
            written = random.usize(written..=segment.len());
            file.write_all_at(&segment[..written], 0).unwrap();
            let verdict = log.verdict();
            assert_eq!((&verdict.report.findings[..], verdict.end), (&[][..], None), "{seed}");
            assert_eq!(verdict.report.records, complete as u64, "{seed}");
            let mut frames = 0;
            let Ok(()) = log.each_frame::<std::convert::Infallible>(|event| {
                match event {
                    FrameEvent::Frame(_) => frames += 1,
                    FrameEvent::SegmentStart(_)
                    | FrameEvent::SegmentEnd(_, Remainder::Nothing | Remainder::Zeros) => {}
                    other => panic!("{seed}: {other:?}"),
                }
                Ok(())
            });
            assert_eq!(frames, complete, "{seed}");
        }
    }
}

#[test]
fn stopped_log_reads_as_it_is_stored() {
    let segment = real_segment();
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join(NAME);
    for seed in 0..20 {
        let mut random = fastrand::Rng::with_seed(seed);
        let file = File::create(&path).unwrap();
        file.set_len(random.u64(0..2 << 20)).unwrap();
        file.write_all_at(&segment[..random.usize(..segment.len())], 0).unwrap();
        file.write_all_at(&[random.u8(..2)], random.u64(0..2 << 20)).unwrap();
        let stored = fs::read(&path).unwrap();
        let (pinned, is_live) = pin(open(&path), false);
        let image = pinned.segments()[0].image();
        assert_eq!((image.len(), is_live), (stored.len() as u64, false), "{seed}");
        assert!(image.bytes(0, stored.len()).unwrap() == stored, "{seed}");
        assert_eq!(wal::check(&pinned).findings, wal::check(&open(&path)).findings, "{seed}");
    }
}

#[test]
fn damage_before_the_end_of_a_live_log_is_still_found() {
    let mut segment = real_segment();
    let dir = tempfile::tempdir().unwrap();
    segment[2048..2560].fill(0);
    fs::write(dir.path().join(NAME), segment).unwrap();
    let log = Log::of(open(&dir.path().join(NAME))).pin_end(true);
    assert!(!log.verdict().has_all_entries());
}
