//! Applies the WAL entries that change users, roles or whether auth is enabled.
//!
//! A change is validated in full before its first write. Its rows commit in the same database
//! transaction as the consistent index.

use std::fmt;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use prost::Message;

use super::error::AuthError;
use super::password::{DEFAULT_BCRYPT_COST, hash_password};
use super::permission_check::UserIdentity;
use super::state::{Account, AuthState, ROOT};
use crate::format::schema::{Bucket, keys};
use crate::pb::authpb::{Permission, Role, User};
use crate::pb::etcdserverpb::{self as pb, InternalRaftRequest};
use crate::store::{KeyRange, StoreWriter};

/// User and role names are database keys, so bbolt's maximum key size applies.
pub(crate) const MAX_NAME_BYTES: usize = 32_768;

/// Declares [`AuthChange`] and the field of [`InternalRaftRequest`] that carries each variant.
macro_rules! auth_changes {
    ($($variant:ident($message:ident) = $field:ident,)*) => {
        /// A request that changes the auth state.
        #[derive(Clone)]
        pub(crate) enum AuthChange {
            $($variant(pb::$message),)*
        }

        impl AuthChange {
            /// Removes and returns the auth change in a WAL request, if there is one.
            pub(crate) fn take_from(request: &mut InternalRaftRequest) -> Option<Self> {
                None$(.or_else(|| request.$field.take().map(Self::$variant)))*
            }

            /// Returns whether a WAL request holds an auth change.
            pub(crate) fn is_in(request: &InternalRaftRequest) -> bool {
                $(request.$field.is_some())||*
            }

            /// Builds the request for the WAL, without a header.
            pub(crate) fn to_request(&self) -> InternalRaftRequest {
                let mut request = InternalRaftRequest::default();
                match self.clone() {
                    $(Self::$variant(message) => request.$field = Some(message),)*
                }
                request
            }

            /// Returns the name of the operation in etcd's metrics.
            pub(crate) fn name(&self) -> &'static str {
                match self {
                    $(Self::$variant(_) => concat!("Auth", stringify!($variant)),)*
                }
            }
        }
    };
}

auth_changes! {
    Enable(AuthEnableRequest) = auth_enable,
    Disable(AuthDisableRequest) = auth_disable,
    UserAdd(AuthUserAddRequest) = auth_user_add,
    UserDelete(AuthUserDeleteRequest) = auth_user_delete,
    UserChangePassword(AuthUserChangePasswordRequest) = auth_user_change_password,
    UserGrantRole(AuthUserGrantRoleRequest) = auth_user_grant_role,
    UserRevokeRole(AuthUserRevokeRoleRequest) = auth_user_revoke_role,
    RoleAdd(AuthRoleAddRequest) = auth_role_add,
    RoleDelete(AuthRoleDeleteRequest) = auth_role_delete,
    RoleGrantPermission(AuthRoleGrantPermissionRequest) = auth_role_grant_permission,
    RoleRevokePermission(AuthRoleRevokePermissionRequest) = auth_role_revoke_permission,
}

impl AuthChange {
    /// Returns the user and the role that the change affects.
    pub(crate) fn subjects(&self) -> (Option<&str>, Option<&str>) {
        match self {
            Self::Enable(_) | Self::Disable(_) => (None, None),
            Self::UserAdd(add) => (Some(&add.name), None),
            Self::UserDelete(delete) => (Some(&delete.name), None),
            Self::UserChangePassword(change) => (Some(&change.name), None),
            Self::UserGrantRole(grant) => (Some(&grant.user), Some(&grant.role)),
            Self::UserRevokeRole(revoke) => (Some(&revoke.name), Some(&revoke.role)),
            Self::RoleAdd(add) => (None, Some(&add.name)),
            Self::RoleDelete(delete) => (None, Some(&delete.role)),
            Self::RoleGrantPermission(grant) => (None, Some(&grant.name)),
            Self::RoleRevokePermission(revoke) => (None, Some(&revoke.role)),
        }
    }

    /// Rejects a name that the database cannot store.
    pub(crate) fn check_names(&self) -> Result<(), AuthError> {
        let (user, role) = self.subjects();
        let too_long = user.into_iter().chain(role).any(|name| name.len() > MAX_NAME_BYTES);
        reject_if(too_long, AuthError::NameTooLong)
    }
}

impl fmt::Debug for AuthChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Omit the request, because it can hold a password.
        f.debug_tuple(self.name()).field(&self.subjects()).finish()
    }
}

impl AuthState {
    /// Applies `change` on behalf of `who` and queues the changed rows in `writer`.
    pub(crate) fn apply(
        &mut self,
        who: Option<&UserIdentity>,
        change: &AuthChange,
        writer: &mut StoreWriter,
    ) -> Result<(), AuthError> {
        self.edit(who, change, Some(writer))
    }

    /// Like [`Self::apply`], for a state that has no database.
    pub(crate) fn apply_in_memory(
        &mut self,
        who: Option<&UserIdentity>,
        change: &AuthChange,
    ) -> Result<(), AuthError> {
        self.edit(who, change, None)
    }

