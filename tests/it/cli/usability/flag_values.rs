//! Gives each flag that selects keys, members or an input an empty value, and then two values.
//!
//! The flags come from the programs' definitions. A new flag is tested unless `NOT_SELECTING` has it.

use std::collections::HashSet;

use clap::{Arg, ArgAction, Command};

use super::harness::Home;
use crate::support::sandbox::Outcome;
use crate::support::sweep;

/// The flags that select no keys, members or input. Switches and durations need no entry.
const NOT_SELECTING: &str = "\
    auth-jwt-token cacert cert dest-cacert dest-cert dest-key dest-password dest-user encrypt-to \
    identity new-user-password password password-file user tls-server-name \
    by color compress consistency delimiter format format-value parse-format write-out out \
    etcd-key etcd-version id if-value isolation lease load ttl value rw-ratio stm-locker stream-decoder \
    listen-metrics-urls metrics-urls on-history-change on-loss dir k8s-root \
    target-version initial-advertise-peer-urls initial-cluster-token";

/// The value names of numbers and periods, for which the empty text is no value.
const NUMBERS: [&str; 7] = ["int", "uint", "size", "period", "INDEX", "N", "revision"];

/// The arguments with which each command changes no key or input. `ALL` selects every key.
///
/// A command needs an entry if the parser alone neither rejects nor reports a mistake in its flags.
const ARGUMENTS: &[(&str, &str)] = &[
    ("ek-dump-logs", "live"),
    ("ekctl", "endpoint status -w fields"),
    ("ekctl browse", ""),
    ("ekctl cp", "--prefix /registry/ /copy/ --dry-run"),
    ("ekctl defrag", "--dry-run"),
    ("ekctl del", "ALL --dry-run"),
    ("ekctl diff", "--rev-a 1"),
    ("ekctl export", "--format yaml"),
    ("ekctl get", "ALL"),
    ("ekctl grep", "--keys-only PATTERN"),
    ("ekctl history", "--since-rev 1"),
    ("ekctl import", "keys.ndjson --dry-run"),
    ("ekctl k8s audit", ""),
    ("ekctl k8s decode", "object.json"),
    ("ekctl k8s manifests", ""),
    ("ekctl ls", "-r"),
    ("ekctl mv", "--prefix /registry/ /copy/ --dry-run"),
    ("ekctl revert", "ALL --rev 1 --force --dry-run"),
    ("ekctl status", ""),
    ("ekctl top", ""),
    ("ekctl tree", ""),
    ("ekctl txn", "</dev/null"),
    ("ekctl watch", "ALL --initial --count 1"),
    ("ekutl", "status a.db"),
    ("ekutl backup list", "backup"),
    ("ekutl backup restore", "backup --out restored-$$.db"),
    ("ekutl backup verify", "backup"),
    ("ekutl browse", "a.db"),
    ("ekutl churn", "live"),
    ("ekutl defrag", ""),
    ("ekutl diff", "--rev-a 1 a.db"),
    ("ekutl doctor", "live"),
    ("ekutl export", "--format yaml a.db"),
    ("ekutl get", "ALL a.db"),
    ("ekutl grep", "--keys-only PATTERN a.db"),
    ("ekutl history", "--since-rev 1 a.db"),
    ("ekutl k8s audit", "a.db"),
    ("ekutl k8s decode", "object.json"),
    ("ekutl k8s manifests", "a.db"),
    ("ekutl lease list", "a.db"),
    ("ekutl logs", "\"$REPO\"/tests/fixtures/server-logs/3.5-disk"),
    ("ekutl ls", "-r a.db"),
    ("ekutl migrate", "--target-version 3.6 --dry-run"),
    ("ekutl report", "a.db --out report-$$.html"),
    ("ekutl salvage", "a.db --out salvaged-$$.db"),
    ("ekutl snapshot restore", "a.db --data-dir restored-$$"),
    ("ekutl snapshot verify", "a.db"),
    ("ekutl top", "a.db"),
    ("ekutl tree", "a.db"),
    ("ekutl verify", "a.db"),
];

