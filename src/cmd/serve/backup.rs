//! `ekd --from`: unpacks a backup, and reports errors under the backup's own name.

use std::path::{Path, PathBuf};

use super::data_dir::is_named_like_seed;
use super::error::Error;
use crate::backup::open_input;
use crate::base::text::shell::quote;
use crate::cmd::input::{WalChoice, describe_truncation, environment, identities, parse_size};
use crate::cmd::offline::salvage_hint;
use crate::cmd::{Mode, Progress};
use crate::deployment::server_config::{Flag, FlagValues, Property};
use crate::format::data_dir::layout;
use crate::format::input::{self, UnpackedInput};
use crate::recovery::source::CheckedInputError;
use crate::server::{self, FromError};

/// The backup to serve, and the limits for unpacking it.
#[derive(Debug)]
pub(super) struct Backup {
    pub(super) path: PathBuf,
    /// `--quota-backend-bytes` was not given.
    pub(super) default_quota: bool,
    pub(super) unpacking: input::InputOptions,
    /// The flags that `unpacking` was made from, for a suggested command.
    flags: String,
}

impl Backup {
    pub(super) fn new(values: &FlagValues) -> Result<Option<Self>, String> {
        let Some(path) = values.path(Flag::From) else {
            let stray = Flag::with(Property::Unpacking).find(|&flag| values.is_set(flag));
            return stray.map_or(Ok(None), |flag| Err(format!("--{flag} requires --from")));
        };
        let select = values.path(Flag::ArchivePath);
        let identities = identities(values.path(Flag::Identity).as_slice());
        let mut unpacking =
            input::InputOptions { select, identities, ..input::InputOptions::default() };
        if values.is_set(Flag::MaxUnpackedSize) {
            unpacking.max_bytes = parse_size(values.text(Flag::MaxUnpackedSize))
                .map_err(|error| format!("--max-unpacked-size: {error}"))?;
        }
        if values.is_set(Flag::MaxArchiveEntries) {
            unpacking.max_entries = (values.text(Flag::MaxArchiveEntries).parse())
                .map_err(|_| "--max-archive-entries must be a non-negative integer")?;
        }
        let given = Flag::with(Property::Unpacking).filter(|&flag| values.is_set(flag));
        let flags = given.map(|flag| format!(" --{flag} {}", quote(values.text(flag)))).collect();
        let default_quota = values.int(Flag::QuotaBackendBytes) == 0;
        Ok(Some(Self { path, default_quota, unpacking, flags }))
    }

    /// Downloads, rebuilds or unpacks the backup below `temporary`, if it needs that.
    pub(super) fn unpack(&self, temporary: &Path, mode: Mode) -> Result<UnpackedInput, Error> {
        let options =
            input::InputOptions { temporary: temporary.to_owned(), ..self.unpacking.clone() };
        let progress = Progress::start(mode, "unpacking the backup");
        let report = |done, total: Option<u64>| {
            if let Some(total) = total {
                progress.set_total_bytes(total);
            }
            progress.set_position(done);
        };
        let opened = open_input(&self.path, &options, &environment(), &report);
        let (mut input, choice) = opened.map_err(|error| {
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
        WalChoice::Configured.apply(&mut input, mode);
        if let Some(text) = input.describe_configured_wal() {
            tracing::info!(backup = input.name(), "{text}");
        }
        input.log_warnings();
        Ok(input)
    }

    /// Adds the next step, and replaces the temporary paths, which are gone by the time it is read.
    ///
    /// `copy` is the data directory that the backup was copied to.
    pub(super) fn explain(&self, error: Error, input: &UnpackedInput, copy: &Path) -> Error {
        // Do not blame the backup for a write error, such as a full disk.
        if server::is_write_error(&error) {
            return error;
        }
        let message = input.display(&replace_copy_path(&error.to_string(), copy, input.path()));
        match &error {
            Error::Backup(FromError::Source(CheckedInputError::Refused(refusal))) => {
                // A truncated snapshot has lost its hash, so it is checked as a plain database.
                if let Some(truncation) = describe_truncation(input.path()) {
                    return error.in_data(&self.path, input.display(&truncation));
                }
                let hint = if refusal.is_damage() {
                    salvage_hint(&self.path, None, &self.flags)
                } else {
                    "`ekutl snapshot restore` has the flags for such an input; serve its result"
                        .to_owned()
                };
                Error::DamagedBackup { message, hint }
            }
            Error::Backup(FromError::Source(CheckedInputError::UncommittedDelete { .. })) => {
                let hint = "to choose, run `ekutl snapshot restore` with --include-uncommitted=true or =false, \
                            and serve its result";
                Error::DamagedBackup { message, hint: hint.to_owned() }
            }
            _ => error.in_data(&self.path, message),
        }
    }
}

fn replace_copy_path(text: &str, copy: &Path, backup: &Path) -> String {
    let is_member = backup.is_dir() && !backup.join(layout::MEMBER).is_dir();
    let copy = if is_member { copy.join(layout::MEMBER) } else { copy.to_owned() };
    let copy = copy.display().to_string();
    let name = backup.display().to_string();
    let mut text = text.to_owned();
    if !backup.is_dir() {
        for member in [layout::UNFINISHED_MEMBER, layout::MEMBER] {
            text = text.replace(&format!("{copy}/{member}/snap/db"), &name);
        }
    }
    text.replace(&copy, &name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_name_the_backup() {
        let named = |text: &str, backup| {
            replace_copy_path(text, Path::new("/tmp/ekd-1-2"), Path::new(backup))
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
