//! Collects a selection and its dependencies as manifests for `kubectl apply`.
//!
//! The first scan finds the owners, the second builds the manifests, and the third reads their
//! dependencies. Only the manifests stay in memory.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Mutex, PoisonError};

use super::audit::NOT_AN_OBJECT;
use super::{Fetch, KeySelector, KeySource, ObjectFilter, OnProgress, SourceError, map_pairs};
use crate::keys::kubernetes::manifest::{
    ManifestObject, Omission, Owners, clean, convert_built_in, convert_custom, is_runtime_state,
};
use crate::keys::kubernetes::{
    DecodeWarning, KubernetesRoot, ObjectDecoder, ObjectDefect, validate,
};
use crate::pb::mvccpb::KeyValue;

const DEFINITIONS: &str = "apiextensions.k8s.io/customresourcedefinitions";

#[derive(Debug)]
pub(crate) struct CollectedManifest {
    pub(crate) object: ManifestObject,
    pub(crate) warnings: Vec<String>,
    /// Whether the selector matches the object.
    pub(crate) is_selected: bool,
    /// Whether another manifest needs this one.
    pub(crate) is_dependency: bool,
    /// The size of the stored value.
    pub(crate) stored_bytes: usize,
    key: Vec<u8>,
    /// The name of the object's CRD.
    definition: Option<String>,
}

impl CollectedManifest {
    /// Returns the keys of the objects that this manifest needs.
    fn dependencies(&self, root: &KubernetesRoot) -> Vec<Vec<u8>> {
        let root = match root.prefixes().find(|root| self.key.starts_with(root)) {
            Some(b"/openshift.io/") => &b"/kubernetes.io/"[..],
            root => root.unwrap_or_default(),
        };
        let definition = self.definition.clone().map(|name| (DEFINITIONS, name));
        let names = self.object.dependencies().into_iter().chain(definition);
        names
            .map(|(resource, name)| [root, resource.as_bytes(), b"/", name.as_bytes()].concat())
            .collect()
    }
}

#[derive(Debug, Default)]
pub(crate) struct Manifests {
    /// In the order in which the objects must be created.
    pub(crate) manifests: Vec<CollectedManifest>,
    /// The keys that were left out on purpose, by reason and resource.
    pub(crate) omitted: BTreeMap<Omission, BTreeMap<String, Vec<Vec<u8>>>>,
    /// The keys that could not be decoded, each with its error.
    pub(crate) unreadable: Vec<(Vec<u8>, String)>,
}

pub(crate) struct ManifestCollector<'a> {
    pub(crate) source: &'a dyn KeySource,
    pub(crate) selector: &'a KeySelector,
    pub(crate) decoder: &'a ObjectDecoder,
    pub(crate) skip_secrets: bool,
    pub(crate) progress: OnProgress<'a>,
}

/// The part of a [`ManifestCollector`] that its threads share.
struct Reader<'a> {
    selector: &'a KeySelector,
    decoder: &'a ObjectDecoder,
    skip_secrets: bool,
}

enum Reading {
    Decoded { object: ManifestObject, has_unknown_fields: bool },
    Omitted(Omission),
    Unreadable(String),
}

/// What becomes of one key.
enum Outcome {
    Manifest(CollectedManifest),
    Omitted { omission: Omission, resource: String, key: Vec<u8> },
    Unreadable { key: Vec<u8>, error: String },
}

