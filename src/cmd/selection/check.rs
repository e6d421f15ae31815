//! The check of a selection for likely mistakes.
//!
//! A command that only shows keys gets [`warn_about_spelling`]. A command that writes or exports
//! them calls [`find_mistakes`], which looks for a selected key that the user meant to leave out.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use super::meaning::{is_list, likely_meanings, parent_of, shares_separator};
use crate::base::diagnostic::Diagnostic;
use crate::base::go::flags::quoted;
use crate::base::text::shell::quote_path;
use crate::cmd::Error;
use crate::cmd::analysis::escape;
use crate::cmd::output::warn;
pub(crate) use crate::keys::analysis::CandidateKeys;
use crate::keys::analysis::{
    ExclusionEvidence, ExclusionSearch, Glob, KeyScope, KeySelector, Miss, Patterns, SourceError,
    Suspect,
};

const FOLLOWER_HINT: &str =
    "a plain argument selects keys; repeat --exclude for each pattern, or quote the braces";

const CASE_HINT: &str = "an exclusion is case-sensitive; write it as the key is spelled";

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

/// Words that look like an exclusion, but select keys.
struct Misspelling {
    /// Describes the words for a message.
    name: String,
    meanings: Vec<Glob>,
    hint: String,
}

/// Warns about the patterns that probably do not mean what the user expects. `followers` are the
/// arguments that directly follow an exclusion.
pub(super) fn warn_about_spelling(selector: &KeySelector, followers: &[OsString]) {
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
fn doubtful_followers<'a>(selector: &KeySelector, followers: &'a [OsString]) -> Vec<&'a [u8]> {
    let base = selector.without_patterns();
    let mut words = Vec::from_iter(followers.iter().map(|word| word.as_bytes()));
    match base.scopes() {
        [KeyScope::Range(start, _)] if words.contains(&&start[..]) => words.clear(),
        [KeyScope::Range(_, end)] => words.retain(|word| end.as_deref() == Some(word)),
        _ if selector.terms().len() + base.exact_keys().len() < 2 => words.clear(),
        _ => words.retain(|word| selects(base, word)),
    }
    words
}

/// Returns whether `word` is one of the exact keys or prefixes.
fn selects(selector: &KeySelector, word: &[u8]) -> bool {
    selector.names(word) || selector.prefixes().iter().any(|prefix| prefix == word)
}

