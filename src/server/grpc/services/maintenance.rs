//! The `etcdserverpb.Maintenance` service.
//!
//! Hashes read the whole database, so each runtime runs one at a time on a blocking thread.

use std::rc::Rc;
use std::sync::Arc;
use std::time::Instant;

use crate::inspect::db::database_hash;
use crate::pb::etcdserverpb::{
    AlarmMember, AlarmRequest, AlarmResponse, AlarmType, DefragmentRequest, DefragmentResponse,
    DowngradeInfo, DowngradeRequest, DowngradeResponse, HashKvRequest, HashKvResponse, HashRequest,
    HashResponse, MoveLeaderRequest, MoveLeaderResponse, SnapshotRequest, SnapshotResponse,
    StatusRequest, StatusResponse, alarm_request::AlarmAction,
};
use crate::server::cluster::downgrade::DowngradeChange;
use crate::server::cluster::version::VERSION;
use crate::server::error::{Refused, texts};
use crate::server::grpc::{MethodTable, Outgoing, ServerCall};
use crate::server::maintenance::backup;
use crate::server::net::context::Local;
use crate::server::node::{DefragmentError, NodeStatus};
use crate::server::write::propose::ApplyOutcome;
use crate::server::write::validate;
use crate::store::{Applied, StoreView};

pub(crate) fn methods(table: MethodTable<Local>) -> MethodTable<Local> {
    table
        .unary("/etcdserverpb.Maintenance/Alarm", alarm)
        .unary("/etcdserverpb.Maintenance/Status", status)
        .unary("/etcdserverpb.Maintenance/Defragment", defragment)
        .unary("/etcdserverpb.Maintenance/Hash", hash)
        .unary("/etcdserverpb.Maintenance/HashKV", hash_kv)
        .server_stream("/etcdserverpb.Maintenance/Snapshot", snapshot)
        .unary("/etcdserverpb.Maintenance/MoveLeader", move_leader)
        .unary("/etcdserverpb.Maintenance/Downgrade", downgrade)
}

async fn alarm(
    local: Rc<Local>,
    call: ServerCall,
    request: AlarmRequest,
) -> Result<AlarmResponse, Refused> {
    if request.action != AlarmAction::Get as i32 {
        local.node.caller(&call)?.check_admin()?;
    }
    let Some(request) = validate::alarm(request, local.node.release())? else {
        return Ok(AlarmResponse { header: Some(local.node.header_now()), alarms: Vec::new() });
    };
    match local.node.write_for(&call, request).await? {
        ApplyOutcome { revision, applied: Applied::Alarm(alarms) } => {
            Ok(AlarmResponse { header: Some(local.node.header(revision)), alarms })
        }
        other => Err(super::kv::unexpected(&other)),
    }
}

async fn status(
    local: Rc<Local>,
    _: ServerCall,
    _: StatusRequest,
) -> Result<StatusResponse, Refused> {
    let node = &local.node;
    let status = local.node.status();
    let signed = |number: u64| i64::try_from(number).unwrap_or(i64::MAX);
    let mut errors = Vec::new();
    if status.leader == 0 {
        errors.push(texts::NO_LEADER.text.into_owned());
    }
    errors.extend(status.alarms.iter().map(alarm_text));
    Ok(StatusResponse {
        header: Some(node.header_now()),
        version: VERSION.to_owned(),
        db_size: signed(status.db_size),
        leader: status.leader,
        raft_index: status.raft_index,
        raft_term: node.ids().term,
        raft_applied_index: status.applied_index,
        errors,
        db_size_in_use: signed(status.db_size_in_use),
        is_learner: status.is_learner,
        storage_version: storage_version(&status),
        db_size_quota: status.quota.map_or(-1, signed),
        downgrade_info: Some(DowngradeInfo {
            enabled: status.downgrade.is_some(),
            target_version: status.downgrade.unwrap_or_default(),
        }),
    })
}

fn storage_version(status: &NodeStatus) -> String {
    status.storage_version.as_ref().map(ToString::to_string).unwrap_or_default()
}

/// Formats an alarm in protobuf text format, as etcd does. Zero fields are omitted.
fn alarm_text(alarm: &AlarmMember) -> String {
    let mut parts = Vec::new();
    if alarm.member_id != 0 {
        parts.push(format!("memberID:{}", alarm.member_id));
    }
    match AlarmType::try_from(alarm.alarm) {
        Ok(AlarmType::None) => {}
        Ok(kind) => parts.push(format!("alarm:{}", kind.as_str_name())),
        Err(_) => parts.push(format!("alarm:{}", alarm.alarm)),
    }
    parts.join(" ")
}

