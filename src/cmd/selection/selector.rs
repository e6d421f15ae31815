//! The flags that select keys.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use super::PatternArgs;
use crate::backup;
use crate::base::diagnostic::Diagnostic;
use crate::client::prefix_end;
use crate::cmd::analysis::escape;
use crate::cmd::output::{warn, write_note};
use crate::cmd::parser::{BARE_PREFIX, EMPTY_PREFIX, NATIVE_ONLY};
use crate::format::data_dir::layout;
use crate::keys::analysis::{KeySelector, ObjectFilter};
use crate::keys::kubernetes::{KubernetesRoot, ResourceName};

pub(super) const EMPTY_KEY: &str = "the key must not be empty";

/// Arguments that do not form a selection.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SelectionError {
    #[error("unexpected argument {0:?}; select keys with --prefix or --exact-key")]
    Unexpected(OsString),
    #[error("{0}")]
    Invalid(String),
}

impl From<SelectionError> for Diagnostic {
    fn from(error: SelectionError) -> Self {
        Self::new(error)
    }
}

// A doc comment here would replace the description of each command that flattens these flags.
#[derive(Debug, Clone, Default, clap::Args)]
pub(crate) struct SelectorArgs {
    /// Select the keys with this prefix (repeatable)
    #[arg(long, value_name = "string")]
    prefix: Vec<OsString>,
    /// Select this key (repeatable)
    ///
    /// The key is selected in addition to the prefixes, namespaces and resources.
    #[arg(long, value_name = "string")]
    exact_key: Vec<OsString>,
    #[command(flatten)]
    pub(crate) patterns: PatternArgs,
    #[command(flatten)]
    pub(crate) objects: ObjectArgs,
    /// The command parses keys as Kubernetes objects even without a filter.
    #[arg(skip)]
    needs_root: bool,
}

/// The meaning of a positional argument that no `--prefix` follows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Positional {
    Rejected,
    Key,
    Prefix,
    /// A prefix, unless the argument is more likely a misplaced file.
    PlainPrefix,
}

impl SelectorArgs {
    pub(crate) fn is_set(&self) -> bool {
        self.selects() || self.patterns.is_set()
    }

    /// Returns whether a flag other than `--exclude` is set.
    pub(crate) fn selects(&self) -> bool {
        self.prefix.len() + self.exact_key.len() + self.patterns.glob.len() > 0
            || self.objects.is_set()
    }

    /// Makes the selector guess the Kubernetes root from the prefixes, as a filter does.
    pub(crate) fn needing_root(&self, needs_root: bool) -> Self {
        Self { needs_root, ..self.clone() }
    }

    /// Returns the selection of a read-only command, and up to `inputs` files from the end of
    /// `rest`. The other arguments are prefixes.
    pub(crate) fn with_inputs(
        &self,
        rest: &[OsString],
        inputs: usize,
    ) -> Result<(KeySelector, Vec<OsString>), SelectionError> {
        self.parse(rest, inputs, Positional::PlainPrefix)
    }

    /// Like `with_inputs`. If the last input `is_optional`, a leading prefix is not taken for a file.
    pub(crate) fn with_optional_input(
        &self,
        rest: &[OsString],
        inputs: usize,
        is_optional: bool,
    ) -> Result<(KeySelector, Vec<OsString>), SelectionError> {
        let others = rest.iter().skip_while(|word| is_clearly_prefix(word)).count();
        let is_omitted = is_optional && self.prefix.is_empty() && others + 1 == inputs;
        let inputs = if is_omitted { inputs - 1 } else { inputs };
        // Reject a leading argument that does not end in a slash. If a mistyped file became a
        // prefix, no key would differ.
        let mut leading = rest[..rest.len().saturating_sub(inputs)].iter();
        if self.prefix.is_empty()
            && let Some(word) = leading.find(|word| !word.as_bytes().ends_with(b"/"))
        {
            return Err(SelectionError::Unexpected(word.clone()));
        }
        self.with_inputs(rest, inputs)
    }

    /// Returns the selection, and up to `inputs` files from the end of `rest`.
    pub(crate) fn parse(
        &self,
        rest: &[OsString],
        inputs: usize,
        positional: Positional,
    ) -> Result<(KeySelector, Vec<OsString>), SelectionError> {
        let parsed = self.build(rest, inputs, positional)?;
        self.patterns.warn(&parsed.0);
        self.warn_about_empty_prefix();
        Ok(parsed)
    }

    /// Warns about the result of an unset variable. `'' --prefix` gets no warning, because it is
    /// etcdctl's way to read all keys.
    pub(crate) fn warn_about_empty_prefix(&self) {
        if self.prefix.iter().any(|prefix| prefix.is_empty()) {
            warn(EMPTY_PREFIX);
        }
    }

