//! Groups the changes of a plan for its warnings and its prompt.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io;

use super::describe::{describe, explain_unreadable, risk_hint, risk_labels};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::{count, escape};
use crate::cmd::ctl::confirm::{PREVIEW_KEYS, preview};
use crate::cmd::ctl::findings::Findings;
use crate::cmd::output::write_note;
use crate::keys::kubernetes::KubernetesRoot;
use crate::ops::edit::{EditAction, EditPlan, EditRisk, KeyEdit};

/// The number of keys that a warning names, except in a dry run.
const WARNED_KEYS: usize = 10;
/// The number of resources that a heading names.
const NAMED_RESOURCES: usize = 12;

/// Decides which keys a short list shows. The lowest rank comes first, and the fields compare in order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// Kubernetes Events come after all other keys.
    is_event: bool,
    /// The position of the key within its resource, so that the list covers several resources.
    position: u64,
    /// Plain data comes first, because no controller re-creates it.
    is_more_than_data: bool,
}

/// A set of keys, of which a few are listed.
#[derive(Default)]
pub(crate) struct ListedGroup {
    total: u64,
    /// In key order. The line with the highest rank is the first to give way to another.
    lines: Vec<(Rank, String)>,
    resources: BTreeMap<String, u64>,
}

impl ListedGroup {
    fn add(&mut self, change: &KeyEdit, root: &KubernetesRoot, limit: usize) {
        let key = change.source.as_ref().map_or(&change.key, |source| &source.key);
        self.add_key(key, root, limit, || describe(change));
    }

    /// Counts a key, and lists its `line` if it ranks among the first `limit`.
    pub(crate) fn add_key(
        &mut self,
        key: &[u8],
        root: &KubernetesRoot,
        limit: usize,
        line: impl FnOnce() -> String,
    ) {
        let rank = self.count_and_rank(key, root);
        if self.lines.len() == limit {
            match (0..limit).max_by_key(|index| self.lines[*index].0) {
                Some(last) if rank < self.lines[last].0 => self.lines.remove(last),
                _ => return,
            };
        }
        self.lines.push((rank, line()));
    }

    fn count_and_rank(&mut self, key: &[u8], root: &KubernetesRoot) -> Rank {
        self.total += 1;
        let Some(object) = root.parse(key) else {
            return Rank { is_event: false, position: self.total, is_more_than_data: true };
        };
        let group = object.group.map(|group| format!(".{}", escape(group)));
        let name = escape(object.resource) + &group.unwrap_or_default();
        let position = self.resources.entry(name).or_default();
        *position += 1;
        Rank {
            is_event: object.resource == b"events",
            position: *position,
            is_more_than_data: !object.is_plain_data(),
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
        if others > 0 {
            parts.push(format!("other: {others}"));
        }
        format!("{keys} ({})", parts.join(", "))
    }

    pub(crate) fn list(self) -> String {
        preview(self.lines.into_iter().map(|(_, line)| line), self.total)
    }
}

/// Adds a finding for each risk of the changes that will be written.
pub(super) fn add_risks(
    plan: &EditPlan,
    root: &KubernetesRoot,
    names_all_keys: bool,
    findings: &mut Findings,
) -> io::Result<()> {
    if plan.risks.is_empty() {
        return Ok(());
    }
    let limit = if names_all_keys { usize::MAX } else { WARNED_KEYS };
    let mut groups = BTreeMap::<_, ListedGroup>::new();
    // A terminating value harms only an object that it replaces.
    let mut terminates_object = false;
    for change in plan.changes()? {
        let change = change?;
        if !change.writes() {
            continue;
        }
        for risk in change.risks() {
            if risk == EditRisk::Terminating && change.action() == EditAction::Overwrite {
                terminates_object = true;
            }
            let unreadable =
                if risk == EditRisk::EncryptionKey { change.unreadable.clone() } else { None };
            groups.entry((risk, unreadable)).or_default().add(&change, root, limit);
        }
    }
    for ((risk, unreadable), group) in groups {
        let (reason, hint) = match unreadable.as_ref().map(explain_unreadable) {
            Some((reason, hint)) => (reason, Some(hint)),
            None => (risk_labels(risk).1.to_owned(), risk_hint(risk)),
        };
        let heading = format!("{}: {reason}", group.size());
        let finding = Diagnostic::new(heading + &group.list()).hints(hint);
        match risk {
            EditRisk::SharedLease => write_note(finding),
            EditRisk::Terminating if terminates_object => findings.risk(finding),
            EditRisk::EncryptionKey if unreadable.is_some_and(|it| !it.is_unchecked) => {
                findings.risk(finding);
            }
            EditRisk::EncryptionKey | EditRisk::UncheckedVolume | EditRisk::UncheckedOwner => {
                findings.ask_if(true);
                findings.warn(finding);
            }
            _ => findings.warn(finding),
        }
    }
    Ok(())
}

/// Lists a few keys of each kind of change, with deletions first. Each line follows a newline.
pub(super) fn sections(plan: &EditPlan, root: &KubernetesRoot) -> io::Result<String> {
    const UNSAFE: u8 = 1;
    let mut groups = BTreeMap::<_, ListedGroup>::new();
    for change in plan.changes()? {
        let change = change?;
        let section = match change.action() {
            EditAction::Delete => (0, "Delete"),
            EditAction::Protected => (UNSAFE, "Skip"),
            EditAction::Overwrite => (2, "Overwrite"),
            _ => {
                if !change.writes() {
                    (4, "Skip")
                } else if change.source.is_some() {
                    (3, "Move")
                } else {
                    (3, "Create")
                }
            }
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
