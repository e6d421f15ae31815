//! Tests of `ekutl`.

pub(crate) mod bad_input;
pub(crate) mod commands;
pub(crate) mod messages;
