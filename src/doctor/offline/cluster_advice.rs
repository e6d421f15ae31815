//! Plans how a stopped cluster gets back to all its members.

use std::collections::BTreeSet;

use super::cluster::State;
use super::evidence::Removal;
use super::steps::{Identity, Step, Subject};
use crate::doctor::fix::Fix;
use crate::pb::etcdserverpb::AlarmType;
use crate::recovery::MAX_BASES;
use crate::schema::quorum;

pub(super) struct Planner<'a> {
    /// The inputs, best first.
    pub(super) ranked: Vec<(&'a Subject<'a>, State)>,
    /// The member that a rebuilt cluster starts from.
    pub(super) keeper: &'a Subject<'a>,
    /// The input with the newest usable log. It may be damaged.
    pub(super) source: &'a Subject<'a>,
    pub(super) voters: Vec<u64>,
    /// Every intact database was compared with the others.
    pub(super) is_compared: bool,
}

impl<'a> Planner<'a> {
    /// Returns alternatives, safest first.
    pub(super) fn plan(&self, quorum_lost: bool, warnings: &mut Vec<String>) -> Vec<Step> {
        let mut usable = Vec::new();
        let mut absent = Vec::new();
        for id in &self.voters {
            match self.input_of(*id) {
                Some((_, State::Sound | State::Blocked)) => usable.push(*id),
                Some(_) => {}
                None => absent.push(*id),
            }
        }
        // A directory that has lost its WAL does not say which of the absent members it is.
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
                "If the cluster still serves, run `ekctl doctor` instead of this step: copies of running \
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
            // A running member has moved on since its files were read.
            Some((subject, State::Sound | State::Blocked)) if !subject.evidence.report.live => {
                let wal = &subject.evidence.wal;
                // A longer log from an earlier term has another entry at that index.
                wal.committed < index
                    && (wal.last_index < index
                        || wal.last_term < newest.evidence.wal.committed_term)
            }
            _ => false,
        };
        let behind: Vec<_> = self.voters.iter().copied().filter(is_behind).collect();
        (behind.len() >= quorum(self.voters.len())).then(|| {
            format!(
                "{} shows that entry {index} was committed, but a quorum lacks it: {}",
                newest.path().display(),
                self.names(&behind)
            )
        })
    }

    /// Returns the best input of a member, outdated copies aside.
    fn input_of(&self, id: u64) -> Option<(&'a Subject<'a>, State)> {
        let mut current = self.ranked.iter().filter(|(_, state)| *state != State::Outdated);
        current.find(|(subject, _)| subject.evidence.own_id == Some(id)).copied()
    }

    fn names(&self, ids: &[u64]) -> String {
        let mut names: Vec<_> = ids.iter().map(|id| self.keeper.evidence.name_of(*id)).collect();
        names.sort();
        names.join(", ")
    }

    /// Starts the intact members, and replaces the others through them.
    fn restart(&self, usable: &[u64], absent: &[u64]) -> Step {
        let evidence = &self.keeper.evidence;
        let running = [usable, absent].concat();
        let facts: Vec<_> = running.iter().filter_map(|id| evidence.members.get(id)).collect();
        let ekctl = self.keeper.ekctl(&facts) + " --wait-for-ready";
        let ignored =
            self.ranked.iter().filter_map(|(one, _)| one.evidence.wal.ignored_index).max();
        let outcome = match (absent, ignored) {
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
        };
        let mut description = format!(
            "Start {} with the existing data. A quorum of {} recovers the cluster{outcome}",
            self.names(&running),
            quorum(self.voters.len())
        );
        let mut seen = BTreeSet::new();
        let mut faulty = Vec::new();
        for &(subject, state) in &self.ranked {
            let path = subject.path().display();
            match state {
                State::Outdated => {
                    description += &format!(" Never start {path}, which is an outdated copy.");
                }
                _ if subject.evidence.own_id.is_some_and(|id| !seen.insert(id)) => {
                    description += &format!(
                        " {path} is a second copy of a member. Never start an outdated copy."
                    );
                }
                State::Sound => {}
                State::Blocked => {
                    description += &format!(" First run `ekutl doctor` on {path} alone.")
                }
                _ => faulty.push((subject, state)),
            }
        }
        let mut step = Step::new(description, []);
        // etcd adds no member while a voter is down, so all removals come first.
        for (subject, state) in &faulty {
            if subject.evidence.removal() != Some(Removal::Committed) {
                let state = <&str>::from(*state);
                let path = subject.path().display();
                let description = format!(
                    "Stop the {state} member in {path}, and remove it. Add your TLS flags."
                );
                step = step.then(Step::new(description, [subject.remove(&ekctl)]));
            }
        }
        let is_active = |alarm| !evidence.alarmed(alarm).is_empty();
        if is_active(AlarmType::Corrupt) && absent.is_empty() && self.is_compared {
            let disarm = format!("{ekctl} {}", Fix::DisarmAlarms);
            step = step.then(Step::new(
                "The remaining voters agree, so clear the CORRUPT alarm.",
                [disarm],
            ));
        } else if is_active(AlarmType::Corrupt) || is_active(AlarmType::Nospace) {
            let description = "An alarm is active. Follow the advice of this command to clear it.";
            step = step.then(Step::new(description, [format!("{ekctl} doctor")]));
        }
        faulty.sort_by_key(|(subject, _)| subject.evidence.own_facts.is_learner);
        for (subject, state) in faulty {
            // A removed member may already have a successor at the same address.
            let urls = &subject.evidence.own_facts.peer_urls;
            if subject.evidence.removal() != Some(Removal::Committed)
                || evidence.members.values().all(|member| member.peer_urls != *urls)
            {
                let mut next = rejoin(subject, &format!(".{}", <&str>::from(state)), &ekctl);
                next.description += &subject.learner_note();
                step = step.then(next);
            }
        }
        step
    }

    /// Restores the best data as a new cluster, and adds the other members to it.
    fn rebuild(&self, introduction: &str) -> Step {
        let keeper = self.keeper;
        let evidence = &self.keeper.evidence;
        let is_source = |subject: &Subject<'_>| std::ptr::eq(subject, self.source);
        let is_whole =
            |(subject, state): &(&Subject<'_>, State)| is_source(subject) && *state == State::Sound;
        // Any other directory may have the only copy of what the source has lost.
        let useful = self.ranked.iter().filter(|(subject, state)| {
            let evidence = &subject.evidence;
            let has_pages =
                evidence.report.database.as_ref().is_some_and(|facts| facts.revisions > 0);
            let has_data = has_pages || evidence.wal.last_index > 0;
            has_data && !matches!(state, State::Diverged | State::Empty) && !is_source(subject)
        });
        let bases: Vec<_> = match self.ranked.iter().any(is_whole) {
            true => Vec::new(),
            false => useful.map(|(subject, _)| *subject).take(MAX_BASES).collect(),
        };
        let description = format!(
            "{introduction} Stop every member, and make sure that none restarts with its old \
             data. Then create a one-member cluster. If salvage reports lost data and you have a \
             backup, repeat it with --base BACKUP."
        );
        let mut step = keeper.rebuild(&description, self.source, &bases);
        if evidence.own_id.is_none() {
            return step.then(Step::new("Add the other members as learners, one at a time.", []));
        }
        let ekctl = keeper.ekctl(&[&evidence.own_facts]) + " --wait-for-ready";
        let mut others: Vec<_> = evidence.members.iter().collect();
        others.retain(|(id, member)| {
            let never_joined =
                member.is_learner && member.name.as_ref().is_none_or(String::is_empty);
            !never_joined
                && Some(**id) != evidence.own_id
                && member.peer_urls != evidence.own_facts.peer_urls
        });
        // etcd allows one learner by default, so a lasting one goes last.
        others.sort_by_key(|(_, member)| (member.is_learner, &member.name));
        for (id, member) in others {
            let identity = Identity::of(*id, member, evidence);
            let description = format!(
                "Give {} an empty data directory, and add it with your TLS flags. Change the URL \
                 if it has a new host.",
                identity.name
            );
            step = step.then(match self.input_of(*id) {
                Some((subject, _)) => rejoin(subject, ".old", &ekctl),
                None => identity.join(Step::new(description, []), &ekctl),
            });
        }
        step
    }
}

fn rejoin(subject: &Subject<'_>, suffix: &str, ekctl: &str) -> Step {
    let description = format!(
        "Add {} again, with your TLS flags. If {} is a copy, move the original aside too.",
        subject.identity().name,
        subject.path().display()
    );
    subject.rejoin(Step::new(description, []), suffix, ekctl)
}
