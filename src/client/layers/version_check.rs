//! The layer that keeps a call out of the raft log while a member is too old to apply it.
//!
//! The cluster version is that of the oldest member, including members that are down. It comes from
//! `/version`. A gRPC-only port and `etcd grpc-proxy` lack that page, so the client then validates
//! a downgrade, which changes nothing and succeeds only for the release before the cluster version.
//!
//! A connection that has passed the check is not checked again. The cluster version falls only in a
//! downgrade, and the 3.4 releases that support one do not panic on the entries of 3.5.

use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::time::{Instant, sleep};
use tower::{Service, ServiceExt};

use super::call::Routed;
use super::invoke::{AnyReply, AttemptFuture};
use super::member_check::probe;
use crate::base::release::Version;
use crate::client::Client;
use crate::client::error::{Code, Status};
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::{MinCluster, RpcMethod, UnaryRpc};
use crate::client::grpc::stub::Stub;
use crate::client::state::core::{Core, HandleOptions};
use crate::pb::errors;
use crate::pb::etcdserverpb::downgrade_request::DowngradeAction;
use crate::pb::etcdserverpb::{DowngradeRequest, StatusRequest};

const PAGE_TIMEOUT: Duration = Duration::from_secs(2);
/// A new cluster decides its version within 4 s after all members have started.
const DECISION_WAIT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Enforces [`RpcMethod::min_cluster`]. Other calls pass through unchanged.
#[derive(Debug, Clone)]
pub(crate) struct VersionCheck<S> {
    pub(crate) inner: S,
    pub(in crate::client) core: Arc<Core>,
}

impl<S> Service<Routed> for VersionCheck<S>
where
    S: Service<Routed, Error = AttemptError, Response = AnyReply, Future = AttemptFuture>,
    S: Clone + Send + 'static,
{
    type Response = S::Response;
    type Error = AttemptError;
    type Future = S::Future;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), AttemptError>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: Routed) -> Self::Future {
        let min = request.call.method.min_cluster;
        let Some(min) = min.filter(|min| request.conn.cluster_minor() < min.minor()) else {
            return self.inner.call(request);
        };
        let Self { inner, core } = self.clone();
        Box::pin(async move {
            check(&core, &request, min).await?;
            inner.oneshot(request).await
        })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    /// Every member can apply the entry.
    Safe,
    /// The server is older than the new entry, so it cannot propose one.
    OldServer,
    /// The server would propose an entry that an older member cannot apply.
    Mixed,
    /// The cluster is new, and has not heard from all members.
    Undecided,
}

/// All versions are minor versions. A new cluster reports no version, and then 3.0.
fn judge(needed: u64, server: u64, cluster: Option<u64>) -> Verdict {
    if server < needed {
        return Verdict::OldServer;
    }
    // A newer server proves that all members are new enough, because they differ by at most one
    // minor version.
    if server > needed {
        return Verdict::Safe;
    }
    match cluster {
        Some(cluster) if cluster >= needed => Verdict::Safe,
        None | Some(0) => Verdict::Undecided,
        Some(_) => Verdict::Mixed,
    }
}

async fn check(core: &Arc<Core>, request: &Routed, min: MinCluster) -> Result<(), AttemptError> {
    let method = request.call.method;
    let needed = min.minor();
    // Use at most half of the remaining time, because the call needs the rest.
    let time_budget = request.call.deadline.map_or(Duration::MAX, |at| (at - Instant::now()) / 2);
    let give_up = Instant::now() + DECISION_WAIT.min(time_budget);
    loop {
        let verdict = match read_page(core, request, PAGE_TIMEOUT.min(time_budget)).await {
            Some((server, cluster)) => judge(needed, server, cluster),
            None => ask_over_grpc(core, request, needed).await?,
        };
        let too_old = |found| AttemptError::ClusterTooOld { method: method.name(), needed, found };
        match (verdict, min) {
            (Verdict::Safe, _) => {
                request.conn.set_cluster_minor(needed);
                return Ok(());
            }
            (Verdict::Mixed, _) => return Err(too_old(Some(needed - 1))),
            // Allow the call. Scripts add users as soon as a new cluster starts, and such a cluster
            // is not being upgraded.
            (Verdict::OldServer | Verdict::Undecided, MinCluster::NewEncoding(_)) => return Ok(()),
            // A proxy could pass the request to a newer member, so it is not sent.
            (Verdict::OldServer, MinCluster::NewRpc(_)) => return Err(unimplemented(method)),
            (Verdict::Undecided, _) if Instant::now() >= give_up => return Err(too_old(None)),
            (Verdict::Undecided, _) => sleep(POLL_INTERVAL).await,
        }
    }
}

