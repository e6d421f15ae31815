//! Writes an export.

use std::collections::HashSet;
use std::io::{self, Write};

use serde::Serialize;

use super::Extent;
use super::line::{FORMAT, KeyLine, Line, VERSION};
use crate::analysis::SourceError;
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Default, Serialize)]
pub(crate) struct ExportSummary {
    pub(crate) revision: i64,
    pub(crate) keys: u64,
    pub(crate) leases: u64,
    /// Deleted keys that were left out because compaction removed their last value.
    pub(crate) compacted_keys: u64,
}

/// Returns the TTL of a lease, or `None` if the lease does not exist.
pub(crate) type LeaseTtl<'a> = &'a dyn Fn(i64) -> Result<Option<i64>, SourceError>;

/// An export in progress. Import rejects the output unless [`Writer::finish`] ran.
pub(crate) struct Writer<'w> {
    out: &'w mut dyn Write,
    lease_ttl: LeaseTtl<'w>,
    buffer: Vec<u8>,
    checksum: crc32fast::Hasher,
    seen_leases: HashSet<i64>,
    summary: ExportSummary,
}

impl<'w> Writer<'w> {
    pub(crate) fn begin(
        out: &'w mut dyn Write,
        revision: i64,
        selections: Extent,
        lease_ttl: LeaseTtl<'w>,
    ) -> io::Result<Self> {
        let mut writer = Self {
            out,
            lease_ttl,
            buffer: Vec::new(),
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

    /// Writes a key. First writes the key's lease, if that lease exists and is not written yet.
    pub(crate) fn key(
        &mut self,
        pair: &KeyValue,
        deleted_revision: Option<i64>,
        outcome_unknown: bool,
    ) -> Result<(), SourceError> {
        if pair.lease != 0
            && self.seen_leases.insert(pair.lease)
            && let Some(ttl) = (self.lease_ttl)(pair.lease)?
        {
            self.summary.leases += 1;
            self.line(&Line::Lease { id: format!("{:016x}", pair.lease), ttl })?;
        }
        let mut line = KeyLine::new(pair, deleted_revision);
        line.outcome_unknown = outcome_unknown;
        self.summary.keys += 1;
        Ok(self.line(&Line::Key(line))?)
    }

    pub(crate) fn finish(mut self) -> io::Result<ExportSummary> {
        let crc32 = format!("{:08x}", self.checksum.clone().finalize());
        self.line(&Line::End { records: self.summary.keys + self.summary.leases, crc32 })?;
        self.out.flush()?;
        Ok(self.summary)
    }

    fn line(&mut self, line: &Line) -> io::Result<()> {
        self.buffer.clear();
        serde_json::to_writer(&mut self.buffer, line)?;
        self.buffer.push(b'\n');
        self.checksum.update(&self.buffer);
        self.out.write_all(&self.buffer)
    }
}
