//! The chains that readers skip: those that are unfinished, and those that are partly pruned.

use serde::Serialize;

use super::chain::Chain;
use super::error::finding;
use super::format::{ENCRYPTED_SNAPSHOT, changes_number, is_snapshot};
use super::prune::own_files;
use super::{BackupCatalog, Error};

#[derive(Debug, Serialize)]
pub(crate) struct Unfinished {
    pub(crate) name: String,
    pub(crate) size_bytes: u64,
    /// `None` if the chain has no complete file with data.
    pub(crate) encrypted: Option<bool>,
    /// No recorder can finish this chain any more.
    pub(crate) abandoned: bool,
}

impl BackupCatalog {
    /// Returns whether the stored files prove that no recorder can finish `leftover`.
    ///
    /// Its age proves nothing, because a recorder can wait out an outage of any length.
    pub(super) fn is_abandoned(&self, leftover: &Chain) -> bool {
        let Some(newest) = self.chains.last() else { return false };
        let Ok(end) = newest.end() else { return leftover.number < newest.number };
        // A writer gives up when it finds a finished chain with the same or a higher number.
        if leftover.number <= newest.number {
            return true;
        }
        // It also gives up when it stops, or when another process extends the previous chain.
        let Some(began) = leftover.head.as_ref().map(|head| &head.state) else { return false };
        // Conclude nothing from a state with a revision, because it describes this chain and not
        // the previous one.
        if began.revision != 0 {
            return false;
        }
        let (Some(writer), Some(last)) = (began.writer, end.state.writer) else { return false };
        leftover.number == newest.number + 1
            && end.state.time > began.time
            && (last.id != writer.id || !last.is_running)
    }

    pub(super) fn unfinished(&self) -> Result<Vec<Unfinished>, Error> {
        let mut all = Vec::new();
        for chain in &self.leftovers {
            let (size_bytes, encrypted) = match describe(chain) {
                // Skip a directory that is empty, or that has only files of the user.
                Ok((0, _)) => continue,
                Err(error) if error.is_permanent() => (0, None),
                described => described?,
            };
            let name = chain.name.clone();
            let abandoned = self.is_abandoned(chain);
            all.push(Unfinished { name, size_bytes, encrypted, abandoned });
        }
        Ok(all)
    }
}

/// Returns the size of a chain's files, and whether they are encrypted.
fn describe(chain: &Chain) -> Result<(u64, Option<bool>), Error> {
    let files = chain.store.list(&chain.name)?;
    if let Some(name) = files.keys().find(|name| is_snapshot(name)) {
        return Ok((files.values().sum(), Some(name == ENCRYPTED_SNAPSHOT)));
    }
    let files = own_files(chain)?;
    let first = files.keys().find_map(|name| changes_number(name));
    let file = first.map(|sequence| finding(chain.file(sequence))).transpose()?;
    let encrypted = file.and_then(Result::ok).map(|file| file.header.origin.encryption.is_some());
    Ok((files.values().sum(), encrypted))
}
