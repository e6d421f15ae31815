//! Tests of the errors and help of `ekutl` in both modes.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;

use etcdkit::disk::{OnDisk, Open, Storage as _};
use etcdkit::testing::bolt::BulkBuilder;
use rustix::fs::{FlockOperation, flock};

use crate::support::files::copy_dir;
use crate::support::fixtures::fixture;
use crate::support::sandbox::{self, Outcome};

/// Runs a command line in `dir`, and returns stdout, stderr and the exit code.
///
/// The first word is the program name. `''` is an empty argument, and `~` is a byte that is not
/// UTF-8.
fn run_line(temp: &Path, line: &str) -> (String, Vec<u8>, i32) {
    let (name, line) = line.split_once(' ').unwrap();
    let words = line.split(' ').map(|word| match word {
        "''" => Vec::new(),
        word => word.bytes().map(|byte| if byte == b'~' { 0xff } else { byte }).collect(),
    });
    let mut command = sandbox::tool(temp, name);
    command.args(words.map(|word| OsStr::from_bytes(&word).to_owned()));
    let done = command.output().unwrap();
    (String::from_utf8(done.stdout).unwrap(), done.stderr, done.status.code().unwrap())
}

/// Creates a directory with the 3.7 data directory `d`, a file and a symlink loop.
fn workspace() -> tempfile::TempDir {
    let temp = tempfile::tempdir().unwrap();
    let root = temp.path();
    copy_dir(&fixture("data-3.7/member"), &root.join("d/member"));
    fs::write(root.join("file"), b"x").unwrap();
    std::os::unix::fs::symlink("loop", root.join("loop")).unwrap();
    temp
}

/// The expected messages are those of etcdutl 3.7.1.
#[test]
fn compatibility_errors_match_etcdutl() {
    let temp = workspace();
    let defrag = |dir: &str, stat: &str, why: &str| {
        format!("Error: Failed to defragment etcd data[{dir}] (stat {stat}: {why})\n")
    };
    let gone = "no such file or directory";
    let db = "member/snap/db";
    for (line, stderr, code) in [
        ("defrag --data-dir ''", defrag("", db, gone), 1),
        ("defrag --data-dir nix", defrag("nix", &format!("nix/{db}"), gone), 1),
        ("defrag --data-dir ./nix/", defrag("./nix/", &format!("nix/{db}"), gone), 1),
        ("defrag --data-dir a/../nix", defrag("a/../nix", &format!("nix/{db}"), gone), 1),
        ("defrag --data-dir .", defrag(".", db, gone), 1),
        ("defrag --data-dir file", defrag("file", &format!("file/{db}"), "not a directory"), 1),
        (
            "defrag --data-dir loop",
            defrag("loop", &format!("loop/{db}"), "too many levels of symbolic links"),
            1,
        ),
        ("defrag --data-dir=n~", defrag("n~", &format!("n~/{db}"), gone), 1),
        ("defrag --data-dir d/member", defrag("d/member", &format!("d/member/{db}"), gone), 1),
        (
            "migrate --data-dir file --target-version 3.6",
            format!("Error: stat file/{db}: not a directory\n"),
            1,
        ),
        (
            "migrate --data-dir nix --target-version 3.~",
            "Error: failed to parse target version: strconv.ParseInt: parsing \"\\xff\": \
             invalid syntax\n"
                .to_owned(),
            128,
        ),
        ("hashkv n~", format!("Error: stat n~: {gone}\n"), 1),
        ("-w ~ hashkv file", "Error: unsupported output format\n".to_owned(), 4),
        (
            "snapshot restore file --data-dir o --initial-cluster default=http://%zz:1",
            "Error: parse \"http://%zz:1\": invalid URL escape \"%zz\"\n".to_owned(),
            1,
        ),
        (
            "snapshot restore file --data-dir o --initial-cluster \
             default=http://localhost:2380&b=http://x:1",
            "Error: parse \"http://localhost:2380&b=http://x:1\": invalid port \
             \":2380&b=http:\" after host\n"
                .to_owned(),
            1,
        ),
    ] {
        let raw: Vec<u8> =
            stderr.bytes().map(|byte| if byte == b'~' { 0xff } else { byte }).collect();
        // A path that is not UTF-8 appears in the error unchanged.
        let got = run_line(temp.path(), &format!("etcdutl {line}"));
        assert_eq!(got.1.escape_ascii().to_string(), raw.escape_ascii().to_string(), "{line}");
        assert_eq!((got.0.as_str(), got.2), ("", code), "{line}");
    }
}

