//! The member that a session reads from.

use std::fs::File;
use std::path::Path;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::events::watch_after;
use crate::backup::Error;
use crate::backup::format::Hash;
use crate::backup::record::source::{
    Events, MemberConnection, MemberStatus, SCAN_TIMEOUT, STALL_TIMEOUT, add_row,
};
use crate::base::diagnostic::Diagnostic;
use crate::base::release::Version;
use crate::base::release::patches::KEPT_TOMBSTONES;
use crate::client::choice::revision_read;
use crate::client::{self, Client, Code, ConnectionId, PinnedWatch, Pipeline, SaveError, Saving};
use crate::ops::analysis::granted_ttls;
use crate::ops::hashing::{hash_in_turn, is_hash_harmless};
use crate::pb::errors;
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::KeyValue;

/// A slower read says too little about when the cluster had its revision.
const MAX_PROBE_TIME: Duration = Duration::from_secs(2);

#[derive(Clone)]
pub(in crate::backup::record) struct EtcdMember {
    endpoint: String,
    pub(super) client: Client,
    /// For streams.
    untimed: Client,
    cluster_id: u64,
    pub(super) version: Option<Version>,
    connection: ConnectionId,
}

impl EtcdMember {
    pub(super) async fn connect(
        client: &Client,
        endpoint: &str,
        timeout: Duration,
    ) -> Result<Self, Error> {
        let untimed = client.at(endpoint).require_leader(true).wait_for_ready(false);
        let client = untimed.within(timeout);
        client.range(count_at(0)).await?;
        let connection = client.pinned_watch().await?.connection();
        let status = client.status().await?;
        Ok(Self {
            endpoint: endpoint.to_owned(),
            cluster_id: status.header.unwrap_or_default().cluster_id,
            version: Version::parse_release(&status.version),
            client,
            untimed,
            connection,
        })
    }

    pub(super) async fn watch(&self) -> Result<PinnedWatch, Error> {
        let watch = self.client.pinned_watch().await?;
        let is_same = watch.connection() == self.connection;
        if is_same { Ok(watch) } else { Err(self.error("the connection was lost")) }
    }

    /// Fails if the client has reconnected, because replies may then be from another history.
    async fn check_connection(&self) -> Result<(), Error> {
        self.watch().await.map(drop)
    }

    /// Returns when the member stops responding. A snapshot stream has no timeout of its own.
    async fn wait_for_failure(&self) -> Error {
        loop {
            tokio::time::sleep(STALL_TIMEOUT).await;
            if let Err(error) = self.client.within(STALL_TIMEOUT).status().await {
                return error.into();
            }
        }
    }
}

impl MemberConnection for EtcdMember {
    fn endpoint(&self) -> &str {
        &self.endpoint
    }

    fn cluster_id(&self) -> u64 {
        self.cluster_id
    }

    fn drops_tombstones(&self) -> bool {
        self.version.as_ref().is_none_or(|it| KEPT_TOMBSTONES.nearest_after(it).is_some())
    }

    async fn revision(&self) -> Result<i64, Error> {
        for _ in 0..3 {
            let started = Instant::now();
            let header = self.client.range(count_at(0)).await?.header.unwrap_or_default();
            if started.elapsed() <= MAX_PROBE_TIME {
                self.check_connection().await?;
                return Ok(header.revision);
            }
        }
        Err(self.error("the member responds too slowly"))
    }

    async fn status(&self) -> Result<MemberStatus, Error> {
        let status = self.client.status().await?;
        self.check_connection().await?;
        Ok(MemberStatus {
            applied_index: status.raft_applied_index,
            committed_index: status.raft_index.max(status.raft_applied_index),
            is_hash_harmless: is_hash_harmless(&status),
        })
    }

    async fn has(&self, revision: i64) -> Result<bool, Error> {
        let request = RangeRequest { serializable: true, ..count_at(revision) };
        let reply = unless_compacted(self.client.range(request).await)?;
        self.check_connection().await?;
        Ok(reply.is_some())
    }

    async fn get(&self, key: Bytes, revision: i64) -> Result<Option<KeyValue>, Error> {
        let request = RangeRequest { key, revision, serializable: true, ..Default::default() };
        let reply = unless_compacted(self.client.range(request).await)?;
        self.check_connection().await?;
        Ok(reply.ok_or(Error::Compacted(revision))?.kvs.pop())
    }

