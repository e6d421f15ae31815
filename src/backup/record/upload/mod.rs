//! The task that drains the spool into the storage, and starts new chains.

mod handover;
mod rotation;
mod successor;
mod uploader;

pub(super) use handover::hand_over;
pub(super) use successor::begin;
pub(super) use uploader::Uploader;