/// Two values with different results for each repeatable flag.
const VALUES: &[(&str, [&str; 2])] = &[
    ("base", ["absent.db", "a.db"]),
    ("endpoints", ["unix:absent", "$ETCDCTL_ENDPOINTS"]),
    ("exact-key", ["/registry/configmaps/a/x", "/registry/services/specs/b/x"]),
    ("exclude", ["/registry/c", "/registry/s"]),
    ("glob", ["'*/a/*'", "'*/b/*'"]),
    ("log", ["absent.log", "\"$REPO\"/tests/fixtures/server-logs/3.5-disk"]),
    ("match", ["/a/", "/b/"]),
    ("member", ["absent", "m0"]),
    ("namespace", ["a", "b"]),
    ("prefix", ["/registry/configmaps/", "/registry/services/"]),
    ("regexp", ["configmaps", "services"]),
    ("resource", ["configmaps", "services"]),
];

/// The empty value as a word of its own.
const SEPARATE_EMPTY: &str = "''";

const SETUP: &str = r#"
object() { echo '{"apiVersion":"v1","kind":"'$1'","metadata":{"name":"x","namespace":"'$2'"}}'; }
object ConfigMap a | tee object.json | ekctl put /registry/configmaps/a/x
object Service b | ekctl put /registry/services/specs/b/x
ekctl export >keys.ndjson; ekctl snapshot save a.db; ekctl backup run backup --once
"#;

struct Flag {
    command: String,
    name: String,
    is_repeatable: bool,
    is_number: bool,
    /// Equal for the flags that several commands share.
    definition: String,
}

fn collect(name: &str, command: &Command, flags: &mut Vec<Flag>) {
    let has = |long| command.get_arguments().any(|arg| arg.get_long() == Some(long));
    let flag = |arg: &Arg| {
        let long = arg.get_long()?;
        let kind = arg.get_value_names().map_or("", |names| names[0].as_str());
        // This switch of etcdctl also takes a prefix after `=`.
        let is_switch_with_value = long == "prefix" && has("prefix-value");
        let takes_value = arg.get_action().takes_values() && !["bool", "duration"].contains(&kind);
        let is_inherited = arg.is_global_set() && name.contains(' ');
        let is_skipped = arg.is_hide_set() || NOT_SELECTING.split(' ').any(|other| other == long);
        if is_skipped || is_inherited || !takes_value && !is_switch_with_value {
            return None;
        }
        Some(Flag {
            command: name.to_owned(),
            name: long.to_owned(),
            is_repeatable: is_switch_with_value || matches!(arg.get_action(), ArgAction::Append),
            is_number: NUMBERS.contains(&kind),
            definition: format!("{long} {:?} {:?}", arg.get_help(), name.split(' ').next()),
        })
    };
    flags.extend(command.get_arguments().filter_map(flag));
    for child in command.get_subcommands() {
        collect(&format!("{name} {}", child.get_name()), child, flags);
    }
}

/// Returns the flags of the client and the offline tools. `cli::ekd` tests those of the server.
fn selecting_flags() -> Vec<Flag> {
    let mut flags = Vec::new();
    for tool in etcdkit::testing::cmd::definitions().iter().filter(|tool| tool.get_name() != "ekd")
    {
        collect(tool.get_name(), tool, &mut flags);
    }
    // A repeatable `--data-dir` is another way to write an argument.
    flags.retain(|flag| flag.name != "data-dir" || !flag.is_repeatable);
    flags
}

fn complaints(outcome: &Outcome) -> HashSet<&str> {
    let is_complaint = |line: &&str| line.contains("Error: ") || line.contains("warning: ");
    let lines = outcome.stderr.lines();
    lines.filter(|line| is_complaint(line) || outcome.code != 0).collect()
}

impl Flag {
    fn with_values(&self, values: &[&str]) -> String {
        let flags = values.iter().map(|value| match *value {
            SEPARATE_EMPTY => format!(" --{} ''", self.name),
            _ => format!(" --{}={value}", self.name),
        });
        format!("{}{}", self.command, flags.collect::<String>())
    }

