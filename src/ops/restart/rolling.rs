//! Chooses the next member, waits until it may stop, and runs its hook.

use std::time::Duration;

use tokio::time::{Instant, sleep, sleep_until};

use super::lock::{LOCK_TTL, LockAttempt, RestartLock};
use super::report::{
    HookFailure, Reporter, RestartError, RestartEvent, RestartObstacle, RestartProof,
};
use super::roll_call::{Attendee, RestartRank, RollCall};
use super::witness::Witness;
use crate::base::excerpt::Url;
use crate::client::Client;
use crate::client::members::{display_name, select};
use crate::client::reconfigure::{RETRY_INTERVAL, is_temporary};
use crate::ops::leadership::{LeaderMove, step_down};
use crate::ops::membership::observe;
use crate::ops::survey::{Census, MemberSurvey};
use crate::pb::etcdserverpb::Member;

const NO_SPACE: &str = "etcd grants no lease during a NOSPACE alarm";
const NO_QUORUM: &str = "the cluster has no quorum";

#[derive(Debug, Clone, Copy)]
pub(crate) struct RestartOptions<'a> {
    /// The names or IDs of the members. An empty list means all of them.
    pub(crate) names: &'a [String],
    /// A cluster with one or two voters may stop serving.
    pub(crate) force: bool,
    /// The limit of each wait.
    pub(crate) wait: Duration,
    /// The URLs of separate `/metrics` listeners, in any order.
    pub(crate) metrics_urls: &'a [Url],
}

pub(crate) struct RollingRestart<'a> {
    client: &'a Client,
    options: RestartOptions<'a>,
    /// The members at the start.
    listed: Vec<Member>,
    /// The members that are yet to come back from a restart.
    pending: Vec<Member>,
    done: Vec<u64>,
    /// The alarms of the first roll call, which do not stop the run.
    old_alarms: Option<Vec<&'static str>>,
    /// A hook has started, and its member is not back. A stop may still be on its way.
    is_unproven: bool,
}

impl<'a> RollingRestart<'a> {
    /// Selects the members, and changes nothing. The client's timeout applies to each request.
    pub(crate) async fn new(
        client: &'a Client,
        options: RestartOptions<'a>,
    ) -> Result<Self, RestartError> {
        let listed = MemberSurvey::list(client, &[]).await?.topology.members;
        let mut pending = listed.clone();
        if !options.names.is_empty() {
            let named = options.names.iter().map(|name| select(&listed, name));
            let named = named.collect::<Result<Vec<_>, _>>()?;
            pending.retain(|member| named.contains(&member));
        }
        let done = Vec::new();
        Ok(Self { client, options, listed, pending, done, old_alarms: None, is_unproven: false })
    }

    pub(crate) fn pending(&self) -> &[Member] {
        &self.pending
    }

    /// Returns the words that select the pending members in another run.
    pub(crate) fn pending_names(&self) -> Vec<String> {
        let word = |member: &Member| match select(&self.listed, &member.name) {
            Ok(found) if found.id == member.id => member.name.clone(),
            _ => format!("{:x}", member.id),
        };
        self.pending.iter().map(word).collect()
    }

    /// Returns whether a hook has run.
    pub(crate) fn has_begun(&self) -> bool {
        self.is_unproven || !self.done.is_empty()
    }

    /// Returns whether the run has left its lock to expire.
    pub(crate) fn keeps_lock(&self) -> bool {
        self.is_unproven
    }

    /// Reports the order and the checks, as they are now. Fails if the first member cannot stop.
    pub(crate) async fn preview(&mut self, report: Reporter<'_>) -> Result<(), RestartError> {
        let call = RollCall::take(self.client, self.options.metrics_urls).await?;
        let order = self.order(&call)?;
        let is_rescue = self.is_rescue(&call, &order).await;
        if is_rescue {
            report(RestartEvent::Unlocked(NO_QUORUM))?;
        } else {
            self.require_working(&call, &order)?;
            if RestartLock::new(self.client).exists().await? {
                return Err(RestartError::Locked);
            }
            if call.alarms().contains(&"NOSPACE") {
                report(RestartEvent::Unlocked(NO_SPACE))?;
            }
        }
        let mut earlier = Vec::new();
        for next in order {
            if !is_rescue {
                match self.check(&call, next, &earlier, true, report).await {
                    Err(RestartError::Blocked(obstacle)) if !earlier.is_empty() => {
                        report(RestartEvent::Waiting(&obstacle))?;
                    }
                    result => result?,
                }
            }
            announce(&Witness::take(self.client, &call, next).await?, report)?;
            earlier.push(next.member.id);
        }
        Ok(())
    }

