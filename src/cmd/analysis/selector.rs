//! The flags that select keys.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use super::{escape, note};
use crate::analysis::{ObjectFilter, Selector};
use crate::cmd::compat::cobra::BARE_PREFIX;
use crate::kubernetes::{ResourceName, Root};

// A doc comment here would replace the description of each command that flattens these flags.
#[derive(Debug, Clone, Default, clap::Args)]
pub(crate) struct SelectorArgs {
    /// Select the keys with this prefix (repeatable)
    #[arg(long, value_name = "string")]
    prefix: Vec<OsString>,
    /// Select this key (repeatable)
    #[arg(long, value_name = "string")]
    exact_key: Vec<OsString>,
    /// Select a Kubernetes namespace and its objects (repeatable)
    #[arg(long, value_name = "name")]
    namespace: Vec<String>,
    /// Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)
    #[arg(long, value_name = "name")]
    resource: Vec<String>,
    /// The API server's --etcd-prefix, if it is not /registry (repeatable)
    #[arg(long, value_name = "string")]
    k8s_root: Vec<OsString>,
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
}

impl SelectorArgs {
    pub(crate) fn is_set(&self) -> bool {
        self.prefix.len() + self.exact_key.len() + self.namespace.len() + self.resource.len() > 0
    }

    /// Makes the selector guess the Kubernetes root from the prefixes, as a filter does.
    pub(crate) fn needing_root(&self, needs_root: bool) -> Self {
        Self { needs_root, ..self.clone() }
    }

    /// `rest` has the positional arguments that the command does not use itself.
    pub(crate) fn selector(&self, rest: &[OsString]) -> Result<Selector, String> {
        Ok(self.with_inputs(rest, 0)?.0)
    }

    /// Like `selector`, but also returns up to `inputs` files from the end of `rest`.
    pub(crate) fn with_inputs(
        &self,
        rest: &[OsString],
        inputs: usize,
    ) -> Result<(Selector, Vec<OsString>), String> {
        self.parse(rest, inputs, Positional::Rejected)
    }

    pub(crate) fn parse(
        &self,
        rest: &[OsString],
        inputs: usize,
        positional: Positional,
    ) -> Result<(Selector, Vec<OsString>), String> {
        let (mut prefixes, mut keys, mut rest) =
            (self.prefix.clone(), self.exact_key.clone(), rest.to_vec());
        prefixes.retain(|prefix| prefix.as_bytes() != BARE_PREFIX);
        let mut is_bare = prefixes.len() < self.prefix.len();
        // In `P --prefix FILE`, the parser takes the file for the flag's value.
        let leading = rest.iter().take_while(|word| !is_input(word)).count();
        if leading > 0
            && rest.len() - leading < inputs
            && let Some(file) = prefixes.pop_if(|last| is_input(last))
        {
            rest.insert(leading, file);
            is_bare = true;
        }
        // In `diff A B --prefix $UNSET`, the file A must not become the prefix.
        if is_bare && rest.first().is_none_or(|first| rest.len() <= inputs && is_input(first)) {
            return Err("--prefix needs a value; write --prefix=P if it starts with a dash".into());
        }
        let files = rest.split_off(rest.len().saturating_sub(inputs).max(is_bare.into()));
        match (if is_bare { Positional::Prefix } else { positional }, rest.first()) {
            (Positional::Rejected, Some(word)) => {
                return Err(format!(
                    "unexpected argument {word:?}; select keys with --prefix or --exact-key"
                ));
            }
            (Positional::Key, _) => keys.extend(rest),
            _ => prefixes.extend(rest),
        }
        if keys.iter().any(|key| key.is_empty()) {
            return Err("the key must not be empty".into());
        }
        let prefixes = bytes(&prefixes);
        let objects = self.filter(&prefixes)?;
        Ok((Selector::new(prefixes, bytes(&keys), objects), files))
    }

    fn filter(&self, prefixes: &[Vec<u8>]) -> Result<ObjectFilter, String> {
        if self.k8s_root.iter().any(|root| root.is_empty()) {
            return Err("--k8s-root must not be empty".into());
        }
        let resources = names("--resource", &self.resource)?;
        let mut filter = ObjectFilter {
            root: Root::new(bytes(&self.k8s_root)),
            namespaces: names("--namespace", &self.namespace)?,
            resources: resources.iter().map(|name| ResourceName::new(name)).collect(),
        };
        if self.k8s_root.is_empty() && (self.needs_root || filter.is_set()) {
            let mut guessed: Vec<_> =
                prefixes.iter().filter_map(|prefix| Root::guess(prefix)).collect();
            guessed.dedup();
            for root in &guessed {
                note(format_args!(
                    "note: assuming the Kubernetes root {}; --k8s-root sets another",
                    escape(root)
                ));
            }
            if !guessed.is_empty() {
                let roots = guessed.into_iter().chain(filter.root.prefixes());
                filter.root = Root::new(roots.map(<[u8]>::to_vec).collect());
            }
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

fn bytes(words: &[OsString]) -> Vec<Vec<u8>> {
    words.iter().map(|word| word.as_bytes().to_vec()).collect()
}

/// Splits the values of a flag at commas.
fn names(flag: &str, values: &[String]) -> Result<Vec<String>, String> {
    let check = |name: &str| match name.is_empty() || name.contains('/') {
        true => Err(format!("{flag} takes a name without slashes, found {name:?}")),
        false => Ok(name.to_owned()),
    };
    values.iter().flat_map(|value| value.split(',')).map(str::trim).map(check).collect()
}

/// Returns whether an argument names stdin, a URL, a file or a data directory.
pub(super) fn is_input(word: &OsString) -> bool {
    let path = Path::new(word);
    let has_database =
        || ["member/snap/db", "snap/db"].iter().any(|name| path.join(name).is_file());
    word == "-"
        || word.as_bytes().starts_with(b"s3://")
        || path.metadata().is_ok_and(|found| !found.is_dir() || has_database())
}
