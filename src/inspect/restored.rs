//! Finds what an operator must know before a restore, and before starting a cluster on its result.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::keyspace::history::read_meta;
use super::{
    Database, MemberFacts, MembersReport, OpenError, Opening, database_path, members, unapplied,
    with_database,
};
use crate::format::data_dir::{has_valid_hash, member_of};
use crate::format::mvcc::{KeyValue, RowKey};
use crate::format::schema::{self, Bucket, Row};
use crate::keys::kubernetes::ObjectKey;
use crate::pb::etcdserverpb::AlarmType;

/// Returns the kinds of the active alarms.
pub(crate) fn active_alarms(database: &Database<'_>) -> Result<BTreeSet<AlarmType>, OpenError> {
    let name = Bucket::Alarm.name().as_bytes();
    let mut alarms = BTreeSet::new();
    let Some(bucket) = database.tx().bucket(name)? else { return Ok(alarms) };
    let mut cursor = bucket.cursor();
    cursor.first()?;
    while let Some(entry) = cursor.entry()? {
        if let Ok(Row::Alarm(alarm)) = schema::decode(name, entry.key, entry.value) {
            alarms.insert(alarm.alarm());
        }
        cursor.forward()?;
    }
    Ok(alarms)
}

/// Returns whether any row holds a Kubernetes object.
pub(crate) fn has_kubernetes_keys(database: &Database<'_>) -> Result<bool, OpenError> {
    let Some(bucket) = database.tx().bucket(Bucket::Key.name().as_bytes())? else {
        return Ok(false);
    };
    let mut cursor = bucket.cursor();
    cursor.first()?;
    while let Some(entry) = cursor.entry()? {
        if KeyValue::decode(entry.value)
            .is_ok_and(|row| ObjectKey::of_stored(row.key, row.value).is_some())
        {
            return Ok(true);
        }
        cursor.forward()?;
    }
    Ok(false)
}

/// Returns the revision of the last row in the `key` bucket, or 0 if the bucket is empty.
pub(crate) fn newest_revision(database: &Database<'_>) -> Result<u64, OpenError> {
    let Some(bucket) = database.tx().bucket(Bucket::Key.name().as_bytes())? else { return Ok(0) };
    let mut cursor = bucket.cursor();
    cursor.last()?;
    let row = cursor.entry()?.and_then(|entry| RowKey::decode(entry.key).ok());
    Ok(row.map_or(0, |row| row.revision.main.unsigned_abs()))
}

/// Returns the revision that a server would report, or `None` if damage may have changed it.
///
/// Revisions after the last compaction are consecutive, so the last row must follow the one before.
pub(crate) fn plausible_revision(database: &Database<'_>) -> Result<Option<u64>, OpenError> {
    let tx = database.tx();
    let Some(bucket) = tx.bucket(Bucket::Key.name().as_bytes())? else { return Ok(None) };
    let main = |row: RowKey| row.revision.main.unsigned_abs();
    let compacted = read_meta(&tx)?.0.scheduled_compact.map_or(1, main);
    let mut cursor = bucket.cursor();
    cursor.last()?;
    let Some(entry) = cursor.entry()? else { return Ok(Some(compacted)) };
    let Ok(last) = RowKey::decode(entry.key).map(main) else { return Ok(None) };
    cursor.backward()?;
    let before = cursor.entry()?.and_then(|entry| RowKey::decode(entry.key).ok()).map_or(0, main);
    Ok((last <= before.max(compacted) + 1).then_some(last.max(compacted)))
}

/// Returns whether the database has applied one entry of term 1 for each member, and no other.
pub(crate) fn has_only_founding_entries(database: &Database<'_>) -> Result<bool, OpenError> {
    let tx = database.tx();
    let Some(bucket) = tx.bucket(Bucket::Members.name().as_bytes())? else { return Ok(false) };
    let mut cursor = bucket.cursor();
    let mut members = 0;
    cursor.first()?;
    while cursor.entry()?.is_some() {
        members += 1;
        cursor.forward()?;
    }
    let (meta, _) = read_meta(&tx)?;
    Ok(meta.term == Some(1) && meta.consistent_index == Some(members))
}

/// Returns the `member` directory, if `file` is the database inside one.
///
/// A snapshot belongs to no member, wherever it lies.
pub(crate) fn member_around(file: &Path) -> Option<PathBuf> {
    let member = member_of(file)?;
    if file.is_dir() || has_valid_hash(file) { None } else { Some(member) }
}

/// Reads the members of a data directory. For the only member of a cluster, this skips the old WAL
/// segments if the database has applied every entry.
pub(crate) fn current_members(data_dir: &Path, opening: &Opening) -> Option<MembersReport> {
    sole_member_from_database(data_dir, opening).or_else(|| members(data_dir, None, opening).ok())
}

/// Returns the database's membership if it has one member and has applied every entry.
fn sole_member_from_database(data_dir: &Path, opening: &Opening) -> Option<MembersReport> {
    let path = database_path(data_dir);
    // Early releases of 3.5 never update a member's record. A storage version proves 3.6 or later.
    let (meta, _) =
        with_database(&path, opening, |database| Ok::<_, OpenError>(read_meta(&database.tx())?))
            .ok()?;
    meta.storage_version?.ok()?;
    let mut report = MembersReport::of_file(&path, opening).ok()?;
    let stored = report.database.as_ref().ok()?;
    let rest = unapplied(data_dir, None, stored.index)?;
    report.writer = Some(rest.metadata?);
    let urls = stored.members.get(&only_member(&report)?)?.client_urls.as_ref()?;
    if urls.is_empty() || rest.ahead.ok()?.entries != 0 {
        return None;
    }
    Some(report)
}

/// Takes the members from the most reliable source, and missing details from the others.
pub(crate) fn stored_members(report: &MembersReport) -> BTreeMap<u64, MemberFacts> {
    let sources = [&report.log, &report.database, &report.snap].into_iter().flatten();
    let lists = sources.map(|source| &source.members);
    let mut members = lists.clone().find(|list| !list.is_empty()).cloned().unwrap_or_default();
    for (id, other) in lists.flatten() {
        members.entry(*id).and_modify(|member| member.fill_in(other));
    }
    members
}

/// Returns the member's ID if the files agree that it has no peers. A `.snap` file can be too old
/// to show that.
pub(crate) fn only_member(report: &MembersReport) -> Option<u64> {
    let sources = [&report.log, &report.database].into_iter().flatten();
    let mut ids = sources.flat_map(|source| source.members.keys().chain(&source.unread)).copied();
    let first = ids.next()?;
    ids.chain(report.writer.map(|writer| writer.node_id)).all(|id| id == first).then_some(first)
}
