//! Writes an export.

use std::collections::HashSet;
use std::io::{self, Write};

use serde::Serialize;

use super::line::{FORMAT, KeyLine, Line, VERSION};
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Default, Serialize)]
pub(crate) struct ExportSummary {
    pub(crate) revision: i64,
    pub(crate) keys: u64,
    pub(crate) leases: u64,
    /// Deleted keys that were left out because compaction removed their last value.
    pub(crate) compacted_keys: u64,
}

/// An export in progress. Import rejects the output unless [`Writer::finish`] ran.
pub(crate) struct Writer<'w> {
    out: &'w mut dyn Write,
    buffer: Vec<u8>,
    checksum: crc32fast::Hasher,
    seen_leases: HashSet<i64>,
    summary: ExportSummary,
}

impl<'w> Writer<'w> {
    pub(crate) fn begin(out: &'w mut dyn Write, revision: i64) -> io::Result<Self> {
        let mut writer = Self {
            out,
            buffer: Vec::new(),
            checksum: crc32fast::Hasher::new(),
            seen_leases: HashSet::new(),
            summary: ExportSummary { revision, ..ExportSummary::default() },
        };
        let revision = Some(revision);
        writer.line(&Line::Header { format: FORMAT.into(), version: VERSION, revision })?;
        Ok(writer)
    }

    /// Returns true once per lease. The caller then writes the lease, if it still exists.
    pub(crate) fn needs_lease(&mut self, id: i64) -> bool {
        id != 0 && self.seen_leases.insert(id)
    }

    pub(crate) fn lease(&mut self, id: i64, ttl: i64) -> io::Result<()> {
        self.summary.leases += 1;
        self.line(&Line::Lease { id: format!("{id:016x}"), ttl })
    }

    pub(crate) fn key(&mut self, pair: &KeyValue, deleted_revision: Option<i64>) -> io::Result<()> {
        self.logged_key(pair, deleted_revision, false)
    }

    /// Writes a key whose value may come from a request that was rejected.
    pub(crate) fn logged_key(
        &mut self,
        pair: &KeyValue,
        deleted_revision: Option<i64>,
        outcome_unknown: bool,
    ) -> io::Result<()> {
        let mut line = KeyLine::new(pair, deleted_revision);
        line.outcome_unknown = outcome_unknown;
        self.summary.keys += 1;
        self.line(&Line::Key(line))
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
