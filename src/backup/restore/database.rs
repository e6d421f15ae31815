//! Writes the database in one pass. Changes sort after the snapshot's rows, so they are appended.

use std::collections::BTreeSet;
use std::fs::File;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

use prost::Message;

use super::compact::Estimate;
use super::leases::{FALLBACK_TTL, Leases};
use crate::backup::chain::{Chain, ChangeFile};
use crate::backup::error::finding;
use crate::backup::format::{Hash, changes_name};
use crate::backup::select::Point;
use crate::backup::{Error, OnProgress};
use crate::base::disk::{self, Handle, OnDisk, Open, Storage, Unsynced, parent_of};
use crate::format::bolt::{self, BulkBuilder, Reader, Tx};
use crate::format::input::{HistoryRetention, Scratch};
use crate::format::mvcc::{KeyValue, Revision};
use crate::format::schema::Bucket;
use crate::inspect::oldest_revision;
use crate::pb::etcdserverpb::{AlarmMember, AlarmType};
use crate::pb::leasepb::Lease;

/// What a replay found on its way.
#[derive(Default)]
pub(super) struct Replayed {
    /// When the revision was first seen.
    pub(super) time: Option<i64>,
    pub(super) changes: u64,
    pub(super) leases: usize,
    /// The leases whose TTL is unknown.
    pub(super) estimated_leases: Vec<i64>,
    /// The alarms that the result has.
    pub(super) alarms: BTreeSet<&'static str>,
    pub(super) estimate: Option<Estimate>,
    hashes: Vec<Hash>,
}

/// What to replay.
pub(super) struct Request<'a> {
    /// An encrypted chain must be unlocked.
    pub(super) chain: &'a Chain,
    pub(super) point: Point,
    pub(super) min_lease_ttl: i64,
    /// `DropIfLarge` fills [`Replayed::estimate`]. The result always has the history.
    pub(super) history: HistoryRetention,
}

