//! A gRPC server built directly on hyper.
//!
//! Register each method in a [`MethodTable`] with [`MethodTable::unary`],
//! [`MethodTable::server_stream`] or [`MethodTable::bidi`], then pass accepted streams to
//! [`connection`]. Handlers share an `Rc<S>` and never move between threads. [`Admit`] runs before
//! every handler.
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

pub use transport::body::ResponseBody;
pub use transport::call::ServerCall;
pub use transport::connection::{Served, TransportLimits, TransportStop, connection};
pub use transport::frame::Encoded;
pub(crate) use transport::frame::HandlerReply;
pub use transport::hooks::Admit;
pub(crate) use transport::hooks::CallOutcome;
pub(crate) use transport::reply_queue::{ReplyFrame, ReplyQueue, StreamedPart};
pub use transport::router::MethodTable;
pub(crate) use transport::stream::StreamClosed;
pub use transport::stream::{Incoming, Outgoing};
pub use transport::wait::PingAcks;
