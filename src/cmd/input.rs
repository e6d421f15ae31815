//! The command-line side of the input layer: its flags, progress bar and cleanup on a signal.

use std::cell::OnceCell;
use std::io::Write;
use std::ops::Deref;
use std::path::{Path, PathBuf};

use super::output::escape_controls;
use super::parser::NATIVE_ONLY;
use super::{Mode, Progress};
use crate::backup::{self, Environment};
use crate::base::os::signals::TerminationHook;
use crate::base::text::shell::quote_path;
use crate::cmd::output::{stderr, warn};
use crate::deployment::server_log::is_server_log;
use crate::format::input::encryption::Identities;
use crate::format::input::{self, Input, Options, Subject};
use crate::inspect;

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
    pub(crate) fn options(&self) -> Options {
        let default = Options::default();
        Options {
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

/// An input whose temporary files are also removed if a signal ends the process.
#[derive(Debug)]
pub(crate) struct Opened {
    input: Input,
    /// Present if the input is a continuous backup.
    pub(crate) backup: Option<backup::Choice>,
    _cleanup: Option<TerminationHook>,
}

impl Opened {
    /// Unpacks the chain's snapshot, if this is a continuous backup.
    pub(crate) fn chain_snapshot(&self, options: &Options) -> Result<Option<Self>, backup::Error> {
        let Some(choice) = &self.backup else { return Ok(None) };
        let input = choice.open_snapshot(options, &environment())?;
        // The hook of `self` removes the temporary files of every input.
        Ok(input.map(|input| Self { input, backup: None, _cleanup: None }))
    }
}

impl Deref for Opened {
    type Target = Input;

    fn deref(&self) -> &Input {
        &self.input
    }
}

/// Returns the variables that may configure S3.
pub(crate) fn environment() -> Environment {
    super::config::whole_environment()
        .filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)))
        .filter(|(_, value)| !value.is_empty())
        .collect()
}

/// Opens a path, a URL or a continuous backup, and shows a progress bar if that takes work.
///
/// Call it outside the async runtime, because a download blocks.
pub(crate) fn open(path: &Path, options: &Options, mode: Mode) -> Result<Opened, input::Error> {
    let opened = open_for_checks(path, options, mode)?;
    if let Some(omission) = opened.omission() {
        warn(format_args!("{}: {omission}", escape_controls(opened.name())));
    }
    Ok(opened)
}

/// Like [`open`], but leaves an omission to the checks that follow.
pub(crate) fn open_for_checks(
    path: &Path,
    options: &Options,
    mode: Mode,
) -> Result<Opened, input::Error> {
    let unpacking = OnceCell::new();
    let (input, choice) = backup::open_input(path, options, &environment(), &|done, total| {
        let (_, progress) = unpacking.get_or_init(|| {
            let cleanup = TerminationHook::install(input::remove_all_before_exit);
            (cleanup, Progress::start(mode, "unpacking"))
        });
        progress.set_total_bytes(total.unwrap_or(0));
        progress.set_position(done);
    })
    .map_err(|error| {
        if is_server_log(path) { input::Error::server_log(path.display()) } else { error }
    })?;
    let cleanup = unpacking.into_inner().map(|(cleanup, _)| cleanup);
    let name = escape_controls(input.name()).to_string();
    if let Some(choice) = &choice {
        let _ = writeln!(stderr(), "{name}: {choice}");
    } else if path.is_dir() && input.path() != path {
        // The user may have taken the directory for a member's current data.
        let _ = writeln!(stderr(), "reading the snapshot {name}");
    }
    // This is no error, because a log may have overwritten the start of a database.
    if mode == Mode::Native && is_server_log(input.path()) {
        warn(format_args!("{name} looks like a server log; read it with `ekutl logs`"));
    }
    if options.subject == Subject::Keys && inspect::is_of_another_program(input.path()) {
        return Err(input::Error::other_program(input.name()));
    }
    for warning in input.warnings() {
        warn(format_args!("{name}: {warning}"));
    }
    Ok(Opened { input, backup: choice, _cleanup: cleanup })
}

/// Warns if a reader of the input's database has to fall back on one meta page.
pub(crate) fn warn_about_lost_meta(input: &Input) {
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
pub(crate) fn damage_hint(input: &Input) -> String {
    let path = input.path();
    let name = quote_path(Path::new(input.name()));
    let doctor = format!("run `ekutl doctor {name}` to see what can be recovered");
    match describe_truncation(path) {
        Some(truncated) => format!("{truncated}; download it again, or {doctor}"),
        None => doctor,
    }
}
