//! `inspect::verify` on data that etcd wrote, both intact and with one planted fault.

use std::fs;
use std::path::{Path, PathBuf};

use etcdkit::inspect::verify::{As, Kind, Report, Severity, verify};
use etcdkit::testing::pb::write::Release;

use crate::support::data_dir::{db_of, new_directory};
use crate::support::database::set;
use crate::support::files::edit_file;
use crate::support::fixtures::{copy_data_dir, fixture};
use crate::support::sandbox::{self, Outcome};

fn verify_path(path: &Path) -> Report {
    verify(path, None, None, &Default::default()).unwrap()
}

/// A temporary copy of a fixture's data directory.
struct DataCopy {
    dir: tempfile::TempDir,
}

const SEGMENT: &str = "member/wal/0000000000000000-0000000000000000.wal";
const DB: &str = "member/snap/db";
const NEWEST_SNAP: &str = "member/snap/0000000000000002-00000000000002ca.snap";

impl DataCopy {
    fn of(name: &str) -> Self {
        Self { dir: copy_data_dir(name) }
    }

    fn path(&self, file: &str) -> PathBuf {
        self.dir.path().join(file)
    }

    fn edit(&self, file: &str, change: impl FnOnce(&mut Vec<u8>)) -> &Self {
        edit_file(&self.path(file), change);
        self
    }

    fn verify(&self) -> Report {
        verify_path(self.dir.path())
    }
}

/// Asserts the verdict, and that one finding contains all of `parts`.
#[track_caller]
pub(super) fn assert_found(report: &Report, verdict: Severity, parts: &[&str]) {
    let findings: Vec<String> = report.findings.iter().map(ToString::to_string).collect();
    assert_eq!(report.verdict(), verdict, "{findings:#?}");
    let found = findings.iter().any(|line| parts.iter().all(|part| line.contains(part)));
    assert!(found, "no finding has {parts:?}: {findings:#?}");
}

/// Returns every offset of `part`. Freed pages may hold old copies of it.
fn offsets(bytes: &[u8], part: &[u8]) -> Vec<usize> {
    let windows = bytes.windows(part.len()).enumerate();
    let found: Vec<_> = windows.filter(|(_, window)| *window == part).map(|(at, _)| at).collect();
    assert!(!found.is_empty(), "the file contains the bytes");
    found
}

#[test]
fn data_written_by_etcd_is_sound() {
    for name in ["data-3.4", "data-3.5", "data-3.6", "data-3.7"] {
        let report = verify_path(&fixture(name));
        assert_eq!(report.findings, [], "{name}");
        let (database, log) = (report.database.unwrap(), report.log.unwrap());
        assert!(database.complete, "{name}");
        assert!(database.consistent_index.unwrap() <= log.last_index.unwrap(), "{name}");
        assert_eq!(verify_path(&fixture(name).join(DB)).findings, [], "{name}");
    }
    let report = verify_path(&fixture("bolt/compacted-3.6.14.snapshot.db"));
    assert_eq!(report.findings, []);
    assert!(report.database.unwrap().trailer.is_some());
}

#[test]
fn report_has_the_counts_of_the_server() {
    let report = verify_path(&fixture("data-3.6"));
    let (database, log) = (report.database.unwrap(), report.log.unwrap());
    assert_eq!((database.revisions, database.keys), (712, 96));
    assert_eq!((database.last_revision, database.consistent_index), (Some(711), Some(718)));
    assert_eq!((log.first_index, log.last_index, log.snapshot_index), (Some(1), Some(718), 714));
}

#[test]
fn database_without_a_checksum_is_not_a_snapshot() {
    let copy = DataCopy::of("data-3.7");
    let saved = copy.path("backup.db");
    fs::copy(copy.path(DB), &saved).unwrap();
    // By default, a missing checksum is only a note. It is damage if the caller expects a snapshot.
    let report = verify_path(&saved);
    assert_found(&report, Severity::Note, &["no SHA-256", "--skip-hash-check"]);
    assert_eq!((report.kind, report.without_hash), (Kind::Database, true));
    let report = verify(&saved, Some(As::Snapshot), None, &Default::default()).unwrap();
    assert_found(&report, Severity::Damaged, &["SHA-256", "found none"]);
    let report = verify(&saved, Some(As::Database), None, &Default::default()).unwrap();
    assert_eq!(report.findings, []);
    let report = verify(&copy.path(DB), Some(As::Snapshot), None, &Default::default()).unwrap();
    assert_found(&report, Severity::Damaged, &["SHA-256"]);
}

