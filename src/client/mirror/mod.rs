//! Mirroring: reading a prefix with all its later changes, and writing them to another cluster.

mod replicate;
mod syncer;

pub(crate) use replicate::{Mirror, MirrorError, MirrorOptions};
pub use syncer::Syncer;
