//! Looks up buckets and values by name.

use std::borrow::Cow;

use crate::format::bolt::{Bucket, Error, Tx};
use crate::inspect::keyspace::leaves::{BucketLeaves, absent, bucket_in};

/// A bucket and its nested buckets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Node {
    /// The name of the bucket, which need not be UTF-8.
    pub name: Vec<u8>,
    /// The number of keys, not counting nested buckets or their keys.
    pub keys: u64,
    /// The buckets directly inside this one.
    pub buckets: Vec<Node>,
}

/// The limit on bucket nesting. etcd uses one level.
const MAX_DEPTH: usize = 64;

/// Returns the top-level buckets and their names, in byte order.
///
/// # Errors
///
/// Fails if a page is damaged or keys are out of order.
pub fn buckets<'i>(tx: &Tx<'i>) -> Result<Vec<(Vec<u8>, Bucket<'i>)>, Error> {
    BucketLeaves::of(&tx.root())?.in_order(|_| Ok(()))?;
    tx.buckets()
}

/// Looks up a nested bucket. Returns `None` only after a full scan confirms that it is absent.
///
/// # Errors
///
/// Fails if a page is damaged or keys are out of order.
pub fn bucket<'i>(parent: &Bucket<'i>, name: &[u8]) -> Result<Option<Bucket<'i>>, Error> {
    bucket_in(parent, name)
}

/// Looks up a value. Returns `None` only after a full scan confirms that the key is absent.
///
/// # Errors
///
/// Fails if a page is damaged or keys are out of order.
pub fn value<'i>(bucket: &Bucket<'i>, key: &[u8]) -> Result<Option<Cow<'i, [u8]>>, Error> {
    let found = bucket.get(key)?;
    if found.is_none() {
        absent(bucket, key, false)?;
    }
    Ok(found)
}

/// Returns the tree of buckets under `bucket`, with `name` as its root.
///
/// # Errors
///
/// Fails if a page is damaged or keys are out of order.
pub fn structure(bucket: &Bucket<'_>, name: &[u8]) -> Result<Node, Error> {
    // A damaged file can have a cycle of buckets, so limit the walk in proportion to the file size.
    let mut budget = bucket.tx().pages_at_most().saturating_mul(4);
    walk(bucket, name, MAX_DEPTH, &mut budget)
}

fn walk(bucket: &Bucket<'_>, name: &[u8], depth: usize, budget: &mut u64) -> Result<Node, Error> {
    BucketLeaves::of(bucket)?.in_order(|_| Ok(()))?;
    let mut keys = 0;
    let mut buckets = Vec::new();
    let parts = bucket.parts()?;
    for part in 0..parts.len() {
        let mut cursor = parts.cursor(part);
        cursor.first()?;
        while let Some(entry) = cursor.entry()? {
            if !entry.is_bucket() {
                keys += 1;
            } else if let Some(inside) = cursor.bucket()? {
                if depth == 0 || *budget == 0 {
                    let reader = bucket.tx().reader();
                    let fault = crate::format::bolt::Fault::Cycle;
                    return Err(reader.corrupt(reader.offset(entry.page), entry.page, &fault));
                }
                *budget -= 1;
                buckets.push(walk(&inside, entry.key, depth - 1, budget)?);
            }
            cursor.forward()?;
        }
    }
    Ok(Node { name: name.to_vec(), keys, buckets })
}
