//! Decides which chains `prune` may remove.

use std::collections::BTreeMap;
use std::time::Duration;

use super::chain::Chain;
use super::format::{Header, is_snapshot, reason};
use super::{BackupCatalog, BackupTime, Error, OnProgress};
use crate::base::diagnostic::Diagnostic;

/// A recorded time that is further ahead of the current time came from a wrong clock.
const MAX_CLOCK_LEAD: Duration = Duration::from_secs(60);

/// How long after its end the last chain of a replaced cluster stays, whatever its revision.
const REPLACED_CLUSTER_AGE: Duration = Duration::from_secs(30 * 24 * 3600);

/// A chain stays if any rule keeps it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct BackupRetention {
    /// The number of newest intact chains to keep. One is always kept.
    pub(crate) chains: usize,
    /// Keep what a restore to this time or a later one needs.
    pub(crate) since: Option<BackupTime>,
    /// The current time.
    pub(crate) now: BackupTime,
    /// Keep the last chain of a recently replaced cluster, and that of each earlier history that
    /// reached a higher revision than the newest.
    pub(crate) earlier_histories: bool,
}

impl BackupRetention {
    fn is_future(&self, time: i64) -> bool {
        BackupTime(time).since(self.now) > MAX_CLOCK_LEAD
    }
}

/// The result of applying a [`BackupRetention`].
pub(super) struct Plan<'a> {
    /// The chains before `kept`, oldest first, each with whether it stays nevertheless.
    pub(super) expired: Vec<(&'a Chain, bool)>,
    /// The newest chains. There is at least one.
    pub(super) kept: Vec<&'a Chain>,
    /// What interrupted uploads and removals left behind.
    pub(super) abandoned: Vec<&'a Chain>,
    /// The chains that a recorder may still be writing.
    pub(super) unfinished: Vec<String>,
    pub(super) warnings: Vec<String>,
    /// Why the last chain of each earlier history stays.
    pub(super) protections: Vec<String>,
}

impl BackupCatalog {
    /// Applies `retention`. The backup must have a chain.
    pub(super) fn plan(
        &self,
        retention: BackupRetention,
        progress: OnProgress<'_>,
    ) -> Result<Plan<'_>, Error> {
        let mut plan = Plan {
            expired: Vec::new(),
            kept: self.chains.iter().collect(),
            abandoned: Vec::new(),
            unfinished: Vec::new(),
            warnings: Vec::new(),
            protections: Vec::new(),
        };
        self.sort_leftovers(&mut plan)?;
        let furthest = plan.kept.len() - (self.chains.len() - self.furthest());
        let mut first = furthest;
        if let Some(since) = retention.since {
            first = first.min(first_needed(&plan.kept, since, retention));
            let heads = plan.kept.iter().flat_map(|chain| &chain.head);
            for head in heads.filter(|head| retention.is_future(head.state.time)) {
                plan.warnings.push(format!(
                    "{} ends in the future, at {}; check the clocks",
                    head.origin.name,
                    BackupTime(head.state.time)
                ));
            }
        }
        // The chains are read only if there is something to remove.
        if first > 0 && plan.kept.len() > retention.chains {
            first = first.min(plan.first_counted(retention.chains, furthest, progress)?);
        } else {
            first = 0;
        }
        let latest = plan.kept[furthest].head.as_ref();
        let protected = if retention.earlier_histories
            && first > 0
            && let Some(latest) = latest
        {
            last_of_histories(&plan.kept, first, latest, retention, progress)?
        } else {
            Vec::new()
        };
        for (index, chain) in plan.kept.drain(..first).enumerate() {
            if protected.contains(&index) {
                plan.expired.push((chain, true));
                plan.protections.push(format!(
                    "{} stays: the cluster may have been restored or replaced after it",
                    chain.name
                ));
                continue;
            }
            let reason = if chain.is_unreadable {
                chain.end_problem.clone()
            } else if retention.earlier_histories && self.may_end_history(chain)? {
                Some("it has lost its head, and may be the last of an earlier history".to_owned())
            } else {
                None
            };
            plan.expired.push((chain, reason.is_some()));
            plan.warnings.extend(reason.map(|reason| format!("{} stays: {reason}", chain.name)));
        }
        Ok(plan)
    }

    /// Separates the abandoned leftovers from chains that have lost everything but the snapshot.
    fn sort_leftovers<'a>(&'a self, plan: &mut Plan<'a>) -> Result<(), Error> {
        for chain in &self.leftovers {
            if !self.is_abandoned(chain) {
                plan.unfinished.push(chain.name.clone());
                continue;
            }
            // A writer uses the next number only after some chain with this number is finished.
            let is_replaced = (self.chains.iter())
                .any(|other| other.number == chain.number && other.head.is_some());
            if chain.is_unreadable {
                plan.warnings.extend(chain.end_problem.clone());
            } else if chain.head.is_some() || is_replaced || !has_snapshot(chain)? {
                plan.abandoned.push(chain);
            } else {
                let index = plan.kept.partition_point(|other| other.number < chain.number);
                plan.kept.insert(index, chain);
            }
        }
        Ok(())
    }

    /// Returns whether `chain` is a snapshot without a head, from an unknown history.
    fn may_end_history(&self, chain: &Chain) -> Result<bool, Error> {
        Ok(chain.head.is_none()
            && self.implied_history(chain.number).is_none()
            && has_snapshot(chain)?)
    }
}

