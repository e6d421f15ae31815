//! The questions that the client asks one endpoint.
//!
//! The cluster and leader probes carry no token. The client needs their answers to choose where to
//! log in, and a member that is cut off blocks on any token that was issued after the cut.

use std::time::Duration;

use crate::client::core::Options;
use crate::client::error::{Code, Error};
use crate::client::grpc::duplex::Duplex;
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::UnaryRpc;
use crate::client::grpc::stub::Stub;
use crate::client::layers::call::{Request, TokenChoice};
use crate::client::login::Token;
use crate::client::{Client, rpc_errors};
use crate::pb::etcdserverpb::watch_request::RequestUnion;
use crate::pb::etcdserverpb::{
    RangeRequest, ResponseHeader, StatusRequest, WatchCreateRequest, WatchRequest,
};

/// The longest wait for a linearizable read that only proves that a member is current. An election
/// with etcd's default settings ends well within it.
pub(super) const CONFIRM_TIMEOUT: Duration = Duration::from_secs(5);

/// What a member reports about itself. A field is 0 or `None` if the member did not report it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct View {
    pub(crate) cluster_id: Option<u64>,
    pub(crate) member_id: u64,
    pub(crate) term: u64,
    /// `Some(0)` means that the member has no leader.
    pub(crate) leader: Option<u64>,
    pub(crate) revision: i64,
}

impl View {
    fn new(header: Option<ResponseHeader>, leader: Option<u64>) -> Self {
        let cluster_id = header.map(|header| header.cluster_id);
        let ResponseHeader { member_id, revision, raft_term, .. } = header.unwrap_or_default();
        Self { cluster_id, member_id, term: raft_term, leader, revision }
    }
}

/// Asks for the member's view, and records its cluster in the connection.
///
/// Recent etcd releases reject Status without credentials. They reject a watch too, but that
/// rejection has a response header.
pub(in crate::client) async fn ask_view(stub: Stub) -> Result<View, tonic::Status> {
    let stub = Stub { token: Token::default(), require_leader: false, ..stub };
    let view = match StatusRequest::invoke(&stub, StatusRequest {}).await {
        Ok(reply) => View::new(reply.get_ref().header, Some(reply.get_ref().leader)),
        Err(status) => match stub.error(&status) {
            error if is_auth_rejection(&error) => watch_header(&stub).await?,
            error if is_final(&error) => View::default(),
            _ => return Err(status),
        },
    };
    stub.conn.set_cluster(view.cluster_id);
    Ok(view)
}

async fn watch_header(stub: &Stub) -> Result<View, tonic::Status> {
    let mut stream = Duplex::<WatchRequest>::new(Stub { unary: false, ..stub.clone() });
    let create = WatchCreateRequest { key: "\0".into(), ..WatchCreateRequest::default() };
    stream.send(WatchRequest { request_union: Some(RequestUnion::CreateRequest(create)) });
    match stream.next().await {
        Ok(reply) => Ok(View::new(reply.and_then(|reply| reply.header), None)),
        // A learner rejects watches, so its cluster stays unknown.
        Err(error) if is_final(&error) => Ok(View::default()),
        Err(error) => Err(tonic::Status::from_error(Box::new(error))),
    }
}

/// Returns whether the member has a leader, or `None` if the request fails.
///
/// etcd checks the leader requirement before the credentials, so this works with any auth setup.
pub(in crate::client) async fn ask_leader(stub: Stub) -> Option<bool> {
    let stub = Stub { token: Token::default(), require_leader: true, unary: true, ..stub };
    match StatusRequest::invoke(&stub, StatusRequest {}).await {
        Ok(reply) => Some(reply.get_ref().leader != 0),
        Err(status) => match stub.error(&status) {
            error if error.server_message() == Some(rpc_errors::NO_LEADER) => Some(false),
            error => is_auth_rejection(&error).then_some(true),
        },
    }
}

fn is_auth_rejection(error: &AttemptError) -> bool {
    // The maintenance service of some releases uses the prefix `auth: `.
    let message = error.server_message().map(|text| text.trim_start_matches("auth: "));
    matches!(message, Some(rpc_errors::NO_USER | rpc_errors::DENIED))
}

/// Returns whether the server answered, and would answer a repeated request in the same way.
fn is_final(error: &AttemptError) -> bool {
    match error {
        AttemptError::Status(status) => {
            status.message == crate::pb::errors::NOT_FOR_LEARNER
                || !matches!(
                    status.code,
                    Code::Unavailable | Code::DeadlineExceeded | Code::Canceled | Code::Unknown
                )
        }
        AttemptError::Reply { .. } => true,
        _ => false,
    }
}

impl Client {
    /// Returns the view of the member chosen with [`Client::at`].
    pub(crate) async fn view(&self) -> Result<View, Error> {
        self.ask_anonymously(ask_view).await
    }

    /// Returns whether the member chosen with [`Client::at`] reports that it has no leader.
    pub(crate) async fn is_leaderless(&self) -> bool {
        let answer = self.ask_anonymously(|stub| async { Ok(ask_leader(stub).await) }).await;
        matches!(answer, Ok(Some(false)))
    }

    async fn ask_anonymously<T, F>(&self, ask: fn(Stub) -> F) -> Result<T, Error>
    where
        T: Send + 'static,
        F: Future<Output = Result<T, tonic::Status>> + Send + 'static,
    {
        let call = self.core.new_call(&self.options, StatusRequest {}.method());
        self.core.execute(Request { call, token: TokenChoice::Fixed(Token::default()) }, ask).await
    }

    /// Makes a linearizable read, and returns a handle for the member that served it. That member
    /// has applied every write that was acknowledged before this call.
    ///
    /// The read waits for an election to end, for at most [`CONFIRM_TIMEOUT`].
    pub(crate) async fn confirm_current(&self) -> Result<Self, Error> {
        let within = self.options.within.map_or(CONFIRM_TIMEOUT, |time| time.min(CONFIRM_TIMEOUT));
        let options = Options { within: Some(within), leader: Some(true), ..self.options.clone() };
        let read = RangeRequest { key: "\0".into(), count_only: true, ..RangeRequest::default() };
        match self.core.unary(&options, read, TokenChoice::Current).await {
            Ok((_, channel)) => Ok(self.at(&channel.endpoint.text)),
            // etcd checks the permission only after the member has caught up with the leader.
            Err(ref error @ Error::Status { ref endpoint, .. })
                if error.is_text(rpc_errors::DENIED) || error.is_text(rpc_errors::NO_USER) =>
            {
                Ok(self.at(endpoint))
            }
            // A server without a working KV service is no Raft member, so it has nothing to lag.
            Err(Error::Status { endpoint, status, .. }) if status.code == Code::Unimplemented => {
                Ok(self.at(&endpoint))
            }
            Err(Error::Reply { endpoint, .. }) => Ok(self.at(&endpoint)),
            Err(error) => Err(error),
        }
    }
}
