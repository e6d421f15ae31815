//! Selects what a log says about the present state of one member.
//!
//! A problem of the last five minutes is a warning, unless the log shows its end. Crashes,
//! elections, slow syncs and expensive reads count for an hour.

use std::time::{Duration, UNIX_EPOCH};

use super::MemberReply;
use crate::base::calendar::utc_minute;
use crate::base::causes::{CauseGroup, CauseId};
use crate::deployment::server_log::{
    self, LogProblem, LogSpan, ProblemPhase, ServerLogReport, Time,
};
use crate::doctor::data::evidence::DataEvidence;
use crate::doctor::repair::QuorumView;

/// A problem counts as over after this much silence, because etcd repeats the record of a lasting
/// one every few seconds.
const MAX_QUIET_SECONDS: u64 = 30;
/// A problem counts as current for this long, because a rejected client retries at least this
/// often.
const CURRENT: Duration = Duration::from_secs(300);
const RECENT: Duration = Duration::from_secs(3600);

pub(super) struct Log<'a> {
    pub(super) report: &'a ServerLogReport,
    pub(super) member: &'a server_log::LoggedMember,
    is_running: bool,
    /// The member joined a quorum after the log's errors. A log at level `warn` does not record that.
    has_joined: bool,
    /// The present for a running member, and otherwise the end of the log.
    end: Time,
}

/// Finds this member among the writers of a log, by its name or by the ID in its data.
fn own_records<'a>(
    report: &'a ServerLogReport,
    name: &str,
    data: Option<&DataEvidence>,
) -> Option<&'a server_log::LoggedMember> {
    let own_id = data.and_then(|data| data.own_id);
    let is_own = |writer: &&server_log::LoggedMember| {
        writer.name == name || writer.id.is_some_and(|id| Some(id.0) == own_id)
    };
    // A member that was replaced keeps its name, so take the latest match.
    if let Some(latest) = report.members.iter().filter(is_own).max_by_key(|writer| writer.last) {
        return Some(latest);
    }
    // An excerpt may not name its writer. It counts as this member's unless it has a peer's ID.
    let [only] = &report.members[..] else { return None };
    if let (Some(id), Some(data)) = (only.id, data)
        && own_id.is_some()
        && data.members.contains_key(&id.0)
    {
        return None;
    }
    Some(only)
}

impl<'a> Log<'a> {
    /// Returns `None` if the records are from other members.
    pub(super) fn of(
        report: &'a ServerLogReport,
        name: &str,
        data: Option<&DataEvidence>,
        is_running: bool,
        reply: Option<&MemberReply>,
        now: Time,
    ) -> Option<Self> {
        let member = own_records(report, name, data)?;
        let end = if is_running { now } else { member.last };
        let log = Self { report, member, is_running, has_joined: false, end };
        Some(Self { has_joined: log.finds_join(reply, data), ..log })
    }

    /// Returns whether the reply or the data shows a join that the log does not record.
    fn finds_join(&self, reply: Option<&MemberReply>, data: Option<&DataEvidence>) -> bool {
        if !self.is_running {
            return false;
        }
        if let Some(MemberReply::Status { id, quorum: QuorumView { has_quorum, .. }, .. }) = reply {
            // Another etcd can have the member's port, so the reply must have its ID.
            let own_id = data.and_then(|data| data.own_id);
            return *has_quorum && own_id.is_none_or(|own| own == *id);
        }
        // Infer a join only if the log lacks the start. A log with the start would also record the
        // join.
        self.member.last_start.is_none() && self.has_stopped_waiting(data)
    }

    /// Returns whether a running member no longer waits to join. Until it has joined, it repeats its
    /// error, and commits nothing to its database.
    fn has_stopped_waiting(&self, data: Option<&DataEvidence>) -> bool {
        let Some(error) = self.find(CauseId::NotJoined) else { return false };
        let committed = data.filter(|data| data.report.live).and_then(|data| {
            let modified = data.directory.as_ref()?.database().metadata().ok()?.modified();
            Time::from_seconds(modified.ok()?.duration_since(UNIX_EPOCH).ok()?.as_secs_f64())
        });
        match committed {
            Some(time) => time > error.span.last.end_of_whole_second(),
            None => self.age(error.span.last).as_secs() > MAX_QUIET_SECONDS,
        }
    }

    /// Returns whether `time` is within the last hour.
    pub(super) fn is_recent(&self, time: Time) -> bool {
        self.end.since(time) <= RECENT
    }

    pub(super) fn age(&self, time: Time) -> Duration {
        self.end.since(time)
    }

    pub(super) fn is_current(&self, time: Time) -> bool {
        self.age(time) <= CURRENT
    }

