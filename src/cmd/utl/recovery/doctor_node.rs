//! The part of `ekutl doctor` that reads a node's configuration and log.

use std::path::{Path, PathBuf};

use super::common::SourceArgs;
use super::{Error, Exit, UtlContext, container_data};
use crate::base::causes::CauseId;
use crate::base::container::Workload;
use crate::base::release::EtcdVersion;
use crate::cmd::Progress;
use crate::cmd::ctl::ask_member;
use crate::cmd::node_logs::{self, NoLog};
use crate::cmd::workload::WorkloadArgs;
use crate::deployment::server_log::{self, LogReader, LogTimeRange, ServerLogReport, Time};
use crate::deployment::{
    self, Installer, MemberAccess, MemberSettings, NodeRoot, add_logged_settings,
};
use crate::doctor::Diagnosis;
use crate::doctor::node::{NodeEvidence, diagnose_node};

#[derive(Debug, clap::Args)]
pub(super) struct NodeArgs {
    #[command(flatten)]
    workload: WorkloadArgs,
    /// The member's Pod manifest, systemd unit, environment file or YAML file
    #[arg(long, value_name = "file")]
    config: Option<PathBuf>,
    /// The member's log, or - for stdin; can be repeated
    #[arg(long, value_name = "file")]
    log: Vec<PathBuf>,
    /// Examine the node whose file system is mounted or copied here
    #[arg(long, value_name = "dir")]
    root: Option<PathBuf>,
    /// Do not send requests to the member
    #[arg(long)]
    offline: bool,
    /// Also list the cluster checks that passed
    #[arg(long)]
    all: bool,
}

impl NodeArgs {
    pub(super) fn is_given(&self) -> bool {
        self.workload.is_given()
            || self.config.is_some()
            || self.root.is_some()
            || !self.log.is_empty()
    }

    /// Returns the settings of `--container` and its peers, for a comparison of members.
    pub(super) fn cluster_settings(&self) -> Result<Vec<MemberSettings>, Error> {
        let has_files = self.config.is_some() || self.root.is_some() || !self.log.is_empty();
        match self.workload.find(Exit::CannotTell)? {
            None if !has_files => Ok(Vec::new()),
            Some(workload @ Workload::Container(_)) if !has_files => {
                let own = deployment::load_workload(&workload)?;
                let peers = own.peers.clone();
                [Ok(own)]
                    .into_iter()
                    .chain(peers.iter().map(|peer| Ok(deployment::load_workload(peer)?)))
                    .collect()
            }
            _ => Err(Error::usage(
                "--pod, --config, --log and --root are for one member, without --quorum-lost",
            )),
        }
    }

