//! Finds the chains of a backup, and those that should be there but are not.
//!
//! | term | meaning |
//! |---|---|
//! | finished | The chain has caught up, and its writer has stored a real `head`. |
//! | unfinished | The chain never got a real `head`. Its writer may still be working on it. |
//! | pruned | The chain's `head` tells readers to skip it. `prune` writes that first. |
//! | remnant | The directory has change files, but no snapshot and no `head`. It is unfinished. |
//! | leftover | An unfinished or pruned chain. `list` shows it, and `prune` removes it. |
//! | absent | No finished chain has this number, which lies between two that do. |
//! | missing | The chain is absent, and `etcdkit-pruned` does not explain that. This is damage. |

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use super::chain::{Chain, misplaced, missing};
use super::error::finding;
use super::format::{self, Header, LATEST, PRUNED_BEFORE, chain_number, kind};
use super::storage::{self, BackupStore, StorageEnvironment};
use super::{BackupKeyring, Error};
use crate::base::diagnostic::Diagnostic;
use crate::base::disk::parent_of;

/// The chains at one location.
#[derive(Default)]
pub(crate) struct BackupCatalog {
    /// Oldest first. A chain that is known to be missing has an entry without a head.
    pub(super) chains: Vec<Chain>,
    /// The chains that are unfinished or partly pruned.
    pub(super) leftovers: Vec<Chain>,
    /// Why there may have been a newer chain.
    pub(super) end_problem: Option<String>,
    /// `etcdkit-latest` or a loaded chain is encrypted.
    pub(super) is_encrypted: bool,
}

/// Returns the name of the chain that was last recorded as the newest, and whether it is encrypted.
pub(super) fn read_latest(store: &dyn BackupStore) -> Result<(String, bool), Error> {
    let (header, _) = format::decode(LATEST, &store.read(LATEST)?.ok_or_else(|| missing(LATEST))?)?;
    if header.kind != kind::LATEST {
        return Err(misplaced(LATEST));
    }
    Ok((header.origin.name, header.origin.encryption.is_some()))
}

/// Returns the number below which an absent chain was pruned, and is not missing.
///
/// `newest` is the highest chain number. A file with a higher number is left from an earlier backup.
pub(super) fn read_pruned_before(store: &dyn BackupStore, newest: u64) -> Result<u64, Error> {
    let content = match store.read(PRUNED_BEFORE) {
        // The file can be as old as a chain, so its KMS key can be disabled too.
        Err(error) if error.is_permanent() => {
            store.list("")?;
            return Err(Error::damaged(error.diagnostic().to_line()));
        }
        content => content?,
    };
    let Some(content) = content else { return Ok(0) };
    let (header, _) = format::decode(PRUNED_BEFORE, &content)?;
    if header.kind != kind::PRUNED || !header.origin.name.is_empty() {
        return Err(misplaced(PRUNED_BEFORE));
    }
    Ok(if header.sequence <= newest { header.sequence } else { 0 })
}

/// Returns the last component of `location` if that is the name of a chain.
pub(super) fn chain_in(location: &Path) -> Option<&str> {
    location.file_name()?.to_str().filter(|name| chain_number(name).is_some())
}

impl BackupCatalog {
    /// Opens a backup with at least one chain. `chain` or the location itself may select just one.
    pub(crate) fn open(
        location: &Path,
        chain: Option<&str>,
        environment: &StorageEnvironment,
    ) -> Result<Self, Error> {
        let root = if chain_in(location).is_some() { parent_of(location) } else { location };
        let store = storage::open(root, environment)?;
        let wanted = Vec::from_iter(chain.into_iter().chain(chain_in(location)));
        if wanted.is_empty() {
            Self::load(&store)?.require_chain(root)
        } else {
            Self::load_one(&store, root, &wanted)
        }
    }

    /// Like [`BackupCatalog::open`], but with only the chain that has the latest data and any newer
    /// one.
    pub(crate) fn open_newest(
        location: &Path,
        environment: &StorageEnvironment,
    ) -> Result<Self, Error> {
        if chain_in(location).is_some() {
            return Self::open(location, None, environment);
        }
        let store = storage::open(location, environment)?;
        let mut backup = Self::load_newest(&store)?.require_chain(location)?;
        backup.chains.drain(..backup.furthest());
        Ok(backup)
    }

    fn require_chain(self, root: &Path) -> Result<Self, Error> {
        if !self.chains.is_empty() {
            return Ok(self);
        }
        let unfinished = Vec::from_iter(self.unfinished()?.into_iter().map(|chain| {
            let data = if chain.encrypted == Some(false) { " (not encrypted)" } else { "" };
            chain.name + data
        }));
        if unfinished.is_empty() {
            return Err(no_backup(root));
        }
        let root = root.display();
        let names = unfinished.join(", ");
        Err(Error::invalid(format!("found no backup at {root}, only the unfinished {names}")))
    }

