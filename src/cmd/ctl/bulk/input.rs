//! The checks of a key file that `import` and `revert --from` share.

use std::fmt::Display;
use std::io;

use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::{count, escape};
use crate::cmd::ctl::findings::Findings;
use crate::keys::analysis::KeySelector;
use crate::keys::key_file::export::Extent;
use crate::keys::key_file::seed::KeyFile;
use crate::ops::edit::{EditAction, EditPlan};

/// Returns a finding that `--force` overrides.
pub(crate) fn needs_force(reason: impl Display) -> Diagnostic {
    Diagnostic::new(reason)
        .hint("if that is intended, review it with --force --dry-run, then pass --force")
}

/// Refuses to delete the keys that `file` would lack even if its source had them.
pub(crate) fn check_deletions(
    file: &KeyFile,
    name: &str,
    plan: &EditPlan,
    findings: &mut Findings,
) -> io::Result<()> {
    let extent = Extent::of_file(file);
    if extent.is_all() || plan.summary.deleted == 0 {
        return Ok(());
    }
    let covers = extent.matcher();
    let mut first = None;
    let mut total = 0;
    for change in plan.changes()? {
        let change = change?;
        if change.action() == EditAction::Delete && !covers(&change.key) {
            first.get_or_insert(change.key);
            total += 1;
        }
    }
    let Some(first) = first else { return Ok(()) };
    let reason = match file {
        KeyFile::Get(_) => "is the output of `get`, which does not show whether it is complete",
        _ => "is an export that does not cover all selected keys",
    };
    let keys = count(total, "key");
    let first = escape(&first);
    findings.refuse(needs_force(format_args!(
        "{name} {reason}, so it cannot justify deleting {keys}, such as {first}"
    )));
    Ok(())
}

pub(crate) fn warn_about_unselected(keys: u64, selector: &KeySelector, findings: &mut Findings) {
    if keys > 0 {
        let keys = count(keys, "key");
        findings.warn(format!("ignored {keys} of the file outside {selector}").into());
    }
}
