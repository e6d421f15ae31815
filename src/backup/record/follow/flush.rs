//! Seals the batch and stores it in the log, with the server's hash when one is due.

use std::mem::take;

use tokio::time::Instant;

use super::{Follower, joined};
use crate::backup::Error;
use crate::backup::format::{Header, State};
use crate::backup::record::source::{Cluster, Member};
use crate::backup::record::status::Failure;
use crate::backup::record::successor::{Log, Successor};

/// How an upload ended.
pub(super) enum Uploaded {
    Appended,
    /// The successor is now the newest chain, and this is its head.
    Switched(Box<Header>),
    /// The batch is stored, but the successor could not copy it.
    Postponed(Box<Successor>, Error),
}

impl<C: Cluster> Follower<'_, C> {
    /// Starts the upload of the oldest changes. No other upload may be running.
    pub(super) async fn store(&mut self) -> Result<(), Error> {
        self.stored = Instant::now();
        if self.backlog.is_empty() {
            self.complete_batch().await?;
        }
        let is_last = self.can_switch();
        // One more hash lets `verify` check the old chain up to the new snapshot.
        let needs_hash = is_last && take(&mut self.needs_last_hash) && self.has_unhashed_rows();
        if is_last && !needs_hash {
            let successor = self.successor.take();
            return self.start_upload(successor);
        }
        self.start_upload(None)?;
        let is_steady = self.successor.is_none() && matches!(self.log, Log::Chain(_));
        if needs_hash || is_steady && self.hashed.elapsed() >= self.recorder.settings.hash_interval
        {
            self.request_hash();
        }
        Ok(())
    }

    /// Asks the member for what a file needs besides its rows.
    pub(super) async fn complete_batch(&mut self) -> Result<(), Error> {
        self.clear_suspect().await?;
        self.leases.list(self.member).await?;
        self.probe(false).await.map(drop)
    }

    /// Seals the oldest changes and stores them. A `successor` then copies them and replaces the log.
    fn start_upload(&mut self, successor: Option<Successor>) -> Result<(), Error> {
        let part = self.backlog.pop()?.unwrap_or_else(|| self.batch.cut(self.leases.drain()));
        let sealed = self.batch.seal(part, self.hash.take(), &self.recorder.keyring)?;
        if let (Log::Spool(spool), Some(file)) = (&self.log, &sealed.file) {
            spool.append(file)?;
        }
        let recorder = self.recorder.clone();
        let log = self.log.clone();
        self.upload.spawn_local(async move {
            let last = sealed.head.clone();
            if let Log::Chain(_) = log {
                recorder.append(sealed).await?;
            }
            let Some(mut successor) = successor else { return Ok(Uploaded::Appended) };
            // One attempt, because the log cannot grow in the meantime.
            if let Err(error) = successor.copy(&recorder, &log, last.sequence).await {
                return Ok(Uploaded::Postponed(successor.into(), error));
            }
            successor.publish(&recorder, &last).await.map(|head| Uploaded::Switched(head.into()))
        });
        Ok(())
    }

    pub(super) fn upload_ended(&mut self, uploaded: Uploaded) -> Result<(), Error> {
        self.logged = self.batch.head.sequence;
        match uploaded {
            Uploaded::Appended => {}
            Uploaded::Switched(head) => self.switch_to(*head)?,
            Uploaded::Postponed(successor, error) => {
                self.recorder.report_retry(Failure::Storage, &error, &mut 0);
                self.start_copy(*successor);
            }
        }
        Ok(())
    }

    pub(super) async fn finish_upload(&mut self) -> Result<(), Error> {
        if let Some(done) = self.upload.join_next().await {
            self.upload_ended(joined(done)?)?;
        }
        Ok(())
    }

    pub(super) fn has_unhashed_rows(&self) -> bool {
        self.batch.head.state.hash.is_none_or(|hash| hash.revision < self.batch.revision)
    }

    /// Requests the hash of what was just sealed.
    fn request_hash(&mut self) {
        let State { revision, hash, .. } = self.batch.head.state;
        if self.hashing.is_empty() && hash.is_none_or(|hash| hash.revision < revision) {
            let member = self.member.clone();
            self.hashing.spawn_local(async move { member.hash(revision).await });
            self.hashed = Instant::now();
            self.batch.crc_since_hash_request = 0;
        }
    }

    pub(super) async fn store_backlog(&mut self) -> Result<(), Error> {
        while !self.backlog.is_empty() {
            self.start_upload(None)?;
            self.finish_upload().await?;
        }
        Ok(())
    }

    /// Stores what the watch has delivered, without asking the member for anything more.
    pub(super) async fn store_remainder(&mut self) -> Result<(), Error> {
        self.store_backlog().await?;
        self.start_upload(None)?;
        self.finish_upload().await?;
        // A chain can go on with another member, but a spool ends here. Its snapshot may be the
        // only copy of the cluster.
        while let Log::Spool(_) = self.log {
            if let Some(done) = self.building.join_next().await {
                self.building_ended(joined(done))?;
            }
            let Some(successor) = self.successor.take() else { break };
            self.start_upload(Some(successor))?;
            self.finish_upload().await?;
        }
        Ok(())
    }
}
