//! `ekutl status`: summarizes a data directory, snapshot or archive in one screen.

use std::ffi::OsString;
use std::io::{self, Write};
use std::path::PathBuf;

use super::UtlContext;
use super::cli::reader_timeout;
use crate::base::text::count;
use crate::cmd::analysis::SummaryFormat;
use crate::cmd::output::{Color, humanize, single_line};
use crate::cmd::{Error, Exit, Progress, formats};
use crate::format::input::InputSubject;
use crate::inspect::logs;
use crate::recovery::overview::{ContentFigures, FileSpan, InputKind, InputOverview};
use crate::recovery::source::{self, FileWal};
use crate::recovery::{self, RecoveryInput};

/// Summarize a data directory, snapshot or archive
///
/// The figures of a data directory include the writes that are only in its WAL, as `get` does. If a
/// part of the input is unreadable, or a snapshot's SHA-256 is wrong, the command shows the rest and
/// exits with code 1. It does not look for all damage; `ekutl verify` does.
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "status [options] <file|data-dir>",
    after_long_help = "  ekutl status /var/lib/etcd\n  ekutl status backup.db.gz -w json",
    arg = reader_timeout(),
    arg = formats::summary()
)]
pub(super) struct StatusArgs {
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "string")]
    wal_dir: Option<PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

#[derive(serde::Serialize)]
struct Report {
    path: String,
    #[serde(flatten)]
    overview: InputOverview,
}

pub(super) fn run(args: &StatusArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let [argument] = &args.args[..] else {
        return Err(Error::usage("status takes one data directory, snapshot or archive")
            .hint("for a running cluster, use `ekctl status`"));
    };
    let format = SummaryFormat::of(context.output()?.format);
    // An invalid meta page is one of the report's problems, so it gets no warning.
    let input = context.reader.input(argument, args.wal_dir.as_deref(), InputSubject::Keys)?;
    context.reader.check_kind(&input)?;
    if input.wal_dir().is_some() && !input.path().is_dir() {
        return Err(Error::usage("--wal-dir is for a data directory, and the input is a file"));
    }
    let files = input.files(&context.reader.opening);
    let wal = FileWal::of(files);
    let path = if let FileWal::InMember(member) = &wal { member } else { files.path };
    let mut overview = read(RecoveryInput { path, ..files }, context)?;
    if let FileWal::Missing(warning) = &wal
        && !overview.live
    {
        context.warn(format_args!("{warning}"));
    }
    context.reader.name_inputs(&mut overview.problems);
    let report = Report { path: input.shown_path().display().to_string(), overview };
    format.write(&report, &mut context.out, write_text)?;
    Ok(if report.overview.problems.is_empty() { Exit::Success } else { Exit::Error })
}

fn read(input: RecoveryInput<'_>, context: &UtlContext) -> Result<InputOverview, Error> {
    let progress = Progress::start(context.mode, "reading");
    let overview = InputOverview::read(input, |scanned| {
        let is_running = input.is_running().map_err(|error| error.to_string())?;
        let replayed = source::replay(input, scanned, source::replay_end(None, is_running));
        drop(progress);
        let replayed = replayed.map_err(|error| error.to_string())?;
        let end = if is_running { None } else { source::describe_end(&replayed) };
        for warning in replayed.warnings.iter().cloned().chain(end) {
            context.warn(format_args!("{}: {warning}", input.path.display()));
        }
        if !is_running {
            warn_about_end(input, context);
        }
        Ok(replayed)
    });
    overview.map_err(|error| match error {
        recovery::Error::Open(error) => error.into(),
        error => Error::new(error),
    })
}

/// Warns if the WAL may have lost its end, which a replay takes for a torn write or for nothing.
fn warn_about_end(input: RecoveryInput<'_>, context: &UtlContext) {
    let Ok(Some(directory)) = input.directory() else { return };
    let wal = directory.wal();
    let snap = directory.snap();
    let no_mmap = input.opening.no_mmap;
    let source = logs::WalLocation { wal, is_segment: false, snap: Some(&snap), no_mmap };
    if let Some(end) = source.end_problem() {
        context.warn(format_args!("{}: the last writes may be missing: {end}", wal.display()));
    }
}

