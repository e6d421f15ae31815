//! The Kubernetes rules of a review.
//!
//! A write to etcd bypasses finalizers, but the controllers still react to it. They erase a volume
//! whose claim is gone, and they delete an object whose owner is gone. Both compare UIDs, so an
//! object that gets another UID counts as deleted.
//!
//! - An encrypted value that cannot be read counts as the same object if it has the same create
//!   revision.
//! - The review reads the dependents of an object from its namespace, or from the whole root. It
//!   does not see one that is created after the plan.
//! - A terminating claim lasts only while a Pod uses it. Its last Pod and the owners of its Pods are
//!   skipped even if the plan rescues the claim, because that write can fail.
//! - A volume is written after its restored claim, and is skipped if another client has created that
//!   claim in the meantime.
//! - No controller watches a root without objects, so a restore into it skips no volume.
//!
//! There is no rule for a particular operator. `volumes.rs` covers what these rules cannot predict.

use std::collections::HashMap;

use bytes::Bytes;

use super::encryption::find_unreadable;
use super::orphans::{Orphans, Ownership, Replacement};
use super::survey::{EditSurvey, claim_path};
use crate::keys::analysis::SourceError;
use crate::keys::kubernetes::{
    Binding, ClaimRelation, Inspection, KubernetesRoot, Lifecycle, ObjectDecoder, ObjectLocation,
    Replicas,
};
use crate::ops::edit::{EditRisk, UnreadableValue};
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Default)]
pub(super) struct Findings {
    pub(super) risks: Vec<EditRisk>,
    pub(super) unreadable: Option<UnreadableValue>,
    /// The key of the restored claim that the new value is bound to.
    pub(super) claim_key: Bytes,
    pub(super) is_rescue: bool,
    pub(super) replaces_object: bool,
    /// The claim of the new value, if that is a volume that can be erased.
    pub(super) erasable: Option<Binding>,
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
    root: &'a KubernetesRoot,
    decoder: &'a ObjectDecoder,
    /// The claims of the plan, by UID. In key order, claims precede volumes.
    claims: HashMap<String, Claim>,
    orphans: Orphans,
    /// The plan writes an object that can own a claim, and whose UID cannot be read.
    has_unread_owner: bool,
    /// The plan has a claim whose UID cannot be read.
    has_unread_claim: bool,
}

