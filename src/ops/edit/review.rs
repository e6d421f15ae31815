//! Finds the changes that cannot be undone or that act on a running system.

mod cluster_owners;
mod cutoff;
mod earlier_runs;
mod encryption;
mod locks;
mod object_review;
mod orphans;
mod risk;
mod survey;
mod volumes;

use std::mem;

use tokio::runtime::Runtime;

pub(crate) use cutoff::Cutoff;
pub(crate) use earlier_runs::{Goal, Traces};
pub(crate) use encryption::UnreadableValue;
pub(crate) use risk::EditRisk;
pub(crate) use volumes::{Exposure, VolumesAtRisk};

use self::locks::{is_lock, mark_permanent_lock, prefix_of};
use self::object_review::ObjectReview;
use self::orphans::Ownership;
use self::survey::EditSurvey;
use super::{EditAction, EditError, EditPlan, KeyEdit};
use crate::client::{Client, Error};
use crate::keys::kubernetes::{KubernetesRoot, ObjectDecoder, ObjectLocation};
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Clone, Copy)]
pub(crate) struct ReviewOptions<'a> {
    /// Writes a change despite a blocking risk.
    pub(crate) allow_unsafe: bool,
    /// Skips each change whose old or new value has a lease.
    pub(crate) skip_leased: bool,
    /// Also deletes the keys that are on a live lease.
    pub(crate) deletes_leased: bool,
    /// Stores the replaced values in the plan.
    pub(crate) keep_previous: bool,
    pub(crate) cutoff: Option<&'a Cutoff>,
    pub(crate) root: &'a KubernetesRoot,
    pub(crate) decoder: &'a ObjectDecoder,
}

/// Adds changes to a plan, and skips those that are unsafe. Its methods block.
pub(crate) struct Review<'a> {
    options: ReviewOptions<'a>,
    pub(super) survey: EditSurvey<'a>,
    objects: ObjectReview<'a>,
    exposure: Exposure,
    traces: Traces,
    plan: EditPlan,
}

impl<'a> Review<'a> {
    pub(crate) fn new(
        client: &'a Client,
        runtime: &'a Runtime,
        options: ReviewOptions<'a>,
    ) -> Self {
        Self {
            options,
            survey: EditSurvey::new(client, runtime, options.decoder),
            objects: ObjectReview::new(options.root, options.decoder),
            exposure: Exposure::default(),
            traces: Traces::default(),
            plan: EditPlan::default(),
        }
    }

    /// Reads concurrently what [`Review::add`] needs to know about a batch of pairs that get their
    /// leases from an import. Otherwise, each lease and each lock costs a round trip.
    pub(super) fn read_ahead(&mut self, wanted: &[&KeyValue]) -> Result<(), Error> {
        if self.options.skip_leased {
            return Ok(());
        }
        self.survey.read_leases(wanted.iter().map(|pair| pair.lease))?;
        let mut locks = Vec::new();
        for pair in wanted.iter().filter(|pair| is_lock(pair)) {
            if !self.survey.has_lease(pair.lease)? {
                locks.push(prefix_of(&pair.key).to_vec());
            }
        }
        self.survey.read_locks(locks)
    }

    /// Reviews a change and adds it to the plan.
    ///
    /// `current` is the key in the cluster. `wanted` is the pair that the new value comes from, with
    /// its original lease. Its `create_revision` must be 0 unless it is a state of the same key.
    pub(super) fn add(
        &mut self,
        mut change: KeyEdit,
        current: Option<&KeyValue>,
        wanted: Option<&KeyValue>,
    ) -> Result<(), EditError> {
        if let Some(cutoff) = self.options.cutoff
            && wanted.is_some()
        {
            self.traces.add_put(&change, cutoff);
        }
        if let Some(reason) = self.options.cutoff.and_then(|cutoff| cutoff.objection(&change)) {
            change.set_action(reason);
        }
        let has_lease = [current, wanted].into_iter().flatten().any(|pair| pair.lease != 0);
        let is_unchanged = change.action() == EditAction::Keep && !change.writes();
        let is_spared = wanted.is_none() && current.is_some_and(|pair| self.spares(pair));
        if is_spared || (self.options.skip_leased && has_lease && !is_unchanged) {
            change.set_action(EditAction::Leased);
        }
        if self.options.keep_previous {
            change.previous = current.map(|pair| pair.value.clone()).unwrap_or_default();
        }
        if let Some(wanted) = wanted {
            mark_permanent_lock(&mut change, wanted);
        }
        if change.writes() {
            self.assess(&mut change, current, wanted)?;
        } else {
            change.risks.clear();
        }
        expose(&mut self.exposure, self.options.root, &change);
        Ok(self.plan.push(&change)?)
    }

    /// Returns whether a key stays because of its lease, although the wanted state lacks it.
    pub(super) fn spares(&self, pair: &KeyValue) -> bool {
        let ReviewOptions { skip_leased, deletes_leased, .. } = self.options;
        pair.lease != 0 && (skip_leased || (!deletes_leased && !self.is_event(&pair.key)))
    }

