//! Notices a rebuild that has not added all members again. Its first member alone looks healthy.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::subject::ExaminedInput;
use crate::base::disk::numbered_paths;
use crate::format::data_dir::layout;
use crate::inspect::restored::stored_members;
use crate::inspect::{self, MemberFacts};

type Members = BTreeMap<u64, MemberFacts>;

/// Compares the members with those in the files that a restore has set aside.
pub(super) fn warning(subject: &ExaminedInput<'_>) -> Option<String> {
    let evidence = &subject.evidence;
    // Say nothing after a removal, because the cluster is then meant to be smaller.
    if evidence.members.is_empty() || !evidence.removed.is_empty() {
        return None;
    }
    let old = newest_old_files(evidence.directory.as_ref()?.snap().parent()?)?;
    let report = inspect::members(&old, None, subject.input.opening).ok()?;
    name_missing(&evidence.members, &stored_members(&report))
}

fn newest_old_files(member: &Path) -> Option<PathBuf> {
    // Drop the extension, because the input can be a renamed copy, such as `member.bak`.
    let member = member.with_extension("");
    // Continue past a number that an undo has used. It leaves `member.undone` in place of
    // `member.old`, and the next restore skips that number.
    let was_used = |old: &PathBuf| {
        old.is_dir() || Path::new(&layout::undone_name(&old.to_string_lossy())).exists()
    };
    numbered_paths(&member, layout::OLD_SUFFIX)
        .take_while(was_used)
        .filter(|old| old.is_dir())
        .last()
}

pub(in crate::doctor) fn name_missing(current: &Members, old: &Members) -> Option<String> {
    let has_returned = |old: &MemberFacts| {
        current.values().any(|new| new.name == old.name || new.peer_urls == old.peer_urls)
    };
    let missing = old.values().filter(|member| !has_returned(member));
    let mut names: Vec<_> = missing.filter_map(|member| member.name.as_deref()).collect();
    names.retain(|name| !name.is_empty());
    names.sort_unstable();
    if current.len() >= old.len() || names.is_empty() {
        return None;
    }
    Some(format!(
        "the cluster had {} before its restore; unless you meant to shrink it, continue with \
         \"Add the other members\" in docs/guides/lost-quorum.md",
        names.join(", ")
    ))
}
