//! Restores a target into a snapshot file, and reports what the file holds.

use std::path::Path;
use std::time::Duration;

use super::compact::{self, Estimate};
use super::database::{self, Replayed, Request};
use super::leases::FALLBACK_TTL;
use crate::backup::format::{Header, reason};
use crate::backup::select::Selection;
use crate::backup::{BackupCatalog, BackupKeyring, BackupTime, Error, OnProgress, RestorePoint};
use crate::base::diagnostic::Diagnostic;
use crate::base::disk::{AtomicFile, OnDisk, Open, Storage, Unsynced, parent_of};
use crate::base::text::size::humanize;
use crate::format::bolt::{Reader, trailer};
use crate::format::input::{HistoryRetention, Scratch};

/// The longest lease that etcd grants, in seconds.
const MAX_TTL: u64 = 9_000_000_000;
/// History is large if it adds half of the size and at least the first of these, or the second.
const MIN_NOTABLE_HISTORY: u64 = 1 << 20;
const LARGE_HISTORY: u64 = 256 << 20;

pub(crate) struct RestoreOptions {
    pub(crate) keyring: BackupKeyring,
    pub(crate) min_lease_ttl: Duration,
    pub(crate) history: HistoryRetention,
}

#[derive(Debug, serde::Serialize)]
pub(crate) struct Restored {
    pub(crate) revision: i64,
    pub(crate) chain: String,
    /// When the backup first saw the revision.
    pub(crate) time: Option<BackupTime>,
    /// The cluster may have had a later revision at the requested time.
    imprecise: bool,
    pub(crate) changes: u64,
    pub(crate) leases: usize,
    /// The IDs of the leases whose TTL is unknown, in hexadecimal.
    estimated_leases: Vec<String>,
    pub(crate) size_bytes: u64,
    pub(crate) warnings: Vec<String>,
}

impl BackupCatalog {
    /// Creates the snapshot `out`. It gets its name only when it is complete and durable.
    pub(crate) fn restore(
        &self,
        target: RestorePoint,
        out: &Path,
        options: &RestoreOptions,
        progress: OnProgress<'_>,
    ) -> Result<Restored, Error> {
        let failed = || Error::io(out.display());
        if out.symlink_metadata().is_ok() {
            let out = out.display();
            return Err(Error::invalid(
                Diagnostic::new(format!("{out} exists")).hint("give --out another path"),
            ));
        }
        let selection = self.select(target)?;
        let explain = |error| {
            let error = self.explain_with(error, selection.index, &options.keyring);
            self.suggest_later_snapshot(error, selection.index, selection.point.revision)
        };
        let chain = &self.chains[selection.index].unlock(&options.keyring).map_err(explain)?;
        let scratch = Scratch::new(parent_of(out)).map_err(failed())?;
        let create = |name: &str| {
            let temporary = scratch.path().join(name);
            let output = AtomicFile::create_at(out, &temporary).map_err(failed())?;
            let disk = Unsynced(OnDisk { no_mmap: true, locks: false });
            Ok::<_, Error>((output, disk.open(&temporary, Open::Write)?))
        };
        let (mut output, mut file) = create("db")?;
        let min_ttl = options.min_lease_ttl.as_secs().min(MAX_TTL).cast_signed();
        let point = selection.point;
        let history = options.history;
        let request = Request { chain, point, min_lease_ttl: min_ttl, history };
        let replayed = match database::write(&request, &file, progress) {
            Err(Error::Compacted(revision)) => return self.reject_revision(revision),
            replayed => replayed.map_err(explain)?,
        };
        let whole = file.length()?;
        let is_large = |estimate: &Estimate| has_large_history(whole, estimate.compacted(whole));
        let drops_unasked = replayed.estimate.as_ref().is_some_and(is_large);
        if history == HistoryRetention::Drop || drops_unasked {
            let source = file.window(whole)?;
            (output, file) = create("compacted")?;
            compact::write(&Reader::open(&*source)?, point.revision, &file)?;
        }
        let length = file.length()?;
        file.write_at(&trailer::digest(&*file.window(length)?, length)?, length)?;
        output.keep_existing().commit().map_err(failed())?;

        let head = chain.head()?;
        let imprecise = selection.imprecision.is_some();
        let mut warnings = Vec::from_iter(selection.imprecision.clone());
        warnings.extend(later_snapshot_warning(point.revision, head));
        if drops_unasked {
            warnings.push(format!(
                "the old revisions are left out, because {} could exceed the quota; `ekutl \
                 backup restore --compact=false` keeps them",
                humanize(whole)
            ));
        }
        warnings.extend(replay_warnings(&replayed, min_ttl));
        warnings.extend(self.unreadable_chain_warning(target));
        warnings.extend(self.auth_warning(&selection, head, &replayed));
        warnings.extend(self.history_warning(target, selection.index));
        Ok(Restored {
            revision: selection.point.revision,
            chain: chain.name.clone(),
            time: replayed.time.map(BackupTime),
            imprecise,
            changes: replayed.changes,
            leases: replayed.leases,
            estimated_leases: replayed
                .estimated_leases
                .iter()
                .map(|id| format!("{id:016x}"))
                .collect(),
            size_bytes: length + trailer::LENGTH,
            warnings,
        })
    }

