//! Each format that a command's help lists must work.

use clap::Command;
use serde_json::Value;

use super::harness::Home;

/// Scripts for the commands that need more than their usage line says. `@` is the command with its
/// `-w` flag, and `$F` is the format.
const SCRIPTS: &[(&str, &str)] = &[
    ("ekctl put", "@ k v"),
    ("ekctl del", "@ absent"),
    ("ekctl txn", r"printf '\nget /app/port\n\n\n' | @"),
    ("ekctl watch", "follow @ /app/port --rev 1"),
    ("ekctl lock", "follow @ lock-$F"),
    ("ekctl elect", "follow @ election-$F me"),
    ("ekctl move-leader", "@ m0"),
    ("ekctl lease grant", "@ 600"),
    ("ekctl lease revoke", "@ $(lease)"),
    ("ekctl lease timetolive", "@ $(lease)"),
    ("ekctl lease keep-alive", "@ --once $(lease)"),
    (
        "ekctl member add",
        "@ l --learner --peer-urls unix://add-$F:1; quiet member remove $(learner)",
    ),
    (
        "ekctl member remove",
        "quiet member add l --learner --peer-urls unix://remove-$F:1; @ $(learner)",
    ),
    ("ekctl member update", "@ m0 --peer-urls http://127.0.0.1:2"),
    ("ekctl auth apply", r#"echo "roles: {applied-$F: []}" | @ -"#),
    ("ekctl user add", "@ added-$F:pw"),
    ("ekctl user delete", "quiet user add gone:pw; @ gone"),
    ("ekctl user passwd", "echo pw | @ x --interactive=false"),
    ("ekctl user revoke-role", "quiet user grant-role x x; @ x x"),
    ("ekctl role add", "@ added-$F"),
    ("ekctl role delete", "quiet role add gone; @ gone"),
    ("ekctl role grant-permission", "@ x read k"),
    ("ekctl role revoke-permission", "quiet role grant-permission x read k; @ x k"),
    ("ekctl check disk", "@ --dir . --count 1 || test $? = 1"),
    ("ekctl bench range", "@ k --total 1"),
    ("ekctl bench watch", "@ --streams 1 --watch-per-stream 1 --put-total 1"),
    ("ekctl bench watch-latency", "@ --streams 1 --watchers-per-stream 1 --put-total 1"),
    ("ekctl bench", "@ --total 1"),
    ("ekctl doctor", "@ --sample 0"),
    ("ekctl diff", "@ a.db --prefix /app/"),
    ("ekctl export", "@ --out $F.export"),
    ("ekctl import", "ekctl export --prefix /app/ | @ --overwrite"),
    ("ekctl cp", "@ /app/port copy-$F"),
    ("ekctl mv", "quiet put from v; @ from moved-$F"),
    ("ekctl edit", "quiet put edited v; EDITOR='sed -i s/v/w/' @ edited"),
    ("ekctl revert", "@ /app/port --rev 2"),
    ("ekctl backup run", "@ backup --once"),
    ("ekctl k8s decode", "object | @"),
    ("ekctl k8s", "object | quiet put /registry/namespaces/a; @ --namespace a"),
    ("ekutl k8s decode", "object | @"),
    (
        "ekutl k8s",
        "object | quiet put /registry/namespaces/a; ekctl snapshot save - | @ --namespace a -",
    ),
    ("ekutl backup restore", "quiet backup run backup --once; @ backup --out $F.restored"),
    ("ekutl backup prune", "quiet backup run backup --once; @ backup --keep-for 7d"),
    ("ekutl backup", "quiet backup run backup --once; @ backup"),
    ("ekutl snap", "@ $REPO/tests/fixtures/snap/3.6.14-*"),
    ("ekutl logs", "@ $REPO/tests/fixtures/server-logs/3.5-disk"),
    ("ekutl churn", "@ $REPO/tests/fixtures/data-3.6"),
    ("ekutl doctor", "@ a.db"),
    ("ekutl diff", "@ a.db a.db"),
    ("ekutl export", "@ a.db --out $F.export"),
    ("ekutl report", "@ a.db --out $F.html"),
    ("ekutl salvage", "@ a.db --out $F.salvaged"),
    ("ekutl auth reset-root", "echo pw | @ $REPO/tests/fixtures/db/auth-3.7.1.db --out $F.reset"),
];

const FUNCTIONS: &str = r#"
quiet() { ekctl "$@" >/dev/null; }
object() { echo '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"a","uid":"1"}}'; }
lease() { ekctl lease grant 600 | cut -d' ' -f2; }
learner() { ekctl member list | grep unstarted | cut -d, -f1; }
follow() { : >log; timeout 60 "$@" >log & until [ -s log ]; do kill -0 $!; sleep 0.01; done; kill $!; wait; cat log; }
"#;

/// Fills the required arguments of a usage line.
fn default_script(command: &Command) -> String {
    let usage = command.get_overridden_usage().map(ToString::to_string).unwrap_or_default();
    let names = usage.split('<').skip(1).filter_map(|rest| Some(rest.split_once('>')?.0));
    let values = names.map(|name| match name {
        _ if name.starts_with("key") || name == "pattern" => " /app/port",
        _ if name.contains("file") || name == "path" => " a.db",
        _ => " x",
    });
    format!("@{}", values.collect::<String>())
}

fn listed_formats(command: &Command) -> Option<Vec<String>> {
    let flag = command.get_arguments().find(|arg| arg.get_long() == Some("write-out"))?;
    let help = flag.get_help()?.to_string();
    let list = help.strip_prefix("Output format (").unwrap_or("simple").trim_end_matches(')');
    Some(list.split(", ").map(str::to_owned).collect())
}

fn is_valid(format: &str, output: &str) -> bool {
    match format {
        "json" | "ndjson" => {
            serde_json::Deserializer::from_str(output).into_iter::<Value>().all(|it| it.is_ok())
        }
        "yaml" => serde_saphyr::from_str_multiple::<Value, Vec<Value>>(output)
            .is_ok_and(|all| all.iter().all(|it| it.is_object() || it.is_array())),
        "fields" => output.starts_with('"'),
        _ => true,
    }
}

fn check(home: &Home, name: &str, command: &Command, problems: &mut Vec<String>) {
    for child in command.get_subcommands() {
        check(home, &format!("{name} {}", child.get_name()), child, problems);
    }
    if command.has_subcommands() {
        return;
    }
    let Some(formats) = listed_formats(command) else {
        return problems.push(format!("{name}: declare its formats, as src/cmd/formats.rs shows"));
    };
    let own = SCRIPTS.iter().find(|(each, _)| format!("{name} ").starts_with(&format!("{each} ")));
    let script = own.map_or_else(|| default_script(command), |(_, script)| (*script).to_owned());
    for format in formats.iter().filter(|format| *format != "simple") {
        let line = script.replace('@', &format!("{name} -w {format}"));
        let got = home.run(&format!("{FUNCTIONS}F={format}; {line}"));
        // A single node rejects these requests. The format is checked before they are sent.
        let needs_cluster = name.starts_with("ekctl downgrade") || name == "ekctl member promote";
        let ran = if needs_cluster { got.code != 4 } else { got.code == 0 };
        if !ran || !is_valid(format, &got.stdout) {
            problems.push(format!("{line}: {got:?}"));
        }
    }
}

fn check_tool(name: &str) {
    let home = Home::with_server(&["--bcrypt-cost", "4"]);
    home.ok("ekctl snapshot save a.db; ekctl user add x:pw; ekctl role add x
             ekctl context add x --endpoints $ETCDCTL_ENDPOINTS");
    let tool = etcdkit::cmd::definitions().into_iter().find(|tool| tool.get_name() == name);
    let mut problems = Vec::new();
    check(&home, name, &tool.unwrap(), &mut problems);
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn ekctl_prints_every_listed_format() {
    check_tool("ekctl");
}

#[test]
fn ekutl_prints_every_listed_format() {
    check_tool("ekutl");
}

#[test]
fn an_ignored_format_is_reported() {
    let home = Home::new();
    for tool in ["ekctl", "ekutl"] {
        let got = home.run(&format!("{tool} version -w json"));
        assert_eq!((got.code, got.stdout), (0, home.ok(&format!("{tool} version"))));
        assert_eq!(got.stderr, format!("warning: -w has no effect on `{tool} version`\n"));
    }
}

#[test]
fn an_ignored_format_points_to_the_json_flag_once() {
    let home = Home::with_server(&[]);
    for (command, argument) in [("snapshot save", "s.db"), ("defrag", "")] {
        assert_eq!(
            home.run(&format!("ekctl {command} {argument} -w json")).stderr,
            format!("warning: -w has no effect on `ekctl {command}`; for JSON, add --json\n")
        );
    }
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
