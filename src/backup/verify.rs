//! Replays each chain and compares it with the hashes that the server computed.

use std::path::Path;

use super::chain::{Chain, Extent};
use super::error::finding;
use super::list::Hashes;
use super::restore::with_replay;
use super::{Backup, Error, Listing, OnProgress};
use crate::inspect::hashkv_after_compaction;

impl Backup {
    pub(crate) fn verify(
        &self,
        temporary: &Path,
        progress: OnProgress<'_>,
    ) -> Result<Listing, Error> {
        let mut listing = Listing::new(self);
        let mut before = 0;
        let total = self.chains.iter().map(Chain::bytes).sum();
        for (index, chain) in self.chains.iter().enumerate() {
            let progress = |done, _| progress(before + done, total);
            let compared = match compare(chain, temporary, &progress) {
                // Such content has a correct checksum, but cannot be replayed.
                Err(Error::Invalid(problem)) => {
                    listing.add(
                        chain,
                        Extent { intact: None, problem: Some(problem.to_string()) },
                        None,
                    );
                    before += chain.bytes();
                    continue;
                }
                compared => finding(compared)?,
            };
            match compared {
                Ok((hashes, mismatch)) => {
                    let problem = chain.end_problem.clone();
                    listing.add(
                        chain,
                        Extent { intact: chain.head.clone(), problem },
                        Some(hashes),
                    );
                    listing.problems.extend(mismatch);
                }
                Err(_) if self.is_pruned_since(index)? => {}
                Err(problem) => {
                    let extent = Extent { problem: Some(problem), ..chain.scan(&progress)? };
                    listing.add(chain, extent, None);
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
