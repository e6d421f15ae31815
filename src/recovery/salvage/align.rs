//! Matches database rows to the WAL entries that wrote them.
//!
//! An entry does not record the revision that it produced. Once the start of the WAL is purged,
//! only the content links the two. Each entry produces at most one revision, so a walk from the
//! newest row backward has an upper bound for the index of every earlier row.

use std::collections::HashSet;

use crc32c::{crc32c, crc32c_append};

use crate::recovery::Error;
use crate::recovery::database::Database;
use crate::recovery::log::Log;
use crate::recovery::requests::{Access, Branches, each_access};
use crate::recovery::rows::Source;

/// The latest entry that can have produced a revision.
#[derive(Debug, Clone, Copy)]
pub(super) struct Match {
    pub(super) revision: i64,
    pub(super) index: u64,
    /// No earlier entry has the same put.
    pub(super) unique: bool,
}

/// Checksums of the key, and of the value and lease.
type Fingerprint = (u32, u32);

fn fingerprint(key: &[u8], value: &[u8], lease: i64) -> Fingerprint {
    (crc32c(key), crc32c_append(crc32c(value), &lease.to_le_bytes()))
}

/// All puts in a WAL.
#[derive(Default)]
struct Puts {
    /// Sorted fingerprints, each with the index of its entry.
    sorted: Vec<(Fingerprint, u64)>,
    /// Keys with a put that keeps the previous value or lease, and so matches no row.
    partial: HashSet<u32>,
}

impl Puts {
    fn read(log: &Log) -> Result<Self, Error> {
        let mut puts = Self::default();
        log.each_request(0..=u64::MAX, |index, request| {
            each_access(request, Branches::Both, &mut |access| match access {
                Access::Put(put) if put.ignore_value || put.ignore_lease => {
                    puts.partial.insert(crc32c(&put.key));
                }
                Access::Put(put) => {
                    puts.sorted.push((fingerprint(&put.key, &put.value, put.lease), index))
                }
                _ => {}
            });
        })?;
        puts.sorted.sort_unstable();
        puts.sorted.dedup();
        Ok(puts)
    }

    /// Returns the indexes up to `bound` of the entries with this put, highest first.
    fn equal(&self, put: Fingerprint, bound: u64) -> impl Iterator<Item = u64> {
        let end = self.sorted.partition_point(|other| *other <= (put, bound));
        self.sorted[..end]
            .iter()
            .rev()
            .map_while(move |(other, index)| (*other == put).then_some(*index))
    }

    /// Returns the highest index up to `bound` at which a key is put.
    fn last_of_key(&self, key: u32, bound: u64) -> Option<u64> {
        let start = self.sorted.partition_point(|((other, _), _)| *other < key);
        let indexes = self.sorted[start..]
            .iter()
            .map_while(|((other, _), index)| (*other == key).then_some(*index));
        indexes.filter(|index| *index <= bound).max()
    }
}

/// Marks the rows that the WAL confirms, and returns their entries in ascending order.
///
/// Replay cannot check rows below the compacted revision. Such a row becomes a hole if the WAL has
/// a different value for its key at that point.
pub(super) fn align(database: &mut Database<'_>, log: &Log) -> Result<Vec<Match>, Error> {
    let puts = Puts::read(log)?;
    let Some(first) = puts.sorted.iter().map(|(_, index)| *index).min() else {
        return Ok(Vec::new());
    };
    let table = &mut database.table;
    let (mut matches, mut unmatched, mut suspect) = (Vec::<Match>::new(), Vec::new(), Vec::new());
    for number in (0..table.rows.len()).rev() {
        let row = table.rows[number];
        let bound = matches.last().map_or(u64::MAX, |later| {
            later.index.saturating_sub(later.revision.abs_diff(row.main))
        });
        if bound < first {
            break;
        }
        if row.tombstone || row.source == Source::DamagedPage {
            continue;
        }
        let put = table.read(&row, |kv| fingerprint(kv.key, kv.value, kv.lease))?;
        let mut indexes = puts.equal(put, bound);
        let Some(index) = indexes.next() else {
            if row.main <= database.oldest && !puts.partial.contains(&put.0) {
                let bound = bound.min(database.index.unwrap_or(u64::MAX));
                unmatched.extend(puts.last_of_key(put.0, bound).map(|index| (row, index, bound)));
            }
            continue;
        };
        let unique = indexes.next().is_none();
        table.rows[number].confirmed = true;
        matches.pop_if(|later| later.revision == row.main);
        matches.push(Match { revision: row.main, index, unique });
        if unique {
            for (later, other, bound) in unmatched.drain(..) {
                if other >= index + later.main.abs_diff(row.main)
                    && log.run_end(index) >= Some(bound)
                {
                    suspect.push(later.revision()..later.successor());
                }
            }
        }
    }
    table.holes.add(suspect);
    matches.reverse();
    Ok(matches)
}
