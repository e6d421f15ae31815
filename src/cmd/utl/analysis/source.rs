//! Opens the database that an analysis command reads.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};

use crate::cmd::utl::source::{Purpose, Source};
use crate::cmd::utl::{Context, Failure};
use crate::inspect::analysis::Rows;

#[derive(Debug, clap::Args)]
pub(super) struct SourceArgs {
    /// Apply the data directory's WAL in memory first, to include the latest writes
    #[arg(long)]
    replay: bool,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "dir")]
    wal_dir: Option<PathBuf>,
}

impl SourceArgs {
    pub(super) fn new(replay: bool) -> Self {
        Self { replay, wal_dir: None }
    }

    pub(super) fn at<'a>(&'a self, path: &'a Path) -> Source<'a> {
        Source { path, wal_dir: self.wal_dir.as_deref() }
    }

    /// Calls `read` on a view of the database that does not change.
    pub(super) fn open<T>(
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

/// Returns the only positional argument.
pub(super) fn one_input<'a>(command: &str, args: &'a [OsString]) -> Result<&'a OsStr, Failure> {
    match args {
        [input] => Ok(input),
        _ => {
            Err(Failure::Args(format!("{command} takes one snapshot, database or data directory")))
        }
    }
}

/// Resolves a revision flag. The error names the revisions that the database has.
pub(super) fn resolve(rows: &Rows<'_>, revision: i64) -> Result<i64, Failure> {
    rows.resolve(revision).map_err(|error| {
        let (first, last) = (rows.compact_revision().max(1), rows.revision());
        Failure::new(format_args!("cannot read revision {revision}: {error}"))
            .with_hint(format_args!("the database has revisions {first} to {last}"))
    })
}
