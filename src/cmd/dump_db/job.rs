//! The validated settings of one `ek-dump-db` run.

use std::ffi::OsString;
use std::io::{self, IsTerminal};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::cli::{self, Command, Globals};
use super::format::Format;
use super::{DumpError, failure};
use crate::base::go::flags::{GoDuration, quoted};
use crate::cmd::Mode;
use crate::cmd::input::{self, Opened, WalChoice};
use crate::cmd::output::{Encoding, yield_locks_while_blocked};
use crate::format::data_dir::layout;
use crate::format::input::{InputOptions, InputSubject};
use crate::inspect::{Opening, database_path, expect_database};

/// The name under which the tool was started.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Name {
    Native,
    EtcdDumpDb,
    Bbolt,
}

/// The output format: text, or one JSON object per line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Text,
    Json,
}

/// The database to read, and how to open it and print it.
pub(super) struct Job {
    pub(super) name: Name,
    pub(super) form: Form,
    /// The encoding of [`Form::Json`].
    pub(super) encoding: Encoding,
    /// Whether stdout is a terminal.
    pub(super) is_terminal: bool,
    pub(super) opening: Opening,
    pub(super) path: PathBuf,
    /// `None` in compatibility mode, which unpacks nothing.
    pub(super) input: Option<Opened>,
}

/// Validates the arguments and unpacks the input.
pub(super) fn prepare(name: Name, globals: &Globals, command: &Command) -> Result<Job, DumpError> {
    let (_, arity) = command.shape();
    let args = command.args();
    if name == Name::EtcdDumpDb {
        etcd_arity(command, args)?;
    } else {
        arity.check(args.len()).map_err(DumpError::Message)?;
    }
    let form = match globals.write_out.as_str() {
        "" | "text" | "simple" => Form::Text,
        "json" | "ndjson" => Form::Json,
        other => {
            return Err(failure(format!(
                "unsupported output format {other:?}: text, json or ndjson"
            )));
        }
    };
    let given = args.first().map_or_else(|| Path::new(""), Path::new);
    let mut input = None;
    if name == Name::Native && !matches!(command, Command::Version(_) | Command::Completion(_)) {
        if given.as_os_str().is_empty() {
            return Err(failure(
                "the path is empty: expected a data directory, a db file or a saved snapshot",
            ));
        }
        let options = InputOptions { subject: InputSubject::Buckets, ..globals.input.options() };
        let opened = input::open(given, &options, WalChoice::Unused, Mode::Native)?;
        expect_database(opened.path())
            .map_err(|error| failure(opened.display(&error.to_string())))?;
        // `check` needs no warning, because it lists an invalid meta page among its findings.
        if !matches!(command, Command::Check(_)) {
            input::warn_about_lost_meta(&opened);
        }
        yield_locks_while_blocked();
        input = Some(opened);
    }
    let given = input.as_ref().map_or(given, |input| input.path());
    // bbolt does not look for a database inside a directory.
    if name == Name::Bbolt
        && given.is_dir()
        && !matches!(command, Command::Version(_) | Command::Completion(_))
    {
        let read = format!("read {}: is a directory", given.display());
        return Err(failure(match command {
            Command::Dump(_) => read,
            Command::Page(_) | Command::PageItem(_) => format!("read Page size: {read}"),
            _ => "invalid database".to_owned(),
        }));
    }
    // etcd-dump-db treats a path that ends in "db" as a file, and any other as a data directory.
    let path = match name {
        Name::EtcdDumpDb if !given.as_os_str().as_bytes().ends_with(b"db") => {
            given.join(layout::DATABASE)
        }
        Name::Bbolt => given.to_owned(),
        Name::EtcdDumpDb | Name::Native => database_path(given),
    };
    if !matches!(command, Command::Version(_) | Command::Completion(_)) && !path.exists() {
        let quoted = quoted(path.as_os_str().as_bytes());
        match name {
            Name::EtcdDumpDb => return Err(failure(format!("{quoted} does not exist"))),
            Name::Bbolt => {
                return Err(failure(format!("source database file {quoted} doesn't exist")));
            }
            // Go on, because opening the file reports the reason.
            Name::Native => {}
        }
    }
    let timeout = match (name, command) {
        (Name::Native, _) => globals.timeout.map(GoDuration::wait),
        // Upstream takes no lock for these commands, and waits for it in the others.
        (_, Command::ScanKeys(_) | Command::Page(_) | Command::PageItem(_) | Command::Dump(_)) => {
            None
        }
        (Name::EtcdDumpDb, Command::ListBucket(_) | Command::IterateBucket(_)) => {
            globals.timeout.map(GoDuration::wait)
        }
        _ => Some(Duration::ZERO),
    };
    let temporary = std::env::temp_dir();
    let opening = Opening { no_mmap: globals.no_mmap, timeout, temporary };
    let encoding = if globals.write_out == "ndjson" { Encoding::Plain } else { Encoding::Etcd };
    Ok(Job { name, form, encoding, is_terminal: io::stdout().is_terminal(), opening, path, input })
}

fn etcd_arity(command: &Command, args: &[OsString]) -> Result<(), DumpError> {
    let (_, arity) = command.shape();
    let wanted = match arity {
        cli::Arity::AtLeast(want) if args.len() < want => "at least 1 argument".to_owned(),
        cli::Arity::Exactly(want) if args.len() != want => format!("{want} arguments"),
        _ => return Ok(()),
    };
    let got: Vec<_> = args.iter().map(|arg| arg.to_string_lossy()).collect();
    Err(failure(format!("Must provide {wanted} (got [{}])", got.join(" "))))
}

impl Job {
    pub(super) fn is_native(&self) -> bool {
        self.name == Name::Native
    }

    /// Returns the upstream message in compatibility mode, and ours in native mode.
    pub(super) fn fail(
        &self,
        compat: impl Into<String>,
        native: impl FnOnce() -> String,
    ) -> DumpError {
        failure(if self.is_native() { native() } else { compat.into() })
    }

    /// Like [`Job::fail`], but starts our message with the path.
    pub(super) fn fail_of_file(
        &self,
        compat: impl Into<String>,
        native: impl FnOnce() -> String,
    ) -> DumpError {
        self.fail(compat, || format!("{}: {}", self.path.display(), native()))
    }

    pub(super) fn format(&self, flag: &str, name: &str) -> Result<Format, DumpError> {
        Format::named(name).map_err(|compat| {
            self.fail(compat, || {
                format!("--{flag} {name}: expected auto, ascii-encoded, hex, bytes or redacted")
            })
        })
    }

    /// Replaces the temporary path of an unpacked input with its name.
    pub(super) fn display(&self, text: impl ToString) -> String {
        let text = text.to_string();
        self.input.as_ref().map(|input| input.display(&text)).unwrap_or(text)
    }

    /// Returns the path of the database for use in output.
    pub(super) fn shown_path(&self) -> PathBuf {
        let name = self.input.as_ref().and_then(|input| input.name_of(&self.path));
        name.unwrap_or_else(|| self.path.clone())
    }
}

impl Name {
    pub(super) fn mode(self) -> Mode {
        if self == Self::Native { Mode::Native } else { Mode::Compat }
    }
}
