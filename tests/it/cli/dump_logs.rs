//! Tests of `ek-dump-logs`, also under the name `etcd-dump-logs`.

use std::fs;
use std::path::PathBuf;

use etcdkit::testing::pb::write::varint;

use crate::support::fixtures::read_fixture;
use crate::support::sandbox::{self, Outcome};
use crate::support::wal_records::{Record, encode};

const SEGMENT: &str = "0000000000000000-0000000000000000.wal";

/// Encodes a protobuf field of type `bytes`.
fn bytes(number: u64, content: &[u8]) -> Vec<u8> {
    let mut out = Vec::new();
    varint(&mut out, number << 3 | 2);
    varint(&mut out, content.len() as u64);
    [out, content.to_vec()].concat()
}

/// Encodes protobuf varint fields, numbered from 1.
fn numbers(values: &[u64]) -> Vec<u8> {
    let mut out = Vec::new();
    for (place, value) in values.iter().enumerate() {
        varint(&mut out, (place as u64 + 1) << 3);
        varint(&mut out, *value);
    }
    out
}

fn entry(kind: u64, index: u64, data: &[u8]) -> (u64, Vec<u8>) {
    (2, [numbers(&[kind, 1, index]), bytes(4, data)].concat())
}

/// Encodes a put request with a header.
fn put(key: &str) -> Vec<u8> {
    [bytes(100, &numbers(&[9])), bytes(4, &bytes(1, key.as_bytes()))].concat()
}

fn state(commit: u64) -> (u64, Vec<u8>) {
    (3, numbers(&[1, 1, commit]))
}

/// Encodes a segment: the CRC record, the metadata of member 1 in cluster 2, and then `records`.
fn log(records: &[(u64, Vec<u8>)]) -> Vec<u8> {
    let head = [(4, Vec::new()), (1, numbers(&[1, 2]))];
    let records = head.iter().chain(records).cloned().map(|(kind, data)| Record { kind, data });
    encode(&Vec::from_iter(records))
}

/// Returns the snapshot record at index 0 that starts every log.
fn initial_snapshot() -> (u64, Vec<u8>) {
    (5, numbers(&[0, 0]))
}

/// Returns a log of 14 committed entries that put `k1` to `k14`.
fn fourteen_puts() -> Vec<(u64, Vec<u8>)> {
    let puts = (1..=14).map(|index| entry(0, index, &put(&format!("k{index}"))));
    [initial_snapshot()].into_iter().chain(puts).chain([state(14)]).collect()
}

/// A directory with the data directory `data`, which has one segment.
struct Case(tempfile::TempDir);

impl Case {
    fn of(segment: &[u8]) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let member = dir.path().join("data/member");
        fs::create_dir_all(member.join("snap")).unwrap();
        fs::create_dir(member.join("wal")).unwrap();
        fs::write(member.join("wal").join(SEGMENT), segment).unwrap();
        Self(dir)
    }

    fn path(&self, below: &str) -> PathBuf {
        self.0.path().join(below)
    }

    fn run(&self, name: &str, args: &[&str]) -> (i32, String, String) {
        let Outcome { stdout, stderr, code } = sandbox::run(self.0.path(), name, args);
        (code, stdout, stderr)
    }

    /// Creates a case from records, each given as its type number and data.
    fn of_records(records: &[(u64, Vec<u8>)]) -> Self {
        Self::of(&log(records))
    }

    fn wal(&self) -> PathBuf {
        self.path("data/member/wal")
    }

    fn native(&self, args: &[&str]) -> (i32, String, String) {
        self.run("ek-dump-logs", args)
    }

    /// Runs the program as `etcd-dump-logs`, and strips the timestamps from stderr.
    fn compat(&self, args: &[&str]) -> (i32, String, String) {
        let name = self.path("etcd-dump-logs");
        let (code, stdout, stderr) = self.run(name.to_str().unwrap(), args);
        let dated =
            |line: &str| line.len() > 20 && line.is_char_boundary(20) && line.as_bytes()[4] == b'/';
        let cut = |line: &str| if dated(line) { line[20..].to_owned() } else { line.to_owned() };
        (code, stdout, stderr.split_inclusive('\n').map(cut).collect())
    }
}

#[test]
fn logs_of_every_version_print_as_in_etcd_3_6() {
    for name in ["3.4.23-auth", "3.5.1-auth", "3.6.14-auth", "3.7.1-auth", "3.5.1-members"] {
        let case = Case::of(&read_fixture(&format!("wal/{name}.wal")));
        let want = String::from_utf8(read_fixture(&format!("logs/{name}.txt"))).unwrap();
        for result in [case.compat(&["data"]), case.native(&["data", "--show-secrets"])] {
            assert_eq!(result, (0, want.clone(), String::new()), "{name}");
        }
        assert_eq!(case.native(&["--no-mmap", "--show-secrets", "data/member"]).1, want);
    }
    let case = Case::of(&read_fixture("wal/3.5.1-members.wal"));
    let want = String::from_utf8(read_fixture("logs/3.5.1-members-raw.txt")).unwrap();
    assert_eq!(case.compat(&["-raw", "data"]), (0, want.clone(), String::new()));
    assert_eq!(case.native(&["data", "-raw=true"]), (0, want, String::new()));
}

