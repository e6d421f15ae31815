//! A gRPC server built directly on hyper.
//!
//! Register each method in a [`Table`] with [`Table::unary`], [`Table::server_stream`] or
//! [`Table::bidi`], then pass accepted streams to [`connection`]. Handlers share an `Rc<S>` and
//! never move between threads. [`Admit`] runs before every handler.
//!
//! Status codes and messages match grpc-go 1.82, which etcd 3.7 uses.
//!
//! # Cancellation
//!
//! A handler is dropped at its current `await` when the client cancels or the deadline passes.
//!
//! # Why not tonic
//!
//! A prototype on tonic's server used 2.5 times the CPU per put. All RPCs use this layer, so there
//! is one set of limits and error strings.

pub(crate) mod services;
pub(crate) mod transport;

pub use transport::body::Body;
pub use transport::call::Call;
pub use transport::connection::{Limits, Served, Stop, connection};
pub use transport::frame::Encoded;
pub(crate) use transport::frame::Reply;
pub use transport::hooks::Admit;
pub(crate) use transport::hooks::Ended;
pub(crate) use transport::reply_queue::{Gap, ReplyFrame, ReplyQueue};
pub use transport::router::Table;
pub(crate) use transport::stream::StreamClosed;
pub use transport::stream::{Incoming, Outgoing};
pub use transport::wait::PingAcks;
