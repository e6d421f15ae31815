//! Prints the result of a bulk change.

use std::io::{self, Write};

use serde::ser::{Error as _, SerializeSeq};
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use super::describe::{action_labels, describe, risk_labels, totals};
use crate::cmd::analysis::{KubernetesPrinter, SummaryFormat};
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::output::diff::color_of;
use crate::cmd::{Error, Exit};
use crate::keys::analysis::json::member;
use crate::ops::edit::{EditAction, EditError, EditPlan, EditSummary, KeyEdit};
use crate::pb::errors;

#[derive(Serialize)]
pub(crate) struct BulkReport<'a> {
    dry_run: bool,
    #[serde(flatten)]
    summary: &'a EditSummary,
    /// The revision at which the keys were read.
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    changes: Option<Changes<'a>>,
    #[serde(skip)]
    title: &'a str,
}

impl<'a> BulkReport<'a> {
    /// With a `printer`, the report also shows the values.
    pub(super) fn dry_run(
        plan: &'a EditPlan,
        revision: Option<i64>,
        printer: Option<&'a KubernetesPrinter>,
    ) -> Self {
        let totals = Self::finished("Dry run", &plan.summary, revision);
        Self { dry_run: true, changes: Some(Changes { plan, printer }), ..totals }
    }

    pub(crate) fn finished(
        title: &'a str,
        summary: &'a EditSummary,
        revision: Option<i64>,
    ) -> Self {
        Self { dry_run: false, summary, revision, changes: None, title }
    }

    pub(crate) fn write(&self, format: SummaryFormat, out: &mut dyn Write) -> io::Result<()> {
        format.write(self, out, Self::write_text)?;
        out.flush()
    }

    /// Lists the changes of a dry run as text.
    pub(crate) fn write_changes(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(Changes { plan, printer }) = self.changes else { return Ok(()) };
        for change in plan.changes()? {
            let change = change?;
            let (marker, ..) = action_labels(change.action());
            writeln!(out, "{}", color_of(marker).paint(describe(&change)))?;
            if let Some(printer) = printer
                && shows_values(&change)
            {
                printer.write_diff([&change.key[..]; 2], [&change.previous, &change.value], out)?;
                writeln!(out)?;
            }
        }
        out.flush()
    }

    fn write_text(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_changes(out)?;
        let revision = self.revision.map(|revision| format!(" (read at revision {revision})"));
        writeln!(out, "{}: {}{}", self.title, totals(self.summary), revision.unwrap_or_default())
    }
}

/// Streams the changes, which can number in the millions.
#[derive(Clone, Copy)]
struct Changes<'a> {
    plan: &'a EditPlan,
    /// Set if the values are shown.
    printer: Option<&'a KubernetesPrinter>,
}

impl Changes<'_> {
    fn to_json(self, change: &KeyEdit) -> Value {
        let (field, key) = member("key", &change.key);
        let mut item = json!({"change": action_labels(change.action()).1, field: key});
        if let Some((field, key)) = change.source.as_ref().map(|it| member("source", &it.key)) {
            item[field] = key;
        }
        if !change.risks.is_empty() {
            item["risks"] = change.risks().map(|risk| risk_labels(risk).0).collect();
        }
        let Some(printer) = self.printer else { return item };
        if !shows_values(change) {
            return item;
        }
        let sides = [
            ("before", &change.previous, change.revision != 0),
            ("after", &change.value, change.action() != EditAction::Delete),
        ];
        for (name, value, exists) in sides {
            item[name] = if !exists {
                Value::Null
            } else if let Some(object) = printer.object(&change.key, value, 0) {
                json!({"object": object})
            } else {
                Value::from_iter([member("value", value)])
            };
        }
        item
    }
}

/// A key that exists is included, because its difference decides whether to pass `--overwrite`.
fn shows_values(change: &KeyEdit) -> bool {
    matches!(
        change.action(),
        EditAction::Create | EditAction::Overwrite | EditAction::Delete | EditAction::Exists
    )
}

impl Serialize for Changes<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(usize::try_from(self.plan.len()).ok())?;
        for change in self.plan.changes().map_err(S::Error::custom)? {
            list.serialize_element(&self.to_json(&change.map_err(S::Error::custom)?))?;
        }
        list.end()
    }
}

/// Adds the permission that a command needs to a denied request, which names no key.
pub(crate) fn name_permission(failure: Error, needed: &str) -> Error {
    if !failure.is(errors::PERMISSION_DENIED) {
        return failure;
    }
    failure
        .without_hints()
        .hint(format_args!("{needed}; `ekctl role get ROLE` lists the ranges that a role grants"))
        .hint("a key with a lease also needs write permission for the other keys of that lease")
}

pub(crate) fn explain(error: EditError, session: &CtlSession) -> Error {
    let (exit, hint) = match error {
        EditError::Rpc(error) => return session.explain_request(error),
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
    Error::with(exit, error.to_string()).hint(hint)
}
