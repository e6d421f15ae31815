//! Collects the evidence of who wrote each record. `members` draws the conclusions.
//!
//! Few records name their member, so the others depend on their neighbors:
//!
//! ```text
//!  stream  the lines of one file that have the same prefix
//!  run     a section of a stream in which time keeps its direction; a joined log starts a new one
//!  part    a section of a run, up to a start under another name
//!  writer  the records of a part that state the same name and ID, which is usually none
//! ```
//!
//! A stream is mixed if two members wrote to one of its runs at once. Neighbors then prove nothing,
//! not even in the other runs, which in an unsorted export are only a few lines long.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use regex::Regex;

use crate::base::excerpt::truncate;
use crate::base::text::initial_cluster;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::classify::pattern::split_at;
use crate::deployment::server_log::parse::fields::FieldValue;
use crate::deployment::server_log::parse::record::RecordFormat;

/// The most writers, names and addresses that are remembered.
const MAX_ENTRIES: usize = 50_000;
const MAX_NAME_BYTES: usize = 255;
/// The threads of one process can log this far out of order.
const MAX_DISORDER: Duration = Duration::from_secs(1);
const USUAL_DISORDER: Duration = Duration::from_millis(5);
/// A process that began a start this recently, and logged no result, is still running.
const START_TIME: Duration = Duration::from_secs(10);

/// Where a stream comes from.
#[derive(Debug)]
pub(crate) struct Origin {
    /// The first part of the stream.
    pub(crate) stream: usize,
    pub(crate) file: Arc<str>,
    /// See [`file_family`].
    pub(crate) family: String,
    /// The host or Pod in the prefix.
    pub(crate) source: String,
}

/// Returns what the rotated files of one log have in common.
pub(crate) fn file_family(file: &str) -> String {
    static ROTATION: LazyLock<Regex> = LazyLock::new(|| {
        let dated = "-[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9.-]+";
        // Also ignore the UID in the path, because a static Pod gets a new UID whenever its
        // manifest changes.
        let numbered = "(^|(_[0-9a-f-]{32,36}/etcd)?/)[0-9]+";
        let pattern =
            format!(r"({numbered}|{dated})?\.log([.-][^/]*)?$|(\.[0-9]+)?(\.gz|\.zst|\.xz)?$");
        Regex::new(&pattern).expect("the pattern is valid")
    });
    ROTATION.replace(file, "").into()
}

#[derive(Debug)]
pub(crate) struct Part {
    pub(crate) origin: Arc<Origin>,
    /// The first part of its run.
    pub(crate) run: usize,
    pub(crate) name: Option<String>,
    /// The latest ID. A member that is replaced gets a new one at its start.
    pub(crate) id: Option<u64>,
    pub(crate) is_proxy: bool,
    pub(crate) records: u64,
    /// How many of the records come from the gRPC library, which a proxy uses too.
    pub(crate) grpc_records: u64,
}

/// What a record states about its writer.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Claim {
    pub(crate) name: Option<String>,
    pub(crate) id: Option<u64>,
    pub(crate) cluster: Option<u64>,
}

impl Claim {
    pub(crate) fn set_name(&mut self, name: FieldValue<'_>) {
        let name = truncate(name.text().trim(), MAX_NAME_BYTES).to_owned();
        self.name = Some(name).filter(|name| !name.is_empty());
    }
}

#[derive(Debug)]
pub(crate) struct Writer {
    pub(crate) part: usize,
    pub(crate) claim: Claim,
    /// Each of its records equals an earlier record of this writer.
    pub(crate) copy_of: Option<usize>,
    pub(crate) times: Option<(Time, Time)>,
}

/// The current position of a stream.
#[derive(Debug, Default)]
pub(crate) struct StreamCursor {
    pub(crate) part: usize,
    /// The writer of the records without a claim.
    pub(crate) writer: usize,
    /// The writer of the latest record with a claim.
    claimant: usize,
    /// The ID of the current process.
    id: Option<u64>,
    /// The ID of the previous part.
    earlier_id: Option<u64>,
    pub(crate) starting_since: Option<Time>,
    pub(crate) has_exited: bool,
    /// Whether the member has logged a stop or a start, and has not been ready since. This is unknown
    /// at the beginning of an excerpt.
    pub(crate) is_restarting: Option<bool>,
    /// The first and the latest time of the run, for zap and for capnslog, which has no zone.
    clocks: [Option<(Time, Time)>; 2],
}

#[derive(Debug, Default)]
pub(crate) struct Writers {
    pub(crate) parts: Vec<Part>,
    pub(crate) writers: Vec<Writer>,
    pub(crate) mixed_streams: BTreeSet<usize>,
    index: BTreeMap<(usize, Claim, Option<usize>), usize>,
    /// The `host:port` of each member's peer URL.
    pub(crate) addresses: BTreeMap<u64, String>,
    pub(crate) names_by_address: BTreeMap<String, String>,
}

impl Writers {
    pub(crate) fn open(&mut self, file: &Arc<str>, source: &str) -> StreamCursor {
        let source = truncate(source, MAX_NAME_BYTES).to_owned();
        let origin = Origin {
            stream: self.parts.len(),
            file: file.clone(),
            family: file_family(file),
            source,
        };
        self.add_part(origin.into(), self.parts.len())
    }

    fn add_part(&mut self, origin: Arc<Origin>, run: usize) -> StreamCursor {
        let part = self.parts.len();
        let writer = self.writers.len();
        self.parts.push(Part {
            origin,
            run,
            name: None,
            id: None,
            is_proxy: false,
            records: 0,
            grpc_records: 0,
        });
        self.writers.push(Writer { part, claim: Claim::default(), copy_of: None, times: None });
        StreamCursor { part, writer, claimant: writer, ..StreamCursor::default() }
    }

