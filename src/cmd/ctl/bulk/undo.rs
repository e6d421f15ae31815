//! Builds the `revert` command that undoes a change.
//!
//! Its selection can be wider than the change. `--undo` and `--undelete` limit it to the revisions
//! of the change, so it leaves the writes of other clients as they are.

use std::io::{self, IsTerminal};

use bytes::Bytes;

use super::BulkArgs;
use super::args::first_key;
use crate::base::text::shell::{quote, quote_path};
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::printable;
use crate::cmd::selection::ObjectArgs;
use crate::keys::analysis::{Glob, KeyScope, KeySelector};
use crate::ops::edit::common_prefix;

pub(crate) struct UndoCommand {
    /// The quoted flags that select the keys.
    selection: Vec<String>,
    /// The quoted flags that follow the target, such as those of the connection.
    options: Vec<String>,
    /// A key that the user may read.
    pub(super) readable_key: Bytes,
    pub(super) is_on_terminal: bool,
}

impl UndoCommand {
    /// `selector` has every key that the change may write, and `objects` has its Kubernetes flags.
    pub(crate) fn new(selector: &KeySelector, objects: &ObjectArgs, context: &CtlContext) -> Self {
        let mut selection = selection_flags(selector);
        // A selector without an object filter only needs the root.
        let applies_to_selector =
            |flag: &String| selector.objects().is_set() || flag.starts_with("--k8s-root");
        selection.extend(objects.quoted_flags().into_iter().filter(applies_to_selector));
        Self {
            selection,
            options: context.connection_flags.clone(),
            readable_key: first_key(selector),
            is_on_terminal: context.out.is_terminal() && io::stderr().is_terminal(),
        }
    }

    /// Repeats the flags that decide which changes count as safe.
    pub(super) fn with_safety_flags(mut self, args: &BulkArgs) -> Self {
        if args.allow_unsafe {
            self.options.insert(0, "--allow-unsafe".to_owned());
        }
        if let Some(path) = args.kubernetes.encryption_config.as_deref() {
            self.options.insert(0, format!("--encryption-config={}", quote_path(path)));
        }
        self
    }

    /// Returns the command line. `target` has the flags that say what to revert to.
    pub(super) fn line(&self, target: String) -> String {
        let flags = [&self.selection[..], &[target], &self.options[..]].concat();
        format!("ekctl revert {}", flags.join(" "))
    }
}

/// Returns flags that select at least the keys of `selector`, apart from its object filter. What
/// cannot be typed is widened.
fn selection_flags(selector: &KeySelector) -> Vec<String> {
    let base = selector.without_patterns();
    let pattern_flag = |name, pattern: &Glob| typable_flag(name, pattern.typed());
    let globs = selector.patterns().globs.iter().map(|glob| pattern_flag("glob", glob));
    let globs = globs.collect::<Option<Vec<_>>>().unwrap_or_default();
    let mut flags = Vec::new();
    if base.objects().is_set() {
        flags.extend(base.prefixes().iter().map(|prefix| prefix_flag(prefix)));
        flags.extend(base.exact_keys().iter().map(|key| key_flag(key)));
    } else if !base.is_all() || globs.is_empty() {
        flags.extend(base.scopes().iter().map(scope_flag));
    }
    flags.extend(globs);
    let exclusions = &selector.patterns().exclusions;
    flags.extend(exclusions.iter().filter_map(|glob| pattern_flag("exclude", glob)));
    flags
}

fn scope_flag(scope: &KeyScope) -> String {
    match scope {
        KeyScope::Key(key) => key_flag(key),
        KeyScope::Prefix(prefix) => prefix_flag(prefix),
        KeyScope::Range(start, end) => {
            prefix_flag(common_prefix(start, end.as_deref().unwrap_or_default()))
        }
    }
}

fn key_flag(key: &[u8]) -> String {
    typable_flag("exact-key", key).unwrap_or_else(|| prefix_flag(key))
}

fn prefix_flag(prefix: &[u8]) -> String {
    format!("--prefix={}", quote(typable_prefix(prefix)))
}

fn typable_flag(name: &str, value: &[u8]) -> Option<String> {
    let text = typable_prefix(value);
    (text.len() == value.len()).then(|| format!("--{name}={}", quote(text)))
}

/// Returns the part before the first byte that cannot be copied from a terminal.
fn typable_prefix(prefix: &[u8]) -> &str {
    let text = prefix.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    text.split(|character| !printable(character)).next().unwrap_or_default()
}
