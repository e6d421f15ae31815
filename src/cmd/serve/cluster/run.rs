//! Starts a cluster, and keeps it running until a signal arrives or the command exits.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fs::File;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::Instant;

use super::args::RunArgs;
use super::initial_data;
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::base::tls::MutualTlsFiles;
use crate::cmd::serve::background::index::IndexEntry;
use crate::cmd::serve::background::instance::save_cluster;
use crate::cmd::serve::backup::Backup;
use crate::cmd::serve::child;
use crate::cmd::serve::credentials::Credentials;
use crate::cmd::serve::entry::{print, print_error, report_exec_failure};
use crate::cmd::serve::error::Error;
use crate::cmd::serve::file_limit;
use crate::cmd::serve::log::Log;
use crate::cmd::serve::process::Ended;
use crate::cmd::serve::ready::ReadyFile;
use crate::cmd::serve::settings::{LOOPBACK_HOSTS, check_development_flags};
use crate::cmd::serve::signals::{self, Event};
use crate::cmd::serve::temporary_dir::private_temp_dir;
use crate::cmd::{Exit, config};
use crate::deployment::local_cluster::{
    self, ClusterDirectory, ClusterOptions, ClusterRegistry, ControlSocket, Etcd, RunningCluster,
    Status, Watchdog, flags,
};
use crate::deployment::server_config::{Flag, own_variables};

/// The variable that names the directory of the cluster that control commands act on.
pub(super) const CLUSTER_VARIABLE: &str = "EKD_CLUSTER";

pub(super) fn main(args: RunArgs<'_>) -> Exit {
    match run(args) {
        Ok(Ended::Signal(signal)) => signals::die_by(signal),
        Ok(Ended::Child(status)) => Exit::Status(status),
        Err(Error::Command { program, source }) => report_exec_failure(&program, &source),
        Err(error) => {
            print_error(&error.diagnostic().to_string());
            Exit::Error
        }
    }
}

pub(super) fn report(error: &local_cluster::Error) {
    print_error(&Diagnostic::new(error).hints(error.hint()).to_string());
}

pub(super) fn locate_etcd(program: &Path) -> Result<PathBuf, local_cluster::Error> {
    Etcd::locate(program, &config::variable("PATH").unwrap_or_default())
}

pub(super) fn open_registry() -> Result<ClusterRegistry, local_cluster::Error> {
    let parents = ["XDG_RUNTIME_DIR", "TMPDIR"].into_iter().filter_map(config::variable);
    ClusterRegistry::open(parents.map(PathBuf::from))
}

/// Checks what can be checked before anything is created. Returns the backup to load.
fn check(args: &RunArgs<'_>) -> Result<Option<Backup>, Error> {
    check_development_flags(&args.values, &[]).map_err(Error::Flags)?;
    flags::check_for_cluster(&args.etcd_flags)?;
    let backup = Backup::new(&args.values).map_err(Error::Flags)?;
    if let Some(data_dir) = args.values.path(Flag::DataDir) {
        if data_dir.is_file() {
            return Err(Error::NotDirectory(data_dir));
        }
        backup.iter().try_for_each(|backup| initial_data::check_paths(backup, &data_dir))?;
    }
    Ok(backup)
}

