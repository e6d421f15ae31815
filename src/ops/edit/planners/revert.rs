//! Plans the changes that revert the selected keys to an earlier state, called the target.

use std::collections::BTreeSet;

use super::states::{States, batches_of};
use crate::keys::analysis::{Fetch, KeySelector, KeySource, NO_PROGRESS, OnProgress, join};
use crate::ops::edit::{
    EditAction, EditError, EditPlan, KeyEdit, KeyLineage, PlanCoverage, Review,
};
use crate::pb::mvccpb::KeyValue;

/// A revert plan, with the evidence that the caller uses to detect a wrong backup or revision.
#[derive(Default)]
pub(crate) struct Revert {
    pub(crate) plan: EditPlan,
    pub(crate) lineage: KeyLineage,
    pub(crate) coverage: PlanCoverage,
    /// The selected key that has the highest mod revision in the target.
    pub(crate) newest: Option<KeyValue>,
    /// The keys that were selected by exact name, but exist in neither the cluster nor the target.
    pub(crate) missing: BTreeSet<Vec<u8>>,
}

/// With `restore_expired`, a key whose lease has ended is restored without a lease instead of being
/// skipped.
pub(crate) fn plan_revert(
    cluster: &dyn KeySource,
    target: &dyn KeySource,
    selector: &KeySelector,
    restore_expired: bool,
    mut review: Review<'_>,
    progress: OnProgress<'_>,
) -> Result<Revert, EditError> {
    let past = target.scan(selector, Fetch::Values, NO_PROGRESS)?;
    let current = cluster.scan(selector, Fetch::Values, progress)?;
    let missing = selector.exact_keys().iter().cloned().collect();
    let mut revert = Revert { missing, coverage: PlanCoverage::new(selector), ..Revert::default() };
    for batch in batches_of(join(past, current)) {
        let batch = batch?;
        read_leases(&batch, &mut review)?;
        for [past, current] in batch {
            if let Some(current) = &current {
                revert.lineage.observe(target.revision(), past.as_ref(), current);
            }
            let change = match (&past, current.as_ref()) {
                (Some(past), current) => {
                    revert.coverage.record_wanted(&past.key);
                    restore(past, current, restore_expired, &mut review)?
                }
                (None, Some(current)) => {
                    if !review.spares(current) {
                        revert.coverage.record_deletion(&current.key);
                    }
                    KeyEdit::delete(current)
                }
                (None, None) => continue,
            };
            revert.missing.remove(&change.key[..]);
            review.add(change, current.as_ref(), past.as_ref())?;
            revert.newest =
                revert.newest.into_iter().chain(past).max_by_key(|pair| pair.mod_revision);
        }
    }
    Ok(Revert { plan: review.finish()?, ..revert })
}

/// Looks up the leases that [`restore`] needs for a batch, concurrently.
pub(super) fn read_leases(batch: &[States], review: &mut Review<'_>) -> Result<(), EditError> {
    let needed = batch.iter().filter_map(|[past, current]| {
        let KeyValue { key, value, lease, .. } = past.as_ref().filter(|past| past.lease != 0)?;
        KeyEdit::put(key.clone(), value.clone(), *lease, current.as_ref())
            .writes()
            .then_some(*lease)
    });
    Ok(review.survey.read_leases(needed)?)
}

/// Returns the change that gives a key its `past` value and lease.
pub(super) fn restore(
    past: &KeyValue,
    current: Option<&KeyValue>,
    restore_expired: bool,
    review: &mut Review<'_>,
) -> Result<KeyEdit, EditError> {
    let put = |lease| KeyEdit::put(past.key.clone(), past.value.clone(), lease, current);
    let change = put(past.lease);
    if !change.writes() || past.lease == 0 || review.survey.has_lease(past.lease)? {
        return Ok(change);
    }
    if restore_expired {
        return Ok(put(0));
    }
    Ok(KeyEdit { action: EditAction::Expired.into(), ..change })
}
