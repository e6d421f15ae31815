//! Points a save to a directory, and `--keep`, to `backup run`.
//!
//! A rule that prunes single snapshots would delete the last good one after a cluster has lost its
//! data. `backup run` notices that the history has changed.

use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use super::SaveArgs;
use crate::base::text::shell::quote_path;
use crate::cmd::Error;
use crate::cmd::ctl::session::CtlContext;

/// Fails if the arguments ask for a series of snapshots. `context` must be configured.
pub(super) fn reject(args: &SaveArgs, path: &Path, context: &CtlContext) -> Result<(), Error> {
    let is_directory =
        (path != "-" && path.is_dir()) || path.as_os_str().as_bytes().ends_with(b"/");
    if !is_directory && args.keep.is_none() {
        return Ok(());
    }
    let location = if is_directory { quote_path(path) } else { "DIRECTORY".to_owned() };
    let flags = context.connection_flags.join(" ");
    let mut command = format!("ekctl {flags} backup run {location} --once --full");
    for recipient in &args.encrypt_to {
        command += &format!(" --encrypt-to {}", quote_path(recipient));
    }
    if !args.encrypt_to.is_empty() {
        command += " --identity KEY_FILE";
    }
    Err(match args.keep {
        Some(keep) => Error::usage("`snapshot save` writes one file, and removes no older ones")
            .hint(format!("run `{command} --keep {keep}`")),
        None => Error::usage("`snapshot save` needs the name of a file, not of a directory")
            .hint(format!("to add a snapshot to a series there, run `{command}`"))
            .hint("with --keep 3, that command keeps the newest three"),
    })
}
