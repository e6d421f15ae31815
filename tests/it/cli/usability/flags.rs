//! Spellings, units and exit codes that work alike in every command.

use super::harness::Home;

#[test]
fn a_data_directory_is_an_argument_or_a_flag() {
    let home = Home::new();
    home.ok("cp -r $REPO/tests/fixtures/data-3.6 d");
    for command in [
        "verify",
        "members",
        "hashkv",
        "top",
        "get '' --prefix",
        "auth show",
        "migrate --target-version 3.6 --dry-run",
    ] {
        let expected = home.ok(&format!("ekutl {command} d"));
        assert_eq!(home.ok(&format!("ekutl --data-dir d {command}")), expected, "{command}");
    }
    assert!(home.run("ekutl defrag d").stderr.starts_with("d: defragmented"));
    assert_eq!(home.run("ekutl members d --data-dir other").code, 128);
    assert!(home.run("ekctl defrag d").stderr.contains("run `ekutl defrag d`"));
}

#[test]
fn members_reads_a_snapshot() {
    let home = Home::with_server(&[]);
    let json = |line| serde_json::from_str::<serde_json::Value>(&home.ok(line)).unwrap();
    home.ok("ekctl snapshot save a.db; gzip a.db");
    let live = json("ekctl member ls -w json");
    assert_eq!(json("ekutl members a.db.gz -w json")["database"]["members"], live["members"]);
    assert!(home.ok("ekutl members a.db.gz").contains("  voter  m0  "));
    assert_eq!(home.run("echo text > text; ekutl members text").code, 1);
}

#[test]
fn strict_exit_reserves_code_1_for_findings() {
    let home = Home::new();
    home.ok("head -c 12288 $REPO/tests/fixtures/db/auth-3.7.1.db > cut.db");
    for (line, default, strict) in [
        ("ekutl verify cut.db", 1, 1),
        ("ekutl verify cut.db --nope", 128, 128),
        ("ekutl verify cut.db --max-unpacked-size x", 128, 128),
        ("ekutl verfy cut.db", 1, 128),
        ("ekutl diff --nope", 2, 128),
        ("ekctl doctor --nope", 128, 128),
        ("ekctl doctor --sample soon", 128, 128),
        ("ekutl doctor --timeout soon", 128, 128),
        ("ekutl verify missing", 2, 2),
        ("ekutl members missing", 1, 2),
        ("ekutl get k missing", 1, 2),
    ] {
        let codes = ["", "--strict-exit"].map(|flag| home.run(&format!("{line} {flag}")).code);
        assert_eq!(codes, [default, strict], "{line}");
    }
}

#[test]
fn sizes_take_units() {
    let home = Home::with_server(&["--quota-backend-bytes", "1.5GiB"]);
    assert!(home.ok("ekctl endpoint status -w json").contains("\"dbSizeQuota\":1610612736"));
    for (line, limit) in [
        ("ekctl --max-request-bytes 1KiB", 1024),
        ("ekctl --max-request-bytes 0x1B", 27),
        ("ETCDCTL_MAX_REQUEST_BYTES=1kB ekctl", 1000),
    ] {
        let got = home.run(&format!("{line} put k {}", "x".repeat(2000)));
        assert!(got.stderr.contains(&format!("vs. {limit})")), "{got:?}");
    }
    for (condition, status) in [("size>1g", "skipped"), ("size>1k", "defragmented")] {
        let line = home.ok(&format!("ekctl defrag --json --if '{condition}'"));
        assert_eq!(serde_json::from_str::<serde_json::Value>(&line).unwrap()["status"], status);
    }
}

#[test]
fn password_file_is_global() {
    let home = Home::with_server(&[]);
    home.ok(
        r"ekctl user add root:pw; ekctl auth enable; printf '\xef\xbb\xbfpw\r\nx' > pw; : > empty",
    );
    for line in [
        "ekctl --user root --password-file pw",
        "ETCDCTL_PASSWORD_FILE=pw ekctl --user root",
        "ETCDCTL_PASSWORD_FILE=missing ekctl --user root:pw",
        "ETCDCTL_PASSWORD=old ekctl --user root --password-file pw",
        "ETCDCTL_USER=root:old ekctl --password-file pw",
    ] {
        assert_eq!(home.ok(&format!("{line} get /app/port -w raw")), "8080");
    }
    for (flags, error) in [
        ("pw", "requires --user"),
        ("pw --user root:pw", "not both"),
        ("empty --user root", "the first line is empty"),
        ("missing --user root", "cannot read --password-file missing"),
    ] {
        let got = home.run(&format!("ekctl get k --password-file {flags}"));
        assert!(got.code == 128 && got.stderr.contains(error), "{got:?}");
    }
}

