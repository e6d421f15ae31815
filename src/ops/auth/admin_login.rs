//! Checks that an administrator can log in, before a plan enables authentication.
//!
//! etcd rejects every login until then, so only a snapshot shows the password of an existing user.

use std::error::Error;
use std::path::Path;

use super::Change;
use super::plan::NO_ADMIN_LOGIN;
use crate::client::Client;
use crate::disk::Positioned;
use crate::inspect::Database;
use crate::key_file::seed::{self, Password, PasswordReader, Seed, User};
use crate::store::auth::{AuthState, ROOT, verify_password};

/// Returns the users that have the root role and a password in the file.
pub(crate) fn admins_with_password(file: &Seed) -> Vec<&User> {
    let is_admin = |user: &&User| user.name == ROOT || user.roles.iter().any(|role| role == ROOT);
    let has_password =
        |user: &&User| !matches!(user.password, Password::Unspecified | Password::Disabled);
    file.users.iter().filter(is_admin).filter(has_password).collect()
}

/// Fails unless one of `admins` has the file's password after `changes`. If the list is empty, any
/// stored password of an administrator counts, and so does the client's certificate.
pub(crate) async fn check_admin_login(
    admins: &[&User],
    changes: &[Change<'_>],
    reader: &PasswordReader<'_>,
    client: &Client,
) -> Result<(), seed::Error> {
    if admins.iter().any(|user| changes.contains(&Change::AddUser { user: &user.name })) {
        return Ok(());
    }
    let stored = read_stored_users(client).await.map_err(|error| {
        let reason = format!("cannot check root's password with a snapshot in TMPDIR: {error}");
        seed::Error::new(None, reason)
    })?;
    let Some((first, others)) = admins.split_first() else {
        return check_stored_admins(&stored, changes, client.certificate_name());
    };
    let check = |user: &User| {
        let Some(hash) = stored.user(&user.name).ok().and_then(|it| it.password_hash()) else {
            return Err(user.error(
                "was created without a password, and etcd cannot add one; delete the user first",
            ));
        };
        let is_set = changes.contains(&Change::SetPassword { user: &user.name });
        if is_set || verify_password(reader.read(user)?.unwrap_or_default().as_bytes(), hash) {
            return Ok(());
        }
        Err(user.error(
            "exists with another password, so `auth: true` could lock you out; pass \
             --update-passwords",
        ))
    };
    if others.iter().any(|user| check(user).is_ok()) { Ok(()) } else { check(first) }
}

fn check_stored_admins(
    stored: &AuthState,
    changes: &[Change<'_>],
    certificate: Option<String>,
) -> Result<(), seed::Error> {
    let will_be_admin = |user: &str| {
        let is_demoted = changes.contains(&Change::RevokeRole { user, role: ROOT })
            || changes.contains(&Change::DeleteUser { user });
        let is_admin = stored.user(user).is_ok_and(|it| it.has_role(ROOT));
        is_admin && !is_demoted || changes.contains(&Change::GrantRole { user, role: ROOT })
    };
    let has_password =
        |user: &String| stored.user(user).is_ok_and(|it| it.password_hash().is_some());
    let mut can_log_in = stored.user_names().into_iter().filter(has_password).chain(certificate);
    if can_log_in.any(|user| will_be_admin(&user)) {
        return Ok(());
    }
    Err(seed::Error::new(None, NO_ADMIN_LOGIN))
}

/// The snapshot has no name on disk, so it cannot outlive the process.
async fn read_stored_users(client: &Client) -> Result<AuthState, Box<dyn Error>> {
    let (name, mut file) = (Path::new("snapshot"), tempfile::tempfile()?);
    client.stream_snapshot(&mut file, name, None, |_| {}).await?;
    let image = Positioned::new(name, file.into())?;
    let (users, _) = AuthState::load(Database::of(&image)?.tx())?;
    Ok(users)
}
