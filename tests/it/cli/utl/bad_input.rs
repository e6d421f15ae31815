//! Tests of the offline tools on wrong file types, unreadable directories, damaged logs and a full
//! disk.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::os::unix::process::CommandExt as _;

use super::sandbox::OfflineSandbox;
use crate::support::fixtures::fixture;
use crate::support::sandbox::{self, Outcome};
use crate::support::sweep;

const SEGMENT: &str = "0000000000000000-0000000000000000.wal";
const SNAP: &str = "0000000000000002-00000000000002ca.snap";

#[test]
fn members_reads_the_ids_from_a_damaged_wal() {
    let work = OfflineSandbox::with_data("data-3.6");
    let segment = format!("data/member/wal/{SEGMENT}");
    let whole = work.run("ekutl members data");
    assert_eq!(whole.code, 0, "{whole:?}");
    let named = whole.stdout.lines().next().unwrap();
    assert!(named.starts_with("cluster ") && !named.contains("cluster 0,"), "{named}");
    let writer = |outcome: &Outcome| {
        let report: serde_json::Value = serde_json::from_str(&outcome.stdout).unwrap();
        (report["cluster_id"].clone(), report["member_id"].clone())
    };
    let sound = writer(&work.run("ekutl members data -w json"));

    // Damage after the metadata fails the command, but the IDs are still known. The first flip
    // breaks a checksum. The second looks like the end of the log to etcd.
    work.edit(&segment, |bytes| bytes[3090] ^= 1);
    let outcome = work.run("ekutl members data");
    assert_eq!((outcome.code, outcome.stdout.lines().next().unwrap()), (1, named), "{outcome:?}");
    assert!(outcome.stdout.contains("log not read: "), "{outcome:?}");
    work.edit(&segment, |bytes| bytes[3000] ^= 1);
    let outcome = work.run("ekutl members data");
    assert_eq!((outcome.code, outcome.stdout.lines().next().unwrap()), (1, named), "{outcome:?}");
    assert!(outcome.stdout.contains("log not read: "), "{outcome:?}");
    assert_eq!(writer(&work.run("ekutl members data -w json")), sound);

    // Without a WAL, the IDs are reported as unknown, not as 0.
    fs::remove_file(work.path(&segment)).unwrap();
    let outcome = work.run("ekutl members data");
    assert_eq!(outcome.code, 1);
    assert!(outcome.stdout.starts_with("cluster and member unknown: "), "{outcome:?}");
    let unknown = serde_json::Value::Null;
    assert_eq!(writer(&work.run("ekutl members data -w json")), (unknown.clone(), unknown));

    // A directory without a `.snap` file is healthy.
    let work = OfflineSandbox::with_data("killed-3.7");
    assert_eq!(work.run("ekutl members data").code, 0);
}

#[test]
fn only_the_readers_of_keys_depend_on_the_wal() {
    let work = OfflineSandbox::with_data("killed-3.7");
    for command in ["hashkv", "snapshot status"] {
        let original = work.run(&format!("etcdutl {command} data"));
        for input in ["data", "data/member/snap/db"] {
            let ours = work.succeeds(&format!("ekutl {command} {input}"));
            assert_eq!((&ours.stdout, ours.stderr.as_str()), (&original.stdout, ""), "{command}");
        }
    }
    let work = OfflineSandbox::with_data("data-3.7");
    work.edit(&format!("data/member/wal/{SEGMENT}"), |bytes| bytes.fill(0));
    for command in ["hashkv", "snapshot status", "get k --replay=false"] {
        assert_eq!(work.succeeds(&format!("ekutl {command} data")).stderr, "", "{command}");
    }
    work.fails("ekutl get k data", 1, "keys could be wrong or missing");
    let outcome = work.run("ekutl members data");
    assert!(outcome.code == 1 && outcome.stdout.contains("log not read: "), "{outcome:?}");
    for command in ["ek-dump-logs --all data", "ekutl verify data"] {
        let outcome = work.run(command);
        assert!(
            outcome.code == 1 && outcome.stdout.contains("found a length field of 0"),
            "{outcome:?}"
        );
    }
    // A directory in place of the database is reported with its path.
    fs::remove_file(work.path("data/member/snap/db")).unwrap();
    fs::create_dir(work.path("data/member/snap/db")).unwrap();
    for command in ["hashkv", "members", "verify"] {
        let outcome = format!("{:?}", work.run(&format!("ekutl {command} data")));
        assert!(outcome.contains(" data/member/snap/db: is a directory, not a file"), "{outcome}");
    }
}