    /// Names another source for `revision` if the chain at `index` is damaged or lacks its key.
    fn suggest_later_snapshot(&self, mut error: Error, index: usize, revision: i64) -> Error {
        let history = self.chains[index].head.as_ref().map(|head| &head.origin.history);
        let later = self.chains[index + 1..].iter().flat_map(|chain| &chain.head);
        let found = later.map(|head| &head.origin).rfind(|origin| {
            Some(&origin.history) == history
                && (origin.oldest()..=origin.revision).contains(&revision)
        });
        if let (Error::Damaged(cause) | Error::Identity(cause), Some(origin)) = (&mut error, found)
        {
            let hint = format!(
                "a later snapshot also has revision {revision}; to restore it, use --chain {} \
                 --to-rev {revision}",
                origin.name
            );
            cause.hints.insert(0, hint);
        }
        error
    }

    /// Warns if the latest state may be in the previous chain, which could not be read.
    fn unreadable_chain_warning(&self, target: RestorePoint) -> Option<String> {
        let [.., previous, _] = &self.chains[..] else { return None };
        if target != RestorePoint::Latest || !previous.is_unreadable {
            return None;
        }
        let problem = previous.end_problem.as_ref()?;
        Some(format!("the previous chain was not checked for later data: {problem}"))
    }

    /// Warns if the result lacks a change of users or roles that no snapshot has recorded yet.
    fn auth_warning(
        &self,
        selection: &Selection,
        head: &Header,
        replayed: &Replayed,
    ) -> Option<String> {
        let due = head.state.due.as_ref()?;
        let is_newest_chain = selection.index + 1 == self.chains.len();
        if due.reason != reason::AUTH_CHANGED || !is_newest_chain {
            return None;
        }
        let is_at_end = selection.point.revision == head.state.revision;
        let is_after_change = replayed.time >= Some(due.time);
        if !is_at_end && !is_after_change {
            return None;
        }
        Some(format!(
            "users or roles changed by {}, but the result has those of {}",
            BackupTime(due.time),
            BackupTime(head.origin.time)
        ))
    }

    /// Warns if the user may have meant the other side of a change of history.
    pub(in crate::backup) fn history_warning(
        &self,
        target: RestorePoint,
        index: usize,
    ) -> Option<String> {
        let RestorePoint::Revision(_) = target else { return None };
        let history = &self.chains[index].head.as_ref()?.origin.history;
        let origins =
            self.chains[index + 1..].iter().flat_map(|chain| &chain.head).map(|it| &it.origin);
        let mut others = origins.filter(|origin| origin.history != *history);
        if let Some(change) = others.clone().find(|it| it.reason == reason::HISTORY_CHANGED) {
            return Some(format!(
                "this revision is from before the cluster was restored or replaced, which the \
                 backup noticed at {}",
                BackupTime(change.time)
            ));
        }
        // Warn about any later history, because a restore with --mark-compacted looks like a
        // compaction.
        Some(format!(
            "the cluster may have been restored or replaced after this revision: the backup could \
             not confirm that {} continues it",
            others.next()?.name
        ))
    }
}

/// Warns if `revision` is older than the snapshot that it comes from.
fn later_snapshot_warning(revision: i64, Header { origin, .. }: &Header) -> Option<String> {
    if revision >= origin.revision {
        return None;
    }
    Some(format!(
        "revision {revision} comes from the snapshot of revision {}, so the result has the users, \
         roles and leases of {}",
        origin.revision,
        BackupTime(origin.time)
    ))
}

/// Warns of the leases whose TTL is unknown, and of each alarm.
fn replay_warnings(replayed: &Replayed, min_ttl: i64) -> Vec<String> {
    let mut warnings = Vec::new();
    if !replayed.estimated_leases.is_empty() {
        warnings.push(format!(
            "the backup could not look up the TTL of {} of the leases, which get {} seconds",
            replayed.estimated_leases.len(),
            FALLBACK_TTL.max(min_ttl)
        ));
    }
    for alarm in &replayed.alarms {
        warnings.push(format!(
            "the chain's snapshot has a {alarm} alarm, so the restored cluster rejects writes \
             until you run `ekctl alarm disarm --endpoints CLIENT_URLS`"
        ));
    }
    warnings
}

/// Returns whether a cluster that was within its quota may exceed it with the history.
fn has_large_history(bytes: u64, compacted: u64) -> bool {
    bytes.saturating_sub(compacted) >= (compacted / 2).clamp(MIN_NOTABLE_HISTORY, LARGE_HISTORY)
}
