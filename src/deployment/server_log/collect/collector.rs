//! Turns each of etcd's records into facts.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::copies::Copies;
use super::fact::{
    ExitSource, LogFact, LoggedExit, ProblemSubject, Proof, Sighting, StartStep, Symptom,
    add_address, host_of,
};
use super::marks::{Marks, Place};
use super::requests::RequestCollector;
use super::slow::Slow;
use super::warnings::Warnings;
use crate::base::causes::CauseId;
use crate::base::excerpt::{Excerpt, TextOrigin, truncate};
use crate::deployment::server_log::attribute::identity;
use crate::deployment::server_log::attribute::writers::{StreamCursor, Writers};
use crate::deployment::server_log::classify::messages::{
    MessageMeaning, NO_CERTIFICATE, harmless_name,
};
use crate::deployment::server_log::classify::pattern::MessageMatch;
use crate::deployment::server_log::classify::starter::Starters;
use crate::deployment::server_log::history::settings::LoggedSettings;
use crate::deployment::server_log::parse::fields::FieldValue;
use crate::deployment::server_log::parse::record::{
    LogRecord, RecordFormat, RecordLevel, with_cause,
};
use crate::deployment::server_log::report::{EventKind, Lines};
use crate::deployment::server_log::{LogTimeRange, Time};

/// The state of one program's lines in one file.
#[derive(Debug)]
pub(crate) struct LogStream {
    file: Arc<str>,
    pub(crate) cursor: StreamCursor,
    /// Its latest start was inside k3s or RKE2.
    pub(crate) is_embedded: bool,
    /// Its latest start had no header.
    pub(crate) is_bare: bool,
    /// It has logged a start, and the member's name is still to come.
    awaits_name: bool,
    /// It has yielded [`Fact::Working`], which is needed only once.
    has_worked: bool,
}

impl LogStream {
    fn place(&self, time: Time, line: u64) -> Place<'_> {
        Place { writer: self.cursor.writer, part: self.cursor.part, time, file: &self.file, line }
    }
}

#[derive(Debug)]
pub(crate) struct LogCollector {
    pub(crate) options: LogTimeRange,
    pub(crate) writers: Writers,
    pub(crate) marks: Marks,
    pub(crate) slow: Slow,
    /// If present, this takes all `request stats` records.
    pub(crate) requests: Option<RequestCollector>,
    pub(crate) copies: Copies,
    pub(crate) warnings: Warnings,
    pub(crate) starters: Starters,
    /// The counts by writer and name.
    pub(crate) harmless: BTreeMap<(usize, &'static str), u64>,
    pub(crate) lines: Lines,
    pub(crate) lacks_zone: bool,
    pub(crate) lacks_year: bool,
}

impl LogCollector {
    pub(crate) fn new(options: LogTimeRange) -> Self {
        Self {
            options,
            writers: Writers::default(),
            marks: Marks::new(options.until),
            slow: Slow::default(),
            requests: None,
            copies: Copies::default(),
            warnings: Warnings::default(),
            starters: Starters::default(),
            harmless: BTreeMap::new(),
            lines: Lines::default(),
            lacks_zone: false,
            lacks_year: false,
        }
    }

    pub(crate) fn open_stream(&mut self, file: &Arc<str>, source: &str) -> LogStream {
        let cursor = self.writers.open(file, source);
        LogStream {
            file: file.clone(),
            cursor,
            is_embedded: false,
            is_bare: false,
            awaits_name: false,
            has_worked: false,
        }
    }

    /// Takes an exit or a stop that is not one of etcd's records.
    pub(crate) fn end(&mut self, stream: &mut LogStream, fact: LogFact, time: Time, line: u64) {
        stream.cursor.has_exited = true;
        stream.cursor.starting_since = None;
        self.writers.saw(stream.cursor.writer, time);
        self.marks.push(stream.place(time, line), fact);
    }

