//! What a ready server writes to its lock file.

use std::fs::{self, File};
use std::io::{BufReader, Read as _, Seek as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use serde::{Deserialize, Serialize};
use walkdir::WalkDir;

use super::env::Variables;
use super::launcher::Launcher;
use super::paths::{Relocation, is_stream};
use super::restart::Handover;
use super::setting_map::SettingMap;
use super::spec::InstanceSpec;
use crate::backup::split_location;
use crate::base::sha256::Sha256;
use crate::deployment::server_config::{Flag, FlagValues, Property};

#[derive(Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) pid: i32,
    pub(super) endpoint: String,
    pub(super) log: String,
    pub(super) is_temporary: bool,
    /// The effective settings, with the defaults and the contents of the config file.
    pub(super) flags: SettingMap,
    /// They can include root's password.
    pub(super) variables: Variables,
    /// The canonical path of the directory at the start.
    pub(super) directory: Option<String>,
    /// The result of [`input_version`] at the start.
    pub(super) input_version: Option<String>,
    /// Identifies the store of a server that keeps its data.
    pub(super) store_inode: Option<u64>,
    /// A lock file that 0.12.0 or earlier stored lacks this field and the next two.
    pub(super) launcher: Option<Launcher>,
    pub(super) listen_urls: Option<Vec<String>>,
    #[serde(default)]
    pub(super) spec: InstanceSpec,
    #[serde(default)]
    pub(super) handover: Handover,
    #[serde(default, skip_serializing)]
    pub(super) command: OldCommand,
}

/// What 0.11.0 and 0.12.0 stored in place of the launcher and the spec.
#[derive(Default, Deserialize)]
pub(super) struct OldCommand {
    args: Vec<String>,
}

impl OldCommand {
    /// Only after `ekd start` does `ekd.instance` describe the running server.
    pub(super) fn is_start(&self) -> bool {
        self.args.first().is_some_and(|first| first == "start")
    }
}

impl Record {
    /// Reads the lock file of `directory`. Returns `None` unless it has a complete record.
    pub(super) fn read(mut file: &File, directory: &Path) -> Option<Self> {
        file.rewind().ok()?;
        let mut record: Self = serde_json::from_reader(BufReader::new(file)).ok()?;
        record.relocate(directory);
        Some(record)
    }

    /// Returns the record of a running server, or the one that a killed server has left.
    pub(super) fn last(directory: &Path) -> Option<Self> {
        Self::read(&File::open(directory.join(crate::format::data_dir::LOCK_FILE)).ok()?, directory)
    }

    /// Updates the recorded paths, if a parent of `directory` was renamed since the start.
    fn relocate(&mut self, directory: &Path) {
        let Some(relocation) =
            self.directory.as_ref().and_then(|it| Relocation::new(it, directory))
        else {
            return;
        };
        let moved = |text: &str| relocation.apply(text);
        self.endpoint = moved(&self.endpoint);
        self.log = moved(&self.log);
        self.variables.map_paths(moved);
        self.spec.relocate(&relocation);
        self.flags.map_paths(moved);
        if let Some(path) = &mut self.handover.temporary_dir {
            *path = moved(path);
        }
    }

    /// Names the source of the initial data.
    pub(super) fn input(&self) -> &'static str {
        if self.flags.get(Flag::From).is_some() {
            "from the backup"
        } else if self.flags.get(Flag::Seed).is_some() {
            "from the seed"
        } else {
            "with an empty store"
        }
    }

    /// Returns the flags in which a start with `values` would differ from the running server.
    pub(super) fn differences(&self, values: &FlagValues) -> Vec<Flag> {
        let mut flags = self.flags.diff(&SettingMap::effective(values));
        flags.retain(|&flag| {
            let is_used_up =
                flag.has(Property::Bootstrap) || (flag == Flag::Seed && !values.is_temporary());
            // The release that has started the server had another default.
            let is_old_default = flag == Flag::GuardMembership && self.launcher.is_none();
            let ignores_default = is_used_up || is_old_default;
            values.is_set(flag) || !ignores_default
        });
        flags
    }
}

/// Returns a text that changes with the input of `--seed` or `--from`.
///
/// Returns `None` for a URL, and for a pipe, which can be read only once.
pub(super) fn input_version(values: &FlagValues) -> Option<String> {
    let Some(seed) = values.path(Flag::Seed) else {
        return backup_version(split_location(&values.path(Flag::From)?).0);
    };
    // Do not hash a stream. On macOS, opening a path in /dev/fd shares the position with the
    // server's own read.
    if is_stream(&seed) {
        return None;
    }
    let mut file = File::open(seed).ok()?;
    let mut hash = Sha256::new();
    let mut buffer = vec![0; 1 << 16];
    while let length @ 1.. = file.read(&mut buffer).ok()? {
        hash.update(&buffer[..length]);
    }
    Some(hex::encode(hash.finalize()))
}

/// A backup can be too large to hash at each start, so its sizes and times stand for it. A copy
/// can keep the modification time, but not the change time.
fn backup_version(path: &Path) -> Option<String> {
    /// Keeps the start quick. A file in `member/snap` has the depth 3.
    const MAX_DEPTH: usize = 4;
    let root = path.canonicalize().ok().filter(|it| it.is_file() || it.is_dir())?;
    let mut bytes = 0_u64;
    let mut newest = (0, 0);
    // Skip unreadable entries, because one can vanish while a recorder writes the backup.
    let entries = WalkDir::new(root).max_depth(MAX_DEPTH).into_iter().flatten();
    for file in entries.filter_map(|it| it.metadata().ok()).filter(fs::Metadata::is_file) {
        bytes = bytes.wrapping_add(file.len());
        newest = newest.max((file.ctime(), file.ctime_nsec()));
    }
    Some(format!("{bytes} {}.{}", newest.0, newest.1))
}
