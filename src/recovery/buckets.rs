//! All buckets except `key`, held in memory: leases, auth, membership and metadata.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message;

use crate::base::release::VersionSupport;
use crate::format::mvcc::Revision;
use crate::format::schema::{self, Bucket, Member, Meta, Row, Version, keys};
use crate::pb::{authpb, leasepb};

/// The buckets that hold the auth flag, the users and the roles.
pub(super) const AUTH: [Bucket; 3] = [Bucket::Auth, Bucket::AuthUsers, Bucket::AuthRoles];

/// The keys and values of one bucket.
pub(super) type Rows = BTreeMap<Vec<u8>, Vec<u8>>;

#[derive(Debug, Clone, Default)]
pub(crate) struct Buckets {
    rows: [Rows; Bucket::ALL.len()],
    /// Buckets that may lack rows or hold outdated ones.
    pub(super) damaged: BTreeSet<Bucket>,
    /// The names of buckets that etcd does not use.
    pub(super) unknown: Vec<Vec<u8>>,
}

impl Buckets {
    pub(crate) fn get(&self, bucket: Bucket) -> &Rows {
        &self.rows[bucket as usize]
    }

    pub(super) fn get_mut(&mut self, bucket: Bucket) -> &mut Rows {
        &mut self.rows[bucket as usize]
    }

    pub(super) fn set(&mut self, bucket: Bucket, key: &[u8], value: impl Into<Vec<u8>>) {
        self.get_mut(bucket).insert(key.to_vec(), value.into());
    }

    /// Replaces some buckets, and their damage marks, with those of `other`.
    pub(super) fn copy_from(&mut self, other: &Self, buckets: &[Bucket]) {
        for bucket in buckets {
            self.get_mut(*bucket).clone_from(other.get(*bucket));
            self.damaged.remove(bucket);
            self.damaged.extend(other.damaged.get(bucket));
        }
    }

    pub(super) fn are_intact(&self, buckets: &[Bucket]) -> bool {
        !buckets.iter().any(|bucket| self.damaged.contains(bucket))
    }

