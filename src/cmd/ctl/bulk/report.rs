//! Prints the result of a bulk change.

use std::io::{self, Write};

use serde::ser::{Error as _, SerializeSeq};
use serde::{Serialize, Serializer};
use serde_json::json;

use crate::analysis::json::member;
use crate::client::edit::{Action, Change, EditError, Plan, Summary};
use crate::cmd::Exit;
use crate::cmd::analysis::{SummaryFormat, escape};
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::Session;

#[derive(Serialize)]
pub(crate) struct Report<'a> {
    dry_run: bool,
    #[serde(flatten)]
    summary: &'a Summary,
    /// The revision at which the keys were read.
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    changes: Option<Changes<'a>>,
    #[serde(skip)]
    title: &'a str,
}

impl<'a> Report<'a> {
    pub(crate) fn dry_run(plan: &'a Plan, revision: Option<i64>) -> Self {
        let totals = Self::finished("Dry run", &plan.summary, revision);
        Self { dry_run: true, changes: Some(Changes(plan)), ..totals }
    }

    pub(crate) fn finished(title: &'a str, summary: &'a Summary, revision: Option<i64>) -> Self {
        Self { dry_run: false, summary, revision, changes: None, title }
    }

    pub(crate) fn write(&self, format: SummaryFormat, out: &mut dyn Write) -> io::Result<()> {
        format.write(self, out, Self::write_text)?;
        out.flush()
    }

    fn write_text(&self, out: &mut dyn Write) -> io::Result<()> {
        if let Some(Changes(plan)) = self.changes {
            list_changes(plan, out)?;
        }
        let revision = self.revision.map(|revision| format!(" (read at revision {revision})"));
        writeln!(out, "{}: {}{}", self.title, totals(self.summary), revision.unwrap_or_default())
    }
}

pub(crate) fn list_changes(plan: &Plan, out: &mut dyn Write) -> io::Result<()> {
    plan.changes()?.try_for_each(|change| writeln!(out, "{}", describe(&change?)))?;
    out.flush()
}

pub(super) fn totals(summary: &Summary) -> String {
    let Summary { created, overwritten, unchanged, deleted, .. } = summary;
    let deleted = if *deleted > 0 { format!("{deleted} deleted, ") } else { String::new() };
    let skipped = summary.skipped();
    format!(
        "{created} new, {overwritten} overwritten, {deleted}{unchanged} unchanged, {skipped} skipped"
    )
}

/// Returns the marker, the JSON name and the explanation of an action. `diff` uses the same markers.
fn labels(action: Action) -> (char, &'static str, &'static str) {
    match action {
        Action::Create => ('+', "added", ""),
        Action::Overwrite => ('~', "changed", ""),
        Action::Delete => ('-', "removed", ""),
        Action::Keep => ('=', "unchanged", ""),
        Action::Exists => ('!', "exists", " (exists with another value or lease)"),
        Action::Modified => ('!', "modified", " (changed by another client)"),
        Action::Expired => ('!', "expired", " (its lease has ended)"),
        Action::TooLarge => ('!', "too_large", " (exceeds the request size limit)"),
    }
}

pub(super) fn describe(change: &Change) -> String {
    let (marker, _, reason) = labels(change.action());
    let source = change.source.as_ref().map(|source| format!("{} -> ", escape(&source.key)));
    format!("{marker} {}{}{reason}", source.unwrap_or_default(), escape(&change.key))
}

/// Streams the changes, which can number in the millions.
struct Changes<'a>(&'a Plan);

impl Serialize for Changes<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(usize::try_from(self.0.len()).ok())?;
        for change in self.0.changes().map_err(S::Error::custom)? {
            let change = change.map_err(S::Error::custom)?;
            let (field, key) = member("key", &change.key);
            let mut item = json!({"change": labels(change.action()).1, field: key});
            if let Some((field, key)) = change.source.map(|source| member("source", &source.key)) {
                item[field] = key;
            }
            list.serialize_element(&item)?;
        }
        list.end()
    }
}

pub(crate) fn explain(error: EditError, session: &Session) -> Failure {
    let (exit, hint) = match error {
        EditError::Rpc(error) => {
            let call = session.call::<std::convert::Infallible>("KV/Txn", async { Err(error) });
            let Err(failure) = session.block_on(call);
            return failure;
        }
        EditError::Source(error) => return session.explain(error),
        EditError::Input(_) => (Exit::Error, "do not change the file while it is imported"),
        EditError::Spool(_) => (Exit::Error, "set TMPDIR to a directory with enough free space"),
        EditError::Contended { .. } => {
            (Exit::Error, "stop that client, or remove the key from the file")
        }
        EditError::TooLarge { .. } => (
            Exit::Error,
            "raise --max-request-bytes on the server and on ekctl; a value just under the limit \
             needs --overwrite",
        ),
        EditError::Overlap { .. } => (
            Exit::BadArgs,
            "end both prefixes with their separator, or use a third prefix in between",
        ),
        EditError::EmptyName { .. } => (Exit::BadArgs, "give a destination that is not empty"),
        EditError::BoundToKey { .. } => (
            Exit::Error,
            "create the object under its new name with kubectl, or pass --force to use the stored \
             bytes as they are",
        ),
    };
    Failure::with(exit, format!("{error}\nhint: {hint}"))
}
