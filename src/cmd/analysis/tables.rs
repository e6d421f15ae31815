//! The tables of `top`, `churn` and the HTML report.

use std::io::{self, Write};

use super::escape;
use crate::cmd::output::{humanize, table};
use crate::inspect::analysis::KeyUsage;
use crate::keys::analysis::{Churn, KeyGroup, LargeKey, UsageTotals, WriteTotals};

/// Longer names are shortened in tables. JSON output has them in full.
const MAX_NAME_CHARS: usize = 300;

#[derive(Debug)]
pub(crate) enum Cell {
    Text(String),
    Count(u64),
    Bytes(u64),
}

impl Cell {
    pub(crate) fn name(name: &[u8]) -> Self {
        Self::Text(match name {
            [] => "(no prefix)".into(),
            _ => shorten(escape(name), MAX_NAME_CHARS),
        })
    }

    pub(crate) fn text(&self) -> String {
        match self {
            Self::Text(text) => text.clone(),
            Self::Count(count) => count.to_string(),
            Self::Bytes(bytes) => humanize(*bytes),
        }
    }
}

pub(crate) fn shorten(mut text: String, max_chars: usize) -> String {
    if let Some((end, _)) = text.char_indices().nth(max_chars) {
        text.replace_range(end.., "…");
    }
    text
}

#[derive(Debug)]
pub(crate) struct AnalysisTable {
    pub(crate) title: String,
    pub(crate) headings: Vec<&'static str>,
    pub(crate) rows: Vec<Vec<Cell>>,
}

impl AnalysisTable {
    pub(crate) fn new<const N: usize>(
        title: impl Into<String>,
        headings: [&'static str; N],
        rows: impl Iterator<Item = [Cell; N]>,
    ) -> Self {
        Self { title: title.into(), headings: headings.into(), rows: rows.map(Vec::from).collect() }
    }

    /// States in the title how many rows exist, if some are left out.
    pub(crate) fn out_of(mut self, total: usize) -> Self {
        if total > self.rows.len() {
            self.title += &format!(" (top {} of {total})", self.rows.len());
        }
        self
    }

    /// Writes nothing if there are no rows.
    pub(crate) fn write(&self, out: &mut dyn Write) -> io::Result<()> {
        if self.rows.is_empty() {
            return Ok(());
        }
        writeln!(out, "\n{}", self.title)?;
        let rows = self.rows.iter().map(|row| row.iter().map(Cell::text).collect());
        table::borderless(out, &self.headings, &rows.collect::<Vec<_>>())
    }
}

pub(crate) fn usage(by: &'static str, groups: &[KeyGroup<UsageTotals>]) -> AnalysisTable {
    let rows = groups.iter().map(|KeyGroup { name, totals }| {
        [
            Cell::name(name),
            Cell::Count(totals.keys),
            Cell::Bytes(totals.live_bytes),
            Cell::Bytes(totals.history_bytes),
            Cell::Count(totals.revisions),
            Cell::Count(totals.tombstones),
        ]
    });
    let headings = [by, "keys", "live", "history", "revisions", "tombstones"];
    AnalysisTable::new(format!("Space by {by}"), headings, rows)
}

pub(crate) fn live_keys(title: &str, keys: &[LargeKey]) -> AnalysisTable {
    let rows = keys.iter().map(|key| {
        [Cell::name(&key.key), Cell::Bytes(key.live_bytes), Cell::Count(key.version.unsigned_abs())]
    });
    AnalysisTable::new(title, ["key", "size", "version"], rows)
}

pub(crate) fn rewritten(keys: &[KeyUsage]) -> AnalysisTable {
    let rows = keys.iter().map(|KeyUsage { key, usage, .. }| {
        [
            Cell::name(key),
            Cell::Count(usage.revisions),
            Cell::Bytes(usage.live_bytes),
            Cell::Bytes(usage.history_bytes),
        ]
    });
    AnalysisTable::new("Most rewritten keys", ["key", "revisions", "live", "history"], rows)
}

/// Writes the totals and tables of a write count. With `seconds`, it adds rates.
pub(crate) fn write_churn(
    churn: &Churn,
    seconds: Option<f64>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let WriteTotals { puts, deletes, bytes } = churn.total;
    writeln!(out, "Puts:     {puts} ({})\nDeletes:  {deletes}", humanize(bytes))?;
    let row = |name: &[u8], writes: WriteTotals| churn_row(name, writes, seconds);
    let table = |by, rows| {
        let mut headings = vec![by, "puts", "deletes", "bytes"];
        if seconds.is_some() {
            headings.extend(["writes/s", "bytes/s"]);
        }
        AnalysisTable { title: format!("Writes by {by}"), headings, rows }
    };
    let groups = churn.groups.iter().map(|group| row(&group.name, group.totals));
    table(churn.by, groups.collect()).out_of(churn.group_count).write(out)?;
    table("key", churn.keys.iter().map(|key| row(&key.key, key.writes)).collect()).write(out)
}

fn churn_row(name: &[u8], writes: WriteTotals, seconds: Option<f64>) -> Vec<Cell> {
    let mut row = vec![
        Cell::name(name),
        Cell::Count(writes.puts),
        Cell::Count(writes.deletes),
        Cell::Bytes(writes.bytes),
    ];
    if let Some(seconds) = seconds {
        row.push(Cell::Text(format!("{:.1}", writes.count() as f64 / seconds)));
        row.push(Cell::Bytes((writes.bytes as f64 / seconds) as u64));
    }
    row
}
