//! Names that earlier releases exported. New code does not use them.

pub use super::date_time as moment;
