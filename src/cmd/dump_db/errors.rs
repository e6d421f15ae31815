//! The errors of `ek-dump-db`, formatted for each name that it runs under.

use std::io;
use std::time::SystemTime;

use super::Name;
use super::cli::{BBOLT, Bbolt, Command, DumpDb, NATIVE};
use crate::base::go::flags::GoDuration;
use crate::cmd::compat::go_log::log_date;
use crate::cmd::input::damage_hint;
use crate::cmd::output::{escape_controls, write_stderr};
use crate::cmd::parser;
use crate::cmd::{Error, Exit};
use crate::format::input::{self, UnpackedInput};
use crate::inspect::OpenError;
use crate::inspect::db::{BoltError, PageError, Problems};

#[derive(Debug, thiserror::Error)]
pub(super) enum DumpError {
    #[error(transparent)]
    Open(#[from] OpenError),
    #[error(transparent)]
    Bolt(#[from] BoltError),
    #[error(transparent)]
    Page(#[from] PageError),
    #[error(transparent)]
    Input(#[from] input::Error),
    #[error("writing to stdout: {0}")]
    Write(io::Error),
    #[error("{0}")]
    Message(String),
    /// A message, and the command that gives the answer.
    #[error("{text}")]
    WithHint { text: String, hint: String },
    /// The command finished and has already printed the damage that it found.
    #[error("{0}")]
    Found(String),
}

impl From<io::Error> for DumpError {
    fn from(error: io::Error) -> Self {
        Self::Write(error)
    }
}

pub(super) fn failure(text: impl Into<String>) -> DumpError {
    DumpError::Message(text.into())
}

/// Fails if a walk that has printed its result found damage.
pub(super) fn expect_no_problems(problems: &Problems) -> Result<(), DumpError> {
    if problems.is_empty() {
        return Ok(());
    }
    Err(DumpError::Found(format!("the database is damaged, so rows may be missing:\n{problems}")))
}

pub(super) fn report(
    name: Name,
    command: &Command,
    fail: DumpError,
    timeout: Option<GoDuration>,
    input: Option<&UnpackedInput>,
) -> Exit {
    let (word, arity) = command.shape();
    let is_usage =
        matches!(fail, DumpError::Message(_)) && arity.check(command.args().len()).is_err();
    let error = match fail {
        DumpError::Write(error) => Error::from(error),
        DumpError::Input(ref error) => {
            Error::from(error.diagnostic()).with_compat_text(upstream_message(command, &fail))
        }
        DumpError::Open(ref error) if error.is_timeout() => {
            Error::new(format_args!("{fail} after {}", timeout.unwrap_or_default()))
                .hint("omit --timeout to read the database while the server runs")
                .with_compat_text(upstream_message(command, &fail))
        }
        _ => Error::new(&fail)
            .hints(hint(command, &fail, input))
            .with_compat_text(upstream_message(command, &fail)),
    };
    let mode = name.mode();
    if error.is_silent() {
        return error.exit(mode);
    }
    let text = error.render(mode);
    write_stderr(&match name {
        Name::Native if is_usage => {
            parser::usage_error::<DumpDb>(word, &text, mode, &NATIVE).stderr
        }
        Name::Native => {
            let text = input.map(|input| input.display(&text)).unwrap_or(text);
            format!("ek-dump-db: {}\n", escape_controls(&text))
        }
        Name::EtcdDumpDb => format!("{} {text}\n", log_date(SystemTime::now())),
        Name::Bbolt => parser::usage_error::<Bbolt>(word, &text, mode, &BBOLT).stderr,
    });
    error.exit(mode)
}

/// Returns the next step to suggest in native mode.
fn hint(command: &Command, fail: &DumpError, input: Option<&UnpackedInput>) -> Option<String> {
    // Suggest no repair for a command that takes a page ID, because a wrong ID is not damage.
    let takes_page_id =
        matches!(command, Command::Dump(_) | Command::Page(_) | Command::PageItem(_));
    match fail {
        DumpError::WithHint { hint, .. } => Some(hint.clone()),
        DumpError::Open(OpenError::Bolt(_)) => input.map(damage_hint),
        DumpError::Bolt(_) | DumpError::Found(_) if !takes_page_id => input.map(damage_hint),
        _ => None,
    }
}

fn upstream_message(command: &Command, fail: &DumpError) -> String {
    let text = match fail {
        DumpError::Open(error) if error.is_timeout() => "timeout".to_owned(),
        DumpError::Open(OpenError::Bolt(BoltError::NoMeta { .. } | BoltError::Empty { .. })) => {
            match command {
                // Upstream checks only the magic number of page 0.
                Command::ScanKeys(_) => {
                    "failed to read page and HWM size: the Meta Page has wrong \
                                         (unexpected) magic"
                }
                _ => "invalid database",
            }
            .to_owned()
        }
        other => return other.to_string(),
    };
    match command {
        Command::ListBucket(_) | Command::IterateBucket(_) => {
            format!("failed to open bolt DB {text}")
        }
        _ => text,
    }
}
