//! Selects native or compatibility mode from the program name.

use std::ffi::OsStr;
use std::path::Path;

/// The mode of a tool, selected by the name under which it was started.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Voice {
    /// Native mode: etcdkit's help, errors, timeouts and extra commands.
    Ours,
    /// Compatibility mode: the tool behaves like its etcd counterpart.
    Original,
}

impl Voice {
    /// Selects compatibility mode if the file name is `bbolt` or starts with `etcd`.
    pub fn of(argv0: &OsStr) -> Self {
        let name = Path::new(argv0).file_name().unwrap_or(argv0).to_string_lossy();
        if name.starts_with("etcd") || name == "bbolt" { Self::Original } else { Self::Ours }
    }

    /// In native mode, makes messages escape control characters if stderr is a terminal.
    pub(crate) fn prepare_stderr(self) {
        if self == Self::Ours {
            crate::cmd::output::escape_stderr();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn program_name_selects_the_mode() {
        for (argv0, voice) in [
            ("/usr/bin/etcdctl", Voice::Original),
            ("etcd-dump-logs", Voice::Original),
            ("./ekctl", Voice::Ours),
            ("/opt/etcd/ek-dump-db", Voice::Ours),
        ] {
            assert_eq!(Voice::of(OsStr::new(argv0)), voice, "{argv0}");
        }
    }
}
