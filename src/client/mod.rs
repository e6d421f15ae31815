//! An asynchronous etcd client with load balancing, safe retries and automatic login.
//!
//! [`Client`] has a method for each RPC. Requests and replies are the protobuf messages in
//! [`pb`](crate::pb). Calls must run inside a tokio runtime, which may be single-threaded.
//!
//! ```no_run
//! use std::time::Duration;
//!
//! use etcdkit::client::{Client, Config};
//!
//! # async fn example() -> Result<(), etcdkit::client::Error> {
//! let client = Client::new(Config {
//!     endpoints: vec!["10.0.0.1:2379".into(), "10.0.0.2:2379".into()],
//!     call_timeout: Some(Duration::from_secs(5)),
//!     ..Config::default()
//! })?;
//!
//! client.set("color", "red").await?;
//! assert_eq!(client.get("color").await?.unwrap().value, "red");
//! # Ok(()) }
//! ```
//!
//! # Where to start
//!
//! | task | API |
//! |---|---|
//! | Read or write one key | [`Client::get`], [`Client::set`], [`Client::delete`] |
//! | Compare and swap | [`TxnRequest::new`](crate::pb::etcdserverpb::TxnRequest::new) |
//! | Read a large range | [`Client::pages`] |
//! | Follow changes | [`Client::watch`], [`Syncer`] |
//! | Keep a lease alive | [`Client::keep_alive`], [`Session`] |
//! | Coordinate processes | [`LockGuard`], [`Mutex`], [`Election`], [`transact`] |
//! | Back up a member | [`Client::save_snapshot`] |
//! | Find and reach a cluster | [`discover()`], [`Tls`], [`Identity`], [`Proxy`] |
//! | Handle partitions and restores | [`ClientBuilder::check_members`], [`ClientBuilder::detect_restores`] |
//!
//! # Retries
//!
//! Calls go to the endpoints in turn. A read that fails on one endpoint is retried on the others. A
//! write is retried only if it was certainly not applied, or if applying it twice is harmless.
//! Otherwise it fails, and [`Error::outcome`] says whether it may have taken effect.
//!
//! If no endpoint accepts a connection, a call fails with [`Error::Unreachable`] after trying each
//! once. Use [`Client::wait_for_ready`] to keep trying, as clientv3 does.
//!
//! # Logging
//!
//! The client emits [`tracing`] events with targets under `etcdkit::client`. A lost connection or
//! a stray endpoint is a `WARN` event, and a reconnection is `INFO`. Each attempt, retry, login,
//! failed connection and interrupted or resumed stream is `DEBUG`. Events hold no keys or values,
//! and nothing from the [`Identity`].
//!
//! # Cancellation
//!
//! Dropping a future cancels its call, but a write that was already sent may still be applied. The
//! connections close when the last clone of the client and its last stream are dropped.

mod builder;
pub(crate) mod choice;
mod cluster;
mod concurrency;
mod config;
mod error;
mod grpc;
mod kv;
mod layers;
mod monitoring;
mod rpc;
pub(crate) mod snapshot;
mod state;
mod transport;
mod watch;

pub use crate::pb::status::Code;
pub use builder::ClientBuilder;
pub use cluster::discover::{DiscoverError, Resolver, Srv, discover};
pub(crate) use cluster::history::ClusterHistory;
pub(crate) use cluster::{members, reconfigure};
pub use concurrency::election::{Election, Observer, leader};
pub use concurrency::keepalive::{KeepAlive, KeepAliveError};
pub use concurrency::lock_guard::LockGuard;
pub use concurrency::loss::LockLost;
pub use concurrency::mutex::Mutex;
pub use concurrency::session::{RecipeError, Session};
pub use concurrency::stm::{Commit, Isolation, Stm, transact};
pub use config::{Config, Identity, Keepalive, Retried, RetryCallback, Tls};
pub use error::{Cause, ConfigError, Error, Failure, Outcome, Status};
pub use kv::keys::{next_key, prefix_end};
pub use kv::pages::Pages;
pub(crate) use kv::range_cursor::RangeCursor;
pub(crate) use kv::range_reader::RangeReader;
pub use kv::syncer::Syncer;
pub(crate) use monitoring::held::HeldConnection;
pub(crate) use monitoring::ports::peer_cluster_id;
pub(crate) use monitoring::prometheus;
pub(crate) use rpc::pipeline::{MAX_IN_FLIGHT, Pipeline};
pub use rpc::stream::Messages;
pub use rpc::unary::Client;
pub use snapshot::{SaveError, Saved, Saving};
pub use state::login::LoggedIn;
pub use transport::blocking::run_on_thread;
pub use transport::dial::Peer;
pub use transport::endpoint::Endpoint;
pub(crate) use transport::endpoint::remove_logins;
pub use transport::proxy::Proxy;
pub(crate) use watch::{ConnectionId, PinnedWatch};
pub use watch::{WatchError, Watcher};
