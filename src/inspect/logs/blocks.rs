//! Formats WAL entries in parallel and emits the text in order.

use std::convert::Infallible;

use crate::base::disk;
use crate::base::os::parallel;
use crate::format::wal::{Entry, Position, Summary, reread_error};

use super::Log;

/// The limit on formatting threads. More would only wait for the thread that writes the output.
const MAX_WORKERS: usize = 8;

/// Returns the number of threads that [`each_entry`] can keep busy.
pub(crate) fn workers() -> usize {
    parallel::cores(MAX_WORKERS)
}

/// Formats entries in parallel, and passes the text to `sink` in order.
///
/// Skips entries that a later entry replaced, and entries that have become unreadable since
/// `summary` was made. Returns the number of entries for which `format` returned true. Stops if
/// `sink` fails.
pub fn each_entry<E>(
    log: &Log,
    summary: &Summary,
    workers: usize,
    format: impl Fn(&Entry<'_>, Position, &mut Vec<u8>) -> bool + Sync,
    sink: impl FnMut(&[u8]) -> Result<(), E>,
) -> Result<u64, E> {
    each_block(log, summary, workers, format, sink, |_| Ok(()))
}

/// Like [`each_entry`], but fails at the first entry that has become unreadable.
pub(crate) fn try_each_entry<E: From<disk::Error>>(
    log: &Log,
    summary: &Summary,
    workers: usize,
    format: impl Fn(&Entry<'_>, Position, &mut Vec<u8>) -> bool + Sync,
    sink: impl FnMut(&[u8]) -> Result<(), E>,
) -> Result<u64, E> {
    each_block(log, summary, workers, format, sink, |at| Err(reread_error(&log.wal, at).into()))
}

fn each_block<E>(
    log: &Log,
    summary: &Summary,
    workers: usize,
    format: impl Fn(&Entry<'_>, Position, &mut Vec<u8>) -> bool + Sync,
    sink: impl FnMut(&[u8]) -> Result<(), E>,
    on_unreadable: impl Fn(Position) -> Result<(), E>,
) -> Result<u64, E> {
    let mut total = 0;
    parallel::ordered_output(
        summary.marks.len(),
        workers.min(MAX_WORKERS),
        |block, text, _| format_block(log, summary, block, &format, text),
        sink,
        |(count, unreadable)| {
            total += count;
            unreadable.map_or(Ok(()), &on_unreadable)
        },
    )?;
    Ok(total)
}

/// Returns the number of formatted entries, and the position of an unreadable record if one ended
/// the block early.
fn format_block(
    log: &Log,
    summary: &Summary,
    block: usize,
    format: &impl Fn(&Entry<'_>, Position, &mut Vec<u8>) -> bool,
    out: &mut Vec<u8>,
) -> (u64, Option<Position>) {
    let Some(start) = summary.marks.get(block) else { return (0, None) };
    let end = summary.marks.get(block + 1).map_or(summary.end, |mark| mark.at);
    let mut count = 0;
    let Ok(unreadable) =
        summary.visit_between::<Infallible>(&log.wal, start.at..end, |entry, at| {
            if format(entry, at, out) {
                count += 1;
            }
            Ok(())
        });
    (count, unreadable)
}
