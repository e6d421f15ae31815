//! Checks each row of bucket `key` against the previous row of the same user key.
//!
//! ```text
//!  key a   put 2/2/1   put 2/5/2   tombstone 7   put 9/9/1      create / mod / version
//!              |___________^ same create, version + 1
//!                                      |_______________^ version 1, create is its own revision
//! ```
//! Compaction removes old rows, so the first row of a key may have any version. Above the compacted
//! revision nothing is removed, so a missing revision or a missing predecessor is damage.

use crate::format::mvcc::{KeyValue, Revision, RowKey};
use crate::format::schema::Meta;

#[derive(Debug, Clone, Copy)]
pub(super) enum Previous {
    Put { create: i64, version: i64, modified: i64 },
    Tombstone { modified: i64 },
}

impl Previous {
    pub(super) fn of(row: RowKey, kv: &KeyValue<'_>) -> Self {
        let modified = row.revision.main;
        if row.tombstone {
            return Self::Tombstone { modified };
        }
        Self::Put { create: kv.create, version: kv.version, modified }
    }
}

/// Returns whether this is the empty row that `snapshot restore --bump-revision` writes.
pub(super) fn is_revision_bump(row: RowKey, kv: &KeyValue<'_>) -> bool {
    kv.key.is_empty() && *kv == KeyValue::default() && !row.tombstone
}

/// A finding that rows are missing. It points at the later row that revealed the loss.
#[derive(Debug)]
pub(super) struct Loss {
    /// The offset of the row's key.
    pub(super) byte: Option<u64>,
    pub(super) what: String,
}

#[derive(Debug, Default)]
pub(super) struct History {
    pub(super) rows: u64,
    pub(super) last: Option<Revision>,
    pub(super) live_keys: u64,
    /// The last gap in the revisions: the revision before the gap, then the revision and offset of
    /// the row after it.
    gap: Option<(Option<Revision>, Revision, Option<u64>)>,
    /// The last update or deletion of a key that has no earlier row.
    orphan: Option<(Revision, Option<u64>)>,
    orphan_key: Vec<u8>,
    /// The lowest revision whose compaction removes a row, with the row that shows this.
    removable: Option<(i64, Revision, Option<u64>)>,
}

impl History {
    /// Checks the next row in revision order and returns any problem. `byte` is the offset of its key.
    pub(super) fn take(
        &mut self,
        row: RowKey,
        kv: &KeyValue<'_>,
        before: Option<Previous>,
        byte: Option<u64>,
    ) -> Option<String> {
        self.rows += 1;
        let at = row.revision;
        let follows = match self.last {
            // A new store is at revision 1.
            None => at.main <= 2 && at.sub == 0,
            Some(last) if last.main == at.main => at.sub <= last.sub.saturating_add(1),
            Some(last) => at.main <= last.main.saturating_add(1) && at.sub == 0,
        };
        // Check for a repeated revision. The structural check verifies the row order, but it
        // accepts a put and a tombstone with the same revision.
        let wrong = (self.last == Some(at)).then(|| "the revision occurs twice".to_owned());
        let before_it = self.last;
        self.last = self.last.max(Some(at));
        let wrong = wrong.or_else(|| out_of_range(at, kv));
        if is_revision_bump(row, kv) {
            return wrong;
        }
        if !follows {
            self.gap = Some((before_it, at, byte));
        }
        if before.is_none() && (row.tombstone || kv.version > 1) {
            self.orphan = Some((at, byte));
            self.orphan_key.clear();
            self.orphan_key.extend_from_slice(kv.key);
        }
        if self.removable.is_none() && (before.is_some() || row.tombstone) {
            // Newer releases keep the tombstones of the compacted revision itself.
            let removed_at = if before.is_none() { at.main.saturating_add(1) } else { at.main };
            self.removable = Some((removed_at, at, byte));
        }
        if !row.tombstone {
            self.live_keys += 1;
        }
        if matches!(before, Some(Previous::Put { .. })) {
            self.live_keys -= 1;
        }
        if row.tombstone { wrong } else { wrong.or_else(|| check_put(at, kv, before)) }
    }

    /// Reports the rows that are missing or outdated, given the compactions in `meta`.
    pub(super) fn losses(&self, meta: &Meta) -> Vec<Loss> {
        let [finished, scheduled] = [meta.finished_compact, meta.scheduled_compact]
            .map(|mark| mark.map(|row| row.revision.main));
        let mut losses = self.lost(finished.max(scheduled).unwrap_or(0));
        losses.extend(self.outdated(finished.min(scheduled).unwrap_or(0)));
        losses
    }

