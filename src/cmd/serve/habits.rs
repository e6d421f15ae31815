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
//! Any other word stays as it is, so the parser rejects it.

use std::ffi::OsString;

/// Returns the arguments in `ekd`'s own words.
pub(super) fn respell(args: &[OsString]) -> Vec<OsString> {
    let Some(words) = args.iter().map(|arg| arg.to_str()).collect::<Option<Vec<_>>>() else {
        return args.to_vec();
    };
    let Some((command, rest)) = words.split_first() else { return Vec::new() };
    let respelled = match (*command, rest) {
        ("version", _) => vec!["--version"],
        ("help", ["help" | "version"]) => vec!["--help"],
        ("help", _) => [rest, &["--help"]].concat(),
        ("run", [flag, ..]) if flag.starts_with('-') && is_detached(rest) => flags("start", rest),
        ("stop", _) if rest.contains(&"--no-backup") => {
            let others = rest.iter().copied().filter(|word| *word != "--no-backup");
            flags("rm", &Vec::from_iter(others.chain(["--yes"])))
        }
        ("start" | "restart" | "stop" | "rm" | "logs" | "env" | "list" | "ls" | "ps", _) => {
            flags(command, rest)
        }
        ("status" | "inspect", _) => status(flags(command, rest)),
        _ => words,
    };
    respelled.into_iter().map(OsString::from).collect()
}

/// Returns whether the flags of `run` ask for a background server, and name no command.
fn is_detached(flags: &[&str]) -> bool {
    (flags.contains(&"-d") || flags.contains(&"--detach")) && !flags.contains(&"--")
}

/// Returns `command` and its respelled flags.
fn flags<'a>(command: &'a str, mut rest: &[&'a str]) -> Vec<&'a str> {
    let starts = matches!(command, "start" | "restart");
    let stops = matches!(command, "stop" | "restart");
    let mut line = vec![command];
    loop {
        let (own, used): (&[&str], usize) = match *rest {
            [] => return line,
            ["-D", ..] => (&["--data-dir"], 1),
            ["-p", ports, ..] if starts => {
                (&["--port", ports.strip_suffix(":2379").unwrap_or(ports)], 2)
            }
            ["-l", ..] if starts => (&["--log-outputs"], 1),
            ["--rm", ..] if starts => (&["--ephemeral"], 1),
            ["-d", ..] if starts => (&[], 1),
            ["-w" | "--wait", ..] if starts || stops => (&[], 1),
            ["-m", "fast" | "smart", ..] if stops => (&[], 2),
            ["-o" | "--output" | "--format", ..] if !starts && !stops => (&["-w"], 1),
            [word, ..] => (&[word], 1),
        };
        line.extend(own);
        rest = &rest[used..];
    }
}

/// Chooses between `status` and `env` by the format.
fn status(mut line: Vec<&str>) -> Vec<&str> {
    if let Some(at) = line.windows(2).position(|pair| pair == ["-w", "env"]) {
        (line[0], line[at + 1]) = ("env", "plain");
    }
    line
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
        ] {
            assert_eq!(respelled(typed), expected);
        }
        for line in ["run ls -d", "run --detach -- ls", "stop -m immediate", "env -w sh", "-D x"] {
            assert_eq!(respelled(line), line);
        }
    }

    fn respelled(line: &str) -> OsString {
        respell(&Vec::from_iter(line.split(' ').map(OsString::from))).join(" ".as_ref())
    }
}
