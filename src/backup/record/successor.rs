//! Brings a new chain up to date before it replaces the current one.
//!
//! The server may compact the revisions after a snapshot while that snapshot is uploaded. The new
//! chain therefore does not ask the server for them. It copies them from the files that the watch
//! has filled in the meantime.

use std::rc::Rc;
use std::sync::Arc;

use super::Recorder;
use super::batch::{Sealed, add_mark};
use super::full::{Plan, Predecessor};
use super::spool::Spool;
use crate::backup::chain::{Chain, ChangeFile};
use crate::backup::format::{Header, Mark, kind, reason};
use crate::backup::{Error, Keyring};
use crate::mvcc::KeyValue;

/// Where the follower puts its change files.
#[derive(Clone)]
pub(super) enum Log {
    /// The newest chain.
    Chain(Arc<Chain>),
    /// There is no chain to extend yet.
    Spool(Rc<Spool>),
}

/// A chain with a stored snapshot that readers still skip.
pub(super) struct Successor {
    pub(super) plan: Plan,
    pub(super) head: Header,
    /// The last file of the log that this chain has copied or does not need.
    pub(super) copied: u64,
    /// The copy whose upload failed. It may be stored, and encrypting it again gives other bytes.
    pub(super) pending: Option<Arc<Sealed>>,
}

impl Successor {
    /// Copies the files of `log` up to `last`. After a failure, another call goes on from there.
    pub(super) async fn copy(
        &mut self,
        recorder: &Recorder,
        log: &Log,
        last: u64,
    ) -> Result<(), Error> {
        if let Log::Spool(_) = log {
            recorder.check_writable().await?;
        }
        while self.copied < last {
            let sequence = self.copied + 1;
            let file = match log.clone() {
                Log::Chain(chain) => recorder.request(move |_| chain.file(sequence)).await?,
                Log::Spool(spool) => {
                    ChangeFile::decode("a buffered change file", &spool.read(sequence)?, None)?
                }
            };
            let sealed = match self.pending.take() {
                Some(sealed) => sealed,
                None => Arc::new(extend(self.head.clone(), &file, &recorder.keyring)?),
            };
            let created = recorder.create_file(sealed.clone()).await;
            created.inspect_err(|_| self.pending = Some(sealed.clone()))?;
            self.head.clone_from(&sealed.head);
            self.copied = sequence;
        }
        Ok(())
    }

    /// Makes this the newest chain, and returns its head. It must have copied every file up to
    /// `last`, which is the head of the log.
    pub(super) async fn publish(self, recorder: &Recorder, last: &Header) -> Result<Header, Error> {
        let Self { plan, mut head, .. } = self;
        match &plan.predecessor {
            Predecessor::Own => head.state.incidents.clone_from(&last.state.incidents),
            Predecessor::Shared(_) => {}
            Predecessor::Ended(expected) => recorder.check_ended(expected.as_ref()).await?,
        }
        add_marks(&mut head, &last.marks);
        if head.origin.reason == reason::CLOCK_STEPPED {
            let time = recorder.now().0;
            let mark = Mark { time, revision: head.state.revision, ..Mark::default() };
            add_mark(&mut head.state, &mut head.marks, mark);
        }
        head.state.writer = last.state.writer;
        recorder.publish(&mut head).await?;
        Ok(head)
    }
}

/// Adds to a chain what `file` has after the chain's last revision.
fn extend(mut head: Header, file: &ChangeFile, keyring: &Keyring) -> Result<Sealed, Error> {
    let source = &file.header;
    let (first, rows) = rows_after(file, head.state.revision)?;
    if first.is_some_and(|first| first != head.state.revision + 1) {
        return Err(file.corrupt());
    }
    add_marks(&mut head, &source.marks);
    if rows.is_empty() && source.leases.is_empty() && source.ended_leases.is_empty() {
        return Ok(Sealed { file: None, head });
    }
    let Header { origin, sequence, link, mut state, marks, .. } = head;
    state.revision = state.revision.max(source.state.revision);
    state.row_bytes += rows.len() as u64;
    match source.state.hash.filter(|hash| hash.revision >= origin.revision) {
        Some(hash) => (state.hash, state.rows_crc) = (Some(hash), source.state.rows_crc),
        None => state.rows_crc = crc32c::crc32c_append(state.rows_crc, &rows),
    }
    let header = Header {
        kind: kind::CHANGES,
        origin,
        sequence: sequence + 1,
        link,
        state,
        marks,
        rows_length: rows.len() as u64,
        ..source.clone()
    };
    Sealed::new(&header, &rows, keyring)
}

/// Returns the first revision after `revision` that `file` has, and the rows from there on.
pub(super) fn rows_after(
    file: &ChangeFile,
    revision: i64,
) -> Result<(Option<i64>, Vec<u8>), Error> {
    let mut reader = file.rows.reader().map_err(|_| file.corrupt())?;
    let mut first = None;
    let mut rows = Vec::new();
    while let Some(encoded) = reader.next_row().map_err(|_| file.corrupt())? {
        let modified = KeyValue::decode(encoded).map_err(|_| file.corrupt())?.modified;
        if modified > revision {
            first.get_or_insert(modified);
            prost::encoding::encode_varint(encoded.len() as u64, &mut rows);
            rows.extend_from_slice(encoded);
        }
    }
    Ok((first, rows))
}

/// Adds the marks that describe the time after the chain's snapshot.
fn add_marks(head: &mut Header, marks: &[Mark]) {
    // After a step of the clock, the previous chain holds its times at a value in the future.
    if head.origin.reason == reason::CLOCK_STEPPED {
        return;
    }
    let Header { origin, state, .. } = head;
    for &mark in marks.iter().filter(|mark| mark.revision >= origin.revision) {
        if mark.time >= origin.time {
            add_mark(state, &mut head.marks, mark);
        } else if mark.revision > origin.revision {
            // The mark moves to the snapshot's time, when the cluster may have been further.
            add_mark(state, &mut head.marks, Mark { confirmed: false, ..mark });
        }
    }
}
