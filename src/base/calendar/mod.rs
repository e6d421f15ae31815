//! Dates and times in UTC. Day 0 is 1 January 1970.
//!
//! Only this module calls the `time` crate. It never reads the local time zone, so the static
//! binaries need no time zone data.

mod days;
mod timestamp;

pub(crate) use days::utc_minute;
pub(crate) use days::{date_time, day};
pub(crate) use timestamp::{Timestamp, unix_time};
