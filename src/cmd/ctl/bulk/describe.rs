//! The names and explanations of actions and risks.

use crate::cmd::analysis::escape;
use crate::ops::edit::{Action, Change, Risk, Summary, Unreadable};

/// Returns the marker, the JSON name and the explanation of an action. `diff` uses the same markers.
pub(super) fn action_labels(action: Action) -> (char, &'static str, &'static str) {
    match action {
        Action::Create => ('+', "added", ""),
        Action::Overwrite => ('~', "changed", ""),
        Action::Delete => ('-', "removed", ""),
        Action::Keep => ('=', "unchanged", ""),
        Action::Exists => ('!', "exists", "exists with another value or lease"),
        Action::Modified => ('!', "modified", "changed in the meantime"),
        Action::MaybeDeleted => ('!', "modified", "a compaction hides whether it was deleted"),
        Action::Expired => ('!', "expired", "its lease has ended"),
        Action::TooLarge => ('!', "too_large", "exceeds the request size limit"),
        Action::Protected => ('!', "protected", ""),
        Action::LastCopy => {
            ('!', "last_copy", "its revision deleted a key that would not be restored")
        }
        Action::Leased => ('!', "leased", "has a lease"),
    }
}

/// Returns the JSON name and the explanation of a risk.
pub(super) fn risk_labels(risk: Risk) -> (&'static str, &'static str) {
    match risk {
        Risk::BoundVolume => ("bound_volume", "Kubernetes could erase the bound volume"),
        Risk::Finalizers => {
            ("finalizers", "the object would be removed without running its finalizers")
        }
        Risk::Dependents => (
            "dependents",
            "Kubernetes would delete a dependent that has finalizers or a bound volume",
        ),
        Risk::Release => {
            ("release", "the volume would lose its claim, and Kubernetes could erase it")
        }
        Risk::Collection => (
            "collection",
            "Kubernetes would delete the object, because the value is terminating or its owner is missing",
        ),
        Risk::TerminatingClaim => (
            "terminating_claim",
            "without this Pod, Kubernetes would finish deleting a claim and could erase its volume",
        ),
        Risk::ScaleDown => (
            "scale_down",
            "the StatefulSet would delete the claim of a removed replica, and could erase its volume",
        ),
        Risk::Definition => ("definition", "an object of this CRD is protected, and needs the CRD"),
        Risk::Undecodable => (
            "undecodable",
            "the object cannot be decoded, and may have finalizers or a bound volume",
        ),
        Risk::Lock => ("lock", "the key belongs to a lock or an election"),
        Risk::EncryptionKey => {
            ("encryption_key", "the API server may be unable to decrypt the value")
        }
        Risk::Terminating => {
            ("terminating", "the value has a deletionTimestamp, so Kubernetes will delete it again")
        }
        Risk::UncheckedVolume => (
            "unchecked",
            "the volume or its claim cannot be read, and Kubernetes could erase the volume if the claim is missing or a running controller creates a new one",
        ),
        Risk::UncheckedOwner => (
            "unchecked",
            "the claim or its owner cannot be read; if the owner is missing, Kubernetes deletes the claim and could erase its volume",
        ),
        Risk::Unchecked => (
            "unchecked",
            "the object or its dependents cannot be read, so finalizers were not checked",
        ),
        Risk::LiveLease => {
            ("live_lease", "the key is on a live lease, so a running client may depend on it")
        }
        Risk::SharedLease => {
            ("shared_lease", "the copy shares the lease of its source, and expires with it")
        }
        Risk::PermanentLock => (
            "permanent_lock",
            "the key is named like that of a lock or an election, but would never expire",
        ),
    }
}

/// Returns the explanation and the next step for a value that the API server may be unable to read.
pub(super) fn explain_unreadable(unreadable: &Unreadable) -> (String, &'static str) {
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
        format!("{}, because {cause}", risk_labels(Risk::EncryptionKey).1),
        "keep that key in the API server's EncryptionConfiguration, or re-create the objects \
         with `ekutl k8s manifests`",
    )
}

/// Returns the next step for a risk that is only a warning.
pub(super) fn risk_hint(risk: Risk) -> Option<&'static str> {
    match risk {
        Risk::UncheckedVolume => Some(
            "stop kube-controller-manager until the claim is restored; to check the claim, pass --encryption-config and use a role that can read the Kubernetes root",
        ),
        Risk::Unchecked | Risk::UncheckedOwner => Some(
            "the check needs read permission for the Kubernetes root, and --encryption-config for encrypted objects",
        ),
        Risk::LiveLease => Some("--skip-leased leaves such keys as they are"),
        Risk::SharedLease => Some("--ignore-leases makes copies without a lease"),
        Risk::PermanentLock => {
            Some("such a key blocks its lock until you delete it; remove it from the file")
        }
        _ => None,
    }
}

/// Formats a change as one line.
pub(super) fn describe(change: &Change) -> String {
    let (marker, _, reason) = action_labels(change.action());
    let reason = match change.risks().next() {
        Some(risk) if change.action() == Action::Protected => risk_labels(risk).1,
        _ => reason,
    };
    let reason = if reason.is_empty() { String::new() } else { format!(" ({reason})") };
    let source = change.source.as_ref().map(|source| format!("{} -> ", escape(&source.key)));
    format!("{marker} {}{}{reason}", source.unwrap_or_default(), escape(&change.key))
}

pub(super) fn totals(summary: &Summary) -> String {
    let Summary { created, overwritten, unchanged, deleted, .. } = summary;
    let deleted = if *deleted > 0 { format!("{deleted} deleted, ") } else { String::new() };
    let skipped = summary.skipped();
    format!(
        "{created} new, {overwritten} overwritten, {deleted}{unchanged} unchanged, {skipped} skipped"
    )
}
