//! The operating system's processes, threads, signals and errors. Files are in `disk`.

pub(crate) mod error;
pub(crate) mod parallel;
pub(crate) mod procfs;
pub(crate) mod signals;
pub(crate) mod temporary_path;
