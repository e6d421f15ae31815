//! Names that earlier releases exported. New code does not use them.

pub use super::RangeChunks as Pieces;
