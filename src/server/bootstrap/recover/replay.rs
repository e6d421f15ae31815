//! Applies a WAL entry at startup, with the permission rules of the server that logged it.

use crate::format::wal::{Entry, Payload};
use crate::server::write::apply::Applier;
use crate::server::write::entry;
use crate::store::auth::{GrantOrder, Verdict};
use crate::store::{self, AlarmDoubts};

/// Applies one entry. A request that was originally rejected is rejected again and has no effect.
pub(super) fn replay_entry(
    applier: &mut Applier,
    doubts: &mut AlarmDoubts,
    grant_order: &mut GrantOrder,
    entry: &Entry<'_>,
) -> Result<(), store::Error> {
    let mut skip_check = false;
    let decoded = match Payload::decode(entry) {
        Ok(Payload::V3(request)) => {
            let version = applier.cluster.version();
            let leases = applier.writer.leases();
            let verdict = applier.auth.check_logged(version, &request, Some(leases));
            doubts.observe(entry.index, &request, version, &applier.alarms, &verdict);
            if verdict == Verdict::Allowed
                && let Some(ambiguity) = grant_order.observe(&applier.auth, &request)
            {
                tracing::warn!("WAL entry {}: {ambiguity}", entry.index);
            }
            if let Verdict::DependsOnPatch(ambiguity) = verdict {
                tracing::warn!("WAL entry {}: {ambiguity}", entry.index);
                skip_check = ambiguity.is_applied();
            }
            entry::decode_request(request)
        }
        _ => entry::decode(entry),
    };
    // `plan` already decoded this entry, so a failure means that the WAL has changed since. The
    // caller reports an error if the replay does not reach the last planned entry.
    let Ok((identity, command)) = decoded else { return Ok(()) };
    // To skip the permission check, temporarily swap in the default state, which has auth disabled.
    let suspended = skip_check.then(|| std::mem::take(&mut applier.auth));
    let outcome = applier.apply(entry.index, entry.term, identity.as_ref(), &command, false);
    if let Some(auth) = suspended {
        applier.auth = auth;
    }
    outcome.map(drop)
}
