//! The keys for which a file is complete. If the file lacks such a key, so did its source.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde::{Deserialize, Serialize};

use crate::keys::analysis::{Glob, KeySelector, ObjectFilter, Patterns};
use crate::keys::key_file::seed::KeyFile;
use crate::keys::kubernetes::{KubernetesRoot, ResourceName};

/// The keys that are in every selection. An export of an export has two.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Extent(Vec<Selection>);

/// The selection flags of an export. The values are in base64, so that a search of the file for a
/// key does not find the header.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Selection {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    prefix: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    exact_key: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    glob: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    exclude: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    namespace: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    resource: Vec<String>,
    /// Absent if the roots follow from the prefixes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    k8s_root: Vec<String>,
    /// The file may lack any key.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    partial: bool,
}

impl Extent {
    /// A map, and an export that records no selection, count as complete.
    pub(crate) fn of_file(file: &KeyFile) -> Self {
        match file {
            KeyFile::Export(export) => export.extent.clone(),
            KeyFile::Get(_) => Self::none(),
            KeyFile::Document(_) => Self::default(),
        }
    }

    /// Returns an extent without keys.
    pub(crate) fn none() -> Self {
        Self(vec![Selection { partial: true, ..Selection::default() }])
    }

    pub(crate) fn narrowed_to(mut self, selector: &KeySelector) -> Self {
        if !selector.is_all() {
            self.0.push(Selection::of(selector));
        }
        self
    }

    pub(crate) fn is_all(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the selections that a key must all be in, or `None` if the file may lack any key.
    pub(crate) fn selectors(&self) -> Option<Vec<KeySelector>> {
        self.0.iter().map(Selection::selector).collect()
    }

    /// Returns a test for the keys of the extent.
    pub(crate) fn matcher(&self) -> impl Fn(&[u8]) -> bool + use<> {
        let selectors = self.selectors();
        move |key| selectors.as_ref().is_some_and(|all| all.iter().all(|it| it.contains(key)))
    }
}

impl Selection {
    fn of(selector: &KeySelector) -> Self {
        let ObjectFilter { root, namespaces, resources } = selector.objects();
        let Patterns { globs, exclusions } = selector.patterns();
        let has_own_root = selector.objects().is_set()
            && !root.prefixes().eq(KubernetesRoot::for_prefixes(selector.prefixes()).prefixes());
        Self {
            prefix: encode(selector.prefixes()),
            exact_key: encode(selector.without_patterns().exact_keys()),
            glob: encode(globs.iter().map(Glob::typed)),
            exclude: encode(exclusions.iter().map(Glob::typed)),
            namespace: encode(namespaces),
            resource: encode(resources.iter().map(ResourceName::to_string)),
            k8s_root: if has_own_root { encode(root.prefixes()) } else { Vec::new() },
            partial: false,
        }
    }

    /// Returns `None` if no key is known to be selected.
    fn selector(&self) -> Option<KeySelector> {
        if self.partial {
            return None;
        }
        let names = |values| -> Option<Vec<_>> {
            decode(values)?.into_iter().map(|name| String::from_utf8(name).ok()).collect()
        };
        let prefixes = decode(&self.prefix)?;
        let objects = ObjectFilter {
            root: match decode(&self.k8s_root)? {
                roots if roots.is_empty() => KubernetesRoot::for_prefixes(&prefixes),
                roots => KubernetesRoot::new(roots),
            },
            namespaces: names(&self.namespace)?,
            resources: names(&self.resource)?.iter().map(|name| ResourceName::new(name)).collect(),
        };
        let globs = decode(&self.glob)?.into_iter().map(|text| Glob::new(&text).ok());
        let exclusions = decode(&self.exclude)?.into_iter().map(|text| Glob::exclusion(&text).ok());
        let patterns = Patterns {
            globs: globs.collect::<Option<_>>()?,
            exclusions: exclusions.collect::<Option<_>>()?,
        };
        Some(KeySelector::new(prefixes, decode(&self.exact_key)?, objects).matching(patterns))
    }
}

fn encode(values: impl IntoIterator<Item: AsRef<[u8]>>) -> Vec<String> {
    values.into_iter().map(|value| BASE64_STANDARD.encode(value)).collect()
}

fn decode(values: &[String]) -> Option<Vec<Vec<u8>>> {
    values.iter().map(|value| BASE64_STANDARD.decode(value).ok()).collect()
}
