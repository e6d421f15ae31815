//! Chooses the advice for one input. Each function returns alternatives, safest first.

use super::evidence::Removal;
use super::steps::{Step, Subject, rename, unused};
use crate::doctor::fix::Fix;
use crate::ops::space::fits;
use crate::pb::etcdserverpb::AlarmType;
use crate::schema::quorum;
use crate::shell::quote_path;

const USE_BACKUP: &str = "If salvage reports lost data and you have a backup, salvage again with \
    --base BACKUP. That combines the backup with the newer writes.";

/// Recommends ways to get rid of damage.
pub(super) fn recover(subject: &Subject<'_>) -> Vec<Step> {
    let evidence = &subject.evidence;
    let salvage = |description| subject.rebuild(description, subject, &[]);
    if evidence.directory.is_none() {
        return vec![
            Step::new("Copy the file again from its source, or use another backup.", []),
            salvage("Otherwise, salvage this file and restore the result."),
        ];
    }
    if evidence.other_voters().is_empty() {
        let mut steps = vec![
            salvage("Stop etcd, salvage the data and restore it to a new directory."),
            Step::new(USE_BACKUP, []),
        ];
        if evidence.members.is_empty() {
            steps[0].description.insert_str(
                0,
                "The files name no members. If other members are running, run `ekctl doctor` on \
                 them instead of this step. ",
            );
        }
        return steps;
    }
    vec![
        replace(subject, "If the other members have a quorum"),
        salvage(
            "Only if the quorum is lost for good and no other member's data is left: stop all \
             members, and build a one-member cluster from this directory. Add --base BACKUP to \
             salvage if you have a backup. If other directories are left, run `ekutl doctor DIR \
             DIR...` on all of them instead.",
        ),
    ]
}

/// Recommends how a member with an empty directory gets its data.
pub(super) fn fill_empty(subject: &Subject<'_>) -> Vec<Step> {
    let ekctl = subject.ekctl(&[]);
    let replace = "If the member has run before and the others have a quorum, replace it. They \
        remember its old log, so it cannot return under its old ID. Stop it, and run these \
        commands against the other members, with your TLS flags.";
    vec![
        Step::new(
            "Check that this is the right directory, and pass --wal-dir if the WAL is elsewhere. If \
             the member is new, `sudo ekutl doctor` on its node says why it did not join.",
            [],
        ),
        subject.rejoin(Step::new(replace, [subject.remove(&ekctl)]), ".empty", &ekctl),
    ]
}

/// Recommends what to do if the WAL may have lost its end, but the files do not prove that.
pub(super) fn find_wal_end(subject: &Subject<'_>) -> Step {
    let otherwise = match subject.evidence.other_voters().is_empty() {
        true => "If this is the original, etcd probably crashed there, and you can start it.",
        false => {
            "Otherwise, compare the members with `ekutl doctor DIR DIR...` before you start it."
        }
    };
    Step::new(
        format!(
            "If this directory is a copy, copy it again with all WAL segments while etcd is \
             stopped. {otherwise}"
        ),
        [],
    )
}

pub(super) fn set_snap_files_aside(subject: &Subject<'_>) -> Step {
    let mut files: Vec<_> = subject.evidence.damage().map(|(finding, _)| &finding.file).collect();
    files.dedup();
    let commands = files.into_iter().map(|file| rename(file, &unused(file, ".broken")));
    Step::new(
        "Set the damaged .snap files aside. etcd can start without them.",
        commands.filter(|_| subject.archive.is_none()),
    )
}

fn replace(subject: &Subject<'_>, condition: &str) -> Step {
    let evidence = &subject.evidence;
    let others = evidence.other_voters();
    if others.len() < quorum(evidence.voters().len()) {
        return Step::new(
            "The other voter has no quorum without this member, so it cannot replace it. Stop \
             both, and run `ekutl doctor DIR DIR` on their data directories.",
            [],
        );
    }
    let ekctl = subject.ekctl(&others);
    let claimed = evidence.wal.highest_committed;
    let proven = evidence.proven_commit();
    let check = match claimed <= proven.max(evidence.wal.last_logged) {
        true => format!(
            "No data is lost if `ekctl endpoint status` shows a raft index of at least {claimed} \
             on the others."
        ),
        false => format!(
            "`ekctl endpoint status` must show a raft index of at least {proven} on the others. \
             The damaged files also name entry {claimed}, which the WAL does not confirm. If the \
             others lack it, compare the members with `ekutl doctor DIR DIR...`."
        ),
    };
    let description = format!(
        "{condition}, replace this member. Stop it, and run these commands with your TLS flags, \
         each only if the previous one succeeded. {check} Keep the old files until you have \
         checked.{}",
        subject.learner_note()
    );
    let step = subject.rejoin(Step::new(description, [subject.remove(&ekctl)]), ".damaged", &ekctl);
    if evidence.alarmed(AlarmType::Corrupt).is_empty() { step } else { step.then(disarm(&ekctl)) }
}

