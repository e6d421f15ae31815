//! `del` without a pattern: deletes whole ranges.

use crate::analysis::Scope;
use crate::cmd::Error;
use crate::cmd::ctl::session::Session;
use crate::ops::analysis::range_of;
use crate::ops::edit::Written;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{
    DeleteRangeRequest, DeleteRangeResponse, RangeRequest, RequestOp, TxnRequest,
};

/// etcd's default `--max-txn-ops`.
const MAX_RANGES: usize = 128;

/// Deletes `scopes`, and adds the result to `all`.
pub(super) fn delete(
    scopes: &[Scope],
    prev_kv: bool,
    all: &mut DeleteRangeResponse,
    written: &mut Written,
    session: &Session,
) -> Result<(), Error> {
    for batch in scopes.chunks(MAX_RANGES) {
        delete_batch(batch, prev_kv, all, written, session)?;
    }
    Ok(())
}

/// Deletes `scopes` in one transaction, and adds the result to `all`.
fn delete_batch(
    scopes: &[Scope],
    prev_kv: bool,
    all: &mut DeleteRangeResponse,
    written: &mut Written,
    session: &Session,
) -> Result<(), Error> {
    let operation = |scope: &Scope| {
        let RangeRequest { key, range_end, .. } = range_of(scope);
        let range = DeleteRangeRequest { key, range_end, prev_kv };
        RequestOp { request: Some(Request::RequestDeleteRange(range)) }
    };
    let txn = TxnRequest { success: scopes.iter().map(operation).collect(), ..Default::default() };
    let reply = session.block_on(session.call("KV/Txn", session.client_with_timeout().txn(txn)))?;
    all.header = reply.header;
    for response in reply.responses {
        if let Some(Response::ResponseDeleteRange(range)) = response.response {
            if range.deleted > 0 {
                written.add(reply.header.unwrap_or_default().revision);
            }
            all.deleted += range.deleted;
            all.prev_kvs.extend(range.prev_kvs);
        }
    }
    Ok(())
}
