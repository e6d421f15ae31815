//! Follows the users and roles through a WAL without gaps, and decides which writes they permit.

use super::{Doubt, require};
use crate::base::disk::Image;
use crate::format::bolt::Reader;
use crate::format::mvcc::KeyRange;
use crate::pb::authpb::User;
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::recovery::buckets::Buckets;
use crate::store::RequestOperation;
use crate::store::auth::{AuthChange, AuthState, AuthVerdict, KeyAccess, UserIdentity};

pub(super) struct Permissions {
    auth: AuthState,
    /// If false, `auth` permits what the database does, and no entry may change that.
    starts_empty: bool,
}

impl Permissions {
    pub(super) fn new(
        image: &dyn Image,
        stored: &Buckets,
        starts_empty: bool,
    ) -> Result<Self, Doubt> {
        let mut auth = AuthState::default();
        if !starts_empty && stored.auth_enabled() {
            (auth, _) = AuthState::load(Reader::open(image)?.tx())?;
        }
        Ok(Self { auth, starts_empty })
    }

    #[inline]
    pub(super) fn allow_all(&self) -> bool {
        !self.auth.enabled()
    }

    /// Returns whether a write is permitted.
    pub(super) fn allow(&self, request: &InternalRaftRequest) -> Result<bool, Doubt> {
        if self.allow_all() {
            return Ok(true);
        }
        let mut uses_lease = request.lease_revoke.is_some();
        RequestOperation::of(request).each_write(&mut |op| {
            uses_lease |= matches!(op, RequestOperation::Put(put) if put.lease != 0);
        });
        if uses_lease {
            // For any other user, the outcome depends on the keys of the lease.
            let who = UserIdentity::from_header(request.header.as_ref());
            require(
                self.auth.check_range(who.as_ref(), KeyAccess::Write, KeyRange::all()).is_ok(),
            )?;
        }
        self.verdict(request)
    }

    fn verdict(&self, request: &InternalRaftRequest) -> Result<bool, Doubt> {
        match self.auth.check_logged(None, request, None) {
            AuthVerdict::Allowed => Ok(true),
            AuthVerdict::Denied => Ok(false),
            AuthVerdict::DependsOnPatch(_) => Err(Doubt),
        }
    }

    /// Applies a request if it changes the auth data.
    pub(super) fn apply(&mut self, request: &mut InternalRaftRequest) -> Result<(), Doubt> {
        if !AuthChange::is_in(request) {
            return Ok(());
        }
        if !self.starts_empty {
            let toggles = request.auth_enable.is_some() || request.auth_disable.is_some();
            return require(self.allow_all() && !toggles);
        }
        if self.verdict(request)?
            && let Some(change) = AuthChange::take_from(request)
        {
            let who = UserIdentity::from_header(request.header.as_ref());
            // A rejected change has no effect, as in etcd.
            let _ = self.auth.apply_in_memory(who.as_ref(), &change);
        }
        Ok(())
    }

    /// etcd 3.4 salts a password when it applies the entry, so this ignores the hashes.
    pub(super) fn agree_with(&self, stored: &Buckets) -> bool {
        fn name_and_roles(user: &User) -> (&[u8], &[String]) {
            (&user.name, &user.roles)
        }
        if !self.starts_empty {
            return true;
        }
        let users = stored.users();
        self.auth.enabled() == stored.auth_enabled()
            && self.auth.roles().eq(&stored.roles())
            && self.auth.users().map(name_and_roles).eq(users.iter().map(name_and_roles))
    }
}
