//! Creates a data directory from a seed: the initial keys, leases, users and roles.
//!
//! A server without listeners applies the seed in a staging directory and stops. The result is then
//! renamed to `member`, so an interruption leaves either no store or a complete store.

use std::fs::{self, File};
use std::io;
use std::iter;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use futures_util::future::try_join_all;

use super::create::DIR_MODE;
use super::start::start;
use crate::base::disk::{self, AtomicFile, Storage, parent_of};
use crate::base::os::parallel;
use crate::format::data_dir::layout;
use crate::format::wal;
use crate::keys::key_file::seed::{self, Password, Seed, SeedRole, SeedUser};
use crate::pb::authpb::UserAddOptions;
use crate::pb::etcdserverpb as pb;
use crate::server::auth::random_secret;
use crate::server::blocking::block_on;
use crate::server::bootstrap::error::Error;
use crate::server::error::{Refused, texts};
use crate::server::node::{Enqueued, ServerNode};
use crate::server::options::ServerOptions;
use crate::server::write::propose::WriteRequest;
use crate::server::write::validate;
use crate::store::auth::{AuthChange, ROOT};

/// The subdirectory of the data directory in which the store is built.
pub(crate) const STAGING_DIR: &str = "member.seeding";
/// The path of a generated password, relative to the data directory.
pub(crate) const PASSWORD_FILE: &str = "fixtures/root-password";
/// The number of writes that are proposed concurrently, so that they can share an fsync.
const BATCH: usize = 256;

