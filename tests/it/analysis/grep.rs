//! Tests of `grep`.

use std::collections::BTreeSet;

use serde_json::json;

use super::harness::{KubernetesSandbox, gunzip, json_lines};

#[test]
fn flags_and_exit_codes_follow_grep() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let pairs = [
        ("/a", "host=db.internal\nport=5432\n"),
        ("/b", "DBxinternal"),
        ("/c", "odbc\x1b[2J"),
        ("/db", ""),
    ];
    sandbox.fill(pairs.map(|(key, value)| (key.into(), value.into())));
    sandbox.script("put /old db; put /old 1; snapshot save s.db");
    for (flags, expected, code) in [
        ("db", "/a:host=db.internal\n/c:odbc\\u{1b}[2J\n/db\n", 0),
        ("-il db.internal", "/a\n/b\n", 0),
        ("-ilF db.internal", "/a\n", 0),
        ("-l --word-regexp db", "/a\n/db\n", 0),
        ("-x -e port=5432 -e odb -e 1", "/a:port=5432\n/old:1\n", 0),
        ("-oE [0-9]{2}", "/a:54\n/a:32\n", 0),
        ("-oc --in values ^", "5\n", 0),
        ("-v db", "/b\n/old\n", 0),
        ("db --in keys", "/db\n", 0),
        ("db --in values -c --rev 3", "3\n", 0),
        ("db -l -m 2", "/a\n/c\n", 0),
        ("-q db", "", 0),
        ("-c nothing", "0\n", 1),
        ("(", "", 2),
        ("db --unknown", "", 2),
        ("db --rev 99", "", 2),
    ] {
        assert_eq!(sandbox.ctl(&format!("grep {flags}")).exits(code).stdout, expected, "{flags}");
        assert_eq!(
            sandbox.utl(&format!("grep {flags} s.db")).exits(code).stdout,
            expected,
            "{flags}"
        );
    }
    assert_eq!(
        sandbox.ctl("grep port -w json").json(),
        json!({"key": "/a", "mod_revision": 2, "key_matches": false, "lines": [{"text": "port=5432"}]})
    );
    sandbox.utl("grep db missing.db").exits(2);
    sandbox.ctl("diff missing.db").exits(2);
}

#[test]
fn objects_match_as_the_api_server_returns_them() {
    let sandbox = KubernetesSandbox::new();
    let rows = json_lines(str::from_utf8(&gunzip("kubernetes/expected.jsonl.gz")).unwrap());
    let live = rows.iter().filter(|row| row["state"] == "live");
    let in_shop = live.filter(|row| row["object"]["metadata"]["namespace"] == "shop-gudido");
    let expected: BTreeSet<_> = in_shop.map(|row| row["key"].as_str().unwrap()).collect();
    let run = sandbox.utl(
        r"grep -lx metadata.namespace:\sshop-gudido k8s.db --encryption-config keys.yaml --strict",
    );
    assert_eq!(Vec::from_iter(run.ok().lines()), Vec::from_iter(expected));
    assert_eq!(
        sandbox.utl("grep ^zagozu: --resource pods k8s.db").ok(),
        "/registry/pods/shop-gudido/web:spec.containers[0].image: zagozu:1.18\n"
    );
}

#[test]
fn data_of_a_secret_matches_but_does_not_print() {
    const KEY: &str = "/registry/secrets/shop-gudido/kakazo";
    let sandbox = KubernetesSandbox::new();
    let grep = |flags| {
        sandbox.utl(&format!("grep {flags} --exact-key {KEY} --encryption-config keys.yaml k8s.db"))
    };
    grep("masked").exits(1);
    grep("loduza -v").exits(1);
    let masked = format!("{KEY}:data.password: <masked>\n");
    for flags in ["loduza", "bG9kdXph", "-x loduza --strict", "-i LODUZA", "password:.lodu"] {
        assert_eq!(grep(flags).ok(), masked, "{flags}");
    }
    assert_eq!(grep("-o lod.*").ok(), format!("{KEY}:<masked>\n"));
    for flags in [". -w json", "-o .+", "-C 99 ^kind", "loduza --color always"] {
        let output = grep(flags).ok();
        assert!(!output.contains("loduza") && !output.contains("bG9kdXph"), "{flags}: {output}");
    }
    assert_eq!(grep("^data.password").ok(), format!("{KEY}:data.password: <masked>\n"));
    assert_eq!(grep("loduza --show-secrets").ok(), format!("{KEY}:data.password: loduza\n"));
}

#[test]
fn encrypted_values_are_reported() {
    const KEY: &str = "/registry/secrets/shop-gudido/aesgcm-2";
    let sandbox = KubernetesSandbox::new();
    for (flags, code) in [
        ("k8s:enc", 2),
        ("k8s:enc --strict=false", 1),
        ("-v nothing", 2),
        ("shop", 0),
        ("shop --strict", 2),
    ] {
        let run = sandbox.utl(&format!("grep {flags} --exact-key {KEY} k8s.db")).exits(code);
        run.warns("could not search the value of 1 key: the value is encrypted").warns(KEY);
    }
}

#[test]
fn skipping_objects_loses_no_match() {
    let sandbox = KubernetesSandbox::new();
    for pattern in [
        "zagozu",
        "-i ZAGOZU",
        "zagozuu?:1",
        "zagozuu+*",
        "absent|pipuze",
        "absent|replicas",
        r"image:\szagozu",
        r"\x7aagozu",
        "-F containers[0].image",
        "loduza",
        "LS0tLS1CRUdJTi",
    ] {
        let line = format!(
            "grep {pattern} k8s.db --resource po,deploy,secrets,csr --show-secrets --encryption-config keys.yaml"
        );
        assert_eq!(
            sandbox.utl(&line).ok(),
            sandbox.utl(&format!("{line} --strict")).ok(),
            "{pattern}"
        );
    }
}

