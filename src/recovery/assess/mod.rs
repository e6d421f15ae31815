//! Decides whether a database and its WAL are sound. `verify`, `doctor` and `salvage` all ask here.
//!
//! A stale page is well formed, so finding no broken structure proves little. The assessment also
//! requires what etcd guarantees:
//!
//! | guarantee | checked by |
//! |---|---|
//! | Revisions after the compaction point are consecutive, and so are a key's versions. | `inspect::verify` |
//! | The consistent index, the `.snap` files and the end of the WAL agree. | `inspect::verify` |
//! | Only compaction makes rows unreachable. | `database::stale` |
//! | Each row equals its WAL entry, and a write without a row has failed or was compacted. | `matching`, and on a doubt `timeline` |
//! | The leases, users and roles follow from the WAL. | `matching`, and on a doubt `timeline` |
//!
//! # An outdated root page
//!
//! Each of these counts as damage:
//!
//! - The tree ends before the compacted revision, and an unreachable page has a put of that
//!   revision, or later rows that the consistent index covers.
//! - Most revisions are in unreachable pages, and the consistent index covers them.
//! - An unreachable page is newer than the tree, but has an old row that the tree lacks. This counts
//!   only if the tree ends before the compacted revision, or if most pages are unreachable. It does
//!   not count if the tree starts with a deletion at the compacted revision.
//! - The tree lacks the first rows of the previous commit, and no compaction ran between the two.
//! - The tree ends before the previous commit does.
//! - The replay of the WAL finds writes that the tree lacks.
//!
//! A mass deletion followed by a compaction matches none of them. Later rows alone do not count if
//! the file has the root page of an interrupted commit. The put in the first rule and the third rule
//! do not count if the consistent index is below the compacted revision, as after a restore.
//!
//! A snapshot that was saved during writes keeps later rows in its free pages. After a restore and
//! a compaction, they match a rule if the consistent index has passed those revisions while the
//! cluster's own revision has not.
//!
//! # A lost end of the WAL
//!
//! A copy can lack the newest WAL segment. If its database is no newer, two signs remain: the last
//! segment is full and closed, or a `.snap` file is beyond the last entry. Both together are damage.
//! One alone is inconclusive, because a crash at the wrong moment can also leave it.
//!
//! A last segment that is shorter than its preallocated size is inconclusive too, if it ends inside a
//! record or its length is a multiple of 512 bytes. The exception is a database that has applied
//! exactly the last entry.

mod run;

pub use run::verify;
pub(crate) use run::{Depth, assess, assess_and_scan, compare_with_wal};
