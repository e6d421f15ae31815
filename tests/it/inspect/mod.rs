//! Tests of the offline readers.

mod live;
mod open;
mod rejected_membership;
mod verify;
mod verify_log;
