//! Looks up leases, because a watch carries only their IDs.

use std::collections::{HashMap, HashSet};

use crate::backup::Error;
use crate::backup::format::{Header, Lease};
use crate::backup::record::source::MemberConnection;

#[derive(Default)]
pub(super) struct LeaseTracker {
    /// The TTL of each lease that this session has recorded as existing.
    known: HashMap<i64, i64>,
    /// The leases used since the last file. Each is looked up again, because IDs can be reused.
    used: HashSet<i64>,
    /// The leases to look up.
    due: Vec<Lease>,
    records: Vec<Lease>,
    /// The result of the listings since the last file.
    ended: Option<Vec<i64>>,
    has_drained: bool,
}

impl LeaseTracker {
    pub(super) fn note_use(&mut self, id: i64, revision: i64) {
        if id != 0 && self.used.insert(id) {
            self.due.push(Lease { id, ttl: 0, revision });
        }
    }

    pub(super) fn has_lookups(&self) -> bool {
        !self.due.is_empty()
    }

    /// Makes the next file list every lease. A new chain's snapshot can have leases that no listing
    /// has seen, and only a complete list can end those.
    pub(super) fn restart(&mut self) {
        self.known.clear();
        self.has_drained = false;
        self.ended = None;
    }

    pub(super) async fn look_up(&mut self, member: &impl MemberConnection) -> Result<(), Error> {
        if self.due.is_empty() {
            return Ok(());
        }
        let ids: Vec<_> = self.due.iter().map(|lease| lease.id).collect();
        let ttls = member.lease_ttls(&ids).await?;
        for (lease, ttl) in self.due.drain(..).zip(ttls) {
            let lease = Lease { ttl, ..lease };
            if lease.ttl == 0 || self.known.insert(lease.id, lease.ttl) != Some(lease.ttl) {
                self.records.push(lease);
            }
        }
        Ok(())
    }

    /// Finds the leases that have no keys, and those that have ended.
    pub(super) async fn list(&mut self, member: &impl MemberConnection) -> Result<(), Error> {
        self.look_up(member).await?;
        let (revision, listed) = member.leases().await?;
        let listed: HashSet<_> = listed.into_iter().collect();
        let new = listed.iter().filter(|id| !self.known.contains_key(id));
        self.due.extend(new.map(|&id| Lease { id, ttl: 0, revision }));
        self.look_up(member).await?;
        let ended = self.known.extract_if(|id, _| !listed.contains(id));
        let all = self.ended.get_or_insert_default();
        // An earlier listing for the same file may have seen an ID end that is in use again.
        all.retain(|id| !listed.contains(id));
        all.extend(ended.map(|(id, _)| id));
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