    /// Returns every problem that nothing shows to be over, and the exits of the last hour.
    pub(super) fn current(&self) -> impl Iterator<Item = &'a LogProblem> {
        let failure = self.failure().map(|it| it.kind);
        let own = self.report.problems.iter().filter(|it| it.member == self.member.name);
        own.filter(move |problem| Some(problem.kind) != failure && self.still_counts(problem))
    }

    fn still_counts(&self, problem: &LogProblem) -> bool {
        let kind = problem.kind;
        if problem.phase == ProblemPhase::Exit {
            // Keep a recent exit, because a crash can recur. Drop one that the data caused, because
            // the later start proves its repair.
            return self.is_recent(problem.span.last) && !kind.is_in(CauseGroup::Data);
        }
        if problem.ended.is_some() {
            return false;
        }
        if matches!(kind, CauseId::RestartLoop | CauseId::Eviction) {
            return self.is_recent(problem.span.last);
        }
        // After a stop, ignore lost peers. The last member of a cluster that is shut down always
        // loses them.
        if self.stopped().is_some() && kind.is_in(CauseGroup::Peers) && !kind.is_in(CauseGroup::Tls)
        {
            return false;
        }
        // Keep an alarm whatever its age, because it lasts without further records.
        let is_alarm = matches!(kind, CauseId::QuotaExceeded | CauseId::Divergence);
        problem.since_last_start && (is_alarm || self.is_current(problem.span.last))
    }

    pub(super) fn unended(&self) -> impl Iterator<Item = &'a LogProblem> {
        self.report.problems.iter().filter(|it| it.member == self.member.name && it.ended.is_none())
    }

    /// Returns why the last process exited by itself.
    pub(super) fn failure(&self) -> Option<&'a LogProblem> {
        let exits = self
            .unended()
            .filter(|it| it.phase != ProblemPhase::Running && it.kind != CauseId::UnloggedStop);
        // In a crash loop, the log can end in the middle of the next attempt. Then also consider
        // the exits before that attempt.
        let ends_during_attempt = !self.is_running
            && self.ongoing().next().is_none()
            && self.member.last_start.as_ref().is_some_and(|start| start.stopped.is_none());
        exits
            .filter(|it| it.since_last_start || ends_during_attempt)
            .max_by_key(|it| (it.since_last_start, it.span.last))
    }

    /// Returns the problems that the last process still had at the end of the log.
    pub(super) fn ongoing(&self) -> impl Iterator<Item = &'a LogProblem> {
        self.unended().filter(|it| {
            it.phase == ProblemPhase::Running
                && it.since_last_start
                && it.quiet_seconds <= MAX_QUIET_SECONDS
                && (self.is_recent(it.span.last)
                    || self.member.last_start.as_ref().is_some_and(|start| start.ready.is_none()))
        })
    }

    pub(super) fn find(&self, kind: CauseId) -> Option<&'a LogProblem> {
        self.ongoing().find(|problem| problem.kind == kind)
    }

    /// Finds a raft message for another member ID that the last process still rejected at the end of
    /// the log. etcd checks the cluster ID first, so the sender has the same one.
    pub(super) fn misaddressed_message(&self) -> Option<&'a LogSpan> {
        let start = self.member.last_start.as_ref().map(|start| start.time);
        let warning = self.report.warnings.iter().find(|warning| {
            &*warning.message == "rejected Raft message to mismatch member"
                && warning.members.contains(&self.member.name)
        })?;
        let last = warning.span.last;
        let is_ongoing = Some(last) > start && self.age(last).as_secs() <= MAX_QUIET_SECONDS;
        is_ongoing.then_some(&warning.span)
    }

    pub(super) fn stopped(&self) -> Option<Time> {
        self.member.last_start.as_ref()?.stopped
    }

    /// Returns since when a running member has been receiving the snapshot that it needs to serve.
    pub(super) fn receiving_since(&self) -> Option<Time> {
        if !self.is_running {
            return None;
        }
        self.member.last_start.as_ref()?.receiving_since
    }

    /// Returns whether the last process never became ready.
    pub(super) fn never_joined(&self) -> bool {
        match &self.member.last_start {
            Some(start) => start.ready.is_none(),
            None => self.find(CauseId::NotJoined).is_some(),
        }
    }

    pub(super) fn lacks_quorum(&self) -> bool {
        if self.has_joined || self.failure().is_some() || self.receiving_since().is_some() {
            return false;
        }
        if self.never_joined() {
            return self.ongoing().any(|problem| problem.kind.is_in(CauseGroup::Peers));
        }
        // After a stop, ignore a lost leader. The last member of a cluster that is shut down always
        // loses it.
        self.stopped().is_none() && self.find(CauseId::NoLeader).is_some()
    }
}

/// Formats a time as " on DATE", or as nothing if the log has none.
pub(super) fn on(time: Time) -> String {
    time.utc().map(|time| format!(" on {}", utc_minute(time.unix_seconds()))).unwrap_or_default()
}

/// Quotes a problem's error, and says where it first appears.
pub(super) fn cite(problem: &LogProblem) -> String {
    let place = format!("{}:{}", problem.span.file, problem.span.line);
    match &problem.detail {
        // Quote only the error, and not the dump of all members before it.
        Some(detail) if detail.contains("RemovedMemberIDs") => {
            format!("({place}: {})", detail.rsplit("}: ").next().unwrap_or_default())
        }
        Some(detail) => format!("({place}: {detail})"),
        None => format!("({place})"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::deployment::server_log::{LogReader, LogTimeRange};

    #[test]
    fn without_the_database_a_member_has_joined_once_its_error_stops() {
        let record = r#"{"level":"warn","ts":"2023-11-14T22:13:20.000Z","caller":"etcdserver/server.go:1","msg":"failed to publish local member to cluster through raft"}"#;
        for (silence, is_running, lacks_quorum) in
            [(8.0, true, true), (40.0, true, false), (40.0, false, true)]
        {
            let now = Time::from_seconds(1_700_000_000.0 + silence).unwrap();
            let mut reader = LogReader::new(LogTimeRange::new(now));
            reader.read("m1", format!("{record}\n").as_bytes());
            let report = reader.finish().unwrap();
            let log = Log::of(&report, "m1", None, is_running, None, now).unwrap();
            assert_eq!(log.lacks_quorum(), lacks_quorum, "{silence} s, running: {is_running}");
        }
    }
}
