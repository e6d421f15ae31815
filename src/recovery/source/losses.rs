//! Decides which findings of `verify` can change the keys of an input.

use std::fmt;
use std::path::{Path, PathBuf};

use super::{InputUsage, replay};
use crate::base::text::count;
use crate::format::bolt::check::Problem;
use crate::format::schema::Bucket;
use crate::format::wal::{Fault, ScannedWal};
use crate::inspect::verify::{
    As, DatabaseFacts, Examination, Finding, FindingCause, Report, Severity, VerifyError,
};
use crate::recovery::RecoveryInput;
use crate::recovery::assess::{Depth, assess, assess_and_scan, compare_with_wal};
use crate::store::ReplayError;

/// The number of findings that a refusal or the warnings spell out.
const MAX_LISTED: usize = 3;

/// Above this many rows or WAL entries, a reader compares the two only if it has found damage. The
/// comparison takes several times as long as a read.
const MAX_COMPARED: u64 = 50_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum LossKind {
    /// A part of the backup cannot be read, although it is intact.
    Omission,
    /// The WAL may be in another directory.
    NoWal,
    NoDatabase,
    WrongHash,
    /// A page or a row cannot be read, so nothing can be written from the database as it is.
    Unreadable,
    Database,
    Wal,
    /// The WAL seems to lack its end, but a crash can leave the same signs.
    WalEnd,
}

/// A reason why keys could be wrong or missing.
#[derive(Debug)]
pub(super) struct Loss {
    pub(super) kind: LossKind,
    pub(super) text: String,
}

impl Loss {
    pub(super) fn omission(text: &str) -> Self {
        Self { kind: LossKind::Omission, text: text.to_owned() }
    }

    pub(super) fn of_replay(error: &replay::Error) -> Self {
        let kind = match error {
            replay::Error::Replay(ReplayError::NoLog { .. }) => LossKind::NoWal,
            replay::Error::Replay(ReplayError::Disk(_)) | replay::Error::Copy(_) => {
                LossKind::Omission
            }
            replay::Error::Replay(ReplayError::Store(_)) => LossKind::Unreadable,
            replay::Error::Replay(_) => LossKind::Wal,
        };
        Self { kind, text: format!("cannot replay the WAL: {error}") }
    }

    fn of_finding(finding: &Finding) -> Self {
        let cause = &finding.cause;
        let kind = match cause {
            FindingCause::WalMissing => {
                let text = format!("{}: no WAL found", finding.file.display());
                return Self { kind: LossKind::NoWal, text };
            }
            FindingCause::SnapshotHash => LossKind::WrongHash,
            FindingCause::WalEnd if finding.severity == Severity::Unread => LossKind::WalEnd,
            FindingCause::Structure(Problem::Meta { .. }) => LossKind::Database,
            FindingCause::Structure(_)
            | FindingCause::Undecodable(_)
            | FindingCause::MissingBucket(_) => LossKind::Unreadable,
            other if concerns_wal(other) => LossKind::Wal,
            _ => LossKind::Database,
        };
        Self { kind, text: locate(finding) }
    }
}

/// The losses of an input. There is at least one.
#[derive(Debug)]
pub(crate) struct RefusedInput {
    /// What was checked. For a `db` file beside a WAL, this is the `member` directory.
    pub(crate) path: PathBuf,
    losses: Vec<Loss>,
}

impl RefusedInput {
    pub(super) fn new(path: &Path, mut losses: Vec<Loss>) -> Option<Self> {
        losses.sort_by_key(|loss| loss.kind);
        if losses.is_empty() {
            return None;
        }
        Some(Self { path: path.to_owned(), losses })
    }

    pub(super) fn without_database(path: &Path, file: &Path) -> Self {
        let text = format!("{}: the database is missing", file.display());
        Self { path: path.to_owned(), losses: vec![Loss { kind: LossKind::NoDatabase, text }] }
    }

    pub(crate) fn has(&self, kind: LossKind) -> bool {
        self.losses.iter().any(|loss| loss.kind == kind)
    }

    /// Returns whether `salvage` may recover more than a forced read.
    pub(crate) fn is_damage(&self) -> bool {
        self.losses.iter().any(|loss| !matches!(loss.kind, LossKind::Omission | LossKind::NoWal))
    }
}

impl fmt::Display for RefusedInput {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let path = self.path.display();
        if self.is_damage() {
            write!(f, "{path} is damaged, so keys could be wrong or missing")?;
        } else {
            write!(f, "{path} cannot be read completely, so keys could be missing")?;
        }
        for loss in self.losses.iter().take(MAX_LISTED) {
            write!(f, "\n{}", loss.text)?;
        }
        match describe_rest(self.losses.len()) {
            Some(rest) => write!(f, "\n{rest}"),
            None => Ok(()),
        }
    }
}

