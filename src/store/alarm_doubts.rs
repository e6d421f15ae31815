//! Finds the requests during an alarm for which etcd may have decided differently than a replay.
//!
//! etcd 3.4 and 3.5 do not always enforce every active alarm. Raising an alarm makes etcd enforce
//! only that alarm and stop checking permissions. Disarming NOSPACE or CORRUPT makes etcd ignore
//! both alarms, even if the other is still active. A restart restores all checks, but the WAL does
//! not record restarts, so a replay cannot tell which checks were in effect.
//!
//! NOSPACE rejects a put in a nested transaction only since etcd 3.5.33, 3.6.14 and 3.7.1, and a
//! data directory does not record the patch release.

use super::auth::{AuthVerdict, is_from_ekd};
use super::{Alarms, ApplyRefusal, RequestOperation};
use crate::format::schema::Version;
use crate::pb::etcdserverpb::{AlarmType, InternalRaftRequest};

/// The requests whose outcome during an alarm is unknown.
#[derive(Debug, Default)]
pub(crate) struct AlarmDoubts {
    /// The requests that a replay skipped but that etcd may have applied.
    skipped: Entries,
    /// The transactions during NOSPACE whose only puts are nested.
    nested_puts: Entries,
    /// Whether CORRUPT was active at any time during the current NOSPACE alarm.
    overlapped: bool,
}

impl AlarmDoubts {
    /// If the outcome of `request` is unknown, records it and returns true.
    /// Call this before applying the request. An unknown `version` counts as 3.5.
    pub(crate) fn observe(
        &mut self,
        index: u64,
        request: &InternalRaftRequest,
        version: Option<&Version>,
        alarms: &Alarms,
        verdict: &AuthVerdict,
    ) -> bool {
        let full = alarms.raised(AlarmType::Nospace);
        let corrupt = alarms.raised(AlarmType::Corrupt);
        self.overlapped = full && (self.overlapped || corrupt);
        if !(full || corrupt) || is_from_ekd(request) {
            return false;
        }
        let minor = version.map_or(5, |version| version.minor);
        let op = RequestOperation::of(request);
        // Apply the alarms as etcd does before the fix for nested puts.
        let top_level = alarms.allow(op, false);
        // Find out whether etcd 3.4 or 3.5 may have skipped the check that rejects this request.
        let may_be_unchecked = match top_level {
            // Only a permission rejects it, and an alarm turns that check off.
            Ok(()) => *verdict == AuthVerdict::Denied,
            // NOSPACE is ignored only after CORRUPT was raised or disarmed next to it.
            Err(ApplyRefusal::NoSpace) => self.overlapped,
            Err(_) => true,
        };
        if minor < 6 && may_be_unchecked {
            self.skipped.add(index);
        } else if (5..=7).contains(&minor) && top_level.is_ok() && alarms.allow(op, true).is_err() {
            self.nested_puts.add(index);
        } else {
            return false;
        }
        true
    }

    pub(crate) fn warnings(&self) -> impl Iterator<Item = String> {
        let skipped = self.skipped.describe().map(|entries| {
            format!(
                "skipped {entries} during an alarm. etcd 3.4 and 3.5 do not always enforce alarms \
                 and permissions then, so check these requests with `ek-dump-logs`"
            )
        });
        let nested_puts = self.nested_puts.describe().map(|entries| {
            format!(
                "{entries} had a put in a nested transaction during a NOSPACE alarm. etcd rejects \
                 that only since 3.5.33, 3.6.14 and 3.7.1. A replay applies it for 3.5 and skips \
                 it for later versions, so check these requests with `ek-dump-logs`"
            )
        });
        skipped.into_iter().chain(nested_puts)
    }
}

/// Some of the entries of a WAL.
#[derive(Debug, Default)]
struct Entries {
    /// The first and the last index.
    span: Option<(u64, u64)>,
    count: u64,
}

impl Entries {
    fn add(&mut self, index: u64) {
        self.span.get_or_insert((index, index)).1 = index;
        self.count += 1;
    }

    fn describe(&self) -> Option<String> {
        let (first, last) = self.span?;
        Some(format!("{} of WAL entries {first} to {last}", self.count))
    }
}
