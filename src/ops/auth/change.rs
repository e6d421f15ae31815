//! One call that changes users or roles.

use super::UserPasswords;
use crate::client::{Client, Error};
use crate::pb::authpb::{Permission, UserAddOptions};
use crate::pb::etcdserverpb as pb;

/// A step of a plan. It holds no password, so it is safe to print.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum AuthStep<'a> {
    AddRole {
        role: &'a str,
    },
    DeleteRole {
        role: &'a str,
    },
    /// A later step of the same plan revokes a `temporary` permission.
    GrantPermission {
        role: &'a str,
        permission: Permission,
        temporary: bool,
    },
    /// Sets the access to a range that the role already has.
    UpdatePermission {
        role: &'a str,
        permission: Permission,
    },
    RevokePermission {
        role: &'a str,
        permission: Permission,
        temporary: bool,
    },
    AddUser {
        user: &'a str,
    },
    DeleteUser {
        user: &'a str,
    },
    SetPassword {
        user: &'a str,
    },
    GrantRole {
        user: &'a str,
        role: &'a str,
    },
    RevokeRole {
        user: &'a str,
        role: &'a str,
    },
    EnableAuth,
}

impl AuthStep<'_> {
    /// Returns the name of the RPC.
    pub(crate) fn method(&self) -> &'static str {
        match self {
            Self::AddRole { .. } => "RoleAdd",
            Self::DeleteRole { .. } => "RoleDelete",
            Self::GrantPermission { .. } | Self::UpdatePermission { .. } => "RoleGrantPermission",
            Self::RevokePermission { .. } => "RoleRevokePermission",
            Self::AddUser { .. } => "UserAdd",
            Self::DeleteUser { .. } => "UserDelete",
            Self::SetPassword { .. } => "UserChangePassword",
            Self::GrantRole { .. } => "UserGrantRole",
            Self::RevokeRole { .. } => "UserRevokeRole",
            Self::EnableAuth => "AuthEnable",
        }
    }

    /// Makes the call. A new user who is not in `passwords` is created without a password.
    pub(crate) async fn send(
        &self,
        client: &Client,
        passwords: &UserPasswords<'_>,
    ) -> Result<(), Error> {
        match self.clone() {
            Self::AddRole { role } => {
                client.role_add(pb::AuthRoleAddRequest { name: role.into() }).await?;
            }
            Self::DeleteRole { role } => {
                client.role_delete(pb::AuthRoleDeleteRequest { role: role.into() }).await?;
            }
            Self::GrantPermission { role, permission, .. }
            | Self::UpdatePermission { role, permission } => {
                let request = pb::AuthRoleGrantPermissionRequest {
                    name: role.into(),
                    perm: Some(permission),
                };
                client.role_grant_permission(request).await?;
            }
            Self::RevokePermission { role, permission, .. } => {
                let Permission { key, range_end, .. } = permission;
                let request =
                    pb::AuthRoleRevokePermissionRequest { role: role.into(), key, range_end };
                client.role_revoke_permission(request).await?;
            }
            Self::AddUser { user } => {
                let password = passwords.get(user);
                let request = pb::AuthUserAddRequest {
                    name: user.into(),
                    password: password.unwrap_or_default().into(),
                    options: Some(UserAddOptions { no_password: password.is_none() }),
                    ..Default::default()
                };
                client.user_add(request).await?;
            }
            Self::DeleteUser { user } => {
                client.user_delete(pb::AuthUserDeleteRequest { name: user.into() }).await?;
            }
            Self::SetPassword { user } => {
                let password =
                    passwords.get(user).expect("a plan sets only passwords that were read");
                let request = pb::AuthUserChangePasswordRequest {
                    name: user.into(),
                    password: password.into(),
                    ..Default::default()
                };
                client.user_change_password(request).await?;
            }
            Self::GrantRole { user, role } => {
                let request = pb::AuthUserGrantRoleRequest { user: user.into(), role: role.into() };
                client.user_grant_role(request).await?;
            }
            Self::RevokeRole { user, role } => {
                let request =
                    pb::AuthUserRevokeRoleRequest { name: user.into(), role: role.into() };
                client.user_revoke_role(request).await?;
            }
            Self::EnableAuth => {
                client.auth_enable().await?;
            }
        }
        Ok(())
    }
}
