//! Turns each of etcd's records into facts.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use memchr::memmem::Finder;

use super::fact::{
    Exit, ExitSource, Fact, Proof, Sighting, StartStep, Subject, Symptom, add_address, host_of,
};
use super::fields::{Value, split_string};
use super::marks::{Marks, Place};
use super::members::Writers;
use super::messages::Meaning;
use super::pattern::{Match, split_at};
use super::problem::ProblemKind;
use super::record::{Format, Level, Record};
use super::redact::{redact, truncate};
use super::report::{EventKind, Lines};
use super::slow::Slow;
use super::{Options, Time};

/// The state of one program's lines in one file.
#[derive(Debug)]
pub(super) struct Stream {
    file: Arc<str>,
    writer: usize,
    /// Its latest start had no header.
    pub(super) is_bare: bool,
    /// It has logged a start, and the member's name is still to come.
    awaits_name: bool,
}

impl Stream {
    fn place(&self, time: Time, line: u64) -> Place<'_> {
        Place { writer: self.writer, time, file: &self.file, line }
    }
}

#[derive(Debug)]
pub(super) struct Collector {
    pub(super) options: Options,
    pub(super) writers: Writers,
    pub(super) marks: Marks,
    pub(super) slow: Slow,
    pub(super) harmless: BTreeMap<&'static str, u64>,
    pub(super) lines: Lines,
    pub(super) lacks_zone: bool,
    pub(super) lacks_year: bool,
}

impl Collector {
    pub(super) fn new(options: Options) -> Self {
        Self {
            options,
            writers: Writers::default(),
            marks: Marks::new(options.until),
            slow: Slow::default(),
            harmless: BTreeMap::new(),
            lines: Lines::default(),
            lacks_zone: false,
            lacks_year: false,
        }
    }

    pub(super) fn open_stream(&mut self, file: &Arc<str>, source: &str) -> Stream {
        let writer = self.writers.open(file, source);
        Stream { file: file.clone(), writer, is_bare: false, awaits_name: false }
    }

    pub(super) fn exit(&mut self, stream: &mut Stream, exit: Exit, time: Time, line: u64) {
        self.writers.saw(stream.writer, time);
        self.marks.push(stream.place(time, line), Fact::Exit(exit));
    }

    pub(super) fn record(
        &mut self,
        stream: &mut Stream,
        record: &Record<'_>,
        known: Option<&Match<'_>>,
        time: Time,
        line: u64,
    ) {
        let fields = record.fields.0.trim_ascii_end();
        let is_cut = !fields.is_empty() && !fields.ends_with('}');
        self.lines.etcd += 1;
        self.lines.cut += u64::from(is_cut);
        self.lacks_zone |= matches!(record.format, Format::Capnslog | Format::Raft);
        let meaning = known.map(|known| known.meaning);
        if !matches!(meaning, Some(Meaning::SlowApply | Meaning::SlowCall | Meaning::Trace)) {
            self.identify(stream, record, known);
        }
        self.writers.saw(stream.writer, time);
        let place = stream.place(time, line);
        if let Some(Meaning::Exit(source)) = meaning {
            self.marks.push(place, Fact::Exit(exit_of(record, source)));
        } else if record.level == Level::Fatal {
            self.marks.push(place, Fact::Exit(exit_of(record, ExitSource::Record)));
        } else if let Some(known) = known {
            // Facts outside `--since` and `--until` still explain those inside.
            if let Some(fact) = fact_of(record, known) {
                self.marks.push(place, fact);
            }
            if self.options.contains(time)
                || known.meaning.is_alarm() && !self.options.is_late(time)
            {
                self.count(place, known, is_cut);
            }
        } else if record.level == Level::Error && self.options.contains(time) {
            let subject = Subject::new(ProblemKind::UnknownError, None).with_error(record.message);
            let symptom = self.marks.symptom(place, subject, Proof::Direct);
            // The sentences of 3.4 can contain any value, so only zap's messages are quoted.
            if record.format == Format::Zap {
                symptom.detail.get_or_insert_with(|| redact(&record.error_text()));
            }
        }
    }

