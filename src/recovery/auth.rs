//! Lists the users and roles of a stopped member, and replaces a lost root password.

use std::path::Path;

use prost::Message;

use super::database::read_buckets;
use super::log::Tail;
use super::salvage::{ensure_root, infer_auth_flag, salvage_with};
use super::scratch::replay_without_keys;
use super::{Error, RecoveryInput, SalvageOptions, SalvageReport};
use crate::base::password::{self, PasswordFlaw, PasswordOrigin};
use crate::format::schema::{Bucket, keys};
use crate::keys::key_file::seed::Accounts;
use crate::pb::authpb::{Role, UserAddOptions};
use crate::store::auth::{DEFAULT_BCRYPT_COST, ROOT, hash_password};

/// The auth configuration of a member. It holds no password hashes.
#[derive(Debug)]
pub(crate) struct AuthListing {
    pub(crate) enabled: bool,
    pub(crate) revision: u64,
    pub(crate) users: Vec<User>,
    pub(crate) roles: Vec<Role>,
    /// Damage may have hidden some changes.
    pub(crate) partial: bool,
}

#[derive(Debug)]
pub(crate) struct User {
    pub(crate) name: String,
    pub(crate) roles: Vec<String>,
    pub(crate) has_password: bool,
}

impl From<AuthListing> for Accounts {
    fn from(AuthListing { enabled, users, roles, .. }: AuthListing) -> Self {
        let role = |role: Role| (String::from_utf8_lossy(&role.name).into(), role.key_permission);
        let user = |user: User| (user.name, user.roles.into_iter().collect());
        Self {
            auth_enabled: enabled,
            roles: roles.into_iter().map(role).collect(),
            users: users.into_iter().map(user).collect(),
        }
    }
}

/// Reads the auth configuration, including changes that are only in the WAL.
pub(crate) fn list(input: RecoveryInput<'_>) -> Result<AuthListing, Error> {
    input.open(|image, mut log| {
        let mut buckets = read_buckets(image);
        let mut partial = false;
        if let Some(log) = &mut log {
            log.drop_uncommitted(&buckets);
            let mut applied = buckets.meta().consistent_index.unwrap_or(0);
            let last = log.last_index();
            if buckets.auth_is_damaged() && log.initial_run_end() == Some(last) && last >= applied {
                buckets = buckets.initial();
                applied = 0;
            }
            if applied < last {
                partial = log.run_end(applied + 1) != Some(last);
                buckets = replay_without_keys(&input.opening.temporary, buckets, log, applied)?;
            }
            partial |= log.summary.tail == Tail::Damaged;
        }
        infer_auth_flag(&mut buckets, log.as_slice())?;
        if buckets.auth_is_damaged() && buckets.get(Bucket::Auth).is_empty() {
            return Err(Error::NoAuthData(input.path.to_owned()));
        }
        let users = buckets.users().into_iter().map(|user| User {
            name: String::from_utf8_lossy(&user.name).into_owned(),
            has_password: !user.password.is_empty(),
            roles: user.roles,
        });
        Ok(AuthListing {
            enabled: buckets.auth_enabled(),
            revision: buckets.auth_revision(),
            users: users.collect(),
            roles: buckets.roles(),
            partial: partial || buckets.auth_is_damaged(),
        })
    })
}

/// Writes a snapshot of `input` in which root has a new password. Auth stays enabled or disabled.
pub(crate) fn reset_root(
    input: RecoveryInput<'_>,
    out: &Path,
    password: &[u8],
    include_uncommitted: Option<bool>,
) -> Result<SalvageReport, Error> {
    if let Err(PasswordFlaw::Empty | PasswordFlaw::TooLong) =
        password::check(password, PasswordOrigin::Indirect)
    {
        return Err(Error::PasswordLength);
    }
    let hash = hash_password(password, DEFAULT_BCRYPT_COST)?;
    let options = SalvageOptions { include_uncommitted, ..SalvageOptions::default() };
    salvage_with(input, out, &options, |buckets, report| {
        if let Some(problem) = report.problems.first() {
            let problem = problem.clone();
            if report.has_unread_wal {
                return Err(Error::UnreadWal(problem));
            }
            return Err(Error::Incomplete(problem));
        }
        let mut root = ensure_root(buckets);
        root.password = hash.clone().into();
        root.options = Some(UserAddOptions { no_password: false });
        buckets.set(Bucket::AuthUsers, ROOT.as_bytes(), root.encode_to_vec());
        // As with any password change, a new auth revision makes earlier JWTs outdated.
        let revision = buckets.auth_revision() + 1;
        buckets.set(Bucket::Auth, keys::AUTH_REVISION, revision.to_be_bytes());
        Ok(())
    })
}
