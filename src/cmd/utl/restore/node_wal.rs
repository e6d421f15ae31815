//! The separate WAL directory that the settings of this machine give the target of a restore.
//!
//! etcd ignores `member/wal` if it has a `--wal-dir`. With old segments there, it replays them over
//! the backup. With none, it derives the IDs from its own token, and so joins any other backup.

use std::path::{Path, PathBuf};

use super::{RestoreArgs, UtlContext};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::Error;
use crate::deployment::{self, server_config::Flag};
use crate::format::data_dir::layout;
use crate::maintain::{Marker, OnDisk, RestoreError, Storage as _};
use crate::recovery::preflight::{OldMember, holds_wal};

pub(super) struct NodeWal {
    pub(super) directory: PathBuf,
    /// The file that names it.
    file: PathBuf,
}

impl NodeWal {
    /// Returns `None` unless the settings name `data_dir`, and another WAL than its `member/wal`.
    pub(super) fn of(data_dir: &Path) -> Option<Self> {
        let settings = deployment::settings_of(data_dir)?;
        let directory = settings.path(Flag::WalDir).ok()??;
        let disk = OnDisk::default();
        if disk.resolve(&directory) == disk.resolve(&data_dir.join(layout::WAL)) {
            return None;
        }
        Some(Self { directory, file: settings.files.first()?.clone() })
    }

    /// Returns whether a new member can have its WAL here. Otherwise only `--force` lets it go on.
    pub(super) fn takes_new_member(
        &self,
        args: &RestoreArgs,
        context: &UtlContext,
    ) -> Result<bool, Error> {
        if holds_wal(&self.directory) {
            self.refuse_segments(args, context)?;
            return Ok(false);
        }
        self.announce(context);
        Ok(true)
    }

    /// Returns whether this is the WAL of the member in `data_dir`. Settings can be stale, so they
    /// count only if the old data does not contradict them.
    pub(super) fn belongs_to(
        &self,
        data_dir: &Path,
        args: &RestoreArgs,
        context: &UtlContext,
    ) -> Result<bool, Error> {
        let disk = OnDisk::default();
        let marker = Marker::read(&disk, &data_dir.join(layout::MEMBER));
        if let Some(marker) = marker.map_err(RestoreError::from)? {
            // The interrupted command has made this choice.
            if marker.expect_wal(&disk, Some(&self.directory)).is_err() {
                return Ok(false);
            }
        } else if holds_wal(&data_dir.join(layout::WAL)) {
            self.refuse_segments(args, context)?;
            return Ok(false);
        } else if let Some(old) = OldMember::current(data_dir, Some(&self.directory))
            && let Some(reason) = old.wal_mismatch(&context.reader.opening)
        {
            return Err(Error::new(format!(
                "the WAL that {} names does not fit the old database: {reason}",
                self.file.display()
            ))
            .hint(format!(
                "pass the --wal-dir that etcd runs with; if it has none, pass --wal-dir {}",
                quote_path(&data_dir.join(layout::WAL))
            )));
        }
        self.announce(context);
        Ok(true)
    }

    fn announce(&self, context: &UtlContext) {
        context.note(Diagnostic::lone_note(format_args!(
            "using the WAL in {}, as configured in {}",
            self.directory.display(),
            self.file.display()
        )));
    }

    /// Refuses to leave old segments in this directory.
    pub(super) fn refuse_segments(
        &self,
        args: &RestoreArgs,
        context: &UtlContext,
    ) -> Result<(), Error> {
        if !holds_wal(&self.directory) {
            return Ok(());
        }
        let text = format!(
            "etcd would start with the old WAL in {}, which {} names",
            self.directory.display(),
            self.file.display()
        );
        if args.force {
            context.warn(text);
            return Ok(());
        }
        let config = quote_path(&self.file);
        let remedy = if args.member.is_empty() {
            format!("to replace that WAL too, add --config {config}")
        } else {
            format!(
                "to replace that WAL too, restore this member alone, with --config {config} and \
                 --initial-cluster in place of --out and --member"
            )
        };
        Err(Error::new(text)
            .hint(remedy)
            .hint("if etcd does not run with these settings, add --force"))
    }
}
