//! `--seed`, `--auto-auth` and `--auto-mtls`.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::Path;

use crate::support::ekd::{ekd, rejected};
use crate::support::process::Server;
use crate::support::shell::bash;

const ACCOUNTS: &str = "\
keys: {/app/mode: test, /secret: hidden}
roles:
  reader:
    - {access: read, prefix: /app/}
    - {access: readwrite, key: a, range-end: c}
users:
  app: {password: 007, roles: [reader]}
";

fn with_seed(contents: impl AsRef<[u8]>) -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("seed"), contents).unwrap();
    dir
}

/// Runs `script` under `ekd run`.
fn run(dir: &Path, flags: &str, script: &str) -> String {
    fs::write(dir.join("script"), script).unwrap();
    bash(dir, &format!("ekd run {flags} -- bash -e script"))
}

#[track_caller]
fn assert_rejected(dir: &Path, flags: &str, expected: &str) {
    let args: Vec<_> = ["run"].into_iter().chain(flags.split(' ')).chain(["--", "true"]).collect();
    let log = rejected(dir, &args, 1).replace("\\\"", "\"");
    assert!(log.contains(expected), "expected {expected}, found {log}");
}

#[test]
fn values_keep_their_spelling_and_order() {
    let yaml = "z: no\n010: 1.10\nb: &id 007\nc: *id\nd: 1e3\ne: |-\n  x\n  y\nf: !!binary 8J+YgA==\nkeys: ''\n";
    let json = "{\n\t\"z\":\"no\",\"010\":1.10,\"b\":\"007\",\"c\":\"007\",\"d\":1e3,\n\t\"e\":\"x\\ny\",\"f\":\"\\ud83d\\ude00\",\"keys\":\"\"\n}";
    let windows = format!("\u{feff}{}", yaml.replace('\n', "\r\n"));
    let utf16: Vec<_> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for file in [yaml.as_bytes(), json.as_bytes(), windows.as_bytes(), &utf16] {
        let keys =
            run(with_seed(file).path(), "--seed=seed", "ekctl get --prefix '' --sort-by=CREATE");
        assert_eq!(keys, "z\nno\n010\n1.10\nb\n007\nc\n007\nd\n1e3\ne\nx\ny\nf\n😀\nkeys\n\n");
    }
}

