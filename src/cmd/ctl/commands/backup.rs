//! `backup run`: stores a snapshot and then every change.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use futures_util::future::try_join_all;
use tokio::signal::unix::{SignalKind, signal};

use crate::backup::record::{
    BackupRecorder, FILE_SIZE, OnHistoryChange, Recorded, RecorderObserver, RecorderSettings,
};
use crate::backup::{self, BackupKeyring};
use crate::client::Client;
use crate::cmd::analysis::{SummaryFormat, reject_age_name};
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::input::{IdentityArgs, environment, identities, parse_size};
use crate::cmd::output::{escape_controls, warn, write_stderr};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::period::parse_period;
use crate::cmd::{Error, Exit, Mode, Progress, formats};
use crate::format::input::encryption::Recipients;

mod metrics;
mod monitoring;

const DEFAULT_HASH_INTERVAL: Duration = Duration::from_secs(300);

const EXAMPLES: &str = "  ekctl backup run /var/backups/etcd
  ekctl backup run s3://backups/etcd --keep-for 7d --listen-metrics-urls http://127.0.0.1:9479
  ekctl backup run s3://backups/etcd --encrypt-to recipients.txt --identity key.txt
  ekctl backup run s3://backups/etcd --once";

#[derive(Debug, clap::Args)]
#[command(
    after_help = "`ekutl backup` lists, verifies, restores and prunes the result.",
    after_long_help = EXAMPLES
)]
pub(crate) struct BackupArgs {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Save a snapshot, and then store every change
    ///
    /// The command continues an existing backup, and waits out temporary failures of the cluster
    /// and of the storage. SIGUSR1 starts a snapshot. `ekutl backup restore` rebuilds any recorded
    /// revision or time.
    #[command(
        override_usage = "run [options] <directory|s3://bucket/path>",
        next_help_heading = NATIVE_ONLY,
        after_help = "S3 settings come from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, \
                      AWS_ENDPOINT_URL and AWS_SERVER_SIDE_ENCRYPTION.",
        after_long_help = EXAMPLES,
        arg = formats::summary()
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
    /// Take a new snapshot after this much changed data, and buffer this much during an outage
    #[arg(long, value_name = "size", default_value = "512MiB", value_parser = parse_size)]
    full_size: u64,
    /// Record the server's hash this often, for `ekutl backup verify`
    ///
    /// A member applies no write while it hashes. The default is 5m up to 200 MB in use. Without
    /// this flag, a larger database is hashed only to compare a snapshot with two or more other
    /// endpoints.
    #[arg(long, value_name = "period", value_parser = parse_interval)]
    hash_interval: Option<Duration>,
    /// Wait at least this long between snapshots for changed users or roles
    #[arg(long, value_name = "period", default_value = "1m", value_parser = parse_interval)]
    auth_interval: Duration,
    /// Whether to follow a cluster that was restored or replaced, or to exit
    #[arg(long, value_name = "action", default_value = "follow", value_parser = ["follow", "stop"])]
    on_history_change: String,
    /// Exit with this code when --on-history-change=stop applies
    #[arg(long, value_name = "uint", default_value = "1", value_parser = clap::value_parser!(u8).range(1..))]
    history_change_exit_code: u8,
    /// Encrypt to this age recipient, or to those in this file; repeatable; needs --identity
    #[arg(long, value_name = "recipient")]
    encrypt_to: Vec<PathBuf>,
    #[command(flatten)]
    keys: IdentityArgs,
    /// Prune after each snapshot, and keep this many of the newest chains
    #[arg(long, value_name = "uint")]
    keep: Option<usize>,
    /// Prune after each snapshot, and keep what is needed to restore this far back
    #[arg(long, value_name = "period", value_parser = parse_period)]
    keep_for: Option<Duration>,
    /// Serve /metrics, /health and /livez on these comma-separated URLs
    #[arg(long, value_name = "urls", value_delimiter = ',', value_parser = monitoring::parse_url)]
    listen_metrics_urls: Vec<String>,
    /// Fail /health for this long after a gap or a change of history
    #[arg(long, value_name = "period", default_value = "1h", value_parser = parse_period)]
    incident_period: Duration,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

fn parse_interval(text: &str) -> Result<Duration, &'static str> {
    let interval = parse_period(text).ok().filter(|time| time.as_millis() >= 10);
    interval.ok_or("expected a duration of at least 10ms, such as 5s or 6h")
}

