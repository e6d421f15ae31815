//! Plans the changes that revert the selected keys to an earlier state, called the target.

use std::collections::{BTreeSet, HashMap};

use super::{Action, Change, Cutoff, EditError, Lineage, Plan};
use crate::analysis::{Fetch, NO_PROGRESS, OnProgress, Selector, Source, SourceError, join};
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Clone, Copy)]
pub(crate) struct RevertOptions<'a> {
    /// If a key's lease has ended, restores the key without a lease instead of skipping it.
    pub(crate) restore_expired: bool,
    pub(crate) cutoff: Option<&'a Cutoff>,
}

/// A revert plan, with the evidence that the caller uses to detect a wrong backup or revision.
#[derive(Default)]
pub(crate) struct Revert {
    pub(crate) plan: Plan,
    pub(crate) lineage: Lineage,
    /// The selected key that has the highest mod revision in the target.
    pub(crate) newest: Option<KeyValue>,
    /// The keys that were selected by exact name, but exist in neither the cluster nor the target.
    pub(crate) missing: BTreeSet<Vec<u8>>,
}

pub(crate) fn plan_revert(
    cluster: &dyn Source,
    target: &dyn Source,
    selector: &Selector,
    options: RevertOptions<'_>,
    progress: OnProgress<'_>,
) -> Result<Revert, EditError> {
    let past = target.scan(selector, Fetch::Values, NO_PROGRESS)?;
    let current = cluster.scan(selector, Fetch::Values, progress)?;
    let missing = selector.exact_keys().iter().cloned().collect();
    let (mut revert, mut ended) = (Revert { missing, ..Revert::default() }, HashMap::new());
    let mut has_ended = |lease| -> Result<bool, SourceError> {
        if let Some(known) = ended.get(&lease) {
            return Ok(*known);
        }
        Ok(*ended.entry(lease).or_insert(lease != 0 && cluster.lease_ttl(lease)?.is_none()))
    };
    for pairs in join(past, current) {
        let [past, current] = pairs?;
        if let Some(current) = &current {
            revert.lineage.observe(target.revision(), past.as_ref(), current);
        }
        let mut change = match (&past, current.as_ref()) {
            (Some(past), current) => {
                let put = |lease| Change::put(past.key.clone(), past.value.clone(), lease, current);
                match put(past.lease) {
                    change if !change.writes() || !has_ended(past.lease)? => change,
                    _ if options.restore_expired => put(0),
                    change => Change { action: Action::Expired.into(), ..change },
                }
            }
            (None, Some(current)) => Change::delete(current),
            (None, None) => continue,
        };
        if options.cutoff.is_some_and(|cutoff| cutoff.forbids(&change)) {
            change.set_action(Action::Modified);
        }
        revert.plan.push(&change)?;
        revert.missing.remove(&change.key[..]);
        revert.newest = revert.newest.into_iter().chain(past).max_by_key(|pair| pair.mod_revision);
    }
    Ok(revert)
}
