//! `locate`: shows where the revisions of one etcd key are stored.

use std::ffi::{OsStr, OsString};
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use serde_json::json;

use super::errors::expect_no_problems;
use super::row::open_rows;
use super::{DumpError, Form, Job, failure, format};
use crate::base::go::flags::quoted;
use crate::base::text::count;
use crate::base::text::shell::quote_path;
use crate::cmd::output::{Color, fit, table};
use crate::inspect::db::{KeyRow, KeyRows};
use crate::inspect::logs::find_put_after;
use crate::inspect::{applied, with_database};

pub(super) fn run(job: &Job, args: &[OsString], out: &mut dyn Write) -> Result<(), DumpError> {
    let key = args.get(1).map(|key| key.as_bytes()).unwrap_or_default();
    if key.is_empty() {
        return Err(failure("the key is empty"));
    }
    let (found, index) = with_database(&job.path, &job.opening, |db| {
        open_rows(job, &db.tx(), b"key").map(|rows| (KeyRows::find(&rows, key), applied(db)))
    })?;
    if found.rows.is_empty() {
        expect_no_problems(&found.problems)?;
        return Err(explain_absence(job, key, &found, index));
    }
    match job.form {
        Form::Text => write_text(key, &found, out)?,
        Form::Json => write_json(&found, out)?,
    }
    expect_no_problems(&found.problems)
}

/// Says where a key without a row can be. The database has applied the entries up to `applied`.
fn explain_absence(job: &Job, key: &[u8], found: &KeyRows, applied: u64) -> DumpError {
    let absent = format!("{}: no row has the key {}", job.path.display(), quoted(key));
    if let Some(input) = &job.input
        && let Some(entry) = find_put_after(input.path(), key, applied)
    {
        let [key, name] = [OsStr::from_bytes(key), input.name().as_ref()].map(Path::new);
        let key = quote_path(key);
        let name = quote_path(name);
        return DumpError::WithHint {
            text: format!("{absent}; WAL entry {entry} puts it, and the database lacks that entry"),
            hint: format!("read it with `ekutl get {key} {name}`"),
        };
    }
    match found.compact_revision {
        Some(revision) => {
            failure(format!("{absent}; the history is compacted at revision {revision}"))
        }
        None => failure(absent),
    }
}

fn generations(found: &KeyRows) -> u64 {
    found.rows.last().map_or(0, |row| row.generation)
}

fn write_text(key: &[u8], found: &KeyRows, out: &mut dyn Write) -> io::Result<()> {
    let width = fit::terminal_width();
    let rows = count(found.rows.len() as u64, "row");
    let title = format!("{}: {rows} in {}", quoted(key), count(generations(found), "generation"));
    fit::hanging(out, "", &title, width)?;
    writeln!(out)?;
    let headings = ["generation", "revision", "version", "pages", "item", "offset"];
    let rows = Vec::from_iter(found.rows.iter().map(|row| cells(row, found.is_inline)));
    table::borderless(out, &headings, &rows)?;
    let Some(revision) = found.compact_revision else { return Ok(()) };
    let verb = if found.is_compacted() == Some(true) { "has" } else { "may have" };
    writeln!(out)?;
    let text = format!("Compaction up to revision {revision} {verb} removed earlier rows.");
    fit::hanging(out, "", &text, width)
}

fn cells(row: &KeyRow, is_inline: bool) -> Vec<String> {
    let path = Vec::from_iter(row.path.iter().map(ToString::to_string)).join(" > ");
    vec![
        row.generation.to_string(),
        format::revision(row.key),
        if row.key.tombstone {
            Color::Failure.paint("tombstone").to_string()
        } else {
            row.version.to_string()
        },
        if is_inline { format!("inline in {path}") } else { path },
        row.element.to_string(),
        row.offset.to_string(),
    ]
}

fn write_json(found: &KeyRows, out: &mut dyn Write) -> io::Result<()> {
    let summary = json!({
        "type": "summary", "rows": found.rows.len(), "generations": generations(found),
        "compact_revision": found.compact_revision, "earlier_rows_removed": found.is_compacted(),
        "inline": found.is_inline, "complete": found.problems.is_empty(),
    });
    writeln!(out, "{summary}")?;
    found.rows.iter().try_for_each(|row| {
        let line = json!({
            "type": "row", "generation": row.generation,
            "main": row.key.revision.main, "sub": row.key.revision.sub,
            "version": row.version, "tombstone": row.key.tombstone,
            "pages": Vec::from_iter(row.path.iter().map(|page| page.0)),
            "element": row.element, "offset": row.offset, "length_bytes": row.length,
        });
        writeln!(out, "{line}")
    })
}
