//! Describes any number of keys with a few keys and prefixes, so that a command line can name them.

use std::cmp::Reverse;
use std::collections::HashSet;

use crate::keys::analysis::{KeyScope, KeySelector, ObjectFilter};

const MAX_SCOPES: usize = 6;
/// Only a user with many separate permissions needs more than [`MAX_SCOPES`].
const MAX_PERMITTED_SCOPES: usize = 256;

#[derive(Debug, Default)]
pub(super) struct Cover {
    /// Sorted and disjoint keys and prefixes that hold every added key.
    scopes: Vec<KeyScope>,
    /// The prefixes that the user may not read.
    denied: HashSet<Vec<u8>>,
}

impl Cover {
    /// Adds a key. The cover grows only to the prefixes that `may_read` accepts.
    pub(super) fn add<E>(
        &mut self,
        key: &[u8],
        may_read: &mut dyn FnMut(&[u8]) -> Result<bool, E>,
    ) -> Result<(), E> {
        if self.scopes.iter().any(|scope| scope.contains(key)) {
            return Ok(());
        }
        self.insert(KeyScope::Key(key.to_vec()));
        if self.scopes.len() <= MAX_SCOPES {
            return Ok(());
        }
        let is_too_long = self.scopes.len() > MAX_PERMITTED_SCOPES;
        for prefix in self.candidates() {
            if is_too_long || (!self.denied.contains(&prefix) && may_read(&prefix)?) {
                self.insert(KeyScope::Prefix(prefix));
                break;
            }
            self.denied.insert(prefix);
        }
        Ok(())
    }

    /// Returns the prefixes that would replace two neighbors. The closest neighbors come first.
    fn candidates(&self) -> Vec<Vec<u8>> {
        let neighbors = self.scopes.windows(2);
        let mut shared =
            Vec::from_iter(neighbors.map(|it| common_prefix(it[0].start(), it[1].start())));
        shared.sort_by_key(|prefix| Reverse(prefix.len()));
        shared
            .into_iter()
            .flat_map(|prefix| [directory_of(prefix), prefix])
            .map(Vec::from)
            .collect()
    }

    fn insert(&mut self, scope: KeyScope) {
        self.scopes.push(scope);
        self.scopes = KeyScope::disjoint(std::mem::take(&mut self.scopes));
    }

    pub(super) fn into_selector(self) -> KeySelector {
        let (keys, prefixes): (Vec<_>, Vec<_>) =
            self.scopes.into_iter().partition(|scope| matches!(scope, KeyScope::Key(_)));
        let starts = |scopes: Vec<KeyScope>| scopes.iter().map(|it| it.start().to_vec()).collect();
        KeySelector::new(starts(prefixes), starts(keys), ObjectFilter::default())
    }
}

pub(crate) fn common_prefix<'a>(a: &'a [u8], b: &[u8]) -> &'a [u8] {
    &a[..a.iter().zip(b).take_while(|(a, b)| a == b).count()]
}

/// Cuts a prefix after its last slash, unless that would leave only the root.
fn directory_of(prefix: &[u8]) -> &[u8] {
    match prefix.iter().rposition(|byte| *byte == b'/') {
        Some(slash @ 1..) => &prefix[..=slash],
        _ => prefix,
    }
}
