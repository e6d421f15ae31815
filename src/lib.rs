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

// The modules are listed by layer, from the command line down. A module uses only the modules of
// the groups below its own. `docs/architecture.md` has the details.

// The five programs: arguments, output and exit codes. A new command starts here.
#[doc(hidden)]
pub mod cmd;

// Diagnosis and repair.
mod doctor;

// How a real etcd is run: by systemd, kubeadm, k3s or a container engine.
mod deployment;

// etcd's flags, variables and YAML file.
mod server_config;

// Whole jobs: the server, salvage, continuous backup, and local clusters of real etcd.
mod backup;
mod local_cluster;
mod recovery;
pub mod server;

// Operations that make many calls to a live cluster, such as edits and membership checks.
mod ops;

// Access to a cluster or a member: calls and their retries, offline reads and writes, the live key
// space, server logs, files of keys, and descriptions of requests.
pub mod client;
pub mod inspect;
mod key_file;
pub mod maintain;
mod request_text;
mod server_log;
#[doc(hidden)]
pub mod store;

// Key selection and analysis, and the unpacking of archives.
mod analysis;
mod input;

// The layout of a data directory, and etcd's buckets.
pub mod data_dir;
pub mod schema;

// etcd's file formats and revisions, and the formats and conventions of other programs.
pub mod bolt;
mod container;
mod go;
mod kubernetes;
pub mod mvcc;
mod password;
pub mod snap;
mod tls;
pub mod wal;

// Files, protobuf messages, gRPC frames and dates.
#[doc(hidden)]
pub mod calendar;
pub mod disk;
#[doc(hidden)]
pub mod framing;
pub mod pb;

// The base: known faults and releases of etcd, error text, redaction, processes and parsing.
mod causes;
mod diagnostic;
mod excerpt;
mod os;
mod release;
mod sha256;
mod text;

// Entry points for the fuzzers, which may use any layer.
#[cfg(feature = "test-util")]
#[doc(hidden)]
pub mod fuzzing;

/// Compiles and runs the guide's code.
#[cfg(doctest)]
#[doc = include_str!("../docs/guides/rust.md")]
struct RustGuide;
