//! Walks trees and scans pages without trusting the meta pages or any reference.

use std::borrow::Cow;
use std::collections::HashSet;

use crate::base::disk::Image;
use crate::format::bolt::{Metas, Page, Pgid, Root, Tx, check};
use crate::recovery::links::{Links, link};
use crate::recovery::rows::{Row, Table};

const USUAL_PAGE_SIZE: u32 = 4096;
/// Deeper than any tree that fits in a file.
pub(super) const MAX_DEPTH: usize = 64;

/// What a walk finds next, in key order.
pub(super) enum Step<'p, 'i> {
    /// A well-formed leaf whose keys agree with its ancestors.
    Leaf(&'p Page<'i>),
    /// A page that is unreadable, malformed or misplaced. The walk skips its subtree.
    Lost(Pgid, Option<&'p Page<'i>>),
}

/// The pages of a database file. A page that cannot be read counts as damaged.
pub(super) struct Pages<'i> {
    pub(super) tx: Tx<'i>,
    /// The root pages that valid meta pages name, newest first.
    pub(super) meta_roots: Vec<Pgid>,
    /// The number of pages that the newest valid meta page counts, or 0.
    pub(super) high_water_mark: u64,
    /// The index of the last entry in the member's WAL, if the input has one.
    pub(super) wal_end: Option<u64>,
}

impl<'i> Pages<'i> {
    pub(super) fn open(image: &'i dyn Image) -> Self {
        let mut metas: Vec<_> =
            Metas::read(image).into_iter().flat_map(|metas| metas.pages).flatten().collect();
        metas.sort_by_key(|meta| std::cmp::Reverse(meta.txid));
        let confirmed = metas
            .iter()
            .find(|meta| Tx::without_meta(image, meta.page_size).tree_page(meta.root).is_ok());
        let page_size = match confirmed {
            Some(meta) => meta.page_size,
            None => check::guess_page_size(image).map_or(USUAL_PAGE_SIZE, |(size, _)| size),
        };
        let meta_roots = metas.iter().map(|meta| meta.root).collect();
        let high_water_mark = metas.first().map_or(0, |meta| meta.hwm.0);
        Self { tx: Tx::without_meta(image, page_size), meta_roots, high_water_mark, wal_end: None }
    }

    pub(super) fn with_wal_end(self, wal_end: Option<u64>) -> Self {
        Self { wal_end, ..self }
    }

    pub(super) fn count(&self) -> u64 {
        self.tx.reader().file_pages()
    }

    /// Returns a branch or a leaf with a valid header.
    pub(super) fn get(&self, id: Pgid) -> Option<Page<'i>> {
        self.tx.tree_page_or_fault(id).ok()?.ok()
    }

    /// Returns whether a page starts at `id`, as opposed to overflow data or damage.
    pub(super) fn has_header(&self, id: Pgid) -> bool {
        matches!(self.tx.reader().header(id), Ok(Ok(header)) if header.id == id && header.kind().is_some())
    }

    /// Returns the offset and the bytes of `count` pages, as far as the file has them.
    pub(super) fn raw(&self, first: Pgid, count: u64) -> (u64, Cow<'i, [u8]>) {
        let reader = self.tx.reader();
        let offset = reader.offset(first);
        let length = reader.offset(Pgid(count)).min(reader.image().len().saturating_sub(offset));
        (offset, reader.image().bytes(offset, length as usize).unwrap_or_default())
    }

    /// Returns all page IDs after the meta pages, except those in large holes of a sparse file.
    pub(super) fn ids(&self) -> impl Iterator<Item = Pgid> {
        let reader = self.tx.reader();
        let next = move |id: &u64| {
            let next = *id + 1;
            if !next.is_multiple_of(1024) {
                return Some(next);
            }
            let offset = reader.image().data_from(reader.offset(Pgid(next)))?;
            Some(offset / u64::from(reader.page_size()))
        };
        std::iter::successors(Some(2), next).take_while(move |id| *id < self.count()).map(Pgid)
    }

    /// Returns every branch and leaf, including the free ones.
    pub(super) fn all(&self) -> impl Iterator<Item = Page<'i>> {
        self.ids().filter_map(|id| self.get(id))
    }

    /// Returns a child of a branch, if it starts with the key that the branch has for it.
    pub(super) fn child(&self, page: &Page<'_>, index: usize) -> Option<Page<'i>> {
        if page.is_leaf() {
            return None;
        }
        let element = page.branch(index).ok()?;
        self.get(element.child).filter(|child| child.key(0) == Some(element.key))
    }

    /// Links each of this file's rows to the next row of its key.
    pub(super) fn links(&self, rows: &[Row]) -> Option<Links> {
        let table = Table { rows: Vec::new(), files: vec![self.tx.reader().image()], spill: None };
        link(&table, rows).ok()
    }

    /// Visits the leaves of a tree in key order, each with its depth.
    pub(super) fn walk(&self, root: &Root<'i>, visit: &mut dyn FnMut(Step<'_, 'i>, usize)) {
        match root {
            Root::Inline(page) if page.is_well_formed() => visit(Step::Leaf(page), 0),
            Root::Inline(page) => visit(Step::Lost(page.id(), Some(page)), 0),
            Root::Page(id) => self.descend(*id, [None, None], 0, &mut HashSet::new(), visit),
        }
    }

    /// The page must start with the key `first`, and all its keys must be below `limit`.
    fn descend(
        &self,
        id: Pgid,
        [first, limit]: [Option<&[u8]>; 2],
        depth: usize,
        branches: &mut HashSet<Pgid>,
        visit: &mut dyn FnMut(Step<'_, 'i>, usize),
    ) {
        let Some(page) = self.get(id) else { return visit(Step::Lost(id, None), depth) };
        let last = page.key(page.count().saturating_sub(1));
        let in_bounds =
            (first.is_none() || page.key(0) == first) && (limit.is_none() || last < limit);
        if !in_bounds || !page.is_well_formed() {
            return visit(Step::Lost(id, Some(&page)), depth);
        }
        if page.is_leaf() {
            return visit(Step::Leaf(&page), depth);
        }
        if depth == MAX_DEPTH || !branches.insert(id) {
            return visit(Step::Lost(id, None), depth);
        }
        for index in 0..page.count() {
            if let Ok(element) = page.branch(index) {
                let bounds = [Some(element.key), page.key(index + 1).or(limit)];
                self.descend(element.child, bounds, depth + 1, branches, visit);
            }
        }
    }
}
