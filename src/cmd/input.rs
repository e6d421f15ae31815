//! The command-line side of the input layer: its flags, its progress bar, and the search for a
//! member's WAL.

use std::cell::OnceCell;
use std::io::Write;
use std::ops::Deref;
use std::path::{Path, PathBuf};

use super::output::escape_controls;
use super::parser::NATIVE_ONLY;
use super::{Mode, Progress};
use crate::backup::{self, StorageEnvironment};
use crate::base::text::shell::quote_path;
use crate::cmd::output::{stderr, warn, write_note};
use crate::deployment::server_log::is_server_log;
use crate::deployment::{configured_wal, settings_of};
use crate::format::input::encryption::Identities;
use crate::format::input::{self, InputOptions, InputSubject, SeparateWal, UnpackedInput};
use crate::inspect::{self, Opening};
use crate::recovery;

// The flags that control unpacking. A doc comment here would replace the tool's description.
#[derive(Debug, Clone, Default, PartialEq, Eq, clap::Args)]
pub(crate) struct InputArgs {
    /// File or directory to read inside an archive
    #[arg(long, global = true, value_name = "path", help_heading = NATIVE_ONLY)]
    pub(crate) archive_path: Option<PathBuf>,
    /// Largest unpacked size to accept (default 128GiB)
    #[arg(long, global = true, value_name = "size", value_parser = parse_size, help_heading = NATIVE_ONLY)]
    pub(crate) max_unpacked_size: Option<u64>,
    /// Most archive entries to accept (default 100000)
    #[arg(long, global = true, value_name = "uint", help_heading = NATIVE_ONLY)]
    pub(crate) max_archive_entries: Option<u64>,
    /// age key file for an encrypted backup; repeatable (default $ETCDKIT_IDENTITY_FILE)
    #[arg(long, global = true, value_name = "file", help_heading = NATIVE_ONLY)]
    pub(crate) identity: Vec<PathBuf>,
}

// `--identity` for a command that has no other flag of `InputArgs`.
#[derive(Debug, clap::Args)]
pub(crate) struct IdentityArgs {
    /// age key file for an encrypted backup; repeatable (default $ETCDKIT_IDENTITY_FILE)
    #[arg(long, value_name = "file")]
    pub(crate) identity: Vec<PathBuf>,
}

/// Returns the identities in `files`, or those that the environment names if there is no file.
pub(crate) fn identities(files: &[PathBuf]) -> Identities {
    let default = || super::config::variable("ETCDKIT_IDENTITY_FILE").map(PathBuf::from);
    Identities::new(if files.is_empty() { Vec::from_iter(default()) } else { files.to_vec() })
}

impl InputArgs {
    pub(crate) fn options(&self) -> InputOptions {
        let default = InputOptions::default();
        InputOptions {
            select: self.archive_path.clone(),
            max_bytes: self.max_unpacked_size.unwrap_or(default.max_bytes),
            max_entries: self.max_archive_entries.unwrap_or(default.max_entries),
            identities: identities(&self.identity),
            ..default
        }
    }
}

/// Parses a size such as `4096`, `500MB` or `200GiB`.
pub(crate) fn parse_size(text: &str) -> Result<u64, String> {
    crate::base::text::size::parse(text).ok_or_else(|| crate::base::text::size::EXPECTED.to_owned())
}

/// Where a command gets a WAL that is outside the data directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WalChoice<'a> {
    /// The command reads no WAL, or has other settings than those of this machine.
    Unused,
    Configured,
    Given(&'a Path),
}

impl<'a> WalChoice<'a> {
    /// A flag overrides the node's settings.
    pub(crate) fn of(flag: Option<&'a Path>) -> Self {
        flag.map_or(Self::Configured, Self::Given)
    }

    pub(crate) fn apply(self, input: &mut UnpackedInput, mode: Mode) {
        let wal = match self {
            Self::Given(path) => {
                Some(SeparateWal { directory: path.to_owned(), configured_in: None })
            }
            Self::Configured if mode == Mode::Native && !input.is_unpacked() => {
                configured_wal(input.path(), settings_of)
            }
            Self::Configured | Self::Unused => None,
        };
        if let Some(wal) = wal {
            input.set_wal(wal);
        }
    }
}

/// An input whose temporary files are also removed if a signal ends the process.
#[derive(Debug)]
pub(crate) struct Opened {
    input: UnpackedInput,
    /// Present if the input is a continuous backup.
    pub(crate) backup: Option<backup::ChosenChain>,
}

impl Opened {
    /// Takes `path` as it is, for a command that changes it or that imitates etcd's tool.
    pub(crate) fn plain(path: &Path, wal: WalChoice<'_>, mode: Mode) -> Self {
        let mut input = UnpackedInput::plain(path);
        wal.apply(&mut input, mode);
        Self { input, backup: None }
    }

