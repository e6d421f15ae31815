//! Finds out which keys a user may read.

use crate::client::{Client, Pipeline, prefix_end};
use crate::keys::analysis::KeySelector;
use crate::pb::authpb::permission::Type;
use crate::pb::etcdserverpb::{AuthRoleGetRequest, AuthUserGetRequest};

/// Fails unless the cluster responds and the user may read all selected keys.
///
/// A selector can include prefixes that only OpenShift uses, in case the cluster runs OpenShift. If
/// the user may not read such a prefix, the check still passes, and the returned selector omits it.
#[cfg(feature = "browse")]
pub(crate) async fn check_access(
    client: &Client,
    selector: &KeySelector,
) -> Result<KeySelector, crate::client::Error> {
    use super::scan::{check_permission, readable_scopes};

    let scopes = readable_scopes(client, selector).await?;
    for scope in &scopes {
        check_permission(client, scope).await?;
    }
    Ok(selector.restricted_to(scopes))
}

/// Returns a selector for the prefixes and single keys that the user's roles can read. Also returns
/// the number of other readable ranges, which a selector cannot express.
///
/// Returns `None` if the selector would be empty, or if the roles cannot be fetched.
pub(crate) async fn readable_keys(client: &Client) -> Option<(KeySelector, u64)> {
    let name = client.user_name()?;
    let mut prefixes = Vec::new();
    let mut keys = Vec::new();
    let mut others = 0;
    let roles = client.user_get(AuthUserGetRequest { name }).await.ok()?.roles;
    for role in Pipeline::default()
        .call_each(roles, |role| client.role_get(AuthRoleGetRequest { role }))
        .await
        .ok()?
    {
        for grant in role.perm.iter().filter(|grant| grant.perm_type() != Type::Write) {
            if grant.range_end.is_empty() {
                keys.push(grant.key.to_vec());
            } else if grant.range_end == prefix_end(&grant.key) {
                prefixes.push(grant.key.to_vec());
            } else {
                others += 1;
            }
        }
    }
    if prefixes.is_empty() && keys.is_empty() {
        return None;
    }
    Some((KeySelector::new(prefixes, keys, Default::default()), others))
}