    /// Like `parse`, without the warnings. The caller must call [`PatternArgs::check`].
    pub(crate) fn build(
        &self,
        rest: &[OsString],
        inputs: usize,
        positional: Positional,
    ) -> Result<(KeySelector, Vec<OsString>), SelectionError> {
        let mut prefixes = self.prefix.clone();
        let mut keys = self.exact_key.clone();
        let mut rest = rest.to_vec();
        prefixes.retain(|prefix| prefix.as_bytes() != BARE_PREFIX);
        let mut is_bare = prefixes.len() < self.prefix.len();
        // In `P --prefix FILE`, the parser takes the file for the flag's value, so move it back to
        // the arguments.
        let leading = rest.iter().take_while(|word| !is_input(word)).count();
        // A directory of snapshots is an input too, unless the first argument may be one.
        let may_be_directory = rest.first().is_some_and(is_clearly_prefix);
        let is_file = |last: &OsString| is_input(last) || (may_be_directory && has_files(last));
        if leading > 0
            && rest.len() - leading < inputs
            && let Some(file) = prefixes.pop_if(|last| is_file(last))
        {
            rest.insert(leading, file);
            is_bare = true;
        }
        // In `diff A B --prefix $UNSET`, the file A must not become the prefix.
        if is_bare && rest.first().is_none_or(|first| rest.len() <= inputs && is_input(first)) {
            return Err(SelectionError::Invalid(
                "--prefix needs a value; write --prefix=P if it starts with a dash".into(),
            ));
        }
        let first_file = rest.len().saturating_sub(inputs);
        let files = rest.split_off(if is_bare { first_file.max(1) } else { first_file });
        let positional = if is_bare { Positional::Prefix } else { positional };
        let is_unexpected = |word: &&OsString| match positional {
            Positional::Rejected => true,
            Positional::PlainPrefix => {
                !prefixes.is_empty()
                    || word.is_empty()
                    || is_input(word)
                    || has_file_extension(word)
                    || is_directory_name(word)
            }
            Positional::Key | Positional::Prefix => false,
        };
        // In `P --prefix A B`, the surplus file A must not become a second prefix.
        let surplus_file = || rest.iter().skip(1).find(|word| is_bare && is_input(word));
        if let Some(word) = rest.iter().find(is_unexpected).or_else(surplus_file) {
            return Err(SelectionError::Unexpected(word.clone()));
        }
        match positional {
            Positional::Key => keys.extend_from_slice(&rest),
            _ => prefixes.extend_from_slice(&rest),
        }
        if keys.iter().any(|key| key.is_empty()) {
            return Err(SelectionError::Invalid(EMPTY_KEY.into()));
        }
        let prefixes = bytes(&prefixes);
        let objects =
            self.objects.filter(&prefixes, self.needs_root).map_err(SelectionError::Invalid)?;
        let patterns = self.patterns.parse().map_err(SelectionError::Invalid)?;
        Ok((KeySelector::new(prefixes, bytes(&keys), objects).matching(patterns), files))
    }
}

// A doc comment here would replace the description of each command that flattens these flags.
#[derive(Debug, Clone, Default, clap::Args)]
pub(crate) struct ObjectArgs {
    /// Select a Kubernetes namespace and its objects (repeatable)
    ///
    /// The selection includes custom resources and the Namespace object.
    #[arg(long, value_name = "name", help_heading = NATIVE_ONLY)]
    namespace: Vec<String>,
    /// Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)
    ///
    /// Singular and short names also work, such as pod or po.
    #[arg(long, value_name = "name", help_heading = NATIVE_ONLY)]
    resource: Vec<String>,
    /// The API server's --etcd-prefix, if it is not /registry (repeatable)
    #[arg(long, value_name = "string", help_heading = NATIVE_ONLY)]
    #[arg(hide_short_help = true)]
    k8s_root: Vec<OsString>,
}

impl ObjectArgs {
    pub(crate) fn is_set(&self) -> bool {
        !self.namespace.is_empty() || !self.resource.is_empty()
    }

    /// Returns these flags for a printed command.
    pub(crate) fn quoted_flags(&self) -> Vec<String> {
        let flag = |name: &str, value: &str| {
            format!("--{name}={}", crate::base::text::shell::quote(value))
        };
        let namespaces = self.namespace.iter().map(|name| flag("namespace", name));
        let resources = self.resource.iter().map(|name| flag("resource", name));
        let roots = self.k8s_root.iter().map(|root| flag("k8s-root", &root.to_string_lossy()));
        namespaces.chain(resources).chain(roots).collect()
    }

    pub(super) fn has_root(&self) -> bool {
        !self.k8s_root.is_empty()
    }

    /// Returns the roots for a key or a range. `end` has the meaning of etcd's `range_end`.
    ///
    /// `--k8s-root` does not narrow a range, so it must contain the range.
    pub(crate) fn root_of(&self, [start, end]: [&[u8]; 2]) -> Result<KubernetesRoot, String> {
        let root = self.root()?;
        let contains =
            |root: &[u8]| start.starts_with(root) && end != b"\0" && end <= &prefix_end(root)[..];
        if !self.k8s_root.is_empty() && !root.prefixes().any(contains) {
            let roots: Vec<_> = root.prefixes().map(escape).collect();
            let roots = roots.join(" or ");
            return Err(format!("with --k8s-root, every key to delete must start with {roots}"));
        }
        Ok(root)
    }

