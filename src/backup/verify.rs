//! Replays each chain and compares it with the hashes that the server computed.

use std::path::Path;

use super::chain::{Chain, Extent};
use super::list::Hashes;
use super::restore::with_replay;
use super::{BackupCatalog, BackupKeyring, BackupListing, Error, OnProgress};
use crate::inspect::hashkv_after_compaction;

impl BackupCatalog {
    /// Replays every chain and compares its hashes with the server's. If `keyring` cannot decrypt a
    /// chain, only that chain's digests are checked.
    ///
    /// Fails if `keyring` has an identity that cannot decrypt the newest encrypted chain. An older
    /// chain does not cause this failure, because it may need a retired key.
    pub(crate) fn verify(
        &self,
        keyring: &BackupKeyring,
        temporary: &Path,
        progress: OnProgress<'_>,
    ) -> Result<BackupListing, Error> {
        if keyring.has_identity()
            && let Some(newest) = self.chains.iter().rfind(|chain| chain.is_encrypted())
            && let Err(error @ Error::Identity(_)) = newest.unlock(keyring)
        {
            return Err(error);
        }
        let mut listing = BackupListing::new(self)?;
        let mut before = 0;
        let total = self.chains.iter().map(Chain::bytes).sum();
        for (index, chain) in self.chains.iter().enumerate() {
            let progress = |done, _| progress(before + done, total);
            let unusable = |problem: String| Extent { intact: None, problem: Some(problem) };
            match chain.unlock(keyring) {
                Ok(chain) => match compare(&chain, temporary, &progress) {
                    Ok((hashes, mismatch)) => {
                        listing.add(&chain, chain.whole(), Some(hashes));
                        listing.problems.extend(mismatch);
                    }
                    // Such content has a correct checksum, but cannot be replayed.
                    Err(Error::Invalid(problem)) => {
                        listing.add(&chain, unusable(problem.to_string()), None);
                    }
                    // Leave out a chain that only looks damaged because it was pruned meanwhile.
                    Err(Error::Damaged(_)) if self.is_pruned_since(index)? => {}
                    Err(Error::Damaged(problem)) => {
                        let problem = Some(problem.to_string());
                        listing.add(&chain, Extent { problem, ..chain.scan(&progress)? }, None);
                    }
                    Err(error) => return Err(error),
                },
                Err(Error::Identity(_)) => {
                    let extent = chain.scan(&progress)?;
                    let was_pruned = extent.problem.is_some() && self.is_pruned_since(index)?;
                    if !was_pruned {
                        listing.add(chain, extent, None).checksums_only = true;
                    }
                }
                Err(error) => {
                    listing.add(chain, unusable(error.to_string()), None);
                }
            }
            before += chain.bytes();
        }
        Ok(listing)
    }
}

/// Compares the hashes up to the first mismatch, and describes that one.
fn compare(
    chain: &Chain,
    temporary: &Path,
    progress: OnProgress<'_>,
) -> Result<(Hashes, Option<String>), Error> {
    with_replay(chain, temporary, progress, |tx, recorded| {
        let mut hashes = Hashes::default();
        for hash in recorded {
            match hashkv_after_compaction(tx, hash.revision, hash.compact_revision)? {
                None => hashes.skipped += 1,
                Some(found) if found == hash.value => {
                    hashes.matched += 1;
                    hashes.last_revision = Some(hash.revision);
                }
                Some(found) => {
                    let mismatch = format!(
                        "{} differs from the server at revision {}: expected hash {}, found {found}",
                        chain.name, hash.revision, hash.value
                    );
                    return Ok((hashes, Some(mismatch)));
                }
            }
        }
        Ok((hashes, None))
    })
}
