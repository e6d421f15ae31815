//! Exports keys from a cluster.

use std::io::Write;

use futures_util::future::join_all;

use super::AnalysisError;
use super::history::{End, replay};
use super::scan::Scan;
use crate::analysis::export::{ExportSummary, Writer};
use crate::analysis::{KeyMap, OnProgress, Scope, Selection};
use crate::client::Client;
use crate::pb::etcdserverpb::{LeaseTimeToLiveRequest, RangeRequest};
use crate::pb::mvccpb::{KeyValue, event::EventType};

/// How many last values of deleted keys are requested at once.
const CONCURRENT_READS: usize = 32;

/// Writes the selected keys in key order, all from one revision.
pub(crate) async fn export(
    client: &Client,
    selection: &Selection,
    out: &mut dyn Write,
    progress: OnProgress<'_>,
) -> Result<ExportSummary, AnalysisError> {
    let mut scan = Scan::begin(client, &selection.scope, selection.revision, progress).await?;
    let mut writer = Writer::begin(out, scan.revision)?;
    if selection.deleted {
        write_deleted(client, &selection.scope, scan.revision, &mut writer, progress).await?;
    } else {
        while let Some(page) = scan.next_page().await? {
            for pair in &page {
                write_key(client, pair, None, &mut writer).await?;
            }
        }
    }
    Ok(writer.finish()?)
}

async fn write_deleted(
    client: &Client,
    scope: &Scope,
    revision: i64,
    writer: &mut Writer<'_>,
    progress: OnProgress<'_>,
) -> Result<(), AnalysisError> {
    // The revision of each key's last event if that is a deletion, or 0.
    let mut keys = KeyMap::<i64>::default();
    let record = |kind, pair: KeyValue| {
        *keys.entry(&pair.key) = if kind == EventType::Delete { pair.mod_revision } else { 0 };
    };
    replay(client, scope, End::Revision(revision), record).await?;
    let mut keys = keys.into_list();
    keys.sort();
    let deleted = || keys.iter().filter(|(_, deleted_revision)| **deleted_revision > 0);
    let mut reads = deleted().map(|(key, &deleted_revision)| async move {
        let (key, revision) = (key.to_vec().into(), deleted_revision - 1);
        let request = RangeRequest { key, revision, ..RangeRequest::default() };
        (client.range(request).await, deleted_revision)
    });
    let total = deleted().count() as u64;
    let mut done = 0;
    while done < total {
        // A batch completes before it is written, so a slow reader cannot cause a timeout.
        let batch = reads.by_ref().take(CONCURRENT_READS);
        for (response, deleted_revision) in join_all(batch).await {
            for pair in &response?.kvs {
                write_key(client, pair, Some(deleted_revision), writer).await?;
            }
            done += 1;
        }
        progress(done, total);
    }
    Ok(())
}

async fn write_key(
    client: &Client,
    pair: &KeyValue,
    deleted_revision: Option<i64>,
    writer: &mut Writer<'_>,
) -> Result<(), AnalysisError> {
    if writer.needs_lease(pair.lease) {
        let request = LeaseTimeToLiveRequest { id: pair.lease, keys: false };
        let ttl = client.lease_time_to_live(request).await?.granted_ttl;
        if ttl > 0 {
            writer.lease(pair.lease, ttl)?;
        }
    }
    Ok(writer.key(pair, deleted_revision)?)
}
