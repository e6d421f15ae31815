//! Combines `--last` with the other filters.

use std::collections::VecDeque;

use super::args::Options;
use super::errors::DumpError;
use super::row::{self, Shape, Types};
use crate::inspect::logs::{Entry, Position, WalEntries, Wanted, try_each_entry, workers};

/// Returns whether an entry passes `--entry-type` and `wanted`.
pub(super) fn matches(
    options: &Options,
    types: &Types,
    wanted: &Wanted,
    entry: &Entry<'_>,
) -> bool {
    // Finding the shape takes a pass over the entry, and only `--entry-type` needs it.
    wanted.has(entry)
        && (options.entry_type.is_none() || row::shown(options, types, Shape::of(entry), entry))
}

/// Returns the filter on indexes and keys. With `--last`, this reads the log to find the start.
pub(super) fn wanted(
    options: &Options,
    types: &Types,
    opened: &WalEntries,
) -> Result<Wanted, DumpError> {
    let mut wanted = options.wanted().with_revocations_in(&opened.log);
    let Some(count) = options.last else { return Ok(wanted) };
    let index = |entry: &Entry<'_>, _: Position, out: &mut Vec<u8>| {
        if matches(options, types, &wanted, entry) {
            out.extend_from_slice(&entry.index.to_le_bytes());
        }
        true
    };
    let mut last = VecDeque::new();
    try_each_entry(&opened.log, &opened.summary, workers(), index, |block| {
        for index in block.as_chunks::<8>().0 {
            if last.len() as u64 == count {
                last.pop_front();
            }
            last.push_back(u64::from_le_bytes(*index));
        }
        Ok::<_, DumpError>(())
    })?;
    if let (Some(first), Some(end)) = (last.front(), last.back()) {
        wanted.indexes = Some(*first..=*end);
    }
    Ok(wanted)
}
