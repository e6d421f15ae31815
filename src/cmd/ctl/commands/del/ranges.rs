//! `del` without a pattern: deletes whole ranges.

use crate::analysis::Scope;
use crate::client::{Client, Error};
use crate::ops::analysis::range_of;
use crate::ops::edit::Written;
use crate::pb::errors;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{DeleteRangeRequest, DeleteRangeResponse, RangeRequest, TxnRequest};

/// etcd's default `--max-txn-ops`.
const MAX_RANGES: usize = 128;

/// Deletes `scopes`, and adds the result to `all`. The header of `all` must be that of the scan.
pub(super) async fn delete(
    scopes: &[Scope],
    prev_kv: bool,
    all: &mut DeleteRangeResponse,
    written: &mut Written,
    client: &Client,
) -> Result<(), Error> {
    let request = |scope: &Scope| {
        let RangeRequest { key, range_end, .. } = range_of(scope);
        DeleteRangeRequest { key, range_end, prev_kv }
    };
    for batch in scopes.chunks(MAX_RANGES) {
        let txn = batch.iter().map(request).fold(TxnRequest::new(), TxnRequest::then);
        match client.txn(txn).await {
            Ok(reply) => {
                for operation in reply.responses {
                    if let Some(Response::ResponseDeleteRange(range)) = operation.response {
                        let range = DeleteRangeResponse { header: reply.header, ..range };
                        record(Ok(range), all, written)?;
                    }
                }
            }
            // If the database is full, old releases reject every transaction, but not a deletion.
            Err(error) if error.is(errors::NO_SPACE) => {
                for scope in batch {
                    record(client.delete_range(request(scope)).await, all, written)?;
                }
            }
            Err(error) => record(Err(error), all, written)?,
        }
    }
    Ok(())
}

/// Adds the reply for one range to the result and to the undo.
fn record(
    reply: Result<DeleteRangeResponse, Error>,
    all: &mut DeleteRangeResponse,
    written: &mut Written,
) -> Result<(), Error> {
    let before = all.header.unwrap_or_default().revision;
    let range = reply.inspect_err(|error| written.add_failure(error, before))?;
    if range.deleted > 0 {
        written.add(range.header.unwrap_or_default().revision);
    }
    all.header = range.header;
    all.deleted += range.deleted;
    all.prev_kvs.extend(range.prev_kvs);
    Ok(())
}
