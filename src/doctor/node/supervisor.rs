//! Reports a member that is down although etcd logged no error, and names the log to read next.

use super::findings::Findings;
use super::log::{Log, on};
use super::member::ExaminedMember;
use crate::base::causes::CauseId;
use crate::base::container::Workload;
use crate::base::text::shell::quote;
use crate::deployment::Installer;
use crate::deployment::server_log::StarterError;
use crate::doctor::StartForecast;
use crate::doctor::repair::Procedure;

/// Names the log of the program that starts and stops etcd.
pub(super) fn log_of(member: &ExaminedMember<'_>) -> String {
    let settings = member.settings;
    let unit = settings.installer.and_then(Installer::supervisor).or(settings.unit.as_deref());
    match (&settings.workload, unit) {
        (Some(Workload::Container(it)), _) => {
            format!("`{} logs {}`", it.engine.program, quote(&it.name))
        }
        (Some(Workload::Pod(it)), _) => {
            format!("`kubectl describe pod -n {} {}`", quote(&it.namespace), quote(&it.name))
        }
        (None, _) if settings.installer == Some(Installer::Kubeadm) => {
            "`journalctl -u kubelet`".to_owned()
        }
        (None, Some(unit)) => format!("`journalctl -u {}`", quote(unit)),
        (None, None) => "the log of the program that starts etcd".to_owned(),
    }
}

/// Reports the last error of the program that starts etcd. `is_failure_explained` says whether the files or
/// etcd's own records show why it is down.
pub(super) fn check_starter(
    member: &ExaminedMember<'_>,
    errors: &[StarterError],
    is_failure_explained: bool,
    found: &mut Findings,
) {
    /// systemd waits this long for a stop, and then reports any exit code as a failure.
    const STOP_SECONDS: u64 = 90;
    let Some(error) = errors.iter().max_by_key(|error| error.span.last) else { return };
    let stopped = member.log.as_ref().and_then(Log::stopped);
    let follows_stop =
        stopped.is_some_and(|it| error.span.last.since(it).as_secs() <= STOP_SECONDS);
    if error.is_status && (is_failure_explained || follows_stop || member.is_running()) {
        return;
    }
    let StarterError { span, text, .. } = error;
    let text = format!(
        "{}{}: {text} ({}:{})",
        CauseId::StarterFailed.entry().meaning,
        on(span.last),
        span.file,
        span.line
    );
    if is_failure_explained || member.is_running() {
        return found.warnings.push(text);
    }
    let repair =
        format!("{} The details are in {}.", CauseId::StarterFailed.entry().repair, log_of(member));
    found.fault(CauseId::StarterFailed, StartForecast::Unknown, text, Procedure::new(repair, []));
}

/// Judges a member whose files and log show no fault.
pub(super) fn check_down(member: &ExaminedMember<'_>, found: &mut Findings) {
    // Skip a member that runs or whose data is unknown. `runtime::check` judges a container,
    // because the runtime knows how its process ended.
    if member.is_running()
        || member.settings.state.is_some()
        || (member.data().is_none() && !member.is_empty)
    {
        return;
    }
    let name = member.name;
    let next = log_of(member);
    // A missing lock shows that etcd is down only on the original files, because nothing locks a
    // copy.
    let is_down = member.is_in_place() && !member.may_be_copy();
    let evidence = if is_down && member.settings.installer == Some(Installer::Kubeadm) {
        // This is a fault, because a user who stops a static Pod on purpose moves its manifest
        // away.
        "its manifest is in place, so the kubelet should run it".to_owned()
    } else if let Some(time) = member.log.as_ref().and_then(Log::stopped) {
        return found.warnings.push(format!(
            "{name} was stopped{}, and its log shows no later start; if you did not stop it, read \
             {next}",
            on(time)
        ));
    } else if is_down && let Some(log) = &member.log {
        format!("its log ends{} without a stop, as after a kill or a reboot", on(log.member.last))
    } else {
        if is_down && member.settings.unit.is_some() {
            found
                .warnings
                .push(format!("{name} is not running; if you did not stop it, read {next}"));
        }
        return;
    };
    let text = format!("{name} is not running, and the doctor found no cause; {evidence}");
    let repair = format!("Keep the data. Read {next}, and look for a kill in `journalctl -k`.");
    found.fault(CauseId::MemberDown, StartForecast::Unknown, text, Procedure::new(repair, []));
}
