//! `del` with a pattern: deletes each matching key unless another client has changed it.

use bytes::Bytes;

use crate::client::Error;
use crate::cmd::analysis::escape;
use crate::cmd::output::warn;
use crate::ops::edit::{EditAction, EditWriter, KeyEdit};
use crate::pb::etcdserverpb::DeleteRangeResponse;
use crate::pb::mvccpb::KeyValue;

/// The number of changes that are in memory at once. The writer splits them into transactions.
const BATCH_KEYS: usize = 1024;

/// Copies a pair, so that it does not keep its whole page of the scan in memory.
pub(super) fn detach(pair: &KeyValue) -> KeyValue {
    let (key, value) = (Bytes::copy_from_slice(&pair.key), Bytes::copy_from_slice(&pair.value));
    KeyValue { key, value, ..*pair }
}

/// Deletes each key that still has its mod revision, and adds the result to `all`. `pairs` must be
/// sorted by key. It counts the other keys in `skipped`.
pub(super) async fn delete(
    pairs: &[KeyValue],
    prev_kv: bool,
    all: &mut DeleteRangeResponse,
    skipped: &mut u64,
    writer: &mut EditWriter<'_>,
) -> Result<(), Error> {
    for batch in pairs.chunks(BATCH_KEYS) {
        if writer.is_stopped() {
            break;
        }
        let changes = batch.iter().map(|pair| KeyEdit {
            action: EditAction::Delete.into(),
            key: pair.key.clone(),
            revision: pair.mod_revision,
            ..KeyEdit::default()
        });
        let mut done = |change: KeyEdit| match change.action() {
            EditAction::Delete => {
                all.deleted += 1;
                if prev_kv && let Ok(at) = batch.binary_search_by(|it| it.key.cmp(&change.key)) {
                    all.prev_kvs.push(batch[at].clone());
                }
            }
            // Another client has already deleted the key, so there is nothing to count.
            EditAction::Keep => {}
            _ => {
                *skipped += 1;
                warn_skipped(&change);
            }
        };
        writer.write(changes.collect(), &mut done).await?;
        all.header.get_or_insert_default().revision = writer.revision();
    }
    Ok(())
}

fn warn_skipped(change: &KeyEdit) {
    let reason = match change.action() {
        EditAction::TooLarge => "the request would be too large",
        _ => "another client changed it",
    };
    warn(format_args!("skipped {}: {reason}", escape(&change.key)));
}
