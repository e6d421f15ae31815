//! The names and explanations of actions and risks.

use crate::cmd::analysis::escape;
use crate::ops::edit::{EditAction, EditRisk, EditSummary, KeyEdit, UnreadableValue};

/// Returns the marker, the JSON name and the explanation of an action. `diff` uses the same markers.
pub(super) fn action_labels(action: EditAction) -> (char, &'static str, &'static str) {
    match action {
        EditAction::Create => ('+', "added", ""),
        EditAction::Overwrite => ('~', "changed", ""),
        EditAction::Delete => ('-', "removed", ""),
        EditAction::Keep => ('=', "unchanged", ""),
        EditAction::Exists => ('!', "exists", "exists with another value or lease"),
        EditAction::Modified => ('!', "modified", "changed in the meantime"),
        EditAction::MaybeDeleted => ('!', "modified", "a compaction hides whether it was deleted"),
        EditAction::Expired => ('!', "expired", "its lease has ended"),
        EditAction::TooLarge => ('!', "too_large", "exceeds the request size limit"),
        EditAction::Protected => ('!', "protected", ""),
        EditAction::LastCopy => {
            ('!', "last_copy", "its revision deleted a key that would not be restored")
        }
        EditAction::Leased => ('!', "leased", "has a lease"),
    }
}

/// Returns the JSON name and the explanation of a risk.
pub(super) fn risk_labels(risk: EditRisk) -> (&'static str, &'static str) {
    match risk {
        EditRisk::BoundVolume => ("bound_volume", "Kubernetes could erase the bound volume"),
        EditRisk::Finalizers => {
            ("finalizers", "the object would be removed without running its finalizers")
        }
        EditRisk::Dependents => (
            "dependents",
            "Kubernetes would delete a dependent that has finalizers or a bound volume",
        ),
        EditRisk::Release => {
            ("release", "the volume would lose its claim, and Kubernetes could erase it")
        }
        EditRisk::Collection => (
            "collection",
            "Kubernetes would delete the object, because the value is terminating or its owner is missing",
        ),
        EditRisk::TerminatingClaim => (
            "terminating_claim",
            "without this Pod, Kubernetes would finish deleting a claim and could erase its volume",
        ),
        EditRisk::ScaleDown => (
            "scale_down",
            "the StatefulSet would delete the claim of a removed replica, and could erase its volume",
        ),
        EditRisk::Definition => {
            ("definition", "an object of this CRD is protected, and needs the CRD")
        }
        EditRisk::Undecodable => (
            "undecodable",
            "the object cannot be decoded, and may have finalizers or a bound volume",
        ),
        EditRisk::Lock => ("lock", "the key belongs to a lock or an election"),
        EditRisk::EncryptionKey => {
            ("encryption_key", "the API server may be unable to decrypt the value")
        }
        EditRisk::Terminating => {
            ("terminating", "the value has a deletionTimestamp, so Kubernetes will delete it again")
        }
        EditRisk::UncheckedVolume => (
            "unchecked",
            "the volume or its claim cannot be read, and Kubernetes could erase the volume if the claim is missing or a running controller creates a new one",
        ),
        EditRisk::UncheckedOwner => (
            "unchecked",
            "the claim or its owner cannot be read; if the owner is missing, Kubernetes deletes the claim and could erase its volume",
        ),
        EditRisk::Unchecked => (
            "unchecked",
            "the object or its dependents cannot be read, so finalizers were not checked",
        ),
        EditRisk::LiveLease => {
            ("live_lease", "the key is on a live lease, so a running client may depend on it")
        }
        EditRisk::SharedLease => {
            ("shared_lease", "the copy shares the lease of its source, and expires with it")
        }
        EditRisk::PermanentLock => (
            "permanent_lock",
            "the key is named like that of a lock or an election, but would never expire",
        ),
    }
}

/// Returns the explanation and the next step for a value that the API server may be unable to read.
pub(super) fn explain_unreadable(unreadable: &UnreadableValue) -> (String, &'static str) {
    let Some(key) = &unreadable.key else {
        let cause = if unreadable.by_configuration {
            "--encryption-config has no identity provider for its resource"
        } else {
            "every live object of its resource is encrypted"
        };
        return (
            format!("the API server may be unable to read an unencrypted value, because {cause}"),
            "keep the identity provider in the API server's EncryptionConfiguration, or re-create \
             the objects with `ekutl k8s manifests`",
        );
    };
    let cause = if unreadable.by_configuration {
        format!("--encryption-config cannot decrypt it with key {key}")
    } else {
        format!("no live object of its resource uses key {key}")
    };
    (
        format!("{}, because {cause}", risk_labels(EditRisk::EncryptionKey).1),
        "keep that key in the API server's EncryptionConfiguration, or re-create the objects \
         with `ekutl k8s manifests`",
    )
}

/// Returns the next step for a risk that is only a warning.
pub(super) fn risk_hint(risk: EditRisk) -> Option<&'static str> {
    match risk {
        EditRisk::UncheckedVolume => Some(
            "stop kube-controller-manager until the claim is restored; to check the claim, pass --encryption-config and use a role that can read the Kubernetes root",
        ),
        EditRisk::Unchecked | EditRisk::UncheckedOwner => Some(
            "the check needs read permission for the Kubernetes root, and --encryption-config for encrypted objects",
        ),
        EditRisk::LiveLease => Some("--skip-leased leaves such keys as they are"),
        EditRisk::SharedLease => Some("--ignore-leases makes copies without a lease"),
        EditRisk::PermanentLock => {
            Some("such a key blocks its lock until you delete it; remove it from the file")
        }
        _ => None,
    }
}

/// Formats a change as one line.
pub(super) fn describe(change: &KeyEdit) -> String {
    let (marker, _, reason) = action_labels(change.action());
    let reason = match change.risks().next() {
        Some(risk) if change.action() == EditAction::Protected => risk_labels(risk).1,
        _ => reason,
    };
    let reason = if reason.is_empty() { String::new() } else { format!(" ({reason})") };
    let source = change.source.as_ref().map(|source| format!("{} -> ", escape(&source.key)));
    format!("{marker} {}{}{reason}", source.unwrap_or_default(), escape(&change.key))
}

pub(super) fn totals(summary: &EditSummary) -> String {
    let EditSummary { created, overwritten, unchanged, deleted, .. } = summary;
    let deleted = if *deleted > 0 { format!("{deleted} deleted, ") } else { String::new() };
    let skipped = summary.skipped();
    format!(
        "{created} new, {overwritten} overwritten, {deleted}{unchanged} unchanged, {skipped} skipped"
    )
}
