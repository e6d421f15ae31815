//! The check of a selection for likely mistakes.
//!
//! A command that only shows keys gets [`warn_about_spelling`]. A command that writes or exports
//! them calls [`find_mistakes`], which looks for a selected key that the user meant to leave out.

use std::ffi::{OsStr, OsString};
use std::ops::ControlFlow;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use bytes::Bytes;

use super::meaning::{is_list, likely_meanings, parent_of, shares_separator};
use crate::analysis::{Fetch, Glob, NO_PROGRESS, Patterns, Scope, Selector, Source, SourceError};
use crate::cmd::Error;
use crate::cmd::analysis::escape;
use crate::cmd::output::warn;
use crate::diagnostic::Diagnostic;
use crate::go::flags::quoted;
use crate::text::shell::quote_path;

const FOLLOWER_HINT: &str =
    "a plain argument selects keys; repeat --exclude for each pattern, or quote the braces";

const LIST_HINT: &str = "an exclusion is not a list; repeat --exclude for each pattern";

/// The patterns that fail to protect a selected key. No flag overrides them.
#[derive(Debug, Default)]
#[must_use]
pub(crate) struct Mistakes(pub(crate) Vec<Diagnostic>);

impl Mistakes {
    /// Fails if there is a mistake.
    pub(crate) fn reject(self) -> Result<(), Error> {
        self.0.into_iter().reduce(Diagnostic::join).map_or(Ok(()), |all| Err(Error::usage(all)))
    }
}

