//! Lists every command, with a script that runs it and the formats that its help names.

use clap::Command;

use super::harness::Home;
use crate::support::sweep;

/// Scripts for the commands that need more than their usage line says. `@` is the command with its
/// `-w` flag, and `$F` is the format.
const SCRIPTS: &[(&str, &str)] = &[
    ("ekctl put", "@ k v"),
    ("ekctl del", "@ absent"),
    ("ekctl txn", r"printf '\nget /app/port\n\n\n' | @"),
    ("ekctl watch", "follow @ /app/port --rev 1"),
    // The key of a lock has no value for `raw` to print.
    ("ekctl lock", "if [ $F = raw ]; then @ job -- true; else follow @ lock-$F; fi"),
    ("ekctl elect", "follow @ election-$F me"),
    ("ekctl move-leader", "@ m0"),
    ("ekctl lease grant", "@ 600"),
    ("ekctl lease revoke", "@ $(lease)"),
    ("ekctl lease timetolive", "@ $(lease)"),
    ("ekctl ttl", "quiet put leased v --ttl 600; @ leased"),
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
    ("ekctl member restart", "@ --dry-run --force"),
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
    ("ekutl snapshot list", "mkdir $F.all; cp a.db $F.all; @ $F.all"),
    ("ekutl snap", "@ $REPO/tests/fixtures/snap/3.6.14-*"),
    ("ekutl logs", "@ $REPO/tests/fixtures/server-logs/3.5-disk"),
    ("ekutl churn", "@ $REPO/tests/fixtures/data-3.6"),
    ("ekutl lease list", "quiet put leased v --ttl 600; ekctl snapshot save - | @ --keys -"),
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
    ("ek-dump-logs", "@ live; @ live --frames; @ $REPO/tests/fixtures/snap/3.6.14-*"),
];

