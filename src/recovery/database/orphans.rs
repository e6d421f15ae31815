//! Finds rows in the pages that no tree uses: free pages, and the children of a lost branch.

use super::carve;
use super::pages::Pages;
use super::tree::leaf_rows;
use crate::format::bolt::{Metas, Pgid};
use crate::format::mvcc::Revision;
use crate::recovery::rows::{Row, RowSource, START};
use crate::recovery::span::{Span, union};

/// The number of consecutive pages that are searched for rows at once.
const MAX_CARVED_PAGES: u64 = 16_384;
/// This many consecutive pages without a page header or a row have probably lost leaves.
const LARGE_DAMAGE_PAGES: u64 = 16;
/// More pages than any database has. The limit keeps products of counts in range.
const MAX_PAGES: u64 = 1 << 30;

#[derive(Default)]
pub(super) struct Orphans {
    /// In revision order, with the best copy of each row.
    pub(super) rows: Vec<Row>,
    /// Rows that a later copy of their leaf lacks.
    pub(super) compacted: Vec<Row>,
    /// The revisions between the first and the last row of each leaf.
    pub(super) spanned: Vec<Span>,
    /// The file is truncated, or has a large unreadable area.
    pub(super) has_large_damage: bool,
    /// A meta page records the size. Without one, any number of pages may be cut off.
    pub(super) has_known_size: bool,
    /// The pages that are cut off or hold nothing recognizable, and all others.
    pub(super) unreadable_pages: u64,
    pub(super) readable_pages: u64,
}

impl Orphans {
    /// Skips the leaves that start with one of the sorted `doubted` rows. They are copies from a tree
    /// that has lost rows, so the rows that they lack would pass for compacted.
    pub(super) fn scan(pages: &Pages<'_>, used: &[bool], doubted: &[Row]) -> Self {
        let mut scan = Scan::new(pages);
        let is_unused = |id: u64| used.get(id as usize) == Some(&false);
        let mut end = 0;
        for id in pages.ids() {
            if id.0 < end || !is_unused(id.0) {
                continue;
            }
            // The overflow pages of a free leaf may have been reused, so stop at the next header.
            let continues = |next: &u64| is_unused(*next) && !pages.has_header(Pgid(*next));
            let following = (id.0 + 1..id.0 + MAX_CARVED_PAGES).take_while(continues).count();
            let available = 1 + following as u64;
            match scan.read_leaf(id, available, doubted) {
                Some(count) => end = id.0 + count,
                None => {
                    scan.carve(id, available);
                    end = id.0 + available;
                }
            }
        }
        scan.finish()
    }
}

/// What the unused pages have yielded so far.
struct Scan<'p, 'i> {
    pages: &'p Pages<'i>,
    /// The number of pages that the database had.
    total_pages: u64,
    /// The unused pages without a header or a row.
    empty_pages: u64,
    has_large_damage: bool,
    /// Every copy of each row.
    rows: Vec<Row>,
    /// The first and the last revision of each intact leaf.
    firsts: Vec<Revision>,
    lasts: Vec<Revision>,
}

impl<'p, 'i> Scan<'p, 'i> {
    fn new(pages: &'p Pages<'i>) -> Self {
        let metas = Metas::read(pages.tx.reader().image()).into_iter().flat_map(|all| all.pages);
        let is_truncated = metas.flatten().any(|meta| meta.hwm.0 > pages.count());
        // Without a meta page, the last page that has a header marks the end of the database.
        let total_pages = match pages.high_water_mark {
            0 => pages.ids().filter(|id| pages.has_header(*id)).last().map_or(0, |id| id.0),
            mark => mark.min(MAX_PAGES),
        };
        Self {
            pages,
            total_pages,
            empty_pages: 0,
            has_large_damage: is_truncated,
            rows: Vec::new(),
            firsts: Vec::new(),
            lasts: Vec::new(),
        }
    }

    /// Reads an intact leaf that fits the `available` pages, and returns its number of pages.
    fn read_leaf(&mut self, id: Pgid, available: u64, doubted: &[Row]) -> Option<u64> {
        let page = self.pages.get(id)?;
        let count = 1 + u64::from(page.header().overflow);
        if count > available || !page.is_leaf() || !page.is_well_formed() {
            return None;
        }
        let mut leaf = Vec::new();
        leaf_rows(&page, RowSource::OrphanPage, START, &mut leaf)?;
        let is_doubted = leaf.first().is_some_and(|row| row.copy_in(doubted).is_some());
        if !is_doubted {
            self.firsts.extend(leaf.first().map(Row::revision));
            self.lasts.extend(leaf.last().map(Row::revision));
            self.rows.append(&mut leaf);
        }
        Some(count)
    }

    /// Searches the bytes of `count` pages for rows, and counts the pages that have none.
    fn carve(&mut self, id: Pgid, count: u64) {
        let pages = self.pages;
        let (offset, bytes) = pages.raw(id, count);
        let before = self.rows.len();
        carve::rows(&bytes, offset, |row| self.rows.push(row));
        let carved = self.rows.get(before..).unwrap_or_default();

        // Count the pages between the carved rows as empty, because a carved row shows only that
        // its own pages are readable.
        let page_size = u64::from(pages.tx.reader().page_size());
        let mut next = if pages.has_header(id) { id.0 + 1 } else { id.0 };
        for row in carved {
            self.empty_pages += (row.offset / page_size).min(self.total_pages).saturating_sub(next);
            next = next.max((row.offset + u64::from(row.length)).div_ceil(page_size));
        }
        let end = id.0 + count;
        self.empty_pages += end.min(self.total_pages).saturating_sub(next);

        // A file normally ends in preallocated zeros, so an area is damage only before another page.
        if count >= LARGE_DAMAGE_PAGES && carved.is_empty() && pages.has_header(Pgid(end)) {
            self.has_large_damage = true;
        }
    }

    fn finish(mut self) -> Orphans {
        let cut_off_pages = self.total_pages.saturating_sub(self.pages.count());
        let unreadable_pages = self.empty_pages + cut_off_pages;
        let leaves = self.firsts.iter().zip(&self.lasts);
        let spanned = union(leaves.map(|(first, last)| Span::new(first.main + 1, last.main - 1)));
        let (rows, compacted) = self.separate_compacted_rows();
        Orphans {
            rows,
            compacted,
            spanned,
            has_large_damage: self.has_large_damage,
            has_known_size: self.pages.high_water_mark > 0,
            unreadable_pages,
            readable_pages: self.total_pages.saturating_sub(unreadable_pages),
        }
    }

    /// Returns the best copy of each row that may be current, and of each leaf row that was
    /// compacted.
    ///
    /// etcd only appends rows. A leaf that spans a row and lacks it therefore shows that compaction
    /// has removed the row.
    fn separate_compacted_rows(&mut self) -> (Vec<Row>, Vec<Row>) {
        self.rows.sort_unstable_by_key(|row| (row.main, row.sub, row.source));
        self.firsts.sort_unstable();
        self.lasts.sort_unstable();
        let mut current = Vec::new();
        let mut compacted = Vec::new();
        for copies in self.rows.chunk_by(|a, b| a.revision() == b.revision()) {
            let &[row, ..] = copies else { continue };
            let revision = row.revision();
            let spanning = self.firsts.partition_point(|first| *first <= revision)
                - self.lasts.partition_point(|last| *last < revision);
            let holding = copies.iter().filter(|row| row.source == RowSource::OrphanPage).count();
            if holding == spanning {
                current.push(row);
            } else if holding > 0 {
                compacted.push(row);
            }
        }
        (current, compacted)
    }
}
