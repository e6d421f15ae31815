//! The users and roles that a cluster stores.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use crate::pb::authpb::Permission;
use crate::pb::authpb::permission::Type as Access;

/// The auth state of a cluster, without its passwords.
pub(crate) struct Accounts {
    pub(crate) auth_enabled: bool,
    /// The permissions of each role as etcd lists them, so a range can appear more than once.
    pub(crate) roles: BTreeMap<String, Vec<Permission>>,
    /// The roles of each user.
    pub(crate) users: BTreeMap<String, BTreeSet<String>>,
}

/// The `key` and `range_end` that identify a permission within its role.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct PermissionRange {
    pub(crate) key: Bytes,
    pub(crate) end: Bytes,
}

impl PermissionRange {
    pub(crate) fn of(permission: &Permission) -> Self {
        Self { key: permission.key.clone(), end: permission.range_end.clone() }
    }

    pub(crate) fn with_access(&self, access: Access) -> Permission {
        Permission { perm_type: access.into(), key: self.key.clone(), range_end: self.end.clone() }
    }
}

/// Returns the access that a role's permissions give to each of their ranges.
pub(crate) fn access_by_range(permissions: &[Permission]) -> BTreeMap<PermissionRange, Access> {
    let mut merged = BTreeMap::new();
    for permission in permissions {
        // etcd stores an unknown type, and grants nothing for it.
        let Ok(access) = Access::try_from(permission.perm_type) else { continue };
        let known = merged.entry(PermissionRange::of(permission)).or_insert(access);
        if *known != access {
            *known = Access::Readwrite;
        }
    }
    merged
}
