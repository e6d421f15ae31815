//! Names that earlier releases exported. New code does not use them.

pub use super::Problem as Wrong;
