//! Lists the keys that a command skipped, and chooses its exit code.

use super::describe::describe;
use crate::cmd::Exit;
use crate::cmd::analysis::count;
use crate::cmd::ctl::confirm::preview;
use crate::cmd::ctl::failure::Failure;
use crate::cmd::output::write_stderr;
use crate::ops::edit::{Action, Change, Risk, Summary};

/// The hints that depend on the command and its flags.
pub(super) struct Hints {
    pub(super) modified: &'static str,
    pub(super) expired: &'static str,
}

/// Lists the first skipped keys with one of `actions`. `total` is the number of all such keys.
pub(crate) fn list_skipped(
    summary: &Summary,
    actions: &[Action],
    total: u64,
    line: fn(&Change) -> String,
) -> String {
    let skipped = summary.first_skipped.iter().filter(|it| actions.contains(&it.action()));
    preview(skipped.map(line), total)
}

/// Describes the keys that were skipped as unsafe, if there are any.
pub(crate) fn list_protected(summary: &Summary) -> Option<String> {
    let total @ 1.. = summary.protected else { return None };
    let keys = list_skipped(summary, &[Action::Protected], total, describe);
    let mut text = format!("skipped {} as unsafe:{keys}", count(total, "key"));
    let risks: Vec<_> = summary.first_skipped.iter().flat_map(Change::risks).collect();
    if risks.contains(&Risk::Undecodable) {
        text += "\nhint: --encryption-config lets the check read encrypted objects";
    }
    if risks.iter().any(|risk| risk.is_blocking() && *risk != Risk::Lock) {
        text += "\nhint: change or delete such objects with kubectl";
    }
    Some(
        text + "\nhint: --allow-unsafe includes these keys, with effects that a revert cannot undo",
    )
}

pub(super) fn report_skipped(summary: &Summary, hints: &Hints) -> Result<(), Failure> {
    let reasons = [
        (Action::Exists, "pass --overwrite to replace existing keys"),
        (Action::Modified, hints.modified),
        (Action::Expired, hints.expired),
        (Action::TooLarge, "raise --max-request-bytes on the server and on ekctl"),
    ];
    let mut messages = Vec::from_iter(list_protected(summary));
    if let total @ 1.. = summary.conflicts + summary.expired + summary.too_large {
        let keys = list_skipped(summary, &reasons.map(|(action, _)| action), total, describe);
        let mut text = format!("skipped {}:{keys}", count(total, "key"));
        for (reason, hint) in reasons {
            if summary.first_skipped.iter().any(|change| change.action() == reason) {
                text += &format!("\nhint: {hint}");
            }
        }
        messages.push(text);
    }
    let text = messages.join("\n");
    if summary.too_large > 0 {
        return Err(Failure::error(text));
    }
    if summary.conflicts + summary.protected > 0 {
        return Err(Failure::with(Exit::Conflict, text));
    }
    if !text.is_empty() {
        write_stderr(&format!("warning: {text}\n"));
    }
    Ok(())
}
