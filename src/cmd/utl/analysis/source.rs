//! Opens the database that an analysis command reads.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::key_file::{KeyInput, StoredKeys};
use crate::analysis::SourceError;
use crate::analysis::seed::Verify;
use crate::cmd::analysis::ChecksumArgs;
use crate::cmd::output::{Format, OutputOptions, escape_controls};
use crate::cmd::utl::source::{Purpose, Source};
use crate::cmd::utl::{Context, Failure, hints};
use crate::cmd::{Exit, Mode, Output};
use crate::inspect::Opening;
use crate::inspect::analysis::{FileSource, Rows};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct SourceArgs {
    /// Apply the data directory's WAL in memory first, to include the latest writes
    #[arg(long)]
    pub(super) replay: bool,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "dir")]
    wal_dir: Option<PathBuf>,
    #[command(flatten)]
    checksum: ChecksumArgs,
}

impl SourceArgs {
    pub(in crate::cmd::utl) fn new(replay: bool) -> Self {
        Self { replay, wal_dir: None, checksum: ChecksumArgs::default() }
    }

    /// Opens a database or a key file. `--replay` rules out a key file, which has no WAL.
    pub(super) fn input(&self, argument: &OsStr, context: &Context) -> Result<KeyInput, Failure> {
        if self.replay {
            return context.database(argument).map(KeyInput::Database);
        }
        KeyInput::open(argument, self.checksum.verify(Verify::IfHeader), context)
    }

    pub(in crate::cmd::utl) fn at<'a>(&'a self, path: &'a Path) -> Source<'a> {
        Source { path, wal_dir: self.wal_dir.as_deref() }
    }

    /// Calls `read` on a view of the database that does not change.
    pub(in crate::cmd::utl) fn open<T>(
        &self,
        path: &Path,
        purpose: Purpose,
        context: &mut Context,
        read: impl FnOnce(&Rows<'_>, &mut Context) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        self.at(path).read(self.replay.then_some(purpose), context, |database, context| {
            read(&Rows::open(database)?, context)
        })
    }
}

/// Warns if a snapshot's SHA-256 is wrong. Use it if the output can be written to a cluster.
pub(super) fn warn_if_damaged(
    rows: &Rows<'_>,
    path: &Path,
    context: &Context,
) -> Result<(), Failure> {
    if rows.has_wrong_hash().map_err(Failure::new)? {
        context.note(format_args!(
            "warning: {} is damaged: its SHA-256 does not match, so a key or value may be wrong",
            path.display()
        ));
    }
    Ok(())
}

/// Returns the only positional argument.
pub(in crate::cmd::utl) fn one_input<'a>(
    command: &str,
    args: &'a [OsString],
) -> Result<&'a OsStr, Failure> {
    match args {
        [input] => Ok(input),
        _ => {
            Err(Failure::Args(format!("{command} takes one snapshot, database or data directory")))
        }
    }
}

/// Resolves a revision flag. The error names the revisions that the database has.
pub(in crate::cmd::utl) fn resolve(rows: &Rows<'_>, revision: i64) -> Result<i64, Failure> {
    rows.resolve(revision).map_err(|error| {
        let (first, last) = (rows.compact_revision().max(1), rows.revision());
        Failure::new(format_args!("cannot read revision {revision}: {error}"))
            .with_hint(format_args!("the database has revisions {first} to {last}"))
    })
}

/// Opens the database at the value of a revision flag.
pub(in crate::cmd::utl) fn file_source<'r>(
    rows: &'r Rows<'r>,
    revision: i64,
) -> Result<FileSource<'r>, Failure> {
    Ok(FileSource::new(rows, resolve(rows, revision)?)?)
}

/// Returns the format that `--write-out` names, including those that etcdutl lacks.
pub(super) fn native_output(context: &Context) -> Result<OutputOptions, Failure> {
    Format::named_by_us(&context.write_out).map(OutputOptions::of).ok_or(Failure::UnknownFormat)
}

/// Opens an input for another tool, as `ekutl` does with `--replay`. The error includes its hint.
pub(in crate::cmd) fn read_backup<T>(
    input: &OsStr,
    revision: i64,
    verify: Verify,
    read: impl FnOnce(StoredKeys<'_>) -> T,
) -> Result<T, String> {
    crate::signals::exit_on_sigbus(Exit::CannotTell.code());
    let mut context = Context {
        mode: Mode::Native,
        write_out: String::new(),
        opening: Opening { temporary: std::env::temp_dir(), ..Opening::default() },
        wait: Duration::ZERO,
        given: Vec::new(),
        out: Output::stdout(),
        input_args: Default::default(),
        inputs: Default::default(),
    };
    let result = KeyInput::open(input, verify, &context).and_then(|input| {
        let args = SourceArgs::new(input.is_data_dir());
        input.read(&args, revision, Purpose::Complete, &mut context, |keys, _| Ok(read(keys)))
    });
    result.map_err(|failure| {
        let hint = hints::hint(&failure, &context).map(|hint| format!("\nhint: {hint}"));
        let text = failure.text(Mode::Native) + &hint.unwrap_or_default();
        escape_controls(&context.display(&text)).into_owned()
    })
}

impl From<SourceError> for Failure {
    fn from(error: SourceError) -> Self {
        match error {
            SourceError::Output(error) => Self::Stdout(error),
            SourceError::Read(error) => {
                error.downcast().map_or_else(Self::new, |error| Self::History(*error))
            }
        }
    }
}
