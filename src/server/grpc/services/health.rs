//! The `grpc.health.v1.Health` service, for load balancers and kubelets.
//!
//! The only service name is `""`. As in etcd, it reports SERVING even without a leader.

use std::collections::HashMap;
use std::rc::Rc;

use crate::server::error::{Refused, texts};
use crate::server::grpc::{MethodTable, Outgoing, ServerCall};
use crate::server::net::context::Local;

/// Values of the `ServingStatus` enum.
const SERVING: i32 = 1;
const SERVICE_UNKNOWN: i32 = 3;

#[derive(Clone, PartialEq, Eq, Hash, prost::Message)]
struct CheckRequest {
    #[prost(string, tag = "1")]
    service: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, prost::Message)]
struct CheckResponse {
    #[prost(int32, tag = "1")]
    status: i32,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, prost::Message)]
struct ListRequest {}

#[derive(Clone, PartialEq, prost::Message)]
struct ListResponse {
    #[prost(map = "string, message", tag = "1")]
    statuses: HashMap<String, CheckResponse>,
}

pub(crate) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    table
        .unary("/grpc.health.v1.Health/Check", check)
        .unary("/grpc.health.v1.Health/List", list)
        .server_stream("/grpc.health.v1.Health/Watch", watch)
}

async fn check(
    _: Rc<Local>,
    _: ServerCall,
    request: CheckRequest,
) -> Result<CheckResponse, Refused> {
    match request.service.as_str() {
        "" => Ok(CheckResponse { status: SERVING }),
        _ => Err(texts::UNKNOWN_SERVICE),
    }
}

async fn list(_: Rc<Local>, _: ServerCall, _: ListRequest) -> Result<ListResponse, Refused> {
    let statuses = HashMap::from([(String::new(), CheckResponse { status: SERVING })]);
    Ok(ListResponse { statuses })
}

/// Sends the status once. It never changes, so the stream then stays idle until shutdown.
async fn watch(
    _: Rc<Local>,
    _: ServerCall,
    request: CheckRequest,
    out: Outgoing<CheckResponse>,
) -> Result<(), Refused> {
    let status = if request.service.is_empty() { SERVING } else { SERVICE_UNKNOWN };
    if out.send(CheckResponse { status }).await.is_err() {
        return Ok(());
    }
    std::future::pending().await
}