    fn split(&mut self, cursor: &mut StreamCursor, run: usize) {
        if self.writers.len() < MAX_ENTRIES {
            *cursor = self.add_part(self.parts[cursor.part].origin.clone(), run);
        } else {
            self.mark_mixed(cursor);
        }
    }

    pub(crate) fn mark_mixed(&mut self, cursor: &StreamCursor) {
        self.mixed_streams.insert(self.parts[cursor.part].origin.stream);
    }

    pub(crate) fn run_of(&self, writer: usize) -> usize {
        self.parts[self.writers[writer].part].run
    }

    /// Starts a new run if the time changes its direction.
    pub(crate) fn advance(&mut self, cursor: &mut StreamCursor, format: RecordFormat, time: Time) {
        let clock = match format {
            RecordFormat::Zap => 0,
            RecordFormat::Capnslog => 1,
            RecordFormat::Raft | RecordFormat::Bare => return,
        };
        let has_turned = cursor.clocks[clock].is_some_and(|(first, latest)| {
            if time < latest {
                // The time falls in a run in which it rose.
                latest.since(first) > USUAL_DISORDER
                    && (time <= first || latest.since(time) > MAX_DISORDER)
            } else {
                // The time rises in a run in which it fell.
                latest < first && first.min(time).since(latest) > MAX_DISORDER
            }
        });
        // Limit the splits of a labeled log. The time in an unsorted export turns back often, and
        // its labels still prove the member.
        let has_room = || {
            self.parts[cursor.part].origin.source.is_empty() || self.writers.len() < MAX_ENTRIES / 2
        };
        if has_turned && has_room() {
            self.split(cursor, self.parts.len());
        }
        cursor.clocks[clock].get_or_insert((time, time)).1 = time;
    }

    pub(crate) fn saw(&mut self, writer: usize, time: Time) {
        let (first, last) = self.writers[writer].times.get_or_insert((time, time));
        (*first, *last) = (time.min(*first), time.max(*last));
    }

    /// Notes a record of a start. The new process can have another name and ID.
    pub(crate) fn start(&mut self, cursor: &mut StreamCursor, claim: &Claim, time: Time) {
        cursor.id = None;
        cursor.has_exited = false;
        if claim.name.is_none() {
            return;
        }
        let Part { ref name, id, run, .. } = self.parts[cursor.part];
        if *name != claim.name && (name.is_some() || id.is_some()) {
            // If the previous member is still starting, two members write to this stream.
            if cursor.starting_since.is_some_and(|it| it <= time && time.since(it) < START_TIME) {
                self.mark_mixed(cursor);
            }
            let clocks = cursor.clocks;
            self.split(cursor, run);
            cursor.clocks = clocks;
            cursor.earlier_id = id;
        }
        cursor.starting_since = Some(time);
    }

    /// Returns the writer of a record, and checks its claim against those before it.
    pub(crate) fn claim(&mut self, cursor: &mut StreamCursor, claim: Claim) -> usize {
        if claim == Claim::default() {
            return cursor.writer;
        }
        let part = &mut self.parts[cursor.part];
        let has_other_name =
            claim.name.as_ref().is_some_and(|it| part.name.get_or_insert_with(|| it.clone()) != it);
        let has_other_id = claim.id.is_some_and(|id| match cursor.id.replace(id) {
            Some(current) => current != id,
            // The earlier member still logs, so the failed start was another member's.
            None => cursor.has_exited && cursor.earlier_id == Some(id),
        });
        part.id = claim.id.or(part.id);
        if has_other_name || has_other_id {
            self.mark_mixed(cursor);
        }
        if self.writers[cursor.claimant].claim != claim {
            cursor.claimant = self.find_or_add(cursor.part, claim, None).unwrap_or(cursor.writer);
        }
        cursor.claimant
    }

    /// Returns the writer for those records of `writer` that `original` has too.
    pub(crate) fn copy(&mut self, writer: usize, original: usize) -> usize {
        let Writer { part, ref claim, .. } = self.writers[writer];
        self.find_or_add(part, claim.clone(), Some(original)).unwrap_or(writer)
    }

    fn find_or_add(&mut self, part: usize, claim: Claim, copy_of: Option<usize>) -> Option<usize> {
        let key = (part, claim, copy_of);
        let next = self.writers.len();
        let found = self.index.get(&key).copied();
        if found.is_some() || next >= MAX_ENTRIES {
            return found;
        }
        self.writers.push(Writer { part, claim: key.1.clone(), copy_of, times: None });
        self.index.insert(key, next);
        Some(next)
    }

    /// Reads the value of `--initial-cluster`.
    pub(crate) fn add_names(&mut self, list: &str) {
        for (name, url) in initial_cluster::entries(list) {
            if self.names_by_address.len() < MAX_ENTRIES
                && let Some(address) = url.and_then(address_of)
            {
                let name = FieldValue(truncate(name, MAX_NAME_BYTES)).text();
                self.names_by_address.insert(address.to_owned(), name.into_owned());
            }
        }
    }

    pub(crate) fn add_address(&mut self, [id, urls]: [FieldValue<'_>; 2]) {
        if let Some(id) = id.id()
            && !self.addresses.contains_key(&id)
            && self.addresses.len() < MAX_ENTRIES
            && let Some(address) = address_of(urls.0)
        {
            self.addresses.insert(id, address.to_owned());
        }
    }
}

/// Returns the `host:port` of the first URL in `text`.
fn address_of(text: &str) -> Option<&str> {
    let authority = split_at(text, "://")?.1.split(['/', '"', ' ', ',']).next()?;
    Some(truncate(authority.rsplit('@').next()?.trim_end_matches(']'), MAX_NAME_BYTES))
}
