//! The file that `--out` names.

use std::fs::{File, Permissions};
use std::io::{self, BufWriter, Read, Seek, Write};
use std::os::fd::AsRawFd;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use rustix::fs::{AtFlags, CWD, linkat};
use tempfile::TempPath;

/// A file with mode 0600 that appears under its name only when it is complete.
///
/// Until then it has no name, so an interrupted command leaves nothing behind.
#[derive(Debug)]
pub(crate) struct OutFile {
    path: PathBuf,
    file: BufWriter<File>,
}

impl OutFile {
    /// An existing file must be empty or start with `signature`, which marks earlier output of
    /// the same command. A mistyped path therefore cannot destroy a database.
    pub(crate) fn create(path: &Path, signature: &str) -> Result<Self, String> {
        if path.exists() && !is_replaceable(path, signature) {
            return Err(format!(
                "{} exists and was not written by this command\nhint: give --out another path",
                path.display()
            ));
        }
        let file =
            tempfile::tempfile_in(directory(path)).map_err(|error| describe(path, &error))?;
        Ok(Self { path: path.to_owned(), file: BufWriter::with_capacity(1 << 16, file) })
    }

    pub(crate) fn writer(&mut self) -> &mut dyn Write {
        &mut self.file
    }

    /// Returns the message for a failed write.
    pub(crate) fn describe(&self, error: &io::Error) -> String {
        describe(&self.path, error)
    }

    /// Syncs the file and gives it its name.
    pub(crate) fn commit(self) -> Result<(), String> {
        let Self { path, file } = self;
        let commit = || {
            link(file.into_inner()?, directory(&path))?.persist(&path)?;
            File::open(directory(&path))?.sync_all()
        };
        commit().map_err(|error| describe(&path, &error))
    }
}

/// Gives an unnamed file a temporary name, and syncs it. Only Linux can do so without a copy.
fn link(mut file: File, directory: &Path) -> io::Result<TempPath> {
    let (builder, source) =
        (tempfile::Builder::new(), format!("/proc/self/fd/{}", file.as_raw_fd()));
    let link = |name: &Path| Ok(linkat(CWD, source.as_str(), CWD, name, AtFlags::SYMLINK_FOLLOW)?);
    let private = file.set_permissions(Permissions::from_mode(0o600));
    if let Ok(linked) = private.and_then(|()| builder.make_in(directory, link)) {
        file.sync_all()?;
        return Ok(linked.into_temp_path());
    }
    let (mut copy, name) = builder.tempfile_in(directory)?.into_parts();
    file.rewind()?;
    io::copy(&mut file, &mut copy)?;
    copy.sync_all()?;
    Ok(name)
}

fn describe(path: &Path, error: &io::Error) -> String {
    // tempfile appends the temporary name to its errors.
    let error = error.to_string();
    let reason = error.split(" at path ").next().unwrap_or_default();
    format!("cannot write {}: {reason}", path.display())
}

fn directory(path: &Path) -> &Path {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

fn is_replaceable(path: &Path, signature: &str) -> bool {
    let mut start = Vec::new();
    let read = |file: File| file.take(signature.len() as u64).read_to_end(&mut start);
    path.symlink_metadata().is_ok_and(|metadata| metadata.is_file())
        && File::open(path).and_then(read).is_ok()
        && (start.is_empty() || start == signature.as_bytes())
}
