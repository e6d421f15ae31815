//! Provides the keys of a database file to the terminal browser.

use std::path::Path;
use std::sync::{Arc, OnceLock};

use super::select::scan_live;
use super::{FileSource, RowId, StoredRevisions};
use crate::inspect::{HistoryError, reader_locks};
use crate::keys::analysis::browse::{BrowseStore, ChildrenPage, ChildrenRequest, Update};
use crate::keys::analysis::{KeyList, KeySelector, KeySource, NO_PROGRESS, SourceError};
use crate::pb::mvccpb::KeyValue;

pub(crate) struct FileStore<'a> {
    rows: &'a StoredRevisions<'a>,
    selector: KeySelector,
    /// The file's path and the name that errors show for it. They differ for an unpacked archive.
    names: [String; 2],
    /// The live keys, newest first. Each lookup scans the list, because sorting it by key would
    /// cost as much as many scans.
    keys: OnceLock<Result<KeyList<RowId>, Arc<HistoryError>>>,
}

impl<'a> FileStore<'a> {
    pub(crate) fn new(
        rows: &'a StoredRevisions<'a>,
        selector: KeySelector,
        path: &Path,
        name: &Path,
    ) -> Self {
        let names = [path, name].map(|path| path.display().to_string());
        Self { rows, selector, names, keys: OnceLock::new() }
    }

    fn keys(&self) -> Result<&KeyList<RowId>, SourceError> {
        let keys = self.keys.get_or_init(|| {
            let mut keys = KeyList::default();
            let wanted = |key: &[u8]| self.selector.contains(key);
            scan_live(self.rows, wanted, self.rows.revision(), NO_PROGRESS, |row| {
                keys.push(row.kv.key, RowId::of(row));
                Ok(())
            })?;
            Ok(keys)
        });
        keys.as_ref().map_err(|error| SourceError::Read(Box::new(error.clone())))
    }
}

impl BrowseStore for FileStore<'_> {
    fn selector(&self) -> &KeySelector {
        &self.selector
    }

    fn list(&self, listing: &ChildrenRequest) -> Result<ChildrenPage, SourceError> {
        // List the oldest key first, because keys are usually written in key order, and
        // `ChildrenPage::select` is fastest on sorted input.
        Ok(ChildrenPage::select(listing, self.keys()?.iter().rev().map(|(key, _)| key)))
    }

    fn get(&self, key: &[u8]) -> Result<Option<KeyValue>, SourceError> {
        let found = self.keys()?.iter().find(|(each, _)| *each == key);
        Ok(found.map(|(_, id)| self.rows.pair(*id)).transpose()?)
    }

    fn source(&self) -> Result<Box<dyn KeySource + '_>, SourceError> {
        Ok(Box::new(FileSource::new(self.rows, 0)?))
    }

    fn describe(&self, error: &SourceError) -> String {
        let [path, name] = &self.names;
        error.to_string().replace(path, name)
    }

    fn is_invalid(&self) -> bool {
        reader_locks::check().is_err()
    }

    fn updates(&self) -> Box<dyn Iterator<Item = Update> + '_> {
        Box::new(std::iter::once(Update::Fixed { revision: self.rows.revision() }))
    }
}
