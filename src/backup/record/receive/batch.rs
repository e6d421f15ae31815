//! Collects rows and times for the next change file.

use std::collections::VecDeque;
use std::mem::take;

use prost::Message;

use crate::backup::BackupTime;
use crate::backup::format::{Hash, Header, Mark, State};
use crate::backup::record::part::Part;
use crate::pb::mvccpb::KeyValue;

/// Further probes are dropped during a long storage outage, which makes that period imprecise.
const MAX_WAITING_PROBES: usize = 100_000;

pub(super) struct Batch {
    /// The revision of the last part, the last hash, and the checksum of the rows in between.
    pub(super) passed_on: State,
    /// The last revision received.
    pub(super) revision: i64,
    pub(super) rows: Vec<u8>,
    marks: Vec<Mark>,
    /// The probes whose revision the watch has not delivered yet.
    waiting: VecDeque<Mark>,
    /// The first revision that may lack rows, and its offset in `rows`.
    pub(super) suspect: Option<(i64, usize)>,
    /// A hash can arrive several files after its revision. This covers the rows in between.
    crc_since_hash_request: u32,
}

impl Batch {
    pub(super) fn after(&State { revision, hash, rows_crc, index_lead, .. }: &State) -> Self {
        Self {
            passed_on: State { revision, hash, rows_crc, index_lead, ..State::default() },
            revision,
            rows: Vec::new(),
            marks: Vec::new(),
            waiting: VecDeque::new(),
            suspect: None,
            crc_since_hash_request: 0,
        }
    }

    pub(super) fn add_row(&mut self, row: &KeyValue) {
        row.encode_length_delimited(&mut self.rows).expect("a Vec grows as needed");
        self.revision = row.mod_revision;
    }

    /// Records that all rows so far had arrived by `time`.
    pub(super) fn add_arrival(&mut self, time: BackupTime) {
        self.release_probes();
        let marked = self.marks.last().map_or(self.passed_on.revision, |mark| mark.revision);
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

    /// Returns whether the batch has more than the first probe of a connection.
    pub(super) fn has_news(&self) -> bool {
        !self.rows.is_empty() || self.marks.iter().any(|mark| !mark.catch_up)
    }

    /// Removes the suspect revisions and the waiting probes, after their member has failed.
    pub(super) fn forget_unconfirmed(&mut self) {
        self.waiting.clear();
        if let Some((revision, offset)) = self.suspect.take() {
            self.revision = revision - 1;
            self.rows.truncate(offset);
            self.marks.retain(|mark| mark.revision < revision);
        }
    }

    /// Takes the content of one file. `leases` has its lease fields.
    pub(super) fn cut(&mut self, leases: Header) -> Part {
        assert!(self.suspect.is_none(), "suspect revisions are confirmed or forgotten first");
        let rows = take(&mut self.rows);
        self.passed_on.revision = self.revision;
        for crc in [&mut self.passed_on.rows_crc, &mut self.crc_since_hash_request] {
            *crc = crc32c::crc32c_append(*crc, &rows);
        }
        let header =
            Header { state: self.passed_on.clone(), marks: take(&mut self.marks), ..leases };
        Part { header, rows: rows.into(), is_last: false }
    }

    pub(super) fn has_unhashed_rows(&self) -> bool {
        self.passed_on.hash.is_none_or(|hash| hash.revision < self.revision)
    }

    /// Returns the revision to request a hash for.
    pub(super) fn expect_hash(&mut self) -> i64 {
        self.crc_since_hash_request = 0;
        self.passed_on.revision
    }

    /// Takes a hash of the last part's revision, or of the revision from [`Batch::expect_hash`].
    pub(super) fn set_hash(&mut self, hash: Hash) {
        let is_current = hash.revision == self.passed_on.revision;
        self.passed_on.rows_crc = if is_current { 0 } else { self.crc_since_hash_request };
        self.passed_on.hash = Some(hash);
    }

    /// Takes the hash of a new chain, if that chain ends with the last part.
    pub(super) fn adopt_hash(&mut self, chain: &State) {
        if chain.revision == self.passed_on.revision && chain.hash.is_some() {
            (self.passed_on.hash, self.passed_on.rows_crc) = (chain.hash, chain.rows_crc);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::BackupKeyring;
    use crate::backup::format::decode;
    use crate::backup::record::part::Sealed;

    fn probe(seconds: i64, revision: i64) -> Mark {
        Mark { time: seconds * 1_000_000, revision, confirmed: true, catch_up: false }
    }

    fn receive(batch: &mut Batch, seconds: i64, mod_revision: i64) {
        batch.add_row(&KeyValue { mod_revision, ..Default::default() });
        batch.add_arrival(BackupTime(seconds * 1_000_000));
    }

    fn seal(batch: &mut Batch, head: &Header) -> Sealed {
        batch.cut(Header::default()).seal(head, &BackupKeyring::default()).unwrap()
    }

    #[test]
    fn idle_time_needs_no_file_and_two_marks() {
        let mut batch = Batch::after(&State::default());
        let mut head = Header::default();
        for second in 1..=50 {
            batch.add_probe(probe(second, 0));
            let sealed = seal(&mut batch, &head);
            assert!(sealed.file.is_none());
            head = sealed.head;
        }
        assert_eq!(head.marks, [probe(1, 0), probe(50, 0)]);
    }

    #[test]
    fn marks_survive_late_events_stalls_and_clock_steps() {
        let mut batch = Batch::after(&State::default());
        batch.add_probe(probe(1, 2));
        receive(&mut batch, 8, 1);
        receive(&mut batch, 8, 2);
        batch.add_probe(probe(9, 3));
        receive(&mut batch, 9, 3);
        receive(&mut batch, 5, 4);
        let (header, _) = decode("", &seal(&mut batch, &Header::default()).file.unwrap()).unwrap();
        let stalled = Mark { catch_up: true, ..probe(9, 3) };
        assert_eq!(header.marks, [probe(1, 2), stalled, Mark { confirmed: false, ..probe(9, 4) }]);
    }

    #[test]
    fn suspect_revisions_are_not_stored() {
        let mut batch = Batch::after(&State::default());
        receive(&mut batch, 1, 1);
        batch.suspect = Some((2, batch.rows.len()));
        receive(&mut batch, 2, 2);
        batch.forget_unconfirmed();
        let (header, rows) =
            decode("", &seal(&mut batch, &Header::default()).file.unwrap()).unwrap();
        let mut rows = rows.reader().unwrap();
        assert_eq!(KeyValue::decode(rows.next_row().unwrap().unwrap()).unwrap().mod_revision, 1);
        assert_eq!(rows.next_row().unwrap(), None);
        assert_eq!((header.state.revision, header.marks.len()), (1, 1));
    }
}
