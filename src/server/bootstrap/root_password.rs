//! Sets or checks root's password in an open store, before the server accepts clients.

use super::seed::change;
use crate::pb::authpb::UserAddOptions;
use crate::pb::etcdserverpb as pb;
use crate::server::blocking::block_on;
use crate::server::error::Refused;
use crate::server::node::ServerNode;
use crate::store::auth::{AuthChange, ROOT};

/// Enables authentication with this password for root, unless it is enabled already.
///
/// Returns whether `password` is now root's password. After an interruption, the next call
/// completes the work.
pub(crate) fn require_root_password(node: &ServerNode, password: &str) -> Result<bool, Refused> {
    block_on(require(node, password)).map_err(Refused::unknown)?
}

/// Returns whether root can log in with `password`.
pub(crate) fn is_root_password(node: &ServerNode, password: &str) -> bool {
    matches!(block_on(verify(node, password)), Ok(Ok(true)))
}

async fn verify(node: &ServerNode, password: &str) -> Result<bool, Refused> {
    let state = node.auth().state();
    let Some(hash) = state.user(ROOT).ok().and_then(|root| root.password_hash()) else {
        return Ok(false);
    };
    node.auth().passwords.verify(password.to_owned(), hash.clone(), None).await
}

async fn require(node: &ServerNode, password: &str) -> Result<bool, Refused> {
    let auth = node.auth();
    let name = ROOT.to_owned();
    let state = auth.state();
    let root = state.user(ROOT).ok();
    if state.enabled() {
        return verify(node, password).await;
    }
    auth.check_token_keys()?;
    let hashed_password = auth.passwords.hash(password).await?;
    let password = if node.wal_needs_password() { password.to_owned() } else { String::new() };
    // Replace an existing root, because a user without a password cannot be given one.
    if root.is_some() {
        change(node, AuthChange::UserDelete(pb::AuthUserDeleteRequest { name: name.clone() }))
            .await?;
    }
    let options = Some(UserAddOptions::default());
    let add = pb::AuthUserAddRequest { name: name.clone(), password, hashed_password, options };
    change(node, AuthChange::UserAdd(add)).await?;
    let grant = pb::AuthUserGrantRoleRequest { user: name.clone(), role: name };
    change(node, AuthChange::UserGrantRole(grant)).await?;
    change(node, AuthChange::Enable(pb::AuthEnableRequest {})).await?;
    tracing::info!("enabled authentication");
    Ok(true)
}
