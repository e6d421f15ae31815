//! Names that earlier releases exported. New code does not use them.

pub use super::{has_envelope as begins, update_membership as carry};