#[test]
fn snapshot_checksum_is_verified() {
    let dir = tempfile::tempdir().unwrap();
    let saved = dir.path().join("backup.db");
    let whole = fs::read(fixture("bolt/compacted-3.6.14.snapshot.db")).unwrap();
    let end = whole.len() - 32;
    for (at, text) in [(end + 3, "stored"), (3 * 4096 + 4000, "computed")] {
        let mut bytes = whole.clone();
        bytes[at] ^= 1;
        fs::write(&saved, bytes).unwrap();
        let offset = format!("byte {end}");
        assert_found(
            &verify_path(&saved),
            Severity::Damaged,
            &["SHA-256", "does not match", text, &offset],
        );
    }
    fs::write(&saved, &whole[..20_580]).unwrap();
    let report = verify_path(&saved);
    assert_found(&report, Severity::Damaged, &["5 pages missing", "20580"]);
    assert_found(&report, Severity::Damaged, &["SHA-256", "found none"]);
}

#[test]
fn undecodable_and_inconsistent_rows_are_reported() {
    let copy = DataCopy::of("data-3.7");
    copy.edit(DB, |db| {
        for at in offsets(db, b"\"peerURLs\"") {
            let start = db[..at].iter().rposition(|&byte| byte == b'{').unwrap();
            db[start] = b'[';
        }
    });
    assert_found(&copy.verify(), Severity::Damaged, &["bucket members", "element 0", DB]);

    let copy = DataCopy::of("data-3.7");
    copy.edit(DB, |db| {
        // Change mod_revision (field 3) in a row of the `key` bucket.
        for at in offsets(db, &[0x10, 2, 0x18, 2, 0x20, 1]) {
            db[at + 3] = 9;
        }
    });
    assert_found(&copy.verify(), Severity::Damaged, &["revision 2/0", "mod_revision 2", "found 9"]);
}

#[test]
fn missing_role_is_reported() {
    let copy = DataCopy::of("data-3.7");
    copy.edit(DB, |db| {
        // Change the role name (field 3) of user alice.
        for at in offsets(db, b"\x1a\x06reader") {
            db[at + 2] = b'X';
        }
    });
    assert_found(&copy.verify(), Severity::Damaged, &["user alice has role Xeader"]);
}

#[test]
fn consistent_index_beyond_the_wal_is_damage() {
    let copy = DataCopy::of("data-3.6");
    copy.edit(DB, |db| {
        for at in offsets(db, b"consistent_index") {
            db[at + 16..at + 24].copy_from_slice(&1718u64.to_be_bytes());
        }
    });
    assert_found(
        &copy.verify(),
        Severity::Damaged,
        &["consistent_index 1718", "last WAL entry, 718", DB],
    );
}

#[test]
fn torn_tail_is_damage_only_if_it_loses_applied_entries() {
    let copy = DataCopy::of("data-3.6");
    let length = fs::read(copy.path(SEGMENT)).unwrap().iter().rposition(|&byte| byte != 0);
    copy.edit(SEGMENT, |wal| wal.truncate(length.unwrap() - 2));
    assert_found(&copy.verify(), Severity::Torn, &[SEGMENT, "byte", "end of the file"]);
    copy.edit(SEGMENT, |wal| wal.truncate(90_000));
    assert_found(&copy.verify(), Severity::Damaged, &["consistent_index 718 is beyond"]);
}

#[test]
fn unreadable_snap_file_is_reported() {
    let copy = DataCopy::of("data-3.6");
    copy.edit(NEWEST_SNAP, |snap| snap[3000] ^= 4);
    assert_found(&copy.verify(), Severity::Damaged, &[NEWEST_SNAP, "crc mismatch"]);
    copy.edit(NEWEST_SNAP, Vec::clear);
    assert_found(&copy.verify(), Severity::Damaged, &[NEWEST_SNAP, "empty"]);
    fs::rename(copy.path(NEWEST_SNAP), copy.path(&format!("{NEWEST_SNAP}.broken"))).unwrap();
    assert_found(&copy.verify(), Severity::Note, &[".broken", "set aside"]);
}