/// The expected messages are those of etcd-dump-logs 3.6.14.
#[test]
fn compatibility_errors_match_upstream() {
    let case = Case::of(&read_fixture("wal/3.6.14-auth.wal"));
    for (args, code, stdout, stderr) in [
        (&[][..], 1, "", "Must provide data-dir argument (got [])\n"),
        (&["--", "a", "b"], 1, "", "Must provide data-dir argument (got [a b])\n"),
        (&["data", "-raw"], 1, "", "Must provide data-dir argument (got [data -raw])\n"),
        (
            &["-start-snap", "x", "-start-index", "5", "data"],
            1,
            "",
            "start-snap and start-index flags cannot be used together.\n",
        ),
        (
            &["-raw", "-start-snap", "x", "data"],
            1,
            "",
            "Flags --entry-type, --stream-decoder, --entrytype not supported in the RAW mode.\n",
        ),
        (
            &["no"],
            1,
            "",
            "Failed loading snapshot: open no/member/snap: no such file or directory\n",
        ),
        (
            &["-start-index", "0x10", "no"],
            1,
            "Start dumping log entries from index 16.\n",
            "Failed opening WAL: [openAtIndex] selectWALFiles failed: readWALNames failed: [readWALNames] fileutil.ReadDir failed: open no/member/wal: no such file or directory\n",
        ),
        (
            &["-raw", "no"],
            1,
            "",
            "Error: Failed to read directory 'no/member/wal' error:open no/member/wal: no such file or directory\n",
        ),
        (
            &["-wal-dir", "data/member/snap", "data"],
            1,
            "Snapshot:\nempty\nStart dumping log entries from snapshot.\n",
            "Failed opening WAL: [openAtIndex] selectWALFiles failed: readWALNames failed: wal: file not found\n",
        ),
        (
            &["-start-snap", "no.snap", "./data"],
            1,
            "{\"level\":\"warn\",\"msg\":\"failed to read a snap file\",\"path\":\"data/member/snap/no.snap\",\"error\":\"open data/member/snap/no.snap: no such file or directory\"}\n",
            "Failed loading snapshot: open data/member/snap/no.snap: no such file or directory\n",
        ),
    ] {
        let got = case.compat(args);
        assert_eq!(got, (code, stdout.to_owned(), stderr.to_owned()), "{args:?}");
    }
    for (args, code, line) in [
        (&["-h"][..], 0, ""),
        (&["-foo", "data"], 2, "flag provided but not defined: -foo\n"),
        (&["-start-index", "x"], 2, "invalid value \"x\" for flag -start-index: parse error\n"),
        (&["-start-index"], 2, "flag needs an argument: -start-index\n"),
        (&["-raw=maybe"], 2, "invalid boolean value \"maybe\" for -raw: parse error\n"),
        (&["-=x"], 2, "bad flag syntax: -=x\n"),
    ] {
        let (got, stdout, stderr) = case.compat(args);
        assert_eq!((got, stdout.as_str()), (code, ""), "{args:?}");
        let name = case.path("etcd-dump-logs");
        let head = format!("{line}Usage of {}:\n  -entry-type string\n", name.display());
        assert!(stderr.starts_with(&head), "{args:?}: {stderr}");
    }
}

#[test]
fn flipped_byte_stops_the_table_but_not_the_all_listing() {
    let mut segment = read_fixture("wal/3.6.14-auth.wal");
    let at = segment.len() - 600;
    segment[at] ^= 0x20;
    let case = Case::of(&segment);
    let (code, stdout, stderr) = case.compat(&["data"]);
    assert_eq!((code, stdout.lines().count()), (1, 3));
    let start = "Failed reading WAL: walpb: crc mismatch: expected: ";
    assert!(stderr.starts_with(start) && stderr.contains("' at position: "), "{stderr}");
    let (code, _, stderr) = case.native(&["data"]);
    assert!(code == 1 && stderr.contains(&format!("{SEGMENT}: byte ")), "{stderr}");
    let (code, stdout, stderr) = case.native(&["--all", "data"]);
    let hint = "hint: run `ekutl doctor` on the data directory";
    assert_eq!(
        (code, stderr),
        (1, format!("ek-dump-logs: the log is damaged in 1 place\n{hint}\n"))
    );
    assert_eq!(stdout.lines().filter(|line| line.contains("\tdamage\t")).count(), 1);
    // The listing has every record, including the damaged one if it still decodes.
    assert!(stdout.lines().count() >= 254, "{}", stdout.lines().count());
}

#[test]
fn filters_select_entries() {
    let case = Case::of(&read_fixture("wal/3.5.1-members.wal"));
    let rows = |args: &[&str]| {
        let (code, stdout, stderr) = case.native(&[args, &["--all", "data"]].concat());
        assert_eq!((code, stderr.as_str()), (0, ""), "{args:?}");
        stdout.lines().skip(1).map(str::to_owned).collect::<Vec<_>>()
    };
    assert_eq!(rows(&["--from", "9", "--to", "11"]).len(), 3);
    assert_eq!(rows(&["--end-index", "3"]).len(), 2);
    assert_eq!(rows(&["-start-index", "104"]).len(), 1);
    let one = rows(&["--key", "m/1"]);
    assert!(!one.is_empty() && one.iter().all(|row| row.contains("key:\"m/1\"")));
    assert!(rows(&["--prefix", "m/"]).len() > one.len());
    assert!(rows(&["--prefix", "none/"]).is_empty());
    assert!(rows(&[]).iter().all(|row| row.split('\t').count() >= 6));
}

