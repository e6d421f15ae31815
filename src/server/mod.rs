//! A single-node etcd server.
//!
//! Use [`embedded`] to run the server inside a Rust program or test. The `ekd` binary runs the
//! same server as a process.
//!
//! The server opens data directories written by etcd 3.4 to 3.7 and keeps their storage version.
//!
//! # The write path
//!
//! ```text
//!  runtime threads   decode, validate and propose; one thread per core
//!        |
//!  persist thread    append a batch to the WAL, then fsync once
//!        |
//!  apply thread      apply the batch, publish a view, send watch events, send replies
//!        |
//!  commit thread     write the rows and the consistent index to the database
//! ```
//!
//! Reads never enter the WAL. With one voting member, the last published view is linearizable.
//! A failed write or fsync stops the server, and no request in that batch is acknowledged.

pub(crate) mod auth;
mod blocking;
pub(crate) mod bootstrap;
pub(crate) mod cluster;
mod concurrency;
mod controls;
pub mod embedded;
pub(crate) mod error;
pub(crate) mod gateway;
pub(crate) mod grpc;
mod lessor;
mod maintenance;
mod metrics;
pub(crate) mod net;
pub(crate) mod node;
pub(crate) mod options;
mod paths;
pub(crate) mod read;
mod request_log;
pub(crate) mod state;
mod sync;
pub(crate) mod watch;
pub(crate) mod write;

pub(crate) use bootstrap::data::DataOptions;
pub(crate) use bootstrap::owned_directory::{OwnedDirectory, guarded};
pub(crate) use bootstrap::replace::{replace_store, sync_store};
pub(crate) use bootstrap::root_password::{is_root_password, require_root_password};
pub(crate) use bootstrap::seed::{
    PASSWORD_FILE, STAGING_DIR, create_seeded, existing_root_password, generated_password,
};
pub(crate) use bootstrap::seed_file::read_seed;
pub(crate) use metrics::MetricsText;
pub(crate) use net::listener::ServerBuilder;
pub(crate) use net::supervisor::{ServerLaunch, ServerSupervisor};
pub(crate) use net::tls::{Security, TlsListener};
pub(crate) use options::GRPC_OVERHEAD_BYTES;
pub(crate) use paths::{is_snap_file, is_wal_file, wal_member_id};
pub(crate) use request_log::{RequestEntry, RequestLine, RequestSink};

pub(crate) use self::{
    bootstrap::error::Error,
    bootstrap::from_backup::{Error as FromError, check_backup, is_write_error},
    bootstrap::refused::DirectoryRefused,
    cluster::features::FEATURES,
    cluster::version::VERSION,
    error::Refused,
    maintenance::auto_compact::CompactionRetention,
    net::context::LocalRules,
    net::listener::{GRACE, RESERVED_FILES, file_limit, on_disk},
    net::listener_kind::ListenerKind,
    net::socket::{BoundSocket, ListenAddress},
    node::ServerNode,
    options::{NewMember, QUOTA, ServerOptions},
    watch::driver::NOTIFY_INTERVAL,
    write::threads::WriteThreads,
};