#[test]
fn renamed_database_verifies_without_a_hash() {
    for name in ["data-3.5", "data-3.6", "data-3.7"] {
        let work = OfflineSandbox::with_data(name);
        fs::copy(work.path("data/member/snap/db"), work.path("x.db")).unwrap();
        let outcome = work.run("ekutl verify x.db");
        assert_eq!((outcome.code, outcome.stderr.as_str()), (0, ""), "{name}: {outcome:?}");
        assert!(outcome.stdout.contains("it has no SHA-256"), "{name}: {outcome:?}");
        assert!(outcome.stdout.ends_with("x.db: sound, no hash\n"), "{name}: {outcome:?}");
        // A file at the server's own path is not expected to have a hash.
        symlink("data/member/snap/db", work.path("link")).unwrap();
        for path in ["link", "data/member/snap/db"] {
            let outcome = work.run(&format!("ekutl verify {path}"));
            assert!(outcome.stdout.ends_with(&format!("{path}: sound\n")), "{outcome:?}");
        }
    }
}

#[test]
fn snapshot_without_its_hash_is_distinguished_from_a_database() {
    let work = OfflineSandbox::new();
    let whole = fs::read(fixture("bolt/compacted-3.6.14.snapshot.db")).unwrap();
    for (left, message) in [
        (whole.len() - 32, "found none: the file ends with its last page"),
        (whole.len() - 20, "found 12 bytes of it: cut short"),
        (whole.len() - 5000, "found none: cut short by 5000 bytes"),
    ] {
        fs::write(work.path("s"), &whole[..left]).unwrap();
        let outcome = work.run("ekutl verify s");
        assert_eq!(outcome.code, 1);
        assert!(outcome.stdout.contains(message), "{left}: {outcome:?}");
    }
    fs::write(work.path("s"), &whole[..whole.len() - 32]).unwrap();
    let outcome = work.run("ekutl verify s --as db");
    assert_eq!((outcome.code, outcome.stdout.ends_with("s: sound\n")), (0, true), "{outcome:?}");
}

#[test]
fn single_segment_or_snap_file_can_be_verified() {
    let work = OfflineSandbox::with_data("data-3.6");
    let files = [
        (format!("data/member/wal/{SEGMENT}"), "copied-log", "wal", 3000),
        (format!("data/member/snap/{SNAP}"), "copied-snap", "snap", 3000),
    ];
    for (file, copy, kind, byte) in files {
        fs::copy(work.path(&file), work.path(copy)).unwrap();
        // The file type is detected from the name or from the content.
        for path in [file.as_str(), copy] {
            let outcome = work.run(&format!("ekutl verify {path}"));
            assert_eq!(outcome.code, 0, "{outcome:?}");
            assert!(outcome.stdout.ends_with(&format!("{path}: sound\n")), "{outcome:?}");
            let outcome = work.run(&format!("ekutl verify {path} -w json"));
            let report: serde_json::Value = serde_json::from_str(&outcome.stdout).unwrap();
            assert_eq!((&report["kind"], &report["verdict"]), (&kind.into(), &"sound".into()));
        }
        work.edit(&file, |bytes| bytes[byte] ^= 1);
        let outcome = work.run(&format!("ekutl verify {file}"));
        assert_eq!(outcome.code, 1, "{outcome:?}");
        assert!(outcome.stdout.contains("damaged: "), "{outcome:?}");
        // If the content is unrecognizable, the name decides the type.
        work.edit(&file, |bytes| bytes.fill(0));
        let outcome = work.run(&format!("ekutl verify {file}"));
        assert_eq!(outcome.code, 1, "{outcome:?}");
        assert!(!outcome.stdout.contains("meta page"), "{outcome:?}");
    }
}

