//! Splits a stream into lines, and finds etcd's record behind a prefix or in an export.

pub(super) mod call;
pub(super) mod fields;
mod labels;
pub(super) mod lines;
mod quoted;
pub(super) mod record;
pub(super) mod wrapper;
