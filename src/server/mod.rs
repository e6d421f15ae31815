//! A server of one node: a request's way through, one file a step.
//!
//! ```text
//!   runtime 0..n     grpc -> validate -> propose            one current-thread runtime a core
//!        |  one channel of proposals
//!   persist thread   index and term, one write, one sync -> Durable
//!        |  at most a few batches ahead
//!   apply thread     entries in turn -> one view published -> leases, events, replies: ONE message
//!        |                                                     to each runtime that it concerns
//!   commit thread    rows and consistent index to the file (`store::Background`)
//! ```
//! Reads never enter the log: with one voter what is applied is linearizable, and [`Node::view`] is
//! what is applied.
//!
//! To use it: [`start`] a directory, [`Parts::run`] it; each runtime [`Node::join`]s and empties its
//! [`Inbox`]; [`Node::propose`] takes a [`Checked`] request and gives its [`Outcome`]; the end is
//! [`Running::stop`]. A failed write or sync stops the server ([`Node::ended`]), and nothing of what
//! was under way is acknowledged.
//!
//! A directory that is there is taken up by `recover`, whichever etcd from 3.4 to 3.7 wrote it, and
//! keeps the version it was found with.

pub(crate) mod auth;
mod bootstrap;
mod cluster;
mod concurrency;
pub mod embedded;
mod error;
pub(crate) mod gateway;
pub mod grpc;
mod lessor;
mod maintenance;
mod metrics;
mod net;
mod node;
pub mod read;
mod state;
pub mod watch;
mod write;

pub use crate::disk::ignore_signal;
pub use bootstrap::from_backup::{Error as FromError, of_writing, on_backup};
pub use bootstrap::recover::Refused as DirectoryRefused;
pub use bootstrap::start::{Error, MAX_REQUEST_BYTES, NewMember, Options, Parts, QUOTA, start};
pub use cluster::downgrade::{Downgrade, Refused as DowngradeRefused};
pub use cluster::features::{FEATURES, Feature};
pub use cluster::members::{Cluster, MemberChange, Refused as MembersRefused, Rules};
pub use error::{Refused, texts};
pub use lessor::{Left, Lessor, Renewal};
pub use maintenance::auto_compact::{Compactor, Retention};
pub use maintenance::hashes::Kept;
pub use maintenance::snapshot::{Pending, Snapshots};
pub use metrics::{Tally, Traffic};
pub use net::context::{Local, Rules as LocalRules};
pub use net::http::VERSION;
pub use net::listener::{Door, GRACE, Listen, OWN_FILES, Serving, file_limit, on_disk, serve};
pub use net::socket::{Address, Socket, SocketFile};
pub use node::{Defragment, Facts, Ids, Node, PATIENCE};
pub use state::{Done, Inbox, Interest, Known, Life, State};
pub use watch::driver::NOTIFY_INTERVAL;
pub use write::apply::{Applier, Applying, Changes, LeaseChange, LeaseHook, RangeFn, Stepped};
pub use write::entry::Unserved;
pub use write::persist::{Durable, Persister};
pub use write::propose::{Checked, ClusterChange, Conf, Outcome, Proposal, Unanswered, Waiter};
pub use write::threads::Running;
