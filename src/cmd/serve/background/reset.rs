//! `ekd reset` replaces the data of an instance, and keeps its address and its credentials.
//!
//! ```text
//!  1. Build the new store in `member.reset`.     The old server still runs, so a bad input loses nothing.
//!  2. Stop the old server.
//!  3. Exchange the two `member` directories.     A temporary server moves the store itself, in step 4.
//!  4. Start the new server.
//! ```

use std::fs::{self, DirBuilder, File};
use std::io;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use super::backup_login::InstanceLogin;
use super::claim::lock_directory;
use super::error::{Error, at};
use super::find::{Server, check_database};
use super::instance::{Instance, Stored, describe_untrusted};
use super::own_files::OwnFiles;
use super::paths::absolute;
use super::record::Record;
use super::remove::{Consent, ask, reject_link};
use super::reset_store::{BuiltStore, NewData, ORDER_VARIABLE, StoreOrder};
use super::restart::{Successor, find, note, stopped_instance, supervise};
use super::setting_map::SettingMap;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::Exit;
use crate::cmd::serve::data_dir::has_store;
use crate::cmd::serve::seed::root_password_in;
use crate::cmd::serve::temporary_dir::{DATA_DIR, RESET_DIR};
use crate::deployment::server_config::{Flag, FlagValues, Property};
use crate::inspect::restored::{current_members, stored_members};
use crate::inspect::{MembersReport, Opening, database_path};
use crate::maintain::{AtomicFile, parent_of};
use crate::server::{self, PASSWORD_FILE};

pub(super) fn reset(directory: &Path, flags: &FlagValues, consent: Consent) -> Result<Exit, Error> {
    let name = reject_link(directory)?;
    if !directory.is_dir() {
        return Err(Error::NothingToReset(directory.to_owned()));
    }
    // Take turns with other resets, which share the staging directory. Ignore a failure, because
    // not every file system has locks.
    let turn = File::open(directory).map_err(at(directory))?;
    let _ = turn.lock();
    let running = find(directory)?;
    let (server, record) = running.as_ref().map(|(server, record)| (server, record)).unzip();
    let mut next = match server.zip(record) {
        Some((server, record)) => Successor::of_running(directory, server, record)?,
        None => Successor::of_stored(directory, stored_instance(directory)?),
    };
    let temporary_dir = next.handover.temporary_dir.clone().map(PathBuf::from);
    if temporary_dir.is_none() {
        OwnFiles::find(directory, consent)?;
        next.keep_name(|| member_name(directory));
    }
    let data_dir = temporary_dir.as_ref().map_or_else(|| name.clone(), |root| root.join(DATA_DIR));
    change_settings(&mut next, flags)?;
    let data = choose_data(&next, record, data_dir, flags, consent);
    ask(consent, &format!("Replace the data of the instance in {}?", name.display()))?;

    supervise(directory, server, |is_interrupted| {
        let staging = Staging::create(temporary_dir.as_deref().unwrap_or(&name))?;
        let order = StoreOrder {
            directory: absolute(directory),
            held_ports: record.map(|it| it.handover.ports.clone()).unwrap_or_default(),
            staging: staging.own.clone(),
            handover: next.handover.clone(),
            data,
        };
        let Some(built) = build(&next, &order).map_err(Error::Spawn)? else {
            return Ok(Exit::Error);
        };
        if is_interrupted() {
            return Ok(Exit::Error);
        }
        server.map_or(Ok(()), Server::stop)?;
        if temporary_dir.is_some() {
            next.handover.staged_store = Some(built.data_dir.clone());
        } else if let Err(error) = install(directory, &built, &next, consent) {
            if server.is_some() {
                next.start(record)?;
            }
            return Err(error);
        }
        next.handover.root_password = built.root_password;
        let exit = next.start(record)?;
        if exit == Exit::Success || temporary_dir.is_none() {
            note(&format!("the data begins again {}", built.source));
        }
        Ok(exit)
    })
}