#[test]
fn database_commands_name_the_actual_file_type() {
    let work = OfflineSandbox::with_data("data-3.6");
    let (segment, snap) =
        (format!("data/member/wal/{SEGMENT}"), format!("data/member/snap/{SNAP}"));
    for command in [
        "ekutl hashkv FILE",
        "ekutl snapshot status FILE",
        "ekutl snapshot restore --data-dir new FILE",
        "ekutl get k FILE",
        "ekutl get --replay k FILE",
        "ekutl members FILE",
        "ekutl defrag --data-dir FILE",
        "ekutl migrate --target-version 3.6 --data-dir FILE",
        "ek-dump-db check FILE",
        "ek-dump-db hash FILE",
        "ek-dump-db page FILE 0",
        "ek-dump-db iterate-bucket FILE key",
        "ekd --ephemeral=false --port 0 --from FILE",
    ] {
        for (file, message, next) in [
            (&segment, "found a WAL segment", "`ek-dump-logs data/member/wal/"),
            (&snap, "found a raft snapshot (.snap)", "`ekutl snap data/member/snap/"),
        ] {
            let outcome = work.run(&command.replace("FILE", file));
            assert_eq!((outcome.code, outcome.stdout.as_str()), (1, ""), "{command}: {outcome:?}");
            assert!(outcome.stderr.contains(message), "{command}: {outcome:?}");
            assert!(outcome.stderr.contains(next), "{command}: {outcome:?}");
        }
    }
    // A backup can have any name, including `*.snap`.
    fs::copy(fixture("bolt/compacted-3.6.14.snapshot.db"), work.path("backup.snap")).unwrap();
    assert_eq!(work.run("ekutl verify backup.snap").code, 0);
    assert_eq!(work.run("ek-dump-db check backup.snap").code, 0);
    // Compatibility mode keeps etcdutl's error.
    let outcome = work.run(&format!("etcdutl hashkv {snap}"));
    assert_eq!((outcome.stderr.as_str(), outcome.code), ("Error: file size too small 4096\n", 1));
}

#[test]
fn directory_commands_describe_what_they_found() {
    let work = OfflineSandbox::with_data("data-3.6");
    fs::write(work.path("file"), "hello\n").unwrap();
    fs::create_dir(work.path("empty")).unwrap();
    symlink("loop", work.path("loop")).unwrap();
    for command in ["ekutl members PATH", "ek-dump-logs PATH", "ekutl defrag --data-dir PATH"] {
        for (path, message) in [
            ("nothing", "o such file or directory"),
            ("file", "file: expected a data directory, found a file"),
            ("empty", "empty: expected a data directory, but it has no `member` subdirectory"),
            ("loop", "evels of symbolic links"),
            ("data/member/snap/db", "expected a data directory, found its database file; use data"),
            ("data/member/wal", "; did you mean /"),
        ] {
            // `members` also reads database files.
            let message = match (command, path) {
                ("ekutl members PATH", "data/member/snap/db") => continue,
                ("ekutl members PATH", "file") => "file: no valid meta page",
                _ => message,
            };
            let outcome = work.run(&command.replace("PATH", path));
            assert_eq!(
                (outcome.code, outcome.stdout.as_str()),
                (1, ""),
                "{command} {path}: {outcome:?}"
            );
            assert!(outcome.stderr.contains(message), "{command} {path}: {outcome:?}");
        }
    }
    let outcome = work.run("etcdutl snapshot restore --data-dir new file");
    assert_eq!(
        (outcome.stderr.as_str(), outcome.code),
        ("Error: seek file: invalid argument\n", 1)
    );
    for command in ["ekutl hashkv empty", "ekutl snapshot status empty", "ek-dump-db check empty"] {
        let outcome = work.run(command);
        assert!(outcome.stderr.contains("no `member` subdirectory"), "{command}: {outcome:?}");
    }
    assert_eq!(work.run("ekutl verify empty").code, 2);
    assert_eq!(work.run("ekutl verify loop").code, 2);
}

