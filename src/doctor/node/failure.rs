//! Judges the error with which the member's last process exited.
//!
//! The failure is a cause even if the files look sound, unless they prove that its cause is gone.
//! An edit after the failure proves nothing, so the doctor then cannot tell whether etcd starts.

use std::fs::Metadata;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::findings::Findings;
use super::log::{Log, cite, on};
use super::member::ExaminedMember;
use super::membership::{correct_initial_cluster, recover_lost_data, replace, restore};
use crate::base::causes::{CauseGroup, CauseId};
use crate::base::release::EtcdVersion;
use crate::deployment::server_log::{LogProblem, ProblemPhase, Time};
use crate::deployment::{Installer, is_of_another_etcd};
use crate::doctor::repair::{Deployment, Procedure, RepairPlan, finish_join};
use crate::doctor::{Diagnosis, StartForecast};

/// Adds `failure` to the finding that it confirms, or reports it as a fault or a warning. `data` is
/// the diagnosis of the data directory alone.
pub(super) fn check(
    member: &ExaminedMember<'_>,
    log: &Log<'_>,
    failure: &LogProblem,
    data: &mut Diagnosis,
    found: &mut Findings,
) {
    use CauseId::*;
    let kind = failure.kind;
    let is_other_etcds_log = is_of_another_etcd(member.settings, log.report);
    let name = if is_other_etcds_log { &log.member.name } else { member.name };
    let failed_to_start = failure.phase == ProblemPhase::FailedStart;
    let event = if failed_to_start { "failed to start" } else { "exited" };
    let mut effect = if !is_other_etcds_log && (failed_to_start || kind.is_in(CauseGroup::Data)) {
        StartForecast::Fails
    } else {
        StartForecast::Unknown
    };
    let event = format!("{name} {event}{}", on(failure.span.last));
    let evidence = format!("; {event} {}", cite(failure));
    if let Some(fault) = found.faults.iter_mut().find(|fault| fault.logged_cause() == Some(kind)) {
        fault.message += &evidence;
        fault.effect = fault.effect.max(effect);
        return;
    }
    if is_shown_by_data(member, kind, data)
        && let Some(cause) = data.causes.first_mut()
    {
        cause.message += &evidence;
        data.start = data.start.max(effect);
        return;
    }
    if is_cause_gone(member, log, failure, data, found) {
        if !member.is_running() {
            let proof = if is_other_etcds_log {
                "the doctor has not checked that member's files"
            } else {
                "the cause of that failure is gone"
            };
            found.warnings.push(format!("{event}, but {proof}"));
        }
        return;
    }
    // Report the failure even if the doctor's own check passes, because etcd can have other mounts
    // and limits than the doctor.
    let error = failure.detail.as_deref().unwrap_or_default();
    let looks_sound = found.ruled_out.contains(&kind);
    if kind == DiskFull && looks_sound && !error.contains("quota") {
        found.is_inconclusive = true;
        return found.warnings.push(format!(
            "{event}: {} {}; the doctor sees free space now, but only a start shows whether that \
             is enough",
            failure.meaning,
            cite(failure)
        ));
    }
    if looks_sound && may_be_repaired(member, failure) {
        found.is_inconclusive = true;
        return found.warnings.push(format!(
            "{event}: {} {}; files have changed since, but only a start shows whether that was \
             the repair",
            failure.meaning,
            cite(failure)
        ));
    }
    let (meaning, mut repair) =
        if kind == StorageError && looks_sound && error.contains("read-only") {
            effect = StartForecast::Unknown;
            ("the file system was read-only for etcd", allow_writes(member))
        } else {
            advise(member, failure, found)
        };
    if member.settings.files.iter().any(|file| member.has_changed(file, failure.span.last)) {
        let retry = "The configuration has changed since that failure. If that was the repair, start \
            etcd and skip the rest.";
        repair = Procedure::note(retry).then(repair);
        if !kind.is_in(CauseGroup::Data) {
            effect = StartForecast::Unknown;
        }
    }
    found.fault(kind, effect, format!("{event}: {meaning} {}", cite(failure)), repair);
}

