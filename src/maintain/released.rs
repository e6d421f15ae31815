//! Names that earlier releases exported. New code does not use them.

pub use super::{
    DiskTimings as Pace, OLDEST_TARGET_VERSION as OLDEST, check_target as check_place,
};
