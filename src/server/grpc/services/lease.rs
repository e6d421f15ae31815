//! The `etcdserverpb.Lease` service. Grants and revocations go through the WAL. Keepalives and TTL
//! queries go to the lessor.

use std::rc::Rc;
use std::time::Instant;

use bytes::Bytes;
use futures_util::stream::FuturesOrdered;
use futures_util::{FutureExt as _, StreamExt as _};

use crate::pb::etcdserverpb::{
    LeaseCheckpoint, LeaseCheckpointRequest, LeaseGrantRequest, LeaseGrantResponse,
    LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseLeasesRequest, LeaseLeasesResponse,
    LeaseRevokeRequest, LeaseRevokeResponse, LeaseStatus, LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
};
use crate::server::error::{Refused, texts};
use crate::server::grpc::{Incoming, MethodTable, Outgoing, ServerCall};
use crate::server::lessor::Renewal;
use crate::server::net::context::Local;
use crate::server::node::REQUEST_TIMEOUT;
use crate::server::write::propose::WriteRequest;
use crate::server::write::validate;
use crate::store::auth::KeyAccess;

/// The most keepalives of one stream that can wait for their replies.
const MAX_PENDING_KEEPALIVES: usize = 4096;

pub(crate) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    table
        .unary("/etcdserverpb.Lease/LeaseGrant", grant)
        .unary("/etcdserverpb.Lease/LeaseRevoke", revoke)
        .unary("/etcdserverpb.Lease/LeaseTimeToLive", time_to_live)
        .unary("/etcdserverpb.Lease/LeaseLeases", leases)
        .bidi("/etcdserverpb.Lease/LeaseKeepAlive", keep_alive)
}

pub(crate) async fn grant(
    local: Rc<Local>,
    call: ServerCall,
    mut request: LeaseGrantRequest,
) -> Result<LeaseGrantResponse, Refused> {
    // Check the caller here too, because the lock and election services call this handler directly
    // and so bypass `auth::rules`.
    local.node.caller(&call)?.check_identified()?;
    while request.id == 0 {
        request.id = local.node.lease_id();
    }
    let LeaseGrantRequest { id, ttl } = request;
    local.node.check_quota(WriteRequest::LeaseGrant(request).cost())?;
    let outcome = local.node.write_for(&call, validate::lease_grant(request)).await?;
    Ok(LeaseGrantResponse {
        header: Some(local.node.header(outcome.revision)),
        id,
        ttl: ttl.max(local.rules.least_ttl),
        error: String::new(),
    })
}

async fn revoke(
    local: Rc<Local>,
    call: ServerCall,
    request: LeaseRevokeRequest,
) -> Result<LeaseRevokeResponse, Refused> {
    let outcome = local.node.write_for(&call, validate::lease_revoke(request)).await?;
    Ok(LeaseRevokeResponse { header: Some(local.node.header(outcome.revision)) })
}

async fn time_to_live(
    local: Rc<Local>,
    call: ServerCall,
    request: LeaseTimeToLiveRequest,
) -> Result<LeaseTimeToLiveResponse, Refused> {
    let LeaseTimeToLiveRequest { id, keys: with_keys } = request;
    if !local.node.has_leader() {
        // As in etcd, wait one request timeout for a leader.
        tokio::time::sleep(REQUEST_TIMEOUT).await;
        return Err(texts::NO_LEADER);
    }
    let keys = if with_keys { Some(keys(&local, &call, id).await?) } else { None };
    let header = Some(local.node.header_now());
    let left = local.node.lessor().left(id, Instant::now());
    // As in etcd, report a missing lease as a TTL of -1, not as an error.
    Ok(match left {
        Some(left) => LeaseTimeToLiveResponse {
            header,
            id,
            ttl: left.seconds,
            granted_ttl: left.granted,
            keys: keys.unwrap_or_default(),
        },
        None => {
            LeaseTimeToLiveResponse { header, id, ttl: -1, ..LeaseTimeToLiveResponse::default() }
        }
    })
}

