//! Counts the keys of the v2 API, which no snapshot can hold.

use std::collections::BTreeSet;

use super::log::{WalIndex, read_snap};
use super::{Error, RecoveryInput};
use crate::format::snap::Store;
use crate::format::wal::{Entry, EntryPayload, ScannedWal};
use crate::pb::etcdserverpb::Request;

/// The directory of the v2 store that holds the keys of clients.
const KEYS: &str = "/1/";

/// The v2 keys that a member can have.
///
/// This does not evaluate conditions or TTLs. A key counts unless a plain delete follows it.
pub(crate) struct V2Keys {
    /// The index of the first entry that the stored keys do not include.
    first_index: u64,
    paths: BTreeSet<String>,
}

impl V2Keys {
    /// Starts with the keys of the `.snap` file at `index`, if that is readable.
    pub(crate) fn stored(store: Option<Store>, index: u64) -> Self {
        let Some(store) = store else {
            return Self { first_index: 0, paths: BTreeSet::new() };
        };
        let keys = store.user_keys.into_iter().filter(|key| !key.is_directory);
        Self { first_index: index + 1, paths: keys.map(|key| key.path).collect() }
    }

    fn add_entry(&mut self, entry: &Entry<'_>) {
        if let Ok(EntryPayload::V2(request)) = EntryPayload::decode(entry) {
            self.apply(entry.index, &request);
        }
    }

    /// Applies the request of entry `index`.
    pub(crate) fn apply(&mut self, index: u64, request: &Request) {
        if index < self.first_index {
            return;
        }
        let path = request.path();
        match request.method() {
            "PUT" if !request.dir() => drop(self.paths.insert(path.to_owned())),
            "POST" if !request.dir() => drop(self.paths.insert(format!("{path}/{index}"))),
            "DELETE" if request.prev_index() == 0 && request.prev_value().is_empty() => {
                self.paths.remove(path);
                if request.recursive() {
                    let below = format!("{path}/")..format!("{path}0");
                    for child in Vec::from_iter(self.paths.range(below).cloned()) {
                        self.paths.remove(&child);
                    }
                }
            }
            _ => {}
        }
    }

    pub(crate) fn count(&self) -> u64 {
        self.paths.iter().filter(|path| path.starts_with(KEYS)).count() as u64
    }
}

/// Returns how many v2 keys a member has at most.
pub(crate) fn count(log: &WalIndex) -> Result<u64, Error> {
    let mut keys = V2Keys::stored(log.v2_store(), log.snapshot_index());
    log.each_cluster_entry(|entry| keys.add_entry(entry))?;
    Ok(keys.count())
}

/// Like [`count`], for a data directory. `scanned` is its WAL, if the caller has read it.
pub(super) fn count_in(
    input: RecoveryInput<'_>,
    scanned: Option<&ScannedWal>,
) -> Result<u64, Error> {
    if let Some(directory) = input.directory()?
        && let Some(scanned) = scanned
        && let Some(summary) = scanned.summary()
        && let Ok(mut snapshots) = scanned.valid_snapshots()
    {
        let newest = snapshots.pop().unwrap_or_default();
        let store = read_snap(&directory.snap(), &newest).and_then(|snap| snap.store().ok());
        let mut keys = V2Keys::stored(store, newest.index);
        return match scanned.visit_cluster_entries(summary, 0, |entry| keys.add_entry(entry)) {
            Some(at) => Err(Error::Changed(scanned.wal.path(at.segment).to_owned())),
            None => Ok(keys.count()),
        };
    }
    input.open(|_, log| log.as_ref().map_or(Ok(0), count))
}

/// Says that a command leaves out `count` keys, and how to keep them.
pub(crate) fn describe(command: &str, count: u64) -> String {
    format!(
        "No snapshot holds v2 keys, so {command} leaves out up to {}. Keep the old directory: \
         `ekutl snap` and `ek-dump-logs` print them from its .snap file and its WAL.",
        crate::base::text::count(count, "v2 key")
    )
}
