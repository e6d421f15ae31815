//! Delivers applied changes to watchers.
//!
//! ```text
//!  batch applied -> view -> Hub::feed ------> matcher: finds the watchers of each key
//!                              |                  |
//!                              |                  v
//!                              |         send queue of each stream  -> Hub::next -> the client
//!                              |                  ^
//!  current view --------> Hub::catch_up ----------'   history, for watchers that are behind
//! ```
//! Each runtime (a thread that serves connections) owns one [`Hub`], so a hub needs no locks. An
//! event is encoded once and shared by its watchers. A stream is woken once per batch. A slow
//! client uses bounded memory: once its send queue is full, its watchers store only the revision to
//! resume from. They catch up in bounded steps, grouped with other watchers at that revision.

mod catch_up;
pub(crate) mod driver;
mod event;
mod hub;
mod interval;
mod matcher;
mod queue;
mod response;

pub(crate) use hub::{Counts, Hub, StreamId};
pub(crate) use response::{Ids, WatchReply};

#[cfg(test)]
mod tests;
