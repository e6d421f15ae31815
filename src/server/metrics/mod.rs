//! Server metrics, exposed under etcd's names.
//!
//! Each runtime writes its own [`CallCounters`]. Server-wide counts are in `ServerCounters`.
//! Recording takes no lock, and the totals are computed when `/metrics` is requested.

mod applies;
mod calls;
mod counters;
mod process;
mod render;
mod text;

pub(super) use applies::Applies;
pub(crate) use applies::ApplyTally;
pub(super) use calls::CallCounters;
pub(crate) use calls::Traffic;
pub(super) use counters::{Count, ServerCounters};
pub(super) use render::{CONTENT_TYPE, render, variables};
pub(crate) use text::Text as MetricsText;