impl ManifestCollector<'_> {
    pub(crate) fn collect(&self) -> Result<Manifests, SourceError> {
        let owners = self.find_owners()?;
        let mut result = Manifests::default();
        self.add(self.selector, &owners, &mut result)?;
        let root = self.selector.root();
        let keys: BTreeSet<_> =
            result.manifests.iter().flat_map(|manifest| manifest.dependencies(root)).collect();
        let missing: Vec<_> = keys
            .iter()
            .filter(|key| !self.selector.contains(key) && !self.selector.patterns().excludes(key))
            .cloned()
            .collect();
        if !missing.is_empty() {
            let missing = KeySelector::new(Vec::new(), missing, ObjectFilter::default());
            // These keys are outside the selection, so a denial says nothing about the selection.
            let failed = |error| {
                SourceError::other(format!("cannot read the dependencies ({missing}): {error}"))
            };
            self.add(&missing, &owners, &mut result).map_err(failed)?;
        }
        for manifest in &mut result.manifests {
            manifest.is_dependency = keys.contains(&manifest.key);
        }
        apply_definitions(&mut result.manifests);
        result.manifests.sort_by_cached_key(|manifest| manifest.object.rank());
        Ok(result)
    }

    fn reader(&self) -> Reader<'_> {
        Reader { selector: self.selector, decoder: self.decoder, skip_secrets: self.skip_secrets }
    }

    fn find_owners(&self) -> Result<Owners, SourceError> {
        let owners = Mutex::new(Owners::default());
        let pairs = self.source.scan(self.selector, Fetch::Values, self.progress)?;
        let reader = self.reader();
        let add = |pair, _: &mut Vec<u8>| {
            if let Reading::Decoded { object, .. } = reader.read(&pair) {
                owners.lock().unwrap_or_else(PoisonError::into_inner).add(&object);
            }
        };
        map_pairs(pairs, add).try_for_each(|added| added.map(drop))?;
        Ok(owners.into_inner().unwrap_or_else(PoisonError::into_inner))
    }

    fn add(
        &self,
        keys: &KeySelector,
        owners: &Owners,
        result: &mut Manifests,
    ) -> Result<(), SourceError> {
        let pairs = self.source.scan(keys, Fetch::Values, self.progress)?;
        let reader = self.reader();
        for outcome in map_pairs(pairs, |pair, _| reader.convert(&pair, owners)) {
            match outcome?.0 {
                Outcome::Manifest(manifest) => result.manifests.push(manifest),
                Outcome::Omitted { omission, resource, key } => {
                    result
                        .omitted
                        .entry(omission)
                        .or_default()
                        .entry(resource)
                        .or_default()
                        .push(key);
                }
                Outcome::Unreadable { key, error } => result.unreadable.push((key, error)),
            }
        }
        Ok(())
    }
}

impl Reader<'_> {
    fn read(&self, pair: &KeyValue) -> Reading {
        let Some(key) = self.selector.root().parse(&pair.key) else {
            return Reading::Omitted(Omission::Foreign);
        };
        if is_runtime_state(&key) {
            return Reading::Omitted(Omission::RuntimeState);
        }
        if self.skip_secrets && key.is_secret() {
            return Reading::Omitted(Omission::Secret);
        }
        match self.decoder.decode(&pair.key, &pair.value, 0) {
            Ok(Some(decoded)) => match decoded.warnings.first() {
                first @ (None | Some(DecodeWarning::UnknownField { .. })) => {
                    // A manifest needs neither a namespace nor a UID.
                    let mut defects = validate(Some(&key), &decoded.object).into_iter();
                    match defects
                        .find(|it| !matches!(it, ObjectDefect::NoNamespace | ObjectDefect::NoUid))
                    {
                        None => Reading::Decoded {
                            object: ManifestObject(decoded.object),
                            has_unknown_fields: first.is_some(),
                        },
                        Some(defect) => Reading::Unreadable(defect.to_string()),
                    }
                }
                Some(warning) => Reading::Unreadable(warning.to_string()),
            },
            Ok(None) => Reading::Unreadable(NOT_AN_OBJECT.to_owned()),
            Err(error) => Reading::Unreadable(error.to_string()),
        }
    }

    fn convert(&self, pair: &KeyValue, owners: &Owners) -> Outcome {
        let key = pair.key.to_vec();
        let resource = self.selector.root().parse(&key).map_or("keys".to_owned(), |key| {
            let parts: Vec<_> = [key.resource].into_iter().chain(key.group).collect();
            String::from_utf8_lossy(&parts.join(&b'.')).into_owned()
        });
        let omission = match self.read(pair) {
            Reading::Unreadable(error) => return Outcome::Unreadable { key, error },
            Reading::Omitted(omission) => omission,
            Reading::Decoded { mut object, has_unknown_fields } => match owners.omission(&object) {
                Some(omission) => omission,
                None => {
                    let mut warnings = Vec::from_iter(convert_built_in(&mut object));
                    warnings.extend(clean(&mut object, has_unknown_fields));
                    return Outcome::Manifest(CollectedManifest {
                        definition: object.built_in_kind().is_empty().then_some(resource),
                        is_selected: self.selector.contains(&key),
                        is_dependency: false,
                        stored_bytes: pair.value.len(),
                        object,
                        warnings,
                        key,
                    });
                }
            },
        };
        Outcome::Omitted { omission, resource, key }
    }
}

fn apply_definitions(manifests: &mut [CollectedManifest]) {
    let (custom, built_in): (Vec<_>, Vec<_>) =
        manifests.iter_mut().partition(|manifest| manifest.definition.is_some());
    let definitions: HashMap<_, _> = built_in
        .iter()
        .filter(|manifest| manifest.object.built_in_kind() == "CustomResourceDefinition")
        .map(|manifest| (manifest.object.name(), &manifest.object))
        .collect();
    for CollectedManifest { object, definition, warnings, .. } in custom {
        warnings.extend(match definition.as_deref().and_then(|name| definitions.get(name)) {
            Some(definition) => convert_custom(object, definition),
            None => Some("its CRD was not found; install that first".to_owned()),
        });
    }
}
