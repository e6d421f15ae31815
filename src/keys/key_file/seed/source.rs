//! Implements [`KeySource`] for a key file, so that commands can read it like a database.

use super::KeyFile;
use crate::keys::analysis::{
    Deletions, Fetch, KeyHistory, KeySelector, KeySource, OnProgress, SourceError, SourceStream,
};
use crate::keys::key_file::export::ReadError;
use crate::pb::mvccpb::KeyValue;

const NO_HISTORY: &str = "a key file has no history; use a snapshot or a data directory";

impl From<ReadError> for SourceError {
    fn from(error: ReadError) -> Self {
        Self::Read(Box::new(error))
    }
}

impl KeySource for KeyFile {
    fn is_filled_key_file(&self) -> bool {
        self.key_count() > 0
    }

    /// Returns 0 unless the file is an export with a header.
    fn revision(&self) -> i64 {
        if let Self::Export(export) = self { export.revision.unwrap_or(0) } else { 0 }
    }

    fn scan<'a>(
        &'a self,
        selector: &'a KeySelector,
        fetch: Fetch<'a>,
        progress: OnProgress<'a>,
    ) -> Result<SourceStream<'a, KeyValue>, SourceError> {
        Ok(Box::new(self.sorted_pairs()?.zip(1..).filter_map(move |(pair, done)| {
            progress(done, self.key_count());
            match pair {
                Err(error) => Some(Err(error.into())),
                Ok(pair) if selector.contains(&pair.key) => fetch.apply(pair).map(Ok),
                Ok(_) => None,
            }
        })))
    }

    fn changes(&self, _: &KeySelector, _: OnProgress<'_>) -> Result<KeyHistory<'_>, SourceError> {
        Err(SourceError::other(NO_HISTORY))
    }

    fn deleted<'a>(
        &'a self,
        _: &'a KeySelector,
        _: OnProgress<'a>,
    ) -> Result<Deletions<'a>, SourceError> {
        Err(SourceError::other(NO_HISTORY))
    }

    fn lease_ttl(&self, id: i64) -> Result<Option<i64>, SourceError> {
        Ok(self.ttl(id))
    }
}
