//! Who has started a background server and in which way, which is all that its spec does not say.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::io;
use std::os::unix::process::CommandExt as _;
use std::process::Command;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::detach::SERVER_VARIABLE;
use super::paths::absolute;
use super::spec::InstanceSpec;
use crate::cmd::config;
use crate::cmd::serve::load::own_image;
use crate::deployment::server_config::image::OwnImage;
use crate::deployment::server_config::{environment, own_variables};

const IDENTITY_VARIABLE: &str = "ETCDKIT_IDENTITY_FILE";

#[derive(Clone, Serialize, Deserialize)]
pub(in crate::cmd::serve) struct Launcher {
    /// The name of the program, which selects the mode.
    program: String,
    /// Whether the command was `ekd start`, and not `--detach`.
    pub(super) is_start: bool,
    /// Those that affect the server without setting a flag. Any other can be an unrelated secret.
    variables: BTreeMap<String, String>,
    /// The effective user ID.
    pub(super) user: u32,
}

impl Launcher {
    /// Describes this process.
    pub(in crate::cmd::serve) fn current(program: &OsStr, is_start: bool) -> Self {
        let mut variables = BTreeMap::new();
        for name in variable_names().filter(|name| !sets_flag(name)) {
            let value = config::variable(&name).unwrap_or_default().to_string_lossy().into_owned();
            let value = if name == IDENTITY_VARIABLE { absolute(value) } else { value };
            variables.insert(name, value);
        }
        let user = rustix::process::geteuid().as_raw();
        Self { program: program.to_string_lossy().into_owned(), is_start, variables, user }
    }

    /// Builds the process of a server that has exactly the settings of `spec`.
    pub(super) fn command(&self, spec: &InstanceSpec) -> io::Result<Command> {
        let mut command = Command::new(std::env::current_exe()?);
        command.arg0(&self.program);
        if self.is_start {
            command.args(["start", "--forget"]);
        }
        command.args(spec.settings.to_args()).current_dir(&spec.working_dir);
        for name in variable_names() {
            command.env_remove(name);
        }
        command.envs(&self.variables).env(SERVER_VARIABLE, "1");
        Ok(command)
    }
}

/// Returns the JSON that `ekd restart` or `ekd reset` has put into `variable` for this process.
pub(super) fn received<T: DeserializeOwned>(variable: &str) -> Result<Option<T>, String> {
    let Some(json) = config::variable(variable) else { return Ok(None) };
    serde_json::from_slice(json.as_encoded_bytes())
        .map_err(|_| format!("{variable} is invalid; remove it"))
}

fn sets_flag(name: &str) -> bool {
    environment::is_setting(name) || own_variables::is_setting(name)
}

/// Returns the variables of this process that affect a server.
fn variable_names() -> impl Iterator<Item = String> {
    let is_drop_in = own_image().is_drop_in;
    let has_effect = move |name: &String| {
        sets_flag(name)
            || OwnImage::is_own_variable(name)
            || name == IDENTITY_VARIABLE
            // That image also reads Bitnami's variables.
            || (is_drop_in && name.starts_with("ETCD_"))
    };
    config::whole_environment().filter_map(|(name, _)| name.into_string().ok()).filter(has_effect)
}