/// Returns the record of a stopped instance. A store of a foreground server has none.
fn stored_instance(directory: &Path) -> Result<Instance, Error> {
    if let Some(instance) = stopped_instance(directory)? {
        return Ok(instance);
    }
    match Instance::read(directory)? {
        Stored::Missing if has_store(directory) => Ok(Instance::default()),
        Stored::Missing => Err(Error::NothingToReset(directory.to_owned())),
        Stored::Trusted(_) => Err(Error::Cluster(directory.to_owned())),
        Stored::Untrusted(_) => Err(Error::Flags(describe_untrusted(directory))),
    }
}

/// An instance does not remember `--name`, so this takes it from the store. The name of the
/// directory stands in if the store is unreadable. Returns `None` for the default name.
fn member_name(directory: &Path) -> Option<String> {
    let opening = Opening::default();
    let name_in = |report: MembersReport| {
        stored_members(&report).into_values().next()?.name.filter(|name| !name.is_empty())
    };
    let from_database = MembersReport::of_file(&database_path(directory), &opening).ok();
    // Until the first commit, only the WAL has the name.
    let from_wal = || name_in(current_members(directory, &opening)?);
    let from_path = || Some(directory.file_name()?.to_str()?.strip_suffix(".etcd")?.to_owned());
    let name = from_database.and_then(name_in).or_else(from_wal).or_else(from_path)?;
    (!name.is_empty() && name != Flag::Name.default_value()).then_some(name)
}

fn is_for_backup(flag: Flag) -> bool {
    flag == Flag::From || flag.has(Property::Unpacking)
}

/// Returns `--from` and the flags for unpacking, with absolute paths.
fn backup_flags(flags: &FlagValues) -> SettingMap {
    let mut backup = SettingMap::of_flags(flags);
    backup.retain(|flag, _| is_for_backup(flag));
    backup.map_paths(|path| absolute(path));
    backup
}

/// Gives `next` the settings that the instance keeps from this command.
fn change_settings(next: &mut Successor<'_>, flags: &FlagValues) -> Result<(), Error> {
    let mut new = next.given(flags);
    new.retain(|flag, _| matches!(flag, Flag::Seed | Flag::AutoAuth));
    let has_new_input = new.has(Flag::Seed) || flags.is_set(Flag::From);
    // A server that was started with a backup gets the new input as its setting.
    let settings = &mut next.spec.settings;
    if settings.has(Flag::From) && (has_new_input || new.has(Flag::AutoAuth)) {
        settings.retain(|flag, _| !is_for_backup(flag));
        if flags.is_set(Flag::From) {
            new.extend(backup_flags(flags));
        } else {
            settings.set(Flag::Ephemeral, "true");
        }
    }
    if let Some((flag, path)) = next.spec.find_stream(|flag| flag != Flag::Seed || !has_new_input) {
        let mut refusal =
            Diagnostic::new(format!("the instance's --{flag} {path} could be read only once"));
        if matches!(flag, Flag::Seed | Flag::From) {
            refusal = refusal.hint(format!("pass --{flag} again"));
        }
        return Err(Error::Flags(refusal.to_string()));
    }
    next.merge(new);
    Ok(())
}

/// Describes the data and the login of the store that replaces the one in `data_dir`.
fn choose_data(
    next: &Successor<'_>,
    running: Option<&Record>,
    data_dir: PathBuf,
    flags: &FlagValues,
    consent: Consent,
) -> NewData {
    let settings = &next.spec.settings;
    let generated = server::generated_password(&data_dir);
    let is_declined = settings.has(Flag::AutoAuth) && !settings.is_on(Flag::AutoAuth);
    // The password that `ekd env` prints, or would print after a start.
    let password = match running {
        Some(record) => record.handover.root_password.clone(),
        None if is_declined => None,
        None => generated.clone(),
    };
    if flags.is_set(Flag::From) {
        let from_seed =
            || root_password_in(&Path::new(&next.spec.working_dir).join(settings.get(Flag::Seed)?));
        let password = if running.is_some() { password } else { password.or_else(from_seed) };
        let login = InstanceLogin { data_dir, password, is_forced: consent.is_forced };
        return NewData::Backup { flags: backup_flags(flags), login };
    }
    // A seed decides on a login that it has defined.
    let is_generated = password == generated || !settings.has(Flag::Seed);
    let is_dropped = flags.is_set(Flag::AutoAuth) && is_declined;
    let needs_login = password.is_some() && is_generated && !is_dropped;
    // A user can have changed the generated password, or disabled it.
    NewData::Initial { password: password.or(generated), needs_login }
}

