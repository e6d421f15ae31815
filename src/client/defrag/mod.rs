//! Defragments a cluster one member at a time.

mod condition;
mod rolling;

pub(crate) use condition::Condition;
pub(crate) use rolling::{DefragError, RollingDefrag, Step};
