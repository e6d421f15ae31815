//! Prints the `revert` command that undoes the deletion of a range.
//!
//! `revert` selects a prefix, which can be wider than the range. `--undelete` limits it to the
//! transactions of the deletion, so it leaves the writes of other clients as they are.

use std::io::{self, IsTerminal};
use std::os::unix::ffi::OsStrExt;

use super::DelArgs;
use crate::cmd::ctl::session::{Context, Setup};
use crate::cmd::output::{write_hint, write_stderr_line};
use crate::cmd::printable;
use crate::ops::edit::Written;
use crate::shell::quote;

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
        let prefix = match &args.args[..] {
            [] => None,
            [prefix] if args.prefix => Some(prefix.as_bytes()),
            [_] if args.from_key => Some(&[][..]),
            [start, end] => Some(common_prefix(start.as_bytes(), end.as_bytes())),
            _ => return None,
        };
        let prefix = prefix.map(|prefix| format!("--prefix={}", quote(typable_prefix(prefix))));
        Some(Self {
            selection: prefix.into_iter().chain(args.objects.quoted_flags()).collect(),
            connection: setup.quoted_connection_flags(&context.inherited),
        })
    }

    pub(super) fn print(&self, written: &Written) {
        let revisions = [format!("--undelete={}", written.revisions)];
        let flags = [&self.selection[..], &revisions[..], &self.connection[..]].concat().join(" ");
        write_hint(format_args!(
            "to undo this before the next compaction, run:\n  ekctl revert {flags}"
        ));
        if written.includes_others {
            write_stderr_line(
                "note: a reply was lost, so that also recreates what others deleted at that time",
            );
        }
    }
}

fn common_prefix<'a>(start: &'a [u8], end: &[u8]) -> &'a [u8] {
    &start[..start.iter().zip(end).take_while(|(a, b)| a == b).count()]
}

/// Returns the part before the first byte that cannot be copied from a terminal.
fn typable_prefix(prefix: &[u8]) -> &str {
    let text = prefix.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    text.split(|character| !printable(character)).next().unwrap_or_default()
}