/// Describes a selection that only its exclusions narrow.
fn covers_cluster(selector: &KeySelector) -> Option<String> {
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
pub(crate) fn describe_empty_prefix(selector: &KeySelector, command: &str) -> Option<String> {
    let has_empty_prefix = selector.prefixes().iter().any(Vec::is_empty);
    let scope = match covers_cluster(selector) {
        Some(scope) => scope,
        None if has_empty_prefix => format!("all of the {selector}"),
        None => return None,
    };
    let cause = if has_empty_prefix { "the prefix is empty" } else { "a glob matches every key" };
    Some(format!("{cause}, so {command} covers {scope}"))
}

/// Names a selection in a confirmation prompt.
pub(crate) fn name_in_prompt(selector: &KeySelector) -> String {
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
    selector: &KeySelector,
    known: &KeySelector,
    followers: &[OsString],
    keys: &[CandidateKeys<'_>],
) -> Result<Mistakes, SourceError> {
    let misspellings = misspelled_exclusions(selector, followers);
    let as_suspect = |it: &Misspelling| Suspect { exclusion: None, meanings: it.meanings.clone() };
    let mut suspects = Vec::from_iter(misspellings.iter().map(as_suspect));
    let terms = selector.terms();
    let prefixes = terms.iter().filter_map(|term| term.scopes().first().map(KeyScope::start));
    let bases = Vec::from_iter(prefixes);
    let exclusions = &selector.patterns().exclusions;
    for exclusion in exclusions.iter().flat_map(Glob::alternatives) {
        let meanings = likely_meanings(&exclusion, &bases);
        suspects.push(Suspect { exclusion: Some(exclusion), meanings });
    }
    let search =
        ExclusionSearch { suspects: &suspects, selector, known, excuses: shares_separator };
    let ExclusionEvidence { is_used, misses } = search.run(keys)?;
    let mut mistakes = Vec::new();
    for Miss { suspect, meaning, key } in misses {
        let (name, hints) = match &suspects[suspect].exclusion {
            None => (misspellings[suspect].name.clone(), vec![misspellings[suspect].hint.clone()]),
            Some(exclusion) if is_meant_elsewhere(exclusion, known, keys) => continue,
            Some(exclusion) => (
                format!("--exclude {exclusion}"),
                corrections(exclusion, &meaning, &key, &suspects[suspect].meanings),
            ),
        };
        let text = format!("{name} does not leave out {}", escape(&key));
        mistakes.push(Diagnostic::new(text).hints(hints));
    }
    if mistakes.is_empty() {
        warn_about_unused(exclusions, &is_used[misspellings.len()..]);
    }
    Ok(Mistakes(mistakes))
}

/// `guesses` are the meanings that do not come from the letters of a key.
fn corrections(exclusion: &Glob, meaning: &Glob, key: &[u8], guesses: &[Glob]) -> Vec<String> {
    if !meaning.matches(key) {
        return vec![CASE_HINT.to_owned()];
    }
    let typed = exclusion.typed();
    let meant = quote(meaning.typed());
    let if_empty = format!(
        "if it is spelled right and may match nothing, write --exclude {}",
        quote(&[typed, b"*"].concat())
    );
    if guesses.iter().all(|guess| guess.typed() != meaning.typed()) {
        // Name the replaced part, because it can be one alternative of a glob with braces.
        return vec![format!("in place of {}, write --exclude {meant}", quote(typed)), if_empty];
    }
    if is_list(typed) {
        return vec![LIST_HINT.to_owned()];
    }
    let mut hints = vec![format!(
        "an exclusion is one prefix, or one glob for the whole key, as in --exclude {meant}"
    )];
    if typed.strip_suffix(b"/") == Some(meaning.typed()) {
        hints.push(if_empty);
    }
    hints
}

/// `is_used` has an item for each alternative of each exclusion.
fn warn_about_unused(exclusions: &[Glob], is_used: &[bool]) {
    let mut is_used = is_used.iter();
    for exclusion in exclusions {
        let alternatives = exclusion.alternatives();
        let unused = Vec::from_iter(alternatives.iter().zip(&mut is_used).filter(|(_, it)| !**it));
        if unused.len() == alternatives.len() {
            warn(format_args!("--exclude {exclusion} matches no selected key"));
            continue;
        }
        for (alternative, _) in unused {
            warn(format_args!("in --exclude {exclusion}, {alternative} matches no selected key"));
        }
    }
}

/// Returns whether an absolute pattern matches keys outside the selection, as in a shared list.
fn is_meant_elsewhere(pattern: &Glob, known: &KeySelector, keys: &[CandidateKeys<'_>]) -> bool {
    let has_match =
        |keys: &CandidateKeys<'_>| matches!(keys.has_match(&KeySelector::all(), pattern), Ok(true));
    let mut live = keys.iter().filter(|keys| keys.are_live());
    let start = pattern.literal_start();
    matches!(start, [b'/', _, ..]) && !known.contains(start) && live.any(has_match)
}

/// Returns the globs that start with `!`, and the followers that are likely further exclusions.
fn misspelled_exclusions(selector: &KeySelector, followers: &[OsString]) -> Vec<Misspelling> {
    let suspect = |name, meant: &[u8], hint| Misspelling {
        name,
        meanings: Vec::from_iter(Glob::exclusion(meant)),
        hint,
    };
    let mut suspects = Vec::new();
    for glob in &selector.patterns().globs {
        if let Some(rest) = glob.after_negation() {
            let mut negation = suspect(format!("--glob {glob}"), rest, negation_hint(rest));
            let guesses = negation.meanings.first().map(|meant| likely_meanings(meant, &[]));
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
        let is_sibling = |exclusion: &Glob| {
            let start = exclusion.literal_start();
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
