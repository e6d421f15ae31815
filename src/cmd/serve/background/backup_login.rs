//! Checks that an instance's login works in the backup of `ekd reset --from`.
//!
//! It works if the backup accepts the password that `ekd` knows. Any other password is only the
//! user's, so root must have the same hash in both stores.

use std::path::{Path, PathBuf};

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::base::diagnostic::Diagnostic;
use crate::inspect::{Database, Opening};
use crate::recovery::{self, source};
use crate::server::{self, ServerNode};
use crate::store::ReplayEnd;
use crate::store::auth::{AuthState, ROOT};

#[derive(Serialize, Deserialize)]
pub(super) struct InstanceLogin {
    /// The store that the backup replaces.
    pub(super) data_dir: PathBuf,
    /// Root's password, if the instance's variables have it.
    pub(super) password: Option<String>,
    pub(super) is_forced: bool,
}

impl InstanceLogin {
    /// Returns the password for the instance's variables.
    ///
    /// `has_certificate` says that those variables log in as root without one. `temporary` is a
    /// directory for a copy of the old store.
    pub(super) fn check(
        &self,
        backup: &ServerNode,
        has_certificate: bool,
        temporary: &Path,
    ) -> Result<Option<String>, String> {
        let needs_login = backup.auth_enabled();
        let works = |password: &String| needs_login && server::is_root_password(backup, password);
        // Also try the generated password, because the backup can be from before the user changed
        // it.
        let generated = server::generated_password(&self.data_dir);
        if let Some(password) = self.password.clone().into_iter().chain(generated).find(works) {
            return Ok(Some(password));
        }
        let own = RootLogin::read(&self.data_dir, temporary);
        if own == Some(RootLogin::of(&backup.auth().state())) {
            return Ok(None);
        }
        if needs_login && self.password.is_some() {
            let text =
                "root has another password in the backup, so the instance's login would not work";
            let hint = "`ekutl auth reset-root BACKUP --out FILE` writes a copy with a password of your choice";
            return Err(Diagnostic::new(text).hint(hint).to_string());
        }
        if self.is_forced {
            return Ok(None);
        }
        let text = if needs_login {
            if has_certificate {
                return Ok(None);
            }
            "the backup needs a login, and ekd cannot confirm that you have it"
        } else {
            // Accept the backup if the old store's login is unreadable. A damaged store must not
            // block its own replacement.
            if self.password.is_none() && own.is_none() {
                return Ok(None);
            }
            "the backup has authentication disabled, so the instance would lose its login"
        };
        Err(Diagnostic::new(text).hint("to load it anyway, add --force").to_string())
    }
}

#[derive(PartialEq, Eq)]
enum RootLogin {
    NotNeeded,
    /// Holds the hash of root's password, if root has one.
    Needed(Option<Bytes>),
}

impl RootLogin {
    fn of(auth: &AuthState) -> Self {
        if !auth.enabled() {
            return Self::NotNeeded;
        }
        Self::Needed(auth.user(ROOT).ok().and_then(|root| root.password_hash().cloned()))
    }

    /// Returns `None` if the store is unreadable. Its last changes can be only in the WAL.
    fn read(data_dir: &Path, temporary: &Path) -> Option<Self> {
        let opening = &Opening { temporary: temporary.to_owned(), ..Opening::default() };
        let input = recovery::RecoveryInput { path: data_dir, wal_dir: None, opening };
        let replayed = source::replay(input, None, ReplayEnd::Last).ok()?;
        let (auth, _) = AuthState::load(Database::of(&*replayed.image).ok()?.tx()).ok()?;
        Some(Self::of(&auth))
    }
}
