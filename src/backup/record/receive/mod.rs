//! The task that follows the cluster and fills the spool. It never uses the storage.

mod batch;
mod leases;
mod receiver;
mod reconnect;

pub(super) use receiver::ChangeReceiver;