    /// Returns whether the parser rejects or reports `values`. The command does not run.
    fn is_caught_by_parser(&self, home: &Home, values: &[&str]) -> bool {
        !complaints(&home.run(&format!("{} --help", self.with_values(values)))).is_empty()
    }

    fn run(&self, home: &Home, values: &[&str]) -> Result<Outcome, String> {
        let found = ARGUMENTS.iter().find(|(command, _)| *command == self.command);
        let (_, arguments) = found.ok_or("add the command to ARGUMENTS")?;
        let is_own_selection = ["exact-key", "glob", "prefix"].contains(&&*self.name);
        let all = match &*self.name {
            _ if is_own_selection && !values.is_empty() && values != [SEPARATE_EMPTY] => "",
            "match" => "/ --prefix",
            _ => "--glob '*'",
        };
        let pattern = if self.name == "regexp" && !values.is_empty() { "" } else { "." };
        let arguments = arguments.replace("ALL", all).replace("PATTERN", pattern);
        Ok(home.run(&format!("{} {arguments}", self.with_values(values))))
    }

    fn check_empty_value(&self, home: &Home) -> Result<(), String> {
        if self.is_number || self.is_caught_by_parser(home, &[""]) {
            return Ok(());
        }
        let usual = self.run(home, &[])?;
        // After a switch, the value in `--prefix ''` is an argument.
        let spellings: &[_] = if self.name == "prefix" { &["", SEPARATE_EMPTY] } else { &[""] };
        for value in spellings {
            let empty = self.run(home, &[value])?;
            if complaints(&empty).is_subset(&complaints(&usual)) {
                return Err(format!("the empty value {value} is not reported: {}", empty.stderr));
            }
        }
        Ok(())
    }

    /// Returns whether the two values have different results in this command.
    fn check_both_values_count(&self, home: &Home) -> Result<bool, String> {
        let found = VALUES.iter().find(|(name, _)| *name == self.name);
        let (_, [a, b]) = found.ok_or("add the flag to VALUES")?;
        let result = |values: &[&str]| self.run(home, values).map(|it| (it.stdout, it.stderr));
        let (first, last) = (result(&[a])?, result(&[b])?);
        if first == last {
            return Ok(false);
        }
        let both = self.run(home, &[a, b])?;
        if complaints(&both).is_empty() && [first, last].contains(&(both.stdout, both.stderr)) {
            return Err("one of two values has no effect".to_owned());
        }
        Ok(true)
    }
}

/// Calls `check` for the flags, and fails with all of its errors. A sample has each flag's name.
fn check_each(flags: &[Flag], mut check: impl FnMut(&Flag, &Home) -> Result<(), String>) -> Home {
    let home = Home::with_server(&[]);
    home.ok(SETUP);
    let mut failures = Vec::new();
    for flag in sweep::choose(flags, |flag| [flag.name.clone()]) {
        if let Err(error) = check(flag, &home) {
            failures.push(format!("{} --{}: {error}", flag.command, flag.name));
        }
    }
    assert!(flags.len() > 100 && failures.is_empty(), "{}", failures.join("\n"));
    home
}

#[test]
fn empty_value_is_rejected_or_reported() {
    check_each(&selecting_flags(), Flag::check_empty_value);
}

#[test]
fn replaced_value_is_rejected_or_reported() {
    let mut flags = selecting_flags();
    let mut seen = HashSet::new();
    flags.retain(|flag| !flag.is_repeatable && seen.insert(flag.definition.clone()));
    check_each(&flags, |flag, home| {
        if flag.is_caught_by_parser(home, &["1", "2"]) {
            return Ok(());
        }
        Err("the first of two values is dropped in silence".to_owned())
    });
}

