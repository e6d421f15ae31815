//! The `v3electionpb.Election` service.

use std::rc::Rc;

use bytes::Bytes;

use super::kv_client::{KvClient, delete_if_created_at, put_if_created_at};
use super::queue::{self, Contender, NOT_LEADER};
use super::watcher::Watcher;
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::status::Code;
use crate::pb::v3electionpb::{
    CampaignRequest, CampaignResponse, LeaderKey, LeaderRequest, LeaderResponse, ProclaimRequest,
    ProclaimResponse, ResignRequest, ResignResponse,
};
use crate::server::error::Refused;
use crate::server::grpc::transport::router::CallInterrupt;
use crate::server::grpc::{MethodTable, Outgoing, ServerCall, StreamClosed};
use crate::server::net::context::Local;

const NO_LEADER: Refused = Refused::new(Code::Unknown, "election: no leader");
const MISSING_LEADER: Refused = Refused::new(Code::Unknown, "\"leader\" field must be provided");

pub(super) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    table
        .blocking("/v3electionpb.Election/Campaign", campaign)
        .unary("/v3electionpb.Election/Proclaim", proclaim)
        .unary("/v3electionpb.Election/Leader", leader)
        .server_stream("/v3electionpb.Election/Observe", observe)
        .unary("/v3electionpb.Election/Resign", resign)
}

async fn campaign(
    local: Rc<Local>,
    call: ServerCall,
    request: CampaignRequest,
    interrupt: CallInterrupt,
) -> Result<CampaignResponse, Refused> {
    let CampaignRequest { name, lease, value } = request;
    let contender = Contender { name: name.clone(), lease, value: Some(value) };
    let client = KvClient { local: Rc::clone(&local), call };
    let (ticket, _) = contender.acquire(client, interrupt).await?;
    let leader =
        LeaderKey { name, key: ticket.key, rev: ticket.create_revision, lease: ticket.lease };
    Ok(CampaignResponse { header: Some(local.node.header(ticket.joined_at)), leader: Some(leader) })
}

async fn proclaim(
    local: Rc<Local>,
    call: ServerCall,
    request: ProclaimRequest,
) -> Result<ProclaimResponse, Refused> {
    let leader = request.leader.ok_or(MISSING_LEADER)?;
    let client = KvClient { local, call };
    let lease = client.lease_or_grant(leader.lease).await?;
    let reply =
        client.txn(put_if_created_at(&leader.key, leader.rev, request.value, lease)).await?;
    if reply.succeeded { Ok(ProclaimResponse { header: reply.header }) } else { Err(NOT_LEADER) }
}

async fn resign(
    local: Rc<Local>,
    call: ServerCall,
    request: ResignRequest,
) -> Result<ResignResponse, Refused> {
    let leader = request.leader.ok_or(MISSING_LEADER)?;
    let reply = KvClient { local, call }.txn(delete_if_created_at(&leader.key, leader.rev)).await?;
    Ok(ResignResponse { header: reply.header })
}

async fn leader(
    local: Rc<Local>,
    call: ServerCall,
    request: LeaderRequest,
) -> Result<LeaderResponse, Refused> {
    let mut reply = KvClient { local, call }.range(queue::front(&request.name)).await?;
    Ok(LeaderResponse { header: reply.header, kv: Some(reply.kvs.pop().ok_or(NO_LEADER)?) })
}

async fn observe(
    local: Rc<Local>,
    call: ServerCall,
    request: LeaderRequest,
    out: Outgoing<LeaderResponse>,
) -> Result<(), Refused> {
    let client = KvClient { local, call };
    let work = async { send_leaders(&client, &request.name, &out).await.or(Ok(())) };
    client.local.unless_leaderless(&client.call, work).await
}

/// Sends the current leader, each value it proclaims, and then its successors.
///
/// As in etcd, a failed read ends the stream without an error. That includes a denied read.
async fn send_leaders(
    client: &KvClient,
    name: &[u8],
    out: &Outgoing<LeaderResponse>,
) -> Result<(), StreamClosed> {
    let local = &*client.local;
    let send = |revision, kv| {
        out.send(LeaderResponse { header: Some(local.node.header(revision)), kv: Some(kv) })
    };
    while let Ok(mut reply) = client.range(queue::front(name)).await {
        let revision = reply.header.unwrap_or_default().revision;
        let (revision, leader) = if let Some(leader) = reply.kvs.pop() {
            (revision, leader)
        } else {
            let RangeRequest { key, range_end, .. } = queue::front(name);
            let first = Watcher::after(local, revision, key, range_end).next_put().await;
            let Some(leader) = first else { continue };
            (leader.mod_revision, leader)
        };
        let mut watcher = Watcher::after(local, revision, leader.key.clone(), Bytes::new());
        send(revision, leader).await?;
        while let Some(proclaimed) = watcher.next_put().await {
            send(proclaimed.mod_revision, proclaimed).await?;
        }
    }
    Ok(())
}
