//! Tests of the help pages in native mode.

use std::ffi::OsString;
use std::path::Path;

use etcdkit::testing::cmd::{check_ekctl_line, definitions};

use crate::cli::ctl::harness::{command_as, ekctl};

#[test]
fn format_lists_depend_on_the_mode() {
    for (name, ours) in [("ekctl", true), ("etcdctl", false)] {
        let call = |args: &[&str]| {
            let output = command_as(name).args(args).output().unwrap();
            String::from_utf8(output.stdout).unwrap()
        };
        let options = call(&["options"]);
        assert!(options.contains("(fields, json, protobuf, simple, table"), "{name}: {options}");
        assert_eq!(options.contains("table, ndjson, yaml, raw)"), ours, "{name}");
        let words = call(&["__complete", "get", "-w", ""]);
        assert!(words.starts_with("fields\njson\nprotobuf\nsimple\ntable\n"), "{name}: {words}");
        assert_eq!(
            words.ends_with("table\nndjson\nyaml\nraw\nk8s-json\nk8s-yaml\n:0\n"),
            ours,
            "{name}: {words}"
        );
    }
}

fn help(line: &str) -> String {
    let got = ekctl(line, Path::new("/nonexistent"));
    assert_eq!((got.code, &*got.stderr), (0, ""), "{line}");
    got.stdout
}

#[test]
fn every_command_has_valid_examples() {
    let tool = definitions().into_iter().find(|tool| tool.get_name() == "ekctl").unwrap();
    let mut pending = vec![(String::new(), tool)];
    while let Some((path, command)) = pending.pop() {
        pending.extend(
            command
                .get_subcommands()
                .map(|child| (format!("{path} {}", child.get_name()), child.clone())),
        );
        // These two only point to `ekutl`.
        if matches!(&*path, " snapshot status" | " snapshot restore") {
            continue;
        }
        let page = help(&format!("{path} -h")).replace("\\\n", "");
        let (_, examples) = page.split_once("\nExamples:\n").unwrap_or_else(|| panic!("{page}"));
        for example in examples.lines().filter_map(|line| line.strip_prefix("  ekctl ")) {
            let words =
                example.split_whitespace().take_while(|word| !word.starts_with(['<', '>', '|']));
            let words: Vec<OsString> = words.map(Into::into).collect();
            let parsed = check_ekctl_line(&words);
            assert!(parsed.is_ok(), "{example}: {parsed:?}");
        }
    }
}

#[test]
fn sections_come_in_order() {
    for (line, parts) in [
        (
            "--help",
            &["\nKeys:\n  get ", "\nCluster:\n", "\nTools:\n", "--insecure-transport=false"][..],
        ),
        ("-h", &["\nKeys:\n", "\nCluster:\n  status ", "\nTools:\n", "--cacert", "--user"]),
        ("history --help", &["\nOptions:\n", "--diff", "--write-out", "`ekctl options`"]),
        ("get --help", &["--prefix", "added by etcdkit:", "--no-paging", "k8s-json", "Examples:"]),
        (
            "txn --help",
            &["three sections", "`ekctl options`", "- del: {key: stale/", "ekctl txn --file"],
        ),
        ("check perf --help", &["Usage: ekctl check perf", "/etcdctl-check-perf/"]),
        ("completion --help", &["ekctl completion bash", "completions/ekctl.fish"]),
        ("lock --help", &["`lock ls [prefix]`"]),
        ("help lock ls", &["Usage: ekctl lock ls", "(json, simple, table, ndjson, yaml)"]),
        ("lock -h -- ls", &["Usage: ekctl lock [options] <name>"]),
        ("context add --help", &["--password-file", "--store-password", "--force", "Global"]),
    ] {
        let page = help(line);
        let mut rest = page.as_str();
        for part in parts {
            rest = rest.split_once(part).unwrap_or_else(|| panic!("{part:?} in {page}")).1;
        }
    }
    assert!(!help("-h").contains("Other commands"));
    for (line, lists_globals) in
        [("get -h", false), ("get --help", false), ("--help", true), ("options", true)]
    {
        assert_eq!(help(line).contains("--keepalive-time"), lists_globals, "{line}");
    }
    assert!(!help("user get --help").contains("k8s-json"));
}
