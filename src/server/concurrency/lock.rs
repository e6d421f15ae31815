//! The `v3lockpb.Lock` service.

use std::rc::Rc;

use super::kv_client::KvClient;
use super::queue::Contender;
use crate::pb::v3lockpb::{LockRequest, LockResponse, UnlockRequest, UnlockResponse};
use crate::server::error::Refused;
use crate::server::grpc::transport::router::CallInterrupt;
use crate::server::grpc::{MethodTable, ServerCall};
use crate::server::net::context::Local;

pub(super) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    table.blocking("/v3lockpb.Lock/Lock", lock).unary("/v3lockpb.Lock/Unlock", unlock)
}

async fn lock(
    local: Rc<Local>,
    call: ServerCall,
    request: LockRequest,
    interrupt: CallInterrupt,
) -> Result<LockResponse, Refused> {
    let contender = Contender { name: request.name, lease: request.lease, value: None };
    let client = KvClient { local: Rc::clone(&local), call };
    let (ticket, revision) = contender.acquire(client, interrupt).await?;
    Ok(LockResponse { header: Some(local.node.header(revision)), key: ticket.key })
}

async fn unlock(
    local: Rc<Local>,
    call: ServerCall,
    request: UnlockRequest,
) -> Result<UnlockResponse, Refused> {
    Ok(UnlockResponse { header: KvClient { local, call }.delete(request.key).await? })
}
