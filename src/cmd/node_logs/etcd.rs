//! Reads etcd's log from where its installer keeps it.

use std::fs::File;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::process::{ChildStdout, Command, Stdio};

use crate::base::tls::io_text;
use crate::cmd::workload::read_logs;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::{
    self, LogReader, LogTimeRange, ServerLogReport, StarterError, Time,
};
use crate::deployment::{Installer, MemberSettings, NodeRoot};

/// Bounds the time that `journalctl`, `docker logs` and `kubectl logs` take.
const MAX_LOG_LINES: u32 = 100_000;

/// Why there is no log of etcd, and the errors of the program that should have started it.
pub(in crate::cmd) struct NoLog {
    pub(in crate::cmd) reason: String,
    pub(in crate::cmd) starter_errors: Vec<StarterError>,
    /// This process lacks the permission to read the log.
    pub(in crate::cmd) is_denied: bool,
}

impl NoLog {
    fn unreadable(path: &Path, error: &io::Error) -> Self {
        let reason = format!("{}: {}", path.display(), io_text(error));
        Self { is_denied: error.kind() == ErrorKind::PermissionDenied, ..reason.into() }
    }
}

impl From<String> for NoLog {
    fn from(reason: String) -> Self {
        Self { reason, starter_errors: Vec::new(), is_denied: false }
    }
}

impl From<server_log::Error> for NoLog {
    fn from(error: server_log::Error) -> Self {
        let reason = error.to_string();
        match error {
            server_log::Error::NoRecords(absence) => {
                Self { reason, starter_errors: absence.starter_errors, is_denied: false }
            }
            _ => reason.into(),
        }
    }
}

/// Reads the log from where the installer keeps it. The error says where that is.
pub(in crate::cmd) fn read_log(
    settings: &MemberSettings,
    now: Time,
) -> Result<ServerLogReport, NoLog> {
    read_first_source(settings, now).map_err(|absence| {
        let mut files = settings.log_files().into_iter().flat_map(|it| settings.locate(&it));
        match files.find_map(|file| is_file(&file).err()) {
            Some(denial) => NoLog { starter_errors: absence.starter_errors, ..denial },
            None => absence,
        }
    })
}

/// Reads etcd's log file if one is visible, and otherwise the output of its process.
fn read_first_source(settings: &MemberSettings, now: Time) -> Result<ServerLogReport, NoLog> {
    let root = &settings.root;
    let mut reader = LogReader::new(LogTimeRange::new(now));
    let outputs = settings.list(Flag::LogOutputs);
    let mut files =
        outputs.iter().filter(|it| !it.starts_with("/dev/")).flat_map(|it| settings.locate(it));
    let place = match (files.find(|it| it.is_file()), &settings.workload, settings.installer) {
        (Some(file), ..) => {
            read_file(&file, &mut reader)?;
            // Also read the journal, if there is one. A panic and systemd's own errors go only
            // there.
            if let Some(unit) = &settings.unit {
                _ = read_journal(unit, root, &mut reader);
            }
            file.display().to_string()
        }
        (_, Some(workload), _) => {
            read_logs(workload, Some(MAX_LOG_LINES), &mut reader).map_err(|it| it.to_string())?;
            format!("the log of {workload}")
        }
        (.., Some(Installer::Kubeadm | Installer::Rke2)) => {
            let directory = root.locate("/var/log/pods");
            let list = |path: &Path| root.try_list(path).map_err(|it| NoLog::unreadable(path, &it));
            let mut pods = list(&directory)?;
            pods.retain(|(name, _)| name.starts_with("kube-system_etcd-"));
            for (_, pod) in pods {
                for (_, file) in list(&pod.join("etcd"))? {
                    if is_file(&file)? {
                        read_file(&file, &mut reader)?;
                    }
                }
            }
            format!("{}/kube-system_etcd-*/etcd", directory.display())
        }
        (.., Some(Installer::K3s)) => return report_from_journal("k3s.service", root, reader),
        _ => {
            let unit = settings.unit.as_deref().unwrap_or("etcd.service");
            return report_from_journal(unit, root, reader);
        }
    };
    finish(reader, &place)
}

/// Reads a journal that is the only source.
fn report_from_journal(
    unit: &str,
    root: &NodeRoot,
    mut reader: LogReader,
) -> Result<ServerLogReport, NoLog> {
    let name = read_journal(unit, root, &mut reader)?;
    if rustix::process::geteuid().is_root() {
        return finish(reader, &name);
    }
    // journalctl skips the files that it cannot read, and still succeeds.
    finish(reader, &format!("the part of {name} that this user can read"))
        .map_err(|absence| NoLog { is_denied: absence.starter_errors.is_empty(), ..absence })
}

fn finish(reader: LogReader, place: &str) -> Result<ServerLogReport, NoLog> {
    reader.finish().map_err(|error| NoLog {
        reason: format!("found no record of etcd in {place}"),
        ..error.into()
    })
}

/// Fails if this process lacks the permission to look.
fn is_file(path: &Path) -> Result<bool, NoLog> {
    match path.metadata() {
        Ok(metadata) => Ok(metadata.is_file()),
        Err(error) if error.kind() == ErrorKind::PermissionDenied => {
            Err(NoLog::unreadable(path, &error))
        }
        Err(_) => Ok(false),
    }
}

fn read_file(file: &Path, reader: &mut LogReader) -> Result<(), NoLog> {
    let name = file.display().to_string();
    reader.read(&name, File::open(file).map_err(|error| NoLog::unreadable(file, &error))?);
    Ok(())
}

/// Returns a name for the journal of `unit`.
fn read_journal(unit: &str, root: &NodeRoot, reader: &mut LogReader) -> Result<String, String> {
    with_journal(unit, root, |name, output| {
        reader.read(name, output);
    })
}

/// Passes a name for the journal of `unit` and its text to `read`, and returns that name.
pub(super) fn with_journal(
    unit: &str,
    root: &NodeRoot,
    read: impl FnOnce(&str, ChildStdout),
) -> Result<String, String> {
    let mut command = Command::new("journalctl");
    command.args(["--no-pager", "--quiet", "--all", "--output=short-iso-precise"]);
    command.arg(format!("--lines={MAX_LOG_LINES}"));
    command.arg(format!("--unit={unit}"));
    if root.directory().is_some() {
        let directories = ["/var/log/journal", "/run/log/journal"].map(|it| root.locate(it));
        let Some(directory) = directories.iter().find(|it| !root.list(it).is_empty()) else {
            return Err(format!("found no journal in {}", directories[0].display()));
        };
        command.arg("--directory").arg(directory);
    }
    let failed = |error| format!("cannot run journalctl for {unit}: {}", io_text(&error));
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = command.spawn().map_err(failed)?;
    let name = format!("the journal of {unit}");
    if let Some(output) = child.stdout.take() {
        read(&name, output);
    }
    match child.wait().map_err(failed)? {
        status if status.success() => Ok(name),
        status => Err(format!("`journalctl --unit={unit}` failed ({status})")),
    }
}
