//! The exact answers for single rows of the matrix.

use std::fs;
use std::path::Path;

use super::rows::{self, Row, segment_files};
use crate::support::bolt_builder::{self, Content};
use crate::support::files::{copy_dir, edit_file};
use crate::support::fixtures::{copy_data_dir, fixture, read_fixture};
use crate::support::sandbox::{self, Outcome};
use crate::support::shell::bash;
use crate::support::sweep;

/// Runs a command line in `dir`.
fn run(dir: &Path, line: &str) -> Outcome {
    let words: Vec<_> = line.split(' ').collect();
    sandbox::tool(dir, words[0]).args(&words[1..]).output().unwrap().into()
}

fn input<'a>(rows: &'a [Row], name: &str) -> &'a Path {
    &rows.iter().find(|row| row.name == name).unwrap().input
}

#[track_caller]
fn assert_prints(outcome: &Outcome, text: &str) {
    assert!(outcome.stdout.contains(text), "expected {text:?} in {outcome:#?}");
}

#[test]
fn frames_and_verify_agree_on_the_end_of_the_log() {
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::segments(dir.path());
    for (name, verdict, code, reason) in [
        ("data-3.6-missing-last", "damaged", 1, "the last segment is closed, so 0000000000000005-"),
        (
            "data-3.6-truncated-last",
            "damaged",
            1,
            "consistent_index 718 is beyond the last WAL entry",
        ),
        ("killed-3.5-missing-last", "unknown", 2, "with a full segment that no other follows"),
        ("killed-3.5-truncated-last", "unknown", 2, "is shorter than a preallocated segment"),
        ("killed-3.5-truncated-between-records", "unknown", 2, "the file ends after entry 15"),
    ] {
        for line in ["ekutl verify . -w json", "ek-dump-logs . --frames -w json"] {
            let outcome = run(input(&rows, name), line).exits(code);
            assert_eq!(outcome.json_lines().pop().unwrap()["verdict"], verdict, "{name}: {line}");
            assert_prints(&outcome, reason);
        }
        run(input(&rows, name), "ek-dump-logs . --last 1").exits(code).warns(reason);
    }
}

#[test]
fn replay_admits_that_the_last_writes_may_be_missing() {
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::segments(dir.path());
    for row in rows.iter().filter(|row| row.etcd == rows::Etcd::Loses) {
        let refusal = run(&row.input, "ekutl get after .").exits(1).warns("add --force");
        assert_eq!(refusal.stdout, "", "{}", row.name);
        run(&row.input, "ekutl get after --force .").exits(0).warns("could be wrong or missing");
    }
}

#[test]
fn readers_and_defrag_refuse_only_damage_to_the_keys() {
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::damaged(dir.path());
    let export = |input: &Path| run(dir.path(), &format!("ekutl export {}", input.display()));
    for (name, is_read, is_defragmented) in [
        ("db-freelist-used-page", true, true),
        ("db-freelist-flip", true, true),
        ("db-freelist-is-leaf", true, true),
        ("db-truncated-free-pages", true, true),
        ("db-meta0-zeroed", true, true),
        ("db-member-json", true, true),
        ("wal-crc-flip-middle", false, true),
        ("db-leaf-value-bit", false, true),
        ("db-lease-proto", false, true),
        ("db-compact-revs", false, true),
        ("db-leaf-count", false, false),
    ] {
        let row = rows.iter().find(|row| row.name == name).unwrap();
        let expected = if is_read { export(&row.source).stdout } else { String::new() };
        let outcome = export(&row.input).exits((!is_read).into());
        assert_eq!(outcome.stdout, expected, "{name}");
        let database = row.input.join("member/snap/db");
        let before = fs::read(&database).unwrap();
        run(&row.input, "ekutl defrag .").exits((!is_defragmented).into());
        assert!(is_defragmented || fs::read(&database).unwrap() == before, "{name}");
    }
    for (name, code) in
        [("snapshot-sha-wrong", 1), ("snapshot-bit", 1), ("snapshot-sha-missing", 0)]
    {
        assert_eq!(export(input(&rows, name)).exits(code).stdout.is_empty(), code == 1, "{name}");
    }
}