    fn edit(
        &mut self,
        who: Option<&UserIdentity>,
        change: &AuthChange,
        writer: Option<&mut StoreWriter>,
    ) -> Result<(), AuthError> {
        self.check_admin(who)?;
        change.check_names()?;
        let mut edit = Edit { state: self, writer };
        match change {
            AuthChange::Enable(_) => edit.enable(),
            AuthChange::Disable(_) => {
                edit.disable();
                Ok(())
            }
            AuthChange::UserAdd(add) => edit.add_user(add),
            AuthChange::UserDelete(delete) => edit.delete_user(&delete.name),
            AuthChange::UserChangePassword(change) => edit.change_password(change),
            AuthChange::UserGrantRole(grant) => edit.grant_role(&grant.user, &grant.role),
            AuthChange::UserRevokeRole(revoke) => edit.revoke_role(&revoke.name, &revoke.role),
            AuthChange::RoleAdd(add) => edit.add_role(&add.name),
            AuthChange::RoleDelete(delete) => edit.delete_role(&delete.role),
            AuthChange::RoleGrantPermission(grant) => edit.grant_permission(grant),
            AuthChange::RoleRevokePermission(revoke) => edit.revoke_permission(revoke),
        }
    }
}

/// Applies each change to both the in-memory state and the database rows.
struct Edit<'a> {
    state: &'a mut AuthState,
    writer: Option<&'a mut StoreWriter>,
}

