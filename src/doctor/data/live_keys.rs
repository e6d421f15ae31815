//! Recognizes a quota that no compaction can free, and names the keys that fill it.

use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::base::text::size::humanize;
use crate::inspect::analysis::Top;
use crate::ops::space::fits;

/// Returns whether the database would still be too large after a compaction, because of its keys.
/// Leases and users also take room, so the keys must fill over a tenth of the quota.
pub(super) fn is_full_of_live_keys(top: &Top, quota: i64) -> bool {
    !fits(top.size_after_compact_and_defrag.cast_signed(), quota)
        && top.usage.total.live_bytes.cast_signed() > quota / 10
}

pub(super) fn describe_live_keys(top: &Top) -> Option<String> {
    let (prefix, usage) = top.usage.all_groups.iter().max_by_key(|(_, usage)| usage.live_bytes)?;
    let place = if prefix.is_empty() {
        "without a prefix".to_owned()
    } else {
        format!("under {}", Excerpt::new(&String::from_utf8_lossy(prefix), TextOrigin::Known))
    };
    Some(format!(
        "live keys fill the quota, so a compaction leaves {} of {}; the keys {place} take {}",
        humanize(top.size_after_compact_and_defrag),
        humanize(top.db_size),
        humanize(usage.live_bytes)
    ))
}