    pub(super) fn load(store: &Arc<dyn BackupStore>) -> Result<Self, Error> {
        Self::load_last(store, usize::MAX)
    }

    /// Like [`BackupCatalog::load`], but with only the newest two chains. It reads no older chain.
    ///
    /// The result suffices for [`BackupCatalog::furthest`], but not for [`BackupCatalog::prune`].
    pub(super) fn load_newest(store: &Arc<dyn BackupStore>) -> Result<Self, Error> {
        Self::load_last(store, 2)
    }

    fn load_last(store: &Arc<dyn BackupStore>, count: usize) -> Result<Self, Error> {
        // A writer updates this file last, so reading it first cannot show a chain as missing.
        let latest = finding(read_latest(&**store))?;
        let mut backup = Self {
            end_problem: latest.clone().err(),
            is_encrypted: matches!(latest, Ok((_, true))),
            ..Self::default()
        };
        let latest = latest.as_ref().ok().map(|(name, _)| &**name);
        for (number, names) in chain_names(&**store, latest)?.into_iter().rev() {
            if backup.chains.len() >= count {
                break;
            }
            backup.prepend(store, number, names, latest)?;
        }
        backup.mark_holes(store)?;
        backup.chains.drain(..backup.chains.len().saturating_sub(count));
        Ok(backup)
    }

    /// Loads the chain that each of `wanted` names. It reads no chain with another number.
    fn load_one(store: &Arc<dyn BackupStore>, root: &Path, wanted: &[&str]) -> Result<Self, Error> {
        let latest = match read_latest(&**store) {
            Err(error @ Error::Io { .. }) if !error.is_permanent() => return Err(error),
            result => result.ok().map(|(name, _)| name),
        };
        let mut names = chain_names(&**store, latest.as_deref())?;
        if names.is_empty() {
            return Err(no_backup(root));
        }
        let mut backup = Self::default();
        if let Some(number) = chain_number(wanted[0]).or(wanted[0].parse().ok()) {
            let names = names.remove(&number).unwrap_or_default();
            backup.prepend(store, number, names, latest.as_deref())?;
            backup.leftovers.clear();
        }
        for wanted in wanted {
            backup
                .chains
                .retain(|chain| chain.name == *wanted || wanted.parse() == Ok(chain.number));
            if backup.chains.len() != 1 {
                return Err(Error::invalid(
                    Diagnostic::new(format!(
                        "{wanted:?} does not name one chain of {}",
                        root.display()
                    ))
                    .hint("`ekutl backup list` shows the names"),
                ));
            }
        }
        Ok(backup)
    }

    /// Loads all chains with one number, and puts them before the others.
    fn prepend(
        &mut self,
        store: &Arc<dyn BackupStore>,
        number: u64,
        names: BTreeSet<String>,
        latest: Option<&str>,
    ) -> Result<(), Error> {
        let load = |name| Chain::load(store.clone(), name, number);
        let found = names.into_iter().map(load).collect::<Result<Vec<_>, _>>()?;
        for chain in found.iter().rev() {
            let is_leftover = chain.is_pruned() || is_unfinished(chain, &found, latest);
            self.is_encrypted |= !is_leftover && chain.is_encrypted();
            let list = if is_leftover { &mut self.leftovers } else { &mut self.chains };
            list.insert(0, chain.clone());
        }
        Ok(())
    }

    /// Adds an entry for each hole in the chain numbers, unless `prune` made the hole.
    fn mark_holes(&mut self, store: &Arc<dyn BackupStore>) -> Result<(), Error> {
        let is_hole = |chains: &[Chain], at: usize| chains[at - 1].number + 1 < chains[at].number;
        let holes = Vec::from_iter((1..self.chains.len()).filter(|at| is_hole(&self.chains, *at)));
        if holes.is_empty() {
            return Ok(());
        }
        // `prune` writes this file first, so reading it last cannot show a chain as missing.
        let marker = finding(read_pruned_before(&**store, self.newest_number()))?;
        // If the file is damaged, the pruned chains count as missing until `prune` replaces it.
        let pruned_before = *marker.as_ref().unwrap_or(&0);
        let doubt = marker.err().map(|cause| format!(", or was pruned ({cause})"));
        let doubt = doubt.unwrap_or_default();
        for index in holes.into_iter().rev() {
            let expected = self.chains[index - 1].number + 1;
            let number = expected.max(pruned_before);
            if number < self.chains[index].number {
                let mut absent = Chain::new(store.clone(), format!("chain-{number:08}"), number);
                absent.end_problem = Some(format!("{}{doubt}", missing(&absent.name)));
                self.chains.insert(index, absent);
            }
            self.chains[index].follows_pruned = expected < pruned_before;
        }
        Ok(())
    }