impl Edit<'_> {
    /// Enables auth. As in etcd, this does not advance the auth revision.
    fn enable(&mut self) -> Result<(), AuthError> {
        if !self.state.enabled {
            let root = self.state.user(ROOT).map_err(|_| AuthError::RootUserMissing)?;
            reject_if(!root.has_role(ROOT), AuthError::RootRoleMissing)?;
            self.store_enabled(true);
        }
        Ok(())
    }

    fn disable(&mut self) {
        if self.state.enabled {
            self.store_enabled(false);
            self.state.disabled_at = self.advance_revision();
        }
    }

    fn add_user(&mut self, add: &pb::AuthUserAddRequest) -> Result<(), AuthError> {
        reject_if(add.name.is_empty(), AuthError::UserEmpty)?;
        reject_if(self.state.user(&add.name).is_ok(), AuthError::UserExists)?;
        let options = add.options.unwrap_or_default();
        let password = if options.no_password {
            Bytes::new()
        } else {
            logged_hash(&add.password, &add.hashed_password)?
        };
        let name = add.name.clone().into();
        let revision = self.advance_revision();
        self.store_user(User { name, password, roles: vec![], options: Some(options) }, revision);
        Ok(())
    }

    fn delete_user(&mut self, name: &str) -> Result<(), AuthError> {
        reject_if(self.state.enabled && name == ROOT, AuthError::InvalidManagement)?;
        self.state.remove_user(name)?;
        self.set_row(Bucket::AuthUsers, name.as_bytes(), || None);
        self.advance_revision();
        Ok(())
    }

    fn change_password(
        &mut self,
        change: &pb::AuthUserChangePasswordRequest,
    ) -> Result<(), AuthError> {
        let account = self.state.user(&change.name)?;
        // As in etcd, a request with neither a password nor a hash locks the user out.
        let locks_out = change.password.is_empty() && change.hashed_password.is_empty();
        let password = if locks_out || account.password_hash().is_none() {
            Bytes::new()
        } else {
            logged_hash(&change.password, &change.hashed_password)?
        };
        let user = User { password, ..account.record.clone() };
        let revision = self.advance_revision();
        self.store_user(user, revision);
        Ok(())
    }

    fn grant_role(&mut self, name: &str, role: &str) -> Result<(), AuthError> {
        let account = self.state.user(name)?;
        // The root role can be granted even if it was never added.
        if role != ROOT {
            self.state.role(role)?;
        }
        if !account.has_role(role) {
            let mut user = account.record.clone();
            user.roles.push(role.to_owned());
            user.roles.sort();
            self.store_user(user, account.password_set_at);
            self.advance_revision();
        }
        Ok(())
    }

    fn revoke_role(&mut self, name: &str, role: &str) -> Result<(), AuthError> {
        let demotes_root = self.state.enabled && name == ROOT && role == ROOT;
        reject_if(demotes_root, AuthError::InvalidManagement)?;
        let account = self.state.user(name)?;
        reject_if(!account.has_role(role), AuthError::RoleNotGranted)?;
        self.store_user(without_role(account, role), account.password_set_at);
        self.advance_revision();
        Ok(())
    }

    fn add_role(&mut self, name: &str) -> Result<(), AuthError> {
        reject_if(name.is_empty(), AuthError::RoleEmpty)?;
        reject_if(self.state.role(name).is_ok(), AuthError::RoleExists)?;
        let role = Role { name: name.to_owned().into(), key_permission: Vec::new() };
        self.state.roles.insert_mut(role.name.clone(), role);
        self.store_role(name)
    }

    fn delete_role(&mut self, name: &str) -> Result<(), AuthError> {
        reject_if(self.state.enabled && name == ROOT, AuthError::InvalidManagement)?;
        reject_if(!self.state.roles.remove_mut(name.as_bytes()), AuthError::RoleNotFound)?;
        self.set_row(Bucket::AuthRoles, name.as_bytes(), || None);
        for account in self.state.holders(name) {
            self.store_user(without_role(&account, name), account.password_set_at);
        }
        self.advance_revision();
        Ok(())
    }

    fn grant_permission(
        &mut self,
        grant: &pb::AuthRoleGrantPermissionRequest,
    ) -> Result<(), AuthError> {
        let permission = grant.perm.as_ref().ok_or(AuthError::PermissionNotGiven)?;
        reject_if(!is_valid_range(permission), AuthError::InvalidManagement)?;
        let Permission { perm_type, key, range_end } = permission;
        let permissions = self.state.permissions_mut(&grant.name)?;
        // Like etcd, look only at the first permission that has this start key. If its range end
        // differs, add a new permission, even if a later permission has exactly the requested
        // range. Updating that later permission instead could remove access that etcd kept. A
        // replay would then reject writes that etcd accepted. See also the `grant_order` module.
        match permissions.iter_mut().find(|old| old.key == *key) {
            Some(old) if old.range_end == *range_end => old.perm_type = *perm_type,
            _ => {
                // Copy the keys so that the role does not keep a network buffer alive.
                let (key, range_end) = (key.to_vec().into(), range_end.to_vec().into());
                permissions.push(Permission { perm_type: *perm_type, key, range_end });
                permissions.sort_by(|a, b| a.key.cmp(&b.key));
            }
        }
        self.store_role(&grant.name)
    }

    fn revoke_permission(
        &mut self,
        revoke: &pb::AuthRoleRevokePermissionRequest,
    ) -> Result<(), AuthError> {
        let permissions = self.state.permissions_mut(&revoke.role)?;
        let before = permissions.len();
        permissions.retain(|old| old.key != revoke.key || old.range_end != revoke.range_end);
        reject_if(permissions.len() == before, AuthError::PermissionNotGranted)?;
        self.store_role(&revoke.role)
    }

    fn set_row(&mut self, bucket: Bucket, key: &[u8], value: impl FnOnce() -> Option<Vec<u8>>) {
        if let Some(writer) = &mut self.writer {
            writer.set(bucket, key, value());
        }
    }

    fn advance_revision(&mut self) -> u64 {
        let revision = self.state.revision.saturating_add(1);
        self.state.revision = revision;
        self.set_row(Bucket::Auth, keys::AUTH_REVISION, || Some(revision.to_be_bytes().into()));
        revision
    }

    fn store_enabled(&mut self, enabled: bool) {
        self.state.enabled = enabled;
        self.set_row(Bucket::Auth, keys::AUTH_ENABLED, || Some(vec![enabled.into()]));
    }

    fn store_user(&mut self, user: User, password_set_at: u64) {
        self.set_row(Bucket::AuthUsers, &user.name, || Some(user.encode_to_vec()));
        self.state.index_user(user, password_set_at);
    }

    /// Completes the change of a role: writes its row, renews its holders and advances the revision.
    fn store_role(&mut self, name: &str) -> Result<(), AuthError> {
        if let Some(writer) = &mut self.writer {
            writer.set(Bucket::AuthRoles, name, Some(self.state.role(name)?.encode_to_vec()));
        }
        for account in self.state.holders(name) {
            self.state.index_user(account.record.clone(), account.password_set_at);
        }
        self.advance_revision();
        Ok(())
    }
}

/// Returns whether a permission covers at least one key.
pub(super) fn is_valid_range(Permission { key, range_end, .. }: &Permission) -> bool {
    !key.is_empty() && KeyRange::new(key, range_end).holds(key)
}

fn without_role(account: &Account, role: &str) -> User {
    let mut user = account.record.clone();
    user.roles.retain(|granted| granted != role);
    user
}

/// Returns the password hash to store. A WAL entry from etcd 3.4 holds the plaintext password. An
/// entry from 3.5 or later holds the hash in base64.
fn logged_hash(password: &str, encoded_hash: &str) -> Result<Bytes, AuthError> {
    let hash = if encoded_hash.is_empty() {
        hash_password(password.as_bytes(), DEFAULT_BCRYPT_COST).ok().map(String::into_bytes)
    } else {
        // Like etcd, ignore line breaks. The `base64` command inserts them into long output.
        BASE64_STANDARD.decode(encoded_hash.replace(['\r', '\n'], "")).ok()
    };
    hash.map(Bytes::from).ok_or(AuthError::NoPassword)
}

fn reject_if(condition: bool, error: AuthError) -> Result<(), AuthError> {
    if condition { Err(error) } else { Ok(()) }
}
