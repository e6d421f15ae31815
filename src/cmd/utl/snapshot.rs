//! `ekutl snapshot` and its `status` subcommand.
//!
//! Like etcdutl, `status` checks the argument count, then the path, then the output format.

use std::ffi::OsString;
use std::io::{self, Write};
use std::time::Duration;

use super::super::Progress;
use super::super::output::{OutputOptions, Show, ShowError, humanize, json, table};
use super::verify::{self, VerifyArgs};
use super::{Context, Mode, restore};
use crate::cmd::parser::{NATIVE_ONLY, timeout_help};
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, Exit, formats};
use crate::inspect::{self, Status};

/// Show the status of a snapshot, or restore it
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "snapshot <subcommand>",
    after_long_help = "  ekutl snapshot status backup.db"
)]
pub(super) struct Snapshot {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Create the data directory of a new cluster from a backup
    ///
    /// The input is a snapshot, or the data directory of a stopped member, whose WAL is then
    /// replayed. The target directory must be missing or empty, unless ekutl gets --in-place or
    /// --config.
    #[command(
        override_usage = "restore <filename> --data-dir {output dir} [options]",
        after_long_help = "  ekutl snapshot restore backup.db.gz --data-dir /var/lib/etcd\n  \
            ekutl snapshot restore backup.db --config /etc/default/etcd\n  \
            ekutl snapshot restore backups --to-rev 4711 --in-place --data-dir data",
        arg = timeout_help("Wait this long for a member to stop"),
        arg = formats::no_effect()
    )]
    Restore(Box<restore::RestoreArgs>),
    /// Show the hash, revision, key count and size of a snapshot
    #[command(
        override_usage = "status <filename>",
        after_long_help = "  ekutl snapshot status backup.db -w table",
        arg = reader_timeout(),
        arg = formats::status()
    )]
    Status(StatusArgs),
    /// Check a snapshot for damage, as `ekutl verify` does
    #[command(long_about = None, next_help_heading = NATIVE_ONLY)]
    Verify(VerifyArgs),
}

impl Snapshot {
    pub(super) fn is_verify(&self) -> bool {
        matches!(self.command, Command::Verify(_))
    }
}

#[derive(Debug, clap::Args)]
struct StatusArgs {
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(command: &Snapshot, context: &mut Context) -> Result<Exit, Error> {
    match &command.command {
        Command::Restore(args) => restore::run(args, context).map(|()| Exit::Success),
        Command::Status(args) => status(args, context).map(|()| Exit::Success),
        Command::Verify(args) => verify::run(args, context),
    }
}

fn status(args: &StatusArgs, context: &mut Context) -> Result<(), Error> {
    let [file] = &args.args[..] else {
        return Err(Error::usage("snapshot status requires exactly one argument"));
    };
    let path = context.reader.database(file)?;
    let output = context.output()?;
    let mut opening = context.reader.opening.clone();
    if context.mode == Mode::Compat {
        // etcdutl ignores `--timeout` here, and waits for the lock forever.
        opening.timeout = Some(Duration::ZERO);
    }
    let progress = Progress::start(context.mode, "checking and hashing");
    let status = inspect::with_database(&path, &opening, inspect::status)?;
    drop(progress);
    if status.unnamed && context.mode == Mode::Native {
        context.note(format_args!(
            "{}: one of its {} keys has no name; `snapshot restore --bump-revision` added it, and \
             `get` and `verify` do not count it",
            path.display(),
            status.total_key
        ));
    }
    context.show(&output, &status)
}

impl Status {
    fn row(&self) -> Vec<String> {
        vec![
            format!("{:x}", self.hash),
            self.revision.to_string(),
            self.total_key.to_string(),
            humanize(self.total_size),
            self.version.clone(),
        ]
    }
}

impl Show for Status {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "{}", self.row().join(", "))
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object_as(output.encoding(), out, |object| {
            object.value("hash", self.hash)?;
            object.value("revision", self.revision)?;
            object.value("totalKey", self.total_key)?;
            object.value("totalSize", self.total_size)?;
            object.always_text("version", &self.version)
        })
    }

    fn fields(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        writeln!(out, "\"Hash\" : {}", self.hash)?;
        writeln!(out, "\"Revision\" : {}", self.revision)?;
        writeln!(out, "\"Keys\" : {}", self.total_key)?;
        writeln!(out, "\"Size\" : {}", self.total_size)?;
        Ok(writeln!(out, "\"Version\" : {}", self.version)?)
    }

    fn table(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        let headings = ["hash", "revision", "total keys", "total size", "version"];
        Ok(table::draw_full_width(out, &headings, &[self.row()])?)
    }
}
