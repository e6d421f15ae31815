//! Runs the checks of a node, and adds their findings to the diagnosis of its data.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::path::Path;

use serde::Serialize;

use super::directories::{Directories, find_interrupted_restore, find_wal, locate_data, read_data};
use super::findings::Findings;
use super::log::Log;
use super::member::ExaminedMember;
use super::procfs::Process;
use super::{
    ClusterSummary, MemberAnswer, RequestOutcome, answer, certificates, failure, flags, host,
    identity, listeners, lost_data, membership, peers, pod, process, runtime, slowness, supervisor,
    unexplained, unit,
};
use crate::base::causes::{CauseGroup, CauseId};
use crate::base::release::EtcdVersion;
use crate::base::text::shell::quote;
use crate::deployment::server_log::{ServerLogReport, SlowMethod, StarterError, Time};
use crate::deployment::{Installer, MemberSettings, NEXT_VERSION_FLAG};
use crate::doctor::data::diagnosis::assess;
use crate::doctor::data::misplaced::{is_unused, nested_data};
use crate::doctor::repair::{MemberPresence, Procedure, Repair, StepEffect, StepKind, check};
use crate::doctor::{Diagnosis, DoctorFinding, StartForecast};
use crate::inspect::Opening;

/// The inputs of a diagnosis. The directories and the version override the settings.
pub(crate) struct NodeEvidence<'a> {
    pub(crate) settings: &'a MemberSettings,
    pub(crate) log: Option<&'a ServerLogReport>,
    pub(crate) starter_errors: &'a [StarterError],
    /// `None` if no request was tried.
    pub(crate) answer: Option<&'a MemberAnswer>,
    pub(crate) lists_all_checks: bool,
    pub(crate) data_dir: Option<&'a Path>,
    /// The archive that `data_dir` was unpacked from.
    pub(crate) archive: Option<&'a Path>,
    pub(crate) wal_dir: Option<&'a Path>,
    pub(crate) version: Option<EtcdVersion>,
    pub(crate) opening: &'a Opening,
    pub(crate) now: Time,
}

/// What a diagnosis of a node is based on.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NodeReport {
    pub(crate) installer: Option<&'static str>,
    pub(crate) config_files: Vec<String>,
    pub(crate) logs: Vec<String>,
    /// The WAL directory, if it is not `member/wal`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) wal_dir: Option<String>,
    /// A process has locked the database, or the container runtime reports that etcd runs.
    pub(crate) running: bool,
    pub(crate) skipped: Vec<String>,
    pub(crate) cluster: Option<ClusterSummary>,
    pub(crate) request: RequestOutcome,
    pub(crate) checks: Vec<DoctorFinding>,
    pub(crate) slow_requests: Vec<SlowMethod>,
    pub(crate) lock_holder: Option<Process>,
    /// What the member does, if that says more than whether it runs and answers.
    #[serde(skip)]
    pub(crate) condition: Option<&'static str>,
    /// The `ekctl doctor` command for this member.
    #[serde(skip)]
    pub(crate) cluster_doctor: Procedure,
    #[serde(skip)]
    pub(crate) lists_all_checks: bool,
    #[serde(skip)]
    pub(crate) is_restarting: bool,
    #[serde(skip)]
    pub(crate) knows_version: bool,
    #[serde(skip)]
    pub(crate) lacks_quorum: bool,
}

