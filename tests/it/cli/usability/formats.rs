//! Walks the list of commands. Each one that prints data must accept `ndjson`, each format that its
//! help lists must work, and no pipe may get an escape sequence.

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
    ("ekctl snapshot save", "@ $F.db"),
    ("ek-dump-db iterate-bucket", "@ a.db key; @ a.db members --decode"),
    ("ek-dump-db scan-keys", "@ a.db 0"),
    ("ek-dump-db dump", "@ a.db 0"),
    ("ek-dump-db get", "@ a.db meta consistent_index"),
    ("ek-dump-db keys", "@ a.db key"),
    ("ek-dump-db page", "@ a.db --all"),
    ("ek-dump-db page-item", "@ a.db $(ek-dump-db pages a.db | awk '/leaf/ && !n++ {print $1}') 0"),
    ("ek-dump-logs", "@ live; @ $REPO/tests/fixtures/snap/3.6.14-*"),
];

/// The commands whose script follows from their usage line, for each tool.
const WITHOUT_SETUP: &[(&str, &str)] = &[
    (
        "ekctl",
        "alarm disarm, alarm list, auth export, auth status, context list, context show, defrag, \
         downgrade cancel, downgrade enable, downgrade validate, endpoint hashkv, endpoint health, \
         endpoint status, get, grep, history, lease list, member list, member promote, role get, \
         role list, status, top, tree, user get, user grant-role, user list",
    ),
    (
        "ekutl",
        "auth export, auth show, get, grep, hashkv, history, members, snapshot status, status, top, \
         tree, verify",
    ),
    ("ek-dump-db", "buckets, check, hash, info, inspect, list-bucket, pages, stats, version"),
];

/// The commands that print no records. Only their help is run. `ekutl bbolt` runs `ek-dump-db`.
const WITHOUT_DATA: &[(&str, &str)] = &[
    (
        "ekctl",
        "auth disable, auth enable, browse, check datascale, check perf, compaction, completion, \
         context add, context deselect, context import, context remove, context use, k8s encode, \
         make-mirror, options, snapshot restore, snapshot status, version",
    ),
    (
        "ekutl",
        "bbolt, browse, check v2store, completion, defrag, k8s encode, migrate, snapshot restore, \
         version",
    ),
    ("ek-dump-db", "completion"),
];

fn is_in(list: &[(&str, &str)], name: &str) -> bool {
    let (tool, command) = name.split_once(' ').unwrap_or_default();
    list.iter().any(|(each, all)| *each == tool && all.split(", ").any(|it| it == command))
}

const FUNCTIONS: &str = r#"
export TERM=xterm-256color; unset NO_COLOR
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

fn listed_formats(name: &str, command: &Command) -> Option<Vec<String>> {
    let list = if name.starts_with("ek-dump-db") {
        "text, json, ndjson".to_owned()
    } else {
        let flag = command.get_arguments().find(|arg| arg.get_long() == Some("write-out"))?;
        if let values @ [_, ..] = &flag.get_possible_values()[..] {
            return Some(values.iter().map(|value| value.get_name().to_owned()).collect());
        }
        match flag.get_help()?.to_string() {
            help if help.starts_with("ndjson equals") => "ndjson, simple".to_owned(),
            help => help.strip_prefix("Output format (")?.trim_end_matches(')').to_owned(),
        }
    };
    Some(list.split(", ").map(str::to_owned).collect())
}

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

fn check(home: &Home, name: &str, command: &Command, problems: &mut Vec<String>) {
    for child in command.get_subcommands() {
        check(home, &format!("{name} {}", child.get_name()), child, problems);
    }
    if command.has_subcommands() {
        return;
    }
    if is_in(WITHOUT_DATA, name) {
        let help = home.ok(&format!("{FUNCTIONS}{name} -h"));
        return problems.extend(help.contains('\x1b').then(|| format!("{name} -h: {help:?}")));
    }
    let formats = listed_formats(name, command).unwrap_or_default();
    if !formats.iter().any(|format| format == "ndjson") {
        return problems.push(format!("{name}: declare ndjson, or add it to WITHOUT_DATA"));
    }
    let own = SCRIPTS.iter().find(|(each, _)| format!("{name} ").starts_with(&format!("{each} ")));
    let script = match own {
        Some((_, script)) => (*script).to_owned(),
        None if is_in(WITHOUT_SETUP, name) => default_script(command),
        None => return problems.push(format!("{name}: add it to SCRIPTS or WITHOUT_SETUP")),
    };
    for format in &formats {
        let line = script.replace('@', &format!("{name} -w {format}"));
        let got = home.run(&format!("{FUNCTIONS}F={format}; {line}"));
        // A single node rejects these requests. The format is checked before they are sent.
        let needs_cluster = name.starts_with("ekctl downgrade") || name == "ekctl member promote";
        let ran = if needs_cluster { got.code != 4 } else { got.code == 0 };
        let has_escape =
            got.stderr.contains('\x1b') || format != "protobuf" && got.stdout.contains('\x1b');
        if !ran || has_escape || !is_valid(format, &got.stdout) {
            problems.push(format!("{line}: {got:?}"));
        }
    }
}

fn check_tool(tool: &Command) -> Vec<String> {
    let home = Home::with_server(&["--bcrypt-cost", "4"]);
    home.ok("ekctl snapshot save a.db; ekctl user add x:pw; ekctl role add x
             ekctl context add x --endpoints $ETCDCTL_ENDPOINTS");
    let mut problems = Vec::new();
    check(&home, tool.get_name(), tool, &mut problems);
    problems
}

#[test]
fn every_command_prints_its_formats_without_escape_sequences() {
    // The commands of `ekd` start servers, or need a cluster of real etcd.
    let tools = etcdkit::cmd::definitions().into_iter().filter(|tool| tool.get_name() != "ekd");
    let walks: Vec<_> = tools.map(|tool| std::thread::spawn(move || check_tool(&tool))).collect();
    let problems: Vec<_> = walks.into_iter().flat_map(|walk| walk.join().unwrap()).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn ekutl_help_lists_the_formats_of_all_its_commands() {
    let help = Home::new().ok("ekutl -h").split_whitespace().collect::<Vec<_>>().join(" ");
    let all = "(fields, json, k8s-json, k8s-yaml, ndjson, protobuf, raw, simple, table, yaml)";
    assert!(help.contains(all), "{help}");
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
