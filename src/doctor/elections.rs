//! How many leader changes are too many.

/// The count at which etcd's own alert fires.
const ALERT_COUNT: u64 = 4;

/// Returns the lowest count that deserves a warning. A rolling restart causes one change per voter.
pub(super) fn many_elections(voters: usize) -> u64 {
    ALERT_COUNT.max(voters as u64 + 1)
}
