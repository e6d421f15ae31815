//! Reports whether an administrator can log in, for `auth enable` and `auth apply`.

use std::path::Path;

use crate::client::{self, Identity};
use crate::cmd::Error;
use crate::cmd::ctl::session::Session;
use crate::cmd::output::{warn, write_note};
use crate::diagnostic::Diagnostic;
use crate::key_file::seed::{PasswordReader, Seed};
use crate::ops::auth::{AdminLogin, Change, find_admin_login, is_auth_enabled};
use crate::pb::errors;
use crate::pb::etcdserverpb::AuthUserGetRequest;
use crate::store::auth::ROOT;

pub(super) const NO_PASSWORD: &str = "no user with the root role has a password";

/// Returns the login after `auth enable`, or `None` if it is unknown or the command changes nothing.
pub(super) async fn predict(session: &Session) -> Result<Option<AdminLogin>, Error> {
    let client = session.client_with_timeout();
    if !session.behavior.warns || client.check_writable("AuthEnable").is_err() {
        return Ok(None);
    }
    match client.user_get(AuthUserGetRequest { name: ROOT.to_owned() }).await {
        Ok(_) if matches!(is_auth_enabled(&client).await, Ok(false)) => {}
        // The next call would wait just as long, and fail in the same way.
        Err(
            error @ (client::Error::Unreachable(_)
            | client::Error::Deadline { .. }
            | client::Error::Login(_)),
        ) => {
            return Err(session.advise(&session.explained(error).await));
        }
        _ => return Ok(None),
    }
    let (file, reader) = (Seed::default(), PasswordReader::new(Path::new(""), None));
    let changes = [Change::GrantRole { user: ROOT, role: ROOT }];
    let login = find_admin_login(&file, &changes, &reader, &client);
    match tokio::time::timeout(session.timeout(), login).await {
        Ok(Ok(login)) => return Ok(Some(login)),
        Ok(Err(error)) => warn(error),
        Err(_) => warn("cannot check root's password with a snapshot within --command-timeout"),
    }
    Ok(None)
}

/// Tests `login` after authentication was enabled. Fails if nobody is known to have access.
pub(super) fn confirm(login: AdminLogin, session: &Session) -> Result<(), Diagnostic> {
    let has_stored_password = match login {
        AdminLogin::KnownPassword => return Ok(()),
        AdminLogin::StoredPassword => {
            warn_about_wrong_password(session);
            return Ok(());
        }
        AdminLogin::Certificate { has_stored_password } => has_stored_password,
        AdminLogin::Impossible => {
            return Err(Diagnostic::new(NO_PASSWORD)
                .hint("log in with root's certificate, which needs TLS and --client-cert-auth")
                .hint("without one, set a password with `ekutl auth reset-root`"));
        }
    };
    let problem = match session.block_on(session.client_with_timeout().try_admin_certificate()) {
        Ok(()) => return Ok(()),
        Err(error) if error.is(errors::USER_EMPTY) => {
            Diagnostic::new("etcd does not accept your certificate as a login")
                .hint("restart each member with --client-cert-auth")
        }
        Err(error) => Diagnostic::new(format!("the login with your certificate failed: {error}")),
    };
    if !has_stored_password {
        return Err(problem.map_text(|text| format!("authentication is on, but {text}")));
    }
    write_note(format_args!("{}; pass --user", problem.text));
    warn_about_wrong_password(session);
    Ok(())
}

/// Tests the caller's password, which etcd ignored while authentication was off.
fn warn_about_wrong_password(session: &Session) {
    let client = session.client_with_timeout();
    if let Identity::Password { user, password } = &client.config().identity
        && let Ok(false) = session.block_on(client.is_password_valid(user, password))
    {
        warn(
            Diagnostic::new("authentication is on, but etcd rejects your user name or password")
                .hint("if nobody knows root's password, set one with `ekutl auth reset-root`"),
        );
    }
}
