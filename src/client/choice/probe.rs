//! The questions that the client asks one endpoint.
//!
//! No question uses the client's login. The client needs the answers to choose where to log in, and a member that
//! is cut off blocks on any token that was issued after the cut.

use std::time::Duration;

use super::is_proxy_list;
use crate::client::Client;
use crate::client::error::{Code, Error};
use crate::client::grpc::duplex::Duplex;
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::UnaryRpc;
use crate::client::grpc::stub::Stub;
use crate::client::layers::call::{CallRequest, TokenChoice};
use crate::client::rpc::rpc_errors;
use crate::client::state::core::HandleOptions;
use crate::client::state::login::Token;
use crate::pb::etcdserverpb::watch_request::RequestUnion;
use crate::pb::etcdserverpb::{
    Member, MemberListRequest, RangeRequest, ResponseHeader, StatusRequest, WatchCreateRequest,
    WatchRequest,
};

/// The longest wait for a linearizable read that only proves that a member is current. An election
/// with etcd's default settings ends well within it.
pub(super) const CONFIRM_TIMEOUT: Duration = Duration::from_secs(5);

/// The name explains the failed login to someone who reads etcd's log.
const NO_SUCH_USER: &str = "ekctl doctor checks whether authentication is on";

/// Returns the cheapest linearizable read. Its reply has the cluster's revision.
pub(crate) fn revision_read() -> RangeRequest {
    RangeRequest { key: "\0".into(), count_only: true, ..RangeRequest::default() }
}

/// What a member reports about itself. A field is 0 or `None` if the member did not report it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct View {
    pub(crate) cluster_id: Option<u64>,
    pub(crate) member_id: u64,
    /// `Some(0)` means that the member has no leader.
    pub(crate) leader: Option<u64>,
    pub(crate) revision: i64,
    pub(super) raft_term: u64,
    /// The member rejected a request without credentials.
    pub(in crate::client) requires_login: bool,
    /// The endpoint is a gRPC proxy, and `member_id` is 0. The vote before a balanced call does not
    /// ask this.
    pub(crate) is_proxy: bool,
}