#[test]
fn bad_seed_names_its_line_and_creates_no_store() {
    let long = |length| "x".repeat(length);
    for (file, expected) in [
        ("a: 1\nb: 2\n'a': 3\n", "seed:3: \"a\" is already defined on line 1"),
        ("{\"a\": 1,\n\"a\": 1}", "seed:2: \"a\" is already defined"),
        ("a: 1\ncolor: #f00\nb: 2", "seed:2: the value of \"color\" is missing"),
        ("a: 1\nb:\n  c: 2", "seed:2: the value of \"b\" must be text"),
        ("a: 1\nb: !important x", "seed:2: unsupported YAML tag"),
        ("a: 1\nb: c: d", "seed:2: "),
        ("a: 1\n\0b: 2", "seed:2: invalid text"),
        ("a: 1\n---\nb: 2", "seed:3: found a second YAML document"),
        ("# nothing\n", "seed: the file is empty"),
        (r#"{"key":"a","mod_revision":2}"#, "the output of `get --keys-only`"),
        (r#"{"kvs":[{"key":"YQ==","value":"Yg=="}],"more":true}"#, "left out some keys"),
        ("keys: {}\nuser: {}", "seed:2: unknown field \"user\""),
        ("users:\n  a:\n    roles: [b]", "seed:3: role \"b\" is not defined"),
        ("roles:\n r:\n - {access: read, key: a}\n - {access: write, key: a}", "seed:4: line 3"),
        (&format!("a: 1\nb: {}", long(2000)), "seed:2: cannot store key \"b\""),
        (&format!("users:\n  a: {{password: {}}}", long(73)), "seed:2: cannot store the user"),
    ] {
        let dir = with_seed(file);
        assert_rejected(dir.path(), "--seed=seed --data-dir=d --max-request-bytes=1000", expected);
        assert!(!dir.path().join("d/member").exists(), "{file}");
    }
    let dir = with_seed((0..100).map(|key| format!("{key}: {}\n", long(2000))).collect::<String>());
    assert_rejected(dir.path(), "--seed=seed --quota-backend-bytes=100000", "raise --quota");
}

#[test]
fn export_keeps_its_leases_and_is_verified() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    run(
        dir,
        "",
        "ekctl lease grant 3600 | cut -d' ' -f2 > id; ekctl put k old --lease $(cat id); ekctl export > seed",
    );
    bash(dir, "gzip < seed > seed.gz; sed s/old/new/ seed > edited; sed 1d edited > headless");
    let lease = run(dir, "--seed=seed.gz", "ekctl lease timetolive --keys $(cat id)");
    assert!(lease.contains("TTL(3600s)") && lease.contains("keys([k])"), "{lease}");
    assert_rejected(dir, "--seed=edited", "the checksum does not match");
    assert_eq!(run(dir, "--seed=headless", "ekctl get k"), "k\nnew\n");
}

#[test]
fn users_get_their_permissions_and_an_existing_store_is_kept() {
    let dir = with_seed(ACCOUNTS);
    let script = "ekctl del /secret
        export ETCDCTL_USER=app:007
        ekctl get /app/mode
        ekctl put b 1
        for call in 'get /app0' 'put /app/mode x' 'put c 1'; do
            ekctl $call 2>&1 | grep '^Error.*permission denied' > /dev/null
        done";
    for deleted in [1, 0] {
        let output = run(dir.path(), "--seed=seed --data-dir=d", script);
        assert_eq!(output, format!("{deleted}\n/app/mode\ntest\nOK\n"));
    }
}

#[test]
fn killed_seeding_is_never_served() {
    for (flags, expected) in [("", ""), ("--seed=seed", "/secret\nhidden\n")] {
        let dir = with_seed(ACCOUNTS);
        // This cost stalls the seeding after the keys and before authentication is enabled.
        let args = ["--seed=seed", "--data-dir=d", "--port=0", "--bcrypt-cost=24"];
        let log = dir.path().join("log");
        let mut server = Server::spawn(ekd(dir.path()).args(args), String::new(), log);
        server.wait_until("the keys are stored", |_| {
            let db = fs::read(dir.path().join("d/member.seeding/member/snap/db")).ok()?;
            db.windows(6).take(1 << 18).any(|bytes| bytes == b"hidden").then_some(())
        });
        drop(server);
        assert_eq!(
            run(dir.path(), &format!("--data-dir=d {flags}"), "ekctl get /secret"),
            expected
        );
    }
}

#[test]
fn generated_credentials_reach_the_command_and_survive_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let script = "cd /
        ekctl user list
        env -u ETCDCTL_USER ekctl role list
        if env -u ETCDCTL_CERT -u ETCDCTL_KEY ekctl user list; then exit 1; fi
        echo $ETCDCTL_USER; cat $ETCDCTL_CACERT";
    let [first, second] =
        [(); 2].map(|()| run(dir.path(), "--auto-mtls --auto-auth --data-dir=d", script));
    assert!(first.starts_with("root\nroot\nroot:"), "{first}");
    assert_eq!(first, second);
}

