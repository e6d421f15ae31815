//! Recognizes the keys of etcd's lock and election recipes.
//!
//! Such a key is `NAME/LEASE`, with the key's own lease ID in hexadecimal. The holder and each
//! waiting client have one.
//!
//! If an export contains a lock that nobody holds, the risk `lock` is only a warning.

use crate::client::{Client, Code, Error, RangeCursor};
use crate::ops::edit::{EditAction, EditRisk, KeyEdit};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::KeyValue;

/// A lease ID below this one can equal a key's last segment by coincidence.
const MIN_DISTINCT_LEASE: u64 = 0x100;
/// The IDs that etcd chooses begin with 15 bits of a member ID, so they are at least this large.
const MIN_CHOSEN_LEASE: i64 = 1 << 48;
/// The prefix of a lock can also have other keys, whose values may be large.
const FIRST_PAGE_KEYS: i64 = 100;
const PAGE_KEYS: i64 = 1000;

pub(super) fn is_lock(pair: &KeyValue) -> bool {
    let lease = pair.lease.cast_unsigned();
    lease != 0
        && lease_in_name(&pair.key) == Some(pair.lease)
        && (lease >= MIN_DISTINCT_LEASE || pair.value.is_empty())
}

/// Returns the prefix that all keys of the same lock have.
pub(super) fn prefix_of(key: &[u8]) -> &[u8] {
    &key[..key.iter().rposition(|byte| *byte == b'/').map_or(0, |slash| slash + 1)]
}

/// Returns whether the cluster has a key of a lock under `prefix`, or the user may not look.
pub(super) async fn is_held(client: &Client, prefix: &[u8]) -> Result<bool, Error> {
    let mut cursor = RangeCursor::new(RangeRequest::prefix(prefix));
    let mut limit = FIRST_PAGE_KEYS;
    while let Some(request) = cursor.request(limit) {
        let page = match client.range(request).await {
            Err(error) if error.code() == Code::PermissionDenied => return Ok(true),
            page => page?,
        };
        if page.kvs.iter().any(is_lock) {
            return Ok(true);
        }
        cursor.advance(&page);
        limit = PAGE_KEYS;
    }
    Ok(false)
}

/// Adds a risk if `change` seems to create a lock's key without its lease.
pub(super) fn mark_permanent_lock(change: &mut KeyEdit, wanted: &KeyValue) {
    // A map has neither revisions nor leases, so only the name can tell. Other sources record leases.
    let may_be_lock = wanted.mod_revision == 0 || is_lock(wanted);
    if !may_be_lock || change.action() != EditAction::Create || change.lease != 0 {
        return;
    }
    let Some(id @ MIN_CHOSEN_LEASE..) = lease_in_name(&change.key) else { return };
    let name = format!("{id:x}");
    // Exempt a decimal number with a value. Such a name, for example a timestamp, is common for
    // ordinary keys.
    let is_number = name.bytes().all(|digit| digit.is_ascii_digit()) && !change.value.is_empty();
    if change.key.ends_with(format!("/{name}").as_bytes()) && !is_number {
        change.push_risks(EditRisk::PermanentLock);
    }
}

fn lease_in_name(key: &[u8]) -> Option<i64> {
    let name = key.rsplit(|byte| *byte == b'/').next()?;
    i64::from_str_radix(str::from_utf8(name).ok()?, 16).ok()
}
