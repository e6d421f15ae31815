//! Checks whether an administrator can log in, for `auth enable` and `auth apply`.

use std::path::Path;

use crate::base::diagnostic::Diagnostic;
use crate::client::{self, Endpoint};
use crate::cmd::ctl::findings::{Consent, Findings};
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::output::{warn, write_note};
use crate::cmd::{Error, Exit};
use crate::keys::key_file::seed::{PasswordReader, Seed};
use crate::ops::auth::{AdminLogin, AuthStep, find_admin_login, is_auth_enabled};
use crate::pb::errors;
use crate::pb::etcdserverpb::{AuthUserGetRequest, MemberListRequest};
use crate::store::auth::ROOT;

pub(super) const NO_PASSWORD: &str = "no user with the root role has a password";
pub(super) const WRONG_PASSWORD: &str = "etcd would reject the password of your login";
pub(super) const WRONG_PASSWORD_HINT: &str =
    "log in with the right password, or set a new one first with `user passwd`";

/// Returns the login after `auth enable`, or `None` if it is unknown or the command changes nothing.
pub(super) async fn predict(session: &CtlSession) -> Result<Option<AdminLogin>, Error> {
    let client = session.client_with_timeout();
    if !session.behavior.warns || client.check_writable("AuthEnable").is_err() {
        return Ok(None);
    }
    match client.user_get(AuthUserGetRequest { name: ROOT.to_owned() }).await {
        Ok(_) if matches!(is_auth_enabled(&client).await, Ok(false)) => {}
        // Fail now, because the next call would wait just as long, and fail in the same way.
        Err(
            error @ (client::Error::Unreachable(_)
            | client::Error::Deadline { .. }
            | client::Error::Login(_)),
        ) => {
            return Err(session.advise(&session.explained(error).await));
        }
        _ => return Ok(None),
    }
    let file = Seed::default();
    let reader = PasswordReader::new(Path::new(""), None);
    let changes = [AuthStep::GrantRole { user: ROOT, role: ROOT }];
    let login = find_admin_login(&file, &changes, &reader, &client);
    match tokio::time::timeout(session.timeout(), login).await {
        Ok(Ok(login)) => return Ok(Some(login)),
        Ok(Err(error)) => warn(error),
        Err(_) => warn("cannot check root's password with a snapshot within --command-timeout"),
    }
    Ok(None)
}

/// Refuses an `auth enable` that would lock the administrators out.
pub(super) fn approve(login: AdminLogin, force: bool, session: &CtlSession) -> Result<(), Error> {
    const FORCE: &str = "to go on anyway, pass --force";
    let mut findings = Findings::default();
    match login {
        AdminLogin::WrongPassword => {
            findings.refuse(Diagnostic::new(WRONG_PASSWORD).hints([WRONG_PASSWORD_HINT, FORCE]));
        }
        AdminLogin::Impossible if session.block_on(may_use_tls(session)) => {
            findings.warn(format!("{NO_PASSWORD}, so only a certificate can log in as one").into());
        }
        AdminLogin::Impossible => {
            let text = format!("nobody could log in: {NO_PASSWORD}, and no member advertises TLS");
            let hint = "delete the user root, and add it again with a password";
            findings.refuse(Diagnostic::new(text).hints([hint, FORCE]));
        }
        _ => {}
    }
    let consent = Consent {
        force,
        yes: true,
        writes: true,
        can_ask: false,
        refusal: Exit::Error,
        declined: "authentication stays off",
    };
    findings.decide(consent, || Ok(String::new())).map(drop)
}

/// Returns `false` only if neither this client nor any member's client URL is known to use TLS.
async fn may_use_tls(session: &CtlSession) -> bool {
    let client = session.client_with_timeout();
    let Ok(list) = client.member_list(MemberListRequest::default()).await else { return true };
    let advertised = list.members.iter().flat_map(|member| &member.client_ur_ls);
    let config = client.config();
    let mut own = config.endpoints.iter().map(|url| Endpoint::parse(url, config.tls.is_set()));
    own.any(|it| it.tls) || advertised.into_iter().any(|url| Endpoint::parse(url, false).tls)
}

/// Tests a certificate after authentication was enabled. Fails if nobody is known to have access.
pub(super) fn confirm(login: AdminLogin, session: &CtlSession) -> Result<(), Diagnostic> {
    let AdminLogin::Certificate { has_stored_password } = login else { return Ok(()) };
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
    Ok(())
}
