//! Collects the rows of bucket `key` from the trees and the orphaned pages of a database.

use super::carve;
use super::pages::{Pages, Step};
use super::roots::read_commits;
use crate::bolt::{Page, Pgid, Root};
use crate::disk::Image;
use crate::mvcc::{Revision, RowKey};
use crate::recovery::buckets::Buckets;
use crate::recovery::rows::{END, Holes, Row, START, Source, Table};
use crate::schema::Bucket;

/// The number of consecutive pages that are searched for rows at once.
const MAX_CARVED_PAGES: u64 = 16_384;

/// The recovered state of a member. Salvage starts with the database and adds the WAL to it.
pub(in crate::recovery) struct Database<'i> {
    pub(in crate::recovery) table: Table<'i>,
    pub(in crate::recovery) buckets: Buckets,
    /// The index of the last WAL entry that `buckets` reflects.
    pub(in crate::recovery) index: Option<u64>,
    /// The revision of the key space after that entry, if it is known.
    pub(in crate::recovery) revision: Option<i64>,
    /// The oldest revision whose state `table` can reproduce.
    pub(in crate::recovery) oldest: i64,
    /// `index` is from the last commit, so the file holds nothing newer.
    pub(in crate::recovery) is_current: bool,
    /// Something in the file is damaged.
    pub(in crate::recovery) damaged: bool,
}

impl<'i> Database<'i> {
    /// Returns the state of a database of which nothing is usable.
    pub(in crate::recovery) fn lost(image: &'i dyn Image) -> Self {
        let mut table = Table {
            rows: Vec::new(),
            holes: Holes::default(),
            database: image,
            spills: Vec::new(),
        };
        table.holes.add_after(0);
        let buckets = Buckets::default();
        Self {
            table,
            buckets,
            index: None,
            revision: None,
            oldest: 0,
            is_current: false,
            damaged: true,
        }
    }

    pub(in crate::recovery) fn read(image: &'i dyn Image) -> Self {
        let pages = Pages::open(image);
        let (commits, buckets) = read_commits(&pages);
        let mut found = Self {
            oldest: buckets.compacted(),
            index: buckets.meta().consistent_index,
            buckets,
            ..Self::lost(image)
        };
        let mut reader = KeyReader { pages: &pages, used: vec![false; pages.count() as usize] };
        let mut trees = commits
            .iter()
            .enumerate()
            .filter_map(|(number, commit)| Some((number, commit.buckets.get(&Bucket::Key)?)));
        if let Some((number, root)) = trees.next() {
            let rows = &mut found.table.rows;
            found.table.holes = reader.tree(root, Source::Tree, |row| rows.push(row));
            let meta_is_intact = !found.buckets.damaged.contains(&Bucket::Meta);
            if meta_is_intact && found.table.rows.is_empty() {
                // etcd 3.4 stores no index before the first write.
                found.index.get_or_insert(0);
            }
            let is_last_tree = number == 0 && pages.meta_roots.len() == 2;
            let last = found.last_revision();
            let same_commit = number == 0 && meta_is_intact;
            found.revision = (same_commit && !found.table.holes.is_open_ended()).then_some(last);
            found.is_current = is_last_tree && meta_is_intact;
            // The row after a gap is suspect too, because its own revision may be corrupt.
            let gaps = found.table.gaps(found.oldest).into_iter();
            found
                .table
                .holes
                .add(gaps.map(|gap| gap.start..Revision::new(gap.end.main, gap.end.sub + 1)));
            if !is_last_tree {
                found.table.holes.add_after(last);
            }
            let is_stale = !pages.meta_roots.is_empty() && !commits[number].has_meta_page;
            if is_stale && reader.used.iter().filter(|used| **used).count() * 2 < reader.used.len()
            {
                // The page that a stale root names may have been reused for a mere subtree.
                let rows = &found.table.rows;
                let (first, next) = (
                    rows.first().map_or(END, Row::revision),
                    rows.last().map_or(END, Row::successor),
                );
                found.table.holes.add([START..first, next..END]);
            }
            found.damaged = commits[0].damaged || !found.buckets.damaged.is_empty();
        }
        if !found.table.holes.0.is_empty() {
            found.damaged = true;
            let older = trees.find(|(number, _)| commits[*number].has_meta_page);
            reader.fill_holes(&mut found.table, older.map(|(_, root)| root));
        }
        found
    }

