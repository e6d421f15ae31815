//! Names that earlier releases exported. New code does not use them.

pub use super::{
    Unapplied as Beyond, UnappliedCount as Ahead, UnappliedError as BeyondError,
    unapplied::unapplied as beyond,
};
pub use crate::disk::{outlive_signals, tell_of_lost_bytes};
