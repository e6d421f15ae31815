//! The commands that read rows: `iterate-bucket`, `scan-keys` and `hash`.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;
use std::sync::Mutex;

use super::cli::{IterateArgs, ScanArgs};
use super::{DumpError, Form, Job, failure, kubernetes, record};
use crate::base::go;
use crate::base::go::flags::quoted;
use crate::cmd::number::{decimal, hex};
use crate::cmd::output::{json, stderr};
use crate::inspect::db::{
    Direction, KeyValue, PageError, Pgid, Reached, Reader, Record, Row, RowKey, RowPlace, Rows,
    ScanPlace, Scanned, Tx, database_hash, decode, reachable, render, scan_keys,
};
use crate::inspect::{OpenError, with_database, with_steady_database};

/// The maximum number of undecodable rows that are reported individually.
const MAX_REPORTED_ROWS: usize = 20;

/// The number of undecodable rows, and the errors of the first few. Such rows are printed raw.
#[derive(Default)]
pub(super) struct Undecoded(Mutex<(u64, Vec<String>)>);

impl Undecoded {
    fn add(&self, place: RowPlace, error: &str) {
        let mut errors = self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        errors.0 += 1;
        if errors.1.len() < MAX_REPORTED_ROWS {
            let RowPlace { page, element, byte, inline } = place;
            let byte = byte.map_or_else(String::new, |byte| format!("byte {byte}: "));
            let inline = if inline { ", inline" } else { "" };
            errors.1.push(format!("{byte}page {page}{inline}, element {element}: {error}"));
        }
    }

    /// Decodes a row of `bucket`, or records its error.
    pub(super) fn decode<'r>(
        &self,
        bucket: &[u8],
        row: &Row<'r>,
        place: impl FnOnce() -> RowPlace,
    ) -> Option<Record<'r>> {
        let record = decode(bucket, row.key, row.value);
        record.inspect_err(|error| self.add(place(), &error.to_string())).ok()
    }

    /// Returns the error summary, or `None` if every row decoded.
    pub(super) fn end(self) -> Option<String> {
        let (count, errors) =
            self.0.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner);
        if count == 0 {
            return None;
        }
        let more = count.saturating_sub(errors.len() as u64);
        let more = if more > 0 { format!("\nand {more} more") } else { String::new() };
        let rows = if count == 1 { "row is" } else { "rows are" };
        Some(format!(
            "{count} {rows} invalid for this bucket and shown raw:\n{}{more}",
            errors.join("\n")
        ))
    }
}

/// Opens a top-level bucket that must exist.
pub(super) fn open_rows<'i>(job: &Job, tx: &Tx<'i>, name: &[u8]) -> Result<Rows<'i>, DumpError> {
    Rows::of(tx, name)?.ok_or_else(|| {
        let compat = format!("got nil bucket for {}", String::from_utf8_lossy(name));
        job.fail_of_file(compat, || format!("the database has no bucket {}", quoted(name)))
    })
}

/// Lists the rows of a bucket, last key first.
pub(super) fn iterate(job: &Job, args: &IterateArgs, out: &mut dyn Write) -> Result<(), DumpError> {
    let name = args.args.get(1).map(|name| name.as_bytes()).unwrap_or_default();
    let printer = args.kubernetes.printer().map_err(failure)?;
    if printer.is_some() && name != b"key" {
        return Err(failure("--k8s applies only to the bucket \"key\""));
    }
    let undecoded = Undecoded::default();
    let walked = with_steady_database(&job.path, &job.opening, |db| {
        let rows = open_rows(job, &db.tx(), name)?;
        let line = |row: &Row<'_>, text: &mut Vec<u8>| {
            let split =
                printer.as_ref().and_then(|printer| kubernetes::split_row(printer, row.value));
            let row = &Row { value: split.as_ref().map_or(row.value, |(rest, _)| rest), ..*row };
            let decodes = args.decode || printer.is_some();
            let record =
                if decodes { undecoded.decode(name, row, || rows.place(row)) } else { None };
            match job.form {
                Form::Text => record::text(text, row, record),
                Form::Json => {
                    let place = rows.is_inline().then(|| rows.place(row));
                    json::line(job.encoding, text, |it| record::json(it, row, place, record))?;
                }
            }
            if let Some((_, object)) = &split {
                kubernetes::append(text, job.form == Form::Json, "object", object);
            }
            Ok(())
        };
        let sink = |text: &[u8]| out.write_all(text).map_err(DumpError::Write);
        render(&rows.bucket, Direction::Descending, args.limit, line, sink)
    });
    match (undecoded.end(), walked) {
        (None, walked) => walked,
        // The output is closed, so skip the summary.
        (_, Err(DumpError::Write(error))) => Err(DumpError::Write(error)),
        (Some(errors), walked) => {
            let also = walked.err().map_or_else(String::new, |fail| format!("\n{fail}"));
            Err(DumpError::Found(format!("{}: {errors}{also}", job.path.display())))
        }
    }
}

