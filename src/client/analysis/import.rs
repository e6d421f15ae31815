//! Imports a validated export into a cluster.
//!
//! Each batch is read first. The keys that need writing are then put in one transaction, on the
//! condition that none of them changed since the read. Keys that already match are not written,
//! so running an interrupted import again completes it.

use std::collections::HashSet;

use bytes::Bytes;
use prost::Message;
use serde::Serialize;

use super::AnalysisError;
use crate::analysis::OnProgress;
use crate::analysis::export::ValidatedExport;
use crate::client::rpc_errors::{LEASE_EXISTS, LEASE_NOT_FOUND};
use crate::client::{Client, Error};
use crate::pb::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::pb::etcdserverpb::{
    Compare, LeaseGrantRequest, PutRequest, RangeRequest, RequestOp, TxnRequest,
    request_op::Request, response_op::Response,
};
use crate::pb::mvccpb::KeyValue;

// Both are within etcd's default limits, and shrink if the server rejects a batch.
const BATCH_KEYS: usize = 128;
const BATCH_BYTES: usize = 1 << 20;
/// Each attempt halves the batch, so the last ones are for a single key.
const MAX_ATTEMPTS: u32 = 32;
const LISTED_CONFLICTS: usize = 10;

#[derive(Debug, Clone, Copy)]
pub(crate) struct ImportOptions {
    pub(crate) dry_run: bool,
    pub(crate) overwrite: bool,
    /// Imports every key without its lease.
    pub(crate) ignore_leases: bool,
}

/// What an import did, or would do in a dry run.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct ImportSummary {
    pub(crate) created: u64,
    pub(crate) overwritten: u64,
    pub(crate) unchanged: u64,
    /// Keys that were skipped because they exist with another value or lease.
    pub(crate) conflicts: u64,
    /// Keys that were skipped because their lease had ended before the export.
    pub(crate) expired: u64,
    #[serde(skip)]
    pub(crate) first_conflicts: Vec<Bytes>,
}

/// Imports all keys. After an error, `summary` covers the batches that are known to be complete.
pub(crate) async fn import(
    client: &Client,
    export: &ValidatedExport,
    options: ImportOptions,
    summary: &mut ImportSummary,
    progress: OnProgress<'_>,
) -> Result<(), AnalysisError> {
    let mut importer = Importer {
        client,
        export,
        options,
        summary,
        granted: HashSet::new(),
        max_keys: BATCH_KEYS,
        max_bytes: BATCH_BYTES,
    };
    let (mut batch, mut bytes) = (Vec::new(), 0);
    for (put, done) in export.puts()?.zip(0..) {
        let mut put = put?;
        if options.ignore_leases {
            put.lease = 0;
        }
        if put.lease != 0 && export.ttl(put.lease).is_none() {
            importer.summary.expired += 1;
            continue;
        }
        if batch.len() >= importer.max_keys || bytes + size(&put) > importer.max_bytes {
            importer.import_batch(&batch).await?;
            progress(done, export.key_count());
            batch.clear();
            bytes = 0;
        }
        bytes += size(&put);
        batch.push(put);
    }
    importer.import_batch(&batch).await
}

/// Estimates what a put and its condition add to a transaction.
fn size(put: &PutRequest) -> usize {
    put.encoded_len() + put.key.len()
}

struct Importer<'a> {
    client: &'a Client,
    export: &'a ValidatedExport,
    options: ImportOptions,
    summary: &'a mut ImportSummary,
    granted: HashSet<i64>,
    max_keys: usize,
    max_bytes: usize,
}

