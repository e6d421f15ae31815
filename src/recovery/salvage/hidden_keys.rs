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
use crate::recovery::database::{DatabaseDistrust, RecoveredTree};
use crate::recovery::sources::CombinedSources;
use crate::recovery::span::UNBOUNDED;
use crate::recovery::timeline::{Journal, Timeline, solve};
use crate::recovery::{Error, RecoveryInput};

/// The readings that can find hidden keys, the most exact first.
pub(super) const READINGS: [DatabaseDistrust; 3] =
    [DatabaseDistrust::Rows, DatabaseDistrust::All, DatabaseDistrust::Compaction];

/// A tree that lacks writes of its WAL.
pub(super) struct ShortTree {
    keys: usize,
    /// The revision and the value's digest of each logged key's last row. A tombstone has none.
    last_rows: HashMap<Vec<u8>, (i64, Option<u64>)>,
    /// It has no row from after the damage, so the file's leaves are all from one history.
    ends_before_compaction: bool,
}

impl ShortTree {
    /// Returns `None` if the input agrees with its WAL.
    pub(super) fn find(input: RecoveryInput<'_>, scratch: &Path) -> Result<Option<Self>, Error> {
        CombinedSources::open(input, &[], DatabaseDistrust::None, None, |sources| {
            let journal = Journal::read(&sources, scratch, None)?;
            let timeline = solve(&journal)?;
            if !timeline.finds_lost_rows() {
                return Ok(None);
            }
            let last = sources.table.rows.last().map_or(0, |row| row.main);
            let ends_before_compaction = last < sources.buckets.compacted();
            let mut last_rows = HashMap::new();
            for key in journal.keys.all() {
                let Some(&number) = journal.keys.rows(key).last() else { continue };
                let row = &sources.table.rows[number as usize];
                let digest = (!row.tombstone).then(|| journal.keys.digest(number as usize));
                last_rows.insert(journal.keys.name(key).to_vec(), (row.main, digest));
            }
            Ok(Some(Self { keys: count_keys(&timeline)?, last_rows, ends_before_compaction }))
        })
    }

    /// Returns whether one of the [`READINGS`] is better than this tree.
    pub(super) fn yields_to(
        &self,
        reading: DatabaseDistrust,
        found: &Timeline<'_>,
    ) -> Result<bool, Error> {
        let sources = found.replay.journal.sources;
        let agrees = found.disputed_entries.is_none();
        let is_usable = match reading {
            // The WAL must reach back to a base, or to the first write.
            DatabaseDistrust::Rows => {
                let has_base = sources.table.files.len() > 1;
                let start = sources.logs.run_start(sources.logs.last_index());
                let is_reached =
                    |tree: &RecoveredTree| tree.file > 0 && sources.logs.continues(tree);
                agrees
                    && (start == Some(1) && (has_base || sources.logs.starts_empty())
                        || sources.trees.iter().any(is_reached))
            }
            DatabaseDistrust::All => agrees && self.ends_before_compaction,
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
        for key in keys.all() {
            let Some(&(revision, served)) = self.last_rows.get(keys.name(key)) else { continue };
            match replay.record(&replay.state(key))?.map(|record| record.digest) {
                digest if digest == served => {}
                Some(_) => report.uncertain_keys.add(keys.name(key), revision),
                None => report.missing_keys.add(keys.name(key), revision),
            }
        }
        Ok(())
    }
}

/// Says what one of the [`READINGS`] cannot guarantee.
pub(super) fn describe(reading: DatabaseDistrust) -> String {
    let consequence = match reading {
        DatabaseDistrust::Rows => {
            "the WAL was replayed without its rows; a conditional write that etcd took after the \
             damage may have another outcome"
        }
        _ => "keys were also taken from orphaned pages and bases",
    };
    format!("the database lacks most keys, and writes that the WAL has, so {consequence}")
}

fn count_keys(timeline: &Timeline<'_>) -> Result<usize, Error> {
    let replay = &timeline.replay;
    let logged = replay.journal.keys.all().filter(|key| replay.state(*key).exists);
    Ok(logged.count() + replay.journal.unlogged_puts(UNBOUNDED)?.count())
}
