//! Reads password files, and checks new passwords.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::sync::LazyLock;

use regex::bytes::Regex;

use crate::base::text::{bounded, decode_text};

/// The number of password bytes that bcrypt uses. It ignores the rest.
pub(crate) const MAX_PASSWORD_BYTES: usize = 72;

/// Bounds the read of an input that was named by mistake.
pub(crate) const MAX_INPUT_BYTES: u64 = 1 << 20;

/// Only `${NAME}`, or a form such as `${NAME:-default}`.
static VARIABLE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^\$\{[A-Za-z_][A-Za-z0-9_]*(:?[-?][^}]*)?\}$").expect("the pattern is valid")
});

/// `${NAME}` anywhere, or only `$NAME`. A random password can have these forms.
static PLACEHOLDER: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"\$\{[A-Za-z_{].*\}|^\$[A-Z_][A-Z0-9_]*$").expect("the pattern is valid")
});

/// Why a new password may not work as its owner expects. The text never has the password.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum PasswordFlaw {
    #[error("an empty password")]
    Empty,
    #[error("a password of more than {MAX_PASSWORD_BYTES} bytes")]
    TooLong,
    #[error("an unexpanded variable as its password")]
    Variable,
    #[error("a password that looks like a variable, but is used literally")]
    Placeholder,
    #[error("a password with a line break")]
    LineBreak,
    #[error("a password that ends in a space")]
    TrailingSpace,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PasswordOrigin {
    /// The password is written in a document or on a command line.
    Inline,
    /// It comes from a file, a variable or stdin.
    Indirect,
}

/// Returns the most serious flaw of a new password. The caller decides whether to refuse it.
pub(crate) fn check(password: &[u8], origin: PasswordOrigin) -> Result<(), PasswordFlaw> {
    if password.is_empty() {
        Err(PasswordFlaw::Empty)
    } else if password.len() > MAX_PASSWORD_BYTES {
        Err(PasswordFlaw::TooLong)
    } else if VARIABLE.is_match(password) {
        Err(PasswordFlaw::Variable)
    } else if origin == PasswordOrigin::Inline && PLACEHOLDER.is_match(password) {
        Err(PasswordFlaw::Placeholder)
    } else if password.contains(&b'\n') || password.contains(&b'\r') {
        Err(PasswordFlaw::LineBreak)
    } else if password.ends_with(b" ") || password.ends_with(b"\t") {
        Err(PasswordFlaw::TrailingSpace)
    } else {
        Ok(())
    }
}

/// Reads a password file, or the output of a password command.
pub(crate) fn read_input(input: impl Read) -> io::Result<Vec<u8>> {
    bounded::read(input, MAX_INPUT_BYTES)
}

pub(crate) fn first_line(bytes: &[u8]) -> io::Result<String> {
    let text = decode_text(bytes).ok_or_else(|| io::Error::other("the text is not valid UTF-8"))?;
    match text.lines().next() {
        None | Some("") => Err(io::Error::other("the first line is empty")),
        Some(password) => Ok(password.to_owned()),
    }
}

/// Returns the password in the first line of a file.
pub(crate) fn read_file(path: &Path) -> io::Result<String> {
    first_line(&read_input(File::open(path)?)?)
}
