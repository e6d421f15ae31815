//! An etcd server that runs inside your program.
//!
//! [`Server::start`] listens on a free loopback port and keeps its data in a temporary directory.
//! Dropping the server stops it and removes the directory, so each test can have its own.
//!
//! ```
//! use etcdkit::server::embedded::Server;
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let server = Server::start()?;
//! let client = server.client();
//!
//! client.set("color", "green").await?;
//! assert_eq!(client.get("color").await?.unwrap().value, "green");
//! # Ok(())
//! # }
//! ```
//!
//! Any other etcd client can connect to [`Server::endpoint`]. Use a [`Builder`] to keep the data,
//! to start from a seed or a backup, to require TLS or a login, or to enable test controls.
//!
//! The server has its own threads, so it works with any async runtime or none. It installs no
//! signal handlers, and logs through the `tracing` crate.

mod builder;
mod controls;
mod error;
mod handle;

pub use super::controls::{Delay, Fault};
pub use crate::server::bootstrap::error::Error as ServerError;
pub use builder::Builder;
pub use error::Error;
pub use handle::Server;
