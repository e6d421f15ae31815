//! Limits a comparison to the keys that its exports cover.
//!
//! An export lacks every key outside its selection, so those keys would all count as differences.

use crate::cmd::output::write_note;
use crate::keys::analysis::KeySelector;
use crate::keys::key_file::export::Extent;
use crate::keys::key_file::seed::{KeyFile, Verify};

/// The keys that `diff` compares.
pub(crate) struct ComparedKeys<'a> {
    /// What the command line selects.
    pub(super) typed: &'a KeySelector,
    /// The selections that the exports record. A compared key is in all of them.
    recorded: Vec<KeySelector>,
    /// The keys to read. They include all compared keys.
    pub(crate) scanned: KeySelector,
}

impl<'a> ComparedKeys<'a> {
    /// `files` are the sides that are key files. A selection on the command line replaces theirs,
    /// but exclusions alone narrow them further.
    pub(crate) fn new<'f>(
        typed: &'a KeySelector,
        files: impl IntoIterator<Item = &'f KeyFile>,
        verify: Verify,
    ) -> Self {
        let mut recorded = Vec::new();
        if typed.terms().is_empty() && typed.without_patterns().is_all() {
            for file in files {
                recorded.extend(recorded_selections(file, verify));
            }
        }
        let mut scanned = recorded.first().unwrap_or(typed).clone();
        // Read no other range, because the user may lack the permission.
        for selector in recorded.iter().chain([typed]).skip(1) {
            scanned = scanned.within(selector.scopes().to_vec());
        }
        let keys = Self { typed, recorded, scanned };
        if keys.is_narrowed() {
            write_note(format_args!("comparing only what was exported: {}", keys.describe()));
        }
        keys
    }

    pub(super) fn is_narrowed(&self) -> bool {
        !self.recorded.is_empty()
    }

    /// Returns whether a scanned key is compared.
    pub(super) fn contains(&self, key: &[u8]) -> bool {
        // `scanned` has already applied the first of these.
        self.recorded.iter().chain([self.typed]).skip(1).all(|selector| selector.contains(key))
    }

    pub(super) fn describe(&self) -> String {
        let mut parts = Vec::from_iter(self.recorded.iter().map(KeySelector::to_string));
        if parts.is_empty() || !self.typed.is_all() {
            parts.push(self.typed.to_string());
        }
        parts.dedup();
        parts.join(" and the ")
    }
}

/// Returns no selection unless the file is known to be complete for it, and has no other key.
fn recorded_selections(file: &KeyFile, verify: Verify) -> Vec<KeySelector> {
    let extent = Extent::of_file(file);
    let covers = extent.matcher();
    // An edit can have added or renamed keys.
    if verify == Verify::Never && file.pairs().any(|pair| !pair.is_ok_and(|it| covers(&it.key))) {
        return Vec::new();
    }
    extent.selectors().unwrap_or_default()
}