impl<'a> ObjectReview<'a> {
    pub(super) fn new(root: &'a KubernetesRoot, decoder: &'a ObjectDecoder) -> Self {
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

    /// Finds the owners of the protected objects, once the plan is complete.
    pub(super) fn ownership(&self, survey: &mut EditSurvey<'_>) -> Result<Ownership, SourceError> {
        self.orphans.find(survey, self.has_unread_owner)
    }

    /// Finds the risks of replacing `old` with `new`. `None` means that the key is absent.
    pub(super) fn assess(
        &mut self,
        survey: &mut EditSurvey<'_>,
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
        let location = old.or(new).and_then(|pair| ObjectLocation::of(self.root, &pair.key));
        if let (Inspection::Encrypted | Inspection::Damaged, Some(location)) = (&after, location) {
            self.has_unread_claim |= location.key.resource == b"persistentvolumeclaims";
            self.has_unread_owner |= !location.is_plain_data();
        }
        // The same create revision proves the same object, because the API server never changes the
        // UID under an existing key.
        let is_same_key =
            old.zip(new).is_some_and(|(old, new)| old.create_revision == new.create_revision);
        found.replaces_object = !matches!(before, Inspection::Foreign);
        let risk = match (&before, &after) {
            (Inspection::Foreign, Inspection::Encrypted) => unread_risk(survey, location)?,
            (Inspection::Foreign, _) => None,
            (Inspection::Object(old), Inspection::Object(new)) if old.uid == new.uid => {
                self.assess_update(survey, location, [old, new], &mut found)?
            }
            (Inspection::Object(old), Inspection::Object(_) | Inspection::Foreign) => {
                self.removal_risk(survey, location, old)?
            }
            (_, Inspection::Object(_) | Inspection::Encrypted) if is_same_key => {
                unread_risk(survey, location)?
            }
            (Inspection::Object(old), _) => self.removal_risk(survey, location, old)?,
            (Inspection::Encrypted, _) if location.is_some_and(|it| !it.is_plain_data()) => {
                Some(EditRisk::Undecodable)
            }
            _ => {
                let usually_has_finalizers = location.is_some_and(|it| it.usually_has_finalizers());
                Some(if usually_has_finalizers {
                    EditRisk::Undecodable
                } else {
                    EditRisk::Unchecked
                })
            }
        };
        found.risks.extend(risk);
        if let Some((new, location)) = new.zip(location) {
            found.unreadable = find_unreadable(survey, location, old, new, &after)?;
            if found.unreadable.is_some() {
                found.risks.push(EditRisk::EncryptionKey);
            }
        }
        let [old_uid, new_uid] = [&before, &after].map(|it| it.object().map(|it| &it.uid));
        let changes_uid = old_uid != new_uid;
        if changes_uid {
            found.effect.replacement.removed = old_uid.cloned();
        }
        if let Inspection::Object(new) = after {
            found.risks.extend(self.release_risk(survey, location, before.object(), &new)?);
            match (&new.storage, location) {
                (ClaimRelation::Erasable(binding), _) => found.erasable = Some(binding.clone()),
                (ClaimRelation::StatefulSet(replicas), Some(location)) => {
                    let risk = scale_down_risk(survey, location, before.object(), &new, replicas);
                    found.risks.extend(risk?);
                }
                _ => {}
            }
            if new.is_terminating && !before.object().is_some_and(|old| old.is_terminating) {
                found.risks.push(EditRisk::Terminating);
            }
            if let Some(Claim::Restored(key)) =
                new.claim.as_ref().and_then(|it| self.claims.get(it))
            {
                found.claim_key = key.clone();
            }
            found.effect.claim = new.is_claim.then(|| new.uid.clone());
            if changes_uid && let Some(location) = location {
                found.effect.replacement.added = Some((new, location.root.to_vec()));
            }
        }
        Ok(found)
    }

    /// Returns a risk if `new` is a volume that loses its claim, or that is erased for lack of one.
    fn release_risk(
        &self,
        survey: &mut EditSurvey<'_>,
        location: Option<ObjectLocation<'_>>,
        old: Option<&Lifecycle>,
        new: &Lifecycle,
    ) -> Result<Option<EditRisk>, SourceError> {
        if old.is_some_and(|old| old.claim.is_some() && old.claim != new.claim) {
            return Ok(Some(EditRisk::Release));
        }
        let (Some(claim), Some(location)) = (&new.claim, location) else { return Ok(None) };
        let mut risk = EditRisk::Release;
        let is_at_risk = match (old, self.claims.get(claim)) {
            (_, Some(Claim::Updated | Claim::Restored(_))) => false,
            (None, Some(Claim::Skipped)) => true,
            (None, None) if !new.is_erased_on_release => false,
            (None, None) => {
                let objects = survey.objects(location.root, None)?;
                if !objects.is_complete || self.has_unread_claim {
                    risk = EditRisk::UncheckedVolume;
                }
                // A root without objects has no risk, because no controller watches it.
                !objects.is_complete || !objects.uids.is_empty()
            }
            (Some(old), _) => {
                new.is_erased_on_release && (!old.is_erased_on_release || old.claim.is_none())
            }
        };
        if !is_at_risk || survey.objects(location.root, None)?.uids.contains(claim) {
            return Ok(None);
        }
        Ok(Some(risk))
    }

    /// Returns the risk of deleting an object, or of giving it another UID.
    fn removal_risk(
        &self,
        survey: &mut EditSurvey<'_>,
        location: Option<ObjectLocation<'_>>,
        object: &Lifecycle,
    ) -> Result<Option<EditRisk>, SourceError> {
        if object.needs_protection() {
            return Ok(Some(if object.is_bound {
                EditRisk::BoundVolume
            } else {
                EditRisk::Finalizers
            }));
        }
        let Some(location) = location.filter(|it| !it.is_event() && !object.uid.is_empty()) else {
            return Ok(None);
        };
        // The dependents of a namespaced object are in its namespace.
        let objects = survey.objects(location.root, location.namespace(object))?;
        if objects.protected_owners.contains(&object.uid) {
            return Ok(Some(EditRisk::Dependents));
        }
        if location.is_definition() && objects.protected_definitions.contains(location.key.name) {
            return Ok(Some(EditRisk::Definition));
        }
        if let ClaimRelation::Pod { claims, .. } = &object.storage {
            let stays = |(uid, is_active): &(String, bool)| {
                *is_active && *uid != object.uid && !self.orphans.removed.contains(uid)
            };
            let paths = claims.iter().map(|name| claim_path(location, name.as_bytes()));
            let mut claims = paths.filter_map(|path| objects.claims.get(&path));
            if claims.any(|claim| claim.is_terminating && !claim.pods.iter().any(stays)) {
                return Ok(Some(EditRisk::TerminatingClaim));
            }
        }
        Ok((!objects.is_complete).then_some(EditRisk::Unchecked))
    }

    /// Returns the risk of writing another value of the same object. The value itself can make
    /// Kubernetes delete the object.
    fn assess_update(
        &self,
        survey: &mut EditSurvey<'_>,
        location: Option<ObjectLocation<'_>>,
        [old, new]: [&Lifecycle; 2],
        found: &mut Findings,
    ) -> Result<Option<EditRisk>, SourceError> {
        // The garbage collector keeps an object as long as one of its owners exists.
        let has_live_owner = |survey: &mut EditSurvey<'_>| -> Result<bool, SourceError> {
            let Some(location) = location else { return Ok(false) };
            let live = &survey.objects(location.root, None)?.uids;
            Ok(new.owners.iter().any(|owner| live.contains(owner)))
        };
        // A claim that the plan gives an owner must wait for that owner.
        found.is_rescue = new.is_claim
            && old.is_terminating
            && !new.is_terminating
            && (new.owners.is_empty() || has_live_owner(survey)?);
        let starts_deletion = new.is_terminating && !old.is_terminating;
        let changes_owners = !new.owners.is_empty() && new.owners != old.owners;
        if !starts_deletion && !changes_owners {
            return Ok(None);
        }
        if !self.removal_risk(survey, location, old)?.is_some_and(EditRisk::is_blocking) {
            return Ok(None);
        }
        if starts_deletion {
            return Ok(Some(EditRisk::Collection));
        }
        let Some(location) = location else { return Ok(Some(EditRisk::Collection)) };
        if !has_live_owner(survey)? {
            let owners = (new.owners.clone(), location.root.to_vec());
            found.effect.replacement.absent_owners = Some(owners);
        }
        Ok(None)
    }
}

