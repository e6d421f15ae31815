//! Errors of the embedded server.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;

/// Why an embedded server did not start, rejected a test control, or did not stop cleanly.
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
    /// Two settings cannot be used together.
    #[error("{0}")]
    Conflict(&'static str),
    /// The seed is invalid or cannot be stored. The message has the file and the line.
    #[error("{0}")]
    Seed(String),
    /// The certificates cannot be generated or read.
    #[error("cannot set up TLS: {0}")]
    Tls(#[source] Box<dyn std::error::Error + Send + Sync>),
    /// The server was started without test controls.
    #[error("the test controls are disabled; start the server with `test_controls(true)`")]
    ControlsDisabled,
    /// A test control has an invalid argument, or could not be applied.
    #[error("{0}")]
    Control(String),
    /// The data cannot be opened, or a write to it failed.
    #[error(transparent)]
    Server(#[from] super::ServerError),
}
