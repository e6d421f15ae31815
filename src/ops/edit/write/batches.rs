//! Splits changes into batches.
//!
//! Kubernetes objects follow the other puts, in a safe order for a restore, with pauses that let
//! the Kubernetes garbage collector catch up. The deletions of other keys come last, so that a
//! rename which stops halfway has not deleted a value that it has yet to write.

use std::time::Duration;
use std::{iter, mem};

use super::writer::next_batch;
use crate::keys::kubernetes::{KubernetesRoot, in_restore_order};
use crate::ops::edit::{EditAction, KeyEdit};

/// How long to wait for Kubernetes' garbage collector to see the written objects. The delay is
/// fixed, because the collector does not report its progress.
const PAUSE: Duration = Duration::from_secs(2);

pub(super) struct Batches<S> {
    /// The changes in write order. A `None` item marks a pause.
    steps: S,
    must_pause: bool,
}

/// Batches the changes from `read`. Every call of `read` must yield the same list.
pub(super) fn batches<E, I: Iterator<Item = Result<KeyEdit, E>>>(
    root: &KubernetesRoot,
    read: impl Fn() -> Result<I, E> + Copy,
) -> Result<Batches<impl Iterator<Item = Result<Option<KeyEdit>, E>>>, E> {
    let read_early = move || Ok(read()?.filter(|change| !change.as_ref().is_ok_and(comes_last)));
    let early = in_restore_order(root, read_early, |change| [&change.key[..], &change.value[..]])?;
    // The second reading begins only after the first has ended, because they can share a file.
    let last = iter::once_with(read).flat_map(|reading| {
        let (changes, error) = match reading {
            Ok(changes) => (Some(changes), None),
            Err(error) => (None, Some(error)),
        };
        changes.into_iter().flatten().chain(error.map(Err))
    });
    let last = last.filter(|change| change.as_ref().map_or(true, comes_last));
    Ok(Batches { steps: early.chain(last.map(|change| change.map(Some))), must_pause: false })
}

/// Kubernetes objects are deleted first, because a restored object can conflict with them.
fn comes_last(change: &KeyEdit) -> bool {
    change.action() == EditAction::Delete && !change.replaces_object
}

impl<E, S: Iterator<Item = Result<Option<KeyEdit>, E>>> Batches<S> {
    /// Returns the next batch, or an empty one at the end. The caller must have written the
    /// previous batch, because a pause counts from this call.
    pub(super) async fn next(&mut self) -> Result<Vec<KeyEdit>, E> {
        loop {
            if mem::take(&mut self.must_pause) {
                tokio::time::sleep(PAUSE).await;
            }
            let batch = next_batch(
                &mut self.steps.by_ref().map_while(|step| {
                    self.must_pause = matches!(step, Ok(None));
                    step.transpose()
                }),
                KeyEdit::size,
            )?;
            if !batch.is_empty() || !self.must_pause {
                return Ok(batch);
            }
        }
    }
}