    /// Returns what the readers of the data take.
    pub(crate) fn files<'a>(&'a self, opening: &'a Opening) -> recovery::RecoveryInput<'a> {
        recovery::RecoveryInput { path: self.path(), wal_dir: self.wal_dir(), opening }
    }

    /// Returns the path to show in a report.
    pub(crate) fn shown_path(&self) -> PathBuf {
        self.name_of(self.path()).unwrap_or_else(|| self.path().to_owned())
    }

    /// Says that the WAL comes from the node's settings, if it does.
    pub(crate) fn note_configured_wal(&self) {
        if let Some(text) = self.describe_configured_wal() {
            write_note(text);
        }
    }

    /// Unpacks the chain's snapshot, if this is a continuous backup.
    pub(crate) fn chain_snapshot(
        &self,
        options: &InputOptions,
    ) -> Result<Option<Self>, backup::Error> {
        let Some(choice) = &self.backup else { return Ok(None) };
        let input = choice.open_snapshot(options, &environment())?;
        Ok(input.map(|input| Self { input, backup: None }))
    }
}

impl Deref for Opened {
    type Target = UnpackedInput;

    fn deref(&self) -> &UnpackedInput {
        &self.input
    }
}

/// Returns the variables that may configure S3.
pub(crate) fn environment() -> StorageEnvironment {
    super::config::whole_environment()
        .filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)))
        .filter(|(_, value)| !value.is_empty())
        .collect()
}

/// Opens a path, a URL or a continuous backup, and shows a progress bar if that takes work.
///
/// Call it outside the async runtime, because a download blocks.
pub(crate) fn open(
    path: &Path,
    options: &InputOptions,
    wal: WalChoice<'_>,
    mode: Mode,
) -> Result<Opened, input::Error> {
    // Look up a configured WAL only for a directory. Only the checks give a WAL to a database file.
    let wal = if wal == WalChoice::Configured && !path.is_dir() { WalChoice::Unused } else { wal };
    let opened = open_for_checks(path, options, wal, mode)?;
    opened.note_configured_wal();
    if let Some(omission) = opened.omission() {
        warn(format_args!("{}: {omission}", escape_controls(opened.name())));
    }
    Ok(opened)
}

/// Like [`open`], but leaves an omission and the note on the WAL to the checks that follow.
pub(crate) fn open_for_checks(
    path: &Path,
    options: &InputOptions,
    wal: WalChoice<'_>,
    mode: Mode,
) -> Result<Opened, input::Error> {
    let unpacking = OnceCell::new();
    let (mut input, choice) = backup::open_input(path, options, &environment(), &|done, total| {
        let progress = unpacking.get_or_init(|| Progress::start(mode, "unpacking"));
        progress.set_total_bytes(total.unwrap_or(0));
        progress.set_position(done);
    })
    .map_err(|error| {
        if is_server_log(path) { input::Error::server_log(path.display()) } else { error }
    })?;
    wal.apply(&mut input, mode);
    drop(unpacking);
    let name = escape_controls(input.name()).to_string();
    if let Some(choice) = &choice {
        let _ = writeln!(stderr(), "{name}: {choice}");
    } else if path.is_dir() && input.path() != path && !input.is_narrowed_to_snapshot() {
        // Say that a snapshot is read, because the user may have taken the directory for a member's
        // current data.
        let _ = writeln!(stderr(), "reading the snapshot {name}");
    }
    // Only warn, because a log may have overwritten the start of a database.
    if mode == Mode::Native && is_server_log(input.path()) {
        warn(format_args!("{name} looks like a server log; read it with `ekutl logs`"));
    }
    if matches!(options.subject, InputSubject::Keys | InputSubject::Member)
        && inspect::is_of_another_program(input.path())
    {
        return Err(input::Error::other_program(input.name()));
    }
    for warning in input.warnings() {
        warn(format_args!("{name}: {warning}"));
    }
    Ok(Opened { input, backup: choice })
}

/// Warns if a reader of the input's database has to fall back on one meta page.
pub(crate) fn warn_about_lost_meta(input: &UnpackedInput) {
    if let Some(lost) = inspect::LostMeta::find(input.path()) {
        warn(input.display(&lost.to_string()));
    }
}

/// Describes `file` if it is a truncated database.
pub(crate) fn describe_truncation(file: &Path) -> Option<String> {
    let (expected, found) = inspect::truncation(file)?;
    Some(format!("{} is truncated: expected {expected} bytes, found {found}", file.display()))
}

/// Returns the next step for an input that turned out to be damaged.
pub(crate) fn damage_hint(input: &UnpackedInput) -> String {
    let path = input.path();
    let name = quote_path(Path::new(input.name()));
    let doctor = format!("run `ekutl doctor {name}` to see what can be recovered");
    match describe_truncation(path) {
        Some(truncated) => format!("{truncated}; download it again, or {doctor}"),
        None => doctor,
    }
}
