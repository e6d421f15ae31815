//! Checks `--data-dir`: whether it is what the user meant, and whether the server can write it.

use std::fs;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use rustix::fs::Access;
use rustix::io::Errno;

use crate::base::text::shell::quote_path;
use crate::deployment::local_cluster;
use crate::format::data_dir::{GITIGNORE, Kind, LOG_FILE, layout};
use crate::server::{self, STAGING_DIR, ServerOptions};

/// Keeps the check quick in a directory with many files.
const MAX_ENTRIES: usize = 1000;

pub(super) fn has_store(data_dir: &Path) -> bool {
    data_dir.join(layout::DATABASE).is_file()
}

/// Returns whether the server would find no data at all. It rebuilds a lost database from its WAL.
pub(super) fn is_unused(options: &ServerOptions) -> bool {
    let wal = options.wal_dir.clone().unwrap_or_else(|| options.data_dir.join(layout::WAL));
    !has_file(&options.data_dir.join(layout::SNAP), server::is_snap_file)
        && !has_file(&wal, server::is_wal_file)
}

fn has_file(directory: &Path, is_match: fn(&str) -> bool) -> bool {
    let paths = entries(directory);
    paths.iter().filter_map(|path| path.file_name()).any(|name| is_match(&name.to_string_lossy()))
}

/// Logs the warnings about a directory that this server has claimed.
pub(super) fn check(data_dir: &Path) {
    if !has_store(data_dir) && data_dir.join(STAGING_DIR).exists() {
        tracing::warn!(data_dir = %data_dir.display(), "seeding was interrupted, so a new database is created");
    }
    check_permissions(data_dir);
    check_permissions(&data_dir.join(layout::MEMBER));
}

/// Returns the sorted paths in a directory. Opening the store reports a directory that is unreadable.
pub(super) fn entries(directory: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).into_iter().flatten().take(MAX_ENTRIES).flatten();
    let mut paths = Vec::from_iter(entries.map(|entry| entry.path()));
    paths.sort();
    paths
}

/// Says why a new store in `data_dir` is probably not what the user means, and what to type.
pub(super) fn likely_mistake(data_dir: &Path) -> Option<String> {
    if has_store(data_dir) {
        return None;
    }
    let is_unexpanded = |path: &Path| {
        let name = path.file_name().unwrap_or_default().as_encoded_bytes();
        let is_first = path.iter().count() == 1;
        (name.starts_with(b"$") || name.starts_with(b"~") && is_first) && !path.exists()
    };
    if data_dir.ancestors().any(is_unexpanded) {
        return Some("ekd does not expand ~ or $ in --data-dir; write the full path".to_owned());
    }
    let advice = data_nearby(data_dir)?;
    Some(format!(
        "{} has no member/snap/db, so its store would be empty; {advice}",
        quote_path(data_dir)
    ))
}

fn data_nearby(data_dir: &Path) -> Option<String> {
    let serve = |path: &Path| {
        let path = quote_path(path);
        format!(
            "to serve the existing data, use --data-dir {path}, or for a new store, a directory elsewhere"
        )
    };
    let absolute = data_dir.canonicalize().or_else(|_| std::path::absolute(data_dir)).ok()?;
    // The path is `member`, or `snap` or `wal` below it.
    let is_member = |path: &&Path| path.join(layout::DATABASE_IN_MEMBER).is_file();
    if let Some(member) = absolute.ancestors().take(2).find(is_member) {
        return Some(match member.parent() {
            Some(parent) if member.ends_with(layout::MEMBER) => serve(parent),
            _ => format!(
                "in {}, move snap and wal into a directory named member",
                quote_path(member)
            ),
        });
    }
    if data_dir.join(local_cluster::LOCK_FILE).exists() {
        return Some(format!(
            "to run its cluster, use `ekd cluster --data-dir {}`",
            quote_path(data_dir)
        ));
    }
    let inside = entries(data_dir);
    let nested = inside.iter().map(PathBuf::as_path).filter(|path| !path.ends_with(STAGING_DIR));
    if let Some(store) = nested.chain(absolute.parent()).find(|path| has_store(path)) {
        return Some(serve(store));
    }
    // Suggest nothing if `ekd start` has used this directory. A backup that was saved there is no
    // mistake.
    if [GITIGNORE, LOG_FILE].iter().any(|name| data_dir.join(name).exists()) {
        return None;
    }
    let file = quote_path(inside.iter().find(|path| is_backup_file(path))?);
    Some(format!(
        "to serve {file}, use --from {file} or `ekutl snapshot restore`, or for a new store, another directory"
    ))
}

