//! Replays the facts of all members in time order, to find the timeline and the problems.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::episodes::{Episode, Episodes};
use super::fact::{Exit, ExitSource, Fact, Mark, Proof, Sighting, StartStep, Subject, Symptom};
use super::leaders::Leaders;
use super::members::Roster;
use super::problem::ProblemKind;
use super::report::{Event, EventKind, Leader, Phase, Problem, Span, Start};
use super::timeline::fold_loops;
use super::{Options, Time};

/// etcd probes a peer every four seconds, and a failing probe takes two more.
const MAX_PROBE_AGE: Duration = Duration::from_secs(7);
/// How long after an event its last records can appear.
const MAX_LAG: Duration = Duration::from_secs(10);
const MAX_SKEW: Duration = Duration::from_secs(1);
/// Records this long before a start are from an earlier process.
const EARLIER_PROCESS: Duration = Duration::from_secs(60);
/// The end of a start's row, until the member is ready.
const NOT_JOINED: &str = ", but could not join";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum State {
    /// The log begins after the start.
    #[default]
    Unknown,
    Starting(StartStep),
    Serving,
    Stopped,
    Exited,
}

/// What is known about a member at the current time of the replay.
#[derive(Debug, Clone, Default)]
struct Process {
    state: State,
    starts: u64,
    has_served: bool,
    /// The row of the latest start.
    event: usize,
    /// The previous process logged no stop.
    follows_gap: bool,
    /// It has not served since a planned stop, or since its log began with a start.
    is_down_on_purpose: bool,
    /// When it stopped or exited, unless it has started since.
    down_at: Option<Time>,
    term: u64,
    /// Since when each working link to a peer has been active.
    links: BTreeMap<u64, Time>,
}

impl Process {
    /// Returns whether a record at `time` is among the last ones of a process that is ending.
    fn is_ending(&self, time: Time) -> bool {
        self.down_at.is_some_and(|down| time.since(down) < MAX_LAG)
    }

    fn is_starting(&self) -> bool {
        matches!(self.state, State::Starting(_))
    }
}

struct History<'r> {
    options: Options,
    /// No fact was dropped.
    is_complete: bool,
    roster: &'r mut Roster,
    processes: Vec<Process>,
    events: Vec<Event>,
    episodes: Episodes,
    leaders: Leaders,
    /// The members that were added, and have not connected yet.
    joining: BTreeSet<u64>,
    /// When each membership change was last logged.
    changes: BTreeMap<(EventKind, Option<u64>), Time>,
}

/// Also gives each member its version and its last start.
pub(super) fn replay(
    marks: Vec<Mark>,
    is_complete: bool,
    roster: &mut Roster,
    options: Options,
) -> (Vec<Problem>, Vec<Event>, Vec<Leader>) {
    let mut history = History {
        options,
        is_complete,
        processes: vec![Process::default(); roster.members.len()],
        roster,
        events: Vec::new(),
        episodes: Episodes::new(options.since),
        leaders: Leaders::default(),
        joining: BTreeSet::new(),
        changes: BTreeMap::new(),
    };
    for marks in marks.chunk_by(|a, b| a.span.first == b.span.first) {
        for (index, mark) in marks.iter().enumerate() {
            let member = history.roster.by_writer[mark.writer];
            // Logs that were saved at different times overlap. In one file, only an exact time
            // proves a copy, and an exit may have no time of its own.
            let is_unique = mark.span.first.has_fraction() && !matches!(mark.fact, Fact::Exit(_));
            let is_copy = |other: &Mark| {
                history.roster.by_writer[other.writer] == member
                    && (other.span.file != mark.span.file || is_unique)
                    && (other.span.last, &other.fact) == (mark.span.last, &mark.fact)
            };
            if !marks[..index].iter().rev().take(16).any(is_copy) {
                history.apply(member, &mark.fact, &mark.span);
            }
        }
    }
    drop(marks);
    for process in history.processes.iter().filter(|process| process.is_starting()) {
        let text = &mut history.events[process.event].text;
        if !text.contains(NOT_JOINED) {
            text.push_str("; the log ends before it is ready");
        }
    }
    let runs: Vec<_> = history.processes.iter().map(|process| process.starts).collect();
    let problems = history.episodes.finish(history.roster, &runs);
    let (mut leaders, rows): (Vec<_>, Vec<_>) =
        history.leaders.finish(history.roster).into_iter().unzip();
    leaders.retain(|leader| options.contains(leader.time));
    let mut events = history.events;
    events.extend(rows);
    events.retain(|event| options.contains(event.span.first));
    events.sort_by_key(|event| event.span.first);
    (problems, fold_loops(events), leaders)
}

