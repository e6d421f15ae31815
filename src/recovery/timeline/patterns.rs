//! An index that finds the steps that can have written a row.

use std::hash::BuildHasher;
use std::ops::Range;

use foldhash::quality::FixedState;

use super::KeyId;
use super::bounds::Bounds;
use super::journal::Step;
use super::request::{Action, Op, Target};

/// The average number of entries in a bucket. They fill one cache line.
const BUCKET_SIZE: usize = 8;

/// The rows that an operation can write.
#[derive(Hash)]
pub(super) enum Pattern {
    Put(KeyId, u64),
    AnyPut(KeyId),
    Delete(KeyId),
    AnyDelete,
}

impl Pattern {
    /// A collision only adds a possible writer, which is safe.
    fn code(&self) -> u32 {
        FixedState::default().hash_one(self) as u32
    }
}

pub(super) struct PatternIndex {
    /// Sorted pairs of a pattern code and a step that can write such a row.
    entries: Vec<(u32, u32)>,
    /// The first entry of each bucket, and the end of the last one. A search of all entries would
    /// miss the CPU cache many times for each row.
    starts: Vec<u32>,
    /// Few WALs have a [`Pattern::AnyPut`], but every stored put is looked up as one.
    has_any_put: bool,
}

impl PatternIndex {
    /// Indexes the steps whose numbers `is_wanted` accepts.
    pub(super) fn new(steps: &[Step], is_wanted: impl Fn(usize) -> bool) -> Self {
        let mut entries = Vec::new();
        let mut has_any_put = false;
        for (number, step) in steps.iter().enumerate().filter(|(number, _)| is_wanted(*number)) {
            let Action::Write(op) = &step.action else { continue };
            op.each_leaf(&mut |leaf| {
                let pattern = match leaf {
                    Op::Put(put) if put.ignore_value => Pattern::AnyPut(put.key),
                    Op::Put(put) => Pattern::Put(put.key, put.digest),
                    Op::Delete(Target::Key(key)) => Pattern::Delete(*key),
                    Op::Delete(_) => Pattern::AnyDelete,
                    Op::Read(_) | Op::Txn(_) => return,
                };
                has_any_put |= matches!(pattern, Pattern::AnyPut(_));
                entries.push((pattern.code(), number as u32));
            });
        }
        entries.sort_unstable();
        let buckets = entries.len() / BUCKET_SIZE + 1;
        let mut starts = Vec::with_capacity(buckets + 1);
        for ((code, _), position) in entries.iter().zip(0..) {
            starts.resize(bucket_of(*code, buckets) + 1, position);
        }
        starts.resize(buckets + 1, entries.len() as u32);
        Self { entries, starts, has_any_put }
    }

    /// Returns the first and the last entry among `steps` that has `pattern` and can have written.
    pub(super) fn find(
        &self,
        pattern: &Pattern,
        steps: Range<usize>,
        bounds: &Bounds,
    ) -> Option<(usize, usize)> {
        if matches!(pattern, Pattern::AnyPut(_)) && !self.has_any_put {
            return None;
        }
        let code = pattern.code();
        let number = bucket_of(code, self.starts.len() - 1);
        let bucket = &self.entries[self.starts[number] as usize..self.starts[number + 1] as usize];
        let position = |step: usize| bucket.partition_point(|pair| *pair < (code, step as u32));
        let found = bucket.get(position(steps.start)..position(steps.end))?;
        let mut possible =
            found.iter().map(|pair| pair.1 as usize).filter(|step| bounds.adds[*step].high > 0);
        let first = possible.next()?;
        Some((first, possible.next_back().unwrap_or(first)))
    }
}

/// Spreads the codes evenly over the buckets, and keeps their order.
fn bucket_of(code: u32, buckets: usize) -> usize {
    ((u64::from(code) * buckets as u64) >> u32::BITS) as usize
}
