//! Read-only transactions.

use super::range::range_yielding;
use super::scan::SLICE;
use crate::format::mvcc::OutOfRange;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{Compare, ResponseHeader, ResponseOp, TxnRequest, TxnResponse};
use crate::store::{Comparing, Error, StoreView};

/// Evaluates a comparison, and yields between slices of a large range.
async fn holds(view: &StoreView, compare: &Compare) -> Result<bool, Error> {
    let mut comparing = Comparing::begin(compare);
    loop {
        if let Some(holds) = comparing.step(view, SLICE.rows)? {
            return Ok(holds);
        }
        tokio::task::yield_now().await;
    }
}

/// Runs a read-only transaction. The caller sets the header of the response. Fails if a revision is
/// compacted or in the future, or if the store cannot be read.
pub(crate) async fn txn(view: &StoreView, request: &TxnRequest) -> Result<TxnResponse, Error> {
    let mut succeeded = true;
    for compare in &request.compare {
        succeeded = holds(view, compare).await?;
        if !succeeded {
            break;
        }
    }
    let taken = if succeeded { &request.success } else { &request.failure };
    let ranges = || {
        taken.iter().filter_map(|op| match &op.request {
            Some(Request::RequestRange(range)) => Some(range),
            _ => None,
        })
    };
    // As in etcd, every revision is checked before any range is read.
    for range in ranges() {
        view.at(range.revision)?;
        // In a transaction, etcd rejects a negative revision below the compacted revision.
        if range.revision < 0 && view.compacted() > range.revision {
            return Err(OutOfRange::Compacted.into());
        }
    }
    let mut responses = Vec::with_capacity(taken.len());
    for range in ranges() {
        let mut answer = range_yielding(view, range).await?;
        // As in etcd, a nested header has only the revision.
        let revision = view.revision();
        answer.header = Some(ResponseHeader { revision, ..ResponseHeader::default() });
        responses.push(ResponseOp { response: Some(Response::ResponseRange(answer)) });
    }
    Ok(TxnResponse { header: None, succeeded, responses })
}
