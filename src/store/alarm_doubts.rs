//! Finds the requests that a replay rejects during an alarm, although etcd may have applied them.
//!
//! etcd 3.4 and 3.5 do not always enforce every active alarm. Raising an alarm makes etcd enforce
//! only that alarm and stop checking permissions. Disarming NOSPACE or CORRUPT makes etcd ignore
//! both alarms, even if the other is still active. A restart restores all checks, but the WAL does
//! not record restarts, so a replay cannot tell which checks were in effect.

use super::auth::{Verdict, is_from_ekd};
use super::{Alarms, Op, Refusal};
use crate::pb::etcdserverpb::{AlarmType, InternalRaftRequest};
use crate::schema::Version;

/// The requests that a replay skipped but that etcd may have applied.
#[derive(Debug, Default)]
pub(crate) struct AlarmDoubts {
    /// The WAL indexes of the first and the last of these requests.
    span: Option<(u64, u64)>,
    count: u64,
    /// Whether CORRUPT was active at any time during the current NOSPACE alarm.
    overlapped: bool,
}

impl AlarmDoubts {
    /// If a replay rejects `request` but etcd may have applied it, records it and returns true.
    /// Call this before applying the request. An unknown `version` counts as older than 3.6.
    pub(crate) fn observe(
        &mut self,
        index: u64,
        request: &InternalRaftRequest,
        version: Option<&Version>,
        alarms: &Alarms,
        verdict: &Verdict,
    ) -> bool {
        let [full, corrupt] = [AlarmType::Nospace, AlarmType::Corrupt].map(|it| alarms.raised(it));
        self.overlapped = full && (self.overlapped || corrupt);
        if !(full || corrupt) || version.is_some_and(|it| it.minor >= 6) || is_from_ekd(request) {
            return false;
        }
        let is_doubtful = match alarms.allow(Op::of(request), false) {
            Ok(()) => *verdict == Verdict::Denied,
            Err(Refusal::NoSpace) => self.overlapped,
            Err(_) => true,
        };
        if is_doubtful {
            self.span.get_or_insert((index, index)).1 = index;
            self.count += 1;
        }
        is_doubtful
    }

    pub(crate) fn warning(&self) -> Option<String> {
        let ((first, last), count) = (self.span?, self.count);
        Some(format!(
            "skipped {count} of WAL entries {first} to {last} during an alarm. etcd 3.4 and 3.5 do \
             not always enforce alarms and permissions then, so check these requests with \
             `ek-dump-logs`"
        ))
    }
}
