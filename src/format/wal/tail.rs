//! Distinguishes corruption from a torn write at the end of the log.
//!
//! `inspect/logs/verdict.rs` has the inspectors' verdict on a whole log.

use super::{Cursor, Entry, Fault, Finding, RecordKind, Severity, Wal, check};

/// Returns a finding if a frame in the last segment is damaged by corruption, not by a torn write.
///
/// etcd can mistake a corrupt frame in the last segment for a torn write, and truncate the log.
/// Truncating at such a frame would discard acknowledged entries.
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
    // The first damage looks like a torn write. It is corruption only if a later entry proves that
    // the damaged data had been synced.
    let synced = breaks.find(|finding| matches!(finding.fault, Fault::Synced { .. }))?;
    has_later_batch(wal).then_some(synced)
}

/// Returns whether the first damaged frame is followed by the end of a batch and another entry.
///
/// A batch consists of entries and then a hard state. The writer syncs a batch before it writes the
/// next one, so such an entry proves that the damaged frame had been synced. A hard state without
/// entries does not end a batch: it may be a commit index update, which is buffered and written at
/// the front of the next batch.
fn has_later_batch(wal: &Wal) -> bool {
    let mut last_index = None;
    let mut past_damage = false;
    // Whether a hard state has come after both the first damage and the latest entry.
    let mut after_hard_state = false;
    let mut has_entry_after_damage = false;
    let mut cursor = Cursor::looking_ahead(wal);
    while let Some(event) = cursor.next() {
        let Ok(located) = event else {
            // A hard state just before this damage may be a buffered commit index update at the
            // front of the damaged batch. Count it as the end of a batch only if an entry was read
            // between the first damage and that hard state.
            if !has_entry_after_damage {
                after_hard_state = false;
            }
            past_damage = true;
            continue;
        };
        match located.record.kind {
            RecordKind::State if past_damage => after_hard_state = true,
            RecordKind::Entry if located.checked => {
                let Ok(entry) = Entry::decode(located.record.data()) else { continue };
                let follows_gap =
                    last_index.is_some_and(|last| entry.index.saturating_sub(1) > last);
                // A hard state ends a batch only if entries precede it. Either such an entry was
                // read after the damage, or a gap in the indexes shows that the damage hid one.
                let batch_had_entries = has_entry_after_damage || follows_gap;
                if after_hard_state && batch_had_entries {
                    return true;
                }
                last_index = Some(entry.index);
                after_hard_state = false;
                has_entry_after_damage = past_damage;
            }
            _ => {}
        }
    }
    false
}