/// Returns the keys attached to a lease, in order, if the caller may read all of them.
async fn keys(local: &Local, call: &ServerCall, id: i64) -> Result<Vec<Bytes>, Refused> {
    let identity = local.node.caller(call)?.identity;
    let keys = local.node.query(move |applier| {
        let lease = applier.writer().leases().get(id);
        applier.auth.check_lease(identity.as_ref(), KeyAccess::Read, lease)?;
        let keys = lease.into_iter().flat_map(|lease| &lease.keys);
        Ok(keys.map(|key| Bytes::copy_from_slice(key)).collect())
    });
    keys.await?
}

async fn leases(
    local: Rc<Local>,
    call: ServerCall,
    _: LeaseLeasesRequest,
) -> Result<LeaseLeasesResponse, Refused> {
    let caller = local.node.caller(&call)?;
    if caller.check_admin().is_err() {
        let readable = local.node.query(move |applier| {
            applier.writer().leases().iter().try_for_each(|lease| {
                applier.auth.check_lease(caller.identity.as_ref(), KeyAccess::Read, Some(lease))
            })
        });
        readable.await??;
    }
    let leases =
        local.node.lessor().by_deadline().into_iter().map(|id| LeaseStatus { id }).collect();
    Ok(LeaseLeasesResponse { header: Some(local.node.header_now()), leases })
}

async fn keep_alive(
    local: Rc<Local>,
    call: ServerCall,
    mut requests: Incoming<LeaseKeepAliveRequest>,
    out: Outgoing<LeaseKeepAliveResponse>,
) -> Result<(), Refused> {
    // A keepalive can wait for the disk. Later ones run meanwhile, or their leases would expire.
    let work = async {
        let mut pending = FuturesOrdered::new();
        loop {
            tokio::select! {
                biased;
                Some(reply) = pending.next() => {
                    if out.send(reply?).await.is_err() {
                        return Ok(());
                    }
                }
                Some(request) = requests.next().map(Result::transpose),
                    if pending.len() < MAX_PENDING_KEEPALIVES =>
                {
                    pending.push_back(answer_keepalive(&local, &call, request));
                }
                else => return Ok(()),
            }
        }
    };
    local.unless_leaderless(&call, work).await
}

async fn answer_keepalive(
    local: &Local,
    call: &ServerCall,
    request: Result<LeaseKeepAliveRequest, Refused>,
) -> Result<LeaseKeepAliveResponse, Refused> {
    let LeaseKeepAliveRequest { id } = request?;
    let node = &local.node;
    // As in etcd, read the revision before renewing. The header then never has a revision at which
    // a successfully renewed lease was already revoked.
    let header = Some(node.header_now());
    node.check_renewal(call, id).await?;
    let ttl = renew(local, id).await?;
    Ok(LeaseKeepAliveResponse { header, id, ttl })
}

/// Renews a lease and returns its TTL, or 0 if it does not exist.
async fn renew(local: &Local, id: i64) -> Result<i64, Refused> {
    if !local.node.has_leader() {
        return Err(texts::NO_LEADER);
    }
    loop {
        match local.node.lessor().renew(id, Instant::now()) {
            Renewal::Renewed(ttl) => return Ok(ttl),
            Renewal::Gone => return Ok(0),
            // The channel closes when the lease is revoked, which cannot happen without a leader.
            Renewal::Expired(gone) => {
                let mut leaderless = local.leaderless.clone();
                tokio::select! {
                    _ = gone => {}
                    Ok(_) = leaderless.wait_for(|leaderless| *leaderless) => {
                        return Err(texts::NO_LEADER);
                    }
                }
            }
            Renewal::Checkpointed => {
                let checkpoints = vec![LeaseCheckpoint { id, remaining_ttl: 0 }];
                let clear = WriteRequest::LeaseCheckpoint(LeaseCheckpointRequest { checkpoints });
                local.node.propose(clear).await?;
                return Ok(local.node.lessor().renew_cleared(id, Instant::now()).unwrap_or(0));
            }
        }
    }
}
