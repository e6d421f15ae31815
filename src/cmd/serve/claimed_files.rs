//! The files and addresses that a server takes before it opens its data.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::background::detach::Detached;
use super::error::Error;
use super::ready::ReadyFile;
use super::settings::ServeSettings;
use super::temporary_dir::TemporaryDir;
use super::{sockets, store};
use crate::cmd::Mode;
use crate::server::{BoundSocket, ListenerKind, OwnedDirectory};

/// How long a server that has lost its directory may keep its address and its files.
const PREDECESSOR_TIMEOUT: Duration = Duration::from_secs(2);

/// Dropping this removes the files in the order of the fields. The server must have stopped by then.
pub(super) struct ClaimedFiles {
    pub(super) temporary: Option<TemporaryDir>,
    pub(super) ready_file: Option<ReadyFile>,
    pub(super) detached: Option<Detached>,
    /// This comes last, so that a script can wait for the end of the cleanup.
    pub(super) pid_file: Option<ReadyFile>,
}

/// The listening sockets.
pub(super) struct Bound {
    /// One socket per listener.
    pub(super) sockets: Vec<BoundSocket>,
    /// The first client endpoint.
    pub(super) endpoint: String,
}

impl ClaimedFiles {
    /// Also updates `settings` with the chosen ports and the temporary directory.
    pub(super) fn claim(
        settings: &mut ServeSettings,
        detached: Option<Detached>,
        mode: Mode,
    ) -> Result<(Self, Bound), Error> {
        let mut files = Self { temporary: None, ready_file: None, detached, pid_file: None };
        // Wait for the ports and files if the directory is claimed. After `rm -rf`, the previous
        // server of this directory needs a moment to stop.
        let timeout =
            if files.directory().is_some() { PREDECESSOR_TIMEOUT } else { Duration::ZERO };
        let until = Instant::now() + timeout;
        let claim = |path: &Option<PathBuf>, claim: fn(PathBuf) -> Result<ReadyFile, Error>| {
            when_free(until, || path.clone().map(claim).transpose())
        };
        files.pid_file = claim(&settings.pid_file, ReadyFile::for_pid)?;
        files.ready_file = claim(&settings.ready_file, ReadyFile::new)?;
        // Bind first, so that a port in use leaves no data directory behind.
        let bound = when_free(until, || bind(settings, mode))?;
        if settings.is_temporary() {
            let root = TemporaryDir::for_server(settings.inherited_dir.as_deref())?;
            store::create_temporary(settings, root.path())?;
            if let Some(store) = &settings.staged_store {
                std::fs::rename(store, &settings.options.data_dir).map_err(Error::TempDir)?;
            }
            files.temporary = Some(root);
        }
        Ok((files, bound))
    }

    /// Returns the directory that identifies a background server.
    pub(super) fn directory(&self) -> Option<Arc<OwnedDirectory>> {
        self.detached.as_ref().and_then(Detached::directory)
    }

    /// Returns the directory that holds the data and the generated certificates.
    pub(super) fn root<'a>(&'a self, settings: &'a ServeSettings) -> &'a Path {
        self.temporary.as_ref().map_or(&settings.options.data_dir, TemporaryDir::path)
    }
}

/// Repeats `attempt` while another process has what it needs, but not after `until`.
fn when_free<T>(until: Instant, mut attempt: impl FnMut() -> Result<T, Error>) -> Result<T, Error> {
    const PAUSE: Duration = Duration::from_millis(50);
    loop {
        match attempt() {
            Err(error) if error.is_in_use() && Instant::now() < until => std::thread::sleep(PAUSE),
            result => return result,
        }
    }
}

fn bind(settings: &mut ServeSettings, mode: Mode) -> Result<Bound, Error> {
    let mut bound = Vec::new();
    let mut urls = Vec::new();
    for (listener, has_free_port) in settings.listeners.iter_mut().zip(&settings.has_free_port) {
        bound.push(match sockets::bind(listener, settings.reuse_port, mode) {
            Err(error) if error.is_in_use() && *has_free_port && settings.may_change_ports => {
                tracing::warn!(address = %listener.address, "the last port is in use, so the endpoint changes");
                listener.set_port(0);
                sockets::bind(listener, settings.reuse_port, mode)?
            }
            socket => socket?,
        });
        if matches!(listener.kind, ListenerKind::Client | ListenerKind::Grpc) {
            urls.push(sockets::local_url(listener));
        }
    }
    let endpoint = urls.first().cloned().unwrap_or_default();
    if settings.options.client_urls.is_empty() {
        settings.options.client_urls = urls;
    }
    Ok(Bound { sockets: bound, endpoint })
}
