//! Chooses a member, and decides whether to extend a chain, begin one or stand by.

use std::cell::Cell;
use std::io::ErrorKind::StorageFull;

use tokio::time::Instant;

use super::compare::{Comparison, Match};
use super::full::{Plan, Predecessor};
use super::peers::is_outvoted;
use super::recorder::BackupRecorder;
use super::session::Start;
use super::settings::OnHistoryChange;
use super::source::{Cluster, MemberConnection, Standing, Vote, rejects_user};
use super::standby::{has_lost_location, shared_location};
use super::status::FailedPart;
use super::tip::{Patience, Tip};
use super::writes::has_conditional_writes;
use crate::backup::chain::Chain;
use crate::backup::format::{Header, reason};
use crate::backup::monitor::{MAX_READER_SKEW, displacement};
use crate::backup::{BackupCatalog, BackupTime, Error};
use crate::base::diagnostic::Diagnostic;

/// A compaction can overtake a writer of the same cluster, but not this many times in a row.
const MAX_OVERTAKEN_SURVEYS: u32 = 10;

pub(super) enum Decision<M> {
    Record(M, Start),
    StandBy(M),
    /// The other writer has stopped during the survey.
    Repeat,
}

/// What one survey passes on to the next.
#[derive(Default)]
pub(super) struct Memory {
    /// The number of failed attempts. Members take turns, because one can fail alone.
    pub(super) attempts: usize,
    /// A revision that a watch could not deliver, so resuming before it would fail again.
    pub(super) compacted: Option<i64>,
    /// The last attempt met another writer.
    pub(super) has_rival: bool,
    /// The consecutive surveys in which our cluster had compacted a live writer's current revision.
    pub(super) overtaken_surveys: Cell<u32>,
    /// When this attempt had found a member and read the location. Until then, it only waits.
    pub(super) work_started: Cell<Option<Instant>>,
}

pub(super) struct Survey<'a, C> {
    pub(super) recorder: &'a BackupRecorder,
    pub(super) cluster: &'a C,
    pub(super) memory: &'a Memory,
}

