//! Users and roles in memory, loaded from the `auth`, `authUsers` and `authRoles` buckets.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use rpds::{RedBlackTreeMapSync, RedBlackTreeSetSync};

use super::error::AuthError;
use super::key_set::KeyIntervals;
use super::permission_check::KeyAccess;
use crate::format::bolt::Tx;
use crate::format::schema::{Bucket, Row, keys};
use crate::pb::authpb::{Permission, Role, User, permission};
use crate::store::{Error, KeyRange, load};

/// The name of both the administrator and the role that permits everything.
pub(crate) const ROOT: &str = "root";

/// The auth state as of one WAL entry.
///
/// The server publishes a clone after each change. Clones share their trees, so a change copies
/// only the paths to its records.
#[derive(Clone)]
pub(crate) struct AuthState {
    pub(super) enabled: bool,
    pub(super) revision: u64,
    /// The auth revision at which auth was last disabled. Not persisted, so it is 0 after a load.
    pub(super) disabled_at: u64,
    pub(super) users: RedBlackTreeMapSync<Bytes, Arc<Account>>,
    pub(super) roles: RedBlackTreeMapSync<Bytes, Role>,
    /// The name of each granted role, paired with the name of each user that has it.
    grants: RedBlackTreeSetSync<(String, Bytes)>,
}

/// A user, with the permissions of all its roles merged.
pub(crate) struct Account {
    pub(super) record: User,
    /// The auth revision at which the password was set, or 0 if it was loaded from the database.
    pub(super) password_set_at: u64,
    /// The first permission check fills these. A change of a role replaces the accounts that have
    /// it, so all states that share an account agree on its keys.
    readable: OnceLock<KeyIntervals>,
    writable: OnceLock<KeyIntervals>,
}

impl Account {
    pub(crate) fn roles(&self) -> &[String] {
        &self.record.roles
    }

    pub(crate) fn has_role(&self, role: &str) -> bool {
        self.roles().iter().any(|granted| granted == role)
    }

    /// Returns `None` for a user that was added without a password.
    pub(crate) fn password_hash(&self) -> Option<&Bytes> {
        let no_password = self.record.options.is_some_and(|options| options.no_password);
        (!no_password).then_some(&self.record.password)
    }
}

impl Default for AuthState {
    /// The state of a new cluster.
    fn default() -> Self {
        let (users, roles, grants) = Default::default();
        Self { enabled: false, revision: 1, disabled_at: 0, users, roles, grants }
    }
}

impl fmt::Debug for AuthState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Omit the users and roles, because user records hold password hashes.
        f.debug_struct("AuthState")
            .field("enabled", &self.enabled)
            .field("revision", &self.revision)
            .finish_non_exhaustive()
    }
}

impl AuthState {
    /// Reads the auth buckets, skipping damaged records. Also returns the buckets with damage.
    ///
    /// # Errors
    /// Fails if it cannot read whether auth is enabled.
    pub(crate) fn load(tx: Tx<'_>) -> Result<(Self, Vec<Bucket>), Error> {
        let mut state = Self::default();
        load::each(tx, Bucket::Auth, |key, value| {
            // etcd treats every other value as disabled.
            state.enabled |= key == keys::AUTH_ENABLED && value == [1];
            Ok(())
        })?;
        let mut damaged = Vec::new();
        for bucket in [Bucket::Auth, Bucket::AuthRoles, Bucket::AuthUsers] {
            let mut intact = true;
            let read = load::each(tx, bucket, |key, value| {
                let name = Bytes::copy_from_slice(key);
                match load::decode(tx, bucket, key, value) {
                    Ok(Row::AuthRevision(revision)) => state.revision = revision.max(1),
                    Ok(Row::Role(role)) => {
                        state.roles.insert_mut(name.clone(), Role { name, ..role });
                    }
                    Ok(Row::User(user)) => state.index_user(User { name, ..user }, 0),
                    Ok(_) => {}
                    Err(_) => intact = false,
                }
                Ok(())
            });
            if read.is_err() || !intact {
                damaged.push(bucket);
            }
        }
        Ok((state, damaged))
    }

