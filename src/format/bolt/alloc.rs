//! Allocates pages, and tracks which freed pages readers can still see.
//!
//! ```text
//!  free        runs of consecutive pages; an allocation takes the smallest run that fits
//!  pending     freed by transaction T, and still visible to snapshots before T
//!  past hwm    never allocated (past the high-water mark); used when no run fits
//! ```
//! If transaction A allocates a page and transaction T frees it, the snapshots from A to T-1 can
//! see the page. The page is reused once no reader holds any of those snapshots. If A is unknown,
//! it is assumed to be 0.
//!
//! Invariant: T never reuses the pages that it frees, because the tree of T-1 still refers to them.
//! A crash during T therefore leaves the tree of T-1 intact.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Mutex, PoisonError};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Run {
    pub(super) start: u64,
    pub(super) pages: u64,
}

impl Run {
    fn end(self) -> u64 {
        self.start + self.pages
    }
}

/// A run of pages that a transaction has freed, but that a reader may still see.
#[derive(Debug, Clone, Copy)]
struct Pending {
    run: Run,
    /// The transaction that allocated the run, or 0 if it is unknown.
    allocated_by: u64,
}

/// Tracks every page that is not part of the tree.
#[derive(Debug, Default)]
pub(super) struct Alloc {
    /// Maps the first page of each run of consecutive free pages to the run's length.
    by_start: BTreeMap<u64, u64>,
    /// The same runs as `(pages, start)`, for best-fit allocation.
    by_size: BTreeSet<(u64, u64)>,
    free: u64,
    pending: BTreeMap<u64, Vec<Pending>>,
    /// Maps the first page of a run to the transaction that allocated the run. Readers older than
    /// that transaction cannot see the run, so they do not delay its reuse. Allocations are
    /// recorded only while a reader older than the last commit is open.
    allocated_by: HashMap<u64, u64>,
    /// The lowest page ID that has never been allocated.
    pub(super) high_water: u64,
}

/// The error for freeing a run that is already free or lies outside the data pages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct NotInUse(pub(super) Run);

impl Alloc {
    /// Builds an allocator in which every page below `high_water` is free unless `used` marks it.
    /// Pages 0 and 1 are the meta pages, and are never free.
    pub(super) fn rebuild(high_water: u64, used: &Bitmap) -> Self {
        let mut alloc = Self { high_water, ..Self::default() };
        let mut start = None;
        for page in 2..high_water {
            match (used.get(page), start) {
                (false, None) => start = Some(page),
                (true, Some(first)) => {
                    alloc.insert(Run { start: first, pages: page - first });
                    start = None;
                }
                _ => {}
            }
        }
        if let Some(first) = start {
            alloc.insert(Run { start: first, pages: high_water - first });
        }
        alloc
    }

    /// Returns the numbers of free and pending pages.
    pub(super) fn counts(&self) -> (u64, u64) {
        let pending = self.pending.values().flatten().map(|each| each.run.pages).sum();
        (self.free, pending)
    }

    /// Adds a free run, and merges it with adjacent ones.
    fn insert(&mut self, run: Run) {
        let mut start = run.start;
        let mut pages = run.pages;
        self.free += pages;
        if let Some((&before, &size)) = self.by_start.range(..start).next_back()
            && before + size == start
        {
            self.remove(before, size);
            start = before;
            pages += size;
        }
        if let Some(&size) = self.by_start.get(&run.end()) {
            self.remove(run.end(), size);
            pages += size;
        }
        self.by_start.insert(start, pages);
        self.by_size.insert((pages, start));
    }

    fn remove(&mut self, start: u64, pages: u64) {
        self.by_start.remove(&start);
        self.by_size.remove(&(pages, start));
    }

    /// Allocates consecutive pages for transaction `txid`, and returns the first page ID. Raises
    /// the high-water mark if no free run fits.
    pub(super) fn allocate(&mut self, txid: u64, pages: u64, track: bool) -> u64 {
        let start = match self.by_size.range((pages, 0)..).next().copied() {
            Some((size, start)) => {
                self.remove(start, size);
                if size > pages {
                    self.by_start.insert(start + pages, size - pages);
                    self.by_size.insert((size - pages, start + pages));
                }
                self.free -= pages;
                start
            }
            None => {
                let start = self.high_water;
                self.high_water += pages;
                start
            }
        };
        if track {
            self.allocated_by.insert(start, txid);
        } else {
            self.allocated_by.remove(&start);
        }
        start
    }

    /// Marks `run` as pending, because transaction `txid` no longer uses it.
    ///
    /// # Errors
    /// Fails if the run is empty, overlaps a free page or a meta page, or passes the high-water
    /// mark. Each case means that the tree is corrupt.
    pub(super) fn free(&mut self, txid: u64, run: Run) -> Result<(), NotInUse> {
        let last = self.by_start.range(..run.end()).next_back();
        let overlaps = last.is_some_and(|(&start, &pages)| start + pages > run.start);
        if run.start < 2 || run.pages == 0 || run.end() > self.high_water || overlaps {
            return Err(NotInUse(run));
        }
        let allocated_by = self.allocated_by.remove(&run.start).unwrap_or(0);
        self.pending.entry(txid).or_default().push(Pending { run, allocated_by });
        Ok(())
    }