#[test]
fn database_that_lacks_only_free_pages_is_restored() {
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::damaged(dir.path());
    let row = rows.iter().find(|row| row.name == "db-truncated-free-pages").unwrap();
    let keys = |at: &Path, input: &str| run(at, &format!("ekutl get --from-key A {input}")).ok();
    fs::copy(row.input.join("member/snap/db"), row.input.join("alone.db")).unwrap();
    let expected = keys(&row.source, ".");
    assert_ne!(expected, "");
    for (input, target) in [(".", "new1"), ("alone.db --skip-hash-check", "new2")] {
        run(&row.input, &format!("ekutl snapshot restore {input} --data-dir {target}")).exits(0);
        assert_eq!(keys(&row.input, target), expected, "{input}");
        run(&row.input, &format!("ekutl verify {target}")).exits(0);
    }
}

#[test]
fn restore_names_force_only_if_it_helps() {
    let dir = tempfile::tempdir().unwrap();
    let mut rows = rows::damaged(dir.path());
    rows.retain(|row| row.name.starts_with("db-"));
    for row in &sweep::choose(rows, |row| [format!("{:?} {:?}", row.harm, row.etcd)]) {
        let restore = "ekutl snapshot restore . --data-dir new";
        if run(&row.input, restore).stderr.contains("add --force") {
            let forced = run(&row.input, &format!("{restore} --force"));
            assert_eq!(forced.code, 0, "{}: {forced:?}", row.name);
        }
    }
}

#[test]
fn library_finds_a_value_that_differs_from_the_wal() {
    use etcdkit::inspect::verify::{Severity, verify};
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::damaged(dir.path());
    let report = verify(input(&rows, "db-leaf-value-bit"), None, None, &Default::default());
    assert_eq!(report.unwrap().verdict(), Severity::Damaged);
}

#[test]
fn history_does_not_deny_a_lost_write() {
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::segments(dir.path());
    for name in ["killed-3.5-missing-last", "killed-3.5-truncated-last"] {
        for line in ["ekutl history after --force .", "ekutl history after --force --replay ."] {
            let outcome = run(input(&rows, name), line).exits(0);
            assert_eq!(
                outcome.stdout.lines().last(),
                Some("no revision was found"),
                "{name}: {line}"
            );
            outcome.warns("WAL");
        }
        let outcome =
            run(input(&rows, name), "ekutl history after --replay=false member/snap/db").exits(0);
        assert_eq!(outcome.stdout.lines().last(), Some("no revision was found"), "{name}");
    }
}

#[test]
fn record_cut_off_at_the_applied_entry_gets_no_promise() {
    let data = copy_data_dir("data-3.6");
    // The last record, a hard state, starts at byte 96336.
    edit_file(&segment_files(data.path())[0], |bytes| bytes.truncate(96_350));
    let verdict = run(data.path(), "ekutl verify .").ok();
    assert!(verdict.ends_with("has the length of the original\n"), "{verdict}");
}

#[test]
fn filters_fail_if_no_snapshot_precedes_the_first_segment() {
    let dir = tempfile::tempdir().unwrap();
    let data = rows::split(dir.path(), "killed-3.5", 1 << 9);
    fs::remove_file(&segment_files(&data)[0]).unwrap();
    run(&data, "ek-dump-logs . --from 1").exits(1).warns("the WAL has no snapshot record");
}

#[test]
fn filters_continue_at_the_snapshot_after_a_truncated_segment() {
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::segments(dir.path());
    let outcome = run(input(&rows, "data-3.6-truncated-old"), "ek-dump-logs . --last 2 -w json")
        .exits(1)
        .warns("entries before the newest snapshot were skipped");
    let indexes: Vec<_> = outcome.json_lines()[1..].iter().map(|it| it["index"].clone()).collect();
    assert_eq!(indexes, [717, 718]);
}

