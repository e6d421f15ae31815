//! Describes requests in one line, for `ekd --log-requests` and `ek-dump-logs -w table`.
//!
//! A description never holds a value, a password, a password hash or a token. The code names each
//! field that it shows, so a field that is added to a request stays hidden.

pub(crate) mod reply;
mod requests;
pub(crate) mod txn;
mod wal_entry;
mod words;

pub(crate) use requests::Describe;
pub(crate) use wal_entry::EntryText;
pub(crate) use words::{EscapedKeys, RequestWords, escaped};
