//! Logs the requests of clients, in two forms.
//!
//! ```text
//!  stats     etcd's `request stats` line, at debug level or for a slow unary call
//!  recorder  a `RequestEntry` for each call, watcher and keepalive, for `--log-requests`
//! ```
//! Neither form holds a value, a password or a token. Both name each field that they show, so a
//! field that is added to a request stays hidden.

mod describe;
mod entry;
mod etcd_text;
mod recorder;
mod replies;
pub(super) mod stats;
mod watch;

pub(crate) use entry::{RequestEntry, RequestLine, RequestSink};
pub(super) use recorder::CallRecorder;
