//! Compares `ekutl` with the output of etcdutl 3.7.1 on files that etcd wrote.

use std::fs;
use std::path::{Path, PathBuf};

use crate::support::files::copy_dir;
use crate::support::fixtures;
use crate::support::sandbox::{self, Outcome};
use crate::support::sweep;

/// Runs the program under the name `name`. Returns stdout, stderr and the exit code.
fn run_as(name: &str, args: &[&str]) -> (String, String, i32) {
    let Outcome { stdout, stderr, code } = sandbox::run(Path::new("."), name, args);
    (stdout, stderr, code)
}

/// Returns stdout of a command that must succeed silently, with the same output in both modes.
fn stdout_in_both_modes(args: &[&str]) -> String {
    let ours = run_as("ekutl", args);
    assert_eq!(ours, run_as("etcdutl", args));
    assert_eq!((ours.1.as_str(), ours.2), ("", 0), "{args:?}");
    ours.0
}

/// Returns stderr and the exit code of a command that prints no stdout in compatibility mode.
fn compat_error(args: &[&str]) -> (String, i32) {
    let (stdout, stderr, code) = run_as("etcdutl", args);
    assert_eq!(stdout, "", "{args:?}");
    (stderr, code)
}

fn fixture(name: &str) -> String {
    fixtures::fixture(name).display().to_string()
}

fn compacted() -> String {
    fixture("bolt/compacted-3.6.14.snapshot.db")
}

/// Writes a modified copy of a file.
fn patched(dir: &Path, from: &str, change: impl FnOnce(&mut Vec<u8>)) -> PathBuf {
    let mut bytes = std::fs::read(from).unwrap();
    change(&mut bytes);
    let path = dir.join("patched.db");
    std::fs::write(&path, bytes).unwrap();
    path
}

/// A restore with a bumped revision leaves a row with an empty key.
#[test]
fn get_all_skips_the_row_of_a_bumped_revision() {
    let file = fixture("db/bumped-3.6.14.db");
    for all in ["--from-key", "--prefix"] {
        let (found, stderr, code) = run_as("ekutl", &["get", "", all, &file, "-w", "json"]);
        assert_eq!(code, 0, "{stderr}");
        let found: serde_json::Value = serde_json::from_str(&found).unwrap();
        let rows = found["kvs"].as_array().unwrap();
        assert!(rows.iter().all(|row| row["key"].is_string()), "{found}");
        assert_eq!(found["count"].as_u64(), Some(rows.len() as u64));
        assert!(rows.len() > 20, "{found}");
    }
}

#[test]
fn status_matches_etcdutl_in_every_format() {
    let file = compacted();
    let status = |format: &str| stdout_in_both_modes(&["snapshot", "status", &file, "-w", format]);
    assert_eq!(status("simple"), "8f8c229b, 703, 26, 41 kB, 3.6.0\n");
    assert_eq!(
        status("json"),
        "{\"hash\":2408325787,\"revision\":703,\"totalKey\":26,\"totalSize\":40960,\"version\":\"3.6.0\"}\n"
    );
    assert_eq!(
        status("fields"),
        "\"Hash\" : 2408325787\n\"Revision\" : 703\n\"Keys\" : 26\n\"Size\" : 40960\n\"Version\" : 3.6.0\n"
    );
    assert_eq!(
        status("table"),
        "\
┌──────────┬──────────┬────────────┬────────────┬─────────┐
│   HASH   │ REVISION │ TOTAL KEYS │ TOTAL SIZE │ VERSION │
├──────────┼──────────┼────────────┼────────────┼─────────┤
│ 8f8c229b │      703 │         26 │      41 kB │   3.6.0 │
└──────────┴──────────┴────────────┴────────────┴─────────┘
"
    );
    let refusal = "Error: protobuf not supported as output format\n".to_owned();
    assert_eq!(compat_error(&["snapshot", "status", &file, "-w", "protobuf"]), (refusal, 4));
}

