//! Prints the report of `logs --requests`.

use std::io::{self, Write};
use std::time::Duration;

use serde_json::{Value, json};

use super::clock;
use crate::base::diagnostic::Diagnostic;
use crate::base::text::count;
use crate::cmd::output::fit::{paragraph, terminal_width};
use crate::cmd::output::{
    Encoding, OutputFormat, OutputOptions, humanize, single_line, table, write_note,
};
use crate::deployment::server_log::{RequestCoverage, RequestReport, RequestRow};

const HEADINGS: [&str; 8] = ["CLIENT", "METHOD", "PREFIX", "COUNT", "IN", "OUT", "TIME", "LONGEST"];
const DEFAULT_ROWS: usize = 20;

pub(super) fn write(
    report: &RequestReport,
    output: &OutputOptions,
    all: bool,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut rows = report.rows.iter().map(|row| row_json(row, output.encoding()));
    match output.format {
        OutputFormat::Simple => write_text(report, all, out),
        OutputFormat::Ndjson => {
            for note in notes(report) {
                write_note(single_line(&note));
            }
            rows.try_for_each(|row| writeln!(out, "{row}"))
        }
        _ => {
            let (first, last) = report.period.unzip();
            let mut document = json!({
                "coverage": report.coverage, "first": first, "last": last, "notes": notes(report),
            });
            document["requests"] = rows.collect();
            output.write_document(out, |out| write!(out, "{document}"))
        }
    }
}

fn row_json(row: &RequestRow, encoding: Encoding) -> Value {
    json!({
        "client": row.client,
        "method": row.method,
        "prefix": row.prefix,
        "merged": row.is_merged,
        "count": row.totals.count,
        encoding.name("requestBytes"): row.totals.bytes.map(|it| it[0]),
        encoding.name("responseBytes"): row.totals.bytes.map(|it| it[1]),
        encoding.name("totalSeconds"): row.totals.time.as_secs_f64(),
        encoding.name("longestSeconds"): row.totals.longest.as_secs_f64(),
    })
}

fn write_text(report: &RequestReport, all: bool, out: &mut dyn Write) -> io::Result<()> {
    if let Some((first, last)) = report.period {
        let total = report.rows.iter().map(|row| row.totals.count).sum();
        writeln!(out, "{}, {}\n", count(total, "logged request"), clock::dated_range(first, last))?;
        let shown = report.rows.iter().take(if all { usize::MAX } else { DEFAULT_ROWS });
        let rows = Vec::from_iter(shown.map(cells));
        table::borderless(out, &HEADINGS, &rows)?;
        if let omitted @ 1.. = report.rows.len() - rows.len() {
            writeln!(out, "... --all prints {}", count(omitted as u64, "more row"))?;
        }
    } else {
        writeln!(out, "No logged requests")?;
    }
    writeln!(out)?;
    let width = terminal_width().unwrap_or(usize::MAX);
    let label = Diagnostic::lone_note("").text;
    notes(report).iter().try_for_each(|note| paragraph(out, &label, &single_line(note), width))
}

fn cells(row: &RequestRow) -> Vec<String> {
    let names = [&row.client, &row.method, &row.prefix].map(|name| match name.as_deref() {
        Some("") => "\"\"".to_owned(),
        Some(name) => single_line(name),
        None if row.is_merged => "(merged)".to_owned(),
        None => "-".to_owned(),
    });
    let totals = row.totals;
    let sizes = [0, 1].map(|at| totals.bytes.map_or("-".to_owned(), |it| humanize(it[at])));
    let times = [totals.time, totals.longest].map(duration);
    names.into_iter().chain([totals.count.to_string()]).chain(sizes).chain(times).collect()
}

/// Most requests take less than a millisecond.
fn duration(time: Duration) -> String {
    match time.as_millis() {
        0..10 => format!("{:.2} ms", time.as_secs_f64() * 1e3),
        _ => clock::duration(time),
    }
}

fn notes(report: &RequestReport) -> Vec<String> {
    const UNKNOWN: &str = "cannot tell whether the log has every request";
    let mut notes: Vec<String> = vec![match (report.coverage, report.shortest_warning) {
        (RequestCoverage::All, _) => {
            "etcd logged every request while it ran with --log-level debug".into()
        }
        (RequestCoverage::Slow, _) => "the log has only slow requests, of 300 ms or more".into(),
        (RequestCoverage::Sampled, _) => {
            "the counts may be far too low: the log reaches 100 requests in \
            a second, after which etcd logs only every hundredth"
                .into()
        }
        (RequestCoverage::Unknown, Some(shortest)) => {
            format!("{UNKNOWN}; the fastest that etcd logged as slow took {}", duration(shortest))
        }
        (RequestCoverage::Unknown, None) => UNKNOWN.into(),
    }];
    let has_low_threshold = report.shortest_warning.is_some_and(|it| it.as_millis() < 10);
    if matches!(report.coverage, RequestCoverage::Slow | RequestCoverage::Unknown)
        && !has_low_threshold
    {
        notes.push(
            "to log every request, give each member --warning-unary-request-duration 1ns; before \
             3.6, use --log-level debug (3.4's default format: --debug), which can also log \
             values and password hashes"
                .into(),
        );
    }
    notes.push("watches, lease renewals and other streams are missing from these logs".into());
    notes.extend_from_slice(&report.notes);
    notes
}