    /// Returns the keys that the roles of one of this state's accounts permit.
    pub(super) fn permitted<'a>(
        &self,
        account: &'a Account,
        access: KeyAccess,
    ) -> &'a KeyIntervals {
        let (keys, wanted) = match access {
            KeyAccess::Read => (&account.readable, permission::Type::Read),
            KeyAccess::Write => (&account.writable, permission::Type::Write),
        };
        keys.get_or_init(|| {
            let kinds = [wanted as i32, permission::Type::Readwrite as i32];
            (account.roles().iter())
                .filter_map(|role| self.roles.get(role.as_bytes()))
                .flat_map(|role| &role.key_permission)
                .filter(|granted| kinds.contains(&granted.perm_type))
                .map(|granted| KeyRange::new(&granted.key, &granted.range_end))
                .collect()
        })
    }

    /// Inserts or replaces a user, and forgets its merged permissions.
    pub(super) fn index_user(&mut self, record: User, password_set_at: u64) {
        let (readable, writable) = Default::default();
        let name = record.name.clone();
        let previous = self.users.get(&name).cloned();
        self.update_grants(&name, previous.as_ref().map_or(&[], |it| it.roles()), &record.roles);
        let account = Account { record, password_set_at, readable, writable };
        self.users.insert_mut(name, Arc::new(account));
    }

    pub(super) fn remove_user(&mut self, name: &str) -> Result<(), AuthError> {
        let account = self.users.get(name.as_bytes()).cloned().ok_or(AuthError::UserNotFound)?;
        self.update_grants(&account.record.name, account.roles(), &[]);
        self.users.remove_mut(name.as_bytes());
        Ok(())
    }

    fn update_grants(&mut self, user: &Bytes, old: &[String], new: &[String]) {
        if old == new {
            return;
        }
        let [old, new] = [old, new].map(BTreeSet::from_iter);
        for &role in old.difference(&new) {
            self.grants.remove_mut(&(role.clone(), user.clone()));
        }
        for &role in new.difference(&old) {
            self.grants.insert_mut((role.clone(), user.clone()));
        }
    }

    /// Returns the users that have `role`.
    pub(super) fn holders(&self, role: &str) -> Vec<Arc<Account>> {
        let grants = self.grants.range((role.to_owned(), Bytes::new())..);
        let grants = grants.take_while(|(granted, _)| granted == role);
        grants.filter_map(|(_, user)| self.users.get(user).cloned()).collect()
    }

    pub(crate) fn enabled(&self) -> bool {
        self.enabled
    }

    /// Returns the auth revision, a count of auth changes that is unrelated to key revisions.
    pub(crate) fn revision(&self) -> u64 {
        self.revision
    }

    pub(crate) fn user(&self, name: &str) -> Result<&Account, AuthError> {
        self.users.get(name.as_bytes()).map(Arc::as_ref).ok_or(AuthError::UserNotFound)
    }

    pub(crate) fn role(&self, name: &str) -> Result<&Role, AuthError> {
        self.roles.get(name.as_bytes()).ok_or(AuthError::RoleNotFound)
    }

    /// Returns a role's permissions for editing. They are copied only if a clone shares them.
    pub(super) fn permissions_mut(
        &mut self,
        role: &str,
    ) -> Result<&mut Vec<Permission>, AuthError> {
        let role = self.roles.get_mut(role.as_bytes()).ok_or(AuthError::RoleNotFound)?;
        Ok(&mut role.key_permission)
    }

    /// Returns the users in the order of their names.
    pub(crate) fn users(&self) -> impl Iterator<Item = &User> {
        self.users.values().map(|account| &account.record)
    }

    /// Returns the roles in the order of their names.
    pub(crate) fn roles(&self) -> impl Iterator<Item = &Role> {
        self.roles.values()
    }

    pub(crate) fn user_names(&self) -> Vec<String> {
        self.users.keys().map(|name| String::from_utf8_lossy(name).into_owned()).collect()
    }

    pub(crate) fn role_names(&self) -> Vec<String> {
        self.roles.keys().map(|name| String::from_utf8_lossy(name).into_owned()).collect()
    }

    /// Returns whether a login at auth revision `revision` is still valid.
    ///
    /// Deleting the user, changing its password and disabling auth each invalidate a login.
    pub(crate) fn login_is_valid(&self, user: &str, revision: u64) -> bool {
        self.disabled_at <= revision
            && self.user(user).is_ok_and(|account| account.password_set_at <= revision)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn keys_are_merged_on_demand_and_each_clone_keeps_its_own() {
        let mut state = AuthState::default();
        let published = ["a", "b"].map(|key| {
            let key_permission = vec![Permission { key: key.into(), ..Permission::default() }];
            state.roles.insert_mut("r".into(), Role { name: "r".into(), key_permission });
            state.index_user(
                User { name: "u".into(), roles: vec!["r".into()], ..User::default() },
                0,
            );
            (key, state.clone())
        });
        for (granted, state) in published {
            let account = state.user("u").unwrap();
            assert!(account.readable.get().is_none());
            for key in ["a", "b"] {
                let covers =
                    |access| state.permitted(account, access).covers(KeyRange::one(key.as_bytes()));
                assert_eq!(
                    [covers(KeyAccess::Read), covers(KeyAccess::Write)],
                    [key == granted, false]
                );
            }
        }
    }

    #[test]
    fn holders_agree_with_a_scan_of_all_users_in_every_clone() {
        const ROLES: [&str; 4] = ["a", "a/", "ab", ROOT];
        let mut random = fastrand::Rng::with_seed(1);
        let mut state = AuthState::default();
        let mut model = BTreeMap::new();
        let mut published = Vec::new();
        for _ in 0..500 {
            let name = format!("u{}", random.u8(..12));
            if random.u8(..4) == 0 {
                assert_eq!(state.remove_user(&name).is_ok(), model.remove(&name).is_some());
            } else {
                let role = |_| ROLES[random.usize(..ROLES.len())].to_owned();
                let roles: Vec<_> = (0..published.len() % 4).map(role).collect();
                model.insert(name.clone(), roles.clone());
                state.index_user(User { name: name.into(), roles, ..User::default() }, 0);
            }
            published.push((state.clone(), model.clone()));
        }
        for (state, model) in published {
            for role in ROLES {
                let expected = model.iter().filter(|(_, roles)| roles.iter().any(|it| it == role));
                let found = state.holders(role).into_iter().map(|it| it.record.name.clone());
                assert!(found.eq(expected.map(|(name, _)| name.clone())), "{role} in {model:?}");
            }
        }
    }
}
