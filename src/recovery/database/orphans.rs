//! Finds rows in the pages that no tree uses: free pages, and the children of a lost branch.

use super::carve;
use super::pages::Pages;
use super::tree::leaf_rows;
use crate::bolt::{Metas, Pgid};
use crate::recovery::rows::{Row, START, Source};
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
        let metas = Metas::read(pages.tx.reader().image()).into_iter().flat_map(|all| all.pages);
        let is_truncated = metas.flatten().any(|meta| meta.hwm.0 > pages.count());
        let has_known_size = pages.high_water_mark > 0;
        let mut found = Self { has_large_damage: is_truncated, has_known_size, ..Self::default() };
        let (mut rows, mut leaf, mut end) = (Vec::new(), Vec::new(), 0);
        // The first and the last revision of each leaf.
        let (mut firsts, mut lasts) = (Vec::new(), Vec::new());
        // Without a meta page, the last page that has a header marks the end of the database.
        let total = match pages.high_water_mark {
            0 => pages.ids().filter(|id| pages.has_header(*id)).last().map_or(0, |id| id.0),
            mark => mark.min(MAX_PAGES),
        };
        let mut empty = 0;
        let is_unused = |id: u64| used.get(id as usize) == Some(&false);
        for id in pages.ids() {
            if id.0 < end || !is_unused(id.0) {
                continue;
            }
            // The overflow pages of a free leaf may have been reused, so stop at the next header.
            let continues = |next: &u64| is_unused(*next) && !pages.has_header(Pgid(*next));
            let mut count =
                1 + (id.0 + 1..id.0 + MAX_CARVED_PAGES).take_while(continues).count() as u64;
            if let Some(page) = pages.get(id)
                && u64::from(page.header().overflow) < count
                && page.is_leaf()
                && page.is_well_formed()
                && leaf_rows(&page, Source::OrphanPage, START, &mut leaf).is_some()
            {
                count = 1 + u64::from(page.header().overflow);
                if leaf.first().is_some_and(|row| row.copy_in(doubted).is_some()) {
                    leaf.clear();
                }
                firsts.extend(leaf.first().map(Row::revision));
                lasts.extend(leaf.last().map(Row::revision));
                rows.extend_from_slice(&leaf);
            } else {
                let ((offset, bytes), before) = (pages.raw(id, count), rows.len());
                carve::rows(&bytes, offset, |row| rows.push(row));
                // A carved row shows only that its own pages are readable.
                let page_size = u64::from(pages.tx.reader().page_size());
                let mut next = id.0 + u64::from(pages.has_header(id));
                for row in rows.iter().skip(before) {
                    empty += (row.offset / page_size).min(total).saturating_sub(next);
                    next = next.max((row.offset + u64::from(row.length)).div_ceil(page_size));
                }
                empty += (id.0 + count).min(total).saturating_sub(next);
                // A file normally ends in preallocated zeros.
                found.has_large_damage |= count >= LARGE_DAMAGE_PAGES
                    && rows.len() == before
                    && pages.has_header(Pgid(id.0 + count));
            }
            end = id.0 + count;
        }
        found.unreadable_pages = empty + total.saturating_sub(pages.count());
        found.readable_pages = total.saturating_sub(found.unreadable_pages);
        rows.sort_unstable_by_key(|row| (row.main, row.sub, row.source));
        found.spanned = union(
            firsts.iter().zip(&lasts).map(|(first, last)| Span::new(first.main + 1, last.main - 1)),
        );
        firsts.sort_unstable();
        lasts.sort_unstable();
        // etcd only appends rows. A leaf that spans a row and lacks it therefore shows that
        // compaction has removed the row.
        for copies in rows.chunk_by(|a, b| a.revision() == b.revision()) {
            let &[row, ..] = copies else { continue };
            let revision = row.revision();
            let spanning = firsts.partition_point(|first| *first <= revision)
                - lasts.partition_point(|last| *last < revision);
            let holding = copies.iter().filter(|row| row.source == Source::OrphanPage).count();
            if holding == spanning {
                found.rows.push(row);
            } else if holding > 0 {
                found.compacted.push(row);
            }
        }
        found
    }
}
