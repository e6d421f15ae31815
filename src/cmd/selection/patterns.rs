//! The flags `--glob` and `--exclude`.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use crate::analysis::{Fetch, Glob, GlobError, NO_PROGRESS, Patterns, Selector, Source};
use crate::cmd::output::{warn, write_hint};
use crate::cmd::parser::NATIVE_ONLY;
use crate::go::flags::quoted;

// A doc comment here would replace the description of each command that flattens these flags.
#[derive(Debug, Clone, Default, clap::Args)]
pub(crate) struct PatternArgs {
    /// Select only the keys that match (repeatable)
    ///
    /// The glob must match the whole key, and * also matches a slash. Quote it for the shell.
    #[arg(long, value_name = "glob", help_heading = NATIVE_ONLY)]
    pub(crate) glob: Vec<OsString>,
    /// Leave out this prefix or glob (repeatable)
    ///
    /// A pattern without a wildcard is a prefix. An exclusion wins over every other flag.
    #[arg(long, value_name = "glob", help_heading = NATIVE_ONLY)]
    pub(crate) exclude: Vec<OsString>,
}

impl PatternArgs {
    pub(crate) fn is_set(&self) -> bool {
        !self.glob.is_empty() || !self.exclude.is_empty()
    }

    pub(crate) fn parse(&self) -> Result<Patterns, String> {
        let globs = parse_all("--glob", &self.glob, Glob::new)?;
        let exclusions = parse_all("--exclude", &self.exclude, Glob::exclusion)?;
        for glob in exclusions.iter().filter(|glob| glob.misses_subtree()) {
            warn(format_args!("--exclude {glob} matches only keys that end in a slash"));
            write_hint("to leave out the keys below them, end the pattern with /*");
        }
        Ok(Patterns { globs, exclusions })
    }
}

fn parse_all(
    flag: &str,
    values: &[OsString],
    parse: fn(&[u8]) -> Result<Glob, GlobError>,
) -> Result<Vec<Glob>, String> {
    let parse = |text: &[u8]| {
        parse(text).map_err(|error| format!("invalid {flag} {}: {error}", quoted(text)))
    };
    values.iter().map(|value| parse(value.as_bytes())).collect()
}

/// Warns about each exclusion that removes no key of `sources` from the selection.
pub(crate) fn check_exclusions(selector: &Selector, sources: &[&dyn Source]) {
    for exclusion in &selector.patterns().exclusions {
        let candidates = selector.candidates_for(exclusion);
        if !sources.iter().any(|it| may_have_key(*it, &candidates, |key| exclusion.matches(key))) {
            warn_unused_exclusion(exclusion);
        }
    }
}

/// Returns whether a selected key passes `test`. A failed read counts as a match, because the user
/// needs no permission for excluded keys.
pub(crate) fn may_have_key(
    source: &dyn Source,
    selector: &Selector,
    test: impl Fn(&[u8]) -> bool,
) -> bool {
    let Ok(mut pairs) = source.scan(selector, Fetch::Keys, NO_PROGRESS) else { return true };
    pairs.any(|pair| pair.ok().is_none_or(|pair| test(&pair.key)))
}

pub(crate) fn warn_unused_exclusion(exclusion: &Glob) {
    warn(format_args!("--exclude {exclusion} matches no selected key"));
    write_hint("an exclusion is the start of a key, or a glob for the whole key");
}
