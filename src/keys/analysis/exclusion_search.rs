//! Finds the exclusions that match no key, and the selected keys that they were meant to leave out.
//!
//! All exclusions and all their likely meanings share one pass over each list of keys.

use std::cell::Cell;
use std::ops::ControlFlow;

use bytes::Bytes;

use super::close_spelling::CloseSpellings;
use super::{
    Fetch, Glob, GlobSet, KeyScope, KeySelector, KeySource, NO_PROGRESS, SourceError, SourceStream,
};
use crate::pb::mvccpb::KeyValue;

/// The keys from which a command selects.
#[derive(Clone, Copy)]
pub(crate) enum CandidateKeys<'a> {
    Live(&'a dyn KeySource),
    /// Like `Live`, for a command that would otherwise list the same keys again.
    Recorded(&'a dyn KeySource, &'a Recording<'a>),
    Deleted(&'a dyn KeySource),
    /// The new names that a copy gives to the keys of a selector.
    Renamed(&'a dyn KeySource, &'a KeySelector, &'a dyn Fn(&[u8]) -> Vec<u8>),
    Listed(&'a [Bytes]),
}

/// Receives the keys of a selector, if the search happens to read them all.
pub(crate) struct Recording<'a> {
    selector: &'a KeySelector,
    pairs: Cell<Option<Vec<KeyValue>>>,
}

impl<'a> Recording<'a> {
    pub(crate) fn new(selector: &'a KeySelector) -> Self {
        Self { selector, pairs: Cell::new(None) }
    }

    /// Returns what a scan with [`Fetch::Keys`] would, once.
    pub(crate) fn take(&self) -> Option<Vec<KeyValue>> {
        self.pairs.take()
    }

    /// Records a scan of `area`, whose filters must accept every key of the selector.
    fn tap<'s>(
        &'s self,
        area: &KeySelector,
        mut scan: SourceStream<'s, KeyValue>,
    ) -> SourceStream<'s, KeyValue> {
        let scopes = self.selector.scopes();
        if KeyScope::intersect_all(scopes, area.scopes()) != scopes {
            return scan;
        }
        let mut pairs = Some(Vec::new());
        Box::new(std::iter::from_fn(move || {
            let item = scan.next();
            match &item {
                Some(Ok(pair)) if self.selector.contains(&pair.key) => {
                    pairs.as_mut()?.push(pair.clone())
                }
                Some(_) => {}
                None => self.pairs.set(Some(pairs.take()?)),
            }
            item
        }))
    }
}

impl CandidateKeys<'_> {
    /// Visits the keys of `area`. Returns whether `visit` has ended that early.
    fn visit(
        self,
        area: &KeySelector,
        visit: &mut dyn FnMut(&[u8]) -> ControlFlow<()>,
    ) -> Result<bool, SourceError> {
        let key_of = |pair: Result<KeyValue, _>| pair.map(|pair| pair.key);
        let keys: SourceStream<'_, Bytes> = match self {
            Self::Live(source) => {
                Box::new(source.scan(area, Fetch::Keys, NO_PROGRESS)?.map(key_of))
            }
            Self::Recorded(source, recording) => {
                let scan = source.scan(area, Fetch::Keys, NO_PROGRESS)?;
                Box::new(recording.tap(area, scan).map(key_of))
            }
            Self::Deleted(source) => source.deleted_keys(area)?,
            Self::Renamed(source, sources, rename) => {
                let pairs = source.scan(sources, Fetch::Keys, NO_PROGRESS)?;
                Box::new(pairs.map(move |it| Ok(rename(&it?.key).into())))
            }
            Self::Listed(keys) => {
                Box::new(keys.iter().filter(|key| area.contains(key)).cloned().map(Ok))
            }
        };
        for key in keys {
            if visit(&key?).is_break() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns whether `pattern` matches a key of `selector`.
    pub(crate) fn has_match(
        self,
        selector: &KeySelector,
        pattern: &Glob,
    ) -> Result<bool, SourceError> {
        let area = selector.within(vec![pattern.scope.clone()]);
        self.visit(&area, &mut |key| {
            if pattern.matches(key) { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })
    }

    /// Returns whether these are the live keys of a source.
    pub(crate) fn are_live(self) -> bool {
        matches!(self, Self::Live(_) | Self::Recorded(..))
    }

    fn can_seek(self) -> bool {
        matches!(self, Self::Live(source) | Self::Recorded(source, _) if source.can_seek())
    }
}

/// An argument that may be a mistyped exclusion, so that keys which the user wants to leave out
/// stay selected.
pub(crate) struct Suspect {
    /// The argument as an exclusion, if it is one. If this matches any key, it is no mistake.
    /// Otherwise its close spellings count as further meanings.
    pub(crate) exclusion: Option<Glob>,
    /// The exclusions that it may stand for, the most likely first. Their case does not matter.
    pub(crate) meanings: Vec<Glob>,
}

/// A selected key that one meaning of a suspect would leave out.
pub(crate) struct Miss {
    /// The index of the suspect.
    pub(crate) suspect: usize,
    pub(crate) meaning: Glob,
    pub(crate) key: Vec<u8>,
}

pub(crate) struct ExclusionSearch<'a> {
    pub(crate) suspects: &'a [Suspect],
    pub(crate) selector: &'a KeySelector,
    /// The keys in which an exclusion needs a match. They include those of `selector`.
    pub(crate) known: &'a KeySelector,
    /// Returns whether a key shows that an exclusion means what it says, so that it is no miss.
    pub(crate) excuses: fn(exclusion: &[u8], key: &[u8]) -> bool,
}

pub(crate) struct ExclusionEvidence {
    /// Whether the exclusion of each suspect matches a key. A failed read counts as a match,
    /// because the user needs no permission for excluded keys.
    pub(crate) is_used: Vec<bool>,
    /// The first miss of each unused suspect, in the order of the keys.
    pub(crate) misses: Vec<Miss>,
}

impl ExclusionEvidence {
    /// Returns whether a suspect has neither matched a key nor missed one.
    fn is_open(&self, suspect: usize) -> bool {
        !self.is_used[suspect] && self.misses.iter().all(|miss| miss.suspect != suspect)
    }
}

/// What one pass looks for.
#[derive(Clone, Copy)]
enum Wanted {
    Exclusion(usize),
    Meaning(usize),
}

impl ExclusionSearch<'_> {
    pub(crate) fn run(
        &self,
        all_keys: &[CandidateKeys<'_>],
    ) -> Result<ExclusionEvidence, SourceError> {
        let mut found =
            ExclusionEvidence { is_used: vec![false; self.suspects.len()], misses: Vec::new() };
        for &keys in all_keys {
            // Probe a plain exclusion on its own, because its first key settles it. The shared pass
            // would read all the other keys under its prefix too.
            let (alone, shared): (Vec<_>, Vec<_>) =
                self.unused(&found).partition(|(_, glob)| keys.can_seek() && glob.is_plain());
            self.probe_each(keys, &alone, &mut found);
            if let Err(error) = self.pass(keys, &shared, &mut found) {
                if shared.is_empty() {
                    return Err(error);
                }
                // The user may lack permission only for excluded keys. Probe each exclusion on its
                // own, and repeat the pass without them.
                self.probe_each(keys, &shared, &mut found);
                self.pass(keys, &[], &mut found)?;
            }
        }
        found.misses.retain(|miss| !found.is_used[miss.suspect]);
        Ok(found)
    }

    /// Returns the exclusions that have matched no key so far, each with the index of its suspect.
    fn unused(&self, found: &ExclusionEvidence) -> impl Iterator<Item = (usize, &Glob)> {
        let unused = self.suspects.iter().enumerate().filter(|(at, _)| !found.is_used[*at]);
        unused.filter_map(|(at, suspect)| Some((at, suspect.exclusion.as_ref()?)))
    }

    /// Marks each exclusion as used if it matches a key, or if its keys cannot be read.
    fn probe_each(
        &self,
        keys: CandidateKeys<'_>,
        exclusions: &[(usize, &Glob)],
        found: &mut ExclusionEvidence,
    ) {
        for &(at, exclusion) in exclusions {
            found.is_used[at] =
                found.is_used[at] || !matches!(keys.has_match(self.known, exclusion), Ok(false));
        }
    }

    /// Looks for `exclusions`, and for the meanings of all open suspects.
    fn pass(
        &self,
        keys: CandidateKeys<'_>,
        exclusions: &[(usize, &Glob)],
        found: &mut ExclusionEvidence,
    ) -> Result<(), SourceError> {
        let mut patterns =
            Vec::from_iter(exclusions.iter().map(|&(at, it)| (Wanted::Exclusion(at), it)));
        let mut spellings = CloseSpellings::default();
        for (at, suspect) in self.suspects.iter().enumerate() {
            if !found.is_open(at) {
                continue;
            }
            patterns.extend(suspect.meanings.iter().map(|it| (Wanted::Meaning(at), it)));
            if let Some(exclusion) = &suspect.exclusion {
                spellings.add(at, exclusion, self.known);
            }
        }
        if patterns.is_empty() {
            return Ok(());
        }
        let globs = patterns.iter().map(|(_, pattern)| (*pattern).clone()).collect();
        let set = GlobSet::new(globs, |at| matches!(patterns[at].0, Wanted::Meaning(_)));
        let area = self.area(&patterns, !exclusions.is_empty());
        let mut is_open = vec![true; patterns.len()];
        let mut open_count = patterns.len();
        let mut positions_of = vec![Vec::new(); self.suspects.len()];
        for (position, (wanted, _)) in patterns.iter().enumerate() {
            positions_of[wanted.suspect()].push(position);
        }
        keys.visit(&area, &mut |key| {
            for position in set.positions(key) {
                let (wanted, pattern) = patterns[position];
                if !is_open[position] || !self.record(keys, wanted, pattern, key, found) {
                    continue;
                }
                for &other in &positions_of[wanted.suspect()] {
                    if is_open[other] && wanted.settles(patterns[other].0) {
                        is_open[other] = false;
                        open_count -= 1;
                    }
                }
            }
            for (at, meaning) in spellings.find(key, |at| found.is_open(at)) {
                self.record(keys, Wanted::Meaning(at), &meaning, key, found);
            }
            if open_count == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })?;
        Ok(())
    }

    /// Returns the keys among which `patterns` can match.
    fn area(&self, patterns: &[(Wanted, &Glob)], has_exclusions: bool) -> KeySelector {
        let may_be_letter = |byte: &u8| byte.is_ascii_alphabetic() || !byte.is_ascii();
        let starts = patterns.iter().map(|(wanted, pattern)| {
            let start = pattern.literal_start();
            match (wanted, start.iter().position(may_be_letter)) {
                (Wanted::Meaning(_), Some(letter)) => KeyScope::Prefix(start[..letter].to_vec()),
                _ => pattern.scope.clone(),
            }
        });
        let keys = if has_exclusions { self.known } else { self.selector };
        keys.within(starts.collect())
    }

    /// Records that `pattern` matches `key`. Returns false if that proves nothing.
    fn record(
        &self,
        keys: CandidateKeys<'_>,
        wanted: Wanted,
        pattern: &Glob,
        key: &[u8],
        found: &mut ExclusionEvidence,
    ) -> bool {
        match wanted {
            Wanted::Exclusion(suspect) => found.is_used[suspect] = true,
            Wanted::Meaning(suspect) => {
                let is_selected =
                    matches!(keys, CandidateKeys::Renamed(..)) || self.selector.contains(key);
                let exclusion = self.suspects[suspect].exclusion.as_ref();
                if !is_selected || exclusion.is_some_and(|it| (self.excuses)(it.typed(), key)) {
                    return false;
                }
                if found.is_open(suspect) {
                    let key = key.to_vec();
                    found.misses.push(Miss { suspect, meaning: pattern.clone(), key });
                }
            }
        }
        true
    }
}

impl Wanted {
    fn suspect(self) -> usize {
        let (Self::Exclusion(suspect) | Self::Meaning(suspect)) = self;
        suspect
    }

    /// Returns whether a match of this pattern ends the search for `other` of the same suspect.
    /// After a miss, the exclusion can still match a later key.
    fn settles(self, other: Self) -> bool {
        !matches!((self, other), (Self::Meaning(_), Self::Exclusion(_)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::keys::analysis::{Deletions, KeyHistory, OnProgress, Patterns};

    /// A file of sorted keys that counts its scans, and fails those that include `denied`.
    #[derive(Default)]
    struct File {
        keys: Vec<&'static str>,
        denied: Option<&'static str>,
        scans: Cell<usize>,
    }

    impl File {
        fn read(
            &self,
            selector: &KeySelector,
        ) -> Result<SourceStream<'static, Bytes>, SourceError> {
            self.scans.update(|scans| scans + 1);
            if self.denied.is_some_and(|key| selector.scope_of(key.as_bytes()).is_some()) {
                return Err(SourceError::other("denied"));
            }
            let keys = self.keys.iter().map(|key| Bytes::from(*key));
            let keys = Vec::from_iter(keys.filter(|key| selector.contains(key)));
            Ok(Box::new(keys.into_iter().map(Ok)))
        }
    }

    impl KeySource for File {
        fn revision(&self) -> i64 {
            1
        }

        fn scan<'a>(
            &'a self,
            selector: &'a KeySelector,
            _: Fetch<'a>,
            _: OnProgress<'a>,
        ) -> Result<SourceStream<'a, KeyValue>, SourceError> {
            Ok(Box::new(
                self.read(selector)?.map(|key| Ok(KeyValue { key: key?, ..KeyValue::default() })),
            ))
        }

        fn changes(
            &self,
            _: &KeySelector,
            _: OnProgress<'_>,
        ) -> Result<KeyHistory<'_>, SourceError> {
            unreachable!("the search reads no values")
        }

        fn deleted<'a>(
            &'a self,
            _: &'a KeySelector,
            _: OnProgress<'a>,
        ) -> Result<Deletions<'a>, SourceError> {
            unreachable!("the search reads no values")
        }

        fn deleted_keys<'a>(
            &'a self,
            selector: &'a KeySelector,
        ) -> Result<SourceStream<'a, Bytes>, SourceError> {
            self.read(selector)
        }

        fn lease_ttl(&self, _: i64) -> Result<Option<i64>, SourceError> {
            Ok(None)
        }
    }

    /// Searches for exclusions that each have one meaning. Returns the used ones and the misses.
    fn search(
        exclusions: &[(&str, &str)],
        keys: &[CandidateKeys<'_>],
    ) -> (Vec<bool>, Vec<(usize, String)>) {
        let glob = |text: &str| Glob::exclusion(text.as_bytes()).unwrap();
        let suspects = Vec::from_iter(exclusions.iter().map(|(typed, meant)| Suspect {
            exclusion: Some(glob(typed)),
            meanings: vec![glob(meant)],
        }));
        let exclusions = exclusions.iter().map(|(typed, _)| glob(typed)).collect();
        let known = &KeySelector::prefix(b"/");
        let selector = &known.clone().matching(Patterns { exclusions, ..Patterns::default() });
        let search =
            ExclusionSearch { suspects: &suspects, selector, known, excuses: |_, _| false };
        let ExclusionEvidence { is_used, misses } = search.run(keys).unwrap();
        let misses = misses.into_iter().map(|it| (it.suspect, String::from_utf8(it.key).unwrap()));
        (is_used, misses.collect())
    }

    #[test]
    fn each_list_of_keys_is_read_once() {
        let live = File { keys: vec!["/a/1", "/a/2", "/b/1", "/c/1", "/z.tmp"], ..File::default() };
        let deleted = File { keys: vec!["/d/1", "/e/1"], ..File::default() };
        let exclusions = [
            ("e/", "/e/"),
            ("a/", "/a/"),
            // A later match cancels a miss.
            ("*.tmp", "/a/"),
            ("/d/", "/a/"),
            // A key that another exclusion covers is no miss.
            ("/b/", "/none"),
            ("b/", "/b/"),
        ];
        let (is_used, misses) =
            search(&exclusions, &[CandidateKeys::Live(&live), CandidateKeys::Deleted(&deleted)]);
        assert_eq!(is_used, [false, false, true, true, true, false]);
        assert_eq!(misses, [(1, "/a/1".into()), (0, "/e/1".into())]);
        assert_eq!((live.scans.get(), deleted.scans.get()), (1, 1));
    }

    #[test]
    fn unreadable_exclusion_hides_no_other_mistake() {
        let file = File { keys: vec!["/a/1"], denied: Some("/secret/1"), ..File::default() };
        let exclusions = [("/secret/", "/none"), ("/a/*.tmp", "/none"), ("a/", "*/1")];
        let found = search(&exclusions, &[CandidateKeys::Live(&file)]);
        assert_eq!(found, (vec![true, false, false], vec![(2, "/a/1".into())]));
    }
}
