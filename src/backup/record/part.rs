//! The content of one change file, before and after it gets its place in a chain.

use std::time::Duration;

use bytes::Bytes;
use prost::Message;
use prost::encoding::{decode_varint, encode_varint};

use crate::backup::chain::ChangeFile;
use crate::backup::format::{Header, Mark, Period, State, kind};
use crate::backup::{BackupKeyring, BackupTime, Error};
use crate::format::mvcc::KeyValue;

/// A probe reads the cluster's revision and yields a confirmed mark. After a longer time than this
/// between two probes, arrival times are not trusted.
const MAX_PROBE_GAP: Duration = Duration::from_secs(3);
const MAX_LISTED_PERIODS: usize = 32;

/// Whole, consecutive revisions that belong to no chain yet.
#[derive(Clone, Message)]
pub(super) struct Part {
    /// Only the marks, the lease fields, and the state's `revision`, `hash`, `rows_crc` and
    /// `index_lead` count.
    #[prost(message, required, tag = "1")]
    pub(super) header: Header,
    #[prost(bytes = "bytes", tag = "2")]
    pub(super) rows: Bytes,
    /// The recorder exits after this part.
    #[prost(bool, tag = "3")]
    pub(super) is_last: bool,
}

/// What to store: a change file, unless only time has passed, and the new head.
pub(super) struct Sealed {
    pub(super) file: Option<Vec<u8>>,
    pub(super) head: Header,
}

impl Sealed {
    pub(super) fn new(
        header: &Header,
        rows: &[u8],
        keyring: &BackupKeyring,
    ) -> Result<Self, Error> {
        let file = keyring.encode(header, rows)?;
        Ok(Self { head: header.to_head(&file), file: Some(file) })
    }
}

impl Part {
    pub(super) fn read(file: &ChangeFile) -> Result<Self, Error> {
        let mut reader = file.rows.reader().map_err(|_| file.corrupt())?;
        let mut rows = Vec::new();
        while let Some(row) = reader.next_row().map_err(|_| file.corrupt())? {
            KeyValue::decode(row).map_err(|_| file.corrupt())?;
            encode_varint(row.len() as u64, &mut rows);
            rows.extend_from_slice(row);
        }
        Ok(Self { header: file.header.clone(), rows: rows.into(), is_last: false })
    }

    pub(super) fn last_revision(&self) -> i64 {
        self.header.state.revision
    }

    /// Returns the revision and the offset of the first row after `revision`.
    pub(super) fn first_after(&self, revision: i64) -> Option<(i64, usize)> {
        const VALID: &str = "a part has only valid rows";
        let mut rest = &self.rows[..];
        while !rest.is_empty() {
            let offset = self.rows.len() - rest.len();
            let length = decode_varint(&mut rest).expect(VALID) as usize;
            let modified = KeyValue::decode(&rest[..length]).expect(VALID).modified;
            if modified > revision {
                return Some((modified, offset));
            }
            rest = &rest[length..];
        }
        None
    }

    /// Returns the number of row bytes up to and including `revision`.
    pub(super) fn end_of(&self, revision: i64) -> usize {
        self.first_after(revision).map_or(self.rows.len(), |(_, offset)| offset)
    }

    /// Removes everything after `revision`.
    pub(super) fn truncate(&mut self, revision: i64) {
        if revision < self.last_revision() {
            self.rows.truncate(self.end_of(revision));
            self.header.marks.retain(|mark| mark.revision <= revision);
            self.header.state = State { revision, ..State::default() };
        }
    }

    /// Adds this part to the chain that ends with `head`, without the revisions that it already has.
    pub(super) fn seal(&self, head: &Header, keyring: &BackupKeyring) -> Result<Sealed, Error> {
        let source = &self.header;
        let stored_revision = head.state.revision;
        let rows = match self.first_after(stored_revision) {
            Some((first, offset)) if first == stored_revision + 1 => &self.rows[offset..],
            None if self.last_revision() <= stored_revision => &[],
            _ => {
                let chain = &head.origin.name;
                let next = stored_revision + 1;
                return Err(Error::damaged(format!(
                    "the changes for {chain} lack revision {next}"
                )));
            }
        };
        let mut head = head.clone();
        add_marks(&mut head, &source.marks);
        // The part's hash and `rows_crc` are adopted together. That CRC would not cover any
        // revisions that the chain has after the part.
        let reaches_chain_end = self.last_revision() >= stored_revision;
        let hash = source.state.hash.filter(|hash| {
            let is_new = match head.state.hash {
                Some(previous) => hash.revision > previous.revision,
                None => hash.revision >= head.origin.revision,
            };
            is_new && reaches_chain_end
        });
        let has_leases =
            source.leases_complete || !source.leases.is_empty() || !source.ended_leases.is_empty();
        if rows.is_empty() && !has_leases && hash.is_none() {
            return Ok(Sealed { file: None, head });
        }
        let Header { origin, sequence, link, mut state, marks, .. } = head;
        let rows_length = rows.len() as u64;
        state.revision = stored_revision.max(self.last_revision());
        state.row_bytes += rows_length;
        state.index_lead = source.state.index_lead.or(state.index_lead);
        if hash.is_some() {
            state.hash = hash;
            state.rows_crc = source.state.rows_crc;
        } else {
            state.rows_crc = crc32c::crc32c_append(state.rows_crc, rows);
        }
        let kind = kind::CHANGES;
        let sequence = sequence + 1;
        let header =
            Header { kind, origin, sequence, link, state, marks, rows_length, ..source.clone() };
        Sealed::new(&header, rows, keyring)
    }
}

/// Adds the marks that describe the time after the chain's snapshot and its last revision.
pub(super) fn add_marks(head: &mut Header, marks: &[Mark]) {
    let Header { origin, state, .. } = head;
    let stored = state.revision;
    for &mark in marks.iter().filter(|mark| mark.revision >= stored) {
        if mark.time >= origin.time {
            add_mark(state, &mut head.marks, mark);
        } else if mark.revision > origin.revision {
            // This mark predates the snapshot, so `add_mark` raises its time. The cluster may have
            // had a later revision at the new time, so the mark is no longer confirmed.
            add_mark(state, &mut head.marks, Mark { confirmed: false, ..mark });
        }
    }
}

/// Appends `mark`, and raises its time if necessary, so that times never decrease.
fn add_mark(state: &mut State, marks: &mut Vec<Mark>, mut mark: Mark) {
    mark.time = mark.time.max(state.time);
    state.time = mark.time;
    if mark.confirmed {
        let previous = state.confirmed;
        if BackupTime(mark.time).since(BackupTime(previous.time)) > MAX_PROBE_GAP {
            mark.catch_up = true;
        }
        state.confirmed = mark;
        record_catch_up(&mut state.catch_ups, previous, mark);
        // Keep only the first and the last mark of an idle period, because they say everything
        // about it.
        if let [.., before_last, _] = marks[..]
            && before_last.confirmed
            && before_last.revision == mark.revision
        {
            marks.pop();
        }
    }
    marks.push(mark);
}

/// Lists the period between two confirmed marks if it has revisions whose times are unknown. Merges
/// the two oldest periods if the list is too long.
fn record_catch_up(periods: &mut Vec<Period>, from: Mark, to: Mark) {
    if to.catch_up && to.revision > from.revision {
        match periods.last_mut() {
            Some(last) if last.to.revision == from.revision => last.to = to,
            _ => periods.push(Period { from, to }),
        }
    }
    if periods.len() > MAX_LISTED_PERIODS {
        let oldest = periods.remove(0);
        periods[0].from = oldest.from;
    }
}
