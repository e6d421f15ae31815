//! Names that earlier releases exported. New code does not use them.

pub use super::{PingAcks as Answers, StreamClosed as Gone};
