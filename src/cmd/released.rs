//! Names that earlier releases exported. New code does not use them.

pub use super::voice::Voice;
pub use crate::go::flags as go_flags;

pub mod cobra {
    pub use crate::cmd::parser::*;
}