#[test]
fn hashkv_matches_etcdutl_in_every_format() {
    let file = compacted();
    let hash = |format: &str| stdout_in_both_modes(&["hashkv", &file, "-w", format]);
    assert_eq!(hash("simple"), "2584696892, 703, 602\n");
    assert_eq!(
        hash("json"),
        "{\"hash\":2584696892,\"hashRevision\":703,\"compactRevision\":602}\n"
    );
    assert_eq!(
        hash("fields"),
        "\"Hash\" : 2584696892\n\"Hash revision\" : 703\n\"Compact revision\" : 602\n"
    );
    assert_eq!(
        hash("table"),
        "\
┌────────────┬───────────────┬──────────────────┐
│    HASH    │ HASH REVISION │ COMPACT REVISION │
├────────────┼───────────────┼──────────────────┤
│ 2584696892 │           703 │              602 │
└────────────┴───────────────┴──────────────────┘
"
    );
}

/// The fixture is compacted at a tombstone, which old and new servers hash differently.
#[test]
fn hashkv_matches_etcdutl_at_any_retained_revision() {
    let file = compacted();
    let hash = |rev: &str| stdout_in_both_modes(&["hashkv", &file, "--rev", rev]);
    assert_eq!(hash("602"), "1210005971, 602, 602\n");
    assert_eq!(hash("603"), "2419276446, 603, 602\n");
    assert_eq!(hash("650"), "2557148610, 650, 602\n");
    assert_eq!(hash("703"), "2584696892, 703, 602\n");
    let compacted = "Error: mvcc: required revision has been compacted\n".to_owned();
    assert_eq!(compat_error(&["hashkv", &file, "--rev", "601"]), (compacted, 1));
    let future = "Error: mvcc: required revision is a future revision\n".to_owned();
    assert_eq!(compat_error(&["hashkv", &file, "--rev", "704"]), (future, 1));
}

/// The databases cover leases, users, an unfinished compaction, and a missing version or term.
#[test]
fn status_and_hashkv_match_etcdutl_for_every_kind_of_database() {
    for (name, status, hash) in [
        ("auth-3.7.1", "17963e69, 62, 60, 29 kB, 3.7.0", "2316506836, 62, -1"),
        ("bumped-3.6.14", "62b897e8, 1000136, 42, 41 kB, 3.6.0", "2399584867, 1000136, 1000136"),
        ("checkpoint-3.7.1", "147cb003, 12, 7, 20 kB, 3.7.0", "138391319, 12, -1"),
        ("members-3.5.1", "14f24ae4, 92, 91, 37 kB, ", "3291116320, 92, -1"),
        ("restored-3.4.23", "9162446a, 136, 41, 41 kB, ", "2998906402, 136, -1"),
    ] {
        let file = fixture(&format!("db/{name}.db"));
        let answers = ["ekutl", "etcdutl"].map(|tool| run_as(tool, &["snapshot", "status", &file]));
        for (stdout, _, code) in &answers {
            assert_eq!((stdout, *code), (&format!("{status}\n"), 0), "{name}");
        }
        // Native mode adds a note about the row with an empty key.
        assert_eq!(answers[0].1.is_empty(), !name.starts_with("bumped"), "{name}");
        assert_eq!(answers[1].1, "", "{name}");
        assert_eq!(stdout_in_both_modes(&["hashkv", &file]), format!("{hash}\n"));
        // For a negative revision, etcdutl hashes no rows and prints the requested revision.
        let nothing = stdout_in_both_modes(&["hashkv", "--rev", "-7", &file]);
        assert!(nothing.starts_with("1084519789, -7, "), "{nothing}");
    }
}

#[test]
fn arguments_are_checked_in_the_order_of_etcdutl() {
    let stat = "Error: stat /nonexistent: no such file or directory\n".to_owned();
    let format = "Error: unsupported output format\n".to_owned();
    let count = "Error: snapshot status requires exactly one argument\n".to_owned();
    let status = |args: &[&str]| compat_error(&[&["snapshot", "status"], args].concat());
    assert_eq!(status(&["-w", "foo"]), (count.clone(), 128));
    assert_eq!(status(&["a", "b"]), (count, 128));
    assert_eq!(status(&["-w", "foo", "/nonexistent"]), (stat.clone(), 1));
    assert_eq!(status(&["-w", "foo", &compacted()]), (format.clone(), 4));
    assert_eq!(compat_error(&["hashkv", "-w", "foo", "/nonexistent"]), (format, 4));
    assert_eq!(compat_error(&["hashkv", "/nonexistent"]), (stat, 1));
    let unknown = "Error: unknown command \"bogus\" for \"etcdutl\"\n";
    let text = format!("{unknown}Run 'etcdutl --help' for usage.\n{unknown}");
    assert_eq!(compat_error(&["bogus"]), (text, 1));
    assert_eq!(
        stdout_in_both_modes(&["s", "s", &compacted()]),
        "8f8c229b, 703, 26, 41 kB, 3.6.0\n"
    );
}