impl Plan<'_> {
    /// Returns the index of the oldest of the `count` newest intact chains, or 0 if there are fewer.
    fn first_counted(
        &mut self,
        count: usize,
        furthest: usize,
        progress: OnProgress<'_>,
    ) -> Result<usize, Error> {
        let mut intact = 0;
        for (index, chain) in self.kept.iter().enumerate().skip(1).rev() {
            match chain.scan(progress)?.problem {
                None => intact += 1,
                Some(problem) if index + 1 == self.kept.len() => {
                    return Err(Error::damaged(
                        Diagnostic::new(format!(
                            "nothing was removed, because the newest chain is damaged: {problem}"
                        ))
                        .hint("start a new chain with `ekctl backup run --once --full`"),
                    ));
                }
                Some(problem) => {
                    let name = &chain.name;
                    self.warnings.push(format!("{name} is damaged and does not count: {problem}"));
                }
            }
            if intact >= count && index <= furthest {
                return Ok(index);
            }
        }
        Ok(0)
    }
}

fn has_snapshot(chain: &Chain) -> Result<bool, Error> {
    Ok(chain.store.list(&chain.name)?.keys().any(|name| is_snapshot(name)))
}

/// Returns the index of the first chain that a restore to `since` or a later time needs.
///
/// A time in the future is ignored. Such a chain expires by the start of a later one.
fn first_needed(chains: &[&Chain], since: BackupTime, retention: BackupRetention) -> usize {
    let is_needed = |index: &usize| {
        let end = chains[*index].head.as_ref().map(|head| head.state.time);
        let later = chains[index + 1..].iter().flat_map(|chain| &chain.head);
        let next_start = later.map(|head| head.origin.time).find(|at| !retention.is_future(*at));
        // A time between two chains is restored from the earlier one.
        end.is_some_and(|end| end >= since.0 && !retention.is_future(end))
            || next_start.is_none_or(|start| start > since.0)
    };
    (0..chains.len()).find(is_needed).unwrap_or(0)
}

/// Returns whether `chain` may be the recent end of a cluster that was then restored or replaced.
///
/// Another history is not enough, because a compaction between two nightly runs also starts one.
fn was_recently_replaced(chain: &Chain, later: &[&Chain], retention: BackupRetention) -> bool {
    let next = later.iter().find_map(|next| Some((next.number, next.head.as_ref()?)));
    let (Some(head), Some((number, next))) = (&chain.head, next) else { return false };
    let is_replaced = if number > chain.number + 1 {
        // An earlier prune has kept `chain`, and has removed the successor that had the reason.
        true
    } else if next.origin.reason == reason::UNVERIFIED {
        // If a cluster rewrites all keys between two runs, no run can be verified.
        head.origin.reason != reason::UNVERIFIED
    } else {
        next.origin.reason == reason::HISTORY_CHANGED
    };
    let end = head.state.time;
    is_replaced
        && next.origin.history != head.origin.history
        && !retention.is_future(end)
        && retention.now.since(BackupTime(end)) < REPLACED_CLUSTER_AGE
}

/// Returns the index of the last chain of each earlier history that went beyond `latest`, or whose
/// cluster was recently replaced.
///
/// If that chain is damaged, the result also has each earlier one that may restore more.
/// A history without a chain before `first_kept` is skipped.
fn last_of_histories(
    chains: &[&Chain],
    first_kept: usize,
    latest: &Header,
    retention: BackupRetention,
    progress: OnProgress<'_>,
) -> Result<Vec<usize>, Error> {
    let is_expiring = |history: &str| {
        let mut expired = chains[..first_kept].iter().flat_map(|chain| &chain.head);
        history != latest.origin.history && expired.any(|head| head.origin.history == history)
    };
    let mut restorable = BTreeMap::<&str, i64>::new();
    let mut protected = Vec::new();
    for (index, chain) in chains.iter().enumerate().rev() {
        let Some(head) = &chain.head else { continue };
        let history = head.origin.history.as_str();
        let to_beat = match restorable.get(history) {
            Some(revision) => *revision,
            None if was_recently_replaced(chain, &chains[index + 1..], retention) => 0,
            None => latest.state.revision,
        };
        if head.state.revision > to_beat && is_expiring(history) {
            let intact = chain.scan(progress)?.intact.map(|head| head.state.revision);
            restorable.insert(history, intact.unwrap_or(0).max(to_beat));
            protected.push(index);
        }
    }
    Ok(protected)
}