    /// Learns who wrote the record, and the names and URLs of other members.
    fn identify(&mut self, stream: &mut Stream, record: &Record<'_>, known: Option<&Match<'_>>) {
        if let Some(id) = known.and_then(|it| it.own_id).or_else(|| local_member_id(record)) {
            self.writers.set_id(&mut stream.writer, id);
        }
        let Some(known) = known else { return };
        match known.meaning {
            Meaning::Start(StartStep::Process) => {
                (stream.is_bare, stream.awaits_name) = (record.format == Format::Bare, true);
                let flag = |name| Some(split_string(split_at(record.fields.0, name)?.1)?.0);
                self.writers.add_names(flag("-initial-cluster=").unwrap_or_default());
                self.name_start(stream, Value(flag("--name=").unwrap_or_default()));
            }
            Meaning::Start(StartStep::Server) => {
                let [name, cluster] = known.get(["name", "initial-cluster"]);
                self.writers.add_names(cluster.0);
                self.name_start(stream, name);
            }
            Meaning::Name if stream.awaits_name => self.name_start(stream, known.get(["name"])[0]),
            Meaning::Start(_) | Meaning::ForceNewCluster | Meaning::Ready => {
                let [id, cluster, attributes] =
                    known.get(["local-member-id", "cluster-id", "local-member-attributes"]);
                if let Some(id) = id.id() {
                    self.writers.set_id(&mut stream.writer, id);
                }
                self.name_from_attributes(stream, attributes);
                self.writers.set_cluster(stream.writer, cluster.id());
            }
            Meaning::Symptom(ProblemKind::NotJoined, _) => {
                self.name_from_attributes(stream, known.get(["local-member-attributes"])[0]);
            }
            Meaning::Closing => {
                self.writers.set_name(&mut stream.writer, &known.get(["name"])[0].text())
            }
            Meaning::InitialCluster => {
                let [list, name, value] =
                    known.get(["initial-cluster", "variable-name", "variable-value"]);
                self.writers.add_names(if name.0 == "ETCD_INITIAL_CLUSTER" {
                    value.0
                } else {
                    list.0
                });
            }
            Meaning::PeerUrls(id, urls) => self.writers.add_address(known.get([id, urls])),
            Meaning::Membership(EventKind::Added, id) => {
                self.writers.add_address(known.get([id, "added-peer-peer-urls"]));
            }
            _ => {}
        }
    }

    fn name_start(&mut self, stream: &mut Stream, name: Value<'_>) {
        if !name.is_empty() {
            let previous = stream.writer;
            self.writers.start(&mut stream.writer, &name.text());
            self.marks.reassign_start(previous, stream.writer);
            stream.awaits_name = false;
        }
    }

    fn name_from_attributes(&mut self, stream: &mut Stream, attributes: Value<'_>) {
        let name = attributes.0.strip_prefix("{Name:").and_then(|it| split_at(it, " ClientURLs:"));
        if let Some((name, _)) = name {
            self.writers.set_name(&mut stream.writer, &Value(name).text());
        }
    }

    /// Counts a message that can repeat many times.
    fn count(&mut self, place: Place<'_>, known: &Match<'_>, is_cut: bool) {
        let mut plain =
            |kind, proof| _ = self.marks.symptom(place, Subject::new(kind, None), proof);
        match known.meaning {
            Meaning::SlowApply => self.slow.apply(place, known, is_cut),
            Meaning::SlowCall => self.slow.call(place, known),
            Meaning::Trace => self.slow.trace(place, known),
            Meaning::ReadRetry => self.slow.read_retry(place),
            Meaning::Symptom(kind, proof) => plain(kind, proof),
            Meaning::Campaign => plain(ProblemKind::NoLeader, Proof::IfLasting),
            Meaning::Alarm(field) => {
                if let Some(kind) = ProblemKind::of_alarm(known.get([field])[0].0) {
                    plain(kind, Proof::Direct);
                }
            }
            Meaning::Delay(kind, field) => {
                let [delay, peer] = known.get([field, "remote-peer-id"]);
                let symptom =
                    self.marks.symptom(place, Subject::new(kind, peer.id()), Proof::Direct);
                symptom.longest = symptom.longest.max(delay.duration());
                if kind == ProblemKind::SlowSync {
                    self.slow.sync(place);
                }
            }
            Meaning::PeerError(field, proof) => {
                let [peer, error, url] = known.get([field, "error", "address"]);
                self.writers.add_address([peer, url]);
                let subject = match ProblemKind::of_tls(error.0) {
                    Some(kind) => Subject::new(kind, peer.id()),
                    // The member closed the stream itself.
                    None if error.0.contains("context canceled") => return,
                    // Other records report these.
                    None if error.0.contains("ID mismatch")
                        || error.0.contains("permanently removed") =>
                    {
                        return;
                    }
                    None => Subject::new(ProblemKind::UnreachablePeer, peer.id()),
                };
                describe(self.marks.symptom(place, subject, proof), error);
            }
            Meaning::Mismatch => {
                let subject = Subject::new(ProblemKind::ClusterIdMismatch, None);
                let symptom = self.marks.symptom(place, subject, Proof::Direct);
                if symptom.detail.is_none()
                    && let [Some(own), Some(other)] = known
                        .get(["local-member-cluster-id", "remote-peer-cluster-id"])
                        .map(Value::id)
                {
                    symptom.detail =
                        Some(format!("its cluster is {own:x}, and the peer's is {other:x}"));
                }
            }
            Meaning::Rejected => self.rejected(place, known),
            Meaning::Harmless(name) => *self.harmless.entry(name).or_default() += 1,
            _ => {}
        }
    }

