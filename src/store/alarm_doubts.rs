//! Finds the requests that a replay rejects during an alarm, although etcd may have applied them.
//!
//! etcd 3.4 and 3.5 do not always enforce every active alarm. When an alarm is raised, they enforce
//! only that alarm and stop checking permissions. When either NOSPACE or CORRUPT is disarmed, they
//! enforce neither alarm. A restart restores all checks, but the WAL does not record restarts.

use super::auth::{Verdict, is_from_ekd};
use super::{Alarms, Op, Refusal};
use crate::pb::etcdserverpb::{AlarmType, InternalRaftRequest};
use crate::schema::Version;

/// The skipped requests whose outcome is unknown.
#[derive(Debug, Default)]
pub(crate) struct AlarmDoubts {
    /// The WAL indexes of the first and the last of these requests.
    span: Option<(u64, u64)>,
    count: u64,
    /// Whether CORRUPT was active at any time during the current NOSPACE alarm.
    overlapped: bool,
}

impl AlarmDoubts {
    /// Returns whether the outcome of a request in etcd is unknown. Call this before applying the
    /// request. An unknown cluster `version` counts as older than 3.6.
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
