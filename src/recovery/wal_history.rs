//! Joins a database with its WAL: the writes that compaction removed, and the request behind each.

use std::cell::RefCell;
use std::collections::BTreeMap;

use bytes::Bytes;

use super::attribution::Receivers;
use super::database::DatabaseDistrust;
use super::sources::CombinedSources;
use super::timeline::{
    Journal, KeyId, StateOrigin, TimelineReplay, ValueCache, WriteCertainty, solve, solve_strictly,
};
use super::{Error, LoggedRequests, RecoveryInput, RequestAttribution, Unattributed};
use crate::format::wal;
use crate::inspect::UnappliedError;
use crate::inspect::analysis::{DeletedKey, DeletedKeys};
use crate::keys::analysis::{Deletions, KeyDeletion, KeySelector, PastValue, SourceError};
use crate::pb::mvccpb::KeyValue;

/// A put or a delete of one key.
#[derive(Debug, Clone, Copy)]
pub(crate) struct WalChange {
    origin: StateOrigin,
    pub(crate) is_delete: bool,
    /// `None` if the revision cannot be determined.
    pub(crate) revision: Option<i64>,
    /// The index of the WAL entry, if the database lacks the change.
    pub(crate) index: Option<u64>,
    /// The request is known to have made this change. Otherwise it may have been rejected.
    pub(crate) is_proven: bool,
    /// The request is proven, or something suggests that it succeeded.
    pub(crate) is_likely: bool,
}

/// The stored history of a data directory, extended by its WAL entries.
pub(crate) struct WalHistory<'j> {
    replay: TimelineReplay<'j>,
    cache: RefCell<ValueCache>,
    /// The replay is strict enough to name the request behind a change.
    is_strict: bool,
    receivers: Receivers,
    /// Damage that may have hidden changes.
    pub(crate) warnings: Vec<String>,
}

/// What the history is read for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WalUse {
    Changes,
    /// Also [`WalHistory::attribute`]. Near the start of a purged WAL, fewer revisions are known.
    Attribution,
}

