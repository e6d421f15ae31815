//! `ekd restart` merges its flags into the spec of the running server, and launches that twice.
//!
//! The first process only checks that a start would work, while the old server still runs. The
//! second is an ordinary background start, which takes a [`Handover`] from the old server.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use nix::sys::signal::Signal;
use serde::{Deserialize, Serialize};

use super::detach::{launch, run_server};
use super::error::{Error, at};
use super::find::{Server, ready_server};
use super::instance::Instance;
use super::launcher::{Launcher, received};
use super::memory::relocated;
use super::paths::{absolute, is_stream};
use super::record::Record;
use super::restart_check::{CHECK_VARIABLE, Predecessor};
use super::setting_map::SettingMap;
use super::spec::InstanceSpec;
use crate::base::diagnostic::Diagnostic;
use crate::base::os::signals::{SignalTrap, is_default};
use crate::base::text::shell::quote_path;
use crate::cmd::serve::child::exit_code;
use crate::cmd::serve::load::Loader;
use crate::cmd::serve::log::{escape_log_line, write_stderr};
use crate::cmd::serve::signals::die_by;
use crate::cmd::serve::temporary_dir::TemporaryDir;
use crate::cmd::{Exit, config};
use crate::deployment::server_config::{Flag, FlagValues, Property};

/// Holds the [`Handover`] as JSON.
const HANDOVER_VARIABLE: &str = "EKD_HANDOVER";

/// What a server has chosen by itself, and its clients rely on.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(in crate::cmd::serve) struct Handover {
    /// The port of each listener. A Unix socket has 0.
    pub(in crate::cmd::serve) ports: Vec<u16>,
    pub(in crate::cmd::serve) temporary_dir: Option<String>,
    pub(in crate::cmd::serve) root_password: Option<String>,
    /// The data directory that `ekd reset` has built for a temporary server.
    pub(in crate::cmd::serve) staged_store: Option<PathBuf>,
}

impl Handover {
    /// Returns `None` unless `ekd restart` has started this process.
    pub(in crate::cmd::serve) fn received() -> Result<Option<Self>, String> {
        received(HANDOVER_VARIABLE)
    }
}

/// The next server of an instance.
pub(super) struct Successor<'a> {
    pub(super) directory: &'a Path,
    pub(super) launcher: Launcher,
    pub(super) spec: InstanceSpec,
    pub(super) handover: Handover,
    /// Keeps the certificates of a temporary server while no server runs.
    _temporary_dir: Option<TemporaryDir>,
}

impl<'a> Successor<'a> {
    /// Takes the settings of a running server.
    pub(super) fn of_running(
        directory: &'a Path,
        server: &Server,
        record: &Record,
    ) -> Result<Self, Error> {
        let mut next = match &record.launcher {
            Some(launcher) => Self::new(directory, launcher.clone(), record.spec.clone()),
            None => match Instance::read_trusted(directory) {
                Some(instance) if !record.is_temporary && record.command.is_start() => {
                    let mut next = Self::of_stored(directory, instance);
                    next.keep_name(|| record.flags.get(Flag::Name).map(Into::into));
                    next
                }
                _ => return Err(Error::UnknownStart { directory: directory.to_owned() }),
            },
        };
        // Refuse another user's server. The new server would run as this user, with settings that
        // the file's owner can edit.
        let user = rustix::process::geteuid().as_raw();
        if next.launcher.user != user || server.file_owner().map_err(at(directory))? != user {
            return Err(Error::OtherUser(directory.to_owned()));
        }
        // Drop `--force-new-cluster`. It has done its work, and would remove any learner that has
        // joined since.
        next.spec.settings.retain(|flag, _| flag != Flag::ForceNewCluster);
        let handover = Handover { ports: next.spec.ports.clone(), ..record.handover.clone() };
        let hold = |path: &str| {
            TemporaryDir::hold(path.as_ref()).map_err(|source| Error::NoTemporaryDir {
                directory: directory.to_owned(),
                path: path.to_owned(),
                source,
            })
        };
        let held = handover.temporary_dir.as_deref().map(hold).transpose()?;
        Ok(Self { handover, _temporary_dir: held, ..next })
    }

    /// Takes the remembered settings, which lack the member's name.
    pub(super) fn of_stored(directory: &'a Path, instance: Instance) -> Self {
        let spec = relocated(instance, directory).spec;
        Self::new(directory, Launcher::current("ekd".as_ref(), true), spec)
    }