/// Runs a command as an unprivileged user, because root ignores permissions. Returns `None` if the
/// user cannot be changed.
#[expect(clippy::print_stderr, reason = "reports a skipped check")]
fn as_nobody(work: &OfflineSandbox, line: &str) -> Option<Outcome> {
    let (tool, args) = line.split_once(' ').unwrap();
    let copy = work.path(tool);
    if !copy.exists() {
        fs::copy(sandbox::binary(tool), &copy).unwrap();
    }
    let mut command = sandbox::command(&work.path(""), copy);
    command.args(args.split_whitespace());
    if rustix::process::geteuid().is_root() {
        command.uid(65534).gid(65534);
    }
    // A sandbox may forbid changing the user.
    match command.output() {
        Ok(output) => Some(output.into()),
        Err(error) => {
            eprintln!("not tried as another user: {error}");
            None
        }
    }
}

#[test]
fn unreadable_directory_reports_permission_denied() {
    let work = OfflineSandbox::with_data("data-3.6");
    fs::set_permissions(work.path(""), fs::Permissions::from_mode(0o755)).unwrap();
    for (closed, named) in [("data", "data/member"), ("data/member", "data/member/snap")] {
        let mode = |mode| {
            fs::set_permissions(work.path(closed), fs::Permissions::from_mode(mode)).unwrap();
        };
        mode(0o000);
        for (line, code) in [
            ("ekutl members data", 1),
            ("ekutl verify data", 2),
            ("ekutl hashkv data", 1),
            ("ekutl get k data", 1),
            ("ek-dump-db check data", 1),
            ("ek-dump-logs data", 1),
        ] {
            let Some(outcome) = as_nobody(&work, line) else { continue };
            let message = format!("{outcome:?}");
            assert!(message.contains("ermission denied"), "{line}: {message}");
            assert!(message.contains(named), "{line}: {message}");
            assert!(!message.contains("no `member` subdirectory"), "{line}: {message}");
            assert_eq!(outcome.code, code, "{line}: {message}");
        }
        mode(0o755);
    }
}

#[test]
fn counts_of_damaged_files_are_marked_as_partial() {
    let work = OfflineSandbox::with_data("data-3.6");
    let verify = |work: &OfflineSandbox, path: &str| {
        let text = work.run(&format!("ekutl verify {path}"));
        let json = work.run(&format!("ekutl verify {path} -w json"));
        (text.stdout, serde_json::from_str::<serde_json::Value>(&json.stdout).unwrap())
    };
    let (text, json) = verify(&work, "data");
    assert!(!text.contains("partially read"), "{text}");
    assert_eq!(
        (&json["database"]["complete"], &json["log"]["complete"]),
        (&true.into(), &true.into())
    );

    work.edit("data/member/snap/db", |bytes| bytes.truncate(40_000));
    work.edit(&format!("data/member/wal/{SEGMENT}"), |bytes| bytes[3090] ^= 1);
    let (text, json) = verify(&work, "data");
    for line in ["database (partially read): ", "log (partially read): "] {
        assert!(text.contains(line), "{text}");
    }
    assert_eq!(
        (&json["database"]["complete"], &json["log"]["complete"]),
        (&false.into(), &false.into())
    );
    // Each position in a finding's text is also a JSON field.
    let findings = json["findings"].as_array().unwrap();
    for finding in findings {
        let what = finding["what"].as_str().unwrap();
        assert!(finding["file"].is_string() && !what.contains("byte 0:"), "{finding}");
        for (word, name) in [("page ", "page"), ("element ", "element")] {
            if what.starts_with(word) {
                assert!(finding[name].is_u64(), "{finding}");
            }
        }
    }
    let damaged = |finding: &&serde_json::Value| finding["severity"] == "damaged";
    assert!(findings.iter().filter(damaged).all(|finding| finding["byte"].is_u64()), "{json}");
    assert!(findings.iter().any(|finding| finding["page"].is_u64()), "{json}");
    assert!(findings.iter().any(|finding| finding["entry"].is_u64()), "{json}");
    let outcome = work.run("ek-dump-db check data -w json");
    for line in outcome.stdout.lines() {
        let finding: serde_json::Value = serde_json::from_str(line).unwrap();
        assert!(finding["file"].is_string() && finding["byte"].is_u64(), "{finding}");
    }
}