    pub(super) fn diagnose(
        &self,
        source: &SourceArgs,
        version: Option<EtcdVersion>,
        context: &UtlContext,
    ) -> Result<Diagnosis, Error> {
        if let Some(root) = self.root.as_ref().filter(|root| !root.is_dir()) {
            return Err(Error::usage(format!("--root {} is not a directory", root.display())));
        }
        if self.workload.is_given() && (self.config.is_some() || self.root.is_some()) {
            return Err(Error::usage(
                "--container and --pod cannot be used with --config or --root",
            ));
        }
        let workload = self.workload.find(Exit::CannotTell)?;
        let root = self.root.as_deref().map(NodeRoot::at).unwrap_or_default();
        let has_settings = workload.is_some() || self.config.is_some() || self.root.is_some();
        let input = if source.is_empty() {
            None
        } else {
            Some(source.open_member(source.argument()?, has_settings, context)?)
        };
        let data_dir = input.as_ref().map(|input| input.path());
        let is_discovery = self.config.is_none() && (source.is_empty() || self.root.is_some());
        let now = Time::now();
        let given_log = self.read_given_log(&root, now)?;
        let opening = &context.reader.opening;
        let mut settings = match (&workload, &self.config) {
            (Some(workload), _) => deployment::load_workload(workload)?,
            (_, Some(file)) => deployment::load(file, &root)?,
            _ if is_discovery => discover_settings(&root, given_log.as_ref(), source.is_empty())?,
            _ => MemberSettings::unavailable(&root, "pass --config FILE"),
        };
        let log = match given_log {
            Some(log) => log,
            None if is_discovery || workload.is_some() => discover_log(&settings, now),
            None => Err("pass --log FILE".to_owned().into()),
        };
        // Only warn about a mismatch, and keep the log. A unit that has lost its environment file
        // also differs from its log.
        let mismatch = match (&log, &self.config) {
            (Ok(log), Some(_)) if deployment::is_of_another_etcd(&settings, log) => Some(format!(
                "{}; check that they belong together",
                describe_mismatch(&settings, log)
            )),
            _ => None,
        };
        if let Ok(log) = &log {
            add_logged_settings(&mut settings, log, data_dir, opening);
        }
        match &log {
            Ok(report) => settings
                .skipped
                .extend(report.unread.iter().map(|it| format!("a part of the log: {it}"))),
            Err(NoLog { reason, .. }) => settings.skipped.push(format!("the log: {reason}")),
        }
        let is_unpacked = input.as_ref().is_some_and(|input| input.is_unpacked());
        let copy =
            if source.is_empty() { container_data::copy(&settings, context) } else { Ok(None) };
        settings.skipped.extend(copy.as_ref().err().map(|it| format!("a copy of the data: {it}")));
        let _progress = Progress::start(context.mode, "diagnosing");
        let asks = !self.offline && (workload.is_some() || source.is_empty() && !self.is_given());
        let access = if asks { MemberAccess::of(&settings) } else { None };
        let answer = access.map(|access| ask_member(&settings, &access));
        let node = NodeEvidence {
            answer: answer.as_ref(),
            lists_all_checks: self.all,
            starter_errors: match &log {
                Ok(report) => &report.starter_errors,
                Err(no_log) => &no_log.starter_errors,
            },
            settings: &settings,
            log: log.as_ref().ok(),
            data_dir,
            archive: if is_unpacked { source.argument().ok() } else { None },
            wal_dir: input.as_ref().map_or(source.wal_dir(), |input| input.wal_dir()),
            version,
            opening,
            now,
        };
        if let Ok(Some(copy)) = &copy {
            return Ok(copy.diagnose(&node));
        }
        let mut diagnosis = diagnose_node(&node);
        diagnosis.warnings.splice(0..0, mismatch);
        if is_discovery
            && workload.is_none()
            && settings.installer == Some(Installer::Kubeadm)
            && diagnosis.causes.iter().any(|it| it.cause == Some(CauseId::MemberDown))
        {
            diagnosis.warnings.splice(0..0, node_logs::kubelet_error(&root));
        }
        diagnosis.path = context.reader.name_of(Path::new(&diagnosis.path)).display().to_string();
        Ok(diagnosis)
    }

    fn read_given_log(
        &self,
        root: &NodeRoot,
        now: Time,
    ) -> Result<Option<Result<ServerLogReport, NoLog>>, Error> {
        if self.log.is_empty() {
            return Ok(None);
        }
        match read_logs(&self.log, root, now) {
            Ok(report) => Ok(Some(Ok(report))),
            // Go on without the log. An etcd that never ran has an empty log, and the other checks
            // may say why.
            Err(error @ server_log::Error::NoRecords(_)) => Ok(Some(Err(error.into()))),
            Err(error) => Err(Error::from(error).with_exit(Exit::CannotTell)),
        }
    }
}

/// Finds the settings of the installed etcd. If that fails, a log from `--log` can stand in for them.
/// With `follows_log`, they are also left out if that log is from another etcd.
fn discover_settings(
    root: &NodeRoot,
    log: Option<&Result<ServerLogReport, NoLog>>,
    follows_log: bool,
) -> Result<MemberSettings, Error> {
    let unavailable = |reason: &str| {
        Ok(MemberSettings::unavailable(root, &format!("{reason}; pass --config FILE")))
    };
    match (deployment::discover(root), log) {
        (Ok(settings), Some(Ok(log)))
            if follows_log && deployment::is_of_another_etcd(&settings, log) =>
        {
            unavailable(&describe_mismatch(&settings, log))
        }
        (Ok(settings), _) => Ok(settings),
        (Err(error), Some(Ok(_))) => unavailable(&error.summary()),
        (Err(error), Some(Err(log))) if !log.starter_errors.is_empty() => {
            unavailable(&error.summary())
        }
        (Err(error), _) => Err(error.into()),
    }
}

fn describe_mismatch(settings: &MemberSettings, log: &ServerLogReport) -> String {
    let name = &log.members[0].name;
    let place = settings.place();
    format!("the log is from {name}, and {place} has another name and data directory")
}

fn discover_log(settings: &MemberSettings, now: Time) -> Result<ServerLogReport, NoLog> {
    node_logs::read_log(settings, now).map_err(|it| {
        let advice = if it.is_denied { "run the command with sudo" } else { "pass --log FILE" };
        NoLog { reason: format!("{}; {advice}", it.reason), ..it }
    })
}

fn read_logs(
    files: &[PathBuf],
    root: &NodeRoot,
    now: Time,
) -> Result<ServerLogReport, server_log::Error> {
    let mut reader = LogReader::new(LogTimeRange::new(now));
    let files: Vec<_> = files.iter().map(|file| root.confine(file)).collect();
    reader.read_paths(&files, &|_, _| {})?;
    reader.finish()
}
