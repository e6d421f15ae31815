//! Finds the logged grants whose effect depends on the order of a role's permissions.
//!
//! A grant updates the first permission with its start key if the range end also matches.
//! Otherwise it adds a permission, and the old access remains. etcd then sorts the role by start
//! key. In a large role, that sort moves equal keys in a way that depends on the Go version, so a
//! replay cannot know which permission comes first.
//!
//! Both outcomes give the same access, unless the grant asks for less than the range has.

use std::collections::HashSet;

use bytes::Bytes;

use super::logged::{Ambiguity, is_from_ekd};
use super::state::AuthState;
use crate::pb::authpb::permission::Type;
use crate::pb::etcdserverpb::InternalRaftRequest;

/// Go's sort keeps the order of equal keys up to this length. Since Go 1.19, the limit is 12.
const MAX_STABLE_SORT: usize = 6;

/// What the replayed grants have left unknown.
#[derive(Default)]
pub(crate) struct GrantOrder {
    /// The roles that etcd may have reordered.
    reordered: HashSet<String>,
    /// The roles and start keys for which etcd may have another list of permissions.
    diverged: HashSet<(String, Bytes)>,
}

impl GrantOrder {
    /// Returns an ambiguity if `request` is a grant whose effect depends on the order of the role's
    /// permissions. The request must be permitted, and `auth` is the state just before it.
    pub(crate) fn observe(
        &mut self,
        auth: &AuthState,
        request: &InternalRaftRequest,
    ) -> Option<Ambiguity> {
        let grant = request.auth_role_grant_permission.as_ref()?;
        let new = grant.perm.as_ref()?;
        let stored = &auth.role(&grant.name).ok()?.key_permission;
        let same_start = || stored.iter().filter(|old| old.key == new.key);
        let start = (grant.name.clone(), Bytes::copy_from_slice(&new.key));
        if self.reordered.contains(&grant.name) && same_start().count() > 1 {
            self.diverged.insert(start.clone());
        }
        if stored.len() >= MAX_STABLE_SORT && !is_from_ekd(request) {
            self.reordered.insert(grant.name.clone());
        }
        let reduces_access = new.perm_type != Type::Readwrite as i32
            && same_start()
                .any(|old| old.range_end == new.range_end && old.perm_type != new.perm_type);
        if !reduces_access || !self.diverged.contains(&start) {
            return None;
        }
        let (role, key) = start;
        Some(Ambiguity::GrantOrder { role, key })
    }
}