    /// Frees the pending runs that no snapshot can see. `readers` lists snapshot txids, ascending.
    pub(super) fn release(&mut self, readers: &[u64]) {
        let oldest = readers.first().copied().unwrap_or(u64::MAX);
        // No reader sees a run that was freed at or before the oldest reader's txid.
        let later = self.pending.split_off(&oldest.saturating_add(1));
        for each in std::mem::replace(&mut self.pending, later).into_values().flatten() {
            self.insert(each.run);
        }
        let mut freed = Vec::new();
        for (&txid, runs) in &mut self.pending {
            runs.retain(|each| {
                let next = readers.partition_point(|&reader| reader < each.allocated_by);
                let seen = each.allocated_by == 0 || readers.get(next).is_some_and(|&r| r < txid);
                if !seen {
                    freed.push(each.run);
                }
                seen
            });
        }
        self.pending.retain(|_, runs| !runs.is_empty());
        for run in freed {
            self.insert(run);
        }
        if !self.allocated_by.is_empty() {
            self.allocated_by.retain(|_, &mut allocated_by| allocated_by > oldest);
        }
    }
}

/// A set of pages, stored as one bit per page.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Bitmap {
    bits: Vec<u64>,
    length: u64,
}

impl Bitmap {
    /// Creates an empty set. The caller must have checked `length` against the size of the file.
    pub(super) fn new(length: u64) -> Self {
        let words = usize::try_from(length.div_ceil(64)).expect("a page count fits memory");
        Self { bits: vec![0; words], length }
    }

    pub(super) fn get(&self, at: u64) -> bool {
        let word = usize::try_from(at / 64).ok().and_then(|word| self.bits.get(word));
        word.is_some_and(|word| word >> (at % 64) & 1 == 1)
    }

    /// Sets a bit. Returns false if the bit was already set or is out of range.
    pub(super) fn set(&mut self, at: u64) -> bool {
        if at >= self.length || self.get(at) {
            return false;
        }
        let word = usize::try_from(at / 64).ok().and_then(|word| self.bits.get_mut(word));
        word.is_some_and(|word| {
            *word |= 1 << (at % 64);
            true
        })
    }
}

/// The number of open snapshots for each txid. The writer and the readers share this registry.
#[derive(Debug, Default)]
pub(super) struct Readers(Mutex<BTreeMap<u64, usize>>);

impl Readers {
    pub(super) fn enter(&self, txid: u64) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner).entry(txid).or_default() += 1;
    }

    pub(super) fn leave(&self, txid: u64) {
        let mut open = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(count) = open.get_mut(&txid) {
            *count -= 1;
            if *count == 0 {
                open.remove(&txid);
            }
        }
    }

    pub(super) fn count(&self) -> usize {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).values().sum()
    }

    /// Returns the distinct txids of the open snapshots, in ascending order.
    pub(super) fn txids(&self) -> Vec<u64> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).keys().copied().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(start: u64, pages: u64) -> Run {
        Run { start, pages }
    }

    fn all_used(high_water: u64) -> Alloc {
        let mut used = Bitmap::new(high_water);
        (0..high_water).for_each(|page| assert!(used.set(page)));
        Alloc::rebuild(high_water, &used)
    }

    #[test]
    fn rebuild_merges_adjacent_free_pages() {
        let mut used = Bitmap::new(10);
        for page in [0, 1, 4, 8] {
            assert!(used.set(page));
        }
        assert!(!used.set(4) && !used.set(10));
        let mut alloc = Alloc::rebuild(10, &used);
        assert_eq!(alloc.counts(), (6, 0));
        assert_eq!(alloc.allocate(1, 2, false), 2, "the exact size first");
        assert_eq!(alloc.allocate(1, 1, false), 9);
        assert_eq!(alloc.allocate(1, 2, false), 5, "then part of a larger run");
        assert_eq!(alloc.allocate(1, 2, false), 10, "then the high-water mark");
        assert_eq!(alloc.allocate(1, 1, false), 7);
        assert_eq!((alloc.counts(), alloc.high_water), ((0, 0), 12));
    }

    #[test]
    fn freed_pages_wait_for_the_readers_that_see_them() {
        let mut alloc = all_used(20);
        alloc.free(7, run(4, 2)).unwrap();
        alloc.free(9, run(6, 1)).unwrap();
        alloc.release(&[6, 8]);
        assert_eq!(alloc.counts(), (0, 3), "6 sees what 7 freed, 8 what 9 freed");
        alloc.release(&[7, 8]);
        assert_eq!(alloc.counts(), (2, 1), "7 no longer sees what 7 freed");
        alloc.release(&[9]);
        assert_eq!(alloc.counts(), (3, 0));
        assert_eq!(alloc.allocate(10, 3, false), 4);
    }

    #[test]
    fn page_allocated_and_freed_between_two_readers_is_reusable() {
        let mut alloc = all_used(20);
        let page = alloc.allocate(11, 1, true);
        alloc.free(13, run(page, 1)).unwrap();
        alloc.free(13, run(5, 1)).unwrap();
        alloc.release(&[10, 12]);
        assert_eq!(alloc.counts(), (0, 2));
        alloc.release(&[10, 13]);
        assert_eq!(alloc.counts(), (1, 1));
        assert_eq!(alloc.allocate(14, 1, true), page);
    }

    #[test]
    fn a_page_that_is_not_in_use_cannot_be_freed() {
        let mut alloc = all_used(8);
        alloc.free(1, run(4, 2)).unwrap();
        alloc.release(&[]);
        for bad in [run(1, 1), run(0, 9), run(7, 2), run(5, 1), run(3, 2), run(3, 5), run(6, 0)] {
            assert_eq!(alloc.free(2, bad), Err(NotInUse(bad)));
        }
        alloc.free(2, run(6, 2)).unwrap();
    }
}
