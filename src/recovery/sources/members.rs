//! Compares the members of a base with those of the input.

use std::collections::BTreeMap;

use super::Logs;
use crate::recovery::buckets::Buckets;

/// The name of each current or former member, by ID. An unknown name is empty.
pub(super) struct Members(BTreeMap<u64, String>);

impl Members {
    pub(super) fn read(ids: impl IntoIterator<Item = u64>, buckets: &Buckets, logs: &Logs) -> Self {
        let ids = ids.into_iter().chain(buckets.removed_members());
        let mut names: BTreeMap<_, _> = ids.map(|id| (id, String::new())).collect();
        let changes = logs.all.iter().flat_map(|log| &log.summary.changes);
        let added = changes.map(|change| (change.node, change.context.member.name.clone()));
        let stores = logs.all.iter().filter_map(|log| log.v2_store());
        let stored = stores.flat_map(|store| store.members).map(|it| (it.id, it.name));
        for (id, name) in added.chain(stored).chain(buckets.members().map(|it| (it.id, it.name))) {
            let known = names.entry(id).or_default();
            if !name.is_empty() {
                *known = name;
            }
        }
        Self(names)
    }

    /// Lists the members of both sides, if each side has some and they share no ID.
    pub(super) fn contrast(&self, input: &Self) -> Option<String> {
        let is_disjoint = self.0.keys().all(|id| !input.0.contains_key(id));
        if !is_disjoint || self.0.is_empty() || input.0.is_empty() {
            return None;
        }
        Some(format!("the base has {}, and the input has {}", self.list(), input.list()))
    }

    fn list(&self) -> String {
        let names = self.0.iter().map(|(id, name)| match name.as_str() {
            "" => format!("{id:x}"),
            name => format!("{} ({id:x})", name.escape_debug()),
        });
        Vec::from_iter(names).join(", ")
    }
}
