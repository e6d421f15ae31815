//! Checks the process that has locked the database, if it runs on this machine.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::RequestOutcome;
use super::findings::Findings;
use super::log::on;
use super::member::ExaminedMember;
use super::procfs::Process;
use crate::base::causes::CauseId;
use crate::base::text::count;
use crate::base::tls::io_text;
use crate::client::{Endpoint, Proxy};
use crate::deployment::MemberSettings;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::Time;
use crate::doctor::StartForecast;
use crate::doctor::data::subject::ExaminedInput;
use crate::doctor::repair::Procedure;

/// etcd itself warns about a sync that takes this long.
const STALL: Duration = Duration::from_secs(1);

/// Returns the process that has locked the database.
pub(super) fn find(
    settings: &MemberSettings,
    subject: Option<&ExaminedInput<'_>>,
    found: &mut Findings,
) -> Option<Process> {
    let evidence = &subject?.evidence;
    if settings.root.directory().is_some() {
        return None;
    }
    let process = Process::locking(&evidence.directory.as_ref()?.database());
    if process.is_none() && evidence.report.live {
        let reason = "the process: /proc does not show which one has locked the database";
        found.skipped.push(reason.to_owned());
    }
    process
}

/// Reports a lock that another program holds, such as a backup tool.
pub(super) fn check_lock(member: &ExaminedMember<'_>, found: &mut Findings) {
    let Some(process) = &member.lock_holder else { return };
    // Recognize a server by its name too. It opens its WAL only after it has loaded the database,
    // which can take long.
    let name = process.name.as_str();
    let is_tool = ["etcdctl", "etcdutl", "etcd-dump"].iter().any(|tool| name.starts_with(tool));
    let is_server = name == "ekd" || name.starts_with("k3s") || (name.contains("etcd") && !is_tool);
    if !process.is_reader && (is_server || process.has_open_wal().unwrap_or(true)) {
        return;
    }
    found.has_foreign_lock = true;
    let step = Procedure::new(
        format!(
            "Wait until {process} has finished, or end it. An etcd that waits for the lock then continues."
        ),
        [],
    );
    found.faults.retain(|fault| fault.cause != Some(CauseId::LockedData));
    let sign =
        if process.is_reader { " for reading" } else { ", but has no WAL open, as etcd would" };
    let text = format!("{process} has locked {}'s database{sign}", member.name);
    found.fault(CauseId::LockedData, StartForecast::Hangs, text, step);
}

pub(super) fn check(member: &ExaminedMember<'_>, request: RequestOutcome, found: &mut Findings) {
    if found.has_foreign_lock {
        return;
    }
    let Some(process) = &member.lock_holder else { return };
    check_threads(process, found);
    check_proxy(member, process, found);
    check_tls_files(member, process, request, found);
}

fn check_threads(process: &Process, found: &mut Findings) {
    let blocked = process.blocked_threads(STALL);
    let text = if process.is_stopped() {
        format!("a signal has stopped {process}; `kill -CONT {}` continues it", process.pid)
    } else if !blocked.is_empty() {
        // Without the permission, the kernel gives 0 for the function.
        let functions = blocked.iter().map(String::as_str).filter(|it| !matches!(*it, "" | "0"));
        let functions = Vec::from_iter(BTreeSet::from_iter(functions)).join(", ");
        let place = if functions.is_empty() { "the kernel" } else { &functions };
        format!(
            "{} of {process} waited in {place} for over a second (state D), as for a disk that \
             does not respond; check the volume and `dmesg`",
            count(blocked.len() as u64, "thread")
        )
    } else {
        return;
    };
    found.is_inconclusive = true;
    found.warnings.push(text);
}

/// Warns if etcd dials its peers through a proxy. It uses Go's HTTP client, which obeys the proxy
/// variables.
fn check_proxy(member: &ExaminedMember<'_>, process: &Process, found: &mut Findings) {
    // Do not use `member.data()`. The directory of a cluster that has not formed counts as empty
    // there, but it lists the members.
    let data = member.subject.map(|subject| &subject.evidence);
    let Some(data) = data.filter(|data| data.members.len() > 1) else { return };
    let variables = match process.variables() {
        Ok(variables) => variables,
        Err(error) => {
            let reason = format!("the proxy variables of {process}: {}", io_text(&error));
            return found.skipped.push(reason);
        }
    };
    let no_proxy = proxy_variable(&variables, "NO_PROXY").map_or("", |(_, hosts)| hosts);
    let exceptions = Proxy::new("", no_proxy);
    let peers = data.members.iter().filter(|(id, _)| Some(**id) != data.own_id);
    let urls = peers.flat_map(|(_, peer)| peer.peer_urls.iter().flatten());
    let urls: Vec<_> = urls.map(|url| Endpoint::parse(url, false)).collect();
    for (name, uses_tls) in [("HTTP_PROXY", false), ("HTTPS_PROXY", true)] {
        let Some((name, _)) = proxy_variable(&variables, name) else { continue };
        let mut proxied = BTreeSet::new();
        for url in &urls {
            // A Unix socket has no port, and never goes through a proxy.
            let Some(port) = url.port() else { continue };
            if url.tls == uses_tls && !exceptions.bypasses(&url.name, port) {
                proxied.insert(url.name.as_str());
            }
        }
        if !proxied.is_empty() {
            found.warnings.push(format!(
                "{process} has {name} set, so it dials its peers through that proxy; unless you \
                 intend that, add {} to its NO_PROXY, and restart it",
                Vec::from_iter(proxied).join(",")
            ));
        }
    }
}

/// Returns the name and the value that Go uses. It tries upper case first, and skips an empty value.
fn proxy_variable<'a>(
    variables: &'a BTreeMap<String, String>,
    name: &str,
) -> Option<(String, &'a str)> {
    for spelling in [name.to_owned(), name.to_lowercase()] {
        if let Some(value) = variables.get(&spelling)
            && !value.is_empty()
        {
            return Some((spelling, value));
        }
    }
    None
}

/// Warns about the TLS files that have changed since etcd started. A CA always gets a warning,
/// because etcd reads it only at its start. A certificate or key gets one only if something fails.
fn check_tls_files(
    member: &ExaminedMember<'_>,
    process: &Process,
    request: RequestOutcome,
    found: &mut Findings,
) {
    let Some(started) = process.started(Time::now()) else { return };
    let is_failing = !found.faults.is_empty() || found.is_inconclusive;
    let flags = [Flag::TrustedCaFile, Flag::PeerTrustedCaFile];
    let authorities = flags.map(|flag| member.settings.path(flag).ok().flatten());
    let changed = member.tls_files().into_iter().filter(|file| member.has_changed(file, started));
    for file in BTreeSet::from_iter(changed) {
        let text = format!("{} has changed since {process} started{}", file.display(), on(started));
        if authorities.iter().flatten().any(|ca| *ca == file) {
            // Without an answer, it is unknown whether etcd accepts the certificates of the new CA.
            found.is_inconclusive |= request == RequestOutcome::NoAccess;
            found.warnings.push(format!("{text}; etcd reads a CA only at its start"));
        } else if is_failing {
            found.warnings.push(text);
        }
    }
}
