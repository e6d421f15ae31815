//! What a record proves. Facts are all that is kept of the records until every file is read.

use std::hash::{BuildHasher, Hasher};
use std::time::Duration;

use foldhash::fast::FixedState;

use crate::base::causes::CauseId;
use crate::base::excerpt::{Excerpt, truncate};
use crate::deployment::server_log::history::settings::LoggedSettings;
use crate::deployment::server_log::report::{EventKind, LogSpan};

/// The most remote addresses that a problem or an expensive request lists.
const MAX_ADDRESSES: usize = 8;

/// The records of one start, in their order. Each can be absent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StartStep {
    Process,
    Server,
    NewWal,
    ExistingWal,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ExitSource {
    /// A message that only a failed start prints.
    Startup,
    Record,
    /// Go's output, which can repeat a record.
    Panic,
    /// The fatal error of a program that embeds etcd, which can repeat a record.
    Starter,
    /// systemd's report, which can repeat any of the others.
    Systemd,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct LoggedExit {
    pub(crate) kind: CauseId,
    pub(crate) source: ExitSource,
    pub(crate) detail: Excerpt,
}

/// How well a message proves its problem, from weakest to strongest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Proof {
    /// It is normal for a moment, as in every election.
    IfLasting,
    /// It comes from a periodic check, whose result can be some seconds old.
    Periodic,
    Direct,
}

/// Records with the same subject are counted as one problem.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct ProblemSubject {
    pub(crate) kind: CauseId,
    pub(crate) peer: Option<u64>,
    /// Tells different errors of one kind apart.
    pub(crate) variant: u64,
}

impl ProblemSubject {
    pub(crate) fn new(kind: CauseId, peer: Option<u64>) -> Self {
        Self { kind, peer, variant: 0 }
    }

    pub(crate) fn with_error(self, error: &str) -> Self {
        Self { variant: wording_hash(error), ..self }
    }

    pub(crate) fn with_user(self, name: &str) -> Self {
        Self { variant: FixedState::default().hash_one(name), ..self }
    }
}

/// Ignores words with digits, because times, ports and indexes change with each attempt.
pub(crate) fn wording_hash(text: &str) -> u64 {
    let mut hasher = FixedState::default().build_hasher();
    let words = text.as_bytes().split(|byte| *byte == b' ');
    words.filter(|word| !word.iter().any(u8::is_ascii_digit)).for_each(|it| hasher.write(it));
    hasher.finish()
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Symptom {
    pub(crate) subject: ProblemSubject,
    pub(crate) proof: Proof,
    pub(crate) detail: Option<Excerpt>,
    pub(crate) longest: Option<Duration>,
    pub(crate) addresses: Vec<String>,
    pub(crate) on_client_port: bool,
    pub(crate) user: Option<Excerpt>,
}

impl Symptom {
    pub(crate) fn new(subject: ProblemSubject, proof: Proof) -> Self {
        Self {
            subject,
            proof,
            detail: None,
            longest: None,
            addresses: Vec::new(),
            on_client_port: false,
            user: None,
        }
    }
}

/// A member's claim that `id` leads in `term`.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Sighting {
    pub(crate) term: u64,
    pub(crate) id: u64,
    /// The leader logged this at the moment when it won.
    pub(crate) is_win: bool,
    /// The time is exact only to the second.
    pub(crate) is_coarse: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum LogFact {
    Start {
        step: StartStep,
        version: Option<String>,
    },
    /// A start on a temporary copy of the data.
    ThrowawayStart,
    Settings(LoggedSettings),
    Ready,
    /// The member works on its data, in a log that begins after its start.
    Working,
    Signal(&'static str),
    Closing,
    Exit(LoggedExit),
    Leader(Sighting),
    /// An election timeout, or a vote that only a timeout leads to, in this term.
    Timeout(u64),
    Handover {
        term: u64,
        to: u64,
    },
    Membership {
        change: EventKind,
        id: Option<u64>,
    },
    Event(EventKind),
    ReceivingSnapshot,
    DefragStart,
    DefragEnd,
    Symptom(Box<Symptom>),
    PeerActive(u64),
    Disarmed(CauseId),
}

/// A fact with its writer and its place.
#[derive(Debug)]
pub(crate) struct FactMark {
    pub(crate) writer: usize,
    pub(crate) span: LogSpan,
    pub(crate) fact: LogFact,
}

/// Removes the port, which differs for each connection.
pub(crate) fn host_of(address: &str) -> &str {
    truncate(address.rsplit_once(':').map_or(address, |it| it.0), 64)
}

pub(crate) fn add_address(addresses: &mut Vec<String>, host: &str) {
    if !host.is_empty() && addresses.len() < MAX_ADDRESSES && !addresses.iter().any(|it| it == host)
    {
        addresses.push(host.to_owned());
    }
}
