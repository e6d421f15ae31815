//! Follows each member's process through its starts, stops and exits.

use std::collections::BTreeMap;

use super::{EARLIER_PROCESS, History, MAX_SKEW, State};
use crate::base::causes::CauseId;
use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::deployment::server_log::MAX_TRANSFERS;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::attribute::members::only;
use crate::deployment::server_log::collect::fact::{
    ExitSource, LogFact, LoggedExit, ProblemSubject, Proof, StartStep, Symptom,
};
use crate::deployment::server_log::history::settings::LoggedSettings;
use crate::deployment::server_log::report::{EventKind, LogSpan, ProblemPhase, Start};

/// The fatal records that can follow another fatal record of the same process.
const ECHOES: [&str; 2] = ["listener failed", "execute job failed"];

impl History<'_> {
    fn update_start(&mut self, member: usize, update: impl FnOnce(&mut Start)) {
        self.roster.members[member].last_start.as_mut().map(update);
    }

    fn new_process(&mut self, member: usize, span: &LogSpan, follows_gap: bool) {
        let process = &mut self.processes[member];
        process.is_down_on_purpose |= process.state == State::Unknown && !follows_gap;
        process.starts += 1;
        process.down_at = None;
        process.is_forced = false;
        process.links.clear();
        process.event = self.events.len();
        process.follows_gap = follows_gap;
        let lost_data =
            self.roster.members[member].last_start.as_ref().and_then(|start| start.lost_data);
        let start = Start {
            time: span.first,
            ready: None,
            stopped: None,
            failure: None,
            settings: BTreeMap::new(),
            urls: BTreeMap::new(),
            lost_data,
            receiving_since: None,
            transfers: 0,
        };
        self.roster.members[member].last_start = Some(start);
        self.event(member, EventKind::Started, String::new(), span);
        self.episodes.excuse(|episode| episode.member == member && !episode.is_problem());
    }

    /// Returns whether a start at `time` follows a process that logged no stop.
    fn follows_gap(&self, member: usize, time: Time) -> bool {
        if self.roster.interleaved {
            return false;
        }
        match self.processes[member].state {
            State::Starting(_) | State::Serving => true,
            State::Stopped | State::Exited => false,
            State::Unknown => {
                self.is_complete && time.since(self.roster.members[member].first) > EARLIER_PROCESS
            }
        }
    }

    pub(super) fn start(
        &mut self,
        member: usize,
        step: StartStep,
        version: Option<&String>,
        span: &LogSpan,
    ) {
        let state = self.processes[member].state;
        let continues_start = matches!(state, State::Starting(earlier) if earlier < step);
        if !continues_start {
            let follows_gap = self.follows_gap(member, span.first);
            if follows_gap {
                let subject = ProblemSubject::new(CauseId::UnloggedStop, None);
                self.problem(
                    member,
                    ProblemPhase::Exit,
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
        process.lineage.start(step, process.term);
        process.start_text = [
            "started",
            &known.as_ref().map_or(String::new(), |version| format!(" etcd {version}")),
            if step == StartStep::NewWal { " without data" } else { "" },
            if process.follows_gap { "; no stop was logged before" } else { "" },
        ]
        .concat();
        process.set_join_failure(None, &mut self.events);
    }

    pub(super) fn ready(&mut self, member: usize, time: Time) {
        let process = &mut self.processes[member];
        // Ignore this after a stop, because a stopping process can still log that it is ready.
        if process.state == State::Stopped {
            return;
        }
        if process.is_starting() {
            process.set_join_failure(None, &mut self.events);
        }
        process.state = State::Serving;
        process.is_down_on_purpose = false;
        process.has_served = true;
        self.check_lineage(member, time);
        self.update_start(member, |start| _ = start.ready.get_or_insert(time));
        self.end_transfer(member);
        self.episodes.end(time, |episode| {
            use CauseId::{LockedData, NoLeader, NotJoined};
            let ProblemSubject { kind, peer, .. } = episode.symptom.subject;
            let is_evicted = kind == CauseId::Eviction
                && peer.and_then(|id| self.roster.find(id)) == Some(member);
            let blocks_start = matches!(kind, LockedData | NoLeader | NotJoined);
            let is_about_start = episode.phase != ProblemPhase::Running || blocks_start;
            (episode.member == member && is_about_start) || is_evicted
        });
    }

    /// Notes that a leader sends a snapshot. This excuses a starting member's earlier failures to
    /// join, unless the transfer keeps failing.
    pub(super) fn begin_transfer(&mut self, member: usize, time: Time) {
        self.update_start(member, |start| start.transfers += 1);
        let process = &self.processes[member];
        let start = &self.roster.members[member].last_start;
        let keeps_failing = start.as_ref().is_some_and(|start| start.transfers > MAX_TRANSFERS);
        if !process.is_starting() || keeps_failing {
            return self.end_transfer(member);
        }
        self.processes[member].set_join_failure(None, &mut self.events);
        self.episodes.excuse(|episode| {
            episode.member == member && episode.symptom.subject.kind == CauseId::NotJoined
        });
        self.update_start(member, |start| start.receiving_since = Some(time));
    }

    pub(super) fn end_transfer(&mut self, member: usize) {
        self.update_start(member, |start| start.receiving_since = None);
    }

    pub(super) fn follow_defragmentation(&mut self, member: usize, fact: &LogFact, time: Time) {
        // Do not follow it in a mixed log, because these records do not name their member.
        let can_begin = !self.roster.interleaved && !self.options.is_late(time);
        let since = &mut self.roster.members[member].defragmenting_since;
        match fact {
            LogFact::DefragStart if can_begin => _ = since.get_or_insert(time),
            LogFact::DefragEnd
            | LogFact::Event(EventKind::Defragmented)
            | LogFact::Start { .. }
            | LogFact::Exit(_) => *since = None,
            _ => {}
        }
    }

    pub(super) fn is_receiving(&self, member: usize) -> bool {
        let start = self.roster.members[member].last_start.as_ref();
        start.is_some_and(|start| start.receiving_since.is_some())
    }

    pub(super) fn stop(&mut self, member: usize, text: String, span: &LogSpan) {
        let process = &mut self.processes[member];
        process.state = State::Stopped;
        process.is_down_on_purpose = true;
        process.down_at = Some(span.first);
        // Explain the peers' earlier problems by this stop. With inexact clocks, the peers seem to
        // notice the stop before it happens.
        self.episodes.expect(|episode| {
            let ProblemSubject { kind, peer, .. } = episode.symptom.subject;
            kind == CauseId::UnreachablePeer
                && span.first.since(episode.span.first) <= MAX_SKEW
                && peer.and_then(|id| self.roster.find(id)) == Some(member)
        });
        self.update_start(member, |start| start.stopped = Some(span.first));
        self.event(member, EventKind::Stopped, text, span);
    }

    pub(super) fn exit(&mut self, member: usize, exit: &LoggedExit, span: &LogSpan) {
        let can_repeat_exit =
            matches!(exit.source, ExitSource::Panic | ExitSource::Starter | ExitSource::Systemd)
                || ECHOES.iter().any(|echo| exit.detail.starts_with(echo));
        let is_echo = self.processes[member].is_ending(span.first) && can_repeat_exit;
        let phase = match (self.processes[member].state, exit.source) {
            (State::Exited, _) if is_echo => return,
            // Ignore systemd's report of the signal that etcd sends to itself again after a clean
            // stop.
            (State::Stopped, ExitSource::Systemd) if !exit.detail.contains("KILL") => return,
            (State::Starting(StartStep::Process), _) => ProblemPhase::FailedStart,
            (State::Starting(_), _) if exit.kind != CauseId::InvalidSettings => {
                ProblemPhase::FailedStart
            }
            (_, ExitSource::Startup) => {
                self.new_process(member, span, false);
                ProblemPhase::FailedStart
            }
            _ => ProblemPhase::Exit,
        };
        let meaning = exit.kind.entry().meaning;
        if phase == ProblemPhase::FailedStart {
            let event = &mut self.events[self.processes[member].event];
            event.kind = EventKind::FailedStart;
            event.text = format!("failed to start: {meaning}");
        } else {
            self.event(member, EventKind::Exited, format!("exited: {meaning}"), span);
        }
        self.processes[member].state = State::Exited;
        self.processes[member].down_at = Some(span.first);
        self.update_start(member, |start| start.failure = Some(exit.kind));
        if exit.kind == CauseId::RemovedMember {
            let id = self.roster.members[member].id.map(|id| id.0);
            if !self.was_removed(id) {
                // No member logged a removal. Blame the peer that had `--force-new-cluster`, if
                // there is exactly one.
                let forced = (0..self.roster.known)
                    .filter(|other| *other != member && self.processes[*other].is_forced);
                let cluster = |index: usize| self.roster.members[index].cluster_id;
                let is_peer =
                    |other: &usize| cluster(member).is_none() || cluster(*other) == cluster(member);
                if let Some(forced) = only(forced.filter(is_peer)) {
                    let symptom =
                        Symptom::new(ProblemSubject::new(CauseId::Eviction, id), Proof::Direct);
                    self.problem(forced, ProblemPhase::Running, symptom, span, false);
                }
            } else if phase == ProblemPhase::Exit && self.processes.len() > 1 {
                // In the logs of a cluster, this exit is the normal end of `member remove`.
                return;
            }
        }
        // Report the error once if etcd logged it and then exited with it.
        self.episodes.excuse(|episode| {
            let cause =
                episode.symptom.detail.as_deref().and_then(|detail| detail.rsplit_once(": "));
            (episode.member, episode.symptom.subject.kind) == (member, CauseId::UnknownError)
                && cause.is_some_and(|(_, cause)| {
                    Excerpt::new(&exit.detail, TextOrigin::Unknown).ends_with(cause)
                })
        });
        // Do not report a missing stop if the previous process still runs and holds the port.
        if exit.detail.contains("address already in use") {
            self.episodes.excuse(|episode| {
                episode.member == member && episode.symptom.subject.kind == CauseId::UnloggedStop
            });
        }
        let subject = ProblemSubject::new(exit.kind, None).with_error(&exit.detail);
        let symptom =
            Symptom { detail: Some(exit.detail.clone()), ..Symptom::new(subject, Proof::Direct) };
        self.problem(member, phase, symptom, span, false);
    }

    /// Returns whether a running member logged the removal of `id`, or of any member if it is unknown.
    pub(super) fn was_removed(&self, id: Option<u64>) -> bool {
        let mut later = self.changes.range((EventKind::Removed, id)..).map(|(key, _)| *key);
        later.next().is_some_and(|(kind, removed)| {
            kind == EventKind::Removed && (id.is_none() || removed == id)
        })
    }

    pub(super) fn settings(&mut self, member: usize, logged: &LoggedSettings, span: &LogSpan) {
        let process = &mut self.processes[member];
        let own = (member, &self.roster.members[member]);
        let changes = self.settings.update(own, process.starts, logged, span);
        process.lineage.change_settings(&changes);
        // Do not count a restart that changed the member, because someone intended it.
        if !changes.is_empty() {
            process.restarts.excuse();
        }
        if self.options.contains(span.first) {
            self.settings.keep(changes);
        }
    }

    pub(super) fn count_stop(&mut self, member: usize, signal: &'static str, span: &LogSpan) {
        let members = &self.roster.members;
        let Some(start) =
            members[member].last_start.as_ref().filter(|start| start.stopped.is_none())
        else {
            return;
        };
        // Do not count a rolling restart, in which the members take turns, and each waits until the
        // others are back.
        let others = || members.iter().filter_map(|member| member.last_start.as_ref());
        let is_rolling = start.ready.is_some_and(|ready| others().any(|other| other.time > ready))
            && others().all(|other| other.ready.is_some() && other.stopped < Some(start.time));
        let restarts = &mut self.processes[member].restarts;
        restarts.ran_until(start.time, span.first);
        if !is_rolling && !self.options.is_late(span.first) {
            restarts.stop(start.time, signal, span);
        }
    }

    pub(super) fn report_loops(&mut self, member: usize) {
        let mut restarts = std::mem::take(&mut self.processes[member].restarts);
        let own = &self.roster.members[member];
        if let Some(start) = own.last_start.as_ref().filter(|start| start.stopped.is_none()) {
            restarts.ran_until(start.time, own.last);
        }
        let subject = ProblemSubject::new(CauseId::RestartLoop, None);
        for each in restarts.finish() {
            let detail = Some(Excerpt::new(
                &format!("it was stopped by {}", each.signal),
                TextOrigin::Known,
            ));
            let symptom = Symptom { detail, ..Symptom::new(subject, Proof::Direct) };
            self.problem(member, ProblemPhase::Running, symptom, &each.stops, false);
            if let Some(time) = each.ended {
                self.episodes.end(time, |episode| {
                    (episode.member, episode.symptom.subject) == (member, subject)
                });
            }
        }
    }
}
