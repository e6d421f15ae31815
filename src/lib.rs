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
pub mod bolt;
pub mod client;
pub mod data_dir;
pub mod disk;
pub mod inspect;
pub mod maintain;
pub mod mvcc;
pub mod pb;
pub mod schema;
pub mod server;
pub mod snap;
pub mod wal;

#[cfg(feature = "cli")]
#[doc(hidden)]
pub mod cmd;
#[cfg(feature = "test-util")]
#[doc(hidden)]
pub mod testing;

mod analysis;
#[cfg(feature = "cli")]
mod backup;
mod calendar;
mod causes;
mod container;
#[cfg(feature = "cli")]
mod deployment;
mod diagnostic;
#[cfg(feature = "cli")]
mod doctor;
mod excerpt;
mod framing;
mod go;
mod input;
mod key_file;
mod kubernetes;
#[cfg(feature = "cli")]
mod local_cluster;
#[cfg(feature = "cli")]
mod ops;
mod os;
mod password;
mod recovery;
mod release;
mod request_text;
#[cfg(feature = "cli")]
mod server_config;
#[cfg(feature = "cli")]
mod server_log;
mod sha256;
mod store;
mod text;
mod tls;

/// Compiles and runs the guide's code.
#[cfg(doctest)]
#[doc = include_str!("../docs/guides/rust.md")]
struct RustGuide;
