//! The `etcdserverpb.Auth` service.
//!
//! Changes go through the WAL. Queries read the published auth state. `server::auth::rules` has
//! already required root for the RPCs that need it.

use std::rc::Rc;

use bytes::Bytes;

use crate::pb::authpb::{Permission, permission};
use crate::pb::etcdserverpb::{self as pb, ResponseHeader};
use crate::server::auth::random_secret;
use crate::server::error::{Refused, texts};
use crate::server::grpc::{MethodTable, ServerCall};
use crate::server::net::context::Local;
use crate::server::write::validate;
use crate::store::auth::{AuthChange, ROOT};

/// Builds a handler that writes its request to the WAL unchanged.
macro_rules! logged {
    ($change:ident, $response:ident) => {
        |local: Rc<Local>, call: ServerCall, request| async move {
            let header = change(&local, &call, AuthChange::$change(request)).await?;
            Ok(pb::$response { header })
        }
    };
}

pub(crate) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    table
        .unary("/etcdserverpb.Auth/AuthEnable", logged!(Enable, AuthEnableResponse))
        .unary("/etcdserverpb.Auth/AuthDisable", logged!(Disable, AuthDisableResponse))
        .unary("/etcdserverpb.Auth/AuthStatus", status)
        .unary("/etcdserverpb.Auth/Authenticate", authenticate)
        .unary("/etcdserverpb.Auth/UserAdd", add_user)
        .unary("/etcdserverpb.Auth/UserGet", get_user)
        .unary("/etcdserverpb.Auth/UserList", list_users)
        .unary("/etcdserverpb.Auth/UserDelete", logged!(UserDelete, AuthUserDeleteResponse))
        .unary("/etcdserverpb.Auth/UserChangePassword", change_password)
        .unary(
            "/etcdserverpb.Auth/UserGrantRole",
            logged!(UserGrantRole, AuthUserGrantRoleResponse),
        )
        .unary(
            "/etcdserverpb.Auth/UserRevokeRole",
            logged!(UserRevokeRole, AuthUserRevokeRoleResponse),
        )
        .unary("/etcdserverpb.Auth/RoleAdd", logged!(RoleAdd, AuthRoleAddResponse))
        .unary("/etcdserverpb.Auth/RoleGet", get_role)
        .unary("/etcdserverpb.Auth/RoleList", list_roles)
        .unary("/etcdserverpb.Auth/RoleDelete", logged!(RoleDelete, AuthRoleDeleteResponse))
        .unary(
            "/etcdserverpb.Auth/RoleGrantPermission",
            logged!(RoleGrantPermission, AuthRoleGrantPermissionResponse),
        )
        .unary(
            "/etcdserverpb.Auth/RoleRevokePermission",
            logged!(RoleRevokePermission, AuthRoleRevokePermissionResponse),
        )
}

/// Applies a change and returns the header of its response.
async fn change(
    local: &Local,
    call: &ServerCall,
    change: AuthChange,
) -> Result<Option<ResponseHeader>, Refused> {
    if matches!(change, AuthChange::Enable(_)) {
        local.node.auth().check_token_keys()?;
    }
    let request = validate::auth_change(change)?;
    let outcome = local.node.write_for(call, request).await?;
    Ok(Some(local.node.header(outcome.revision)))
}

/// Checks that a read would be linearizable, and returns the header for a query's response.
async fn query_header(local: &Local) -> Result<Option<ResponseHeader>, Refused> {
    local.node.linearizable().await?;
    Ok(Some(local.node.header_now()))
}

async fn status(
    local: Rc<Local>,
    _: ServerCall,
    _: pb::AuthStatusRequest,
) -> Result<pb::AuthStatusResponse, Refused> {
    let header = query_header(&local).await?;
    let state = local.node.auth().state();
    Ok(pb::AuthStatusResponse { header, enabled: state.enabled(), auth_revision: state.revision() })
}