/// The commands whose script follows from their usage line, for each tool.
const WITHOUT_SETUP: &[(&str, &str)] = &[
    (
        "ekctl",
        "alarm disarm, alarm list, auth export, auth status, context list, context show, defrag, \
         downgrade cancel, downgrade enable, downgrade validate, endpoint hashkv, endpoint health, \
         endpoint status, get, grep, history, lease list, ls, member list, member promote, role get, \
         role list, status, top, tree, user get, user grant-role, user list, auth whoami, wait",
    ),
    (
        "ekutl",
        "auth export, auth show, get, grep, hashkv, history, ls, members, snapshot status, snapshot verify, status, top, \
         tree, verify",
    ),
    (
        "ek-dump-db",
        "buckets, check, hash, info, inspect, list-bucket, locate, pages, stats, tree, version",
    ),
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

pub(super) const FUNCTIONS: &str = r#"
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

/// The scripts of the variants that need more than their word after the command's name.
const VARIANT_SCRIPTS: &[(&str, &str)] = &[
    ("ekctl lock ls", "@"),
    ("ekctl member add --dry-run", "@ l --learner --peer-urls unix://dry:1"),
    ("ekctl member remove --dry-run", "@ m0"),
    ("ekctl cp --dry-run", "@ /app/port dry"),
    ("ekctl mv --dry-run", "@ /app/port dry"),
];

/// One way to run a command.
pub(super) struct Case {
    /// The command, and a word that changes its output, such as `--dry-run`.
    pub(super) name: String,
    pub(super) formats: Vec<String>,
    /// `None` for a command that prints no records.
    pub(super) script: Option<String>,
}

impl Case {
    /// Fills in the command and the format of `script`.
    pub(super) fn line(&self, script: &str, format: &str) -> String {
        format!("F={format}; {}", script.replace('@', &format!("{} -w {format}", self.name)))
    }
}

/// Returns the list in the help of `-w`, such as `json, simple; with --dry-run: simple`.
fn listed_formats(name: &str, command: &Command) -> Option<String> {
    if name.starts_with("ek-dump-db") {
        return Some("text, json, ndjson".to_owned());
    }
    let flag = command.get_arguments().find(|arg| arg.get_long() == Some("write-out"))?;
    if let values @ [_, ..] = &flag.get_possible_values()[..] {
        return Some(Vec::from_iter(values.iter().map(|value| value.get_name())).join(", "));
    }
    Some(match flag.get_help()?.to_string() {
        help if help.starts_with("ndjson equals") => "ndjson, simple".to_owned(),
        help => help.strip_prefix("Output format (")?.trim_end_matches(')').to_owned(),
    })
}

/// Returns the first script for the command `name` or for a parent of it.
pub(super) fn find_script(scripts: &[(&str, &str)], name: &str) -> Option<String> {
    let own = scripts.iter().find(|(each, _)| format!("{name} ").starts_with(&format!("{each} ")));
    own.map(|(_, script)| (*script).to_owned())
}

fn cases(name: &str, command: &Command) -> Vec<Case> {
    if command.has_subcommands() {
        let of_child = |child: &Command| cases(&format!("{name} {}", child.get_name()), child);
        return command.get_subcommands().flat_map(of_child).collect();
    }
    if is_in(WITHOUT_DATA, name) {
        return vec![Case { name: name.to_owned(), formats: Vec::new(), script: None }];
    }
    let script = find_script(SCRIPTS, name).unwrap_or_else(|| {
        assert!(
            is_in(WITHOUT_SETUP, name),
            "{name}: add it to SCRIPTS, WITHOUT_SETUP or WITHOUT_DATA"
        );
        default_script(command)
    });
    let case = |name: String, list: &str| Case {
        script: find_script(VARIANT_SCRIPTS, &name).or(Some(script.clone())),
        formats: list.split(", ").map(str::to_owned).collect(),
        name,
    };
    let list = listed_formats(name, command).unwrap_or_default();
    let (usual, variant) = list.split_once("; with ").unwrap_or((&list, ""));
    let has_dry_run = command.get_arguments().any(|arg| arg.get_long() == Some("dry-run"));
    let variant = variant.split_once(": ").or(has_dry_run.then_some(("--dry-run", usual)));
    let variant = variant.map(|(word, list)| case(format!("{name} {word}"), list));
    variant.into_iter().chain([case(name.to_owned(), usual)]).collect()
}

/// A sweep over the cases and their formats.
pub(super) struct Walk<'a> {
    /// The script that prepares the server of each tool.
    pub(super) setup: &'a str,
    pub(super) formats: fn(&Case) -> Vec<&str>,
    /// A sample has each of these kinds, and a case of each top-level command.
    pub(super) kind: fn(&Case, &str) -> String,
    pub(super) check: fn(&Home, &Case, &str) -> Vec<String>,
}

/// Returns the results of all checks.
pub(super) fn walk(Walk { setup, formats, kind, check }: Walk<'_>) -> Vec<String> {
    let walk_tool = |tool: &Command| -> Vec<String> {
        let home = Home::with_server(&[]);
        home.ok(&format!(
            "{setup}
             ekctl snapshot save a.db; ekctl user add x:pw; ekctl role add x
             ekctl context add x --endpoints $ETCDCTL_ENDPOINTS"
        ));
        let cases = cases(tool.get_name(), tool);
        let cells = cases.iter().flat_map(|case| sweep::cells([case], formats(case)));
        let cells = sweep::choose(cells, |(case, format)| {
            [case.name.split(' ').take(2).collect(), kind(case, format)]
        });
        cells.into_iter().flat_map(|(case, format)| check(&home, case, format)).collect()
    };
    // The commands of `ekd` start servers, or need a cluster of real etcd.
    let tools =
        etcdkit::testing::cmd::definitions().into_iter().filter(|tool| tool.get_name() != "ekd");
    std::thread::scope(|scope| {
        let walks: Vec<_> = tools.map(|tool| scope.spawn(move || walk_tool(&tool))).collect();
        walks.into_iter().flat_map(|walk| walk.join().unwrap()).collect()
    })
}
