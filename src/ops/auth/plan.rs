//! Compares a file with a cluster's users and roles. Nothing here does I/O.

use std::collections::{BTreeMap, BTreeSet};

use super::{AuthStep, UserPasswords, permissions};
use crate::keys::key_file::seed::{Accounts, Error, Password, Seed, SeedUser};
use crate::store::auth::{MAX_NAME_BYTES, ROOT};

pub(crate) struct AuthPlanOptions<'a> {
    /// Delete the users and roles that the file omits.
    pub(crate) prune: bool,
    /// The user that the client's credentials name.
    pub(crate) caller: Option<&'a str>,
    /// An existing user gets a new password if it is in here.
    pub(crate) passwords: &'a UserPasswords<'a>,
}

/// Returns the calls that make `cluster` match `file`, in the order in which they must be made.
///
/// # Errors
/// Fails if etcd would reject a call, or if the result would take the root role from the caller.
pub(crate) fn plan<'a>(
    file: &'a Seed,
    cluster: &'a Accounts,
    options: &AuthPlanOptions<'_>,
) -> Result<Vec<AuthStep<'a>>, Error> {
    let users = file.users.iter().map(|user| (user.name.as_str(), user)).collect();
    let mut planner =
        Planner { file, users, cluster, options, grants: Vec::new(), revokes: Vec::new() };
    planner.compare_roles()?;
    planner.compare_users()?;
    planner.define_root_role();
    if options.prune {
        planner.prune()?;
    }
    let passwords = planner.set_passwords();
    let enable = planner.enable_auth()?;
    Ok(planner.grants.into_iter().chain(planner.revokes).chain(passwords).chain(enable).collect())
}

struct Planner<'a, 'o> {
    file: &'a Seed,
    /// The users of the file, by name.
    users: BTreeMap<&'a str, &'a SeedUser>,
    cluster: &'a Accounts,
    options: &'o AuthPlanOptions<'o>,
    grants: Vec<AuthStep<'a>>,
    revokes: Vec<AuthStep<'a>>,
}