/// Returns the minor versions of the server and the cluster, or `None` if there is no such page.
async fn read_page(
    core: &Arc<Core>,
    request: &Routed,
    timeout: Duration,
) -> Option<(u64, Option<u64>)> {
    let options =
        HandleOptions { endpoint: Some(request.channel.clone()), ..HandleOptions::default() };
    let member = Client { core: core.clone(), options }.within(timeout);
    let page = member.http_page("/version").await.ok()?;
    let page: serde_json::Value = serde_json::from_str(&page).ok()?;
    let field = |name: &str| minor(page[name].as_str()?);
    Some((field("etcdserver")?, field("etcdcluster")))
}

async fn ask_over_grpc(
    core: &Core,
    request: &Routed,
    needed: u64,
) -> Result<Verdict, AttemptError> {
    let status = |stub: Stub| StatusRequest::invoke(&stub, StatusRequest {});
    match probe(core, request, status).await {
        Ok(reply) => match minor(&reply.get_ref().version) {
            Some(server) if server != needed => return Ok(judge(needed, server, None)),
            Some(_) => {}
            // Every etcd reports its version, so this server has no etcd peers.
            None => return Ok(Verdict::Safe),
        },
        Err(AttemptError::Status(status)) if status.code == Code::Unimplemented => {
            return Ok(Verdict::Safe);
        }
        Err(error) => return Err(unsent(error)),
    }
    let validate = move |stub: Stub| {
        let action = DowngradeAction::Validate.into();
        let version = format!("3.{}", needed - 2);
        DowngradeRequest::invoke(&stub, DowngradeRequest { action, version })
    };
    match probe(core, request, validate).await {
        Ok(_) => Ok(Verdict::Mixed),
        Err(AttemptError::Status(status)) => match status.message.as_str() {
            errors::DOWNGRADE_TARGET => Ok(Verdict::Safe),
            errors::DOWNGRADE_IN_PROCESS => Ok(Verdict::Mixed),
            errors::CLUSTER_VERSION_UNKNOWN => Ok(Verdict::Undecided),
            // A proxy sent the two probes to members of different versions.
            _ if status.code == Code::Unimplemented => Ok(Verdict::Mixed),
            _ => Err(unsent(AttemptError::Status(status))),
        },
        Err(error) => Err(unsent(error)),
    }
}

/// Converts the failure of a probe, so that the call is retried and never counts as applied.
fn unsent(error: AttemptError) -> AttemptError {
    match error {
        AttemptError::Status(status) if status.upstream_code() != Code::Unavailable => {
            AttemptError::Status(status)
        }
        AttemptError::Broken(broken) => AttemptError::unsent(broken.cause),
        other => AttemptError::Excluded(other.to_string()),
    }
}

/// Returns the error that a server without `method` would send.
fn unimplemented(method: RpcMethod) -> AttemptError {
    let service = method.path.split('/').nth(1).unwrap_or_default();
    let message = format!("unknown method {} for service {service}", method.name());
    AttemptError::Status(Status::new(Code::Unimplemented, message))
}

fn minor(version: &str) -> Option<u64> {
    Version::parse_release(version).filter(|it| it.major == 3)?.minor.try_into().ok()
}
