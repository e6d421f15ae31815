//! The Kubernetes rules of a review.
//!
//! A write to etcd bypasses finalizers, but the controllers still react to it. They erase a volume
//! whose claim is gone, and they delete an object whose owner is gone. Both compare UIDs, so an
//! object that gets another UID counts as deleted.

use std::collections::{HashMap, HashSet};

use bytes::Bytes;

use super::Risk;
use super::orphans::{Orphans, Replacement};
use super::survey::Survey;
use crate::analysis::SourceError;
use crate::kubernetes::{Decoder, Inspection, Lifecycle, Location, Root};
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Default)]
pub(super) struct Findings {
    pub(super) risks: Vec<Risk>,
    /// The key that [`Risk::EncryptionKey`] refers to.
    pub(super) encryption_key: String,
    /// The key of the restored claim that the new value is bound to.
    pub(super) claim_key: Bytes,
    pub(super) effect: Effect,
}

/// What later changes of the plan need to know about a change.
#[derive(Debug, Default)]
pub(super) struct Effect {
    /// The UID of the new value, if that is a claim.
    claim: Option<String>,
    replacement: Replacement,
}

/// What the plan does with a claim.
enum Claim {
    Skipped,
    Updated,
    /// The claim's UID does not exist until this key is written.
    Restored(Bytes),
}

pub(super) struct ObjectReview<'a> {
    root: &'a Root,
    decoder: &'a Decoder,
    /// The claims of the plan, by UID. In key order, claims precede volumes.
    claims: HashMap<String, Claim>,
    orphans: Orphans,
    /// The plan writes an object that can own a claim, and whose UID cannot be read.
    has_unread_owner: bool,
    /// The plan has a claim whose UID cannot be read.
    has_unread_claim: bool,
}

impl<'a> ObjectReview<'a> {
    pub(super) fn new(root: &'a Root, decoder: &'a Decoder) -> Self {
        Self {
            root,
            decoder,
            claims: HashMap::new(),
            orphans: Orphans::default(),
            has_unread_owner: false,
            has_unread_claim: false,
        }
    }

    /// Records whether the plan writes a change that was assessed.
    pub(super) fn record(&mut self, key: &Bytes, effect: Effect, is_written: bool) {
        let claim = match (is_written, &effect.replacement.added) {
            (false, _) => Claim::Skipped,
            (true, None) => Claim::Updated,
            (true, Some(_)) => Claim::Restored(key.clone()),
        };
        self.claims.extend(effect.claim.map(|uid| (uid, claim)));
        if is_written {
            self.orphans.record(key, effect.replacement);
        }
    }

    /// Returns the keys of the restored claims that would have no owner.
    pub(super) fn orphaned_claims(
        &self,
        survey: &mut Survey<'_>,
    ) -> Result<HashSet<Bytes>, SourceError> {
        if self.has_unread_owner { Ok(HashSet::new()) } else { self.orphans.find(survey) }
    }

    /// Finds the risks of replacing `old` with `new`. `None` means that the key is absent.
    pub(super) fn assess(
        &mut self,
        survey: &mut Survey<'_>,
        old: Option<&KeyValue>,
        new: Option<&KeyValue>,
    ) -> Result<Findings, SourceError> {
        let [before, after] = [old, new].map(|pair| {
            pair.map_or(Inspection::Foreign, |it| Inspection::of(self.decoder, &it.key, &it.value))
        });
        let mut found = Findings::default();
        if matches!((&before, &after), (Inspection::Foreign, Inspection::Foreign)) {
            return Ok(found);
        }
        let location = old.or(new).and_then(|pair| Location::of(self.root, &pair.key));
        if let (Inspection::Encrypted | Inspection::Damaged, Some(location)) = (&after, location) {
            self.has_unread_claim |= location.key.resource == b"persistentvolumeclaims";
            self.has_unread_owner |= !location.is_plain_data();
        }
        // The API server never changes the UID under an existing key.
        let is_same_key =
            old.zip(new).is_some_and(|(old, new)| old.create_revision == new.create_revision);
        found.risks.extend(match (&before, &after) {
            (Inspection::Foreign, _) => None,
            (Inspection::Object(old), Inspection::Object(new)) if old.uid == new.uid => {
                update_risk(survey, location, old, new)?
            }
            (Inspection::Object(old), Inspection::Object(_) | Inspection::Foreign) => {
                removal_risk(survey, location, old)?
            }
            (_, Inspection::Object(_) | Inspection::Encrypted) if is_same_key => {
                // An older value of a volume can name another claim.
                let is_volume = location.is_some_and(|it| it.key.resource == b"persistentvolumes");
                is_volume.then_some(Risk::Unchecked)
            }
            (Inspection::Object(old), _) => removal_risk(survey, location, old)?,
            (Inspection::Encrypted, _) if location.is_some_and(|it| !it.is_plain_data()) => {
                Some(Risk::Undecodable)
            }
            _ if location.is_some_and(|it| it.usually_has_finalizers()) => Some(Risk::Undecodable),
            _ => Some(Risk::Unchecked),
        });
        let [old_uid, new_uid] = [&before, &after].map(|it| it.object().map(|it| &it.uid));
        let changes_uid = old_uid != new_uid;
        found.effect.replacement.removed = old_uid.filter(|_| changes_uid).cloned();
        if let Inspection::Object(new) = after {
            if self.releases_volume(survey, location, before.object(), &new)? {
                found.risks.push(Risk::Release);
            }
            if new.is_terminating && !before.object().is_some_and(|old| old.is_terminating) {
                found.risks.push(Risk::Terminating);
            }
            if let Some(Claim::Restored(key)) =
                new.claim.as_ref().and_then(|it| self.claims.get(it))
            {
                found.claim_key = key.clone();
            }
            found.effect.claim = new.is_claim.then(|| new.uid.clone());
            found.effect.replacement.added =
                location.filter(|_| changes_uid).map(|location| (new, location.root.to_vec()));
        }
        if let Some(name) = new.and_then(|pair| self.decoder.encryption_key(&pair.value))
            && let Some(location) = location
            && survey.is_retired_key(location, &name)?
        {
            found.risks.push(Risk::EncryptionKey);
            found.encryption_key = name.to_string();
        }
        Ok(found)
    }

