//! Walks the list of commands. Each one that prints data must accept `ndjson`, and exactly the
//! formats that its help lists. No pipe may get an escape sequence.

use serde_json::Value;

use super::harness::Home;
use super::walk::{Case, FUNCTIONS, Walk, walk};

/// The formats that a command with JSON can lack. The two Kubernetes formats come together.
const OPTIONAL: [&str; 7] = ["fields", "protobuf", "simple", "table", "yaml", "raw", "k8s-json"];

/// Skips the setup of a script, which a rejected command does not need.
const NO_SETUP: &str = r#"
set +o pipefail
quiet() { :; }; lease() { echo 1; }; learner() { echo 1; }; follow() { timeout 60 "$@"; }
"#;

fn is_valid(format: &str, output: &str) -> bool {
    match format {
        "ndjson" => output.lines().all(|line| line.parse().is_ok_and(|it: Value| it.is_object())),
        "json" => {
            serde_json::Deserializer::from_str(output).into_iter::<Value>().all(|it| it.is_ok())
        }
        "yaml" => serde_saphyr::from_str_multiple::<Value, Vec<Value>>(output)
            .is_ok_and(|all| all.iter().all(|it| it.is_object() || it.is_array())),
        "fields" => output.starts_with('"'),
        _ => true,
    }
}

fn check_listed(home: &Home, case: &Case, script: &str, format: &str) -> Option<String> {
    let line = case.line(script, format);
    let got = home.run(&format!("{FUNCTIONS}{line}"));
    // A single node rejects these requests. The format is checked before they are sent.
    let needs_cluster =
        ["ekctl downgrade", "ekctl member promote"].iter().any(|it| case.name.starts_with(it));
    let ran = if needs_cluster { got.code != 4 } else { got.code == 0 };
    let has_escape =
        got.stderr.contains('\x1b') || format != "protobuf" && got.stdout.contains('\x1b');
    // As in etcdctl, a line of text comes first.
    let has_heading = case.name == "ekctl user get --detail" && format != "ndjson";
    let is_right = ran && !has_escape && (has_heading || is_valid(format, &got.stdout));
    (!is_right).then(|| format!("{line}: {got:?}"))
}

fn check_unlisted(home: &Home, case: &Case, script: &str, format: &str) -> Option<String> {
    let line = case.line(script.trim_end_matches(" || test $? = 1"), format);
    let got = home.run(&format!("{FUNCTIONS}{NO_SETUP}{line}"));
    let hint = format!("` supports {}\n", case.formats.join(", "));
    // These two exit with 2 for every failure, as their namesakes do.
    let code = if [" grep", " diff"].iter().any(|it| case.name.ends_with(it)) { 2 } else { 4 };
    let is_right = got.code == code && got.stdout.is_empty() && got.stderr.contains(&hint);
    (!is_right).then(|| format!("{line}: {got:?}"))
}

fn is_listed(case: &Case, format: &str) -> bool {
    case.formats.iter().any(|each| each == format)
}

fn formats_to_try(case: &Case) -> Vec<&str> {
    let Case { name, formats, script } = case;
    if script.is_none() {
        return vec!["help"];
    }
    assert!(is_listed(case, "ndjson"), "{name}: declare ndjson, or add it to WITHOUT_DATA");
    let mut formats = Vec::from_iter(formats.iter().map(String::as_str));
    // A command without JSON ignores other formats, and a dump tool has one list for all commands.
    if is_listed(case, "json") && !name.starts_with("ek-dump") {
        formats.extend(OPTIONAL.into_iter().filter(|format| !is_listed(case, format)));
    }
    formats
}

fn check_help(home: &Home, name: &str) -> Option<String> {
    let help = home.ok(&format!("{FUNCTIONS}{name} -h"));
    help.contains('\x1b').then(|| format!("{name} -h: {help:?}"))
}

fn check(home: &Home, case: &Case, format: &str) -> Vec<String> {
    Vec::from_iter(match &case.script {
        None => check_help(home, &case.name),
        Some(script) if is_listed(case, format) => check_listed(home, case, script, format),
        Some(script) => check_unlisted(home, case, script, format),
    })
}

#[test]
fn every_command_accepts_exactly_its_listed_formats() {
    let kind = |case: &Case, format: &str| format!("{format} {}", is_listed(case, format));
    let problems = walk(Walk { setup: "", formats: formats_to_try, kind, check });
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn hint_and_completion_follow_a_dry_run() {
    let home = Home::new();
    let got = home.run("ETCDCTL_WRITE_OUT=protobuf ekctl member remove m0 --dry-run");
    let error = "Error: protobuf not supported as output format\n\
                 hint: `ekctl member remove --dry-run` supports json, simple, ndjson, yaml\n";
    assert_eq!((got.code, got.stderr.as_str()), (4, error));
    let offered = home.ok("ekctl __complete del k --dry-run -w ''");
    assert!(offered.starts_with("json\nsimple\nndjson\n:"), "{offered}");
}

#[test]
fn ekutl_help_lists_the_formats_of_all_its_commands() {
    let help = Home::new().ok("ekutl -h").split_whitespace().collect::<Vec<_>>().join(" ");
    let all = "(fields, json, k8s-json, k8s-yaml, ndjson, protobuf, raw, simple, table, yaml)";
    assert!(help.contains(all), "{help}");
}

#[test]
fn doctor_yaml_has_the_values_of_its_json() {
    let home = Home::new();
    home.ok("gzip < $REPO/tests/fixtures/db/auth-3.7.1.db > 'a: #b.gz'");
    let report = |format: &str| home.run(&format!("ekutl doctor 'a: #b.gz' -w {format}")).stdout;
    let json: Value = serde_json::from_str(&report("json")).unwrap();
    let yaml: Value = serde_saphyr::from_str(&report("yaml")).unwrap();
    assert_eq!(yaml["path"], "a: #b.gz");
    assert_eq!(yaml["size_bytes"], json["sizeBytes"].as_u64().unwrap());
    assert_eq!(yaml, serde_json::from_str::<Value>(&report("ndjson")).unwrap());
}
