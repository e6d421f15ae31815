//! A model of users and roles, which writes files and predicts the result of applying them.

use std::collections::{BTreeMap, BTreeSet};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use etcdkit::pb::authpb::permission::Type as Access;
use fastrand::Rng;

/// A `key` and a `range_end`.
pub(super) type Range = (&'static [u8], &'static [u8]);

pub(super) const KEY: Range = (b"/a", b"");
pub(super) const PREFIX: Range = (b"/a", b"/b");
pub(super) const BINARY: Range = (b"\xfe\0", b"\xfe\x01");
/// Several ranges share a start key, because etcd then grants differently.
pub(super) const RANGES: [Range; 8] = [
    KEY,
    PREFIX,
    (b"/a", b"/c"),
    (b"/a", b"\0"),
    (b"\0", b"\0"),
    (b"null", b""),
    BINARY,
    (b"\xff", b"\0"),
];
pub(super) const USERS: [&str; 3] = ["web", "cron", "system:node"];
const ROLES: [&str; 3] = ["app", "007", "a, b"];

/// Users and roles, without root.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct State {
    /// The grants of each role, in the order in which they are made.
    pub(super) roles: BTreeMap<String, Vec<(Range, Access)>>,
    pub(super) users: BTreeMap<String, BTreeSet<String>>,
}

impl State {
    pub(super) fn role(mut self, name: &str, grants: &[(Range, Access)]) -> Self {
        self.roles.insert(name.into(), grants.into());
        self
    }

    pub(super) fn user(mut self, name: &str, roles: &[&str]) -> Self {
        self.users.insert(name.into(), roles.iter().map(|&role| role.into()).collect());
        self
    }

    pub(super) fn random(rng: &mut Rng) -> Self {
        let mut state = Self::default();
        let roles = subset(rng, &ROLES, 1);
        for role in &roles {
            let ranges = subset(rng, &RANGES, 0).into_iter();
            let mut access =
                || rng.choice([Access::Read, Access::Write, Access::Readwrite]).unwrap();
            state = state.role(role, &ranges.map(|range| (range, access())).collect::<Vec<_>>());
        }
        for user in subset(rng, &USERS, 1) {
            state = state.user(user, &subset(rng, &roles, 0));
        }
        state
    }

    /// Returns the state after `file` is applied.
    pub(super) fn after(&self, file: &Self, prune: bool) -> Self {
        let mut state = if prune { Self::default() } else { self.clone() };
        state.roles.extend(file.roles.clone());
        state.users.extend(file.users.clone());
        state
    }

    /// Returns the form that `etcdctl role get` shows: each range to read, and each to write.
    pub(super) fn normalized(mut self) -> Self {
        for grants in self.roles.values_mut() {
            *grants = split(grants.iter()).into_iter().collect();
        }
        self
    }

    /// Returns the reads and the writes that the user's roles name.
    pub(super) fn allowed(&self, user: &str) -> BTreeSet<(Range, Access)> {
        split(self.users.get(user).into_iter().flatten().flat_map(|role| &self.roles[role]))
    }

    pub(super) fn to_yaml(&self) -> String {
        let binary = |bytes| format!("!!binary {}", BASE64_STANDARD.encode(bytes));
        let mut lines = vec!["roles:".to_owned()];
        for (name, grants) in &self.roles {
            lines.push(format!("  {name:?}:"));
            for &((key, end), access) in grants {
                lines.push(format!("  - access: {access:?}\n    key: {}", binary(key)));
                lines.extend((!end.is_empty()).then(|| format!("    range-end: {}", binary(end))));
            }
        }
        lines.push("users:".to_owned());
        for (name, roles) in &self.users {
            lines.push(format!("  {name:?}: {{password: pw, roles: {:?}}}", Vec::from_iter(roles)));
        }
        lines.join("\n")
    }
}

fn subset<T: Copy>(rng: &mut Rng, all: &[T], at_least: usize) -> Vec<T> {
    let mut items = all.to_vec();
    rng.shuffle(&mut items);
    // Prefer large subsets, so that two states have much in common.
    items.truncate(rng.usize(at_least..=all.len() + 1));
    items
}

fn split<'a>(grants: impl Iterator<Item = &'a (Range, Access)>) -> BTreeSet<(Range, Access)> {
    let parts = grants.flat_map(|&(range, access)| match access {
        Access::Readwrite => vec![(range, Access::Read), (range, Access::Write)],
        _ => vec![(range, access)],
    });
    parts.collect()
}
