//! Respells the words of `docker`, `pg_ctl` and `supabase` that mean the same as words of `ekd`.
//!
//! | Typed | Meaning |
//! |---|---|
//! | `version`, `help COMMAND` | `--version`, `COMMAND --help` |
//! | `run -d` | `start` |
//! | `status -o env` | `env -w plain` |
//! | `stop --no-backup` | `rm --yes` |
//! | `-D DIR` | `--data-dir DIR` |
//! | `-o`, `--output`, `--format` | `-w` |
//! | `-p PORT[:2379]`, `-l FILE`, `--rm` | `--port PORT`, `--log-outputs FILE`, `--ephemeral` |
//! | `-d`, `-w`, `--wait`, `-m fast` | Nothing, because `start` and `stop` always work that way |
//!
//! Any other word stays as it is, so the parser rejects it. The value of a flag and the words after
//! `--` are never respelled.

use std::ffi::OsString;

use clap::ValueEnum as _;

use super::background::help::control_command;
use crate::cmd::output::Format;
use crate::deployment::server_config;

/// Returns the arguments in `ekd`'s own words.
pub(super) fn respell(args: &[OsString]) -> Vec<OsString> {
    let Some(words) = args.iter().map(|arg| arg.to_str()).collect::<Option<Vec<_>>>() else {
        return args.to_vec();
    };
    let Some((command, rest)) = words.split_first() else { return Vec::new() };
    let respelled = match (*command, rest) {
        ("version", _) => vec!["--version"],
        ("help", ["help" | "version"]) => vec!["--help"],
        ("help", _) => {
            let names = rest.iter().take_while(|word| !word.starts_with('-')).count();
            [&rest[..names], &["--help"], &rest[names..]].concat()
        }
        ("run", [flag, ..]) if flag.starts_with('-') && is_detached(rest) => flags("start", rest),
        ("start" | "restart" | "stop" | "rm" | "logs" | "env", _)
        | ("list" | "ls" | "ps" | "status" | "inspect", _) => flags(command, rest),
        _ => words,
    };
    respelled.into_iter().map(OsString::from).collect()
}

/// Returns whether the flags of `run` ask for a background server, and name no command.
fn is_detached(flags: &[&str]) -> bool {
    let groups = groups("start", flags);
    groups.iter().any(|group| matches!(group, ["-d" | "--detach"]))
        && !groups.iter().any(|group| group[0] == "--")
}

/// Returns `command` and its respelled flags.
fn flags<'a>(command: &'a str, rest: &[&'a str]) -> Vec<&'a str> {
    let starts = matches!(command, "start" | "restart");
    let stops = matches!(command, "stop" | "restart");
    let shows_status = matches!(command, "status" | "inspect");
    let mut line = vec![command];
    for group in groups(command, rest) {
        let own: &[&str] = match *group {
            ["--no-backup"] if command == "stop" => {
                line[0] = "rm";
                &["--yes"]
            }
            ["-w" | "-o" | "--output" | "--format", "env"] if shows_status => {
                line[0] = "env";
                &["-w", "plain"]
            }
            ["-o" | "--output" | "--format", format] if !starts && !stops => &["-w", format],
            ["-D", directory] => &["--data-dir", directory],
            ["-p", ports] if starts => &["--port", ports.strip_suffix(":2379").unwrap_or(ports)],
            ["-l", file] if starts => &["--log-outputs", file],
            ["--rm"] if starts => &["--ephemeral"],
            ["-d"] if starts => &[],
            ["-w" | "--wait"] if starts || stops => &[],
            ["-m", "fast" | "smart"] if stops => &[],
            _ => group,
        };
        line.extend(own);
    }
    line
}

/// Splits the words into groups: a flag with its value, `--` with all that follows, or one word.
fn groups<'w, 'a>(command: &str, mut words: &'w [&'a str]) -> Vec<&'w [&'a str]> {
    let mut groups = Vec::new();
    loop {
        let length = match *words {
            [] => return groups,
            ["--", ..] => words.len(),
            // `stop -w json` asks for a format that `stop` lacks. It does not name an instance.
            ["-w", format, ..] if Format::from_str(format, false).is_ok() => 2,
            [flag, _, ..] if takes_value(command, flag) => 2,
            _ => 1,
        };
        let group;
        (group, words) = words.split_at(length);
        groups.push(group);
    }
}

fn takes_value(command: &str, word: &str) -> bool {
    if matches!(word, "-D" | "-p" | "-l" | "-m" | "-o" | "--output" | "--format") {
        return true;
    }
    let Some(name) = word.strip_prefix("--").or(word.strip_prefix('-')) else { return false };
    if matches!(command, "start" | "restart") {
        return server_config::takes_value(name);
    }
    let is_named = |arg: &&clap::Arg| {
        arg.get_long() == Some(name)
            || arg.get_short().is_some_and(|short| name.chars().eq([short]))
            || arg.get_all_aliases().is_some_and(|aliases| aliases.contains(&name))
    };
    control_command(command).is_some_and(|command| {
        command.get_arguments().find(is_named).is_some_and(|arg| arg.get_action().takes_values())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_equivalent_words_change() {
        for (typed, expected) in [
            ("run -d --rm --name app -p 23790:2379", "start --ephemeral --name app --port 23790"),
            ("start -D data -l log -w", "start --data-dir data --log-outputs log"),
            ("stop -D data -m fast -w", "stop --data-dir data"),
            ("stop ci --no-backup", "rm ci --yes"),
            ("status ci -o env", "env ci -w plain"),
            ("ps --format json", "ps -w json"),
            ("stop -w ci", "stop ci"),
            ("stop --name=ci --no-backup", "rm --name=ci --yes"),
            ("start --ephemeral -d --name -d -D -w", "start --ephemeral --name -d --data-dir -w"),
            ("help start --name", "start --help --name"),
        ] {
            assert_eq!(respelled(typed), expected);
        }
        for line in ["run ls -d", "run --detach -- ls", "stop -m immediate", "env -w sh", "-D x"] {
            assert_eq!(respelled(line), line);
        }
    }

    #[test]
    fn values_and_operands_stay() {
        for line in [
            "stop --name --no-backup ci",
            "stop --pid-file --no-backup",
            "stop -- --no-backup",
            "stop --data-dir -w ci",
            "stop -w json",
            "restart -w json",
            "start -name --rm",
            "start --initial-cluster-token -d",
            "run --name -d",
            "rm -- -D x",
            "logs -n -D x",
            "logs --tail -D x",
            "status --name -w env",
        ] {
            assert_eq!(respelled(line), line);
        }
    }

    fn respelled(line: &str) -> OsString {
        respell(&Vec::from_iter(line.split(' ').map(OsString::from))).join(" ".as_ref())
    }
}
