//! `backup run`: stores a snapshot and then every change.

use std::ffi::OsString;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use tokio::signal::unix::{SignalKind, signal};

use crate::backup::Error;
use crate::backup::record::{Observer, Recorder, Settings};
use crate::cmd::analysis::SummaryFormat;
use crate::cmd::compat::cobra::BEYOND;
use crate::cmd::ctl::failure::{Failure, words};
use crate::cmd::ctl::session::{Context, complain};
use crate::cmd::input::{environment, parse_size};
use crate::cmd::output::legible;
use crate::cmd::{Exit, Progress, Voice};

const EXAMPLES: &str = "  ekctl backup run /var/backups/etcd
  ekctl backup run s3://backups/etcd --once";

#[derive(Debug, clap::Args)]
#[command(
    after_help = "`ekutl backup` lists, verifies, restores and prunes the result.",
    after_long_help = EXAMPLES
)]
pub struct BackupArgs {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Save a snapshot, and then store every change
    ///
    /// The command continues an existing backup, and waits out failures of the cluster and of the
    /// storage. `ekutl backup restore` rebuilds any recorded revision or time.
    #[command(
        override_usage = "run [options] <directory|s3://bucket/path>",
        next_help_heading = BEYOND,
        after_help = "S3 settings come from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, \
                      AWS_ENDPOINT_URL and AWS_SERVER_SIDE_ENCRYPTION.",
        after_long_help = EXAMPLES
    )]
    Run(RunArgs),
}

#[derive(Debug, clap::Args)]
struct RunArgs {
    /// Store the changes at least this often
    #[arg(long, value_name = "period", default_value = "5s", value_parser = parse_interval)]
    interval: Duration,
    /// Bring the backup up to date, and exit
    #[arg(long)]
    once: bool,
    /// Take a new snapshot now
    #[arg(long)]
    full: bool,
    /// Take a new snapshot this often
    #[arg(long, value_name = "period", default_value = "6h", value_parser = parse_interval)]
    full_interval: Duration,
    /// Take a new snapshot after this much changed data
    #[arg(long, value_name = "size", default_value = "512MiB", value_parser = parse_size)]
    full_size: u64,
    /// Record the server's hash this often, for `ekutl backup verify`
    #[arg(long, value_name = "period", default_value = "5m", value_parser = parse_interval)]
    hash_interval: Duration,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

fn parse_interval(text: &str) -> Result<Duration, &'static str> {
    let interval =
        crate::cmd::period::parse_period(text).ok().filter(|time| time.as_millis() >= 10);
    interval.ok_or("expected a duration of at least 10ms, such as 5s or 6h")
}

pub(in crate::cmd::ctl) fn run(args: &BackupArgs, context: &mut Context) -> Result<(), Failure> {
    let Command::Run(args) = &args.command;
    let location = match &args.args[..] {
        [location] if !location.is_empty() && location != "-" => Path::new(location),
        _ => return Err(Failure::args("backup run expects one directory or s3:// URL")),
    };
    if args.full_size == 0 {
        return Err(Failure::args("--full-size must be greater than 0"));
    }
    let session = context.connect()?;
    let format = SummaryFormat::of(session.look.format)?;
    let settings = Settings {
        interval: args.interval,
        hash_interval: args.hash_interval,
        full_interval: args.full_interval,
        full_size: args.full_size,
        full: args.full,
        once: args.once,
        timeout: session.timeout(),
        temporary: std::env::temp_dir(),
    };
    let recorder = Recorder::new(location, &environment(), settings, Box::<Log>::default())?;
    let recorded = session.block_on(async {
        let listen = |kind| {
            signal(kind).map_err(|error| Failure::error(format!("cannot handle signals: {error}")))
        };
        let (mut interrupt, mut terminate) =
            (listen(SignalKind::interrupt())?, listen(SignalKind::terminate())?);
        let stop = async {
            tokio::select! {
                _ = interrupt.recv() => {}
                _ = terminate.recv() => {}
            }
        };
        Ok::<_, Failure>(recorder.run(&session.client, Box::pin(stop)).await?)
    })?;
    match recorded {
        Some(recorded) => Ok(format.write(&recorded, &mut context.out, |recorded, out| {
            writeln!(out, "Backed up to revision {} in {}", recorded.revision, recorded.chain)
        })?),
        None if args.once => Err(Failure::with(Exit::Interrupted, "the backup was interrupted")),
        None => Ok(()),
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        match error {
            Error::Cluster(error) => Self::error(words(&error, Voice::Ours)),
            other => Self::error(legible(&other.to_string())),
        }
    }
}

/// Writes lines to stderr, and a progress bar between them.
#[derive(Default)]
struct Log(Mutex<Option<Progress>>);

impl Observer for Log {
    fn note(&self, message: &str) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).take();
        let now = humantime::format_rfc3339_seconds(std::time::SystemTime::now());
        complain(&format!("{now} {}\n", legible(message)));
    }

    fn progress(&self, done: u64, total: u64) {
        let mut bar = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let bar = bar.get_or_insert_with(|| Progress::until_done(Voice::Ours, "copying"));
        bar.set_total_bytes(total);
        bar.set_position(done);
    }
}
