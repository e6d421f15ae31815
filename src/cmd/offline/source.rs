//! Opens the database that a command reads, with or without a replay of its WAL.

use std::path::Path;

use super::Reader;
use crate::cmd::{Error, ErrorKind, Progress};
use crate::data_dir::DataDir;
use crate::diagnostic::Diagnostic;
use crate::inspect::{
    self, Database, DiskError, OpenError, Opening, Unapplied, UnappliedCount, UnappliedError,
};
use crate::maintain::RestoreError;
use crate::recovery::{self, WalHistory, WalUse, with_wal_history};
use crate::store::{self, ReplayError, Replayed};
use crate::text::count;

/// How often a running member is read before an error counts.
const LIVE_ATTEMPTS: usize = 3;

const USE_WAL_DIR: &str = "if the WAL is stored elsewhere, use --wal-dir";

/// What the data is for. This decides which inputs a replay accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// A partial answer is useful, so a corrupt WAL tail is a warning.
    Inspect,
    /// The result must be complete, so a corrupt WAL tail is an error.
    Complete,
    /// Like `Complete`, and the member must be stopped.
    Restore,
}

/// A snapshot, database file or data directory.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Source<'a> {
    pub(crate) path: &'a Path,
    pub(crate) wal_dir: Option<&'a Path>,
}