#[test]
fn rev_and_to_rev_name_the_same_target() {
    let home = Home::with_server(&[]);
    home.ok("ekctl put /app/port 9090; ekctl snapshot save a.db");
    home.ok("ekctl backup run backup --once; ekctl put /app/port 7070");
    home.ok("ekctl backup run backup --once");
    for flag in ["rev", "to-rev"] {
        let value = |command: &str, out: &str| {
            home.ok(&format!("ekutl {command} --out {flag}-{out}"));
            home.ok(&format!("ekutl get /app/port {flag}-{out} --print-value-only"))
        };
        assert_eq!(value(&format!("salvage a.db --{flag} 2"), "salvaged.db"), "8080\n");
        assert_eq!(value(&format!("backup restore backup --{flag}=3"), "restored.db"), "9090\n");
        home.ok(&format!("ekctl put /app/port 1; ekctl revert /app/port --{flag} 2 --yes"));
        assert_eq!(home.ok("ekctl get /app/port --print-value-only"), "8080\n");
    }
}

#[test]
fn dump_tools_accept_both_names_of_the_plain_format() {
    let home = Home::new();
    home.ok("cp -r $REPO/tests/fixtures/data-3.6 d");
    for command in ["ek-dump-db list-bucket", "ek-dump-logs"] {
        let expected = home.ok(&format!("{command} d"));
        for format in ["simple", "text"] {
            assert_eq!(home.ok(&format!("{command} -w {format} d")), expected);
        }
    }
    home.run("exec -a etcd-dump-logs ek-dump-logs -w text d").exits(2).warns("parse error");
    home.run("exec -a etcd-dump-db ek-dump-db list-bucket -w simple d").warns("unknown shorthand");
}

#[test]
fn diff_compares_two_prefixes() {
    let home = Home::with_server(&[]);
    home.ok("for key in /staging/{a,b,c} /prod/{c,d}; do ekctl put $key 1; done");
    home.ok("ekctl put /prod/b 2");
    home.run("ekctl diff /staging/ /prod/").exits(2).warns("add --prefixes");
    assert_eq!(
        home.run("ekctl diff /staging/ /prod/ --prefixes").exits(1).stdout,
        "- /staging/a\n~ /staging/b\n+ /prod/d\n1 added, 1 removed, 1 changed (revision 8 to 8)\n"
    );
    home.ok("ekctl diff --prefixes /staging/c /prod/c");
    home.run("ekctl diff --prefixes /staging/c /prod/c --rev-b 5").exits(1).warns("no key matches");
    home.run("ekctl diff --prefixes /staging/").exits(2).warns("takes two prefixes");
    home.run("ekctl diff --prefixes /a/ /b/ --namespace shop").exits(2).warns("cannot be combined");
    home.run("ekctl diff --prefixes /staging /prod/").exits(1).warns("ends with a slash");

    // Only its key shows that this value is a Secret.
    home.ok("ekctl put /copy/db none; ekctl put /registry/secrets/shop/db 'data: {pw: aHVudGVy}'");
    let shown = home.run("ekctl diff --prefixes /copy/ /registry/secrets/shop/ --values").exits(1);
    assert!(shown.stdout.contains("-none") && !shown.stdout.contains("aHVudGVy"), "{shown:?}");
}

#[test]
fn auth_list_is_auth_show() {
    let home = Home::with_server(&[]);
    home.ok("ekctl role add reader; ekctl snapshot save a.db");
    assert!(home.ok("ekutl auth list a.db").contains("reader"));
}

#[test]
fn diff_and_revert_accept_the_archive_flags_that_hints_name() {
    let home = Home::with_server(&[]);
    home.ok("ekctl snapshot save old.db; ekctl put /app/port 9090; ekctl snapshot save new.db");
    home.ok("tar -czf both.tgz old.db new.db");
    let revert = "ekctl revert /app/port --yes --from both.tgz";
    for (command, code) in [("ekctl diff both.tgz", 2), (revert, 1)] {
        home.run(command).exits(code).warns("choose one with --archive-path");
        for limit in ["--max-unpacked-size", "--max-archive-entries"] {
            let limited = home.run(&format!("{command} --archive-path new.db {limit} 1"));
            limited.exits(code).warns(&format!("raise the limit with {limit}"));
        }
    }
    home.ok("ekctl diff both.tgz --archive-path new.db");
    home.run("ekctl diff both.tgz --archive-path old.db").exits(1);
    home.ok(&format!("{revert} --archive-path old.db"));
    assert_eq!(home.ok("ekctl get /app/port --print-value-only"), "8080\n");
}
