//! Tests of `ek-dump-logs --frames`, `--last` and the table of `--all`.

use std::fs;

use serde_json::{Value, json};

use crate::support::fixtures::{fixture, read_fixture};
use crate::support::sandbox::{self, Outcome};
use crate::support::terminal::run_on_terminal;
use crate::support::wal_records::{Field, encode, entry, message, snapshot_record, state};

const SEGMENT: &str = "0000000000000000-0000000000000000.wal";

fn dump(segment: &[u8], flags: &str) -> Outcome {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join(SEGMENT), segment).unwrap();
    let args: Vec<_> = ["--wal-dir", "."].into_iter().chain(flags.split(' ')).collect();
    sandbox::run(dir.path(), "ek-dump-logs", &args)
}

fn of_type(outcome: &Outcome, name: &str) -> Vec<Value> {
    outcome.json_lines().into_iter().filter(|line| line["type"] == name).collect()
}

fn segment_of(version: &str) -> Vec<u8> {
    read_fixture(&format!("data-{version}/member/wal/{SEGMENT}"))
}

/// Reads the offset, length, padding and CRC of each frame without etcdkit. Also returns their end.
fn read_frames(bytes: &[u8]) -> (Vec<[usize; 4]>, usize) {
    let (mut frames, mut at) = (Vec::new(), 0);
    while let Some(field) = bytes.get(at..at + 8).filter(|field| *field != [0; 8]) {
        let length = u32::from_le_bytes(field[..4].try_into().unwrap()) as usize;
        let padding = usize::from(field[7] & 7);
        // A record starts with `08 TYPE 10`, and then has the CRC as a varint.
        let varint = bytes[at + 11..].split_inclusive(|byte| *byte < 0x80).next().unwrap();
        let crc = varint.iter().rfold(0, |crc, byte| crc << 7 | usize::from(byte & 0x7f));
        frames.push([at, length, padding, crc]);
        at += 8 + length + padding;
    }
    (frames, at)
}

#[test]
fn frames_tile_each_segment_and_match_an_independent_reader() {
    for version in ["3.4", "3.5", "3.6", "3.7"] {
        let bytes = segment_of(version);
        let (expected, end) = read_frames(&bytes);
        let outcome = dump(&bytes, "--frames -w ndjson").exits(0);
        let frames = of_type(&outcome, "frame");
        let fields = ["offset", "length_bytes", "padding_bytes", "crc"];
        let found: Vec<_> = frames.iter().map(|frame| fields.map(|name| &frame[name])).collect();
        assert_eq!(json!(found), json!(expected), "{version}");
        assert!(frames.len() > 50 && frames.iter().all(|frame| frame["crc_matches"] == true));
        let tail = json!({
            "type": "end", "segment": SEGMENT, "offset": end, "follows": "zeros",
            "length_bytes": bytes.len() - end,
        });
        assert_eq!(of_type(&outcome, "end"), [tail]);
    }
}

#[test]
fn frames_report_damage_as_all_does() {
    let sound = segment_of("3.7");
    let (frames, end) = read_frames(&sound);
    let ([middle, _, _, crc], [last, ..]) = (frames[20], frames[frames.len() - 1]);
    let with = |at: usize, new: &[u8]| [&sound[..at], new, &sound[at + new.len()..]].concat();
    let wrong_crc = with(middle + 11, &[sound[middle + 11] ^ 1]);
    let bad = &of_type(&dump(&wrong_crc, "--frames -w json"), "frame")[20];
    assert_eq!(
        json!([bad["crc"], bad["crc_matches"], bad["expected_crc"]]),
        json!([crc ^ 1, false, crc])
    );
    let finding = format!("stored {:08x}, computed {crc:08x}", crc ^ 1);
    assert!(dump(&wrong_crc, "--frames").stdout.contains(&finding));
    for (bytes, follows, verdict) in [
        (wrong_crc, "zeros", "damaged"),
        (with(middle, &[0; 8]), "zeros", "damaged"),
        (with(middle + 8, &[0xff; 4]), "zeros", "damaged"),
        (with(last, &[0x7f; 8]), "damage", "damaged"),
        // A crash does not shorten a preallocated file.
        (sound[..last + 12].to_vec(), "torn", "unknown"),
        (with(last + 8, &vec![0; end - last - 8]), "torn", "torn"),
        (sound[..end].to_vec(), "nothing", "sound"),
        ([&sound[..], b"leftover"].concat(), "ignored", "sound"),
        (Vec::new(), "nothing", "damaged"),
    ] {
        let code = match verdict {
            "damaged" => 1,
            "unknown" => 2,
            _ => 0,
        };
        let [ours, all] =
            ["--frames -w json", "--all -w json"].map(|it| dump(&bytes, it).exits(code));
        assert_eq!(
            (of_type(&ours, "damage"), &ours.stderr),
            (of_type(&all, "damage"), &all.stderr)
        );
        assert_eq!(of_type(&ours, "end")[0]["follows"], follows);
        assert_eq!(of_type(&ours, "summary")[0]["verdict"], verdict);
    }
}

#[test]
fn table_of_all_shows_replaced_entries_and_last_counts_selected_ones() {
    let put = |term, index, key: &str| {
        let put = message(&[Field::Bytes(1, key.as_bytes())]);
        entry(0, term, index, &message(&[Field::Bytes(4, &put), Field::Bytes(100, &[8, 9])]))
    };
    let log = encode(&[
        snapshot_record(0, 0),
        put(1, 1, "a"),
        put(1, 2, "a"),
        put(1, 3, "a"),
        put(2, 3, "b"),
        state(2, 1, 3),
        put(2, 4, "c"),
    ]);
    let expected = r#"INDEX  TERM  STATE        OPERATION      DETAILS
    3     1  overridden   Put            "a" value_size=0
    3     2  committed    Put            "b" value_size=0
    -     2  -            hard state     commit=3 vote=1
    4     2  uncommitted  Put            "c" value_size=0
"#;
    assert_eq!(dump(&log, "--all -w table --last 3").ok(), expected);
    let frames = dump(&log, "--frames").ok();
    assert!(frames.contains("term 1, index 3: Put") && frames.contains("term 2, index 3: Put"));
    assert!(dump(&log, "--all -w table --color always").ok().contains("\x1b[31moverridden"));
    for (flags, indexes) in
        [("2", json!([3, 4])), ("1 --key a", json!([2])), ("9 --to 2", json!([1, 2]))]
    {
        let entries = of_type(&dump(&log, &format!("-w json --last {flags}")).exits(0), "entry");
        assert_eq!(Value::from_iter(entries.iter().map(|it| it["index"].clone())), indexes);
    }
    dump(&log, "--last 0").exits(1).warns("--last must be at least 1");
}

#[test]
fn long_operation_names_keep_the_columns() {
    let table = dump(&read_fixture("wal/3.7.1-auth.wal"), "-w table").ok();
    for (operation, details) in [(" Put ", "\""), (" RoleGrantPermission ", "role=")] {
        let row = table.lines().find(|row| row.contains(operation)).unwrap();
        assert_eq!(row.find(details), table.find("REQUEST"), "{row}");
    }
}

#[test]
fn listings_fit_80_columns() {
    for flags in ["--frames", "--all -w table", "-w table"] {
        let mut command = sandbox::tool(&fixture("wal"), "ek-dump-logs");
        command.args(["3.7.1-auth.wal", "--color=never"]).args(flags.split(' '));
        let screen = run_on_terminal(command, 80, "");
        assert!(screen.contains("RoleGrantPermission"), "{screen}");
        assert!(screen.lines().all(|line| line.chars().count() <= 80), "{screen}");
    }
}
