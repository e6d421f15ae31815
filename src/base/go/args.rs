//! Splits a command line into flags as Go's `flag` package does, with Go's error messages.
//!
//! ```text
//! -name value   --name value   -name=value   --name=value   booleans: --name, --name=false
//! ```

use std::borrow::Cow;
use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt as _;

use super::flags::quoted;

/// The arguments that have not been parsed yet.
pub(crate) struct GoArgs<'a>(pub(crate) &'a [OsString]);

/// A flag's name, and the value after its `=`.
pub(crate) struct GoFlag<'a> {
    pub(crate) name: Cow<'a, str>,
    inline_value: Option<&'a [u8]>,
}

impl<'a> GoArgs<'a> {
    /// Takes the next flag. Returns `None` after `--`, or at the first positional argument.
    pub(crate) fn next_flag(&mut self) -> Result<Option<GoFlag<'a>>, String> {
        let Some((arg, rest)) = self.0.split_first() else { return Ok(None) };
        let ([b'-', b'-', body @ ..] | [b'-', body @ ..]) = arg.as_bytes() else { return Ok(None) };
        if arg == "-" {
            return Ok(None);
        }
        self.0 = rest;
        match body {
            [] => Ok(None),
            [b'-' | b'=', ..] => Err(format!("bad flag syntax: {}", arg.display())),
            _ => {
                let mut parts = body.splitn(2, |byte| *byte == b'=');
                let name = String::from_utf8_lossy(parts.next().unwrap_or_default());
                Ok(Some(GoFlag { name, inline_value: parts.next() }))
            }
        }
    }

    /// Returns the value of `flag`. A boolean flag never takes the next argument.
    pub(crate) fn value(&mut self, flag: &GoFlag<'a>, is_bool: bool) -> Result<&'a [u8], String> {
        match flag.inline_value {
            Some(value) => Ok(value),
            None if is_bool => Ok(b"true"),
            None => (self.0.split_off_first().map(|value| value.as_bytes()))
                .ok_or_else(|| format!("flag needs an argument: -{}", flag.name)),
        }
    }
}

pub(crate) fn undefined(name: &str) -> String {
    format!("flag provided but not defined: -{name}")
}

pub(crate) fn invalid(name: &str, is_bool: bool, value: &[u8], error: &str) -> String {
    if is_bool {
        format!("invalid boolean value {} for -{name}: {error}", quoted(value))
    } else {
        format!("invalid value {} for flag -{name}: {error}", quoted(value))
    }
}
