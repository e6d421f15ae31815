//! Keeps the file that a save replaces, if the new snapshot may lack its data.
//!
//! That happens after the cluster has lost its data, and after a restore without a bump. A refusal
//! would stop the job in the second case, so the old file gets another name instead.
//!
//! The revisions decide. The sizes decide if reading the old revision would need an identity or a
//! download, or if it fails.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use crate::backup::{self, KeptRank, ReplacedSnapshot, is_much_larger, is_url};
use crate::client::members::header;
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::input::{self, WalChoice, environment};
use crate::cmd::output::{humanize, warn, write_note};
use crate::cmd::{Error, Exit, Mode};
use crate::format::input::{Error as InputError, InputOptions};
use crate::inspect::verify::find_wrong_hash;
use crate::inspect::{self, Database, OpenError, Opening, StatusError};
use crate::ops::snapshot_source::ChosenEndpoint;
use crate::ops::survey::for_probes;

/// What is known about the old file before the download.
#[derive(Debug, Clone, Copy)]
pub(super) enum OldFile {
    /// The file is missing or not newer, or the user wants to replace it.
    Replaceable,
    Newer {
        revision: i64,
        cluster_revision: i64,
    },
    UnknownRevision,
}

impl OldFile {
    pub(super) fn examine(path: &Path, source: &ChosenEndpoint, session: &CtlSession) -> Self {
        if is_url(path) {
            return Self::UnknownRevision;
        }
        if path == "-" || !path.is_file() {
            return Self::Replaceable;
        }
        // These options have no identity, so a nightly job writes no decrypted copy.
        let revision = match read_revision(path, InputOptions::default()) {
            Ok(Some(revision)) if revision > source.revision => revision,
            Ok(Some(_)) => return Self::Replaceable,
            Ok(None) => return Self::UnknownRevision,
            Err(error) => {
                warn(format_args!(
                    "not checked: whether the old file has a higher revision: {error}"
                ));
                return Self::UnknownRevision;
            }
        };
        // Ask for the revision again, because the member can have reported it before it had caught
        // up.
        let status = session.block_on(for_probes(&session.client.at(&source.endpoint)).status());
        let cluster_revision = status.map_or(source.revision, |status| header(&status).revision);
        if revision > cluster_revision {
            Self::Newer { revision, cluster_revision }
        } else {
            Self::Replaceable
        }
    }

    /// Gives the file a second name if it must outlast a snapshot of `new_size`. Returns that name.
    pub(super) fn keep_if_better(
        self,
        path: &Path,
        new_size: u64,
    ) -> Result<Option<PathBuf>, Error> {
        let name = path.display();
        let open = || ReplacedSnapshot::new(path, &environment());
        let (file, rank, reason) = match self {
            Self::Replaceable => return Ok(None),
            Self::Newer { revision, cluster_revision } => {
                let reason = format!(
                    "{name} has revision {revision}, but the cluster has only {cluster_revision}"
                );
                (open()?, KeptRank::Revision(revision), reason)
            }
            Self::UnknownRevision => {
                let file = open()?;
                let size = read_size(&file).unwrap_or(0);
                if !is_much_larger(size, new_size) {
                    return Ok(None);
                }
                let (old, new) = (humanize(size), humanize(new_size));
                let reason = format!("{name} has {old}, but the new snapshot has only {new}");
                (file, KeptRank::Size(size), reason)
            }
        };
        let kept = file.keep(rank).map_err(|error| {
            Error::with(
                Exit::Interrupted,
                format!("{reason}, and the file cannot be kept: {error}"),
            )
            .hint(format!("allow writing {name}.before-*, or replace the file with --force"))
        })?;
        warn(format_args!("{reason}; the old file stays as {}", kept.display()));
        remove_outranked(&file, &kept, rank);
        Ok(Some(kept))
    }
}

/// Returns `None` if the file is missing, or if its size is unknown. The save goes on in both cases.
fn read_size(file: &ReplacedSnapshot<'_>) -> Option<u64> {
    match file.size() {
        Ok(size) => size,
        // Credentials that can only write are a usual setup, and need no nightly warning.
        Err(backup::Error::Io { source, .. }) if source.kind() == ErrorKind::PermissionDenied => {
            None
        }
        Err(error) => {
            warn(format_args!("not checked: whether the old file is much larger: {error}"));
            None
        }
    }
}

fn remove_outranked(file: &ReplacedSnapshot<'_>, kept: &Path, rank: KeptRank) {
    if let KeptRank::Revision(_) = rank {
        let wrong_hash = read(kept, InputOptions::default(), find_wrong_hash);
        // A damaged file must not replace a sound one.
        if !matches!(wrong_hash, Ok(Some(None))) {
            return;
        }
    }
    let revision = |path: &Path| read_revision(path, InputOptions::default()).ok().flatten();
    match file.remove_outranked(kept, rank, revision) {
        Ok(removed) => {
            for path in removed {
                write_note(format_args!("{} replaces {}", kept.display(), path.display()));
            }
        }
        Err(error) => warn(format_args!("cannot remove the files that were kept earlier: {error}")),
    }
}

pub(super) fn read_revision(path: &Path, options: InputOptions) -> Result<Option<i64>, InputError> {
    read(path, options, |database| Ok::<_, StatusError>(inspect::current_revision(database.tx())?))
}

/// Returns `None` if the file is encrypted, damaged or no snapshot.
fn read<T, E: From<OpenError>>(
    path: &Path,
    options: InputOptions,
    examine: impl FnMut(&Database<'_>) -> Result<T, E>,
) -> Result<Option<T>, InputError> {
    let open = |options: &InputOptions| {
        input::open_for_checks(path, options, WalChoice::Unused, Mode::Native)
    };
    let opened = match open(&options) {
        // Try again beside the file. A container can lack a usable TMPDIR, but the save needs room
        // there anyway.
        Err(error) if error.is_io() && path.is_file() => {
            open(&InputOptions { temporary: path.with_file_name("."), ..options })
        }
        opened => opened,
    };
    let input = match opened {
        Ok(input) => input,
        Err(error) if error.is_io() => return Err(error),
        Err(_) => return Ok(None),
    };
    Ok(inspect::with_database(input.path(), &Opening::default(), examine).ok())
}
