//! Names that earlier releases exported. New code does not use them.

pub use super::{KeepAliveError as Gone, RetryCallback as Told, run_on_thread as aside};
