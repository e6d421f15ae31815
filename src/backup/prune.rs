//! Removes old chains.

use std::collections::BTreeMap;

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
        for chain in abandoned.chain(old) {
            let files = own_files(chain)?;
            if files.is_empty() {
                continue;
            }
            pruned.removed.push(chain.name.clone());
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
    // The entry of a missing chain has a made-up name.
    if chain_number(&chain.name).is_none() {
        return Ok(files);
    }
    for (name, size) in chain.store.list(&chain.name)? {
        let is_own = match (changes_number(&name), &chain.head) {
            (Some(sequence), Some(head)) if sequence <= head.sequence => true,
            (Some(sequence), _) => finding(chain.file(sequence))?.is_ok(),
            (None, head) => name == SNAPSHOT || name == HEAD && head.is_some(),
        };
        if is_own {
            files.insert(name, size);
        }
    }
    Ok(files)
}

/// Marks the chain as pruned first, so that an interrupted removal does not look like damage.
fn remove(chain: &Chain, mut files: BTreeMap<String, u64>) -> Result<(), Error> {
    files.remove(HEAD);
    let names = Vec::from_iter(files.into_keys());
    let Some(head) = &chain.head else { return chain.store.remove(&chain.name, &names) };
    let marker = Header { sequence: head.sequence, ..Header::naming(kind::PRUNED, &chain.name) };
    chain.store.write(&format!("{}/{HEAD}", chain.name), &mut &marker.to_file(&[])[..])?;
    chain.store.remove(&chain.name, &names)?;
    chain.store.remove(&chain.name, &[HEAD.to_owned()])
}
