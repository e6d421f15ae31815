//! The flags `--glob` and `--exclude`.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use super::check::{check_followers, check_spelling};
use crate::analysis::{Glob, GlobError, Patterns};
use crate::cmd::parser::{AFTER_EXCLUDE, NATIVE_ONLY};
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

    /// Compiles the patterns, and warns about likely mistakes. `arguments` are the plain arguments
    /// that select keys. `flags_select` says whether a flag such as `--prefix` does too.
    pub(crate) fn parse(
        &self,
        arguments: &[OsString],
        flags_select: bool,
    ) -> Result<Patterns, String> {
        let globs = parse_all("--glob", &self.glob, Glob::new)?;
        let exclusions = parse_all("--exclude", &self.exclude, Glob::exclusion)?;
        let patterns = Patterns { globs, exclusions };
        check_spelling(&patterns);
        let flags_select = flags_select || !self.glob.is_empty();
        check_followers(&self.after_exclude, arguments, flags_select);
        Ok(patterns)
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