#[test]
fn invalid_database_error_depends_on_the_mode() {
    let dir = tempfile::tempdir().unwrap();
    for (length, text) in [
        (100, "invalid database"),
        (4096, "file size too small 4096"),
        (8191, "file size too small 4096"),
        (8192, "invalid database"),
    ] {
        let path = dir.path().join("noise");
        std::fs::write(&path, vec![7; length]).unwrap();
        let path = path.display().to_string();
        assert_eq!(compat_error(&["snapshot", "status", &path]), (format!("Error: {text}\n"), 1));
        let (_, stderr, code) = run_as("ekutl", &["snapshot", "status", &path]);
        assert_eq!(code, 1);
        assert!(stderr.starts_with(&format!("Error: {path}: ")), "{stderr}");
    }
}

/// This flips one bit of a page ID, which makes etcdutl panic.
#[test]
fn damaged_page_is_named_and_the_file_is_unchanged() {
    let dir = tempfile::tempdir().unwrap();
    let path = patched(dir.path(), &compacted(), |bytes| bytes[3 * 4096] ^= 1);
    let before = std::fs::read(&path).unwrap();
    let path = path.display().to_string();
    for args in [&["snapshot", "status"][..], &["hashkv"]] {
        let (stdout, stderr, code) = run_as("ekutl", &[args, &[&path]].concat());
        assert_eq!((stdout.as_str(), code), ("", 1));
        assert!(stderr.contains("page 3"), "{stderr}");
    }
    assert_eq!(std::fs::read(&path).unwrap(), before);
}

#[test]
fn flipped_bytes_do_not_panic() {
    let dir = tempfile::tempdir().unwrap();
    for at in sweep::choose((0..40992).step_by(1021), |at| [(at / 4096).to_string()]) {
        let path = patched(dir.path(), &compacted(), |bytes| bytes[at] ^= 0xff);
        let path = path.display().to_string();
        for args in [&["snapshot", "status"][..], &["hashkv"]] {
            let (_, stderr, code) = run_as("ekutl", &[args, &[&path]].concat());
            assert!(code <= 1 && !stderr.contains("panicked"), "byte {at}: {code} {stderr}");
        }
    }
}

