//! Chooses the source of the password, and reads it once the connection is resolved.

use std::path::PathBuf;

use super::ConnectionSetting;
use super::inputs::Inputs;
use super::layer::Layer;
use crate::base::password;
use crate::cmd::Error;
use crate::cmd::config::contexts::ClusterContext;
use crate::cmd::config::flag::Flag;
use crate::cmd::parser::Inherited;

/// A password that the flags do not hold yet.
#[derive(Debug)]
pub(crate) enum PendingPassword {
    File(PathBuf),
    Context { name: String, context: Box<ClusterContext> },
}

impl PendingPassword {
    /// Sets `--password`. A password command runs only if `may_prompt`, because it can open a prompt.
    pub(crate) fn read_into(self, flags: &mut Inherited, may_prompt: bool) -> Result<(), Error> {
        let password = match self {
            Self::File(file) => Some(password::read_file(&file).map_err(|error| {
                Error::usage(format!("cannot read --password-file {}: {error}", file.display()))
                    .suspect(&[ConnectionSetting::Login])
            })?),
            Self::Context { name, mut context } => {
                if !may_prompt {
                    context.password_command = None;
                }
                context.password(&name).map_err(Error::usage)?
            }
        };
        let Some(password) = password else { return Ok(()) };
        flags.set(Flag::Password.name(), password.as_bytes()).map_err(Error::usage)
    }
}

/// Decides between `--password-file` and a password, and drops the variable that loses.
pub(super) fn choose_file(
    inputs: &mut Inputs,
    notes: &mut Vec<String>,
) -> Result<Option<PendingPassword>, Error> {
    let merged = inputs.merged();
    let Some(file) = merged.value(Flag::PasswordFile).map(PathBuf::from) else { return Ok(None) };
    let is_typed = inputs.line.has(Flag::PasswordFile);
    if is_typed && has_password(&inputs.line) {
        return Err(Error::usage("use either a password or --password-file, not both"));
    }
    if !is_typed && has_password(&merged) {
        notes.push("ignoring ETCDCTL_PASSWORD_FILE, because a password is set".to_owned());
        inputs.variables.remove(Flag::PasswordFile);
        return Ok(None);
    }
    // The flag also overrides the password in `ETCDCTL_USER=NAME:PASSWORD`.
    if !inputs.variables.remove(Flag::Password)
        && let Some(name) = user_before_password(&merged)
    {
        inputs.variables.replace(Flag::User, name);
    }
    Ok(Some(PendingPassword::File(file)))
}

fn has_password(flags: &Layer) -> bool {
    flags.has(Flag::Password) || user_before_password(flags).is_some()
}

fn user_before_password(flags: &Layer) -> Option<&str> {
    Some(flags.value(Flag::User)?.to_str()?.split_once(':')?.0)
}
