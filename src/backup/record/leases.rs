//! Looks up leases, because a watch carries only their IDs.

use std::collections::{HashMap, HashSet};

use futures_util::{StreamExt, TryStreamExt, stream};

use super::member::Member;
use crate::backup::Error;
use crate::backup::format::{Header, Lease};
use crate::pb::etcdserverpb::LeaseTimeToLiveRequest;

const CONCURRENT_LOOKUPS: usize = 32;

#[derive(Default)]
pub(super) struct LeaseTracker {
    /// The TTL of each lease that this session has recorded as existing.
    known: HashMap<i64, i64>,
    /// The leases used since the last file. Each is looked up again, because IDs can be reused.
    used: HashSet<i64>,
    /// The leases to look up.
    due: Vec<Lease>,
    records: Vec<Lease>,
    /// The result of a listing since the last file.
    ended: Option<Vec<i64>>,
    has_drained: bool,
}

impl LeaseTracker {
    pub(super) fn note_use(&mut self, id: i64, revision: i64) {
        if id != 0 && self.used.insert(id) {
            self.due.push(Lease { id, ttl: 0, revision });
        }
    }

    pub(super) async fn look_up(&mut self, member: &Member) -> Result<(), Error> {
        if self.due.is_empty() {
            return Ok(());
        }
        let lookups = stream::iter(self.due.clone()).map(|lease| async move {
            let request = LeaseTimeToLiveRequest { id: lease.id, keys: false };
            let reply = member.client.lease_time_to_live(request).await;
            reply.map(|reply| Lease { ttl: reply.granted_ttl, ..lease })
        });
        let found: Vec<Lease> = lookups.buffered(CONCURRENT_LOOKUPS).try_collect().await?;
        member.check_connection().await?;
        self.due.clear();
        for lease in found {
            if lease.ttl == 0 || self.known.insert(lease.id, lease.ttl) != Some(lease.ttl) {
                self.records.push(lease);
            }
        }
        Ok(())
    }

    /// Finds the leases that have no keys, and those that have ended.
    pub(super) async fn list(&mut self, member: &Member) -> Result<(), Error> {
        self.look_up(member).await?;
        let reply = member.client.lease_leases().await?;
        member.check_connection().await?;
        let revision = reply.header.unwrap_or_default().revision;
        let listed: HashSet<_> = reply.leases.iter().map(|lease| lease.id).collect();
        let new = listed.iter().filter(|id| !self.known.contains_key(id));
        self.due.extend(new.map(|&id| Lease { id, ttl: 0, revision }));
        self.look_up(member).await?;
        let ended = self.known.extract_if(|id, _| !listed.contains(id));
        self.ended = Some(ended.map(|(id, _)| id).collect());
        Ok(())
    }

    /// Returns a header with the lease fields of the next file.
    pub(super) fn drain(&mut self) -> Header {
        self.used.clear();
        self.records.append(&mut self.due);
        let is_first = !std::mem::replace(&mut self.has_drained, true);
        Header {
            leases: std::mem::take(&mut self.records),
            leases_listed: self.ended.is_some(),
            leases_complete: is_first && self.ended.is_some(),
            ended_leases: self.ended.take().unwrap_or_default(),
            ..Header::default()
        }
    }
}