/// Replays a whole chain into a temporary database, and passes it on with the recorded hashes.
pub(in crate::backup) fn with_replay<T>(
    chain: &Chain,
    temporary: &Path,
    progress: OnProgress<'_>,
    read: impl FnOnce(Tx<'_>, &[Hash]) -> Result<T, Error>,
) -> Result<T, Error> {
    let point = Point::end(chain.head()?);
    let request = Request { chain, point, min_lease_ttl: 0, history: HistoryRetention::Keep };
    let scratch = Scratch::new(temporary).map_err(Error::io(temporary.display()))?;
    let path = scratch.path().join("db");
    let file = File::create_new(&path).map_err(Error::io(path.display()))?;
    let out = Unsynced(OnDisk::default()).open(&path, Open::Write)?;
    // Remove the directory now. The open file outlives its name, so a killed process leaves nothing
    // behind.
    drop(scratch);
    let replayed = write(&request, &out, progress)?;
    let image = disk::image(&path, &file, true)?;
    read(Reader::open(&*image)?.tx(), &replayed.hashes)
}

/// Writes the database to `out`, an empty file that was created in a [`Scratch`].
///
/// Returns [`Error::Compacted`] if the revision is older than those in the chain's snapshot.
pub(super) fn write(
    request: &Request<'_>,
    out: &Arc<dyn Handle>,
    progress: OnProgress<'_>,
) -> Result<Replayed, Error> {
    let Request { chain, point, min_lease_ttl, history } = *request;
    let directory = parent_of(parent_of(out.path()));
    let mut snapshot = tempfile::tempfile_in(directory).map_err(Error::io(directory.display()))?;
    chain.copy_snapshot(&mut snapshot, progress)?;
    let image = disk::image(Path::new(&chain.name), &snapshot, true)?;
    let base = Reader::open(&*image)?;
    let buckets = base.tx().buckets()?;
    let find = |wanted: Bucket| {
        let found = buckets.iter().find(|(name, _)| Bucket::named(name) == Some(wanted));
        let lacks = || format!("the snapshot of {} has no {} bucket", chain.name, wanted.name());
        found.map(|(_, bucket)| bucket).ok_or_else(|| Error::invalid(lacks()))
    };
    find(Bucket::Key)?;
    let revision = chain.head()?.origin.revision;
    if point.revision < revision && point.revision < oldest_revision(base.tx())? {
        return Err(Error::Compacted(point.revision));
    }
    let mut writer = Writer {
        bulk: BulkBuilder::new(out.clone(), base.page_size()),
        point,
        revision,
        leases: Leases::default(),
        replayed: Replayed {
            estimate: (history == HistoryRetention::DropIfLarge).then(Estimate::default),
            ..Replayed::default()
        },
    };
    each_entry(find(Bucket::Lease)?, &mut |_, value| {
        writer.leases.add_from_snapshot(Lease::decode(value)?);
        Ok(())
    })?;
    for (name, bucket) in &buckets {
        writer.bulk.bucket(name, bucket.sequence())?;
        match Bucket::named(name) {
            Some(Bucket::Key) => writer.write_keys(bucket, chain, progress)?,
            // This bucket sorts after `key`, so all changes are applied by now.
            Some(Bucket::Lease) => writer.write_leases(min_lease_ttl)?,
            Some(Bucket::Alarm) => {
                writer.write_alarms(bucket, history != HistoryRetention::Keep)?
            }
            _ => each_entry(bucket, &mut |key, value| Ok(writer.bulk.put(key, value)?))?,
        }
    }
    // An even transaction ID puts the newer meta on page 0, as in a saved snapshot.
    writer.bulk.finish(2)?;
    Ok(writer.replayed)
}

type Visitor<'a> = &'a mut dyn FnMut(&[u8], &[u8]) -> Result<(), Error>;

pub(super) fn each_entry(bucket: &bolt::Bucket<'_>, visit: Visitor<'_>) -> Result<(), Error> {
    let mut cursor = bucket.cursor();
    cursor.first()?;
    while let Some(entry) = cursor.entry()? {
        visit(entry.key, entry.value)?;
        cursor.forward()?;
    }
    Ok(())
}

struct Writer {
    bulk: BulkBuilder,
    point: Point,
    /// The last revision written.
    revision: i64,
    leases: Leases,
    replayed: Replayed,
}

impl Writer {
    fn write_keys(
        &mut self,
        base: &bolt::Bucket<'_>,
        chain: &Chain,
        progress: OnProgress<'_>,
    ) -> Result<(), Error> {
        let target = self.point.revision;
        let end = Revision::new(target.saturating_add(1), 0).encode();
        each_entry(base, &mut |key, value| {
            if key < &end[..] {
                self.note_row(&KeyValue::decode(value)?, value.len(), true);
                self.bulk.put(key, value)?;
            }
            Ok(())
        })?;
        if target < self.revision {
            self.leases.add_ended();
            return Ok(());
        }
        let mut sequence = 0;
        chain.each_file(progress, &mut |file| {
            let header = &file.header;
            self.leases.apply_file(header, target);
            self.append(file)?;
            let reached = header.marks.iter().find(|mark| mark.revision >= target);
            self.replayed.time = self.replayed.time.or(reached.map(|mark| mark.time));
            self.replayed.hashes.extend(header.state.hash);
            sequence = header.sequence;
            let has_reached_target = self.revision == target && sequence >= self.point.sequence;
            Ok(if has_reached_target { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        if self.revision != target {
            return Err(Error::damaged(format!("{} ends before revision {target}", chain.name)));
        }
        self.replayed.hashes.dedup();
        // Take missing TTLs from the next file. After a lost connection, it has the lookups that
        // were still due.
        if let Ok(next) = finding(chain.file(sequence + 1))? {
            self.leases.fill_unknown(&next.header);
        }
        Ok(())
    }

    fn append(&mut self, file: &ChangeFile) -> Result<(), Error> {
        let header = &file.header;
        let invalid = |after: i64| {
            let name = changes_name(&header.origin.name, header.sequence);
            Error::invalid(format!("{name} has invalid rows after revision {after}"))
        };
        let mut rows = file.rows.reader().map_err(|_| file.corrupt())?;
        let mut sub = 0;
        let mut tombstone = Vec::new();
        while let Some(encoded) = rows.next_row().map_err(|_| file.corrupt())? {
            let row = KeyValue::decode(encoded).map_err(|_| invalid(self.revision))?;
            match row.modified.checked_sub(self.revision) {
                Some(0) if sub > 0 => {}
                Some(1) if row.modified > self.point.revision => return Ok(()),
                Some(1) => (self.revision, sub) = (row.modified, 0),
                _ => return Err(invalid(self.revision)),
            }
            let key = Revision::new(row.modified, sub).encode();
            if row.version == 0 {
                tombstone.clear();
                KeyValue { key: row.key, ..KeyValue::default() }.encode(&mut tombstone);
                self.bulk.put(&[&key[..], b"t"].concat(), &tombstone)?;
            } else {
                self.bulk.put(&key, encoded)?;
            }
            self.note_row(&row, encoded.len(), header.leases_listed);
            self.replayed.changes += 1;
            sub += 1;
        }
        if self.revision == header.state.revision { Ok(()) } else { Err(invalid(self.revision)) }
    }

    fn note_row(&mut self, row: &KeyValue<'_>, encoded_length: usize, are_leases_listed: bool) {
        self.leases.apply_row(row, are_leases_listed);
        if let Some(estimate) = &mut self.replayed.estimate {
            estimate.add(row, encoded_length);
        }
    }

    /// Changes do not record that an alarm was disarmed. A cluster that is still full raises NOSPACE
    /// again, but nothing would bring back CORRUPT.
    fn write_alarms(&mut self, base: &bolt::Bucket<'_>, clears_nospace: bool) -> Result<(), Error> {
        each_entry(base, &mut |key, value| {
            let alarm = AlarmMember::decode(key).map_or(AlarmType::None, |member| member.alarm());
            if alarm == AlarmType::Nospace && clears_nospace {
                return Ok(());
            }
            if alarm != AlarmType::None {
                self.replayed.alarms.insert(alarm.as_str_name());
            }
            Ok(self.bulk.put(key, value)?)
        })
    }

    fn write_leases(&mut self, min_ttl: i64) -> Result<(), Error> {
        for (key, mut lease) in self.leases.current() {
            if lease.ttl == 0 {
                lease.ttl = FALLBACK_TTL;
                self.replayed.estimated_leases.push(lease.id);
            }
            // A checkpoint of the remaining time may predate a keepalive, so it is dropped.
            let lease = Lease { id: lease.id, ttl: lease.ttl.max(min_ttl), remaining_ttl: 0 };
            self.bulk.put(&key, &lease.encode_to_vec())?;
            self.replayed.leases += 1;
        }
        Ok(())
    }
}
