//! The result of reading logs. Its serialized form is the JSON of `ekutl logs`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use serde::{Serialize, Serializer};

use super::Time;
use crate::base::causes::CauseId;
use crate::base::excerpt::{Excerpt, Url};

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ServerLogReport {
    /// The members whose logs were read, by name.
    pub(crate) members: Vec<LoggedMember>,
    /// The stand-ins for the records whose member is unknown.
    #[serde(skip)]
    pub(crate) unattributed: Vec<LoggedMember>,
    pub(crate) problems: Vec<LogProblem>,
    pub(crate) events: Vec<LogEvent>,
    pub(crate) slow_requests: SlowRequests,
    pub(crate) leaders: Vec<Leader>,
    /// How often each kind of harmless warning appeared.
    pub(crate) harmless: BTreeMap<&'static str, u64>,
    pub(crate) lines: Lines,
    /// Several members share a file without a prefix, so most records have no known member.
    pub(crate) interleaved: bool,
    /// What limits this report, such as a truncated file.
    pub(crate) notes: Vec<String>,
    /// The warnings that have no rule. The latest comes first.
    pub(crate) warnings: Vec<Warning>,
    pub(crate) starter_errors: Vec<StarterError>,
    pub(crate) settings: Settings,
    /// The notes about inputs that were not read to their end.
    #[serde(skip)]
    pub(crate) unread: Vec<String>,
}

impl ServerLogReport {
    /// Returns the members, and the stand-ins for unknown ones.
    pub(crate) fn authors(&self) -> impl Iterator<Item = &LoggedMember> + Clone {
        self.members.iter().chain(&self.unattributed)
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct Warning {
    pub(crate) message: Excerpt,
    /// The error of the latest record.
    pub(crate) error: Option<Excerpt>,
    pub(crate) members: BTreeSet<String>,
    #[serde(flatten)]
    pub(crate) span: LogSpan,
}

/// The last error of the program that starts etcd. No successful start follows it.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct StarterError<T = Excerpt> {
    /// The host or Pod in the prefix.
    pub(crate) source: Option<String>,
    pub(crate) program: Option<String>,
    pub(crate) text: T,
    /// It is only systemd's report that the unit failed, and names no cause.
    #[serde(skip)]
    pub(crate) is_status: bool,
    #[serde(flatten)]
    pub(crate) span: LogSpan,
}

#[derive(Debug, Serialize)]
pub(crate) struct Settings {
    /// In time order.
    pub(crate) changed: Vec<SettingChange>,
    pub(crate) different: Vec<SettingDifference>,
}

/// A setting that differs from the member's previous start.
#[derive(Debug, Serialize)]
pub(crate) struct SettingChange {
    pub(crate) member: String,
    pub(crate) setting: &'static str,
    pub(crate) from: String,
    pub(crate) to: String,
    #[serde(flatten)]
    pub(crate) span: LogSpan,
}

/// A setting that should agree between the last starts of a cluster's members, but does not.
#[derive(Debug, Serialize)]
pub(crate) struct SettingDifference {
    pub(crate) setting: &'static str,
    /// The value of each member.
    pub(crate) values: BTreeMap<String, String>,
}

/// A member or cluster ID, which is printed in hexadecimal.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Id(pub(crate) u64);

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:x}", self.0)
    }
}

impl Serialize for Id {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// When and how often something was logged, and where the first of those records is.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct LogSpan {
    pub(crate) first: Time,
    pub(crate) last: Time,
    pub(crate) count: u64,
    #[serde(serialize_with = "text")]
    pub(crate) file: Arc<str>,
    pub(crate) line: u64,
}

impl LogSpan {
    pub(super) fn at(time: Time, file: &Arc<str>, line: u64) -> Self {
        Self { first: time, last: time, count: 1, file: file.clone(), line }
    }

    /// Adds a record of the same file.
    pub(super) fn add(&mut self, time: Time, line: u64) {
        if time < self.first {
            self.first = time;
            self.line = line;
        }
        self.last = self.last.max(time);
        self.count += 1;
    }

