//! Plans how a stopped cluster gets back to all its members.

use std::collections::BTreeSet;

use super::advice::check_keys;
use super::comparison::State;
use super::evidence::Removal;
use super::subject::ExaminedInput;
use crate::base::excerpt::Url;
use crate::doctor::repair::{Fix, Procedure, Repair, RepairPlan, Replace, await_answer, check};
use crate::format::schema::quorum;
use crate::pb::etcdserverpb::AlarmType;
use crate::recovery::MAX_BASES;

pub(super) struct Planner<'a> {
    /// The inputs, best first.
    pub(super) ranked: Vec<(&'a ExaminedInput<'a>, State)>,
    /// The member that a rebuilt cluster starts from.
    pub(super) keeper: &'a ExaminedInput<'a>,
    /// The input with the newest usable log. It may be damaged.
    pub(super) source: &'a ExaminedInput<'a>,
    pub(super) voters: Vec<u64>,
    /// Every intact database was compared with the others.
    pub(super) is_compared: bool,
}

impl<'a> Planner<'a> {
    /// Returns alternatives, safest first.
    pub(super) fn plan(&self, quorum_lost: bool, warnings: &mut Vec<String>) -> Vec<Procedure> {
        let mut usable = Vec::new();
        let mut absent = Vec::new();
        for id in &self.voters {
            match self.input_of(*id) {
                Some((_, State::Sound | State::Blocked)) => usable.push(*id),
                Some(_) => {}
                None => absent.push(*id),
            }
        }
        // A directory that has lost its WAL has no member ID. Assume that each belongs to one of
        // the absent members.
        let anonymous = self.ranked.iter().filter(|(one, _)| one.evidence.own_id.is_none()).count();
        let unseen = absent.len().saturating_sub(anonymous);
        if unseen == 0 {
            absent.clear();
        } else {
            warnings.push(format!("not examined, and possibly newer: {}", self.names(&absent)));
        }
        let needed = quorum(self.voters.len());
        if self.lagging_quorum().is_some() {
            return vec![self.rebuild(
                "If the cluster still serves, run `ekctl doctor` instead: copies of running \
                 members always differ. Otherwise, do not start the members, because they could \
                 discard acknowledged writes. Rebuild the cluster from the newest data.",
            )];
        }
        if quorum_lost && usable.len() >= needed {
            warnings.push(format!(
                "a rebuild is unnecessary if you can start {}, which is a quorum",
                self.names(&usable)
            ));
        }
        if quorum_lost || usable.len() + unseen < needed {
            return vec![self.rebuild("Rebuild the cluster.")];
        }
        let mut steps = vec![self.restart(&usable, &absent)];
        if usable.len() < needed {
            steps.push(self.rebuild("Only if the quorum is lost for good, rebuild the cluster."));
        }
        steps
    }

    /// Describes a quorum of startable members that lacks a committed entry.
    ///
    /// Raft rules that out, but restoring members from disk snapshots does not. Such a quorum
    /// elects a leader and overwrites the entry everywhere.
    pub(super) fn lagging_quorum(&self) -> Option<String> {
        let trusted = self.ranked.iter().filter(|(_, state)| *state != State::Diverged);
        let (newest, _) = trusted.max_by_key(|(one, _)| one.evidence.wal.highest_committed)?;
        let index = newest.evidence.wal.highest_committed;
        let is_behind = |id: &u64| match self.input_of(*id) {
            // Never count a running member as behind, because it has moved on since its files were
            // read.
            Some((subject, State::Sound | State::Blocked)) if !subject.evidence.report.live => {
                let wal = &subject.evidence.wal;
                // A longer log also lacks the entry if it is from an earlier term. It has another
                // entry at that index.
                wal.committed < index
                    && (wal.last_index < index
                        || wal.last_term < newest.evidence.wal.committed_term)
            }
            _ => false,
        };
        let behind: Vec<_> = self.voters.iter().copied().filter(is_behind).collect();
        if behind.len() < quorum(self.voters.len()) {
            return None;
        }
        Some(format!(
            "{} shows that entry {index} was committed, but a quorum lacks it: {}",
            newest.path().display(),
            self.names(&behind)
        ))
    }

    /// Returns the best input of a member, outdated copies aside.
    fn input_of(&self, id: u64) -> Option<(&'a ExaminedInput<'a>, State)> {
        let mut current = self.ranked.iter().filter(|(_, state)| *state != State::Outdated);
        current.find(|(subject, _)| subject.evidence.own_id == Some(id)).copied()
    }

    fn names(&self, ids: &[u64]) -> String {
        let mut names: Vec<_> = ids.iter().map(|id| self.keeper.evidence.name_of(*id)).collect();
        names.sort();
        names.join(", ")
    }

    /// Continues the sentence "A quorum recovers the cluster". `absent` has the voters without an input.
    fn describe_outcome(&self, absent: &[u64]) -> String {
        let ignored =
            self.ranked.iter().filter_map(|(one, _)| one.evidence.wal.ignored_index).max();
        match (absent, ignored) {
            // Promise nothing, because the member that differs may be the only one with some keys.
            ([], None) if self.ranked.iter().any(|(_, state)| *state == State::Diverged) => {
                ".".to_owned()
            }
            ([], None) => " without loss.".to_owned(),
            ([], Some(index)) => {
                format!(". If entry {index} was committed, the members that lack it lose writes.")
            }
            (_, Some(index)) => format!(
                ". Nothing is lost if entry {index} was never committed and {} still has its own, \
                 current data, which was not examined.",
                self.names(absent)
            ),
            _ => format!(
                ". Nothing is lost if {} still has its own, current data, which was not examined.",
                self.names(absent)
            ),
        }
    }

