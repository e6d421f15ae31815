//! Watches that resume after a connection failure.
//!
//! A hub task multiplexes watches on one stream, and tracks where each must resume. A watch from
//! revision 0 first reads the current revision if it is permitted to. It can then resume exactly, even
//! before its first event.

mod hub;
mod pinned;
mod track;
mod watcher;

pub(crate) use pinned::{ConnectionId, PinnedWatch};
use watcher::Gauge;
pub(super) use watcher::Hubs;
pub use watcher::{WatchError, Watcher};
