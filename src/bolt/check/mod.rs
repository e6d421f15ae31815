//! Checks the page structure of a file, and reports each problem with its location.
//!
//! ```text
//!  metas -> high-water mark against the length of the file
//!        -> walk from the root: every page is marked, so none is walked twice and all walks end
//!             page: id, flags, table, element positions, order, bounds that the ancestors set
//!        -> freelist against the marks
//! ```
//! The first walk runs on all cores and stops at the first finding. If there is one, a second walk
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
