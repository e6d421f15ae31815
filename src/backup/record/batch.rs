//! Collects rows and times for the next change file.

use std::collections::VecDeque;
use std::time::Duration;

use prost::Message;

use crate::backup::format::{Hash, Header, Mark, Period, State, kind};
use crate::backup::{Error, Keyring, Time};
use crate::pb::mvccpb::KeyValue;

/// After a longer time between two probes, arrival times are not trusted.
const MAX_PROBE_GAP: Duration = Duration::from_secs(3);
/// Further probes are dropped during a long storage outage, which makes that period imprecise.
const MAX_WAITING_PROBES: usize = 100_000;
const MAX_LISTED_PERIODS: usize = 32;

pub(super) struct Batch {
    /// The chain up to the last part that was sealed.
    pub(super) head: Header,
    /// The last revision received.
    pub(super) revision: i64,
    pub(super) rows: Vec<u8>,
    marks: Vec<Mark>,
    /// The probes whose revision the watch has not delivered yet.
    waiting: VecDeque<Mark>,
    /// The first revision that may lack rows, and its offset in `rows`.
    pub(super) suspect: Option<(i64, usize)>,
    /// A hash can arrive several files after its revision. This covers the rows in between.
    pub(super) crc_since_hash_request: u32,
}

/// What a batch held besides its rows, when they were cut off for one file.
pub(super) struct Part {
    pub(super) revision: i64,
    marks: Vec<Mark>,
    /// Has the lease fields of the file.
    leases: Header,
}

/// What to store: a change file, unless only time has passed, and the new head.
pub(super) struct Sealed {
    pub(super) file: Option<Vec<u8>>,
    pub(super) head: Header,
}

impl Sealed {
    pub(super) fn new(header: &Header, rows: &[u8], keyring: &Keyring) -> Result<Self, Error> {
        let file = keyring.encode(header, rows)?;
        Ok(Self { head: header.to_head(&file), file: Some(file) })
    }
}

impl Batch {
    pub(super) fn new(head: Header) -> Self {
        let (revision, waiting) = (head.state.revision, VecDeque::new());
        Self {
            head,
            revision,
            rows: Vec::new(),
            marks: Vec::new(),
            waiting,
            suspect: None,
            crc_since_hash_request: 0,
        }
    }

    pub(super) fn add_row(&mut self, row: &KeyValue) {
        row.encode_length_delimited(&mut self.rows).expect("a Vec grows as needed");
        self.revision = row.mod_revision;
    }

    /// Records that all rows so far had arrived by `time`.
    pub(super) fn add_arrival(&mut self, time: Time) {
        self.release_probes();
        let marked = self.marks.last().map_or(self.head.state.revision, |mark| mark.revision);
        // A waiting probe already gives these revisions an earlier time.
        if self.waiting.is_empty() && self.revision > marked {
            self.marks.push(Mark { time: time.0, revision: self.revision, ..Mark::default() });
        }
    }

    pub(super) fn add_probe(&mut self, probe: Mark) {
        if self.waiting.len() < MAX_WAITING_PROBES && self.marks.len() < MAX_WAITING_PROBES {
            // etcd sends an event just before it publishes the revision.
            self.waiting.push_back(Mark { revision: probe.revision.max(self.revision), ..probe });
        }
        self.release_probes();
    }

    fn release_probes(&mut self) {
        let reached =
            self.waiting.iter().take_while(|probe| probe.revision <= self.revision).count();
        self.marks.extend(self.waiting.drain(..reached));
    }

    /// Returns the number of probes that found a revision that has not arrived yet.
    pub(super) fn lag(&self) -> usize {
        self.waiting.len()
    }

    /// Takes the content of one file, without any suspect revisions. `leases` has its lease fields.
    pub(super) fn cut(&mut self, leases: Header) -> (Part, Vec<u8>) {
        if let Some((revision, offset)) = self.suspect.take() {
            self.revision = revision - 1;
            self.rows.truncate(offset);
            self.marks.retain(|mark| mark.revision < revision);
        }
        let marks = std::mem::take(&mut self.marks);
        (Part { revision: self.revision, marks, leases }, std::mem::take(&mut self.rows))
    }