    pub(super) fn newest_number(&self) -> u64 {
        self.chains.last().map_or(0, |chain| chain.number)
    }

    /// Returns the history of the chain with `number`, if the head of a later chain implies it.
    ///
    /// A history is named after its first chain, and has every chain from there to its last one.
    pub(super) fn implied_history(&self, number: u64) -> Option<&str> {
        let later = self.chains.iter().filter(|chain| chain.number > number);
        let history = &later.flat_map(|chain| &chain.head).next()?.origin.history;
        (chain_number(history)? <= number).then_some(history)
    }

    /// Returns the index of the chain with the latest data.
    ///
    /// That is usually the newest chain. But a recorder keeps extending the previous chain while
    /// it uploads a snapshot, so the previous chain can end at a later revision.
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
        Ok(current.is_pruned() || (current.head.is_none() && !current.is_unreadable))
    }

    /// Adds the last restorable revision to an error about damage in the chain at `index`.
    pub(super) fn explain(&self, error: Error, index: usize) -> Error {
        self.explain_with(error, index, &BackupKeyring::default())
    }

    /// Like [`BackupCatalog::explain`], but decrypts the chains for which `keyring` has an
    /// identity.
    pub(super) fn explain_with(
        &self,
        error: Error,
        index: usize,
        keyring: &BackupKeyring,
    ) -> Error {
        let Error::Damaged(problem) = error else { return error };
        let problem = problem.to_string();
        let mut best: Option<(&Chain, Header)> = None;
        for chain in self.chains[..=index].iter().rev() {
            // Go on to an earlier chain only if it has the same history and ends later.
            let is_ahead = |found: &Header| {
                chain.head.as_ref().is_some_and(|head| {
                    head.origin.history == found.origin.history
                        && head.state.revision > found.state.revision
                })
            };
            if best.as_ref().is_some_and(|(_, found)| !is_ahead(found)) {
                break;
            }
            let scanned = match chain.unlock(keyring) {
                Ok(unlocked) => unlocked.scan(&|_, _| {}),
                Err(Error::Damaged(_)) => continue,
                Err(_) => chain.scan(&|_, _| {}),
            };
            let intact = match scanned {
                Ok(extent) => extent.intact,
                Err(error) => return Error::damaged(format!("{problem}; {error}")),
            };
            let reached = best.as_ref().map(|(_, found)| found.state.revision);
            if let Some(head) = intact.filter(|head| Some(head.state.revision) > reached) {
                best = Some((chain, head));
            }
        }
        if let Some((chain, head)) = best {
            return Error::damaged(with_last_restorable(&problem, chain, head.state.revision));
        }
        Error::damaged(
            Diagnostic::new(format!("{problem}; there is no restorable revision before it"))
                .hint("`ekutl backup verify` checks every chain"),
        )
    }
}

/// Returns the names of the chain directories, and `latest`, by chain number.
fn chain_names(
    store: &dyn BackupStore,
    latest: Option<&str>,
) -> Result<BTreeMap<u64, BTreeSet<String>>, Error> {
    let mut names = BTreeMap::<_, BTreeSet<_>>::new();
    for name in store.list("")?.into_keys().chain(latest.map(str::to_owned)) {
        if let Some(number) = chain_number(&name) {
            names.entry(number).or_default().insert(name);
        }
    }
    Ok(names)
}

fn no_backup(root: &Path) -> Error {
    Error::invalid(
        Diagnostic::new(format!("found no backup at {}", root.display()))
            .hint("give the location that `ekctl backup run` writes to"),
    )
}

/// Adds to `problem` what can be restored instead.
pub(super) fn with_last_restorable(problem: &str, chain: &Chain, revision: i64) -> Diagnostic {
    Diagnostic::new(format!("{problem}; the last restorable revision is {revision}"))
        .hint(format!("run `ekutl backup restore` with --chain {} --to-rev {revision}", chain.name))
}

/// Returns whether a chain never got its head, as opposed to having lost it.
fn is_unfinished(chain: &Chain, all: &[Chain], latest: Option<&str>) -> bool {
    if chain.end_problem.is_none() || latest == Some(&chain.name) {
        return false;
    }
    // If a remnant was once a finished chain, its number is absent, so the loss is still reported.
    if chain.is_remnant {
        return true;
    }
    let is_newer = latest.and_then(chain_number).is_some_and(|latest| chain.number > latest);
    // An attempt that never caught up has the head of a pruned chain, and replaces nothing.
    let is_replaced = all.iter().any(|other| {
        other.number == chain.number && other.end_problem.is_none() && !other.is_pruned()
    });
    if chain.is_unreadable && chain.head.is_none() {
        return is_replaced;
    }
    chain.head.as_ref().is_none_or(|head| head.sequence == 0 && (is_newer || is_replaced))
}