fn disarm(ekctl: &str) -> Step {
    Step::new(
        "When `ekctl doctor` reports that the members agree, clear the CORRUPT alarm.",
        [format!("{ekctl} {}", Fix::DisarmAlarms)],
    )
}

/// Recommends how a removed member joins its cluster again.
pub(super) fn add_again(subject: &Subject<'_>, removal: Removal) -> Step {
    let ekctl = subject.ekctl(&subject.evidence.other_voters());
    let rejoin = |description: String| {
        subject.rejoin(Step::new(description + &subject.learner_note(), []), ".removed", &ekctl)
    };
    let how = "To use it again, stop it and add it as a new member, with your TLS flags.";
    if removal == Removal::Committed {
        return rejoin(format!("The cluster no longer accepts this member's data. {how}"));
    }
    let id = subject.evidence.own_id.unwrap_or_default();
    Step::new(
        format!("Ask the other members. If they still list {id:x}, skip the rest of this step."),
        [format!("{ekctl} member list")],
    )
    .then(rejoin(format!("If they do not list it, it was removed. {how}")))
}

/// Recommends how to clear a CORRUPT alarm, which every member stores, on undamaged files.
pub(super) fn resolve_corruption(subject: &Subject<'_>) -> Vec<Step> {
    let evidence = &subject.evidence;
    let alarmed = evidence.alarmed(AlarmType::Corrupt);
    let names_this = evidence.own_id.is_some_and(|id| alarmed.contains(&id));
    let ekctl = subject.ekctl(&evidence.voters());
    if evidence.other_voters().is_empty() {
        if names_this || alarmed.contains(&0) || evidence.directory.is_none() {
            return recover(subject);
        }
        let description = "The alarm names no current voter. Start etcd, and clear the alarm.";
        return vec![Step::new(description, [format!("{ekctl} {}", Fix::DisarmAlarms)])];
    }
    let reason = match names_this {
        true => "etcd can name a healthy member when the leader is the corrupt one.",
        false => "The alarm does not name this member, so keep its data.",
    };
    let compare = Step::new(
        format!(
            "{reason} Start the members, and follow the advice of this command, which compares \
             them. If they cannot run, compare their files with `ekutl doctor DIR DIR...`."
        ),
        [format!("{ekctl} doctor")],
    );
    match names_this {
        true => vec![compare, replace(subject, "If the other members agree with each other")],
        false => vec![compare.then(disarm(&ekctl))],
    }
}

/// Recommends how to clear a NOSPACE alarm. The files do not record the quota.
pub(super) fn free_space(subject: &Subject<'_>, size: u64, free: u64) -> Vec<Step> {
    let evidence = &subject.evidence;
    let Some(facts) = &evidence.report.database else { return Vec::new() };
    let ekctl = subject.ekctl(&evidence.voters());
    // Only the member that takes a compaction waits for it, so that one is defragmented first.
    let first = subject.ekctl(evidence.voters().first().copied().as_slice());
    let step = |description: &str, fixes: &[Fix]| {
        let fixes = fixes.iter().chain([&Fix::DisarmAlarms]);
        let command = |fix: &Fix| match fix {
            Fix::Compact { .. } => format!("{first} {fix}"),
            _ => format!("{ekctl} {fix}"),
        };
        Step::new(description, fixes.map(command))
    };
    let mut steps = Vec::new();
    // The file was about as large as the quota when the alarm was raised.
    if fits((size - free).cast_signed(), size.cast_signed()) {
        steps.push(step(
            "Start etcd, release the free space and clear the alarm.",
            &[Fix::Defragment],
        ));
    }
    let quota = (size / 2).saturating_mul(3).div_ceil(1 << 24).saturating_mul(1 << 24);
    let raise = format!(
        "Start every member with a --quota-backend-bytes of at least {quota}, and clear the alarm."
    );
    steps.push(step(&raise, &[]));
    if let Some(revision) = facts.last_revision.filter(|last| Some(*last) > facts.compacted) {
        steps.push(step(
            "To keep the quota, start etcd, discard the old revisions and clear the alarm. If it \
             returns, delete keys and run `ekctl doctor`.",
            &[Fix::Compact { revision }, Fix::Defragment],
        ));
    }
    steps
}

pub(super) fn defragment(subject: &Subject<'_>) -> Option<Step> {
    let command = format!("ekutl defrag --data-dir {}", quote_path(subject.path()));
    (subject.evidence.directory.is_some() && subject.archive.is_none())
        .then(|| Step::new("Optional: reclaim the free space while etcd is stopped.", [command]))
}
