//! Makes leases, auth and metadata consistent with the recovered keys, and reports each change.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message;

use super::SalvageReport;
use super::report::Weight;
use crate::format::schema::{Bucket, keys};
use crate::pb::authpb::User;
use crate::recovery::Error;
use crate::recovery::buckets::Buckets;
use crate::recovery::log::WalIndex;
use crate::store::auth::ROOT;

/// The TTL in seconds of a lease whose record and grant are both lost.
const FALLBACK_TTL: i64 = 3600;

/// Recreates the leases in `used` that are missing. Their keys would otherwise never expire.
pub(super) fn restore_leases(
    buckets: &mut Buckets,
    used: BTreeSet<i64>,
    logs: &[WalIndex],
    report: &mut SalvageReport,
) -> Result<(), Error> {
    let missing = used.into_iter().filter(|id| !buckets.has_lease(*id));
    let mut ttls: BTreeMap<_, _> = missing.map(|id| (id, FALLBACK_TTL)).collect();
    if ttls.is_empty() {
        return Ok(());
    }
    for log in logs {
        log.each_request(0..=u64::MAX, |_, request| {
            if let Some(grant) = &request.lease_grant {
                ttls.entry(grant.id).and_modify(|ttl| *ttl = grant.ttl);
            }
        })?;
    }
    report.notes.push(format!(
        "leases recreated for recovered keys: {}; each has the TTL from the WAL, or else \
         {FALLBACK_TTL} seconds",
        ttls.len()
    ));
    for (id, ttl) in ttls {
        buckets.set_lease(id, ttl);
    }
    Ok(())
}

/// Enables auth if its flag is damaged and anything suggests that auth was in use.
pub(crate) fn infer_auth_flag(buckets: &mut Buckets, logs: &[WalIndex]) -> Result<(), Error> {
    if !buckets.damaged.contains(&Bucket::Auth) || buckets.auth_enabled() {
        return Ok(());
    }
    let mut in_use =
        !buckets.get(Bucket::AuthUsers).is_empty() || !buckets.get(Bucket::AuthRoles).is_empty();
    for log in logs {
        log.each_request(0..=u64::MAX, |_, request| {
            // etcd logs the name in a client certificate even without auth. The auth revision
            // stays at 1 until the first user or role is added.
            let header = request.header.as_ref();
            in_use |= header.is_some_and(|it| !it.username.is_empty() && it.auth_revision != 1);
            in_use |= request.authenticate.is_some();
        })?;
    }
    if in_use {
        buckets.set_auth_enabled(true);
    }
    Ok(())
}

/// Gives the root user the root role, and creates the user if it is missing. Returns the user.
pub(in crate::recovery) fn ensure_root(buckets: &mut Buckets) -> User {
    let found = buckets.users().into_iter().find(|user| user.name == ROOT);
    // A recreated root cannot log in with a password, because none matches its empty hash.
    let mut root = found.unwrap_or_else(|| User { name: ROOT.into(), ..User::default() });
    if !root.roles.iter().any(|role| role == ROOT) {
        root.roles.push(ROOT.to_owned());
        // Sort the roles, because etcd finds a role by binary search.
        root.roles.sort();
    }
    buckets.set(Bucket::AuthUsers, ROOT.as_bytes(), root.encode_to_vec());
    root
}

pub(super) fn repair_auth(
    buckets: &mut Buckets,
    logs: &[WalIndex],
    report: &mut SalvageReport,
) -> Result<(), Error> {
    infer_auth_flag(buckets, logs)?;
    if buckets.auth_is_damaged() {
        let weight = if buckets.auth_enabled() { Weight::Metadata } else { Weight::Exposure };
        report.add_problem(weight, if buckets.auth_enabled() {
            "the auth data is damaged; auth is enabled in the snapshot, but users and roles may be \
             missing or outdated, so review them with `ekutl auth show`"
        } else {
            "the auth data is damaged, and auth is DISABLED in the snapshot: anyone who can \
             connect has full access; if the cluster used auth, block client access until you have \
             set it up again"
        });
    }
    let is_root = |user: &User| user.name == ROOT && user.roles.iter().any(|role| role == ROOT);
    if buckets.auth_enabled() && !buckets.users().iter().any(is_root) {
        ensure_root(buckets);
        report.add_problem(
            Weight::Metadata,
            "the root user was damaged and has been recreated; set its password with `ekutl auth \
             reset-root`",
        );
    }
    if buckets.auth_enabled() && buckets.auth_revision() < 2 {
        // Raise the auth revision to 2. etcd rejects every request at auth revision 0. At revision
        // 1, a later salvage would take the cluster for one that never had a user.
        buckets.set(Bucket::Auth, keys::AUTH_REVISION, 2_u64.to_be_bytes());
    }
    for mut user in buckets.users() {
        let exists = |role: &String| {
            role == ROOT || buckets.get(Bucket::AuthRoles).contains_key(role.as_bytes())
        };
        let lost: Vec<_> = user.roles.extract_if(.., |role| !exists(role)).collect();
        if !lost.is_empty() {
            let name = user.name.escape_ascii();
            let lost = lost.join(", ");
            report.add_problem(
                Weight::Metadata,
                format!("user {name} lost roles that no longer exist: {lost}"),
            );
            buckets.set(Bucket::AuthUsers, &user.name, user.encode_to_vec());
        }
    }
    Ok(())
}

/// Updates the raft position, and drops what a restored cluster must not inherit.
pub(super) fn repair_metadata(buckets: &mut Buckets, index: u64, report: &mut SalvageReport) {
    buckets.set(Bucket::Meta, keys::CONSISTENT_INDEX, index.to_be_bytes());
    if !std::mem::take(buckets.get_mut(Bucket::Alarm)).is_empty() {
        report.notes.push(
            "active alarms were cleared, because they would block writes after a restore"
                .to_owned(),
        );
    }
    for name in &buckets.unknown {
        let name = name.escape_ascii();
        report.notes.push(format!("bucket \"{name}\" was left out, because etcd does not use it"));
    }
}
