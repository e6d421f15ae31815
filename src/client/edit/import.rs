//! Imports a validated file into a cluster.
//!
//! The import reads each batch's keys from the cluster first, and skips those that already match.
//! Running an interrupted import again therefore completes it.

use std::collections::HashMap;

use bytes::Bytes;

use super::batches::batches;
use super::{Action, Change, EditError, Plan, Writer};
use crate::analysis::OnProgress;
use crate::analysis::seed::KeyFile;
use crate::client::rpc_errors::LEASE_EXISTS;
use crate::client::{Client, Error};
use crate::pb::etcdserverpb::{LeaseGrantRequest, LeaseTimeToLiveRequest};

const MAX_ATTEMPTS: u32 = 32;

#[derive(Debug, Clone, Copy)]
pub(crate) struct ImportOptions {
    pub(crate) dry_run: bool,
    pub(crate) overwrite: bool,
    /// Imports every key without its lease.
    pub(crate) ignore_leases: bool,
}

/// Imports all keys, and counts the results in `report.summary`. A dry run also adds each change to
/// `report`.
///
/// After an error, the summary covers the keys whose result is known.
pub(crate) async fn import(
    client: &Client,
    file: &KeyFile,
    options: ImportOptions,
    report: &mut Plan,
    progress: OnProgress<'_>,
) -> Result<(), EditError> {
    let (writer, leases) = (Writer::new(client), HashMap::new());
    let mut importer = Importer { client, file, options, report, writer, leases };
    let lease = |lease| if options.ignore_leases { 0 } else { lease };
    let read = || {
        Ok::<_, crate::analysis::export::ReadError>(
            file.pairs()
                .map(|pair| pair.map(|it| Change::put(it.key, it.value, lease(it.lease), None))),
        )
    };
    let mut changes = batches(read, options.dry_run)?;
    let mut done = 0;
    loop {
        let batch = changes.next().await?;
        if batch.is_empty() {
            return Ok(());
        }
        done += batch.len() as u64;
        importer.import_batch(batch).await?;
        progress(done, file.key_count());
    }
}

struct Importer<'a> {
    client: &'a Client,
    file: &'a KeyFile,
    options: ImportOptions,
    report: &'a mut Plan,
    writer: Writer<'a>,
    /// Caches, by lease ID, whether the lease exists in the cluster.
    leases: HashMap<i64, bool>,
}

impl Importer<'_> {
    async fn import_batch(&mut self, mut batch: Vec<Change>) -> Result<(), EditError> {
        for _ in 0..MAX_ATTEMPTS {
            let writes = self.compare(batch).await?;
            batch = self.write(writes).await?;
            if batch.is_empty() {
                return Ok(());
            }
        }
        Err(EditError::Contended { key: batch.swap_remove(0).key })
    }

    /// Compares the keys with the cluster. Returns those to write, and reports the others.
    async fn compare(&mut self, batch: Vec<Change>) -> Result<Vec<Change>, EditError> {
        let current = self.writer.read(batch.iter().map(|it| it.key.clone()).collect()).await?;
        let mut writes = Vec::new();
        for (Change { key, value, lease, .. }, current) in batch.into_iter().zip(current) {
            let mut change = Change::put(key, value, lease, current.as_ref());
            if !self.is_available(lease).await? {
                change.set_action(Action::Expired);
            } else if change.action() == Action::Overwrite && !self.options.overwrite {
                change.set_action(Action::Exists);
            }
            if self.options.dry_run {
                self.report.push(&Change { value: Bytes::new(), ..change })?;
            } else if change.writes() {
                self.grant(lease).await?;
                writes.push(change);
            } else {
                self.report.summary.count(&change);
            }
        }
        Ok(writes)
    }

    /// Writes the changes, and returns those that must be compared with the cluster again.
    async fn write(&mut self, writes: Vec<Change>) -> Result<Vec<Change>, EditError> {
        let (mut again, mut oversized) = (Vec::new(), Vec::new());
        let mut done = |change: Change| match change.action() {
            Action::TooLarge => oversized.push(change),
            Action::Modified => again.push(change),
            // A short lease can expire during a long import. Remove the lease from the cache, so
            // that the next attempt grants it or looks it up again.
            Action::Expired => {
                self.leases.remove(&change.lease);
                again.push(change);
            }
            _ => self.report.summary.count(&change),
        };
        self.writer.write(writes, &mut done).await?;
        for change in oversized {
            self.put_unconditionally(change).await?;
        }
        Ok(again)
    }

    /// Writes a value that is too large for a transaction with a plain put, which is slightly
    /// smaller. Requires `overwrite`, because a put cannot check for a concurrent write.
    async fn put_unconditionally(&mut self, mut change: Change) -> Result<(), EditError> {
        let too_large = EditError::TooLarge { key: change.key.clone(), bytes: change.value.len() };
        if !self.options.overwrite {
            return Err(too_large);
        }
        if let Err(error) = self.client.put(change.to_put()).await {
            return Err(if error.is_request_too_large() { too_large } else { error.into() });
        }
        change.set_action(if change.revision == 0 { Action::Create } else { Action::Overwrite });
        self.report.summary.count(&change);
        Ok(())
    }

    /// Returns whether keys can be attached to lease `id`.
    ///
    /// The import can grant a lease only if the file has its TTL. The output of `get` has no TTLs,
    /// so its leases must still exist in the cluster.
    async fn is_available(&mut self, id: i64) -> Result<bool, Error> {
        if id == 0 || !matches!(self.file, KeyFile::Get(_)) {
            return Ok(id == 0 || self.file.ttl(id).is_some());
        }
        if let Some(exists) = self.leases.get(&id) {
            return Ok(*exists);
        }
        let request = LeaseTimeToLiveRequest { id, keys: false };
        let exists = self.client.lease_time_to_live(request).await?.granted_ttl > 0;
        self.leases.insert(id, exists);
        Ok(exists)
    }

    /// Grants a lease under its original ID, so a second run finds and reuses it.
    async fn grant(&mut self, id: i64) -> Result<(), Error> {
        if let Some(ttl) = self.file.ttl(id)
            && id != 0
            && self.leases.insert(id, true).is_none()
            && let Err(error) = self.client.lease_grant(LeaseGrantRequest { id, ttl }).await
            && !error.is_text(LEASE_EXISTS)
        {
            return Err(error);
        }
        Ok(())
    }
}