    fn rejected(&mut self, place: Place<'_>, known: &Match<'_>) {
        const CLOSED: [&str; 4] =
            ["EOF", "reset by peer", "closed network connection", "broken pipe"];
        let [address, error] = known.get(["remote-addr", "error"]);
        if CLOSED.iter().any(|end| error.0.ends_with(end)) {
            return *self.harmless.entry("connections closed before TLS").or_default() += 1;
        }
        let kind = ProblemKind::of_tls(error.0).unwrap_or(ProblemKind::FailedHandshake);
        let subject = Subject::new(kind, None).with_error(error.0);
        let symptom = self.marks.symptom(place, subject, Proof::Direct);
        add_address(&mut symptom.addresses, host_of(address.0));
        describe(symptom, error);
    }
}

fn describe(symptom: &mut Symptom, error: Value<'_>) {
    if symptom.detail.is_none() && !matches!(error.0, "" | "<nil>") {
        let text = error.text();
        // The row names the peer, so only the cause is of interest.
        let cause = match text.split(' ').next() {
            Some("Get") => text.split_once(": "),
            Some("failed") => text.split_once(" ("),
            _ => None,
        };
        let text = cause.map_or(&*text, |it| it.1);
        let is_unbalanced = text.matches(')').count() > text.matches('(').count();
        symptom.detail =
            Some(redact(text.strip_suffix(')').filter(|_| is_unbalanced).unwrap_or(text)));
    }
}

/// Searches for the field, because most records are not parsed any further.
fn local_member_id(record: &Record<'_>) -> Option<u64> {
    static FIELD: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new("\"local-member-id\":"));
    let fields = record.fields.0;
    let rest = &fields[FIELD.find(fields.as_bytes())? + FIELD.needle().len()..];
    Value(split_string(rest.trim_ascii_start().strip_prefix('"')?)?.0).id()
}

fn exit_of(record: &Record<'_>, source: ExitSource) -> Exit {
    let mut text = record.error_text();
    if let [Value(variable)] = record.fields.get(["environment-variable"])
        && let Some(name) = variable.split('=').next().filter(|name| !name.is_empty())
    {
        text = format!("{name}: {text}");
    }
    // etcd says "discovery failed" for any failed start.
    let detail = redact(text.strip_prefix("discovery failed: ").unwrap_or(&text));
    Exit { kind: ProblemKind::of_exit(&text), source, detail }
}

/// Returns the fact of a message that changes the state of a member or of the cluster.
fn fact_of(record: &Record<'_>, known: &Match<'_>) -> Option<Fact> {
    let field = |name| known.get([name])[0];
    let leader = || field("leader").id().or(known.own_id);
    // A pager can cut a line within the number.
    let term = || field("term").0.trim_end().parse().ok();
    Some(match known.meaning {
        Meaning::Start(step) => {
            let version =
                Some(truncate(field("etcd-version").0.trim_end(), 32)).filter(|it| !it.is_empty());
            Fact::Start { step, version: version.map(str::to_owned) }
        }
        Meaning::ForceNewCluster => Fact::Event(EventKind::ForcedNewCluster),
        Meaning::Ready => Fact::Ready,
        Meaning::Signal => Fact::Signal(match field("signal").0 {
            "terminated" => "SIGTERM",
            "interrupt" => "SIGINT",
            _ => "a signal",
        }),
        Meaning::Closing => Fact::Closing,
        Meaning::Won | Meaning::Follows => Fact::Leader(Sighting {
            term: term()?,
            id: leader()?,
            is_win: known.meaning == Meaning::Won,
            is_coarse: record.format == Format::Raft,
        }),
        Meaning::Campaign | Meaning::PreVote => Fact::Timeout(term()?),
        Meaning::Transfer => Fact::Handover { term: term()?, to: leader()? },
        Meaning::Membership(change, id) => {
            let [id, is_learner] = known.get([id, "added-peer-is-learner"]);
            let change = if is_learner.0 == "true" { EventKind::AddedLearner } else { change };
            Fact::Membership { change, id: id.id() }
        }
        Meaning::Event(kind) => Fact::Event(kind),
        Meaning::PeerActive => Fact::PeerActive(field("peer-id").id()?),
        Meaning::Disarmed => Fact::Disarmed(ProblemKind::of_alarm(field("alarm").0)?),
        _ => return None,
    })
}
