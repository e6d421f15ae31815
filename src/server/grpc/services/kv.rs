//! The `etcdserverpb.KV` service.
//!
//! As in etcd, the quota is checked first, then the fields, then permissions. Ranges and read-only
//! transactions bypass the WAL.

use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::pb::etcdserverpb::{
    CompactionRequest, CompactionResponse, DeleteRangeRequest, DeleteRangeResponse, PutRequest,
    PutResponse, RangeRequest, TxnRequest, TxnResponse,
};
use crate::pb::nested::Deep;
use crate::server::auth::IdentifiedCaller;
use crate::server::error::{Refused, texts};
use crate::server::grpc::{Encoded, MethodTable, Outgoing, ReplyFrame, ServerCall};
use crate::server::net::context::Local;
use crate::server::node::{Enqueued, ServerNode};
use crate::server::read;
use crate::server::state::RunState;
use crate::server::write::propose::{ApplyOutcome, put_cost, txn_cost};
use crate::server::write::validate::{self, Validated};
use crate::store::{Applied, Error, RequestOperation, StoreView};

pub(crate) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    table
        .unary("/etcdserverpb.KV/Range", range)
        .unary("/etcdserverpb.KV/Put", put)
        .unary("/etcdserverpb.KV/DeleteRange", delete_range)
        .unary("/etcdserverpb.KV/Txn", txn)
        .unary("/etcdserverpb.KV/Compact", compact)
        .server_stream("/etcdserverpb.KV/RangeStream", range_stream)
}

pub(crate) async fn range(
    local: Rc<Local>,
    call: ServerCall,
    request: RangeRequest,
) -> Result<ReplyFrame, Refused> {
    validate::range(&request)?;
    if !request.serializable {
        local.node.linearizable().await?;
    }
    let may_read = |caller: &IdentifiedCaller| caller.check_read(&request.key, &request.range_end);
    let view = local.node.view_for(&call, may_read)?;
    let began = Instant::now();
    let answer = answer(&local, view, request).await;
    local.calls.record_range(began.elapsed(), answer.is_ok());
    if call.needs_whole_replies() {
        // The box keeps the future of every other read small.
        return Box::pin(answer?.into_whole()).await;
    }
    Ok(answer?)
}

async fn answer(
    local: &Local,
    view: Arc<StoreView>,
    request: RangeRequest,
) -> Result<ReplyFrame, Error> {
    let header = local.node.header(view.revision());
    let reply = if read::is_page(&request) {
        local.ahead.page(&local.node, &view, request).await?.with(&header)
    } else {
        read::encoded(&view, &request, &header).await?
    };
    Ok(reply.into_frame(&local.node, &view))
}

async fn range_stream(
    local: Rc<Local>,
    call: ServerCall,
    request: RangeRequest,
    out: Outgoing<Encoded>,
) -> Result<(), Refused> {
    validate::range_stream(&request)?;
    if !request.serializable {
        local.node.linearizable().await?;
    }
    let (key, range_end) = (request.key.clone(), request.range_end.clone());
    let may_read = |caller: &IdentifiedCaller| caller.check_read(&key, &range_end);
    let generation = local.node.auth().generation();
    let view = local.node.view_for(&call, may_read)?;
    let header = local.node.header(view.revision());
    let mut chunks =
        read::RangeChunks::begin(&view, request, header, local.rules.max_request_bytes)?;
    drop(view);
    // Each chunk takes a new view, so that a stalled client pins no database pages.
    loop {
        let began = Instant::now();
        let view = local.node.view();
        let Some(chunk) = chunks.next(&view).await.transpose() else { return Ok(()) };
        let chunk = chunk.map(|chunk| chunk.into_frame(&local.node, &view));
        drop(view);
        local.calls.record_range(began.elapsed(), chunk.is_ok());
        // Check the caller again only after an auth change. An expired token alone therefore does
        // not end the stream, but a revoked permission does.
        if local.node.auth().generation() != generation {
            may_read(&local.node.caller(&call)?)?;
        }
        let mut chunk = chunk?;
        if out.needs_whole_replies() {
            chunk = chunk.into_whole().await?;
        }
        if out.send_frame(chunk).await.is_err() {
            return Ok(());
        }
    }
}

