//! Keeps the highest-scoring items of a stream.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The `limit` items with the highest scores. If scores are equal, the smaller item ranks first.
#[derive(Debug)]
pub(crate) struct Ranking<T> {
    /// The top of the heap is the item that ranks last.
    heap: BinaryHeap<(Reverse<u64>, T)>,
    limit: usize,
}

impl<T: Ord> Ranking<T> {
    pub(crate) fn new(limit: usize) -> Self {
        Self { heap: BinaryHeap::new(), limit }
    }

    /// Offers an item. Calls `item` to build it only if the score could earn it a place.
    pub(crate) fn offer(&mut self, score: u64, item: impl FnOnce() -> T) {
        if self.heap.len() < self.limit {
            self.heap.push((Reverse(score), item()));
        } else if let Some(mut last) = self.heap.peek_mut()
            && Reverse(score) <= last.0
        {
            let entry = (Reverse(score), item());
            if entry < *last {
                *last = entry;
            }
        }
    }

    /// Returns the items, best first.
    pub(crate) fn finish(self) -> impl Iterator<Item = T> {
        self.heap.into_sorted_vec().into_iter().map(|(_, item)| item)
    }
}
