//! The handle of a running embedded server.

use std::fmt;
use std::time::Duration;

use tempfile::TempDir;

use super::{Builder, Error};
use crate::client::{Client, Config};
use crate::server::ServerSupervisor;

/// A running server. Dropping it stops the server, as [`Server::stop`] does.
#[must_use = "the server stops when it is dropped"]
pub struct Server {
    pub(super) endpoint: String,
    pub(super) config: Config,
    pub(super) supervisor: Option<ServerSupervisor>,
    /// Removed after the server has stopped.
    pub(super) _temporary: Option<TempDir>,
}

impl Server {
    /// Starts an empty, temporary server on a free port.
    ///
    /// # Errors
    /// See [`Builder::start`].
    pub fn start() -> Result<Self, Error> {
        Self::builder().start()
    }

    /// Returns a builder for a server with other settings.
    pub fn builder() -> Builder {
        Builder::default()
    }

    /// Returns the URL for gRPC and HTTP clients, such as `http://127.0.0.1:41234`.
    pub fn endpoint(&self) -> &str {
        &self.endpoint
    }

    /// Returns a new client for this server. Its calls need a tokio runtime.
    ///
    /// # Panics
    /// Panics if the files of [`Builder::auto_mtls`] have been removed.
    pub fn client(&self) -> Client {
        Client::new(self.client_config()).expect("the server's own configuration is valid")
    }

    /// Returns the settings of [`Self::client`]: the endpoint, any TLS files and root's password.
    pub fn client_config(&self) -> Config {
        self.config.clone()
    }

    /// Closes all connections, commits the acknowledged writes and waits for the server's threads.
    ///
    /// # Errors
    /// A disk write failed, now or earlier, or the server could not restart.
    pub fn stop(mut self) -> Result<(), Error> {
        self.shut_down()
    }

    fn shut_down(&mut self) -> Result<(), Error> {
        // Allow no grace period. Clients may run on the thread that this call blocks, and then they
        // could not finish their calls anyway.
        Ok(self.supervisor.take().map_or(Ok(()), |it| it.stop(Duration::ZERO))?)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        if let Err(error) = self.shut_down() {
            tracing::error!(%error, "the embedded server did not stop cleanly");
        }
    }
}

impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Server").field("endpoint", &self.endpoint).finish_non_exhaustive()
    }
}