#[test]
fn database_of_another_cluster_is_reported() {
    let copy = DataCopy::of("data-3.6");
    fs::copy(fixture("data-3.7").join(DB), copy.path(DB)).unwrap();
    let report = copy.verify();
    let member = report.database.as_ref().unwrap().members[0].id;
    assert_found(&report, Severity::Damaged, &["different clusters", &format!("{member:x}")]);
}

#[test]
fn missing_wal_or_database_is_reported() {
    let copy = DataCopy::of("data-3.6");
    fs::remove_file(copy.path(SEGMENT)).unwrap();
    assert_found(&copy.verify(), Severity::Damaged, &["member/wal", "no WAL segments found"]);
    let copy = DataCopy::of("data-3.6");
    fs::remove_file(copy.path(DB)).unwrap();
    assert_found(&copy.verify(), Severity::Damaged, &[DB, "no such file"]);
    assert!(verify(&copy.path("nothing"), None, None, &Default::default()).is_err());
}

#[test]
fn verify_modifies_nothing() {
    let copy = DataCopy::of("data-3.6");
    let state = |file: &str| {
        let path = copy.path(file);
        (fs::read(&path).unwrap(), fs::metadata(&path).unwrap().modified().unwrap())
    };
    let before = [DB, SEGMENT, NEWEST_SNAP].map(state);
    copy.verify();
    assert!(before == [DB, SEGMENT, NEWEST_SNAP].map(state));
    assert_eq!(fs::read_dir(copy.path("member/snap")).unwrap().count(), 3);
}

fn ekutl(args: &[&str]) -> (i32, String, String) {
    let Outcome { stdout, stderr, code } = sandbox::run(&fixture(""), "ekutl", args);
    (code, stdout, stderr)
}

#[test]
fn command_prints_findings_and_sets_the_exit_code() {
    let sound = "\
database: storage version 3.6.0, revision 711, 96 keys in 712 rows, compacted at -, \
consistent index 718, term 2, 22 of 25 pages in use
log: 1 segment, 1453 records, entries 1 to 718, commit 718, newest snapshot at 714
data-3.6: sound
";
    assert_eq!(ekutl(&["verify", "data-3.6"]), (0, sound.into(), String::new()));

    let copy = DataCopy::of("data-3.6");
    copy.edit(NEWEST_SNAP, Vec::clear);
    let path = copy.dir.path().to_str().unwrap();
    let (code, stdout, stderr) = ekutl(&["verify", path]);
    assert_eq!((code, stderr.as_str()), (1, ""));
    assert!(stdout.contains(".snap: the file is empty\n"), "{stdout}");
    assert!(stdout.ends_with(": damaged: 1 finding\n"), "{stdout}");

    let (code, stdout, stderr) = ekutl(&["verify", "no-such-thing"]);
    assert_eq!((code, stdout.as_str()), (2, ""));
    assert!(stderr.starts_with("Error: no-such-thing: No such file"), "{stderr}");
}

#[test]
fn json_has_the_findings_and_the_summary() {
    let (code, stdout, _) =
        ekutl(&["verify", "-w", "json", "--as", "snapshot", "data-3.7/member/snap/db"]);
    assert_eq!(code, 1);
    let answer: serde_json::Value = serde_json::from_str(&stdout).unwrap();
    assert_eq!(answer["verdict"], "damaged");
    assert_eq!(answer["findings"][0]["byte"], 28_672);
    assert_eq!(answer["database"]["keys"], 60);
    assert_eq!(ekutl(&["verify", "-w", "table", "data-3.7"]).0, 4);
}

