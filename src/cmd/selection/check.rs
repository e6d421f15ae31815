//! The check of a selection for likely mistakes.
//!
//! Parsing a selection calls [`check_spelling`], so every command gets those warnings. The mistakes
//! that only the keys can reveal matter if keys are written or exported. A command cannot confirm
//! a write without the [`Checked`] that [`check_write`] returns.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use bytes::Bytes;

use crate::analysis::{Fetch, Glob, NO_PROGRESS, Patterns, Selector, Source, SourceError};
use crate::cmd::Error;
use crate::cmd::analysis::escape;
use crate::cmd::output::warn;
use crate::cmd::parser::EMPTY_PREFIX;
use crate::diagnostic::Diagnostic;
use crate::go::flags::quoted;
use crate::text::shell::quote_path;

/// Proves that a selection was checked for a write.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Checked(());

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
    /// Returns a key of `selector` that `pattern` matches.
    fn find(self, selector: &Selector, pattern: &Glob) -> Result<Option<Vec<u8>>, SourceError> {
        let candidates = selector.near(pattern);
        let matching = |key: &[u8]| pattern.matches(key).then(|| key.to_vec());
        let found = match self {
            Self::Live(source) => source
                .scan(&candidates, Fetch::Keys, NO_PROGRESS)?
                .find_map(|pair| pair.map(|pair| matching(&pair.key)).transpose()),
            Self::Deleted(source) => source
                .deleted(&candidates, NO_PROGRESS)?
                .keys
                .find_map(|deletion| deletion.map(|it| matching(&it.last.pair.key)).transpose()),
            Self::Renamed(source, sources, rename) => source
                .scan(sources, Fetch::Keys, NO_PROGRESS)?
                .find_map(|pair| pair.map(|pair| matching(&rename(&pair.key))).transpose()),
            Self::Listed(keys) => {
                let mut selected = keys.iter().filter(|key| candidates.contains(key));
                selected.find_map(|key| matching(key)).map(Ok)
            }
        };
        found.transpose()
    }
}

/// Warns about the patterns that probably do not mean what the user expects.
pub(super) fn check_spelling(Patterns { globs, exclusions }: &Patterns) {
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
}

/// Warns about an empty prefix, which an unset variable produces.
pub(super) fn check_empty_prefix(selector: &Selector) {
    if selector.terms().iter().any(Selector::is_all) {
        warn(EMPTY_PREFIX);
    }
}

/// Describes a selection that only its exclusions narrow.
pub(super) fn covers_cluster(selector: &Selector) -> Option<String> {
    let Patterns { globs, exclusions } = selector.patterns();
    if !globs.is_empty() || !selector.without_patterns().is_all() {
        return None;
    }
    let excluded = Vec::from_iter(exclusions.iter().map(Glob::to_string)).join(" and ");
    let except = if excluded.is_empty() { "" } else { " except " };
    Some(format!("the whole cluster{except}{excluded}"))
}

/// Names a selection in a confirmation prompt.
pub(crate) fn name_in_prompt(selector: &Selector) -> String {
    covers_cluster(selector).unwrap_or_else(|| selector.to_string())
}

fn negation_hint(rest: &[u8]) -> String {
    let rest = quote_path(Path::new(OsStr::from_bytes(rest)));
    format!(r"to leave keys out, write --exclude {rest}; for a literal !, write \!")
}

/// Warns about the arguments that may be meant as further values of `--exclude`.
///
/// `followers` directly follow an exclusion on the command line. `arguments` are the plain
/// arguments that select keys, and `flags_select` says whether a flag does too.
pub(super) fn check_followers(followers: &[OsString], arguments: &[OsString], flags_select: bool) {
    // The only selection of a command cannot be meant as an exclusion.
    if !flags_select && arguments.len() < 2 {
        return;
    }
    for word in followers.iter().filter(|word| arguments.contains(word)) {
        let text = format!("{} follows --exclude, but is not excluded", quoted(word.as_bytes()));
        warn(Diagnostic::new(text).hint(
            "a plain argument selects keys; repeat --exclude for each pattern, or quote the braces",
        ));
    }
}

/// Checks a selection before a confirmation or a write.
///
/// # Errors
///
/// Fails if a glob that starts with `!` was meant to protect a selected key.
pub(crate) fn check_write(selector: &Selector, keys: &[Keys<'_>]) -> Result<Checked, Error> {
    for glob in &selector.patterns().globs {
        let Some(rest) = glob.after_negation() else { continue };
        let Ok(meant) = Glob::exclusion(rest) else { continue };
        for keys in keys {
            if let Some(key) = keys.find(selector, &meant)? {
                let key = escape(&key);
                let text = format!("--glob {glob} does not protect {key}, so nothing was changed");
                return Err(Error::usage(text).hint(negation_hint(rest)));
            }
        }
    }
    check_exclusions(selector, keys);
    Ok(Checked(()))
}

/// Warns about each exclusion that matches none of `keys`. It is no error, because an excluded
/// prefix can simply be empty.
pub(crate) fn check_exclusions(selector: &Selector, keys: &[Keys<'_>]) {
    let all = selector.without_exclusions();
    // A failed read counts as a match, because the user needs no permission for excluded keys.
    let is_unused = |glob: &Glob| keys.iter().all(|keys| matches!(keys.find(&all, glob), Ok(None)));
    for exclusion in &selector.patterns().exclusions {
        if is_unused(exclusion) {
            let hint = if exclusion.has_bare_comma() {
                "a comma does not separate patterns; repeat --exclude for each"
            } else {
                "an exclusion is the start of a key, or a glob for the whole key"
            };
            let text = format!("--exclude {exclusion} matches no selected key");
            warn(Diagnostic::new(text).hint(hint));
            continue;
        }
        for unused in exclusion.alternatives().into_iter().filter(is_unused) {
            warn(format_args!("in --exclude {exclusion}, {unused} matches no selected key"));
        }
    }
}