    pub(crate) fn record(
        &mut self,
        stream: &mut LogStream,
        record: &LogRecord<'_>,
        known: Option<&MessageMatch<'_>>,
        time: Time,
        line: u64,
    ) {
        let fields = record.fields.0.trim_ascii_end();
        let is_cut = !fields.is_empty() && !fields.ends_with('}');
        self.lines.etcd += 1;
        if is_cut {
            self.lines.cut += 1;
        }
        self.lacks_zone |= matches!(record.format, RecordFormat::Capnslog | RecordFormat::Raft);
        let known =
            known.filter(|known| known.meaning != MessageMeaning::Name || stream.awaits_name);
        let meaning = known.map(|known| known.meaning);
        let writer = self.identify(stream, record, known, time);
        if matches!(meaning, Some(MessageMeaning::Routine | MessageMeaning::SlowApply))
            && stream.cursor.is_restarting.is_none()
            && !stream.has_worked
        {
            stream.has_worked = true;
            self.marks.push(Place { writer, ..stream.place(time, line) }, LogFact::Working);
        }
        let exit = match meaning {
            Some(MessageMeaning::Exit(source)) => Some(source),
            _ => (record.level == RecordLevel::Fatal).then_some(ExitSource::Record),
        };
        let is_routine = match meaning {
            Some(meaning) => matches!(meaning, MessageMeaning::Nothing | MessageMeaning::Routine),
            None => record.level == RecordLevel::Info,
        };
        if is_routine && exit.is_none() {
            return;
        }
        if exit.is_some() {
            stream.cursor.has_exited = true;
            stream.cursor.starting_since = None;
        }
        let place = Place { writer, ..stream.place(time, line) };
        let counted =
            Place { writer: self.copies.check(&mut self.writers, writer, record, time), ..place };
        if let Some(source) = exit {
            return self.marks.push(counted, LogFact::Exit(exit_of(record, source)));
        }
        let is_selected = self.options.contains(time);
        let mut has_rule = false;
        if let Some(known) = known {
            let harmless = harmless_name(known, stream.cursor.is_restarting == Some(true));
            // Also add the facts outside `--since` and `--until`, because they explain those
            // inside.
            self.add_facts(place, record, known, harmless.is_some());
            if is_selected && let Some(name) = harmless {
                return self.count_harmless(counted, record, name);
            }
            if is_selected || known.meaning.is_alarm() && !self.options.is_late(time) {
                has_rule = self.count(counted, record, known, is_cut);
            }
        }
        if has_rule || !is_selected {
            return;
        }
        match (meaning, stream.cursor.is_restarting) {
            (Some(MessageMeaning::HarmlessInRestart(_)), None) => {
                self.warnings.add_provisional(counted, record);
            }
            _ => self.unknown(counted, record),
        }
    }

    fn count_harmless(&mut self, place: Place<'_>, record: &LogRecord<'_>, name: &'static str) {
        *self.harmless.entry((place.writer, name)).or_default() += 1;
        // Withdraw the warning for an earlier copy of this record. That copy may come from an
        // excerpt without the stop that explains it.
        if let Some(writer) = self.writers.writers[place.writer].copy_of
            && let Some(count) = self.warnings.withdraw(Place { writer, ..place }, record)
        {
            *self.harmless.entry((writer, name)).or_default() += count;
        }
    }

    /// Returns the writer of the record.
    fn identify(
        &mut self,
        stream: &mut LogStream,
        record: &LogRecord<'_>,
        known: Option<&MessageMatch<'_>>,
        time: Time,
    ) -> usize {
        let cursor = &mut stream.cursor;
        if record.time.is_some() {
            self.writers.advance(cursor, record.format, time);
        }
        let claim = identity::read(record, known, &mut self.writers);
        match known.map(|known| known.meaning) {
            Some(
                meaning @ (MessageMeaning::Start(StartStep::Process | StartStep::Server)
                | MessageMeaning::Name),
            ) => {
                let previous = cursor.writer;
                self.writers.start(cursor, &claim, time);
                if meaning == MessageMeaning::Start(StartStep::Process) {
                    stream.is_bare = record.format == RecordFormat::Bare;
                } else if stream.awaits_name {
                    self.marks.reassign_start(previous, cursor.writer);
                }
                stream.awaits_name = claim.name.is_none();
                cursor.is_restarting = Some(true);
                stream.is_embedded = record.fields.0.contains("/server/db/etcd");
            }
            Some(MessageMeaning::Ready) => {
                cursor.starting_since = None;
                cursor.is_restarting = Some(false);
                self.starters.ready(self.writers.parts[cursor.part].origin.log(), time);
            }
            Some(MessageMeaning::Signal | MessageMeaning::Closing) => {
                cursor.starting_since = None;
                cursor.is_restarting = Some(true);
            }
            _ => {}
        }
        let part = &mut self.writers.parts[cursor.part];
        part.records += 1;
        if record.caller.starts_with("zapgrpc/") {
            part.grpc_records += 1;
        }
        let writer = self.writers.claim(cursor, claim);
        self.writers.saw(writer, time);
        writer
    }

