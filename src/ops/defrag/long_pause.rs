//! Predicts whether the leader's defragmentation is worth a move of the leadership.
//!
//! A leader that is being defragmented stalls the lease renewals of all members.

use std::time::Duration;

use crate::ops::space::size_in_use;
use crate::pb::etcdserverpb::StatusResponse;

/// The shortest pause of the leader that is worth a move.
const LONG_PAUSE: Duration = Duration::from_secs(3);
/// A defragmentation is assumed to copy this much, unless the run has timed one.
const BYTES_PER_SECOND: u64 = 100_000_000;

/// `longest` is the longest defragmentation of a follower in this run.
pub(super) fn predicts_long_pause(leader: &StatusResponse, longest: Option<Duration>) -> bool {
    let by_size = Duration::from_secs(size_in_use(leader).unsigned_abs() / BYTES_PER_SECOND);
    longest.unwrap_or(by_size) >= LONG_PAUSE
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_followers_time_counts_before_the_size() {
        for (megabytes, follower_millis, is_long) in [
            (299, None, false),
            (300, None, true),
            (1, Some(2999), false),
            (1, Some(3000), true),
            (900, Some(1000), false),
        ] {
            let status =
                StatusResponse { db_size_in_use: megabytes * 1_000_000, ..Default::default() };
            let longest = follower_millis.map(Duration::from_millis);
            assert_eq!(predicts_long_pause(&status, longest), is_long, "{megabytes} MB");
        }
    }
}