/// Calls `read` with the history of a data directory.
pub(crate) fn with_wal_history<T>(
    input: RecoveryInput<'_>,
    usage: WalUse,
    includes_uncommitted: bool,
    read: impl FnOnce(&WalHistory<'_>) -> T,
) -> Result<T, Error> {
    let Some(directory) = input.directory()? else {
        return Err(Error::NoWal(input.path.to_owned()));
    };
    let lacks_wal = matches!(wal::has_segments(directory.wal()), Ok(false));
    CombinedSources::open(input, &[], DatabaseDistrust::None, None, |mut sources| {
        if includes_uncommitted {
            sources.include_uncommitted();
        }
        let journal = Journal::read(&sources, &input.opening.temporary, None)?;
        let strict = if usage == WalUse::Attribution { solve_strictly(&journal)? } else { None };
        let is_strict = strict.is_some();
        let receivers = Receivers::of(&sources);
        let timeline = strict.map_or_else(|| solve(&journal), Ok)?;
        let disagrees = !timeline.differences()?.is_empty();
        let has_unlisted = timeline.replay.last_unlisted_delete().is_some();
        let mut warnings = sources.problems.clone();
        warnings.extend(if lacks_wal {
            Some(UnappliedError::NoLog { folder: directory.wal().to_owned() }.to_string())
        } else {
            sources.end_problem.clone()
        });
        let has_damaged_wal = !lacks_wal && sources.logs.all.iter().any(|log| log.summary.damaged);
        for (applies, warning) in [
            (sources.damaged, "the database is damaged"),
            (sources.uncommitted.is_some(), "the last WAL entries are not known to be committed"),
            (has_damaged_wal, "the WAL is damaged"),
            (disagrees, "the database disagrees with the WAL"),
            (has_unlisted, "too many deletes of the same keys have an unknown outcome"),
        ] {
            if applies {
                warnings.push(format!("{warning}, so changes may be missing"));
            }
        }
        let cache = RefCell::default();
        Ok(read(&WalHistory { replay: timeline.replay, cache, is_strict, receivers, warnings }))
    })
}

impl WalHistory<'_> {
    pub(crate) fn revision(&self) -> i64 {
        self.replay.revision()
    }

    /// Returns the last revision at which a change may be missing, or 0.
    pub(crate) fn incomplete_through(&self) -> i64 {
        let coverage = &self.replay.journal.coverage;
        let pieces = self.replay.unlogged_revisions().flat_map(|span| coverage.pieces(span));
        let lost = pieces.filter(|(span, horizon)| *horizon > 0 && span.low <= self.revision());
        lost.map(|(span, _)| span.high.min(self.revision())).max().unwrap_or(0)
    }

    /// Returns the changes of the selected keys, ordered by key and then from oldest to newest.
    pub(crate) fn changes(&self, selector: &KeySelector) -> Result<Vec<WalChange>, Error> {
        let found = self.collect(|key| !key.is_empty() && selector.contains(key))?;
        Ok(found.into_values().flat_map(|(_, changes)| changes).collect())
    }

    /// Finds the request behind a change. `change` is its entry in [`Self::changes`], if it has one.
    pub(crate) fn attribute(
        &self,
        pair: &KeyValue,
        is_delete: bool,
        change: Option<&WalChange>,
    ) -> Result<Result<RequestAttribution, Unattributed>, Error> {
        if !self.is_strict {
            return Ok(Err(Unattributed::Contradiction));
        }
        let writer = match change {
            Some(WalChange { is_proven: false, .. }) => Err(Unattributed::MayHaveFailed),
            Some(WalChange { origin: StateOrigin::Write(write), .. }) => {
                self.replay.writer_of_proven(&self.replay.writes[*write])
            }
            _ => self.replay.writer_of(pair, is_delete),
        };
        match writer {
            Ok((index, kind)) => {
                let request = self.replay.journal.sources.logs.request(index)?;
                Ok(Ok(self.receivers.identify(request.header, index, kind)))
            }
            Err(reason) => Ok(Err(reason)),
        }
    }

    /// Returns the requests that wrote the selected keys, or may have.
    pub(crate) fn requests<'a>(
        &'a self,
        selector: &'a KeySelector,
    ) -> Result<LoggedRequests<'a>, Error> {
        LoggedRequests::find(&self.replay, self.is_strict, &self.receivers, selector)
    }

    /// Returns the wanted keys that once existed or may have, and that are gone, in key order.
    pub(crate) fn deleted(
        &self,
        wanted: impl Fn(&[u8]) -> bool,
    ) -> Result<DeletedKeys<WalChange>, Error> {
        self.find_deleted(&wanted, &mut |_| {})
    }

    /// For each key that it returns, passes the changes before the last value to `earlier`.
    fn find_deleted(
        &self,
        wanted: &dyn Fn(&[u8]) -> bool,
        earlier: &mut dyn FnMut(&[WalChange]),
    ) -> Result<DeletedKeys<WalChange>, Error> {
        let replay = &self.replay;
        let mut keys = Vec::new();
        let mut compacted = 0;
        for (key, changes) in self.collect(wanted)?.into_values() {
            let state = match (key, changes.last().map(|change| change.origin)) {
                (Some(key), _) => replay.state(key),
                (None, Some(StateOrigin::Row(row))) => replay.state_of_row(row),
                _ => continue,
            };
            if state.exists {
                continue;
            }
            let last_put = changes.iter().rposition(|change| !change.is_delete && change.is_likely);
            let Some(at) = last_put.or(changes.iter().rposition(|change| !change.is_delete)) else {
                if changes.iter().any(|change| change.is_proven) {
                    compacted += 1;
                }
                continue;
            };
            let put = changes[at];
            let later = &changes[at + 1..];
            let is_last = later.iter().all(|change| change.is_delete) && !self.has_gap_after(&put);
            let delete = later.first().filter(|delete| delete.is_proven && is_last);
            earlier(&changes[..at]);
            keys.push(DeletedKey {
                last_value: put,
                deleted_revision: delete.and_then(|delete| delete.revision),
                outcome_unknown: !(state.is_proven && put.is_proven && is_last),
            });
        }
        Ok(DeletedKeys { count: keys.len(), keys, more: false, compacted })
    }

    /// Returns the selected deleted keys, for restoring them.
    ///
    /// If etcd may have rejected every put of a key, restoring it could create a key that never
    /// existed. Such a key goes to `left_out`, unless the selector names it exactly.
    pub(crate) fn deletions(
        &self,
        selector: &KeySelector,
        left_out: &dyn Fn(&[u8]),
    ) -> Result<Deletions<'_>, Error> {
        let mut earlier = Vec::new();
        let found = self.find_deleted(&|key| selector.contains(key), &mut |before| {
            let likely = before.iter().rev().filter(|change| change.is_likely);
            earlier
                .push(likely.take_while(|change| !change.is_delete).copied().collect::<Vec<_>>());
        })?;
        let mut keys = Vec::new();
        for (key, earlier) in found.keys.into_iter().zip(earlier) {
            if !key.last_value.is_likely {
                let pair = self.pair(&key.last_value)?;
                if !selector.names(&pair.key) {
                    left_out(&pair.key);
                    continue;
                }
            }
            keys.push((key, earlier));
        }
        let keys = keys.into_iter().map(move |(key, earlier)| {
            let load = move |change: WalChange| {
                let outcome_unknown = key.outcome_unknown || !change.is_proven;
                Ok::<_, SourceError>(PastValue { pair: self.pair(&change)?, outcome_unknown })
            };
            Ok(KeyDeletion {
                last: load(key.last_value)?,
                deleted_revision: key.deleted_revision,
                earlier: Box::new(earlier.into_iter().map(load)),
            })
        });
        Ok(Deletions { keys: Box::new(keys), compacted: found.compacted })
    }

    /// Returns the TTL of each lease that exists.
    pub(crate) fn lease_ttls(&self) -> BTreeMap<i64, i64> {
        self.replay.buckets().leases().iter().map(|lease| (lease.id, lease.ttl)).collect()
    }

    /// Reads the key and the value of a change. A revision or a version that is unknown is 0.
    pub(crate) fn pair(&self, change: &WalChange) -> Result<KeyValue, Error> {
        let journal = self.replay.journal;
        let mod_revision = change.revision.unwrap_or(0);
        let mut pair = KeyValue { mod_revision, ..KeyValue::default() };
        match change.origin {
            StateOrigin::Row(row) => {
                let table = &journal.sources.table;
                pair = table
                    .read(&table.rows[row], |kv| KeyValue { mod_revision, ..kv.to_message() })?;
            }
            StateOrigin::Write(write) => {
                let write = &self.replay.writes[write];
                pair.key = Bytes::copy_from_slice(journal.keys.name(write.key));
                if let Some(record) = write.record {
                    pair.value = self.replay.value(&record, &mut self.cache.borrow_mut())?;
                    pair.lease = record.lease;
                    if record.counters_are_exact {
                        (pair.create_revision, pair.version) = (record.create, record.version);
                    }
                }
            }
            StateOrigin::None => {}
        }
        Ok(pair)
    }

    /// Returns whether entries are missing that may have changed the key after `change`.
    fn has_gap_after(&self, change: &WalChange) -> bool {
        let replay = &self.replay;
        let coverage = &self.replay.journal.coverage;
        match change.origin {
            StateOrigin::Write(write) => replay.has_gap_after(&replay.writes[write]),
            StateOrigin::Row(row) => {
                let row = &replay.journal.sources.table.rows[row];
                replay
                    .unlogged_revisions()
                    .any(|span| !coverage.shows_successor(row.trees, span.after(row.main)))
            }
            StateOrigin::None => false,
        }
    }

    /// Returns the changes of each wanted key, oldest first.
    fn collect(&self, wanted: impl Fn(&[u8]) -> bool) -> Result<ChangesByKey, Error> {
        let replay = &self.replay;
        let mut found = ChangesByKey::new();
        let table = &replay.journal.sources.table;
        let keys = &replay.journal.keys;
        for (number, write) in replay.writes.iter().enumerate() {
            if wanted(keys.name(write.key)) && replay.may_be_unstored(number) {
                let entry = found
                    .entry(keys.name(write.key).into())
                    .or_insert((Some(write.key), Vec::new()));
                let is_proven = write.outcome == WriteCertainty::Proven && write.has_row;
                entry.1.push(WalChange {
                    origin: StateOrigin::Write(number),
                    is_delete: write.record.is_none(),
                    revision: if is_proven { replay.span_of(write).exact() } else { None },
                    index: Some(replay.journal.index_of(write.step)),
                    is_proven,
                    is_likely: write.outcome != WriteCertainty::Possible,
                });
            }
        }
        for (number, row) in table.rows.iter().enumerate() {
            table.read(row, |kv| {
                if row.length > 0 && wanted(kv.key) && !replay.findings.overruled.contains(&number)
                {
                    let entry =
                        found.entry(kv.key.into()).or_insert((keys.key_of_row(number), Vec::new()));
                    let origin = StateOrigin::Row(number);
                    let revision = Some(row.main);
                    entry.1.push(WalChange {
                        origin,
                        is_delete: row.tombstone,
                        revision,
                        index: None,
                        is_proven: true,
                        is_likely: true,
                    });
                }
            })?;
        }
        for (_, changes) in found.values_mut() {
            changes.sort_by_key(|change| match change.origin {
                StateOrigin::Write(write) => replay.span_of(&replay.writes[write]).low,
                _ => change.revision.unwrap_or(0),
            });
        }
        Ok(found)
    }
}

type ChangesByKey = BTreeMap<Box<[u8]>, (Option<KeyId>, Vec<WalChange>)>;

impl From<Error> for SourceError {
    fn from(error: Error) -> Self {
        Self::Read(Box::new(error))
    }
}
