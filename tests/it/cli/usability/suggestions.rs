//! Suggestions after an unknown command, flag or format.

use super::harness::Home;

#[test]
fn mistakes_name_the_right_spelling() {
    let home = Home::new();
    for (line, code, advice) in [
        ("ekctl ls", 1, "\tekctl tree\n"),
        ("ekctl rm k", 1, "\tekctl del\n"),
        ("ekctl delete k", 1, "\tekctl del\n"),
        ("ekctl info", 1, "\tekctl status\n"),
        ("ekctl health", 1, "\tekctl endpoint health\n"),
        ("ekctl verify", 1, "\tekutl verify\n"),
        ("ekctl restore", 1, "\tekutl snapshot restore\n"),
        ("ekctl member rm a", 1, "\tekctl member remove\n"),
        ("ekctl member lsit", 1, "\tlist\n"),
        ("ekutl restore", 1, "\tekutl snapshot restore\n"),
        ("ekutl wal", 1, "\tek-dump-logs\n"),
        ("ekutl status", 128, "hint: for a running cluster, use `ekctl status`"),
        ("ekutl snapshot save x", 1, "\tekctl snapshot save\n"),
        (
            "ekutl compact d",
            1,
            "`test -d DIR/member && ekd run --data-dir DIR -- ekctl defrag --compact --disarm`",
        ),
        ("ekctl revert k", 128, "hint: `ekctl history KEY` lists the revisions"),
        ("ek-dump-db ls", 1, "\tek-dump-db list-bucket\n"),
        ("ekutl bbolt compact -o new.db db", 1, "run `ekutl defrag DATA_DIR`"),
        (
            "ekutl bbolt surgery revert-meta-page db",
            1,
            "run `ekutl salvage FILE --out recovered.db`",
        ),
        ("ekctl backup --data-dir d --backup-dir b", 1, "use `ekctl snapshot save FILE`"),
        ("ekutl backup --backup-dir b --data-dir d", 1, "use `ekctl snapshot save FILE`"),
        ("ekctl backup restore b --data-dir d", 1, "\tekutl backup restore\n"),
        ("ekctl backup --with-v3 --data-dir d", 1, "unknown flag: --with-v3\n"),
        ("ekctl compaction", 128, "with --keep N\n"),
        ("ekctl get k -o json", 1, "hint: did you mean -w (--write-out)?\n\n"),
        ("ekctl get k --endpoint x", 1, "hint: did you mean --endpoints?"),
        ("ekctl get k -prefix", 1, "hint: did you mean --prefix?"),
        ("ekctl defrag --data-dir d", 1, "hint: --data-dir is a flag of `ekutl defrag`"),
        ("ekutl get k f --keys_only", 1, "hint: did you mean --keys-only?"),
        ("ekctl get k --max-recv-bytes 8XB", 1, "expected a size such as"),
        ("ekctl get k -w yml", 4, "hint: did you mean -w yaml? `ekctl get` supports fields, json,"),
        ("ekctl put k v -w table", 4, "supports fields, json, protobuf, simple, ndjson, yaml\n"),
        (
            "ekutl verify f -w jsno",
            4,
            "did you mean -w json? `ekutl verify` supports json, simple, ndjson, yaml\n",
        ),
    ] {
        let got = home.run(line);
        assert!(got.code == code && got.stderr.contains(advice), "{line}: {got:?}");
    }
}

#[test]
fn hint_of_compact_works_on_a_stopped_member_also_as_root() {
    let home = Home::new();
    home.ok("ekd run --data-dir d -- sh -c 'ekctl put k old; ekctl put k new'");
    home.ok("if [ $(id -u) = 0 ]; then chown -R 65534:65534 d; fi");
    let owners = "find d -exec ls -ldn {} + | awk '{ print $3, $4 }' | sort -u";
    let before = home.ok(owners);
    home.ok("test -d d/member && ekd run --data-dir d -- ekctl defrag --compact --disarm");
    assert_eq!(home.ok(owners), before);
    assert_eq!(home.ok("ekutl get k d"), "k\nnew\n");
    assert!(home.run("ekutl get k d --rev 2").stderr.contains("compacted"));
}

#[test]
fn etcd_names_get_no_extensions() {
    let home = Home::new();
    for (line, error) in [
        ("etcdctl ekctl health", "unknown command \"health\" for \"etcdctl\"\nRun"),
        ("etcdctl ekctl get k --endpoint x", "unknown flag: --endpoint\nUsage"),
        ("etcdctl ekctl get k --password-file x", "unknown flag: --password-file\nUsage"),
        ("etcdctl ekctl get k --max-recv-bytes 1MB", "invalid argument \"1MB\""),
        ("etcdutl ekutl defrag d", "required flag(s) \"data-dir\" not set\n"),
        ("etcdutl ekutl hashkv --data-dir d", "unknown flag: --data-dir\nUsage"),
    ] {
        let got = home.run(&format!("exec -a {line}"));
        assert!(got.code == 1 && got.stderr.starts_with(&format!("Error: {error}")), "{got:?}");
    }
}

#[test]
fn hint_for_empty_generated_certificates_lets_the_server_start() {
    let home = Home::new();
    let auto_tls = "--auto-tls --listen-client-urls https://127.0.0.1:0";
    for (flags, file) in [(auto_tls, "client/cert.pem"), ("--auto-mtls", "mtls/server-key.pem")] {
        let run = format!("ekd run --data-dir d --unsafe-no-fsync {flags} -- ekctl");
        home.ok(&format!("{run} put k {file}; : >d/fixtures/{file}"));
        let got = home.run(&format!("{run} get k"));
        let advice = got.stderr.split('`').nth(1).unwrap_or_else(|| panic!("{got:?}"));
        assert_eq!(home.ok(&format!("{advice}; {run} get k")), format!("k\n{file}\n"));
    }
    let got = home
        .run(": >d/ca.pem; ekd run --data-dir d --auto-mtls --client-crl-file d/ca.pem -- true");
    assert!(got.code == 1 && !got.stderr.contains("rm -r"), "{got:?}");
}
