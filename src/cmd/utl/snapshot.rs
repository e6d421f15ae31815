//! `ekutl snapshot` and its `status` subcommand.
//!
//! Like etcdutl, `status` checks the argument count, then the path, then the output format.

mod list;

use std::ffi::OsString;
use std::fmt::Display;
use std::io::{self, Write};
use std::path::Path;
use std::time::Duration;

use super::super::Progress;
use super::super::output::{OutputOptions, Show, ShowError, humanize, json, table};
use super::verify::{self, VerifyArgs};
use super::{Mode, UtlContext, restore};
use crate::base::os::parallel;
use crate::cmd::parser::{NATIVE_ONLY, timeout_help};
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, ErrorKind, Exit, formats};
use crate::inspect::verify::find_wrong_hash;
use crate::inspect::{self, Status, StatusError};

/// Check, list or restore snapshots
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
            ekutl snapshot restore backup.db --config /etc/default/etcd --dry-run\n  \
            ekutl snapshot restore backups --to-rev 4711 --in-place --data-dir data",
        arg = timeout_help("Wait this long for a member to stop"),
        arg = formats::summary()
    )]
    Restore(Box<restore::RestoreArgs>),
    /// Show the hash, revision, key count and size of a snapshot
    ///
    /// ekutl also checks the SHA-256 at the end of the file, if there is one. If that is wrong, it
    /// prints the result and exits with code 1.
    #[command(
        override_usage = "status <filename>",
        after_long_help = "  ekutl snapshot status backup.db -w table",
        arg = reader_timeout(),
        arg = formats::status()
    )]
    Status(StatusArgs),
    #[command(next_help_heading = NATIVE_ONLY)]
    List(list::ListArgs),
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

pub(super) fn run(command: &Snapshot, context: &mut UtlContext) -> Result<Exit, Error> {
    match &command.command {
        Command::Restore(args) => restore::run(args, context).map(|()| Exit::Success),
        Command::Status(args) => status(args, context),
        Command::List(args) => list::run(args, context),
        Command::Verify(args) => verify::run(args, context),
    }
}

fn status(args: &StatusArgs, context: &mut UtlContext) -> Result<Exit, Error> {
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
    let checks_hash = checks_hash(&path, context);
    let (status, wrong_hash) = inspect::with_database(&path, &opening, |database| {
        let hash = || if checks_hash { find_wrong_hash(database) } else { Ok(None) };
        let (wrong_hash, status) = parallel::join(hash, || inspect::status(database));
        Ok::<_, StatusError>((status?, wrong_hash?))
    })?;
    drop(progress);
    if status.unnamed && context.mode == Mode::Native {
        context.note(format_args!(
            "{}: one of its {} keys has no name; `snapshot restore --bump-revision` added it, and \
             `get` and `verify` do not count it",
            path.display(),
            status.total_key
        ));
    }
    context.show(&output, &status)?;
    report_wrong_hash(wrong_hash, &path, context)
}

/// etcdutl does not read the SHA-256, and a data directory has none.
pub(super) fn checks_hash(path: &Path, context: &UtlContext) -> bool {
    context.mode == Mode::Native && !path.is_dir()
}

/// Ends a command that has printed its result for the file at `path`.
pub(super) fn report_wrong_hash(
    wrong_hash: Option<impl Display>,
    path: &Path,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    let Some(problem) = wrong_hash else { return Ok(Exit::Success) };
    context.out.flush()?;
    // The exit code reports a finding, so --strict-exit must not change it.
    let damage = Error::new(format!("{}: {problem}", path.display())).with_kind(ErrorKind::Damage);
    context.reader.explain(damage).report(context.mode);
    Ok(Exit::Error)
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
