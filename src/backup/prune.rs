//! Removes old chains.
//!
//! Pruning goes from the oldest chain to the newest, and writes `etcdkit-pruned` before it makes a
//! hole in their numbers. It replaces `head` with kind 4, removes the other files, and removes
//! `head` last. On a full disk, it omits the first step.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::catalog::read_pruned_before;
use super::chain::Chain;
use super::error::finding;
use super::format::{HEAD, Header, PRUNED_BEFORE, chain_number, changes_number, is_snapshot, kind};
use super::storage::BackupStore;
use super::{BackupCatalog, BackupRetention, Error, OnProgress};

/// A name that no chain has. Removing it shows whether the storage allows removals.
const PROBE: &str = "etcdkit-probe";

#[derive(Debug, Default, serde::Serialize)]
pub(crate) struct Pruned {
    dry_run: bool,
    pub(crate) removed: Vec<String>,
    pub(crate) size_bytes: u64,
    pub(crate) kept: Vec<String>,
    /// The chains that stay because a recorder may still be writing them.
    pub(crate) unfinished: Vec<String>,
    /// Damage, wrong clocks, and why an expired chain with a fault stays.
    pub(crate) warnings: Vec<String>,
    /// Why the last chain of each earlier history stays. That repeats at every prune.
    #[serde(skip)]
    pub(crate) protections: Vec<String>,
}

impl BackupCatalog {
    /// Removes the chains that `retention` does not keep.
    ///
    /// If the storage refuses to remove one chain, this removes the others and then fails.
    pub(crate) fn prune(
        &self,
        retention: BackupRetention,
        dry_run: bool,
        progress: OnProgress<'_>,
    ) -> Result<Pruned, Error> {
        let mut pruned = Pruned { dry_run, ..Pruned::default() };
        if self.chains.is_empty() {
            return Ok(pruned);
        }
        let plan = self.plan(retention, progress)?;
        let mut refusal = None;
        // Returns whether the chain is gone.
        let mut remove = |chain: &Chain| match pruned.remove(chain) {
            Err(error) if error.is_permanent() => {
                refusal.get_or_insert(error);
                Ok(false)
            }
            result => result.map(|()| true),
        };
        for chain in plan.abandoned {
            // Remove the chain only if its head is unchanged, because the plan can be minutes old.
            let current = Chain::load(chain.store.clone(), chain.name.clone(), chain.number)?;
            if current.head == chain.head {
                remove(chain)?;
            }
        }
        let mut kept = Vec::new();
        let mut is_hole_recorded = dry_run;
        for (chain, stays) in plan.expired {
            if stays {
                kept.push(chain);
                continue;
            }
            let leaves_hole = !kept.is_empty();
            if leaves_hole && !is_hole_recorded {
                is_hole_recorded = unless_full(record_hole(plan.kept[0], self.newest_number()))?;
            }
            if !is_absent(chain) && !remove(chain)? {
                kept.push(chain);
            }
            // If the storage was too full to record the hole, try again now that the removal has
            // made room.
            if leaves_hole && !is_hole_recorded {
                is_hole_recorded = unless_full(record_hole(plan.kept[0], self.newest_number()))?;
            }
        }
        let kept = kept.into_iter().chain(plan.kept).filter(|chain| !is_absent(chain));
        pruned.kept = kept.map(|chain| chain.name.clone()).collect();
        pruned.unfinished = plan.unfinished;
        pruned.warnings = plan.warnings;
        pruned.protections = plan.protections;
        refusal.map_or(Ok(pruned), Err)
    }
}

impl Pruned {
    fn remove(&mut self, chain: &Chain) -> Result<(), Error> {
        let files = own_files(chain)?;
        if !files.is_empty() {
            self.removed.push(chain.name.clone());
        }
        self.size_bytes += files.values().sum::<u64>();
        if self.dry_run { Ok(()) } else { remove(chain, files) }
    }
}

/// Removes a chain that this process has begun and will not finish.
pub(super) fn remove_unfinished(store: &Arc<dyn BackupStore>, name: String) -> Result<(), Error> {
    let number = chain_number(&name).expect("this process chose the name");
    let chain = Chain::load(store.clone(), name, number)?;
    remove(&chain, own_files(&chain)?)
}

/// Returns whether this is the entry of a missing chain, which has a made-up name.
fn is_absent(chain: &Chain) -> bool {
    chain_number(&chain.name).is_none()
}

/// Records that the chains before `first` are absent on purpose.
fn record_hole(first: &Chain, newest: u64) -> Result<(), Error> {
    if finding(read_pruned_before(&*first.store, newest))?.unwrap_or(0) >= first.number {
        return Ok(());
    }
    let marker = Header { sequence: first.number, ..Header::naming(kind::PRUNED, "") };
    first.store.write(PRUNED_BEFORE, &mut &marker.to_file(&[])[..]).map(drop)
}

/// Returns `false` if a write failed for lack of space. Removal goes on, because it makes room.
fn unless_full<T>(written: Result<T, Error>) -> Result<bool, Error> {
    match written {
        Err(error) if error.is_out_of_space() => Ok(false),
        other => other.map(|_| true),
    }
}

