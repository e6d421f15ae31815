//! Watches that resume after a connection failure.
//!
//! A hub task multiplexes watches on one stream, and tracks where each must resume. A watch without
//! a start revision first reads the store's revision, if the server allows the read. The watch can
//! then resume without a gap even before its first event.

mod hub;
mod pinned;
mod track;
mod watcher;

pub(crate) use pinned::{ConnectionId, PinnedWatch};
use watcher::Gauge;
pub(super) use watcher::Hubs;
pub use watcher::{WatchError, Watcher};
