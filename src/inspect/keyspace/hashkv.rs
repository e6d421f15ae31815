//! Computes etcd's `HashKV` checksum from a database file.

use super::history::{HistoryError, KeepSet, KeyBucket};
use crate::base::os::parallel::{self, ranges};
use crate::format::bolt::Tx;
use crate::format::mvcc::{Checksum, HashKv};

/// The result of [`hashkv`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HashKvReport {
    /// The CRC-32C of the history. Two hashes are comparable only if both revisions below agree.
    pub hash: u32,
    /// The last revision that the hash covers.
    pub revision: i64,
    /// -1 if nothing was ever compacted.
    pub compact_revision: i64,
}

enum JobResult {
    KeepSet(Result<KeepSet, HistoryError>),
    Sum(Result<Option<Checksum>, HistoryError>),
}

/// Computes the hash that etcd's `HashKV` call returns. A `revision` of 0 means the latest.
///
/// A scheduled compaction counts as finished, as it does on a server.
///
/// # Errors
///
/// Fails if the revision is compacted or in the future, or if a row or page is damaged.
pub fn hashkv(tx: Tx<'_>, revision: i64) -> Result<HashKvReport, HistoryError> {
    let history = KeyBucket::open(tx)?;
    hash_history(&history, revision).map_err(|error| history.first_fault(error))
}

/// Returns the current revision that a server would report after opening this database.
pub(crate) fn current_revision(tx: Tx<'_>) -> Result<i64, HistoryError> {
    Ok(KeyBucket::open(tx)?.bounds()?.current)
}

/// Returns the oldest revision that a server could read from this database.
pub(crate) fn oldest_revision(tx: Tx<'_>) -> Result<i64, HistoryError> {
    Ok(KeyBucket::open(tx)?.bounds()?.compact.max(1))
}

/// Computes the hash that a server would return at `revision` after compacting to `compact`.
///
/// Returns `None` if this database is already compacted past `compact`. Also returns `None` if
/// `compact` is positive and no key exists at `revision`, because etcd's hash then depends on how
/// far its compaction has progressed.
pub(crate) fn hashkv_after_compaction(
    tx: Tx<'_>,
    revision: i64,
    compact: i64,
) -> Result<Option<u32>, HistoryError> {
    let history = KeyBucket::open(tx)?;
    let bounds = history.bounds()?;
    let hash = HashKv { compact, revision: bounds.hashed_at(revision)? };
    let kept = if compact > 0 { Some(history.kept(hash.revision)?) } else { None };
    if compact.max(0) < bounds.compact || kept.as_ref().is_some_and(|kept| !kept.any) {
        return Ok(None);
    }
    let sum = history.sum(0..history.leaf_count(), hash, kept.as_ref())?;
    Ok(sum.map(|sum| HashKv::start().then(sum).value()))
}

fn hash_history(history: &KeyBucket<'_>, revision: i64) -> Result<HashKvReport, HistoryError> {
    let bounds = history.bounds()?;
    let compact = bounds.compact;
    let hash = HashKv { compact, revision: bounds.hashed_at(revision)? };
    let pieces = ranges(history.leaf_count());
    let keep_set_jobs = if compact >= 0 { 1 } else { 0 };
    // The first pass hashes ranges of leaves, newest first, while one thread builds the `KeepSet`.
    // Rows at or below the compact revision need that set. A range with such rows returns `None`,
    // and the second pass hashes it with the set.
    let work = |number: usize| {
        if number < keep_set_jobs {
            return JobResult::KeepSet(history.kept(hash.revision));
        }
        let piece = pieces[pieces.len() - 1 - (number - keep_set_jobs)].clone();
        JobResult::Sum(history.sum(piece, hash, None))
    };
    let mut sums = Vec::new();
    let mut kept = None;
    for done in parallel::map(0..pieces.len() + keep_set_jobs, work) {
        match done {
            JobResult::KeepSet(answer) => kept = Some(answer?),
            JobResult::Sum(answer) => sums.push(answer?),
        }
    }
    sums.reverse();
    let again: Vec<usize> = (0..sums.len()).filter(|&piece| sums[piece].is_none()).collect();
    let answers = parallel::map(0..again.len(), |number| {
        history.sum(pieces[again[number]].clone(), hash, kept.as_ref())
    });
    for (&piece, answer) in again.iter().zip(answers) {
        sums[piece] = answer?;
    }
    let total = sums.into_iter().flatten().fold(HashKv::start(), Checksum::then);
    Ok(HashKvReport { hash: total.value(), revision: hash.revision, compact_revision: compact })
}
