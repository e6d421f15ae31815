//! Reads a set of pages in file order, on several threads.
//!
//! Neighboring keys of an aged database lie in distant pages. If the file does not fit in memory, a
//! scan in key order reads each block of it many times. A scan in file order reads each block once.

use super::page::Pgid;
use crate::base::os::parallel;

const MAX_THREADS: usize = 16;
/// Enough pieces that no thread waits long for another.
const PIECES: usize = 64;
/// A smaller piece is not worth a thread.
const MIN_PIECE_PAGES: usize = 32;

/// Visits `items` in the order of their pages.
///
/// The sorted items are split into pieces. One thread visits a piece, with a state from `start`.
/// Returns the states in file order, or the first error in file order.
pub(super) fn scan<T, S, E>(
    mut items: Vec<(Pgid, T)>,
    start: impl Fn() -> S + Sync,
    visit: impl Fn(&mut S, T) -> Result<(), E> + Sync,
) -> Result<Vec<S>, E>
where
    T: Copy + Ord + Sync,
    S: Send,
    E: Send,
{
    items.sort_unstable();
    let pieces = items.chunks(items.len().div_ceil(PIECES).max(MIN_PIECE_PAGES));
    let threads = if pieces.len() > 1 { parallel::cores(MAX_THREADS) } else { 1 };
    let states = parallel::map_on(threads, pieces, |piece| {
        let mut state = start();
        piece.iter().try_for_each(|(_, item)| visit(&mut state, *item))?;
        Ok(state)
    });
    states.into_iter().collect()
}
