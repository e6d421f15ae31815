//! What a ready server writes to its lock file.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{BufReader, Read as _, Seek as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use walkdir::WalkDir;

use super::env::Variables;
use super::given::{is_path, map_paths};
use super::restart::Handover;
use super::start_command::StartCommand;
use crate::backup::split_location;
use crate::base::sha256::Sha256;
use crate::base::text::shell::quote;
use crate::deployment::server_config::ignored::is_same_path;
use crate::deployment::server_config::{Flag, Kind, Values, may_show_value};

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
    /// A lock file that 0.10.0 or earlier stored lacks this field and the next.
    #[serde(default)]
    pub(super) command: StartCommand,
    #[serde(default)]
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
        (self.endpoint, self.log) = (moved(&self.endpoint), moved(&self.log));
        self.variables.map_paths(moved);
        for path in
            [&mut self.command.working_dir].into_iter().chain(&mut self.handover.temporary_dir)
        {
            *path = moved(path);
        }
        for (name, value) in &mut self.flags.0 {
            *value = map_paths(name, value, moved);
        }
    }
}

/// The part of a directory's path that has changed since it was recorded.
pub(super) struct Relocation {
    old: PathBuf,
    new: PathBuf,
}

impl Relocation {
    /// Returns `None` if `directory` still has the `recorded` canonical path.
    pub(super) fn new(recorded: &str, directory: &Path) -> Option<Self> {
        let (mut old, mut new) = (PathBuf::from(recorded), directory.canonicalize().ok()?);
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

/// The value of every flag, in a form that does not depend on its spelling or its source.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Flags(BTreeMap<String, String>);

impl Flags {
    pub(super) fn new(values: &Values) -> Self {
        let flags = Flag::all()
            .filter(|flag| ![Flag::DataDir, Flag::ConfigFile, Flag::Forget].contains(flag));
        Self(flags.map(|flag| (flag.name().to_owned(), normalize(flag, values))).collect())
    }

    pub(super) fn get(&self, flag: &str) -> Option<&str> {
        self.0.get(flag).map(String::as_str)
    }

    /// Names the source of the initial data.
    pub(super) fn input(&self) -> Option<&'static str> {
        let is_set = |flag: Flag| self.get(flag.name()).is_some_and(|value| !value.is_empty());
        [(Flag::From, "the backup"), (Flag::Seed, "the seed")]
            .into_iter()
            .find(|it| is_set(it.0))
            .map(|it| it.1)
    }

    /// Returns each flag of the running server that `wanted` would change.
    pub(super) fn changed(&self, wanted: &Self) -> Vec<&str> {
        let is_changed = |(name, own): &(&String, &String)| match wanted.0.get(*name) {
            Some(wanted) => {
                wanted != *own && !(is_path(name) && is_same_path(own.as_ref(), wanted.as_ref()))
            }
            None => false,
        };
        self.0.iter().filter(is_changed).map(|(name, _)| name.as_str()).collect()
    }

    /// Describes how a start with `values` would differ from the running server.
    pub(super) fn differences(&self, values: &Values) -> Vec<String> {
        let wanted = &Self::new(values);
        // These do not describe a server that already runs, so a start need not repeat them.
        let is_left_out = |flag: Flag| {
            let is_used_up = matches!(flag, Flag::Name | Flag::ForceNewCluster)
                || flag.name().starts_with("discovery")
                || flag == Flag::Seed && !values.is_temporary();
            is_used_up && !values.is_set(flag)
        };
        let describe = |name: &str| {
            let (own, wanted) = (self.0.get(name)?, wanted.0.get(name)?);
            let has_login = own.contains('@') || wanted.contains('@');
            Some(if (may_show_value(name) || name == Flag::Seed.name()) && !has_login {
                format!("--{name} is {}, not {}", quote(own), quote(wanted))
            } else {
                format!("--{name} differs")
            })
        };
        self.changed(wanted)
            .into_iter()
            .filter(|name| !Flag::from_name(name).is_some_and(is_left_out))
            .filter_map(describe)
            .collect()
    }
}

fn normalize(flag: Flag, values: &Values) -> String {
    let text = values.text(flag);
    match flag.kind() {
        _ if text.is_empty() => String::new(),
        Kind::Bool => values.boolean(flag).to_string(),
        Kind::Duration => format!("{:?}", values.duration(flag)),
        _ => map_paths(flag.name(), text, |path| absolute(path)),
    }
}

/// Returns a text that changes with the input of `--seed` or `--from`.
///
/// Returns `None` for a URL, and for a pipe, which can be read only once.
pub(super) fn input_version(values: &Values) -> Option<String> {
    let Some(seed) = values.path(Flag::Seed) else {
        return backup_version(split_location(&values.path(Flag::From)?).0);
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

/// A backup can be too large to hash at each start, so its sizes and times stand for it. A copy
/// can keep the modification time, but not the change time.
fn backup_version(path: &Path) -> Option<String> {
    /// Keeps the start quick. A file in `member/snap` has the depth 3.
    const MAX_DEPTH: usize = 4;
    let root = path.canonicalize().ok().filter(|it| it.is_file() || it.is_dir())?;
    let (mut bytes, mut newest) = (0_u64, (0, 0));
    // An entry can vanish while a recorder writes the backup.
    let entries = WalkDir::new(root).max_depth(MAX_DEPTH).into_iter().flatten();
    for file in entries.filter_map(|it| it.metadata().ok()).filter(fs::Metadata::is_file) {
        bytes = bytes.wrapping_add(file.len());
        newest = newest.max((file.ctime(), file.ctime_nsec()));
    }
    Some(format!("{bytes} {}.{}", newest.0, newest.1))
}

pub(super) fn absolute(path: impl AsRef<Path>) -> String {
    let path = path.as_ref();
    std::path::absolute(path).as_deref().unwrap_or(path).display().to_string()
}