fn run(mut args: RunArgs<'_>) -> Result<Ended, Error> {
    let started = Instant::now();
    // Read only the seed's variable, because a cluster lacks the flags of the others.
    let seed = config::whole_environment().filter(|(name, _)| name == own_variables::SEED);
    own_variables::read(&mut args.values, &Vec::from_iter(seed)).map_err(Error::Flags)?;
    let backup = check(&args)?;
    let etcd = locate_etcd(args.etcd.as_deref().unwrap_or(Path::new("etcd")))?;
    let signals = signals::block(true).map_err(|error| Error::Thread(error.into()))?;
    crate::base::os::signals::discard_nonfatal_signals();
    file_limit::raise();
    args.values.put(Flag::LogLevel, "warn");
    let log = Log::new(&args.values, false).map_err(|error| Error::Flags(error.to_string()))?;
    // This fails only if the calling program has its own subscriber.
    let _ = tracing::subscriber::set_global_default(log);
    args.values.warnings.iter().for_each(|warning| tracing::warn!("{warning}"));

    let ready_file = args.values.path(Flag::ReadyFile).map(ReadyFile::new).transpose()?;
    let entry = open_registry()?.new_entry();
    // This is dropped after the temporary directory, and then leaves the index.
    let mut index_entry = IndexEntry::default();
    let temporary = private_temp_dir()?;
    let watchdog = Arc::new(Watchdog::start(temporary.path(), &entry)?);
    let (sender, events) = mpsc::channel();
    let startup =
        signals::forward(signals, sender.clone(), Some(temporary.path())).map_err(Error::Thread)?;
    let names = config::whole_environment().map(|(name, _)| name);
    let hidden_variables: Vec<_> = names.filter(|name| flags::is_hidden_variable(name)).collect();
    let etcd = Etcd::probe(etcd, &hidden_variables, &watchdog)?;

    let data_dir = args.values.path(Flag::DataDir);
    let mut directory =
        ClusterDirectory::open(data_dir.as_deref().unwrap_or(temporary.path()), args.size)?;
    let root = directory.root().to_owned();
    let is_new = directory.is_new();
    // `ekd stop` waits for this file, so it must outlast the members.
    let mut pid_file = ReadyFile::for_pid(root.join(local_cluster::PID_FILE))?;
    pid_file.write(&std::process::id().to_string())?;
    index_entry.update(&root);
    let socket = ControlSocket::bind(&entry, &directory)?;
    if let Some(backup) = &backup {
        initial_data::restore(backup, &mut directory, &etcd, &args.etcd_flags, temporary.path())?;
    }
    let password = initial_data::seed(&args, &mut directory, &etcd, temporary.path())?;
    let tls = args.values.boolean(Flag::AutoMtls).then(|| MutualTlsFiles::below(directory.root()));
    if let Some(tls) = &tls {
        tls.generate(
            &LOOPBACK_HOSTS.map(str::to_owned),
            args.values.uint(Flag::SelfSignedCertValidity),
        )?;
    }
    let generated = generated_files(tls.is_some(), is_new && password.is_some());
    let credentials = Credentials::for_cluster(directory.root(), tls.as_ref(), password);
    let version = etcd.version.to_string();
    let options = ClusterOptions {
        etcd,
        flags: args.etcd_flags,
        first_port: args.port,
        tls,
        hidden_variables,
        report,
    };
    let (_cluster, status) = RunningCluster::start(
        directory,
        options,
        socket,
        Arc::clone(&watchdog),
        data_dir.is_some(),
    )?;
    drop(startup);

    // Bind the variable again, so that the file is removed before the members stop.
    let mut ready_file = ready_file;
    let endpoints = status.endpoints().join(",");
    let new_members = if is_new { &status.members[..] } else { &[] };
    let new_stores = new_members.iter().map(|member| &*member.data_dir);
    // Record only the stores that exist, because a wrapper that `--etcd` names can keep the data
    // elsewhere.
    let new_stores = new_stores.filter(|store| crate::cmd::serve::data_dir::has_store(store));
    let saved = save_cluster(&root, &endpoints, &Vec::from_iter(new_stores), generated)
        .map_err(Error::Record)?;
    if data_dir.is_some() {
        saved.sync();
    }
    if let Some(file) = &mut ready_file {
        file.write(&endpoints)?;
    }
    if let Some(command) = args.command {
        return run_command(command, &status, &credentials, &watchdog, sender, &events);
    }
    print(format_args!(
        "ekd: {endpoints}, etcd {version}, ready in {} ms\n{}export {CLUSTER_VARIABLE}={}\n",
        started.elapsed().as_millis(),
        credentials.all_exports(&endpoints),
        quote_path(&status.data_dir),
    ));
    crate::cmd::serve::context_note::print(&endpoints);
    match events.recv() {
        Ok(Event::Signal { signal, .. }) => Ok(Ended::Signal(signal)),
        _ => Ok(Ended::Child(1)),
    }
}

/// Returns the credentials that this start has generated, as paths below the cluster's directory.
fn generated_files(has_certificates: bool, has_password: bool) -> BTreeSet<String> {
    let mut paths = BTreeSet::new();
    if has_certificates {
        paths.insert(MutualTlsFiles::directory(Path::new("")).display().to_string());
    }
    if has_password {
        paths.insert(crate::server::PASSWORD_FILE.to_owned());
    }
    paths
}

fn run_command(
    command: &[OsString],
    status: &Status,
    credentials: &Credentials,
    watchdog: &Watchdog,
    sender: Sender<Event>,
    events: &Receiver<Event>,
) -> Result<Ended, Error> {
    let mut command = child::command(command, &status.endpoints(), credentials);
    command.env(CLUSTER_VARIABLE, &status.data_dir);
    // Its own process group lets us end everything that the command leaves behind. On a terminal,
    // it must stay in ours to read input and to get Ctrl-C.
    if File::open("/dev/tty").is_err() {
        command.process_group(0);
    }
    let guard = watchdog.guard(&mut command);
    let pid = child::spawn(command, sender)?;
    let status = child::supervise(pid, events, child::KILL_TIMEOUT);
    guard.kill_group(pid);
    Ok(Ended::Child(status.unwrap_or(1)))
}
