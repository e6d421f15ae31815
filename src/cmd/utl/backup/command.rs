//! The `backup` subcommands, and what they share.

use std::ffi::OsString;
use std::path::Path;

use super::{list, prune, restore};
use crate::backup::{self, BackupCatalog, BackupKeyring};
use crate::cmd::analysis::SummaryFormat;
use crate::cmd::input::environment;
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::utl::UtlContext;
use crate::cmd::utl::cli::unused_timeout;
use crate::cmd::{Error, Exit, Mode, Progress, formats};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct BackupArgs {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Show the revisions and times that can be restored
    #[command(
        override_usage = "list [options] <location>",
        next_help_heading = NATIVE_ONLY,
        after_help = "Exit codes: 0 if all files are present, 1 if not or if --max-age or --strict \
                      fails, 2 if the backup cannot be read.",
        after_long_help = "  ekutl backup list s3://backups/etcd --max-age 1m",
        arg = unused_timeout(),
        arg = formats::summary()
    )]
    List(list::ListArgs),
    /// Write a snapshot of any recorded revision or time
    ///
    /// The default is the latest revision. Keys keep their revisions, versions and leases. Pass the
    /// result to `ekutl snapshot restore` or `etcdutl snapshot restore`.
    #[command(
        override_usage = "restore [options] <location> --out <file>",
        next_help_heading = NATIVE_ONLY,
        after_long_help = "  ekutl backup restore /var/backups/etcd --to-time '2m ago' --out before.db\n  \
                           ekutl backup restore s3://backups/etcd --to-rev 4711 --out before.db",
        arg = unused_timeout(),
        arg = formats::summary()
    )]
    Restore(restore::RestoreArgs),
    /// Replay the backup, and compare it with hashes from the server
    ///
    /// Without --identity, only the checksums of an encrypted chain are checked.
    #[command(
        override_usage = "verify [options] <location>",
        next_help_heading = NATIVE_ONLY,
        after_help = "Exit codes: 0 if the backup is sound, 1 if it is damaged, 2 if it cannot be read.",
        after_long_help = "  ekutl backup verify /var/backups/etcd",
        arg = unused_timeout(),
        arg = formats::summary()
    )]
    Verify(VerifyArgs),
    /// Remove old snapshots and their changes
    ///
    /// A chain is a snapshot and the changes after it. A chain stays if either --keep or --keep-for
    /// needs it. The newest chain always stays. So does the last chain from before the cluster was
    /// restored or replaced, for at least 30 days. An unfinished chain is removed once no recorder
    /// can finish it.
    #[command(
        override_usage = "prune [options] <location>",
        next_help_heading = NATIVE_ONLY,
        after_long_help = "  ekutl backup prune /var/backups/etcd --keep-for 7d --dry-run",
        arg = unused_timeout(),
        arg = formats::summary()
    )]
    Prune(prune::PruneArgs),
}

#[derive(Debug, clap::Args)]
pub(super) struct SourceArgs {
    /// Use only the chain with this name or number
    #[arg(long, value_name = "string")]
    chain: Option<String>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl SourceArgs {
    pub(super) fn open(&self) -> Result<BackupCatalog, Error> {
        open(&self.args, self.chain.as_deref())
    }

    /// Opens only the newest chain, unless the user chose another one.
    pub(super) fn open_newest(&self) -> Result<BackupCatalog, Error> {
        if self.chain.is_some() {
            return self.open();
        }
        BackupCatalog::open_newest(location(&self.args)?, &environment()).map_err(Error::from)
    }
}

#[derive(Debug, clap::Args)]
pub(super) struct VerifyArgs {
    /// Check only the newest chain
    #[arg(long)]
    newest: bool,
    #[command(flatten)]
    source: SourceArgs,
}

impl VerifyArgs {
    pub(super) fn open(&self) -> Result<BackupCatalog, Error> {
        match (self.newest, &self.source.chain) {
            (false, _) => self.source.open(),
            (true, None) => self.source.open_newest(),
            (true, Some(_)) => Err(Error::usage("use either --newest or --chain")),
        }
    }
}

pub(super) fn open(args: &[OsString], chain: Option<&str>) -> Result<BackupCatalog, Error> {
    BackupCatalog::open(location(args)?, chain, &environment()).map_err(Error::from)
}

fn location(args: &[OsString]) -> Result<&Path, Error> {
    match args {
        [location] if !location.is_empty() => Ok(Path::new(location)),
        _ => Err(Error::usage("expected one backup directory or s3:// URL")),
    }
}

pub(super) fn keyring(context: &UtlContext) -> BackupKeyring {
    BackupKeyring::for_reading(context.reader.options.identities.clone())
}

/// Runs `work` with a progress bar.
pub(super) fn with_progress<T>(
    context: &UtlContext,
    activity: &str,
    work: impl FnOnce(&dyn Fn(u64, u64)) -> Result<T, backup::Error>,
) -> Result<T, Error> {
    let progress = Progress::start(context.mode, activity);
    work(&|done, total| progress.update(done, total)).map_err(Error::from)
}

pub(in crate::cmd::utl) fn run(args: &BackupArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let output = context.output()?;
    let format = SummaryFormat::of(output.format);
    // Use another exit code for a failure, because 1 is a verdict of `list` and `verify`.
    let no_verdict = |failure: Error| match failure.exit(Mode::Native) {
        Exit::BadArgs => failure,
        _ => failure.with_exit(Exit::CannotTell),
    };
    match &args.command {
        Command::List(args) => list::list(args, format, context).map_err(no_verdict),
        Command::Verify(args) => list::verify(args, format, context).map_err(no_verdict),
        Command::Restore(args) => restore::run(args, format, context),
        Command::Prune(args) => prune::run(args, format, context),
    }
}
