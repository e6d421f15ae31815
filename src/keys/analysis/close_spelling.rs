//! Finds the exclusions that would match a key if one of their letters were corrected.
//!
//! A name is a run of letters, so digits and separators must be equal. `shard1` is therefore not
//! close to `shard2`, and `zone-a` is not close to `zone-b`.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::LazyLock;

use regex::bytes::Regex;

use super::{Glob, KeySelector};

/// Shorter names, such as `dev` and `den`, often differ in one letter on purpose.
const MIN_LETTERS: usize = 4;

static NAME: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\p{L}+").expect("the pattern is valid"));

/// The names in some exclusions, in lower case.
#[derive(Default)]
pub(super) struct CloseSpellings<'a>(BTreeMap<Vec<char>, Vec<TypedName<'a>>>);

/// One name in an exclusion.
struct TypedName<'a> {
    id: usize,
    exclusion: &'a Glob,
    place: Range<usize>,
    /// The exclusion lies outside the selection, so it is no empty subtree of that.
    is_outside: bool,
}

impl<'a> CloseSpellings<'a> {
    /// Adds an exclusion from the keys of `known`. A final `*` declares that it may match nothing.
    pub(super) fn add(&mut self, id: usize, exclusion: &'a Glob, known: &KeySelector) {
        if exclusion.typed().ends_with(b"*") {
            return;
        }
        let is_outside = known.within(vec![exclusion.scope.clone()]).scopes().is_empty();
        for name in NAME.find_iter(exclusion.typed()) {
            let typed = TypedName { id, exclusion, place: name.range(), is_outside };
            self.0.entry(letters(name.as_bytes())).or_default().push(typed);
        }
    }

    /// Returns the ID and the correction of each wanted exclusion that is close to `key`.
    pub(super) fn find(&self, key: &[u8], is_wanted: impl Fn(usize) -> bool) -> Vec<(usize, Glob)> {
        let mut found = Vec::new();
        if self.0.is_empty() {
            return found;
        }
        for name in NAME.find_iter(key) {
            let own = letters(name.as_bytes());
            for (other, uses) in self.0.iter().filter(|(other, _)| is_one_slip(&own, other)) {
                let is_long = own.len().max(other.len()) >= MIN_LETTERS;
                for typed in uses.iter().filter(|typed| is_wanted(typed.id)) {
                    // A short name counts only as in `/ap/keep/` for the selection `/app/`.
                    if is_long || (typed.is_outside && own.len() != other.len()) {
                        found.extend(typed.correct(key, name.range()).map(|it| (typed.id, it)));
                    }
                }
            }
        }
        found
    }
}

impl TypedName<'_> {
    /// Returns the exclusion with the name at `place` of `key`, if that matches the key.
    fn correct(&self, key: &[u8], place: Range<usize>) -> Option<Glob> {
        let text = self.exclusion.typed();
        // Change the key first, because compiling a pattern for each key would be slow.
        if !self.exclusion.matches(&replace(key, place.clone(), &text[self.place.clone()])) {
            return None;
        }
        let corrected = Glob::exclusion(&replace(text, self.place.clone(), &key[place])).ok()?;
        if corrected.matches(key) { Some(corrected) } else { None }
    }
}

fn replace(text: &[u8], place: Range<usize>, name: &[u8]) -> Vec<u8> {
    [&text[..place.start], name, &text[place.end..]].concat()
}

fn letters(name: &[u8]) -> Vec<char> {
    String::from_utf8_lossy(name).chars().flat_map(char::to_lowercase).collect()
}

/// Returns whether one letter is added, dropped, replaced or exchanged with its neighbor.
fn is_one_slip(a: &[char], b: &[char]) -> bool {
    let same = a.iter().zip(b).take_while(|(a, b)| a == b).count();
    match (&a[same..], &b[same..]) {
        ([], []) => false,
        ([_, rest @ ..], other) | (other, [_, rest @ ..]) if rest == other => true,
        ([_, a @ ..], [_, b @ ..]) if a == b => true,
        ([a0, a1, a @ ..], [b0, b1, b @ ..]) => a0 == b1 && a1 == b0 && a == b,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exclusion_is_corrected_only_for_one_slip_in_a_long_name() {
        for (typed, key, correction) in [
            ("/app/secret/", "/app/secrets/db", Some("/app/secrets/")),
            ("/app/secretss/", "/app/secrets/db", Some("/app/secrets/")),
            ("/app/secrits/", "/app/secrets/db", Some("/app/secrets/")),
            ("/app/secerts", "/app/secrets/db", Some("/app/secrets")),
            ("/app/Secret/", "/app/secrets/db", Some("/app/secrets/")),
            ("/app/key/", "/app/keys/1", Some("/app/keys/")),
            ("/app/v2-lock/", "/app/v2-locks/1", Some("/app/v2-locks/")),
            ("/app/ключ/", "/app/ключи/1", Some("/app/ключи/")),
            ("/app/*/pasword", "/app/db/password", Some("/app/*/password")),
            ("/ap/secrets/", "/app/secrets/db", Some("/app/secrets/")),
            ("/api/secrets/", "/app/secrets/db", None),
            ("/app/secret/*", "/app/secrets/db", None),
            ("/app/secret/", "/app/eu/secrets/db", None),
            ("/app/secre/", "/app/secrets/db", None),
            ("/app/lock", "/app/location", None),
            ("/app/shard1/", "/app/shard2/a", None),
            ("/app/shard/", "/app/shard2/a", None),
            ("/app/zone-a/", "/app/zone-b/a", None),
            ("/app/db/", "/app/dbs/a", None),
        ] {
            let exclusion = Glob::exclusion(typed.as_bytes()).unwrap();
            let mut spellings = CloseSpellings::default();
            spellings.add(7, &exclusion, &KeySelector::prefix(b"/app/"));
            let found = spellings.find(key.as_bytes(), |id| id == 7);
            let found = found.first().map(|(_, glob)| glob.typed());
            assert_eq!(found, correction.map(str::as_bytes), "{typed}");
        }
    }

    #[cfg(feature = "cli")]
    proptest::proptest! {
        #[test]
        fn one_slip_is_an_edit_distance_of_one(a in "[abc]{0,4}", b in "[abc]{0,4}") {
            let is_slip = is_one_slip(&letters(a.as_bytes()), &letters(b.as_bytes()));
            assert_eq!(is_slip, strsim::osa_distance(&a, &b) == 1);
        }
    }
}
