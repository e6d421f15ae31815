//! Completes the name of a program from `PATH`.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use crate::cmd::{config, printable};

/// Returns the programs that start with `typed`. An empty word gets none, because thousands match.
pub(in crate::cmd) fn programs(typed: &str) -> Vec<String> {
    if typed.is_empty() {
        return Vec::new();
    }
    let path = config::variable("PATH").unwrap_or_default();
    let directories = std::env::split_paths(&path).filter_map(|it| fs::read_dir(it).ok());
    let mut names = BTreeSet::new();
    for entry in directories.flatten().flatten() {
        let Ok(name) = entry.file_name().into_string() else { continue };
        if name.starts_with(typed)
            && name.chars().all(printable)
            && let Ok(file) = fs::metadata(entry.path())
            && file.is_file()
            && file.permissions().mode() & 0o111 != 0
        {
            names.insert(name);
        }
    }
    names.into_iter().collect()
}
