//! Suggestions after an unknown command, flag or format.

use super::harness::Home;

#[test]
fn mistakes_name_the_right_spelling() {
    let home = Home::new();
    for (line, code, advice) in [
        ("ekctl dir", 1, "\tekctl ls\n"),
        ("ekctl certs", 1, "hint: `ekctl doctor` checks the certificates"),
        ("ekctl wait --for healthy", 1, "`ekctl endpoint health --cluster --wait-for-ready"),
        ("ekctl member promote m3 --wait", 1, "as in --wait 2m"),
        ("ekctl member promote --wait m3", 1, "as in --wait 2m"),
        ("ekctl move-leader", 128, "`ekctl move-leader NAME`"),
        (
            "ekutl compare a b c",
            1,
            "`ekutl diff A B` compares the keys of two inputs, and `ekutl doctor",
        ),
        ("ekutl log $REPO/tests/fixtures/data-3.6 k", 1, "`ekutl history KEY FILE`"),
        ("ekutl snapshot restore f --to-revision 3", 1, "hint: did you mean --to-rev?"),
        ("ekutl report f -o a.html", 1, "hint: to name the output file, pass --out"),
        ("ekctl export -o yaml", 1, "hint: did you mean --out or --format?"),
        ("ekctl -o json grep foo", 2, "hint: write -w json for the format"),
        ("ekctl grep foo -o json", 2, "hint: write -w json for the format"),
        ("ekutl defrag d -o copy.db", 1, "-o takes an output format"),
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
        ("ekctl get k --output json", 1, "hint: did you mean -w (--write-out)?\n\n"),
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
fn guess_with_one_meaning_runs() {
    let home = Home::with_server(&[]);
    home.ok("ekctl put /app/session v --ttl 1h; ekctl snapshot save a.db");
    for (guess, meaning) in [
        ("ekctl get /app/port -o json", "ekctl get /app/port -w json"),
        ("ekctl -oyaml member list", "ekctl -w yaml member list"),
        ("ekctl grep -o 80", "ekctl grep --only-matching 80"),
        ("ekctl du", "ekctl top"),
        (
            "ekctl ttl /app/session | cut -d, -f1",
            "ekctl lease timetolive /app/session | cut -d, -f1",
        ),
        ("ekutl du a.db -o json", "ekutl top a.db -w json"),
        ("ekutl info a.db", "ekutl status a.db"),
        ("ekutl snapshot verify a.db", "ekutl verify a.db"),
        ("ekutl -o json bbolt buckets a.db", "ek-dump-db buckets a.db -w json"),
        ("ek-dump-logs live -o table --to 2", "ek-dump-logs live -w table --to 2"),
    ] {
        let expected = home.ok(meaning);
        assert!(!expected.is_empty(), "{meaning}");
        assert_eq!(home.ok(guess), expected, "{guess}");
    }
}

#[test]
fn ttl_takes_a_key_that_looks_like_a_lease() {
    let home = Home::with_server(&[]);
    home.ok("ekctl put cafe v --ttl 1h; ekctl put db v");
    assert!(home.ok("ekctl ttl cafe").contains("granted with TTL(3600s)"));
    home.run("ekctl ttl db").exits(1).warns("has no lease");
    home.run("ekctl ttl abc").exits(1).warns("key \"abc\" not found");
}

#[test]
fn hint_of_wait_waits_for_health() {
    let home = Home::with_server(&[]);
    let got = home.run("ekctl wait --for healthy");
    let advice = got.stderr.split('`').nth(3).unwrap();
    assert!(home.ok(&format!("{advice} 2>&1")).contains("is healthy"), "{advice}");
}

#[test]
fn yaml_of_an_object_names_the_decoded_format_on_a_terminal() {
    let home = Home::with_server(&[]);
    home.ok(r#"ekctl put /registry/namespaces/a '{"apiVersion":"v1","kind":"Namespace"}'
        ekctl put /registry/plain v; ekctl snapshot save a.db"#);
    for get in ["ekctl get KEY", "ekctl get KEY --no-paging", "ekutl get KEY a.db"] {
        let line = |key| format!("{} -w yaml", get.replace("KEY", key));
        let hint = "hint: use -w k8s-yaml";
        assert!(home.on_terminal(80, &line("/registry/namespaces/a"), "").contains(hint), "{get}");
        assert!(!home.on_terminal(80, &line("/registry/plain"), "").contains(hint), "{get}");
        assert_eq!(home.run(&line("/registry/namespaces/a")).stderr, "", "{get}");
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
        ("etcdctl ekctl get k -o json", "unknown shorthand flag: 'o' in -o\nUsage"),
        ("etcdctl ekctl ls", "unknown command \"ls\" for \"etcdctl\"\n"),
        ("etcdctl ekctl du", "unknown command \"du\" for \"etcdctl\"\n"),
        ("etcdctl ekctl ttl k", "unknown command \"ttl\" for \"etcdctl\"\n"),
        ("etcdutl ekutl info f", "unknown command \"info\" for \"etcdutl\"\n"),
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
