//! Splits the arguments of `watch` into keys and a command, as etcdctl does.
//!
//! etcdctl splits at the last argument that equals the command's first word, so
//! `watch w -- echo echo` watches the range from `w` to `echo`.

use std::ffi::{OsStr, OsString};

/// The keys to watch and the command to run.
pub(crate) type SplitWatchArgs = (Vec<OsString>, Vec<OsString>);

const TOO_FEW: &str = "bad number of arguments";
const CONFLICT: &str = "bad number of arguments (found conflicting environment key)";
const NO_COMMAND: &str = "bad number of arguments (found separator --, but no commands)";

/// The key and range end from `ETCDCTL_WATCH_KEY` and `ETCDCTL_WATCH_RANGE_END`.
#[derive(Debug, Clone, Default)]
pub(crate) struct Named {
    pub(crate) key: Option<OsString>,
    pub(crate) range_end: Option<OsString>,
}

impl Named {
    /// Prepends the key and range end to `args`.
    pub(crate) fn before(&self, args: &[OsString]) -> Vec<OsString> {
        let Some(key) = &self.key else { return args.to_vec() };
        let mut all = vec![key.clone()];
        all.extend(self.range_end.clone());
        all.extend(args.iter().cloned());
        all
    }
}

/// Splits a command line. `argv` is the whole line with the program name, and `args` has only the
/// positional arguments.
pub(crate) fn of_command(
    argv: &[OsString],
    args: &[OsString],
    named: &Named,
) -> Result<SplitWatchArgs, &'static str> {
    let raw = match argv.iter().position(|word| word == "watch") {
        Some(at) => &argv[at + 1..],
        None => argv,
    };
    let separator = raw.iter().position(|word| word == "--");
    match separator {
        Some(at) if at + 1 == raw.len() => return Err(NO_COMMAND),
        None if raw.is_empty() && named.key.is_none() => return Err(TOO_FEW),
        Some(at) if named.key.is_some() => {
            // Match the command's arguments from the end. Any other argument is a key, which
            // conflicts with the key from the environment.
            let mut end = raw.len();
            for arg in args.iter().rev() {
                if end > 0 && *arg == raw[end - 1] {
                    end -= 1;
                } else if end == at + 1 {
                    return Err(CONFLICT);
                }
            }
        }
        None if !args.is_empty() && named.key.is_some() => return Err(CONFLICT),
        _ => {}
    }
    let all = named.before(args);
    match separator {
        None => Ok((all, Vec::new())),
        Some(at) => cut(all, &raw[at + 1..]),
    }
}

/// Splits a line of `watch -i`. `words` is everything after `watch`, and `args` has only the
/// positional arguments.
pub(crate) fn of_line(
    words: &[OsString],
    args: &[OsString],
    named: &Named,
) -> Result<SplitWatchArgs, &'static str> {
    let separator = words.iter().position(|word| word == "--");
    if separator.is_none() && named.key.is_none() && args.is_empty() {
        return Err(TOO_FEW);
    }
    if separator.is_none() && named.key.is_some() && !args.is_empty() {
        return Err(CONFLICT);
    }
    let all = named.before(args);
    match separator {
        None => Ok((all, Vec::new())),
        Some(at) => cut(all, &words[at + 1..]),
    }
}

/// Rejects a line that ends in `--`. etcdctl checks this before it parses the flags.
pub(crate) fn ends_in_separator(words: &[OsString]) -> Result<(), &'static str> {
    match words.iter().position(|word| word == "--") {
        Some(at) if at + 1 == words.len() => Err(NO_COMMAND),
        _ => Ok(()),
    }
}

fn cut(mut all: Vec<OsString>, command: &[OsString]) -> Result<SplitWatchArgs, &'static str> {
    let first: &OsStr = &command[0];
    let end = all.iter().rposition(|arg| arg == first).ok_or(TOO_FEW)?;
    all.truncate(end);
    Ok((all, command.to_vec()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(text: &str) -> Vec<OsString> {
        text.split_whitespace().map(OsString::from).collect()
    }

    fn split(
        argv: &str,
        args: &str,
        key: &str,
        end: &str,
    ) -> Result<(String, String), &'static str> {
        let some = |text: &str| (!text.is_empty()).then(|| OsString::from(text));
        let named = Named { key: some(key), range_end: some(end) };
        let (keys, command) = of_command(&words(argv), &words(args), &named)?;
        let join = |words: Vec<OsString>| words.join(OsStr::new(" ")).into_string().unwrap();
        Ok((join(keys), join(command)))
    }

    #[test]
    fn keys_are_split_from_the_command() {
        for (argv, args, key, end, keys, command) in [
            ("etcdctl watch foo", "foo", "", "", "foo", ""),
            ("etcdctl watch foo bar", "foo bar", "", "", "foo bar", ""),
            ("etcdctl watch foo --rev 1 -- echo hi", "foo echo hi", "", "", "foo", "echo hi"),
            ("etcdctl watch w -- echo echo", "w echo echo", "", "", "w echo", "echo echo"),
            ("etcdctl watch -- echo hi", "echo hi", "k", "", "k", "echo hi"),
            ("etcdctl watch", "", "k", "z", "k z", ""),
            ("etcdctl wat foo -- echo hi", "foo echo hi", "", "", "foo", "echo hi"),
        ] {
            let expected = Ok((keys.to_owned(), command.to_owned()));
            assert_eq!(split(argv, args, key, end), expected, "{argv}");
        }
    }

    #[test]
    fn invalid_arguments_are_rejected() {
        for (argv, args, key, error) in [
            ("etcdctl watch", "", "", TOO_FEW),
            ("etcdctl watch k --", "k", "", NO_COMMAND),
            ("etcdctl watch foo", "foo", "k", CONFLICT),
            ("etcdctl watch foo -- echo 1", "foo echo 1", "k", CONFLICT),
        ] {
            assert_eq!(split(argv, args, key, ""), Err(error), "{argv}");
        }
    }
}