    /// Every Kubernetes Event has a lease, and no client depends on it.
    fn is_event(&self, key: &[u8]) -> bool {
        ObjectLocation::of(self.options.root, key).is_some_and(|it| it.is_event())
    }

    /// Notes a key among the destinations of `cp`, which an earlier run may have written.
    pub(super) fn add_destination(&mut self, pair: &KeyValue) {
        if let Some(cutoff) = self.options.cutoff {
            self.traces.add_destination(pair, cutoff);
        }
    }

    /// Applies the rules that need the whole plan, and returns the plan.
    pub(super) fn finish(mut self) -> Result<EditPlan, EditError> {
        let Ownership { orphans, unchecked, restored_owners } =
            self.objects.ownership(&mut self.survey)?;
        if !orphans.is_empty() || !unchecked.is_empty() || !restored_owners.is_empty() {
            let mut planned = mem::take(&mut self.exposure).planned;
            self.plan = self.plan.rewrite(|change| {
                if let Some(owner) = restored_owners.get(&change.key) {
                    change.prerequisite = owner.clone();
                }
                let risk = if !change.writes() {
                    None
                } else if orphans.contains(&change.key) {
                    Some(EditRisk::Collection)
                } else if orphans.contains(&change.prerequisite) {
                    Some(EditRisk::Release)
                } else if unchecked.contains(&change.key) {
                    Some(EditRisk::UncheckedOwner)
                } else {
                    None
                };
                if let Some(risk) = risk {
                    if risk.is_blocking() && !self.options.allow_unsafe {
                        change.set_action(EditAction::Protected);
                        change.risks.clear();
                        planned.remove(&change.key);
                    }
                    change.push_risks(risk);
                    change.risks.sort_unstable();
                    change.risks.dedup();
                }
                expose(&mut self.exposure, self.options.root, change);
            })?;
            self.exposure.planned = planned;
        }
        self.plan.volumes = self.exposure.volumes(&mut self.survey)?;
        self.plan.root = self.options.root.clone();
        self.plan.traces = self.traces;
        Ok(self.plan)
    }

    fn assess(
        &mut self,
        change: &mut KeyEdit,
        current: Option<&KeyValue>,
        wanted: Option<&KeyValue>,
    ) -> Result<(), EditError> {
        let source = change.source.as_ref().zip(wanted);
        let source =
            source.map(|(source, pair)| KeyValue { key: source.key.clone(), ..pair.clone() });
        // A move to a destination that already matches only deletes the source.
        let (replaced, written) =
            if change.action() == EditAction::Keep { (None, None) } else { (current, wanted) };
        let mut risks: Vec<_> = change.risks().collect();
        let is_leased = [replaced, source.as_ref()].into_iter().flatten().any(|it| it.lease != 0)
            || (change.lease != 0 && self.survey.has_lease(change.lease)?);
        let has_lock = [replaced, written, source.as_ref()].into_iter().flatten().any(is_lock);
        // A lock key that nobody holds or waits for is restored with a new grant of its lease. It
        // expires unless its client returns.
        let is_idle_lock = has_lock
            && !is_leased
            && change.lease != 0
            && !self.survey.is_lock_held(prefix_of(&change.key))?;
        if has_lock && !is_idle_lock {
            risks.push(EditRisk::Lock);
        }
        let is_new_copy =
            risks.contains(&EditRisk::SharedLease) && replaced.is_none_or(|it| it.lease == 0);
        if is_leased && !is_new_copy && !has_lock && !self.is_event(&change.key) {
            risks.push(EditRisk::LiveLease);
        }
        if let Some(source) = &source {
            let found = self.objects.assess(&mut self.survey, Some(source), None)?;
            risks.extend(found.risks);
            change.replaces_object = found.replaces_object;
        }
        let found = self.objects.assess(&mut self.survey, replaced, written)?;
        risks.extend(&found.risks);
        risks.sort();
        risks.dedup();
        if risks.first().is_some_and(|risk| risk.is_blocking()) && !self.options.allow_unsafe {
            change.set_action(EditAction::Protected);
            risks.truncate(1);
        } else if is_idle_lock {
            risks.push(EditRisk::Lock);
            risks.sort();
        }
        change.risks = risks.into_iter().map(Into::into).collect();
        change.unreadable = found.unreadable;
        change.prerequisite = found.claim_key;
        change.is_rescue = found.is_rescue;
        change.replaces_object |= found.replaces_object;
        if let Some(binding) = found.erasable
            && change.writes()
        {
            self.exposure.planned.insert(change.key.to_vec().into(), binding);
        }
        self.objects.record(&change.key, found.effect, change.writes());
        Ok(())
    }
}

/// Records the objects that a change deletes or replaces.
fn expose(exposure: &mut Exposure, root: &KubernetesRoot, change: &KeyEdit) {
    if change.replaces_object && change.writes() {
        let existing = change.guards().filter(|(_, revision)| *revision != 0);
        existing.for_each(|(key, _)| exposure.add(root, key));
    }
}
