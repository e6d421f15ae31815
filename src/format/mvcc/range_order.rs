//! etcd's rules for bounding, filtering, sorting and limiting the results of a range request.
//!
//! The server and the offline commands share these functions.

use std::cmp::Ordering;

pub(crate) use crate::pb::requests::prefix_end;

/// Returns whether a revision passes a filter. Both bounds are inclusive, and 0 means unbounded.
pub(crate) fn within(revision: i64, min: i64, max: i64) -> bool {
    (min == 0 || revision >= min) && (max == 0 || revision <= max)
}

/// Returns how many keys to examine for a request with this limit.
///
/// If the request has no filter and no sort order, etcd reads only the first `limit + 1` keys. If
/// such a request has a sort target, etcd sorts only those keys.
pub(crate) fn scan_limit(limit: i64, ordered_or_filtered: bool) -> u64 {
    if limit > 0 && !ordered_or_filtered { limit.cast_unsigned() + 1 } else { u64::MAX }
}

/// Sorts `results` and truncates them to `limit`. Returns whether any result was dropped.
///
/// `results` must be in key order. Ties keep that order, even if `descending` is set. A limit below
/// 1 means no limit.
pub(crate) fn sort_and_limit<T>(
    results: &mut Vec<T>,
    descending: bool,
    limit: i64,
    mut compare: impl FnMut(&T, &T) -> Ordering,
) -> bool {
    results.sort_by(|a, b| if descending { compare(b, a) } else { compare(a, b) });
    let limit = usize::try_from(limit).ok().filter(|limit| *limit > 0).unwrap_or(usize::MAX);
    let more = results.len() > limit;
    results.truncate(limit);
    more
}
