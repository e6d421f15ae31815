//! Watches that resume after a connection failure.
//!
//! A background task, the hub, multiplexes watches on one stream and tracks the revision at which
//! each must resume. If a watch has no start revision, the client first tries to read the store's
//! revision. The watch can then resume without a gap even if it has received no event yet.

mod audit;
mod hub;
mod pinned;
mod progress;
mod track;
mod watcher;

pub(crate) use pinned::{ConnectionId, PinnedWatch};
use watcher::Gauge;
pub(super) use watcher::Hubs;
pub use watcher::{WatchError, Watcher};
