//! Finds the claims and other protected objects that a plan would leave without an owner.
//!
//! The garbage collector deletes such an object, which can release a volume. An owner can come after
//! its dependent in key order, so the answer is known only when the plan is complete.

use std::collections::{HashMap, HashSet};

use bytes::Bytes;

use super::survey::EditSurvey;
use crate::keys::analysis::SourceError;
use crate::keys::kubernetes::Lifecycle;

/// How one write changes the objects under a key.
#[derive(Debug, Default)]
pub(super) struct Replacement {
    /// The UID that stops existing.
    pub(super) removed: Option<String>,
    /// The object whose UID starts existing, and its root.
    pub(super) added: Option<(Lifecycle, Vec<u8>)>,
    /// The new owners of a protected object if none of them exists yet, and its root.
    pub(super) absent_owners: Option<(Vec<String>, Vec<u8>)>,
}

#[derive(Default)]
pub(super) struct Orphans {
    /// The key and the owners of each added object, by UID.
    added: HashMap<String, (Bytes, Vec<String>)>,
    pub(super) removed: HashSet<String>,
    /// The key, UID and root of each added claim that has owners.
    claims: Vec<(Bytes, String, Vec<u8>)>,
    /// The key, owners and root of each change with [`Replacement::absent_owners`].
    adoptions: Vec<(Bytes, Vec<String>, Vec<u8>)>,
}

/// What the complete plan means for the objects that need an owner, by key.
#[derive(Default)]
pub(super) struct Ownership {
    pub(super) orphans: HashSet<Bytes>,
    /// The claims that are orphans unless an unreadable object is their owner.
    pub(super) unchecked: HashSet<Bytes>,
    /// The key of the restored owner that each of these objects must wait for.
    pub(super) restored_owners: HashMap<Bytes, Bytes>,
}

impl Orphans {
    pub(super) fn record(&mut self, key: &Bytes, replacement: Replacement) {
        self.removed.extend(replacement.removed);
        let adoption = replacement.absent_owners.map(|(owners, root)| (key.clone(), owners, root));
        self.adoptions.extend(adoption);
        let Some((object, root)) = replacement.added else { return };
        if object.is_claim && object.is_bound && !object.owners.is_empty() {
            self.claims.push((key.clone(), object.uid.clone(), root));
        }
        // Copy the key, so that it does not keep its page of values in memory.
        self.added.insert(object.uid, (Bytes::copy_from_slice(key), object.owners));
    }

    /// `has_unread_owner` means that the plan writes a possible owner whose UID cannot be read.
    pub(super) fn find(
        &self,
        survey: &mut EditSurvey<'_>,
        has_unread_owner: bool,
    ) -> Result<Ownership, SourceError> {
        let mut found = Ownership::default();
        for (key, uid, root) in &self.claims {
            if self.keeps_an_ancestor(uid, root, survey)? || survey.objects(root, None)?.is_empty()
            {
                continue;
            }
            if survey.objects(root, None)?.has_all_owners() && !has_unread_owner {
                found.orphans.insert(key.clone());
            } else {
                found.unchecked.insert(key.clone());
            }
        }
        'objects: for (key, owners, root) in &self.adoptions {
            for uid in owners {
                if let Some((owner, _)) = self.added.get(uid)
                    && self.keeps_an_ancestor(uid, root, survey)?
                {
                    found.restored_owners.insert(key.clone(), owner.clone());
                    continue 'objects;
                }
            }
            found.orphans.insert(key.clone());
        }
        Ok(found)
    }

    /// Returns whether the garbage collector is known to leave an added object alone.
    fn keeps_an_ancestor(
        &self,
        uid: &str,
        root: &[u8],
        survey: &mut EditSurvey<'_>,
    ) -> Result<bool, SourceError> {
        let Some(ancestors) = self.ancestors_outside_plan(uid) else { return Ok(true) };
        let live = &survey.objects(root, None)?.uids;
        Ok(ancestors.iter().any(|uid| live.contains(*uid) && !self.removed.contains(*uid)))
    }

    /// Follows the owners of an added object until they leave the plan. Returns `None` if the plan
    /// adds an ancestor that needs no owner.
    fn ancestors_outside_plan<'a>(&'a self, uid: &'a str) -> Option<Vec<&'a str>> {
        let mut outside = Vec::new();
        let mut seen = HashSet::from([uid]);
        let mut pending = vec![uid];
        while let Some(uid) = pending.pop() {
            match self.added.get(uid) {
                None => outside.push(uid),
                Some((_, owners)) if owners.is_empty() => return None,
                Some((_, owners)) => {
                    pending.extend(owners.iter().map(String::as_str).filter(|it| seen.insert(it)));
                }
            }
        }
        Some(outside)
    }
}