#[test]
fn words_end_at_bytes_that_are_not_utf8() {
    let sandbox = KubernetesSandbox::with_ekd("");
    // `12 02 "db" 82 01`, `ff "odb"` and "édb".
    let values = [("/a", "EgJkYoIB"), ("/b", "/29kYg=="), ("/c", "w6lkYg==")];
    let lines = values
        .map(|(key, value)| json!({"type": "key", "key": key, "value_b64": value}).to_string());
    sandbox.pipe(&lines.join("\n"), "import --skip-checksum").ok();
    assert_eq!(sandbox.ctl("grep -o --word-regexp db").ok(), "/a:db\n");
    assert_eq!(sandbox.ctl("grep -l (?-u)^.odb").ok(), "/b\n");
}

fn widget(metadata: &str, spec: &str) -> String {
    format!(
        r#"{{"apiVersion":"a.test/v1","kind":"Widget","metadata":{{{metadata}}},"spec":{spec}}}"#
    )
}

#[test]
fn stored_json_matches_and_a_secret_stays_masked() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let pool = widget("", r#"{"ipipMode":"Always"}"#);
    let secret = r#"{"apiVersion":"v1","kind":"Secret","data":{"ipipMode":"Always"}}"#;
    sandbox.fill([("/pool".into(), pool.clone()), ("/secret".into(), secret.into())]);
    assert_eq!(
        sandbox.ctl(r#"grep -F "ipipMode":"Always""#).ok(),
        format!("/pool:{pool}\n/secret:<masked>\n")
    );
    assert_eq!(
        sandbox.ctl(r#"grep -lF "ipipMode":"Always" --show-secrets"#).ok(),
        "/pool\n/secret\n"
    );
    assert_eq!(
        sandbox.ctl("grep Always").ok(),
        "/pool:spec.ipipMode: Always\n/secret:data.ipipMode: <masked>\n"
    );
    assert_eq!(sandbox.ctl(r#"grep -l "ipipMode":"A.*s""#).ok(), "/pool\n/secret\n");
    // A pattern without a quote does not match across fields.
    sandbox.ctl("grep Widget.*Always").exits(1);
    sandbox.ctl(r#"grep -e Widget.*Always -e absent""#).exits(1);
    assert_eq!(sandbox.ctl(r#"grep -l -e absent -e "Always""#).ok(), "/pool\n/secret\n");
}

#[test]
fn a_terminal_shows_managed_fields_only_if_nothing_else_matches() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let managed = r#""managedFields":[{"manager":"helm","fieldsV1":{"f:image":{}}}]"#;
    sandbox.fill([("/w".into(), widget(managed, r#"{"image":"nginx"}"#))]);
    let shown = sandbox.on_terminal("ekctl grep image").warns("--show-managed-fields");
    assert_eq!(shown.ok(), "/w:spec.image: nginx\r\n");
    let all = sandbox.ctl("grep image").ok();
    assert_eq!(all.lines().count(), 2);
    assert_eq!(
        sandbox.on_terminal("ekctl grep image --show-managed-fields").ok().replace('\r', ""),
        all
    );
    assert_eq!(
        sandbox.on_terminal("ekctl grep helm").ok(),
        "/w:metadata.managedFields[0].manager: helm\r\n"
    );
}

#[test]
fn an_object_that_expands_too_far_is_reported() {
    const WARNING: &str =
        "did not fully search the value of 1 key: its fields expand to more than 32 MiB";
    let sandbox = KubernetesSandbox::with_ekd("");
    let spec = format!(r#"{{"{}":[{}2]}}"#, "k".repeat(500_000), "1,".repeat(250_000));
    sandbox.pipe(&widget("", &spec), "put /w").ok();
    let matches = sandbox.ctl("grep -o ^1$").warns(WARNING).ok();
    assert_eq!(matches, "/w:1\n".repeat((32 << 20) / 500_010));
    sandbox.ctl("grep ^2$").exits(2).warns(WARNING);
    sandbox.ctl("grep ^2$ --strict").exits(2);
    assert_eq!(sandbox.ctl("grep -v ^2$").exits(2).warns(WARNING).stdout, "");
}

#[test]
fn a_pattern_that_is_too_slow_is_reported() {
    const WARNING: &str =
        "did not fully search the value of 1 key: the pattern needs more than 2 s";
    let sandbox = KubernetesSandbox::with_ekd("");
    let mut random = fastrand::Rng::with_seed(1);
    let noise: String = (0..1_000_000).map(|_| if random.bool() { 'a' } else { 'b' }).collect();
    sandbox.pipe(&"a".repeat(1_000_000), "put /same").ok();
    sandbox.pipe(&noise, "put /noise").ok();
    // Without a limit, each of these takes many minutes.
    sandbox.ctl("grep -o .*[^a]|a /same --in values").exits(0).warns(WARNING);
    sandbox.ctl("grep a[ab]{3000}[^ab] /noise").exits(2).warns(WARNING);
    // A large pattern that is fast enough still covers the whole line, and only its real end.
    sandbox.pipe(&format!("{}zq", "a".repeat(100_000)), "put /end").ok();
    assert_eq!(sandbox.ctl("grep -l a{20}z /end").ok(), "/end\n");
    assert_eq!(sandbox.ctl("grep -l a{20}$ /end").exits(1).stderr, "");
}
