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
mod bootstrap;
mod cluster;
mod concurrency;
mod controls;
pub mod embedded;
mod error;
pub(crate) mod gateway;
#[doc(hidden)]
pub mod grpc;
mod lessor;
mod maintenance;
mod metrics;
mod net;
mod node;
mod options;
mod paths;
#[doc(hidden)]
pub mod read;
mod released;
mod request_log;
mod state;
mod sync;
#[doc(hidden)]
pub mod watch;
mod write;

pub(crate) use bootstrap::data::Data;
pub(crate) use bootstrap::owned_directory::{OwnedDirectory, guarded};
pub(crate) use bootstrap::root_password::{require_root_password, saved_root_password};
pub(crate) use bootstrap::seed::{
    PASSWORD_FILE, STAGING_DIR, create_seeded, existing_root_password,
};
pub(crate) use bootstrap::seed_file::read_seed;
pub(crate) use metrics::MetricsText;
pub(crate) use net::listener::ServerBuilder;
pub(crate) use net::supervisor::{Launch, Supervisor};
pub(crate) use net::tls::TlsListener;
pub(crate) use options::GRPC_OVERHEAD_BYTES;
pub(crate) use request_log::{Entry as RequestEntry, RequestLine, RequestSink};

#[doc(hidden)]
pub use self::{
    bootstrap::error::Error,
    bootstrap::from_backup::{Error as FromError, is_write_error, on_backup},
    bootstrap::refused::Refused as DirectoryRefused,
    bootstrap::start::{Parts, start},
    cluster::downgrade::{Downgrade, Refused as DowngradeRefused},
    cluster::features::{FEATURES, Feature},
    cluster::members::{Cluster, MemberChange, Refused as MembersRefused, Rules},
    cluster::version::VERSION,
    error::{Refused, texts},
    lessor::{Lessor, Renewal, TimeToLive},
    maintenance::auto_compact::{Compactor, Retention},
    maintenance::hashes::CompactionHash,
    maintenance::snapshot::{Pending, Snapshots},
    metrics::{Tally, Traffic},
    net::context::{Local, Rules as LocalRules},
    net::listener::{GRACE, Listen, RESERVED_FILES, Serving, file_limit, on_disk, serve},
    net::listener_kind::ListenerKind,
    net::socket::{Address, Socket, SocketFile},
    node::{DefragmentError, Ids, Node, NodeStatus, REQUEST_TIMEOUT},
    options::{MAX_REQUEST_BYTES, NewMember, Options, QUOTA},
    state::{AppliedBatch, ClusterState, Inbox, Interest, RunState, State},
    watch::driver::NOTIFY_INTERVAL,
    write::apply::{Applier, ApplyOptions},
    write::batch::{BatchResult, Changes, LeaseChange, LeaseHook, RangeFn},
    write::entry::UnsupportedEntry,
    write::persist::{Durable, Persister},
    write::propose::{ClusterChange, Conf, Outcome, Proposal, Unanswered, Waiter, WriteRequest},
    write::threads::Running,
};
#[doc(hidden)]
pub use released::*;