    /// Reports a row that a finished compaction must have removed. Its page is an old copy.
    fn outdated(&self, finished: i64) -> Option<Loss> {
        let (_, at, byte) = self.removable.filter(|(revision, ..)| *revision <= finished)?;
        let what = format!(
            "bucket key, revision {}/{}: this key has a row that the compaction at {finished} \
             removed, so a page is outdated",
            at.main, at.sub
        );
        Some(Loss { byte, what })
    }

    /// Reports rows that are missing above the compacted revision. Only the last revision gap and
    /// the last row without a predecessor are reported.
    fn lost(&self, compacted: i64) -> Vec<Loss> {
        let above = |at: Revision| at.main > compacted;
        let gap = self.gap.filter(|(_, at, _)| above(*at)).and_then(|(before, at, byte)| {
            // Revisions up to `compacted` may be missing, so ignore that part of the gap.
            let known = before.map_or(1, |before| before.main).max(compacted);
            if at.main <= known.saturating_add(1) && at.sub == 0 {
                return None;
            }
            let before =
                before.map_or("none".to_owned(), |last| format!("{}/{}", last.main, last.sub));
            let what = format!(
                "bucket key, revision {}/{}: the previous row is {before}, so rows are missing",
                at.main, at.sub
            );
            Some(Loss { byte, what })
        });
        let orphan = self.orphan.filter(|(at, _)| above(*at)).map(|(at, byte)| {
            let what = format!(
                "bucket key, revision {}/{}, key \"{}\": expected an earlier row of this key, \
                 found none; that row is missing or a key name is corrupt",
                at.main,
                at.sub,
                self.orphan_key.escape_ascii()
            );
            Loss { byte, what }
        });
        gap.into_iter().chain(orphan).collect()
    }
}

/// Reports a revision or version that is too large for etcd to write or for `store` to load.
fn out_of_range(at: Revision, kv: &KeyValue<'_>) -> Option<String> {
    if at.sub >= 1 << 31 {
        return Some(format!("expected a sub revision below 2^31, found {}", at.sub));
    }
    let highest = at.main.max(kv.version);
    let limit = Revision::LAST;
    if highest > limit {
        return Some(format!(
            "expected a revision and version of at most {limit}, found {highest}"
        ));
    }
    None
}

