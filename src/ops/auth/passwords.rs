//! Collects the passwords that a plan needs, before its first change.

use std::collections::BTreeMap;
use std::time::Duration;

use super::admin_login::read_stored_users;
use crate::base::password::PasswordFlaw;
use crate::client::{self, Client};
use crate::keys::key_file::seed::{self, Accounts, Password, PasswordReader, Seed, SeedUser};
use crate::pb::errors;
use crate::store::auth::ROOT;

#[derive(Debug, thiserror::Error)]
pub(crate) enum PasswordError {
    #[error(transparent)]
    File(#[from] seed::Error),
    #[error(transparent)]
    Rpc(#[from] client::Error),
}

/// The passwords to set, by user. The type has no `Debug`, so it cannot be logged.
#[derive(Default)]
pub(crate) struct UserPasswords<'a>(BTreeMap<&'a str, String>);

impl<'a> UserPasswords<'a> {
    pub(super) fn get(&self, user: &str) -> Option<&str> {
        self.0.get(user).map(String::as_str)
    }

    /// Returns a warning for each doubtful password that is inline or about to be set.
    pub(crate) fn warnings(&self, file: &Seed) -> Vec<seed::Error> {
        let check = |user: &SeedUser| {
            user.check_password(self.get(&user.name).or(user.password.text())?).err()
        };
        file.users.iter().filter_map(check).map(|(_, warning)| warning).collect()
    }

    /// Adds the password of each user that the cluster lacks.
    pub(crate) fn add_new(
        &mut self,
        file: &'a Seed,
        cluster: &Accounts,
        reader: &PasswordReader<'_>,
    ) -> Result<(), seed::Error> {
        for user in file.users.iter().filter(|user| !cluster.users.contains_key(&user.name)) {
            if matches!(user.password, Password::Unspecified) {
                return Err(user.error(
                    "is new, and etcd cannot add a password later; give it password-file, \
                     password-env or `no-password: true`",
                ));
            }
            if let Some(password) = read(user, reader)? {
                self.0.insert(&user.name, password);
            }
        }
        Ok(())
    }

    /// Adds the password of each existing user, unless a login shows that it is already set.
    ///
    /// etcd rejects every login while auth is disabled, so all passwords then count as changed.
    pub(crate) async fn add_changed(
        &mut self,
        file: &'a Seed,
        cluster: &Accounts,
        reader: &PasswordReader<'_>,
        client: &Client,
    ) -> Result<(), PasswordError> {
        for user in file.users.iter().filter(|user| cluster.users.contains_key(&user.name)) {
            let Some(password) = read(user, reader)? else { continue };
            if !cluster.auth_enabled || !is_current(user, &password, client).await? {
                self.0.insert(&user.name, password);
            }
        }
        Ok(())
    }
}

fn read(user: &SeedUser, reader: &PasswordReader<'_>) -> Result<Option<String>, seed::Error> {
    let password = reader.read(user)?;
    match password.as_ref().map(|text| user.check_password(text)) {
        Some(Err((
            PasswordFlaw::Empty | PasswordFlaw::TooLong | PasswordFlaw::Variable,
            error,
        ))) => Err(error),
        _ => Ok(password),
    }
}

/// Describes each user that has `no-password: true` in the file, but a password in the cluster.
///
/// While authentication is off, this takes a snapshot, which may last for `snapshot_timeout`.
pub(crate) async fn find_unwanted_passwords(
    file: &Seed,
    cluster: &Accounts,
    client: &Client,
    snapshot_timeout: Duration,
) -> Result<Vec<seed::Error>, Box<dyn std::error::Error>> {
    let is_candidate = |user: &&SeedUser| {
        matches!(user.password, Password::Disabled) && cluster.users.contains_key(&user.name)
    };
    let users: Vec<_> = file.users.iter().filter(is_candidate).collect();
    let stored = if cluster.auth_enabled || users.is_empty() {
        None
    } else {
        Some(read_stored_users(&client.within(snapshot_timeout)).await?)
    };
    let mut found = Vec::new();
    for user in users {
        let has_password = match &stored {
            Some(stored) => stored.user(&user.name).is_ok_and(|it| it.password_hash().is_some()),
            None => match client.is_password_valid(&user.name, "any").await {
                Err(error) if error.is(errors::NO_PASSWORD_USER) => false,
                result => result.map(|_| true)?,
            },
        };
        if has_password {
            let advice = if user.name == ROOT && cluster.auth_enabled {
                "disable authentication and delete the user first"
            } else {
                "delete the user first"
            };
            found.push(
                user.error(format_args!("has a password, and etcd cannot remove it; {advice}")),
            );
        }
    }
    Ok(found)
}

/// Describes each existing user whose password in the file is rejected. Authentication must be on.
///
/// It skips a password that cannot be read, because a job that looks for drift may lack the secrets.
pub(crate) async fn find_rejected_passwords(
    file: &Seed,
    cluster: &Accounts,
    reader: &PasswordReader<'_>,
    client: &Client,
) -> Result<Vec<seed::Error>, client::Error> {
    let mut found = Vec::new();
    for user in file.users.iter().filter(|user| cluster.users.contains_key(&user.name)) {
        let Ok(Some(password)) = read(user, reader) else { continue };
        match is_current(user, &password, client).await {
            Ok(true) => {}
            Ok(false) => found.push(user.error(
                "has another password in the cluster; to replace it, pass --update-passwords",
            )),
            Err(PasswordError::File(error)) => found.push(error),
            Err(PasswordError::Rpc(error)) => return Err(error),
        }
    }
    Ok(found)
}

async fn is_current(
    user: &SeedUser,
    password: &str,
    client: &Client,
) -> Result<bool, PasswordError> {
    match client.is_password_valid(&user.name, password).await {
        // Refuse, because etcd would report success for a new password, and still reject every
        // login.
        Err(error) if error.is(errors::NO_PASSWORD_USER) => {
            let reason = "was created without a password, and etcd cannot add one; delete the \
                          user first, or give it `no-password: true`";
            Err(user.error(reason).into())
        }
        result => Ok(result?),
    }
}
