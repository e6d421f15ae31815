//! Keeps the file that a save replaces, if it has a higher revision than the cluster.
//!
//! That happens after the cluster has lost its data, and after a restore without a bump. A refusal
//! would stop the job in the second case, so the old file gets another name instead.

use std::path::{Path, PathBuf};

use crate::client::members::header;
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::input::{self, WalChoice};
use crate::cmd::output::warn;
use crate::cmd::{Error, Exit, Mode};
use crate::format::input::{Error as InputError, InputOptions};
use crate::inspect::{self, Opening, StatusError};
use crate::ops::kept_snapshot::keep;
use crate::ops::snapshot_source::ChosenEndpoint;
use crate::ops::survey::for_probes;

/// Gives a local file a second name if its revision is higher than the source's. Returns that name.
pub(super) fn keep_if_newer(
    path: &Path,
    source: &ChosenEndpoint,
    session: &CtlSession,
) -> Result<Option<PathBuf>, Error> {
    if path == "-" || !path.is_file() {
        return Ok(None);
    }
    let name = path.display();
    // These options have no identity, so a nightly job writes no decrypted copy.
    let old = match read_revision(path, InputOptions::default()) {
        Ok(Some(old)) if old > source.revision => old,
        Ok(_) => return Ok(None),
        Err(error) => {
            warn(format_args!("not checked: whether the old file has a higher revision: {error}"));
            return Ok(None);
        }
    };
    // Ask for the revision again, because the member can have reported it before it had caught up.
    let status = session.block_on(for_probes(&session.client.at(&source.endpoint)).status());
    let new = status.map_or(source.revision, |status| header(&status).revision);
    if old <= new {
        return Ok(None);
    }
    let reason = format!("{name} has revision {old}, but the cluster has only {new}");
    let kept = keep(path, old).map_err(|error| {
        Error::with(Exit::Interrupted, format!("{reason}, and the file cannot be kept: {error}"))
            .hint("save to another name")
    })?;
    warn(format_args!("{reason}; the old file stays as {}", kept.display()));
    Ok(Some(kept))
}

/// Returns `None` if the file is encrypted, damaged or no snapshot.
pub(super) fn read_revision(path: &Path, options: InputOptions) -> Result<Option<i64>, InputError> {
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
    let read = inspect::with_database(input.path(), &Opening::default(), |database| {
        Ok::<_, StatusError>(inspect::current_revision(database.tx())?)
    });
    Ok(read.ok())
}
