//! Matches a key against many patterns in one pass over the key.

use std::ops::Deref;

use regex::bytes::{RegexSet, RegexSetBuilder};

use super::Glob;

/// The limit of the matcher's cache, which grows on demand. Without enough cache for its patterns,
/// a set is slower than matching each on its own.
const MAX_CACHE_BYTES: usize = 64 << 20;

/// A list of patterns.
#[derive(Debug, Clone, Default)]
pub(crate) struct GlobSet {
    globs: Vec<Glob>,
    /// `None` if the list is empty.
    regexes: Option<RegexSet>,
}

impl GlobSet {
    /// `ignores_case` says whether the pattern at an index matches ASCII letters of either case.
    pub(super) fn new(globs: Vec<Glob>, ignores_case: impl Fn(usize) -> bool) -> Self {
        if globs.is_empty() {
            return Self::default();
        }
        let regexes = globs.iter().enumerate().map(|(at, glob)| {
            let flags = if ignores_case(at) { "(?i)" } else { "" };
            format!("{flags}{}", glob.to_regex())
        });
        let regexes = RegexSetBuilder::new(regexes)
            .dot_matches_new_line(true)
            .size_limit(usize::MAX)
            .dfa_size_limit(MAX_CACHE_BYTES)
            .build()
            .expect("each pattern compiles, and the set has no size limit");
        Self { globs, regexes: Some(regexes) }
    }

    /// Returns whether one of the patterns matches.
    pub(crate) fn matches(&self, key: &[u8]) -> bool {
        self.regexes.as_ref().is_some_and(|regexes| regexes.is_match(key))
    }

    /// Returns the indexes of the patterns that match, in ascending order.
    pub(super) fn positions(&self, key: &[u8]) -> Vec<usize> {
        match &self.regexes {
            Some(regexes) if regexes.is_match(key) => Vec::from_iter(regexes.matches(key)),
            _ => Vec::new(),
        }
    }
}

impl FromIterator<Glob> for GlobSet {
    fn from_iter<I: IntoIterator<Item = Glob>>(globs: I) -> Self {
        Self::new(Vec::from_iter(globs), |_| false)
    }
}

impl Deref for GlobSet {
    type Target = [Glob];

    fn deref(&self) -> &[Glob] {
        &self.globs
    }
}

impl<'a> IntoIterator for &'a GlobSet {
    type Item = &'a Glob;
    type IntoIter = std::slice::Iter<'a, Glob>;

    fn into_iter(self) -> Self::IntoIter {
        self.globs.iter()
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;

    use super::*;

    proptest::proptest! {
        #[test]
        fn set_agrees_with_its_patterns(
            texts in vec((r"([a/.é\n*?]|\*\*|\[a/\]|\{a,/\}|\\\*){1,4}", proptest::bool::ANY), 0..4),
            keys in vec(r"[a/.é\n*]{0,4}", 50),
        ) {
            let parse = |(text, is_exclusion): &(String, bool)| match is_exclusion {
                true => Glob::exclusion(text.as_bytes()).ok(),
                false => Glob::new(text.as_bytes()).ok(),
            };
            let set = GlobSet::from_iter(texts.iter().filter_map(parse));
            for key in keys.iter().map(String::as_bytes) {
                let expected = Vec::from_iter((0..set.len()).filter(|at| set[*at].matches(key)));
                assert_eq!(set.matches(key), !expected.is_empty());
                assert_eq!(set.positions(key), expected);
            }
        }
    }
}
