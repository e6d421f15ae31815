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
//! | Each row equals its WAL entry, and the last applied write has the newest row. | `screen`, `timeline` |
//! | A write without a row has failed, or was compacted. | `guard`, `timeline` |
//!
//! Replaying the WAL takes several times as long as the other checks. `screen` can usually confirm
//! the rows without it. It never reports damage: what it cannot confirm goes to the replay.

mod guard;
mod run;
mod screen;

pub(crate) use run::{Depth, assess};
