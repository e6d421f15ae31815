//! The command that has started a background server, which `ekd restart` repeats.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::io;
use std::os::unix::process::CommandExt as _;
use std::process::Command;

use serde::{Deserialize, Serialize};

use super::detach::SERVER_VARIABLE;
use super::given::{Given, is_among};
use crate::cmd::config;
use crate::cmd::serve::load::own_image;
use crate::deployment::server_config::image::OwnImage;
use crate::deployment::server_config::{self, Flag, Parsed, environment, own_variables};

/// These flags say which data a server has, so `ekd restart --forget` keeps them.
const TARGET_FLAGS: [Flag; 9] = [
    Flag::DataDir,
    Flag::Name,
    Flag::Detach,
    Flag::Ephemeral,
    Flag::From,
    Flag::ArchivePath,
    Flag::Identity,
    Flag::MaxUnpackedSize,
    Flag::MaxArchiveEntries,
];

#[derive(Clone, Default, Serialize, Deserialize)]
pub(in crate::cmd::serve) struct StartCommand {
    /// The name of the program, which selects the mode.
    program: String,
    args: Vec<String>,
    /// Empty if the directory had been removed.
    pub(super) working_dir: String,
    /// Only those that change a setting. Any other variable can be an unrelated secret.
    variables: BTreeMap<String, String>,
    /// The effective user ID.
    pub(super) user: u32,
}

impl StartCommand {
    /// Describes this process. A valid setting is always UTF-8.
    pub(in crate::cmd::serve) fn current(program: &OsStr, args: &[OsString]) -> Self {
        let text = |text: &OsStr| text.to_string_lossy().into_owned();
        Self {
            program: text(program),
            args: args.iter().map(|arg| text(arg)).collect(),
            working_dir: text(std::env::current_dir().unwrap_or_default().as_os_str()),
            variables: setting_variables().map(|(name, value)| (name, text(&value))).collect(),
            user: rustix::process::geteuid().as_raw(),
        }
    }

    /// Gives the command the `new` settings, whose paths are absolute if they must be.
    ///
    /// `--force-new-cluster` has done its work, and would remove any learner that has joined since.
    pub(super) fn change(&mut self, new: &Given, forgets: bool) -> Result<(), String> {
        let is_start = self.args.first().is_some_and(|first| first == "start");
        let flags = Vec::from_iter(self.args.drain(usize::from(is_start)..).map(OsString::from));
        let Parsed::Values(flags) = server_config::parse(&flags) else {
            return Err("this ekd does not accept the flags of the running server".to_owned());
        };
        let is_kept = |name: &str| {
            let is_forgotten = forgets && !is_among(name, &TARGET_FLAGS);
            !new.replaces(name) && !is_forgotten && name != Flag::ForceNewCluster.name()
        };
        let mut flags = Given::of_flags(&flags);
        flags.0.retain(|name, _| is_kept(name));
        flags.0.extend(new.0.clone());
        self.args
            .extend(flags.to_args().chain((forgets && is_start).then(|| "--forget".to_owned())));
        self.variables.retain(|name, value| {
            let settings =
                Given::of_variable(name.into(), value.as_str().into()).unwrap_or_default();
            settings.0.keys().all(|name| is_kept(name))
        });
        Ok(())
    }

    /// Returns the settings of this shell's variables, unless the command already has them.
    pub(super) fn new_variables(&self) -> Result<Given, String> {
        let mut settings = Given::default();
        for (name, value) in setting_variables() {
            if self.variables.get(&name).is_none_or(|own| value != **own) {
                settings.0.extend(Given::of_variable(name.into(), value)?.0);
            }
        }
        // A background server ignores this one.
        settings.0.remove(Flag::ExitWithParent.name());
        Ok(settings)
    }

    /// Builds the second process of this command, with the current program.
    pub(super) fn repeat(&self) -> io::Result<Command> {
        let mut command = Command::new(std::env::current_exe()?);
        command.arg0(&self.program).args(&self.args).current_dir(&self.working_dir);
        for (name, _) in setting_variables() {
            command.env_remove(name);
        }
        command.envs(&self.variables).env(SERVER_VARIABLE, "1");
        Ok(command)
    }
}

fn setting_variables() -> impl Iterator<Item = (String, OsString)> {
    let is_drop_in = own_image().is_drop_in;
    let is_setting = move |name: &str| {
        environment::is_setting(name)
            || own_variables::is_setting(name)
            || OwnImage::is_own_variable(name)
            || name == "ETCDKIT_IDENTITY_FILE"
            // That image also reads Bitnami's variables.
            || is_drop_in && name.starts_with("ETCD_")
    };
    config::whole_environment()
        .filter_map(|(name, value)| Some((name.into_string().ok()?, value)))
        .filter(move |(name, _)| is_setting(name))
}
