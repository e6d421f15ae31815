//! Finds the parts of a selection in which a plan would only delete. A mistyped prefix or the wrong
//! file has that effect.

use crate::keys::analysis::{Glob, KeySelector};

#[derive(Default)]
pub(crate) struct PlanCoverage {
    /// The number of selected keys in the wanted state.
    pub(crate) selected: u64,
    /// The prefixes, namespaces, resources and alternatives of globs without a wanted key, each with whether the cluster
    /// has a key in it.
    unmatched: Vec<(KeySelector, bool)>,
}

impl PlanCoverage {
    pub(super) fn new(selector: &KeySelector) -> Self {
        let mut terms = selector.without_patterns().terms();
        let globs = selector.patterns().globs.iter().flat_map(Glob::alternatives);
        terms.extend(globs.map(KeySelector::glob));
        let unmatched = terms.into_iter().map(|term| (term, false)).collect();
        Self { selected: 0, unmatched }
    }

    pub(super) fn record_wanted(&mut self, key: &[u8]) {
        self.selected += 1;
        self.unmatched.retain(|(term, _)| !term.contains(key));
    }

    pub(super) fn record_deletion(&mut self, key: &[u8]) {
        for (term, has_keys) in &mut self.unmatched {
            *has_keys |= term.contains(key);
        }
    }

    /// Returns a part of the selection that has keys to delete, but no wanted key.
    pub(crate) fn emptied(&self) -> Option<&KeySelector> {
        self.unmatched.iter().find_map(|(term, has_keys)| has_keys.then_some(term))
    }
}
