//! Reads the WALs of several members as one sequence of entries.

use std::collections::HashMap;
use std::ops::RangeInclusive;

use rangemap::RangeInclusiveMap;

use crate::format::wal::Entry;
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::recovery::Error;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::RecoveredTree;
use crate::recovery::log::WalIndex;

#[derive(Default)]
pub(in crate::recovery) struct Logs {
    pub(in crate::recovery) all: Vec<WalIndex>,
    /// The number of the log that supplies each entry.
    pieces: RangeInclusiveMap<u64, usize>,
}

impl Logs {
    /// Adds the committed entries that the earlier logs lack.
    pub(super) fn add(&mut self, log: WalIndex, buckets: &Buckets) {
        let committed = log.committed(buckets);
        self.all.push(log);
        self.extend(self.all.len() - 1, 0..=committed);
    }

    /// Takes the missing entries in `range` from one log.
    pub(super) fn extend(&mut self, number: usize, range: RangeInclusive<u64>) {
        let runs = self.all[number].runs().map(|run| intersect(&run, &range));
        for run in runs.filter(|run| !run.is_empty()) {
            let added: Vec<_> = self.pieces.gaps(&run).map(|gap| (gap, number)).collect();
            self.pieces.extend(added);
        }
    }

    /// Returns the first index in `range` at which `other` has a different entry, or else the
    /// number of entries that both have.
    pub(super) fn compare(
        &self,
        other: &WalIndex,
        range: RangeInclusive<u64>,
    ) -> Result<Result<u64, u64>, Error> {
        let digest = |entry: &Entry<'_>| (entry.term, crc32c::crc32c(entry.data()));
        let mut own = HashMap::new();
        let mut result = Ok(0);
        self.each_entry(range.clone(), |entry| {
            own.insert(entry.index, digest(entry));
            Ok(())
        })?;
        other.each_entry(range, |entry| {
            // Skip the entries of term 1, because each member writes them itself, from its own
            // flags.
            if let (Ok(count), Some(own), 2..) = (result, own.get(&entry.index), entry.term) {
                result = if *own == digest(entry) { Ok(count + 1) } else { Err(entry.index) };
            }
            Ok(())
        })?;
        Ok(result)
    }

    /// Returns the log that raft would prefer in an election, and its number.
    pub(super) fn newest(&self) -> Option<(usize, &WalIndex)> {
        let logs = self.all.iter().enumerate().rev();
        logs.max_by_key(|(_, log)| (log.summary.term, log.last_index()))
    }

    pub(in crate::recovery) fn last_index(&self) -> u64 {
        self.pieces.last_range_value().map_or(0, |(range, _)| *range.end())
    }

    /// Returns the first index of the consecutive entries that end at `index`.
    pub(in crate::recovery) fn run_start(&self, index: u64) -> Option<u64> {
        let mut start = index + 1;
        while let Some((range, _)) = self.pieces.get_key_value(&(start - 1)) {
            start = *range.start();
        }
        (start <= index).then_some(start)
    }

    /// Returns false if the entry at the index of a tree has another term than the tree.
    pub(super) fn has_term_of(&self, tree: &RecoveredTree) -> Result<bool, Error> {
        let index = tree.index.unwrap_or(0);
        let mut agrees = true;
        self.each_entry(index..=index, |entry| {
            agrees = tree.index_may_lag() || tree.buckets.meta().term == Some(entry.term);
            Ok(())
        })?;
        Ok(agrees)
    }

    /// Returns whether the last run of entries continues a tree.
    pub(in crate::recovery) fn continues(&self, tree: &RecoveredTree) -> bool {
        self.run_start(self.last_index()).is_some_and(|start| tree.index >= Some(start - 1))
    }

    /// Returns whether entry 1 was applied to an empty key space.
    pub(in crate::recovery) fn starts_empty(&self) -> bool {
        self.all.iter().any(|log| log.initial_run_end().is_some())
    }

    /// Returns whether entry 1 was applied to a restored snapshot.
    pub(super) fn starts_restored(&self) -> bool {
        !self.starts_empty() && self.all.iter().any(|log| log.run_end(1).is_some())
    }

    pub(in crate::recovery) fn each_entry(
        &self,
        range: RangeInclusive<u64>,
        mut visit: impl FnMut(&Entry<'_>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let parts = self.pieces.iter().map(|(piece, number)| (intersect(piece, &range), *number));
        parts
            .filter(|(part, _)| !part.is_empty())
            .try_for_each(|(part, number)| self.all[number].each_entry(part, &mut visit))
    }

    /// Includes the uncommitted entries, because a backup can already hold their writes.
    pub(super) fn each_request(
        &self,
        range: RangeInclusive<u64>,
        mut visit: impl FnMut(u64, &InternalRaftRequest) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let mut decode = |entry: &Entry<'_>| {
            entry.request().map_or(Ok(()), |request| visit(entry.index, &request))
        };
        let rest = intersect(&range, &(self.last_index() + 1..=u64::MAX));
        self.each_entry(range, &mut decode)?;
        self.newest().map_or(Ok(()), |(_, log)| log.each_entry(rest, decode))
    }

    /// Reads a request again that an earlier pass found at `index`.
    pub(in crate::recovery) fn request(&self, index: u64) -> Result<InternalRaftRequest, Error> {
        let mut found = None;
        self.each_entry(index..=index, |entry| {
            found = entry.request();
            Ok(())
        })?;
        found.ok_or_else(|| Error::Changed("the WAL".into()))
    }
}

fn intersect(a: &RangeInclusive<u64>, b: &RangeInclusive<u64>) -> RangeInclusive<u64> {
    *a.start().max(b.start())..=*a.end().min(b.end())
}