impl std::error::Error for RefusedInput {}

/// The findings of `verify`, divided by their effect on the keys.
pub(super) struct Findings {
    pub(super) path: PathBuf,
    pub(super) losses: Vec<Loss>,
    pub(super) warnings: Vec<String>,
    /// See [`is_behind_wal`].
    pub(super) is_behind_wal: bool,
    pub(super) database: Option<DatabaseFacts>,
    pub(super) scanned: Option<ScannedWal>,
}

impl Findings {
    pub(super) fn of(input: RecoveryInput<'_>, usage: InputUsage) -> Result<Self, VerifyError> {
        let limit = if usage == InputUsage::Read { Some(MAX_COMPARED) } else { None };
        let depth = Depth::MatchOnly { limit };
        let (mut found, scanned) = if usage == InputUsage::Defragment {
            (assess(input, Some(As::Database), depth)?, None)
        } else {
            assess_and_scan(input, Some(As::Database), depth, |_| {})?
        };
        let lacks_writes =
            needs_comparison(&found, usage) && compare_with_wal(input, &mut found.report);
        let (harmful, harmless): (Vec<_>, Vec<_>) = found
            .report
            .findings
            .iter()
            .filter(|finding| finding.severity >= Severity::Unread)
            .filter(|finding| usage != InputUsage::Defragment || !concerns_wal(&finding.cause))
            .partition(|finding| match finding.cause {
                FindingCause::DiffersFromWal if usage == InputUsage::Defragment => lacks_writes,
                _ => is_loss(&found, finding, usage),
            });
        let losses = harmful.into_iter().map(Loss::of_finding);
        Ok(Self {
            path: input.path.to_owned(),
            losses: losses.collect(),
            warnings: warnings(harmless, usage),
            is_behind_wal: is_behind_wal(&found.report),
            database: found.report.database.clone(),
            scanned,
        })
    }
}

/// Returns whether the WAL has entries that the database lacks, or may have.
pub(super) fn is_behind_wal(report: &Report) -> bool {
    let applied = report.database.as_ref().and_then(|facts| facts.consistent_index);
    match &report.log {
        Some(log) if log.exact => {
            let last_index = log.last_index.unwrap_or(0).max(log.snapshot_index);
            last_index > applied.unwrap_or(0)
        }
        // The WAL's last index is unknown, so assume that any WAL is ahead of the database.
        _ => !report.has(&FindingCause::WalMissing),
    }
}

/// Returns whether to compare the rows with their WAL entries, which finds a changed value.
fn needs_comparison(found: &Examination, usage: InputUsage) -> bool {
    let (Some(database), Some(log)) = (&found.report.database, &found.report.log) else {
        return false;
    };
    let mut damage = found.report.findings.iter().filter(|it| it.severity == Severity::Damaged);
    // The comparison is pointless if a loss is already certain, or if the WAL is unusable.
    let is_pointless = damage.any(|finding| match &finding.cause {
        // Zeroed values need the comparison, because the WAL can show that a client wrote the
        // zeros.
        FindingCause::ZeroedValue(_) => false,
        // A broken or foreign WAL proves nothing about the rows, so skip the comparison.
        FindingCause::IndexBelowSnapshot => usage == InputUsage::Defragment,
        // `is_loss` ignores the WAL for `Defragment`, so ask it as for `Restore`.
        cause if concerns_wal(cause) => is_loss(found, finding, InputUsage::Restore),
        _ => is_loss(found, finding, usage),
    });
    if is_pointless || found.matches_wal {
        return false;
    }
    if usage != InputUsage::Read {
        return true;
    }
    let before_first = log.first_index.unwrap_or(0).saturating_sub(1);
    let entries = log.last_index.unwrap_or(0).saturating_sub(before_first);
    let is_cheap = database.revisions.max(entries) <= MAX_COMPARED;
    let is_suspect = found.report.verdict() == Severity::Damaged;
    is_cheap || is_suspect
}

