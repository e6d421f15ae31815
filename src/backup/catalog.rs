//! Finds the chains of a backup, and those that should be there but are not.

use std::path::Path;
use std::sync::Arc;

use super::Error;
use super::chain::{Chain, misplaced, missing};
use super::error::finding;
use super::format::{self, LATEST, chain_number, kind};
use super::storage::{self, Environment, Store};
use crate::disk::parent_of;

/// The chains at one location.
pub(crate) struct Backup {
    /// Oldest first. A chain that is known to be missing has an entry without a head.
    pub(super) chains: Vec<Chain>,
    /// The chains that are unfinished or partly pruned.
    pub(super) leftovers: Vec<Chain>,
    /// Why there may have been a newer chain.
    pub(super) end_problem: Option<String>,
}

/// Returns the name of the chain that was last recorded as the newest.
pub(super) fn read_latest(store: &dyn Store) -> Result<String, Error> {
    let (header, _) = format::decode(LATEST, &store.read(LATEST)?.ok_or_else(|| missing(LATEST))?)?;
    if header.kind == kind::LATEST { Ok(header.origin.name) } else { Err(misplaced(LATEST)) }
}

/// Returns the last component of `location` if that is the name of a chain.
pub(super) fn chain_in(location: &Path) -> Option<&str> {
    location.file_name()?.to_str().filter(|name| chain_number(name).is_some())
}

impl Backup {
    /// Opens a backup with at least one chain. `chain` or the location itself may select just one.
    pub(crate) fn open(
        location: &Path,
        chain: Option<&str>,
        environment: &Environment,
    ) -> Result<Self, Error> {
        let root = if chain_in(location).is_some() { parent_of(location) } else { location };
        let mut backup = Self::load(&storage::open(root, environment)?)?;
        let root = root.display();
        if backup.chains.is_empty() {
            return Err(Error::Invalid(format!(
                "found no backup at {root}\nhint: give the location that `ekctl backup run` writes to"
            )));
        }
        for wanted in chain.into_iter().chain(chain_in(location)) {
            backup
                .chains
                .retain(|chain| chain.name == wanted || wanted.parse() == Ok(chain.number));
            (backup.leftovers, backup.end_problem) = (Vec::new(), None);
            if backup.chains.len() != 1 {
                return Err(Error::Invalid(format!(
                    "{wanted:?} does not name one chain of {root}\n\
                     hint: `ekutl backup list` shows the names"
                )));
            }
        }
        Ok(backup)
    }

    pub(super) fn load(store: &Arc<dyn Store>) -> Result<Self, Error> {
        // A writer updates this file last, so reading it first cannot show a chain as missing.
        let latest = finding(read_latest(&**store))?;
        let mut names = store.list("")?;
        names.extend(latest.iter().map(|name| (name.clone(), 0)));
        let mut found = Vec::new();
        for name in names.into_keys() {
            if let Some(number) = chain_number(&name) {
                found.push(Chain::load(store.clone(), name, number)?);
            }
        }
        let end_problem = latest.clone().err();
        let mut backup = Self { chains: Vec::new(), leftovers: Vec::new(), end_problem };
        for chain in &found {
            if chain.is_pruned() || is_unfinished(chain, &found, latest.as_deref().ok()) {
                backup.leftovers.push(chain.clone());
                continue;
            }
            let expected = backup.chains.last().map(|previous| previous.number + 1);
            if let Some(number) = expected.filter(|number| *number < chain.number) {
                let name = format!("chain-{number:08}");
                let end_problem = Some(missing(&name).to_string());
                backup.chains.push(Chain {
                    store: store.clone(),
                    name,
                    number,
                    head: None,
                    end_problem,
                });
            }
            backup.chains.push(chain.clone());
        }
        Ok(backup)
    }

    /// Returns the index of the chain with the latest data.
    ///
    /// A chain records while the next snapshot is stored, and stays ahead until that one catches up.
    pub(super) fn furthest(&self) -> usize {
        if let [.., Chain { head: Some(previous), .. }, Chain { head: Some(newest), .. }] =
            &self.chains[..]
            && previous.origin.history == newest.origin.history
            && previous.state.revision > newest.state.revision
            && previous.state.time > newest.state.time
        {
            return self.chains.len() - 2;
        }
        self.chains.len() - 1
    }

    /// Returns whether `prune` has begun to remove the chain at `index` since it was loaded.
    pub(super) fn is_pruned_since(&self, index: usize) -> Result<bool, Error> {
        let Chain { store, name, number, head, .. } = &self.chains[index];
        if head.is_none() || index + 1 == self.chains.len() {
            return Ok(false);
        }
        let current = Chain::load(store.clone(), name.clone(), *number)?;
        Ok(current.is_pruned() || current.head.is_none())
    }

    /// Adds the last restorable revision to an error about damage in the chain at `index`.
    pub(super) fn explain(&self, error: Error, index: usize) -> Error {
        let Error::Damaged(problem) = error else { return error };
        for chain in self.chains[..=index].iter().rev() {
            let revision = match chain.scan(&|_, _| {}).map(|extent| extent.intact) {
                Ok(Some(head)) => head.state.revision,
                Ok(None) => continue,
                Err(error) => return Error::Damaged(format!("{problem}; {error}")),
            };
            return Error::Damaged(with_last_restorable(&problem, chain, revision));
        }
        Error::Damaged(format!(
            "{problem}; there is no restorable revision before it\n\
             hint: `ekutl backup verify` checks every chain"
        ))
    }
}

/// Adds to `problem` what can be restored instead.
pub(super) fn with_last_restorable(problem: &str, chain: &Chain, revision: i64) -> String {
    format!(
        "{problem}; the last restorable revision is {revision}\n\
         hint: run `ekutl backup restore` with --chain {} --to-rev {revision}",
        chain.name
    )
}

/// Returns whether a chain never got its head, as opposed to having lost it.
fn is_unfinished(chain: &Chain, all: &[Chain], latest: Option<&str>) -> bool {
    if chain.end_problem.is_none() || latest == Some(&chain.name) {
        return false;
    }
    let is_newer = latest.and_then(chain_number).is_some_and(|latest| chain.number > latest);
    let is_replaced =
        all.iter().any(|other| other.number == chain.number && other.end_problem.is_none());
    chain.head.as_ref().is_none_or(|head| head.sequence == 0 && (is_newer || is_replaced))
}
