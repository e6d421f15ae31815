//! The write path: validate, propose, persist, apply.

pub(crate) mod apply;
pub(crate) mod apply_worker;
pub(crate) mod batch;
pub(crate) mod entry;
pub(crate) mod persist;
pub(crate) mod persist_worker;
pub(crate) mod propose;
pub(crate) mod threads;
pub(crate) mod validate;