#[test]
fn version_flag_depends_on_the_program_name() {
    let work = OfflineSandbox::new();
    for tool in ["ekutl", "ekctl", "ek-dump-db", "ek-dump-logs", "ekd"] {
        let outcome = work.run(&format!("{tool} --version"));
        assert_eq!((outcome.code, outcome.stderr.as_str()), (0, ""), "{tool}");
        assert!(outcome.stdout.contains(env!("CARGO_PKG_VERSION")), "{tool}: {outcome:?}");
        assert!(outcome.stdout.starts_with(tool), "{tool}: {outcome:?}");
        assert!(work.run(&format!("{tool} --help")).stdout.contains("--version"), "{tool}");
    }
    for (tool, message, code) in [
        ("etcdutl", "Error: unknown flag: --version\n", 1),
        ("etcdctl", "Error: unknown flag: --version\n", 1),
        ("etcd-dump-db", "Error: unknown flag: --version\n", 1),
        ("bbolt", "", 0),
        ("etcd-dump-logs", "flag provided but not defined: -version\n", 2),
    ] {
        let outcome = work.run(&format!("{tool} --version"));
        assert_eq!(outcome.code, code, "{tool}: {outcome:?}");
        assert!(outcome.stderr.starts_with(message), "{tool}: {outcome:?}");
    }
    assert_eq!(work.run("bbolt -v").stdout, "bbolt version dev\n");
}

#[cfg(target_os = "linux")]
#[test]
fn full_disk_on_stdout_fails_every_tool() {
    let work = OfflineSandbox::new();
    for line in [
        "ekutl --help",
        "ekutl version",
        "ekutl --version",
        "ekutl completion bash",
        "ekutl verify --help",
        "ekctl --help",
        "ekctl version",
        "ekctl --version",
        "ekctl completion zsh",
        "ek-dump-db --help",
        "ek-dump-db help",
        "ek-dump-db version",
        "ek-dump-db --version",
        "ek-dump-logs --help",
        "ek-dump-logs --version",
        "ekd --help",
        "ekd --version",
    ] {
        let full = fs::OpenOptions::new().write(true).open("/dev/full").unwrap();
        let outcome = Outcome::from(work.command(line).stdout(full).output().unwrap());
        assert_eq!(outcome.code, 1, "{line}: {outcome:?}");
        assert!(outcome.stderr.contains("writing to stdout: No space left"), "{line}: {outcome:?}");
    }
}

