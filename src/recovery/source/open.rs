//! Locks, checks and replays an input.

use std::path::{Path, PathBuf};

use super::losses::{Findings, Loss, LossKind, RefusedInput, is_behind_wal};
use super::replay::{describe_end, replay};
use crate::base::disk::{self, Lockable};
use crate::format::data_dir::{DataDir, Kind};
use crate::format::wal::{self, ScannedWal};
use crate::inspect::restored::member_around;
use crate::inspect::verify::{self, DatabaseFacts, Report, VerifyError};
use crate::inspect::{self, Database, OpenError, Opening};
use crate::recovery::{RecoveryInput, v2_keys};
use crate::store::{ReplayEnd, ReplayedStore};

/// What the keys are for. This decides which findings are losses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum InputUsage {
    /// The member may be running, and its users and roles do not matter.
    Read,
    /// A `db` file beside a broken WAL opens alone, because naming that file is the usual rescue.
    Serve,
    /// Like `Serve`, and v2 keys are a loss.
    Restore,
    /// Only damage that hides keys counts. The WAL stays, and other damage is copied as it is.
    Defragment,
}

/// The losses that the user has accepted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AcceptedLosses {
    Nothing,
    WrongHash,
    Everything,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Checks<'a> {
    pub(crate) usage: InputUsage,
    pub(crate) accept: AcceptedLosses,
    /// Refuse a wrong SHA-256 whatever `accept` says.
    pub(crate) requires_hash: bool,
    /// `None` replays only a stopped member. `Some(false)` ignores the WAL.
    pub(crate) replay: Option<bool>,
    /// `None` includes the uncommitted end of the WAL, unless that deletes a range.
    pub(crate) include_uncommitted: Option<bool>,
    /// Describes a part of the backup that the unpacking has left out.
    pub(crate) omitted: Option<&'a str>,
}

impl Checks<'_> {
    pub(crate) fn new(usage: InputUsage) -> Self {
        Self {
            usage,
            accept: AcceptedLosses::Nothing,
            requires_hash: false,
            replay: None,
            include_uncommitted: None,
            omitted: None,
        }
    }

    fn accepts(&self, loss: &Loss) -> bool {
        if self.requires_hash && loss.kind == LossKind::WrongHash {
            return false;
        }
        match self.accept {
            AcceptedLosses::Nothing => false,
            AcceptedLosses::WrongHash => loss.kind == LossKind::WrongHash,
            AcceptedLosses::Everything => true,
        }
    }

    fn is_rescue(&self) -> bool {
        matches!(self.usage, InputUsage::Serve | InputUsage::Restore)
    }
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum CheckedInputError {
    #[error(transparent)]
    Refused(#[from] RefusedInput),
    #[error(
        "{}: WAL entry {index} deletes a range of keys, and this member does not know whether the \
         cluster committed it", path.display()
    )]
    UncommittedDelete { path: PathBuf, index: u64 },
    #[error("{} is in use by a running server", file.display())]
    InUse { file: PathBuf },
    #[error(transparent)]
    Unreadable(#[from] VerifyError),
}

impl From<OpenError> for CheckedInputError {
    fn from(error: OpenError) -> Self {
        Self::Unreadable(error.into())
    }
}

/// An input that has no known loss, or whose losses the user has accepted.
pub(crate) struct CheckedInput {
    path: PathBuf,
    file: PathBuf,
    /// The directory whose WAL belongs to the database.
    member: Option<PathBuf>,
    wal_dir: Option<PathBuf>,
    is_behind_wal: bool,
    facts: Option<DatabaseFacts>,
    replayed: Option<ReplayedStore>,
    includes_uncommitted: bool,
    /// Keeps a server from changing what was checked. `None` if a server has the database.
    lock: Option<Lockable>,
    /// The accepted losses, the harmless damage, and the doubts of the replay.
    pub(crate) warnings: Vec<String>,
}

impl CheckedInput {
    /// Returns the path as it was given.
    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    pub(crate) fn database_file(&self) -> &Path {
        &self.file
    }

    /// Returns the database with its WAL applied. `None` means that the file is used as it is.
    pub(crate) fn replayed(&self) -> Option<&ReplayedStore> {
        self.replayed.as_ref()
    }

    /// Returns what the checks found in the database, unless it is unchecked or has been replayed.
    pub(crate) fn facts(&self) -> Option<&DatabaseFacts> {
        if self.replayed.is_some() { None } else { self.facts.as_ref() }
    }

