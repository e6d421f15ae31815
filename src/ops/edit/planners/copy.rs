//! Plans the changes that copy or move a key, or all keys under a prefix.

use crate::keys::analysis::{
    Fetch, GlobSet, KeySelector, KeySource, NO_PROGRESS, ObjectFilter, OnProgress, Patterns, join,
};
use crate::keys::kubernetes::{json_object, opaque_format};
use crate::ops::edit::{EditAction, EditError, EditPlan, EditRisk, KeyEdit, Review};
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Clone, Copy)]
pub(crate) struct CopyOptions<'a> {
    pub(crate) from: &'a [u8],
    pub(crate) to: &'a [u8],
    /// Whether `from` and `to` are prefixes instead of keys.
    pub(crate) prefix: bool,
    /// The globs apply to the sources. The exclusions also apply to the destinations.
    pub(crate) patterns: &'a Patterns,
    pub(crate) delete_sources: bool,
    pub(crate) overwrite: bool,
    pub(crate) allow_kubernetes: bool,
    /// Writes each copy without a lease.
    pub(crate) ignore_leases: bool,
}

impl CopyOptions<'_> {
    /// Returns the selectors for `from` and `to`, in that order.
    pub(crate) fn selectors(&self) -> [KeySelector; 2] {
        let select = if self.prefix { KeySelector::prefix } else { KeySelector::key };
        let exclusions = Patterns { globs: GlobSet::default(), ..self.patterns.clone() };
        [select(self.from).matching(self.patterns.clone()), select(self.to).matching(exclusions)]
    }

    /// Returns a selector with every key that is put or deleted.
    pub(crate) fn written_keys(&self) -> KeySelector {
        let mut names = vec![self.to.to_vec()];
        if self.delete_sources {
            names.push(self.from.to_vec());
        }
        let (prefixes, keys) = if self.prefix { (names, Vec::new()) } else { (Vec::new(), names) };
        let all = KeySelector::new(prefixes, keys, ObjectFilter::default());
        // In a copy, keep only the exclusions that lie under the destination. The others are meant
        // for the sources, and would match nothing here.
        let exclusions = self.patterns.exclusions.iter();
        let exclusions =
            exclusions.filter(|it| self.delete_sources || it.typed().starts_with(self.to));
        all.matching(Patterns { exclusions: exclusions.cloned().collect(), ..Patterns::default() })
    }

    pub(crate) fn destination_of(&self, source: &[u8]) -> Vec<u8> {
        [self.to, &source[self.from.len()..]].concat()
    }

    pub(crate) fn source_of(&self, destination: &[u8]) -> Vec<u8> {
        [self.from, &destination[self.to.len()..]].concat()
    }

    pub(crate) fn has_source(&self, key: &[u8]) -> bool {
        let matches_source =
            if self.prefix { key.starts_with(self.from) } else { key == self.from };
        matches_source && self.patterns.accepts(key)
    }
}

pub(crate) fn plan_copy(
    cluster: &dyn KeySource,
    options: CopyOptions<'_>,
    mut review: Review<'_>,
    progress: OnProgress<'_>,
) -> Result<EditPlan, EditError> {
    let [sources, destinations] = options.selectors();
    // Replacing a prefix keeps the keys sorted, as `join` requires.
    let rename = |pair: KeyValue| KeyValue {
        key: options.destination_of(&pair.key).into(),
        create_revision: 0,
        ..pair
    };
    let copies = cluster.scan(&sources, Fetch::Values, progress)?.map(|pair| pair.map(rename));
    let existing = cluster.scan(&destinations, Fetch::Values, NO_PROGRESS)?;
    for pairs in join(Box::new(copies), existing) {
        let [copy, current] = pairs?;
        if !options.delete_sources
            && let Some(current) = &current
        {
            review.add_destination(current);
        }
        let Some(copy) = copy else { continue };
        if options.patterns.excludes(&copy.key) {
            continue;
        }
        let source = KeyValue {
            key: options.source_of(&copy.key).into(),
            mod_revision: copy.mod_revision,
            ..KeyValue::default()
        };
        if copy.key.is_empty() {
            return Err(EditError::EmptyName { key: source.key });
        }
        // Reject a destination inside the source range, because a second run would copy the copies.
        if sources.contains(&copy.key) {
            return Err(EditError::Overlap { key: copy.key });
        }
        if !options.allow_kubernetes && is_bound_to_key(&source.key, &copy) {
            return Err(EditError::BoundToKey { key: source.key });
        }
        let lease = if options.ignore_leases { 0 } else { copy.lease };
        let mut change =
            KeyEdit::put(copy.key.clone(), copy.value.clone(), lease, current.as_ref());
        if lease != 0 && !options.delete_sources {
            review.survey.add_live_lease(lease);
            change.push_risks(EditRisk::SharedLease);
        }
        change.source = options.delete_sources.then_some(source);
        if change.action() == EditAction::Overwrite && !options.overwrite {
            change.set_action(EditAction::Exists);
        }
        review.add(change, current.as_ref(), Some(&copy))?;
    }
    review.finish()
}

/// Returns whether the value is a Kubernetes object that is valid only under its original key. An
/// object contains its own name, and AES-GCM encryption authenticates the etcd key.
fn is_bound_to_key(source: &[u8], copy: &KeyValue) -> bool {
    opaque_format(&copy.value).is_some()
        || [source, &copy.key].iter().any(|key| json_object(key, &copy.value).is_some())
}
