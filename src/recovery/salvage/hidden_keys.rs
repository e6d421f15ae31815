//! Recovers the keys that an outdated root page hides, after etcd has written to that tree.
//!
//! Such a tree is well formed, and its missing rows look compacted. Only the WAL shows that it lacks
//! writes. etcd has also reused the lost revisions, so the tree contradicts a newer backup.
//!
//! A tree that has skipped a few writes contradicts the WAL too, and its free pages would bring back
//! deleted keys. Another reading therefore replaces the tree only if it has over twice as many keys.

use std::collections::HashMap;
use std::path::Path;

use super::SalvageReport;
use crate::recovery::database::{Distrust, Tree};
use crate::recovery::links::{NEVER, link};
use crate::recovery::sources::Sources;
use crate::recovery::timeline::{Journal, Origin, Timeline, ValueCache, solve};
use crate::recovery::{Error, Input};

/// The readings that can find hidden keys, the most exact first.
pub(super) const READINGS: [Distrust; 3] = [Distrust::Rows, Distrust::All, Distrust::Compaction];

/// A tree that lacks writes of its WAL.
pub(super) struct ShortTree {
    keys: usize,
    /// The revision and the value's checksum of each logged key's last row. A tombstone has none.
    last_rows: HashMap<Vec<u8>, (i64, Option<u32>)>,
    /// It has no row from after the damage, so the file's leaves are all from one history.
    ends_before_compaction: bool,
}

impl ShortTree {
    /// Returns `None` if the input agrees with its WAL.
    pub(super) fn find(input: Input<'_>, scratch: &Path) -> Result<Option<Self>, Error> {
        Sources::open(input, &[], Distrust::None, None, |sources| {
            let journal = Journal::read(&sources, scratch, None)?;
            let timeline = solve(&journal)?;
            if !timeline.finds_lost_rows() {
                return Ok(None);
            }
            let last = sources.table.rows.last().map_or(0, |row| row.main);
            let ends_before_compaction = last < sources.buckets.compacted();
            let mut last_rows = HashMap::new();
            for number in journal.keys.all().filter_map(|key| journal.keys.rows(key).last()) {
                let row = &sources.table.rows[*number as usize];
                sources.table.read(row, |kv| {
                    let checksum = (!row.tombstone).then(|| crc32c::crc32c(kv.value));
                    last_rows.insert(kv.key.to_vec(), (row.main, checksum));
                })?;
            }
            Ok(Some(Self { keys: count_keys(&timeline)?, last_rows, ends_before_compaction }))
        })
    }

    /// Returns whether one of the [`READINGS`] is better than this tree.
    pub(super) fn yields_to(&self, reading: Distrust, found: &Timeline<'_>) -> Result<bool, Error> {
        let sources = found.replay.journal.sources;
        let agrees = found.disputed_entries.is_none();
        let is_usable = match reading {
            // The WAL must reach back to a base, or to the first write.
            Distrust::Rows => {
                let has_base = sources.table.files.len() > 1;
                let start = sources.logs.run_start(sources.logs.last_index());
                let is_reached = |tree: &Tree| tree.file > 0 && sources.logs.continues(tree);
                agrees
                    && (start == Some(1) && (has_base || sources.logs.starts_empty())
                        || sources.trees.iter().any(is_reached))
            }
            Distrust::All => agrees && self.ends_before_compaction,
            _ => true,
        };
        Ok(is_usable && count_keys(found)? > 2 * self.keys)
    }

    /// Names the keys for which a reading has another value than etcd last served from this tree.
    pub(super) fn name_differences(
        &self,
        found: &Timeline<'_>,
        report: &mut SalvageReport,
    ) -> Result<(), Error> {
        let replay = &found.replay;
        let keys = &replay.journal.keys;
        let table = &replay.journal.sources.table;
        let mut cache = ValueCache::default();
        for key in keys.all() {
            let Some(&(revision, served)) = self.last_rows.get(keys.name(key)) else { continue };
            let state = replay.state(key);
            let checksum = match state.origin {
                Origin::Row(row) if state.exists => {
                    Some(table.read(&table.rows[row], |kv| crc32c::crc32c(kv.value))?)
                }
                Origin::Write(write) if state.exists => match &replay.writes[write].record {
                    Some(record) => Some(crc32c::crc32c(&replay.value(record, &mut cache)?)),
                    None => None,
                },
                _ => None,
            };
            match checksum {
                _ if checksum == served => {}
                Some(_) => report.uncertain_keys.add(keys.name(key), revision),
                None => report.missing_keys.add(keys.name(key), revision),
            }
        }
        Ok(())
    }
}

/// Says what one of the [`READINGS`] cannot guarantee.
pub(super) fn describe(reading: Distrust) -> String {
    let consequence = match reading {
        Distrust::Rows => {
            "the WAL was replayed without its rows; a conditional write that etcd took after the \
             damage may have another outcome"
        }
        _ => "keys were also taken from orphaned pages and bases",
    };
    format!("the database lacks most keys, and writes that the WAL has, so {consequence}")
}

fn count_keys(timeline: &Timeline<'_>) -> Result<usize, Error> {
    let replay = &timeline.replay;
    let keys = &replay.journal.keys;
    let table = &replay.journal.sources.table;
    let next = link(table, &table.rows)?.next;
    let unlogged = (0..next.len()).filter(|row| {
        next[*row] == NEVER && !table.rows[*row].tombstone && keys.key_of_row(*row).is_none()
    });
    Ok(unlogged.count() + keys.all().filter(|key| replay.state(*key).exists).count())
}