    pub(super) fn merge(&mut self, other: &Self) {
        if other.first < self.first {
            self.first = other.first;
            self.file = other.file.clone();
            self.line = other.line;
        }
        self.last = self.last.max(other.last);
        self.count += other.count;
    }
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct LoggedMember {
    /// If the logs have no name, this is a peer address, a host, an ID or a file name.
    pub(crate) name: String,
    /// The latest ID. A member gets a new one when it is replaced.
    pub(crate) id: Option<Id>,
    pub(crate) cluster_id: Option<Id>,
    pub(crate) version: Option<String>,
    pub(crate) first: Time,
    pub(crate) last: Time,
    pub(crate) files: Vec<String>,
    pub(crate) last_start: Option<Start>,
    /// When the defragmentation began that still runs at the end of the log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) defragmenting_since: Option<Time>,
    #[serde(skip)]
    pub(crate) activity: Vec<SlowActivity>,
}

/// A start of a member, and what became of that process.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Start {
    pub(crate) time: Time,
    /// When it first reached a quorum.
    pub(crate) ready: Option<Time>,
    /// When it was asked to stop.
    pub(crate) stopped: Option<Time>,
    /// Why it exited by itself. The problem of this kind has the details.
    pub(crate) failure: Option<CauseId>,
    /// By etcd's field name. Lists are joined with commas, and durations have a unit.
    pub(crate) settings: BTreeMap<&'static str, String>,
    /// The exact values of the settings that are lists of URLs. Those in `settings` are redacted.
    #[serde(skip)]
    pub(crate) urls: BTreeMap<&'static str, Vec<Url>>,
    /// When this or an earlier start created a new WAL, although the member had served before.
    #[serde(skip)]
    pub(crate) lost_data: Option<Time>,
    /// Since when it has been receiving a snapshot, which it needs before it can serve.
    #[serde(skip)]
    pub(crate) receiving_since: Option<Time>,
    /// How often it has begun to receive a snapshot.
    #[serde(skip)]
    pub(crate) transfers: u32,
}

impl Start {
    /// Returns a setting as the value of its flag, with exact URLs.
    pub(crate) fn flag_value(&self, name: &str) -> Option<String> {
        match self.urls.get(name) {
            Some(urls) => Some(Vec::from_iter(urls.iter().map(Url::exact)).join(",")),
            None => self.settings.get(name).cloned(),
        }
    }
}

/// The slowness of a member in a short period.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SlowActivity {
    pub(crate) time: Time,
    pub(crate) slow_requests: u64,
    pub(crate) slow_syncs: u64,
}

/// What a problem did to the process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum ProblemPhase {
    Exit,
    FailedStart,
    Running,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct LogProblem {
    pub(crate) kind: CauseId,
    pub(crate) phase: ProblemPhase,
    /// The member that logged it.
    pub(crate) member: String,
    pub(crate) peer: Option<String>,
    /// The hosts on the other side of rejected connections.
    pub(crate) addresses: Vec<String>,
    /// etcd says that it rejected these connections on its client port.
    #[serde(skip)]
    pub(crate) on_client_port: bool,
    /// The user who was denied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) user: Option<Excerpt>,
    /// That user was denied a write, and not only reads.
    #[serde(skip)]
    pub(crate) has_denied_write: bool,
    #[serde(flatten)]
    pub(crate) span: LogSpan,
    /// The time of the record that shows the end, if there is one.
    pub(crate) ended: Option<Time>,
    /// A problem that ended and came back has several periods.
    pub(crate) periods: Vec<Period>,
    /// How long the member's log continues after the last occurrence.
    pub(crate) quiet_seconds: u64,
    /// It occurred in the member's latest process.
    pub(crate) since_last_start: bool,
    /// etcd's error, without secrets.
    pub(crate) detail: Option<Excerpt>,
    #[serde(rename = "longestSeconds", serialize_with = "seconds")]
    pub(crate) longest: Option<Duration>,
    pub(crate) meaning: &'static str,
    pub(crate) next_step: &'static str,
}