/// Returns `None` if the process has failed, and has printed its error.
fn build(next: &Successor<'_>, order: &StoreOrder) -> io::Result<Option<BuiltStore>> {
    let mut command = next.launcher.command(&next.spec)?;
    command.env(ORDER_VARIABLE, serde_json::to_string(order)?);
    let output = command.stdin(Stdio::inherit()).stderr(Stdio::inherit()).output()?;
    if !output.status.success() {
        return Ok(None);
    }
    Ok(Some(serde_json::from_slice(&output.stdout)?))
}

/// Holds the lock of a start, so that none can open the old store meanwhile.
fn install(
    directory: &Path,
    built: &BuiltStore,
    next: &Successor<'_>,
    consent: Consent,
) -> Result<(), Error> {
    let _lock = lock_directory(directory, false)?.ok_or(Error::Unsettled(directory.to_owned()))?;
    check_database(directory, File::try_lock)?;
    // Check the files again, because they may have changed during the question.
    OwnFiles::find(directory, consent)?;
    replace(directory, built, next).map_err(at(directory))
}

/// After each step, a start works with whichever store is in place.
fn replace(directory: &Path, built: &BuiltStore, next: &Successor<'_>) -> io::Result<()> {
    let mut instance = Instance::read_trusted(directory).unwrap_or_default();
    instance.add_staged(directory, &built.data_dir)?;
    let password_file = directory.join(PASSWORD_FILE);
    let generated = server::generated_password(&built.data_dir);
    if generated.is_some() {
        instance.generated.insert(PASSWORD_FILE.to_owned());
    }
    instance.write(directory)?.sync();
    if let Some(password) = &generated
        && server::generated_password(directory) != generated
    {
        DirBuilder::new().recursive(true).mode(0o700).create(parent_of(&password_file))?;
        AtomicFile::write(&password_file, password.as_bytes())?;
    }
    server::replace_store(directory, &built.data_dir)?;
    let is_outdated = built.seed.is_some() && generated.is_none();
    if is_outdated && instance.generated.contains(PASSWORD_FILE) && password_file.exists() {
        fs::remove_file(password_file)?;
    }
    instance.seed.clone_from(&built.seed);
    instance.directory = absolute(directory.canonicalize()?);
    instance.spec = next.spec.clone().lasting();
    instance.write(directory)?.sync();
    Ok(())
}

/// Dropping this removes the store that is not in use, be it the old or the new one.
struct Staging {
    shared: PathBuf,
    /// The process of a reset that was killed can still be writing beside this directory.
    own: PathBuf,
}

impl Staging {
    fn create(parent: &Path) -> Result<Self, Error> {
        let shared = parent.join(RESET_DIR);
        // Ignore a failure. Whatever stays of an earlier reset is harmless, unless it is in the
        // way.
        let _ = fs::remove_dir_all(&shared);
        let own = shared.join(std::process::id().to_string());
        DirBuilder::new().recursive(true).mode(0o700).create(&own).map_err(at(&own))?;
        Ok(Self { shared, own })
    }
}

impl Drop for Staging {
    fn drop(&mut self) {
        // Ignore a failure. The next reset, or `ekd rm`, tries again.
        let _ = fs::remove_dir_all(&self.shared);
    }
}