    fn add_facts(
        &mut self,
        place: Place<'_>,
        record: &LogRecord<'_>,
        known: &MessageMatch<'_>,
        is_harmless: bool,
    ) {
        match fact_of(record, known) {
            Some(LogFact::Start { .. }) if is_harmless => {
                self.marks.push(place, LogFact::ThrowawayStart)
            }
            Some(fact) => self.marks.push(place, fact),
            None => {}
        }
        if matches!(known.meaning, MessageMeaning::Start(_) | MessageMeaning::Setting)
            && let Some(settings) = LoggedSettings::read(known)
        {
            self.marks.push(place, LogFact::Settings(settings));
        }
    }

    fn unknown(&mut self, place: Place<'_>, record: &LogRecord<'_>) {
        if record.level != RecordLevel::Error {
            return self.warnings.add(place, record);
        }
        let subject = ProblemSubject::new(CauseId::UnknownError, None).with_error(record.message);
        self.marks.symptom(place, subject, Proof::Direct).detail.get_or_insert_with(|| {
            let cause = Excerpt::new(&record.cause(), TextOrigin::Unknown);
            record.format.quote(&record.text()).with_cause(&cause)
        });
    }

    /// Counts a message that can repeat many times. Returns whether a rule explains it.
    fn count(
        &mut self,
        place: Place<'_>,
        record: &LogRecord<'_>,
        known: &MessageMatch<'_>,
        is_cut: bool,
    ) -> bool {
        if matches!(known.meaning, MessageMeaning::Alarm(_))
            && let Some(user) = denied_writer(known)
        {
            self.denied(place, CauseId::DeniedWrite, user);
            return true;
        }
        let mut plain =
            |kind, proof| _ = self.marks.symptom(place, ProblemSubject::new(kind, None), proof);
        match known.meaning {
            MessageMeaning::SlowApply => self.slow.apply(place, known, is_cut),
            MessageMeaning::SlowCall => self.slow.call(place, known),
            MessageMeaning::Trace => self.slow.trace(place, known),
            MessageMeaning::ReadRetry => self.slow.read_retry(place),
            // A failure is also listed with its error.
            MessageMeaning::DefragEnd => return record.level == RecordLevel::Info,
            MessageMeaning::Symptom(kind, proof) => plain(kind, proof),
            MessageMeaning::Campaign => plain(CauseId::NoLeader, Proof::IfLasting),
            MessageMeaning::MissingUser => {
                self.denied(place, CauseId::UnknownUser, known.get(["user-name"])[0]);
            }
            MessageMeaning::Alarm(field) => match CauseId::of_alarm(known.get([field])[0].0) {
                Some(kind) => plain(kind, Proof::Direct),
                // etcd 3.4 puts the request before the error, where redaction would hide both.
                None if record.format != RecordFormat::Zap
                    && field == "error"
                    && self.options.contains(place.time) =>
                {
                    let message = &with_cause("failed to apply request", known.get([field])[0].0);
                    self.warnings.add(place, &LogRecord { message, ..LogRecord::default() });
                }
                None => return record.level == RecordLevel::Info,
            },
            // Only the history shows whether this is an eviction, so it is a warning too.
            MessageMeaning::RemovedPeer => {
                let peer = known.get(["remote-peer-id-from"])[0].id();
                self.marks.symptom(
                    place,
                    ProblemSubject::new(CauseId::Eviction, peer),
                    Proof::Direct,
                );
                return false;
            }
            MessageMeaning::Delay(kind, field) => {
                let [delay, peer, interval] =
                    known.get([field, "remote-peer-id", "heartbeat-interval"]);
                // etcd logs by how much the gap between two heartbeats exceeded two intervals.
                let allowed = interval.duration().unwrap_or_default().saturating_mul(2);
                let symptom =
                    self.marks.symptom(place, ProblemSubject::new(kind, peer.id()), Proof::Direct);
                symptom.longest = symptom
                    .longest
                    .max(delay.duration().map(|excess| excess.saturating_add(allowed)));
                if kind == CauseId::SlowSync {
                    self.slow.sync(place);
                }
            }
            MessageMeaning::PeerError(field, proof) => {
                let [peer, error, url] = known.get([field, "error", "address"]);
                self.writers.add_address([peer, url]);
                let subject = match CauseId::of_tls(error.0) {
                    Some(kind) => ProblemSubject::new(kind, peer.id()),
                    // Ignore a stream that the member closed itself.
                    None if error.0.contains("context canceled") => return true,
                    // Ignore these, because other records report them.
                    None if error.0.contains("ID mismatch")
                        || error.0.contains("permanently removed") =>
                    {
                        return true;
                    }
                    None => ProblemSubject::new(CauseId::UnreachablePeer, peer.id()),
                };
                // Report this answer only if it lasts, because a peer gives it briefly while it
                // starts or stops.
                let is_brief = error.0.contains("failed to find local node");
                let proof = if is_brief { Proof::IfLasting } else { proof };
                describe(self.marks.symptom(place, subject, proof), error);
            }
            MessageMeaning::Mismatch => self.mismatch(place, known),
            MessageMeaning::HarmlessInRestart(_) => return false,
            MessageMeaning::Rejected => self.rejected(place, record, known),
            _ => {}
        }
        true
    }