    /// Restarts the pending members. It stops at the first failure, or when `interrupt` completes.
    pub(crate) async fn execute(
        &mut self,
        hook: impl AsyncFn(&Member) -> Result<(), HookFailure>,
        interrupt: impl Future<Output = ()>,
        report: Reporter<'_>,
    ) -> Result<(), RestartError> {
        let lock = RestartLock::new(self.client);
        let restart_all = async {
            while let Some(witness) = self.await_turn(&lock, report).await? {
                self.restart(&witness, &hook, report).await?;
            }
            if lock.has_lapsed() {
                report(RestartEvent::AwaitsLockExpiry)?;
                lock.await_expiry().await;
            }
            Ok(())
        };
        let result = tokio::select! {
            biased;
            () = interrupt => Err(RestartError::Interrupted),
            result = restart_all => result,
            never = lock.renew() => never,
        };
        if !self.is_unproven {
            lock.release().await;
        }
        result
    }

    async fn restart(
        &mut self,
        witness: &Witness,
        hook: &impl AsyncFn(&Member) -> Result<(), HookFailure>,
        report: Reporter<'_>,
    ) -> Result<(), RestartError> {
        let member = &witness.member;
        announce(witness, report)?;
        let started = Instant::now();
        self.is_unproven = true;
        if let Err(HookFailure { reason, has_started }) = hook(member).await {
            self.is_unproven = has_started;
            return Err(RestartError::Hook { name: display_name(member), reason });
        }
        let hook_ended = Instant::now();
        let mut back = witness.await_return(self.client, &self.options, report).await?;
        // Wait before the next member. A supervisor may have started the member, with the hook's
        // own stop still to come.
        if witness.proof() == RestartProof::Answer && self.pending.len() > 1 {
            report(RestartEvent::AwaitsLateStop(member))?;
            sleep_until(hook_ended + LOCK_TTL).await;
            back = witness.await_return(self.client, &self.options, report).await?;
        }
        let (version, proof) = back;
        self.is_unproven = false;
        self.pending.retain(|it| it.id != member.id);
        self.done.push(member.id);
        Ok(report(RestartEvent::Back {
            member,
            old_version: witness.version.as_deref(),
            new_version: &version,
            proof,
            took: started.elapsed(),
        })?)
    }

    /// Waits until a member may stop. Returns `None` when no member is left, and all of them work.
    async fn await_turn(
        &mut self,
        lock: &RestartLock,
        report: Reporter<'_>,
    ) -> Result<Option<Witness>, RestartError> {
        let deadline = Instant::now() + self.options.wait;
        loop {
            let obstacle = match self.try_turn(lock, report).await {
                Err(RestartError::Blocked(obstacle)) => *obstacle,
                Err(RestartError::Request(error))
                    if error.is_transient() || is_temporary(&error) =>
                {
                    RestartObstacle::Request(error)
                }
                result => return result,
            };
            if Instant::now() + RETRY_INTERVAL >= deadline {
                return Err(obstacle.into());
            }
            report(RestartEvent::Waiting(&obstacle))?;
            sleep(RETRY_INTERVAL).await;
        }
    }

    async fn try_turn(
        &mut self,
        lock: &RestartLock,
        report: Reporter<'_>,
    ) -> Result<Option<Witness>, RestartError> {
        // Take the lock before the roll call, because another run would explain a silent member.
        let attempt =
            if self.pending.is_empty() { Ok(LockAttempt::Held) } else { lock.acquire().await };
        if matches!(attempt, Ok(LockAttempt::Taken)) {
            return Err(RestartError::Locked);
        }
        let call = RollCall::take(self.client, self.options.metrics_urls).await?;
        let order = self.order(&call)?;
        if self.is_rescue(&call, &order).await {
            report(RestartEvent::Unlocked(NO_QUORUM))?;
            return Ok(Some(Witness::take(self.client, &call, order[0]).await?));
        }
        self.require_working(&call, &order)?;
        let Some(&next) = order.first() else { return Ok(None) };
        let is_unlocked = matches!(attempt?, LockAttempt::NoSpace);
        let require_lock = || {
            if is_unlocked || lock.is_held() { Ok(()) } else { Err(RestartObstacle::LapsedLock) }
        };
        require_lock()?;
        if is_unlocked {
            report(RestartEvent::Unlocked(NO_SPACE))?;
        }
        self.check(&call, next, &self.done, false, report).await?;
        let witness = Witness::take(self.client, &call, next).await?;
        require_lock()?;
        Ok(Some(witness))
    }

