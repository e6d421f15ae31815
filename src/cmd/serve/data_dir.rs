//! Checks `--data-dir`: whether it is what the user meant, and whether the server can write it.
//!
//! A likely mistake is only a warning, because etcd starts in all of these cases.

use std::fs;
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use rustix::fs::Access;
use rustix::io::Errno;

use crate::data_dir::{GITIGNORE, LOCK_FILE, LOG_FILE, layout};
use crate::server::{Options, STAGING_DIR};
use crate::server_config::Values;
use crate::server_config::rules::log_outputs;
use crate::text::shell::quote_path;

/// Keeps the check quick in a directory with many files.
const MAX_ENTRIES: usize = 1000;

pub(super) fn has_store(data_dir: &Path) -> bool {
    data_dir.join(layout::DATABASE).is_file()
}

pub(super) fn check(data_dir: &Path, mistake: Option<&str>) {
    if let Some(mistake) = mistake {
        tracing::warn!(data_dir = %data_dir.display(), "{mistake}");
    }
    check_permissions(data_dir);
    check_permissions(&data_dir.join(layout::MEMBER));
}

fn is_inside(path: &Path, directory: &Path) -> bool {
    let [path, directory] = [path, directory].map(std::path::absolute);
    matches!((path, directory), (Ok(path), Ok(directory)) if path.starts_with(&directory))
}

/// Must run before the server creates its log, sockets and ready file, which may be in `data_dir`.
pub(super) fn likely_mistake(options: &Options, values: &Values) -> Option<String> {
    let (data_dir, wal_dir) = (options.data_dir.as_path(), options.wal_dir.as_deref());
    let text = data_dir.to_string_lossy();
    if text.starts_with('~') || text.contains('$') {
        return Some("ekd does not expand ~ or $ in --data-dir; write the full path".to_owned());
    }
    let is_member = |path: &Path| path.join(layout::DATABASE_IN_MEMBER).is_file();
    let absolute = fs::canonicalize(data_dir).ok()?;
    // The path is `member`, or `snap` or `wal` below it.
    if let Some(member) = absolute.ancestors().take(2).find(|path| is_member(path)) {
        let advice = match member.parent().filter(|_| member.ends_with(layout::MEMBER)) {
            Some(parent) => format!("use --data-dir {}", parent.display()),
            None => "move snap and wal into a directory named member".to_owned(),
        };
        return Some(format!("the existing data in {} is not served; {advice}", member.display()));
    }
    if has_store(data_dir) {
        return None;
    }
    if data_dir.join(STAGING_DIR).exists() {
        return Some("seeding was interrupted, so a new database is created".to_owned());
    }
    let is_expected = |path: &PathBuf| {
        [layout::MEMBER, "fixtures", "lost+found", GITIGNORE, LOCK_FILE, LOG_FILE]
            .iter()
            .any(|name| path.ends_with(name))
            || wal_dir.is_some_and(|wal| wal.starts_with(path))
            // A failed start leaves its log.
            || log_outputs(values).iter().any(|log| is_inside(Path::new(log), path))
            || path.metadata().is_ok_and(|it| it.file_type().is_socket())
    };
    let entries = fs::read_dir(data_dir).ok()?.take(MAX_ENTRIES).flatten();
    let mut others: Vec<_> =
        entries.map(|entry| entry.path()).filter(|p| !is_expected(p)).collect();
    others.sort();
    let is_database =
        |path: &&PathBuf| path.ends_with("db") || path.extension().is_some_and(|end| end == "db");
    let advice = if let Some(nested) = others.iter().find(|path| has_store(path)) {
        format!("to serve the existing data, use --data-dir {}", nested.display())
    } else if let Some(file) = others.iter().find(is_database) {
        format!("to serve {}, use --from or `ekutl snapshot restore`", file.display())
    } else {
        format!("check the path, since it contains {}", others.first()?.display())
    };
    Some(format!("--data-dir has no member/snap/db, so a new database is created; {advice}"))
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
    let (metadata, user) = (path.metadata().ok()?, rustix::process::geteuid().as_raw());
    let (owner, mode, path) = (metadata.uid(), metadata.mode() & 0o7777, quote_path(&path));
    let run_as = match is_container {
        true => format!("start the container with `--user {owner}`"),
        false => format!("run ekd as user {owner}"),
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
    let (is_dir, name) = (path.metadata().ok()?.is_dir(), quote_path(path));
    Some(if is_dir {
        format!("use `--data-dir {name}`, or `--from {name}` to leave it unchanged")
    } else if is_named_like_seed(path) {
        format!("use `--seed {name}` for keys, or `--config-file {name}` for settings")
    } else {
        format!("to serve a backup, use `--from {name}`")
    })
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
