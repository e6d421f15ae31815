//! The operating system's processes, threads and signals. Files are in `disk`.

pub(crate) mod parallel;
pub(crate) mod procfs;
pub(crate) mod signals;
