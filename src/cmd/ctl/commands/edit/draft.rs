//! The temporary file of `edit`, and the editor that changes it.

use std::ffi::{OsStr, OsString};
use std::fs::{self, File, Permissions};
use std::io::{self, IsTerminal, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::PathBuf;
use std::process::Command;

use nix::sys::signal::Signal;
use tempfile::TempDir;

use crate::base::os::signals::ignore_signal;
use crate::cmd::{Error, config};

/// Returns the shell command that starts the user's editor.
pub(super) fn editor() -> Result<OsString, Error> {
    if let Some(chosen) = config::variable("VISUAL").or_else(|| config::variable("EDITOR")) {
        return Ok(chosen);
    }
    if !io::stdin().is_terminal() {
        return Err(Error::usage("edit needs a terminal, or a command in EDITOR"));
    }
    Ok("vi".into())
}

pub(super) struct Draft {
    /// A private directory also hides the editor's swap and backup files.
    directory: TempDir,
    path: PathBuf,
}

impl Draft {
    pub(super) fn new(extension: &str, value: &[u8]) -> Result<Self, Error> {
        Self::create(extension, value).map_err(|error| {
            Error::new(format!("cannot create a temporary file: {error}")).hint("set TMPDIR")
        })
    }

    fn create(extension: &str, value: &[u8]) -> io::Result<Self> {
        let mode = Permissions::from_mode(0o700);
        let directory =
            tempfile::Builder::new().prefix("ekctl-edit-").permissions(mode).tempdir()?;
        let path = directory.path().join("value").with_extension(extension);
        File::options().write(true).create_new(true).mode(0o600).open(&path)?.write_all(value)?;
        Ok(Self { directory, path })
    }

    /// Runs the editor, and returns what it saved.
    pub(super) fn edit(&self, editor: &OsStr) -> Result<Vec<u8>, Error> {
        let failed = |reason: String| {
            Error::new(format!("nothing was written: the editor {editor:?} failed: {reason}"))
        };
        // Ctrl-C is meant for the editor, so both the shell and this process must survive it.
        let script = ["trap : INT QUIT;".as_ref(), editor, "\"$@\"".as_ref()].join(OsStr::new(" "));
        let child = Command::new("sh").arg("-c").arg(script).arg("sh").arg(&self.path).spawn();
        let before = [Signal::SIGINT, Signal::SIGQUIT].map(|it| (it, ignore_signal(it, true)));
        let status = child.and_then(|mut child| child.wait());
        for (signal, was_ignored) in before {
            ignore_signal(signal, was_ignored);
        }
        match status.map_err(|error| failed(error.to_string()))? {
            status if !status.success() => Err(failed(status.to_string())),
            _ => fs::read(&self.path)
                .map_err(|error| failed(format!("cannot read its file: {error}"))),
        }
    }

    /// Returns whether the file, or the swap file of a crashed editor, may hold the user's text.
    pub(super) fn has_work(&self, original: &[u8]) -> bool {
        let is_blank = |path| fs::read(path).is_ok_and(|text| text.is_empty() || text == original);
        let mut files = fs::read_dir(self.directory.path()).into_iter().flatten().flatten();
        files.any(|file| !is_blank(file.path()))
    }

    /// Leaves the file in place, and returns its path.
    pub(super) fn keep(self) -> PathBuf {
        let _ = self.directory.keep();
        self.path
    }
}

/// Chooses an extension for syntax highlighting. Others, such as `gz`, make editors convert a file.
pub(super) fn extension(key: &[u8], value: &[u8]) -> &'static str {
    let suffix = key.rsplit(|byte| *byte == b'.').next();
    let known = ["json", "yaml", "yml", "toml", "xml", "ini", "conf", "properties"];
    let named = known.into_iter().find(|extension| suffix == Some(extension.as_bytes()));
    named.unwrap_or(if value.starts_with(b"{") { "json" } else { "txt" })
}