    fn new(directory: &'a Path, launcher: Launcher, spec: InstanceSpec) -> Self {
        let handover = Handover { ports: spec.ports.clone(), ..Handover::default() };
        Self { directory, launcher, spec, handover, _temporary_dir: None }
    }

    /// Sets `--name`, unless the settings decide on it.
    pub(super) fn keep_name(&mut self, find_name: impl FnOnce() -> Option<String>) {
        let settings = &mut self.spec.settings;
        if !settings.has(Flag::Name)
            && !settings.has(Flag::ConfigFile)
            && let Some(name) = find_name()
        {
            settings.set(Flag::Name, &name);
        }
    }

    /// Returns the settings that this command's `flags` and variables give to the instance.
    pub(super) fn given(&self, flags: &FlagValues) -> SettingMap {
        let mut new = InstanceSpec::given(flags).settings;
        // One `EKD_SEED` serves every server of a test run, so it yields to a server's own data.
        let has_own_data = self.spec.settings.has(Flag::Seed) || self.spec.settings.has(Flag::From);
        if has_own_data && !flags.is_set(Flag::Seed) {
            new.retain(|flag, _| flag != Flag::Seed);
        }
        new
    }

    /// Applies settings whose paths start in the working directory. They select no other instance.
    pub(super) fn merge(&mut self, mut new: SettingMap) {
        new.retain(|flag, _| !flag.has(Property::Selector));
        let implies_directory = |it: &SettingMap| it.has(Flag::ConfigFile) || it.is_temporary();
        if !implies_directory(&new) && !implies_directory(&self.spec.settings) {
            new.set(Flag::DataDir, &self.directory.to_string_lossy());
        }
        // The server stays in its working directory if it can. A temporary one has no `--data-dir`,
        // and an absolute path can be too long for a socket, or have a comma that splits a list.
        let stays = self.spec.settings.is_temporary() || !new.has(Flag::ConfigFile);
        let mut new = InstanceSpec::here(new);
        if stays && Path::new(&self.spec.working_dir).is_dir() {
            new.move_to(&self.spec.working_dir);
        }
        self.spec = std::mem::take(&mut self.spec).merge(new);
    }

    /// Starts the server, and says so if its clients need other variables than those of `old`.
    pub(super) fn start(&self, old: Option<&Record>) -> Result<Exit, Error> {
        let exit = self.launcher.command(&self.spec).and_then(|mut command| {
            run_server(command.env(HANDOVER_VARIABLE, serde_json::to_string(&self.handover)?))
        });
        let exit = exit.map_err(Error::Spawn)?;
        if exit == Exit::Success
            && let Some((old, new)) = old.zip(Record::last(self.directory))
            && new.variables != old.variables
        {
            note("the endpoint or the credentials have changed, so repeat `ekd env`");
        }
        Ok(exit)
    }
}

/// `args` is the command line after `restart`, and `flags` has its values.
pub(super) fn restart(
    directory: &Path,
    args: &[OsString],
    flags: &FlagValues,
) -> Result<Exit, Error> {
    let Some((server, record)) = find(directory)? else {
        stopped_instance(directory)?
            .ok_or_else(|| Error::NothingToRestart(directory.to_owned()))?;
        // Like `docker restart` and `pg_ctl restart`, this starts an instance that has stopped.
        return Ok(launch("ekd".as_ref(), &[&["start".into()], args].concat()));
    };
    let mut next = Successor::of_running(directory, &server, &record)?;
    if let Some(backup) = flags.path(Flag::From)
        && record.flags.get(Flag::From).is_none()
    {
        let directory = quote_path(directory);
        let backup = quote_path(&backup);
        let hint =
            format!("to replace its data, run `ekd reset --data-dir {directory} --from {backup}`");
        let refusal = Diagnostic::new("a restart cannot give an instance a backup").hint(hint);
        return Err(Error::Flags(refusal.to_string()));
    }
    let new = new_settings(&mut next, flags).map_err(Error::Flags)?;
    next.merge(new);
    let handover = next.handover.clone();
    let predecessor = Predecessor { directory: absolute(directory), record, handover };
    supervise(directory, Some(&server), |is_interrupted| {
        if check(&next, &predecessor).map_err(Error::Spawn)? != 0 || is_interrupted() {
            return Ok(Exit::Error);
        }
        server.stop()?;
        if is_interrupted() {
            return Ok(Exit::Error);
        }
        let exit = next.start(Some(&predecessor.record))?;
        if exit == Exit::Success
            && let Some(new) = Record::last(directory).filter(|it| it.is_temporary)
        {
            note(&format!("the temporary data begins again {}", new.input()));
        }
        Ok(exit)
    })
}

