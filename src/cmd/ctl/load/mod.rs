//! Load generation for `bench` and `check`.
//!
//! Workers take request numbers from `RequestSchedule` and record results in `Samples`. They share
//! one thread, so nothing needs a lock.

mod bar;
mod samples;
mod turns;
mod workers;

pub(super) use bar::Bar;
pub(super) use samples::{Samples, Second};
pub(super) use turns::RequestSchedule;
pub(super) use workers::{drive, locally, raise_open_file_limit};
