//! The paths in the values of flags, and how they follow a directory that has moved.

use std::path::{Path, PathBuf};

use super::detach::STREAMS;
use crate::deployment::server_config::{Flag, Property};

pub(super) fn absolute(path: impl AsRef<Path>) -> String {
    let path = path.as_ref();
    std::path::absolute(path).as_deref().unwrap_or(path).display().to_string()
}

/// Returns whether a path leads to an input that can be read only once.
pub(in crate::cmd::serve) fn is_stream(path: &Path) -> bool {
    ["-", "/dev/stdin", "/dev/fd", "/proc/self/fd"].iter().any(|prefix| path.starts_with(prefix))
        || path.metadata().is_ok_and(|it| !it.is_file() && !it.is_dir())
}

/// Rewrites each local path in the value of `flag`.
pub(super) fn map_paths(flag: Flag, value: &str, map: impl Fn(&str) -> String) -> String {
    if flag.is_path() {
        let is_local = !["", "-"].contains(&value) && !value.contains("://");
        return if is_local { map(value) } else { value.to_owned() };
    }
    let prefixes: &[&str] = if flag.has(Property::LogTargets) {
        &[""]
    } else if flag.has(Property::KeyOptions) {
        &["priv-key=", "pub-key="]
    } else if flag.has(Property::Sockets) {
        &["unix://", "unixs://", "unix:", "unixs:"]
    } else {
        return value.to_owned();
    };
    let map_item = |item: &str| {
        let found = prefixes.iter().find_map(|prefix| Some((prefix, item.strip_prefix(prefix)?)));
        match found {
            Some((prefix, path)) if !path.is_empty() && !STREAMS.contains(&path) => {
                format!("{prefix}{}", map(path))
            }
            _ => item.to_owned(),
        }
    };
    Vec::from_iter(value.split(',').map(map_item)).join(",")
}

/// The part of a directory's path that has changed since it was recorded.
pub(super) struct Relocation {
    old: PathBuf,
    new: PathBuf,
}

impl Relocation {
    /// Returns `None` if `directory` still has the `recorded` canonical path.
    pub(super) fn new(recorded: &str, directory: &Path) -> Option<Self> {
        let mut old = PathBuf::from(recorded);
        let mut new = directory.canonicalize().ok()?;
        if old == new || !old.is_absolute() {
            return None;
        }
        while old.file_name().is_some() && old.file_name() == new.file_name() {
            old.pop();
            new.pop();
        }
        Some(Self { old, new })
    }

    /// Returns the new path of a file that has moved along, and any other text unchanged.
    pub(super) fn apply(&self, text: &str) -> String {
        // The endpoint of a Unix socket has a path after its scheme.
        let (scheme, path) = text.split_at(text.find(":///").map_or(0, |at| at + "://".len()));
        match Path::new(path).strip_prefix(&self.old).map(|rest| self.new.join(rest)) {
            // A socket or a PID file exists only while the server runs.
            Ok(moved)
                if moved.exists() || Path::new(path).parent().is_some_and(|it| !it.exists()) =>
            {
                format!("{scheme}{}", moved.display())
            }
            _ => text.to_owned(),
        }
    }
}