/// Uses the bucket tree to decide which problems in a page scan are damage.
struct ScanClassifier {
    reached: Reached,
    /// The leaves of bucket `key`, or `None` if they cannot be determined.
    rows: Option<BTreeSet<Pgid>>,
    /// The latest page that was recognized as a current or former leaf of another bucket.
    other: Option<Pgid>,
    failed: u64,
}

impl ScanClassifier {
    fn of(tx: &Tx<'_>) -> Result<Self, DumpError> {
        let reached = reachable(tx).map_err(OpenError::from)?;
        let leaves = || tx.bucket(b"key").ok()??.parts().ok();
        let rows = leaves().map(|parts| parts.pages().iter().copied().collect());
        Ok(Self { reached, rows, other: None, failed: 0 })
    }

    /// Describes a problem with `scanned`, and counts it if it is damage. Returns `None` for valid
    /// rows and for problems that are expected in a sound file.
    fn describe(&mut self, reader: &Reader<'_>, scanned: Scanned<'_>) -> Option<String> {
        let is_leaf_of_key = |classifier: &Self, page: Pgid| match &classifier.rows {
            Some(rows) => rows.contains(&page),
            None => classifier.reached.contains(page),
        };
        let place = |byte: u64, place: &ScanPlace| {
            let ScanPlace { page, index, inline, .. } = place;
            let inline = if *inline { ", inline" } else { "" };
            format!("byte {byte}: page {page}{inline}, element {index}")
        };
        let (text, damage) = match scanned {
            Scanned::Row { place: at, value, .. } => {
                let error = KeyValue::decode(value).err()?;
                let file = reader.image().path().display();
                let text =
                    format!("{file}: {}: expected a KeyValue: its {error}", place(at.value, &at));
                (text, at.inline || is_leaf_of_key(self, at.page))
            }
            Scanned::NotRevision { place: at, error, .. } => {
                let damage = at.inline || is_leaf_of_key(self, at.page);
                if !damage && (at.index == 0 || self.reached.contains(at.page)) {
                    self.other = Some(at.page);
                }
                if self.other == Some(at.page) {
                    return None;
                }
                let file = reader.image().path().display();
                (
                    format!(
                        "{file}: {}: expected a revision for a key: {error}",
                        place(at.byte, &at)
                    ),
                    damage,
                )
            }
            Scanned::NoElement { page, error, .. } => {
                (error.to_string(), is_leaf_of_key(self, page))
            }
            // A former overflow page of a freed page has no header, which is not damage.
            Scanned::NoPage { page, error: PageError::Id { .. } }
                if !self.reached.contains(page) =>
            {
                return None;
            }
            Scanned::NoPage { page, error } => (error.placed(reader, page).to_string(), true),
        };
        if damage {
            self.failed += 1;
        }
        Some(text)
    }
}

/// Returns etcd-dump-db's message for a scanned item that is not a valid row.
fn describe_problem(scanned: Scanned<'_>) -> String {
    let shown = |key: &[u8]| {
        let mut digits = Vec::new();
        hex(&mut digits, key);
        String::from_utf8_lossy(&digits).into_owned()
    };
    match scanned {
        Scanned::Row { place: ScanPlace { page, index, .. }, key, value, .. } => {
            let error = KeyValue::decode(value).err().map_or_else(String::new, |error| {
                format!("expected {} at byte {} of the KeyValue", error.expected, error.offset)
            });
            let key = shown(key);
            format!(
                "Decoding value failed, pageID: {page}, index: {index}, key: {key}, error: {error}"
            )
        }
        Scanned::NotRevision { place: ScanPlace { page, index, .. }, key, error } => {
            let key = shown(key);
            format!(
                "Decoding revision failed, pageID: {page}, index: {index}, key: {key}, error: \
                 BytesToBucketKey failed: {error}"
            )
        }
        Scanned::NoElement { page, index, error } => {
            format!("Reading page {page}, index {index} failed: {error}")
        }
        Scanned::NoPage { page, error } => {
            let why = match error {
                PageError::Id { expected, found } => {
                    format!("unexpected page id: {found}, wanted: {expected}")
                }
                other => other.to_string(),
            };
            // The misspelling is etcd-dump-db's.
            format!("Reading page {page} failed: {why}. Continuting...")
        }
    }
}

