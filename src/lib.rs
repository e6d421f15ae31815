//! A client, offline inspectors and an embeddable server for [etcd](https://etcd.io).
//!
//! | To do this | Use |
//! |---|---|
//! | Call a cluster, with round-robin balancing and safe retries | [`client`] |
//! | Start a server inside a program or test | [`server::embedded`] |
//! | Read or verify a snapshot or data directory | [`inspect`] |
//! | Restore, defragment or migrate one | [`maintain`] |
//! | Work with the file formats | [`bolt`], [`wal`], [`snap`], [`schema`] |
//!
//! Requests and responses are the protobuf types in [`pb`].
//!
//! # Examples
//!
//! Start a temporary server, write a key and read it back:
//!
//! ```
//! use etcdkit::server::embedded::Server;
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let server = Server::start()?;
//! let client = server.client();
//!
//! client.set("color", "blue").await?;
//! assert_eq!(client.get("color").await?.unwrap().value, "blue");
//! # Ok(())
//! # }
//! ```
//!
//! # Feature flags
//!
//! All features are on by default, and a program that uses the library needs none of them, so it can
//! set `default-features = false`. `cli` builds the command-line tools, and `browse`, `encryption`
//! and `s3` add to those. `test-util` is for etcdkit's own tests, benchmarks and fuzz targets.
//! Every build needs a C compiler, for TLS and compression.

#![cfg_attr(
    not(all(feature = "browse", feature = "test-util")),
    allow(dead_code, unused_imports, unreachable_pub, reason = "the default build reports these")
)]

// `docs/architecture.md` describes the modules and their layers.
mod base;
pub mod client;
mod format;
pub mod inspect;
mod keys;
pub mod maintain;
pub mod pb;
mod recovery;
pub mod server;
mod store;
#[cfg(test)]
#[expect(dead_code, reason = "the unit tests need only a part of it")]
#[path = "../tests/it/support/sweep.rs"]
mod sweep;

#[cfg(feature = "cli")]
mod backup;
#[cfg(feature = "cli")]
#[doc(hidden)]
pub mod cmd;
#[cfg(feature = "cli")]
mod deployment;
#[cfg(feature = "cli")]
mod doctor;
#[cfg(feature = "cli")]
mod ops;

#[cfg(feature = "test-util")]
#[doc(hidden)]
pub mod testing;

pub use base::disk;
pub use format::{bolt, data_dir, mvcc, schema, snap, wal};

/// Compiles and runs the guide's code.
#[cfg(doctest)]
#[doc = include_str!("../docs/guides/rust.md")]
struct RustGuide;
