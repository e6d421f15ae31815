//! Finds out who the client is to the cluster. etcd lets every user read its own roles.

use std::collections::BTreeMap;

use super::is_auth_enabled;
use crate::client::{Client, Error, Identity, Pipeline};
use crate::pb::authpb::{Permission, permission::Type};
use crate::pb::errors;
use crate::pb::etcdserverpb::{AuthRoleGetRequest, AuthUserGetRequest, RangeRequest};
use crate::store::auth::ROOT;

#[derive(Default)]
pub(crate) struct CallerRights {
    pub(crate) cluster_id: Option<u64>,
    pub(crate) auth_enabled: bool,
    /// `None` if authentication is off, or if a token does not name its user.
    pub(crate) user: Option<String>,
    /// `None` if the user is unknown or does not exist.
    pub(crate) roles: Option<BTreeMap<String, Vec<Permission>>>,
}

impl CallerRights {
    /// Fails if the cluster needs a login, and does not accept the client's.
    pub(crate) async fn read(client: &Client) -> Result<Self, Error> {
        let auth_enabled = match is_auth_enabled(client).await {
            // A denial shows that auth is enabled. Some releases answer only a user with the root
            // role.
            Err(error)
                if error.is(errors::PERMISSION_DENIED) || error.is(errors::USER_NOT_FOUND) =>
            {
                true
            }
            result => result?,
        };
        let user = if auth_enabled { client.user_name() } else { None };
        let mut caller = Self { auth_enabled, user, ..Self::default() };
        let header = match caller.user.clone() {
            Some(name) => match client.user_get(AuthUserGetRequest { name }).await {
                Ok(user) => {
                    caller.roles = Some(read_roles(client, user.roles).await?);
                    user.header
                }
                Err(error) if error.is(errors::USER_NOT_FOUND) => None,
                Err(error) => return Err(error),
            },
            // Any read shows whether the cluster accepts the client.
            None => match client.range(RangeRequest::new(b"\0")).await {
                Err(error)
                    if error.is(errors::PERMISSION_DENIED)
                        && matches!(client.config().identity, Identity::Token(_)) =>
                {
                    None
                }
                reply => reply?.header,
            },
        };
        caller.cluster_id = header.map(|header| header.cluster_id);
        Ok(caller)
    }
}

async fn read_roles(
    client: &Client,
    names: Vec<String>,
) -> Result<BTreeMap<String, Vec<Permission>>, Error> {
    let roles = Pipeline::default().call_each(names, |role| read_role(client, role)).await?;
    Ok(roles.into_iter().collect())
}

async fn read_role(client: &Client, role: String) -> Result<(String, Vec<Permission>), Error> {
    // The root role permits everything, even if it was never created.
    let permissions = if role == ROOT {
        let RangeRequest { key, range_end, .. } = RangeRequest::prefix(b"");
        vec![Permission { perm_type: Type::Readwrite.into(), key, range_end }]
    } else {
        client.role_get(AuthRoleGetRequest { role: role.clone() }).await?.perm
    };
    Ok((role, permissions))
}
