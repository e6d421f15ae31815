//! Reports that the server is ready: in the ready file, in the PID file, on stdout and to systemd.

use std::fs::{self, File, TryLockError};
use std::io::{self, IsTerminal as _, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::background::lock;
use super::error::Error;
use super::log::{escape_log_line, write_stderr};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::{Output, systemd};
use crate::maintain::{AtomicFile, is_at};

const IN_USE: &str = "a running server uses it; stop that server, or choose another path";

/// What the only line of a [`ReadyFile`] holds.
#[derive(Clone, Copy)]
enum Kind {
    Endpoint,
    Pid,
}

impl Kind {
    fn name(self) -> &'static str {
        match self {
            Self::Endpoint => "ready file",
            Self::Pid => "PID file",
        }
    }

    fn accepts(self, line: &str) -> bool {
        match (self, line.split_once("://")) {
            (Self::Pid, _) => line.parse::<u32>().is_ok(),
            // A cluster writes a list of endpoints.
            (Self::Endpoint, Some(("http" | "https", rest))) => {
                rest.split(',').next().is_some_and(|it| it.parse::<std::net::SocketAddr>().is_ok())
            }
            (Self::Endpoint, other) => matches!(other, Some(("unix" | "unixs", _))),
        }
    }
}

/// The file of `--ready-file` or `--pid-file`. Dropping this removes it.
pub(super) struct ReadyFile {
    kind: Kind,
    path: PathBuf,
    /// The contents, and the locked file. The lock shows that the server is still running.
    written: Option<(String, AtomicFile)>,
}

impl ReadyFile {
    pub(super) fn new(path: PathBuf) -> Result<Self, Error> {
        Self::claim(Kind::Endpoint, path)
    }

    pub(super) fn for_pid(path: PathBuf) -> Result<Self, Error> {
        Self::claim(Kind::Pid, path)
    }

    /// Removes the file of an earlier run, which would mislead whoever waits for it.
    fn claim(kind: Kind, path: PathBuf) -> Result<Self, Error> {
        match remove_stale(kind, &path) {
            Ok(()) => Ok(Self { kind, path, written: None }),
            Err(source) => Err(Error::ReadyFile { kind: kind.name(), path, source }),
        }
    }

    /// Writes the line atomically.
    pub(super) fn write(&mut self, line: &str) -> Result<(), Error> {
        let text = format!("{line}\n");
        // The mode lets another user wait for the file. It need not survive a power loss.
        let file = AtomicFile::create_named(&self.path, 0o666).and_then(|(mut file, _)| {
            // Not every file system has locks.
            if matches!(self.kind, Kind::Pid) {
                // This lock proves the PID to `ekd stop`. On macOS, it also acts as the next one.
                let _ = lock::try_lock(file.file());
                // Of two simultaneous starts, only one may succeed.
                file = file.keep_existing();
            }
            let _ = file.file().try_lock();
            file.write_all(text.as_bytes())?;
            match file.rename() {
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                    Err(io::Error::other(IN_USE))
                }
                renamed => renamed.map(|()| file),
            }
        });
        let file = file.map_err(|source| Error::ReadyFile {
            kind: self.kind.name(),
            path: self.path.clone(),
            source,
        })?;
        self.written = Some((text, file));
        Ok(())
    }
}

impl Drop for ReadyFile {
    fn drop(&mut self) {
        // Another server may have replaced the file. Closing `file` releases the lock that
        // `ekd stop` waits for, so it stays open until the removal.
        if let Some((written, own)) = &self.written
            && is_at(own.file(), &self.path)
            && let Ok(file) = File::open(&self.path)
            && io::read_to_string(&file).is_ok_and(|text| text == *written)
            && let Err(error) = fs::remove_file(&self.path)
        {
            tracing::warn!(path = %self.path.display(), %error, "cannot remove the {}", self.kind.name());
        }
    }
}

