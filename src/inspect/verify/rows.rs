//! Decodes every row of every bucket, and checks the references between buckets.

use std::collections::{BTreeMap, BTreeSet};

use super::database::version_problem;
use super::history::{History, Previous, is_revision_bump};
use super::key_scan::Summary;
use super::zeros::{ZeroScan, Zeros};
use super::{FindingCause, Place, Severity};
use crate::base::disk::{self, Image};
use crate::format::bolt::{self, Cursor, Entry, Tx};
use crate::format::mvcc::{KeyLocationSet, KeyValue, Revision, RowKey};
use crate::format::schema::{Bucket, Member, Meta, Row, decode};
use crate::pb::wire::Wire;

pub(super) type Find<'f> = dyn FnMut(Severity, FindingCause, Place, String) + 'f;

/// The maximum number of findings of one kind to list. The rest are only counted.
const MAX_LISTED: usize = 20;

/// A user, with the name of each of its roles and the file offset of that name.
#[derive(Debug)]
struct User {
    name: Vec<u8>,
    roles: Vec<(String, Option<u64>)>,
}

/// The facts collected from all rows.
pub(super) struct Rows<'i> {
    image: &'i dyn Image,
    /// The location of each key's latest row, as `offset << 1 | has_lease`. `offset` is the file
    /// offset of the row's leaf element.
    latest: KeyLocationSet,
    pub(super) history: History,
    /// The revision and the offset of each suspect value.
    zeros: ZeroScan<(Revision, u64)>,
    pub(super) meta: Meta,
    pub(super) members: Vec<Member>,
    /// Whether `members` may be incomplete, because its bucket has invalid or unreadable rows.
    pub(super) members_in_part: bool,
    pub(super) removed: Vec<u64>,
    pub(super) seen: BTreeSet<Bucket>,
    /// The name and offset of each bucket that no version of etcd has.
    pub(super) unknown: Vec<(Vec<u8>, Option<u64>)>,
    leases: BTreeSet<i64>,
    users: Vec<User>,
    roles: BTreeSet<Vec<u8>>,
    auth_enabled: bool,
    /// Buckets that could not be read to their end.
    incomplete: BTreeSet<Bucket>,
}

impl<'i> Rows<'i> {
    pub(super) fn new(image: &'i dyn Image) -> Self {
        Self {
            image,
            latest: KeyLocationSet::new(image.len().saturating_mul(2)),
            history: History::default(),
            zeros: ZeroScan::new(),
            meta: Meta::default(),
            members: Vec::new(),
            members_in_part: false,
            removed: Vec::new(),
            seen: BTreeSet::new(),
            unknown: Vec::new(),
            leases: BTreeSet::new(),
            users: Vec::new(),
            roles: BTreeSet::new(),
            auth_enabled: false,
            incomplete: BTreeSet::new(),
        }
    }

    /// Reads all buckets. Returns false if any could not be read to its end.
    ///
    /// Read errors are reported only if `structure_is_sound` is true. Otherwise the structural
    /// check has already reported their cause.
    ///
    /// `summary` replaces the walk of bucket `key` if the other buckets agree with it.
    pub(super) fn read(
        &mut self,
        tx: &Tx<'_>,
        structure_is_sound: bool,
        mut summary: Option<Summary>,
        find: &mut Find<'_>,
    ) -> bool {
        let mut buckets = match tx.buckets() {
            Ok(buckets) => buckets,
            Err(error) => {
                if structure_is_sound {
                    report_read_error(&error, find);
                }
                return false;
            }
        };
        if summary.is_some() {
            // Move bucket `key` to the end, because its summary is compared with `lease` and
            // `meta`.
            buckets.sort_by_key(|(name, _)| Bucket::named(name) == Some(Bucket::Key));
        }
        let mut complete = true;
        for (name, bucket) in &buckets {
            let known = Bucket::named(name);
            match known {
                Some(known) => drop(self.seen.insert(known)),
                None => self.unknown.push((name.clone(), name_at(tx, name))),
            }
            if known == Some(Bucket::Key)
                && let Some(Summary { history, leases, .. }) = summary.take()
                && leases.is_subset(&self.leases)
                && history.losses(&self.meta).is_empty()
            {
                self.history = history;
                continue;
            }
            let read = self.bucket(name, bucket, find);
            self.members_in_part |= known == Some(Bucket::Members) && !matches!(read, Ok(0));
            if let Err(error) = read {
                complete = false;
                self.incomplete.extend(known);
                if structure_is_sound {
                    report_read_error(&error, find);
                }
            }
        }
        if let Err(error) = self.leases(find) {
            report_read_error(&error.into(), find);
        }
        self.auth(find);
        self.zeroed_values(find);
        complete
    }