    /// Adds the oldest part that was cut off to the chain.
    pub(super) fn seal(
        &mut self,
        (Part { revision, marks, leases }, rows): (Part, Vec<u8>),
        hash: Option<Hash>,
        keyring: &Keyring,
    ) -> Result<Sealed, Error> {
        let head = &mut self.head;
        for mark in marks {
            add_mark(&mut head.state, &mut head.marks, mark);
        }
        let has_leases =
            leases.leases_complete || !leases.leases.is_empty() || !leases.ended_leases.is_empty();
        if rows.is_empty() && !has_leases && hash.is_none() {
            return Ok(Sealed { file: None, head: head.clone() });
        }
        let Header { origin, sequence, link, mut state, marks, .. } = std::mem::take(head);
        let rows_length = rows.len() as u64;
        state.revision = revision;
        state.row_bytes += rows_length;
        self.crc_since_hash_request = crc32c::crc32c_append(self.crc_since_hash_request, &rows);
        state.rows_crc = match hash {
            Some(hash) if hash.revision == revision => 0,
            Some(_) => self.crc_since_hash_request,
            None => crc32c::crc32c_append(state.rows_crc, &rows),
        };
        state.hash = hash.or(state.hash);
        let (kind, sequence) = (kind::CHANGES, sequence + 1);
        let header = Header { kind, origin, sequence, link, state, marks, rows_length, ..leases };
        let sealed = Sealed::new(&header, &rows, keyring)?;
        head.clone_from(&sealed.head);
        Ok(sealed)
    }
}

pub(super) fn add_mark(state: &mut State, marks: &mut Vec<Mark>, mut mark: Mark) {
    mark.time = mark.time.max(state.time);
    state.time = mark.time;
    if mark.confirmed {
        let from = state.confirmed;
        mark.catch_up |= Time(mark.time).since(Time(from.time)) > MAX_PROBE_GAP;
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
        // The first and the last mark of an idle period say everything about it.
        if matches!(marks[..], [.., first, _] if first.confirmed && first.revision == mark.revision)
        {
            marks.pop();
        }
    }
    marks.push(mark);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::format::decode;

    fn probe(seconds: i64, revision: i64) -> Mark {
        Mark { time: seconds * 1_000_000, revision, confirmed: true, catch_up: false }
    }

    fn receive(batch: &mut Batch, seconds: i64, mod_revision: i64) {
        batch.add_row(&KeyValue { mod_revision, ..Default::default() });
        batch.add_arrival(Time(seconds * 1_000_000));
    }

    fn seal(batch: &mut Batch) -> Sealed {
        let part = batch.cut(Header::default());
        batch.seal(part, None, &Keyring::default()).unwrap()
    }

    #[test]
    fn idle_time_needs_no_file_and_two_marks() {
        let mut batch = Batch::new(Header::default());
        for second in 1..=50 {
            batch.add_probe(probe(second, 0));
            assert!(seal(&mut batch).file.is_none());
        }
        assert_eq!(batch.head.marks, [probe(1, 0), probe(50, 0)]);
    }

    #[test]
    fn marks_survive_late_events_stalls_and_clock_steps() {
        let mut batch = Batch::new(Header::default());
        batch.add_probe(probe(1, 2));
        receive(&mut batch, 8, 1);
        receive(&mut batch, 8, 2);
        batch.add_probe(probe(9, 3));
        receive(&mut batch, 9, 3);
        receive(&mut batch, 5, 4);
        let (header, _) = decode("", &seal(&mut batch).file.unwrap()).unwrap();
        let stalled = Mark { catch_up: true, ..probe(9, 3) };
        assert_eq!(header.marks, [probe(1, 2), stalled, Mark { confirmed: false, ..probe(9, 4) }]);
    }

    #[test]
    fn suspect_revisions_are_not_stored() {
        let mut batch = Batch::new(Header::default());
        receive(&mut batch, 1, 1);
        batch.suspect = Some((2, batch.rows.len()));
        receive(&mut batch, 2, 2);
        let (header, rows) = decode("", &seal(&mut batch).file.unwrap()).unwrap();
        let mut rows = rows.reader().unwrap();
        assert_eq!(KeyValue::decode(rows.next_row().unwrap().unwrap()).unwrap().mod_revision, 1);
        assert_eq!(rows.next_row().unwrap(), None);
        assert_eq!((header.state.revision, header.marks.len()), (1, 1));
    }
}
