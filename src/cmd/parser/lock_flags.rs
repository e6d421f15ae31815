//! Reports the flags that `lock` takes from the words of its command.
//!
//! As in etcdctl, a flag anywhere before `--` belongs to `lock`. The other commands that run a
//! program either require `--`, or pass on every word after the program's name.

use std::ffi::OsString;
use std::ops::Range;
use std::path::Path;

use super::pflag::{Flags, Parsed};
use crate::cmd::config::flag::Flag;
use crate::cmd::output::single_line;
use crate::diagnostic::Diagnostic;
use crate::excerpt::Url;
use crate::text::shell::quote;

/// The programs that would reach another cluster without their flag.
const CLIENTS: [&str; 3] = ["ekctl", "etcdctl", "kubectl"];

pub(super) const HINT: &str = "put the flags of lock first, and -- before the command";

/// A flag with its value, or `--`.
struct Taken {
    words: Range<usize>,
    selects_cluster: bool,
}

/// Returns the warnings for a line of `lock`, or the reason to refuse it. `words` must parse.
pub(super) fn check(
    words: &[OsString],
    flags: &Flags<'_>,
    parsed: &Parsed,
) -> Result<Vec<Diagnostic>, Diagnostic> {
    let [name, program, ..] = &parsed.args[..] else { return Ok(Vec::new()) };
    let Some((start, taken)) = find_taken(words, flags).filter(|_| name != "ls") else {
        return Ok(Vec::new());
    };
    let program = Path::new(program).file_name().unwrap_or_default().to_string_lossy();
    let program = single_line(&program);
    // The value can be a password.
    let flag_name = |flag: &Taken| match &*words[flag.words.start].to_string_lossy() {
        long if long.starts_with("--") => long.split('=').next().unwrap_or_default().to_owned(),
        short => short.chars().take(2).collect(),
    };
    let is_client = CLIENTS.contains(&&*program);
    let Some(cluster) = taken.iter().find(|flag| is_client && flag.selects_cluster) else {
        let warning = |flag| {
            let text = format!("lock takes {}, so {program} does not get it", flag_name(flag));
            Diagnostic::warning(text).hint(HINT)
        };
        return Ok(taken.iter().map(warning).collect());
    };
    let (own, command) = words.split_at(start);
    let moved = taken.iter().flat_map(|flag| &words[flag.words.clone()]).filter(|it| *it != "--");
    let all_own: Vec<_> = own.iter().chain(moved).cloned().collect();
    let spell = |own, command| format!("  ekctl lock {} -- {}", display(own), display(command));
    let flag = flag_name(cluster);
    Err(Diagnostic::new(format!("{flag} could select the cluster of the lock or of its command"))
        .hint(format!("to pass it to the command, run:\n{}", spell(own, command)))
        .hint(format!("to use it only for the lock, run:\n{}", spell(&all_own, &parsed.args[1..])))
        .hint("to use one cluster for both, pass the flag on each side of --"))
}

/// Returns the index of the command's first word and the flags after it, unless `--` precedes it.
fn find_taken(words: &[OsString], flags: &Flags<'_>) -> Option<(usize, Vec<Taken>)> {
    let (mut arguments, mut taken, mut at) = (Vec::new(), Vec::new(), 0);
    while at < words.len() {
        // A word fails to parse alone only if it is a flag whose value follows.
        let parse = |end| Some((end, flags.parse(words.get(at..end)?).ok()?));
        let (end, item) = parse(at + 1).or_else(|| parse(at + 2))?;
        if !item.args.is_empty() {
            arguments.push(at);
        } else if arguments.len() > 1 {
            let selects_cluster = item.given.iter().any(|it| selects_cluster(&it.name));
            taken.push(Taken { words: at..end, selects_cluster });
        }
        at = if item.dash.is_some() { words.len() } else { end };
    }
    Some((*arguments.get(1)?, taken))
}

fn selects_cluster(flag: &str) -> bool {
    Flag::named(flag).is_some_and(|flag| {
        Flag::SELECTORS.contains(&flag) || matches!(flag, Flag::Context | Flag::DiscoverySrvName)
    })
}

/// Quotes words for a shell, without their passwords and tokens.
fn display(words: &[OsString]) -> String {
    let hide = |previous: &str, value: &str| match (previous, value.split_once(':')) {
        ("--password" | "--auth-jwt-token", _) => "***".to_owned(),
        // `user add` also takes NAME:PASSWORD.
        ("--user" | "add", Some((name, _))) => format!("{name}:***"),
        ("--endpoints", _) => Url::join(&Url::list(value), ","),
        _ => value.to_owned(),
    };
    let (mut shown, mut previous) = (Vec::new(), String::new());
    for word in words {
        let text = hide(&previous, &word.to_string_lossy());
        shown.push(match text.split_once('=') {
            Some((flag, value)) => quote(&format!("{flag}={}", hide(flag, value))),
            None => quote(&text),
        });
        previous = text;
    }
    shown.join(" ")
}
