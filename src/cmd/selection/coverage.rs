//! Warns about a selection, or a part of one, that matches no key.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

use crate::cmd::output::{warn, write_hint};
use crate::keys::analysis::{KeySelector, Unmatched};

/// Collects the keys of a selection from any number of threads.
#[derive(Debug)]
pub(crate) struct SelectionCoverage<'a> {
    selector: &'a KeySelector,
    unmatched: Mutex<Unmatched<'a>>,
    has_keys: AtomicBool,
    /// Every part of the selection has a key, so further keys need no lock.
    is_complete: AtomicBool,
}

impl<'a> SelectionCoverage<'a> {
    pub(crate) fn new(selector: &'a KeySelector) -> Self {
        let unmatched = Mutex::new(Unmatched::new(selector));
        Self { selector, unmatched, has_keys: false.into(), is_complete: false.into() }
    }

    pub(crate) fn add(&self, key: &[u8]) {
        if !self.is_complete.load(Relaxed) {
            let mut unmatched = self.unmatched.lock().unwrap_or_else(PoisonError::into_inner);
            unmatched.observe(key);
            self.has_keys.store(true, Relaxed);
            self.is_complete.store(unmatched.terms().is_empty(), Relaxed);
        }
    }

    /// Prints the warnings. Call it only after every selected key was added.
    pub(crate) fn warn(&self) {
        if !self.has_keys.load(Relaxed) {
            return warn_empty(self.selector);
        }
        for term in self.unmatched.lock().unwrap_or_else(PoisonError::into_inner).terms() {
            warn(format_args!("no selected key matches the {term}"));
        }
    }
}

/// Warns that a selection matches no key.
pub(crate) fn warn_empty(selector: &KeySelector) {
    if selector.is_all() {
        return;
    }
    warn(format_args!("no keys match the {selector}"));
    if !selector.objects().resources.is_empty() {
        write_hint("--resource does not know `all`, or the short names of custom resources");
    }
    if selector.objects().is_set() {
        write_hint(
            "`top --by resource` or `--by namespace` lists the names; a custom --etcd-prefix needs --k8s-root",
        );
    }
}
