//! Matches database rows to the WAL entries that wrote them.
//!
//! An entry does not record the revision that it produced. Once the start of the WAL is purged,
//! only the content links the two. Each entry produces at most one revision, so a walk from the
//! newest row backward has an upper bound for the index of every earlier row.

use std::collections::HashSet;
use std::hash::{DefaultHasher, Hasher};

use crc32c::{crc32c, crc32c_append};

use crate::recovery::Error;
use crate::recovery::database::Database;
use crate::recovery::log::Log;
use crate::recovery::requests::{Access, Branches, changes_alarm, changes_auth, each_access};
use crate::recovery::rows::{Row, Source};
use crate::schema::Bucket;

/// The latest entry that can have produced a revision.
#[derive(Debug, Clone, Copy)]
pub(super) struct Match {
    pub(super) revision: i64,
    pub(super) index: u64,
    /// No earlier entry has the same put.
    pub(super) unique: bool,
}

/// Hashes of the key, and of the value and lease.
type Fingerprint = (u64, u32);

fn fingerprint(key: &[u8], value: &[u8], lease: i64) -> Fingerprint {
    let mut hasher = DefaultHasher::new();
    hasher.write(key);
    (hasher.finish(), crc32c_append(crc32c(value), &lease.to_le_bytes()))
}

/// All puts in a WAL.
#[derive(Default)]
struct Puts {
    /// The fingerprint and the index of each put, sorted.
    by_content: Vec<(Fingerprint, u64)>,
    /// The key hash and the index of each put, sorted. The flag marks a put that no comparison and
    /// no missing lease can have stopped.
    by_key: Vec<(u64, u64, bool)>,
    /// Keys with a put that keeps the previous value or lease, and so matches no row.
    partial: HashSet<u64>,
    /// Auth or an alarm may have rejected any put.
    may_be_rejected: bool,
}

impl Puts {
    fn read(log: &Log) -> Result<Self, Error> {
        let mut puts = Self::default();
        log.each_request(0..=u64::MAX, |index, request| {
            puts.may_be_rejected |= changes_auth(request) || changes_alarm(request);
            each_access(request, Branches::Both, &mut |access| {
                let Access::Put(put) = access else { return };
                let hashes = fingerprint(&put.key, &put.value, put.lease);
                if put.ignore_value || put.ignore_lease {
                    puts.partial.insert(hashes.0);
                } else {
                    puts.by_content.push((hashes, index));
                    puts.by_key.push((hashes.0, index, request.put.is_some() && put.lease == 0));
                }
            });
        })?;
        puts.by_content.sort_unstable();
        puts.by_content.dedup();
        puts.by_key.sort_unstable();
        Ok(puts)
    }

    /// Returns the indexes up to `bound` of the entries with this put, highest first.
    fn equal(&self, put: Fingerprint, bound: u64) -> impl Iterator<Item = u64> {
        let end = self.by_content.partition_point(|other| *other <= (put, bound));
        self.by_content[..end]
            .iter()
            .rev()
            .map_while(move |(other, index)| (*other == put).then_some(*index))
    }

    /// Returns the last put of a key up to index `bound`, and whether it certainly took effect.
    fn last_of_key(&self, key: u64, bound: u64) -> Option<(u64, bool)> {
        let end = self.by_key.partition_point(|other| *other <= (key, bound, true));
        let (other, index, unconditional) = *self.by_key[..end].last()?;
        (other == key && !self.partial.contains(&key))
            .then_some((index, unconditional && !self.may_be_rejected))
    }
}

/// Marks the rows that the WAL confirms, and returns their entries in ascending order.
///
/// A row without a match may just be older than the WAL. It becomes a hole if it cannot be: either
/// an earlier put of its key certainly took effect, or an earlier row has a match.
pub(super) fn align(database: &mut Database<'_>, log: &Log) -> Result<Vec<Match>, Error> {
    let mut puts = Puts::read(log)?;
    puts.may_be_rejected |=
        database.buckets.auth_enabled() || !database.buckets.get(Bucket::Alarm).is_empty();
    let Some(first) = puts.by_key.iter().map(|put| put.1).min() else { return Ok(Vec::new()) };
    let applied =
        database.index.filter(|index| database.is_current && *index >= log.snapshot_index());
    let table = &mut database.table;
    let (mut matches, mut suspects) = (Vec::<Match>::new(), Vec::new());
    let mut unmatched = Vec::<(Row, u64)>::new();
    for number in (0..table.rows.len()).rev() {
        let row = table.rows[number];
        let bound = match matches.last() {
            Some(later) => later.index.saturating_sub(later.revision.abs_diff(row.main)),
            None => applied.unwrap_or(u64::MAX),
        };
        if bound < first {
            break;
        }
        if row.tombstone || row.source == Source::DamagedPage {
            continue;
        }
        let put = table.read(&row, |kv| fingerprint(kv.key, kv.value, kv.lease))?;
        let mut indexes = puts.equal(put, bound);
        let Some(index) = indexes.next() else {
            // The row's own entry could be in a gap of the WAL.
            match puts
                .last_of_key(put.0, bound)
                .filter(|(index, _)| log.run_end(*index) >= Some(bound))
            {
                Some((_, true)) => suspects.push(row),
                Some((index, false)) => unmatched.push((row, index)),
                None => {}
            }
            continue;
        };
        let unique = indexes.next().is_none();
        table.rows[number].confirmed = true;
        matches.pop_if(|later| later.revision == row.main);
        matches.push(Match { revision: row.main, index, unique });
        if unique {
            for (later, other) in unmatched.drain(..) {
                // Above the compacted revision, a replay from this match checks the row exactly.
                let needs_check = row.main <= database.oldest;
                let fits = other >= index + later.main.abs_diff(row.main);
                if needs_check && fits && log.run_end(index) >= Some(other) {
                    suspects.push(later);
                }
            }
        }
    }
    table.holes.add(suspects.iter().map(|row| row.revision()..row.successor()));
    matches.reverse();
    Ok(matches)
}