/// Returns whether the diagnosis of the data has already found the cause of a failure.
fn is_shown_by_data(member: &ExaminedMember<'_>, kind: CauseId, data: &Diagnosis) -> bool {
    if kind == CauseId::RemovedMember {
        return member.data().is_some_and(|data| data.removal().is_some());
    }
    (kind.is_in(CauseGroup::Data) || kind.is_in(CauseGroup::Version))
        && (data.damaged || data.has_fault || data.start >= StartForecast::Hangs)
}

/// Returns what a failure means for this member, and its repair.
fn advise(
    member: &ExaminedMember<'_>,
    failure: &LogProblem,
    found: &mut Findings,
) -> (&'static str, Procedure) {
    use CauseId::*;
    let kind = failure.kind;
    match kind {
        AlreadyBootstrapped | LostEntries if member.is_empty => (
            "it lost its data, and the cluster still remembers its old log",
            recover_lost_data(member, found),
        ),
        AlreadyBootstrapped | LostEntries | RemovedMember | Divergence => {
            (failure.meaning, replace(member, kind))
        }
        WrongVersion if member.is_empty && member.has_peers() => {
            let join = finish_join(&member.for_repair()).unwrap_or_else(RepairPlan::empty);
            let plan = RepairPlan::manual(failure.next_step).then(join);
            (failure.meaning, member.connection().via_peers(plan))
        }
        WrongInitialCluster => (failure.meaning, correct_initial_cluster(member)),
        InvalidSettings => {
            let text =
                format!("Correct or remove that setting in {}.", member.settings.all_places());
            (failure.meaning, Procedure::new(text, []))
        }
        UnknownFatal if member.settings.installer == Some(Installer::K3s) => (
            "k3s, which embeds etcd, hit a fatal error",
            Procedure::new("Read the log at that line.", []),
        ),
        _ => (failure.meaning, general_repair(member, failure, found)),
    }
}

/// Returns the repair of a failure that has no advice of its own.
fn general_repair(
    member: &ExaminedMember<'_>,
    failure: &LogProblem,
    found: &mut Findings,
) -> Procedure {
    let is_damage = failure.kind.is_in(CauseGroup::Damage);
    // The data of a Pod cannot be read, so plan the recovery from its log alone.
    if is_damage && member.subject.is_none() && member.settings.workload.is_some() {
        return recover_unread(member, found);
    }
    // Replace the usual next step for these errors, which is to run the doctor.
    if (is_damage || matches!(failure.kind, CauseId::UnknownFatal | CauseId::StorageError))
        && member.data().is_some()
    {
        let text = "The member's files do not explain this error, so keep them. Read the log at \
            that line. If the error concerns a file, look for disk errors in `dmesg`.";
        return Procedure::new(text, []);
    }
    Procedure::new(failure.next_step, [])
}

/// Advises on a directory that was read-only for etcd, and is writable for the doctor.
fn allow_writes(member: &ExaminedMember<'_>) -> Procedure {
    let separate_wal = member
        .wal_dir
        .as_deref()
        .filter(|wal| member.data_dir.is_none_or(|it| !wal.starts_with(it)));
    let paths = member.data_dir.into_iter().chain(separate_wal).map(|it| it.display().to_string());
    let text = format!(
        "If systemd runs etcd with ProtectSystem or ReadOnlyPaths, add {} to ReadWritePaths in its \
         unit, and run `systemctl daemon-reload`. A path there must exist. Otherwise, look in \
         `dmesg` for a disk error that made the file system read-only.",
        Vec::from_iter(paths).join(" and ")
    );
    Procedure::note("It is writable for the doctor, but a service can have its own mounts.")
        .then(Procedure::new(text, []))
}

