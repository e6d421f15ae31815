//! Where a user's password comes from.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use super::{Error, User};
use crate::text::first_line;

/// Bounds the read of a file that was named by mistake.
const MAX_FILE_BYTES: u64 = 1 << 20;

/// Looks up an environment variable. Returns `None` if it is unset or empty.
pub(crate) type Environment = fn(&str) -> Option<OsString>;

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

/// Reads the passwords that a seed file refers to.
pub(crate) struct PasswordReader<'a> {
    /// Where a relative `password-file` starts.
    directory: &'a Path,
    environment: Option<Environment>,
}

impl<'a> PasswordReader<'a> {
    /// If `seed` is stdin or a pipe, relative paths start at the working directory.
    /// `environment` is `None` for an embedded server.
    pub(crate) fn new(seed: &'a Path, environment: Option<Environment>) -> Self {
        let is_stream =
            !seed.is_file() || ["/dev/stdin", "/dev/fd"].iter().any(|it| seed.starts_with(it));
        let directory = seed.parent().filter(|_| !is_stream).unwrap_or(Path::new(""));
        Self { directory, environment }
    }

    /// Returns the user's password, or `None` if the seed gives it none.
    pub(crate) fn read(&self, user: &User) -> Result<Option<String>, Error> {
        let password = match &user.password {
            Password::Unspecified | Password::Disabled => return Ok(None),
            Password::Text(text) => Ok(text.clone()),
            Password::File(path) => {
                let path = self.directory.join(path);
                read_file(&path).map_err(|error| format!("{}: {error}", path.display()))
            }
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
        let value =
            variable(name).ok_or_else(|| format!("the variable {name} is unset or empty"))?;
        if value.as_encoded_bytes().iter().any(|byte| matches!(byte, b'\r' | b'\n')) {
            return Err(format!("the variable {name} contains a line break"));
        }
        value.into_string().map_err(|_| format!("the variable {name} is not UTF-8"))
    }
}

fn read_file(path: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    File::open(path)?.take(MAX_FILE_BYTES).read_to_end(&mut bytes)?;
    first_line(&bytes)
}
