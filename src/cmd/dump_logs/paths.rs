//! Locates the WAL and the `.snap` files of the input.

use std::path::{Path, PathBuf};

use super::args::Options;
use crate::cmd::Mode;
use crate::cmd::input::Opened;
use crate::cmd::output::escape_controls;
use crate::format::data_dir::layout;
use crate::inspect;
use crate::inspect::logs::WalLocation;

pub(super) struct Paths {
    /// `None` if only a WAL was given.
    pub(super) snap: Option<PathBuf>,
    pub(super) wal: PathBuf,
    /// Whether `wal` is one segment file and not a directory.
    pub(super) is_segment: bool,
    /// `None` if no input was given, and in compatibility mode, which unpacks nothing.
    pub(super) input: Option<Opened>,
}

impl Paths {
    /// Limits the input to one segment file.
    pub(super) fn select_segment(&mut self, file: PathBuf) {
        self.snap = None;
        self.wal = file;
        self.is_segment = true;
    }

    /// Replaces the temporary path of an unpacked input in `message` with the input's name.
    pub(super) fn display(&self, message: impl ToString) -> String {
        let message = message.to_string();
        match &self.input {
            Some(input) if input.is_unpacked() => {
                escape_controls(&input.display(&message)).into_owned()
            }
            _ => message,
        }
    }

    pub(super) fn source(&self, options: &Options) -> WalLocation<'_> {
        let wal = &self.wal;
        let snap = self.snap.as_deref();
        WalLocation { wal, is_segment: self.is_segment, snap, no_mmap: options.no_mmap }
    }

    pub(super) fn of(options: &Options, mode: Mode, input: Option<Opened>) -> Self {
        let member = options.data_dir.as_ref().map(|folder| {
            let member = folder.join(layout::MEMBER);
            // Native mode also accepts the `member` directory itself.
            let below = |name: &str| folder.join(name).is_dir();
            if mode == Mode::Native
                && !member.is_dir()
                && (below(layout::WAL_NAME) || below(layout::SNAP_NAME))
            {
                folder.clone()
            } else {
                member
            }
        });
        let below = |name| member.as_ref().map(|member| path_for_mode(mode, member.join(name)));
        let wal = options.wal_dir.clone().or_else(|| below(layout::WAL_NAME)).unwrap_or_default();
        Self { snap: below(layout::SNAP_NAME), wal, is_segment: false, input }
    }
}

/// In compatibility mode, cleans a path as Go's `filepath.Join` does.
pub(super) fn path_for_mode(mode: Mode, path: PathBuf) -> PathBuf {
    if mode == Mode::Native { path } else { inspect::clean(&path) }
}

pub(super) fn base(path: &Path) -> String {
    path.file_name().unwrap_or(path.as_os_str()).to_string_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compatibility_mode_cleans_paths() {
        for (path, want) in [
            ("./member/snap", "member/snap"),
            ("a/../member", "member"),
            ("../a", "../a"),
            ("../../a", "../../a"),
            ("/../a", "/a"),
            ("a/..", "."),
            ("member/snap/../wal/x", "member/wal/x"),
        ] {
            assert_eq!(path_for_mode(Mode::Compat, path.into()), Path::new(want), "{path}");
            assert_eq!(path_for_mode(Mode::Native, path.into()), Path::new(path));
        }
    }
}
