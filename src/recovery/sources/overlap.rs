//! Merges the rows of a base into the table, and compares the revisions that both cover.

use super::Coverage;
use crate::recovery::Error;
use crate::recovery::links::{NEVER, link};
use crate::recovery::rows::{Row, Table, merge};

#[derive(Default)]
pub(super) struct Overlap {
    pub(super) equal: u64,
    /// Rows that differ, or that one side lacks although it must have them.
    different: u64,
    /// Those of them that differ in length.
    resized: u64,
    last_equal: i64,
    /// The first revision after all equal rows at which only one side changed a shared key.
    split: Option<i64>,
    /// The revisions of the differences after the last equal row.
    trailing: Vec<i64>,
    /// The last difference changes the length of a row, which overwritten bytes cannot do.
    last_is_resized: bool,
    /// Each row that was kept, with the different copy that was dropped.
    pub(super) conflicts: Vec<(Row, Row)>,
}

impl Overlap {
    /// `base` has a bit for each tree of the base.
    pub(super) fn merge(
        table: &mut Table<'_>,
        coverage: &Coverage<'_>,
        mut rows: Vec<Row>,
        base: u32,
    ) -> Result<Self, Error> {
        let (mut overlap, mut next, mut added) = (Self::default(), 0, 0);
        for number in 0..=rows.len() {
            let new = rows.get(number).copied();
            while let Some(old) = table.rows.get(next)
                && new.is_none_or(|new| old.revision() < new.revision())
            {
                overlap.check_absence(coverage, old, base);
                next += 1;
            }
            let Some(new) = new else { break };
            match table.rows.get(next).filter(|old| old.revision() == new.revision()) {
                Some(&old) => {
                    let kept = overlap.choose(table, coverage, old, new)?;
                    table.rows[next] = Row { trees: old.trees | new.trees, ..kept };
                    next += 1;
                }
                None => {
                    overlap.check_absence(coverage, &new, !base);
                    rows[added] = new;
                    added += 1;
                }
            }
        }
        rows.truncate(added);
        merge(&mut table.rows, rows);
        overlap.check_successors(table, coverage, base)?;
        Ok(overlap)
    }

    /// Finds the keys that one side changed while the other side shows them unchanged.
    fn check_successors(
        &mut self,
        table: &Table<'_>,
        coverage: &Coverage<'_>,
        base: u32,
    ) -> Result<(), Error> {
        // The trees of the side that lacks a row.
        let lacking = |row: &Row| match (row.trees & base, row.trees & !base) {
            (0, 1..) => base,
            (1.., 0) => !base,
            _ => 0,
        };
        let is_denied = |row: &Row, trees: u32| {
            coverage.select(lacking(row) & trees).any(|tree| tree.covers(row.main))
        };
        if !table.rows.iter().any(|row| is_denied(row, u32::MAX)) {
            return Ok(());
        }
        let links = link(table, &table.rows)?;
        for (row, next) in table.rows.iter().zip(links.next).filter(|(_, next)| *next != NEVER) {
            let next = &table.rows[next as usize];
            if row.is_evidence() && !row.tombstone && is_denied(next, row.trees) {
                self.conflicts.push((*next, *row));
                // A put with another create revision may just have a corrupt key.
                let [old, new] = [row, next].map(|row| table.read(row, |kv| kv.create));
                if next.main > self.last_equal && (next.tombstone || old? == new?) {
                    self.split = Some(self.split.map_or(next.main, |first| first.min(next.main)));
                }
            }
        }
        Ok(())
    }

    /// Returns whether the differences are those of two histories. Damage is local, but two
    /// histories differ everywhere after the point where they split.
    pub(super) fn diverges(&self) -> bool {
        self.different > self.equal
            || self.resized > 1
            || self.split.is_some()
            || self.trailing.len() > 1
            || self.trailing.len() == 1 && self.last_is_resized
    }

    /// Returns whether the differences are few enough to be flipped bits.
    pub(super) fn is_nearly_equal(&self) -> bool {
        self.different <= (self.equal / 10).min(2)
    }

    pub(super) fn describe(&self) -> String {
        match self.trailing.first().copied().into_iter().chain(self.split).min() {
            Some(revision) => format!("their writes differ from revision {revision} on"),
            None => format!(
                "{} of {} shared key revisions differ",
                self.different,
                self.different + self.equal
            ),
        }
    }

    fn add_difference(&mut self, row: &Row, is_resized: bool) {
        self.different += 1;
        self.resized += u64::from(is_resized);
        self.trailing.push(row.main);
        self.last_is_resized = is_resized;
    }

    /// Counts `row` if an intact tree among `other` lacks it and cannot have compacted it.
    fn check_absence(&mut self, coverage: &Coverage<'_>, row: &Row, other: u32) {
        let Some(current_at) = coverage.select(row.trees).map(|tree| tree.finished).max() else {
            return;
        };
        // etcd versions differ in whether they keep a tombstone at the compacted revision.
        let kept_at = if row.tombstone { row.main - 1 } else { current_at.max(row.main) };
        if row.is_evidence()
            && coverage
                .select(other)
                .any(|tree| tree.is_intact && tree.compacted <= kept_at && tree.covers(row.main))
        {
            self.add_difference(row, false);
        }
    }

    /// Returns the more reliable of two copies of a row.
    fn choose(
        &mut self,
        table: &Table<'_>,
        coverage: &Coverage<'_>,
        old: Row,
        new: Row,
    ) -> Result<Row, Error> {
        if table.bytes(&old)? == table.bytes(&new)? {
            self.equal += 1;
            self.last_equal = old.main;
            self.trailing.clear();
            return Ok(if old.is_evidence() { old } else { new });
        }
        let rank = |row: &Row| {
            let checksummed = coverage.select(row.trees).any(|tree| tree.checksummed);
            let is_plausible = row.is_evidence() && !table.has_zeroed_sectors(row)?;
            Ok::<_, Error>((is_plausible, checksummed, row.trees != 0))
        };
        let (old_rank, new_rank) = (rank(&old)?, rank(&new)?);
        if old_rank.0 && new_rank.0 {
            self.add_difference(&old, old.length != new.length);
        }
        let (kept, dropped) = if new_rank > old_rank { (new, old) } else { (old, new) };
        self.conflicts.push((kept, dropped));
        Ok(kept)
    }
}
