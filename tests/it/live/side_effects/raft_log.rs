//! Reads from a member's WAL which kinds of entry each row has appended.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use etcdkit::disk::OnDisk;
use etcdkit::pb::etcdserverpb::InternalRaftRequest;
use etcdkit::wal::{self, ConfChange, Cursor, Entry, EntryKind, RecordKind};
use prost::Message as _;
use prost::encoding::decode_key;

use super::bystanders::{MARK_KEY, WRITER_KEY};

enum Logged {
    /// The start of the row with this number, or the end of a row.
    Mark(Option<usize>),
    Bystander,
    Kind(String),
}

/// Returns the effects by the number of the row.
pub(super) fn effects_by_row(data_dir: &Path) -> BTreeMap<usize, BTreeSet<String>> {
    let log = wal::open_all_read_only(&OnDisk::default(), &data_dir.join("member/wal")).unwrap();
    let mut cursor = Cursor::new(&log);
    // A later entry with the same index replaces an earlier one.
    let mut entries = BTreeMap::new();
    while let Some(Ok(located)) = cursor.next() {
        if located.record.kind == RecordKind::Entry {
            let entry = Entry::decode(located.record.data()).unwrap();
            entries.insert(entry.index, classify(&entry));
        }
    }
    let mut rows = BTreeMap::new();
    let mut current = None;
    let mut kinds = Vec::new();
    for logged in entries.into_values() {
        match logged {
            Logged::Mark(next) => {
                let ended = std::mem::take(&mut kinds);
                if let Some(number) = std::mem::replace(&mut current, next) {
                    rows.insert(number, effects_of(&ended));
                }
            }
            Logged::Bystander => {}
            Logged::Kind(kind) => kinds.push(kind),
        }
    }
    rows
}

fn effects_of(kinds: &[String]) -> BTreeSet<String> {
    let mut effects: BTreeSet<_> = kinds.iter().map(|kind| format!("appends {kind}")).collect();
    if kinds.iter().filter(|kind| *kind == "compaction").count() > 3 {
        effects.insert("appends more compactions than there are members".to_owned());
    }
    effects
}

fn classify(entry: &Entry<'_>) -> Logged {
    if entry.kind != EntryKind::Normal {
        return Logged::Kind(format!("{:?}", ConfChange::decode(entry.data()).unwrap().kind));
    }
    if entry.data().is_empty() {
        return Logged::Kind("an empty entry".to_owned());
    }
    // Older releases also append a v2 request without this envelope.
    let request = match InternalRaftRequest::decode(entry.data()) {
        Ok(request) if request.v2.is_none() => request,
        _ => return Logged::Kind("a v2 request".to_owned()),
    };
    match (&request.put, &request.alarm) {
        (Some(put), _) if put.key == WRITER_KEY => Logged::Bystander,
        (Some(put), _) if put.key == MARK_KEY => {
            Logged::Mark(str::from_utf8(&put.value).unwrap().parse().ok())
        }
        (_, Some(alarm)) if alarm.action == 0 => Logged::Kind("alarm list".to_owned()),
        _ => Logged::Kind(field_name(request)),
    }
}

/// Returns the name of the request's one field in `raft_internal.proto`.
fn field_name(request: InternalRaftRequest) -> String {
    let bytes = InternalRaftRequest { header: None, id: 0, ..request }.encode_to_vec();
    let (number, _) = decode_key(&mut &bytes[..]).unwrap();
    let proto = include_str!("../../../../proto/raft_internal.proto");
    let (_, fields) = proto.split_once("message InternalRaftRequest").unwrap();
    let (before, _) = fields.split_once(&format!(" = {number};")).unwrap();
    before.rsplit(' ').next().unwrap().to_owned()
}
