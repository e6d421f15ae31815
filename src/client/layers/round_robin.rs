//! The layer that chooses the endpoint of each attempt.

use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures_util::future::BoxFuture;
use tower::{Service, ServiceExt};

use super::call::{Authenticated, FailedAttempt, LayerError, Routed};
use crate::client::error::Error;
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::RpcShape;
use crate::client::rpc::rpc_errors;
use crate::client::state::balancer::EndpointBalancer;
use crate::client::transport::channel::Channel;

/// How long later calls prefer other endpoints over one that has no leader or is excluded.
const DEMOTION: Duration = Duration::from_secs(1);

/// Makes calls prefer other endpoints for a short time.
pub(crate) fn demote_unfit(channel: &Channel) {
    if !channel.is_demoted() {
        channel.demote(DEMOTION);
    }
}

/// Sends each attempt to the next usable endpoint, and reports the result to the
/// [`EndpointBalancer`].
#[derive(Debug, Clone)]
pub(crate) struct RoundRobin<S> {
    pub(crate) inner: S,
    pub(crate) balancer: Arc<EndpointBalancer>,
}

impl<S> Service<Authenticated> for RoundRobin<S>
where
    S: Service<Routed, Error = AttemptError, Future: Send> + Clone + Send + 'static,
{
    type Response = S::Response;
    type Error = LayerError;
    type Future = BoxFuture<'static, Result<S::Response, LayerError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), LayerError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, Authenticated { call, token }: Authenticated) -> Self::Future {
        let Self { inner, balancer } = self.clone();
        Box::pin(async move {
            let picked = balancer.pick(&call.route).await;
            if balancer.shared.tasks.is_stopped() {
                return Err(LayerError::Aborted(Error::Closed));
            }
            let (channel, conn) = picked.map_err(LayerError::Unreachable)?;
            let routed = Routed {
                call: call.clone(),
                token: token.clone(),
                channel: channel.clone(),
                conn: conn.clone(),
            };
            let error = match inner.oneshot(routed).await {
                Ok(response) => {
                    // A success proves that the member is a voter, unless learners also serve the
                    // method. A duplex stream proves nothing, because it opens before any reply.
                    if !call.method.learner && call.method.shape != RpcShape::Duplex {
                        channel.set_learner(false);
                    }
                    return Ok(response);
                }
                Err(error) => error,
            };
            if let AttemptError::Broken(broken) = &error {
                channel.retire(&conn, broken.cause.clone());
            }
            let message = error.server_message();
            if message == Some(rpc_errors::LEARNER) && call.route.len() > 1 {
                channel.set_learner(true);
            }
            let is_unfit = message == Some(rpc_errors::NO_LEADER)
                || matches!(error, AttemptError::Excluded(_));
            if is_unfit {
                demote_unfit(&channel);
            }
            if !message.is_some_and(rpc_errors::is_stale_token) {
                call.route.avoid(&channel);
            }
            let endpoint = channel.endpoint.text.clone();
            let failed = FailedAttempt { endpoint, peer: conn.peer, token, error };
            Err(LayerError::Attempt(Box::new(failed)))
        })
    }
}
