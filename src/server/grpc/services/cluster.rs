//! The `etcdserverpb.Cluster` service. [`crate::server::cluster::members`] validates changes.
//!
//! As in etcd, its response headers have no revision.

use std::rc::Rc;

use crate::base::calendar::unix_time;
use crate::format::schema;
use crate::pb::etcdserverpb::{
    Member, MemberAddRequest, MemberAddResponse, MemberListRequest, MemberListResponse,
    MemberPromoteRequest, MemberPromoteResponse, MemberRemoveRequest, MemberRemoveResponse,
    MemberUpdateRequest, MemberUpdateResponse,
};
use crate::server::cluster::members::{self, MemberRequest};
use crate::server::error::Refused;
use crate::server::grpc::{MethodTable, ServerCall};
use crate::server::net::context::Local;

pub(crate) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    table
        .unary("/etcdserverpb.Cluster/MemberList", list)
        .unary("/etcdserverpb.Cluster/MemberAdd", add)
        .unary("/etcdserverpb.Cluster/MemberRemove", remove)
        .unary("/etcdserverpb.Cluster/MemberUpdate", update)
        .unary("/etcdserverpb.Cluster/MemberPromote", promote)
}

async fn list(
    local: Rc<Local>,
    _: ServerCall,
    request: MemberListRequest,
) -> Result<MemberListResponse, Refused> {
    if request.linearizable {
        local.node.linearizable().await?;
    }
    let members = messages(local.node.members());
    Ok(MemberListResponse { header: Some(local.node.header(0)), members })
}

async fn add(
    local: Rc<Local>,
    call: ServerCall,
    request: MemberAddRequest,
) -> Result<MemberAddResponse, Refused> {
    let now = unix_time().as_secs();
    let change =
        MemberRequest::Add { peer_urls: request.peer_ur_ls, learner: request.is_learner, now };
    // As in etcd, report invalid URLs before checking the caller.
    if let Err(invalid @ members::MembershipRefused::BadUrls) =
        local.node.validate_member_change(&change)
    {
        return Err(invalid.into());
    }
    local.node.caller(&call)?.check_admin()?;
    let (id, members) = local.node.change_members(change).await?;
    let members = messages(members);
    let member = members.iter().find(|member| member.id == id).cloned();
    Ok(MemberAddResponse { header: Some(local.node.header(0)), member, members })
}

async fn remove(
    local: Rc<Local>,
    _: ServerCall,
    request: MemberRemoveRequest,
) -> Result<MemberRemoveResponse, Refused> {
    let (_, members) = local.node.change_members(MemberRequest::Remove(request.id)).await?;
    Ok(MemberRemoveResponse { header: Some(local.node.header(0)), members: messages(members) })
}

async fn update(
    local: Rc<Local>,
    _: ServerCall,
    request: MemberUpdateRequest,
) -> Result<MemberUpdateResponse, Refused> {
    let change = MemberRequest::Update { id: request.id, peer_urls: request.peer_ur_ls };
    let (_, members) = local.node.change_members(change).await?;
    Ok(MemberUpdateResponse { header: Some(local.node.header(0)), members: messages(members) })
}

async fn promote(
    local: Rc<Local>,
    _: ServerCall,
    request: MemberPromoteRequest,
) -> Result<MemberPromoteResponse, Refused> {
    let (_, members) = local.node.change_members(MemberRequest::Promote(request.id)).await?;
    Ok(MemberPromoteResponse { header: Some(local.node.header(0)), members: messages(members) })
}

fn messages(members: Vec<schema::Member>) -> Vec<Member> {
    let message = |member: schema::Member| Member {
        id: member.id,
        name: member.name,
        peer_ur_ls: member.peer_urls,
        client_ur_ls: member.client_urls,
        is_learner: member.is_learner,
    };
    members.into_iter().map(message).collect()
}
