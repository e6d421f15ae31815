//! Runs independent pieces of work on a few threads.
//!
//! The calling thread takes part, so the work completes even if no thread can be spawned.

use std::ops::Range;
use std::sync::{Mutex, PoisonError};
use std::thread;

const MAX_THREADS: usize = 4;

/// Splits `0..length` into enough ranges that no thread waits long for another.
pub(crate) fn ranges(length: usize) -> Vec<Range<usize>> {
    const PIECES: usize = 64;
    let step = length.div_ceil(PIECES).max(1);
    (0..length).step_by(step).map(|start| start..length.min(start + step)).collect()
}

/// Calls `work` on the [`ranges`] of `0..length`. Returns the results in order, or the first error.
pub(crate) fn in_ranges<T: Send, E: Send>(
    length: usize,
    work: impl Fn(Range<usize>) -> Result<T, E> + Sync,
) -> Result<Vec<T>, E> {
    map(ranges(length), work).into_iter().collect()
}

/// Calls `work` on each item and returns the results in order. Earlier items start first.
pub(crate) fn map<I, T: Send>(items: I, work: impl Fn(I::Item) -> T + Sync) -> Vec<T>
where
    I: IntoIterator<IntoIter: ExactSizeIterator + Send>,
{
    let items = items.into_iter().enumerate();
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let threads = cores.min(MAX_THREADS).min(items.len());
    let items = Mutex::new(items);
    let next = || items.lock().unwrap_or_else(PoisonError::into_inner).next();
    let run = || std::iter::from_fn(next).map(|(at, item)| (at, work(item))).collect::<Vec<_>>();
    let mut results = thread::scope(|scope| {
        let spawn = |_| thread::Builder::new().spawn_scoped(scope, run).ok();
        let others: Vec<_> = (1..threads).map_while(spawn).collect();
        let mut results = run();
        for other in others {
            results.extend(other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        }
        results
    });
    results.sort_unstable_by_key(|(at, _)| *at);
    results.into_iter().map(|(_, result)| result).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_cover_every_index_once() {
        for length in [0, 1, 2, 63, 64, 65, 1000] {
            let all: Vec<usize> = ranges(length).into_iter().flatten().collect();
            assert_eq!(all, (0..length).collect::<Vec<_>>());
        }
    }

    #[test]
    fn results_keep_their_order() {
        assert_eq!(map(0..100, |number| number * 2), (0..200).step_by(2).collect::<Vec<_>>());
        assert!(map(0..0, |number| number).is_empty());
    }
}
