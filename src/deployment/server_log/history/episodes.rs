//! Follows each problem from its first record to the record that ends it.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::time::Duration;

use crate::base::causes::CauseId;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::attribute::roster::LogRoster;
use crate::deployment::server_log::collect::fact::{ProblemSubject, Proof, Symptom, add_address};
use crate::deployment::server_log::report::{LogProblem, LogSpan, Period, ProblemPhase};

/// A normal election is over within this time.
const LASTING: Duration = Duration::from_secs(5);
/// The two records of one denied write are no further apart.
const MAX_DENIAL_LAG: Duration = Duration::from_secs(1);

type Key = (usize, ProblemPhase, ProblemSubject);

#[derive(Debug)]
pub(crate) struct Episode {
    pub(crate) member: usize,
    pub(crate) phase: ProblemPhase,
    pub(crate) symptom: Symptom,
    pub(crate) span: LogSpan,
    /// How many starts of the member came before its last record.
    pub(crate) run: u64,
    /// A planned stop or a replay of the WAL explains it, provided that it ends.
    pub(crate) is_expected: bool,
    pub(crate) ended: Option<Time>,
    /// The episodes that were merged into this one after they were closed.
    pub(crate) periods: Vec<Period>,
}

impl Episode {
    fn merge_into(self, episodes: &mut BTreeMap<Key, Self>) {
        let earlier = match episodes.entry((self.member, self.phase, self.symptom.subject)) {
            Entry::Vacant(entry) => {
                entry.insert(self);
                return;
            }
            Entry::Occupied(entry) => entry.into_mut(),
        };
        earlier.span.merge(&self.span);
        earlier.periods.extend(self.periods);
        earlier.run = self.run;
        earlier.ended = self.ended;
        earlier.is_expected &= self.is_expected;
        let merged = &mut earlier.symptom;
        let later = self.symptom;
        merged.on_client_port &= later.on_client_port;
        merged.proof = merged.proof.max(later.proof);
        merged.detail = later.detail.or(merged.detail.take());
        merged.longest = merged.longest.max(later.longest);
        later.addresses.iter().for_each(|host| add_address(&mut merged.addresses, host));
    }

    pub(crate) fn is_problem(&self) -> bool {
        let is_brief = self.span.last.since(self.span.first) < LASTING;
        let ended_as_expected = self.is_expected && self.ended.is_some();
        let is_too_brief = self.symptom.proof == Proof::IfLasting && is_brief;
        !ended_as_expected && !is_too_brief
    }
}

#[derive(Debug, Default)]
pub(crate) struct Episodes {
    open: BTreeMap<Key, Episode>,
    closed: BTreeMap<Key, Episode>,
    /// Episodes that ended before this time are left out.
    since: Option<Time>,
}

impl Episodes {
    pub(crate) fn new(since: Option<Time>) -> Self {
        Self { since, ..Self::default() }
    }

    pub(crate) fn add(&mut self, episode: Episode) {
        episode.merge_into(&mut self.open);
    }

    /// Ends the chosen episodes, unless they have a record after `time`.
    pub(crate) fn end(&mut self, time: Time, chosen: impl Fn(&Episode) -> bool) {
        self.close(
            |episode| episode.span.last <= time && chosen(episode),
            |episode| episode.ended = Some(time),
        );
    }

    /// Marks the chosen episodes as expected.
    pub(crate) fn expect(&mut self, chosen: impl Fn(&Episode) -> bool) {
        self.open.values_mut().for_each(|episode| episode.is_expected |= chosen(episode));
    }

    /// Drops the chosen episodes, which have turned out to be no problem.
    pub(crate) fn excuse(&mut self, chosen: impl Fn(&Episode) -> bool) {
        self.open.retain(|_, episode| !chosen(episode));
    }

    /// Keeps later records from extending the chosen episodes.
    fn close(&mut self, chosen: impl Fn(&Episode) -> bool, change: impl Fn(&mut Episode)) {
        let keys: Vec<_> =
            self.open.iter().filter(|(_, episode)| chosen(episode)).map(|(key, _)| *key).collect();
        for mut episode in keys.iter().filter_map(|key| self.open.remove(key)) {
            change(&mut episode);
            if episode.is_problem() && (episode.ended.is_none() || episode.ended >= self.since) {
                let LogSpan { first, last, .. } = episode.span;
                episode.periods.push(Period { first, last, ended: episode.ended });
                episode.merge_into(&mut self.closed);
            }
        }
    }

    /// `runs` has the number of starts of each member.
    pub(crate) fn finish(mut self, roster: &LogRoster, runs: &[u64]) -> Vec<LogProblem> {
        self.close(|_| true, |_| {});
        let mut problems = Vec::from_iter(self.closed.into_values().map(|episode| {
            let Symptom { subject, detail, longest, mut addresses, on_client_port, user, .. } =
                episode.symptom;
            let member = &roster.members[episode.member];
            let cause = subject.kind.entry();
            addresses.sort();
            LogProblem {
                kind: subject.kind,
                phase: episode.phase,
                member: member.name.clone(),
                peer: subject.peer.map(|id| roster.name(id)),
                addresses,
                on_client_port,
                user,
                has_denied_write: subject.kind == CauseId::DeniedWrite,
                ended: episode.ended,
                periods: episode.periods,
                quiet_seconds: member.last.since(episode.span.last).as_secs(),
                since_last_start: episode.run == runs[episode.member],
                span: episode.span,
                detail,
                longest,
                meaning: cause.meaning,
                next_step: cause.repair,
            }
        }));
        fold_denials(&mut problems);
        problems.sort_by_cached_key(|problem| {
            (
                problem.kind,
                problem.phase,
                problem.member.clone(),
                problem.peer.clone(),
                problem.span.first,
            )
        });
        problems
    }
}

/// Merges the two problems that etcd logs for one write of an unknown user. A later denial stays
/// separate, because it shows that the user now exists.
fn fold_denials(problems: &mut Vec<LogProblem>) {
    let (unknown, others): (Vec<_>, Vec<_>) = std::mem::take(problems)
        .into_iter()
        .partition(|problem| problem.kind == CauseId::UnknownUser);
    let key = |problem: &LogProblem| (problem.member.clone(), problem.user.clone());
    let mut unknown =
        BTreeMap::from_iter(unknown.into_iter().map(|problem| (key(&problem), problem)));
    for problem in others {
        if problem.kind == CauseId::DeniedWrite
            && let Some(cause) = unknown.get_mut(&key(&problem))
            && problem.span.last.since(cause.span.last) <= MAX_DENIAL_LAG
        {
            cause.has_denied_write = true;
        } else {
            problems.push(problem);
        }
    }
    problems.extend(unknown.into_values());
}
