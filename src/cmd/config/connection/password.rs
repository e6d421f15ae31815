//! Chooses the source of the password, and reads it once the connection is resolved.

use std::ffi::OsString;
use std::path::PathBuf;

use super::{Setting, remove};
use crate::cmd::Error;
use crate::cmd::config::contexts::ClusterContext;
use crate::cmd::parser::Inherited;
use crate::password;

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
                    .suspect(&[Setting::Login])
            })?),
            Self::Context { name, mut context } => {
                context.password_command.take_if(|_| !may_prompt);
                context.password(&name).map_err(Error::usage)?
            }
        };
        password.map_or(Ok(()), |it| flags.set("password", it.as_bytes())).map_err(Error::usage)
    }
}

/// Decides between `--password-file` and a password, and removes the loser from `flags`.
pub(super) fn choose_file(
    flags: &mut Inherited,
    line: &Inherited,
    notes: &mut Vec<String>,
) -> Result<Option<PendingPassword>, Error> {
    let Some(file) = value(flags, "password-file").map(PathBuf::from) else { return Ok(None) };
    if line.is_given("password-file") && has_password(line) {
        return Err(Error::usage("use either a password or --password-file, not both"));
    }
    if !line.is_given("password-file") && has_password(flags) {
        notes.push("ignoring ETCDCTL_PASSWORD_FILE, because a password is set".to_owned());
        remove(flags, "password-file");
        return Ok(None);
    }
    // The flag also overrides the password in `ETCDCTL_USER=NAME:PASSWORD`.
    if let Some(name) = user_before_password(flags).filter(|_| !flags.is_given("password")) {
        remove(flags, "user");
        flags.set("user", name.as_bytes()).map_err(Error::usage)?;
    }
    remove(flags, "password");
    Ok(Some(PendingPassword::File(file)))
}

fn has_password(flags: &Inherited) -> bool {
    flags.is_given("password") || user_before_password(flags).is_some()
}

fn user_before_password(flags: &Inherited) -> Option<String> {
    Some(value(flags, "user")?.to_str()?.split_once(':')?.0.to_owned())
}

fn value<'a>(flags: &'a Inherited, name: &str) -> Option<&'a OsString> {
    flags.given.iter().find(|given| given.name == name)?.values.first()
}
