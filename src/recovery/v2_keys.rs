//! Counts the keys of the v2 API, which no snapshot can hold.

use std::collections::BTreeSet;

use super::Error;
use super::log::WalIndex;
use crate::format::wal::EntryPayload;

/// The directory of the v2 store that holds the keys of clients.
const KEYS: &str = "/1/";

/// Returns how many v2 keys a member has at most.
///
/// This does not evaluate conditions or TTLs. A key counts unless a plain delete follows it.
pub(crate) fn count(log: &WalIndex) -> Result<u64, Error> {
    let stored = log.v2_store().map(|store| store.user_keys);
    let first = if stored.is_some() { log.snapshot_index() + 1 } else { 0 };
    let stored = stored.into_iter().flatten().filter(|key| !key.is_directory);
    let mut paths: BTreeSet<_> = stored.map(|key| key.path).collect();
    log.each_entry(first..=u64::MAX, |entry| {
        if entry.is_key_request() {
            return Ok(());
        }
        let Ok(EntryPayload::V2(request)) = EntryPayload::decode(entry) else { return Ok(()) };
        let path = request.path();
        match request.method() {
            "PUT" if !request.dir() => drop(paths.insert(path.to_owned())),
            "POST" if !request.dir() => drop(paths.insert(format!("{path}/{}", entry.index))),
            "DELETE" if request.prev_index() == 0 && request.prev_value().is_empty() => {
                paths.remove(path);
                if request.recursive() {
                    let below = format!("{path}/")..format!("{path}0");
                    for child in Vec::from_iter(paths.range(below).cloned()) {
                        paths.remove(&child);
                    }
                }
            }
            _ => {}
        }
        Ok(())
    })?;
    Ok(paths.iter().filter(|path| path.starts_with(KEYS)).count() as u64)
}

/// Says that a command leaves out `count` keys, and how to keep them.
pub(crate) fn describe(command: &str, count: u64) -> String {
    format!(
        "No snapshot holds v2 keys, so {command} leaves out up to {}. Keep the old directory: \
         `ekutl snap` and `ek-dump-logs` print them from its .snap file and its WAL.",
        crate::base::text::count(count, "v2 key")
    )
}
