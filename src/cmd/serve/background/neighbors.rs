//! The running instances that a user may mean, when a command finds none in its directory.
//!
//! A command only names them. It never acts on one.

use std::path::{Path, PathBuf};

use super::find::Server;
use super::index;
use super::record::Record;
use super::select::name_of;
use crate::base::text::shell::quote_path;
use crate::cmd::config;

pub(super) struct Neighbor {
    directory: PathBuf,
    /// Whether it runs in the working directory, or in a parent below the home directory.
    pub(super) is_in_project: bool,
}

impl Neighbor {
    pub(super) fn hint(&self) -> String {
        format!(
            "another instance is running; select it with `--data-dir {}`",
            quote_path(&self.directory)
        )
    }
}

/// Finds those in the working directory, in its parents, and with the name of `wanted`.
pub(super) fn find(wanted: &Path) -> Vec<Neighbor> {
    let Ok(here) = std::env::current_dir() else { return Vec::new() };
    let home = config::variable("HOME").and_then(|home| Path::new(&home).canonicalize().ok());
    let is_below_home =
        |path: &Path| home.as_ref().is_some_and(|home| path != home && path.starts_with(home));
    let name = name_of(wanted);
    let mut neighbors = Vec::new();
    // Treat an unreadable index as empty.
    for directory in index::directories().unwrap_or_default() {
        let place = place_of(&directory);
        let is_near = here.starts_with(&place);
        // Any project can have an instance with the default name, so that name identifies none.
        let has_name = name != "default" && name_of(&directory) == name;
        if (is_near || has_name) && matches!(Server::of_instance(&directory), Ok(Some(_))) {
            let is_in_project = place == here || (is_near && is_below_home(&place));
            neighbors.push(Neighbor { directory, is_in_project });
        }
    }
    neighbors
}

pub(super) fn hints(wanted: &Path) -> Vec<String> {
    find(wanted).iter().map(Neighbor::hint).collect()
}

/// Returns where an instance runs. That is where it was started, for `--data-dir var/etcd` too.
fn place_of(directory: &Path) -> PathBuf {
    let parent = directory.parent().unwrap_or(directory);
    match Record::last(directory).map(|record| PathBuf::from(record.spec.working_dir)) {
        Some(start) if start.parent().is_some() && parent.starts_with(&start) => start,
        _ => parent.to_owned(),
    }
}
