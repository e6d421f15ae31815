//! Works out which leases exist at the restored revision.

use std::collections::{BTreeMap, HashMap, HashSet};

use crate::backup::format::Header;
use crate::format::mvcc::KeyValue;
use crate::pb::leasepb::Lease;

/// The TTL in seconds of a lease that ended before it could be looked up.
///
/// With a TTL of 0, etcd would delete the keys at once. Without the lease, it would never do so.
pub(super) const FALLBACK_TTL: i64 = 60;

#[derive(Default)]
pub(super) struct Leases {
    /// Every recorded lease. A TTL of 0 is unknown.
    known: HashMap<i64, Lease>,
    alive: HashSet<i64>,
    /// The lease of each existing key that has one.
    attached: HashMap<Vec<u8>, i64>,
}

impl Leases {
    pub(super) fn add_from_snapshot(&mut self, lease: Lease) {
        self.alive.insert(lease.id);
        self.known.insert(lease.id, lease);
    }

    /// `listed` says whether a later listing shows if a deletion was a revocation.
    pub(super) fn apply_row(&mut self, row: &KeyValue<'_>, listed: bool) {
        if row.lease != 0 {
            self.attached.insert(row.key.to_vec(), row.lease);
        } else if !self.attached.is_empty()
            && let Some(id) = self.attached.remove(row.key)
            && row.version == 0
            && !listed
        {
            self.alive.remove(&id);
        }
    }

    /// Gives an unknown TTL to each lease in use that ended before the snapshot.
    pub(super) fn add_ended(&mut self) {
        for &id in self.attached.values() {
            self.known.entry(id).or_insert(Lease { id, ttl: 0, remaining_ttl: 0 });
        }
    }

    pub(super) fn apply_file(&mut self, header: &Header, target: i64) {
        if header.leases_complete {
            let found = header.leases.iter().filter(|lease| lease.ttl > 0);
            let listed: HashSet<_> = found.map(|lease| lease.id).collect();
            self.alive.retain(|id| listed.contains(id));
        }
        for record in &header.leases {
            let lease = Lease { id: record.id, ttl: record.ttl, remaining_ttl: 0 };
            if record.ttl > 0 && record.revision <= target {
                self.alive.insert(lease.id);
                self.known.insert(lease.id, lease);
            } else {
                self.known.entry(lease.id).or_insert(lease);
            }
        }
        self.fill_unknown(header);
        for id in &header.ended_leases {
            self.alive.remove(id);
        }
    }

    /// Takes the TTLs that an earlier lookup did not get.
    pub(super) fn fill_unknown(&mut self, header: &Header) {
        for record in &header.leases {
            if let Some(lease) = self.known.get_mut(&record.id).filter(|lease| lease.ttl == 0) {
                lease.ttl = record.ttl;
            }
        }
    }

    /// Returns the leases to restore, by their keys in the `lease` bucket.
    pub(super) fn current(&self) -> BTreeMap<[u8; 8], Lease> {
        let ids = self.attached.values().chain(&self.alive);
        ids.filter_map(|id| Some((id.to_be_bytes(), *self.known.get(id)?))).collect()
    }
}