pub(crate) fn diagnose_node(node: &NodeEvidence<'_>) -> Diagnosis {
    let settings = node.settings;
    let mut found = Findings {
        warnings: settings.warnings.clone(),
        skipped: settings.skipped.clone(),
        ..Findings::default()
    };
    let directories = locate_data(node, &mut found);
    let mut data = match &directories {
        Ok(directories) => read_data(node, &directories.data, directories.wal.as_deref()),
        Err(reason) => Err(reason.clone()),
    };
    let directories = directories.as_ref().ok();
    let member = ExaminedMember::new(node, directories, &mut data, &mut found);

    let stored = member.data().and_then(|data| data.required_version());
    let installed = installed_version(&member, stored);
    let version = node.version.or(installed);
    let mut diagnosis = diagnose_data(&member, version);
    let blames_wal_dir = diagnosis.causes.iter().any(|it| it.cause == Some(CauseId::WrongWalDir));
    if diagnosis.damaged
        && !blames_wal_dir
        && !member.is_running()
        && let Some(Directories { data, wal: Some(wal) }) = directories
    {
        diagnosis.steps.splice(0..0, find_wal(data, wal));
    }
    if member.is_empty || member.data().is_some_and(is_unused) {
        found.warnings.extend(member.data_dir.and_then(nested_data));
    }
    pod::check(&member, &mut found);
    let next_start = flags::NextStart {
        member: &member,
        version: version.or(stored),
        is_exact: node.version.or(settings.version).is_some(),
        installed: installed.or(stored),
        is_blocked: is_blocked(&diagnosis),
    };
    flags::check(&next_start, &mut found);
    if node.archive.is_none() {
        host::check(&member, &mut found);
    }
    certificates::check(&member, version, &mut found);
    membership::check(&member, diagnosis.damaged, &mut found);
    if let Some(log) = &member.log {
        check_log(&member, log, &mut diagnosis, &mut found);
    }
    if member.is_empty && !found.faults.iter().any(|fault| fault.is_logged_in(CauseGroup::Data)) {
        membership::check_empty(&member, &mut found);
    } else if !member.is_empty && !diagnosis.damaged {
        membership::check_replaced(&member, &mut found);
    }
    unit::check(&member, &mut found);
    process::check_lock(&member, &mut found);
    let request = check_process(node, &member, &diagnosis, &mut found);
    process::check(&member, request, &mut found);
    listeners::check(&member, node.answer, &mut found);
    let cluster = identity::summarize(&member, node.answer);
    if let Some(cluster) = &cluster {
        identity::check(&member, cluster, &mut found);
    }
    // An interrupted restore replaces all other faults, because they concern files that the restore
    // has yet to replace.
    if let Some(fault) = member.data_dir.and_then(find_interrupted_restore) {
        found = Findings { faults: vec![fault], skipped: found.skipped, ..Findings::default() };
        diagnosis.start = StartForecast::Starts;
        diagnosis.steps.clear();
    }
    diagnosis.node = Some(NodeReport {
        cluster,
        request,
        checks: match node.answer {
            Some(answer) if member.is_running() => answer.checks.clone(),
            _ => Vec::new(),
        },
        cluster_doctor: member.connection().cluster_doctor(),
        lists_all_checks: node.lists_all_checks,
        is_restarting: found.is_restarting,
        condition: condition(&member, &found),
        slow_requests: member.log.as_ref().map(slowness::methods).unwrap_or_default(),
        lock_holder: member.lock_holder.clone(),
        installer: settings.installer.map(Installer::name),
        config_files: settings.files.iter().map(|file| file.display().to_string()).collect(),
        logs: member.log.iter().flat_map(|log| log.member.files.clone()).collect(),
        wal_dir: directories.and_then(|it| Some(it.wal.as_ref()?.display().to_string())),
        running: member.is_running(),
        skipped: distinct(std::mem::take(&mut found.skipped)),
        knows_version: version.or(stored).is_some(),
        lacks_quorum: member.lacks_quorum() && !found.faults.is_empty(),
    });
    merge(&member, found, &mut diagnosis);
    diagnosis
}