/// Returns the flags and the variables of `ekd restart`, and removes from `next` what they drop.
fn new_settings(next: &mut Successor<'_>, flags: &FlagValues) -> Result<SettingMap, String> {
    for (name, value) in config::whole_environment() {
        SettingMap::of_variable(name, value)?;
    }
    if flags.boolean(Flag::Forget) {
        next.spec
            .settings
            .retain(|flag, _| flag.has(Property::Target) || flag.has(Property::Unpacking));
    }
    let new = next.given(flags);
    // The check reports a file that cannot be loaded.
    if new.get(Flag::ConfigFile).is_some_and(|path| !is_stream(path.as_ref()))
        && let Ok(loaded) = Loader::new(false).load(flags.clone())
    {
        next.spec.yield_address_to(&loaded.values);
    }
    Ok(new)
}

/// Runs the steps that replace the server `old`, and says what is left if they do not succeed.
///
/// Ctrl-C also ends the check or the new server. The steps get a function that reports it.
pub(super) fn supervise(
    directory: &Path,
    old: Option<&Server>,
    steps: impl FnOnce(&mut dyn FnMut() -> bool) -> Result<Exit, Error>,
) -> Result<Exit, Error> {
    let signals = [Signal::SIGINT, Signal::SIGTERM].into_iter().filter(|it| is_default(*it));
    let trap = SignalTrap::install(&Vec::from_iter(signals));
    let mut signal = None;
    let mut is_interrupted = || {
        signal = signal.or(trap.take());
        signal.is_some()
    };
    let exit = steps(&mut is_interrupted)?;
    if (is_interrupted() || exit != Exit::Success)
        && let Some(old) = old
    {
        note(&describe_state(directory, old)?);
    }
    signal.map_or(Ok(exit), |signal| die_by(signal))
}

/// Says what runs after a restart that has failed or was interrupted.
fn describe_state(directory: &Path, old: &Server) -> Result<String, Error> {
    Ok(match Server::in_directory(directory)? {
        Some(server) if server.pid == old.pid => {
            "the server was not restarted, and still runs".to_owned()
        }
        Some(server) => format!("the new server runs as process {}", server.pid),
        None => format!(
            "the old server has stopped, and no server is running in {}",
            quote_path(directory)
        ),
    })
}

/// Returns the stored instance of a directory in which no server runs.
pub(super) fn stopped_instance(directory: &Path) -> Result<Option<Instance>, Error> {
    if Server::of_cluster(directory)?.is_some() {
        return Err(Error::Cluster(directory.to_owned()));
    }
    // Refuse after a temporary server was killed, because the stored instance is no replacement for
    // it.
    if Record::last(directory).is_some_and(|it| it.is_temporary) {
        return Err(Error::NothingToRestart(directory.to_owned()));
    }
    Ok(Instance::read_trusted(directory).filter(|it| !it.is_cluster))
}

pub(super) fn find(directory: &Path) -> Result<Option<(Server, Record)>, Error> {
    match ready_server(directory) {
        // Also restart a server that hangs.
        Ok(Some(_)) | Err(Error::Unresponsive(_)) => {}
        Ok(None) => return Ok(None),
        Err(error) => return Err(error),
    }
    let Some(server) = Server::in_directory(directory)? else { return Ok(None) };
    let record = server.read_record(directory);
    Ok(Some((server, record.ok_or_else(|| Error::Unsettled(directory.to_owned()))?)))
}

/// Returns the exit code of the check, which prints its own error.
fn check(next: &Successor<'_>, predecessor: &Predecessor) -> std::io::Result<u8> {
    let mut check = next.launcher.command(&next.spec)?;
    check.env(CHECK_VARIABLE, serde_json::to_string(predecessor)?).stdout(Stdio::null());
    check.status().map(exit_code)
}

pub(super) fn note(text: &str) {
    write_stderr(&format!("{}\n", Diagnostic::lone_note(escape_log_line(text))));
}
