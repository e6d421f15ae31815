//! Reads the logs of etcd servers, and reports what happened to their cluster.
//!
//! ```text
//!  files      find the files and unpack them
//!  parse      split them into lines, and find etcd's record in each
//!  classify   separate the programs in a file, date each line, and look up its message
//!  collect    keep what it proves, in bounded memory
//!  attribute  decide which member wrote what
//!  history    replay the facts of all files in time order
//! ```
//!
//! Conclusions are drawn only in the last two steps, so the order of the files does not matter.
//!
//! Logs contain passwords and tokens. A [`ServerLogReport`] holds only chosen fields, and each
//! error text in it is an [`Excerpt`](crate::base::excerpt::Excerpt). Its other strings can still
//! contain control characters.

mod absence;
mod attribute;
mod classify;
mod collect;
mod files;
mod history;
mod parse;
mod report;
mod time;

pub(crate) use collect::requests::{RequestCoverage, RequestReport, RequestRow};
pub(crate) use files::{Error, LogReader, LogTimeRange, fuzz, is_server_log};
pub(crate) use parse::lines::MAX_LINE_BYTES;
pub(crate) use report::{
    EventKind, LeaderChange, LogEvent, LogProblem, LogSpan, LoggedMember, ProblemPhase,
    ServerLogReport, SlowActivity, SlowMethod, StarterError,
};
pub(crate) use time::Time;

/// A member that needs more snapshot transfers than this to join is failing, not catching up.
pub(crate) const MAX_TRANSFERS: u32 = 2;
