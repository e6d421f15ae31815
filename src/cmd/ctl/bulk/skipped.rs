//! Lists the keys that a command skipped, and chooses its exit code.

use super::describe::describe;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::count;
use crate::cmd::ctl::confirm::preview;
use crate::cmd::output::warn;
use crate::cmd::{Error, Exit};
use crate::ops::edit::{EditAction, EditRisk, EditSummary, KeyEdit};

const CREATE_ABSENT: &str = "to create the absent keys, run the command again without --keep-after";

const LAST_COPY: &str = "such a key may hold the only copy of a moved value, because its old name is taken or not \
     selected; --force removes it anyway";

/// The hints that depend on the command and its flags.
pub(super) struct Hints {
    pub(super) modified: &'static str,
    pub(super) expired: &'static str,
    pub(super) fails_if_expired: bool,
}

/// Lists the first skipped keys with one of `actions`. `total` is the number of all such keys.
pub(crate) fn list_skipped(
    summary: &EditSummary,
    actions: &[EditAction],
    total: u64,
    line: fn(&KeyEdit) -> String,
) -> String {
    let skipped = summary.first_skipped.iter().filter(|it| actions.contains(&it.action()));
    preview(skipped.map(line), total)
}

/// Describes the keys that were skipped as unsafe, if there are any.
pub(crate) fn list_protected(summary: &EditSummary) -> Option<Diagnostic> {
    let total @ 1.. = summary.protected else { return None };
    let keys = list_skipped(summary, &[EditAction::Protected], total, describe);
    let risks: Vec<_> = summary.first_skipped.iter().flat_map(KeyEdit::risks).collect();
    let has_encrypted = risks.contains(&EditRisk::Undecodable);
    let has_objects = risks.iter().any(|risk| risk.is_blocking() && *risk != EditRisk::Lock);
    Some(
        Diagnostic::new(format_args!("skipped {} as unsafe:{keys}", count(total, "key")))
            .hints(
                has_encrypted
                    .then_some("--encryption-config lets the check read encrypted objects"),
            )
            .hints(risks.contains(&EditRisk::TerminatingClaim).then_some(
                "once the claim is restored without its deletionTimestamp, run the command again",
            ))
            .hints(has_objects.then_some("change or delete the unsafe objects with kubectl"))
            .hint(
                "--allow-unsafe includes the unsafe keys, with effects that a revert cannot undo",
            ),
    )
}

pub(super) fn report_skipped(summary: &EditSummary, hints: &Hints) -> Result<(), Error> {
    let reasons = [
        (EditAction::Exists, "pass --overwrite to replace existing keys"),
        (EditAction::Modified, hints.modified),
        (EditAction::MaybeDeleted, CREATE_ABSENT),
        (EditAction::LastCopy, LAST_COPY),
        (EditAction::Expired, hints.expired),
        (EditAction::TooLarge, "raise --max-request-bytes on the server and on ekctl"),
    ];
    let mut messages = Vec::from_iter(list_protected(summary));
    if let total @ 1.. = summary.conflicts + summary.expired + summary.too_large {
        let keys = list_skipped(summary, &reasons.map(|(action, _)| action), total, describe);
        let occurs = |action| summary.first_skipped.iter().any(|change| change.action() == action);
        let hints = reasons.into_iter().filter_map(|(action, hint)| occurs(action).then_some(hint));
        messages.push(
            Diagnostic::new(format_args!("skipped {}:{keys}", count(total, "key"))).hints(hints),
        );
    }
    let Some(text) = messages.into_iter().reduce(Diagnostic::join) else { return Ok(()) };
    if summary.too_large > 0 {
        return Err(text.into());
    }
    if summary.conflicts + summary.protected > 0 || (hints.fails_if_expired && summary.expired > 0)
    {
        return Err(Error::with(Exit::Conflict, text));
    }
    warn(text);
    Ok(())
}
