//! The layers that every call passes through.

pub(crate) mod auth;
pub(crate) mod balance;
pub(crate) mod retry;