#[derive(Debug, Serialize)]
pub(crate) struct Period {
    pub(crate) first: Time,
    pub(crate) last: Time,
    pub(crate) ended: Option<Time>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum EventKind {
    Started,
    FailedStart,
    Stopped,
    Exited,
    /// Several starts in a row, each of which ran for a while and ended in the same way.
    CrashLoop,
    ForcedNewCluster,
    Election,
    Handover,
    /// A leader for which the logs show neither an election nor a handover. Its own log would be
    /// needed to tell.
    Leader,
    Added,
    AddedLearner,
    Promoted,
    Updated,
    Removed,
    Defragmented,
    ReceivedSnapshot,
}

#[derive(Debug, Serialize)]
pub(crate) struct LogEvent {
    pub(crate) kind: EventKind,
    /// The member that it happened to.
    pub(crate) member: String,
    /// The rest of a sentence that starts with the member's name.
    pub(crate) text: String,
    #[serde(flatten)]
    pub(crate) span: LogSpan,
}

/// How a member came to lead.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum LeaderChange {
    /// An election after a timeout.
    Election,
    /// A planned transfer.
    Handover,
    /// A running member saw the change, but not its cause.
    Unknown,
    /// A starting member found this leader, or elected it.
    Startup,
}

#[derive(Debug, Serialize)]
pub(crate) struct Leader {
    pub(crate) term: u64,
    pub(crate) id: Id,
    pub(crate) name: String,
    pub(crate) time: Time,
    pub(crate) change: LeaderChange,
}

#[derive(Debug, Default, Serialize)]
pub(crate) struct SlowRequests {
    /// The requests with large responses, by member and prefix. The most bytes come first.
    pub(crate) expensive: Vec<Expensive>,
    pub(crate) members: Vec<SlowCounts>,
    /// All slow requests, by member and method. The most frequent come first.
    pub(crate) methods: Vec<SlowMethod>,
}

#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SlowMethod {
    pub(crate) member: String,
    /// The name in the gRPC API, such as `Range`.
    pub(crate) method: String,
    #[serde(flatten)]
    pub(crate) span: LogSpan,
    #[serde(rename = "longestSeconds", serialize_with = "seconds")]
    pub(crate) longest: Option<Duration>,
    /// The host that sent the most. etcd logs it only for the slowest requests.
    pub(crate) main_client: Option<String>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Expensive {
    pub(crate) member: String,
    /// With etcd's escapes. It is empty for the whole key space, and `None` if it was not logged.
    pub(crate) prefix: Option<String>,
    #[serde(flatten)]
    pub(crate) span: LogSpan,
    pub(crate) total_bytes: u64,
    pub(crate) max_bytes: u64,
    pub(crate) max_keys: u64,
    #[serde(rename = "longestSeconds", serialize_with = "seconds")]
    pub(crate) longest: Option<Duration>,
    pub(crate) clients: Vec<String>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SlowCounts {
    pub(crate) member: String,
    pub(crate) expensive: u64,
    /// Reads and writes with small responses.
    pub(crate) waited: u64,
    /// Compactions, auth requests, and records that were cut before the size.
    pub(crate) other: u64,
    /// How many of all these ended with an error.
    pub(crate) failed: u64,
    /// How often the leader did not confirm a read within 500 ms.
    pub(crate) read_retries: u64,
    #[serde(rename = "longestWaitSeconds", serialize_with = "seconds")]
    pub(crate) longest_wait: Option<Duration>,
}

/// Counts of the lines that are not blank.
#[derive(Debug, Clone, Copy, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Lines {
    pub(crate) etcd: u64,
    pub(crate) other: u64,
    pub(crate) too_long: u64,
    /// Those of etcd's lines whose JSON is incomplete.
    pub(crate) cut: u64,
}

fn text<S: Serializer>(text: &str, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(text)
}

fn seconds<S: Serializer>(time: &Option<Duration>, serializer: S) -> Result<S::Ok, S::Error> {
    time.map(|time| time.as_secs_f64()).serialize(serializer)
}