    /// Returns the roots that `--k8s-root` names, or the default ones.
    fn root(&self) -> Result<KubernetesRoot, String> {
        if self.k8s_root.iter().any(|root| root.is_empty()) {
            return Err("--k8s-root must not be empty".into());
        }
        Ok(KubernetesRoot::new(bytes(&self.k8s_root)))
    }

    pub(super) fn filter(
        &self,
        prefixes: &[Vec<u8>],
        needs_root: bool,
    ) -> Result<ObjectFilter, String> {
        let resources = names("--resource", &self.resource)?;
        let mut filter = ObjectFilter {
            root: self.root()?,
            namespaces: names("--namespace", &self.namespace)?,
            resources: resources.iter().map(|name| ResourceName::new(name)).collect(),
        };
        if self.k8s_root.is_empty() && (needs_root || filter.is_set()) {
            let mut notes: Vec<_> = prefixes.iter().filter_map(|it| describe_guess(it)).collect();
            notes.dedup();
            notes.iter().for_each(write_note);
            filter.root = KubernetesRoot::for_prefixes(prefixes);
        }
        let has_objects = |prefix: &[u8]| {
            filter.root.prefixes().any(|root| root.starts_with(prefix) || prefix.starts_with(root))
        };
        match prefixes.iter().find(|prefix| filter.is_set() && !has_objects(prefix)) {
            Some(prefix) => Err(format!(
                "--namespace and --resource narrow each prefix, but {} is outside the Kubernetes root",
                escape(prefix)
            )),
            None => Ok(filter),
        }
    }
}

/// Returns the note about the root that `prefix` suggests, if that is not a default root.
fn describe_guess(prefix: &[u8]) -> Option<String> {
    let root = KubernetesRoot::guess(prefix)?;
    let next = prefix[root.len()..].split(|byte| *byte == b'/').find(|name| !name.is_empty());
    Some(if next.is_some_and(|name| name.contains(&b'.')) {
        let prefix = escape(prefix);
        format!("guessing the Kubernetes root of the keys in {prefix}; --k8s-root sets it")
    } else {
        format!("assuming the Kubernetes root {}; --k8s-root sets another", escape(root))
    })
}

pub(super) fn bytes(words: &[OsString]) -> Vec<Vec<u8>> {
    words.iter().map(|word| word.as_bytes().to_vec()).collect()
}

/// Splits the values of a flag at commas.
fn names(flag: &str, values: &[String]) -> Result<Vec<String>, String> {
    let mut names = Vec::new();
    for name in values.iter().flat_map(|value| value.split(',')).map(str::trim) {
        if name.is_empty() || name.contains('/') {
            return Err(format!("{flag} takes a name without slashes, found {name:?}"));
        }
        names.push(name.to_owned());
    }
    Ok(names)
}

pub(crate) fn is_clearly_prefix(word: &OsString) -> bool {
    word.as_bytes().ends_with(b"/") && !is_input(word) && !has_files(word)
}

/// Returns whether an argument ends like the name of a snapshot, an archive or an export.
fn has_file_extension(word: &OsString) -> bool {
    const EXTENSIONS: [&str; 16] = [
        "backup", "bak", "db", "gz", "json", "jsonl", "ndjson", "snap", "snapshot", "tar", "tgz",
        "xz", "yaml", "yml", "zip", "zst",
    ];
    if word.as_bytes().ends_with(b"/") {
        return false;
    }
    let extension = Path::new(word).extension();
    extension.is_some_and(|found| EXTENSIONS.iter().any(|known| found == *known))
}

/// Returns whether an argument is a directory of files, and has no slash at either end.
fn is_directory_name(word: &OsString) -> bool {
    !word.as_bytes().starts_with(b"/") && !word.as_bytes().ends_with(b"/") && has_files(word)
}

/// Returns whether an argument names a directory that has a regular file.
fn has_files(word: &OsString) -> bool {
    let mut entries = Path::new(word).read_dir().into_iter().flatten().flatten();
    entries.any(|entry| entry.path().is_file())
}

/// Returns whether an argument names stdin, a URL, a file, a data directory or a continuous backup.
pub(crate) fn is_input(word: &OsString) -> bool {
    let path = Path::new(word);
    let has_database = || {
        [layout::DATABASE, layout::DATABASE_IN_MEMBER].iter().any(|name| path.join(name).is_file())
    };
    word == "-"
        || word.as_bytes().starts_with(b"s3://")
        || backup::is_backup(backup::split_location(path).0)
        || path.metadata().is_ok_and(|found| !found.is_dir() || has_database())
}
