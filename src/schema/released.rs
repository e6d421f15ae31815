//! Names that earlier releases exported. New code does not use them.

pub use super::{ChangeRequest as Asked, Membership as Standing, validate_change as judge};