fn condition(member: &ExaminedMember<'_>, found: &Findings) -> Option<&'static str> {
    if runtime::is_paused(member.settings) {
        Some("is paused")
    } else if found.has_foreign_lock {
        Some("cannot start while another program locks its database")
    } else if member.is_running() && found.is_starting {
        Some("is running, and is catching up with its cluster")
    } else if member.is_running() && found.fails_handshakes {
        Some("is running, but rejects new clients")
    } else {
        None
    }
}

/// Adds what the supervisor, the member's answer and the rest of the log say about the process.
fn check_process(
    node: &NodeEvidence<'_>,
    member: &ExaminedMember<'_>,
    data: &Diagnosis,
    found: &mut Findings,
) -> RequestOutcome {
    let has_cause = |found: &Findings| {
        !found.faults.is_empty()
            || data.damaged
            || data.has_fault
            || data.start >= StartForecast::Hangs
    };
    let is_failure_explained = |found: &Findings| has_cause(found) || member.has_failed();
    supervisor::check_starter(member, node.starter_errors, is_failure_explained(found), found);
    runtime::check(member, is_failure_explained(found), found);
    let request = answer::check(member, node.answer, data, found);
    if !is_failure_explained(found) {
        supervisor::check_down(member, found);
    }
    if let Some(log) = &member.log {
        unexplained::check(member, log, has_cause(found), found);
    }
    request
}

/// Returns the release that the member has now. `stored` is the one that its data requires.
fn installed_version(
    member: &ExaminedMember<'_>,
    stored: Option<EtcdVersion>,
) -> Option<EtcdVersion> {
    let settings = member.settings;
    if settings.version.is_some() {
        return settings.version;
    }
    if !settings.is_ekd
        && let Some(version) = logged_version(member, stored)
    {
        return Some(version);
    }
    settings.has_argument(NEXT_VERSION_FLAG).then_some(EtcdVersion::new(3, 4))
}

/// Returns the version of the last start, unless the data shows a later upgrade.
fn logged_version(member: &ExaminedMember<'_>, stored: Option<EtcdVersion>) -> Option<EtcdVersion> {
    let log = member.log.as_ref()?;
    let version = EtcdVersion::parse(log.member.version.as_ref()?)?;
    let is_current = Some(version) >= stored || member.settings.accepts_next_version;
    let has_exited = log.failure().is_some() && !member.is_running();
    (is_current || has_exited).then_some(version)
}

fn diagnose_data(member: &ExaminedMember<'_>, version: Option<EtcdVersion>) -> Diagnosis {
    let blank = Diagnosis::without_data(member.data_dir.unwrap_or(Path::new("")), version);
    if member.is_empty {
        return if member.has_peers() {
            blank
        } else {
            Diagnosis { start: StartForecast::Starts, ..blank }
        };
    }
    if let Some(subject) = member.subject {
        return assess(subject, version);
    }
    let is_ready =
        member.settings.state.as_ref().is_some_and(|state| state.failing_check.is_none());
    let start = if is_ready && member.is_running() { StartForecast::Starts } else { blank.start };
    Diagnosis { verdict: "unknown", risk: "Unknown.".to_owned(), start, ..blank }
}

fn check_log(
    member: &ExaminedMember<'_>,
    log: &Log<'_>,
    data: &mut Diagnosis,
    found: &mut Findings,
) {
    if let Some(problem) = log.failure() {
        failure::check(member, log, problem, data, found);
    } else if !found.prevent_start()
        && !found.has(CauseId::UnreachablePeer)
        && data.start < StartForecast::Hangs
    {
        peers::check(member, log, found);
    }
    lost_data::check(member, log, found);
    let voters = member.data().map_or(0, |data| data.voters().len());
    found.warnings.extend(slowness::warnings(log, member.name, voters));
}

fn merge(member: &ExaminedMember<'_>, mut found: Findings, diagnosis: &mut Diagnosis) {
    found.faults.sort_by_key(|fault| (Reverse(fault.effect), fault.cause));
    let worst = found.faults.first().map_or(StartForecast::Starts, |fault| fault.effect);
    let repair = combine(member, &found.faults, diagnosis);
    let comes_first = repair.as_ref().is_some_and(|it| is_prerequisite(it, diagnosis));
    diagnosis.has_fault |= !found.faults.is_empty();
    diagnosis.is_inconclusive |= found.is_inconclusive || found.is_restarting || found.is_starting;
    // Put the node's faults first, unless the data has a worse one or blocks an upgrade.
    let at =
        if worst >= diagnosis.start && !is_blocked(diagnosis) { 0 } else { diagnosis.causes.len() };
    diagnosis.causes.splice(at..at, found.faults);
    diagnosis.start = diagnosis.start.max(if found.is_inconclusive {
        worst.max(StartForecast::Unknown)
    } else {
        worst
    });
    let steps = std::mem::take(&mut diagnosis.steps);
    diagnosis.steps = match repair {
        Some(repair) if comes_first => repair.before_each(steps),
        repair => repair.into_iter().chain(steps).collect(),
    };
    diagnosis.steps.extend(found.last_resort);
    if member.settings.root.directory().is_some()
        && let Some(first) = diagnosis.steps.first_mut()
    {
        *first =
            Procedure::note("Work on the node itself, with its own paths.").then(first.clone());
    }
    diagnosis.warnings.extend(distinct(found.warnings));
}

/// Returns whether the data keeps the judged version from starting, even if it is undamaged.
fn is_blocked(data: &Diagnosis) -> bool {
    data.causes.iter().any(|it| it.cause == Some(CauseId::UpgradeBlocked))
}

/// Returns whether the data needs a repair of its own after that of the node.
fn is_prerequisite(repair: &Procedure, data: &Diagnosis) -> bool {
    !repair.is_complete && (data.damaged || data.start >= StartForecast::Hangs)
}

/// Joins the repairs into one procedure, because the procedures of a report are alternatives.
fn combine(
    member: &ExaminedMember<'_>,
    faults: &[DoctorFinding],
    data: &Diagnosis,
) -> Option<Procedure> {
    let has_new_settings =
        faults.iter().any(|fault| !fault.is_logged_in(CauseGroup::KeepsSettings));
    // Do not advise a start after these faults. It could change damaged files, or remove the other
    // members.
    let must_stay_down = faults.iter().any(|it| {
        it.is_logged_in(CauseGroup::Data) || it.cause == Some(CauseId::LeftoverForceFlag)
    });
    let mut repairs: Vec<Procedure> = Vec::new();
    for repair in faults.iter().filter_map(|fault| fault.repair.clone()) {
        if !repairs.contains(&repair) {
            repairs.push(repair);
        }
    }
    // Move the complete repairs to the end.
    repairs.sort_by_key(|repair| repair.is_complete);
    let mut repair = repairs.into_iter().reduce(Procedure::then)?;
    let target = &member.for_repair();
    if !repair.is_complete && member.is_running() && member.has_peers() {
        let name = quote(&target.identity.name);
        let caution = Procedure::note(format!(
            "Before any restart, run `ekctl status --can-stop {name}` with the endpoint and the \
             credentials of a member that serves. If it says not to stop, the restart stops the \
             whole cluster."
        ));
        repair = caution.then(repair);
    }
    // Add the safeguards of a restart. Advice in sentences declares no effect, but a change to a
    // running member can restart it.
    if !repair.is_complete
        && member.is_running()
        && member.state.presence == MemberPresence::Answers
        && repair.steps().all(|part| part.kind != StepKind::Backup)
    {
        repair = member.connection().via_member(target.declare(StepEffect::Restart)).then(repair);
    }
    if repair.is_complete || is_prerequisite(&repair, data) {
        return Some(repair);
    }
    if must_stay_down {
        return Some(repair.then(Procedure::new("Then run the doctor again.", [])));
    }
    let ending = if member.is_running() {
        check()
    } else {
        Repair::Restart { member: target, has_new_settings, then: None }.plan()
    };
    Some(repair.then(member.connection().via_member(ending)))
}

fn distinct(mut lines: Vec<String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    lines.retain(|line| seen.insert(line.clone()));
    lines
}
