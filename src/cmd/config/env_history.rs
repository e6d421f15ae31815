//! Records each `ekd env` in the shell's variables, so that `ekd env --unset` can undo them in turn.
//!
//! `EKD_ENV` describes the last one. The variables from before it, including the previous
//! `EKD_ENV`, are saved under a prefix with its depth:
//!
//! ```text
//! EKD_ENV=2:CHECKSUM:DIRECTORY
//! EKD_SAVED_2_EKD_ENV=1:CHECKSUM:DIRECTORY
//! EKD_SAVED_2_ETCDCTL_ENDPOINTS=http://127.0.0.1:2379
//! EKD_SAVED_ETCDCTL_ENDPOINTS=https://prod:2379
//! ```
//!
//! The checksum is that of `EKD_ENDPOINT`. If it differs, a program such as the pytest plugin has
//! set its own server since, and no undo may lead away from that server.

use std::ffi::OsString;
use std::os::unix::ffi::{OsStrExt as _, OsStringExt as _};
use std::path::{Path, PathBuf};

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};

use super::local_server::{ENDPOINTS, LocalServer, OWN_ENDPOINT, checksum};

pub(crate) const LAST_CALL: &str = "EKD_ENV";
pub(crate) const SAVED_PREFIX: &str = "EKD_SAVED_";
pub(crate) const UNDO_COMMAND: &str = r#"eval "$(ekd env --unset)""#;

/// One `ekd env` that has not been undone.
#[derive(Debug, Clone)]
pub(crate) struct EnvCall {
    /// The first call has the depth 1.
    pub(crate) depth: u32,
    /// The directory of the server. It is empty if the arguments were invalid.
    pub(crate) directory: PathBuf,
}

impl EnvCall {
    /// Returns the call that `ekd env --unset` would undo.
    pub(crate) fn last() -> Option<Self> {
        Self::read(super::variable)
    }

    fn read(variable: impl Fn(&str) -> Option<OsString>) -> Option<Self> {
        let value = variable(LAST_CALL)?.into_string().ok()?;
        let [depth, sum, directory] = Vec::from_iter(value.split(':')).try_into().ok()?;
        if variable(OWN_ENDPOINT).is_some_and(|endpoint| checksum(&endpoint) != sum) {
            return None;
        }
        let directory = OsString::from_vec(BASE64_URL_SAFE_NO_PAD.decode(directory).ok()?).into();
        Some(Self { depth: depth.parse().ok().filter(|depth| *depth > 0)?, directory })
    }

    /// Returns the value of [`LAST_CALL`] for a shell whose `EKD_ENDPOINT` is `endpoint`.
    pub(crate) fn encode(&self, endpoint: &str) -> String {
        // Encode the path, because `export $(ekd env -w plain)` would split it at its spaces.
        let directory = BASE64_URL_SAFE_NO_PAD.encode(self.directory.as_os_str().as_bytes());
        format!("{}:{}:{directory}", self.depth, checksum(endpoint.as_ref()))
    }

    /// Returns the call before this one, unless its record is missing.
    pub(crate) fn previous(&self) -> Option<Self> {
        Self::read(|name| self.saved_value(name))
    }

    /// Returns the value that `name` had before this call.
    pub(crate) fn saved_value(&self, name: &str) -> Option<OsString> {
        super::variable(&saved_name(self.depth, name))
    }
}

/// Returns the variable in which the call at `depth` saves `name`.
pub(crate) fn saved_name(depth: u32, name: &str) -> String {
    match depth {
        1 => format!("{SAVED_PREFIX}{name}"),
        _ => format!("{SAVED_PREFIX}{depth}_{name}"),
    }
}

/// Returns the names that the call at `depth` has saved.
pub(crate) fn saved_variables(depth: u32) -> Vec<String> {
    let prefix = saved_name(depth, "");
    let names = super::whole_environment().filter_map(|(name, _)| name.into_string().ok());
    let saved = names.filter_map(|name| Some(name.strip_prefix(&prefix)?.to_owned()));
    saved.filter(|name| is_client_variable(name)).collect()
}

/// The names come from a file or from the environment, and a shell evaluates them.
pub(crate) fn is_client_variable(name: &str) -> bool {
    (name.starts_with("ETCD") || name.starts_with("EKD_"))
        && name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
}

/// Returns whether this shell has a local server that no `ekd env` has set, as under `ekd run`.
pub(crate) fn is_pinned() -> bool {
    super::variable(OWN_ENDPOINT).is_some() && EnvCall::last().is_none()
}

/// Returns the hint that tells how to remove `variables` from this shell.
pub(crate) fn unset_hint(variables: &[&str]) -> String {
    let local = LocalServer::from_environment();
    let is_from_ekd = variables.iter().any(|name| local.has_set(name));
    if is_pinned() && (is_from_ekd || variables.contains(&ENDPOINTS)) {
        return "use another shell, because this one belongs to a local server".to_owned();
    }
    if !is_from_ekd {
        let shell = super::variable("SHELL").unwrap_or_default();
        let may_be_fish = Path::new(&shell).ends_with("fish");
        let end = if may_be_fish { "; in fish, write `set -e` for `unset`" } else { "" };
        return format!("run `unset {}`{end}", variables.join(" "));
    }
    let restores = EnvCall::last().is_some_and(|call| !saved_variables(call.depth).is_empty());
    if restores || !variables.iter().all(|name| local.has_set(name)) {
        return format!(
            "run `{UNDO_COMMAND}`, and then check the remaining variables with `ekctl context show`"
        );
    }
    format!("run `{UNDO_COMMAND}`")
}
