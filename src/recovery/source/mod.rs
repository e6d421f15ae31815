//! Opens the input of a command that reads or rewrites keys, completely or not at all.
//!
//! [`open`] takes these steps, and only this module constructs a [`CheckedInput`]:
//!
//! 1. It takes the database's shared lock. A running member is read without any check, because a
//!    check would copy its whole database.
//! 2. It runs the checks of `verify`, and keeps each finding that can change the keys as a [`Loss`].
//!    Any loss that the user has not accepted is a [`RefusedInput`].
//! 3. It replays the WAL in memory, also if the input names the `db` file beside it. A file that
//!    ends in a valid SHA-256 is a snapshot, and gets no WAL.
//!
//! # The uncommitted end of a WAL
//!
//! etcd does not sync the commit index. After a crash, a member with peers can therefore have last
//! entries that were acknowledged, or that a new leader has discarded. The replay applies them,
//! because etcd allows a write that timed out to take effect. The exception is a range delete: one
//! that the cluster had discarded would erase live keys, so the user must choose.

mod losses;
mod open;
mod replay;

pub(crate) use losses::{LossKind, RefusedInput};
pub(crate) use open::{
    AcceptedLosses, CheckedInput, CheckedInputError, Checks, FileWal, InputUsage, check,
    decide_uncommitted, describe_lone_file, open, open_assessed, replay_end,
};
pub(crate) use replay::{describe_end, replay};
