//! The part of `ekutl doctor` that reads a node's configuration and log.

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use super::common::SourceArgs;
use super::{Context, Error, Exit, container_data};
use crate::cmd::output::escape_controls;
use crate::cmd::workload::WorkloadArgs;
use crate::cmd::{Progress, member_config};
use crate::container::Workload;
use crate::doctor::offline::node::{Node, NodeReport, Root, Settings, diagnose_node};
use crate::doctor::offline::{Diagnosis, EtcdVersion, Start};
use crate::server_log::{self, LogReader, Options, Report, Time};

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
}

impl NodeArgs {
    pub(super) fn is_given(&self) -> bool {
        self.workload.is_given()
            || self.config.is_some()
            || self.root.is_some()
            || !self.log.is_empty()
    }

    /// Returns the settings of `--container` and its peers, for a comparison of members.
    pub(super) fn cluster_settings(&self) -> Result<Vec<Settings>, Error> {
        let has_files = self.config.is_some() || self.root.is_some() || !self.log.is_empty();
        match self.workload.find(Exit::CannotTell)? {
            None if !has_files => Ok(Vec::new()),
            Some(workload @ Workload::Container(_)) if !has_files => {
                let own = member_config::load_workload(&workload)?;
                let peers = own.peers.clone();
                [Ok(own)]
                    .into_iter()
                    .chain(peers.iter().map(|peer| Ok(member_config::load_workload(peer)?)))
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
        context: &Context,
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
        let root = self.root.as_deref().map(Root::at).unwrap_or_default();
        let data_dir = (!source.is_empty()).then(|| source.unpack(context)).transpose()?;
        let is_discovery = self.config.is_none() && (source.is_empty() || self.root.is_some());
        let mut settings = match (&workload, &self.config) {
            (Some(workload), _) => member_config::load_workload(workload)?,
            (_, Some(file)) => member_config::load(file, &root)?,
            _ if is_discovery => member_config::discover(&root)?,
            _ => Settings {
                skipped: vec!["the settings and certificates: pass --config FILE".to_owned()],
                ..Settings::default()
            },
        };
        let now = Time::now();
        let log = match &self.log[..] {
            [] if is_discovery || workload.is_some() => {
                member_config::read_log(&settings, now).map_err(|it| it + "; pass --log FILE")
            }
            [] => Err("pass --log FILE".to_owned()),
            files => match read_logs(files, &root, now) {
                // An etcd that never ran has an empty log, and the other checks may say why.
                Err(error @ server_log::Error::NoRecords(_)) => Err(error.to_string()),
                other => Ok(other.map_err(|error| Error::from(error).with_exit(Exit::CannotTell))?),
            },
        };
        match &log {
            Ok(report) => settings
                .skipped
                .extend(report.unread.iter().map(|it| format!("a part of the log: {it}"))),
            Err(reason) => settings.skipped.push(format!("the log: {reason}")),
        }
        let is_unpacked = data_dir.as_ref().is_some_and(|path| context.reader.is_unpacked(path));
        let copy =
            if source.is_empty() { container_data::copy(&settings, context) } else { Ok(None) };
        settings.skipped.extend(copy.as_ref().err().map(|it| format!("a copy of the data: {it}")));
        let _progress = Progress::start(context.mode, "diagnosing");
        let node = Node {
            settings: &settings,
            log: log.as_ref().ok(),
            data_dir: data_dir.as_deref(),
            archive: source.argument().ok().filter(|_| is_unpacked),
            wal_dir: source.wal_dir(),
            version,
            opening: &context.reader.opening,
            now,
        };
        if let Ok(Some(copy)) = &copy {
            return Ok(copy.diagnose(&node));
        }
        let mut diagnosis = diagnose_node(&node);
        diagnosis.path = context.reader.name_of(Path::new(&diagnosis.path)).display().to_string();
        Ok(diagnosis)
    }
}

fn read_logs(files: &[PathBuf], root: &Root, now: Time) -> Result<Report, server_log::Error> {
    let mut reader = LogReader::new(Options::new(now));
    let files: Vec<_> = files.iter().map(|file| root.confine(file)).collect();
    reader.read_paths(&files, &|_, _| {})?;
    reader.finish()
}

/// Writes what was read, and the state of etcd. `outcome` is the prediction for a start.
pub(super) fn write_heading(
    out: &mut dyn Write,
    diagnosis: &Diagnosis,
    node: &NodeReport,
    outcome: &str,
) -> io::Result<()> {
    let installer = node.installer.map(|name| format!(" ({name})")).unwrap_or_default();
    let more = match node.logs.len() {
        ..=1 => String::new(),
        all => format!(" and {} more", all - 1),
    };
    for (label, value, note) in [
        ("Config:", node.config_files.join(", "), installer),
        ("Log:", node.logs.last().cloned().unwrap_or_default(), more),
        ("Data:", diagnosis.path.clone(), format!(" ({})", diagnosis.verdict)),
    ] {
        if !value.is_empty() {
            writeln!(out, "{label:8}{}{note}", escape_controls(&value))?;
        }
    }
    let needs_repair = diagnosis.has_fault || diagnosis.damaged;
    let state = match (node.running, diagnosis.start) {
        (true, _) if node.lacks_quorum => "is running, but is not part of a quorum",
        (true, Start::Hangs | Start::Fails) => "is running, but would not serve after a restart",
        (true, _) if needs_repair => "is running, but needs a repair",
        (true, _) => "is running",
        (false, Start::Starts) if diagnosis.has_fault => "would start, but needs a repair",
        (false, _) => outcome,
    };
    match node.knows_version && !node.running {
        true => writeln!(out, "etcd {} {state}.", diagnosis.etcd_version),
        false => writeln!(out, "etcd {state}."),
    }
}