impl<C: Cluster> Survey<'_, C> {
    pub(super) async fn run(&self) -> Result<Decision<C::Member>, Error> {
        let recorder = self.recorder;
        let mut vote = self.cluster.vote().await;
        let current = vote.count(Standing::Current);
        let is_tie = vote.count(Standing::Outvoted) == vote.endpoints.len();
        if !is_tie && let Some(failure) = vote.failure.take() {
            return Err(failure);
        }
        vote.endpoints[..current].rotate_left(self.memory.attempts % current.max(1));

        let mut tip = recorder.read_mounted_tip().await?;
        let mut has_writer = false;
        if let Some(Tip { end: Some(end), .. }) = &tip {
            recorder.status.found(end);
            let patience = if self.memory.has_rival { Patience::Full } else { Patience::Short };
            has_writer = recorder.has_live_writer(end, patience).await?;
            if recorder.silence_limit(end).is_some() {
                tip = recorder.read_mounted_tip().await?;
            }
        }
        self.memory.work_started.set(Some(Instant::now()));
        let Some(Tip { newest, furthest: Some(furthest), end: Some(end) }) = tip else {
            return self.begin_without_history(vote, tip).await;
        };
        #[cfg(test)]
        if recorder.report().stored.is_some_and(|it| it.revision != end.state.revision) {
            cov_mark::hit!(stored_revision_moves_during_the_survey);
        }
        // Report the end again, because the other writer may have moved the end during the wait.
        recorder.status.found(&end);
        let mut comparison = Comparison::new(recorder, &furthest, furthest.head()?);
        let (member, mut verdict) = self.choose(vote, &mut comparison).await?;
        if verdict.is_compacted() && self.has_reported_takeover(&end).await? {
            verdict = Match::Different;
        }
        if has_writer {
            return self.join(member, verdict, &newest, end).await;
        }
        let is_damaged =
            newest.end_problem.is_some() || matches!(comparison.obstacle, Some(Error::Damaged(_)));
        let mut history = None;
        let reason = if is_damaged && verdict != Match::Different {
            self.report_damage(newest.end_problem.as_deref())
        } else {
            match verdict {
                Match::Different => reason::HISTORY_CHANGED,
                Match::Same => {
                    history = Some(end.origin.history.clone());
                    match self.claim(&member, &newest).await? {
                        Some(obstacle) => obstacle,
                        None => {
                            let start = Start::Extend(newest.head()?.clone().into());
                            return Ok(Decision::Record(member, start));
                        }
                    }
                }
                Match::Plausible => reason::COMPACTED,
                Match::Compacted | Match::Unverified => reason::UNVERIFIED,
            }
        };
        if history.is_none() && recorder.has_live_writer(&end, Patience::Full).await? {
            return Err(Error::Conflict);
        }
        if verdict > Match::Plausible {
            self.accept_new_history(&member, verdict, comparison.obstacle.as_ref(), &end)?;
        }
        let predecessor = Predecessor::Ended(Some(end));
        let continued = if reason == reason::FAR_BEHIND { furthest.head.clone() } else { None };
        let plan = Plan { number: newest.number + 1, reason, history, predecessor, continued };
        Ok(Decision::Record(member, Start::Begin(plan.into())))
    }

    /// Begins a chain in a location that has no readable one to compare with.
    async fn begin_without_history(
        &self,
        mut vote: Vote,
        tip: Option<Tip>,
    ) -> Result<Decision<C::Member>, Error> {
        if let Some(tie) = vote.failure.take() {
            return Err(tie);
        }
        let member = self.cluster.connect(&vote.endpoints[0].0).await?;
        if is_outvoted(self.cluster, &vote, &member).await {
            return Err(member.error("most endpoints belong to another cluster"));
        }
        let mut plan = Plan::first();
        if let Some(Tip { newest, .. }) = tip {
            plan.number = newest.number + 1;
            plan.reason = self.report_damage(newest.end_problem.as_deref());
        } else if let Some(head) = self.recorder.status.head() {
            let chain = &head.origin.name;
            let problem = format!("{chain} has disappeared, and the location has no other chain");
            plan.reason = self.report_damage(Some(&problem));
            self.recorder.volume.former_head.replace(Some(head));
        }
        Ok(Decision::Record(member, Start::Begin(plan.into())))
    }

    /// Returns a member that continues the backup. If none does, more than half of all endpoints
    /// must agree on that.
    async fn choose(
        &self,
        vote: Vote,
        comparison: &mut Comparison<'_>,
    ) -> Result<(C::Member, Match), Error> {
        let mut others: Vec<(C::Member, Match)> = Vec::new();
        let mut failure = None;
        let mut stray = None;
        for (endpoint, standing) in &vote.endpoints {
            let compared = async {
                let member = self.cluster.connect(endpoint).await?;
                let verdict = comparison.compare(&member).await?;
                Ok::<_, Error>((member, verdict))
            };
            match compared.await {
                Ok((member, Match::Same | Match::Plausible))
                    if is_outvoted(self.cluster, &vote, &member).await =>
                {
                    stray = Some(endpoint);
                }
                Ok(found @ (_, Match::Same | Match::Plausible)) => {
                    for (odd, _) in others.iter().filter(|(_, each)| *each == Match::Different) {
                        let error = odd
                            .error(format!("its data differs from the backup and from {endpoint}"));
                        self.recorder.status.failed(FailedPart::Cluster, &error);
                        self.recorder.status.warn(format_args!("{error}, so it is not used"));
                    }
                    return Ok(found);
                }
                _ if *standing == Standing::Outvoted => {}
                Ok(found) => others.push(found),
                Err(error) if FailedPart::of(&error) == FailedPart::Storage => return Err(error),
                Err(error) if *standing == Standing::Current && rejects_user(&error) => {
                    return Err(error);
                }
                // Ignore a rejection of the user by any other endpoint. Only that of a current
                // member is final.
                Err(error) if rejects_user(&error) => {}
                Err(error) => failure = failure.or(Some(error)),
            }
        }
        let total = vote.endpoints.len();
        let votes = |verdict| others.iter().filter(|(_, each)| *each == verdict).count();
        if let Some(found) = others.iter().find(|(_, verdict)| 2 * votes(*verdict) > total) {
            return stray.map_or(Ok(found.clone()), |stray| Err(mixed_endpoints(stray)));
        }
        Err(match others.first() {
            Some((member, _)) => member.error(format!(
                "it does not continue the backup, but only {} of {total} endpoints can confirm \
                 that; remove any endpoint that is gone for good",
                others.len()
            )),
            None => vote.failure.or(failure).unwrap_or(Error::Member("no member responds".into())),
        })
    }

    /// Decides what to do beside a live writer.
    async fn join(
        &self,
        member: C::Member,
        verdict: Match,
        newest: &Chain,
        end: Header,
    ) -> Result<Decision<C::Member>, Error> {
        let recorder = self.recorder;
        // A writer that drains its spool stores old revisions, but it does not call them current.
        let is_current =
            recorder.now().since(BackupTime(end.state.confirmed.time)) < MAX_READER_SKEW;
        let overtaken = &self.memory.overtaken_surveys;
        overtaken.set(if is_current && verdict.is_compacted() { overtaken.get() + 1 } else { 0 });
        #[cfg(test)]
        if overtaken.get() >= MAX_OVERTAKEN_SURVEYS {
            cov_mark::hit!(other_writer_stays_behind_the_compactions);
        }
        if verdict == Match::Different || overtaken.get() >= MAX_OVERTAKEN_SURVEYS {
            // Repeat the survey if the writer has gone. A writer whose cluster was replaced stores
            // its last changes, and then falls silent.
            if !recorder.has_live_writer(&end, Patience::Full).await? {
                return Ok(Decision::Repeat);
            }
            if self.is_displaced(&member, &end).await? {
                recorder.report_displacement(&end).await?;
            }
            return Err(shared_location(&end));
        }
        // Fail, so that the survey is repeated. A live writer of this cluster soon stores a
        // revision that can be compared.
        if verdict != Match::Same {
            return Err(member.error("cannot confirm that the other recorder follows this cluster"));
        }
        let once = recorder.settings.once;
        let reason = if recorder.keyring.has_recipients_of(&end.origin) {
            // The other writer may be late with a due snapshot, or unable to take it.
            let checks_auth =
                once && !recorder.settings.full && !recorder.schedule.borrow().has_completed;
            if checks_auth && member.auth_fingerprint().await? != end.origin.auth {
                reason::AUTH_CHANGED
            } else if recorder.owes_snapshot(&end) {
                reason::SCHEDULED
            } else {
                return Ok(Decision::StandBy(member));
            }
        } else if once || end.origin.encryption.is_none() {
            reason::ENCRYPTION_CHANGED
        } else {
            // Only warn. If this recorder took over, two services with different recipients would
            // keep taking the location from each other.
            let warning = "the active recorder has other recipients; those of this recorder apply \
                           after it stops";
            recorder.status.note(&Diagnostic::warning(warning).to_line());
            return Ok(Decision::StandBy(member));
        };
        let history = Some(end.origin.history.clone());
        let predecessor = Predecessor::Shared(end);
        let plan =
            Plan { number: newest.number + 1, reason, history, predecessor, continued: None };
        Ok(Decision::Record(member, Start::Begin(plan.into())))
    }

    /// Returns whether the live writer has taken the location from the cluster of `member`.
    async fn is_displaced(&self, member: &C::Member, end: &Header) -> Result<bool, Error> {
        // A copy that was ahead of the backup can take over without a change of history.
        if has_lost_location(self.cluster, end) {
            return Ok(true);
        }
        let chains = self.recorder.blocking(BackupCatalog::load).await?.chains;
        let is_earlier = |head: &Header| head.origin.history != end.origin.history;
        let earlier = chains.iter().rfind(|chain| chain.head.as_ref().is_some_and(is_earlier));
        let unlocked = earlier.and_then(|chain| chain.unlock(&self.recorder.keyring).ok());
        let Some(chain) = unlocked else { return Ok(false) };
        let mut comparison = Comparison::new(self.recorder, &chain, chain.head()?);
        Ok(comparison.compare(member).await? <= Match::Plausible)
    }

    /// Returns whether the location already says that the writer of `end` displaced our cluster.
    async fn has_reported_takeover(&self, end: &Header) -> Result<bool, Error> {
        if !has_lost_location(self.cluster, end) {
            return Ok(false);
        }
        let incidents: Vec<_> = end.incidents().collect();
        let note = self.recorder.request(move |store| displacement(&**store, &incidents));
        Ok(note.await?.is_some())
    }

    fn accept_new_history(
        &self,
        member: &C::Member,
        verdict: Match,
        obstacle: Option<&Error>,
        end: &Header,
    ) -> Result<(), Error> {
        let settings = &self.recorder.settings;
        let endpoint = member.endpoint();
        let chain = &end.origin.name;
        let problem = if verdict == Match::Different {
            format!("{endpoint} does not continue {chain}: the cluster was restored or replaced")
        } else {
            format!("cannot confirm that {endpoint} continues {chain}")
        };
        if settings.on_history_change == OnHistoryChange::Stop {
            // Report a lack of space as such, and not as a change of history, because a later start
            // may succeed.
            if verdict == Match::Unverified && obstacle.is_some_and(Error::is_out_of_space) {
                return Err(Error::buffer(&settings.temporary)(StorageFull.into()));
            }
            return Err(Error::HistoryChanged(Diagnostic::new(problem).hint(
                "if this is the right cluster, run the command once with --once \
                 --on-history-change=follow",
            )));
        }
        // If a cluster rewrites all keys between two runs, no run can be verified.
        let was_verified = ![reason::FIRST, reason::UNVERIFIED].contains(&&*end.origin.reason);
        if settings.is_snapshot_job() && verdict == Match::Compacted && !was_verified {
            self.recorder.status.note(&format!("{endpoint} has no key left from {chain}"));
        } else {
            self.recorder.status.warn(problem);
        }
        Ok(())
    }

    /// Prepares to extend `chain`, or returns the reason to start a new one.
    async fn claim(
        &self,
        member: &C::Member,
        chain: &Chain,
    ) -> Result<Option<&'static str>, Error> {
        let recorder = self.recorder;
        let state = &chain.head()?.state;
        // etcd keeps the hashes of its last compactions, so a compacted revision can still match.
        if self.memory.compacted.is_some_and(|revision| revision > state.revision)
            || !member.has(state.revision).await?
        {
            return Ok(Some(reason::COMPACTED));
        }
        let surveyed = chain.clone();
        if let Some(problem) = recorder.blocking(move |_| surveyed.survey()).await?.problem {
            return Ok(Some(self.report_damage(Some(&problem))));
        }
        if !recorder.keyring.has_recipients_of(&chain.head()?.origin) {
            return Ok(Some(reason::ENCRYPTION_CHANGED));
        }
        let name = chain.name.clone();
        let backlog = member.revision().await? - state.revision;
        if recorder.settings.forbids_replay(backlog) {
            recorder.status.note(&format!(
                "{name} is not extended, because reading the {backlog} later revisions could \
                 stall etcd's writes"
            ));
            return Ok(Some(reason::FAR_BEHIND));
        }
        if state.writer.is_none_or(|writer| writer.id != recorder.id)
            && !recorder.request(move |store| has_conditional_writes(&**store, &name)).await?
        {
            return Ok(Some(reason::NO_CONDITIONAL_WRITES));
        }
        recorder.write_latest(&chain.name).await.map(|()| None)
    }

    fn report_damage(&self, problem: Option<&str>) -> &'static str {
        if let Some(problem) = problem {
            self.recorder.status.warn(problem);
        }
        reason::DAMAGED
    }
}

fn mixed_endpoints(endpoint: &str) -> Error {
    Error::invalid(
        Diagnostic::new(format!(
            "{endpoint} continues the backup, but most endpoints belong to another cluster"
        ))
        .hint("give --endpoints the members of one cluster"),
    )
}
