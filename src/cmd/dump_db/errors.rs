//! The errors of `ek-dump-db`, formatted for each name that it runs under.

use std::io::{self, Write};
use std::time::SystemTime;

use super::Name;
use super::cli::{BBOLT, Bbolt, Command, DumpDb, OURS};
use crate::cmd::compat::cobra;
use crate::cmd::compat::go_flags::GoDuration;
use crate::cmd::compat::go_log::log_date;
use crate::cmd::input::damage_hint;
use crate::cmd::output::{escape_controls, stderr};
use crate::cmd::{Exit, Mode};
use crate::input::{self, Input};
use crate::inspect::OpenError;
use crate::inspect::db::{BoltError, PageError};

#[derive(Debug, thiserror::Error)]
pub(super) enum Fail {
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
    /// The command finished and has already printed the damage that it found.
    #[error("{0}")]
    Found(String),
}

impl From<io::Error> for Fail {
    fn from(error: io::Error) -> Self {
        Self::Write(error)
    }
}

pub(super) fn failure(text: impl Into<String>) -> Fail {
    Fail::Message(text.into())
}

pub(super) fn report(
    name: Name,
    command: &Command,
    fail: &Fail,
    timeout: Option<GoDuration>,
    input: Option<&Input>,
) -> Exit {
    if let Fail::Write(error) = fail
        && error.kind() == io::ErrorKind::BrokenPipe
    {
        // Exit as if killed by SIGPIPE.
        return Exit::Status(128 + 13);
    }
    let mut stderr = stderr();
    let (word, _) = command.shape();
    let _ = match name {
        Name::Ours => match fail {
            Fail::Message(text) if command.shape().1.check(command.args().len()).is_err() => {
                let message = cobra::usage_error::<DumpDb>(word, text, Mode::Native, &OURS);
                stderr.write_all(message.stderr.as_bytes())
            }
            Fail::Open(error) if error.is_timeout() => {
                let waited = timeout.unwrap_or_default();
                writeln!(
                    stderr,
                    "ek-dump-db: {fail} after {waited}\n\
                     hint: omit --timeout to read the database while the server runs"
                )
            }
            _ => {
                let mut text = fail.to_string();
                text.extend(hint(command, fail, input).map(|hint| format!("\nhint: {hint}")));
                let text = input.map(|input| input.display(&text)).unwrap_or(text);
                writeln!(stderr, "ek-dump-db: {}", escape_controls(&text))
            }
        },
        Name::EtcdDumpDb => {
            writeln!(stderr, "{} {}", log_date(SystemTime::now()), upstream_message(command, fail))
        }
        Name::Bbolt => {
            let text = upstream_message(command, fail);
            let message = cobra::usage_error::<Bbolt>(word, &text, Mode::Compat, &BBOLT);
            stderr.write_all(message.stderr.as_bytes())
        }
    };
    Exit::Error
}

/// Returns the next step to suggest in native mode.
fn hint(command: &Command, fail: &Fail, input: Option<&Input>) -> Option<String> {
    match fail {
        Fail::Input(error) => error.hint(),
        Fail::Open(OpenError::Bolt(_)) => input.map(damage_hint),
        // A wrong page ID from the user is not damage.
        _ if matches!(command, Command::Dump(_) | Command::Page(_) | Command::PageItem(_)) => None,
        Fail::Bolt(_) | Fail::Found(_) => input.map(damage_hint),
        _ => None,
    }
}

fn upstream_message(command: &Command, fail: &Fail) -> String {
    let text = match fail {
        Fail::Open(error) if error.is_timeout() => "timeout".to_owned(),
        Fail::Open(OpenError::Bolt(BoltError::NoMeta { .. } | BoltError::Empty { .. })) => {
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
