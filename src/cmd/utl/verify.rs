//! `ekutl verify`: reports damage in a data directory or file.

use std::ffi::OsString;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use super::super::output::{Color, OutputFormat, OutputOptions, Show, escape_controls, json};
use super::UtlContext;
use crate::base::diagnostic::Diagnostic;
use crate::base::text;
use crate::cmd::offline::PRINTED;
use crate::cmd::parser;
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, ErrorKind, Exit, Progress, formats};
use crate::format::input::InputSubject;
use crate::inspect::logs::Fault;
use crate::inspect::verify::{
    As, DatabaseFacts, FindingCause, Kind, LogFacts, Place, Report, Severity, VerifyError,
};
use crate::recovery::{Depth, assess};

/// Check a snapshot, data directory, .wal or .snap file for damage
///
/// The exit code is 0 if the input is sound or only torn by a crash, 1 if it is damaged, and 2
/// if it could not be checked. With several inputs, it is 1 if any of them is damaged.
#[derive(Debug, clap::Args)]
#[command(next_help_heading = parser::NATIVE_ONLY)]
#[command(
    override_usage = "verify [options] <path>...",
    after_long_help = "  ekutl verify backups/*.db.gz\n  \
        ekutl verify /var/lib/etcd -w json",
    arg = reader_timeout(),
    arg = formats::report()
)]
pub(super) struct VerifyArgs {
    /// Override file type detection: db or snapshot
    #[arg(long = "as", value_name = "string")]
    taken_for: Option<String>,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "string")]
    wal_dir: Option<PathBuf>,
    /// Print all findings instead of the first 200
    #[arg(long)]
    all: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &VerifyArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    if args.args.is_empty() {
        return Err(Error::usage(
            "verify takes a data directory, database, snapshot, log segment or .snap",
        ));
    }
    if args.args.len() > 1 && args.wal_dir.is_some() {
        return Err(Error::usage(
            "--wal-dir is for one data directory, and there are several inputs",
        ));
    }
    let taken_for = match args.taken_for.as_deref() {
        None => None,
        Some("db") => Some(As::Database),
        Some("snapshot") => Some(As::Snapshot),
        Some(other) => {
            let text = format!("--as takes db or snapshot, not {other:?}");
            return Err(Error::usage(text));
        }
    };
    context.reader.options.accepts_unknown = taken_for.is_some();
    let output = context.output()?;
    if args.args.iter().any(|path| path.is_empty()) {
        return Err(Error::usage("verify takes a path, and the one given is empty"));
    }
    let mut worst = Severity::Note;
    for (position, path) in args.args.iter().map(Path::new).enumerate() {
        if position > 0 && output.format == OutputFormat::Simple {
            writeln!(context.out)?;
        }
        match check(path, args, taken_for, context) {
            Ok(answer) => {
                worst = worst.max(answer.report.verdict());
                context.show(&output, &answer)?;
            }
            Err(error) => {
                let is_damage = *error.kind() == ErrorKind::Damage;
                if !is_damage && args.args.len() == 1 {
                    return Err(error);
                }
                let verdict = if is_damage { Severity::Damaged } else { Severity::Unread };
                worst = worst.max(verdict);
                let reason = context.reader.explain(error).render(context.mode);
                context.show(&output, &Unopened { path, verdict, reason })?;
            }
        }
        context.out.flush()?;
        context.reader.close_inputs();
    }
    Ok(match worst {
        Severity::Damaged => Exit::Error,
        Severity::Unread => Exit::CannotTell,
        Severity::Torn | Severity::Note => Exit::Success,
    })
}