fn write_text(Report { path, overview }: &Report, out: &mut dyn Write) -> io::Result<()> {
    let kind = match overview.kind {
        InputKind::DataDir => "data directory",
        InputKind::Snapshot => "snapshot",
        InputKind::Db => "database",
    };
    let in_use = if overview.live { ", in use" } else { "" };
    writeln!(out, "{}: {kind}{in_use}\n", Color::Name.paint(single_line(path)))?;
    for (label, value) in rows(overview) {
        writeln!(out, "{:<10}{}", Color::Heading.paint(label), value.as_deref().unwrap_or("-"))?;
    }
    writeln!(out)?;
    for problem in &overview.problems {
        writeln!(out, "{} {}", Color::Failure.paint("problem:"), single_line(problem))?;
    }
    writeln!(out, "For a full check, run `ekutl verify` on the same input.")
}

/// Returns each label and its value, if that is known.
fn rows(overview: &InputOverview) -> Vec<(&'static str, Option<String>)> {
    let content = &overview.content;
    let cluster = join([
        overview.cluster_id.clone(),
        overview.members.map(|members| count(members, "member")),
        overview
            .learners
            .filter(|it| *it > 0)
            .map(|it| format!("including {}", count(it, "learner"))),
    ]);
    let version = join([
        overview.cluster_version.as_deref().map(|it| format!("cluster {}", single_line(it))),
        overview.storage_version.as_deref().map(|it| format!("storage {}", single_line(it))),
    ]);
    let size = join([
        overview.size_bytes.map(humanize),
        overview.size_in_use_bytes.map(|bytes| format!("{} in use", humanize(bytes))),
    ]);
    let mut rows = vec![
        ("Cluster", cluster),
        ("Version", version),
        ("Revision", revisions(content)),
        ("Keys", content.keys.map(|keys| keys.to_string())),
        ("Leases", content.leases.map(|leases| leases.to_string())),
        ("Size", size),
        ("Alarms", alarms(content)),
        ("Auth", auth(content)),
        ("Applied", applied(overview)),
    ];
    if overview.kind == InputKind::DataDir {
        let name = overview.member_name.as_deref().map(single_line);
        rows.insert(0, ("Member", join([overview.member_id.clone(), name])));
        let v2_keys = |keys| if keys == 0 { "0".to_owned() } else { format!("at most {keys}") };
        let gap = if overview.wal_has_gap == Some(true) { ", with a gap" } else { "" };
        rows.extend([
            ("WAL", overview.wal.as_ref().map(|wal| span(wal, "segment") + gap)),
            (".snap", overview.snap.as_ref().map(|snap| span(snap, "file"))),
            ("v2 keys", overview.max_v2_keys.map(v2_keys)),
        ]);
    }
    rows
}

/// Joins the parts that are known.
fn join(parts: impl IntoIterator<Item = Option<String>>) -> Option<String> {
    parts.into_iter().flatten().reduce(|all, part| all + ", " + &part)
}

fn revisions(content: &ContentFigures) -> Option<String> {
    let current = content.revision.map_or("-".to_owned(), |revision| revision.to_string());
    let compacted = content.compact_revision.map(|revision| match revision {
        0 => "never compacted".to_owned(),
        _ => format!("compacted at {revision}"),
    });
    join([Some(current), compacted])
}

fn alarms(content: &ContentFigures) -> Option<String> {
    let alarms = content.alarms.as_ref()?.iter();
    let texts =
        alarms.map(|it| Some(format!("{} on {}", Color::Failure.paint(it.alarm), it.member_id)));
    join(texts).or_else(|| Some("none".to_owned()))
}

fn auth(content: &ContentFigures) -> Option<String> {
    let state =
        content.auth_enabled.map_or("-", |is_on| if is_on { "enabled" } else { "disabled" });
    join([
        Some(state.to_owned()),
        content.users.map(|users| count(users, "user")),
        content.roles.map(|roles| count(roles, "role")),
    ])
}

/// Says which entries the figures include.
fn applied(overview: &InputOverview) -> Option<String> {
    let stored = overview.consistent_index?;
    Some(match overview.replayed_index {
        Some(index) => format!("entry {index}, replayed from the WAL; the database is at {stored}"),
        None if overview.is_behind_wal() => {
            format!(
                "entry {stored}; {}",
                Color::Warning.paint("the figures omit later WAL entries")
            )
        }
        None => format!("entry {stored}"),
    })
}

fn span(span: &FileSpan, noun: &str) -> String {
    if span.files == 0 {
        return "none".to_owned();
    }
    let files = format!("{}, {}", count(span.files, noun), humanize(span.size_bytes));
    match (span.first_index, span.last_index.zip(span.last_term)) {
        (Some(first), Some((last, term))) if first < last => {
            format!("entries {first} to {last} (term {term}), {files}")
        }
        (_, Some((last, term))) => format!("entry {last} (term {term}), {files}"),
        (_, None) => files,
    }
}
