//! A bidirectional stream, as used by watches and lease keepalives.

use futures_util::future::BoxFuture;
use futures_util::stream;
use tokio::sync::mpsc;
use tonic::Streaming;

use super::error::AttemptError;
use super::method::{DuplexRpc, StubFuture};
use super::stub::Stub;
use crate::base::excerpt::Url;
use crate::client::error::{Error, Outcome};

/// A stream that is waiting for a token or a connection.
pub(crate) type PendingDuplex<R> = BoxFuture<'static, Result<Duplex<R>, Error>>;

/// An open stream of requests `R` and their replies. Dropping it cancels the stream.
pub(crate) struct Duplex<R: DuplexRpc> {
    pub(crate) stub: Stub,
    /// The outgoing requests. They are sent while `next` waits for a reply.
    requests: mpsc::UnboundedSender<R>,
    replies: Replies<R::Reply>,
}

enum Replies<M> {
    /// The call is waiting for the response headers, which etcd sends only with its first reply.
    AwaitingHeaders(StubFuture<Streaming<M>>),
    Open(Box<Streaming<M>>),
}

impl<R: DuplexRpc> Duplex<R> {
    pub(crate) fn new(stub: Stub) -> Self {
        let (requests, mut queue) = mpsc::unbounded_channel();
        let outgoing = stream::poll_fn(move |cx| queue.poll_recv(cx));
        let replies = Replies::AwaitingHeaders(R::invoke(&stub, outgoing));
        Self { stub, requests, replies }
    }

    /// Queues a request. `next` sends it, and reports any failure of the stream.
    pub(crate) fn send(&self, request: R) {
        let _ = self.requests.send(request);
    }

    /// Returns the next reply, or `None` at the end. Cancel safe. Do not call it after an error.
    pub(crate) async fn next(&mut self) -> Result<Option<R::Reply>, AttemptError> {
        let convert = |status| self.stub.error(&status);
        loop {
            match &mut self.replies {
                Replies::Open(replies) => return replies.message().await.map_err(convert),
                Replies::AwaitingHeaders(response) => {
                    let replies = response.await.map_err(convert)?.into_inner();
                    self.replies = Replies::Open(Box::new(replies));
                }
            }
        }
    }

    /// Logs the end of a stream that is still needed.
    pub(crate) fn log_interruption(&self, error: Option<&AttemptError>) {
        tracing::debug!(
            method = R::METHOD.path,
            endpoint = Url::new(&self.stub.channel.endpoint.text).to_string(),
            cause = error.map(tracing::field::display),
            "stream interrupted"
        );
    }

    /// Logs that this stream continues an interrupted one. A watch gives its start revision.
    pub(crate) fn log_resumption(&self, revision: Option<i64>) {
        tracing::debug!(
            method = R::METHOD.path,
            endpoint = Url::new(&self.stub.channel.endpoint.text).to_string(),
            revision,
            "resuming stream"
        );
    }

    /// Converts a failure of this stream into a public error.
    pub(crate) fn error(&self, error: AttemptError) -> Error {
        error.into_error(&self.stub.channel.endpoint.text, Outcome::NotApplied)
    }
}
