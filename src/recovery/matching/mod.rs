//! Proves that a database agrees with its WAL, in the pass that checks the WAL's checksums.
//!
//! The match runs the entries up to the consistent index from one first state. It succeeds only if
//! they write exactly the stored rows, and end in the stored leases, users, roles and compacted
//! revision. It never reports a difference. At the first [`Doubt`] it gives up, and the solver in
//! `timeline` decides.
//!
//! | WAL | first state |
//! |---|---|
//! | Starts with a new cluster | Empty |
//! | Starts later, or with a restore | The rows before the one that its first write matches, and the stored users and roles |
//! | The same, but before the compacted revision | The rows up to an `estimate` of the revision, and the `lost` keys |
//!
//! The estimate takes one more pass over the WAL. Failed requests that leave no trace can mislead it,
//! which is a doubt. Before the compacted revision, the match proves no more than the solver: a missing
//! write can pass for a request that failed on a lost key. From that revision on, the state is exact.
//!
//! Damage, alarms, missing or overwritten entries, an outcome that depends on etcd's patch release, and
//! work that is out of proportion to the WAL are doubts too.
//!
//! A match counts only if the other checks find nothing but a torn tail. It relies on them for the checksums, and
//! for the version and the create revision of each row after the compacted revision.

mod estimate;
mod keys;
mod leases;
mod lost;
mod matcher;
mod permissions;
mod txn;

pub(super) use matcher::check_and_match;

/// The match cannot prove that the database agrees with the WAL.
struct Doubt;

impl<E: std::error::Error> From<E> for Doubt {
    fn from(_: E) -> Self {
        Self
    }
}

fn require(condition: bool) -> Result<(), Doubt> {
    if condition { Ok(()) } else { Err(Doubt) }
}
