//! Groups keys into batches, so that a planner can look up their leases together.

use crate::keys::analysis::{SourceError, SourceStream};
use crate::ops::edit::write::next_batch;
use crate::pb::mvccpb::KeyValue;

/// The wanted and the current state of a key.
pub(super) type States = [Option<KeyValue>; 2];

/// Returns the batches of a join. Do not continue after an error.
pub(super) fn batches_of(
    mut keys: SourceStream<'_, States>,
) -> impl Iterator<Item = Result<Vec<States>, SourceError>> {
    let size =
        |states: &States| states.iter().flatten().map(|it| it.key.len() + it.value.len()).sum();
    std::iter::from_fn(move || match next_batch(&mut keys, size) {
        Ok(batch) if batch.is_empty() => None,
        batch => Some(batch),
    })
}
