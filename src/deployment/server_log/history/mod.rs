//! Replays the facts of all files in time order, to find the timeline and the problems.

mod episodes;
mod leaders;
pub(super) mod replay;
mod restarts;
pub(super) mod settings;
mod throwaway;
mod timeline;
