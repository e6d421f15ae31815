//! The flags `--glob` and `--exclude`.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use super::check::{CandidateKeys, Mistakes, find_mistakes, warn_about_spelling};
use crate::base::go::flags::quoted;
use crate::cmd::parser::{AFTER_EXCLUDE, NATIVE_ONLY};
use crate::keys::analysis::{Glob, GlobError, GlobSet, KeySelector, Patterns, SourceError};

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
    /// The plain arguments that directly follow an exclusion
    #[arg(long = AFTER_EXCLUDE, value_name = "string", hide = true, help_heading = NATIVE_ONLY)]
    after_exclude: Vec<OsString>,
}

impl PatternArgs {
    pub(crate) fn is_set(&self) -> bool {
        !self.glob.is_empty() || !self.exclude.is_empty()
    }

    pub(crate) fn follows_exclusion(&self, argument: &OsString) -> bool {
        self.after_exclude.contains(argument)
    }

    /// Returns the flags of a command whose arguments are required, and so cannot be exclusions.
    pub(crate) fn without_followers(&self) -> Self {
        Self { after_exclude: Vec::new(), ..self.clone() }
    }

    pub(crate) fn parse(&self) -> Result<Patterns, String> {
        let globs = parse_all("--glob", &self.glob, Glob::new)?;
        let exclusions = parse_all("--exclude", &self.exclude, Glob::exclusion)?;
        Ok(Patterns { globs, exclusions })
    }

    /// Warns about the likely mistakes of a command that only shows keys.
    pub(super) fn warn(&self, selector: &KeySelector) {
        warn_about_spelling(selector, &self.after_exclude);
    }

    /// Checks the selection of a command that writes or exports `keys`.
    pub(crate) fn check(
        &self,
        selector: &KeySelector,
        keys: &[CandidateKeys<'_>],
    ) -> Result<Mistakes, SourceError> {
        let known = selector.without_exclusions();
        let mistakes = find_mistakes(selector, &known, &self.after_exclude, keys)?;
        if mistakes.0.is_empty() {
            self.warn(selector);
        }
        Ok(mistakes)
    }
}

fn parse_all(
    flag: &str,
    values: &[OsString],
    parse: fn(&[u8]) -> Result<Glob, GlobError>,
) -> Result<GlobSet, String> {
    let parse = |text: &[u8]| {
        parse(text).map_err(|error| format!("invalid {flag} {}: {error}", quoted(text)))
    };
    values.iter().map(|value| parse(value.as_bytes())).collect()
}
