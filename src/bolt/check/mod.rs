//! Checks the page structure of a file, and reports each problem with its location.
//!
//! ```text
//!  metas -> compare the high-water mark with the length of the file
//!        -> walk from the root, and mark each page so that it is visited only once
//!             check its ID, flags, element layout, key order and its ancestors' key bounds
//!        -> compare the freelist with the marked pages
//! ```
//! The first walk runs on all cores and stops at the first finding. After a finding, a second walk
//! runs on one core in key order and lists every finding. A healthy file is therefore checked
//! quickly, and a damaged file always produces the same list.

mod finding;
mod run;
mod walk;

#[doc(hidden)]
pub use finding::Problem as Wrong;
pub use finding::{Finding, Problem, WithoutByte};
pub(crate) use run::guess_page_size;
pub use run::{Reached, Report, check, check_below, reachable};
