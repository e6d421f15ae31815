//! Separates the programs in a file, dates each line, and looks up what its message means.

pub(super) mod crash;
pub(super) mod messages;
pub(super) mod pattern;
mod problem;
pub(super) mod scan;
pub(super) mod starter;