impl<'a> Planner<'a, '_> {
    fn compare_roles(&mut self) -> Result<(), Error> {
        for role in &self.file.roles {
            check_name(&role.name, role.line)?;
            let stored = self.cluster.roles.get(&role.name);
            if stored.is_none() {
                self.grants.push(AuthStep::AddRole { role: &role.name });
            }
            // Skip the role root. It permits everything, and newer releases hide what is stored for
            // it.
            if role.name != ROOT {
                let changes = permissions::compare(role, stored.map_or(&[], Vec::as_slice))?;
                self.grants.extend(changes.grants);
                self.revokes.extend(changes.revokes);
            }
        }
        Ok(())
    }

    fn compare_users(&mut self) -> Result<(), Error> {
        for declared in &self.file.users {
            let user = declared.name.as_str();
            check_name(user, declared.line)?;
            let stored = self.cluster.users.get(user);
            if stored.is_none() {
                self.grants.push(AuthStep::AddUser { user });
            }
            let current: BTreeSet<_> = stored.into_iter().flatten().map(String::as_str).collect();
            let wanted = self.wanted_roles(declared);
            if !wanted.contains(ROOT) {
                self.check_demotion(user, declared.line)?;
            }
            self.grants.extend(
                wanted.difference(&current).map(|&role| AuthStep::GrantRole { user, role }),
            );
            self.revokes.extend(
                current.difference(&wanted).map(|&role| AuthStep::RevokeRole { user, role }),
            );
        }
        // etcd enables auth only if root has the root role, even if the file omits that user.
        if self.wants_auth() && !self.users.contains_key(ROOT) && !self.is_admin(ROOT) {
            self.grants.push(AuthStep::GrantRole { user: ROOT, role: ROOT });
        }
        Ok(())
    }

    fn wanted_roles(&self, user: &'a SeedUser) -> BTreeSet<&'a str> {
        let mut roles: BTreeSet<_> = user.roles.iter().map(String::as_str).collect();
        // As in a seed, root gets the root role. The exception lets an export apply unchanged to a
        // cluster whose root does not have that role yet.
        let is_as_exported = matches!(user.password, Password::Unspecified) && !self.wants_auth();
        if user.name == ROOT && (self.is_admin(ROOT) || !is_as_exported) {
            roles.insert(ROOT);
        }
        roles
    }

    /// Creates the root role if the plan grants it and nothing defines it, as a seed does.
    fn define_root_role(&mut self) {
        let add = AuthStep::AddRole { role: ROOT };
        let is_granted =
            self.grants.iter().any(|it| matches!(it, AuthStep::GrantRole { role: ROOT, .. }));
        if is_granted && !self.cluster.roles.contains_key(ROOT) && !self.grants.contains(&add) {
            self.grants.insert(0, add);
        }
    }

    fn prune(&mut self) -> Result<(), Error> {
        if self.file.users.is_empty() && self.file.roles.is_empty() {
            let reason = "the file has no users or roles, so --prune would only delete";
            return Err(Error::new(None, reason));
        }
        for user in self.cluster.users.keys().map(String::as_str) {
            if user != ROOT && !self.users.contains_key(user) {
                self.check_demotion(user, None)?;
                self.revokes.push(AuthStep::DeleteUser { user });
            }
        }
        let declared: BTreeSet<_> = self.file.roles.iter().map(|role| &role.name).collect();
        for role in self.cluster.roles.keys() {
            if role != ROOT && !declared.contains(role) {
                self.revokes.push(AuthStep::DeleteRole { role });
            }
        }
        Ok(())
    }

    fn set_passwords(&self) -> Vec<AuthStep<'a>> {
        let existing = self.cluster.users.keys().map(String::as_str);
        let mut users: Vec<_> =
            existing.filter(|user| self.options.passwords.get(user).is_some()).collect();
        // The caller comes last, because its new password invalidates the client's credentials.
        users.sort_by_key(|user| self.may_be_caller(user));
        users.into_iter().map(|user| AuthStep::SetPassword { user }).collect()
    }

    fn enable_auth(&self) -> Result<Option<AuthStep<'a>>, Error> {
        if !self.wants_auth() || self.cluster.auth_enabled {
            return Ok(None);
        }
        if !self.users.contains_key(ROOT) && !self.cluster.users.contains_key(ROOT) {
            let reason = "`auth: true` needs the user root; add it to users";
            return Err(Error::new(self.file.auth_line, reason));
        }
        Ok(Some(AuthStep::EnableAuth))
    }

    /// Fails if `user`, who will not have the root role, may be the caller.
    fn check_demotion(&self, user: &str, line: Option<usize>) -> Result<(), Error> {
        if !self.may_be_caller(user) {
            return Ok(());
        }
        let verb = if self.options.caller == Some(user) { "are" } else { "may be" };
        let reason = format!(
            "you {verb} logged in as {user:?}, who would lose the root role; list the user with \
             that role, or pass --user root"
        );
        Err(Error::new(line, reason))
    }

    /// Returns whether `user` is an administrator as whom this client may be logged in.
    fn may_be_caller(&self, user: &str) -> bool {
        match self.options.caller.filter(|caller| self.is_admin(caller)) {
            Some(caller) => caller == user,
            // If the caller's name is unknown, it can be any administrator. An opaque token or a
            // proxy hides the name, but only an administrator can list users.
            None => self.cluster.auth_enabled && self.is_admin(user),
        }
    }

    fn is_admin(&self, user: &str) -> bool {
        self.cluster.users.get(user).is_some_and(|roles| roles.contains(ROOT))
    }

    fn wants_auth(&self) -> bool {
        self.file.explicit_auth() == Some(true)
    }
}

fn check_name(name: &str, line: Option<usize>) -> Result<(), Error> {
    if name.len() > MAX_NAME_BYTES {
        return Err(Error::new(line, format!("the name exceeds {MAX_NAME_BYTES} bytes")));
    }
    Ok(())
}