    /// Returns the pending members in the order of their restarts, or what stops the run at once.
    fn order<'c>(&mut self, call: &'c RollCall) -> Result<Vec<&'c Attendee>, RestartError> {
        let alarms = call.alarms();
        let old_alarms = self.old_alarms.get_or_insert_with(|| alarms.clone());
        if let Some(alarm) = alarms.into_iter().find(|alarm| !old_alarms.contains(alarm)) {
            return Err(RestartError::NewAlarm(alarm));
        }
        for attendee in &call.members {
            let is_pending = self.pending.iter().any(|it| it.id == attendee.member.id);
            let is_selected_by_name = is_pending && !self.options.names.is_empty();
            if let Err(reason) = &attendee.location.status
                && !is_selected_by_name
            {
                return Err(RestartError::Silent { name: attendee.name(), reason: reason.clone() });
            }
        }
        let mut order = Vec::new();
        for member in &self.pending {
            let next =
                call.find(member.id).ok_or_else(|| RestartError::Removed(display_name(member)))?;
            if call.always_needs(next) && next.status().is_some() && !self.options.force {
                return Err(RestartError::TooFewVoters);
            }
            order.push(next);
        }
        order.sort_by_key(|attendee| attendee.rank());
        Ok(order)
    }

    /// Fails if a member does not work, unless it is named and still pending.
    ///
    /// A large cluster could lose a second member, but the last restart may have broken the first.
    fn require_working(&self, call: &RollCall, order: &[&Attendee]) -> Result<(), RestartError> {
        let is_selected_by_name = !self.options.names.is_empty();
        for attendee in &call.members {
            let Some(reason) = attendee.failure.clone() else { continue };
            if !is_selected_by_name || order.iter().all(|it| it.member.id != attendee.member.id) {
                return Err(RestartObstacle::NotWorking { name: attendee.name(), reason }.into());
            }
        }
        Ok(())
    }

    /// Returns whether the next member is down, and the quorum is lost. A restart can then only help.
    async fn is_rescue(&self, call: &RollCall, order: &[&Attendee]) -> bool {
        order.first().is_some_and(|next| next.rank() == RestartRank::Silent)
            && call
                .members
                .iter()
                .all(|it| it.rank() <= RestartRank::Failing || it.member.is_learner)
            && Census::take(self.client).await.is_quorum_lost
    }

    /// Moves the leadership away from the member, preferably to one that is `done`. Then it fails
    /// unless the member may stop.
    async fn check(
        &self,
        call: &RollCall,
        next: &Attendee,
        done: &[u64],
        dry_run: bool,
        report: Reporter<'_>,
    ) -> Result<(), RestartError> {
        let member = &next.member;
        let metrics_urls = self.options.metrics_urls;
        let mut would_move = false;
        if next.status().is_some() {
            let report = |step: LeaderMove<'_>| {
                would_move |= dry_run && matches!(step, LeaderMove::Moved { .. });
                report(RestartEvent::LeaderMove { from: member, step })
            };
            step_down(self.client, &next.location.endpoint, done, metrics_urls, dry_run, report)
                .await?;
        }
        // A forced run accepts the outage here. The other voter, if there is one, has passed the
        // roll call.
        if call.always_needs(next) && self.options.force && next.rank() > RestartRank::Failing {
            return Ok(report(RestartEvent::Outage(member))?);
        }
        let cluster = observe(self.client, metrics_urls).await?;
        if cluster.can_stop(member.id) {
            if cluster.doubt_about_links(member.id).is_none() {
                return Ok(report(RestartEvent::CanStop { member, cluster: &cluster })?);
            }
            // A dry run that would move the leadership goes on, because the new leader's view would
            // settle the doubt.
            if would_move {
                return Ok(());
            }
        }
        Err(RestartObstacle::CannotStop { member: member.clone(), cluster: Box::new(cluster) }
            .into())
    }
}

fn announce(witness: &Witness, report: Reporter<'_>) -> Result<(), RestartError> {
    let Witness { member, version, .. } = witness;
    let proof = witness.proof();
    Ok(report(RestartEvent::Restarting { member, version: version.as_deref(), proof })?)
}
