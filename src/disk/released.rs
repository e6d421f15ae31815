//! Names that earlier releases exported. New code does not use them.

pub use super::{has_large_hole as is_hollow, with_suffix as beside};
pub use crate::os::signals::{
    discard_nonfatal_signals, discard_nonfatal_signals as outlive_signals, exit_on_sigbus,
    exit_on_sigbus as tell_of_lost_bytes, ignore_signal,
};
