//! Checks the page structure of a file, and reports each problem with its location.
//!
//! ```text
//!  1  validate both meta pages
//!  2  walk the tree from the root, and mark each page so that it is visited only once;
//!     check each page's ID, flags, element layout, key order and key bounds
//!  3  compare the high-water mark with the length of the file and with the marked pages
//!  4  compare the freelist with the marked pages
//! ```
//! Step 2 first runs in file order on all cores, and stops at the first finding. If there is a finding, the walk
//! runs again on one core in key order, and lists every finding. A healthy file is therefore
//! checked quickly, and a damaged file always produces the same list.

mod by_level;
mod finding;
mod run;
mod task;
mod walk;

pub use finding::{Finding, Problem, WithoutByte};
pub(super) use run::reachable_if_sound;
pub use run::{Reached, Report, check, check_below, reachable};
pub(crate) use run::{UsedPages, check_and_scan, guess_page_size};
