//! The handlers that each kind of listener serves.

use super::context::Local;
use super::http;
use super::listener_kind::ListenerKind;
use crate::server::concurrency;
use crate::server::grpc::MethodTable;
use crate::server::grpc::services::{auth, cluster, health, kv, lease, maintenance, watch};

pub(crate) fn table(kind: ListenerKind) -> MethodTable<Local> {
    let table = match kind {
        ListenerKind::Client => MethodTable::new(http::answer),
        ListenerKind::Grpc => MethodTable::new(http::answer_not_found),
        ListenerKind::Http => return MethodTable::new(http::answer),
        ListenerKind::Metrics => return MethodTable::new(http::answer_metrics_only),
    };
    let table = watch::methods(lease::methods(kv::methods(table)));
    let table = auth::methods(health::methods(table));
    concurrency::methods(maintenance::methods(cluster::methods(table)))
}