const GLOBALS: &str = r#"Global Flags:
      --timeout duration   How long to wait for the database lock; 0 waits forever (default 10s)
  -w, --write-out string   Output format: fields, json, protobuf, simple or table (default "simple")
"#;

#[test]
fn compatibility_help_and_completion_follow_etcdutl() {
    let temp = tempfile::tempdir().unwrap();
    let text = |line: &str| {
        let (stdout, stderr, code) = run_line(temp.path(), &format!("etcdutl {line}"));
        (stdout, String::from_utf8(stderr).unwrap(), code)
    };
    let migrate = format!(
        r#"Usage:
  etcdutl migrate [flags]

Flags:
      --data-dir string         Data directory of a stopped member
      --force                   Set the version even if the data is not compatible with it
  -h, --help                    help for migrate
      --target-version string   Storage version to convert to, such as 3.6; the oldest is 3.5

{GLOBALS}"#
    );
    assert_eq!(text("migrate --help"), (migrate, String::new(), 0));
    assert!(text("defrag").1.contains("Data directory of a stopped member\n"));
    let (_, stderr, code) = text("help nope");
    assert_eq!(code, 0);
    assert!(stderr.starts_with("Unknown help topic [`nope`]\n"), "{stderr}");
    assert!(!stderr.contains("--help  "), "{stderr}");
    let error = "Error: requires at least 1 arg(s), only received 0\n";
    let stderr = format!(
        "{error}Usage:\n  etcdutl __complete [command-line]\n\nAliases:\n  __complete, \
         __completeNoDesc\n\nFlags:\n  -h, --help   help for __complete\n\n{GLOBALS}\n{error}"
    );
    assert_eq!(text("__complete"), (String::new(), stderr, 1));
    let dirs = ["defrag --data-dir", "migrate --data-dir", "snapshot restore --wal-dir"];
    for line in dirs {
        let message = "Completion ended with directive: ShellCompDirectiveFilterDirs\n";
        assert_eq!(
            text(&format!("__complete {line} ''")),
            (":16\n".to_owned(), message.to_owned(), 0)
        );
    }
    assert_eq!(text("__complete hashkv -w ''").0, "fields\njson\nprotobuf\nsimple\ntable\n:0\n");
}

#[test]
fn native_help_lists_only_what_each_command_supports() {
    let temp = tempfile::tempdir().unwrap();
    let text = |line: &str| {
        let (stdout, stderr, code) = run_line(temp.path(), &format!("ekutl {line}"));
        (stdout, String::from_utf8(stderr).unwrap(), code)
    };
    for (command, formats) in [
        ("verify", "json, simple, ndjson, yaml"),
        ("members", "json, simple, table, ndjson, yaml"),
        ("snap", "json, simple, ndjson, yaml"),
        (
            "get",
            "fields, json, protobuf, simple, table, ndjson, yaml, raw, k8s-json, k8s-yaml; \
             with --deleted: json, simple, table, ndjson, yaml, raw, k8s-json, k8s-yaml",
        ),
        ("hashkv", "fields, json, simple, table, ndjson, yaml"),
        ("snapshot status", "fields, json, simple, table, ndjson, yaml"),
    ] {
        let help = text(&format!("{command} --help")).0;
        let help = help.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(help.contains(&format!("Output format ({formats})")), "{help}");
        assert!(help.contains("instead of reading a database in use"), "{help}");
        assert!(!help.contains("[default: 10s]"), "{help}");
        let formats = formats.split(';').next().unwrap();
        let offered = text(&format!("__complete {command} -w ''")).0;
        assert_eq!(offered, format!("{}\n:0\n", formats.replace(", ", "\n")));
    }
    let help = text("verify --help").0.replace('\n', " ");
    assert!(help.contains("2 if it could not be checked") && help.contains(".wal"), "{help}");
    assert!(text("defrag --help").0.contains("[default: 10s]"));
    assert!(text("snapshot").0.contains("\nUsage: ekutl snapshot <subcommand>\n"));
    let (_, stderr, _) = text("completion nope");
    assert!(stderr.starts_with("Error: invalid argument \"nope\" for \"ekutl completion\"\n"));
    for (line, message) in [
        ("verify --wal-dir '' d", "invalid argument \"\" for \"--wal-dir\" flag: no path"),
        ("get --order ~ k d", "invalid argument \"\\xff\" for \"--order\" flag: not UTF-8"),
        ("defrag --data-dir ''", "--data-dir is empty"),
    ] {
        let stderr = text(line).1;
        assert!(stderr.starts_with(&format!("Error: {message}\n")), "{stderr}");
    }
    for page in ["ekutl-verify.1", "ekutl-snapshot-restore.1", "ekctl-get.1"] {
        let page = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("man").join(page));
        let page = page.unwrap();
        let (head, rest) = page.split_once(".SH SYNOPSIS\n").unwrap();
        assert!(head.contains(&format!("{}\" \n", env!("CARGO_PKG_VERSION"))), "{head}");
        assert!(rest.starts_with("\\fBek"), "{rest}");
    }
}

