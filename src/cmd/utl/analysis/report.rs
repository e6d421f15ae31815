//! `report`: writes an HTML page about a database.

mod html;

use std::ffi::OsString;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use serde_json::json;

use super::source::one_input;
use crate::cmd::analysis::{OutFile, SummaryFormat, parse_delimiter};
use crate::cmd::input::warn_about_lost_meta;
use crate::cmd::output::escape_controls;
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit, Progress};
use crate::format::input::InputSubject;
use crate::inspect::analysis::{DatabaseOverview, StoredRevisions, overview};
use crate::inspect::verify::{Kind, Severity};
use crate::inspect::{Database, HistoryError, database_path, with_steady_database};
use crate::recovery::{Depth, assess_and_scan, source};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct ReportArgs {
    /// File to write, or - for stdout
    #[arg(long, value_name = "file", default_value = "report.html")]
    out: PathBuf,
    /// Character that separates key segments in the treemap
    #[arg(long, value_name = "char", default_value = "/")]
    delimiter: OsString,
    /// WAL directory to verify, if it is outside the data directory
    #[arg(long, value_name = "dir")]
    wal_dir: Option<PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &ReportArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let delimiter = parse_delimiter(&args.delimiter).map_err(Error::usage)?;
    let format = SummaryFormat::of(context.output()?.format);
    let input = one_input("report", &args.args)?;
    let opened = context.reader.input(input, args.wal_dir.as_deref(), InputSubject::Keys)?;
    context.reader.check_kind(&opened)?;
    warn_about_lost_meta(&opened);
    let file = if args.out == Path::new("-") {
        None
    } else {
        Some(OutFile::create(&args.out, html::SIGNATURE)?)
    };

    let progress = Progress::start(context.mode, "verifying and scanning");
    let files = opened.files(&context.reader.opening);
    let (found, scanned) = assess_and_scan(files, None, Depth::Full, |_| {})?;
    let verified = found.report;
    let scan = |database: &Database<'_>| {
        let rows = StoredRevisions::open(database)?;
        Ok::<_, HistoryError>(overview(&rows, delimiter, &|done, total| {
            progress.update(done, total)
        }))
    };
    let overview = if verified.kind != Kind::Snapshot
        && let Ok(source) = source::open_assessed(files, &verified, scanned)
    {
        source.with_database(files.opening, scan)
    } else {
        with_steady_database(files.path, files.opening, scan)
    };
    drop(progress);
    // A damaged database still gets a report, with its findings.
    let overview = overview.unwrap_or_else(|error| DatabaseOverview {
        errors: vec![error],
        ..DatabaseOverview::default()
    });
    for error in &overview.errors {
        context.warn(format_args!("the report is incomplete: {error}"));
    }
    let verdict = match verified.verdict() {
        Severity::Note => "sound",
        other => other.word(),
    };
    let metadata = database_path(Path::new(input)).metadata().ok();
    let metadata = metadata.filter(|metadata| metadata.is_file() && input != "-");
    let page = html::Page {
        name: &input.to_string_lossy(),
        modified: metadata.and_then(|metadata| metadata.modified().ok()),
        written: SystemTime::now(),
        verdict,
        findings: &verified.findings,
        overview: &overview,
        display: &|text| context.reader.display(text),
    }
    .to_string();

    let Some(mut file) = file else {
        context.out.write_all(page.as_bytes())?;
        return Ok(Exit::Success);
    };
    file.writer().write_all(page.as_bytes()).map_err(|error| Error::new(file.describe(&error)))?;
    file.commit().map_err(Error::new)?;
    let name = args.out.to_string_lossy();
    let complete = overview.errors.is_empty();
    let result =
        json!({"out": name, "bytes": page.len(), "verdict": verdict, "complete": complete});
    format.write(&result, &mut context.out, |_, out| {
        writeln!(out, "Wrote {} (verify: {verdict})", escape_controls(&name))
    })?;
    Ok(Exit::Success)
}
