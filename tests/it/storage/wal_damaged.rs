//! Checks that reading a damaged WAL terminates and does not panic.
//!
//! `cargo test` tries a sample of the damage. `manual_long_no_damage_panics` tries all of it.

use std::time::Instant;

use etcdkit::inspect::logs::{Log, each_entry};
use etcdkit::testing::disk::MemoryImage;
use etcdkit::testing::pb::{fields, json, text, wire};
use etcdkit::wal::{Fault, Segment, SegmentName, Start, Wal, check};

use crate::support::fixtures::read_fixture;

/// Formats a segment as `ek-dump-logs` does, and discards the text.
fn dump(bytes: &[u8]) {
    etcdkit::testing::fuzzing::wal(bytes);
    let name = SegmentName { sequence: 0, index: 0 };
    let image = MemoryImage { name: "input".into(), content: bytes.to_vec() };
    let log = Log::of(Wal::new(vec![Segment::new(name, Box::new(image))]));
    let Ok(summary) = log.summarize(Start::default()) else { return };
    let request = &fields::ETCDSERVERPB_INTERNALRAFTREQUEST;
    let mut length = 0;
    let counted = each_entry(
        &log,
        &summary,
        1,
        |entry, _, out| {
            if wire::check(request, entry.data()).is_ok() {
                text::write_without_password(out, request, entry.data());
                json::write(out, request, entry.data(), json::Encoding::Plain);
            }
            true
        },
        |block| {
            length += block.len();
            Ok::<(), ()>(())
        },
    );
    assert_eq!(counted, Ok(summary.entries));
    // Octal escapes take four bytes per input byte, and merged fields can be repeated.
    assert!(length <= 64 * bytes.len() + 4096, "{length} bytes of text from {}", bytes.len());
}

const NAMES: [&str; 4] =
    ["wal/3.4.23-auth.wal", "wal/3.5.1-members.wal", "wal/3.6.14-auth.wal", "wal/3.7.1-auth.wal"];

/// Applies each kind of damage at every `step`th position. Returns the number of cases.
fn sweep(content: &[u8], step: usize) -> usize {
    let mut count = 0;
    let mut damage = |change: &dyn Fn(&mut Vec<u8>)| {
        let mut damaged = content.to_vec();
        change(&mut damaged);
        dump(&damaged);
        count += 1;
    };
    for length in (0..content.len()).step_by(64 * step) {
        damage(&|bytes| bytes.truncate(length));
    }
    for offset in (0..content.len()).step_by(step) {
        damage(&|bytes| bytes[offset] ^= 1 << (offset % 8));
    }
    for offset in (0..content.len() - 8).step_by(8 * step) {
        let field = |value: u64| {
            move |bytes: &mut Vec<u8>| {
                bytes[offset..offset + 8].copy_from_slice(&value.to_le_bytes());
            }
        };
        damage(&field((1 << 56) - 1));
        damage(&field(u64::MAX));
        damage(&field(0));
        damage(&field(8));
    }
    for start in (0..content.len()).step_by(64 * step) {
        for length in [64, 512, 4096] {
            let end = content.len().min(start + length);
            damage(&|bytes| bytes[start..end].fill(0));
        }
    }
    count
}

#[test]
fn sampled_damage_does_not_panic() {
    for (name, step) in
        crate::support::sweep::last_or_all(NAMES.into_iter().zip([97, 101, 103, 107]))
    {
        assert!(sweep(&read_fixture(name), step) > 150);
    }
}

#[test]
#[ignore = "takes minutes"]
#[expect(clippy::print_stdout, reason = "prints its results")]
fn manual_long_no_damage_panics() {
    for name in NAMES {
        let (content, start) = (read_fixture(name), Instant::now());
        let before = peak_memory();
        let count = sweep(&content, 1);
        println!("{name}: {} bytes, {count} damages in {:?}", content.len(), start.elapsed());
        // Damaged lengths must not cause large allocations.
        assert!(peak_memory().saturating_sub(before) < 64 << 20);
    }
}

/// Returns the peak resident memory of this process in bytes, or 0 if it is unavailable.
fn peak_memory() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let kib = line.and_then(|line| line.trim().split(' ').next()?.parse::<u64>().ok());
    kib.unwrap_or(0) * 1024
}

#[test]
fn wrong_lengths_inside_a_valid_frame_do_not_panic() {
    let content = read_fixture("wal/3.6.14-auth.wal");
    for varint in [&[0xff; 9][..], &[0x80; 10], &[0xff, 0xff, 0xff, 0xff, 0x0f], &[0x7f]] {
        for offset in 0x50..0x90 {
            let mut damaged = content.clone();
            damaged[offset..offset + varint.len()].copy_from_slice(varint);
            dump(&damaged);
        }
    }
}

/// The search for the next frame must stay linear, even with many false candidates.
#[test]
fn false_frames_do_not_slow_the_search() {
    let mut content = read_fixture("wal/3.6.14-auth.wal");
    content.extend([0; 8]);
    // A plausible frame with a 12-byte record.
    let decoy = [12, 0, 0, 0, 0, 0, 0, 0x84, 8, 2, 0x10, 1, 0x1a, 6, 1, 2, 3, 4, 5, 6, 0, 0, 0, 1];
    for _ in 0..20_000 {
        content.extend(decoy);
    }
    let name = SegmentName { sequence: 0, index: 0 };
    let image = MemoryImage { name: "decoys".into(), content };
    let report = check(&Wal::new(vec![Segment::new(name, Box::new(image))]));
    // Two consecutive false frames count as hidden records.
    assert!(report.findings.iter().any(|found| matches!(found.fault, Fault::Hidden { .. })));
    assert_eq!(report.last, Some((125, 2)));
}

#[test]
fn findings_beyond_the_limit_are_only_counted() {
    let frame =
        |kind: u8| [&[4, 0, 0, 0, 0, 0, 0, 0x84][..], &[8, kind, 16, 0, 0, 0, 0, 0]].concat();
    let content = [frame(4), frame(9).repeat(100_000)].concat();
    let name = SegmentName { sequence: 0, index: 0 };
    let image = MemoryImage { name: "wal/0.wal".into(), content };
    let report = check(&Wal::new(vec![Segment::new(name, Box::new(image))]));
    assert_eq!(report.findings.len(), 1001);
    // The total includes one finding for the missing snapshot record.
    let last = report.findings.last().unwrap().to_string();
    assert_eq!(last, "wal: 99001 more findings, not listed");
}
