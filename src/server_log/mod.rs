//! Reads the logs of etcd servers, and reports what happened to their cluster.
//!
//! ```text
//!  files, lines     find the files, unpack them and split them into lines
//!  wrapper, record  find etcd's record behind a prefix or in an export (with quoted and labels)
//!  scan             separate the programs in a file (with crash and starter), and date every line
//!  messages         look the message up in the table of known ones
//!  collect          keep what it proves, in bounded memory (in marks, slow and warnings)
//!  writers          keep the evidence of who wrote it (with identity and copies)
//!  members, roster  decide which member wrote what
//!  history          replay the facts of all files in time order
//! ```
//!
//! Conclusions are drawn only in the last two steps, so the order of the files does not matter.
//!
//! Logs contain passwords and tokens. A [`Report`] holds only chosen fields, and each error text in
//! it has passed through `redact`. Its strings can still contain control characters.

mod absence;
mod collect;
mod copies;
mod crash;
mod episodes;
mod fact;
mod fields;
mod files;
mod history;
mod identity;
mod labels;
mod leaders;
mod lines;
mod marks;
mod members;
mod messages;
mod pattern;
mod problem;
mod quoted;
mod record;
mod redact;
mod report;
mod restarts;
mod roster;
mod scan;
mod settings;
mod slow;
mod starter;
mod throwaway;
mod time;
mod timeline;
mod warnings;
mod wrapper;
mod writers;

pub(crate) use files::{Error, LogReader, Options, fuzz, is_server_log};
pub(crate) use lines::MAX_LINE_BYTES;
pub(crate) use report::{
    Activity, Event, EventKind, LeaderChange, Member, Phase, Problem, Report, Span, StarterError,
};
pub(crate) use time::Time;
