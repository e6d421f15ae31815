//! Decides whether an administrator can log in once authentication is enabled.
//!
//! etcd rejects every login until then, so only a snapshot shows the password of an existing user.

use std::error::Error;
use std::path::Path;

use super::AuthStep;
use crate::base::disk::Positioned;
use crate::client::{Client, Identity};
use crate::inspect::Database;
use crate::keys::key_file::seed::{self, Password, PasswordReader, Seed, SeedUser};
use crate::store::auth::{AuthState, ROOT, verify_password};

/// How an administrator can log in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AdminLogin {
    /// With a password from the file, or with the client's.
    KnownPassword,
    /// With a stored password, if anyone still knows it.
    StoredPassword,
    /// The same, but the client is an administrator and has another password.
    WrongPassword,
    /// With the client's certificate, if etcd accepts it. Only a call afterwards can show that.
    Certificate {
        has_stored_password: bool,
    },
    Impossible,
}

/// Returns the users that have the root role and a password in the file.
fn admins_with_password(file: &Seed) -> Vec<&SeedUser> {
    let is_admin =
        |user: &&SeedUser| user.name == ROOT || user.roles.iter().any(|role| role == ROOT);
    let has_password =
        |user: &&SeedUser| !matches!(user.password, Password::Unspecified | Password::Disabled);
    file.users.iter().filter(is_admin).filter(has_password).collect()
}

/// Finds a login that works after `changes`.
///
/// # Errors
/// Fails if the snapshot cannot be read, or if `file` gives passwords to administrators and none of
/// them would work.
pub(crate) async fn find_admin_login(
    file: &Seed,
    changes: &[AuthStep<'_>],
    reader: &PasswordReader<'_>,
    client: &Client,
) -> Result<AdminLogin, seed::Error> {
    let admins = admins_with_password(file);
    if admins.iter().any(|user| changes.contains(&AuthStep::AddUser { user: &user.name })) {
        return Ok(AdminLogin::KnownPassword);
    }
    let stored = read_stored_users(client).await.map_err(|error| {
        let reason = format!("cannot check root's password with a snapshot in TMPDIR: {error}");
        seed::Error::new(None, reason)
    })?;
    let Some((first, others)) = admins.split_first() else {
        return Ok(find_stored_login(file, &stored, changes, client));
    };
    let check = |user: &SeedUser| check_password(user, &stored, changes, reader);
    if !others.iter().any(|user| check(user).is_ok()) {
        check(first)?;
    }
    Ok(AdminLogin::KnownPassword)
}

/// Fails unless the existing `user` can log in with its password from the file after `changes`.
fn check_password(
    user: &SeedUser,
    stored: &AuthState,
    changes: &[AuthStep<'_>],
    reader: &PasswordReader<'_>,
) -> Result<(), seed::Error> {
    let Some(hash) = stored.user(&user.name).ok().and_then(|it| it.password_hash()) else {
        return Err(user.error(
            "was created without a password, and etcd cannot add one; delete the user first",
        ));
    };
    let is_set = changes.contains(&AuthStep::SetPassword { user: &user.name });
    if is_set || verify_password(reader.read(user)?.unwrap_or_default().as_bytes(), hash) {
        return Ok(());
    }
    Err(user.error(
        "exists with another password, so `auth: true` could lock you out; pass \
         --update-passwords",
    ))
}

fn find_stored_login(
    file: &Seed,
    stored: &AuthState,
    changes: &[AuthStep<'_>],
    client: &Client,
) -> AdminLogin {
    let will_be_admin = |user: &str| {
        let is_demoted = changes.contains(&AuthStep::RevokeRole { user, role: ROOT })
            || changes.contains(&AuthStep::DeleteUser { user });
        let is_admin = stored.user(user).is_ok_and(|it| it.has_role(ROOT));
        (is_admin && !is_demoted) || changes.contains(&AuthStep::GrantRole { user, role: ROOT })
    };
    // An empty password does not count, because clients do not log in with one.
    let has_password = |user: &str| {
        let hash = stored.user(user).ok().and_then(|it| it.password_hash());
        hash.is_some_and(|hash| !hash.is_empty() && !verify_password(b"", hash))
    };
    // Do not count on the old password of a user with `no-password: true`, because the file's
    // author does not expect to need it.
    let is_disabled = |user: &str| {
        file.users.iter().any(|it| it.name == user && matches!(it.password, Password::Disabled))
    };
    let can_log_in =
        |user: &String| will_be_admin(user) && !is_disabled(user) && has_password(user);
    let has_stored_password = stored.user_names().iter().any(can_log_in);
    // Compare the client's password with the stored hash, because etcd ignores it while
    // authentication is off.
    let knows_password = match &client.config().identity {
        Identity::Password { user, password } if !password.is_empty() && can_log_in(user) => {
            let hash = stored.user(user).ok().and_then(|it| it.password_hash());
            hash.map(|hash| verify_password(password.as_bytes(), hash))
        }
        _ => None,
    };
    match (knows_password, client.certificate_name()) {
        (_, Some(user)) if will_be_admin(&user) && knows_password != Some(true) => {
            AdminLogin::Certificate { has_stored_password }
        }
        (Some(true), _) => AdminLogin::KnownPassword,
        (Some(false), _) => AdminLogin::WrongPassword,
        (None, _) if has_stored_password => AdminLogin::StoredPassword,
        (None, _) => AdminLogin::Impossible,
    }
}

/// The snapshot has no name on disk, so it cannot outlive the process.
pub(super) async fn read_stored_users(client: &Client) -> Result<AuthState, Box<dyn Error>> {
    let mut file = tempfile::tempfile()
        .map_err(|error| format!("cannot save a snapshot in TMPDIR: {error}"))?;
    let name = Path::new("snapshot");
    client.stream_snapshot(&mut file, name, None, |_| {}).await?;
    let image = Positioned::new(name, file.into())?;
    let (users, _) = AuthState::load(Database::of(&image)?.tx())?;
    Ok(users)
}
