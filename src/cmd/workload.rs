//! The flags of `ekutl` that select a container or a Pod, and the reading of its logs.

use super::output::warn;
use super::{Error, Exit, config};
use crate::base::container::{
    self, Container, EtcdService, Runner, Workload, WorkloadOrigin, WorkloadSelector,
};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::output::write_note;
use crate::deployment;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::LogReader;

/// The hint for a command that found no etcd.
pub(super) const CONTAINER_HINT: &str =
    "if etcd runs in Docker or Kubernetes, pass --container NAME or --pod NAMESPACE/NAME";

impl From<deployment::Error> for Error {
    fn from(error: deployment::Error) -> Self {
        let is_absent = matches!(error, deployment::Error::NotFound(_));
        Self::with(Exit::CannotTell, error.to_string())
            .hints(error.hint())
            .hints(is_absent.then_some(CONTAINER_HINT))
    }
}

#[derive(Debug, clap::Args)]
pub(super) struct WorkloadArgs {
    /// Read the etcd in this Docker or Podman container
    #[arg(long, value_name = "name")]
    container: Option<String>,
    /// Read the etcd in this Kubernetes Pod, given as NAME or NAMESPACE/NAME
    #[arg(long, value_name = "name")]
    pod: Option<String>,
    /// kubectl context for --pod (default: the current one)
    #[arg(long, value_name = "name")]
    kube_context: Option<String>,
}

impl WorkloadArgs {
    pub(super) fn is_given(&self) -> bool {
        self.container.is_some() || self.pod.is_some() || self.kube_context.is_some()
    }

    /// Looks up the workload. A failure of the lookup has the exit code `exit`.
    pub(super) fn find(&self, exit: Exit) -> Result<Option<Workload>, Error> {
        let [container, pod, context] =
            [&self.container, &self.pod, &self.kube_context].map(Option::as_deref);
        let selector = WorkloadSelector::parse(container, pod, context).map_err(Error::usage)?;
        let found =
            selector.map(|selector| selector.find(&WorkloadOrigin::default(), true, runner()));
        Ok(found.transpose().map_err(|error| Error::with(exit, error))?.inspect(report_choice))
    }
}

/// Says which container a name was taken for, unless that is obvious.
pub(super) fn report_choice(workload: &Workload) {
    if let Workload::Container(Container { note: Some(note), .. }) = workload {
        write_note(note);
    }
}

pub(super) fn runner() -> Runner {
    Runner { variable: config::variable, ..Runner::default() }
}

pub(super) fn read_logs(
    workload: &Workload,
    max_lines: Option<u32>,
    reader: &mut LogReader,
) -> Result<(), container::Error> {
    for (name, log) in workload.logs(max_lines)? {
        reader.read(&name, log);
    }
    Ok(())
}

/// Reads the logs of `workload` and of the other members. Fails only if none can be read.
pub(super) fn read_cluster_logs(workload: Workload, reader: &mut LogReader) -> Result<(), Error> {
    let mut members = vec![deployment::service(workload)];
    match deployment::peers(&members[0]) {
        Ok(peers) => members.extend(peers),
        Err(error) => warn(format_args!("cannot look for other members: {error}")),
    }
    let mut failures = Vec::new();
    for EtcdService { workload, .. } in &members {
        failures.extend(read_logs(workload, None, reader).err());
        warn_about_log_file(workload);
        let state = workload.state();
        if !state.is_running || state.restarts > 0 {
            let hint = format!("`ekutl doctor {}` looks for the cause", workload.quoted_flags());
            warn(Diagnostic::new(format_args!("{workload} {}", state.history())).hint(hint));
        }
    }
    if failures.len() == members.len() {
        return Err(Error::with(Exit::Error, failures.swap_remove(0)));
    }
    failures.iter().for_each(warn);
    Ok(())
}

/// Names the file of `--log-outputs`, if etcd writes its records nowhere else.
fn warn_about_log_file(workload: &Workload) {
    let settings = deployment::connection_settings(workload);
    let files = settings.log_files();
    let Some(file) = files.first() else { return };
    if files.len() < settings.list(Flag::LogOutputs).len() {
        return;
    }
    let local = deployment::load_workload(workload).ok().and_then(|it| it.locate(file).ok());
    let hint = match local.filter(|it| it.is_file()) {
        Some(local) => format!("run `ekutl logs {}`", quote_path(&local)),
        None => "copy that file to this machine, and pass it to `ekutl logs`".to_owned(),
    };
    let text = format!("{workload} logs to {file} (--log-outputs), and that file was not read");
    warn(Diagnostic::new(text).hint(hint));
}
