//! Distinguishes corruption from a torn write at the end of the log.

use super::{Cursor, Entry, Fault, Finding, RecordKind, Severity, Wal, check};

/// Returns the evidence that the log ends early in its last segment because of corruption.
///
/// etcd treats any unreadable frame there as a torn write and truncates the log. If no crash can
/// have produced the frame, truncating would discard acknowledged entries.
pub(crate) fn corrupt_tail(wal: &Wal) -> Option<Finding> {
    let last = wal.segments().last()?.path();
    let mut breaks = check(wal).findings.into_iter().filter(|finding| {
        use Fault::{Crc, Cut, Hidden, Length, NotARecord, Synced};
        finding.file == last
            && matches!(
                finding.fault,
                Crc { .. }
                    | Cut { .. }
                    | Hidden { .. }
                    | Length { .. }
                    | NotARecord { .. }
                    | Synced { .. }
            )
    });
    let first = breaks.next()?;
    if first.severity == Severity::Damaged {
        return Some(first);
    }
    // Anything can follow a torn write, except entries that were written after a later fsync.
    breaks
        .find(|finding| matches!(finding.fault, Fault::Synced { .. }))
        .filter(|_| has_later_batch(wal))
}

/// Returns whether the first break is followed by a whole batch and then another entry.
///
/// A batch is entries and then a hard state. Hard states alone prove nothing: commit indexes are
/// buffered, and written in front of the next batch without an fsync of their own.
fn has_later_batch(wal: &Wal) -> bool {
    let (mut last_index, mut broken, mut state_seen, mut entry_seen) = (None, false, false, false);
    let mut cursor = Cursor::looking_ahead(wal);
    while let Some(event) = cursor.next() {
        let Ok(located) = event else {
            // Entries may be lost here, so an earlier hard state may have preceded their batch.
            (broken, state_seen) = (true, state_seen && entry_seen);
            continue;
        };
        match located.record.kind {
            RecordKind::State => state_seen = broken,
            RecordKind::Entry if located.checked => {
                let Ok(entry) = Entry::decode(located.record.data()) else { continue };
                let follows_gap =
                    last_index.is_some_and(|last| entry.index.saturating_sub(1) > last);
                if state_seen && (entry_seen || follows_gap) {
                    return true;
                }
                (last_index, state_seen, entry_seen) = (Some(entry.index), false, broken);
            }
            _ => {}
        }
    }
    false
}
