//! Where a user's password comes from.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::{Error, SeedUser};
use crate::base::password::{self, PasswordFlaw, PasswordOrigin};

/// Looks up an environment variable. Returns `None` if it is unset or empty.
pub(crate) type VariableLookup = fn(&str) -> Option<OsString>;

/// What a file says about a user's password. The type has no `Debug`, so it cannot be logged.
pub(crate) enum Password {
    /// The user has none of the password fields.
    Unspecified,
    /// `no-password: true`
    Disabled,
    /// `password`
    Text(String),
    /// `password-file`
    File(PathBuf),
    /// `password-env`
    Variable(String),
}

impl Password {
    /// Returns the password if it is in memory.
    pub(crate) fn text(&self) -> Option<&str> {
        if let Self::Text(text) = self { Some(text) } else { None }
    }
}

impl SeedUser {
    /// Describes the flaw of `text`, which is this user's password.
    pub(crate) fn check_password(&self, text: &str) -> Result<(), (PasswordFlaw, Error)> {
        let origin = if self.password.text().is_some() {
            PasswordOrigin::Inline
        } else {
            PasswordOrigin::Indirect
        };
        password::check(text.as_bytes(), origin).map_err(|flaw| {
            let advice = match (flaw, origin) {
                (PasswordFlaw::Placeholder | PasswordFlaw::Variable, PasswordOrigin::Inline) => {
                    "; to read a variable, use `password-env: NAME`"
                }
                (PasswordFlaw::LineBreak, PasswordOrigin::Inline) => {
                    "; write it in quotes instead of after | or >"
                }
                _ => "",
            };
            (flaw, self.error(format_args!("has {flaw}{advice}")))
        })
    }
}

/// Reads the passwords that a seed file refers to.
pub(crate) struct PasswordReader<'a> {
    /// Where a relative `password-file` starts.
    directory: &'a Path,
    environment: Option<VariableLookup>,
}

impl<'a> PasswordReader<'a> {
    /// If `seed` is stdin or a pipe, relative paths start at the working directory.
    /// `environment` is `None` for an embedded server.
    pub(crate) fn new(seed: &'a Path, environment: Option<VariableLookup>) -> Self {
        let is_stream =
            !seed.is_file() || ["/dev/stdin", "/dev/fd"].iter().any(|path| seed.starts_with(path));
        let directory = match seed.parent() {
            Some(parent) if !is_stream => parent,
            _ => Path::new(""),
        };
        Self { directory, environment }
    }

    /// Returns the user's password, or `None` if the seed gives it none.
    ///
    /// An error omits the name of the file or variable, because a shell may have put the password there.
    pub(crate) fn read(&self, user: &SeedUser) -> Result<Option<String>, Error> {
        let password = match &user.password {
            Password::Unspecified | Password::Disabled => return Ok(None),
            Password::Text(text) => Ok(text.clone()),
            Password::File(path) => password::read_file(&self.directory.join(path))
                .map_err(|error| format!("password-file: {error}")),
            Password::Variable(name) => self.read_variable(name),
        };
        password.map(Some).map_err(|reason| {
            Error::new(user.line, format!("cannot read the password of {:?}: {reason}", user.name))
        })
    }

    fn read_variable(&self, name: &str) -> Result<String, String> {
        let Some(variable) = self.environment else {
            return Err(
                "an embedded server does not read the environment; use password-file".into()
            );
        };
        let value = variable(name).ok_or(
            "the variable in password-env is unset or empty; the field takes NAME, not $NAME",
        )?;
        if value.as_encoded_bytes().iter().any(|byte| matches!(byte, b'\r' | b'\n')) {
            return Err("the variable in password-env contains a line break".into());
        }
        value.into_string().map_err(|_| "the variable in password-env is not UTF-8".into())
    }
}
