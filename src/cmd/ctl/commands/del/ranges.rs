//! `del` without a pattern: deletes whole ranges.

use crate::client::{Client, Error};
use crate::keys::analysis::KeyScope;
use crate::ops::analysis::range_of;
use crate::ops::edit::{EditWriter, WrittenRevisions};
use crate::pb::errors;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{DeleteRangeRequest, DeleteRangeResponse, RangeRequest, TxnRequest};

/// etcd's default `--max-txn-ops`.
const MAX_RANGES: usize = 128;

/// Deletes `scopes`, and adds the result to `all`. The header of `all` must be that of the scan.
pub(super) async fn delete(
    scopes: &[KeyScope],
    prev_kv: bool,
    all: &mut DeleteRangeResponse,
    writer: &mut EditWriter<'_>,
    client: &Client,
) -> Result<(), Error> {
    let request = |scope: &KeyScope| {
        let RangeRequest { key, range_end, .. } = range_of(scope);
        DeleteRangeRequest { key, range_end, prev_kv }
    };
    for batch in scopes.chunks(MAX_RANGES) {
        if writer.is_stopped() {
            break;
        }
        let written = &mut writer.written;
        let txn = batch.iter().map(request).fold(TxnRequest::new(), TxnRequest::then);
        match written.send(revision_of(all), client.txn(txn)).await {
            Ok(reply) => {
                for operation in reply.responses {
                    if let Some(Response::ResponseDeleteRange(range)) = operation.response {
                        record(DeleteRangeResponse { header: reply.header, ..range }, all, written);
                    }
                }
            }
            // Fall back to single requests. If the database is full, old releases reject every
            // transaction, but not a deletion.
            Err(error) if error.is(errors::NO_SPACE) => {
                written.in_doubt_after = None;
                for scope in batch {
                    let deletion = client.delete_range(request(scope));
                    record(written.send(revision_of(all), deletion).await?, all, written);
                }
            }
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

fn revision_of(response: &DeleteRangeResponse) -> i64 {
    response.header.unwrap_or_default().revision
}

/// Adds the reply for one range to the result and to the undo.
fn record(
    range: DeleteRangeResponse,
    all: &mut DeleteRangeResponse,
    written: &mut WrittenRevisions,
) {
    if range.deleted > 0 {
        written.add(revision_of(&range));
    }
    all.header = range.header;
    all.deleted += range.deleted;
    all.prev_kvs.extend(range.prev_kvs);
}
