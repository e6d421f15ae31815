//! Prints the `revert` command that undoes the deletion of a range.
//!
//! `revert` selects a prefix, which can be wider than the range. `--rev` and `--keep-after` limit it
//! to the revisions of the deletion, so it leaves every earlier and later write as it is.

use std::io::{self, IsTerminal};
use std::os::unix::ffi::OsStrExt;

use super::DelArgs;
use crate::cmd::ctl::session::{Context, Setup};
use crate::cmd::output::{write_hint, write_stderr_line};
use crate::cmd::printable;
use crate::pb::etcdserverpb::DeleteRangeResponse;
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

    /// `before` is the revision before a deletion that can take several transactions.
    pub(super) fn print(&self, response: &DeleteRangeResponse, before: Option<i64>) {
        let Some(header) = response.header.as_ref().filter(|_| response.deleted > 0) else {
            return;
        };
        let after = header.revision;
        let before = before.unwrap_or(after - 1);
        let revisions = [format!("--rev={before} --keep-after={after}")];
        let flags = [&self.selection[..], &revisions[..], &self.connection[..]].concat().join(" ");
        write_hint(format_args!(
            "to undo this before the next compaction, run:\n  ekctl revert {flags}"
        ));
        write_stderr_line("note: that keeps later writes, and lists them as skipped");
        if after - before > 1 {
            write_stderr_line(
                "note: that also undoes what other clients wrote there during the deletion",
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