fn recover_unread(member: &ExaminedMember<'_>, found: &mut Findings) -> Procedure {
    let is_stateful_set = matches!(member.for_repair().site.deployment, Deployment::StatefulSet(_));
    // The settings name peers, but none has a Pod, so also offer a restore. The template of a
    // StatefulSet that was scaled down still lists the old members.
    if is_stateful_set && member.has_peers() && member.settings.peers.is_empty() {
        found.last_resort = Some(restore(member, "If this is the only member, salvage it."));
        return Procedure::note("If this is the only member, use the last option.")
            .then(replace(member, CauseId::DamagedDatabase));
    }
    if member.has_peers() || !member.settings.peers.is_empty() {
        return replace(member, CauseId::DamagedDatabase);
    }
    if is_stateful_set {
        return restore(member, "No other member has this data.");
    }
    Procedure::new(
        "Keep the data, and run `sudo ekutl doctor DIR` on its directory, on the node.",
        [],
    )
}

/// Returns the latest time at which the process can have exited. A panic has only the time of the
/// record before it, and the process can write the WAL in between. So for a panic, this is the last
/// change of the log file.
fn latest_time(failure: &LogProblem) -> Time {
    let logged = failure.span.last;
    let is_undated = failure.detail.as_ref().is_some_and(|detail| detail.starts_with("panic: "));
    if is_undated && let Ok(metadata) = Path::new(&*failure.span.file).metadata() {
        let modified =
            Time::from_seconds(metadata.mtime() as f64 + metadata.mtime_nsec() as f64 / 1e9);
        return modified.map_or(logged, |time| time.max(logged));
    }
    logged
}

/// Returns whether the files prove that the cause of a failure no longer exists.
fn is_cause_gone(
    member: &ExaminedMember<'_>,
    log: &Log<'_>,
    failure: &LogProblem,
    data: &Diagnosis,
    found: &Findings,
) -> bool {
    use CauseId::*;
    let settings = member.settings;
    let error = failure.detail.as_deref().unwrap_or_default();
    let has_changed = |file: &PathBuf| member.has_changed(file, failure.span.last);
    let exit = latest_time(failure);
    let has_new_wal = member.data().is_some()
        && member.wal_files().iter().any(|file| member.has_changed(file, exit));
    // The doctor's own check for this cause has run, and has found nothing.
    let is_ruled_out = found.ruled_out.contains(&failure.kind);
    // Never count these as gone, because the running process can itself hold the port or the lock.
    if matches!(failure.kind, CannotListen | LockedData) {
        return false;
    }
    // The cause is gone if a later process has got past its start.
    if member.is_running() && has_new_wal {
        return true;
    }
    match failure.kind {
        // Require a running etcd, because its view of the file system can differ from the doctor's.
        DiskFull => member.is_running() && is_ruled_out && !error.contains("quota"),
        StorageError => member.is_running() && is_ruled_out && error.contains("read-only"),
        UnusableCertificate => {
            is_ruled_out
                && may_be_repaired(member, failure)
                && can_detect_certificate_error(member, failure)
        }
        // Without the whole command line, the doctor cannot tell that a flag is gone.
        InvalidSettings if settings.command_line.is_none() || !settings.is_complete => false,
        InvalidSettings => match error.split_once("not defined: -") {
            Some((_, flag)) => !settings.has_argument(flag),
            None => {
                error.contains("conflicting environment") && settings.files.iter().any(has_changed)
            }
        },
        kind if kind.is_in(CauseGroup::Version) => has_left_failed_version(member, log),
        // The damaged files were removed or replaced. The caller has found no damage in new ones.
        kind if kind.is_in(CauseGroup::Damage) => {
            member.is_empty || (has_new_wal && !data.is_inconclusive)
        }
        // These are gone once there is data, because etcd makes these checks only without it.
        AlreadyBootstrapped | WrongInitialCluster => member.data().is_some(),
        RemovedMember | LostEntries => has_other_wal(member, log, failure.kind, error),
        _ => false,
    }
}

