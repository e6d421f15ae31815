//! `ekd --from`: unpacks a backup, and reports errors under the backup's own name.

use std::path::{Path, PathBuf};

use super::data_dir::is_named_like_seed;
use super::error::Error;
use crate::backup::open_input;
use crate::cmd::input::{describe_truncation, environment, identities, parse_size};
use crate::cmd::offline::{describe_unread_wal, salvage_hint};
use crate::cmd::{Mode, Progress};
use crate::data_dir::layout;
use crate::input::{self, Input};
use crate::inspect::verify::VerifyError;
use crate::inspect::{self, OpenError, Opening};
use crate::recovery::preflight::{OnDamage, SourceError, check_source};
use crate::server_config::Values;
use crate::text::shell::quote;
use crate::{recovery, server};

/// The backup to serve, and the limits for unpacking it.
#[derive(Debug)]
pub(super) struct Backup {
    pub(super) path: PathBuf,
    /// `--quota-backend-bytes` was not given.
    pub(super) default_quota: bool,
    pub(super) unpacking: input::Options,
    /// The flags that `unpacking` was made from, for a suggested command.
    flags: String,
}

const UNPACKING_FLAGS: [&str; 4] =
    ["archive-path", "max-unpacked-size", "max-archive-entries", "identity"];

impl Backup {
    pub(super) fn new(values: &Values) -> Result<Option<Self>, String> {
        let Some(path) = values.path("from") else {
            let stray = UNPACKING_FLAGS.into_iter().find(|flag| values.is_set(flag));
            return stray.map_or(Ok(None), |flag| Err(format!("--{flag} requires --from")));
        };
        let select = values.path("archive-path");
        let identities = identities(values.path("identity").as_slice());
        let mut unpacking = input::Options { select, identities, ..input::Options::default() };
        if values.is_set("max-unpacked-size") {
            unpacking.max_bytes = parse_size(values.text("max-unpacked-size"))
                .map_err(|error| format!("--max-unpacked-size: {error}"))?;
        }
        if values.is_set("max-archive-entries") {
            unpacking.max_entries = (values.text("max-archive-entries").parse())
                .map_err(|_| "--max-archive-entries must be a non-negative integer")?;
        }
        let given = UNPACKING_FLAGS.into_iter().filter(|flag| values.is_set(flag));
        let flags = given.map(|flag| format!(" --{flag} {}", quote(values.text(flag)))).collect();
        let default_quota = values.int("quota-backend-bytes") == 0;
        Ok(Some(Self { path, default_quota, unpacking, flags }))
    }

    /// Downloads, rebuilds or unpacks the backup below `temporary`, if it needs that, and checks it.
    pub(super) fn unpack(&self, temporary: &Path, mode: Mode) -> Result<Input, Error> {
        let options = input::Options { temporary: temporary.to_owned(), ..self.unpacking.clone() };
        let progress = Progress::start(mode, "unpacking the backup");
        let report = |done, total: Option<u64>| {
            if let Some(total) = total {
                progress.set_total_bytes(total);
            }
            progress.set_position(done);
        };
        let opened = open_input(&self.path, &options, &environment(), &report);
        let (input, choice) = opened.map_err(|error| {
            if is_named_like_seed(&self.path) && !error.is_fetch() {
                return Error::Data {
                    message: error.to_string(),
                    damaged: Some(self.path.clone()),
                };
            }
            error.into()
        })?;
        if let Some(choice) = choice {
            tracing::info!(backup = input.name(), "{choice}");
        }
        input.log_warnings();
        drop(progress);
        self.check(&input, temporary, mode)?;
        Ok(input)
    }

    /// Runs the checks that a restore runs on its source.
    fn check(&self, input: &Input, temporary: &Path, mode: Mode) -> Result<(), Error> {
        let path = input.path();
        let opening = Opening { temporary: temporary.to_owned(), ..Opening::default() };
        // The server describes a file that is no database at all.
        if !path.is_dir()
            && inspect::with_database::<_, OpenError>(path, &opening, |_| Ok(())).is_err()
        {
            return Ok(());
        }
        let _progress = Progress::start(mode, "verifying the backup");
        let source = recovery::Input { path, wal_dir: None, opening: &opening };
        let warnings = match check_source(source, OnDamage::Refuse) {
            Ok(warnings) => warnings,
            Err(error @ SourceError::Damaged { .. }) => {
                // A truncated snapshot has lost its hash, so it is checked as a plain database.
                if let Some(truncation) = describe_truncation(path) {
                    let message = input.display(&truncation);
                    return Err(Error::Data { message, damaged: Some(self.path.clone()) });
                }
                let message = input.display(&error.to_string());
                let hint = salvage_hint(&self.path, None, &self.flags);
                return Err(Error::DamagedBackup { message, hint });
            }
            // The server describes what is no data directory.
            Err(SourceError::Verify(VerifyError::Kind(_))) => return Ok(()),
            Err(SourceError::Verify(error)) => vec![format!("cannot check the backup: {error}")],
        };
        for warning in warnings.into_iter().chain(describe_unread_wal(path)) {
            tracing::warn!(backup = input.name(), "{}", input.display(&warning));
        }
        Ok(())
    }

    /// Replaces the temporary paths in `error`, which are gone by the time it is read.
    pub(super) fn explain(&self, error: Error, input: &Input, overlay: &Path) -> Error {
        // A full disk is not the backup's fault.
        if server::is_write_error(&error) {
            return error;
        }
        let message = replace_overlay_path(&error.to_string(), overlay, input.path());
        error.in_data(&self.path, input.display(&message))
    }
}

fn replace_overlay_path(text: &str, overlay: &Path, backup: &Path) -> String {
    let is_member = backup.is_dir() && !backup.join(layout::MEMBER).is_dir();
    let overlay = if is_member { overlay.join(layout::MEMBER) } else { overlay.to_owned() };
    let overlay = overlay.display().to_string();
    let name = backup.display().to_string();
    let mut text = text.to_owned();
    if !backup.is_dir() {
        for member in [layout::UNFINISHED_MEMBER, layout::MEMBER] {
            text = text.replace(&format!("{overlay}/{member}/snap/db"), &name);
        }
    }
    text.replace(&overlay, &name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_name_the_backup() {
        let named = |text: &str, backup| {
            replace_overlay_path(text, Path::new("/tmp/ekd-1-2"), Path::new(backup))
        };
        let file = "/tmp/ekd-1-2/member.unfinished/snap/db: byte 5: expected a, found b";
        assert_eq!(named(file, "saved.db"), "saved.db: byte 5: expected a, found b");
        let segment = "/tmp/ekd-1-2/member/wal/0.wal: byte 5: expected a, found b";
        let dir = tempfile::tempdir().unwrap();
        let member = dir.path().join("member");
        std::fs::create_dir(&member).unwrap();
        let want = format!("{}/wal/0.wal: byte 5: expected a, found b", member.display());
        for backup in [dir.path(), &member] {
            assert_eq!(named(segment, backup.to_str().unwrap()), want);
        }
    }
}