#[test]
fn conflicting_flags_and_misplaced_files_are_rejected() {
    let dir = with_seed("a: 1");
    run(dir.path(), "--data-dir=d", "ekctl snapshot save b.db; ekctl export --force > a.ndjson");
    // The invalid size keeps the server from binding, even if the check under test is missing.
    let listen = |url| {
        format!("--listen-client-urls={url} --advertise-client-urls={url} --max-request-bytes=0")
    };
    for (flags, expected) in [
        ("--seed=seed --from=b.db", "--seed applies only to a new store"),
        ("--seed=seed --data-dir=new --wal-dir=w", "remove --wal-dir"),
        ("--auto-auth --data-dir=d", "this one has authentication disabled"),
        ("--auto-mtls --trusted-ca-file=ca", "remove --trusted-ca-file"),
        (&format!("--auto-mtls {}", listen("http://127.0.0.1:0")), "requires an https://"),
        ("--test-controls --data-dir=d", "requires a temporary server"),
        (&format!("--test-controls {}", listen("http://0.0.0.0:0")), "requires loopback"),
        ("--from=a.ndjson", "use `--seed a.ndjson`"),
        ("b.db", "use `--from b.db`"),
        ("--data-dir=b.db", "use `--from b.db`"),
    ] {
        assert_rejected(dir.path(), flags, expected);
    }
}

#[test]
fn served_backup_takes_under_16_mib() {
    let dir = tempfile::tempdir().unwrap();
    run(dir.path(), "--data-dir=d", "ekctl snapshot save b.db; mkdir t");
    for backup in ["b.db", "d"] {
        let kib = bash(
            dir.path(),
            &format!("TMPDIR=$PWD/t ekd run --from {backup} -- du -sk t | cut -f1"),
        );
        assert!((1..16 << 10).contains(&kib.trim().parse::<u64>().unwrap()), "{backup}: {kib}");
    }
}

#[test]
fn ready_line_of_a_backup_has_only_its_path() {
    let dir = tempfile::tempdir().unwrap();
    run(dir.path(), "", "ekctl snapshot save b.db");
    let mut command = ekd(dir.path());
    command.args(["--from=b.db", "--port=0"]).env("TMPDIR", dir.path());
    let mut server = Server::spawn(&mut command, String::new(), dir.path().join("log"));
    let line = BufReader::new(server.child.stdout.take().unwrap()).lines().next().unwrap().unwrap();
    assert_eq!(line.split(", ").collect::<Vec<_>>()[1..3], ["b.db", "revision 1"]);
}

#[test]
fn block_at_the_end_of_the_file_gains_no_newline() {
    // PyYAML reads the same values.
    for (file, value) in [("a: |\n  x", "x"), ("a: |\n  x\n", "x\n")] {
        let output = run(with_seed(file).path(), "--seed=seed", "ekctl get a");
        assert_eq!(output, format!("a\n{value}\n"));
    }
}

#[test]
fn json_may_have_long_keys_and_characters_that_yaml_forbids() {
    let (key, value) = ("k".repeat(5000), "\\\u{7f} \u{85} \u{9c} \u{2028} \u{feff} \u{ffff}");
    let dir = with_seed(serde_json::json!({ &key: value }).to_string());
    assert_eq!(run(dir.path(), "--seed=seed", "ekctl get --prefix k"), format!("{key}\n{value}\n"));
}

#[test]
fn seed_that_is_not_loaded_does_not_replace_the_generated_password() {
    let dir = with_seed("users: {root: {password: added-later}}");
    run(dir.path(), "--auto-auth --data-dir=d", "true");
    assert_eq!(run(dir.path(), "--seed=seed --data-dir=d", "ekctl user list"), "root\n");
}

#[test]
fn accounts_of_several_batches_keep_their_grants() {
    let role = |n| format!("  r{n}: [{{access: read, key: a{n}}}, {{access: write, key: b{n}}}]\n");
    let user = |n| format!("  u{n}: {{no-password: true, roles: [r{n}, r{}]}}\n", (n + 1) % 300);
    let (roles, users): (String, String) = (0..300).map(|n| (role(n), user(n))).unzip();
    let dir = with_seed(format!("roles:\n{roles}users:\n{users}"));
    let script = "ekctl auth apply seed --dry-run -w ndjson 2>/dev/null
        ekctl role delete r0; ekctl user get u299; ekctl user get u0; ekctl user get u1";
    assert_eq!(
        run(dir.path(), "--seed seed", script),
        "Role r0 deleted\nUser: u299\nRoles: r299\nUser: u0\nRoles: r1\nUser: u1\nRoles: r1 r2\n"
    );
}