#[test]
fn member_subdirectory_is_accepted_as_the_data_directory() {
    let temp = workspace();
    for line in [
        "ekutl defrag --data-dir d/member",
        "ekutl migrate --data-dir d/member/ --target-version 3.7",
        "ekutl migrate --dry-run --data-dir ./d/member --target-version 3.7",
    ] {
        let (_, stderr, code) = run_line(temp.path(), line);
        assert_eq!(code, 0, "{line}: {}", stderr.escape_ascii());
    }
    // A directory in place of the database is not reported as missing.
    fs::create_dir_all(temp.path().join("e/member/snap/db")).unwrap();
    for (line, message) in [
        ("ekutl defrag --data-dir e", "Error: e/member/snap/db: is a directory, not a file"),
        ("etcdutl defrag --data-dir e", "(open e/member/snap/db: is a directory)"),
    ] {
        let (_, stderr, code) = run_line(temp.path(), line);
        assert_eq!(code, 1);
        let stderr = String::from_utf8(stderr).unwrap();
        assert!(stderr.ends_with(&format!("{message}\n")), "{stderr}");
    }
}

/// etcdutl panics in every command, which exits with 2.
#[test]
fn lock_timeout_has_the_exit_code_of_etcdutl() {
    let temp = workspace();
    let held = File::open(temp.path().join("d/member/snap/db")).unwrap();
    flock(&held, FlockOperation::LockExclusive).unwrap();
    for line in [
        "hashkv d/member/snap/db",
        "defrag --data-dir d",
        "migrate --data-dir d --target-version 3.6",
    ] {
        for (name, code) in [("etcdutl", 2), ("ekutl", 1)] {
            let got = run_line(temp.path(), &format!("{name} --timeout 20ms {line}"));
            let stderr = String::from_utf8(got.1).unwrap();
            assert!(stderr.contains("locked by another process"), "{stderr}");
            assert_eq!(got.2, code, "{name} {line}");
        }
    }
}

#[test]
fn copy_of_a_locked_database_goes_to_tmpdir() {
    let temp = workspace();
    let held = File::open(temp.path().join("d/member/snap/db")).unwrap();
    flock(&held, FlockOperation::LockExclusive).unwrap();
    let mut command = sandbox::tool(temp.path(), "ekutl");
    command.args(["get", "k", "--prefix", "d"]).env("TMPDIR", "none");
    Outcome::from_utf8(command.output().unwrap())
        .warns("in use by a writer, and copying it to none failed");
    fs::create_dir(temp.path().join("none")).unwrap();
    assert_eq!(command.output().unwrap().status.code(), Some(0));
}

/// Writes a database with several hundred leaves.
fn large(path: &Path) {
    let file = OnDisk::default().open(path, Open::New(0o600)).unwrap();
    let mut bulk = BulkBuilder::new(file, 4096);
    bulk.bucket(b"key", 0).unwrap();
    for row in 0..4000u32 {
        bulk.put(&row.to_be_bytes(), &[7; 300]).unwrap();
    }
    bulk.finish(2).unwrap();
}

