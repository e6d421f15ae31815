//! The two layers that keep balanced calls on connected members of one cluster.
//!
//! They check the cluster only if the client's `ClusterPin` is enabled and the call has several
//! endpoints. They check the member only at an endpoint that must lead to a certain one.

use std::sync::Arc;
use std::task::{Context, Poll};

use futures_util::future::{BoxFuture, Either};
use tokio::time::{sleep, timeout};
use tower::{Service, ServiceExt};

use super::call::{CallRequest, ClientCall, LayerError, Routed};
use super::invoke::Invoke;
use crate::client::choice::{VoteScope, ask_leader, ask_view};
use crate::client::error::{Cause, Code, Status};
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::{RpcShape, UnaryRpc};
use crate::client::grpc::stub::Stub;
use crate::client::state::core::{Core, HandleOptions};
use crate::pb::errors;
use crate::pb::etcdserverpb::StatusRequest;

fn is_checked(core: &Core, call: &ClientCall) -> bool {
    core.pin.is_enabled() && call.route.len() > 1
}

/// Lets the endpoints vote on the cluster before the client's first call, and again if the pin
/// asks for that.
#[derive(Debug, Clone)]
pub(crate) struct ClusterVote<S> {
    pub(crate) inner: S,
    pub(in crate::client) core: Arc<Core>,
}

impl<S> Service<CallRequest> for ClusterVote<S>
where
    S: Service<CallRequest, Error = LayerError, Future: Send> + Clone + Send + 'static,
{
    type Response = S::Response;
    type Error = LayerError;
    type Future = Either<S::Future, BoxFuture<'static, Result<S::Response, LayerError>>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), LayerError>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: CallRequest) -> Self::Future {
        let call = request.call.clone();
        // A stream outlives its member, so it needs every endpoint checked.
        let scope = if call.method.shape == RpcShape::Duplex {
            VoteScope::AllEndpoints
        } else {
            VoteScope::OneEndpoint
        };
        if !is_checked(&self.core, &call)
            || call.is_part_of_vote
            || !self.core.pin.needs_vote(scope)
        {
            return Either::Left(self.inner.call(request));
        }
        let Self { inner, core } = self.clone();
        Either::Right(Box::pin(async move {
            core.pin.vote(&core, call.deadline, scope).await.map_err(LayerError::Aborted)?;
            call.route.avoid_demoted();
            inner.oneshot(request).await
        }))
    }
}

/// Checks the cluster of each new connection, and abandons a read if its member loses its leader.
#[derive(Debug, Clone)]
pub(crate) struct MemberCheck<S> {
    pub(crate) inner: S,
    pub(in crate::client) core: Arc<Core>,
}

impl<S> Service<Routed> for MemberCheck<S>
where
    S: Service<Routed, Error = AttemptError, Future: Send, Response: Send> + Clone + Send + 'static,
{
    type Response = S::Response;
    type Error = AttemptError;
    type Future = Either<S::Future, BoxFuture<'static, Result<S::Response, AttemptError>>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), AttemptError>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: Routed) -> Self::Future {
        let checks_cluster = is_checked(&self.core, &request.call);
        let expected = self.core.expected_members.get(&request.channel.endpoint.text).copied();
        if !checks_cluster && expected.is_none() {
            return Either::Left(self.inner.call(request));
        }
        let Self { inner, core } = self.clone();
        Either::Right(Box::pin(async move {
            if let Some(id) = expected {
                expect_member(&core, &request, id).await?;
            }
            if !checks_cluster {
                return inner.oneshot(request).await;
            }
            if request.conn.cluster().is_none() {
                let asked = probe(&core, &request, ask_view).await;
                asked.map_err(|error| AttemptError::unsent(error.cause()))?;
            }
            let admitted =
                core.pin.admit(&request.channel.endpoint.text, request.conn.cluster().flatten());
            admitted.map_err(AttemptError::Excluded)?;
            // Only its reply shows whether a write was applied, so a write keeps waiting.
            if !(request.call.require_leader && request.call.method.repeatable) {
                return inner.oneshot(request).await;
            }
            tokio::select! {
                biased;
                reply = inner.oneshot(request.clone()) => reply,
                error = leader_lost(&core, &request) => Err(error),
            }
        }))
    }
}

/// Fails if the connection leads to another member. The client then dials again, and a load balancer
/// may choose the right one.
async fn expect_member(core: &Core, request: &Routed, expected: u64) -> Result<(), AttemptError> {
    let id = match request.conn.member_id.get() {
        Some(id) => *id,
        None => {
            let view = probe(core, request, ask_view).await;
            let view = view.map_err(|error| AttemptError::unsent(error.cause()))?;
            *request.conn.member_id.get_or_init(|| view.member_id)
        }
    };
    // Accept the ID 0, because a learner that requires a login reports no ID.
    if id == expected || id == 0 {
        return Ok(());
    }
    let text = format!("the endpoint leads to member {id:x} instead of {expected:x}");
    Err(AttemptError::unsent(Cause::Unprocessed(text)))
}

/// Completes when the member reports no leader, or a new one.
///
/// etcd checks the leader requirement of a unary call only on arrival, and a follower does not
/// repeat a proposal that it forwarded to the old leader. The call would wait until its deadline.
async fn leader_lost(core: &Core, request: &Routed) -> AttemptError {
    let patience = request.conn.patience();
    let mut before = request.conn.last_leader();
    loop {
        sleep(patience).await;
        let Ok(Ok(reply)) = timeout(patience, probe(core, request, ask_leader)).await else {
            continue;
        };
        if reply.leader().is_some_and(|now| now == 0 || now != *before.get_or_insert(now)) {
            // "no leader" would mean that the request was rejected on arrival.
            let message = errors::TIMEOUT_LEADER_FAILURE;
            return AttemptError::Status(Status::new(Code::Unavailable, message));
        }
    }
}

/// Runs `ask` once on the connection of `request`, as a call of its own.
pub(super) async fn probe<T, F>(
    core: &Core,
    request: &Routed,
    ask: impl Fn(Stub) -> F + Send + Sync + 'static,
) -> Result<T, AttemptError>
where
    T: Send + 'static,
    F: Future<Output = Result<T, tonic::Status>> + Send + 'static,
{
    let endpoint = Some(request.channel.clone());
    let options =
        HandleOptions { endpoint, deadline: request.call.deadline, ..HandleOptions::default() };
    let call = core.new_call(&options, StatusRequest {}.method());
    let invoke = Invoke::new(core.config.max_reply, ask);
    let reply = invoke.oneshot(Routed { call, ..request.clone() }).await?;
    Ok(*reply.downcast().expect("`Invoke` returns the reply of `ask`"))
}