impl Importer<'_> {
    /// Imports a batch, in smaller parts if the server rejects it or another client interferes.
    async fn import_batch(&mut self, mut rest: &[PutRequest]) -> Result<(), AnalysisError> {
        let (mut length, mut attempts) = (rest.len(), 0);
        while let Some(first) = rest.first() {
            let (part, later) = rest.split_at(length.min(rest.len()));
            attempts += 1;
            match self.attempt(part).await {
                Ok(true) => {
                    (rest, attempts) = (later, 0);
                    continue;
                }
                Ok(false) if attempts < MAX_ATTEMPTS => {}
                Ok(false) => return Err(AnalysisError::Contended { key: first.key.clone() }),
                Err(error) if error.is_request_too_large() => {
                    if part.len() == 1 {
                        let (key, bytes) = (first.key.clone(), first.value.len());
                        return Err(AnalysisError::TooLarge { key, bytes });
                    }
                    self.max_bytes = part.iter().map(size).sum::<usize>() / 2;
                }
                Err(error)
                    if error.is_text("too many operations in txn request") && part.len() > 1 =>
                {
                    self.max_keys = part.len() / 2;
                }
                // A short lease can expire during a long import.
                Err(error) if error.is_text(LEASE_NOT_FOUND) && attempts < MAX_ATTEMPTS => {
                    self.granted.clear();
                }
                Err(error) => return Err(error.into()),
            }
            length = (part.len() / 2).max(1);
        }
        Ok(())
    }

    /// Returns false, and writes no key, if a key changed between the read and the write.
    async fn attempt(&mut self, puts: &[PutRequest]) -> Result<bool, Error> {
        let mut existing = self.read(puts).await?.into_iter().peekable();
        let (mut summary, mut writes) = (self.summary.clone(), Vec::new());
        for put in puts {
            match existing.next_if(|old| old.key == put.key) {
                None => {
                    summary.created += 1;
                    writes.push((put, 0));
                }
                Some(old) if old.value == put.value && old.lease == put.lease => {
                    summary.unchanged += 1;
                }
                Some(old) if self.options.overwrite => {
                    summary.overwritten += 1;
                    writes.push((put, old.mod_revision));
                }
                Some(_) => {
                    summary.conflicts += 1;
                    if summary.first_conflicts.len() < LISTED_CONFLICTS {
                        summary.first_conflicts.push(put.key.clone());
                    }
                }
            }
        }
        let done = self.options.dry_run || writes.is_empty() || self.write(&writes).await?;
        if done {
            *self.summary = summary;
        }
        Ok(done)
    }

    /// Returns the keys that exist, in the order of `puts`.
    async fn read(&self, puts: &[PutRequest]) -> Result<Vec<KeyValue>, Error> {
        let ranges = puts.iter().map(|put| {
            let range = RangeRequest { key: put.key.clone(), ..RangeRequest::default() };
            RequestOp { request: Some(Request::RequestRange(range)) }
        });
        let request = TxnRequest { success: ranges.collect(), ..TxnRequest::default() };
        let responses = self.client.txn(request).await?.responses.into_iter();
        let pairs = responses.filter_map(|op| match op.response {
            Some(Response::ResponseRange(mut range)) => range.kvs.pop(),
            _ => None,
        });
        Ok(pairs.collect())
    }

    /// Puts the keys if each still has the given mod revision. An absent key has revision 0.
    async fn write(&mut self, writes: &[(&PutRequest, i64)]) -> Result<bool, Error> {
        let mut request = TxnRequest::default();
        for &(put, mod_revision) in writes {
            self.grant(put.lease).await?;
            request.compare.push(Compare {
                key: put.key.clone(),
                result: CompareResult::Equal.into(),
                target: CompareTarget::Mod.into(),
                target_union: Some(TargetUnion::ModRevision(mod_revision)),
                ..Compare::default()
            });
            request.success.push(RequestOp { request: Some(Request::RequestPut(put.clone())) });
        }
        match (self.client.txn(request).await, writes) {
            // A value just under the size limit leaves no room for the condition.
            (Err(error), &[(put, _)]) if error.is_request_too_large() && self.options.overwrite => {
                self.client.put(put.clone()).await.map(|_| true)
            }
            (response, _) => Ok(response?.succeeded),
        }
    }

    /// Grants a lease under its original ID, so a second run finds and reuses it.
    async fn grant(&mut self, id: i64) -> Result<(), Error> {
        if let Some(ttl) = self.export.ttl(id)
            && id != 0
            && self.granted.insert(id)
            && let Err(error) = self.client.lease_grant(LeaseGrantRequest { id, ttl }).await
            && !error.is_text(LEASE_EXISTS)
        {
            return Err(error);
        }
        Ok(())
    }
}