pub(in crate::cmd::ctl) fn run(args: &BackupArgs, context: &mut CtlContext) -> Result<(), Error> {
    let Command::Run(args) = &args.command;
    let location = match &args.args[..] {
        [location] if !location.is_empty() && location != "-" => Path::new(location),
        _ => return Err(Error::usage("backup run expects one directory or s3:// URL")),
    };
    if args.full_size == 0 {
        return Err(Error::usage("--full-size must be greater than 0"));
    }
    let keyring = keyring(args, location)?;
    let setup = context.configure()?;
    setup.expect_intended_target()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    let format = SummaryFormat::of(session.output.format);
    let settings = RecorderSettings {
        interval: args.interval,
        hash_interval: args.hash_interval.unwrap_or(DEFAULT_HASH_INTERVAL),
        hashes_any_size: args.hash_interval.is_some(),
        full_interval: args.full_interval,
        full_size: args.full_size,
        file_size: FILE_SIZE,
        auth_interval: args.auth_interval,
        on_history_change: match &*args.on_history_change {
            "stop" => OnHistoryChange::Stop,
            _ => OnHistoryChange::Follow,
        },
        keep: args.keep,
        keep_for: args.keep_for,
        incident_period: args.incident_period,
        full: args.full,
        once: args.once,
        timeout: session.timeout(),
        temporary: std::env::temp_dir(),
    };
    let recorder =
        BackupRecorder::new(location, &environment(), keyring, settings, Box::<Log>::default())?;
    // Only `--once` waits here. A service retries without a limit.
    if args.once {
        session.block_on(session.wait_until_ready())?;
    }
    let recorded = session.block_on(record(&recorder, &session.client, args))?;
    match recorded {
        Some(recorded) => Ok(format.write(&recorded, &mut context.out, |recorded, out| {
            writeln!(out, "Backed up to revision {} in {}", recorded.revision, recorded.chain)
        })?),
        None if args.once => Err(Error::with(Exit::Interrupted, "the backup was interrupted")),
        None => Ok(()),
    }
}

fn keyring(
    RunArgs { encrypt_to, keys, .. }: &RunArgs,
    location: &Path,
) -> Result<BackupKeyring, Error> {
    let identities = identities(&keys.identity);
    if encrypt_to.is_empty() {
        let hint = "add --encrypt-to with the public key, which `age-keygen -y FILE` prints";
        reject_age_name(location).map_err(|error| Error::usage(error.hint(hint)))?;
        if !keys.identity.is_empty() {
            return Err(Error::usage("--identity alone does not encrypt the backup").hint(hint));
        }
        // Only warn, because the variable can be meant for commands that read another backup.
        if !identities.is_empty() {
            warn(
                "ETCDKIT_IDENTITY_FILE has no effect without --encrypt-to, so new data is not encrypted",
            );
        }
    }
    let recipients = Recipients::parse(encrypt_to).map_err(Error::usage)?;
    Ok(BackupKeyring::for_writing(identities, recipients)?)
}

/// Runs the recorder with its signals and its monitoring.
async fn record(
    recorder: &Rc<BackupRecorder>,
    client: &Client,
    args: &RunArgs,
) -> Result<Option<Recorded>, Error> {
    let listen =
        |kind| signal(kind).map_err(|error| Error::new(format!("cannot handle signals: {error}")));
    let mut interrupt = listen(SignalKind::interrupt())?;
    let mut terminate = listen(SignalKind::terminate())?;
    let mut request = listen(SignalKind::user_defined1())?;
    // Ignore SIGHUP in a service. A supervisor or a log rotation may send it, and an exit would
    // discard buffered changes.
    let _ignored = if args.once { None } else { Some(listen(SignalKind::hangup())?) };
    let stop = async {
        loop {
            tokio::select! {
                _ = interrupt.recv() => break,
                _ = terminate.recv() => break,
                _ = request.recv() => recorder.request_snapshot(),
            }
        }
    };
    let addresses = args.listen_metrics_urls.iter();
    let listeners = try_join_all(addresses.map(|address| monitoring::bind(address))).await?;
    tokio::select! {
        recorded = recorder.run(client, Box::pin(stop)) => recorded.map_err(|error| match error {
            backup::Error::HistoryChanged(_) => {
                Error::from(error).with_exit(Exit::Status(args.history_change_exit_code))
            }
            other => other.into(),
        }),
        never = monitoring::run(recorder, listeners) => match never {},
    }
}

/// Writes lines to stderr, and a progress bar between them.
#[derive(Default)]
struct Log(Mutex<Option<Progress>>);

impl RecorderObserver for Log {
    fn note(&self, message: &str) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).take();
        let now = humantime::format_rfc3339_seconds(std::time::SystemTime::now());
        write_stderr(&format!("{now} {}\n", escape_controls(message)));
    }

    fn progress(&self, done: u64, total: u64) {
        let mut bar = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let bar = bar.get_or_insert_with(|| Progress::start(Mode::Native, "copying"));
        bar.set_total_bytes(total);
        bar.set_position(done);
    }
}