/// Returns the risk of writing an object that cannot be read. A volume can name a missing claim, and
/// a claim can name a missing owner.
fn unread_risk(
    survey: &mut EditSurvey<'_>,
    location: Option<ObjectLocation<'_>>,
) -> Result<Option<EditRisk>, SourceError> {
    let Some(location) = location else { return Ok(None) };
    let risk = match location.key.resource {
        b"persistentvolumes" => EditRisk::UncheckedVolume,
        b"persistentvolumeclaims" => EditRisk::UncheckedOwner,
        _ => return Ok(None),
    };
    Ok((!survey.objects(location.root, None)?.is_empty()).then_some(risk))
}

/// Returns the risk of writing the StatefulSet `new`, which has `replicas`.
///
/// The controller deletes the claims of each Pod outside the ordinals. Such a Pod can also be left
/// from a StatefulSet that no longer exists.
fn scale_down_risk(
    survey: &mut EditSurvey<'_>,
    location: ObjectLocation<'_>,
    old: Option<&Lifecycle>,
    new: &Lifecycle,
    replicas: &Replicas,
) -> Result<Option<EditRisk>, SourceError> {
    if replicas.deleted_templates.is_empty() {
        return Ok(None);
    }
    let before = match old.map(|old| &old.storage) {
        Some(ClaimRelation::StatefulSet(old)) => old.ordinals.clone(),
        _ => 0..0,
    };
    let objects = survey.objects(location.root, location.namespace(new))?;
    for template in &replicas.deleted_templates {
        let name = [template.as_bytes(), b"-", location.key.name, b"-"].concat();
        let prefix = claim_path(location, &name);
        for (path, claim) in objects.claims.range(prefix.clone()..) {
            let Some(suffix) = path.strip_prefix(&prefix[..]) else { break };
            if let Some(ordinal) = str::from_utf8(suffix).ok().and_then(|it| it.parse().ok())
                && !replicas.ordinals.contains(&ordinal)
                && (before.contains(&ordinal) || !claim.pods.is_empty())
            {
                return Ok(Some(EditRisk::ScaleDown));
            }
        }
    }
    Ok((!objects.is_complete && before != replicas.ordinals).then_some(EditRisk::Unchecked))
}
