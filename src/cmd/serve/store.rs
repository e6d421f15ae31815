//! Seeds and opens the server's data.

use std::fs::DirBuilder;
use std::iter::once_with;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::Path;
use std::sync::Arc;

use super::error::Error;
use super::seed::root_password_in;
use super::settings::{ServeSettings, TlsSettings};
use super::temporary_dir::DATA_DIR;
use super::{data_dir, sockets};
use crate::cmd::{Mode, Progress};
use crate::deployment::server_config::image::bitnami::ROOT_PASSWORD;
use crate::format::input::UnpackedInput;
use crate::server::{
    self, BoundSocket, DataOptions, OwnedDirectory, ServerBuilder, ServerLaunch, ServerNode,
    TlsListener, WriteThreads,
};

/// Moves the data directory into `root`, and creates it there.
pub(super) fn create_temporary(settings: &mut ServeSettings, root: &Path) -> Result<(), Error> {
    settings.options.data_dir = root.join(DATA_DIR);
    DirBuilder::new().mode(0o700).create(&settings.options.data_dir).map_err(Error::TempDir)
}

/// Creates the store below `root` without serving it. Returns root's password, if it is known.
///
/// For a store without a seed, `find_password` gives that result, or rejects the store.
pub(super) fn create_and_close(
    settings: &mut ServeSettings,
    root_password: Option<&str>,
    root: &Path,
    mode: Mode,
    find_password: impl FnOnce(&ServerNode) -> Result<Option<String>, String>,
) -> Result<Option<String>, Error> {
    create_temporary(settings, root)?;
    let seeded = seed(settings, None, mode)?;
    // Stop if seeding has created the store. A server has written it, so opening it again would
    // find no other fault.
    if data_dir::has_store(&settings.options.data_dir) {
        return Ok(seeded);
    }
    let launch = prepare(settings, root_password, Vec::new(), None, root, None, mode)?;
    let password = find_password(&launch.node);
    drop(launch.node);
    launch.running.stop()?;
    password.map_err(Error::Flags)
}

/// Reads the certificates. Generated ones are below `root`.
pub(super) fn load_tls(
    settings: &ServeSettings,
    root: &Path,
    mode: Mode,
) -> Result<Option<TlsListener>, Error> {
    let Some(tls) = &settings.tls else { return Ok(None) };
    let generated = if mode == Mode::Native { tls.generated_directory(root) } else { None };
    tls.load(root).map(Some).map_err(|error| Error::from_tls(error, generated))
}

/// Applies `--seed` and `--auto-auth`. Returns root's password, if it is known.
pub(super) fn seed(
    settings: &ServeSettings,
    guard: Option<&Arc<OwnedDirectory>>,
    mode: Mode,
) -> Result<Option<String>, Error> {
    let file = &settings.seed;
    let has_store = data_dir::has_store(&settings.options.data_dir);
    let inherited = settings.inherited_password.as_ref().map(|password| password.0.as_str());
    if settings.is_restart && has_store {
        // Keep the previous server's password, because the seed may be gone, or have another one by
        // now.
        return Ok(inherited.map(str::to_owned));
    }
    let Some(seed) = file.read(settings.auto_auth, has_store)? else {
        return Ok(None);
    };
    let _progress = Progress::start(mode, "loading the seed");
    let storage = server::guarded(server::on_disk(settings.fsync, false), guard);
    let may_need_login = has_store || seed.auth;
    let password = server::create_seeded(&storage, &settings.options, seed, inherited)
        .map_err(|error| file.error(error.describe(file.path.as_deref())))?;
    Ok(if may_need_login { password } else { None })
}

/// Opens the data.
pub(super) fn prepare(
    settings: &ServeSettings,
    root_password: Option<&str>,
    sockets: Vec<BoundSocket>,
    tls: Option<&TlsListener>,
    root: &Path,
    guard: Option<&Arc<OwnedDirectory>>,
    mode: Mode,
) -> Result<ServerLaunch, Error> {
    let input = settings.backup.as_ref().map(|backup| backup.unpack(root, mode)).transpose()?;
    let data_dir = &settings.options.data_dir;
    let (data, node, running) = open(settings, input.as_ref(), guard, mode).map_err(|error| {
        match settings.backup.as_ref().zip(input.as_ref()) {
            Some((backup, input)) => backup.explain(error, input, data_dir),
            None if matches!(error, Error::AuthDisabled) => error,
            None => error.in_data(data_dir, error.to_string()),
        }
    })?;
    if let Err(error) = root_password.map_or(Ok(()), |password| protect(&node, password)) {
        drop(node);
        running.stop()?;
        return Err(error);
    }
    tracing::info!(
        local_member_id = format!("{:x}", node.ids().member),
        cluster_id = format!("{:x}", node.ids().cluster),
        "published local member to cluster through raft"
    );
    let attach = |(listener, socket)| sockets::attach(listener, socket, tls);
    let builder = ServerBuilder {
        sockets: settings.listeners.iter().zip(sockets).map(attach).collect(),
        limits: settings.limits.clone(),
        rules: settings.rules.clone(),
        retention: settings.retention,
        gateway: settings.gateway,
        ..ServerBuilder::default()
    };
    Ok(ServerLaunch { builder, data, node, running, test_controls: settings.test_controls })
}