fn check(
    path: &Path,
    args: &VerifyArgs,
    taken_for: Option<As>,
    context: &UtlContext,
) -> Result<Answer, Error> {
    let subject = if taken_for.is_some() { InputSubject::Buckets } else { InputSubject::Member };
    let input = context.reader.input(path, args.wal_dir.as_deref(), subject);
    let input = input.map_err(|failure| failure.with_exit(Exit::CannotTell))?;
    let path = input.path();
    let directory = path.is_dir();
    if let Some(named) = &args.taken_for
        && directory
    {
        return Err(Error::usage(format!(
            "--as {named} is for a file, and {} is a directory; omit --as to verify a data \
             directory",
            path.display()
        )));
    }
    if args.wal_dir.is_some() && path.exists() && !directory {
        return Err(Error::usage(format!(
            "--wal-dir is for a data directory, and {} is a file",
            path.display()
        )));
    }
    let progress = Progress::start(context.mode, "verifying");
    let files = input.files(&context.reader.opening);
    let assessment = assess(files, taken_for, Depth::Full).map_err(|error| {
        let is_foreign = matches!(error, VerifyError::Foreign { .. });
        Error::from(error).hints(is_foreign.then_some("use --as db to check it as a database"))
    })?;
    drop(progress);
    let unread = assessment.report.unread_files();
    let is_cut = assessment
        .report
        .causes()
        .any(|cause| matches!(cause, FindingCause::Wal(Fault::Cut { .. })));
    let mut report = assessment.report;
    report.path = context.reader.name_of(&report.path);
    for finding in &mut report.findings {
        finding.file = context.reader.name_of(&finding.file);
        finding.what = context.reader.display(&finding.what);
    }
    Ok(Answer { report, unread, is_cut, all: args.all })
}

/// An input that could not be opened.
struct Unopened<'a> {
    path: &'a Path,
    /// `Damaged` for a truncated or corrupt archive, and otherwise `Unread`.
    verdict: Severity,
    reason: String,
}

impl Show for Unopened<'_> {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let text = format!("{}\n{}", self.reason, self.path.display());
        let word = if self.verdict == Severity::Damaged { "damaged" } else { "cannot tell" };
        let verdict = color_of(self.verdict, Color::Success).paint(word);
        writeln!(out, "{}: {verdict}", escape_controls(&text))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let mut object = json::JsonObject::open(out)?;
        json::text(object.member("path")?, self.path.as_os_str().as_encoded_bytes())?;
        object.always_text("verdict", self.verdict.verdict_name())?;
        object.always_text("error", &self.reason)?;
        object.close()
    }
}

/// A report, and whether to print all of its findings.
struct Answer {
    report: Report,
    /// The number of files that could not be read.
    unread: usize,
    /// Whether the last segment's file ends inside a record.
    is_cut: bool,
    all: bool,
}

impl Answer {
    fn verdict(&self) -> String {
        let count =
            |severity| self.report.findings.iter().filter(|f| f.severity == severity).count();
        match self.report.verdict() {
            Severity::Note if self.report.without_hash => "sound, no hash".into(),
            Severity::Note => "sound".into(),
            Severity::Torn if self.is_cut => {
                "torn: etcd discards the incomplete record at its next start; if this is a copy, \
                 check that the last segment has the length of the original"
                    .into()
            }
            Severity::Torn => {
                "torn by a crash: etcd discards the incomplete write at its next start, and no \
                 applied data is lost"
                    .into()
            }
            Severity::Unread if self.unread == 0 => "cannot tell".into(),
            Severity::Unread => format!("cannot tell: not read: {}", unread(self.unread)),
            Severity::Damaged => {
                let findings =
                    format!("damaged: {}", text::count(count(Severity::Damaged) as u64, "finding"));
                match self.unread {
                    0 => findings,
                    many => format!("{findings}, and not read: {}", unread(many)),
                }
            }
        }
    }
}

fn color_of(severity: Severity, if_healthy: Color) -> Color {
    match severity {
        Severity::Note => if_healthy,
        Severity::Torn | Severity::Unread => Color::Warning,
        Severity::Damaged => Color::Failure,
    }
}

fn unread(files: usize) -> String {
    text::count(files as u64, "file")
}

/// Returns the label for figures that may be too low because of damage.
fn partial_label(exact: bool) -> &'static str {
    if exact { "" } else { " (partially read)" }
}

fn or_dash<T: ToString>(number: Option<T>) -> String {
    number.map_or_else(|| "-".to_owned(), |number| number.to_string())
}

fn database(facts: &DatabaseFacts) -> String {
    let version = match &facts.storage_version {
        Some(version) => format!("storage version {version}"),
        None if facts.term.is_some() => "storage version 3.5 (by its term)".into(),
        None => "storage version not recorded".into(),
    };
    format!(
        "{version}, revision {}, {} in {}, compacted at {}, consistent index {}, term \
         {}, {} of {} pages in use",
        or_dash(facts.last_revision),
        text::count(facts.keys, "key"),
        text::count(facts.revisions, "row"),
        or_dash(facts.compacted),
        or_dash(facts.consistent_index),
        or_dash(facts.term),
        facts.pages_in_use,
        facts.high_water_mark,
    )
}