/// Returns whether a file that matters for a denial or an unusable certificate has changed since.
fn may_be_repaired(member: &ExaminedMember<'_>, failure: &LogProblem) -> bool {
    let has_changed = |file: &Path| member.has_changed(file, failure.span.last);
    match failure.kind {
        CauseId::PermissionDenied => {
            let named = member.paths_in(failure.detail.as_deref().unwrap_or_default());
            member.settings.files.iter().any(|file| has_changed(file))
                || named.iter().any(|path| may_have_new_access(member, path, failure.span.last))
        }
        CauseId::UnusableCertificate => {
            member.tls_files().iter().chain(&member.settings.files).any(|it| has_changed(it))
        }
        _ => false,
    }
}

/// Returns whether `path` or its parent has changed after `time`, or the owner or the mode of a
/// directory on the way to it.
fn may_have_new_access(member: &ExaminedMember<'_>, path: &Path, time: Time) -> bool {
    if path.ancestors().take(2).any(|file| member.has_changed(file, time)) {
        return true;
    }
    let targets: Vec<_> = path.ancestors().flat_map(Path::canonicalize).collect();
    let mut directories = targets.iter().flat_map(|target| target.ancestors());
    directories.any(|directory| {
        member.has_changed(directory, time) && directory.metadata().is_ok_and(has_new_attributes)
    })
}

/// Returns whether the last change of a directory was to its owner or mode. A new entry sets both
/// the ctime and the mtime, but such a change sets only the ctime.
fn has_new_attributes(directory: Metadata) -> bool {
    (directory.ctime(), directory.ctime_nsec()) != (directory.mtime(), directory.mtime_nsec())
}

/// Returns whether the doctor's check of the certificates would find the logged error. etcd can
/// reject a file that the doctor accepts, and a sandbox can hide a file from it.
fn can_detect_certificate_error(member: &ExaminedMember<'_>, failure: &LogProblem) -> bool {
    let error = failure.detail.as_deref().unwrap_or_default();
    if error.contains("no such file") {
        let files = member.tls_files();
        let is_repaired =
            |it: &PathBuf| !files.contains(it) || member.has_changed(it, failure.span.last);
        return member.paths_in(error).iter().all(is_repaired);
    }
    ["does not match public key", "PEM data"].iter().any(|part| error.contains(part))
}

/// Returns whether a change of version failed, and the image now has another one. Whether that
/// one can start is a separate check, which needs readable data.
fn has_left_failed_version(member: &ExaminedMember<'_>, log: &Log<'_>) -> bool {
    let failed = log.member.version.as_deref().and_then(EtcdVersion::parse);
    let (Some(failed), Some(image)) = (failed, member.settings.version) else { return false };
    let stored = member.data().map(|data| data.written_by().minor());
    Some(failed.minor()) != stored && failed.minor() != image.minor()
}

/// Returns whether the member no longer has the WAL with which the cluster rejected it.
fn has_other_wal(member: &ExaminedMember<'_>, log: &Log<'_>, cause: CauseId, error: &str) -> bool {
    let Some(writer) = member.data().and_then(|data| data.wal.writer) else {
        // Without a member ID, require that no WAL file is left. A start with the old flags writes
        // a new WAL under the removed ID.
        return cause == CauseId::RemovedMember && member.is_empty && member.wal_files().is_empty();
    };
    let was_added_again = log.member.id.is_some_and(|id| id.0 != writer.node_id);
    let was_restored = log.member.cluster_id.is_some_and(|id| id.0 != writer.cluster_id);
    // The member had no entry when it failed, so this WAL was put there afterwards.
    let failed_with_empty_log = error.contains("[lastIndex(0)]");
    was_added_again || was_restored || failed_with_empty_log
}
