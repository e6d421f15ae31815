//! Compares the permissions of one role.
//!
//! etcd's grant looks only at the first permission with the same start key. It updates that one if
//! the range end also matches, and otherwise adds an entry, even for a range that the role has. The
//! order of equal keys is unspecified. A revoke removes every entry of a range.
//!
//! A grant can therefore always add access. It reliably reduces access only if the role has no other
//! entry with that start key.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::AuthStep;
use crate::keys::key_file::seed::{Error, PermissionRange, SeedRole, access_by_range};
use crate::pb::authpb::Permission;
use crate::pb::authpb::permission::Type as Access;

#[derive(Default)]
pub(super) struct RoleChanges<'a> {
    /// The steps that only add access.
    pub(super) grants: Vec<AuthStep<'a>>,
    /// The steps that remove access. They must follow the grants of all roles and users.
    pub(super) revokes: Vec<AuthStep<'a>>,
}

/// Returns the steps that turn the `stored` permissions into those of `declared`.
pub(super) fn compare<'a>(
    declared: &'a SeedRole,
    stored: &[Permission],
) -> Result<RoleChanges<'a>, Error> {
    let role = declared.name.as_str();
    let current = access_by_range(stored);
    let wanted = access_by_range(&declared.permissions);
    for (range, error) in &declared.invalid_ranges {
        if current.get(range) != wanted.get(range) {
            return Err(error.clone());
        }
    }

    let mut changes = RoleChanges::default();
    // These come first, because they include the temporary permissions of an interrupted run.
    for (range, &access) in current.iter().filter(|(range, _)| !wanted.contains_key(range)) {
        let permission = range.with_access(access);
        changes.revokes.push(AuthStep::RevokePermission { role, permission, temporary: false });
    }
    let mut shared_keys = repeated_keys(stored);
    shared_keys.extend(repeated_keys(&declared.permissions));
    for (range, &access) in &wanted {
        let permission = range.with_access(access);
        let Some(&before) = current.get(range) else {
            changes.grants.push(AuthStep::GrantPermission { role, permission, temporary: false });
            continue;
        };
        if before == access {
            continue;
        }
        // A change between read and write passes through readwrite, because a user may need the
        // old access until another role provides it.
        if before != Access::Readwrite {
            let permission = range.with_access(Access::Readwrite);
            changes.grants.push(AuthStep::UpdatePermission { role, permission });
        }
        if access == Access::Readwrite {
            continue;
        }
        if shared_keys.contains(&range.key) {
            changes.revokes.extend(replace(declared, range, &wanted)?);
        } else {
            changes.revokes.push(AuthStep::UpdatePermission { role, permission });
        }
    }
    Ok(changes)
}

fn repeated_keys(permissions: &[Permission]) -> BTreeSet<&Bytes> {
    let mut seen = BTreeSet::new();
    permissions.iter().map(|it| &it.key).filter(|key| !seen.insert(*key)).collect()
}

/// Reduces a range from readwrite by revoking it and granting it again. Temporary permissions
/// cover the same keys in between.
fn replace<'a>(
    declared: &'a SeedRole,
    range: &PermissionRange,
    wanted: &BTreeMap<PermissionRange, Access>,
) -> Result<Vec<AuthStep<'a>>, Error> {
    let role = declared.name.as_str();
    let cover = equivalent_ranges(range);
    if cover.iter().any(|part| wanted.contains_key(part)) {
        let key = range.key.escape_ascii();
        let reason = format!(
            "cannot reduce the access of role {role:?} to \"{key}\" without interrupting it; \
             apply the file without that permission first"
        );
        return Err(Error::new(declared.line, reason));
    }
    let access = wanted[range];
    let grant = |range: &PermissionRange, temporary| AuthStep::GrantPermission {
        role,
        permission: range.with_access(access),
        temporary,
    };
    let revoke = |range: &PermissionRange, access, temporary| AuthStep::RevokePermission {
        role,
        permission: range.with_access(access),
        temporary,
    };
    let mut steps: Vec<_> = cover.iter().map(|part| grant(part, true)).collect();
    steps.extend([revoke(range, Access::Readwrite, false), grant(range, false)]);
    steps.extend(cover.iter().map(|part| revoke(part, access, true)));
    Ok(steps)
}

/// Returns other ranges that together hold exactly the keys of a range.
fn equivalent_ranges(PermissionRange { key, end }: &PermissionRange) -> Vec<PermissionRange> {
    let successor = Bytes::from([key, &[0][..]].concat());
    let first_key = PermissionRange { key: key.clone(), end: successor.clone() };
    if end.is_empty() {
        vec![first_key]
    } else if *end == successor {
        vec![PermissionRange { key: key.clone(), end: Bytes::new() }]
    } else {
        vec![first_key, PermissionRange { key: successor, end: end.clone() }]
    }
}
