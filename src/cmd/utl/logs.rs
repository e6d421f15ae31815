//! `ekutl logs`: explains the logs of etcd servers.

mod clock;
mod evidence;
mod layout;
mod requests;
mod strips;
mod text;

use std::io::{self, IsTerminal};
use std::path::PathBuf;

use super::cli::unused_timeout;
use super::{Exit, UtlContext};
use crate::base::text::duration;
use crate::cmd::output::fit::terminal_width;
use crate::cmd::output::{OutputFormat, StructuredReport};
use crate::cmd::workload::{CONTAINER_HINT, WorkloadArgs, read_cluster_logs};
use crate::cmd::{Error, Progress, formats, period};
use crate::deployment::server_log::{self, LogReader, LogTimeRange, Time};
use crate::format::input::is_backup;

/// Explain the logs of etcd servers
///
/// Reads the logs of one or more members, and prints their problems, other warnings, changed
/// settings, one timeline and the slow requests. A log can be compressed, and can come from
/// journalctl, kubectl, a container runtime, or a JSON or CSV export. A directory or an archive
/// means all files in it. Without a file, the command reads stdin.
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "logs [file...]",
    after_help = "Exit codes: 0 if the input was read, 1 if a file cannot be opened, 2 if no \
        etcd record was read.",
    after_long_help = "  ekutl logs m1.log m2.log m3.log.gz\n  ekutl logs --pod apisix/etcd-0\n  \
        journalctl -u etcd | ekutl logs --since '2h ago'",
    arg = unused_timeout(),
    arg = formats::report()
)]
pub(super) struct LogsArgs {
    /// Start at this time, such as "2026-01-02 15:04" (UTC) or "2h ago"
    #[arg(long, value_name = "time", value_parser = parse_time)]
    since: Option<Time>,
    /// End at this time
    #[arg(long, value_name = "time", value_parser = parse_time)]
    until: Option<Time>,
    /// Count the logged requests by client, method and key prefix
    ///
    /// By default, etcd logs only slow requests. The report names the settings that log all of
    /// them, up to 100 per second. No setting logs watches.
    #[arg(long)]
    requests: bool,
    /// Print every row
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    workload: WorkloadArgs,
    #[arg(hide = true)]
    args: Vec<PathBuf>,
}

fn parse_time(text: &str) -> Result<Time, String> {
    let age = text.trim_end().trim_end_matches("ago");
    if duration::has_capital_m(age) {
        duration::parse_age(age)?;
    }
    let age = || period::parse_time(text).or_else(|_| period::parse_time(&format!("{text} ago")));
    let expected = "expected a time such as \"2026-01-02 15:04:05\", or an age such as \"2h ago\"";
    Time::parse(text).or_else(|| Time::from_seconds(age().ok()?.seconds())).ok_or(expected.into())
}

pub(super) fn run(args: &LogsArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    explain_logs(args, context).map_err(|error| {
        // `ekutl log` abbreviates this command, but someone who knows git means the history.
        if args.args.iter().any(|path| is_backup(path)) {
            return error.hint("for the revisions of a key, run `ekutl history KEY FILE`");
        }
        error
    })
}

fn explain_logs(args: &LogsArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let output = context.output()?;
    let format = output.format;
    if args.since.zip(args.until).is_some_and(|(since, until)| since > until) {
        return Err(Error::usage("--since is later than --until"));
    }
    if args.workload.is_given() && !args.args.is_empty() {
        return Err(Error::usage("--container and --pod cannot be used with files"));
    }
    let workload = args.workload.find(Exit::Error)?;
    let stdin = [PathBuf::from("-")];
    let paths = if args.args.is_empty() && workload.is_none() { &stdin[..] } else { &args.args };
    let is_typed = paths.contains(&stdin[0]) && io::stdin().is_terminal();
    if is_typed && args.args.is_empty() {
        return Err(Error::usage("logs takes files, directories or a pipe")
            .hint("for example, run `journalctl -u etcd | ekutl logs`")
            .hint(CONTAINER_HINT));
    }
    // Extend `--until` to the end of its second. The report prints whole seconds, and a time that
    // is copied from it must include its row.
    let until = args.until.map(Time::end_of_whole_second);
    let options = LogTimeRange { since: args.since, until, now: Time::now() };
    let mut reader = LogReader::new(options);
    reader.unpack_archives(context.reader.options.clone());
    if args.requests {
        reader.count_requests();
    }
    if let Some(workload) = workload {
        read_cluster_logs(workload, &mut reader)?;
    }
    let progress =
        if is_typed { Progress::default() } else { Progress::start(context.mode, "reading") };
    reader.read_paths(paths, &|done, total| {
        progress.set_total_bytes(total);
        progress.set_position(done);
    })?;
    if args.requests {
        drop(progress);
        requests::write(&reader.finish_requests()?, &output, args.all, &mut context.out)?;
        return Ok(Exit::Success);
    }
    let report = reader.finish()?;
    drop(progress);
    if format != OutputFormat::Simple {
        output.write_document(&mut context.out, |out| output.serialize(&report, out))?;
    } else {
        let width = context.out.is_terminal().then(|| terminal_width().unwrap_or(80));
        text::write(&report, options, args.all, width, &mut context.out)?;
    }
    Ok(Exit::Success)
}

impl StructuredReport for server_log::ServerLogReport {
    const MAPS: &[&str] = &["harmless", "settings", "values"];
}

impl From<server_log::Error> for Error {
    fn from(error: server_log::Error) -> Self {
        match error {
            server_log::Error::NoRecords(absence) => {
                let errors = evidence::last_errors(&absence.starter_errors);
                Self::with(
                    Exit::CannotTell,
                    absence.diagnostic.map_text(|it| format!("{it}{errors}")),
                )
            }
            server_log::Error::Read { .. } => Self::new(error),
        }
    }
}