#[test]
fn one_truncated_segment_gets_no_promise() {
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::segments(dir.path());
    let segment = &segment_files(input(&rows, "data-3.6-truncated-old"))[0];
    fs::copy(segment, dir.path().join("part.wal")).unwrap();
    let outcome = run(dir.path(), "ekutl verify part.wal").exits(2);
    assert_prints(&outcome, "run `ekutl verify` on the data directory");
    assert!(outcome.stdout.ends_with("part.wal: cannot tell\n"), "{outcome:#?}");
    let frames =
        run(dir.path(), "ek-dump-logs part.wal --frames").exits(2).warns("the data directory");
    assert!(frames.stdout.lines().all(|line| line.matches("torn:").count() <= 1));
}

#[test]
fn status_with_one_meta_page_has_the_figures_of_the_sound_input() {
    let dir = tempfile::tempdir().unwrap();
    let sound = run(&fixture("killed-3.7"), "ekutl status . -w json").json();
    for row in rows::meta_pages(dir.path()) {
        let status = run(&row.input, "ekutl status . -w json").exits(1).json_lines().remove(0);
        for field in ["keys", "revision", "leases", "members", "auth_enabled"] {
            assert_eq!(status[field], sound[field], "{}: {field}", row.name);
        }
        let [problem] = &status["problems"].as_array().unwrap()[..] else { panic!("{status}") };
        assert!(problem.as_str().unwrap().ends_with("may be one transaction old"), "{problem}");
    }
}

#[test]
fn restore_takes_the_snapshot_beside_a_v2_backup() {
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::v2_backups(dir.path());
    for version in ["3.4.23", "3.5.33"] {
        let backup = input(&rows, &format!("v2-{version}"));
        bash(backup, &format!("tar -cSf ../packed.tar -C .. {version}"));
        let packed =
            run(backup, "ekutl get /app/8 ../packed.tar").warns("/snapshot.db; the `member`");
        assert_eq!(packed.ok(), "/app/8\ngreen\n");
        run(backup, "ek-dump-logs ../packed.tar --frames").exits(0).warns("holds no v3 keys");
        run(backup, "ekutl snapshot restore . --data-dir ../new").exits(0);
        assert_eq!(run(backup, "ekutl get /app/8 ../new").ok(), "/app/8\ngreen\n");
        for source in ["member", "member/snap/db --skip-hash-check"] {
            run(backup, &format!("ekutl snapshot restore {source} --in-place --data-dir ../new"))
                .exits(1)
                .warns("is a v2 backup from `etcdctl backup`, and holds no v3 keys");
        }
        assert_eq!(run(backup, "ekutl get /app/8 ../new").ok(), "/app/8\ngreen\n");
        fs::remove_dir_all(backup.join("../new")).unwrap();
        let outcome = run(backup, "ekd --from member --port 0");
        assert!(outcome.code != 0 && outcome.stderr.contains("holds no v3 keys"), "{outcome:#?}");
    }
}

#[test]
fn data_directory_with_a_snapshot_in_it_is_still_a_data_directory() {
    let data = copy_data_dir("data-3.6");
    let snapshot = read_fixture("bolt/compacted-3.6.14.snapshot.db");
    fs::write(data.path().join("snapshot.db"), snapshot).unwrap();
    assert_eq!(run(data.path(), "ekutl status . -w json").json()["kind"], "data-dir");
}

#[test]
fn restore_refuses_a_directory_without_the_key_bucket() {
    let dir = tempfile::tempdir().unwrap();
    copy_dir(&fixture("data-3.6"), &dir.path().join("data"));
    let content = Content::from(["auth", "lease", "meta"].map(|name| (name.into(), [].into())));
    fs::write(dir.path().join("data/member/snap/db"), bolt_builder::file(&content, 4)).unwrap();
    run(dir.path(), "ekutl snapshot restore data --data-dir new")
        .exits(1)
        .warns("bucket key is missing");
    assert!(!dir.path().join("new").exists());
}