    pub(crate) fn decoded(&self, bucket: Bucket) -> impl Iterator<Item = Row<'_>> {
        let name = bucket.name().as_bytes();
        self.get(bucket)
            .iter()
            .filter_map(move |(key, value)| schema::decode(name, key, value).ok())
    }

    pub(crate) fn meta(&self) -> Meta {
        let mut meta = Meta::default();
        for (key, value) in self.get(Bucket::Meta) {
            // Ignore the result, because only valid rows are stored.
            let _ = meta.take(key, value);
        }
        meta
    }

    /// Returns the compacted revision, or 0.
    pub(super) fn compacted(&self) -> i64 {
        let meta = self.meta();
        meta.scheduled_compact.or(meta.finished_compact).map_or(0, |mark| mark.revision.main)
    }

    /// Records a finished compaction. Revision 0 means that there was none.
    pub(super) fn set_compacted(&mut self, revision: i64) {
        for key in [keys::SCHEDULED_COMPACT, keys::FINISHED_COMPACT] {
            if revision > 0 {
                self.set(Bucket::Meta, key, Revision::new(revision, 0).encode());
            } else {
                self.get_mut(Bucket::Meta).remove(key);
            }
        }
    }

    pub(crate) fn members(&self) -> impl Iterator<Item = Member> {
        self.decoded(Bucket::Members).filter_map(|row| match row {
            Row::Member(_, member) => Some(member),
            _ => None,
        })
    }

    pub(super) fn removed_members(&self) -> impl Iterator<Item = u64> {
        self.decoded(Bucket::MembersRemoved).filter_map(|row| match row {
            Row::RemovedMember(id) => Some(id),
            _ => None,
        })
    }

    pub(crate) fn cluster_version(&self) -> Option<Version> {
        self.decoded(Bucket::Cluster).find_map(|row| match row {
            Row::ClusterVersion(version) => Some(version),
            _ => None,
        })
    }

    pub(super) fn users(&self) -> Vec<authpb::User> {
        self.messages(Bucket::AuthUsers)
    }

    pub(super) fn roles(&self) -> Vec<authpb::Role> {
        self.messages(Bucket::AuthRoles)
    }

    pub(super) fn leases(&self) -> Vec<leasepb::Lease> {
        self.messages(Bucket::Lease)
    }

    fn messages<M: Message + Default>(&self, bucket: Bucket) -> Vec<M> {
        self.get(bucket).values().filter_map(|value| M::decode(&value[..]).ok()).collect()
    }

    pub(crate) fn auth_enabled(&self) -> bool {
        self.decoded(Bucket::Auth).any(|row| row == Row::AuthEnabled(true))
    }

    pub(crate) fn set_auth_enabled(&mut self, enabled: bool) {
        self.set(Bucket::Auth, keys::AUTH_ENABLED, [u8::from(enabled)]);
    }

    pub(super) fn auth_revision(&self) -> u64 {
        let revision = self.decoded(Bucket::Auth).find_map(|row| match row {
            Row::AuthRevision(revision) => Some(revision),
            _ => None,
        });
        revision.unwrap_or(0)
    }

    pub(super) fn auth_is_damaged(&self) -> bool {
        !self.are_intact(&AUTH)
    }

    pub(super) fn has_lease(&self, id: i64) -> bool {
        self.get(Bucket::Lease).contains_key(&id.to_be_bytes()[..])
    }

    pub(super) fn set_lease(&mut self, id: i64, ttl: i64) {
        let lease = leasepb::Lease { id, ttl, remaining_ttl: 0 };
        self.set(Bucket::Lease, &id.to_be_bytes(), lease.encode_to_vec());
    }

    /// Returns the buckets of the same cluster before its first request.
    pub(super) fn initial(&self) -> Self {
        let mut initial = self.clone();
        for bucket in AUTH.into_iter().chain([Bucket::Lease, Bucket::Alarm]) {
            initial.get_mut(bucket).clear();
            initial.damaged.remove(&bucket);
        }
        initial.set_compacted(0);
        initial.set(Bucket::Auth, keys::AUTH_REVISION, 1_u64.to_be_bytes());
        initial
    }
}

/// Returns whether a lease that was granted with `requested` seconds can have the `stored` TTL.
pub(super) fn is_stored_ttl(requested: i64, stored: i64) -> bool {
    /// A server raises a TTL to 1.5 election timeouts, and that timeout is at most 50 seconds.
    const MAX_RAISED_TTL: i64 = 75;
    (requested..=requested.max(MAX_RAISED_TTL)).contains(&stored)
}

/// Returns whether etcd could have written this row to `bucket`.
pub(super) fn is_valid(bucket: Bucket, key: &[u8], value: &[u8]) -> bool {
    const MAX_KEY_BYTES: usize = 32_768;
    if key.is_empty() || key.len() > MAX_KEY_BYTES {
        return false;
    }
    match schema::decode(bucket.name().as_bytes(), key, value) {
        // Reject a key that etcd does not use. It is most likely a corrupt known key, such as
        // `authEnabled`.
        Err(_) | Ok(Row::Unknown) => false,
        // Users and roles have similar encodings. These checks also tell their pages apart.
        Ok(Row::User(user)) => {
            let is_hash = user.password.first().is_none_or(|first| *first == b'$');
            user.name == key && is_hash && user.encoded_len() == value.len()
        }
        Ok(Row::Role(role)) => role.name == key && role.encoded_len() == value.len(),
        Ok(Row::Member(id, member)) => id == member.id,
        Ok(Row::ClusterVersion(version)) => version.support() != VersionSupport::Invalid,
        Ok(Row::StorageVersion(version)) => version.storage_support() != VersionSupport::Invalid,
        Ok(Row::ScheduledCompact(mark) | Row::FinishedCompact(mark)) => {
            mark.revision.main < Revision::LAST / 2
        }
        Ok(Row::ConsistentIndex(number) | Row::AuthRevision(number)) => number < 1 << 63,
        Ok(_) => true,
    }
}