    /// Checks one bucket, and returns the number of invalid rows.
    fn bucket(
        &mut self,
        name: &[u8],
        bucket: &bolt::Bucket<'_>,
        find: &mut Find<'_>,
    ) -> Result<usize, bolt::Error> {
        let mut cursor = bucket.cursor();
        cursor.first()?;
        let known = Bucket::named(name);
        let mut wrong = 0;
        while let Some(entry) = cursor.entry()? {
            if let Some(known) = known
                && let Some((cause, what)) = self.row(known, &entry, &cursor)?
            {
                wrong += 1;
                if wrong <= MAX_LISTED {
                    let page = entry.page;
                    let element = entry.element;
                    // An inline bucket has no page of its own.
                    let page = Some(page.0).filter(|page| *page != 0);
                    let named = page.map_or("inline".to_owned(), |page| format!("page {page}"));
                    let byte = cursor.place().map(|(_, value)| value);
                    let place =
                        Place { byte, page, element: Some(element as u64), ..Place::UNKNOWN };
                    let what = format!("{named}: element {element}: {what}");
                    find(Severity::Damaged, cause, place, what);
                }
            }
            cursor.forward()?;
        }
        if wrong > MAX_LISTED {
            let name = name.escape_ascii();
            let more = wrong - MAX_LISTED;
            let what = format!("bucket {name}: {more} more rows are invalid");
            find(Severity::Damaged, FindingCause::Other, Place::UNKNOWN, what);
        }
        Ok(wrong)
    }

    #[inline]
    fn row(
        &mut self,
        bucket: Bucket,
        entry: &Entry<'_>,
        cursor: &Cursor<'_>,
    ) -> Result<Option<(FindingCause, String)>, disk::Error> {
        // Bucket `key` holds nearly all rows, so bypass `decode`, which looks up the bucket's name.
        if bucket == Bucket::Key
            && let (Ok(row), Ok(kv)) = (RowKey::decode(entry.key), KeyValue::decode(entry.value))
        {
            if let Some((_, start)) = cursor.place() {
                let zeros = Zeros::of(&kv, start + entry.value.len() as u64);
                self.zeros.take(kv.key, zeros, (row.revision, start));
            }
            let problem = self.key_value(row, &kv, cursor)?;
            return Ok(problem.map(|what| (FindingCause::Inconsistent(bucket), what)));
        }
        let checked = if bucket == Bucket::Meta {
            self.meta.take(entry.key, entry.value).map(Ok)
        } else {
            let row = decode(bucket.name().as_bytes(), entry.key, entry.value);
            if let Ok(Row::ClusterVersion(version)) = &row {
                let problem = version_problem(version, version.support());
                return Ok(problem.map(|(cause, what)| {
                    (cause, format!("bucket cluster: clusterVersion {what}"))
                }));
            }
            row.map(|row| self.other_row(row, entry, cursor.place()))
        };
        Ok(match checked {
            Ok(Ok(())) => None,
            Ok(Err(what)) => Some((FindingCause::Inconsistent(bucket), what)),
            Err(error) => Some((FindingCause::Undecodable(bucket), error.to_string())),
        })
    }

