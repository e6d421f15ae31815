//! Tests of `diff` and `revert` with key files, and of the limits on those files.

use std::fs;

use crate::editing::harness::EmbeddedServer;
use crate::support::sweep;

#[test]
fn diff_and_revert_read_every_file_that_import_reads() {
    let cluster = EmbeddedServer::with("/a/1=x /a/2=x /b=x");
    cluster.ok(r#"ekctl export --prefix /a/ > export; gzip -k export
        ekctl get /a/ --prefix -w json > range; ekctl get /a/ --prefix -w ndjson | tac > pairs
        printf '/a/2: x\n/a/1: x\n' > yaml; echo '{"/a/2": "x", "/a/1": "x"}' > json
        (printf '\377\376'; iconv -t utf-16le yaml) > utf16; sed '$d' export | tac > edited"#);
    let files = ["export", "export.gz", "range", "pairs", "yaml", "json", "utf16"];
    let files = files.into_iter().chain(["<(cat json)", "- < export", "edited --skip-checksum"]);
    let is_output_of_get = |file| ["range", "pairs"].contains(&file);
    let kind =
        |file: &&'static str| [format!("{} {}", is_output_of_get(*file), file.contains('<'))];
    for file in sweep::choose(files, kind) {
        cluster
            .ok("ekctl del /a/1; ekctl put /a/2 y; ekctl put /a/3 y; ekctl snapshot save now.db");
        for diff in [format!("ekctl diff {file}"), format!("ekutl diff {file} now.db")] {
            let listed = cluster.exits(&format!("{diff} --prefix /a/"), 1, "");
            let expected = "- /a/1\n~ /a/2\n+ /a/3\n1 added, 1 removed, 1 changed (";
            assert!(listed.starts_with(expected), "{diff}: {listed}");
        }
        let mut revert = format!("ekctl revert --prefix /a/ --from {file}");
        if is_output_of_get(file) {
            cluster.exits(&revert, 1, "is the output of `get`");
            revert += " --force";
        }
        cluster.ok(&revert);
        assert_eq!(cluster.state(), "/a/1=x /a/2=x /b=x", "{file}");
    }
    assert_eq!(cluster.ok("ekutl diff yaml pairs"), "0 added, 0 removed, 0 changed\n");
}

#[test]
fn doubtful_key_file_reverts_nothing() {
    let cluster = EmbeddedServer::with("a1=x a2=x");
    cluster.ok("ekctl export | sed '$d' > cut; ekctl get a --prefix -w json --limit 1 > partial
        echo '{keys: {a1: x}, users: {u: {}}}' > seed; echo 'a1: x' > map");
    for (file, message) in [
        ("cut", "cut: the export is truncated"),
        ("partial", "left out some keys"),
        ("seed", "users, roles or auth"),
        ("map --rev 2", "a key file has no history"),
    ] {
        cluster.exits(&format!("ekctl revert --prefix a --from {file}"), 1, message);
    }
    cluster.exits("ekctl diff cut", 2, "truncated");
    cluster.exits("ekctl diff map --strict", 2, "--strict compares revisions");
    assert_eq!(cluster.state(), "a1=x a2=x");
}

#[test]
fn revert_has_the_safeguards_of_prune() {
    let cluster = EmbeddedServer::with("/app/a=1 /db/a=1");
    cluster.ok("printf '/app/a: 1\\n/other: 1\\n' > a.yaml");
    let revert = "ekctl revert --prefix /app/ --from a.yaml";
    cluster.exits(&format!("{revert} --prefix /db/"), 1, "matches prefix \"/db/\"");
    cluster.exits(revert, 0, "ignored 1 key of the file");
    assert_eq!(cluster.state(), "/app/a=1 /db/a=1");
    cluster.ok(&format!("{revert} --prefix /db/ --force"));
    assert_eq!(cluster.state(), "/app/a=1");
}

#[test]
fn second_file_does_not_become_a_prefix() {
    let cluster = EmbeddedServer::with("/app/a=1 /app/b=1");
    cluster.ok("echo '/app/a: 1' > a.yaml; echo '/app/b: 1' > b.yaml");
    for command in [
        "import --prune /app/ a.yaml b.yaml --prefix",
        "import --prune /app/ --prefix -y a.yaml b.yaml",
        "revert /app/ --prefix --from a.yaml b.yaml",
    ] {
        cluster.exits(&format!("ekctl {command}"), 128, ".yaml\"");
    }
    assert_eq!(cluster.state(), "/app/a=1 /app/b=1");
}

#[test]
fn hint_for_a_snapshot_writes_to_no_cluster() {
    let cluster = EmbeddedServer::with("/a=1");
    cluster.ok("ekctl snapshot save old.db");
    let hint = "hint: if this is a snapshot, `ekutl export FILE` converts it to a key file\n";
    cluster.exits("ekctl import --dry-run old.db", 3, hint);
    cluster.ok("ekutl export old.db > old.ndjson; ekctl import --dry-run old.ndjson");
}

#[test]
fn saved_error_message_is_not_read_as_a_backup() {
    let cluster = EmbeddedServer::with("/a=1");
    cluster.ok(r#"echo '{"error":"AccessDenied"}' | tee backup.db db.json > download"#);
    for command in ["ekutl export", "ekutl get /a", "ekctl revert --prefix / --force --from"] {
        cluster.exits(&format!("{command} backup.db"), 1, "not a snapshot");
    }
    cluster.exits("ekctl import --prune --prefix '' backup.db", 3, "not a snapshot");
    cluster.exits("ekctl import backup.db", 3, "not a snapshot");
    cluster.exits(
        "ekctl import --force --dry-run backup.db",
        0,
        "warning: backup.db is a JSON or YAML",
    );
    assert_eq!(cluster.ok("echo '/a: 1' > db.conf; ekutl get /a db.conf 2>&1"), "/a\n1\n");
    cluster.exits("ekutl get /a download", 0, "reading it as a map of keys");
    assert_eq!(cluster.ok("ekutl get error db.json 2>&1"), "error\nAccessDenied\n");
}

#[test]
fn export_does_not_vouch_for_the_output_of_get() {
    let cluster = EmbeddedServer::with("a1=x a2=x");
    cluster.ok("ekctl get a --prefix -w json --limit 1 > partial; ekctl put leased x --ttl 600
        ekctl get '' --prefix -w ndjson > pairs");
    cluster.exits("ekutl export partial", 1, "may not be an exact copy");
    cluster.exits("ekutl export pairs", 1, "not the TTLs");
    assert_eq!(cluster.ok("ekutl export pairs --prefix a | grep -c '\"key\":'"), "2\n");
}

#[test]
fn diff_reports_a_selection_without_keys() {
    let cluster = EmbeddedServer::with("/same/a=1 /registry/example.com/widgets/shop/w=1");
    cluster.ok("ekctl snapshot save a.db; ekctl export > a.ndjson");
    for diff in ["ekctl diff a.db", "ekutl diff a.db a.db", "ekutl diff a.ndjson a.db"] {
        for (selection, term) in [
            ("--namespace shpo", "namespace \"shpo\""),
            ("--namespace shop,shpo", "namespace \"shpo\""),
            ("--resource all", "resource \"all\""),
            ("--prefix /registy/ --summary", "prefix \"/registy/\""),
            ("--exact-key /same/", "key \"/same/\""),
        ] {
            let script = format!("{diff} {selection}");
            let text = format!("no key on either side matches the {term}");
            // With a key file, a selection that matches nothing at all is an error.
            if diff.contains(".ndjson") && !selection.contains("shop") {
                cluster.exits(&script, 2, &format!("Error: {text}, so nothing was compared"));
            } else {
                cluster.exits(&script, 0, &format!("warning: {text}\n"));
            }
        }
        assert_eq!(cluster.ok(&format!("{diff} --namespace shop 2>&1 >/dev/null")), "");
    }
}

#[test]
fn one_line_json_is_compared_by_field() {
    let cluster = EmbeddedServer::with("");
    cluster.ok(r#"ekctl put k '{"uri":"\/a,\"{","nodes":{},"weight":1.10}'
        ekctl put k '{"uri": "\/a,\"{", "nodes": {}, "weight": [2]}'"#);
    let expected = r#" {
   "uri": "\/a,\"{",
   "nodes": {},
-  "weight": 1.10
+  "weight": [
+    2
+  ]
 }
"#;
    for command in ["history k --diff", "history k --diff --decode", "diff --rev-a 2 --values"] {
        let output = cluster.ok(&format!("ekctl {command} || true"));
        assert!(output.contains(expected), "{command}: {output}");
    }
    let spaced = cluster.ok("ekctl put s '[1,2]'; ekctl put s '[1, 2]'; ekctl history s --diff");
    assert!(spaced.ends_with("-[1,2]\n+[1, 2]\n"), "{spaced}");
}

#[test]
fn invalid_json_is_not_read_as_yaml() {
    let cluster = EmbeddedServer::with("");
    for (text, message) in [
        ("{\n\"/port\":8080\n\"/host\":\"db\"\n}", "line 3: invalid JSON: expected `,` or `}`"),
        (r#"{"/a":1 "/b":2}"#, "line 1: invalid JSON"),
        (r#"{"/a":"x"","/b":"y"}"#, "line 1: invalid JSON"),
        (r#"{"/a":"{"k":1}"}"#, "line 1: invalid JSON"),
        (r#"{"/a": 10s}"#, "start the file with a `---` line"),
        ("# note\n{ # note\n\"/a\":1\n\"/b\":2}", "line 4: invalid JSON"),
        ("{\"/ca\": \"BEGIN\nEND\"}", "invalid JSON: control character"),
        ("{\"/a\": 1,\n}", "line 2: invalid JSON"),
        ("// note\n{\"/a\": 1}", "line 1: invalid JSON"),
        ("{\n\"/a\": 1,\n  /* note */\n\"/b\": 1}", "line 3: invalid JSON"),
        ("# note\n{\"key\":\"/a\",\"value\":\"1\"}", "line 1: NDJSON has no comments"),
        (&format!("{}: 1", "k".repeat(70_000)), "a key is limited to 65,536 characters"),
        (&format!("{{\"{}\": 1}}", "k".repeat(70_000)), "a key is limited to 65,536 characters"),
    ] {
        fs::write(cluster.path("file"), text).unwrap();
        cluster.exits("ekctl import file", 3, message);
    }
    assert_eq!(cluster.state(), "");
    for text in ["{\"a\": \"\\\" #1\" # note\n}", "---\n{\"b\": yes}", "//c: 1"] {
        fs::write(cluster.path("file"), text).unwrap();
        cluster.ok("ekctl import file");
    }
    assert_eq!(cluster.state(), "//c=1 a=\" #1 b=yes");
}

#[test]
fn commented_seed_may_have_the_keys_key_and_value() {
    let cluster = EmbeddedServer::with("");
    fs::write(cluster.path("file"), "# note\n{\"key\": \"a\", \"value\": \"b\"}").unwrap();
    let pairs = cluster.ok("ekd run --seed file -- ekctl get '' --prefix");
    assert_eq!(pairs, "key\na\nvalue\nb\n");
}

#[test]
fn seed_that_is_invalid_json_loads_as_yaml_with_a_warning() {
    let cluster = EmbeddedServer::with("");
    let values = "ekd run --seed file -- ekctl get / --prefix --print-value-only";
    for (text, expected) in [
        ("{\"/a\": yes}", "yes\n"),
        ("{\n  \"/a\": \"1\",\n  \"/b\": \"2\" # note\n  ,\n}", "1\n2\n"),
        ("{\"/a\": &x 'y', /b: *x, /c: !!binary eg==}", "y\ny\nz\n"),
        ("{\"keys\": {/a: \"b\\\n  c\"\n}}", "bc\n"),
        ("{\n\"/port\":8080\n\"/host\":\"db\"\n}", "8080 \"/host\":\"db\"\n"),
        ("{\"/ca\": \"BEGIN\nEND\"}", "BEGIN END\n"),
    ] {
        fs::write(cluster.path("file"), text).unwrap();
        assert_eq!(cluster.exits(values, 0, "invalid JSON"), expected, "{text}");
    }
    fs::write(cluster.path("file"), "{\"/a\": \"1\"}").unwrap();
    assert_eq!(cluster.ok(&format!("{values} 2>&1")), "1\n");
}

#[test]
fn transaction_that_is_invalid_json_runs_as_yaml_with_a_warning() {
    let cluster = EmbeddedServer::with("");
    let put = |members: &str| format!(r#"{{"success":[{{"put":{{"key":"a",{members}}}}}]}}"#);
    fs::write(cluster.path("file"), put(r#""value":1 "lease":0"#)).unwrap();
    cluster.exits("ekctl txn --file file", 0, "warning: reading the file as YAML: file:1: invalid");
    assert_eq!(cluster.state(), r#"a=1 "lease":0"#);
    fs::write(cluster.path("file"), put(r#""value":"2""#)).unwrap();
    assert_eq!(cluster.ok("ekctl txn --file file 2>&1"), "SUCCESS\n\nOK\n");
}

#[test]
fn format_is_detected_after_a_long_first_field() {
    let cluster = EmbeddedServer::with("");
    let long = "x".repeat(1_100_000);
    fs::write(cluster.path("record"), format!(r#"{{"value":"{long}","key":"/blob"}}"#)).unwrap();
    let keys = "ekctl get '' --prefix --keys-only";
    assert!(cluster.ok(&format!("ekctl import record; {keys}")).ends_with("skipped\n/blob\n\n"));
    fs::write(cluster.path("record"), format!(r#"{{"key":"{long}","value":"1"}}"#)).unwrap();
    let values = "ekd run --seed record -- ekctl get x --prefix --print-value-only";
    assert_eq!(cluster.ok(values), "1\n");
}

/// Imports `start`, followed by a value that never ends.
fn import_endless_value(start: &str) {
    let script = format!("(printf '{start}'; tr '\\0' a < /dev/zero) | ekctl import --dry-run");
    EmbeddedServer::with("").exits(&script, 3, "a record exceeds 256 MiB");
}

#[test]
#[ignore = "parses 256 MiB, which is slow without optimization"]
fn manual_long_endless_record_is_rejected() {
    import_endless_value(r#"{"key":"a","value":""#);
}

#[test]
#[ignore = "parses 256 MiB, which is slow without optimization"]
fn manual_long_endless_range_response_is_rejected() {
    import_endless_value(r#"{"header":{},"kvs":[{"key":"YQ==","value":""#);
}

#[test]
#[ignore = "parses 10 million values, which is slow without optimization"]
fn manual_long_node_count_is_limited() {
    let cluster = EmbeddedServer::with("");
    fs::write(cluster.path("file"), format!("a:\n{}", "- 0\n".repeat(10_000_000))).unwrap();
    cluster.exits("ekctl import file", 3, "more than 10 million names and values");
}

#[test]
fn seed_keeps_quotes_inside_an_unquoted_value() {
    let cluster = EmbeddedServer::with("");
    for (name, value) in [
        ("/a", "“x”"),
        ("/a", r#"chown "$U":"$G" /d"#),
        ("/a", "scp f 'host':/tmp"),
        ("'/a'", "select 'a'::text"),
        ("\"/a\"", r#"docker run -v "$PWD":/src img"#),
        ("'/a'", r#"PATH="$HOME/bin":$PATH"#),
        ("'/a'", r#"host="db":5432"#),
        ("/a", r#"127.0.0.1:"$PORT":80"#),
        ("/a", r#"10.0.0."$N":2379"#),
        ("/a", r#"1.2-"$TAG":latest"#),
        ("/a", r#"~"$USER":/data"#),
        ("/a", r#"no "Host":header"#),
        ("/a", r#"404 "Not Found":retry"#),
    ] {
        fs::write(cluster.path("file"), format!("{{{name}: {value}}}")).unwrap();
        assert_eq!(cluster.ok("ekd run --seed file -- ekctl get /a"), format!("/a\n{value}\n"));
    }
}

#[test]
fn alias_expansion_is_limited() {
    let cluster = EmbeddedServer::with("");
    let aliases: String = (0..3000).map(|number| format!("k{number}: *big\n")).collect();
    fs::write(cluster.path("file"), format!("a: &big {}\n{aliases}", "x".repeat(100_000))).unwrap();
    cluster.exits("ekctl import file --dry-run", 3, "the aliases expand to more than 256 MiB");
    cluster.exits("ekd run --seed file -- true", 1, "the aliases expand to more than 256 MiB");
}

#[test]
fn ekd_run_reports_a_bad_seed_as_plain_text() {
    let cluster = EmbeddedServer::with("");
    cluster.exits("echo '{' > bad; ekd run --seed bad -- true", 1, "ekd: bad: ");
    cluster.exits("ekd run --seed bad --log-format json -- true", 1, r#""msg":"start failed""#);
}