/// Returns whether a finding can affect the keys and leases, or the users that `usage` needs.
fn is_loss(found: &Examination, finding: &Finding, usage: InputUsage) -> bool {
    let cause = &finding.cause;
    if finding.severity != Severity::Damaged {
        return *cause == FindingCause::WalEnd;
    }
    if usage == InputUsage::Defragment && !may_hide_keys(cause) {
        return false;
    }
    let has_hash = found.report.database.as_ref().is_some_and(|facts| facts.trailer.is_some());
    match cause {
        FindingCause::Undecodable(bucket) | FindingCause::Inconsistent(bucket) => match bucket {
            Bucket::Key | Bucket::Meta | Bucket::Lease => true,
            // A restore writes new members, a new WAL and a new `.snap` file.
            Bucket::Members | Bucket::MembersRemoved | Bucket::Cluster => false,
            // Only `Serve` and `Restore` need these buckets. A snapshot's hash shows that the
            // cluster itself had this content, so nothing was lost.
            Bucket::Alarm | Bucket::Auth | Bucket::AuthRoles | Bucket::AuthUsers => {
                matches!(usage, InputUsage::Serve | InputUsage::Restore) && !has_hash
            }
        },
        FindingCause::Membership(_)
        | FindingCause::SnapFile
        | FindingCause::SnapStore(_)
        | FindingCause::WalStartsLate
        | FindingCause::Version => false,
        // The replay supplies the entries that the database lacks, or it fails.
        FindingCause::IndexBelowSnapshot => false,
        // An invalid meta page can hide the last transaction, which is no loss if the WAL has it.
        // `Defragment` ignores the findings about the WAL, so check here that the WAL is undamaged.
        FindingCause::Structure(Problem::Meta { .. }) => match &found.report.log {
            Some(log) => usage == InputUsage::Defragment && !log.exact,
            None => true,
        },
        FindingCause::Structure(Problem::Short { in_use, .. }) => !in_use.is_empty(),
        // Readers do not use the freelist, and writers build a new one.
        FindingCause::Structure(
            Problem::Freelist(_)
            | Problem::FreelistInTree
            | Problem::FreeOutside { .. }
            | Problem::FreeTwice { .. }
            | Problem::FreeInUse { .. }
            | Problem::FreeOrder { .. }
            | Problem::Unreachable { .. },
        ) => false,
        FindingCause::Wal(
            Fault::NoSnapshotRecord | Fault::Votes { .. } | Fault::SegmentName { .. },
        ) => false,
        FindingCause::Wal(fault) => !is_applied(found, finding, fault),
        _ => true,
    }
}

/// Returns whether rows may be unreachable. A defragmentation copies any other damage as it is.
fn may_hide_keys(cause: &FindingCause) -> bool {
    matches!(
        cause,
        FindingCause::Structure(_)
            | FindingCause::StaleRoot
            | FindingCause::MissingBucket(Bucket::Key)
            | FindingCause::Undecodable(Bucket::Key)
            | FindingCause::Inconsistent(Bucket::Key)
    )
}

/// Returns whether a finding is about the WAL or the `.snap` files, and not about the database.
fn concerns_wal(cause: &FindingCause) -> bool {
    matches!(
        cause,
        FindingCause::Wal(_)
            | FindingCause::WalEnd
            | FindingCause::WalMissing
            | FindingCause::WalStartsLate
            | FindingCause::NoWalMetadata
            | FindingCause::NoHardState
            | FindingCause::SnapFile
            | FindingCause::SnapStore(_)
            | FindingCause::ReceivedDatabase
            | FindingCause::IndexBeyondWal(_)
            | FindingCause::IndexBelowSnapshot
            | FindingCause::IndexMissing
            | FindingCause::OtherCluster
    )
}

/// Returns whether a fault of the WAL concerns only entries that the database has applied.
fn is_applied(found: &Examination, finding: &Finding, fault: &Fault) -> bool {
    let database = found.report.database.as_ref();
    let Some(applied) = database.and_then(|facts| facts.consistent_index) else { return false };
    if let Fault::Request { entry, .. }
    | Fault::Unserved { entry, .. }
    | Fault::EntryType { entry, .. }
    | Fault::Context { entry, .. } = fault
    {
        return *entry <= applied;
    }
    // The name of a segment has the index of its first entry.
    let segments = found.start_files.as_ref().map_or(&[][..], |files| &files.segments);
    let damaged = segments.iter().position(|name| finding.file.ends_with(name.to_string()));
    damaged.and_then(|at| segments.get(at + 1)).is_some_and(|next| next.index <= applied)
}

fn warnings(mut findings: Vec<&Finding>, usage: InputUsage) -> Vec<String> {
    let effect = if usage == InputUsage::Defragment { "hide keys" } else { "affect the keys" };
    let describe = |finding: &&Finding| match finding.severity {
        Severity::Unread => locate(finding),
        _ => format!("the input has damage that does not {effect}: {}", locate(finding)),
    };
    // List the doubts first, because they matter more than harmless damage.
    findings.sort_by_key(|finding| finding.severity);
    findings.iter().take(MAX_LISTED).map(describe).chain(describe_rest(findings.len())).collect()
}

fn describe_rest(total: usize) -> Option<String> {
    let rest = total.saturating_sub(MAX_LISTED) as u64;
    if rest == 0 {
        return None;
    }
    Some(format!("`ekutl verify` lists {}", count(rest, "more finding")))
}

/// Describes a finding without its severity.
fn locate(finding: &Finding) -> String {
    let byte = finding.place.byte.map(|byte| format!("byte {byte}: ")).unwrap_or_default();
    format!("{}: {byte}{}", finding.file.display(), finding.what)
}
