//! Counts the keys of a range at any revision, in bounded steps.
//!
//! The index counts the keys of the newest revision. A count at an older revision corrects that
//! number for each key of the range that has changed since.
//!
//! Each page of a listing counts the keys up to the end of the whole range, which would make the
//! listing quadratic. The store therefore remembers its recent costly counts. A later page takes
//! the count of an earlier one, and subtracts the keys between the two.

use std::collections::VecDeque;
use std::ops::ControlFlow;
use std::sync::{Mutex, PoisonError};

use super::history::Lookup;
use super::index::Entry;
use super::view::MAX_BATCH_KEYS;
use super::{Error, StoreView};
use crate::format::mvcc::{End, KeyRange, OutOfRange};

/// The number of concurrent listings whose counts are remembered.
const MAX_RECENT_COUNTS: usize = 64;

/// The count of a range at a past revision, which never changes.
#[derive(Debug)]
struct KnownCount {
    at: i64,
    start: Vec<u8>,
    end: Option<Vec<u8>>,
    count: u64,
}

/// The latest count of each recent listing, from the oldest to the newest.
#[derive(Debug, Default)]
pub(super) struct RecentCounts(Mutex<VecDeque<KnownCount>>);

impl RecentCounts {
    /// Removes and returns the count of the shortest range that has the same end and contains
    /// `start`.
    fn take(&self, at: i64, start: &[u8], end: Option<&[u8]>) -> Option<KnownCount> {
        if end.is_some_and(|end| start >= end) {
            return None;
        }
        let mut counts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let earlier = counts.iter().enumerate().filter(|(_, known)| {
            known.at == at && known.end.as_deref() == end && known.start.as_slice() <= start
        });
        let (nearest, _) = earlier.max_by_key(|(_, known)| &known.start)?;
        counts.remove(nearest)
    }

    fn push(&self, known: KnownCount) {
        let mut counts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if counts.len() == MAX_RECENT_COUNTS {
            counts.pop_front();
        }
        counts.push_back(known);
    }
}

/// A count in progress.
#[derive(Debug)]
pub struct Counting {
    at: i64,
    count: u64,
    /// The count from an earlier page. If there is one, the steps count the keys before the range.
    earlier: Option<u64>,
    /// Whether the count took several steps, or would have without `earlier`.
    is_costly: bool,
    /// The key at which the next step resumes, or `None` if the count is complete.
    next: Option<Vec<u8>>,
}

impl Counting {
    /// Starts counting the keys of `range` at revision `at`, which `view` must be able to read.
    pub fn begin(view: &StoreView, range: KeyRange<'_>, at: i64) -> Self {
        let mut counting = Self { at, count: 0, earlier: None, is_costly: false, next: None };
        if at < view.revision {
            if range.end != End::One
                && let Some(known) = view.recent_counts.take(at, range.start, end_of(range))
            {
                return Self {
                    count: view.index.count(&known.start, Some(range.start)),
                    earlier: Some(known.count),
                    is_costly: true,
                    next: Some(known.start),
                    ..counting
                };
            }
            counting.next = Some(range.start.to_vec());
        }
        counting.count = match range.end {
            End::One => view.index.get(range.start).map_or(0, |entry| entry.alive()),
            End::Before(_) | End::Open => view.index.count(range.start, end_of(range)),
        };
        counting
    }

    /// Corrects the count for one batch of changed keys. Returns true if the count is complete.
    ///
    /// # Errors
    /// Fails if the revision was compacted in the meantime.
    pub fn step(&mut self, view: &StoreView, range: KeyRange<'_>) -> Result<bool, Error> {
        let Some(start) = self.next.take() else { return Ok(true) };
        let changed = self.changed_keys(view, &start, range);
        let history = view.history.read().unwrap_or_else(PoisonError::into_inner);
        for (_, now) in &changed {
            let was_alive = match history.at(now, self.at) {
                Lookup::Row(row) => !row.tombstone,
                Lookup::Absent => false,
                Lookup::Compacted => return Err(OutOfRange::Compacted.into()),
            };
            if was_alive {
                self.count += 1;
            }
            self.count -= now.alive();
        }
        drop(history);
        if changed.len() == MAX_BATCH_KEYS {
            self.next = changed.last().map(|(key, _)| [key, &b"\0"[..]].concat());
            self.is_costly = true;
            return Ok(false);
        }
        if self.is_costly {
            view.recent_counts.push(KnownCount {
                at: self.at,
                start: range.start.to_vec(),
                end: end_of(range).map(<[u8]>::to_vec),
                count: self.count(),
            });
        }
        Ok(true)
    }

    /// Returns the next batch of the counted keys that changed after the revision.
    fn changed_keys<'v>(
        &self,
        view: &'v StoreView,
        start: &[u8],
        range: KeyRange<'v>,
    ) -> Vec<(&'v [u8], Entry)> {
        if range.end == End::One {
            return Vec::from_iter(view.index.get(range.start).map(|entry| (range.start, entry)));
        }
        let end = if self.earlier.is_some() { Some(range.start) } else { end_of(range) };
        let mut changed = Vec::new();
        let _full = view.index.visit_since(start, end, self.at, |key, entry| {
            changed.push((key, entry));
            if changed.len() < MAX_BATCH_KEYS {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        });
        changed
    }

    /// Returns the count, which is valid only after [`Counting::step`] has returned true.
    pub fn count(&self) -> u64 {
        self.earlier.map_or(self.count, |earlier| earlier - self.count)
    }
}

/// Returns the key after a range of several keys, if there is one.
fn end_of(range: KeyRange<'_>) -> Option<&[u8]> {
    if let End::Before(end) = range.end { Some(end) } else { None }
}