#[test]
fn passwords_and_tokens_are_masked_in_every_format() {
    let secret = regex::Regex::new(r#"(?i)(?:password|simple_token)"?:"([^"<]+)""#).unwrap();
    for name in ["3.4.23-auth", "3.7.1-auth"] {
        let case = Case::of(&read_fixture(&format!("wal/{name}.wal")));
        let shown = case.native(&["data", "--show-secrets", "-w", "json"]).1;
        let secrets = Vec::from_iter(secret.captures_iter(&shown).map(|it| it[1].to_owned()));
        assert!(secrets.len() > 2, "{name}: {secrets:?}");
        for flags in ["-w simple", "-w json", "-w ndjson", "--all", "--all -w json", "--raw"] {
            let args = Vec::from_iter(flags.split(' ').chain(["data"]));
            let (code, stdout, _) = case.native(&args);
            assert!(code == 0 && stdout.contains("value removed"), "{name}: {flags}");
            let leaked = secrets.iter().find(|secret| secret.len() > 4 && stdout.contains(*secret));
            assert_eq!(leaked, None, "{name}: {flags}");
        }
    }
}

#[test]
fn json_has_one_object_per_line() {
    let case = Case::of(&read_fixture("wal/3.7.1-auth.wal"));
    for args in [&["-w", "json", "data"][..], &["--all", "-w", "json", "data"]] {
        let (code, stdout, stderr) = case.native(args);
        assert_eq!((code, stderr.as_str()), (0, ""));
        let objects: Vec<serde_json::Value> =
            stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        let entries: Vec<_> = objects.iter().filter(|o| o["type"] == "entry").collect();
        assert_eq!(entries.len(), 125);
        assert!(entries.iter().all(|o| o["state"] == "committed" && o["segment"] == SEGMENT));
        assert_eq!(entries[0]["conf_change"]["method"], "ConfChangeAddNode");
        assert!(!stdout.contains("newpw"), "a new password is shown");
    }
}

#[test]
fn stream_decoder_output_is_added_to_each_row() {
    let case = Case::of(&read_fixture("wal/3.5.1-auth.wal"));
    let script = case.path("decode");
    let run = |body: &str| {
        fs::write(&script, body).unwrap();
        let command = format!("sh {}", script.display());
        case.compat(&["-stream-decoder", &command, "-entry-type", "ConfigChange", "data"])
    };
    let row = "   1\t         1\tconf\tmethod=ConfChangeAddNode id=706535fb64ef728f";
    let end = "\nEntry types (ConfigChange) count is : 1\n";
    let status = "decoder output format is not right, print output anyway";
    let bars = "OK(*WARNING: data might contain deliminator used by etcd-dump-logs)";
    for (body, want) in [
        ("while read line; do echo \"OK|${#line}\"; done", format!("{row}\tOK\t188\n{end}")),
        ("while read line; do echo plain; done", format!("{row}\t{status}\tplain\n{end}")),
        ("while read line; do echo 'OK|a|b'; done", format!("{row}\t{bars}\tab\n{end}")),
        ("exit 0", format!("{row}EOF\n")),
    ] {
        let (code, stdout, stderr) = run(body);
        let (_, rows) = stdout.split_once("decoded_data\n").unwrap();
        assert_eq!((code, rows, stderr.as_str()), (0, want.as_str(), ""), "{body}");
    }
    let (code, _, stderr) = run("while read line; do echo 'a|b'; echo moan >&2; done");
    assert_eq!((code, stderr.as_str()), (0, "decoder stderr: moan\n"));
    let (code, _, stderr) = run("while read line; do echo 'a|b'; done; exit 3");
    assert_eq!((code, stderr.as_str()), (2, "exit status 3\npanic: exit status 3\n"));
}

#[test]
fn data_directory_is_not_modified() {
    let case = Case::of(&read_fixture("wal/3.6.14-auth.wal"));
    let snap = case.path("data/member/snap");
    fs::write(snap.join("0000000000000002-0000000000000050.snap"), b"no snapshot").unwrap();
    fs::write(snap.join("db.tmp.1"), b"scratch").unwrap();
    let names = || {
        let mut names: Vec<_> =
            fs::read_dir(&snap).unwrap().map(|e| e.unwrap().file_name()).collect();
        names.sort();
        names
    };
    let before = names();
    let (code, stdout, stderr) = case.native(&["data"]);
    assert!(code == 0 && stdout.starts_with("Snapshot:\nempty\n"), "{stdout}");
    assert!(stderr.contains("0000000000000050.snap: expected a snapshot envelope"), "{stderr}");
    assert_eq!(names(), before);
}

fn objects(stdout: &str) -> Vec<serde_json::Value> {
    stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[test]
fn json_includes_unknown_fields_and_entry_types() {
    let unknown = [bytes(100, &numbers(&[9])), bytes(2000, b"new")].concat();
    let case = Case::of_records(&[
        initial_snapshot(),
        entry(0, 1, &unknown),
        entry(2, 2, b"two"),
        entry(7, 3, b""),
        entry(0, 4, &put("k")),
        state(4),
    ]);
    let unknown = serde_json::json!({
        "header": {"ID": 9}, "unknown": [{"field": 2000, "wire": 2, "data": "bmV3"}]
    });
    for all in [&["-w", "json", "data"][..], &["-w", "json", "--all", "data"]] {
        let rows = |more: &[&str]| -> Vec<serde_json::Value> {
            let (_, stdout, _) = case.native(&[all, more].concat());
            objects(&stdout).into_iter().filter(|row| row["type"] == "entry").collect()
        };
        let found = rows(&[]);
        assert_eq!(found.len(), 4, "{all:?}");
        assert_eq!(found[0]["request"], unknown);
        assert_eq!(found[1]["entry_type"], "EntryConfChangeV2");
        assert_eq!(found[1]["data"], "dHdv");
        assert_eq!((&found[2]["entry_type"], &found[2]["data"]), (&7.into(), &"".into()));
        // No `--entry-type` matches an unknown type.
        for (types, count) in [("IRRPut", 1), ("Normal,ConfigChange", 2), ("ConfigChange", 0)] {
            assert_eq!(rows(&["--entry-type", types]).len(), count, "{all:?} {types}");
        }
    }
    // With `--entry-type`, `--all` shows only entries.
    let (_, stdout, _) = case.native(&["--all", "--entry-type", "Normal,ConfigChange", "data"]);
    assert!(!stdout.contains("\tmetadata\t"), "{stdout}");
    // The table omits the two unknown entries, and prints a note for each.
    let (code, stdout, stderr) = case.native(&["data"]);
    assert_eq!((code, stdout.contains("count is : 2\n")), (0, true), "{stdout}");
    for message in
        ["entry 2: expected type 0 or 1, found 2", "entry 3: ", "entry 1: expected a request"]
    {
        assert!(stderr.contains(message), "{stderr}");
    }
    assert_eq!(case.compat(&["data"]), (0, stdout, String::new()));
}

#[test]
fn native_start_index_ignores_the_snapshot_term() {
    let mut records = fourteen_puts();
    records.push((5, numbers(&[3, 1])));
    let case = Case::of_records(&records);
    let (code, stdout, stderr) = case.native(&["--start-index", "3", "data"]);
    assert_eq!((code, stderr.as_str()), (0, ""), "{stdout}");
    assert!(stdout.ends_with("count is : 11\n"), "{stdout}");
    let (code, _, stderr) = case.compat(&["-start-index", "3", "data"]);
    assert_eq!((code, stderr.as_str()), (1, "Failed reading WAL: wal: snapshot mismatch\n"));
}

/// Copies the 3.6 fixture, which has a `.snap` file at index 714 and entries up to 718.
fn case_with_snapshot() -> Case {
    let case = Case::of(&read_fixture(&format!("data-3.6/member/wal/{SEGMENT}")));
    for name in ["0000000000000002-0000000000000297.snap", "0000000000000002-00000000000002ca.snap"]
    {
        fs::write(
            case.path("data/member/snap").join(name),
            read_fixture(&format!("data-3.6/member/snap/{name}")),
        )
        .unwrap();
    }
    case
}

fn prefix_warning(args: &[&str]) -> &'static str {
    if args == ["--prefix", ""] {
        "warning: the prefix is empty, so every key has it\n"
    } else {
        ""
    }
}

#[test]
fn filters_search_entries_before_the_snapshot() {
    let case = case_with_snapshot();
    let count = |args: &[&str]| {
        let (code, stdout, stderr) = case.native(&[args, &["data"]].concat());
        assert_eq!((code, stderr.as_str()), (0, prefix_warning(args)), "{args:?}");
        let (_, count) = stdout.split_once("count is : ").unwrap();
        count.trim().parse::<u64>().unwrap()
    };
    let all = |args: &[&str]| {
        let (code, stdout, _) = case.native(&[args, &["--all", "data"]].concat());
        assert_eq!(code, 0);
        stdout.lines().filter(|line| line.contains("\tentry\t")).count() as u64
    };
    assert_eq!(count(&["--from", "5", "--to", "6"]), 2);
    assert_eq!(count(&["--end-index", "3"]), 2);
    for args in [&["--prefix", "s"][..], &["--from", "700"], &["--to", "20"], &["--key", "s"]] {
        assert_eq!(count(args), all(args), "{args:?}");
    }
    assert!(count(&["--prefix", ""]) > 600);
    let (_, stdout, _) = case.native(&["--from", "5", "--to", "6", "-w", "json", "data"]);
    assert_eq!(objects(&stdout).len(), 3);
    // `--start-index` sets the start. Without an index or key filter, the dump starts at the
    // snapshot.
    assert_eq!(count(&["--start-index", "600", "--to", "601"]), 1);
    let whole = case.native(&["data"]).1;
    assert!(whole.contains("\nStart dumping log entries from snapshot.\n"), "{whole}");
    let (_, stdout, stderr) = case.native(&["--entry-type", "Normal", "data"]);
    assert_eq!(stdout.lines().count(), whole.lines().count());
    assert!(stderr.contains("entries up to 714 precede the snapshot"), "{stderr}");
    // Compatibility mode always starts at the snapshot.
    let (_, stdout, stderr) = case.compat(&["-from", "5", "-to", "6", "data"]);
    assert!(stdout.ends_with("count is : 0\n") && stderr.is_empty(), "{stdout}{stderr}");
    // A note appears if the log cannot be read from its first segment.
    fs::rename(case.wal().join(SEGMENT), case.wal().join(SEGMENT.replacen("00-", "01-", 1)))
        .unwrap();
    fs::write(case.wal().join("0000000000000009-0000000000000200.wal"), []).unwrap();
    let (code, _, stderr) = case.native(&["--from", "5", "data"]);
    assert_eq!(code, 1, "{stderr}");
    assert!(stderr.contains("note: entries before the newest snapshot were skipped"), "{stderr}");
    let (_, _, stderr) = case.native(&["--from", "6", "--to", "5", "data"]);
    assert!(stderr.starts_with("Error: --from 6 is greater than --to 5\n"), "{stderr}");
}

/// A follower that receives a snapshot from its leader has a gap in its log.
#[test]
fn entries_around_a_received_snapshot_are_found() {
    let puts = |from, to| (from..=to).map(|index| entry(0, index, &put(&format!("k{index}"))));
    // Entry 5 was not committed, and the log does not show whether the snapshot includes it.
    let records = |after: Vec<(u64, Vec<u8>)>| -> Vec<_> {
        [initial_snapshot()]
            .into_iter()
            .chain(puts(1, 5))
            .chain([state(4), (5, numbers(&[9, 1]))])
            .chain(after)
            .collect()
    };
    for after in [
        [state(9)].into_iter().chain(puts(10, 14)).chain([state(14)]).collect(),
        puts(10, 14).chain([state(14)]).collect::<Vec<_>>(),
    ] {
        let case = Case::of_records(&records(after));
        let (code, stdout, stderr) = case.native(&["--all", "data"]);
        assert_eq!((code, stderr.as_str()), (0, ""), "{stdout}");
        assert!(!stdout.contains("missing"), "{stdout}");
        let states = |word: &str| stdout.matches(&format!("\t{word}\t")).count();
        assert_eq!((states("committed"), states("uncommitted")), (9, 1), "{stdout}");
        let note = "ek-dump-logs: note: entries 6 to 9 are not in the log: a snapshot from the \
                    leader replaced them\n";
        for (args, count) in [
            (&["--key", "k2"][..], 1),
            (&["--key", "k12"], 1),
            (&["--key", "k5"], 1),
            (&["--from", "3", "--to", "10"], 4),
            (&["--start-index", "2"], 8),
            (&["--prefix", ""], 10),
        ] {
            let (code, stdout, stderr) = case.native(&[args, &["data"]].concat());
            assert_eq!((code, stderr), (0, [prefix_warning(args), note].concat()), "{args:?}");
            assert!(stdout.ends_with(&format!("count is : {count}\n")), "{args:?}: {stdout}");
        }
        let (_, stdout, _) = case.native(&["--from", "4", "--to", "5", "-w", "json", "data"]);
        let states: Vec<_> = objects(&stdout)[1..].iter().map(|row| row["state"].clone()).collect();
        assert_eq!(states, ["committed", "uncommitted"], "{stdout}");
        let (_, _, stderr) = case.native(&["--start-index", "9", "data"]);
        assert_eq!(stderr, "");
        // Compatibility mode fails at the gap, as etcd-dump-logs does.
        let (code, stdout, stderr) = case.compat(&["-start-index", "2", "data"]);
        assert_eq!(code, 1, "{stdout}");
        assert!(stderr.contains("current entry[Index: 10, Term: 1]"), "{stderr}");
    }
    // Without a hard state that commits the snapshot, the gap before entry 10 is damage.
    let case = Case::of_records(&records(puts(10, 14).collect()));
    let (code, stdout, _) = case.native(&["--all", "data"]);
    assert_eq!(code, 1);
    assert!(stdout.contains("entry 10 follows entry 5: 4 missing"), "{stdout}");
    let (code, _, stderr) = case.native(&["--key", "k12", "data"]);
    assert!(stderr.contains("expected entry 6, found entry 10"), "{code}: {stderr}");
}

#[test]
fn damage_that_etcd_ignores_gets_a_note() {
    // A length field of 0 hides the records after it.
    let whole = log(&fourteen_puts());
    let mut hidden = log(&fourteen_puts()[..8]);
    let at = hidden.len();
    hidden.extend([&[0; 512][..], &whole[at..]].concat());
    let beyond = log(&[fourteen_puts(), vec![state(5708)]].concat());
    // A crash can leave the zeros, but cannot commit a missing entry.
    for (segment, message, exit, entries) in [
        (hidden, "a length field of 0 ends the segment, but 8 records follow", 0, 7),
        (beyond, "the last hard state commits entry 5708, but the last entry is 14", 1, 14),
    ] {
        let case = Case::of(&segment);
        for format in ["simple", "json"] {
            let (code, stdout, stderr) = case.native(&["-w", format, "data"]);
            assert_eq!((code, stdout.matches("put").count()), (exit, entries), "{stdout}");
            assert!(stderr.starts_with("ek-dump-logs: note: data/member/wal/"), "{stderr}");
            assert!(stderr.contains(message), "{stderr}");
        }
        assert_eq!(case.compat(&["data"]).2, "");
    }
    // If nothing can be shown, the error includes the damage.
    let case = Case::of(&[]);
    let (code, _, stderr) = case.native(&["data"]);
    assert_eq!(code, 1);
    assert!(stderr.contains("no snapshot record at index 0") && stderr.contains("an empty file"));
}

#[test]
fn streaming_decoder_does_not_deadlock_on_a_large_entry() {
    let large = [put("k"), bytes(101, &[7; 600_000])].concat();
    let case = Case::of_records(&[initial_snapshot(), entry(0, 1, &large), state(1)]);
    let done = assert_cmd::Command::from_std(sandbox::tool(case.0.path(), "etcd-dump-logs"))
        .args(["-stream-decoder", "cat", "data"])
        .timeout(std::time::Duration::from_secs(300))
        .output()
        .unwrap();
    assert_eq!(done.status.code(), Some(0));
    assert!(done.stdout.ends_with(b"count is : 1\n") && done.stdout.len() > 1_200_000);
}

#[test]
fn row_is_flushed_before_the_decoder_responds() {
    let case = Case::of_records(&fourteen_puts());
    let script = case.path("decode");
    fs::write(&script, "while read line; do echo \"OK|$(tail -n 1 out | cut -c 6-15)\"; done")
        .unwrap();
    let status = sandbox::tool(case.0.path(), "etcd-dump-logs")
        .args(["-stream-decoder", "sh decode", "data"])
        .stdout(fs::File::create(case.path("out")).unwrap())
        .status()
        .unwrap();
    assert!(status.success());
    let shown = fs::read_to_string(case.path("out")).unwrap();
    for index in 1..=14 {
        assert!(shown.contains(&format!("\tOK\t{index:>10}\n")), "{shown}");
    }
}

#[test]
fn closed_pipe_exits_with_the_sigpipe_code() {
    let case = Case::of(&read_fixture("wal/3.6.14-auth.wal"));
    for name in ["ek-dump-logs", "etcd-dump-logs"] {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let done = sandbox::tool(case.0.path(), name).arg("data").stdout(writer).output().unwrap();
        assert_eq!((done.status.code(), &done.stderr[..]), (Some(141), &b""[..]));
    }
}

#[test]
fn wal_can_be_read_without_its_data_directory() {
    let case = case_with_snapshot();
    let all = case.native(&["--all", "data"]);
    assert_eq!(case.native(&["--all", "--wal-dir", "data/member/wal"]), all);
    assert_eq!(
        case.native(&["--raw", "--wal-dir", "data/member/wal"]),
        case.native(&["--raw", "data"])
    );
    let (code, stdout, stderr) = case.native(&["--wal-dir", "data/member/wal"]);
    assert_eq!((code, stderr.as_str()), (0, ""));
    assert!(stdout.starts_with("Start dumping log entries from index 0.\n"), "{stdout}");
    assert_eq!(stdout, case.native(&["--start-index", "0", "data"]).1);
    let (code, _, stderr) = case.native(&["data/member/wal"]);
    assert!(code == 1 && stderr.contains("hint: to read a directory of .wal files"), "{stderr}");
    let (code, _, stderr) = case.native(&["--start-snap", "x", "--wal-dir", "data/member/wal"]);
    assert_eq!(code, 1, "{stderr}");
    fs::rename(case.wal(), case.path("elsewhere")).unwrap();
    let (code, _, stderr) = case.native(&["data"]);
    assert!(code == 1 && stderr.contains("stored elsewhere, use --wal-dir"), "{stderr}");
    assert_eq!(case.native(&["--wal-dir", "elsewhere", "data"]).0, 0);
}

#[test]
fn native_raw_dump_honors_the_end_index() {
    let case = Case::of_records(&fourteen_puts());
    let entries = |args: &[&str]| {
        let (code, stdout, _) = case.native(&[args, &["--raw", "data"]].concat());
        assert_eq!(code, 0);
        stdout.lines().filter(|line| line.starts_with("Entry: ")).count()
    };
    assert_eq!(entries(&["--end-index", "5"]), 4);
    assert_eq!(entries(&["--start-index", "3", "--end-index", "5"]), 2);
    assert_eq!(entries(&[]), 14);
    let (_, stdout, _) = case.compat(&["-raw", "-end-index", "5", "data"]);
    assert_eq!(stdout.matches("Entry: ").count(), 14);
}

#[test]
fn start_before_the_log_reports_its_first_index() {
    let puts = (51..=64).map(|index| entry(0, index, &put("k")));
    let records: Vec<_> = [initial_snapshot()].into_iter().chain(puts).chain([state(64)]).collect();
    let case = Case::of_records(&records);
    fs::rename(case.wal().join(SEGMENT), case.wal().join("0000000000000004-0000000000000033.wal"))
        .unwrap();
    for args in [&["--start-index", "50"][..], &["--key", "k"], &["--from", "1"]] {
        let (code, stdout, stderr) = case.native(&[args, &["data"]].concat());
        assert_eq!((code, stderr.as_str()), (0, ""), "{args:?}");
        assert!(stdout.contains("WAL entries: 14\nlastIndex=64\n"), "{args:?}: {stdout}");
    }
    let (code, _, stderr) = case.native(&["--start-index", "7", "data"]);
    assert_eq!(code, 1);
    assert!(stderr.contains("expected the entries after index 7, found a log that begins at 51\n"));
    assert!(!stderr.contains(".snap"), "{stderr}");
    let (_, _, stderr) = case.compat(&["-start-index", "7", "data"]);
    assert!(stderr.ends_with("which matches the snapshot index '7'\n"), "{stderr}");
}

/// The expected compatibility messages are those of etcd-dump-logs 3.6.14.
#[test]
fn wrong_file_types_and_missing_decoders_are_reported() {
    let case = Case::of_records(&fourteen_puts());
    let (dir, stray) = ("0000000000000001-000000000000000f.wal", "stray");
    fs::create_dir(case.wal().join(dir)).unwrap();
    fs::write(case.wal().join(stray), []).unwrap();
    let path = format!("data/member/wal/{dir}");
    let (code, stdout, stderr) = case.compat(&["data"]);
    assert_eq!((code, stdout.lines().count()), (1, 4));
    assert_eq!(stderr, format!("Failed reading WAL: read {path}: is a directory\n"));
    let (code, stdout, stderr) = case.compat(&["-raw", "data"]);
    assert_eq!((code, stdout.matches("Entry: ").count()), (0, 14));
    assert!(!stdout.contains("EOF"), "{stdout}");
    let error_text = format!("Error: Reading failed: read {path}: is a directory\n");
    assert!(stderr.ends_with(&error_text), "{stderr}");
    let (code, stdout, stderr) = case.native(&["--raw", "data"]);
    assert_eq!((code, stdout.matches("Entry: ").count()), (1, 14), "{stderr}");
    for format in ["simple", "json"] {
        let (code, stdout, stderr) = case.native(&["--all", "-w", format, "data"]);
        assert_eq!((code, stdout.matches("committed").count()), (1, 14), "{stdout}");
        assert!(stdout.contains("is a directory, not a file"), "{stdout}");
        assert!(
            stderr.contains("data/member/wal/stray: ignored file in WAL directory"),
            "{stderr}"
        );
    }
    for (args, message) in [
        (
            &["-wal-dir", "/dev/null", "data"][..],
            "Failed opening WAL: [openAtIndex] selectWALFiles failed: readWALNames failed: \
             [readWALNames] fileutil.ReadDir failed: readdirent /dev/null: not a directory\n",
        ),
        (
            &["-raw", "-wal-dir", "/dev/null", "data"],
            "Error: Failed to read directory '/dev/null' error:open /dev/null: not a directory\n",
        ),
    ] {
        assert_eq!(case.compat(args).2, message);
    }
    fs::remove_dir(case.wal().join(dir)).unwrap();
    for (decoder, message) in [
        (" cat", "exec: no command"),
        ("no\"\x01pe", "exec: \"no\\\"\\x01pe\": executable file not found in $PATH"),
    ] {
        let (code, _, stderr) = case.compat(&["-stream-decoder", decoder, "data"]);
        assert_eq!((code, stderr), (2, format!("{message}\npanic: {message}\n")));
    }
}

#[test]
fn non_utf8_arguments_and_help_aliases_are_handled() {
    use std::os::unix::ffi::OsStrExt;
    let case = Case::of_records(&fourteen_puts());
    let odd = std::ffi::OsStr::from_bytes(b"n\xff");
    for (flag, message) in [
        ("--start-snap", "No such file or directory"),
        ("--entry-type", "\"n\\xff\" is not an entry type"),
        ("--stream-decoder", "stream decoder n\u{fffd}: No such file"),
    ] {
        let mut command = sandbox::tool(case.0.path(), "ek-dump-logs");
        let done = command.arg(flag).arg(odd).arg("data").output().unwrap();
        let error_text = String::from_utf8_lossy(&done.stderr).into_owned();
        assert!(error_text.contains(message), "{flag}: {error_text}");
    }
    let (code, stdout, _) = case.native(&["help"]);
    assert_eq!((code, stdout), (0, case.native(&["--help"]).1));
    for version in ["version", "-v", "-V"] {
        assert_eq!(case.native(&[version]), case.native(&["--version"]));
        assert_eq!(case.native(&[version]).0, 0);
    }
}

#[test]
fn entry_with_index_0_is_skipped() {
    let mut records = fourteen_puts();
    records.insert(4, entry(0, 0, b""));
    let case = Case::of_records(&records);
    let (code, stdout, _) = case.native(&["--all", "data"]);
    assert_eq!((code, stdout.matches("\tcommitted\t").count()), (1, 14), "{stdout}");
    assert_eq!(stdout.matches("\tdamage\t").count(), 1, "{stdout}");
    assert!(case.compat(&["data"]).1.ends_with("count is : 14\n"));
}

/// Returns the rows of the table, with single spaces between the words.
fn table_rows(case: &Case, flags: &[&str]) -> Vec<String> {
    let (code, stdout, stderr) = case.native(&[&["data", "-w", "table"], flags].concat());
    let default_notes = case.native(&[&["data"], flags].concat()).2;
    assert_eq!((code, stderr), (0, default_notes));
    stdout.lines().skip(1).map(|row| Vec::from_iter(row.split_whitespace()).join(" ")).collect()
}

/// The facts are those that etcd-dump-logs prints in `fixtures/logs`.
#[test]
fn table_names_users_keys_and_members() {
    let auth = [
        "2 2 - Empty",
        r#"4 2 - V2 PUT "/0/version" value_size=5"#,
        r#"70 2 - RoleGrantPermission role="writer" READWRITE prefix "sec/""#,
        r#"73 2 - UserAdd user="root""#,
        "84 2 - AuthEnable",
        r#"85 2 - Authenticate user="bob""#,
        r#"86 2 bob Put "sec/0" value_size=6"#,
        r#"88 2 root UserChangePassword user="alice""#,
    ];
    let members = [
        r#"3 1 - MemberAdd member=706535fb64ef728f name="m0" peer_url="http://127.0.0.1:21101""#,
        r#"59 2 - MemberAdd member=d71a2a0becdd8a28 learner peer_url="http://127.0.0.1:21131""#,
        "101 2 - MemberPromote member=d71a2a0becdd8a28",
        "102 2 - MemberRemove member=19dd48db4ca2649f",
    ];
    for (name, expected) in [("3.4.23-auth", &auth[..]), ("3.5.1-members", &members)] {
        let rows = table_rows(&Case::of(&read_fixture(&format!("wal/{name}.wal"))), &[]);
        for row in expected {
            let index: usize = row.split(' ').next().unwrap().parse().unwrap();
            assert_eq!(rows[index - 1], *row);
        }
    }
}

#[test]
fn table_and_ndjson_have_every_entry_and_no_secret() {
    let secret = regex::Regex::new(r#"(?:[pP]assword|simple_token):"([^"<]{4,})""#).unwrap();
    for name in ["3.4.23-auth", "3.5.1-auth", "3.6.14-auth", "3.7.1-auth"] {
        let case = Case::of(&read_fixture(&format!("wal/{name}.wal")));
        let upstream = String::from_utf8(read_fixture(&format!("logs/{name}.txt"))).unwrap();
        let (rows, ndjson) = (table_rows(&case, &[]), case.native(&["data", "-w", "ndjson"]).1);
        assert!(upstream.ends_with(&format!("count is : {}\n", rows.len())), "{name}");
        assert_eq!(ndjson.lines().count(), rows.len() + 1, "{name}");
        let both = rows.join("\n") + &ndjson;
        assert!(!both.contains("Unknown") && secret.is_match(&upstream), "{name}");
        for found in secret.captures_iter(&upstream) {
            assert!(!both.contains(&found[1]), "{name}: {}", &found[0]);
        }
    }
}

#[test]
fn table_shows_both_branches_and_escapes_stored_bytes() {
    let compare = [numbers(&[0, 3]), bytes(3, b"a"), bytes(7, b"old")].concat();
    let write = bytes(2, &[bytes(1, b"a\x1b\n"), bytes(2, b"new!")].concat());
    let delete = bytes(3, &[bytes(1, b"b/"), bytes(2, b"b0")].concat());
    let txn = [bytes(1, &compare), bytes(2, &write), bytes(3, &delete)].concat();
    let request = [bytes(100, &bytes(2, b"u\x1b")), bytes(6, &txn)].concat();
    let entries = [entry(0, 1, &request), entry(0, 2, &put("k")), entry(0, 3, &bytes(999, b"new"))];
    let case = Case::of_records(&[&[initial_snapshot()], &entries[..], &[state(2)]].concat());
    let expected = r#"INDEX  TERM  USER      OPERATION      REQUEST
    1     1  u\x1b     Txn            if [value("a") = (3 bytes)] then [Put "a\x1b\n" value_size=4] else [DeleteRange prefix "b/"]
    2     1  -         Put            "k" value_size=0
    3     1  -         Unknown        size=6 (no commit recorded)
"#;
    assert_eq!(case.native(&["data", "-w", "table"]).1, expected);
    for filter in [&["--key", "k"][..], &["--entry-type", "IRRPut"], &["--from=2", "--to=2"]] {
        assert_eq!(table_rows(&case, filter), [r#"2 1 - Put "k" value_size=0"#]);
    }
    assert_eq!(case.native(&["data", "-w", "table", "--k8s"]).0, 1);
    assert_eq!(case.compat(&["-w", "table", "data"]).0, 2);
}

#[test]
fn ndjson_converts_a_deeply_nested_transaction() {
    let write = bytes(2, &bytes(2, &bytes(1, b"deep")));
    let txn = (0..100).fold(write, |inner, _| bytes(2, &bytes(4, &inner)));
    let case = Case::of_records(&[initial_snapshot(), entry(0, 1, &bytes(6, &txn)), state(1)]);
    let (code, stdout, stderr) = case.native(&["data", "-w", "ndjson"]);
    assert!(code == 0 && stdout.contains(r#"{"key":"deep"}"#), "{stdout}{stderr}");
}