/// Returns the names and sizes of the files that a writer put into the chain's directory.
pub(super) fn own_files(chain: &Chain) -> Result<BTreeMap<String, u64>, Error> {
    let mut files = BTreeMap::new();
    for (name, size) in chain.store.list(&chain.name)? {
        let is_chain_file = match (changes_number(&name), &chain.head) {
            (Some(sequence), Some(head)) if sequence <= head.sequence => true,
            (Some(sequence), _) => finding(chain.file(sequence))?.is_ok(),
            (None, head) => {
                is_snapshot(&name) || (name == HEAD && head.is_some()) || is_partial(&name)
            }
        };
        if is_chain_file {
            files.insert(name, size);
        }
    }
    Ok(files)
}

/// Returns whether `name` is the temporary name of a file that a killed writer did not publish.
fn is_partial(name: &str) -> bool {
    let random = name.strip_prefix("etcdkit-").and_then(|rest| rest.strip_suffix(".part"));
    random.is_some_and(|random| random.len() == 6)
}

/// Marks the chain as pruned first, so that an interrupted removal does not look like damage.
///
/// The chain stays usable if the storage refuses to remove its files.
fn remove(chain: &Chain, mut files: BTreeMap<String, u64>) -> Result<(), Error> {
    let Chain { store, name, .. } = chain;
    files.remove(HEAD);
    let names = Vec::from_iter(files.into_keys());
    let Some(head) = &chain.head else { return store.remove(name, &names) };
    store.remove(name, &[PROBE.to_owned()])?;
    let head_name = format!("{name}/{HEAD}");
    // Keep the bytes of the head, to restore it if the removal is refused. An encrypted head cannot
    // be written again without the key.
    let original = if chain.is_encrypted() {
        store.read(&head_name)?.unwrap_or_default()
    } else {
        head.to_file(&[])
    };
    let marker = Header { sequence: head.sequence, ..Header::naming(kind::PRUNED, name) };
    unless_full(store.write(&head_name, &mut &marker.to_file(&[])[..]))?;
    if let Err(error) = store.remove(name, &names) {
        // Restore the head if no file could be removed. The probe does not reveal a rule that
        // protects only some files.
        if error.is_permanent() {
            let left = store.list(name)?;
            if names.iter().all(|name| left.contains_key(name)) {
                store.write(&head_name, &mut &original[..])?;
            }
        }
        return Err(error);
    }
    store.remove(name, &[HEAD.to_owned()])
}

#[cfg(test)]
mod tests {
    use std::io::ErrorKind::StorageFull;
    use std::io::Read;
    use std::path::Path;

    use super::*;
    use crate::backup::storage::Download;
    use crate::backup::{BackupKeyring, StorageEnvironment};

    struct FullDisk(Arc<dyn BackupStore>);

    impl BackupStore for FullDisk {
        fn list(&self, directory: &str) -> Result<BTreeMap<String, u64>, Error> {
            self.0.list(directory)
        }

        fn open(&self, name: &str) -> Result<Option<Download>, Error> {
            self.0.open(name)
        }

        fn create(&self, name: &str, _: &[u8]) -> Result<bool, Error> {
            Err(Error::io(name)(StorageFull.into()))
        }

        fn write(&self, name: &str, _: &mut dyn Read) -> Result<u64, Error> {
            Err(Error::io(name)(StorageFull.into()))
        }

        fn remove(&self, directory: &str, names: &[String]) -> Result<(), Error> {
            self.0.remove(directory, names)
        }
    }

    /// Returns a backup of two equal chains. The first is a copy in `directory`.
    fn two_chains(directory: &Path) -> BackupCatalog {
        let open =
            |path: &Path| BackupCatalog::open(path, None, &StorageEnvironment::new()).unwrap();
        let fixture = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/backup-v1");
        let newest = open(&fixture).chains.remove(0);
        let (from, to) = (fixture.join(&newest.name), directory.join(&newest.name));
        std::fs::create_dir(&to).unwrap();
        for name in newest.store.list(&newest.name).unwrap().keys() {
            std::fs::copy(from.join(name), to.join(name)).unwrap();
        }
        let mut backup = open(directory);
        backup.chains.push(newest);
        backup.end_problem = None;
        backup
    }

    fn remove_first(backup: &BackupCatalog) {
        remove(&backup.chains[0], own_files(&backup.chains[0]).unwrap()).unwrap();
    }

    #[test]
    fn a_chain_is_removed_from_a_full_disk() {
        let directory = tempfile::tempdir().unwrap();
        let mut backup = two_chains(directory.path());
        backup.chains[0].store = Arc::new(FullDisk(backup.chains[0].store.clone()));
        remove_first(&backup);
        assert_eq!(directory.path().read_dir().unwrap().count(), 0);
    }

    #[test]
    fn a_chain_that_is_pruned_during_a_check_is_not_damaged() {
        let directory = tempfile::tempdir().unwrap();
        let backup = two_chains(directory.path());
        remove_first(&backup);
        for listing in
            [backup.list(), backup.verify(&BackupKeyring::default(), directory.path(), &|_, _| {})]
        {
            let listing = listing.unwrap();
            assert_eq!((listing.chains.len(), listing.problems), (1, Vec::new()));
        }
    }
}
