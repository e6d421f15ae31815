//! Raises the limit on open files for the server, and restores it for the user's command.

use std::sync::OnceLock;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// macOS reports no hard limit, but may reject a soft limit above `OPEN_MAX`.
const OPEN_MAX: u64 = 10_240;

static INHERITED: OnceLock<Rlimit> = OnceLock::new();

/// Raises the soft limit to the hard limit, as Go's runtime does.
pub(super) fn raise() {
    let limit = *INHERITED.get_or_init(|| getrlimit(Resource::Nofile));
    let raise = |current| setrlimit(Resource::Nofile, Rlimit { current, ..limit });
    if raise(limit.maximum).is_err() && limit.current.is_some_and(|current| current < OPEN_MAX) {
        // On failure the server accepts fewer connections.
        let _ = raise(Some(OPEN_MAX));
    }
}

/// Undoes [`raise`]. This function neither allocates nor locks, so it can run before `exec`.
pub(super) fn restore() {
    if let Some(limit) = INHERITED.get() {
        // This fails only if another process has lowered the hard limit.
        let _ = setrlimit(Resource::Nofile, *limit);
    }
}
