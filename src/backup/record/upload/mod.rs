//! The task that drains the spool into the storage, and starts new chains.
//!
//! Several recorders can share a location, so the order of the writes matters:
//!
//! - A chain starts with a `head` of kind 4, the snapshot and file 0. The revisions since the
//!   snapshot follow. A real `head` and then `etcdkit-latest` finish it. Its number is one above
//!   that of the newest finished chain.
//! - A writer checks that its files are still present before it finishes a chain. If it notices a
//!   competing writer just afterwards, it replaces the real `head` with kind 4.
//! - To append, a writer checks that `etcdkit-latest` names its chain and that no later chain has a
//!   `head`. It creates the next change file only if that name is free, and replaces `head`.
//! - A replaced writer can still append to its own chain, if the later chains lack revisions that
//!   it has received.

mod handover;
mod rotation;
mod successor;
mod uploader;

pub(super) use handover::hand_over;
pub(super) use successor::begin;
pub(super) use uploader::Uploader;