    /// Returns the revision that a server would report for the rows recovered so far.
    pub(in crate::recovery) fn last_revision(&self) -> i64 {
        self.table.rows.last().map_or(1, |row| row.main).max(self.buckets.compacted())
    }
}

struct KeyReader<'p, 'i> {
    pages: &'p Pages<'i>,
    /// The pages whose rows were already taken.
    used: Vec<bool>,
}

impl<'i> KeyReader<'_, 'i> {
    /// Visits the rows of the intact leaves of a tree, and returns the ranges of the other leaves.
    fn tree(&mut self, root: &Root<'i>, source: Source, mut visit: impl FnMut(Row)) -> Holes {
        let (mut holes, mut next, mut lost) = (Vec::new(), START, false);
        let mut rows = Vec::new();
        self.pages.walk(root, &mut |step| {
            let Step::Leaf(page) = step else {
                lost = true;
                return;
            };
            if leaf_rows(page, source, next, &mut rows).is_none() {
                lost = true;
                return;
            }
            let id = page.id().0 as usize;
            if let Some(used) = self.used.get_mut(id..=id + page.header().overflow as usize) {
                used.fill(true);
            }
            for row in &rows {
                if std::mem::take(&mut lost) {
                    holes.push(next..row.revision());
                }
                next = row.successor();
                visit(*row);
            }
        });
        holes.extend(lost.then_some(next..END));
        let mut all = Holes::default();
        all.add(holes);
        all
    }

    /// Adds the rows that other pages hold for the holes of `table`. The holes stay, because these
    /// rows may be incomplete or stale.
    fn fill_holes(&mut self, table: &mut Table<'_>, older: Option<&Root<'i>>) {
        let (mut found, mut next) = (Vec::new(), START);
        let mut uncovered = older.map_or_else(Holes::default, |root| {
            self.tree(root, Source::OlderTree, |row| {
                next = row.successor();
                found.extend(table.holes.contains(&row).then_some(row));
            })
        });
        uncovered.add(Some(next..END));
        self.unused_pages(|row| {
            found.extend((table.holes.contains(&row) && uncovered.contains(&row)).then_some(row));
        });
        table.merge(found);
    }

    /// Visits the rows in all pages that no walk has used.
    fn unused_pages(&self, mut visit: impl FnMut(Row)) {
        let (mut rows, mut end) = (Vec::new(), 0);
        let is_unused = |id: u64| self.used.get(id as usize) == Some(&false);
        for id in self.pages.ids() {
            if id.0 < end || !is_unused(id.0) {
                continue;
            }
            // The overflow pages of a free leaf may have been reused, so stop at the next header.
            let continues = |next: &u64| is_unused(*next) && !self.pages.has_header(Pgid(*next));
            let mut count =
                1 + (id.0 + 1..id.0 + MAX_CARVED_PAGES).take_while(continues).count() as u64;
            if let Some(page) = self.pages.get(id)
                && u64::from(page.header().overflow) < count
                && page.is_leaf()
                && page.is_well_formed()
                && leaf_rows(&page, Source::OrphanPage, START, &mut rows).is_some()
            {
                count = 1 + u64::from(page.header().overflow);
                rows.iter().copied().for_each(&mut visit);
            } else {
                let (offset, bytes) = self.pages.raw(id, count);
                carve::rows(&bytes, offset, &mut visit);
            }
            end = id.0 + count;
        }
    }
}

/// Fills `rows` with the rows of a leaf. Returns `None` unless all are valid and ascend from `next`.
fn leaf_rows(
    page: &Page<'_>,
    source: Source,
    mut next: Revision,
    rows: &mut Vec<Row>,
) -> Option<()> {
    rows.clear();
    for index in 0..page.count() {
        let (_, start, middle, end) = page.leaf_range(index).ok()?;
        let key =
            RowKey::decode(&page.bytes()[start..middle]).ok().filter(|key| key.revision >= next)?;
        let row =
            Row::validate(key, &page.bytes()[middle..end], page.offset() + middle as u64, source)?;
        next = row.successor();
        rows.push(row);
    }
    Some(())
}
