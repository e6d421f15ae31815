//! Collects the passwords that a plan needs, before its first change.

use std::collections::BTreeMap;

use crate::client::{self, Client};
use crate::key_file::seed::{self, Accounts, Password, PasswordReader, Seed, User};
use crate::password::Flaw;
use crate::pb::errors;

#[derive(Debug, thiserror::Error)]
pub(crate) enum PasswordError {
    #[error(transparent)]
    File(#[from] seed::Error),
    #[error(transparent)]
    Rpc(#[from] client::Error),
}

/// The passwords to set, by user. The type has no `Debug`, so it cannot be logged.
#[derive(Default)]
pub(crate) struct Passwords<'a>(BTreeMap<&'a str, String>);

impl<'a> Passwords<'a> {
    pub(super) fn get(&self, user: &str) -> Option<&str> {
        self.0.get(user).map(String::as_str)
    }

    /// Returns a warning for each doubtful password that is inline or about to be set.
    pub(crate) fn warnings(&self, file: &Seed) -> Vec<seed::Error> {
        let check =
            |user: &User| user.check_password(self.get(&user.name).or(user.password.text())?).err();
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
            if cluster.auth_enabled && matches!(user.password, Password::Disabled) {
                expect_no_password(user, client).await?;
            }
            let Some(password) = read(user, reader)? else { continue };
            if !cluster.auth_enabled || !is_current(user, &password, client).await? {
                self.0.insert(&user.name, password);
            }
        }
        Ok(())
    }
}

fn read(user: &User, reader: &PasswordReader<'_>) -> Result<Option<String>, seed::Error> {
    let password = reader.read(user)?;
    match password.as_ref().map(|text| user.check_password(text)) {
        Some(Err((Flaw::Empty | Flaw::TooLong, error))) => Err(error),
        _ => Ok(password),
    }
}

async fn expect_no_password(user: &User, client: &Client) -> Result<(), PasswordError> {
    match client.is_password_valid(&user.name, "any").await {
        Err(error) if error.is(errors::NO_PASSWORD_USER) => Ok(()),
        Err(error) => Err(error.into()),
        Ok(_) => Err(user
            .error("has a password, and etcd cannot remove it; delete the user first")
            .into()),
    }
}

async fn is_current(user: &User, password: &str, client: &Client) -> Result<bool, PasswordError> {
    match client.is_password_valid(&user.name, password).await {
        // etcd would report success for a new password, and still reject every login.
        Err(error) if error.is(errors::NO_PASSWORD_USER) => {
            let reason = "was created without a password, and etcd cannot add one; delete the \
                          user first, or give it `no-password: true`";
            Err(user.error(reason).into())
        }
        result => Ok(result?),
    }
}