async fn defragment(
    local: Rc<Local>,
    _: ServerCall,
    _: DefragmentRequest,
) -> Result<DefragmentResponse, Refused> {
    let begun = Instant::now();
    tracing::info!("starting defragmentation");
    local.node.defragment().await.map_err(|error| match error {
        DefragmentError::Unanswered(unanswered) => unanswered.into(),
        failed @ DefragmentError::Failed(_) => Refused::unknown(failed),
    })?;
    local.node.counters().defragmentations.record(begun.elapsed());
    let status = local.node.status();
    let took = begun.elapsed().as_secs_f64();
    tracing::info!(took, db_size = status.db_size, "finished defragmentation");
    Ok(DefragmentResponse::default())
}

/// Runs a scan of the whole database on a blocking thread, one at a time.
async fn run_scan<T: Send + 'static>(
    local: &Local,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Refused> {
    let permit = Arc::clone(&local.heavy).acquire_owned().await;
    let permit = permit.map_err(|_| texts::STOPPED)?;
    // Canceling the call does not stop the scan, so the thread must own the permit.
    let run = move || {
        let outcome = work();
        drop(permit);
        outcome
    };
    tokio::task::spawn_blocking(run).await.map_err(Refused::unknown)
}

async fn hash(local: Rc<Local>, _: ServerCall, _: HashRequest) -> Result<HashResponse, Refused> {
    let view = local.node.committed().await?;
    let header = Some(local.node.header(view.revision()));
    let begun = Instant::now();
    let hash = run_scan(&local, move || database_hash(&view.base().tx())).await?;
    local.node.counters().hashes.record(begun.elapsed());
    Ok(HashResponse { header, hash: hash.map_err(Refused::unknown)? })
}

async fn hash_kv(
    local: Rc<Local>,
    _: ServerCall,
    request: HashKvRequest,
) -> Result<HashKvResponse, Refused> {
    if let Some(stored) = local.node.compaction_hash(request.revision).await {
        return Ok(HashKvResponse {
            header: Some(local.node.header_now()),
            hash: stored.hash,
            compact_revision: stored.before,
            hash_revision: stored.revision,
        });
    }
    let view = local.node.view();
    let header = Some(local.node.header(view.revision()));
    let compact_revision = view.compacted();
    let work = move |view: &StoreView| view.hash_kv(request.revision);
    let begun = Instant::now();
    let (hash, hash_revision) = run_scan(&local, move || work(&view)).await??;
    local.node.counters().revision_hashes.record(begun.elapsed());
    Ok(HashKvResponse { header, hash, compact_revision, hash_revision })
}

async fn snapshot(
    local: Rc<Local>,
    call: ServerCall,
    _: SnapshotRequest,
    out: Outgoing<SnapshotResponse>,
) -> Result<(), Refused> {
    let view = local.node.committed().await?;
    // Check the caller again. The first check ran when the stream opened, which may be long before
    // its request arrived.
    local.node.caller(&call)?.check_admin()?;
    let begun = Instant::now();
    backup::send(view, storage_version(&local.node.status()), out).await?;
    local.node.counters().snapshots.record(begun.elapsed());
    Ok(())
}

async fn move_leader(
    local: Rc<Local>,
    _: ServerCall,
    request: MoveLeaderRequest,
) -> Result<MoveLeaderResponse, Refused> {
    let status = local.node.status();
    let own = local.node.ids().member;
    if status.leader != own {
        return Err(texts::NOT_LEADER);
    }
    let voter = local.node.members().iter().any(|m| m.id == request.target_id && !m.is_learner);
    // There is a leader, so this member is the only voter and the transfer is a no-op.
    if voter { Ok(MoveLeaderResponse::default()) } else { Err(texts::BAD_TRANSFEREE) }
}

async fn downgrade(
    local: Rc<Local>,
    _: ServerCall,
    request: DowngradeRequest,
) -> Result<DowngradeResponse, Refused> {
    let action = match request.action {
        0 => DowngradeChange::Validate(request.version),
        1 => DowngradeChange::Enable(request.version),
        2 => DowngradeChange::Cancel,
        _ => return Err(texts::UNKNOWN_METHOD),
    };
    let version = local.node.downgrade(action).await?;
    Ok(DowngradeResponse { header: Some(local.node.header_now()), version })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn alarm_text_matches_etcd() {
        let text = |member_id, alarm| alarm_text(&AlarmMember { member_id, alarm });
        assert_eq!(text(77, 2), "memberID:77 alarm:CORRUPT");
        assert_eq!(text(0, 1), "alarm:NOSPACE");
        assert_eq!(text(5, 9), "memberID:5 alarm:9");
        assert_eq!(text(0, 0), "");
    }
}
