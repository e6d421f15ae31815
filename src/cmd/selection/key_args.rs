//! The selection flags of `get`, `del` and `watch`, which also take etcdctl's key arguments.

use std::ffi::OsString;

use super::selector::{EMPTY_KEY, bytes};
use super::{ObjectArgs, PatternArgs, exclude, range_of};
use crate::cmd::analysis::NO_KEY;
use crate::cmd::output::warn;
use crate::cmd::parser::{EMPTY_PREFIX, NATIVE_ONLY, PREFIX_BOOLEAN, PREFIX_VALUE};
use crate::cmd::{Error, Exit};
use crate::keys::analysis::KeySelector;

// A doc comment here would replace the description of each command that flattens these flags.
#[derive(Debug, Clone, Default, clap::Args)]
pub(crate) struct KeyArgs {
    /// The values of --prefix=P
    #[arg(long = PREFIX_VALUE, value_name = "string", hide = true, help_heading = NATIVE_ONLY)]
    pub(crate) prefixes: Vec<OsString>,
    /// The last boolean after --prefix=
    #[arg(long = PREFIX_BOOLEAN, value_name = "string", hide = true, help_heading = NATIVE_ONLY)]
    prefix_boolean: Option<String>,
    /// Select this key (repeatable, as is --prefix=P)
    #[arg(long, value_name = "string", help_heading = NATIVE_ONLY)]
    pub(crate) exact_key: Vec<OsString>,
    #[command(flatten)]
    pub(crate) patterns: PatternArgs,
    #[command(flatten)]
    pub(crate) objects: ObjectArgs,
}

impl KeyArgs {
    pub(crate) fn is_set(&self) -> bool {
        self.selects() || self.patterns.is_set()
    }

    /// Returns whether a flag other than `--exclude` is set.
    pub(crate) fn selects(&self) -> bool {
        self.adds_keys() || !self.patterns.glob.is_empty() || self.objects.is_set()
    }

    /// Returns the error of `get --strict`.
    pub(crate) fn strict_error(&self) -> Error {
        let text = if self.exact_key.is_empty() { NO_KEY } else { "a named key is missing" };
        Error::with(Exit::Conflict, text)
    }

    fn adds_keys(&self) -> bool {
        !self.prefixes.is_empty() || !self.exact_key.is_empty()
    }

    /// Rejects a prefix such as `0` or `f`. As a boolean, it would change the selection silently.
    fn check_boolean(&self, args: &[OsString]) -> Result<(), Error> {
        let Some(value) = &self.prefix_boolean else { return Ok(()) };
        let has_no_key = args.is_empty() && (self.adds_keys() || self.patterns.is_set());
        if has_no_key || !self.prefixes.is_empty() {
            return Err(Error::usage(format!("--prefix={value} is a boolean, not a prefix"))
                .hint(format!("to select that prefix, write `{value} --prefix`")));
        }
        Ok(())
    }

    /// Combines the flags with etcdctl's arguments and its switches `--prefix` and `--from-key`.
    /// Returns `None` if no flag is set.
    pub(crate) fn selector(
        &self,
        args: &[OsString],
        prefix: bool,
        from_key: bool,
    ) -> Result<Option<KeySelector>, Error> {
        if self.objects.has_root() && !self.objects.is_set() {
            return Err(Error::usage("--k8s-root needs --namespace or --resource"));
        }
        if !self.is_set() {
            return Ok(None);
        }
        let selector = self.combine(args, prefix, from_key)?;
        self.patterns.warn(&selector);
        Ok(Some(selector))
    }

    /// Like [`Self::selector`], but accepts `--k8s-root` without a filter, and leaves the check of
    /// the patterns to the caller.
    pub(crate) fn combine(
        &self,
        args: &[OsString],
        prefix: bool,
        from_key: bool,
    ) -> Result<KeySelector, Error> {
        let expected_args = if prefix { 1 } else { 0 };
        if self.objects.is_set() && (from_key || args.len() != expected_args) {
            return Err(Error::usage(
                "--namespace and --resource take no key, or one key with --prefix",
            ));
        }
        exclude(prefix, from_key)?;
        self.check_boolean(args)?;
        let patterns = self.patterns.parse().map_err(Error::usage)?;
        let mut prefixes = bytes(&self.prefixes);
        let mut keys = bytes(&self.exact_key);
        match (args, prefix, from_key) {
            ([], false, false) => {}
            ([], ..) => return Err(Error::usage("--prefix and --from-key need a key")),
            ([_], true, _) => prefixes.extend(bytes(args)),
            // In `KEY --prefix=yes`, the value is a mistyped boolean.
            ([_], _, false) if prefixes.is_empty() => keys.extend(bytes(args)),
            ([_], _, true) | ([_, _], false, false) if !self.adds_keys() => {
                let (key, range_end) = range_of(args, false, from_key)?;
                if key.is_empty() {
                    return Err(Error::usage(EMPTY_KEY));
                }
                return Ok(KeySelector::of_request(&key, &range_end).matching(patterns));
            }
            _ => {
                return Err(Error::usage(
                    "these arguments cannot be combined with the selection flags",
                )
                .hint("write --prefix=P or --exact-key KEY for each, and put globs in quotes"));
            }
        }
        if keys.iter().any(Vec::is_empty) {
            return Err(Error::usage(EMPTY_KEY));
        }
        if prefixes.iter().any(Vec::is_empty) {
            warn(EMPTY_PREFIX);
        }
        let objects = self.objects.filter(&prefixes, false).map_err(Error::usage)?;
        Ok(KeySelector::new(prefixes, keys, objects).matching(patterns))
    }
}
