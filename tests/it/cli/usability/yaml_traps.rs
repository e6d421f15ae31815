//! Each YAML format of etcdkit reads a value as it was typed, or rejects the file.

use std::fs;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::Value;

use super::harness::Home;
use crate::support::sweep;

const MISSING: &str = "is missing or null";
/// Stands for the advice to quote the value. Only a transaction shows more than its first character.
const QUOTE: &str = "quote";

/// What a user types as a value, and either the text that it means or a part of the error.
const TRAPS: &[(&str, Result<&str, &str>)] = &[
    ("no", Ok("no")),
    ("1.10", Ok("1.10")),
    ("007", Ok("007")),
    ("0x1F", Ok("0x1F")),
    ("1e3", Ok("1e3")),
    ("12:30", Ok("12:30")),
    ("2027-01-04", Ok("2027-01-04")),
    ("<", Ok("<")),
    ("a!b#c", Ok("a!b#c")),
    ("'null'", Ok("null")),
    ("!!str null", Ok("null")),
    ("!!binary aGk=", Ok("hi")),
    (r#""!important note""#, Ok("!important note")),
    ("!=", Err(r#"write "!=" with the quotes"#)),
    ("!important note", Err(QUOTE)),
    ("! grüße", Err(QUOTE)),
    ("!!float 1", Err(QUOTE)),
    ("!list []", Err("unsupported YAML tag")),
    ("*.example.com", Err(QUOTE)),
    (">", Err(r#"write ">" "#)),
    ("@home", Err(QUOTE)),
    ("", Err(MISSING)),
    ("~", Err(MISSING)),
    ("null", Err(MISSING)),
    ("&name", Err(MISSING)),
    ("#ff0000", Err(MISSING)),
    ("{{ value }}", Err("")),
    ("a: b", Err("")),
];

struct Format {
    /// The file in block style and in flow style. `VALUE` is a field that holds text.
    files: [&'static str; 2],
    /// Loads the file `f`, and prints that field.
    script: &'static str,
    /// Extracts the text from the script's output.
    text: fn(&str) -> String,
}

fn json(output: &str) -> Value {
    serde_json::from_str(output).unwrap()
}

fn run_traps(Format { files, script, text }: &Format) {
    let home = Home::with_server(&[]);
    fs::create_dir(home.path("ekctl")).unwrap();
    let cells = sweep::choose(sweep::cells(files, TRAPS), |(file, (_, expected))| {
        [format!("{file} {:?}", expected.err())]
    });
    for (file, (typed, expected)) in cells {
        let file = file.replace("VALUE", typed);
        fs::write(home.path("f"), &file).unwrap();
        let got = home.run(script);
        let stderr = got.stderr.replace("\\\"", "\"");
        let advice = if script.starts_with("ekctl txn") {
            format!("write \"{typed}\" with the quotes")
        } else {
            format!("in quotes, as in \"{}...\"", typed.get(..1).unwrap_or_default())
        };
        match expected {
            // A context has no value for a setting that is `null`.
            Err(MISSING) if file.starts_with("contexts") && ["~", "null"].contains(typed) => {
                assert_eq!(json(&got.stdout).get("kube-context"), None);
            }
            Err(QUOTE) => assert!(got.code != 0 && stderr.contains(&advice), "{file}{got:?}"),
            Ok(value) => assert!(got.code == 0 && text(&got.stdout) == *value, "{file}{got:?}"),
            Err(error) => assert!(got.code != 0 && stderr.contains(error), "{file}{got:?}"),
        }
    }
}

#[test]
fn transaction() {
    run_traps(&Format {
        files: [
            "success:\n- put:\n    value: VALUE\n    key: k\n",
            "success:\n- put: {key: k, value: VALUE\n    , prev_kv: true}\n",
        ],
        script: "ekctl txn --file f >&2; ekctl get k -w raw",
        text: str::to_owned,
    });
}

#[test]
fn map() {
    run_traps(&Format {
        files: ["k: VALUE\nother: x\n", "{k: VALUE\n , other: x}\n"],
        script: "ekctl import --overwrite f >&2; ekctl get k -w raw",
        text: str::to_owned,
    });
}

#[test]
fn seed() {
    run_traps(&Format {
        files: ["keys:\n  k: VALUE\n", "keys: {k: VALUE\n  }\n"],
        script: "unset ETCDCTL_ENDPOINTS; ekd run --seed f -- ekctl get k -w raw",
        text: str::to_owned,
    });
}

#[test]
fn access_file() {
    run_traps(&Format {
        files: [
            "roles:\n  r:\n  - key: VALUE\n    access: read\n",
            "roles:\n  r:\n  - {key: VALUE\n    , access: read}\n",
        ],
        script: "ekctl auth apply f --yes >&2; ekctl role get r -w json",
        text: |output| {
            let key = BASE64_STANDARD.decode(json(output)["perm"][0]["key"].as_str().unwrap());
            String::from_utf8(key.unwrap()).unwrap()
        },
    });
}

#[test]
fn contexts() {
    run_traps(&Format {
        files: [
            "contexts:\n  c:\n    kube-context: VALUE\n    read-only: true\n",
            "contexts:\n  c: {kube-context: VALUE\n    , read-only: true}\n",
        ],
        script: "cp f ekctl/config.yaml; XDG_CONFIG_HOME=$PWD ekctl context show c -w json",
        text: |output| json(output)["kube-context"].as_str().unwrap().to_owned(),
    });
}

#[test]
fn mistyped_guard_or_empty_field_writes_nothing() {
    let home = Home::with_server(&[]);
    let put = "success:\n- put: {key: new, value: v}\n";
    let guard = |op| format!("compare:\n- key: /app/port\n  op: {op}\n  value: 8080\n{put}");
    for (file, error) in [
        (guard("!="), r#"line 3: unsupported YAML tag; write "!=" with the quotes"#),
        (format!("compare:\n- {{key: /users/a, op: !=, version: 0}}\n{put}"), r#"write "!=""#),
        (guard(">"), r#"line 3: `>` starts a block of text, but none follows; write ">""#),
        (guard("<>"), r#"write "=", "!=", ">" or "<" with the quotes"#),
        ("compare:\n- {key: count, op: >, mod: 41}\n".into(), r#"write ">" with"#),
        ("compare:\n- {key: count, mod: 41, op: >}\n".into(), r#"write ">" with"#),
        ("compare:\n- key: a\n  value: !note: b\n".into(), r#"write "!note: b" with"#),
        (put.replace('}', ",rest}"), "unknown field `rest`"),
        (guard(""), r#"line 3: the value of "op" is missing"#),
        (guard("~"), r#"line 3: the value of "op" is missing"#),
        (format!("compare:\n{put}"), r#"line 1: the value of "compare" is missing"#),
        (put.replace('}', ", lease: }"), r#"line 2: the value of "lease" is missing"#),
        (put.replace("put:", "!put"), "line 2: unsupported YAML tag"),
    ] {
        fs::write(home.path("f"), &file).unwrap();
        home.run("ekctl txn --file f").exits(3).warns(error);
        assert_eq!(home.ok("ekctl get new"), "", "{file}");
    }
    fs::write(home.path("f"), guard("\"!=\"")).unwrap();
    assert_eq!(home.ok("ekctl txn --file f"), "FAILURE\n");
}

#[test]
fn null_in_a_transaction_is_absent_with_a_warning() {
    let home = Home::with_server(&[]);
    for file in [
        r#"{"success": [{"put": {"key": "k", "value": "v", "lease": null}}]}"#,
        "success: [{put: {key: k, value: v, lease: null}}]",
    ] {
        let got = home.run(&format!("echo '{file}' | ekctl txn --file - && ekctl get k -w raw"));
        assert_eq!(got.stderr, "warning: -: line 1: ignoring \"lease\", because it is null\n");
        assert_eq!(got.ok(), "SUCCESS\n\nOK\nv");
    }
}

#[test]
fn map_keeps_an_empty_block_and_hides_its_values_in_errors() {
    let home = Home::with_server(&[]);
    let import = |file: &str| {
        fs::write(home.path("f"), file).unwrap();
        home.run("ekctl import f >&2; ekctl get a")
    };
    assert_eq!(import("a: >-\nb: x\n").ok(), "a\n\n");
    for file in ["/api-key: @hunter2\n", "/db/pwd:\n  # generated\n  !hunter2\n"] {
        let got = import(file).exits(3);
        assert!(got.stderr.contains("quotes") && !got.stderr.contains("hunter2"), "{got:?}");
    }
}

#[test]
fn contexts_keep_merges_and_hide_a_mistyped_password() {
    let home = Home::new();
    fs::create_dir(home.path("ekctl")).unwrap();
    let show = |file: &str| {
        fs::write(home.path("ekctl/config.yaml"), file).unwrap();
        home.run("XDG_CONFIG_HOME=$PWD ekctl context show c")
    };
    let merged = "current:\ncontexts:\n  b: &base {read-only: !!bool true}\n  c: {<<: *base}\n";
    assert_eq!(show(merged).ok(), "name: c\nread-only: true\n");
    show("contexts:\n  c:\n    read-only:\n")
        .exits(128)
        .warns("line 3: the value of \"read-only\"");
    let generated = "contexts:\n  c:\n    user:\n    cacert: null\n    pod: null\n";
    assert_eq!(show(generated).ok(), "name: c\n");
    for setting in [
        "password: !hunter2",
        "password:\n      !hunter2",
        "password: *hunter2",
        "{password: a,hunter2}",
        "{password: a, !hunter2}",
    ] {
        let got = show(&format!("contexts:\n  c:\n    {setting}\n")).exits(128);
        assert!(!got.stderr.contains("hunter2"), "{got:?}");
    }
}