impl Source<'_> {
    /// Calls `read` on a view of the database that does not change. `read` also gets the `context`.
    pub(crate) fn read<C: AsRef<Reader>, T>(
        self,
        replay: Option<Purpose>,
        context: &mut C,
        read: impl FnOnce(&Database<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        if let Some(purpose) = replay {
            let replayed = self.replay(purpose, context.as_ref())?;
            return read(&Database::of(&*replayed.image)?, context);
        }
        inspect::with_steady_database(self.path, &context.as_ref().opening.clone(), |database| {
            self.suggest_replay(self.unapplied(database), context.as_ref());
            read(database, context)
        })
    }

    /// Calls `read` with the history that the database and the WAL hold together.
    pub(crate) fn read_wal_history<C: AsRef<Reader>, T>(
        self,
        context: &mut C,
        read: impl FnOnce(&WalHistory<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        self.read_wal_for(WalUse::Changes, context, read)
    }

    /// Like [`Self::read_wal_history`], and chooses what the history is for.
    pub(crate) fn read_wal_for<C: AsRef<Reader>, T>(
        self,
        usage: WalUse,
        context: &mut C,
        read: impl FnOnce(&WalHistory<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let opening = context.as_ref().opening.clone();
        let input = recovery::Input { path: self.path, wal_dir: self.wal_dir, opening: &opening };
        let progress = Progress::start(context.as_ref().mode, "reading the WAL");
        with_wal_history(input, usage, |history| {
            drop(progress);
            for warning in &history.warnings {
                context.as_ref().warn(format_args!("{}: {warning}", self.path.display()));
            }
            read(history, context)
        })?
    }

    /// Applies the WAL in memory, and reports every write that may be missing or wrong.
    pub(crate) fn replay(self, purpose: Purpose, reader: &Reader) -> Result<Replayed, Error> {
        let wait = reader.opening.timeout.filter(|_| purpose != Purpose::Restore);
        let opening = store::ReplayOptions { no_mmap: reader.opening.no_mmap, wait };
        let progress = Progress::start(reader.mode, "replaying the WAL");
        let mut is_live = false;
        let replayed = match store::replay(self.path, self.wal_dir, opening) {
            Err(ReplayError::Disk(DiskError::Locked { file }))
                if wait.is_none() && purpose != Purpose::Restore =>
            {
                is_live = true;
                self.replay_live(&file, opening, reader)?
            }
            Err(error) if purpose == Purpose::Restore => return Err(restore_error(error)),
            replayed => replayed.map_err(|error| read_error(error, reader))?,
        };
        drop(progress);
        if let Some(corruption) = &replayed.corruption
            && purpose != Purpose::Inspect
        {
            return Err(Error::new(corruption).with_kind(ErrorKind::Damage));
        }
        let path = self.path.display();
        for warning in &replayed.warnings {
            reader.warn(format_args!("{path}: {warning}"));
        }
        // The preflight of a restore reports this.
        if !is_live && purpose != Purpose::Restore {
            self.warn_about_end(reader);
        }
        if replayed.to < replayed.last && is_live {
            // A running member records the commit of its last entries only with its next write.
            reader.note(format_args!(
                "{path}: the member is running, so its newest entries, after {}, are omitted",
                replayed.to
            ));
        } else if replayed.to < replayed.last {
            let text = format!(
                "{path}: WAL entries after {} are omitted, because this member did not record \
                 them as committed",
                replayed.to
            );
            let hint = "compare the members with `ekutl verify`, and use the one with the highest \
                 commit index. If every member omits them, `ekutl salvage --include-uncommitted` \
                 keeps them";
            reader.note(Diagnostic::warning(text).hint(hint));
        }
        Ok(replayed)
    }

    /// Warns if the WAL may have lost its end, which a replay takes for a torn write or for nothing.
    fn warn_about_end(self, reader: &Reader) {
        let Ok(directory) = DataDir::open(self.path) else { return };
        let (snap, no_mmap) = (directory.snap(), reader.opening.no_mmap);
        let wal = self.wal_dir.unwrap_or(directory.wal());
        let source = inspect::logs::Source { wal, is_segment: false, snap: Some(&snap), no_mmap };
        if let Some(end) = source.end_problem() {
            reader.warn(format_args!("{}: the last writes may be missing: {end}", wal.display()));
        }
    }

    /// Replays onto a copy of a running server's database.
    fn replay_live(
        self,
        database: &Path,
        opening: store::ReplayOptions,
        reader: &Reader,
    ) -> Result<Replayed, Error> {
        let mut attempt = 1;
        loop {
            let copy = inspect::consistent_copy(database, &reader.opening)?;
            match store::replay_live(self.path, self.wal_dir, copy.into(), opening) {
                // The server may have been writing a record, or adding or purging a segment.
                Err(_) if attempt < LIVE_ATTEMPTS => attempt += 1,
                replayed => return replayed.map_err(|error| read_error(error, reader)),
            }
        }
    }

    /// Compares the WAL with `database`. Returns `None` for a file.
    pub(crate) fn unapplied(self, database: &Database<'_>) -> Option<Unapplied> {
        inspect::unapplied(self.path, self.wal_dir, inspect::applied(database))
    }

    /// Reports the WAL entries that a read without a replay misses.
    pub(crate) fn suggest_replay(self, unapplied: Option<Unapplied>, reader: &Reader) {
        if let Some(beyond) = unapplied
            && let Some(message) = describe_unapplied(&beyond)
        {
            let hint = match beyond.ahead {
                Ok(_) => "; pass --replay to include them".to_owned(),
                Err(UnappliedError::NoLog { .. }) if reader.accepts_wal_dir => {
                    format!("; {USE_WAL_DIR}")
                }
                Err(_) => String::new(),
            };
            reader.note(format_args!("{}: {message}{hint}", self.path.display()));
        }
    }
}

/// Describes the WAL entries that a database lacks. Returns `None` if there are none.
pub(crate) fn describe_unapplied(beyond: &Unapplied) -> Option<String> {
    Some(match beyond.ahead {
        Ok(UnappliedCount { entries: 0, .. }) => return None,
        Ok(UnappliedCount { entries, committed }) => format!(
            "the WAL has {} beyond the database ({committed} known to be committed)",
            count(entries, "entry")
        ),
        // The error's own text names --wal-dir, which some commands lack.
        Err(UnappliedError::NoLog { ref folder }) => {
            format!("could not check the WAL for newer entries: {}: no WAL found", folder.display())
        }
        Err(ref error) => format!("could not check the WAL for newer entries: {error}"),
    })
}

/// Describes the writes that `file` lacks, if it is a member's database and its WAL has more.
pub(crate) fn describe_unread_wal(file: &Path) -> Option<String> {
    let member = inspect::restored::member_around(file)?;
    let applied = inspect::with_database::<_, OpenError>(file, &Opening::default(), |database| {
        Ok(inspect::applied(database))
    });
    let message = describe_unapplied(&inspect::unapplied(&member, None, applied.ok()?)?)?;
    Some(format!("acknowledged writes may be missing: {message}"))
}

fn read_error(error: ReplayError, reader: &Reader) -> Error {
    let has_hint = matches!(error, ReplayError::NoLog { .. }) && reader.accepts_wal_dir;
    Error::from(error).hints(has_hint.then_some(USE_WAL_DIR))
}

/// A restore has other flags for the WAL, and needs a stopped member.
fn restore_error(error: ReplayError) -> Error {
    match error {
        ReplayError::NoLog { .. } => Error::new(&error).hint(
            "name its directory with --source-wal-dir, or restore only member/snap/db with \
                 --skip-hash-check",
        ),
        ReplayError::Disk(DiskError::Locked { file }) => RestoreError::InUse { file }.into(),
        error => error.into(),
    }
}
