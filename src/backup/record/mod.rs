//! Records a cluster: takes snapshots, follows a watch and stores the changes.
//!
//! A session uses one connection to one member. Any failure of that member ends the session. The
//! next one starts from the stored files, and first checks that the server has the same history.
//! A reconnect and a restart of the process therefore take the same path.

mod auth;
mod batch;
mod events;
mod follow;
mod full;
mod leases;
mod member;
mod recorder;
mod resume;
mod upload;

pub(crate) use recorder::{Observer, Recorder, Settings};