#[test]
fn long_list_of_findings_is_truncated_in_native_mode() {
    let temp = tempfile::tempdir().unwrap();
    let path = temp.path().join("large.db");
    large(&path);
    let mut bytes = fs::read(&path).unwrap();
    // Keep the branch page between these ranges intact, or the check could not reach its leaves.
    for page in (2..180).chain(200..300) {
        bytes[page * 4096 + 1] ^= 0x40;
    }
    fs::write(&path, bytes).unwrap();
    let (_, stderr, code) = run_line(temp.path(), "ekutl snapshot status large.db");
    let stderr = String::from_utf8(stderr).unwrap();
    let head = "Error: large.db: snapshot file integrity check failed. ";
    assert!(stderr.starts_with(head) && code == 1, "{stderr}");
    assert_eq!(stderr.lines().count(), 203);
    assert!(stderr.contains(" more: `ekutl verify --all` prints them\nhint: "), "{stderr}");
    let (_, stderr, _) = run_line(temp.path(), "etcdutl snapshot status large.db");
    assert!(String::from_utf8(stderr).unwrap().lines().count() > 250);
}

/// Writes a WAL of about 3 MB.
fn long_log(temp: &Path) {
    use etcdkit::testing::wal::{Entry, EntryKind, Metadata, Options, create};
    let storage: std::sync::Arc<dyn etcdkit::disk::Storage> =
        std::sync::Arc::new(OnDisk::default());
    let options = Options::new(etcdkit::testing::pb::write::Release::V3_6);
    let metadata = Metadata { node_id: 1, cluster_id: 2 };
    let mut writer = create(&storage, temp, metadata, &options).unwrap();
    let data = vec![7; 100_000];
    for index in 1..=30 {
        let entry = Entry { kind: EntryKind::Normal, term: 1, index, data: Some(&data) };
        writer.append([entry], None).unwrap();
    }
}

/// A process limit or a small cgroup can prevent new threads. An impossible stack size has the same
/// effect.
#[test]
fn offline_tools_work_without_threads() {
    let temp = workspace();
    large(&temp.path().join("large.db"));
    fs::create_dir_all(temp.path().join("l/member")).unwrap();
    long_log(&temp.path().join("l/member/wal"));
    for (tool, line) in [
        ("ekutl", "hashkv d"),
        ("ekutl", "verify d"),
        ("ekutl", "snapshot status d"),
        ("ekutl", "verify large.db"),
        ("ek-dump-db", "check large.db"),
        ("ek-dump-db", "iterate-bucket large.db key"),
        ("ek-dump-db", "hash large.db"),
        ("ek-dump-logs", "--all l"),
    ] {
        let run = |stack: Option<&str>| {
            let mut command = sandbox::tool(temp.path(), tool);
            command.args(line.split(' ')).envs(stack.map(|bytes| ("RUST_MIN_STACK", bytes)));
            let done = command.output().unwrap();
            (done.status.code(), done.stdout, String::from_utf8(done.stderr).unwrap())
        };
        let (with, without) = (run(None), run(Some("1152921504606846976")));
        assert_eq!((with.0, &with.2), (without.0, &without.2), "{line}");
        assert!(with.1 == without.1 && !with.1.is_empty(), "{line}");
    }
    // `ekctl` needs a thread, and reports that without a panic.
    let mut command = sandbox::tool(temp.path(), "ekctl");
    command.args(["--endpoints", "localhost:9", "get", "k"]);
    let done = command.env("RUST_MIN_STACK", "1152921504606846976").output().unwrap();
    let stderr = String::from_utf8(done.stderr).unwrap();
    assert!(stderr.contains("cannot start a thread: ") && !stderr.contains("panicked"), "{stderr}");
}

/// etcdctl prints the canonical encoding of the whole response.
#[test]
fn protobuf_output_is_a_canonical_range_response() {
    use etcdkit::pb::etcdserverpb::RangeResponse;
    use prost::Message as _;
    let temp = workspace();
    for (args, pairs) in [
        (&["get", "", "--from-key", "-w", "protobuf", "d"][..], true),
        (&["get", "", "--from-key", "--limit", "2", "-w", "protobuf", "d"], true),
        (&["get", "no such key", "-w", "protobuf", "d"], false),
    ] {
        let done = sandbox::tool(temp.path(), "ekutl").args(args).output().unwrap();
        let response = RangeResponse::decode(&done.stdout[..]).unwrap();
        assert_eq!(response.encode_to_vec(), done.stdout, "{args:?}");
        assert_eq!((response.count > 0, !response.kvs.is_empty()), (pairs, pairs), "{args:?}");
        assert!(response.header.is_some_and(|header| header.revision > 1));
    }
}