fn remove_stale(kind: Kind, path: &Path) -> io::Result<()> {
    let foreign =
        || io::Error::other(format!("it exists and is not a {}; choose another path", kind.name()));
    // Symbolic links are rejected, since /dev/stdout is one.
    match fs::symlink_metadata(path) {
        Ok(metadata) if metadata.is_file() => {}
        Ok(_) => return Err(foreign()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        Err(error) => return Err(error),
    }
    let file = File::open(path)?;
    let mut bytes = Vec::new();
    (&file).take(4096).read_to_end(&mut bytes)?;
    let text = String::from_utf8_lossy(&bytes);
    let is_ours = text.matches('\n').count() == 1 && kind.accepts(text.trim_end());
    if !text.is_empty() && !is_ours {
        return Err(foreign());
    }
    if matches!(file.try_lock(), Err(TryLockError::WouldBlock))
        || (!is_at(&file, path) && path.exists())
    {
        return Err(io::Error::new(io::ErrorKind::ResourceBusy, IN_USE));
    }
    fs::remove_file(path)
}

/// Warns a user at a terminal. The note is not in the ready line, because scripts parse that line.
pub(super) fn note_discarded_writes() {
    if io::stderr().is_terminal() {
        let note = Diagnostic::lone_note("writes to this backup are discarded on exit");
        let _ = writeln!(io::stderr(), "{note}");
    }
}

pub(super) fn note_new_store(data_dir: &Path) {
    let path = escape_log_line(&data_dir.to_string_lossy());
    write_stderr(&format!("ekd: created a new store in {path}\n"));
}

/// Logs and prints the endpoint, and notifies systemd. `source` is where the data came from.
///
/// `exports` holds any shell commands to print after the ready line.
pub(super) fn announce(
    endpoint: &str,
    source: &str,
    exports: &str,
    revision: i64,
    elapsed: Duration,
    quiet: bool,
) {
    let milliseconds = u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX);
    tracing::info!(endpoint, revision, milliseconds, "ready");
    if !quiet {
        let mut out = Output::stdout();
        // Ignore a failure, because a closed stdout must not stop the server.
        let _ = write!(
            out,
            "ekd: {endpoint}, {source}, revision {revision}, ready in {milliseconds} ms\n{exports}"
        )
        .and_then(|()| out.flush());
        super::context_note::print(endpoint);
    }
    if let Err(error) = systemd::notify("READY=1") {
        tracing::warn!(%error, "cannot send the readiness notification to NOTIFY_SOCKET");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ready_file_exists_only_while_serving() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("ready");
        let left = || fs::read_dir(dir.path()).unwrap().count();
        fs::write(&path, "http://127.0.0.1:4\n").unwrap();
        let mut ready = ReadyFile::new(path.clone()).unwrap();
        assert_eq!(left(), 0, "the stale file is removed");
        ready.write("http://127.0.0.1:5").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "http://127.0.0.1:5\n");
        assert_eq!(left(), 1);
        drop(ready);
        assert_eq!(left(), 0);
        // Another server's file is kept.
        let mut ready = ReadyFile::new(path.clone()).unwrap();
        ready.write("http://127.0.0.1:5").unwrap();
        fs::write(&path, "http://127.0.0.1:6\n").unwrap();
        drop(ready);
        assert_eq!(fs::read_to_string(&path).unwrap(), "http://127.0.0.1:6\n");
        fs::write(&path, "https://example.com/hook\n").unwrap();
        assert!(ReadyFile::new(path).is_err(), "ekd did not write this URL");
        // A directory is rejected, and a failed write leaves no temporary file.
        let taken = dir.path().join("taken");
        fs::create_dir(&taken).unwrap();
        assert!(ReadyFile::new(taken.clone()).is_err());
        let mut ready = ReadyFile { kind: Kind::Endpoint, path: taken, written: None };
        assert!(ready.write("x").is_err());
        assert_eq!(left(), 2);
    }
}
