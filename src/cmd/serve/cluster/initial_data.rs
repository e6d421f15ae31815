//! Gives a new cluster its data, from `--from`, `--seed` or `--auto-auth`.

use std::fs::DirBuilder;
use std::ops::ControlFlow;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::Path;

use super::args::RunArgs;
use crate::backup::split_location;
use crate::cmd::serve::backup::Backup;
use crate::cmd::serve::error::Error;
use crate::cmd::serve::seed::SeedFile;
use crate::cmd::{Mode, Progress};
use crate::deployment::local_cluster::{self, ClusterDirectory, Etcd, flags};
use crate::deployment::server_config::Flag;
use crate::format::input;
use crate::maintain::AtomicFile;
use crate::server::{self, PASSWORD_FILE, QUOTA, ServerOptions};

/// Fails if the cluster's directory is in the backup, which must not be modified.
pub(super) fn check_paths(backup: &Backup, data_dir: &Path) -> Result<(), Error> {
    let absolute = std::path::absolute(data_dir).unwrap_or_else(|_| data_dir.to_owned());
    let existing = absolute.ancestors().find_map(|path| path.canonicalize().ok());
    match (existing, split_location(&backup.path).0.canonicalize()) {
        (Some(existing), Ok(input)) if existing.starts_with(&input) => Err(Error::Flags(format!(
            "--data-dir {} is inside --from {}, which must stay unchanged; choose another directory",
            data_dir.display(),
            backup.path.display()
        ))),
        _ => Ok(()),
    }
}

/// Names the data that `backup` selects, in the same way from any working directory.
fn origin_of(backup: &Backup) -> String {
    let (location, point) = split_location(&backup.path);
    let location = location.canonicalize().unwrap_or_else(|_| location.to_owned());
    let point = point.map(|point| format!("@{point}")).unwrap_or_default();
    let entry = backup.unpacking.select.as_ref().map(|entry| format!(" {}", entry.display()));
    format!("{}{point}{}", location.display(), entry.unwrap_or_default())
}

/// Copies the backup into each member of a new cluster. It is unpacked below `scratch`.
pub(super) fn restore(
    backup: &Backup,
    directory: &mut ClusterDirectory,
    etcd: &Etcd,
    etcd_flags: &[String],
    scratch: &Path,
) -> Result<(), Error> {
    let origin = origin_of(backup);
    if !directory.is_new() {
        let data_dir = directory.root().display();
        // Always refuse stdin, because nothing shows that it has the same data as before.
        if directory.origin() != Some(&origin) || backup.path == Path::new("-") {
            return Err(Error::Flags(format!(
                "{data_dir} already holds a cluster with other data; remove --from, or choose another --data-dir"
            )));
        }
        tracing::warn!(%data_dir, "--from is not loaded again, because the cluster already exists");
        return Ok(());
    }
    let input = backup.unpack(scratch, Mode::Native)?;
    let mut options = ServerOptions::new(scratch);
    options.fit_quota_to(input.path());
    directory.set_origin(origin, options.quota.filter(|quota| *quota > QUOTA));
    let _progress = Progress::start(Mode::Native, "restoring the members");
    let source = server::check_backup(&input, scratch, true)
        .map_err(|error| backup.explain(error.into(), &input, directory.root()))?;
    directory.load(&source, etcd, etcd_flags).map_err(|error| {
        use local_cluster::Error::{Database, Restore};
        let is_damage = matches!(error, Database(_) | Restore(_));
        let message = input.display(&error.to_string());
        if is_damage && !server::is_write_error(&error) {
            return Error::Data { message, damaged: Some(backup.path.clone()) };
        }
        local_cluster::Error::Rendered { message, hint: error.hint() }.into()
    })
}

/// Applies `--seed` and `--auto-auth` to a new cluster. Returns root's password, if it is needed
/// and known.
pub(super) fn seed(
    args: &RunArgs<'_>,
    directory: &mut ClusterDirectory,
    etcd: &Etcd,
    scratch: &Path,
) -> Result<Option<String>, Error> {
    let file = SeedFile::new(&args.values);
    let auto_auth = args.values.boolean(Flag::AutoAuth);
    let seed = file.read(auto_auth, !directory.is_new())?;
    let password = if directory.is_new() {
        let Some(seed) = seed else { return Ok(None) };
        let _progress = Progress::start(Mode::Native, "loading the seed");
        let options = seed_options(&scratch.join("seed"), etcd, &args.etcd_flags);
        let storage = server::on_disk(false, false);
        let password = server::create_seeded(&storage, &options, seed, None)
            .map_err(|error| file.error(error.describe(file.path.as_deref())))?;
        let is_generated = options.data_dir.join(PASSWORD_FILE).exists();
        save_password(directory.root(), if is_generated { password.as_deref() } else { None })?;
        let seeded = input::open(&options.data_dir, &input::InputOptions::default(), &|_, _| {
            ControlFlow::Continue(())
        })?;
        directory.load(&server::check_backup(&seeded, scratch, true)?, etcd, &args.etcd_flags)?;
        // Ignore a failure, because the whole scratch directory is removed on exit.
        let _ = std::fs::remove_dir_all(&options.data_dir);
        password
    } else {
        server::existing_root_password(directory.root(), &seed.unwrap_or_default())
    };
    if (password.is_none() && !auto_auth) || directory.auth_enabled() {
        return Ok(password);
    }
    if auto_auth { Err(Error::AuthDisabled) } else { Ok(None) }
}

/// Returns the options of the server that applies the seed, in the format that `etcd` reads.
fn seed_options(data_dir: &Path, etcd: &Etcd, etcd_flags: &[String]) -> ServerOptions {
    let limit = |name| flags::value(etcd_flags, name)?.parse::<i64>().ok().filter(|it| *it != 0);
    let mut options = ServerOptions::new(data_dir);
    options.minimize_preallocation();
    options.new.release = etcd.release;
    if let Some(bytes) = limit("quota-backend-bytes") {
        options.quota = u64::try_from(bytes).ok();
    }
    if let Some(bytes) = limit("max-request-bytes").and_then(|bytes| bytes.try_into().ok()) {
        options.max_request_bytes = bytes;
    }
    options
}

/// Saves a generated password, or removes that of an earlier, unfinished run.
fn save_password(root: &Path, password: Option<&str>) -> Result<(), Error> {
    let path = root.join(PASSWORD_FILE);
    let saved = match password {
        Some(password) => DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(path.parent().unwrap_or(root))
            .and_then(|()| AtomicFile::write(&path, password.as_bytes())),
        None if path.exists() => std::fs::remove_file(&path),
        None => Ok(()),
    };
    Ok(saved.map_err(|source| local_cluster::Error::Io { path, source })?)
}
