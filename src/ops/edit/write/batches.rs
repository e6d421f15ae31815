//! Splits changes into batches. Kubernetes objects come last, in a safe order for a restore, with
//! pauses that let the Kubernetes garbage collector catch up.

use std::mem;
use std::time::Duration;

use super::writer::next_batch;
use crate::kubernetes::{Root, in_restore_order};
use crate::ops::edit::Change;

/// How long to wait for Kubernetes' garbage collector to see the written objects. The delay is
/// fixed, because the collector does not report its progress.
const PAUSE: Duration = Duration::from_secs(2);

pub(super) struct Batches<S> {
    /// The changes in write order. A `None` item marks a pause.
    steps: S,
    must_pause: bool,
}

/// Batches the changes from `read`. Every call of `read` must yield the same list.
pub(super) fn batches<E, I: Iterator<Item = Result<Change, E>>>(
    root: &Root,
    read: impl Fn() -> Result<I, E>,
) -> Result<Batches<impl Iterator<Item = Result<Option<Change>, E>>>, E> {
    let steps = in_restore_order(root, read, |change| [&change.key[..], &change.value[..]])?;
    Ok(Batches { steps, must_pause: false })
}

impl<E, S: Iterator<Item = Result<Option<Change>, E>>> Batches<S> {
    /// Returns the next batch, or an empty one at the end. The caller must have written the
    /// previous batch, because a pause counts from this call.
    pub(super) async fn next(&mut self) -> Result<Vec<Change>, E> {
        loop {
            if mem::take(&mut self.must_pause) {
                tokio::time::sleep(PAUSE).await;
            }
            let batch = next_batch(
                &mut self.steps.by_ref().map_while(|step| {
                    self.must_pause = matches!(step, Ok(None));
                    step.transpose()
                }),
                Change::size,
            )?;
            if !batch.is_empty() || !self.must_pause {
                return Ok(batch);
            }
        }
    }
}
