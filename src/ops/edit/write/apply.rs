//! Writes a plan to the cluster.

use std::collections::HashSet;
use std::io;

use super::batches::batches;
use crate::client::{Client, Error, Pipeline};
use crate::keys::analysis::OnProgress;
use crate::keys::key_file::seed::KeyFile;
use crate::ops::edit::{EditAction, EditError, EditPlan, EditSummary, EditWriter, KeyEdit};
use crate::pb::errors;
use crate::pb::etcdserverpb::LeaseGrantRequest;

pub(crate) struct PlanApplier<'a> {
    /// The file whose leases are granted before their keys are written.
    pub(crate) leases: Option<&'a KeyFile>,
    pub(crate) progress: OnProgress<'a>,
}

impl PlanApplier<'_> {
    /// Writes the changes and adds the results to `summary`. After an error or a stop, it covers the
    /// changes whose result is known.
    ///
    /// If `rejected` is given, it receives the changes that the cluster rejects, and `summary` omits
    /// them.
    pub(crate) async fn apply(
        &self,
        writer: &mut EditWriter<'_>,
        plan: &EditPlan,
        summary: &mut EditSummary,
        mut rejected: Option<&mut EditPlan>,
    ) -> Result<(), EditError> {
        summary.unchanged += plan.omitted;
        if plan.writes < plan.len() {
            for change in plan.changes()?.filter(|change| !is_write(change)) {
                summary.count(&change?);
            }
        }
        let mut changes = batches(&plan.root, || plan.changes().map(|all| all.filter(is_batched)))?;
        let grants = Pipeline::default();
        let mut granted = HashSet::new();
        let mut done = 0;
        let mut pending = plan.rescues.clone();
        let mut unwritten = HashSet::new();
        while done < plan.writes && !writer.is_stopped() {
            if pending.is_empty() {
                pending = changes.next().await?;
            }
            let mut batch = take_independent(&mut pending);
            for dependent in batch.iter_mut().filter(|it| unwritten.contains(&it.prerequisite)) {
                dependent.set_action(dependent.without_prerequisite());
            }
            done += batch.len() as u64;
            if done < plan.writes {
                writer.announce_split();
            }
            // Only the leases of one batch are granted before their keys, so a failure leaves no
            // more than those without a key. They expire, unless a second run uses them.
            let leases =
                batch.iter().map(|it| it.lease).filter(|id| *id != 0 && granted.insert(*id));
            let replies = grants.call_each(leases, |id| self.grant(writer.client, id)).await?;
            let mut failed = Vec::new();
            let mut count = |change: KeyEdit| {
                let has_failed = matches!(
                    change.action(),
                    EditAction::Modified | EditAction::Expired | EditAction::TooLarge
                );
                if has_failed && plan.prerequisites.contains(&change.key) {
                    unwritten.insert(change.key.clone());
                }
                if has_failed && rejected.is_some() {
                    failed.push(change);
                } else {
                    summary.count(&change);
                }
            };
            if self.leases.is_some() && !replies.is_empty() {
                // Write the batch even after a stop, because its leases are granted. A second run
                // would take a lease without its keys for that of a running client.
                writer.write_despite_stop(batch, &mut count).await?;
            } else {
                writer.write(batch, &mut count).await?;
            }
            if let Some(rejected) = &mut rejected {
                failed.iter().try_for_each(|change| rejected.push(change))?;
            }
            (self.progress)(done, plan.writes);
        }
        Ok(())
    }

    /// Grants a lease under its original ID, so a second run finds and reuses it.
    async fn grant(&self, client: &Client, id: i64) -> Result<(), Error> {
        let Some(ttl) = self.leases.and_then(|file| file.ttl(id)) else { return Ok(()) };
        match client.lease_grant(LeaseGrantRequest { id, ttl }).await {
            Err(error) if !error.is(errors::LEASE_EXISTS) => Err(error),
            _ => Ok(()),
        }
    }
}

/// Takes the changes before the first one whose prerequisite is among them. That change must wait for
/// the prerequisite's result.
fn take_independent(changes: &mut Vec<KeyEdit>) -> Vec<KeyEdit> {
    let waits = |index: &usize| {
        let KeyEdit { prerequisite: key, .. } = &changes[*index];
        // A deletion need not wait, because the writer drops it if its prerequisite fails. A move
        // thus stays one transaction.
        changes[*index].action() != EditAction::Delete
            && !key.is_empty()
            && changes[..*index].iter().any(|earlier| earlier.key == key)
    };
    let length = (0..changes.len()).find(waits).unwrap_or(changes.len());
    changes.drain(..length).collect()
}

fn is_write(change: &io::Result<KeyEdit>) -> bool {
    change.as_ref().is_ok_and(KeyEdit::writes)
}

/// Keeps the errors, and the writes that follow the rescues.
fn is_batched(change: &io::Result<KeyEdit>) -> bool {
    change.as_ref().map_or(true, |change| change.writes() && !change.is_rescue)
}
