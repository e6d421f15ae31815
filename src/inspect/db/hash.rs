//! Hashes a whole database, as `etcd-dump-db hash` and etcd 3.6's `Maintenance.Hash` do.
//!
//! The hash is a CRC-32C of each bucket's name, keys and values, in order. It omits the rows that
//! differ between healthy members. Ranges of leaves are hashed in parallel and then combined.

use super::buckets;
use crate::base::os::parallel::in_ranges;
use crate::format::bolt::{self, Tx};
use crate::format::mvcc::Checksum;
use crate::format::schema::Bucket as EtcdBucket;
use crate::inspect::keyspace::leaves::{BucketLeaves, sum_page};

/// Computes the CRC-32C of all buckets, as `etcd-dump-db hash` does.
pub fn database_hash(tx: &Tx<'_>) -> Result<u32, bolt::Error> {
    let mut sum = Checksum::default();
    for (name, bucket) in buckets(tx)? {
        sum.bytes(&name);
        let leaves = BucketLeaves::of(&bucket)?;
        let plain = name != EtcdBucket::Meta.name().as_bytes();
        let exclude = |key: &[u8]| !plain && EtcdBucket::unhashed(&name, key);
        let sums = in_ranges(leaves.len(), |range| {
            let mut sum = Checksum::default();
            let mut before = leaves.key_before(range.start)?;
            for part in range {
                leaves.pages(part, |page| {
                    leaves.page_in_order(page, &mut before)?;
                    sum_page(bucket.tx(), page, &mut sum, exclude)
                })?;
            }
            Ok::<_, bolt::Error>(sum)
        })?;
        sum = sums.into_iter().fold(sum, Checksum::then);
    }
    Ok(sum.value())
}