fn is_backup_file(path: &Path) -> bool {
    if !path.is_file() {
        return false;
    }
    match path.extension() {
        Some(end) => end == "db" && matches!(Kind::of(path), Ok(Kind::Snapshot(_))),
        None => path.ends_with(layout::DATABASE_NAME),
    }
}

/// Explains why this user cannot write the data, or returns `None` if nothing forbids it.
pub(super) fn access_hint(
    data_dir: &Path,
    wal_dir: Option<&Path>,
    is_container: bool,
) -> Option<String> {
    let wal_dir = wal_dir.map_or_else(|| data_dir.join(layout::WAL), Path::to_owned);
    let (path, errno) = [data_dir.join(layout::DATABASE), wal_dir].iter().find_map(|path| {
        // The server creates what is missing, so the last part that exists must be writable.
        let path = std::path::absolute(path).ok()?;
        let existing = path.ancestors().find(|path| path.exists())?;
        let search = if existing.is_dir() { Access::EXEC_OK } else { Access::empty() };
        let denied = rustix::fs::access(existing, Access::WRITE_OK | search).err()?;
        Some((existing.to_owned(), denied))
    })?;
    let metadata = path.metadata().ok()?;
    let user = rustix::process::geteuid().as_raw();
    let owner = metadata.uid();
    let mode = metadata.mode() & 0o7777;
    let path = quote_path(&path);
    let run_as = if is_container {
        format!("start the container with `--user {owner}`")
    } else {
        format!("run ekd as user {owner}")
    };
    match errno {
        Errno::ROFS => Some(format!(
            "{path} is on a read-only file system; put the data directory on a writable volume"
        )),
        Errno::ACCESS if owner == user => Some(format!(
            "user {user} cannot write its own {path}, which has mode {mode:04o}; run `chmod -R u+rwX {path}`"
        )),
        Errno::ACCESS => Some(format!(
            "user {user} cannot write {path}, which belongs to user {owner}; {run_as}, \
             or make user {user} the owner of {} and its contents",
            quote_path(data_dir)
        )),
        _ => None,
    }
}

/// Suggests the flag that takes `path`, if the path exists.
pub(super) fn suggest_flag(path: &Path) -> Option<String> {
    let is_dir = path.metadata().ok()?.is_dir();
    let name = quote_path(path);
    Some(if is_dir {
        format!("use `--data-dir {name}`, or `--from {name}` to leave it unchanged")
    } else if is_named_like_seed(path) {
        format!("use `--seed {name}` for keys, or `--config-file {name}` for settings")
    } else {
        format!("to serve a backup, use `--from {name}`")
    })
}

/// Suggests the flag that loads `path` into a store, if that is a file.
pub(super) fn suggest_input(path: &Path) -> Option<String> {
    if !path.is_file() {
        return None;
    }
    let flag = if is_named_like_seed(path) { "--seed" } else { "--from" };
    Some(format!("did you mean `{flag} {}`?", quote_path(path)))
}

/// Returns whether the name of `path` suggests a seed file.
pub(super) fn is_named_like_seed(path: &Path) -> bool {
    let extension = path.extension().and_then(|extension| extension.to_str());
    matches!(extension, Some("ndjson" | "jsonl" | "yaml" | "yml" | "json"))
}

fn check_permissions(directory: &Path) {
    // Other problems are reported when the directory is opened.
    let Ok(metadata) = fs::metadata(directory) else { return };
    let mode = metadata.permissions().mode() & 0o777;
    if mode != 0o700 {
        let directory = directory.display();
        let error = format!("{directory} has mode {mode:04o}; use 0700 to keep other users out");
        tracing::warn!(error, "check file permission");
    }
}
