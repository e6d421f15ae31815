//! Tests of the offline readers.

mod live;
pub(crate) mod open;
pub(crate) mod rejected_membership;
pub(crate) mod verify;
pub(crate) mod verify_log;