    fn mismatch(&mut self, place: Place<'_>, known: &MessageMatch<'_>) {
        let subject = ProblemSubject::new(CauseId::ClusterIdMismatch, None);
        let symptom = self.marks.symptom(place, subject, Proof::Direct);
        if symptom.detail.is_none()
            && let [Some(own), Some(other)] =
                known.get(["local-member-cluster-id", "remote-peer-cluster-id"]).map(FieldValue::id)
        {
            let text = format!("its cluster is {own:x}, and the peer's is {other:x}");
            symptom.detail = Some(Excerpt::new(&text, TextOrigin::Known));
        }
    }

    fn denied(&mut self, place: Place<'_>, kind: CauseId, user: FieldValue<'_>) {
        let subject = ProblemSubject::new(kind, None).with_user(user.0);
        let symptom = self.marks.symptom(place, subject, Proof::Direct);
        symptom.user.get_or_insert_with(|| Excerpt::new(&user.text(), TextOrigin::Known));
    }

    fn rejected(&mut self, place: Place<'_>, record: &LogRecord<'_>, known: &MessageMatch<'_>) {
        let [address, error] = known.get(["remote-addr", "error"]);
        let on_client_port = record.message.ends_with("client endpoint");
        // Older versions do not name the port, so this is either a probe or a client's mistake.
        if !on_client_port && error.0.contains(NO_CERTIFICATE) {
            let message = "rejected a client or a probe without a certificate";
            self.warnings.add(
                place,
                &LogRecord { message, format: RecordFormat::Zap, ..LogRecord::default() },
            );
            return;
        }
        let kind = match CauseId::of_tls(error.0) {
            Some(kind) => kind,
            // Go begins the error of a socket with the failed operation.
            None if ["read ", "write "].iter().any(|operation| error.0.starts_with(operation)) => {
                CauseId::StalledHandshake
            }
            None => CauseId::FailedHandshake,
        };
        let subject = ProblemSubject::new(kind, None).with_error(error.0);
        let symptom = self.marks.symptom(place, subject, Proof::Direct);
        add_address(&mut symptom.addresses, host_of(address.0));
        symptom.on_client_port =
            on_client_port && (symptom.on_client_port || symptom.detail.is_none());
        describe(symptom, error);
    }
}

/// Returns the user in the header of a request that failed for lack of a permission.
fn denied_writer<'a>(known: &MessageMatch<'a>) -> Option<FieldValue<'a>> {
    let [error, request] = known.get(["error", "request"]);
    if !error.0.starts_with("auth: permission denied") {
        return None;
    }
    let (_, rest) = request.0.split_once(r#"username:\""#)?;
    Some(FieldValue(rest.split_once(r#"\""#)?.0))
}

fn describe(symptom: &mut Symptom, error: FieldValue<'_>) {
    if symptom.detail.is_none() && !matches!(error.0, "" | "<nil>") {
        let text = error.text();
        // The row names the peer, so only the cause is of interest.
        let cause = match text.split(' ').next() {
            Some("Get") => text.split_once(": "),
            Some("failed") => text.split_once(" ("),
            _ => None,
        };
        let text = cause.map_or(&*text, |(_, cause)| cause);
        let is_unbalanced = text.matches(')').count() > text.matches('(').count();
        let text = if is_unbalanced { text.strip_suffix(')').unwrap_or(text) } else { text };
        symptom.detail = Some(Excerpt::new(text, TextOrigin::Known));
    }
}

fn exit_of(record: &LogRecord<'_>, source: ExitSource) -> LoggedExit {
    let mut text = record.error_text();
    let [FieldValue(variable)] = record.fields.get(["environment-variable"]);
    if let Some(name) = variable.split('=').next().filter(|name| !name.is_empty()) {
        text = format!("{name}: {text}");
    }
    // Drop the prefix, because etcd says "discovery failed" for any failed start.
    let detail =
        Excerpt::new(text.strip_prefix("discovery failed: ").unwrap_or(&text), TextOrigin::Known);
    LoggedExit { kind: CauseId::of_exit(&text), source, detail }
}

/// Returns the fact of a message that changes the state of a member or of the cluster.
fn fact_of(record: &LogRecord<'_>, known: &MessageMatch<'_>) -> Option<LogFact> {
    let field = |name| known.get([name])[0];
    let leader = || field("leader").id().or(known.own_id);
    // The term can be unreadable, because a pager can cut a line within the number.
    let term = || field("term").0.trim_end().parse().ok();
    Some(match known.meaning {
        MessageMeaning::Start(step) => {
            let version = Some(truncate(field("etcd-version").0.trim_end(), 32))
                .filter(|version| !version.is_empty());
            LogFact::Start { step, version: version.map(str::to_owned) }
        }
        MessageMeaning::ForceNewCluster => LogFact::Event(EventKind::ForcedNewCluster),
        MessageMeaning::Ready => LogFact::Ready,
        MessageMeaning::Signal => LogFact::Signal(match field("signal").0 {
            "terminated" => "SIGTERM",
            "interrupt" => "SIGINT",
            _ => "a signal",
        }),
        MessageMeaning::Closing => LogFact::Closing,
        MessageMeaning::Won | MessageMeaning::Follows => LogFact::Leader(Sighting {
            term: term()?,
            id: leader()?,
            is_win: known.meaning == MessageMeaning::Won,
            is_coarse: record.format == RecordFormat::Raft,
        }),
        MessageMeaning::Campaign | MessageMeaning::PreVote => LogFact::Timeout(term()?),
        MessageMeaning::Transfer => LogFact::Handover { term: term()?, to: leader()? },
        MessageMeaning::Membership(change, id) => {
            let [id, is_learner] = known.get([id, "added-peer-is-learner"]);
            let change = if is_learner.0 == "true" { EventKind::AddedLearner } else { change };
            LogFact::Membership { change, id: id.id() }
        }
        MessageMeaning::Event(kind) => LogFact::Event(kind),
        MessageMeaning::ReceivingSnapshot => LogFact::ReceivingSnapshot,
        MessageMeaning::DefragStart => LogFact::DefragStart,
        MessageMeaning::DefragEnd => LogFact::DefragEnd,
        MessageMeaning::PeerActive => LogFact::PeerActive(field("peer-id").id()?),
        MessageMeaning::Disarmed => LogFact::Disarmed(CauseId::of_alarm(field("alarm").0)?),
        _ => return None,
    })
}
