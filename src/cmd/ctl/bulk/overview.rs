//! Groups the changes of a plan for its warnings and its prompt.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io;

use super::describe::{describe, risk_hint, risk_labels};
use crate::cmd::analysis::{count, escape};
use crate::cmd::ctl::confirm::{PREVIEW_KEYS, preview};
use crate::diagnostic::Diagnostic;
use crate::kubernetes::Root;
use crate::ops::edit::{Action, Change, Plan, Risk};

/// The number of keys that a warning names, except in a dry run.
const WARNED_KEYS: usize = 10;
/// The number of resources that a heading names.
const NAMED_RESOURCES: usize = 12;

#[derive(Default)]
struct Group {
    total: u64,
    lines: Vec<String>,
    resources: BTreeMap<String, u64>,
}

impl Group {
    fn add(&mut self, change: &Change, root: &Root, limit: usize) {
        self.total += 1;
        if self.lines.len() < limit {
            self.lines.push(describe(change));
        }
        let key = change.source.as_ref().map_or(&change.key, |source| &source.key);
        if let Some(object) = root.parse(key) {
            let group = object.group.map(|group| format!(".{}", escape(group)));
            *self
                .resources
                .entry(escape(object.resource) + &group.unwrap_or_default())
                .or_default() += 1;
        }
    }

    /// Returns the number of keys with their resources, as in `3 keys (pods: 2, secrets: 1)`.
    fn size(&self) -> String {
        let mut resources: Vec<_> = self.resources.iter().collect();
        resources.sort_by_key(|(_, total)| Reverse(**total));
        resources.truncate(NAMED_RESOURCES);
        let others = self.total - resources.iter().map(|(_, total)| **total).sum::<u64>();
        let mut parts: Vec<_> =
            resources.iter().map(|(name, total)| format!("{name}: {total}")).collect();
        let keys = count(self.total, "key");
        if parts.is_empty() {
            return keys;
        }
        parts.extend((others > 0).then(|| format!("other: {others}")));
        format!("{keys} ({})", parts.join(", "))
    }

    fn list(self) -> String {
        preview(self.lines.into_iter(), self.total)
    }
}

/// Returns a warning for each risk of the changes that will be written.
pub(super) fn warnings(plan: &Plan, root: &Root, names_all_keys: bool) -> io::Result<String> {
    if plan.risks.is_empty() {
        return Ok(String::new());
    }
    let limit = if names_all_keys { usize::MAX } else { WARNED_KEYS };
    let mut groups = BTreeMap::<_, Group>::new();
    for change in plan.changes()? {
        let change = change?;
        for risk in change.risks().filter(|_| change.writes()) {
            let name = (risk == Risk::EncryptionKey).then(|| change.encryption_key.clone());
            groups.entry((risk, name)).or_default().add(&change, root, limit);
        }
    }
    let warning = |((risk, name), group): ((Risk, Option<String>), Group)| {
        let level = if risk == Risk::SharedLease { "note" } else { "warning" };
        let reason = risk_labels(risk).1;
        let cause =
            name.map(|name| format!(", because no live object of its resource uses key {name}"));

        let heading = format!("{level}: {}: {reason}{}", group.size(), cause.unwrap_or_default());
        format!("{}\n", Diagnostic::new(heading + &group.list()).hints(risk_hint(risk)))
    };
    Ok(groups.into_iter().map(warning).collect())
}

/// Lists the first keys of each kind of change, with deletions first. Each line follows a newline.
pub(super) fn sections(plan: &Plan, root: &Root) -> io::Result<String> {
    const UNSAFE: u8 = 1;
    let mut groups = BTreeMap::<_, Group>::new();
    for change in plan.changes()? {
        let change = change?;
        let section = match change.action() {
            Action::Delete => (0, "Delete"),
            Action::Protected => (UNSAFE, "Skip"),
            Action::Overwrite => (2, "Overwrite"),
            _ if !change.writes() => (4, "Skip"),
            _ if change.source.is_some() => (3, "Move"),
            _ => (3, "Create"),
        };
        groups.entry(section).or_default().add(&change, root, PREVIEW_KEYS);
    }
    let sections = groups.into_iter().map(|((rank, verb), group)| {
        let size = group.size();
        let reason = if rank == UNSAFE { " as unsafe" } else { "" };
        format!("\n{verb} {size}{reason}:{}", group.list())
    });
    Ok(sections.collect())
}
