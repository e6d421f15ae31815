//! Downloads a member's database, verifies its hash and optionally compresses it.

mod compress;
mod save;
mod verify;

pub(crate) use compress::{Compression, SnapshotEncoder};
pub use save::{SaveError, Saved, Saving};
pub(crate) use verify::Verifier;
