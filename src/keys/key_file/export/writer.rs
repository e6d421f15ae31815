//! Writes an export.

use std::collections::HashSet;
use std::io::{self, Write};
use std::mem;

use serde::Serialize;

use super::Extent;
use super::line::{FORMAT, KeyLine, Line, VERSION};
use crate::keys::analysis::SourceError;
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Default, Serialize)]
pub(crate) struct ExportSummary {
    pub(crate) revision: i64,
    pub(crate) keys: u64,
    pub(crate) leases: u64,
    /// Deleted keys that were left out because compaction removed their last value.
    pub(crate) compacted_keys: u64,
}

/// Returns the TTL of each lease, or `None` if the lease does not exist.
pub(crate) type LeaseTtls<'a> = &'a dyn Fn(&[i64]) -> Result<Vec<Option<i64>>, SourceError>;

/// Key lines wait for their leases up to this size, so that the leases are looked up together.
const MAX_PENDING_BYTES: usize = 1 << 20;

/// An export in progress. Import rejects the output unless [`ExportWriter::finish`] ran.
pub(crate) struct ExportWriter<'w> {
    out: &'w mut dyn Write,
    lease_ttls: LeaseTtls<'w>,
    /// The lines that are not written yet.
    pending: Vec<u8>,
    /// Each lease to look up, and the offset in `pending` of its first key.
    pending_leases: Vec<(i64, usize)>,
    checksum: crc32fast::Hasher,
    seen_leases: HashSet<i64>,
    summary: ExportSummary,
}

impl<'w> ExportWriter<'w> {
    pub(crate) fn begin(
        out: &'w mut dyn Write,
        revision: i64,
        selections: Extent,
        lease_ttls: LeaseTtls<'w>,
    ) -> io::Result<Self> {
        let mut writer = Self {
            out,
            lease_ttls,
            pending: Vec::new(),
            pending_leases: Vec::new(),
            checksum: crc32fast::Hasher::new(),
            seen_leases: HashSet::new(),
            summary: ExportSummary { revision, ..ExportSummary::default() },
        };
        let revision = Some(revision);
        writer.line(&Line::Header {
            format: FORMAT.into(),
            version: VERSION,
            revision,
            selections,
        })?;
        Ok(writer)
    }

    /// Adds a key. The key's lease precedes it, if that lease exists and is not written yet.
    pub(crate) fn key(
        &mut self,
        pair: &KeyValue,
        deleted_revision: Option<i64>,
        outcome_unknown: bool,
    ) -> Result<(), SourceError> {
        if pair.lease != 0 && self.seen_leases.insert(pair.lease) {
            self.pending_leases.push((pair.lease, self.pending.len()));
        }
        let mut line = KeyLine::new(pair, deleted_revision);
        line.outcome_unknown = outcome_unknown;
        self.summary.keys += 1;
        encode(&Line::Key(line), &mut self.pending)?;
        if self.pending_leases.is_empty() || self.pending.len() >= MAX_PENDING_BYTES {
            self.write_pending()?;
        }
        Ok(())
    }

    /// Looks up the pending leases, and writes each before its first key.
    pub(crate) fn write_pending(&mut self) -> Result<(), SourceError> {
        let mut pending = mem::take(&mut self.pending);
        let (ids, offsets): (Vec<_>, Vec<_>) = self.pending_leases.drain(..).unzip();
        let ttls = if ids.is_empty() { Vec::new() } else { (self.lease_ttls)(&ids)? };
        let mut written = 0;
        for ((id, offset), ttl) in ids.into_iter().zip(offsets).zip(ttls) {
            let Some(ttl) = ttl else { continue };
            self.write(&pending[written..offset])?;
            written = offset;
            self.summary.leases += 1;
            self.line(&Line::Lease { id: format!("{id:016x}"), ttl })?;
        }
        self.write(&pending[written..])?;
        pending.clear();
        self.pending = pending;
        Ok(())
    }

    pub(crate) fn finish(mut self) -> Result<ExportSummary, SourceError> {
        self.write_pending()?;
        let crc32 = format!("{:08x}", self.checksum.clone().finalize());
        self.line(&Line::End { records: self.summary.keys + self.summary.leases, crc32 })?;
        self.out.flush()?;
        Ok(self.summary)
    }

    fn line(&mut self, line: &Line) -> io::Result<()> {
        let mut bytes = Vec::new();
        encode(line, &mut bytes)?;
        self.write(&bytes)
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.checksum.update(bytes);
        self.out.write_all(bytes)
    }
}

fn encode(line: &Line, buffer: &mut Vec<u8>) -> io::Result<()> {
    serde_json::to_writer(&mut *buffer, line)?;
    buffer.push(b'\n');
    Ok(())
}
