//! Passes generated credentials to the command of `ekd run` or `ekd cluster`, or shows them to the user.

use std::path::{Path, PathBuf};

use super::child::Changes;
use super::settings::ServeSettings;
use crate::base::text::shell::{quote, quote_path};
use crate::base::tls::MutualTlsFiles;
use crate::cmd::config::flag::Flag;
use crate::cmd::config::local_server::{self, KEY, MARKER, TLS_VARIABLES, USER};
use crate::server::PASSWORD_FILE;

#[derive(Default)]
pub(super) struct Credentials {
    /// Variables that name TLS files.
    files: Vec<(&'static str, PathBuf)>,
    /// Whether the server requires a client certificate, which may be the user's own.
    requires_certificate: bool,
    root_password: Option<String>,
    password_file: PathBuf,
}

impl Credentials {
    /// `root` is the directory that holds the generated certificates.
    pub(super) fn new(
        settings: &ServeSettings,
        root: &Path,
        endpoint: &str,
        root_password: Option<String>,
    ) -> Self {
        // Use absolute paths, because the client may run in another directory.
        let absolute = |path: &Path| std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
        let tls = if endpoint.contains("s://") { settings.tls.as_ref() } else { None };
        Self {
            files: tls.map(|tls| tls.client_files(&absolute(root))).unwrap_or_default(),
            requires_certificate: tls.is_some_and(|tls| tls.requires_certificate()),
            root_password,
            password_file: absolute(&settings.options.data_dir).join(PASSWORD_FILE),
        }
    }

    /// `root` is the absolute path of the cluster's directory.
    pub(super) fn for_cluster(
        root: &Path,
        tls: Option<&MutualTlsFiles>,
        root_password: Option<String>,
    ) -> Self {
        let files = tls.into_iter().flat_map(|tls| [&tls.ca, &tls.client.cert, &tls.client.key]);
        Self {
            files: TLS_VARIABLES.into_iter().zip(files.cloned()).collect(),
            requires_certificate: tls.is_some(),
            root_password,
            password_file: root.join(PASSWORD_FILE),
        }
    }

    /// Sets the credentials, and removes the variables that would break them.
    pub(super) fn variables(&self) -> Changes {
        let mut removed = Vec::new();
        if !self.files.is_empty() {
            removed.push(Flag::TlsServerName.variable());
            if !self.requires_certificate {
                removed.extend(TLS_VARIABLES);
            }
        }
        if self.root_password.is_some() || self.has_client_key() {
            // Unset the token, because it takes precedence over a password and over a certificate.
            removed.push(Flag::AuthJwtToken.variable());
        }
        if self.root_password.is_some() {
            // With an inherited password, clients would read all of ETCDCTL_USER as the name.
            removed.extend([Flag::Password, Flag::PasswordFile].map(Flag::variable));
        }
        let mut changes = Changes::from_iter(removed.into_iter().map(|name| (name, None)));
        changes.extend(self.files.iter().map(|(name, path)| (*name, Some(path.into()))));
        if let Some(password) = &self.root_password {
            changes.insert(USER, Some(format!("root:{password}").into()));
        }
        changes
    }

    fn has_client_key(&self) -> bool {
        self.files.iter().any(|(name, _)| *name == KEY)
    }

    /// Returns shell commands that set the same variables. They contain no secret.
    ///
    /// The text is empty unless a client needs a generated key or password.
    pub(super) fn exports(&self, endpoint: &str) -> String {
        if !self.has_saved_password() && !self.has_client_key() {
            return String::new();
        }
        self.all_exports(endpoint)
    }

    fn has_saved_password(&self) -> bool {
        self.root_password.is_some() && self.password_file.exists()
    }

    /// Like [`Self::exports`], but always sets at least the endpoints.
    pub(super) fn all_exports(&self, endpoint: &str) -> String {
        let export = |name, path: &Path| format!("export {name}={}\n", quote_path(path));
        let mut text = export(Flag::Endpoints.variable(), Path::new(endpoint));
        text.extend(self.files.iter().map(|(name, path)| export(name, path)));
        if self.has_saved_password() {
            let file = quote_path(&self.password_file);
            text += &format!("export ETCDCTL_USER=\"root:$(cat {file})\"\n");
        }
        let variables = self.variables();
        let is_exported = |name: &str| name != USER || self.has_saved_password();
        let value_of =
            |name: &str| if is_exported(name) { variables.get(name)?.clone() } else { None };
        if let Some(marker) = local_server::marker(endpoint, value_of) {
            // The shell that gets these lines may hold the login of another server, which must stay
            // marked. `printenv` works in fish, and under `set -u`.
            text += &format!("export {MARKER}={}\";$(printenv {MARKER})\"\n", quote(&marker));
        }
        text
    }
}
