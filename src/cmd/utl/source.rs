//! Opens the database that a command reads, with or without a replay of its WAL.

use std::path::Path;

use super::context::describe_unapplied;
use super::{Context, Failure};
use crate::cmd::Progress;
use crate::inspect::{self, Database, DiskError, Unapplied};
use crate::recovery::{self, WalHistory, with_wal_history};
use crate::store::{self, ReplayError, Replayed};

/// How often a running member is read before an error counts.
const LIVE_ATTEMPTS: usize = 3;

/// What the data is for. This decides which inputs a replay accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// A partial answer is useful, so a corrupt WAL tail is a warning.
    Inspect,
    /// The result must be complete, so a corrupt WAL tail is an error.
    Complete,
    /// Like `Complete`, and the member must be stopped.
    Restore,
}

/// A snapshot, database file or data directory.
#[derive(Debug, Clone, Copy)]
pub(super) struct Source<'a> {
    pub(super) path: &'a Path,
    pub(super) wal_dir: Option<&'a Path>,
}

impl Source<'_> {
    /// Calls `read` on a view of the database that does not change.
    pub(super) fn read<T>(
        self,
        replay: Option<Purpose>,
        context: &mut Context,
        read: impl FnOnce(&Database<'_>, &mut Context) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        if let Some(purpose) = replay {
            let replayed = self.replay(purpose, context)?;
            return read(&Database::of(&*replayed.image)?, context);
        }
        inspect::with_steady_database(self.path, &context.opening.clone(), |database| {
            self.suggest_replay(self.unapplied(database), context);
            read(database, context)
        })
    }

    /// Calls `read` with the history that the database and the WAL hold together.
    pub(super) fn read_wal_history<T>(
        self,
        context: &mut Context,
        read: impl FnOnce(&WalHistory<'_>, &mut Context) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let opening = context.opening.clone();
        let input = recovery::Input { path: self.path, wal_dir: self.wal_dir, opening: &opening };
        let progress = Progress::start(context.mode, "reading the WAL");
        with_wal_history(input, |history| {
            drop(progress);
            for warning in &history.warnings {
                context.note(format_args!("warning: {}: {warning}", self.path.display()));
            }
            read(history, context)
        })?
    }

    /// Applies the WAL in memory, and reports every write that may be missing or wrong.
    pub(super) fn replay(self, purpose: Purpose, context: &Context) -> Result<Replayed, Failure> {
        let wait = context.opening.timeout.filter(|_| purpose != Purpose::Restore);
        let opening = store::ReplayOptions { no_mmap: context.opening.no_mmap, wait };
        let progress = Progress::start(context.mode, "replaying the WAL");
        let replayed = match store::replay(self.path, self.wal_dir, opening) {
            Err(ReplayError::Disk(DiskError::Locked { file }))
                if wait.is_none() && purpose != Purpose::Restore =>
            {
                self.replay_live(&file, opening, context)?
            }
            replayed => replayed?,
        };
        drop(progress);
        if let Some(corruption) = &replayed.corruption
            && purpose != Purpose::Inspect
        {
            return Err(Failure::Damaged(corruption.clone()));
        }
        let path = self.path.display();
        for warning in &replayed.warnings {
            context.note(format_args!("warning: {path}: {warning}"));
        }
        if replayed.to < replayed.last {
            context.note(format_args!(
                "warning: {path}: WAL entries after {} are omitted, because this member did not \
                 record them as committed\n\
                 hint: compare the members with `ekutl verify`, and use the one with the highest \
                 commit index. If every member omits them, `ekutl salvage --include-uncommitted` \
                 keeps them",
                replayed.to
            ));
        }
        Ok(replayed)
    }

    /// Replays onto a copy of a running server's database.
    fn replay_live(
        self,
        database: &Path,
        opening: store::ReplayOptions,
        context: &Context,
    ) -> Result<Replayed, Failure> {
        let mut attempt = 1;
        loop {
            let copy = inspect::consistent_copy(database, &context.opening)?;
            match store::replay_live(self.path, self.wal_dir, copy.into(), opening) {
                // The server may have been writing a record, or adding or purging a segment.
                Err(_) if attempt < LIVE_ATTEMPTS => attempt += 1,
                replayed => return Ok(replayed?),
            }
        }
    }

    /// Compares the WAL with `database`. Returns `None` for a file.
    pub(super) fn unapplied(self, database: &Database<'_>) -> Option<Unapplied> {
        inspect::unapplied(self.path, self.wal_dir, inspect::applied(database))
    }

    /// Reports the WAL entries that a read without a replay misses.
    pub(super) fn suggest_replay(self, unapplied: Option<Unapplied>, context: &Context) {
        if let Some(beyond) = unapplied
            && let Some(message) = describe_unapplied(&beyond)
        {
            let hint = if beyond.ahead.is_ok() { "; pass --replay to include them" } else { "" };
            context.note(format_args!("{}: {message}{hint}", self.path.display()));
        }
    }
}

impl From<recovery::Error> for Failure {
    fn from(error: recovery::Error) -> Self {
        match error.hint() {
            Some(hint) => Self::new(&error).with_hint(hint),
            None => Self::new(&error),
        }
    }
}
