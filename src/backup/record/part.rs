//! The content of one change file, before and after it gets its place in a chain.

use std::time::Duration;

use bytes::Bytes;
use prost::Message;
use prost::encoding::{decode_varint, encode_varint};

use crate::backup::chain::ChangeFile;
use crate::backup::format::{Header, Mark, Period, State, kind};
use crate::backup::{BackupKeyring, BackupTime, Error};
use crate::format::mvcc::KeyValue;

/// After a longer time between two probes, arrival times are not trusted.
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
        let stored = head.state.revision;
        let rows = match self.first_after(stored) {
            Some((first, offset)) if first == stored + 1 => &self.rows[offset..],
            None if self.last_revision() <= stored => &[],
            _ => {
                let chain = &head.origin.name;
                let next = stored + 1;
                return Err(Error::damaged(format!(
                    "the changes for {chain} lack revision {next}"
                )));
            }
        };
        let mut head = head.clone();
        add_marks(&mut head, &source.marks);
        let hashed = head.state.hash.map_or(head.origin.revision - 1, |hash| hash.revision);
        // Use the part's hash only if the chain does not end after the part, because its `rows_crc`
        // would not fit.
        let hash =
            source.state.hash.filter(|it| it.revision > hashed && self.last_revision() >= stored);
        let has_leases =
            source.leases_complete || !source.leases.is_empty() || !source.ended_leases.is_empty();
        if rows.is_empty() && !has_leases && hash.is_none() {
            return Ok(Sealed { file: None, head });
        }
        let Header { origin, sequence, link, mut state, marks, .. } = head;
        let rows_length = rows.len() as u64;
        state.revision = stored.max(self.last_revision());
        state.row_bytes += rows_length;
        state.index_lead = source.state.index_lead.or(state.index_lead);
        match hash {
            Some(_) => (state.hash, state.rows_crc) = (hash, source.state.rows_crc),
            None => state.rows_crc = crc32c::crc32c_append(state.rows_crc, rows),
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
            // Move the mark to the snapshot's time as unconfirmed, because the cluster may have
            // been further by then.
            add_mark(state, &mut head.marks, Mark { confirmed: false, ..mark });
        }
    }
}

fn add_mark(state: &mut State, marks: &mut Vec<Mark>, mut mark: Mark) {
    mark.time = mark.time.max(state.time);
    state.time = mark.time;
    if mark.confirmed {
        let from = state.confirmed;
        mark.catch_up |= BackupTime(mark.time).since(BackupTime(from.time)) > MAX_PROBE_GAP;
        state.confirmed = mark;
        if mark.catch_up && mark.revision > from.revision {
            match state.catch_ups.last_mut() {
                Some(last) if last.to.revision == from.revision => last.to = mark,
                _ => state.catch_ups.push(Period { from, to: mark }),
            }
        }
        if state.catch_ups.len() > MAX_LISTED_PERIODS {
            let oldest = state.catch_ups.remove(0);
            state.catch_ups[0].from = oldest.from;
        }
        // Keep only the first and the last mark of an idle period, because they say everything
        // about it.
        if matches!(marks[..], [.., first, _] if first.confirmed && first.revision == mark.revision)
        {
            marks.pop();
        }
    }
    marks.push(mark);
}
