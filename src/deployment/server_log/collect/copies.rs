//! Finds the records that were read before, as in a bundle that holds a log twice.
//!
//! Two members can log the same text in the same millisecond. A repeated record therefore gets a
//! writer of its own, and `members` drops that writer if both records are from one member.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, HashMap};
use std::hash::BuildHasher;

use foldhash::fast::FixedState;

use super::fact::{FactMark, LogFact};
use crate::deployment::server_log::Time;
use crate::deployment::server_log::attribute::roster::LogRoster;
use crate::deployment::server_log::attribute::writers::Writers;
use crate::deployment::server_log::parse::record::LogRecord;

/// The most records that are remembered.
const MAX_RECORDS: usize = 900_000;
/// A table covers 2^30 microseconds, or 18 minutes. Small tables stay in the CPU's cache.
const PERIOD_BITS: u32 = 30;
/// An empty table takes as much memory as this many records.
const TABLE_COST: usize = 8;
/// The most facts of one time that a fact is compared with.
const MAX_COMPARISONS: usize = 256;

/// The first writer of each record, by a hash. The halves avoid padding.
type Table = HashMap<(u32, u32), u32, FixedState>;

#[derive(Debug, Default)]
pub(crate) struct Copies {
    seen: HashMap<i64, Table, FixedState>,
    count: usize,
    /// The number of checked records in each part.
    totals: Vec<u64>,
    /// How many records two parts share, and whether one is exact to the microsecond.
    shared: BTreeMap<(usize, usize), (u64, bool)>,
}

impl Copies {
    /// Returns the writer under which the record counts.
    pub(crate) fn check(
        &mut self,
        writers: &mut Writers,
        writer: usize,
        record: &LogRecord<'_>,
        time: Time,
    ) -> usize {
        let part = writers.writers[writer].part;
        self.totals.resize(writers.parts.len(), 0);
        self.totals[part] += 1;
        let text = (record.message.trim_ascii_end(), record.fields.0.trim_ascii_end());
        let hash = FixedState::default().hash_one((time.0, text));
        let is_full = self.is_full();
        let table = match self.seen.entry(time.0 >> PERIOD_BITS) {
            Entry::Vacant(_) if is_full => return writer,
            entry => entry.or_default(),
        };
        let original = match table.entry((hash as u32, (hash >> 32) as u32)) {
            Entry::Occupied(entry) => *entry.get() as usize,
            Entry::Vacant(entry) => {
                if !is_full {
                    entry.insert(writer as u32);
                    self.count += 1;
                }
                return writer;
            }
        };
        // Within one run, treat an equal record as a copy only if its time is exact.
        let is_exact = record.time.is_some_and(Time::has_microseconds);
        if !is_exact && writers.run_of(original) == writers.run_of(writer) {
            return writer;
        }
        let copy = writers.copy(writer, original);
        if copy != writer {
            let shared = self.shared.entry((part, writers.writers[original].part)).or_default();
            *shared = (shared.0 + 1, shared.1 || is_exact);
        }
        copy
    }

    pub(crate) fn is_full(&self) -> bool {
        self.count + TABLE_COST * self.seen.len() >= MAX_RECORDS
    }

    /// Returns the pairs of parts that are from one log, with the later part first.
    pub(crate) fn pairs(&self, writers: &Writers) -> Vec<(usize, usize)> {
        let has_prefix = |part: usize| !writers.parts[part].origin.source.is_empty();
        let pairs = self.shared.iter().filter(|&(&(a, b), &(count, is_exact))| {
            let is_contained = count >= self.totals[a].min(self.totals[b]);
            let both_have_prefixes = has_prefix(a) && has_prefix(b);
            is_exact || (is_contained && !both_have_prefixes)
        });
        pairs.map(|pair| *pair.0).collect()
    }
}

/// Returns whether another of `marks` stands for the one at `index`. They all have the same time.
pub(crate) fn is_copy(marks: &[FactMark], index: usize, roster: &LogRoster) -> bool {
    let mark = &marks[index];
    let Some(own) = roster.by_writer[mark.writer] else { return true };
    // In one run, only an exact time proves a copy, and an exit may have no time of its own.
    let is_unique = mark.span.first.has_fraction() && !matches!(mark.fact, LogFact::Exit(_));
    let is_equal = |other: &FactMark| {
        roster.by_writer[other.writer]
            .is_some_and(|it| it.member == own.member && (it.run != own.run || is_unique))
            && (other.span.last, &other.fact) == (mark.span.last, &mark.fact)
    };
    // An exit in a mixed log has no known member. Treat it as a copy if a member's own log has it
    // too.
    let is_same_exit = |other: &FactMark| {
        matches!((&mark.fact, &other.fact), (LogFact::Exit(a), LogFact::Exit(b)) if a.kind == b.kind)
            && roster.by_writer[other.writer]
                .is_some_and(|it| it.member < roster.known && it.log != own.log)
    };
    let is_in_mixed_log = own.member >= roster.known;
    marks[..index].iter().rev().take(MAX_COMPARISONS).any(is_equal)
        || (is_in_mixed_log && marks.iter().take(MAX_COMPARISONS).any(is_same_exit))
}
