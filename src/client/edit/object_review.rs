//! The Kubernetes rules of a review.
//!
//! A write to etcd bypasses finalizers, but the controllers still react to it. They erase a volume
//! whose claim is gone, and they delete an object whose owner is gone. Both compare UIDs, so an
//! object that gets another UID counts as deleted.

use std::collections::HashMap;

use super::Risk;
use super::survey::Survey;
use crate::analysis::SourceError;
use crate::kubernetes::{Decoder, Inspection, Lifecycle, Location, Root};
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Default)]
pub(super) struct Findings {
    pub(super) risks: Vec<Risk>,
    /// The key that [`Risk::EncryptionKey`] refers to.
    pub(super) encryption_key: String,
    /// The UID of the new value, if that is a claim.
    pub(super) claim: Option<String>,
}

pub(super) struct ObjectReview<'a> {
    root: &'a Root,
    decoder: &'a Decoder,
    /// Whether the plan writes or skips a claim, by UID. In key order, claims precede volumes.
    claims: HashMap<String, bool>,
    /// The plan has a claim whose UID cannot be read.
    has_unread_claim: bool,
}

impl<'a> ObjectReview<'a> {
    pub(super) fn new(root: &'a Root, decoder: &'a Decoder) -> Self {
        Self { root, decoder, claims: HashMap::new(), has_unread_claim: false }
    }

    pub(super) fn record_claim(&mut self, uid: Option<String>, is_written: bool) {
        self.claims.extend(uid.map(|uid| (uid, is_written)));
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
        self.has_unread_claim |= matches!(after, Inspection::Encrypted | Inspection::Damaged)
            && location.is_some_and(|it| it.key.resource == b"persistentvolumeclaims");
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
        if let Inspection::Object(new) = after {
            if self.releases_volume(survey, location, before.object(), &new)? {
                found.risks.push(Risk::Release);
            }
            if new.is_terminating && !before.object().is_some_and(|old| old.is_terminating) {
                found.risks.push(Risk::Terminating);
            }
            found.claim = new.is_claim.then_some(new.uid);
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
            (_, Some(true)) => false,
            (None, Some(false)) => true,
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
