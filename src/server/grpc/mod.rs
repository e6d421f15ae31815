//! Step 1: gRPC over hyper, by hand. Protobuf in, protobuf out, no decisions.
//!
//! ```text
//!  socket -> serve: HTTP/2 or HTTP/1 by its first bytes
//!                     | h2                          | h1
//!              table: by path, the method      the HTTP handler (health, version, metrics)
//!                     |
//!              frame: one message read, unzipped, decoded
//!                     |
//!              call: the handler, an async fn   Request -> Result<Reply, Refused>
//!                     |
//!              body: frames of replies, then trailers grpc-status, grpc-message
//! ```
//! A method is one line of a [`Table`]: [`Table::unary`], [`Table::server_stream`] or
//! [`Table::bidi`] with an `async fn`. The handler's state is the runtime's own (`Rc<S>`): nothing
//! here crosses a thread. What a service may not do before its handler runs (a leader asked for, an
//! unreadable version) is judged by the state's [`Admit`].
//!
//! As grpc-go 1.82, which etcd 3.7 is built on, in codes and texts. Unlike it, a call that breaks
//! off or outlives its deadline is dropped where it waits: a handler is cancelled at any `await`.

pub(crate) mod services;
pub(crate) mod transport;

pub use transport::body::Body;
pub use transport::call::Call;
pub use transport::coalesce::Answers;
pub use transport::connection::{Limits, Served, Stop, connection};
pub use transport::frame::{Encoded, Reply};
pub use transport::router::{Admit, Ended, Table};
pub use transport::stream::{Gone, Incoming, Outgoing};
