//! Reads the logs of etcd servers, and reports what happened to their cluster.
//!
//! ```text
//!  files, lines     find the files, decompress them and split them into lines
//!  wrapper, record  find etcd's record behind a prefix, and read its header
//!  scan, crash      separate the programs in a file, and give every line a time
//!  messages         look the message up in the table of known ones
//!  collect          keep what it proves, in bounded memory (in marks and slow)
//!  members          decide which member wrote what
//!  history          replay the facts of all files in time order (with leaders and episodes)
//! ```
//!
//! Conclusions are drawn only in the last two steps, so the order of the files does not matter.
//!
//! Logs contain passwords and tokens. A [`Report`] holds only chosen fields, and each error text in
//! it has passed through `redact`. Its strings can still contain control characters.

mod collect;
mod crash;
mod episodes;
mod fact;
mod fields;
mod files;
mod history;
mod leaders;
mod lines;
mod marks;
mod members;
mod messages;
mod pattern;
mod problem;
mod record;
mod redact;
mod report;
mod scan;
mod slow;
mod time;
mod timeline;
mod wrapper;

pub(crate) use files::{Error, LogReader, Options, fuzz, is_server_log};
pub(crate) use lines::MAX_LINE_BYTES;
pub(crate) use problem::ProblemKind;
pub(crate) use report::{
    Activity, Event, EventKind, LeaderChange, Member, Phase, Problem, Report, Span,
};
pub(crate) use time::Time;
