//! Describes any number of keys with a few keys and prefixes, so that a command line can name them.

use crate::analysis::{ObjectFilter, Scope, Selector};

const MAX_SCOPES: usize = 6;

/// Sorted and disjoint keys and prefixes that hold every added key.
#[derive(Debug, Default)]
pub(super) struct Cover(Vec<Scope>);

impl Cover {
    pub(super) fn add(&mut self, key: &[u8]) {
        if self.0.iter().any(|scope| scope.contains(key)) {
            return;
        }
        self.insert(Scope::Key(key.to_vec()));
        if self.0.len() > MAX_SCOPES {
            let shared = self.0.windows(2).map(|it| common_prefix(it[0].start(), it[1].start()));
            let longest = shared.max_by_key(|prefix| prefix.len()).unwrap_or_default();
            self.insert(Scope::Prefix(directory_of(longest).to_vec()));
        }
    }

    fn insert(&mut self, scope: Scope) {
        self.0.push(scope);
        self.0 = Scope::disjoint(std::mem::take(&mut self.0));
    }

    pub(super) fn into_selector(self) -> Selector {
        let (keys, prefixes): (Vec<_>, Vec<_>) =
            self.0.into_iter().partition(|scope| matches!(scope, Scope::Key(_)));
        let starts = |scopes: Vec<Scope>| scopes.iter().map(|it| it.start().to_vec()).collect();
        Selector::new(starts(prefixes), starts(keys), ObjectFilter::default())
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