#[test]
fn inaccessible_file_is_unread_instead_of_damaged() {
    use std::os::unix::fs::symlink;
    type Break = fn(&DataCopy);
    let cases: [(&str, Break); 6] = [
        ("member/wal: Too many levels", |copy| {
            let wal = copy.path("member/wal");
            fs::remove_dir_all(&wal).unwrap();
            symlink("wal", &wal).unwrap();
        }),
        ("snap/db: Too many levels", |copy| {
            fs::remove_file(copy.path(DB)).unwrap();
            symlink("db", copy.path(DB)).unwrap();
        }),
        ("snap/db: is a directory", |copy| {
            fs::remove_file(copy.path(DB)).unwrap();
            fs::create_dir(copy.path(DB)).unwrap();
        }),
        ("3.snap: is a directory", |copy| {
            fs::create_dir(copy.path("member/snap/0000000000000002-0000000000000003.snap"))
                .unwrap();
        }),
        ("3.snap: No such file", |copy| {
            symlink("none", copy.path("member/snap/0000000000000002-0000000000000003.snap"))
                .unwrap();
        }),
        ("1.wal: No such file", |copy| {
            symlink("none", copy.path("member/wal/0000000000000001-0000000000000001.wal")).unwrap();
        }),
    ];
    for (text, change) in cases {
        let copy = DataCopy::of("data-3.6");
        change(&copy);
        assert_found(&copy.verify(), Severity::Unread, &[text]);
        let path = copy.dir.path().to_str().unwrap();
        let (code, stdout, _) = ekutl(&["verify", path]);
        assert_eq!(code, 2, "{stdout}");
        assert!(stdout.ends_with(": cannot tell: not read: 1 file\n"), "{stdout}");
        // Damage in the other files is still found.
        if !text.contains("snap/db") {
            copy.edit(DB, |db| db[3 * 4096] ^= 1);
            assert_found(&copy.verify(), Severity::Damaged, &[DB, "page 3"]);
        } else {
            copy.edit(SEGMENT, |wal| wal[3090] ^= 1);
            assert_found(&copy.verify(), Severity::Damaged, &[SEGMENT, "crc mismatch"]);
        }
        assert_found(&copy.verify(), Severity::Damaged, &[text]);
        let (code, stdout, _) = ekutl(&["verify", path]);
        assert_eq!(code, 1, "{stdout}");
        assert!(stdout.ends_with(", and not read: 1 file\n"), "{stdout}");
    }
}

/// No server writes this file name, and every server sets an invalid file aside.
#[test]
fn stray_snap_file_is_reported() {
    let copy = DataCopy::of("data-3.6");
    fs::write(copy.path("member/snap/foo.snap"), "").unwrap();
    assert_found(&copy.verify(), Severity::Note, &["foo.snap", "empty", "does not need the file"]);
    // A server would start from the file if it held a valid snapshot.
    fs::copy(copy.path(NEWEST_SNAP), copy.path("member/snap/foo.snap")).unwrap();
    assert_found(&copy.verify(), Severity::Damaged, &["foo.snap", "do not match the file name"]);
}

#[test]
fn live_member_may_have_a_lagging_database_and_a_partial_record() {
    let copy = DataCopy::of("data-3.6");
    copy.edit(DB, |db| {
        for at in offsets(db, b"consistent_index") {
            db[at + 16..at + 24].copy_from_slice(&700u64.to_be_bytes());
        }
    });
    assert_found(&copy.verify(), Severity::Damaged, &["consistent_index 700 is below"]);
    // Lock the database as a running server does.
    let held = fs::OpenOptions::new().read(true).write(true).open(copy.path(DB)).unwrap();
    held.lock().unwrap();
    copy.edit(SEGMENT, |wal| {
        let last = wal.iter().rposition(|&byte| byte != 0).unwrap();
        // Simulate a last record whose length field is not written yet.
        let start = (0..last - 8)
            .rev()
            .step_by(1)
            .find(|&at| at % 8 == 0 && wal[at + 8] == 8 && wal[at + 10] == 0x10 && wal[at + 1] == 0)
            .unwrap();
        wal[start..start + 8].fill(0);
    });
    let report = etcdkit::testing::inspect::verify_files(copy.dir.path());
    assert!(report.live);
    assert!(report.verdict() < Severity::Damaged, "{:#?}", report.findings);
    drop(held);

    // Simulate a partly written record. On a live member, the log ends before it, and the WAL
    // summary is still exact.
    let copy = DataCopy::of("data-3.6");
    copy.edit(SEGMENT, |wal| {
        let last = wal.iter().rposition(|&byte| byte != 0).unwrap();
        wal[last] ^= 0xff;
    });
    assert_found(&copy.verify(), Severity::Damaged, &[SEGMENT, "crc mismatch"]);
    assert!(!copy.verify().log.unwrap().exact);
    let held = fs::OpenOptions::new().read(true).write(true).open(copy.path(DB)).unwrap();
    held.lock().unwrap();
    let report = copy.verify();
    assert_eq!(report.findings, []);
    assert!(report.log.unwrap().exact);
    drop(held);
}