async fn authenticate(
    local: Rc<Local>,
    call: ServerCall,
    request: pb::AuthenticateRequest,
) -> Result<pb::AuthenticateResponse, Refused> {
    let node = &local.node;
    let pb::AuthenticateRequest { name, password } = request;
    // Free the request headers now, because a login may wait for minutes.
    let peer = call.peer;
    let deadline = call.deadline;
    drop(call);
    let token = node.auth().log_in(&name, password, node.status().applied_index, deadline).await;
    if token == Err(texts::AUTH_FAILED) {
        // An unknown name may be a password typed into the wrong field, so it is not logged.
        let user = node.auth().state().user(&name).is_ok().then_some(name);
        let remote = peer.map(|peer| peer.to_string());
        tracing::warn!(user, remote, "login failed: unknown user or wrong password");
    }
    Ok(pb::AuthenticateResponse { header: Some(node.header_now()), token: token? })
}

async fn add_user(
    local: Rc<Local>,
    call: ServerCall,
    mut request: pb::AuthUserAddRequest,
) -> Result<pb::AuthUserAddResponse, Refused> {
    let no_password = request.options.is_some_and(|options| options.no_password);
    if !no_password {
        request.hashed_password = local.node.auth().passwords.hash(&request.password).await?;
    }
    if no_password || !local.node.wal_needs_password() {
        request.password.clear();
    }
    let header = change(&local, &call, AuthChange::UserAdd(request)).await?;
    Ok(pb::AuthUserAddResponse { header })
}

async fn change_password(
    local: Rc<Local>,
    call: ServerCall,
    mut request: pb::AuthUserChangePasswordRequest,
) -> Result<pb::AuthUserChangePasswordResponse, Refused> {
    if !request.password.is_empty() {
        request.hashed_password = local.node.auth().passwords.hash(&request.password).await?;
    }
    // If the request has only a hash, add a random password, so that a replay by etcd 3.4 cannot
    // set an empty one. Commit the entry to the database before replying, so that etcd does not
    // replay an acknowledged change.
    let needs_decoy = local.node.wal_needs_password() && request.password.is_empty();
    if needs_decoy {
        request.password = random_secret()?;
    } else if !local.node.wal_needs_password() {
        request.password.clear();
    }
    let header = change(&local, &call, AuthChange::UserChangePassword(request)).await?;
    if needs_decoy {
        local.node.committed().await?;
    }
    Ok(pb::AuthUserChangePasswordResponse { header })
}

async fn get_user(
    local: Rc<Local>,
    call: ServerCall,
    request: pb::AuthUserGetRequest,
) -> Result<pb::AuthUserGetResponse, Refused> {
    let header = query_header(&local).await?;
    let caller = local.node.caller(&call)?;
    if caller.user() != Some(&request.name) {
        caller.check_admin()?;
    }
    let roles = local.node.auth().state().user(&request.name)?.roles().to_vec();
    Ok(pb::AuthUserGetResponse { header, roles })
}

async fn get_role(
    local: Rc<Local>,
    call: ServerCall,
    request: pb::AuthRoleGetRequest,
) -> Result<pb::AuthRoleGetResponse, Refused> {
    let header = query_header(&local).await?;
    let caller = local.node.caller(&call)?;
    let state = local.node.auth().state();
    let account = caller.user().and_then(|user| state.user(user).ok());
    if !account.is_some_and(|account| account.has_role(&request.role)) {
        caller.check_admin()?;
    }
    let role = state.role(&request.role)?;
    let perm = if request.role == ROOT {
        let perm_type = permission::Type::Readwrite.into();
        vec![Permission { perm_type, key: Bytes::new(), range_end: Bytes::from_static(&[0]) }]
    } else {
        role.key_permission.clone()
    };
    Ok(pb::AuthRoleGetResponse { header, perm })
}

async fn list_users(
    local: Rc<Local>,
    _: ServerCall,
    _: pb::AuthUserListRequest,
) -> Result<pb::AuthUserListResponse, Refused> {
    let header = query_header(&local).await?;
    Ok(pb::AuthUserListResponse { header, users: local.node.auth().state().user_names() })
}

async fn list_roles(
    local: Rc<Local>,
    _: ServerCall,
    _: pb::AuthRoleListRequest,
) -> Result<pb::AuthRoleListResponse, Refused> {
    let header = query_header(&local).await?;
    Ok(pb::AuthRoleListResponse { header, roles: local.node.auth().state().role_names() })
}