#[test]
fn both_values_of_a_repeatable_flag_count() {
    let mut flags = selecting_flags();
    // `watch` shares its flags with `get`, and ends here after its first key.
    flags.retain(|flag| flag.is_repeatable && flag.command != "ekctl watch");
    for flag in &flags {
        assert!(
            ARGUMENTS.iter().any(|it| it.0 == flag.command),
            "{} needs ARGUMENTS",
            flag.command
        );
    }
    let mut proven = HashSet::new();
    let home = check_each(&flags, |flag, home| {
        if flag.check_both_values_count(home)? {
            proven.insert(flag.name.clone());
        }
        Ok(())
    });
    // In the sampled command, a flag's two values can have the same result.
    for flag in &flags {
        if !proven.contains(&flag.name) && flag.check_both_values_count(&home).unwrap() {
            proven.insert(flag.name.clone());
        }
    }
    assert_eq!(proven, VALUES.iter().map(|(name, _)| (*name).to_owned()).collect());
}

#[test]
fn command_runs_after_the_warning() {
    let home = Home::with_server(&[]);
    home.ok("ekctl put /app/port 9090; ekctl snapshot save a.db");
    let repeated = "warning: --rev is repeated; only its last value applies\n";
    let empty_prefix = "warning: the prefix is empty, so every key has it\n";
    for (line, value, stderr) in [
        ("ekctl get /app/port --rev 3 --rev 2", "8080\n", repeated),
        ("ekutl get /app/port a.db --rev 3 --rev 2", "8080\n", repeated),
        ("ekctl get /app/port --rev 2 --rev 2 -w json -w simple", "8080\n", ""),
        ("ekctl get --prefix=", "9090\n", empty_prefix),
        ("ekctl get '' --prefix", "9090\n", ""),
        (
            "ekctl get /app/port --member m0 --member ''",
            "9090\n",
            "warning: --member has an empty value\n",
        ),
        (
            "ln -s \"$(command -v ekctl)\" etcdctl; ./etcdctl get /app/port --rev 3 --rev 2",
            "8080\n",
            "",
        ),
    ] {
        let got = home.run(&format!("{line} --print-value-only"));
        assert_eq!((&*got.stdout, &*got.stderr, got.code), (value, stderr, 0), "{line}");
    }
}

#[test]
fn widened_selection_is_reported() {
    let home = Home::with_server(&[]);
    home.ok("ekctl snapshot save a.db");
    for line in [
        "del --prefix '' --match tmp",
        "del --prefix '' --exclude /app/",
        "del --prefix=/a/ --prefix '' --dry-run",
        "del --prefix ''",
        "make-mirror --prefix /a/ --prefix '' --help",
    ] {
        home.run(&format!("ekctl {line}")).exits(0).warns("warning: the prefix is empty");
    }
    home.run("ekutl get /a --data-dir gone --data-dir a.db").warns("--data-dir is repeated");
}

/// An empty variable without quotes leaves these lines.
#[test]
fn flag_without_its_value_does_not_take_the_next_flag() {
    let home = Home::with_server(&[]);
    home.ok("ekctl put /app/a 1; ekctl snapshot save a.db");
    for line in [
        "ekctl del /app/ --prefix --exclude --dry-run",
        "ekctl del /app/a --endpoints $ETCDCTL_ENDPOINTS --endpoints --dry-run",
        "ekctl del /app/a --password --context=absent",
        "ekctl defrag --compact --metrics-urls --dry-run",
        "ekctl member remove default --metrics-urls --if-safe",
        "ekutl get /app/ a.db --prefix --exclude --keys-only",
    ] {
        let refusal = home.run(line).warns("is followed by --");
        assert_ne!(refusal.code, 0, "{line}");
    }
    // The key and the history are still there.
    assert_eq!(home.ok("ekctl get /app/a --rev 1; ekctl get /app/a --print-value-only"), "1\n");
    // A stored value can look like a flag, and so can any value after `=`.
    home.ok("ekctl put /app/a -- --debug && ekctl grep --regexp --debug");
    home.ok("ekctl put /app/a 2 --if-value --debug");
    assert_eq!(home.ok("ekctl get --exact-key=--limit --exact-key --other"), "");
}

#[test]
fn second_member_to_remove_is_not_called_missing() {
    Home::with_server(&[]).run("ekctl member remove m1 m2").exits(128).warns("only one member");
}