impl History<'_> {
    fn apply(&mut self, member: usize, fact: &Fact, span: &Span) {
        let (time, state) = (span.first, self.processes[member].state);
        match *fact {
            Fact::Start { step, ref version } => self.start(member, step, version.as_ref(), span),
            Fact::Ready => self.ready(member, time),
            Fact::Signal(name) => self.stop(member, format!("was stopped by {name}"), span),
            // A failed start also closes the server, before it logs its error.
            Fact::Closing if state == State::Serving => self.stop(member, "stopped".into(), span),
            Fact::Closing if state == State::Unknown => {
                self.processes[member].state = State::Stopped
            }
            Fact::Closing => {}
            Fact::Exit(ref exit) => self.exit(member, exit, span),
            Fact::Leader(sighting) => self.leader(member, sighting, span),
            Fact::Timeout(term) => self.leaders.add_cause(term, None, time),
            Fact::Handover { term, to } => self.leaders.add_cause(term, Some(to), time),
            Fact::Membership { change, id } => self.membership(member, change, id, span),
            Fact::Event(kind) => self.event(member, kind, kind.text().into(), span),
            Fact::Symptom(ref symptom) => self.symptom(member, symptom, span),
            Fact::PeerActive(peer) => {
                self.joining.remove(&peer);
                self.processes[member].links.insert(peer, time);
                self.end_link_problems(member, peer, time);
            }
            Fact::Disarmed(kind) => {
                self.episodes.end(time, |it| it.symptom.subject.kind == kind && it.member == member)
            }
        }
    }

    fn event(&mut self, member: usize, kind: EventKind, text: String, span: &Span) {
        let member = self.roster.members[member].name.clone();
        self.events.push(Event { kind, member, text, span: span.clone() });
    }

    fn problem(
        &mut self,
        member: usize,
        phase: Phase,
        symptom: Symptom,
        span: &Span,
        is_expected: bool,
    ) {
        if !self.options.is_late(span.first) {
            let (span, run) = (span.clone(), self.processes[member].starts);
            self.episodes.add(Episode {
                member,
                phase,
                symptom,
                span,
                run,
                is_expected,
                ended: None,
                periods: Vec::new(),
            });
        }
    }

    fn update_start(&mut self, member: usize, update: impl FnOnce(&mut Start)) {
        self.roster.members[member].last_start.as_mut().map(update);
    }

    fn new_process(&mut self, member: usize, span: &Span, follows_gap: bool) {
        let process = &mut self.processes[member];
        process.is_down_on_purpose |= process.state == State::Unknown && !follows_gap;
        process.starts += 1;
        process.down_at = None;
        process.links.clear();
        (process.event, process.follows_gap) = (self.events.len(), follows_gap);
        let lost_data = self.roster.members[member].last_start.as_ref().and_then(|it| it.lost_data);
        let start =
            Start { time: span.first, ready: None, stopped: None, failure: None, lost_data };
        self.roster.members[member].last_start = Some(start);
        self.event(member, EventKind::Started, String::new(), span);
        self.episodes.excuse(|it| it.member == member && !it.is_problem());
    }

    fn start(&mut self, member: usize, step: StartStep, version: Option<&String>, span: &Span) {
        let state = self.processes[member].state;
        if !matches!(state, State::Starting(earlier) if earlier < step) {
            let follows_gap = match state {
                _ if self.roster.interleaved => false,
                State::Starting(_) | State::Serving => true,
                State::Stopped | State::Exited => false,
                State::Unknown => {
                    self.is_complete
                        && span.first.since(self.roster.members[member].first) > EARLIER_PROCESS
                }
            };
            if follows_gap {
                let subject = Subject::new(ProblemKind::UnloggedStop, None);
                self.problem(
                    member,
                    Phase::Exit,
                    Symptom::new(subject, Proof::Direct),
                    span,
                    false,
                );
            }
            self.new_process(member, span, follows_gap);
        }
        if step == StartStep::NewWal && self.processes[member].has_served {
            self.update_start(member, |start| start.lost_data = Some(span.first));
        }
        let known = &mut self.roster.members[member].version;
        *known = version.cloned().or(known.take());
        let process = &mut self.processes[member];
        process.state = State::Starting(step);
        self.events[process.event].text = [
            "started",
            &known.as_ref().map_or(String::new(), |version| format!(" etcd {version}")),
            if step == StartStep::NewWal { " without data" } else { "" },
            if process.follows_gap { "; no stop was logged before" } else { "" },
        ]
        .concat();
    }

    fn ready(&mut self, member: usize, time: Time) {
        let process = &mut self.processes[member];
        // A stopping process can still log that it is ready.
        if process.state == State::Stopped {
            return;
        }
        if process.is_starting() {
            let text = &mut self.events[process.event].text;
            text.truncate(text.find(NOT_JOINED).unwrap_or(text.len()));
        }
        (process.state, process.is_down_on_purpose) = (State::Serving, false);
        process.has_served = true;
        self.update_start(member, |start| _ = start.ready.get_or_insert(time));
        self.episodes.end(time, |it| {
            use ProblemKind::{LockedData, NoLeader, NotJoined};
            let blocks_start = matches!(it.symptom.subject.kind, LockedData | NoLeader | NotJoined);
            it.member == member && (it.phase != Phase::Running || blocks_start)
        });
    }

    fn stop(&mut self, member: usize, text: String, span: &Span) {
        let process = &mut self.processes[member];
        (process.state, process.is_down_on_purpose) = (State::Stopped, true);
        process.down_at = Some(span.first);
        // With inexact clocks, the peers seem to notice the stop before it happens.
        self.episodes.expect(|it| {
            let Subject { kind, peer, .. } = it.symptom.subject;
            kind == ProblemKind::UnreachablePeer
                && span.first.since(it.span.first) <= MAX_SKEW
                && peer.and_then(|id| self.roster.find(id)) == Some(member)
        });
        self.update_start(member, |start| start.stopped = Some(span.first));
        self.event(member, EventKind::Stopped, text, span);
    }

    fn exit(&mut self, member: usize, exit: &Exit, span: &Span) {
        let is_echo = self.processes[member].is_ending(span.first)
            && (matches!(exit.source, ExitSource::Panic | ExitSource::Systemd)
                || exit.detail.starts_with("listener failed"));
        let phase = match (self.processes[member].state, exit.source) {
            (State::Exited, _) if is_echo => return,
            // After a clean stop, etcd sends the signal to itself again.
            (State::Stopped, ExitSource::Systemd) if !exit.detail.contains("KILL") => return,
            (State::Starting(StartStep::Process), _) => Phase::FailedStart,
            (State::Starting(_), _) if exit.kind != ProblemKind::InvalidSettings => {
                Phase::FailedStart
            }
            (_, ExitSource::Startup) => {
                self.new_process(member, span, false);
                Phase::FailedStart
            }
            _ => Phase::Exit,
        };
        let meaning = exit.kind.explanation().0;
        if phase == Phase::FailedStart {
            let event = &mut self.events[self.processes[member].event];
            (event.kind, event.text) =
                (EventKind::FailedStart, format!("failed to start: {meaning}"));
        } else {
            self.event(member, EventKind::Exited, format!("exited: {meaning}"), span);
        }
        self.processes[member].state = State::Exited;
        self.processes[member].down_at = Some(span.first);
        self.update_start(member, |start| start.failure = Some(exit.kind));
        // In the logs of a cluster, this exit is the normal end of `member remove`.
        if (exit.kind, phase) == (ProblemKind::RemovedMember, Phase::Exit)
            && self.processes.len() > 1
        {
            return;
        }
        // The previous process logged no stop, because it still holds the port.
        if exit.detail.contains("address already in use") {
            self.episodes.excuse(|it| {
                it.member == member && it.symptom.subject.kind == ProblemKind::UnloggedStop
            });
        }
        let subject = Subject::new(exit.kind, None).with_error(&exit.detail);
        let symptom =
            Symptom { detail: Some(exit.detail.clone()), ..Symptom::new(subject, Proof::Direct) };
        self.problem(member, phase, symptom, span, false);
    }

    fn leader(&mut self, member: usize, sighting: Sighting, span: &Span) {
        let previous = std::mem::replace(&mut self.processes[member].term, sighting.term);
        self.leaders.was_reset |= sighting.term < previous && !sighting.is_coarse;
        self.leaders.add(sighting, span, self.processes[member].is_starting());
        // After a partition, the old connections can resume without a record. It is over when both
        // sides have learned of the same new term.
        let is_in_term = |member: usize| self.processes[member].term == sighting.term;
        self.episodes.end(span.first, |it| match it.symptom.subject {
            Subject { kind: ProblemKind::NoLeader, .. } => it.member == member,
            Subject { kind: ProblemKind::UnreachablePeer, peer: Some(id), .. } => {
                let peer = self.roster.find(id);
                sighting.term > previous
                    && (it.member == member || peer == Some(member))
                    && is_in_term(it.member)
                    && (id == sighting.id || peer.is_some_and(is_in_term))
            }
            _ => false,
        });
    }

    fn membership(&mut self, member: usize, change: EventKind, id: Option<u64>, span: &Span) {
        let time = span.first;
        if let (EventKind::Removed, Some(id)) = (change, id) {
            // The removed member can close its connections before this one applies the change.
            self.episodes.excuse(|it| {
                it.symptom.subject.peer == Some(id) && time.since(it.span.first) <= MAX_SKEW
            });
            self.end_link_problems(member, id, time);
        }
        // A starting member replays old changes, and every member logs a new one.
        let can_repeat = change == EventKind::Updated || id.is_none();
        if !self.processes[member].is_starting()
            && self
                .changes
                .insert((change, id), time)
                .is_none_or(|last| can_repeat && time.since(last) > MAX_LAG)
        {
            self.joining.extend(
                id.filter(|_| matches!(change, EventKind::Added | EventKind::AddedLearner)),
            );
            let member = id.map_or("a member".to_owned(), |id| self.roster.name(id));
            self.events.push(Event {
                kind: change,
                member,
                text: change.text().into(),
                span: span.clone(),
            });
        }
    }

    fn end_link_problems(&mut self, member: usize, peer: u64, time: Time) {
        self.episodes.end(time, |it| {
            let subject = it.symptom.subject;
            it.member == member
                && match subject.kind {
                    ProblemKind::ClusterIdMismatch => true,
                    ProblemKind::ClockDrift => false,
                    // A received connection has only an address.
                    kind if kind.is_tls() && subject.peer.is_none() => {
                        self.roster.are_peer_hosts(&it.symptom.addresses, peer)
                    }
                    _ => subject.peer == Some(peer),
                }
        });
    }

    fn symptom(&mut self, member: usize, symptom: &Symptom, span: &Span) {
        let Subject { kind, peer, .. } = symptom.subject;
        let process = &mut self.processes[member];
        let is_side_effect = matches!(
            kind,
            ProblemKind::UnreachablePeer | ProblemKind::NotJoined | ProblemKind::UnknownError
        );
        if is_side_effect && process.is_ending(span.last) {
            return;
        }
        if kind == ProblemKind::UnreachablePeer || kind.is_tls() {
            let is_removed = self
                .changes
                .get(&(EventKind::Removed, peer))
                .is_some_and(|time| span.last.since(*time) < MAX_LAG);
            let active = peer.and_then(|peer| process.links.get(&peer));
            let is_stale = symptom.proof == Proof::Periodic
                && active.is_some_and(|since| span.last.since(*since) < MAX_PROBE_AGE);
            if is_removed || is_stale {
                return;
            }
            process.links.retain(|id, _| Some(*id) != peer);
        }
        if matches!(kind, ProblemKind::NotJoined | ProblemKind::ClusterIdMismatch)
            && process.is_starting()
        {
            let text = &mut self.events[process.event].text;
            if !text.contains(NOT_JOINED) {
                text.push_str(NOT_JOINED);
            }
            if kind == ProblemKind::ClusterIdMismatch && text.ends_with(NOT_JOINED) {
                text.push_str(": cluster ID mismatch");
            }
        }
        let is_expected = match kind {
            ProblemKind::QuotaExceeded | ProblemKind::Divergence => process.is_starting(),
            ProblemKind::UnreachablePeer if peer.is_some_and(|id| self.joining.contains(&id)) => {
                true
            }
            ProblemKind::UnreachablePeer => {
                let peer = peer.and_then(|id| self.roster.find(id));
                peer.is_some_and(|peer| self.processes[peer].is_down_on_purpose)
            }
            _ => false,
        };
        self.problem(member, Phase::Running, symptom.clone(), span, is_expected);
    }
}