#[test]
fn database_of_another_program_is_not_called_damaged() {
    let dir = tempfile::tempdir().unwrap();
    let content = Content::from(["meta", "v1"].map(|name| (name.into(), bolt_builder::rows(3))));
    fs::write(dir.path().join("other.db"), bolt_builder::file(&content, 4)).unwrap();
    for (line, code) in [("ekutl verify other.db", 2), ("ekutl lease list other.db", 1)] {
        run(dir.path(), line)
            .exits(code)
            .warns("other.db is a bbolt database, but not one of etcd");
    }
    assert_eq!(run(dir.path(), "ek-dump-db list-bucket other.db").ok(), "meta\nv1\n");
    assert_prints(&run(dir.path(), "ekutl verify --as db other.db").exits(1), "key is missing");
}

#[test]
fn truncated_archive_is_damaged() {
    let dir = tempfile::tempdir().unwrap();
    bash(dir.path(), r#"gzip -c "$FIXTURES/bolt/compacted-3.6.14.snapshot.db" >b.db.gz"#);
    edit_file(&dir.path().join("b.db.gz"), |bytes| bytes.truncate(bytes.len() / 2));
    let outcome = run(dir.path(), "ekutl verify b.db.gz").exits(1);
    assert_prints(&outcome, "is truncated");
    assert!(outcome.stdout.ends_with("b.db.gz: damaged\n"), "{outcome:#?}");
    run(dir.path(), "ekutl doctor b.db.gz").exits(1).warns("is truncated");
    let reports = run(dir.path(), "ekutl verify b.db.gz absent -w json").exits(1).json_lines();
    assert_eq!([&reports[0]["verdict"], &reports[1]["verdict"]], ["damaged", "unknown"]);
}

#[test]
fn locate_points_to_a_key_that_is_only_in_the_wal() {
    let dir = fixture("");
    let outcome = run(&dir, "ek-dump-db locate killed-3.7 after").exits(1).warns("WAL entry");
    assert!(!outcome.stderr.contains("compacted"), "{outcome:#?}");
    let advice = outcome.stderr.split('`').nth(1).unwrap();
    assert_eq!(run(&dir, advice).ok(), "after\ncompaction\n");
    run(&dir, "ek-dump-db locate killed-3.7 absent").exits(1).warns("compacted at revision 5");
}

#[test]
fn overflow_page_names_its_owner() {
    let dir = tempfile::tempdir().unwrap();
    let rows = [(b"large".to_vec(), vec![b'v'; 3 * bolt_builder::PAGE])].into();
    let content = Content::from([(b"key".to_vec(), rows)]);
    fs::write(dir.path().join("db"), bolt_builder::file(&content, 4)).unwrap();
    for line in ["ek-dump-db page db 4", "ek-dump-db page-item db 4 0"] {
        run(dir.path(), line).exits(1).warns("db: page 4 is an overflow page of page 2");
    }
}

#[test]
fn get_rejects_several_snapshots() {
    for inputs in ["data-3.5 data-3.6", "db/auth-3.7.1.db kubernetes/shop.db.gz data-3.6"] {
        run(&fixture(""), &format!("ekutl get k {inputs}"))
            .exits(128)
            .warns("reads only one input");
    }
}

#[test]
fn entry_type_accepts_each_operation_of_the_table() {
    let dump = |flags: &str| run(&fixture("wal"), &format!("ek-dump-logs 3.7.1-auth.wal {flags}"));
    let table = dump("-w table").ok();
    let operations: Vec<_> =
        table.lines().skip(1).map(|row| row.split_whitespace().nth(3).unwrap()).collect();
    for name in ["Put", "MemberAdd", "Empty", "RoleGrantPermission", "Authenticate"] {
        let expected = operations.iter().filter(|operation| **operation == name).count();
        let outcome = dump(&format!("--entry-type {name}")).exits(0);
        assert!(expected > 0 && outcome.stderr.is_empty(), "{outcome:#?}");
        assert_prints(&outcome, &format!("count is : {expected}\n"));
    }
    run(&fixture(""), "etcd-dump-logs -entry-type Put data-3.7").warns("is not a valid entry-type");
}
