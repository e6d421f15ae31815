//! Applies a WAL entry at startup, with the permission rules of the server that logged it.

use crate::format::wal::{Entry, EntryPayload};
use crate::server::write::apply::EntryApplier;
use crate::server::write::entry;
use crate::store::{self, WalAdmission};

/// Applies one entry. A request that was originally rejected is rejected again and has no effect.
pub(super) fn replay_entry(
    applier: &mut EntryApplier,
    admission: &mut WalAdmission,
    entry: &Entry<'_>,
) -> Result<(), store::Error> {
    let mut skip_check = false;
    let decoded = match EntryPayload::decode(entry) {
        Ok(EntryPayload::V3(request)) => {
            let ruling = admission.admit(
                entry.index,
                &request,
                applier.cluster.version(),
                &applier.auth,
                applier.writer.leases(),
                &applier.alarms,
            );
            for ambiguity in &ruling.ambiguities {
                tracing::warn!("WAL entry {}: {ambiguity}", entry.index);
            }
            // The applier checks the permissions itself, and rejects what is not allowed.
            skip_check = ruling.skips_check;
            entry::decode_request(request)
        }
        _ => entry::decode(entry),
    };
    // `plan` already decoded this entry, so a failure means that the WAL has changed since. The
    // caller reports an error if the replay does not reach the last planned entry.
    let Ok((identity, command)) = decoded else { return Ok(()) };
    // To skip the permission check, temporarily swap in the default state, which has auth disabled.
    let suspended = if skip_check { Some(std::mem::take(&mut applier.auth)) } else { None };
    let outcome = applier.apply(entry.index, entry.term, identity.as_ref(), &command, false);
    if let Some(auth) = suspended {
        applier.auth = auth;
    }
    outcome.map(drop)
}
