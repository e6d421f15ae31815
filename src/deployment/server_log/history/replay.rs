//! Replays the facts of all members in time order, to find the timeline and the problems.

mod lineage;
mod process;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use lineage::Lineage;

use super::episodes::{Episode, Episodes};
use super::leaders::Leaders;
use super::restarts::Restarts;
use super::settings::Tracker;
use super::throwaway::{FactUse, Throwaways};
use super::timeline::fold_loops;
use crate::base::causes::{CauseGroup, CauseId};
use crate::deployment::server_log::attribute::roster::LogRoster;
use crate::deployment::server_log::collect::copies::is_copy;
use crate::deployment::server_log::collect::fact::{
    FactMark, LogFact, ProblemSubject, Proof, Sighting, StartStep, Symptom,
};
use crate::deployment::server_log::report::{
    EventKind, Leader, LogEvent, LogProblem, LogSpan, ProblemPhase, Settings,
};
use crate::deployment::server_log::{LogTimeRange, Time};

/// etcd probes a peer every four seconds, and a failing probe takes two more.
const MAX_PROBE_AGE: Duration = Duration::from_secs(7);
/// How long after an event its last records can appear.
const MAX_LAG: Duration = Duration::from_secs(10);
const MAX_SKEW: Duration = Duration::from_secs(1);
/// Records this long before a start are from an earlier process.
const EARLIER_PROCESS: Duration = Duration::from_secs(60);

/// Why a starting member has not joined its cluster. A later variant is more specific.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum JoinFailure {
    Unexplained,
    ClusterIdMismatch,
}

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
    lineage: Lineage,
    /// The row of the latest start.
    event: usize,
    /// The text of that row, without the failure to join.
    start_text: String,
    join_failure: Option<JoinFailure>,
    /// The previous process logged no stop.
    follows_gap: bool,
    /// It has not served since a planned stop, or since its log began with a start.
    is_down_on_purpose: bool,
    /// When it stopped or exited, unless it has started since.
    down_at: Option<Time>,
    term: u64,
    /// Since when each working link to a peer has been active.
    links: BTreeMap<u64, Time>,
    /// Failed probes that could be older than their link. They count if the failures continue.
    doubtful_probes: BTreeMap<ProblemSubject, LogSpan>,
    /// Its latest start had `--force-new-cluster`.
    is_forced: bool,
    restarts: Restarts,
}

impl Process {
    /// Returns whether a record at `time` is among the last ones of a process that is ending.
    fn is_ending(&self, time: Time) -> bool {
        self.down_at.is_some_and(|down| time.since(down) < MAX_LAG)
    }

    /// Also rewrites the row of the latest start.
    fn set_join_failure(&mut self, failure: Option<JoinFailure>, events: &mut [LogEvent]) {
        let ending = match failure {
            None => "",
            Some(JoinFailure::Unexplained) => ", but could not join",
            Some(JoinFailure::ClusterIdMismatch) => ", but could not join: cluster ID mismatch",
        };
        self.join_failure = failure;
        events[self.event].text = format!("{}{ending}", self.start_text);
    }

    fn is_starting(&self) -> bool {
        matches!(self.state, State::Starting(_))
    }
}

struct History<'r> {
    options: LogTimeRange,
    /// No fact was dropped.
    is_complete: bool,
    roster: &'r mut LogRoster,
    processes: Vec<Process>,
    events: Vec<LogEvent>,
    episodes: Episodes,
    leaders: Leaders,
    settings: Tracker,
    /// The members that were added, and have not connected yet.
    joining: BTreeSet<u64>,
    /// When each membership change was last logged.
    changes: BTreeMap<(EventKind, Option<u64>), Time>,
}