    /// Returns whether `new` is a volume that loses its claim, or that is erased for lack of one.
    fn releases_volume(
        &self,
        survey: &mut Survey<'_>,
        location: Option<Location<'_>>,
        old: Option<&Lifecycle>,
        new: &Lifecycle,
    ) -> Result<bool, SourceError> {
        if old.is_some_and(|old| old.claim.is_some() && old.claim != new.claim) {
            return Ok(true);
        }
        let (Some(claim), Some(location)) = (&new.claim, location) else { return Ok(false) };
        let is_at_risk = match (old, self.claims.get(claim)) {
            (_, Some(Claim::Updated | Claim::Restored(_))) => false,
            (None, Some(Claim::Skipped)) => true,
            (None, None) if !new.is_erased_on_release || self.has_unread_claim => false,
            (None, None) => {
                // No controller watches a root without objects.
                let objects = survey.objects(location.root, None)?;
                objects.is_complete && !objects.uids.is_empty()
            }
            (Some(old), _) => {
                new.is_erased_on_release && (!old.is_erased_on_release || old.claim.is_none())
            }
        };
        Ok(is_at_risk && !survey.objects(location.root, None)?.uids.contains(claim))
    }
}

/// Returns the risk of deleting an object, or of giving it another UID.
fn removal_risk(
    survey: &mut Survey<'_>,
    location: Option<Location<'_>>,
    object: &Lifecycle,
) -> Result<Option<Risk>, SourceError> {
    if object.needs_protection() {
        return Ok(Some(if object.is_bound { Risk::BoundVolume } else { Risk::Finalizers }));
    }
    let Some(location) = location.filter(|it| !it.is_event() && !object.uid.is_empty()) else {
        return Ok(None);
    };
    // The dependents of a namespaced object are in its namespace.
    let objects = survey.objects(location.root, location.namespace(object))?;
    if objects.protected_owners.contains(&object.uid) {
        return Ok(Some(Risk::Dependents));
    }
    Ok((!objects.is_complete).then_some(Risk::Unchecked))
}

/// Returns the risk of writing another value of the same object. The value itself can make
/// Kubernetes delete the object.
fn update_risk(
    survey: &mut Survey<'_>,
    location: Option<Location<'_>>,
    old: &Lifecycle,
    new: &Lifecycle,
) -> Result<Option<Risk>, SourceError> {
    let starts_deletion = new.is_terminating && !old.is_terminating;
    let changes_owners = !new.owners.is_empty() && new.owners != old.owners;
    if !starts_deletion && !changes_owners
        || !removal_risk(survey, location, old)?.is_some_and(Risk::is_blocking)
    {
        return Ok(None);
    }
    if !starts_deletion && let Some(location) = location {
        // The garbage collector keeps an object as long as one of its owners exists.
        let live = &survey.objects(location.root, None)?.uids;
        if new.owners.iter().any(|owner| live.contains(owner)) {
            return Ok(None);
        }
    }
    Ok(Some(Risk::Collection))
}