/// Queues the put before returning, so that the waiting future holds neither request nor headers.
fn put(
    local: Rc<Local>,
    call: ServerCall,
    request: PutRequest,
) -> impl Future<Output = Result<PutResponse, Refused>> {
    let enqueued = enqueue_put(&local.node, &call, request);
    async move {
        match local.node.outcome(enqueued?).await? {
            ApplyOutcome { revision, applied: Applied::Put(mut reply) } => {
                reply.header = Some(local.node.header(revision));
                Ok(reply)
            }
            other => Err(unexpected(&other)),
        }
    }
}

fn enqueue_put(
    node: &ServerNode,
    call: &ServerCall,
    request: PutRequest,
) -> Result<Enqueued, Refused> {
    node.check_quota(put_cost(&request))?;
    node.enqueue_for(call, validate::put(request)?)
}

pub(crate) async fn delete_range(
    local: Rc<Local>,
    call: ServerCall,
    request: DeleteRangeRequest,
) -> Result<DeleteRangeResponse, Refused> {
    let request = validate::delete_range(request)?;
    match local.node.write_for(&call, request).await? {
        ApplyOutcome { revision, applied: Applied::DeleteRange(mut reply) } => {
            reply.header = Some(local.node.header(revision));
            Ok(reply)
        }
        other => Err(unexpected(&other)),
    }
}

pub(crate) async fn txn(
    local: Rc<Local>,
    call: ServerCall,
    Deep(request): Deep<TxnRequest>,
) -> Result<TxnResponse, Refused> {
    let request = check_txn(&local, request)?;
    if validate::reads_only(&request) {
        if !validate::serializable(&request) {
            local.node.linearizable().await?;
        }
        let view = local
            .node
            .view_for(&call, |caller| caller.check_op(RequestOperation::Txn(&request)))?;
        let mut reply = read::txn(&view, &request).await?;
        reply.header = Some(local.node.header(view.revision()));
        return Ok(reply);
    }
    match local.node.write_for(&call, request.into_write()).await? {
        ApplyOutcome { revision, applied: Applied::Txn(mut reply) } => {
            reply.header = Some(local.node.header(revision));
            Ok(reply)
        }
        other => Err(unexpected(&other)),
    }
}

/// This is a separate function so that the future of [`txn`] stores the request only once.
fn check_txn(local: &Local, request: TxnRequest) -> Result<Validated<TxnRequest>, Refused> {
    local.node.check_quota(txn_cost(&request))?;
    validate::txn(request, local.rules.max_txn_ops)
}

/// How often a physical compaction checks whether the rows have been deleted.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

async fn compact(
    local: Rc<Local>,
    call: ServerCall,
    request: CompactionRequest,
) -> Result<CompactionResponse, Refused> {
    let physical = request.physical;
    let revision = request.revision;
    let outcome = local.node.write_for(&call, validate::compaction(request)).await;
    // As in etcd, a physical request waits even if its revision was already compacted.
    let already_compacted = matches!(&outcome, Err(refused) if *refused == texts::COMPACTED);
    if physical && (outcome.is_ok() || already_compacted) {
        while local.node.finished_compaction() < revision.min(local.node.view().compacted()) {
            if local.node.run_state() != RunState::Serving {
                return Err(texts::STOPPED);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        local.node.committed().await?;
    }
    let outcome = outcome?;
    Ok(CompactionResponse { header: Some(local.node.header(outcome.revision)) })
}

/// Builds the error for a response whose type does not match its request, which is a server bug.
pub(crate) fn unexpected(outcome: &ApplyOutcome) -> Refused {
    Refused::unknown(format!(
        "etcdserver: internal error: unexpected response type: {:?}",
        outcome.applied
    ))
}
