//! Names that earlier releases exported. New code does not use them.

use super::Format;

pub use super::{OutputOptions as Look, escape_controls as legible};

impl Format {
    /// Returns the format with this name, including those that etcd's tools lack.
    pub fn named_by_us(name: &str) -> Option<Self> {
        Self::named_in_native_mode(name)
    }
}
