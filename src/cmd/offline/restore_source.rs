//! Replays the input of a restore.

use std::path::Path;

use super::{Reader, Source};
use crate::cmd::{Error, ErrorKind};
use crate::inspect::{self, DiskError, OpenError, Opening};
use crate::maintain::RestoreError;
use crate::store::{self, ReplayError, Replayed};

pub(crate) enum Purpose {
    Restore,
}

impl Source<'_> {
    pub(crate) fn replay(self, _: Purpose, reader: &Reader) -> Result<Replayed, Error> {
        let options = store::ReplayOptions { no_mmap: reader.opening.no_mmap, wait: None };
        let replayed = store::replay(self.path, self.wal_dir, options).map_err(restore_error)?;
        if let Some(corruption) = &replayed.corruption {
            return Err(Error::new(corruption).with_kind(ErrorKind::Damage));
        }
        let path = self.path.display();
        for warning in &replayed.warnings {
            reader.warn(format_args!("{path}: {warning}"));
        }
        if replayed.uncommitted_writes.is_some() {
            reader.warn(format_args!(
                "{path}: WAL entries after {} are omitted, because this member did not record \
                 them as committed",
                replayed.to
            ));
        }
        Ok(replayed)
    }
}

/// Describes the writes that `file` lacks, if it is a member's database and its WAL has more.
pub(crate) fn describe_unread_wal(file: &Path) -> Option<String> {
    let member = inspect::restored::member_around(file)?;
    let applied = inspect::with_database::<_, OpenError>(file, &Opening::default(), |database| {
        Ok(inspect::applied(database))
    });
    let message = match inspect::unapplied(&member, None, applied.ok()?)?.ahead {
        Ok(ahead) if ahead.entries == 0 => return None,
        Ok(ahead) => format!(
            "the WAL has {} beyond the database ({} known to be committed)",
            crate::text::count(ahead.entries, "entry"),
            ahead.committed
        ),
        Err(error) => format!("could not check the WAL for newer entries: {error}"),
    };
    Some(format!("acknowledged writes may be missing: {message}"))
}

fn restore_error(error: ReplayError) -> Error {
    match error {
        ReplayError::NoLog { .. } => Error::new(&error).hint(
            "name its directory with --source-wal-dir, or restore only member/snap/db with \
                 --skip-hash-check",
        ),
        ReplayError::Disk(DiskError::Locked { file }) => RestoreError::InUse { file }.into(),
        error => error.into(),
    }
}