fn log(facts: &LogFacts) -> String {
    format!(
        "{}, {} records, entries {} to {}, commit {}, newest snapshot at {}",
        text::count(facts.segments as u64, "segment"),
        facts.records,
        or_dash(facts.first_index),
        or_dash(facts.last_index),
        facts.commit,
        facts.snapshot_index,
    )
}

impl Show for Answer {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let report = &self.report;
        let printed = if self.all { report.findings.len() } else { PRINTED };
        for finding in report.findings.iter().take(printed) {
            let line = finding.to_string();
            let (word, rest) = line.split_at(finding.severity.word().len());
            writeln!(
                out,
                "{}{}",
                color_of(finding.severity, Color::Heading).paint(word),
                escape_controls(rest)
            )?;
        }
        if let Some(more) = report.findings.len().checked_sub(printed).filter(|more| *more > 0) {
            writeln!(out, "... and {more} more; use --all to print them")?;
        }
        if let Some(facts) = &report.database {
            writeln!(out, "database{}: {}", partial_label(facts.exact), database(facts))?;
        }
        if report.kind == Kind::Snapshot
            && let Some(trailer) = report.database.as_ref().and_then(|facts| facts.trailer)
        {
            writeln!(out, "sha256: {}", hex::encode(trailer))?;
        }
        if let Some(facts) = &report.log {
            writeln!(out, "log{}: {}", partial_label(facts.exact), log(facts))?;
        }
        if report.live {
            writeln!(out, "in use: another process has it open for writing")?;
        }
        let path = report.path.display().to_string();
        if report.verdict() == Severity::Damaged {
            let single = matches!(report.kind, Kind::Segment | Kind::Snap);
            let input = if single { "the data directory" } else { "the same input" };
            let hint = format_args!("run `ekutl doctor` on {input} for the steps to recover");
            writeln!(out, "{}", Diagnostic::lone_hint(hint))?;
        }
        let verdict = color_of(report.verdict(), Color::Success).paint(self.verdict());
        writeln!(out, "{}: {verdict}", escape_controls(&path))
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let report = &self.report;
        let mut object = json::JsonObject::open_as(output.encoding(), out)?;
        json::text(object.member("path")?, report.path.as_os_str().as_encoded_bytes())?;
        let kind = match report.kind {
            Kind::DataDir => "data-dir",
            Kind::Database => "db",
            Kind::Snapshot => "snapshot",
            Kind::Segment => "wal",
            Kind::Snap => "snap",
        };
        object.always_text("kind", kind)?;
        object.always_text("verdict", report.verdict().verdict_name())?;
        object.value("live", report.live)?;
        object.objects("findings", &report.findings, |one, finding| {
            one.always_text("severity", finding.severity.word())?;
            json::text(one.member("file")?, finding.file.as_os_str().as_encoded_bytes())?;
            let Place { byte, page, element, entry } = finding.place;
            one.optional("byte", byte)?;
            one.optional("page", page)?;
            one.optional("element", element)?;
            one.optional("entry", entry)?;
            one.always_text("what", &finding.what)
        })?;
        if let Some(facts) = &report.database {
            object.object("database", |one| {
                one.value("complete", facts.exact)?;
                if let Some(version) = &facts.storage_version {
                    one.always_text("storageVersion", &version.to_string())?;
                }
                one.value("keys", facts.keys)?;
                one.value("rows", facts.revisions)?;
                one.optional("revision", facts.last_revision)?;
                one.optional("compacted", facts.compacted)?;
                one.optional("consistentIndex", facts.consistent_index)?;
                one.optional("term", facts.term)?;
                one.value("pagesInUse", facts.pages_in_use)?;
                one.value("highWaterMark", facts.high_water_mark)?;
                one.optional("sha256", facts.trailer.map(hex::encode))
            })?;
        }
        if let Some(facts) = &report.log {
            object.object("log", |one| {
                one.value("complete", facts.exact)?;
                one.value("segments", facts.segments)?;
                one.value("records", facts.records)?;
                one.optional("firstIndex", facts.first_index)?;
                one.optional("lastIndex", facts.last_index)?;
                one.value("commit", facts.commit)?;
                one.value("snapshotIndex", facts.snapshot_index)
            })?;
        }
        object.close()
    }
}
