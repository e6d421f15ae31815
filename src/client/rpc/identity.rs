//! Finds the user behind a client's credentials, and checks other users' passwords.

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};

use crate::base::tls::{common_name, read_certificates};
use crate::client::layers::call::TokenChoice;
use crate::client::state::login::Token;
use crate::client::{Client, Error, Identity};
use crate::pb::errors;
use crate::pb::etcdserverpb::{AuthUserListRequest, AuthenticateRequest};

impl Client {
    /// Returns the user that the credentials name. A simple token names none.
    pub(crate) fn user_name(&self) -> Option<String> {
        match &self.config().identity {
            Identity::Password { user, .. } if self.core.login.can_log_in() => Some(user.clone()),
            Identity::Token(token) => jwt_user(token),
            Identity::Password { .. } | Identity::None => self.certificate_name(),
        }
    }

    /// Returns the common name in the client certificate, if every endpoint receives it.
    pub(crate) fn certificate_name(&self) -> Option<String> {
        if !self.core.balancer.channels().iter().all(|channel| channel.endpoint.tls) {
            return None;
        }
        common_name(read_certificates(self.config().tls.cert.as_ref()?).ok()?.first()?)
    }

    /// Makes a call that needs the root role, without a token. Only the certificate names the user.
    pub(crate) async fn try_admin_certificate(&self) -> Result<(), Error> {
        let call = || {
            self.core.unary(
                &self.options,
                AuthUserListRequest {},
                TokenChoice::Fixed(Token::default()),
            )
        };
        // A member ignores certificates until it has applied the entry that enables authentication.
        // It has done so once it answers this call, which goes through raft.
        for _ in self.endpoints() {
            match call().await {
                Err(error) if error.is(errors::USER_EMPTY) => {}
                result => return result.map(drop),
            }
        }
        call().await.map(drop)
    }

    /// Tries a login. The client keeps its own token.
    pub(crate) async fn is_password_valid(
        &self,
        user: &str,
        password: &str,
    ) -> Result<bool, Error> {
        let request = AuthenticateRequest { name: user.into(), password: password.into() };
        match self.core.unary(&self.options, request, TokenChoice::Fixed(Token::default())).await {
            Err(error) if error.is(errors::AUTH_FAILED) => Ok(false),
            result => result.map(|_| true),
        }
    }
}

/// Reads the `username` claim. Only the server verifies the signature.
fn jwt_user(token: &str) -> Option<String> {
    let payload = BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    let claims: serde_json::Value = serde_json::from_slice(&payload).ok()?;
    Some(claims.get("username")?.as_str()?.to_owned())
}