/// Checks a put against the previous row of its key.
fn check_put(at: Revision, kv: &KeyValue<'_>, before: Option<Previous>) -> Option<String> {
    if kv.modified != at.main {
        return Some(format!(
            "expected mod_revision {} to match the row's revision, found {}",
            at.main, kv.modified
        ));
    }
    if kv.version < 1 || kv.create < 1 || kv.create > kv.modified {
        return Some(format!(
            "expected 1 <= create_revision <= {} and version >= 1, found create_revision {} and \
             version {}",
            kv.modified, kv.create, kv.version
        ));
    }
    match before {
        Some(Previous::Put { create, version, modified }) => {
            if kv.create == create && Some(kv.version) == version.checked_add(1) {
                return None;
            }
            Some(format!(
                "expected create_revision {create} and a version after {version} (the key's row \
                 at {modified}), found create_revision {} and version {}",
                kv.create, kv.version
            ))
        }
        Some(Previous::Tombstone { modified }) => {
            if kv.version == 1 && kv.create == at.main {
                return None;
            }
            Some(format!(
                "expected version 1 after the key's tombstone at {modified}, found \
                 create_revision {} and version {}",
                kv.create, kv.version
            ))
        }
        None => {
            let is_first_version = kv.version == 1;
            let is_creation = kv.create == kv.modified;
            if is_first_version == is_creation {
                return None;
            }
            Some(format!(
                "create_revision {} and mod_revision {} are inconsistent with version {}",
                kv.create, kv.modified, kv.version
            ))
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;

    #[derive(Default)]
    struct Checker(History, HashMap<Vec<u8>, Previous>);

    impl Checker {
        fn take(&mut self, row: RowKey, kv: &KeyValue<'_>, byte: Option<u64>) -> Option<String> {
            let before = self.1.insert(kv.key.to_vec(), Previous::of(row, kv));
            self.0.take(row, kv, before, byte)
        }
    }

    #[test]
    fn huge_sub_revision_is_damage() {
        let check = |sub| {
            let row = RowKey { revision: Revision::new(4, sub), tombstone: false };
            Checker::default().take(row, &kv(4, 4, 1), None)
        };
        assert_eq!(check((1 << 31) - 1), None);
        assert_eq!(check(1 << 31).unwrap(), "expected a sub revision below 2^31, found 2147483648");
    }

    fn row(main: i64, tombstone: bool) -> RowKey {
        RowKey { revision: Revision::new(main, 0), tombstone }
    }

    fn kv(create: i64, modified: i64, version: i64) -> KeyValue<'static> {
        KeyValue { key: b"a", create, modified, version, ..KeyValue::default() }
    }

    #[test]
    fn valid_history_has_no_findings() {
        let mut history = Checker::default();
        assert_eq!(
            history.take(row(3, false), &kv(2, 3, 2), None),
            None,
            "the first was compacted"
        );
        assert_eq!(history.take(row(5, false), &kv(2, 5, 3), None), None);
        let deleted = KeyValue { key: b"a", ..KeyValue::default() };
        assert_eq!(history.take(row(7, true), &deleted, None), None);
        assert_eq!(history.0.live_keys, 0);
        assert_eq!(history.take(row(9, false), &kv(9, 9, 1), None), None);
        assert_eq!(history.take(row(1009, false), &KeyValue::default(), None), None, "a bump");
        assert_eq!((history.0.rows, history.0.live_keys), (5, 1));
    }

    /// Removes a key's first row, part of a transaction, and a whole revision.
    #[test]
    fn later_rows_reveal_lost_rows() {
        let lost = |rows: &[(i64, i64, &str, i64)], compacted| {
            let mut history = Checker::default();
            for &(main, sub, key, version) in rows {
                let tombstone = version == 0;
                let create = if version == 1 { main } else { 1 };
                let kv = KeyValue {
                    key: key.as_bytes(),
                    create,
                    modified: main,
                    version,
                    ..KeyValue::default()
                };
                let row = RowKey { revision: Revision::new(main, sub), tombstone };
                history.take(row, &kv, Some(8));
            }
            let lost = history.0.lost(compacted);
            assert!(lost.iter().all(|loss| loss.byte == Some(8)));
            lost.into_iter().map(|loss| loss.what).collect::<Vec<_>>()
        };
        let whole =
            [(2, 0, "a", 1), (3, 0, "b", 1), (3, 1, "a", 2), (4, 0, "a", 0), (5, 0, "a", 1)];
        assert_eq!(lost(&whole, 0), [""; 0]);
        let without = |at: usize| [&whole[..at], &whole[at + 1..]].concat();
        assert!(lost(&without(0), 0)[0].contains("revision 3/0: the previous row is none"));
        assert!(lost(&without(1), 0)[0].contains("revision 3/1: the previous row is 2/0"));
        assert!(lost(&without(3), 0)[0].contains("revision 5/0: the previous row is 3/1"));
        // A compaction at 3 leaves one put of each live key, and no row of a deleted key.
        assert_eq!(lost(&[(2, 0, "b", 1), (4, 0, "b", 2)], 3), [""; 0]);
        assert_eq!(lost(&[(2, 0, "b", 1), (4, 1, "b", 2)], 3).len(), 1);
        assert_eq!(lost(&[(3, 1, "a", 2), (4, 0, "a", 0), (5, 0, "a", 1)], 3), [""; 0]);
        let gone = lost(&[(3, 0, "b", 1), (4, 0, "a", 0), (5, 0, "c", 7)], 3);
        assert_eq!(gone.len(), 1);
        assert!(gone[0].contains("revision 5/0, key \"c\": expected an earlier row"), "{gone:?}");
        let gone = lost(&[(3, 0, "b", 1), (4, 0, "a", 0)], 3);
        assert!(gone[0].contains("revision 4/0, key \"a\": expected an earlier row"), "{gone:?}");
    }

    #[test]
    fn row_that_compaction_removed_is_outdated() {
        let mut updated = Checker::default();
        updated.take(row(2, false), &kv(2, 2, 1), None);
        updated.take(row(5, false), &kv(2, 5, 2), None);
        assert_eq!([4, 5].map(|finished| updated.0.outdated(finished).is_some()), [false, true]);
        let mut deleted = Checker::default();
        deleted.take(row(5, true), &kv(0, 0, 0), None);
        assert_eq!([5, 6].map(|finished| deleted.0.outdated(finished).is_some()), [false, true]);
    }

    #[test]
    fn inconsistent_rows_are_reported() {
        for (rows, expected_text) in [
            (vec![(4, kv(2, 4, 2)), (4, kv(2, 4, 3))], "occurs twice"),
            (vec![(4, kv(2, 5, 2))], "expected mod_revision 4"),
            (vec![(4, kv(5, 4, 1))], "expected 1 <= create_revision <= 4"),
            (vec![(4, kv(2, 4, 0))], "version >= 1"),
            (vec![(4, kv(2, 4, 1))], "inconsistent with version 1"),
            (vec![(4, kv(2, 4, 2)), (6, kv(2, 6, 4))], "a version after 2"),
            (vec![(4, kv(2, 4, 2)), (6, kv(3, 6, 3))], "expected create_revision 2"),
        ] {
            let mut history = Checker::default();
            let found = rows
                .iter()
                .filter_map(|(main, kv)| history.take(row(*main, false), kv, None))
                .last();
            assert!(
                found.as_ref().is_some_and(|message| message.contains(expected_text)),
                "{expected_text}: {found:?}"
            );
        }
    }
}
