//! Finds the claims that a plan would restore without an owner.
//!
//! The garbage collector deletes such a claim, which releases its volume. An owner can come after
//! its claim in key order, so the answer is known only when the plan is complete.

use std::collections::{HashMap, HashSet};

use bytes::Bytes;

use super::survey::Survey;
use crate::analysis::SourceError;
use crate::kubernetes::Lifecycle;

/// How one write changes the objects under a key.
#[derive(Debug, Default)]
pub(super) struct Replacement {
    /// The UID that stops existing.
    pub(super) removed: Option<String>,
    /// The object whose UID starts existing, and its root.
    pub(super) added: Option<(Lifecycle, Vec<u8>)>,
}

#[derive(Default)]
pub(super) struct Orphans {
    /// The owners of each added object, by UID.
    added: HashMap<String, Vec<String>>,
    removed: HashSet<String>,
    /// The key, UID and root of each added claim that has owners.
    claims: Vec<(Bytes, String, Vec<u8>)>,
}

impl Orphans {
    pub(super) fn record(&mut self, key: &Bytes, replacement: Replacement) {
        self.removed.extend(replacement.removed);
        let Some((object, root)) = replacement.added else { return };
        if object.is_claim && object.is_bound && !object.owners.is_empty() {
            self.claims.push((key.clone(), object.uid.clone(), root));
        }
        self.added.insert(object.uid, object.owners);
    }

    /// Returns the keys of the added claims that the garbage collector would delete.
    pub(super) fn find(&self, survey: &mut Survey<'_>) -> Result<HashSet<Bytes>, SourceError> {
        let mut keys = HashSet::new();
        for (key, uid, root) in &self.claims {
            let Some(ancestors) = self.ancestors_outside_plan(uid) else { continue };
            let live = survey.objects(root, None)?;
            // No controller watches a root without objects. An unreadable object may be the owner.
            let is_known = live.is_complete && !live.uids.is_empty() && !live.has_unread_owner;
            let stays = |uid: &&str| live.uids.contains(*uid) && !self.removed.contains(*uid);
            if is_known && !ancestors.iter().any(stays) {
                keys.insert(key.clone());
            }
        }
        Ok(keys)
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
                Some(owners) if owners.is_empty() => return None,
                Some(owners) => {
                    pending.extend(owners.iter().map(String::as_str).filter(|it| seen.insert(it)));
                }
            }
        }
        Some(outside)
    }
}