#[test]
fn get_matches_a_server() {
    let file = compacted();
    let get = |args: &[&str]| {
        let (stdout, stderr, code) = run_as("ekutl", &[&["get"], args, &[&file]].concat());
        assert_eq!((stderr.as_str(), code), ("", 0), "{args:?}");
        stdout
    };
    assert_eq!(get(&["", "--prefix", "--count-only"]), "26\n");
    assert_eq!(
        get(&["", "--prefix", "--count-only", "-w", "fields"]),
        "\"ClusterID\" : 0\n\"MemberID\" : 0\n\"Revision\" : 703\n\"RaftTerm\" : 2\n\"More\" : false\n\"Count\" : 26\n"
    );
    let first = get(&["c/", "--prefix", "--limit", "1", "-w", "json", "--keys-only"]);
    assert!(
        first.starts_with(r#"{"header":{"revision":703,"raft_term":2},"kvs":[{"key":"Yy8wMA==","#)
            && first.ends_with("}],\"more\":true,\"count\":26}\n"),
        "{first}"
    );
    assert_eq!(get(&["nokey"]), "");
    assert_eq!(get(&["nokey", "-w", "json"]), "{\"header\":{\"revision\":703,\"raft_term\":2}}\n");
    // At each retained revision, the count equals the number of listed keys.
    let count = |rev: i64| -> usize {
        let rev = rev.to_string();
        get(&["", "--from-key", "--count-only", "--rev", &rev]).trim().parse().unwrap()
    };
    let keys = |rev: i64| get(&["", "--from-key", "--keys-only", "--rev", &rev.to_string()]);
    for rev in [602, 603, 650, 700, 703] {
        assert_eq!(keys(rev).lines().count(), 2 * count(rev), "{rev}");
    }
}

#[test]
fn get_has_the_errors_of_etcdctl() {
    let file = compacted();
    let error = |args: &[&str], code: i32| {
        let (stdout, stderr, found) = run_as("ekutl", &[&["get"], args, &[&file]].concat());
        assert_eq!((stdout.as_str(), found), ("", code), "{args:?}: {stderr}");
        stderr.trim_start_matches("Error: ").trim_end().to_owned()
    };
    let hint = "hint: the database has revisions 602 to 703";
    let compacted = "etcdserver: mvcc: required revision has been compacted";
    assert_eq!(error(&["a", "--rev", "601"], 1), format!("{compacted}\n{hint}"));
    let future = "etcdserver: mvcc: required revision is a future revision";
    assert_eq!(error(&["a", "--rev", "704"], 1), format!("{future}\n{hint}"));
    let hint = "hint: add --prefix to get all keys, or list them with `tree`";
    let no_key = format!("etcdserver: key is not provided\n{hint}");
    assert_eq!(error(&[""], 1), no_key);
    // etcdctl validates its flags before the server validates the key.
    assert_eq!(error(&["", "--sort-by", "lease"], 4), "bad sort target lease");
    assert_eq!(error(&["", "b"], 1), no_key);
    assert_eq!(error(&["a", "--order", "foo"], 4), "bad sort order foo");
    assert_eq!(error(&["a", "--sort-by", "foo"], 4), "bad sort target foo");
    assert_eq!(error(&["a", "-w", "xml"], 4).lines().next(), Some("unsupported output format"));
    assert_eq!(
        error(&["a", "b", "--prefix"], 128),
        "too many arguments, only accept one argument when `--prefix` or `--from-key` is set\n\
         hint: to select several prefixes, write --prefix=P for each"
    );
    assert_eq!(
        error(&["a", "--prefix", "--from-key"], 128),
        "`--prefix` and `--from-key` cannot be set at the same time, choose one"
    );
    assert_eq!(
        error(&["a", "--min-mod-rev", "5", "--max-mod-rev", "3"], 4),
        "getMinModRev(=5) > getMaxModRev(=3)"
    );
}

/// The expected keys come from etcd 3.6.14. A missing `--order` means `ASCEND`, as in `ekctl`.
#[test]
fn limit_applies_after_the_sort() {
    let data = fixture("data-3.6");
    for (flags, keys) in [
        (&["--sort-by", "CREATE"][..], "s/00 s/01 s/02"),
        (&["--sort-by", "CREATE", "--order", "ASCEND"], "s/00 s/01 s/02"),
        (&["--sort-by", "CREATE", "--max-create-rev", "600"], "s/00 s/01 s/02"),
        (&["--sort-by", "KEY", "--order", "DESCEND"], "s/89 s/88 s/87"),
    ] {
        let args = [&["get", "", "--prefix", "--keys-only", "--limit", "3"], flags, &[&data]];
        let (stdout, stderr, code) = run_as("ekutl", &args.concat());
        assert_eq!((stderr.as_str(), code), ("", 0), "{flags:?}");
        assert_eq!(stdout.split_whitespace().collect::<Vec<_>>().join(" "), keys, "{flags:?}");
    }
}

/// etcdutl panics on an element of the bucket `key` that has the bucket flag.
#[test]
fn bucket_among_the_rows_is_reported() {
    let dir = tempfile::tempdir().unwrap();
    let path = patched(dir.path(), &compacted(), |bytes| {
        // Flag the first element of the first leaf with 17-byte keys, which are revisions.
        let mut pages = (2..10).map(|page| page * 4096);
        let leaf = pages.find(|at| {
            let word = |from: usize| u32::from_le_bytes(bytes[from..from + 4].try_into().unwrap());
            bytes[at + 8] == 2 && word(at + 16 + 8) == 17
        });
        bytes[leaf.unwrap() + 16] = 1;
    });
    let file = path.display().to_string();
    for args in [
        &["get", "", "--prefix", "--force"][..],
        &["hashkv"],
        &["get", "", "--prefix", "--count-only", "--force"],
    ] {
        let (stdout, stderr, code) = run_as("ekutl", &[args, &[&file]].concat());
        assert_eq!((stdout.as_str(), code), ("", 1), "{args:?}: {stderr}");
        assert!(stderr.contains("element 0: row ") && stderr.contains("a bucket"), "{stderr}");
    }
}

/// The cluster and member IDs come from the WAL.
#[test]
fn get_on_a_directory_reports_its_ids() {
    let data = fixture("data-3.6");
    let (stdout, stderr, code) = run_as(
        "ekutl",
        &["get", "", "--prefix", "--limit", "1", "--keys-only", "-w", "json", &data],
    );
    assert_eq!((stderr.as_str(), code), ("", 0));
    let head = r#"{"header":{"cluster_id":15967972750642569462,"member_id":655066372522343161,"revision":711,"raft_term":2},"#;
    assert!(stdout.starts_with(head), "{stdout}");
}

#[test]
fn compatibility_mode_has_no_get_command() {
    let (stderr, code) = compat_error(&["get", "a", &compacted()]);
    assert_eq!(code, 1);
    assert!(stderr.starts_with("Error: unknown command \"get\" for \"etcdutl\"\n"), "{stderr}");
}

/// etcd 3.5.1 promoted a learner without updating the `members` bucket. The WAL has the promotion.
#[test]
fn members_reports_where_its_sources_disagree() {
    let data = fixture("data-3.5");
    let (stdout, stderr, code) = run_as("ekutl", &["members", &data]);
    assert_eq!((stderr.as_str(), code), ("", 0));
    let want = "\
cluster 3aa32042e932fce, written by member 706535fb64ef728f
database as of entry 105: DATA/member/snap/db
log as of entry 105: DATA/member/wal
ID                DATABASE  .SNAP  LOG      NAME  PEER ADDRS              CLIENT ADDRS
58542a63fb52f6a   voter     ?      voter    m2    http://127.0.0.1:21121  http://127.0.0.1:21120
19dd48db4ca2649f  removed   ?      removed
50112da9b0ba37b2  learner   ?      learner        http://127.0.0.1:21141
706535fb64ef728f  voter     ?      voter    m0    http://127.0.0.1:21101  http://127.0.0.1:21100
d71a2a0becdd8a28  learner   ?      voter    m3    http://127.0.0.1:21131  http://127.0.0.1:21130
.snap not read: no .snap file in DATA/member/snap
disagreement: member d71a2a0becdd8a28: role: the database says learner, the log voter
";
    assert_eq!(stdout.replace(&data, "DATA"), want);
    let (json, _, code) = run_as("ekutl", &["members", &data, "-w", "json"]);
    assert_eq!(code, 0);
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(json["database"]["members"].as_array().unwrap().len(), 4);
}

/// An unreadable record is shown as unknown, not as an absent member.
#[test]
fn members_reports_damaged_sources() {
    let dir = tempfile::tempdir().unwrap();
    let data = dir.path().join("data");
    copy_dir(&PathBuf::from(fixture("data-3.6")), &data);
    let newest = data.join("member/snap/0000000000000002-00000000000002ca.snap");
    fs::write(&newest, "").unwrap();
    let database = data.join("member/snap/db");
    let mut bytes = fs::read(&database).unwrap();
    let record = b"\"peerURLs\"";
    let at: Vec<usize> = (0..bytes.len()).filter(|at| bytes[*at..].starts_with(record)).collect();
    for at in at {
        let start = bytes[..at].iter().rposition(|&byte| byte == b'{').unwrap();
        bytes[start] = b'[';
    }
    fs::write(&database, bytes).unwrap();

    let data = data.display().to_string();
    let (stdout, stderr, code) = run_as("ekutl", &["members", &data]);
    assert_eq!((stderr.as_str(), code), ("", 1), "{stdout}");
    let row = stdout.lines().find(|line| line.starts_with("9174365267f7af9 ")).unwrap();
    assert!(row.starts_with("9174365267f7af9  ?         voter  voter  "), "{row}");
    let damaged: Vec<&str> = stdout.lines().filter(|line| line.starts_with("damaged: ")).collect();
    let [record, snap] = damaged[..] else { panic!("{stdout}") };
    assert!(record.starts_with(&format!("damaged: {data}/member/snap/db: byte ")), "{record}");
    let message = "bucket members, key 9174365267f7af9: expected JSON of a member, found ";
    assert!(record.contains(message), "{record}");
    assert_eq!(snap, format!("damaged: skipped: {}: the file is empty", newest.display()));
    assert!(!stdout.contains("disagreement"), "{stdout}");
    let (json, _, code) = run_as("ekutl", &["members", &data, "-w", "json"]);
    assert_eq!(code, 1);
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(json["damaged"].as_array().unwrap().len(), 2, "{json}");
}

#[test]
fn members_accepts_a_separate_wal_dir() {
    let dir = tempfile::tempdir().unwrap();
    let (data, wal) = (dir.path().join("data"), dir.path().join("log"));
    copy_dir(&PathBuf::from(fixture("data-3.6")), &data);
    fs::rename(data.join("member/wal"), &wal).unwrap();
    let (data, wal) = (data.display().to_string(), wal.display().to_string());
    let (stdout, _, code) = run_as("ekutl", &["members", &data]);
    assert_eq!(code, 1, "{stdout}");
    assert!(stdout.contains("log not read: ") && stdout.contains("--wal-dir"), "{stdout}");
    let (stdout, stderr, code) = run_as("ekutl", &["members", &data, "--wal-dir", &wal]);
    assert_eq!((stderr.as_str(), code), ("", 0), "{stdout}");
    assert!(stdout.starts_with("cluster dd99a29d612ae0f6, written by member 9174365267f7af9\n"));
}

#[test]
fn get_accepts_and_suggests_a_separate_wal_dir() {
    let dir = tempfile::tempdir().unwrap();
    let (data, wal) = (dir.path().join("data"), dir.path().join("log"));
    copy_dir(&PathBuf::from(fixture("killed-3.7")), &data);
    let path = data.display().to_string();
    let get =
        |flags: &[&str]| run_as("ekutl", &[&["get", "", "--prefix", "-w", "json"], flags].concat());
    let (plain, replayed) = (get(&[&path]), get(&[&path, "--replay"]));
    assert_eq!((plain.2, replayed.2), (0, 0));
    fs::rename(data.join("member/wal"), &wal).unwrap();
    let wal = wal.display().to_string();
    let without = get(&[&path]);
    assert!(
        without.1.contains("member/wal: no WAL found") && without.1.contains("--wal-dir"),
        "{without:?}"
    );
    let without = get(&[&path, "--replay"]);
    assert!(without.2 == 1 && without.1.contains("--wal-dir"), "{without:?}");
    let elsewhere = |ran: (String, String, i32)| (ran.0, ran.1.replace(&wal, "WAL"), ran.2);
    assert_eq!(elsewhere(get(&[&path, "--wal-dir", &wal])), plain);
    assert_eq!(elsewhere(get(&[&path, "--replay", "--wal-dir", &wal])), replayed);
    let (stdout, _, code) = run_as("ekutl", &["verify", &path]);
    assert!(code == 1 && stdout.contains("pass --wal-dir"), "{stdout}");
}

/// Only `snapshot status` counts the row that a restore with a bumped revision leaves.
#[test]
fn status_notes_the_row_with_an_empty_key() {
    let file = fixture("db/bumped-3.6.14.db");
    let (count, _, _) = run_as("ekutl", &["get", "", "--prefix", "--count-only", &file]);
    let named: u64 = count.trim().parse().unwrap();
    let (stdout, stderr, code) = run_as("ekutl", &["snapshot", "status", &file]);
    assert_eq!(code, 0);
    assert!(stdout.contains(&format!(", {}, ", named + 1)), "{stdout}");
    assert!(stderr.contains(&format!("one of its {} keys has no name", named + 1)), "{stderr}");
    assert_eq!(run_as("etcdutl", &["snapshot", "status", &file]), (stdout, String::new(), 0));
}

#[test]
fn members_of_healthy_directories_agree() {
    for name in ["data-3.4", "data-3.6", "data-3.7"] {
        let (stdout, stderr, code) = run_as("ekutl", &["members", &fixture(name)]);
        assert_eq!((stderr.as_str(), code), ("", 0), "{name}");
        assert!(!stdout.contains("disagreement"), "{name}: {stdout}");
    }
    let (_, stderr, code) = run_as("ekutl", &["members", "/nonexistent"]);
    assert_eq!(code, 1);
    assert!(stderr.starts_with("Error: /nonexistent: No such file or directory"), "{stderr}");
}

/// `verify` exits with 2, because a report that was not written is not a verdict.
#[cfg(target_os = "linux")]
#[test]
fn full_disk_on_stdout_is_reported() {
    let sound = fixture("bolt/compacted-3.6.14.snapshot.db");
    for (args, code) in [(&["verify", &sound][..], 2), (&["snapshot", "status", &sound], 1)] {
        let full = std::fs::File::options().write(true).open("/dev/full").unwrap();
        let output = sandbox::tool(Path::new("."), "ekutl").args(args).stdout(full).output();
        Outcome::from_utf8(output.unwrap()).exits(code).warns("stdout: No space left on device");
    }
}
