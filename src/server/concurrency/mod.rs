//! The Lock and Election services.
//!
//! Both keep a queue of ordinary keys named `NAME/LEASE`. The key with the lowest create revision
//! holds the lock or leads the election. etcd's client libraries use the same layout, so a lock
//! that is taken through a library also blocks the clients of this service, and vice versa.

mod election;
mod kv_client;
mod lock;
mod queue;
mod watcher;

use crate::server::grpc::MethodTable;
use crate::server::net::context::Local;

pub(crate) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    election::methods(lock::methods(table))
}
