//! Names that earlier releases exported. New code does not use them.

pub use super::{Message as Said, NATIVE_ONLY as BEYOND};
pub use crate::cmd::voice::{read, read as read_own, root_flags, wrong};
