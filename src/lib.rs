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
//! All features are on by default. `test-util` adds a fault-injecting file system and the fuzzing
//! entry points. `browse`, `encryption` and `s3` affect only the command-line tools, so a
//! program that uses the library can set `default-features = false`. Every build needs a C compiler,
//! for TLS, compression and the allocator.

#![cfg_attr(
    not(all(feature = "browse", feature = "test-util")),
    allow(dead_code, unused_imports, reason = "the default build reports code that is never used")
)]

mod analysis;
mod backup;
pub mod bolt;
#[doc(hidden)]
pub mod calendar;
mod causes;
pub mod client;
#[doc(hidden)]
pub mod cmd;
mod container;
pub mod data_dir;
mod deployment;
mod diagnostic;
pub mod disk;
mod doctor;
mod duration;
mod excerpt;
#[doc(hidden)]
pub mod framing;
#[cfg(feature = "test-util")]
#[doc(hidden)]
pub mod fuzzing;
mod go;
mod host;
mod initial_cluster;
mod input;
pub mod inspect;
mod key_file;
mod kubernetes;
mod local_cluster;
pub mod maintain;
pub mod mvcc;
mod ops;
mod parallel;
mod password;
pub mod pb;
mod recovery;
mod release;
mod request_text;
pub mod schema;
pub mod server;
mod server_config;
mod server_log;
mod sha256;
mod shell;
mod signals;
mod size;
pub mod snap;
#[doc(hidden)]
pub mod store;
mod text;
mod tls;
pub mod wal;

/// Compiles and runs the guide's code.
#[cfg(doctest)]
#[doc = include_str!("../docs/guides/rust.md")]
struct RustGuide;
