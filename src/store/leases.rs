//! Leases and their attached keys. The server's lessor tracks expiry.

use std::collections::{BTreeMap, BTreeSet, HashMap};

/// A lease and its attached keys.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lease {
    pub id: i64,
    /// The granted TTL, in seconds.
    pub ttl: i64,
    /// The remaining seconds at the last checkpoint, or 0 if there was no checkpoint.
    pub remaining: i64,
    pub keys: BTreeSet<Box<[u8]>>,
}

/// All leases, with an index from each attached key to its lease.
#[derive(Debug, Clone, Default)]
pub struct StoreLeases {
    by_id: BTreeMap<i64, Lease>,
    of_key: HashMap<Box<[u8]>, i64>,
}

impl StoreLeases {
    /// Creates a `StoreLeases` that holds only lease `id` with `key` attached, for a permission
    /// check.
    pub(crate) fn with_key(id: i64, key: &[u8]) -> Self {
        let mut leases = Self::default();
        leases.grant(id, 0, 0);
        leases.attach(key, id);
        leases
    }

    pub(crate) fn get(&self, id: i64) -> Option<&Lease> {
        self.by_id.get(&id)
    }

    pub fn iter(&self) -> impl Iterator<Item = &Lease> {
        self.by_id.values()
    }

    /// Adds a lease. Returns false, and changes nothing, if the ID is in use.
    pub(super) fn grant(&mut self, id: i64, ttl: i64, remaining: i64) -> bool {
        if self.by_id.contains_key(&id) {
            return false;
        }
        self.by_id.insert(id, Lease { id, ttl, remaining, keys: BTreeSet::new() });
        true
    }

    /// Removes and returns a lease. Its keys still map to its ID until the caller deletes them.
    pub(super) fn revoke(&mut self, id: i64) -> Option<Lease> {
        self.by_id.remove(&id)
    }

    pub(super) fn checkpoint(&mut self, id: i64, remaining: i64) -> Option<&Lease> {
        let lease = self.by_id.get_mut(&id)?;
        lease.remaining = remaining;
        Some(lease)
    }

    /// Moves `key` from its current lease, if any, to lease `id`. An `id` of 0 only detaches it.
    ///
    /// Returns false, and leaves the key detached, if the lease does not exist.
    pub(super) fn attach(&mut self, key: &[u8], id: i64) -> bool {
        if id == 0 && self.of_key.is_empty() {
            return true;
        }
        let before = if id == 0 { self.of_key.remove(key) } else { self.of_key.get(key).copied() };
        if before == Some(id) && self.by_id.contains_key(&id) {
            return true;
        }
        if let Some(lease) = before.and_then(|before| self.by_id.get_mut(&before)) {
            lease.keys.remove(key);
        }
        match self.by_id.get_mut(&id) {
            Some(lease) => {
                lease.keys.insert(key.into());
                self.of_key.insert(key.into(), id);
                true
            }
            None => {
                self.of_key.remove(key);
                id == 0
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_is_attached_to_at_most_one_lease() {
        let mut leases = StoreLeases::default();
        assert!(leases.grant(1, 60, 0) && leases.grant(2, 60, 0) && !leases.grant(2, 5, 0));
        assert!(leases.attach(b"a", 0));
        assert!(leases.attach(b"a", 1) && leases.attach(b"a", 1) && leases.attach(b"b", 1));
        assert_eq!((leases.of_key[&b"a"[..]], leases.get(1).unwrap().keys.len()), (1, 2));
        assert!(leases.attach(b"a", 2));
        assert_eq!(leases.get(1).unwrap().keys.len(), 1);
        assert!(!leases.attach(b"a", 9), "no such lease");
        assert_eq!((leases.of_key.get(&b"a"[..]), leases.get(2).unwrap().keys.len()), (None, 0));
        assert!(leases.attach(b"b", 0));
        assert!(leases.get(1).unwrap().keys.is_empty());
        let revoked = leases.revoke(1).unwrap();
        assert_eq!((revoked.ttl, leases.by_id.len(), leases.checkpoint(1, 4)), (60, 1, None));
        assert_eq!(leases.checkpoint(2, 4).unwrap().remaining, 4);
    }
}
