//! What a ready server writes to its lock file.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{BufReader, Read as _, Seek as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::env::Variables;
use super::restart::Handover;
use super::start_command::StartCommand;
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
    /// The canonical path of the directory at the start.
    pub(super) directory: Option<String>,
    /// The result of [`input_version`] at the start.
    pub(super) input_version: Option<String>,
    /// Identifies the store of a server that keeps its data.
    pub(super) store_inode: Option<u64>,
    pub(super) command: StartCommand,
    pub(super) handover: Handover,
}

impl Record {
    /// Reads the lock file of `directory`. Returns `None` unless it has a complete record.
    pub(super) fn read(mut file: &File, directory: &Path) -> Option<Self> {
        file.rewind().ok()?;
        let mut record: Self = serde_json::from_reader(BufReader::new(file)).ok()?;
        record.relocate(directory);
        Some(record)
    }

    /// Updates the recorded paths, if a parent of `directory` was renamed since the start.
    fn relocate(&mut self, directory: &Path) {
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
        for path in
            [&mut self.command.working_dir].into_iter().chain(&mut self.handover.temporary_dir)
        {
            *path = moved(path);
        }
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

    /// Names the source of the initial data.
    pub(super) fn input(&self) -> Option<&'static str> {
        let is_set = |flag: &str| self.0.get(flag).is_some_and(|value| !value.is_empty());
        [("from", "the backup"), ("seed", "the seed")]
            .into_iter()
            .find(|it| is_set(it.0))
            .map(|it| it.1)
    }

    /// Returns each flag of the running server that `wanted` would change.
    pub(super) fn changed(&self, wanted: &Self) -> Vec<&str> {
        let is_changed = |(name, own): &(&String, &String)| match wanted.0.get(*name) {
            Some(wanted) => wanted != *own && !(is_path(name) && is_same_file(own, wanted)),
            None => false,
        };
        self.0.iter().filter(is_changed).map(|(name, _)| name.as_str()).collect()
    }

    /// Describes the flags of [`Self::changed`].
    pub(super) fn differences(&self, wanted: &Self) -> Vec<String> {
        let describe = |name: &str| {
            let (own, wanted) = (self.0.get(name)?, wanted.0.get(name)?);
            let has_login = own.contains('@') || wanted.contains('@');
            Some(if (may_show_value(name) || name == "seed") && !has_login {
                format!("--{name} is {}, not {}", quote(own), quote(wanted))
            } else {
                format!("--{name} differs")
            })
        };
        self.changed(wanted).into_iter().filter_map(describe).collect()
    }
}

fn is_path(flag: &str) -> bool {
    matches!(flag.rsplit('-').next(), Some("file" | "dir" | "seed" | "from"))
}

pub(super) fn is_same_file(one: impl AsRef<Path>, other: impl AsRef<Path>) -> bool {
    matches!((fs::canonicalize(one), fs::canonicalize(other)), (Ok(one), Ok(other)) if one == other)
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

/// Returns a text that changes with the input of `--seed` or `--from`.
///
/// Returns `None` for a URL, and for a pipe, which can be read only once.
pub(super) fn input_version(values: &Values) -> Option<String> {
    let Some(seed) = values.path("seed") else { return backup_version(&values.path("from")?) };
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

/// A backup can be too large to hash at each start, so its sizes and times stand for it.
fn backup_version(path: &Path) -> Option<String> {
    /// Keeps the start quick. A file in `member/snap` has the depth 3.
    const MAX_DEPTH: u8 = 4;
    let root = path.metadata().ok().filter(|it| it.is_file() || it.is_dir())?;
    let (mut bytes, mut newest) = (0_u64, (0, 0));
    let mut pending = vec![(path.to_owned(), root, 0)];
    while let Some((path, metadata, depth)) = pending.pop() {
        if metadata.is_file() {
            bytes = bytes.wrapping_add(metadata.len());
            newest = newest.max((metadata.mtime(), metadata.mtime_nsec()));
        } else if metadata.is_dir() && depth < MAX_DEPTH {
            // An entry can vanish while a recorder writes the backup.
            for entry in fs::read_dir(path).into_iter().flatten().flatten() {
                pending.extend(entry.metadata().map(|found| (entry.path(), found, depth + 1)));
            }
        }
    }
    Some(format!("{bytes} {}.{}", newest.0, newest.1))
}

pub(super) fn absolute(path: impl AsRef<Path>) -> String {
    let path = path.as_ref();
    std::path::absolute(path).as_deref().unwrap_or(path).display().to_string()
}