    fn key_value(
        &mut self,
        row: RowKey,
        kv: &KeyValue<'_>,
        cursor: &Cursor<'_>,
    ) -> Result<Option<String>, disk::Error> {
        let mut previous = None;
        if !is_revision_bump(row, kv) {
            let leased = !row.tombstone && kv.lease != 0;
            let location = cursor.element_offset() << 1 | u64::from(leased);
            previous = self.latest.replace(kv.key, location, |location| {
                reread(self.image, location, |row, old| {
                    (old.key == kv.key).then(|| Previous::of(row, old))
                })
            })?;
        }
        let problem = self.history.take(row, kv, previous, cursor.place().map(|(key, _)| key));
        Ok(problem.map(|problem| {
            let main = row.revision.main;
            let sub = row.revision.sub;
            let key = kv.key.escape_ascii();
            format!("bucket key, revision {main}/{sub}, key \"{key}\": {problem}")
        }))
    }

    /// Records a row outside bucket `key`. `place` holds the offsets of its key and value.
    fn other_row(
        &mut self,
        row: Row<'_>,
        entry: &Entry<'_>,
        place: Option<(u64, u64)>,
    ) -> Result<(), String> {
        match row {
            Row::Member(id, member) => {
                let own = member.id;
                self.members.push(Member { id, ..member });
                if id != own {
                    return Err(format!(
                        "bucket members, key {id:x}: expected a member with that ID, found {own:x}"
                    ));
                }
            }
            Row::RemovedMember(id) => self.removed.push(id),
            Row::Lease(lease) => drop(self.leases.insert(lease.id)),
            Row::User(user) => {
                let mut within = role_offsets(entry.value).into_iter();
                let roles = user.roles.into_iter().map(|role| {
                    let at = place.zip(within.next()).map(|((_, value), within)| value + within);
                    (role, at)
                });
                self.users.push(User { name: entry.key.to_vec(), roles: roles.collect() });
                check_name("authUsers", "user", entry.key, &user.name)?;
            }
            Row::Role(role) => {
                self.roles.insert(entry.key.to_vec());
                check_name("authRoles", "role", entry.key, &role.name)?;
            }
            Row::AuthEnabled(enabled) => self.auth_enabled = enabled,
            Row::Alarm(_)
            | Row::ClusterVersion(_)
            | Row::KeyValue(..)
            | Row::AuthRevision(_)
            | Row::Downgrade(_)
            | Row::ConsistentIndex(_)
            | Row::Term(_)
            | Row::ConfState(_)
            | Row::ScheduledCompact(_)
            | Row::FinishedCompact(_)
            | Row::StorageVersion(_)
            | Row::Unknown => {}
        }
        Ok(())
    }

    /// Reports live keys whose lease is missing. A server only logs the missing lease, and those
    /// keys never expire.
    fn leases(&self, find: &mut Find<'_>) -> Result<(), disk::Error> {
        if self.incomplete.contains(&Bucket::Lease) || self.incomplete.contains(&Bucket::Key) {
            return Ok(());
        }
        let mut missing: BTreeMap<i64, (u64, Vec<u8>)> = BTreeMap::new();
        for location in self.latest.locations().filter(|location| location & 1 == 1) {
            let orphan = reread(self.image, location, |_, kv| {
                (!self.leases.contains(&kv.lease)).then(|| (kv.lease, kv.key.to_vec()))
            })?;
            if let Some((lease, key)) = orphan {
                let (count, first) = missing.entry(lease).or_default();
                if *count == 0 || key < *first {
                    *first = key;
                }
                *count += 1;
            }
        }
        for (lease, (count, first)) in missing {
            let first = first.escape_ascii();
            let what = format!(
                "lease {lease:016x} is not in bucket lease, so the {count} keys attached to it \
                 will not expire; the first is \"{first}\""
            );
            find(Severity::Note, FindingCause::Other, Place::UNKNOWN, what);
        }
        Ok(())
    }

    fn zeroed_values(&self, find: &mut Find<'_>) {
        for (key, &(revision, byte)) in self.zeros.damaged() {
            let what = format!(
                "bucket key, revision {}/{}, key \"{}\": disk sectors of the value read as zeros",
                revision.main,
                revision.sub,
                key.escape_ascii()
            );
            find(Severity::Damaged, FindingCause::ZeroedValue(revision), Place::byte(byte), what);
        }
    }

