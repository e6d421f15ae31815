//! The innermost service: one attempt on one connection.

use std::any::Any;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use futures_util::future::BoxFuture;
use tokio::time::sleep;
use tower::Service;

use super::call::Routed;
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::RpcShape;
use crate::client::grpc::stub::Stub;
use crate::client::transport::conn::ConnectionHealth;

/// A reply whose type is erased, so that the layers are compiled once instead of once per RPC.
pub(crate) type AnyReply = Box<dyn Any + Send>;
pub(crate) type AttemptFuture = BoxFuture<'static, Result<AnyReply, AttemptError>>;

/// Makes one call through a generated client, and monitors the connection during the call.
#[derive(Clone)]
pub(crate) struct Invoke {
    attempt: Arc<dyn Fn(Stub) -> AttemptFuture + Send + Sync>,
    max_reply: usize,
}

impl Invoke {
    pub(crate) fn new<T, F>(
        max_reply: usize,
        attempt: impl Fn(Stub) -> F + Send + Sync + 'static,
    ) -> Self
    where
        T: Send + 'static,
        F: Future<Output = Result<T, tonic::Status>> + Send + 'static,
    {
        let erased = move |stub| -> AttemptFuture {
            let reply = attempt(stub);
            Box::pin(async move {
                match reply.await {
                    Ok(reply) => Ok(Box::new(reply) as AnyReply),
                    Err(status) => Err(AttemptError::from_tonic(&status, max_reply)),
                }
            })
        };
        Self { attempt: Arc::new(erased), max_reply }
    }

    async fn run(self, request: Routed) -> Result<AnyReply, AttemptError> {
        let Routed { call, token, channel, conn } = request;
        let method = call.method;
        // On a new connection, a write waits for the server's SETTINGS frame. A write sent to a
        // peer that never responds would have an unknown outcome. A read waits only if
        // `wait_for_ready` is set.
        let needs_settings = method.writes || !method.repeatable || call.route.wait;
        if needs_settings && conn.health() == ConnectionHealth::Fresh {
            conn.established().await.map_err(AttemptError::unsent)?;
        }
        let was_suspect = conn.health() == ConnectionHealth::Suspect;
        let mut reply = (self.attempt)(Stub {
            sent_at: call.begin_attempt(&channel),
            channel,
            conn: conn.clone(),
            token,
            require_leader: call.require_leader,
            // Send no deadline if the reply may outlast it, because the server would cut the reply
            // off.
            deadline: if call.max_silence.is_some() { None } else { call.deadline },
            max_reply: self.max_reply,
            received: call.max_silence.map(|_| call.received.clone()),
            unary: method.shape == RpcShape::Unary,
        });
        // If the connection stops responding, abandon the attempt only if the call is safe to
        // retry. Other calls keep waiting, because only the reply shows whether they were applied.
        let mut may_abandon = false;
        let mut unresponsive = pin!(conn.unresponsive(was_suspect));
        loop {
            tokio::select! {
                biased;
                reply = &mut reply => return reply,
                cause = &mut unresponsive, if may_abandon => {
                    return Err(AttemptError::Unresponsive(cause));
                }
                () = sleep(conn.patience()) => {
                    conn.probe();
                    may_abandon = method.repeatable;
                }
            }
        }
    }
}

impl Service<Routed> for Invoke {
    type Response = AnyReply;
    type Error = AttemptError;
    type Future = AttemptFuture;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), AttemptError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Routed) -> AttemptFuture {
        Box::pin(self.clone().run(request))
    }
}