#[derive(Debug, thiserror::Error)]
pub(crate) enum SeedError {
    /// The server rejected a part of the seed.
    #[error(transparent)]
    Rejected(#[from] seed::Error),
    #[error("{}: {source}", path.display())]
    Io { path: PathBuf, source: io::Error },
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    Server(#[from] Error),
}

impl SeedError {
    /// Returns the message, with the position in `file` if the seed is at fault.
    pub(crate) fn describe(&self, file: Option<&Path>) -> String {
        match (self, file) {
            (Self::Rejected(error), Some(file)) => error.in_file(file),
            _ => self.to_string(),
        }
    }
}

fn at(path: &Path) -> impl FnOnce(io::Error) -> SeedError {
    move |source| SeedError::Io { path: path.to_owned(), source }
}

/// Creates the store unless the directory has one. Returns root's password, if it is known.
///
/// The WAL must be in its default location. `reused_password` takes the place of a generated one.
pub(crate) fn create_seeded(
    storage: &Arc<dyn Storage>,
    options: &ServerOptions,
    mut seed: Seed,
    reused_password: Option<&str>,
) -> Result<Option<String>, SeedError> {
    let directory = &options.data_dir;
    let member = directory.join(layout::MEMBER);
    let staging = directory.join(STAGING_DIR);
    storage.create_dir_all(directory, DIR_MODE)?;
    // Lock the data directory, because another process may be using the staging directory.
    let lock = File::open(directory).map_err(at(directory))?;
    lock.lock().map_err(at(directory))?;
    storage.remove_all(&staging)?;

    let password_file = directory.join(PASSWORD_FILE);
    if has_store(&member) {
        return Ok(existing_root_password(directory, &seed));
    }
    storage.remove_all(&password_file)?;
    let is_locked_out = |root: &SeedUser| matches!(root.password, Password::Unspecified);
    if seed.auth && seed.users.iter().find(|user| user.name == ROOT).is_none_or(is_locked_out) {
        let password = match reused_password {
            Some(password) => password.to_owned(),
            None => random_secret().map_err(rejected(None, "the root password"))?,
        };
        storage.create_dir_all(parent_of(&password_file), DIR_MODE)?;
        AtomicFile::write(&password_file, password.as_bytes()).map_err(at(&password_file))?;
        let password = Password::Text(password);
        match seed.users.iter_mut().find(|user| user.name == ROOT) {
            Some(root) => root.password = password,
            None => seed.users.push(SeedUser {
                line: None,
                name: ROOT.to_owned(),
                password,
                roles: Vec::new(),
            }),
        }
    }
    add_root_role(&mut seed);

    let staged = ServerOptions {
        data_dir: staging.clone(),
        ahead: wal::Preallocation::Never,
        ..options.clone()
    };
    let built = build(storage, &staged, &seed).and_then(|()| {
        storage.rename(&staging.join(layout::MEMBER), &member)?;
        Ok(storage.sync_dir(directory)?)
    });
    let removed = storage.remove_all(&staging);
    built?;
    removed?;
    if seed.expired > 0 {
        tracing::warn!(keys = seed.expired, "skipped keys whose lease has no TTL in the seed");
    }
    tracing::info!(keys = seed.keys.len(), users = seed.users.len(), "loaded the seed");
    Ok(root_password(&seed))
}

/// Returns root's password for a store that already exists, and warns that `seed` is not loaded.
pub(crate) fn existing_root_password(directory: &Path, seed: &Seed) -> Option<String> {
    if !(seed.keys.is_empty() && seed.users.is_empty() && seed.roles.is_empty()) {
        let data_dir = directory.display();
        tracing::warn!(%data_dir, "the seed is not loaded, because the store already exists");
    }
    // Prefer the password file to the seed's password, because the seed may have been edited since
    // the store was created.
    generated_password(directory).or_else(|| root_password(seed))
}

/// Returns the password that an earlier start has generated in `directory`.
pub(crate) fn generated_password(directory: &Path) -> Option<String> {
    Some(fs::read_to_string(directory.join(PASSWORD_FILE)).ok()?.trim_end().to_owned())
}

fn has_store(member: &Path) -> bool {
    // A failed start can leave empty directories. `remove_dir` removes only empty ones.
    if !member.join(layout::WAL_NAME).exists() {
        let _ = fs::remove_dir(member.join(layout::SNAP_NAME));
        let _ = fs::remove_dir(member);
    }
    member.exists()
}

fn root_password(seed: &Seed) -> Option<String> {
    seed.users.iter().find(|user| user.name == ROOT)?.password.text().map(str::to_owned)
}

/// Grants the root role to the root user, and defines the role if any user has it.
fn add_root_role(seed: &mut Seed) {
    let has_role = |user: &SeedUser| user.roles.iter().any(|role| role == ROOT);
    if let Some(root) = seed.users.iter_mut().find(|user| user.name == ROOT && !has_role(user)) {
        root.roles.push(ROOT.to_owned());
    }
    if seed.users.iter().any(has_role) && !seed.roles.iter().any(|role| role.name == ROOT) {
        seed.roles.push(SeedRole { name: ROOT.to_owned(), ..SeedRole::default() });
    }
}

fn build(
    storage: &Arc<dyn Storage>,
    options: &ServerOptions,
    seed: &Seed,
) -> Result<(), SeedError> {
    let parts = start(storage, options)?;
    let (node, running) = parts.run(Arc::clone(storage))?;
    let applied = block_on(apply(&node, seed));
    drop(node);
    running.stop()?;
    Ok(applied??)
}

fn rejected(line: Option<usize>, subject: &str) -> impl FnOnce(Refused) -> seed::Error {
    move |error| {
        let advice = match &error {
            error if *error == texts::NO_SPACE => "; raise --quota-backend-bytes",
            error if *error == texts::REQUEST_TOO_LARGE => "; raise --max-request-bytes",
            _ => "",
        };
        seed::Error::new(line, format!("cannot store {subject}: {error}{advice}"))
    }
}

async fn apply(node: &ServerNode, seed: &Seed) -> Result<(), seed::Error> {
    let leases: Vec<_> =
        seed.leases.iter().map(|(&id, &ttl)| pb::LeaseGrantRequest { id, ttl }).collect();
    for batch in leases.chunks(BATCH) {
        let grants = batch.iter().map(|grant| write(node, WriteRequest::LeaseGrant(*grant)));
        try_join_all(grants).await.map_err(rejected(None, "a lease"))?;
    }
    for batch in seed.keys.chunks(BATCH) {
        try_join_all(batch.iter().map(|(line, put)| put_key(node, *line, put))).await?;
    }
    let mut changes = Vec::new();
    for role in &seed.roles {
        changes.extend(role_changes(role).map(|it| (role.line, "the role", it)));
    }
    let passwords = &node.auth().passwords;
    let hash = |user: &SeedUser| user.password.text().map(|text| passwords.hash_blocking(text));
    for (user, hash) in seed.users.iter().zip(parallel::map(&seed.users, hash)) {
        let hash = hash.transpose().map_err(rejected(user.line, "the user"))?;
        changes.extend(user_changes(user, hash).map(|it| (user.line, "the user", it)));
    }
    for batch in changes.chunks(BATCH) {
        // A grant needs its user and its role, so the changes must enter the WAL in order.
        let mut queued = Vec::new();
        for (line, subject, change) in batch {
            queued.push(enqueue(node, change.clone()).map_err(rejected(*line, subject))?);
        }
        for ((line, subject, _), queued) in batch.iter().zip(queued) {
            node.outcome(queued).await.map_err(|error| rejected(*line, subject)(error.into()))?;
        }
    }
    finish(node, seed.auth).await.map_err(rejected(None, "the seed"))
}

async fn put_key(
    node: &ServerNode,
    line: Option<usize>,
    put: &pb::PutRequest,
) -> Result<(), seed::Error> {
    write(node, WriteRequest::Put(put.clone())).await.map_err(|error| {
        rejected(line, &format!("key {:?}", String::from_utf8_lossy(&put.key)))(error)
    })
}

async fn write(node: &ServerNode, request: WriteRequest) -> Result<(), Refused> {
    node.check_quota(request.cost())?;
    node.propose(request).await?;
    Ok(())
}

pub(super) async fn change(node: &ServerNode, change: AuthChange) -> Result<(), Refused> {
    node.outcome(enqueue(node, change)?).await?;
    Ok(())
}

fn enqueue(node: &ServerNode, change: AuthChange) -> Result<Enqueued, Refused> {
    Ok(node.enqueue(None, validate::auth_change(change)?.into_command())?)
}

fn role_changes(SeedRole { name, permissions, .. }: &SeedRole) -> impl Iterator<Item = AuthChange> {
    let grants = permissions.iter().map(|permission| pb::AuthRoleGrantPermissionRequest {
        name: name.clone(),
        perm: Some(permission.clone()),
    });
    let add = AuthChange::RoleAdd(pb::AuthRoleAddRequest { name: name.clone() });
    iter::once(add).chain(grants.map(AuthChange::RoleGrantPermission))
}

fn user_changes(user: &SeedUser, hash: Option<String>) -> impl Iterator<Item = AuthChange> {
    let add = pb::AuthUserAddRequest {
        name: user.name.clone(),
        options: Some(UserAddOptions { no_password: hash.is_none() }),
        hashed_password: hash.unwrap_or_default(),
        ..Default::default()
    };
    let grants = (user.roles.iter())
        .map(|role| pb::AuthUserGrantRoleRequest { user: user.name.clone(), role: role.clone() });
    iter::once(AuthChange::UserAdd(add)).chain(grants.map(AuthChange::UserGrantRole))
}

async fn finish(node: &ServerNode, enable_auth: bool) -> Result<(), Refused> {
    if enable_auth {
        node.auth().check_token_keys()?;
        change(node, AuthChange::Enable(pb::AuthEnableRequest {})).await?;
    }
    // Commit before checking the quota, because the quota counts only committed data.
    node.committed().await?;
    Ok(node.check_quota(1)?)
}
