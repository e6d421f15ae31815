//! Removes old chains.

use std::collections::BTreeMap;
use std::io::ErrorKind::{QuotaExceeded, StorageFull};

use super::chain::Chain;
use super::error::finding;
use super::format::{HEAD, Header, SNAPSHOT, chain_number, changes_number, kind};
use super::{Backup, Error, OnProgress, Time};

/// A chain stays if either rule keeps it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Retention {
    /// The number of newest chains to keep. One is always kept.
    pub(crate) chains: usize,
    /// Keep what a restore to this time or a later one needs.
    pub(crate) since: Option<Time>,
}

#[derive(Debug, serde::Serialize)]
pub(crate) struct Pruned {
    dry_run: bool,
    pub(crate) removed: Vec<String>,
    pub(crate) size_bytes: u64,
    pub(crate) kept: Vec<String>,
}

impl Backup {
    pub(crate) fn prune(
        &self,
        retention: Retention,
        dry_run: bool,
        progress: OnProgress<'_>,
    ) -> Result<Pruned, Error> {
        let (old, kept) = self.chains.split_at(self.first_kept(retention).min(self.furthest()));
        let newest = kept.last().expect("the newest chain is kept");
        if !old.is_empty()
            && let Some(problem) = newest.scan(progress)?.problem
        {
            return Err(Error::Damaged(format!(
                "nothing was removed, because the newest chain is damaged: {problem}\n\
                 hint: start a new chain with `ekctl backup run --once --full`"
            )));
        }
        let kept = kept.iter().map(|chain| chain.name.clone()).collect();
        let mut pruned = Pruned { dry_run, removed: Vec::new(), size_bytes: 0, kept };
        // A writer may still be uploading a chain with a higher number.
        let abandoned = self.leftovers.iter().filter(|chain| chain.number < newest.number);
        // The entry of a missing chain has a made-up name.
        for chain in abandoned.chain(old).filter(|chain| chain_number(&chain.name).is_some()) {
            let files = own_files(chain)?;
            if !files.is_empty() {
                pruned.removed.push(chain.name.clone());
            }
            pruned.size_bytes += files.values().sum::<u64>();
            if !dry_run {
                remove(chain, files)?;
            }
        }
        Ok(pruned)
    }

    fn first_kept(&self, retention: Retention) -> usize {
        let newest = self.chains.len() - 1;
        let present = (0..=newest).rev().filter(|index| self.chains[*index].head.is_some());
        let by_count = present.take(retention.chains).last().unwrap_or(newest);
        let Some(since) = retention.since else { return by_count };
        // A time between two chains is restored from the earlier one.
        let is_needed = |pair: &[Chain]| {
            pair[0].head.as_ref().is_some_and(|head| head.state.time >= since.0)
                || pair[1].head.as_ref().is_some_and(|next| next.origin.time > since.0)
        };
        self.chains.windows(2).position(is_needed).unwrap_or(newest).min(by_count)
    }
}

/// Returns the names and sizes of the files that a writer put into the chain's directory.
fn own_files(chain: &Chain) -> Result<BTreeMap<String, u64>, Error> {
    let mut files = BTreeMap::new();
    for (name, size) in chain.store.list(&chain.name)? {
        let is_own = match (changes_number(&name), &chain.head) {
            (Some(sequence), Some(head)) if sequence <= head.sequence => true,
            (Some(sequence), _) => finding(chain.file(sequence))?.is_ok(),
            (None, head) => name == SNAPSHOT || name == HEAD && head.is_some() || is_partial(&name),
        };
        if is_own {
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
fn remove(chain: &Chain, mut files: BTreeMap<String, u64>) -> Result<(), Error> {
    files.remove(HEAD);
    let names = Vec::from_iter(files.into_keys());
    let Some(head) = &chain.head else { return chain.store.remove(&chain.name, &names) };
    let marker = Header { sequence: head.sequence, ..Header::naming(kind::PRUNED, &chain.name) };
    match chain.store.write(&format!("{}/{HEAD}", chain.name), &mut &marker.to_file(&[])[..]) {
        // Removal goes on without the marker, because that is what frees a full disk.
        Err(Error::Io { source, .. }) if matches!(source.kind(), StorageFull | QuotaExceeded) => {}
        other => _ = other?,
    }
    chain.store.remove(&chain.name, &names)?;
    chain.store.remove(&chain.name, &[HEAD.to_owned()])
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::path::Path;
    use std::sync::Arc;

    use super::*;
    use crate::backup::Environment;
    use crate::backup::storage::{Download, Store};

    struct FullDisk(Arc<dyn Store>);

    impl Store for FullDisk {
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
    fn two_chains(directory: &Path) -> Backup {
        let open = |path: &Path| Backup::open(path, None, &Environment::new()).unwrap();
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

    fn remove_first(backup: &Backup) {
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
        for listing in [backup.list(), backup.verify(directory.path(), &|_, _| {})] {
            let listing = listing.unwrap();
            assert_eq!((listing.chains.len(), listing.problems), (1, Vec::new()));
        }
    }
}