    async fn count_keys(&self, revision: i64) -> Result<Option<i64>, Error> {
        let request = RangeRequest { range_end: "\0".into(), ..count_at(revision) };
        let reply = unless_compacted(self.client.within(SCAN_TIMEOUT).range(request).await)?;
        self.check_connection().await?;
        Ok(reply.map(|reply| reply.count))
    }

    async fn hash(&self, revision: i64) -> Result<Option<Hash>, Error> {
        let client = self.client.within(SCAN_TIMEOUT);
        let reply = match hash_in_turn(&client, revision).await {
            Err(error) if error.code() == Code::Unimplemented => {
                let text = format!(
                    "a continuous backup needs the HashKV call of etcd 3.3 and later: {error}"
                );
                let hint = "back up this server with `ekctl snapshot save`";
                return Err(Error::invalid(Diagnostic::new(text).hint(hint)));
            }
            result => unless_compacted(result)?,
        };
        self.check_connection().await?;
        Ok(reply.map(|reply| Hash {
            revision,
            compact_revision: reply.compact_revision,
            value: reply.hash,
        }))
    }

    async fn checksums(&self, revision: i64, changed_by: i64) -> Result<Option<Vec<u32>>, Error> {
        let all = RangeRequest {
            key: "\0".into(),
            range_end: "\0".into(),
            revision,
            ..Default::default()
        };
        let mut pages = self.client.within(SCAN_TIMEOUT).pages(all, None).expect("sorted by key");
        let mut checksums = Vec::new();
        loop {
            let Some(page) = unless_compacted(pages.next().await)? else { return Ok(None) };
            let Some(page) = page else { break };
            let rows = page.kvs.iter().filter(|row| row.mod_revision <= changed_by);
            checksums.extend(rows.map(|row| add_row(0, row)));
        }
        self.check_connection().await?;
        Ok(Some(checksums))
    }

    async fn events(&self, revision: i64) -> Result<Events<'_>, Error> {
        watch_after(self, revision).await
    }

    async fn auth_fingerprint(&self) -> Result<Vec<u8>, Error> {
        if self.has_auth_status() { self.auth_revision().await } else { self.hash_accounts().await }
    }

    async fn hides_password_changes(&self) -> Result<bool, Error> {
        Ok(!self.has_auth_status() && !self.client.user_list().await?.users.is_empty())
    }

    async fn leases(&self) -> Result<(i64, Vec<i64>), Error> {
        let reply = self.client.lease_leases().await?;
        self.check_connection().await?;
        let ids = reply.leases.iter().map(|lease| lease.id).collect();
        Ok((reply.header.unwrap_or_default().revision, ids))
    }

    async fn lease_ttls(&self, ids: &[i64]) -> Result<Vec<i64>, Error> {
        let ttls = granted_ttls(&self.client, &Pipeline::eager(), ids).await?;
        self.check_connection().await?;
        Ok(ttls.into_iter().map(|ttl| ttl.unwrap_or(0)).collect())
    }

    async fn download(
        &self,
        file: &mut File,
        directory: &Path,
        progress: &mut dyn FnMut(u64, u64),
    ) -> Result<(), Error> {
        let report = |step: Saving<'_>| match step {
            Saving::Fetching => progress(0, 0),
            Saving::Written { bytes, left } => progress(bytes, bytes + left),
            _ => {}
        };
        let saved = tokio::select! {
            saved = self.untimed.stream_snapshot(file, directory, None, report) => saved,
            error = self.wait_for_failure() => return Err(error),
        };
        match saved {
            Ok(_) => Ok(()),
            Err(SaveError::Refused(error) | SaveError::Broken(error)) => Err(error.into()),
            Err(SaveError::Write { source, .. }) => Err(Error::buffer(directory)(source)),
            Err(error) => Err(self.error(error)),
        }
    }
}

fn count_at(revision: i64) -> RangeRequest {
    RangeRequest { revision, ..revision_read() }
}

fn unless_compacted<T>(result: Result<T, client::Error>) -> Result<Option<T>, Error> {
    match result {
        Err(error) if error.status().is_some_and(|it| it.message == errors::COMPACTED) => Ok(None),
        other => Ok(Some(other?)),
    }
}
