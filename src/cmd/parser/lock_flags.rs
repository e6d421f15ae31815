//! Refuses a line of `lock` that has a flag among the words of its command.
//!
//! In etcdctl, a flag anywhere before `--` belongs to `lock`, so the command would run without it.
//! The other commands that run a program either require `--`, or pass on every word after the
//! program's name.

use std::ffi::OsString;
use std::ops::Range;

use super::pflag::{Flags, Parsed};
use crate::base::diagnostic::Diagnostic;
use crate::base::excerpt::Url;
use crate::base::text::and_list;
use crate::base::text::shell::quote;

pub(super) const HINT: &str = "put the flags of lock first, and -- before the command";

/// Fails with both readings of an ambiguous line. `words` must parse.
pub(super) fn check(
    words: &[OsString],
    flags: &Flags<'_>,
    parsed: &Parsed,
) -> Result<(), Diagnostic> {
    let Some((start, taken)) = find_taken(words, flags) else { return Ok(()) };
    if taken.is_empty() || parsed.args[0] == "ls" {
        return Ok(());
    }
    // Show only the flag's name, because its value can be a password.
    let flag_name = |flag: &Range<usize>| match &*words[flag.start].to_string_lossy() {
        long if long.starts_with("--") => long.split('=').next().unwrap_or_default().to_owned(),
        short => short.chars().take(2).collect(),
    };
    let names = and_list(&Vec::from_iter(taken.iter().map(flag_name)));
    let (own, command) = words.split_at(start);
    let moved = taken.into_iter().flat_map(|flag| &words[flag]).filter(|it| *it != "--");
    let all_own: Vec<_> = own.iter().chain(moved).cloned().collect();
    let spell = |own, command| format!("  ekctl lock {} -- {}", display(own), display(command));
    Err(Diagnostic::new(format!("{names} could be meant for lock or for its command"))
        .hint(format!("for the command, run:\n{}", spell(own, command)))
        .hint(format!("for lock, run:\n{}", spell(&all_own, &parsed.args[1..]))))
}

/// Returns the index of the command's first word, unless `--` precedes it, and the words of each
/// later flag or `--`.
fn find_taken(words: &[OsString], flags: &Flags<'_>) -> Option<(usize, Vec<Range<usize>>)> {
    let mut arguments = Vec::new();
    let mut taken = Vec::new();
    let mut at = 0;
    while at < words.len() {
        // A word fails to parse alone only if it is a flag whose value follows.
        let parse = |end| Some((end, flags.parse(words.get(at..end)?).ok()?));
        let (end, item) = parse(at + 1).or_else(|| parse(at + 2))?;
        if !item.args.is_empty() {
            arguments.push(at);
        } else if arguments.len() > 1 {
            taken.push(at..end);
        }
        at = if item.dash.is_some() { words.len() } else { end };
    }
    Some((*arguments.get(1)?, taken))
}

/// Quotes words for a shell, without their passwords and tokens.
fn display(words: &[OsString]) -> String {
    let mut shown = Vec::new();
    let mut previous = String::new();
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

/// Masks any secret in `value`, which follows the word `previous`.
fn hide(previous: &str, value: &str) -> String {
    match (previous, value.split_once(':')) {
        ("--password" | "--auth-jwt-token", _) => "***".to_owned(),
        // `user add` also takes NAME:PASSWORD.
        ("--user" | "add", Some((name, _))) => format!("{name}:***"),
        ("--endpoints", _) => Url::join(&Url::list(value), ","),
        _ => value.to_owned(),
    }
}
