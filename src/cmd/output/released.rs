//! Names that earlier releases exported. New code does not use them.

pub use super::{OutputOptions as Look, escape_controls as legible};