    /// Starts the intact members, and replaces the others through them.
    fn restart(&self, usable: &[u64], absent: &[u64]) -> Procedure {
        let evidence = &self.keeper.evidence;
        let running = [usable, absent].concat();
        let facts: Vec<_> = running.iter().filter_map(|id| evidence.members.get(id)).collect();
        let outcome = self.describe_outcome(absent);
        let mut stopped = running.clone();
        stopped.retain(|id| self.input_of(*id).is_none_or(|(it, _)| !it.evidence.report.live));
        let mut description = match stopped[..] {
            [] => format!("Keep {} running.", self.names(&running)),
            _ => format!(
                "Start {} with the existing data. A quorum of {} recovers the cluster{outcome}",
                self.names(&stopped),
                quorum(self.voters.len())
            ),
        };
        let mut seen = BTreeSet::new();
        let mut faulty = Vec::new();
        let mut checks = RepairPlan::empty();
        for &(subject, state) in &self.ranked {
            let path = subject.path().display();
            if state == State::Outdated {
                description += &format!(" Never start {path}, which is an outdated copy.");
                continue;
            }
            if let Some(id) = subject.evidence.own_id
                && !seen.insert(id)
            {
                description +=
                    &format!(" {path} is a second copy of a member. Never start an outdated copy.");
                continue;
            }
            match state {
                State::Sound => {}
                State::Blocked => {
                    description += &format!(" First run `ekutl doctor` on {path} alone.")
                }
                State::Diverged => {
                    checks = checks.then(check_keys(&subject.member()));
                    faulty.push(subject);
                }
                _ => faulty.push(subject),
            }
        }
        let mut replace = Replace::default();
        let is_active = |alarm| !evidence.alarmed(alarm).is_empty();
        if is_active(AlarmType::Corrupt) && absent.is_empty() && self.is_compared {
            let text = "The remaining voters agree, so clear the CORRUPT alarm.";
            replace.between.push(RepairPlan::ekctl(text, [Fix::DisarmAlarms]));
        } else if is_active(AlarmType::Corrupt) || is_active(AlarmType::Nospace) {
            let text = "An alarm is active. Follow the advice of this command to clear it.";
            replace.between.push(RepairPlan::ekctl(text, [Fix::Diagnose]));
        }
        for subject in faulty {
            let is_listed = subject.evidence.removal() != Some(Removal::Committed);
            if is_listed {
                replace.remove.push((subject.member(), subject.selector()));
            }
            // Do not add a removed member that already has a successor at the same address.
            let urls = &subject.evidence.own_facts.peer_urls;
            if is_listed || evidence.members.values().all(|member| member.peer_urls != *urls) {
                replace.between.extend(subject.learner_note());
                replace.add.push(subject.member());
            }
        }
        let start = RepairPlan::manual(description).then(await_answer());
        let plan = if replace.add.is_empty() {
            replace.between.into_iter().fold(start, RepairPlan::then).then(check())
        } else {
            start.then(checks).then(Repair::Replace(replace).plan())
        };
        self.keeper.connection().via(&facts, plan)
    }

    /// Restores the best data as a new cluster, and adds the other members to it.
    fn rebuild(&self, introduction: &str) -> Procedure {
        let keeper = self.keeper;
        let evidence = &self.keeper.evidence;
        let is_source = |subject: &ExaminedInput<'_>| std::ptr::eq(subject, self.source);
        let is_sound_source = |(subject, state): &(&ExaminedInput<'_>, State)| {
            is_source(subject) && *state == State::Sound
        };
        // Unless the source is sound, salvage with the other directories as bases. Any of them may
        // have the only copy of what the source has lost.
        let useful = self.ranked.iter().filter(|(subject, state)| {
            let evidence = &subject.evidence;
            let has_pages =
                evidence.report.database.as_ref().is_some_and(|facts| facts.revisions > 0);
            let has_data = has_pages || evidence.wal.last_index > 0;
            has_data && !matches!(state, State::Diverged | State::Empty) && !is_source(subject)
        });
        let bases: Vec<_> = if self.ranked.iter().any(is_sound_source) {
            Vec::new()
        } else {
            useful.map(|(subject, _)| *subject).take(MAX_BASES).collect()
        };
        let mut description = format!("{introduction} If a member has a new host, change its URL.");
        if evidence.own_id.is_none() {
            let step = keeper.rebuild(&description, self.source, &bases, Vec::new(), false);
            return step
                .then(Procedure::new("Add the other members as learners, one at a time.", []));
        }
        let mut others: Vec<_> = evidence.members.iter().collect();
        others.retain(|(id, member)| {
            Some(**id) != evidence.own_id && member.peer_urls != evidence.own_facts.peer_urls
        });
        // Leave out a member that has never joined. Its peer URL can be mistyped, which is a common
        // way to lose the quorum.
        let never_joined = others.extract_if(.., |(id, member)| {
            let has_name = member.name.as_ref().is_some_and(|name| !name.is_empty());
            !has_name && (member.is_learner || self.input_of(**id).is_none())
        });
        for (_, member) in never_joined {
            let urls = Url::join(&member.peer_url_list(), ",");
            description += &format!(
                " The plan leaves out the member at {urls}, because no file shows that it has started."
            );
        }
        others.sort_by_key(|(_, member)| &member.name);
        let others = others.into_iter().map(|(id, facts)| match self.input_of(*id) {
            Some((subject, _)) => subject.member(),
            None => keeper.peer(*id, facts),
        });
        keeper.rebuild(&description, self.source, &bases, others.collect(), false)
    }
}
