//! The server-streaming RPCs: `Snapshot`, `RangeStream` and `Observe`.

use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures_util::future::BoxFuture;
use prost::Message;
use tokio::time::{Instant, timeout};
use tonic::Streaming;

use crate::client::Client;
use crate::client::error::{Cause, Error, Failure, Outcome};
use crate::client::grpc::method::StreamRpc;
use crate::client::grpc::stub::Stub;
use crate::client::layers::call::{CallRequest, ClientCall, TokenChoice};
use crate::client::layers::retry::is_own_deadline;
use crate::client::state::core::Core;
use crate::pb::etcdserverpb::{
    RangeRequest, RangeStreamResponse, SnapshotRequest, SnapshotResponse,
};
use crate::pb::v3electionpb::{LeaderRequest, LeaderResponse};

/// A stream of messages from one server.
///
/// The first call to [`next`](Self::next) sends the request. Until the first message arrives, the
/// request is retried like a read. Later failures are returned to the caller. Dropping the stream
/// cancels it on the server.
pub struct Messages<M> {
    call: Arc<ClientCall>,
    state: State<M>,
    stall: Option<Duration>,
    /// Keeps the connection open.
    _core: Arc<Core>,
}

type FirstMessage<M> = BoxFuture<'static, Result<(Option<M>, Open<M>), Error>>;

enum State<M> {
    /// The mutex is never locked. It exists only to make `Messages` implement `Sync`.
    Opening(Mutex<FirstMessage<M>>),
    Open(Box<Open<M>>),
    Finished,
}

struct Open<M> {
    stub: Stub,
    messages: Streaming<M>,
}

impl Client {
    /// Streams a member's database. The last message holds the SHA-256 of all earlier data.
    ///
    /// Choose the member with [`Client::at`]. [`Client::save_snapshot`] also verifies the hash.
    pub fn snapshot(&self) -> Messages<SnapshotResponse> {
        self.messages(SnapshotRequest {})
    }

    /// Streams a range in chunks. Requires etcd 3.7.
    ///
    /// The last chunk holds the header, `more` and `count`. If the stream fails, discard the chunks
    /// received so far. [`Client::pages`] works with every etcd version.
    pub fn range_stream(&self, request: &RangeRequest) -> Messages<RangeStreamResponse> {
        self.messages(request.clone())
    }

    /// Streams the successive leaders of an election from the server's election service.
    pub fn observe(&self, request: &LeaderRequest) -> Messages<LeaderResponse> {
        self.messages(request.clone())
    }

    fn messages<R: StreamRpc>(&self, message: R) -> Messages<R::Reply> {
        let call = self.core.new_call(&self.options, message.method());
        let attempt = move |stub: Stub| {
            let response = R::invoke(&stub, message.clone());
            async move {
                let mut messages = response.await?.into_inner();
                Ok((messages.message().await?, Open { stub, messages }))
            }
        };
        let request = CallRequest { call: call.clone(), token: TokenChoice::Current };
        let core = self.core.clone();
        let first: FirstMessage<R::Reply> =
            Box::pin(async move { core.execute(request, attempt).await });
        let state = State::Opening(Mutex::new(first));
        Messages { call, state, stall: None, _core: self.core.clone() }
    }
}

impl<M: Message + Default> Messages<M> {
    /// Makes each call to `next` time out after `time`. A timeout before the first message returns
    /// [`Error::Deadline`]. A later timeout fails with [`Cause::Unanswered`].
    #[must_use]
    pub fn stall_after(mut self, time: Duration) -> Self {
        self.stall = Some(time);
        self
    }

    /// Returns the endpoint that serves the stream, from its first message until its end.
    pub fn endpoint(&self) -> Option<&str> {
        match &self.state {
            State::Open(open) => Some(&open.stub.channel.endpoint.text),
            State::Opening(_) | State::Finished => None,
        }
    }

    /// Returns the next message, or `None` at the end of the stream. This method is cancel safe.
    ///
    /// # Errors
    ///
    /// Fails if the server returns an error, the connection is lost or the deadline passes. Later
    /// calls return `None`.
    pub async fn next(&mut self) -> Result<Option<M>, Error> {
        let call = self.call.clone();
        let stall = self.stall;
        let received = call.limit(self.receive());
        let result = match stall {
            Some(time) => timeout(time, received).await.ok().flatten(),
            None => received.await,
        };
        let result = result.unwrap_or_else(|| Err(self.timed_out()));
        if !matches!(result, Ok(Some(_))) {
            self.state = State::Finished;
        }
        result
    }

    async fn receive(&mut self) -> Result<Option<M>, Error> {
        match &mut self.state {
            State::Finished => Ok(None),
            State::Opening(first) => {
                let (message, open) =
                    first.get_mut().unwrap_or_else(PoisonError::into_inner).await?;
                self.state = State::Open(Box::new(open));
                Ok(message)
            }
            State::Open(open) => open.messages.message().await.map_err(|status| {
                let error = open.stub.error(&status);
                if is_own_deadline(self.call.deadline, &error) {
                    return self.call.timed_out();
                }
                error.into_error(&open.stub.channel.endpoint.text, Outcome::NotApplied)
            }),
        }
    }

    fn timed_out(&self) -> Error {
        let in_time = self.call.current_deadline().is_none_or(|deadline| deadline > Instant::now());
        match (self.stall, self.endpoint()) {
            (Some(stall), Some(endpoint)) if in_time => {
                let failure =
                    Failure { endpoint: endpoint.to_owned(), cause: Cause::Unanswered(stall) };
                Error::Lost { failure, outcome: Outcome::NotApplied }
            }
            _ => self.call.timed_out(),
        }
    }
}

impl<M> fmt::Debug for Messages<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Messages").field("method", &self.call.method.path).finish_non_exhaustive()
    }
}
