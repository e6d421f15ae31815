//! Temporary files and directories that are also removed when a signal ends the process.

use std::collections::BTreeMap;
use std::fs::{self, Metadata};
use std::io;
use std::ops::Deref;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::signals::TerminationHook;

struct Registry {
    /// Each path with its metadata at creation, by the number of its [`TemporaryPath`].
    paths: BTreeMap<u64, (PathBuf, Metadata)>,
    last_number: u64,
    /// Only our own programs set this, because a library must not install signal handlers.
    handles_signals: bool,
    /// The hook exists only while there is something to remove.
    hook: Option<TerminationHook>,
}

static REGISTRY: Mutex<Registry> = Mutex::new(Registry {
    paths: BTreeMap::new(),
    last_number: 0,
    handles_signals: false,
    hook: None,
});

fn registry() -> MutexGuard<'static, Registry> {
    REGISTRY.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Makes SIGINT, SIGTERM and SIGHUP remove every [`TemporaryPath`] before they end the process.
pub(crate) fn remove_all_on_termination() {
    registry().handles_signals = true;
}

/// Removes every [`TemporaryPath`]. The caller must end the process afterwards.
fn remove_all_before_exit() {
    let registry = registry();
    for (path, created) in registry.paths.values() {
        remove(path, created);
    }
    // The lock stays held, so no other thread can create a file before the process ends.
    std::mem::forget(registry);
}

/// A file or directory that is removed on drop. A file that was renamed or replaced stays.
#[derive(Debug)]
pub(crate) struct TemporaryPath {
    path: PathBuf,
    number: u64,
}

impl TemporaryPath {
    /// Takes over the path that `create` returns. A signal waits until `create` has returned.
    pub(crate) fn create<T>(
        create: impl FnOnce() -> io::Result<(T, PathBuf)>,
    ) -> io::Result<(T, Self)> {
        let mut registry = registry();
        if registry.handles_signals && registry.hook.is_none() {
            registry.hook = Some(TerminationHook::install(remove_all_before_exit));
        }
        let created = create().and_then(|(value, path)| {
            let metadata = path.symlink_metadata()?;
            registry.last_number += 1;
            let number = registry.last_number;
            registry.paths.insert(number, (path.clone(), metadata));
            Ok((value, Self { path, number }))
        });
        registry.release_idle_hook();
        created
    }

    /// Runs `create`, which adds a file to this directory, so that it cannot race with a signal.
    pub(crate) fn modify<T>(&self, create: impl FnOnce() -> T) -> T {
        let _registry = registry();
        create()
    }
}

impl Deref for TemporaryPath {
    type Target = Path;

    fn deref(&self) -> &Path {
        &self.path
    }
}

impl Drop for TemporaryPath {
    fn drop(&mut self) {
        let mut registry = registry();
        if let Some((path, created)) = registry.paths.remove(&self.number) {
            remove(&path, &created);
        }
        registry.release_idle_hook();
    }
}

impl Registry {
    fn release_idle_hook(&mut self) {
        if self.paths.is_empty() {
            self.hook = None;
        }
    }
}

fn remove(path: &Path, created: &Metadata) {
    let is_same = |now: Metadata| (now.dev(), now.ino()) == (created.dev(), created.ino());
    if created.is_dir() {
        let _ = fs::remove_dir_all(path);
    } else if path.symlink_metadata().is_ok_and(is_same) {
        let _ = fs::remove_file(path);
    }
}
