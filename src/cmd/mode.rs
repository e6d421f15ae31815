//! Selects native or compatibility mode from the program name.

use std::ffi::OsStr;
use std::path::Path;

/// The mode of a tool, selected by the name under which it was started.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    /// Native mode: etcdkit's help, errors, timeouts and extra commands.
    Native,
    /// Compatibility mode: the tool behaves like its etcd counterpart.
    Compat,
}

impl Mode {
    /// Selects compatibility mode if the file name is `bbolt` or starts with `etcd`.
    pub(crate) fn of(argv0: &OsStr) -> Self {
        let name = Path::new(argv0).file_name().unwrap_or(argv0).to_string_lossy();
        if name.starts_with("etcd") || name == "bbolt" { Self::Compat } else { Self::Native }
    }

    /// In native mode, makes messages escape control characters if stderr is a terminal.
    pub(crate) fn prepare_stderr(self) {
        if self == Self::Native {
            crate::cmd::output::escape_stderr();
        }
    }

    /// In native mode, applies the value of `--color`. By default, only a terminal gets color.
    pub(crate) fn choose_color(self, choice: Option<clap::ColorChoice>) {
        if self == Self::Native {
            crate::cmd::output::color::choose(choice.unwrap_or_default());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn program_name_selects_the_mode() {
        for (argv0, mode) in [
            ("/usr/bin/etcdctl", Mode::Compat),
            ("etcd-dump-logs", Mode::Compat),
            ("./ekctl", Mode::Native),
            ("/opt/etcd/ek-dump-db", Mode::Native),
        ] {
            assert_eq!(Mode::of(OsStr::new(argv0)), mode, "{argv0}");
        }
    }
}
