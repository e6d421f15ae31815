//! Runs the entries of a WAL in order, and compares the result with the database.

use super::keys::KeySpace;
use super::leases::LeaseTable;
use super::permissions::Permissions;
use super::{Doubt, require};
use crate::base::disk::Image;
use crate::format::schema::Bucket;
use crate::format::wal::{
    self, Cursor, Entry, EntryKind, EntryPayload, Located, RecordKind, SnapshotRecord, Wal,
};
use crate::inspect::verify::KeyScan;
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::recovery::database::{RecoveredTree, read_intact};
use crate::recovery::rows::Table;
use crate::store::RequestOperation;

/// Checks a WAL. Also returns whether the database in `image` is proven to agree with it.
/// `visit` also gets each record.
///
/// With a `limit`, the match needs a scan, and at most that many rows and applied entries.
pub(in crate::recovery) fn check_and_match(
    image: &dyn Image,
    scan: Option<&KeyScan>,
    wal: &Wal,
    limit: Option<u64>,
    mut visit: impl FnMut(&Located<'_>),
) -> (wal::Report, bool) {
    let mut matcher = Matcher::new(image, scan, wal, limit).ok();
    let report = wal::check_and_visit(wal, |located| {
        if matcher.as_mut().is_some_and(|matcher| matcher.record(located).is_err()) {
            matcher = None;
        }
        visit(located);
    });
    (report, matcher.is_some_and(|matcher| matcher.finish().is_ok()))
}

/// Returns the index of the first entry, and whether the WAL starts with a new cluster. This reads only
/// the records before the first request. A restore writes a snapshot record of term 1 there.
fn read_head(wal: &Wal) -> (Option<u64>, bool) {
    let mut first_index = None;
    let mut is_restored = false;
    let mut cursor = Cursor::new(wal);
    while let Some(Ok(Located { record, .. })) = cursor.next() {
        is_restored |= record.kind == RecordKind::Snapshot
            && SnapshotRecord::decode(record.data()).is_ok_and(|snapshot| snapshot.term == 1);
        if record.kind == RecordKind::Entry
            && let Ok(entry) = Entry::decode(record.data())
        {
            first_index.get_or_insert(entry.index);
            if entry.kind == EntryKind::Normal {
                break;
            }
        }
    }
    (first_index, first_index == Some(1) && !is_restored)
}

struct Matcher<'i> {
    tree: RecoveredTree,
    /// The consistent index.
    applied: u64,
    last_index: Option<u64>,
    keys: KeySpace<'i>,
    leases: LeaseTable,
    permissions: Permissions,
    /// The compacted revision after the entries so far.
    compacted: i64,
}

impl<'i> Matcher<'i> {
    fn new(
        image: &'i dyn Image,
        scan: Option<&KeyScan>,
        wal: &Wal,
        limit: Option<u64>,
    ) -> Result<Self, Doubt> {
        if let Some(limit) = limit {
            // Without a scan, only a walk of the whole bucket would show the number of rows.
            require(scan.is_some_and(|scan| scan.row_count() as u64 <= limit))?;
        }
        let (first_index, starts_empty) = read_head(wal);
        let base = first_index.ok_or(Doubt)?.saturating_sub(1);
        let (rows, tree) = read_intact(image, scan).ok_or(Doubt)?;
        let applied = tree.index.ok_or(Doubt)?;
        if let Some(limit) = limit {
            require(applied.saturating_sub(base) <= limit)?;
        }
        require(tree.buckets.get(Bucket::Alarm).is_empty())?;
        let table = Table { rows, files: vec![image], spill: None };
        let mut keys = KeySpace::new(table, &tree, starts_empty);
        if !starts_empty {
            keys.find_compacted_start(wal, base, &tree)?;
        }
        Ok(Self {
            applied,
            last_index: None,
            keys,
            leases: LeaseTable::new(starts_empty),
            permissions: Permissions::new(image, &tree.buckets, starts_empty)?,
            compacted: if starts_empty { 0 } else { tree.compacted },
            tree,
        })
    }

    #[inline]
    fn record(&mut self, located: &Located<'_>) -> Result<(), Doubt> {
        // Skip a record with a wrong checksum. The other checks report it, and a torn write is not
        // part of the WAL.
        if !located.checked || located.record.kind != RecordKind::Entry {
            return Ok(());
        }
        let entry = Entry::decode(located.record.data())?;
        match self.last_index.replace(entry.index) {
            Some(last) => require(last.checked_add(1) == Some(entry.index))?,
            None => require(entry.index <= self.applied + 1)?,
        }
        if entry.index > self.applied {
            return Ok(());
        }
        if let Some(put) = entry.plain_put()
            && self.keys.has_start()
            && self.permissions.allow_all()
            && put.expected.map_or(Ok(true), |it| self.keys.is_modified_at(put.key, it))?
            && self.leases.accepts(put.lease)
        {
            self.keys.put(put.key, put.value, put.lease)?;
            return self.keys.end_request();
        }
        match EntryPayload::decode(&entry) {
            Ok(EntryPayload::V3(ref mut request)) => self.request(entry.index, request),
            Ok(EntryPayload::Empty | EntryPayload::ConfChange | EntryPayload::V2(_)) => Ok(()),
            Err(_) => Err(Doubt),
        }
    }

    fn request(&mut self, index: u64, request: &mut InternalRaftRequest) -> Result<(), Doubt> {
        match RequestOperation::of(request) {
            RequestOperation::Put(_)
            | RequestOperation::DeleteRange(_)
            | RequestOperation::Txn(_)
            | RequestOperation::LeaseRevoke(_) => {
                self.write(index, request)?;
            }
            RequestOperation::LeaseGrant(grant) => self.leases.grant(grant),
            RequestOperation::Compact(compaction) => {
                if compaction.revision <= self.keys.revision() {
                    self.compacted = self.compacted.max(compaction.revision);
                }
            }
            RequestOperation::Alarm(alarm) => require(alarm.action == AlarmAction::Get as i32)?,
            RequestOperation::LeaseCheckpoint(_) => {}
            RequestOperation::Elsewhere => self.permissions.apply(request)?,
        }
        Ok(())
    }

    fn write(&mut self, index: u64, request: &InternalRaftRequest) -> Result<(), Doubt> {
        if !self.keys.has_start() {
            self.keys.find_start(request, self.applied - index)?;
        }
        let before = self.keys.revision();
        if self.permissions.allow(request)? {
            self.keys.apply(index, RequestOperation::of(request), &mut self.leases)?;
        }
        if self.keys.revision() == before {
            self.keys.confirm_start(request)?;
        }
        Ok(())
    }

    fn finish(&self) -> Result<(), Doubt> {
        require(self.last_index >= Some(self.applied))?;
        require(self.keys.is_at_end())?;
        require(self.compacted == self.tree.compacted)?;
        require(self.leases.agree_with(&self.tree.buckets))?;
        require(self.permissions.agree_with(&self.tree.buckets))
    }
}
