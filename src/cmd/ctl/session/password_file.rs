//! The global `--password-file` flag.

use std::ffi::OsString;
use std::path::Path;

use crate::cmd::Error;
use crate::cmd::output::write_stderr;
use crate::cmd::parser::Inherited;
use crate::password;

/// Sets `--password` from the file. `typed` has the command line, and `merged` adds the variables.
pub(super) fn apply(merged: &mut Inherited, typed: &Inherited) -> Result<(), Error> {
    let Some(file) = value(merged, "password-file").cloned() else { return Ok(()) };
    match (typed.is_given("password-file"), has_password(typed)) {
        (true, true) => {
            return Err(Error::usage("use either a password or --password-file, not both"));
        }
        (false, _) if has_password(merged) => {
            write_stderr("note: ignoring ETCDCTL_PASSWORD_FILE, because a password is set\n");
            return Ok(());
        }
        _ => {}
    }
    let password = password::read_file(Path::new(&file)).map_err(|error| {
        Error::usage(format!("cannot read --password-file {}: {error}", file.display()))
    })?;
    // The flag also overrides the password in `ETCDCTL_USER=NAME:PASSWORD`.
    if let Some(name) = user_before_password(merged).filter(|_| !merged.is_given("password")) {
        replace(merged, "user", &name)?;
    }
    replace(merged, "password", &password)
}

fn has_password(flags: &Inherited) -> bool {
    value(flags, "password").is_some() || user_before_password(flags).is_some()
}

fn user_before_password(flags: &Inherited) -> Option<String> {
    Some(value(flags, "user")?.to_str()?.split_once(':')?.0.to_owned())
}

fn value<'a>(flags: &'a Inherited, name: &str) -> Option<&'a OsString> {
    flags.given.iter().find(|given| given.name == name)?.values.first()
}

fn replace(flags: &mut Inherited, name: &str, value: &str) -> Result<(), Error> {
    flags.given.retain(|given| given.name != name);
    flags.set(name, value.as_bytes()).map_err(Error::usage)
}