    /// Frees the replayed database, for a caller that only needs to know where the replay ended.
    pub(crate) fn discard_replay(&mut self) {
        self.replayed = None;
    }

    /// Returns whether the replay went beyond the last entry that is known to be committed.
    pub(crate) fn includes_uncommitted(&self) -> bool {
        self.includes_uncommitted
    }

    /// Returns the directory whose WAL belongs to the database.
    pub(crate) fn member(&self) -> Option<&Path> {
        self.member.as_deref()
    }

    /// Returns the WAL directory, if it is outside the data directory.
    pub(crate) fn wal_dir(&self) -> Option<&Path> {
        self.wal_dir.as_deref()
    }

    pub(crate) fn is_running(&self) -> bool {
        self.lock.is_none()
    }

    /// Calls `read` on a view of the database that does not change.
    pub(crate) fn with_database<T, E: From<OpenError>>(
        &self,
        opening: &Opening,
        read: impl FnOnce(&Database<'_>) -> Result<T, E>,
    ) -> Result<T, E> {
        match &self.replayed {
            Some(replayed) => read(&Database::of(&*replayed.image)?),
            None => inspect::with_steady_database(&self.file, opening, read),
        }
    }

    /// Fails unless the user has accepted every loss. Accepted losses become a warning.
    fn accept(
        &mut self,
        path: &Path,
        losses: Vec<Loss>,
        checks: Checks<'_>,
    ) -> Result<(), RefusedInput> {
        let is_accepted = losses.iter().all(|loss| checks.accepts(loss));
        match RefusedInput::new(path, losses) {
            Some(refusal) if !is_accepted => return Err(refusal),
            accepted => self.warnings.extend(accepted.map(|refusal| refusal.to_string())),
        }
        Ok(())
    }

    fn replay_if_needed(
        &mut self,
        input: RecoveryInput<'_>,
        scanned: Option<&ScannedWal>,
        checks: Checks<'_>,
    ) -> Result<(), CheckedInputError> {
        // A replay builds the index of all keys, which a reader of an up-to-date file does not need.
        let needs_replay = checks.replay.unwrap_or(self.is_behind_wal || checks.is_rescue());
        // Skip the replay if bucket `key` is missing. A replay would create it, and so turn the input
        // into an empty store.
        if let Some(member) = self.member.clone()
            && needs_replay
            && !inspect::lacks_key_bucket(&self.file)
        {
            self.replay_wal(RecoveryInput { path: &member, ..input }, scanned, checks)?;
        }
        Ok(())
    }

    fn replay_wal(
        &mut self,
        input: RecoveryInput<'_>,
        scanned: Option<&ScannedWal>,
        checks: Checks<'_>,
    ) -> Result<(), CheckedInputError> {
        let end = replay_end(checks.include_uncommitted, self.is_running());
        let mut replayed = match replay(input, scanned, end) {
            Ok(replayed) => replayed,
            Err(error) if checks.is_rescue() && !self.path.is_dir() => {
                self.warnings.push(describe_lone_file(&self.path, &error));
                return Ok(());
            }
            Err(error) => {
                return Ok(self.accept(input.path, vec![Loss::of_replay(&error)], checks)?);
            }
        };
        // Treat corruption that the replay finds as a loss. For a stopped member, the checks have
        // already reported it.
        if let Some(corruption) = &replayed.corruption
            && checks.accept != AcceptedLosses::Everything
        {
            let loss = Loss { kind: LossKind::Wal, text: corruption.clone() };
            self.accept(input.path, vec![loss], checks)?;
        }
        let is_forced_read =
            checks.usage == InputUsage::Read && checks.accept == AcceptedLosses::Everything;
        if !is_forced_read {
            expect_no_range_delete(&self.path, &replayed, end)?;
        }
        self.includes_uncommitted = has_uncommitted(&replayed);
        let end = if self.is_running() { None } else { describe_end(&replayed) };
        for warning in std::mem::take(&mut replayed.warnings).into_iter().chain(end) {
            self.warnings.push(format!("{}: {warning}", self.path.display()));
        }
        self.replayed = Some(replayed);
        Ok(())
    }
}

/// Returns how far a reader replays the WAL. `include_uncommitted` is the user's choice, if any.
pub(crate) fn replay_end(include_uncommitted: Option<bool>, is_running: bool) -> ReplayEnd {
    match include_uncommitted {
        Some(true) => ReplayEnd::Last,
        // A running member commits or discards these entries within moments.
        None if !is_running => ReplayEnd::LastUnlessRangeDelete,
        None | Some(false) => ReplayEnd::Committed,
    }
}

fn expect_no_range_delete(
    path: &Path,
    replayed: &ReplayedStore,
    end: ReplayEnd,
) -> Result<(), CheckedInputError> {
    match replayed.uncommitted_writes.and_then(|writes| writes.range_delete) {
        Some(index) if end == ReplayEnd::LastUnlessRangeDelete => {
            Err(CheckedInputError::UncommittedDelete { path: path.to_owned(), index })
        }
        _ => Ok(()),
    }
}

fn has_uncommitted(replayed: &ReplayedStore) -> bool {
    replayed.uncommitted_writes.is_some_and(|writes| replayed.to > writes.after)
}

/// Returns whether [`open`] would include the uncommitted writes, for a caller that repairs damage.
///
/// Returns `None` if the input has no such writes, or is too damaged to replay.
pub(crate) fn decide_uncommitted(
    input: RecoveryInput<'_>,
    is_running: bool,
) -> Result<Option<bool>, CheckedInputError> {
    let end = replay_end(None, is_running);
    let Ok(replayed) = replay(input, None, end) else { return Ok(None) };
    expect_no_range_delete(input.path, &replayed, end)?;
    Ok(replayed.uncommitted_writes.map(|_| has_uncommitted(&replayed)))
}

/// Opens a snapshot, a database or a data directory. The module's docs list the steps.
pub(crate) fn open(
    input: RecoveryInput<'_>,
    checks: Checks<'_>,
) -> Result<CheckedInput, CheckedInputError> {
    let mut source = locate(input, checks)?;
    let scanned = run_checks(input, &mut source, checks)?;
    source.replay_if_needed(input, scanned.as_ref(), checks)?;
    Ok(source)
}

/// Like [`open`], for a reader that has assessed the input and shows the findings itself. It accepts
/// every loss.
pub(crate) fn open_assessed(
    input: RecoveryInput<'_>,
    report: &Report,
    mut scanned: Option<ScannedWal>,
) -> Result<CheckedInput, CheckedInputError> {
    let checks = Checks { accept: AcceptedLosses::Everything, ..Checks::new(InputUsage::Read) };
    let mut source = locate(input, checks)?;
    if report.kind == verify::Kind::DataDir {
        source.is_behind_wal = !source.is_running() && is_behind_wal(report);
    } else if source.member.is_some() {
        // The report is about a `db` file, and says nothing about the WAL beside it.
        scanned = run_checks(input, &mut source, checks)?;
    }
    source.replay_if_needed(input, scanned.as_ref(), checks)?;
    Ok(source)
}

/// Like [`open`], without the replay, for a caller that reads the WAL itself or does not need it.
pub(crate) fn check(
    input: RecoveryInput<'_>,
    checks: Checks<'_>,
) -> Result<CheckedInput, CheckedInputError> {
    let mut source = locate(input, checks)?;
    run_checks(input, &mut source, checks)?;
    Ok(source)
}

/// Finds the database and its WAL, and takes the lock.
fn locate(input: RecoveryInput<'_>, checks: Checks<'_>) -> Result<CheckedInput, CheckedInputError> {
    let kind = Kind::with_database(input.path).map_err(VerifyError::from)?;
    let file = kind.file();
    let is_directory = matches!(kind, Kind::DataDir(_));
    if is_directory && matches!(file.try_exists(), Ok(false)) {
        // No flag can accept this loss, so the refusal does not depend on `checks`.
        return Err(RefusedInput::without_database(input.path, &file).into());
    }
    let mut source = CheckedInput {
        path: input.path.to_owned(),
        lock: lock(&file, input.opening, checks)?,
        file,
        member: None,
        wal_dir: input.wal_dir.map(Path::to_owned),
        is_behind_wal: false,
        facts: None,
        replayed: None,
        includes_uncommitted: false,
        warnings: Vec::new(),
    };
    if checks.replay != Some(false) {
        source.member = match kind {
            Kind::DataDir(_) => Some(input.path.to_owned()),
            Kind::Database(_) | Kind::Snapshot(_) => match FileWal::of(input) {
                FileWal::InMember(member) => Some(member),
                FileWal::Missing(warning) if !source.is_running() => {
                    source.warnings.push(warning);
                    None
                }
                FileWal::Missing(_) | FileWal::None => None,
            },
            _ => None,
        };
    }
    Ok(source)
}

/// Runs the checks, and returns the WAL that they have read.
fn run_checks(
    input: RecoveryInput<'_>,
    source: &mut CheckedInput,
    checks: Checks<'_>,
) -> Result<Option<ScannedWal>, CheckedInputError> {
    if source.is_running() {
        return Ok(None);
    }
    let is_directory = input.path.is_dir();
    if !is_directory {
        // A file that is no database gets the reader's own error.
        inspect::with_database::<_, OpenError>(&source.file, input.opening, |_| Ok(()))?;
    }
    let mut found = find_losses(input, source, checks)?;
    found.losses.extend(checks.omitted.map(Loss::omission));
    if checks.usage == InputUsage::Restore && is_directory {
        match v2_keys::count_in(input, found.scanned.as_ref()) {
            Ok(0) => {}
            Ok(count) => {
                found.losses.push(Loss::omission(&v2_keys::describe("the restore", count)))
            }
            Err(error) => found.warnings.push(format!("cannot look for v2 keys: {error}")),
        }
    }
    source.accept(&found.path, found.losses, checks)?;
    source.warnings.extend(found.warnings);
    source.is_behind_wal = found.is_behind_wal;
    source.facts = found.database;
    Ok(found.scanned)
}

/// Takes the shared lock. Returns `None` for a running member that may be read.
fn lock(
    file: &Path,
    opening: &Opening,
    checks: Checks<'_>,
) -> Result<Option<Lockable>, CheckedInputError> {
    let handle = disk::open_read_only(file).map_err(OpenError::from)?;
    let is_locked = match opening.timeout {
        Some(timeout) if !checks.is_rescue() => {
            handle.lock_shared_within(file, timeout).map(|()| true)
        }
        _ => handle.try_lock_shared(file),
    };
    match is_locked {
        Ok(is_locked) if is_locked || checks.usage == InputUsage::Read => {
            Ok(is_locked.then_some(handle))
        }
        Ok(_) => Err(CheckedInputError::InUse { file: file.to_owned() }),
        Err(disk::Error::Locked { file }) if checks.usage != InputUsage::Read => {
            Err(CheckedInputError::InUse { file })
        }
        Err(error) => Err(OpenError::from(error).into()),
    }
}

/// The WAL that belongs to a database file.
pub(crate) enum FileWal {
    /// The file is no member's database.
    None,
    /// It is in this `member` directory.
    InMember(PathBuf),
    /// A stopped member's file may lack writes, as this warning says.
    Missing(String),
}

impl FileWal {
    pub(crate) fn of(input: RecoveryInput<'_>) -> Self {
        let Some(member) = member_around(input.path) else { return Self::None };
        let Ok(directory) = DataDir::open(&member) else { return Self::None };
        let directory = directory.with_wal_in(input.wal_dir);
        if input.wal_dir.is_some() || !matches!(wal::has_segments(directory.wal()), Ok(false)) {
            return Self::InMember(member);
        }
        let reason = format!("{}: no WAL found", directory.wal().display());
        Self::Missing(describe_lone_file(input.path, &reason))
    }
}

fn find_losses(
    input: RecoveryInput<'_>,
    source: &mut CheckedInput,
    checks: Checks<'_>,
) -> Result<Findings, VerifyError> {
    let alone = || Findings::of(RecoveryInput { path: &source.file, ..input }, checks.usage);
    let Some(member) = &source.member else { return alone() };
    let mut found = Findings::of(RecoveryInput { path: member, ..input }, checks.usage)?;
    if !checks.is_rescue() || input.path.is_dir() {
        return Ok(found);
    }
    // Only warn about a WAL that may lack its end, because it still adds writes to the database
    // file.
    let doubts = found.losses.extract_if(.., |loss| loss.kind == LossKind::WalEnd);
    found.warnings.extend(doubts.map(|loss| loss.text));
    let Some(first) = found.losses.first() else { return Ok(found) };
    let mut of_file = alone()?;
    if of_file.losses.is_empty() {
        of_file.warnings.insert(0, describe_lone_file(input.path, &first.text));
    }
    source.member = None;
    Ok(of_file)
}

pub(crate) fn describe_lone_file(file: &Path, reason: &dyn std::fmt::Display) -> String {
    let file = file.display();
    format!("{file} is read without its WAL, so the last writes may be missing: {reason}")
}