/// Returns the problems, the timeline, the leaders and the settings that `marks` show. This also
/// records each member's version and last start in `roster`.
pub(crate) fn replay(
    mut marks: Vec<FactMark>,
    is_complete: bool,
    roster: &mut LogRoster,
    options: LogTimeRange,
) -> (Vec<LogProblem>, Vec<LogEvent>, Vec<Leader>, Settings) {
    let mut throwaways = Throwaways::default();
    marks.retain_mut(|FactMark { writer, span, fact }| {
        roster.by_writer[*writer].is_some_and(|attribution| {
            throwaways.filter(attribution.log, fact, span.first) == FactUse::Keep
        })
    });
    let mut history = History {
        options,
        is_complete,
        processes: vec![Process::default(); roster.members.len()],
        roster,
        events: Vec::new(),
        episodes: Episodes::new(options.since),
        leaders: Leaders::default(),
        settings: Tracker::default(),
        joining: BTreeSet::new(),
        changes: BTreeMap::new(),
    };
    for marks in marks.chunk_by(|a, b| a.span.first == b.span.first) {
        for (index, mark) in marks.iter().enumerate() {
            let Some(own) = history.roster.by_writer[mark.writer] else { continue };
            if !is_copy(marks, index, history.roster) {
                history.apply(own.member, &mark.fact, &mark.span);
            }
        }
    }
    drop(marks);
    (0..history.roster.known).for_each(|member| history.report_loops(member));
    for (member, process) in
        history.processes.iter().enumerate().filter(|(_, process)| process.is_starting())
    {
        let is_receiving = history.is_receiving(member);
        let text = &mut history.events[process.event].text;
        if is_receiving {
            text.push_str("; the log ends while it receives a snapshot");
        } else if process.join_failure.is_none() {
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
    let settings = history.settings.finish(&mut history.roster.members, &runs);
    (problems, fold_loops(events), leaders, settings)
}

impl History<'_> {
    fn apply(&mut self, member: usize, fact: &LogFact, span: &LogSpan) {
        let time = span.first;
        let state = self.processes[member].state;
        self.follow_defragmentation(member, fact, time);
        // These facts without a start show that the log begins while the member runs.
        if state == State::Unknown
            && matches!(fact, LogFact::Working | LogFact::Leader(_) | LogFact::Signal(_))
        {
            self.processes[member].lineage = Lineage::HasData;
        }
        match *fact {
            // Ignore these for an unknown member, because they could be from different processes.
            LogFact::Start { .. }
            | LogFact::Settings(_)
            | LogFact::Ready
            | LogFact::Signal(_)
            | LogFact::Closing
                if member >= self.roster.known => {}
            LogFact::Working
            | LogFact::ThrowawayStart
            | LogFact::DefragStart
            | LogFact::DefragEnd => {}
            LogFact::Settings(ref logged) => self.settings(member, logged, span),
            LogFact::Start { step, ref version } => {
                self.start(member, step, version.as_ref(), span)
            }
            LogFact::Ready => self.ready(member, time),
            LogFact::Signal(name) => {
                self.count_stop(member, name, span);
                self.stop(member, format!("was stopped by {name}"), span);
            }
            // Count this as a stop only while serving, because a failed start also closes the
            // server, before it logs its error.
            LogFact::Closing if state == State::Serving => {
                self.stop(member, "stopped".into(), span)
            }
            LogFact::Closing if state == State::Unknown => {
                self.processes[member].state = State::Stopped
            }
            LogFact::Closing => {}
            LogFact::Exit(ref exit) => self.exit(member, exit, span),
            LogFact::Leader(sighting) => self.leader(member, sighting, span),
            LogFact::Timeout(term) => self.leaders.add_cause(term, None, time),
            LogFact::Handover { term, to } => self.leaders.add_cause(term, Some(to), time),
            LogFact::Membership { change, id } => self.membership(member, change, id, span),
            LogFact::ReceivingSnapshot => self.begin_transfer(member, time),
            LogFact::Event(kind) => {
                if kind == EventKind::ReceivedSnapshot {
                    self.end_transfer(member);
                    self.processes[member].lineage = Lineage::HasData;
                }
                self.processes[member].is_forced |= kind == EventKind::ForcedNewCluster;
                self.event(member, kind, kind.text().into(), span);
            }
            LogFact::Symptom(ref symptom) => self.symptom(member, symptom, span),
            LogFact::PeerActive(peer) => {
                self.joining.remove(&peer);
                self.processes[member].links.insert(peer, time);
                self.end_link_problems(member, peer, time);
            }
            LogFact::Disarmed(kind) => self.episodes.end(time, |episode| {
                episode.symptom.subject.kind == kind && episode.member == member
            }),
        }
    }

    fn event(&mut self, member: usize, kind: EventKind, text: String, span: &LogSpan) {
        let member = self.roster.members[member].name.clone();
        self.events.push(LogEvent { kind, member, text, span: span.clone() });
    }

    fn problem(
        &mut self,
        member: usize,
        phase: ProblemPhase,
        symptom: Symptom,
        span: &LogSpan,
        is_expected: bool,
    ) {
        if !self.options.is_late(span.first) {
            let span = span.clone();
            let run = self.processes[member].starts;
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

    fn leader(&mut self, member: usize, sighting: Sighting, span: &LogSpan) {
        let previous = std::mem::replace(&mut self.processes[member].term, sighting.term);
        self.processes[member].lineage.see_leader(sighting);
        self.leaders.was_reset |= sighting.term < previous && !sighting.is_coarse;
        self.leaders.add(sighting, span, self.processes[member].is_starting());
        // In a mixed log, treat a leader as the end of a planned stop. The record of readiness
        // cannot do that in 3.4, where it has only a name, and a start has only an ID.
        if self.roster.interleaved && self.processes[member].is_starting() {
            self.processes[member].is_down_on_purpose = false;
        }
        // End a partition when both sides have learned of the same new term, because the old
        // connections can resume without a record.
        let is_in_term = |member: usize| self.processes[member].term == sighting.term;
        self.episodes.end(span.first, |episode| match episode.symptom.subject {
            ProblemSubject { kind: CauseId::NoLeader, .. } => episode.member == member,
            ProblemSubject { kind: CauseId::UnreachablePeer, peer: Some(id), .. } => {
                let peer = self.roster.find(id);
                sighting.term > previous
                    && (episode.member == member || peer == Some(member))
                    && is_in_term(episode.member)
                    && (id == sighting.id || peer.is_some_and(is_in_term))
            }
            _ => false,
        });
    }

    fn membership(&mut self, member: usize, change: EventKind, id: Option<u64>, span: &LogSpan) {
        let time = span.first;
        if let (EventKind::Removed, Some(id)) = (change, id) {
            // Excuse the problems that the removal caused. The removed member can close its
            // connections before this one applies the change.
            self.episodes.excuse(|episode| {
                let ProblemSubject { kind, peer, .. } = episode.symptom.subject;
                let is_exit = (kind, episode.phase) == (CauseId::RemovedMember, ProblemPhase::Exit)
                    && episode.member != member
                    && self.roster.find(id) == Some(episode.member)
                    && !self.processes[member].is_starting();
                let is_about_removed = peer == Some(id) && kind != CauseId::Eviction;
                (is_about_removed || is_exit) && time.since(episode.span.first) <= MAX_SKEW
            });
            self.end_link_problems(member, id, time);
        }
        // Report each change once. A starting member replays old changes, and every member logs a
        // new one.
        let can_repeat = change == EventKind::Updated || id.is_none();
        if !self.processes[member].is_starting()
            && self
                .changes
                .insert((change, id), time)
                .is_none_or(|last| can_repeat && time.since(last) > MAX_LAG)
        {
            if matches!(change, EventKind::Added | EventKind::AddedLearner) {
                self.joining.extend(id);
            }
            let member = id.map_or("a member".to_owned(), |id| self.roster.name(id));
            self.events.push(LogEvent {
                kind: change,
                member,
                text: change.text().into(),
                span: span.clone(),
            });
        }
    }

    fn end_link_problems(&mut self, member: usize, peer: u64, time: Time) {
        self.episodes.end(time, |episode| {
            let subject = episode.symptom.subject;
            episode.member == member
                && match subject.kind {
                    CauseId::ClusterIdMismatch => true,
                    CauseId::ClockDrift | CauseId::Eviction => false,
                    // Match by address, because an incoming connection has no member ID.
                    kind if kind.is_in(CauseGroup::Tls) && subject.peer.is_none() => {
                        self.roster.are_peer_hosts(&episode.symptom.addresses, peer)
                    }
                    // Also match the peer's other IDs, because a restore gives the peer a new ID.
                    _ => subject.peer.is_some_and(|id| self.roster.is_same(id, peer)),
                }
        });
    }

    fn symptom(&mut self, member: usize, symptom: &Symptom, span: &LogSpan) {
        let ProblemSubject { kind, peer, .. } = symptom.subject;
        // Report an eviction only after a forced start, and only if no removal explains it.
        if kind == CauseId::Eviction
            && (!self.processes[member].is_forced || self.was_removed(peer))
        {
            return;
        }
        match (kind, symptom.proof) {
            (CauseId::NotJoined, _) if self.is_receiving(member) => return,
            // End the transfer of a snapshot, because its sender may be gone.
            (CauseId::UnreachablePeer, Proof::Direct) | (CauseId::NoLeader, _) => {
                self.end_transfer(member)
            }
            _ => {}
        }
        let process = &mut self.processes[member];
        // Ignore the errors that an ending process causes itself.
        let is_side_effect =
            matches!(kind, CauseId::UnreachablePeer | CauseId::NotJoined | CauseId::UnknownError);
        if is_side_effect && member < self.roster.known && process.is_ending(span.last) {
            return;
        }
        let mut span = span.clone();
        if kind == CauseId::UnreachablePeer || kind.is_in(CauseGroup::Tls) {
            let is_peer_removed = self
                .changes
                .get(&(EventKind::Removed, peer))
                .is_some_and(|time| span.last.since(*time) < MAX_LAG);
            let active = peer.and_then(|peer| process.links.get(&peer));
            // A failed probe can be older than the link that has just become active. Hold it back,
            // and report it only if another failure follows.
            let may_predate_link = symptom.proof == Proof::Periodic
                && active.is_some_and(|since| span.last.since(*since) < MAX_PROBE_AGE);
            if is_peer_removed {
                return;
            }
            if symptom.proof == Proof::Periodic
                && let Some(earlier) = process.doubtful_probes.remove(&symptom.subject)
                && span.first.since(earlier.last) < MAX_PROBE_AGE
            {
                span.merge(&earlier);
            }
            if may_predate_link {
                process.doubtful_probes.insert(symptom.subject, span);
                return;
            }
            process.links.retain(|id, _| Some(*id) != peer);
        }
        let failure = match kind {
            CauseId::NotJoined => Some(JoinFailure::Unexplained),
            CauseId::ClusterIdMismatch => Some(JoinFailure::ClusterIdMismatch),
            _ => None,
        };
        if process.is_starting() && failure > process.join_failure {
            process.set_join_failure(failure, &mut self.events);
        }
        // A starting member replays old alarms. A peer is expected to be down while it joins, and
        // after a planned stop.
        let is_expected = match kind {
            CauseId::QuotaExceeded | CauseId::Divergence => process.is_starting(),
            CauseId::UnreachablePeer if peer.is_some_and(|id| self.joining.contains(&id)) => true,
            CauseId::UnreachablePeer => {
                let peer = peer.and_then(|id| self.roster.find(id));
                peer.is_some_and(|peer| self.processes[peer].is_down_on_purpose)
            }
            _ => false,
        };
        self.problem(member, ProblemPhase::Running, symptom.clone(), &span, is_expected);
    }
}