    fn auth(&self, find: &mut Find<'_>) {
        if self.incomplete.contains(&Bucket::AuthRoles)
            || self.incomplete.contains(&Bucket::AuthUsers)
        {
            return;
        }
        let mut missing = 0;
        for user in &self.users {
            let name = user.name.escape_ascii();
            for (role, at) in &user.roles {
                // The root role is built in, so it needs no row in `authRoles`.
                if role != "root" && !self.roles.contains(role.as_bytes()) {
                    missing += 1;
                    if missing > MAX_LISTED {
                        continue;
                    }
                    let range = at.map_or_else(String::new, |at| {
                        format!(" (bytes {at} to {})", at + role.len().max(1) as u64 - 1)
                    });
                    let role = role.escape_debug();
                    find(
                        Severity::Damaged,
                        FindingCause::Inconsistent(Bucket::AuthUsers),
                        Place::from(*at),
                        format!(
                            "bucket authUsers: user {name} has role {role}{range}, which does not \
                             exist in bucket authRoles"
                        ),
                    );
                }
            }
        }
        if missing > MAX_LISTED {
            let more = missing - MAX_LISTED;
            let text = format!("bucket authUsers: {more} more roles are not in bucket authRoles");
            find(Severity::Damaged, FindingCause::Other, Place::UNKNOWN, text);
        }
        let root = self.users.iter().find(|user| user.name == b"root");
        let is_root = |root: &User| root.roles.iter().any(|(role, _)| role == "root");
        if self.auth_enabled && !root.is_some_and(is_root) {
            find(
                Severity::Damaged,
                FindingCause::Inconsistent(Bucket::AuthUsers),
                Place::UNKNOWN,
                "auth is enabled, but there is no root user with the root role to manage it".into(),
            );
        }
    }
}

/// Reads an earlier row of bucket `key` again, from its location in `Rows::latest`.
fn reread<T>(
    image: &dyn Image,
    location: u64,
    visit: impl FnOnce(RowKey, &KeyValue<'_>) -> Option<T>,
) -> Result<Option<T>, disk::Error> {
    bolt::with_leaf_element(image, location >> 1, |key, value| {
        visit(RowKey::decode(key).ok()?, &KeyValue::decode(value).ok()?)
    })
}

/// Reports a read error that the structural check did not find.
fn report_read_error(error: &bolt::Error, find: &mut Find<'_>) {
    match error {
        bolt::Error::Corrupt(corrupt) => {
            let what = format!("expected {}, found {}", corrupt.expected, corrupt.found);
            find(Severity::Damaged, FindingCause::Other, Place::byte(corrupt.offset), what);
        }
        other => find(Severity::Damaged, FindingCause::Other, Place::UNKNOWN, other.to_string()),
    }
}

/// Checks that the name inside a user or role equals the key of its row.
fn check_name(bucket: &str, what: &str, key: &[u8], name: &[u8]) -> Result<(), String> {
    if key == name {
        return Ok(());
    }
    Err(format!(
        "bucket {bucket}: expected {what} \"{}\" to match the row's key, found the name \"{}\"",
        key.escape_ascii(),
        name.escape_ascii()
    ))
}

/// Returns the offset of each role name (field 3) within an encoded user.
fn role_offsets(row: &[u8]) -> Vec<u64> {
    let mut found = Vec::new();
    let mut wire = Wire::new(row);
    while let Ok(Some(tag)) = wire.tag() {
        let passed = if tag.number == 3 {
            wire.bytes(tag)
                .map(|role| found.push((role.as_ptr().addr() - row.as_ptr().addr()) as u64))
        } else {
            wire.skip(tag).map(drop)
        };
        if passed.is_err() {
            break;
        }
    }
    found
}

/// Returns the file offset of a top-level bucket's name.
fn name_at(tx: &Tx<'_>, name: &[u8]) -> Option<u64> {
    let mut cursor = tx.root().cursor();
    cursor.seek(name).ok()?;
    cursor.place().map(|(key, _)| key)
}
