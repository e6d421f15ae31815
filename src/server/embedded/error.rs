//! Errors of the embedded server.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;

/// Why an embedded server did not start, or did not stop cleanly.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The port is in use or not permitted.
    #[error("cannot listen on {address}: {source}")]
    Bind { address: SocketAddr, source: io::Error },
    /// The temporary directory cannot be created.
    #[error("cannot create a temporary directory: {0}")]
    TempDir(#[source] io::Error),
    /// Another server holds the data directory's lock.
    #[error("{} is in use by another server", .0.display())]
    InUse(PathBuf),
    /// The backup is missing, unreadable or damaged.
    #[error("cannot serve the backup {}: {source}", path.display())]
    Backup { path: PathBuf, source: Box<dyn std::error::Error + Send + Sync> },
    /// The data cannot be opened, or a write to it failed.
    #[error(transparent)]
    Server(#[from] crate::server::Error),
}