/// The keys from which a command selects.
#[derive(Clone, Copy)]
pub(crate) enum Keys<'a> {
    Live(&'a dyn Source),
    Deleted(&'a dyn Source),
    /// The new names that a copy gives to the keys of a selector.
    Renamed(&'a dyn Source, &'a Selector, &'a dyn Fn(&[u8]) -> Vec<u8>),
    Listed(&'a [Bytes]),
}

impl Keys<'_> {
    /// Visits the keys of `selector`. Returns whether `visit` has ended that early.
    fn visit(
        self,
        selector: &Selector,
        visit: &mut dyn FnMut(&[u8]) -> ControlFlow<()>,
    ) -> Result<bool, SourceError> {
        let keys: Box<dyn Iterator<Item = Result<Bytes, SourceError>>> = match self {
            Self::Live(source) => {
                Box::new(source.scan(selector, Fetch::Keys, NO_PROGRESS)?.map(|it| Ok(it?.key)))
            }
            Self::Deleted(source) => Box::new(
                source.deleted(selector, NO_PROGRESS)?.keys.map(|it| Ok(it?.last.pair.key)),
            ),
            Self::Renamed(source, sources, rename) => {
                let pairs = source.scan(sources, Fetch::Keys, NO_PROGRESS)?;
                Box::new(pairs.map(move |it| Ok(rename(&it?.key).into())))
            }
            Self::Listed(keys) => {
                Box::new(keys.iter().filter(|key| selector.contains(key)).cloned().map(Ok))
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
    fn has_match(self, selector: &Selector, pattern: &Glob) -> Result<bool, SourceError> {
        self.visit(&selector.near([pattern]), &mut |key| match pattern.matches(key) {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        })
    }
}

/// A part of a command line that may be meant to leave out other keys than it does.
struct Suspect {
    /// Describes the words for a message.
    name: String,
    typed: Vec<u8>,
    meanings: Vec<Glob>,
    /// Replaces the hint that shows the meaning.
    hint: Option<String>,
}

/// Warns about the patterns that probably do not mean what the user expects. `followers` are the
/// arguments that directly follow an exclusion.
pub(super) fn warn_about_spelling(selector: &Selector, followers: &[OsString]) {
    let Patterns { globs, exclusions } = selector.patterns();
    for glob in globs {
        if let Some(rest) = glob.after_negation() {
            let text = format!("--glob {glob} does not exclude; it selects keys that start with !");
            warn(Diagnostic::new(text).hint(negation_hint(rest)));
        }
    }
    for exclusion in exclusions.iter().filter(|glob| glob.misses_subtree()) {
        let text = format!("--exclude {exclusion} matches only keys that end in a slash");
        warn(
            Diagnostic::new(text).hint("to leave out the keys below them, end the pattern with /*"),
        );
    }
    for pattern in globs.iter().chain(exclusions).filter(|glob| glob.has_non_ascii_set()) {
        let text = format!("the set in {pattern} matches one byte, not a non-ASCII character");
        warn(Diagnostic::new(text).hint("list such characters in braces, as in {é,è}"));
    }
    for word in doubtful_followers(selector, followers) {
        let text = format!("{} follows --exclude, but is not excluded", quoted(word));
        warn(Diagnostic::new(text).hint(FOLLOWER_HINT));
    }
}

/// Returns the followers that select keys. The only selection of a command is not doubtful.
fn doubtful_followers<'a>(selector: &Selector, followers: &'a [OsString]) -> Vec<&'a [u8]> {
    let base = selector.without_patterns();
    let mut words = Vec::from_iter(followers.iter().map(|word| word.as_bytes()));
    match base.scopes() {
        [Scope::Range(start, _)] if words.contains(&&start[..]) => words.clear(),
        [Scope::Range(_, end)] => words.retain(|word| end.as_deref() == Some(word)),
        _ if selector.terms().len() + base.exact_keys().len() < 2 => words.clear(),
        _ => words.retain(|word| selects(base, word)),
    }
    words
}

/// Returns whether `word` is one of the exact keys or prefixes.
fn selects(selector: &Selector, word: &[u8]) -> bool {
    selector.names(word) || selector.prefixes().iter().any(|prefix| prefix == word)
}

/// Describes a selection that only its exclusions narrow.
fn covers_cluster(selector: &Selector) -> Option<String> {
    let Patterns { globs, exclusions } = selector.patterns();
    let has_all =
        globs.is_empty() || globs.iter().flat_map(Glob::alternatives).any(|it| it.is_all());
    if !has_all || !selector.without_patterns().is_all() {
        return None;
    }
    let excluded = Vec::from_iter(exclusions.iter().map(Glob::to_string)).join(" and ");
    let except = if excluded.is_empty() { "" } else { " except " };
    Some(format!("the whole cluster{except}{excluded}"))
}

/// Describes the effect of an empty prefix, which an unset variable produces, on a `command`.
pub(crate) fn describe_empty_prefix(selector: &Selector, command: &str) -> Option<String> {
    let has_empty_prefix = selector.prefixes().iter().any(Vec::is_empty);
    let scope = covers_cluster(selector);
    let scope = scope.or_else(|| has_empty_prefix.then(|| format!("all of the {selector}")))?;
    let cause = if has_empty_prefix { "the prefix is empty" } else { "a glob matches every key" };
    Some(format!("{cause}, so {command} covers {scope}"))
}

/// Names a selection in a confirmation prompt.
pub(crate) fn name_in_prompt(selector: &Selector) -> String {
    covers_cluster(selector).unwrap_or_else(|| selector.to_string())
}

fn negation_hint(rest: &[u8]) -> String {
    format!(r"to leave keys out, write --exclude {}; for a literal !, write \!", quote(rest))
}

fn quote(text: &[u8]) -> String {
    quote_path(Path::new(OsStr::from_bytes(text)))
}

/// Looks for the keys of `selector` that its patterns or `followers` were meant to leave out. If
/// there are none, it warns about the exclusions that match no key of `known`.
pub(crate) fn find_mistakes(
    selector: &Selector,
    known: &Selector,
    followers: &[OsString],
    keys: &[Keys<'_>],
) -> Result<Mistakes, SourceError> {
    let mut suspects = misspelled_exclusions(selector, followers);
    let mut warnings = Vec::new();
    let terms = selector.terms();
    let prefixes = terms.iter().filter_map(|term| term.scopes().first().map(Scope::start));
    let bases = Vec::from_iter(prefixes);
    // A failed read counts as a match, because the user needs no permission for excluded keys.
    let is_unused =
        |it: &Glob| keys.iter().all(|keys| matches!(keys.has_match(known, it), Ok(false)));
    for exclusion in &selector.patterns().exclusions {
        let alternatives = exclusion.alternatives();
        let unused = Vec::from_iter(alternatives.iter().filter(|it| is_unused(it)));
        if unused.len() == alternatives.len() {
            warnings.push(format!("--exclude {exclusion} matches no selected key"));
        } else {
            let warning = |it| format!("in --exclude {exclusion}, {it} matches no selected key");
            warnings.extend(unused.iter().map(warning));
        }
        for unused in unused.into_iter().filter(|it| !is_meant_elsewhere(it, known, keys)) {
            let meanings = likely_meanings(unused, &bases);
            let hint = is_list(unused.typed()).then(|| LIST_HINT.to_owned());
            suspects.push(Suspect {
                name: format!("--exclude {unused}"),
                typed: unused.typed().to_vec(),
                meanings,
                hint,
            });
        }
    }
    let mistakes = confirm(suspects, selector, keys)?;
    if mistakes.is_empty() {
        warnings.iter().for_each(warn);
    }
    Ok(Mistakes(mistakes))
}

/// Returns whether an absolute pattern matches keys outside the selection, as in a shared list.
fn is_meant_elsewhere(pattern: &Glob, known: &Selector, keys: &[Keys<'_>]) -> bool {
    let has_match = |keys: &Keys<'_>| matches!(keys.has_match(&Selector::all(), pattern), Ok(true));
    let mut live = keys.iter().filter(|keys| matches!(keys, Keys::Live(_)));
    let start = pattern.literal_start();
    matches!(start, [b'/', _, ..]) && !known.contains(start) && live.any(has_match)
}

/// Returns the globs that start with `!`, and the followers that are likely further exclusions.
fn misspelled_exclusions(selector: &Selector, followers: &[OsString]) -> Vec<Suspect> {
    let suspect = |name, meant: &[u8], hint| Suspect {
        name,
        typed: Vec::new(),
        meanings: Vec::from_iter(Glob::exclusion(meant)),
        hint: Some(hint),
    };
    let mut suspects = Vec::new();
    for glob in &selector.patterns().globs {
        if let Some(rest) = glob.after_negation() {
            let mut negation = suspect(format!("--glob {glob}"), rest, negation_hint(rest));
            let guesses = negation.meanings.first().map(|it| likely_meanings(it, &[]));
            negation.meanings.extend(guesses.unwrap_or_default());
            suspects.push(negation);
        }
    }
    let terms = selector.terms();
    let base = selector.without_patterns();
    for word in followers.iter().map(|word| word.as_bytes()).filter(|word| selects(base, word)) {
        let adds_nothing =
            terms.iter().any(|term| term.prefixes() != [word] && term.contains(word));
        // A shell expands `/app/{a,b}` to siblings, and the first then excludes nothing.
        let is_sibling = |it: &Glob| {
            let start = it.literal_start();
            parent_of(word).len() > 1
                && parent_of(start) == parent_of(word)
                && !start.starts_with(word)
        };
        if adds_nothing || selector.patterns().exclusions.iter().any(is_sibling) {
            let name = format!("the argument {} after --exclude", quoted(word));
            suspects.push(suspect(name, word, FOLLOWER_HINT.to_owned()));
        }
    }
    suspects
}

/// Describes each suspect whose meaning matches a selected key.
fn confirm(
    mut suspects: Vec<Suspect>,
    selector: &Selector,
    keys: &[Keys<'_>],
) -> Result<Vec<Diagnostic>, SourceError> {
    let mut mistakes = Vec::new();
    suspects.retain(|suspect| !suspect.meanings.is_empty());
    for keys in keys {
        if suspects.is_empty() {
            break;
        }
        let candidates = selector.near(suspects.iter().flat_map(|suspect| &suspect.meanings));
        keys.visit(&candidates, &mut |key| {
            suspects.retain(|Suspect { name, typed, meanings, hint }| {
                let meant = meanings.iter().find(|it| it.matches(key));
                let Some(meant) = meant.filter(|_| !shares_separator(typed, key)) else { return true };
                let correction = || {
                    let meant = quote(meant.typed());
                    format!("an exclusion is one prefix, or one glob for the whole key, as in --exclude {meant}")
                };
                let text = format!("{name} does not leave out {}", escape(key));
                mistakes.push(Diagnostic::new(text).hint(hint.clone().unwrap_or_else(correction)));
                false
            });
            if suspects.is_empty() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })?;
    }
    Ok(mistakes)
}
