//! Formats WAL entries in parallel and emits the text in order.

use crate::parallel;
use crate::wal::{Cursor, Entry, Position, RecordKind, Summary};

use super::Log;

/// The limit on formatting threads. More would only wait for the thread that writes the output.
const MAX_WORKERS: usize = 8;

/// Returns the number of threads that [`each_entry`] can keep busy.
pub(crate) fn workers() -> usize {
    parallel::cores(MAX_WORKERS)
}

/// Formats entries in parallel, and passes the text to `sink` in order.
///
/// Skips entries that a later entry replaced. Returns the number of entries for which `format`
/// returned true. Stops if `sink` fails.
pub fn each_entry<E>(
    log: &Log,
    summary: &Summary,
    workers: usize,
    format: impl Fn(&Entry<'_>, Position, &mut Vec<u8>) -> bool + Sync,
    sink: impl FnMut(&[u8]) -> Result<(), E>,
) -> Result<u64, E> {
    let mut total = 0;
    parallel::ordered_output(
        summary.marks.len(),
        workers.min(MAX_WORKERS),
        |block, text, _| format_block(log, summary, block, &format, text),
        sink,
        |count| {
            total += count;
            Ok(())
        },
    )?;
    Ok(total)
}

fn format_block(
    log: &Log,
    summary: &Summary,
    block: usize,
    format: &impl Fn(&Entry<'_>, Position, &mut Vec<u8>) -> bool,
    out: &mut Vec<u8>,
) -> u64 {
    let Some(start) = summary.marks.get(block) else { return 0 };
    let end = summary.marks.get(block + 1).map_or(summary.end, |mark| mark.at);
    let mut count = 0;
    let mut cursor = Cursor::unchecked(&log.wal, start.at);
    while let Some(event) = cursor.next() {
        // `Log::summarize` read this range before. An error means a changed file or a disk fault.
        let Ok(located) = event else { break };
        if located.at >= end {
            break;
        }
        if located.record.kind != RecordKind::Entry {
            continue;
        }
        let Ok(entry) = Entry::decode(located.record.data()) else { continue };
        if summary.live.contains(located.at, entry.index) {
            count += u64::from(format(&entry, located.at, out));
        }
    }
    count
}
