//! The background tasks of a runtime: reply delivery, watch catch-up and lease expiry.

use std::rc::Rc;
use std::time::Instant;

use tokio::sync::watch;
use tokio::task::JoinSet;

use super::context::Local;
use crate::pb::etcdserverpb::LeaseCheckpointRequest;
use crate::server::lessor;
use crate::server::request_log::RequestSink;
use crate::server::state::Inbox;
use crate::server::write::propose::WriteRequest;

/// Queues each applied batch's watch events, then completes its calls.
pub(super) async fn deliver_batches(local: Rc<Local>, mut inbox: Inbox) {
    while let Some(done) = inbox.next().await {
        if let Err(error) = local.watching.feed(&done.changes.view) {
            return local.node.fail(&format!("cannot read watch events: {error}"));
        }
        done.complete();
    }
}

/// Sends past events to watchers that are behind.
pub(super) async fn catch_up_watchers(local: Rc<Local>) {
    if let Err(error) = local.watching.catch_up(&local.node).await {
        local.node.fail(&format!("cannot read watch history: {error}"));
    }
}

/// Sets `lost` when there has been no leader for three election timeouts.
pub(super) async fn track_leader(local: Rc<Local>, lost: watch::Sender<bool>) {
    let mut missing = 0;
    loop {
        tokio::time::sleep(local.rules.election_timeout).await;
        missing = if local.node.has_leader() { 0 } else { missing + 1 };
        lost.send_if_modified(|lost| std::mem::replace(lost, missing >= 3) != (missing >= 3));
    }
}

/// Revokes expired leases and checkpoints the remaining TTL of long ones.
///
/// Nothing expires once `shutdown` is set, because clients can no longer renew their leases.
pub(super) async fn expire_leases(
    local: Rc<Local>,
    shutdown: watch::Receiver<Option<Instant>>,
    sink: Option<RequestSink>,
) {
    let node = &local.node;
    let lessor = local.node.lessor();
    let mut revoking = JoinSet::new();
    loop {
        tokio::time::sleep(lessor::EXPIRY_INTERVAL).await;
        while revoking.try_join_next().is_some() {}
        if !node.has_leader() || shutdown.borrow().is_some() {
            continue;
        }
        for id in lessor.expired(Instant::now(), lessor::MAX_EXPIRED_PER_SCAN) {
            let node = node.clone();
            let sink = sink.clone();
            // If this fails, the lessor reports the lease again in a later round.
            revoking.spawn_local(async move {
                if let Err(error) = node.revoke_expired(id, sink.as_ref()).await {
                    tracing::debug!(id, %error, "failed to revoke an expired lease; will retry");
                }
            });
        }
        let checkpoints = lessor.due_checkpoints(Instant::now());
        if !checkpoints.is_empty() {
            let request = WriteRequest::LeaseCheckpoint(LeaseCheckpointRequest { checkpoints });
            if let Err(error) = node.propose(request).await {
                tracing::debug!(%error, "failed to checkpoint leases");
            }
        }
    }
}