impl View {
    fn new(header: Option<ResponseHeader>, leader: Option<u64>) -> Self {
        let ResponseHeader { cluster_id, member_id, revision, raft_term } =
            header.unwrap_or_default();
        // grpc-proxy sends an empty header in a reply of its own.
        let cluster_id = (cluster_id != 0).then_some(cluster_id);
        Self { cluster_id, member_id, leader, revision, raft_term, ..Self::default() }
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
    stub.conn.note_leader(view.leader);
    Ok(view)
}

/// Like [`ask_view`] for a cluster that probably requires a login. A member that has a leader gets
/// one call instead of two, and its view lacks the leader's ID.
pub(super) async fn ask_view_by_watch(stub: Stub) -> Result<View, tonic::Status> {
    let stub = Stub { token: Token::default(), require_leader: true, ..stub };
    match watch_header(&stub).await {
        Ok(view) if view.cluster_id.is_some() => {
            stub.conn.set_cluster(view.cluster_id);
            Ok(view)
        }
        Err(status) if !matches!(stub.error(&status), AttemptError::Status(_)) => Err(status),
        rejected => {
            let is_leaderless = rejected.is_err_and(|status| {
                stub.error(&status).server_message() == Some(rpc_errors::NO_LEADER)
            });
            let view = ask_view(stub).await?;
            Ok(View { leader: if is_leaderless { Some(0) } else { view.leader }, ..view })
        }
    }
}

async fn watch_header(stub: &Stub) -> Result<View, tonic::Status> {
    let mut stream = Duplex::<WatchRequest>::new(Stub { unary: false, ..stub.clone() });
    let create = WatchCreateRequest { key: "\0".into(), ..WatchCreateRequest::default() };
    stream.send(WatchRequest { request_union: Some(RequestUnion::CreateRequest(create)) });
    match stream.next().await {
        Ok(reply) => {
            let reply = reply.unwrap_or_default();
            Ok(View { requires_login: reply.canceled, ..View::new(reply.header, None) })
        }
        // A learner rejects watches, so its cluster stays unknown.
        Err(error) if is_final(&error) => Ok(View::default()),
        Err(error) => Err(tonic::Status::from_error(Box::new(error))),
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::client) enum LeaderReply {
    /// The leader's ID, or 0 if there is none.
    Leader(u64),
    BadToken,
    /// The member has a leader, but does not tell this user which.
    Hidden,
}

impl LeaderReply {
    pub(in crate::client) fn leader(self) -> Option<u64> {
        if let Self::Leader(id) = self { Some(id) } else { None }
    }
}

/// Asks for the member's leader, and records it in the connection.
///
/// etcd checks the leader requirement before the credentials. A member without a leader therefore
/// says so with any token, or none.
pub(in crate::client) async fn ask_leader(stub: Stub) -> Result<LeaderReply, tonic::Status> {
    let stub = Stub { require_leader: true, ..stub };
    let reply = match StatusRequest::invoke(&stub, StatusRequest {}).await {
        Ok(reply) => LeaderReply::Leader(reply.get_ref().leader),
        Err(status) => {
            let error = stub.error(&status);
            let message = error.server_message().map(without_auth_prefix);
            if message == Some(rpc_errors::NO_LEADER) {
                LeaderReply::Leader(0)
            } else if message == Some(rpc_errors::INVALID_TOKEN) {
                LeaderReply::BadToken
            } else if is_auth_rejection(&error) || is_final(&error) {
                LeaderReply::Hidden
            } else {
                return Err(status);
            }
        }
    };
    stub.conn.note_leader(reply.leader());
    Ok(reply)
}

/// Returns whether the member serves a linearizable read, or would do so after a login.
async fn ask_for_read(stub: Stub) -> Result<bool, tonic::Status> {
    let stub = Stub { require_leader: true, ..stub };
    let reply = RangeRequest::invoke(&stub, revision_read()).await;
    Ok(reply.err().is_none_or(|status| is_auth_rejection(&stub.error(&status))))
}

/// Returns the IDs in the member's own list, or `None` if it rejects the request or is a proxy.
pub(super) async fn ask_member_ids(stub: Stub) -> Result<Option<Vec<u64>>, tonic::Status> {
    let list = MemberListRequest::invoke(&stub, MemberListRequest { linearizable: false }).await;
    let members = list.ok().map(|list| list.into_inner().members);
    let members = members.filter(|members| !is_proxy_list(members));
    Ok(members.map(|members| members.iter().map(|member| member.id).collect()))
}

/// Returns the entry that the responding member has for itself. One reply holds both its ID and
/// its list, so a load balancer cannot mix two members.
pub(super) async fn ask_own_entry(stub: Stub) -> Result<Option<Member>, tonic::Status> {
    let list = MemberListRequest::invoke(&stub, MemberListRequest { linearizable: false }).await;
    Ok(list.ok().map(tonic::Response::into_inner).and_then(|list| {
        let id = list.header?.member_id;
        list.members.into_iter().find(|member| member.id == id)
    }))
}

async fn ask_is_denied(stub: Stub) -> Result<bool, tonic::Status> {
    let read = RangeRequest { serializable: true, ..revision_read() };
    let reply = RangeRequest::invoke(&stub, read).await;
    match reply {
        Ok(_) => Ok(false),
        Err(status) if is_auth_rejection(&stub.error(&status)) => Ok(true),
        Err(status) => Err(status),
    }
}

/// The maintenance service of some releases uses this prefix instead of `etcdserver: `.
fn without_auth_prefix(message: &str) -> &str {
    message.trim_start_matches("auth: ")
}

fn is_auth_rejection(error: &AttemptError) -> bool {
    let message = error.server_message().map(without_auth_prefix);
    matches!(message, Some(rpc_errors::NO_USER | rpc_errors::DENIED))
}

/// Returns whether the server answered, and would answer a repeated request in the same way.
pub(in crate::client) fn is_final(error: &AttemptError) -> bool {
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
        self.ask(Token::default(), ask_view).await
    }

    /// Returns whether the member chosen with [`Client::at`] reports that it has no leader.
    pub(crate) async fn is_leaderless(&self) -> bool {
        matches!(self.ask(Token::default(), ask_leader).await, Ok(LeaderReply::Leader(0)))
    }

    /// Returns whether the client's only endpoint is a voter that has a leader.
    pub(crate) async fn serves_reads(&self) -> bool {
        matches!(self.ask(Token::default(), ask_for_read).await, Ok(true))
    }

    /// Returns whether a read without a token is denied, which shows that authentication is on.
    /// `AuthStatus` would append to the log.
    pub(crate) async fn denies_anonymous_reads(&self) -> bool {
        matches!(self.ask(Token::default(), ask_is_denied).await, Ok(true))
    }

    /// Returns whether authentication is on, at a member that [`Client::denies_anonymous_reads`]
    /// leaves in doubt. This can need a quorum, and etcd then logs one failed login.
    pub(crate) async fn has_authentication(&self) -> Result<bool, Error> {
        match self.ask(Token::default(), ask_is_denied).await {
            Ok(true) => return Ok(true),
            Ok(false) if self.config().tls.cert.is_none() => return Ok(false),
            // Try a login next, because the client certificate may have authenticated that read.
            Ok(false) | Err(_) => {}
        }
        match self.is_password_valid(NO_SUCH_USER, "").await {
            Err(error) if error.is(crate::pb::errors::AUTH_NOT_ENABLED) => Ok(false),
            reply => reply.map(|_| true),
        }
    }

    pub(super) async fn ask<T, F>(&self, token: Token, ask: fn(Stub) -> F) -> Result<T, Error>
    where
        T: Send + 'static,
        F: Future<Output = Result<T, tonic::Status>> + Send + 'static,
    {
        let call = self.core.new_call(&self.options, StatusRequest {}.method());
        self.core.execute(CallRequest { call, token: TokenChoice::Fixed(token) }, ask).await
    }

    /// Makes a linearizable read, and returns a handle for the member that served it. That member
    /// has applied every write that was acknowledged before this call.
    ///
    /// The read waits for an election to end, for at most [`CONFIRM_TIMEOUT`].
    pub(crate) async fn confirm_current(&self) -> Result<Self, Error> {
        match self.read_linearizably().await {
            Ok((member, _)) => Ok(member),
            // A server without a working KV service is no Raft member, so it has nothing to lag.
            Err(Error::Status { endpoint, status, .. }) if status.code == Code::Unimplemented => {
                Ok(self.at(&endpoint))
            }
            Err(Error::Reply { endpoint, .. }) => Ok(self.at(&endpoint)),
            Err(error) => Err(error),
        }
    }

    /// Like [`Client::confirm_current`], but only etcd's own reply counts. Also returns the header
    /// of that reply, which a denial lacks.
    pub(crate) async fn read_linearizably(&self) -> Result<(Self, Option<ResponseHeader>), Error> {
        let timeout =
            self.options.timeout.map_or(CONFIRM_TIMEOUT, |time| time.min(CONFIRM_TIMEOUT));
        let options = HandleOptions {
            timeout: Some(timeout),
            require_leader: Some(true),
            ..self.options.clone()
        };
        let read = revision_read();
        match self.core.unary(&options, read, TokenChoice::Current).await {
            Ok((reply, channel)) => Ok((self.at(&channel.endpoint.text), reply.header)),
            // Treat a denial as proof that the member is current, because etcd checks the
            // permission only after the member has caught up with the leader.
            Err(ref error @ Error::Status { ref endpoint, .. })
                if error.is_text(rpc_errors::DENIED) || error.is_text(rpc_errors::NO_USER) =>
            {
                Ok((self.at(endpoint), None))
            }
            Err(error) => Err(error),
        }
    }
}
