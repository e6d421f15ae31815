//! What a ready server writes to its lock file.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Read as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::env::Variables;
use crate::server_config::{FLAGS, Flag, Kind, Values, may_show_value};
use crate::sha256::Sha256;
use crate::text::shell::quote;

#[derive(Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) pid: i32,
    pub(super) endpoint: String,
    pub(super) log: String,
    pub(super) is_temporary: bool,
    pub(super) flags: Flags,
    /// They can include root's password.
    pub(super) variables: Variables,
    /// The canonical path of the directory at the start. 0.9.0 records none.
    pub(super) directory: Option<String>,
    /// The result of [`input_version`] at the start.
    pub(super) input_version: Option<String>,
}

impl Record {
    /// Updates the recorded paths, if a parent of `directory` was renamed since the start.
    pub(super) fn relocate(&mut self, directory: &Path) {
        let (Some(old), Ok(mut new)) = (&self.directory, directory.canonicalize()) else { return };
        let mut old = PathBuf::from(old);
        if old == new {
            return;
        }
        while old.file_name().is_some() && old.file_name() == new.file_name() {
            old.pop();
            new.pop();
        }
        let moved = |text: &str| {
            // The endpoint of a Unix socket has a path after its scheme.
            let (scheme, path) = text.split_at(text.find(":///").map_or(0, |at| at + "://".len()));
            match Path::new(path).strip_prefix(&old).map(|rest| new.join(rest)) {
                Ok(path) if path.exists() => format!("{scheme}{}", path.display()),
                _ => text.to_owned(),
            }
        };
        (self.endpoint, self.log) = (moved(&self.endpoint), moved(&self.log));
        self.variables.map_paths(moved);
        for (_, value) in self.flags.0.iter_mut().filter(|(name, _)| is_path(name)) {
            *value = moved(value);
        }
    }
}

/// The value of every flag, in a form that does not depend on its spelling or its source.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Flags(BTreeMap<String, String>);

impl Flags {
    pub(super) fn new(values: &Values) -> Self {
        let flags = FLAGS.iter().filter(|flag| !["data-dir", "config-file"].contains(&flag.name));
        Self(flags.map(|flag| (flag.name.to_owned(), normalize(flag, values))).collect())
    }

    /// Describes each flag of the running server that `wanted` would change.
    pub(super) fn differences(&self, wanted: &Self) -> Vec<String> {
        let describe = |(name, own): (&String, &String)| {
            let wanted = wanted.0.get(name).filter(|wanted| *wanted != own)?;
            if is_path(name) && is_same_file(own, wanted) {
                return None;
            }
            let has_login = own.contains('@') || wanted.contains('@');
            Some(if (may_show_value(name) || name == "seed") && !has_login {
                format!("--{name} is {}, not {}", quote(own), quote(wanted))
            } else {
                format!("--{name} differs")
            })
        };
        self.0.iter().filter_map(describe).collect()
    }
}

fn is_path(flag: &str) -> bool {
    matches!(flag.rsplit('-').next(), Some("file" | "dir" | "seed" | "from"))
}

fn is_same_file(one: &str, other: &str) -> bool {
    matches!([one, other].map(fs::canonicalize), [Ok(one), Ok(other)] if one == other)
}

fn normalize(flag: &Flag, values: &Values) -> String {
    let text = values.text(flag.name);
    match flag.kind {
        _ if text.is_empty() => String::new(),
        Kind::Bool => values.boolean(flag.name).to_string(),
        Kind::Duration => format!("{:?}", values.duration(flag.name)),
        _ if is_path(flag.name) && !text.contains("://") => absolute(text),
        _ => text.to_owned(),
    }
}

/// Returns a text that changes with the file of `--seed` or `--from`.
///
/// Returns `None` unless that is a regular file, because a pipe can be read only once.
pub(super) fn input_version(values: &Values) -> Option<String> {
    let Some(seed) = values.path("seed") else {
        // A backup can be too large to hash at each start.
        let backup = values.path("from")?.metadata().ok().filter(|it| it.is_file())?;
        return Some(format!("{} {}.{}", backup.len(), backup.mtime(), backup.mtime_nsec()));
    };
    // On macOS, opening a path in /dev/fd shares the position with the server's own read.
    if !seed.is_file() || seed.starts_with("/dev") {
        return None;
    }
    let (mut file, mut hash, mut buffer) =
        (File::open(seed).ok()?, Sha256::new(), vec![0; 1 << 16]);
    while let length @ 1.. = file.read(&mut buffer).ok()? {
        hash.update(&buffer[..length]);
    }
    Some(hash.finalize().map(|byte| format!("{byte:02x}")).concat())
}

pub(super) fn absolute(path: impl AsRef<Path>) -> String {
    let path = path.as_ref();
    std::path::absolute(path).as_deref().unwrap_or(path).display().to_string()
}
