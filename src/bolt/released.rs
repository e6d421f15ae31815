//! Names that earlier releases exported. New code does not use them.

pub use super::SCAN_RELEASE_BYTES as WALKED;