#[test]
fn usage_errors_share_one_format() {
    let work = OfflineSandbox::new();
    for (line, message) in [
        ("ek-dump-logs --bogus x", "unknown flag: --bogus"),
        ("ek-dump-logs", "accepts 1 arg(s), received 0"),
        ("ek-dump-logs a b", "accepts 1 arg(s), received another: \"b\""),
        (
            "ek-dump-logs --start-index x y",
            "invalid argument \"x\" for \"--start-index\" flag: strconv.ParseUint: parsing \"x\": \
             invalid syntax",
        ),
        ("ek-dump-logs --start-index=1 --wal-dir= x", "flag needs an argument: --wal-dir"),
        ("ek-dump-logs a --start-index", "flag needs an argument: --start-index"),
        (
            "ek-dump-logs -w yaml a",
            "invalid argument \"yaml\" for \"--write-out\" flag: expected one of simple, json, ndjson, table",
        ),
        ("ek-dump-logs --raw --all a", "--raw cannot be used with --all"),
        (
            "ek-dump-logs --start-snap a --start-index 1 a",
            "--start-snap and --start-index cannot be used together",
        ),
    ] {
        let outcome = work.run(line);
        let want = format!(
            "Error: {message}\n\nUsage: ek-dump-logs [OPTIONS] <DATA_DIR|FILE>\n       ek-dump-logs \
             [OPTIONS] --wal-dir <DIR>\n\nFor more, try 'ek-dump-logs --help'.\n"
        );
        assert_eq!((outcome.stderr, outcome.code), (want, 1), "{line}");
    }
    let outcome = work.run("ekutl --bogus");
    assert!(outcome.stderr.starts_with("Error: unknown flag: --bogus\n\nUsage: "), "{outcome:?}");
}

/// Every command must terminate with a message, and must not panic.
#[test]
fn special_files_fail_every_command_cleanly() {
    use std::os::unix::net::UnixListener;
    let work = OfflineSandbox::with_data("data-3.6");
    let fifo = work.path("fifo");
    let mode = nix::sys::stat::Mode::S_IRUSR;
    nix::unistd::mkfifo(&fifo, mode).unwrap();
    let _socket = UnixListener::bind(work.path("socket")).unwrap();
    symlink("loop", work.path("loop")).unwrap();
    fs::write(work.path("one"), [7]).unwrap();
    fs::write(work.path("none"), []).unwrap();
    fs::write(work.path("zeros.snap"), [0; 5000]).unwrap();
    fs::write(work.path("zeros.wal"), [0; 5000]).unwrap();
    for (name, file) in
        [("fifos", "snap/db"), ("fifos", "wal/0000000000000000-0000000000000000.wal")]
    {
        let path = work.path(name).join("member").join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        nix::unistd::mkfifo(&path, mode).unwrap();
    }
    let paths = [
        "fifo",
        "socket",
        "loop",
        "one",
        "none",
        "zeros.snap",
        "zeros.wal",
        "fifos",
        "/dev/zero",
        "/dev/null",
        "data/member/snap",
        "data/member/snap/db/x",
    ];
    let commands = [
        "ekutl verify PATH",
        "ekutl verify --as db PATH",
        "ekutl verify --as snapshot PATH",
        "ekutl hashkv PATH",
        "ekutl snapshot status PATH",
        "ekutl snapshot restore --data-dir new PATH",
        "ekutl snapshot restore --skip-hash-check --data-dir new PATH",
        "ekutl members PATH",
        "ekutl get k PATH",
        "ekutl get --replay k PATH",
        "ekutl defrag --data-dir PATH",
        "ekutl migrate --target-version 3.6 --dry-run --data-dir PATH",
        "ek-dump-db check PATH",
        "ek-dump-db iterate-bucket PATH key --decode",
        "ek-dump-db pages PATH",
        "ek-dump-db page PATH 0",
        "ek-dump-logs PATH",
        "ek-dump-logs --all PATH",
        "ek-dump-logs --raw PATH",
        "ek-dump-logs --all --wal-dir PATH data",
        "etcdutl hashkv PATH",
        "etcdutl snapshot status PATH",
        "etcd-dump-db hash PATH",
        "bbolt check PATH",
        "etcd-dump-logs PATH",
    ];
    for (command, path) in sweep::pairs(commands, paths) {
        let outcome = work.run(&command.replace("PATH", path));
        let line = format!("{command} {path}: {outcome:?}");
        // An empty WAL directory is not an error, as in the upstream tool.
        assert!(outcome.code > 0 || command.contains("--wal-dir"), "{line}");
        assert!(outcome.code != 101 && !outcome.stderr.contains("panicked"), "{line}");
        assert!(!(outcome.stderr.is_empty() && outcome.stdout.is_empty()), "{line}");
    }
}
