//! Reads the users and roles of a live cluster.

use std::collections::BTreeMap;

use crate::client::{Client, Code, Error, LoggedIn, Pipeline};
use crate::keys::key_file::seed::Accounts;
use crate::pb::errors;
use crate::pb::etcdserverpb::{AuthRoleGetRequest, AuthUserGetRequest};

/// Reads every user and role. If auth is enabled, the caller needs the root role.
pub(crate) async fn read_accounts(client: &Client) -> Result<Accounts, Error> {
    // Read the users first, so that a role which is created and granted meanwhile is defined.
    let users = read_each(client.user_list().await?.users, async |name| {
        Ok(client.user_get(AuthUserGetRequest { name }).await?.roles.into_iter().collect())
    })
    .await?;
    let roles = read_each(client.role_list().await?.roles, async |role| {
        Ok(client.role_get(AuthRoleGetRequest { role }).await?.perm)
    })
    .await?;
    Ok(Accounts { auth_enabled: is_auth_enabled(client).await?, roles, users })
}

async fn read_each<T>(
    names: Vec<String>,
    read: impl AsyncFn(String) -> Result<T, Error>,
) -> Result<BTreeMap<String, T>, Error> {
    let found = Pipeline::eager().call_each(&names, |name| read(name.clone())).await?;
    Ok(names.into_iter().zip(found).collect())
}

pub(crate) async fn is_auth_enabled(client: &Client) -> Result<bool, Error> {
    match client.auth_status().await {
        Err(Error::ClusterTooOld { .. }) => {}
        Err(error) if error.code() == Code::Unimplemented => {}
        result => return Ok(result?.enabled),
    }
    // etcd 3.4 has no AuthStatus, so only a login shows the state.
    match client.log_in().await? {
        LoggedIn::Yes => Ok(true),
        LoggedIn::NotEnabled => Ok(false),
        LoggedIn::NoCredentials => match client.is_password_valid("", "").await {
            Err(error) if error.is(errors::AUTH_NOT_ENABLED) => Ok(false),
            result => result.map(|_| true),
        },
    }
}
