//! Checks who answers at a guessed address of a container or a Pod, before any call can use it.

use std::ops::Deref;
use std::sync::Arc;

use tokio::time::timeout;

use super::blocking::run_on_thread;
use super::channel::{Channel, Dialing};
use super::conn::Conn;
use crate::base::container::{Guess, WorkloadIdentity};
use crate::client::choice::{ask_view, is_final};
use crate::client::config::Identity as Credentials;
use crate::client::error::Cause;
use crate::client::grpc::method::UnaryRpc;
use crate::client::grpc::stub::Stub;
use crate::client::state::login::Token;
use crate::pb::etcdserverpb::{AuthenticateRequest, MemberListRequest};

/// A connection that calls may use. Only [`check`] constructs it.
#[derive(Debug)]
pub(super) struct Checked(Arc<Conn>);

impl Deref for Checked {
    type Target = Arc<Conn>;

    fn deref(&self) -> &Arc<Conn> {
        &self.0
    }
}

/// Fails if the connection leads to another etcd. Without a guess, it is ready at once.
pub(super) async fn check(
    channel: &Arc<Channel>,
    conn: Arc<Conn>,
    guess: Option<Guess>,
    dialing: &Dialing,
) -> Result<Checked, Cause> {
    let Some(guess) = guess else { return Ok(Checked(conn)) };
    let stub = Stub::anonymous(channel.clone(), conn.clone());
    let is_unconfirmed = async {
        if let Some(found) = ask_entry(&stub).await? {
            return Ok(!confirms(found, &guess).await?);
        }
        // A learner, or a member that requires a login, tells at most its IDs.
        let view = ask_view(stub.clone()).await.map_err(|status| stub.error(&status).cause())?;
        let member_id = Some(view.member_id).filter(|id| *id != 0);
        let ids = WorkloadIdentity {
            member_id,
            cluster_id: view.cluster_id,
            ..WorkloadIdentity::default()
        };
        if confirms(ids, &guess).await? {
            return Ok(false);
        }
        // Nothing contradicts the guess, so the first call would send these credentials anyway.
        // Without a login, a member that requires one rejects every call.
        let Some(token) = log_in(&stub, &dialing.credentials).await else {
            return Ok(view.cluster_id.is_some() && !view.requires_login);
        };
        match ask_entry(&Stub { token, ..stub.clone() }).await? {
            Some(found) => Ok(!confirms(found, &guess).await?),
            None => Ok::<_, Cause>(true),
        }
    };
    let limit = dialing.times.connect;
    if timeout(limit, is_unconfirmed).await.map_err(|_| Cause::Silent(limit))?? {
        guess.accept_unconfirmed().map_err(Cause::OtherMember)?;
    }
    Ok(Checked(conn))
}

/// Returns whether `found` proves the guess. Fails if it contradicts the guess.
async fn confirms(found: WorkloadIdentity, guess: &Guess) -> Result<bool, Cause> {
    let guess = guess.clone();
    let verdict = run_on_thread(move || guess.check(&found)).await;
    let verdict = verdict.map_err(|error| Cause::Socket(error.to_string()))?;
    verdict.map_err(|error| Cause::OtherMember(error.to_string()))
}

/// Returns the entry that the member has for itself, or `None` if it does not tell.
async fn ask_entry(stub: &Stub) -> Result<Option<WorkloadIdentity>, Cause> {
    let request = MemberListRequest { linearizable: false };
    let list = match MemberListRequest::invoke(stub, request).await {
        Ok(list) => list.into_inner(),
        Err(status) if is_final(&stub.error(&status)) => return Ok(None),
        Err(status) => return Err(stub.error(&status).cause()),
    };
    let header = list.header.unwrap_or_default();
    let own = list.members.iter().find(|it| it.id == header.member_id && it.id != 0);
    Ok(own.map(|own| WorkloadIdentity {
        cluster_id: Some(header.cluster_id),
        ..WorkloadIdentity::of(own)
    }))
}

async fn log_in(stub: &Stub, credentials: &Credentials) -> Option<Token> {
    let token = match credentials {
        Credentials::None => return None,
        Credentials::Token(token) => token.clone(),
        Credentials::Password { user, password } => {
            let request = AuthenticateRequest { name: user.clone(), password: password.clone() };
            AuthenticateRequest::invoke(stub, request).await.ok()?.into_inner().token
        }
    };
    Some(Token { value: Some(token.parse().ok()?), ..Token::default() })
}
