//! Matches a key against many patterns, at a cost that hardly depends on their number.
//!
//! One automaton for all patterns would have states that each track every pattern, so building it
//! takes quadratic time. The patterns are therefore grouped by a literal that their keys must
//! contain. One pass over a key finds the literals, and only the groups of those are matched.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use aho_corasick::AhoCorasick;
use regex::bytes::{RegexSet, RegexSetBuilder};

use super::Glob;

/// The limit of a group's cache, which grows on demand. Without enough cache for its patterns,
/// a set is slower than matching each on its own.
const MAX_CACHE_BYTES: usize = 64 << 20;

/// A list of patterns. Cloning it takes constant time.
#[derive(Debug, Clone, Default)]
pub(crate) struct GlobSet(Option<Arc<IndexedGlobs>>);

#[derive(Debug)]
struct IndexedGlobs {
    globs: Vec<Glob>,
    ignores_case: Vec<bool>,
    /// Finds the literal of each of `groups`, in either case.
    literals: AhoCorasick,
    groups: Vec<GlobGroup>,
    /// The patterns that require no literal.
    others: Option<GlobGroup>,
}

#[derive(Debug)]
struct GlobGroup {
    /// The indexes of the patterns.
    members: Vec<usize>,
    /// Compiled when the first key has the group's literal.
    regexes: OnceLock<RegexSet>,
}

impl GlobSet {
    /// `ignores_case` says whether the pattern at an index matches ASCII letters of either case.
    pub(super) fn new(globs: Vec<Glob>, ignores_case: impl Fn(usize) -> bool) -> Self {
        if globs.is_empty() {
            return Self::default();
        }
        let group = |members| GlobGroup { members, regexes: OnceLock::new() };
        let mut by_literal = group_by_literal(&globs);
        let others = by_literal.remove(&b""[..]).map(group);
        let literals = AhoCorasick::builder()
            .ascii_case_insensitive(true)
            .build(by_literal.keys())
            .expect("the patterns have less than 2 GiB");
        let groups = by_literal.into_values().map(group).collect();
        let ignores_case = (0..globs.len()).map(ignores_case).collect();
        Self(Some(Arc::new(IndexedGlobs { globs, ignores_case, literals, groups, others })))
    }

    /// Returns whether one of the patterns matches.
    pub(crate) fn matches(&self, key: &[u8]) -> bool {
        let Some(set) = &self.0 else { return false };
        set.candidates(key).any(|group| set.regexes(group).is_match(key))
    }

    /// Returns the indexes of the patterns that match, in ascending order.
    pub(super) fn positions(&self, key: &[u8]) -> Vec<usize> {
        let Some(set) = &self.0 else { return Vec::new() };
        let mut positions = Vec::new();
        for group in set.candidates(key) {
            let regexes = set.regexes(group);
            if regexes.is_match(key) {
                positions.extend(regexes.matches(key).iter().map(|at| group.members[at]));
            }
        }
        positions.sort_unstable();
        positions.dedup();
        positions
    }
}

impl IndexedGlobs {
    /// Returns each group that may match `key`, once.
    fn candidates(&self, key: &[u8]) -> impl Iterator<Item = &GlobGroup> {
        let found = self.literals.find_overlapping_iter(key);
        let mut groups = Vec::from_iter(found.map(|literal| literal.pattern().as_usize()));
        groups.sort_unstable();
        groups.dedup();
        groups.into_iter().map(|at| &self.groups[at]).chain(&self.others)
    }

    fn regexes<'g>(&self, group: &'g GlobGroup) -> &'g RegexSet {
        group.regexes.get_or_init(|| {
            let regexes = group.members.iter().map(|&at| {
                let flags = if self.ignores_case[at] { "(?i)" } else { "" };
                format!("{flags}{}", self.globs[at].to_regex())
            });
            RegexSetBuilder::new(regexes)
                .dot_matches_new_line(true)
                .size_limit(usize::MAX)
                .dfa_size_limit(MAX_CACHE_BYTES)
                .build()
                .expect("each pattern compiles, and the set has no size limit")
        })
    }
}

/// Files each alternative of each pattern under its rarest literal, or under the empty one.
fn group_by_literal(globs: &[Glob]) -> BTreeMap<Vec<u8>, Vec<usize>> {
    let required = Vec::from_iter(globs.iter().map(Glob::required_literals));
    let mut uses = HashMap::<&[u8], usize>::new();
    for literal in required.iter().flatten().flatten() {
        *uses.entry(literal).or_default() += 1;
    }
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for (at, alternatives) in required.iter().enumerate() {
        for literals in alternatives {
            let rarest = literals.iter().min_by_key(|it| (uses[&it[..]], Reverse(it.len())));
            let members = groups.entry(rarest.cloned().unwrap_or_default()).or_default();
            if members.last() != Some(&at) {
                members.push(at);
            }
        }
    }
    groups
}

impl FromIterator<Glob> for GlobSet {
    fn from_iter<I: IntoIterator<Item = Glob>>(globs: I) -> Self {
        Self::new(Vec::from_iter(globs), |_| false)
    }
}

impl Deref for GlobSet {
    type Target = [Glob];

    fn deref(&self) -> &[Glob] {
        self.0.as_ref().map_or(&[], |set| &set.globs)
    }
}

impl<'a> IntoIterator for &'a GlobSet {
    type Item = &'a Glob;
    type IntoIter = std::slice::Iter<'a, Glob>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;

    use super::*;

    #[test]
    fn key_is_matched_against_few_of_many_patterns() {
        for (pattern, key) in [
            ("*/team-N/*", "/app/team-17/port"),
            ("/registry/pods/*/N.{tmp,bak}", "/registry/pods/web/17.bak"),
            ("/app/**/N-?", "/app/17-a"),
        ] {
            let glob = |n: usize| Glob::new(pattern.replace('N', &n.to_string()).as_bytes());
            let set = GlobSet::from_iter((0..200).map(|n| glob(n).unwrap()));
            assert_eq!(set.positions(key.as_bytes()), [17]);
            let groups = set.0.as_ref().unwrap().candidates(key.as_bytes());
            assert!(groups.map(|group| group.members.len()).sum::<usize>() <= 2, "{pattern}");
        }
    }

    #[test]
    fn long_list_in_braces_is_compiled_once() {
        let teams = Vec::from_iter((0..250).map(|n| format!("team-{n}"))).join(",");
        let set = GlobSet::from_iter(Glob::new(format!("*/{{{teams}}}/*").as_bytes()));
        assert!(set.matches(b"/app/team-249/port") && !set.matches(b"/app/team-250/port"));
        assert_eq!(set.0.unwrap().groups.len(), 1);
    }

    #[test]
    fn byte_that_a_double_star_absorbs_is_not_required() {
        for (pattern, key) in [("**/b", "b"), (r"{a\{**,b}", "a/x"), (r"{a\,**,b}", "a/x")] {
            let set = GlobSet::from_iter(Glob::new(pattern.as_bytes()));
            assert!(set.matches(key.as_bytes()), "{pattern}");
        }
    }

    proptest::proptest! {
        #[test]
        fn set_agrees_with_its_patterns(
            texts in vec((r"([a/.é\n*?]|\*\*|\[a/\]|\{a,/\}|\{\*\*/,\*\}|\\[*/,]){1,5}", proptest::bool::ANY), 0..4),
            keys in vec(r"[a/.é\n*,]{0,4}", 50),
        ) {
            let parse = |(text, is_exclusion): &(String, bool)| {
                let text = text.as_bytes();
                if *is_exclusion { Glob::exclusion(text).ok() } else { Glob::new(text).ok() }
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
