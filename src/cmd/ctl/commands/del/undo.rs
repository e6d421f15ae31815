//! Prints the `revert` command that undoes the deletion of a range.
//!
//! `revert` selects a prefix, which can be wider than the range. `--undelete` limits it to the
//! transactions of the deletion, so it leaves the writes of other clients as they are.

use std::ffi::OsString;
use std::io::{self, IsTerminal};
use std::os::unix::ffi::OsStrExt;

use super::DelArgs;
use crate::cmd::ctl::session::{Context, Setup};
use crate::cmd::output::{write_hint, write_note};
use crate::cmd::printable;
use crate::ops::edit::Written;
use crate::text::shell::quote;

pub(super) struct Undo {
    /// The quoted flags that select the keys.
    selection: Vec<String>,
    connection: Vec<String>,
}

impl Undo {
    /// Returns `None` for a single key, and if the output does not go to a terminal.
    pub(super) fn prepare(args: &DelArgs, setup: &Setup, context: &Context) -> Option<Self> {
        if !context.out.is_terminal() || !io::stderr().is_terminal() {
            return None;
        }
        Some(Self {
            selection: selection(args)?,
            connection: setup.quoted_connection_flags(&context.inherited),
        })
    }

    /// Prints the undo after a failure, if anything may have been deleted.
    pub(super) fn print_partial(&self, written: &Written) {
        let Some(revision) = written.in_doubt_after else {
            if written.revisions.bounds().is_some() {
                self.print(written);
            }
            return;
        };
        // The revision of the failed request is unknown, and it may still be applied.
        let mut revisions = written.revisions.clone();
        revisions.push(revision + 1..=i64::MAX);
        self.print(&Written { revisions, ..Written::default() });
        write_note("that covers the failed request, and also what others delete before you run it");
    }

    pub(super) fn print(&self, written: &Written) {
        let revisions = [format!("--undelete={}", written.revisions)];
        let flags = [&self.selection[..], &revisions[..], &self.connection[..]].concat().join(" ");
        write_hint(format_args!(
            "to undo this before the next compaction, run:\n  ekctl revert {flags}"
        ));
        if written.includes_others {
            write_note("a reply was lost, so that also recreates what others deleted at that time");
        }
    }
}

/// Returns flags that select at least the deleted keys. What cannot be typed is widened.
fn selection(args: &DelArgs) -> Option<Vec<String>> {
    let flags = &args.keys;
    let mut prefixes = Vec::from_iter(flags.prefixes.iter().map(|prefix| prefix.as_bytes()));
    let mut keys = Vec::from_iter(&flags.exact_key);
    match &args.args[..] {
        [] => {}
        [prefix] if args.prefix => prefixes.push(prefix.as_bytes()),
        [_] if args.from_key => prefixes.push(b""),
        [key] if flags.is_set() => keys.push(key),
        [start, end] => prefixes.push(common_prefix(start.as_bytes(), end.as_bytes())),
        _ => return None,
    }
    let prefix_flag = |prefix: &[u8]| format!("--prefix={}", quote(typable_prefix(prefix)));
    let key_flag = |key: &OsString| {
        typable_flag("exact-key", key).unwrap_or_else(|| prefix_flag(key.as_bytes()))
    };
    let mut words = Vec::from_iter(prefixes.into_iter().map(prefix_flag));
    words.extend(keys.into_iter().map(key_flag));
    let globs: Option<Vec<_>> =
        flags.patterns.glob.iter().map(|glob| typable_flag("glob", glob)).collect();
    words.extend(globs.unwrap_or_default());
    if words.is_empty() && !flags.objects.is_set() {
        words.push(prefix_flag(b""));
    }
    words.extend(flags.patterns.exclude.iter().filter_map(|glob| typable_flag("exclude", glob)));
    words.extend(flags.objects.quoted_flags());
    Some(words)
}

fn typable_flag(name: &str, value: &OsString) -> Option<String> {
    let text = typable_prefix(value.as_bytes());
    (text.len() == value.len()).then(|| format!("--{name}={}", quote(text)))
}

fn common_prefix<'a>(start: &'a [u8], end: &[u8]) -> &'a [u8] {
    &start[..start.iter().zip(end).take_while(|(a, b)| a == b).count()]
}

/// Returns the part before the first byte that cannot be copied from a terminal.
fn typable_prefix(prefix: &[u8]) -> &str {
    let text = prefix.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    text.split(|character| !printable(character)).next().unwrap_or_default()
}