/// Returns the password with which root can log in to a store from an earlier start.
///
/// `seeded` is the result of [`seed`]. Fails if `--auto-auth` cannot give the login that it promises.
pub(super) fn stored_login(
    settings: &ServeSettings,
    node: &ServerNode,
    seeded: Option<String>,
    is_for_command: bool,
    mode: Mode,
) -> Result<Option<String>, Error> {
    let generated = || server::generated_password(&settings.options.data_dir);
    let from_seed = || settings.seed.path.as_deref().and_then(root_password_in);
    // After an interrupted `ekd reset`, the generated password can be that of the earlier store.
    let mut known =
        seeded.or_else(generated).into_iter().chain(once_with(from_seed).flatten()).peekable();
    let was_changed = known.peek().is_some();
    let login = known.find(|password| server::is_root_password(node, password));
    let has_certificate = settings.tls.as_ref().is_some_and(TlsSettings::logs_in_as_root);
    if login.is_some() || !settings.auto_auth || has_certificate {
        return Ok(login);
    }
    // Accept a changed password, which the user knows. Refuse it for `ekd run`, whose command does
    // not know it.
    let is_harmless = settings.is_auto_auth_repeated || (was_changed && !is_for_command);
    if mode == Mode::Native && !is_harmless {
        return Err(Error::UnknownLogin);
    }
    tracing::warn!("--auto-auth gives no login, because root has another password in this store");
    Ok(None)
}

fn protect(node: &ServerNode, password: &str) -> Result<(), Error> {
    if !server::require_root_password(node, password).map_err(Error::RootPassword)? {
        tracing::warn!(
            hint = "to change root's password, log in with the stored one",
            "ignoring {ROOT_PASSWORD}: authentication is already enabled with another password"
        );
    }
    Ok(())
}

fn open(
    settings: &ServeSettings,
    backup: Option<&UnpackedInput>,
    guard: Option<&Arc<OwnedDirectory>>,
    mode: Mode,
) -> Result<(DataOptions, ServerNode, WriteThreads), Error> {
    let _progress = Progress::start(mode, "loading the database");
    let mut options = settings.options.clone();
    let data = match settings.backup.as_ref().zip(backup) {
        Some((backup, input)) => {
            if backup.default_quota {
                options.fit_quota_to(input.path());
            }
            let mut data =
                DataOptions::from_backup(input, server::on_disk(false, settings.mlock), options)?;
            data.options.is_copy = !settings.outlives_process;
            data
        }
        None => {
            let storage = server::on_disk(settings.fsync, settings.mlock);
            DataOptions { storage: server::guarded(storage, guard), options }
        }
    };
    if settings.test_controls {
        data.save_initial().map_err(|error| Error::Seed(error.to_string()))?;
    }
    let parts = data.open()?;
    let (size, _) = parts.committer.sizes();
    if let Some(quota) = data.options.quota.filter(|quota| size >= *quota) {
        tracing::warn!(
            size,
            quota,
            "the database exceeds its quota, so writes will fail; raise --quota-backend-bytes"
        );
    }
    let (node, running) = parts.run(Arc::clone(&data.storage))?;
    if node.auth_enabled()
        && let Err(error) = node.auth().check_token_keys()
    {
        drop(node);
        running.stop()?;
        return Err(Error::TokenKeys(error.text.to_string()));
    }
    // Only warn, because a user may have disabled authentication since an earlier start.
    if settings.auto_auth && !node.auth_enabled() && settings.is_auto_auth_repeated {
        tracing::warn!(
            "the server needs no login despite --auto-auth, because this store has authentication disabled"
        );
    } else if settings.auto_auth && !node.auth_enabled() {
        drop(node);
        running.stop()?;
        return Err(Error::AuthDisabled);
    }
    Ok((data, node, running))
}
