//! Describes where the input's database contradicts its WAL.

use std::collections::BTreeSet;

use super::{KeyId, Timeline};
use crate::recovery::Error;

impl Timeline<'_> {
    /// Returns whether the database may lack logged writes, and not just hold other values.
    pub(in crate::recovery) fn may_lack_writes(&self) -> bool {
        self.disputed_entries.is_some() || !self.keys_without_write().is_empty()
    }

    /// Returns the keys that lack a logged write, unless one of their rows differs from the WAL.
    fn keys_without_write(&self) -> BTreeSet<KeyId> {
        let replay = &self.replay;
        let findings = &self.replay.findings;
        let keys = &replay.journal.keys;
        let rows = findings.overruled.union(&findings.disputed_rows);
        let differing = BTreeSet::from_iter(rows.filter_map(|number| keys.key_of_row(*number)));
        let omitted = findings.omitted.iter().map(|write| replay.writes[*write].key);
        let disputed = keys.all().filter(|key| replay.state(*key).is_disputed);
        omitted.chain(disputed).filter(|key| !differing.contains(key)).collect()
    }

    /// Returns each difference, with the file offset of its row if it has one.
    pub(in crate::recovery) fn differences(&self) -> Result<Vec<(Option<u64>, String)>, Error> {
        let replay = &self.replay;
        let findings = &replay.findings;
        let sources = replay.journal.sources;
        let keys = &replay.journal.keys;
        let mut found = Vec::new();
        for tree in self.misplaced_trees.iter().map(|tree| &sources.trees[*tree]) {
            let what = format!(
                "the database is at revision {}, which the WAL does not reach at consistent_index {}",
                tree.revision.low,
                tree.index.unwrap_or(0)
            );
            found.push((None, what));
        }
        if let (Some((first, last)), []) = (self.disputed_entries, &self.misplaced_trees[..]) {
            let what =
                format!("the database disagrees with WAL entries between {first} and {last}");
            found.push((None, what));
        }
        for &number in findings.overruled.union(&findings.disputed_rows) {
            let row = &sources.table.rows[number];
            let key = sources.table.read(row, |kv| kv.key.escape_ascii().to_string())?;
            let what = format!(
                "bucket key, revision {}/{}, key \"{key}\": the row differs from its WAL entry",
                row.main, row.sub
            );
            found.push((Some(row.offset), what));
        }
        for key in self.keys_without_write() {
            let key = keys.name(key).escape_ascii();
            let what = format!("bucket key lacks a write of key \"{key}\" that the WAL has");
            found.push((None, what));
        }
        for name in &findings.buckets {
            found.push((None, format!("the database disagrees with the WAL about {name}")));
        }
        Ok(found)
    }
}
