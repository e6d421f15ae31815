//! A watch that never reconnects, for callers that must notice when a different server process
//! takes over the endpoint.

use std::sync::Arc;

use crate::client::grpc::duplex::Duplex;
use crate::client::grpc::error::AttemptError;
use crate::client::transport::conn::Conn;
use crate::client::{Client, Error};
use crate::pb::etcdserverpb::watch_request::RequestUnion;
use crate::pb::etcdserverpb::{WatchCreateRequest, WatchRequest, WatchResponse};

/// Identifies one connection. Equal IDs imply the same server process.
#[derive(Clone)]
pub(crate) struct ConnectionId(Arc<Conn>);

impl PartialEq for ConnectionId {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

/// A watch stream without a queue. While the stream is not read, flow control pauses the server.
pub(crate) struct PinnedWatch(Duplex<WatchRequest>);

impl Client {
    /// Prepares a stream. Nothing is sent before [`PinnedWatch::next`] is called.
    pub(crate) async fn pinned_watch(&self) -> Result<PinnedWatch, Error> {
        let mut options = self.options.clone();
        options.deadline = None;
        options.timeout = None;
        self.core.clone().open_duplex(0, Default::default(), None, options).await.map(PinnedWatch)
    }
}

impl PinnedWatch {
    pub(crate) fn connection(&self) -> ConnectionId {
        ConnectionId(self.0.stub.conn.clone())
    }

    /// Lowers the size limit for responses. Call this before [`PinnedWatch::create`].
    pub(crate) fn limit_responses(&mut self, bytes: usize) {
        let mut stub = self.0.stub.clone();
        stub.max_reply = stub.max_reply.min(bytes);
        self.0 = Duplex::new(stub);
    }

    pub(crate) fn create(&self, request: WatchCreateRequest) {
        self.0.send(WatchRequest { request_union: Some(RequestUnion::CreateRequest(request)) });
    }

    /// Returns the next response as the server sent it. This method is cancel safe.
    pub(crate) async fn next(&mut self) -> Result<Option<WatchResponse>, Error> {
        self.0.next().await.map_err(|error| {
            if let AttemptError::Broken(broken) = &error {
                self.0.stub.channel.retire(&self.0.stub.conn, broken.cause.clone());
            }
            self.0.error(error)
        })
    }
}
