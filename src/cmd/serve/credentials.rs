//! Passes generated credentials to the command of `ekd run` or `ekd cluster`, or shows them to the user.

use std::path::{Path, PathBuf};
use std::process::Command;

use super::settings::{Settings, TLS_VARIABLES};
use crate::server::PASSWORD_FILE;
use crate::text::shell::quote_path;
use crate::tls::MutualTlsFiles;

#[derive(Default)]
pub(super) struct Credentials {
    /// Variables that name TLS files.
    files: Vec<(&'static str, PathBuf)>,
    root_password: Option<String>,
    password_file: PathBuf,
}

impl Credentials {
    /// `root` is the directory that holds the generated certificates.
    pub(super) fn new(
        settings: &Settings,
        root: &Path,
        endpoint: &str,
        root_password: Option<String>,
    ) -> Self {
        // The client may run in another directory.
        let absolute = |path: &Path| std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
        let tls = settings.tls.as_ref().filter(|_| endpoint.contains("s://"));
        Self {
            files: tls.map(|tls| tls.client_files(&absolute(root))).unwrap_or_default(),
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
            root_password,
            password_file: root.join(PASSWORD_FILE),
        }
    }

    pub(super) fn pass_to(&self, command: &mut Command) {
        command.envs(self.files.iter().cloned());
        if let Some(password) = &self.root_password {
            // With an inherited password, clients would read all of ETCDCTL_USER as the name.
            command.env("ETCDCTL_USER", format!("root:{password}"));
            command.env_remove("ETCDCTL_PASSWORD").env_remove("ETCDCTL_PASSWORD_FILE");
        }
    }

    /// Returns shell commands that set the same variables. They contain no secret.
    ///
    /// The text is empty unless a client needs a generated key or password.
    pub(super) fn exports(&self, endpoint: &str) -> String {
        if !self.has_saved_password() && !self.files.iter().any(|(name, _)| *name == "ETCDCTL_KEY")
        {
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
        let mut text = export("ETCDCTL_ENDPOINTS", Path::new(endpoint));
        text.extend(self.files.iter().map(|(name, path)| export(name, path)));
        if self.has_saved_password() {
            let file = quote_path(&self.password_file);
            text += &format!("export ETCDCTL_USER=\"root:$(cat {file})\"\n");
        }
        text
    }
}