/// Lists everything that looks like a row of bucket `key`, on any leaf page of the file.
pub(super) fn scan(job: &Job, args: &ScanArgs, out: &mut dyn Write) -> Result<(), DumpError> {
    let printer = args.kubernetes.printer().map_err(failure)?;
    let given = args.args.get(1).map(|arg| arg.as_bytes()).unwrap_or_default();
    let start = go::flags::int(given, 10).map_err(|compat| {
        job.fail(compat, || format!("start revision {}: expected a number", quoted(given)))
    })?;
    with_steady_database(&job.path, &job.opening, |db| {
        let mut text = Vec::new();
        let mut errors = stderr();
        let tx = db.tx();
        let mut classifier = if job.is_native() { Some(ScanClassifier::of(&tx)?) } else { None };
        // Text output omits inline buckets, as etcd-dump-db does.
        let inline = job.form == Form::Json;
        if job.is_native()
            && !inline
            && let Some(rows) = Rows::of(&tx, b"key")?
            && rows.is_inline()
        {
            let file = job.display(job.path.display());
            writeln!(
                errors,
                "ek-dump-db: {file}: the key bucket is stored inline, so its rows are not listed; \
                 use iterate-bucket or -w json"
            )?;
        }
        scan_keys::<DumpError>(&tx, inline, |scanned| {
            if let Scanned::Row { place, row, value, .. } = &scanned {
                if start != 0 && row.revision.main < start {
                    return Ok(());
                }
                let split =
                    printer.as_ref().and_then(|printer| kubernetes::split_row(printer, value));
                if let Ok(kv) = KeyValue::decode(split.as_ref().map_or(*value, |(rest, _)| rest)) {
                    line(job, &mut text, place, *row, &kv)?;
                    if let Some((_, object)) = &split {
                        kubernetes::append(&mut text, job.form == Form::Json, "object", object);
                    }
                    if text.len() >= 128 * 1024 {
                        out.write_all(&text)?;
                        text.clear();
                    }
                    return Ok(());
                }
            }
            let message = match &mut classifier {
                Some(classifier) => classifier.describe(db.reader(), scanned),
                None => Some(describe_problem(scanned)),
            };
            let Some(message) = message else { return Ok(()) };
            // Flush stdout first, so that rows and errors stay in order.
            out.write_all(&text)?;
            text.clear();
            out.flush()?;
            writeln!(errors, "{}", job.display(message)).map_err(DumpError::Write)
        })?;
        out.write_all(&text)?;
        match classifier.map_or(0, |classifier| classifier.failed) {
            0 => Ok(()),
            1 => Err(DumpError::Found(format!("{}: 1 problem found", job.path.display()))),
            count => {
                let file = job.path.display();
                Err(DumpError::Found(format!("{file}: {count} problems found")))
            }
        }
    })
}

fn line(
    job: &Job,
    text: &mut Vec<u8>,
    place: &ScanPlace,
    row: RowKey,
    kv: &KeyValue<'_>,
) -> io::Result<()> {
    match job.form {
        Form::Text => {
            text.extend_from_slice(b"pageID=");
            decimal(text, place.page.0);
            text.extend_from_slice(b", index=");
            decimal(text, place.index as u64);
            text.push(b'/');
            decimal(text, place.count.saturating_sub(1) as u64);
            text.extend_from_slice(b", ");
            record::key_value(text, row, kv);
            Ok(())
        }
        Form::Json => {
            json::line(job.encoding, text, |it| record::key_value_json(it, place, row, kv))
        }
    }
}

pub(super) fn hash(job: &Job, out: &mut dyn Write) -> Result<(), DumpError> {
    let hash = with_database(&job.path, &job.opening, |db| {
        database_hash(&db.tx()).map_err(DumpError::from)
    })?;
    match job.form {
        Form::Text => {
            out.write_all(b"db path: ")?;
            out.write_all(job.shown_path().as_os_str().as_bytes())?;
            writeln!(out, "\nHash: {hash}")?;
        }
        Form::Json => {
            let path = serde_json::Value::from(job.shown_path().to_string_lossy());
            writeln!(out, "{{\"path\":{path},\"hash\":{hash}}}")?;
        }
    }
    Ok(())
}