/// One row lists half a million missing roles. The check must take linear time and cap its
/// findings.
#[test]
fn user_with_many_missing_roles_yields_few_findings() {
    let (_dir, options) = new_directory(Release::V3_7);
    let roles = 500_000;
    let row = [&b"\x0a\x01u"[..], &b"\x1a\x00".repeat(roles)].concat();
    set(&db_of(&options), "authUsers", b"u", Some(&row));
    let report = verify_path(&options.data_dir);
    let more = format!("{} more roles are not in bucket authRoles", roles - 20);
    assert_found(&report, Severity::Damaged, &[&more]);
    assert!(report.findings.len() < 30);
    // Each finding has the offset of its own role.
    let byte = |finding: usize| report.findings[finding].place.byte.unwrap();
    assert_eq!(byte(1) - byte(0), 2);
}

/// A file without the contents or the name of a database may be anything, so it is not reported as
/// damaged.
#[test]
fn unrecognized_file_gets_no_verdict() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("notes.txt");
    let path = file.to_str().unwrap();
    for content in ["salute".to_owned(), "x".repeat(544), "x".repeat(9000)] {
        fs::write(&file, &content).unwrap();
        let (code, stdout, stderr) = ekutl(&["verify", path]);
        assert_eq!((code, stdout.as_str()), (2, ""), "{stderr}");
        assert!(
            stderr.contains("notes.txt: expected ") && stderr.contains("none of them"),
            "{stderr}"
        );
        // With `--as db`, the same file is a damaged database.
        let (code, stdout, _) = ekutl(&["verify", "--as", "db", path]);
        assert_eq!(code, 1, "{stdout}");
        assert!(stdout.contains("contain no leaf page"), "{stdout}");
    }
    // The leaf pages identify a database even without both meta pages.
    let mut bytes = fs::read(fixture("data-3.6").join(DB)).unwrap();
    bytes[..8192].fill(0);
    fs::write(&file, &bytes).unwrap();
    let (code, stdout, _) = ekutl(&["verify", path]);
    assert_eq!(code, 1, "{stdout}");
    assert!(stdout.contains("leaf pages of 4096 bytes"), "{stdout}");
}

#[test]
fn flags_that_do_not_apply_to_the_path_are_rejected() {
    for (args, message) in [
        (
            &["verify", "data-3.6", "--as", "db"][..],
            "--as db is for a file, and data-3.6 is a directory",
        ),
        (
            &["verify", "data-3.6/member/snap/db", "--wal-dir", "x"],
            "--wal-dir is for a data directory",
        ),
        (&["verify", ""], "verify takes a path, and the one given is empty"),
    ] {
        let (code, stdout, stderr) = ekutl(args);
        assert_eq!((code, stdout.as_str()), (128, ""), "{args:?}: {stderr}");
        assert!(stderr.starts_with(&format!("Error: {message}")), "{args:?}: {stderr}");
    }
}

/// A file name must not be able to send escape sequences to the terminal.
#[test]
fn file_names_are_escaped() {
    let copy = DataCopy::of("data-3.6");
    let name = "member/snap/0000000000000002-0000000000000003\x1b[2J.snap";
    fs::write(copy.path(name), "x").unwrap();
    let dir = copy.path("a\x1b[31m");
    fs::create_dir(&dir).unwrap();
    fs::rename(copy.path("member"), dir.join("member")).unwrap();
    let path = dir.to_str().unwrap();
    for command in ["verify", "members"] {
        let (_, stdout, stderr) = ekutl(&[command, path]);
        assert!(!(stdout.clone() + &stderr).contains('\x1b'), "{command}: {stdout} {stderr}");
        assert!(stdout.contains("a\\u{1b}[31m/member/"), "{command}: {stdout}");
    }
    assert!(ekutl(&["verify", path]).1.contains("3\\u{1b}[2J.snap"));
    for command in [&["verify"][..], &["members"], &["get", "k"]] {
        let (_, _, stderr) = ekutl(&[command, &["no\x1b[2Jthing"]].concat());
        assert!(stderr.contains("no\\u{1b}[2Jthing: "), "{command:?}: {stderr}");
    }
}
