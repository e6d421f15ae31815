//! Compares the keys of two sources.

use std::cmp::Ordering;

use super::{KeySelector, SourceStream};
use crate::format::mvcc;
use crate::pb::mvccpb::KeyValue;

/// Pairs up two scans by key. `None` means that a side lacks the key.
pub(crate) fn join<'a>(
    a: SourceStream<'a, KeyValue>,
    b: SourceStream<'a, KeyValue>,
) -> SourceStream<'a, [Option<KeyValue>; 2]> {
    join_suffixes(a, b, [0, 0])
}

/// Like [`join`], but ignores a prefix of this length that all keys of each side share.
fn join_suffixes<'a>(
    a: SourceStream<'a, KeyValue>,
    b: SourceStream<'a, KeyValue>,
    [skip_a, skip_b]: [usize; 2],
) -> SourceStream<'a, [Option<KeyValue>; 2]> {
    let (mut a, mut b) = (a.fuse().peekable(), b.fuse().peekable());
    Box::new(std::iter::from_fn(move || {
        let order = match (a.peek(), b.peek()) {
            (None, None) => return None,
            (Some(Ok(a)), Some(Ok(b))) => a.key.get(skip_a..).cmp(&b.key.get(skip_b..)),
            (Some(Err(_)), _) | (_, None) => Ordering::Less,
            (_, Some(Err(_))) | (None, _) => Ordering::Greater,
        };
        let next_a = if order.is_le() { a.next() } else { None };
        let next_b = if order.is_ge() { b.next() } else { None };
        Some(next_a.transpose().and_then(|pair| Ok([pair, next_b.transpose()?])))
    }))
}

/// Compares values and leases. With `strict`, it also compares revisions and versions.
pub(crate) fn is_unchanged(a: &mvcc::KeyValue<'_>, b: &mvcc::KeyValue<'_>, strict: bool) -> bool {
    if strict { a == b } else { a.lease == b.lease && a.value == b.value }
}

/// Returns the keys that differ between two scans. The first `skipped` bytes of a key do not count.
pub(crate) fn differences<'a>(
    a: SourceStream<'a, KeyValue>,
    b: SourceStream<'a, KeyValue>,
    skipped: [usize; 2],
    strict: bool,
) -> SourceStream<'a, [Option<KeyValue>; 2]> {
    Box::new(join_suffixes(a, b, skipped).filter(move |sides| {
        !matches!(sides, Ok([Some(a), Some(b)]) if is_unchanged(&borrow(a), &borrow(b), strict))
    }))
}

fn borrow(pair: &KeyValue) -> mvcc::KeyValue<'_> {
    mvcc::KeyValue {
        key: &pair.key,
        create: pair.create_revision,
        modified: pair.mod_revision,
        version: pair.version,
        value: &pair.value,
        lease: pair.lease,
    }
}

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct DiffTotals {
    pub(crate) added: u64,
    pub(crate) removed: u64,
    pub(crate) changed: u64,
}

impl DiffTotals {
    /// Counts a key that differs.
    pub(crate) fn count<T>(&mut self, sides: &[Option<T>; 2]) {
        match sides {
            [None, _] => self.added += 1,
            [_, None] => self.removed += 1,
            _ => self.changed += 1,
        }
    }

    pub(crate) fn any(&self) -> bool {
        self.added + self.removed + self.changed > 0
    }
}

/// Finds the parts of a selection that match no key, such as a mistyped namespace.
#[derive(Debug)]
pub(crate) struct Unmatched<'a> {
    selector: &'a KeySelector,
    terms: Vec<KeySelector>,
    matched_any: bool,
}

impl<'a> Unmatched<'a> {
    pub(crate) fn new(selector: &'a KeySelector) -> Self {
        let mut terms = selector.terms();
        terms.extend(selector.exact_keys().iter().map(|key| KeySelector::key(key)));
        terms.retain(|term| !term.is_all());
        let matched_any = terms.is_empty();
        Self { selector, terms, matched_any }
    }

    /// Records a selected key that exists.
    pub(crate) fn observe(&mut self, key: &[u8]) {
        self.matched_any = true;
        self.terms.retain(|term| !term.contains(key));
    }

    /// Returns the whole selection if no key matched it, and otherwise the parts without a match.
    pub(crate) fn terms(&self) -> &[KeySelector] {
        if self.matched_any { &self.terms } else { std::slice::from_ref(self.selector) }
    }
}
