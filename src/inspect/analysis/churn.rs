//! Counts the write requests in a WAL.

use std::convert::Infallible;
use std::path::{Path, PathBuf};

use serde::Serialize;

use crate::format::data_dir::{self, DataDir, Kind};
use crate::format::wal;
use crate::inspect::logs::{Content, Fault, Log, Severity, WalLocation, WalVerdict};
use crate::keys::analysis::{Churn, ChurnCounter, OnProgress};
use crate::pb::etcdserverpb::{InternalRaftRequest, RequestOp, TxnRequest, request_op::Request};

#[derive(Debug, Serialize)]
pub(crate) struct WalChurn {
    pub(crate) first_index: u64,
    pub(crate) last_index: u64,
    pub(crate) entries: u64,
    #[serde(flatten)]
    pub(crate) churn: Churn,
    /// Damage that makes the counts incomplete.
    pub(crate) damage: Vec<String>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum OpenWalError {
    #[error(transparent)]
    Path(#[from] data_dir::Error),
    #[error(transparent)]
    Wal(#[from] wal::Error),
    #[error("{} is not a WAL segment", .0.display())]
    OtherFile(PathBuf),
}

/// Opens the WAL of a data directory, a WAL directory, or a single segment.
pub(crate) fn open_wal(path: &Path, no_mmap: bool) -> Result<Log, OpenWalError> {
    let is_segment = !path.is_dir();
    if is_segment && !matches!(Kind::of(path)?, Kind::Segment(_)) {
        return Err(OpenWalError::OtherFile(path.to_owned()));
    }
    let directory = DataDir::open(path).ok();
    let wal = directory.as_ref().map_or(path, DataDir::wal);
    let snap = directory.as_ref().map(DataDir::snap);
    Ok(WalLocation { wal, is_segment, snap: snap.as_deref(), no_mmap }.open_all()?)
}

/// Counts the writes in every intact entry, except entries that a later leader replaced.
pub(crate) fn churn(
    log: &Log,
    mut counter: ChurnCounter<'_>,
    progress: OnProgress<'_>,
) -> WalChurn {
    let WalVerdict { report: survey, end, last_file } = log.verdict();
    let mut first_index = None;
    let mut last_index = 0;
    let mut entries = 0;
    let mut records = 0;
    let Ok(()) = log.each_seen::<Infallible>(|event| {
        records += 1;
        progress(records, survey.records);
        if let Ok(located) = event
            && located.checked
            && let Ok(Content::Entry(entry)) = Content::of(&located.record)
            && survey.live.contains(located.at, entry.index)
        {
            first_index.get_or_insert(entry.index);
            last_index = entry.index;
            entries += 1;
            if let Some(request) = entry.request() {
                count_request(&request, &mut counter);
            }
        }
        Ok(())
    });
    // Ignore the faults caused by reading only part of a WAL, such as a single segment. Those
    // faults do not affect the entries that were read.
    let damage = survey.findings.iter().filter(|finding| {
        finding.severity == Severity::Damaged
            && !matches!(
                finding.fault,
                Fault::NoSnapshotRecord | Fault::Commit { .. } | Fault::SegmentName { .. }
            )
    });
    let end = end.map(|end| format!("{}: {end}", last_file.display()));
    WalChurn {
        first_index: first_index.unwrap_or(0),
        last_index,
        entries,
        churn: counter.finish(),
        damage: damage.map(ToString::to_string).chain(end).collect(),
    }
}

fn count_request(request: &InternalRaftRequest, counter: &mut ChurnCounter<'_>) {
    counter.set_user(request.header.as_ref().map_or("", |header| &header.username));
    if let Some(put) = &request.put {
        counter.put(&put.key, &put.value);
    } else if let Some(delete) = &request.delete_range {
        counter.delete(&delete.key);
    } else if let Some(txn) = &request.txn {
        count_txn(txn, counter);
    }
}

/// Counts the writes of a transaction. Returns whether any were counted.
///
/// The WAL does not record which branch ran, so this function counts the first branch that has
/// writes. The protobuf decoder's nesting limit bounds the recursion.
fn count_txn(txn: &TxnRequest, counter: &mut ChurnCounter<'_>) -> bool {
    count_branch(&txn.success, counter)
        || (!txn.compare.is_empty() && count_branch(&txn.failure, counter))
}

fn count_branch(branch: &[RequestOp], counter: &mut ChurnCounter<'_>) -> bool {
    let mut writes = false;
    for op in branch {
        match &op.request {
            Some(Request::RequestPut(put)) => counter.put(&put.key, &put.value),
            Some(Request::RequestDeleteRange(delete)) => counter.delete(&delete.key),
            Some(Request::RequestTxn(txn)) if count_txn(txn, counter) => {}
            _ => continue,
        }
        writes = true;
    }
    writes
}
