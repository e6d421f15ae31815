//! Lists the writes at the end of the WAL that the cluster is not known to have committed.
//!
//! etcd does not sync the commit index. After a crash, these writes may have been acknowledged, or
//! a new leader may have discarded them.

use serde::Serialize;

use super::report::{MAX_LISTED_KEYS, as_base64};
use crate::recovery::Error;
use crate::recovery::sources::CombinedSources;
use crate::store::RequestOperation;
use crate::store::auth::AuthChange;

#[derive(Debug, Default, Serialize)]
pub(crate) struct UncommittedWrites {
    /// The snapshot includes them.
    pub(crate) included: bool,
    pub(crate) count: u64,
    pub(crate) writes: Vec<UncommittedWrite>,
}

#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct UncommittedWrite {
    pub(crate) index: u64,
    /// `put`, `delete`, `lease-grant`, `lease-revoke` or `auth`.
    pub(crate) operation: &'static str,
    #[serde(serialize_with = "as_base64", skip_serializing_if = "Vec::is_empty")]
    pub(crate) key: Vec<u8>,
    #[serde(serialize_with = "as_base64", skip_serializing_if = "Vec::is_empty")]
    pub(crate) range_end: Vec<u8>,
    /// In hexadecimal, as `ekctl lease` takes it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) lease: Option<String>,
}

pub(super) fn list(sources: &CombinedSources<'_>) -> Result<UncommittedWrites, Error> {
    let mut list = UncommittedWrites::default();
    let Some((log, entries)) = sources.uncommitted.clone() else { return Ok(list) };
    sources.logs.all[log].each_request(entries, |index, request| {
        let mut add = |operation, key: &[u8], end: &[u8], lease: Option<i64>| {
            list.count += 1;
            if list.writes.len() < MAX_LISTED_KEYS {
                let key = key.into();
                let range_end = end.into();
                let lease = lease.map(|id| format!("{id:x}"));
                list.writes.push(UncommittedWrite { index, operation, key, range_end, lease });
            }
        };
        if AuthChange::is_in(request) {
            add("auth", &[], &[], None);
        }
        RequestOperation::of(request).each_write(&mut |op| match op {
            RequestOperation::Put(put) => add("put", &put.key, &[], None),
            RequestOperation::DeleteRange(delete) => {
                add("delete", &delete.key, &delete.range_end, None)
            }
            RequestOperation::LeaseGrant(grant) => add("lease-grant", &[], &[], Some(grant.id)),
            RequestOperation::LeaseRevoke(revoke) => add("lease-revoke", &[], &[], Some(revoke.id)),
            _ => {}
        });
    })?;
    Ok(list)
}
