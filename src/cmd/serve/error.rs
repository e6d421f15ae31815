//! Why the server did not start or stopped, and what to do about it.

use std::ffi::OsStr;
use std::io;
use std::path::{Path, PathBuf};

use super::background::help::control_command;
use super::data_dir::{is_named_like_seed, suggest_flag};
use crate::base::diagnostic::Diagnostic;
use crate::base::go::flags::quoted;
use crate::base::text::shell::quote_path;
use crate::base::tls;
use crate::cmd::compat::go_error;
use crate::deployment::local_cluster;
use crate::deployment::server_config::closest;
use crate::deployment::server_config::image::bitnami::ROOT_PASSWORD;
use crate::format::data_dir::INSTANCE_FILE;
use crate::format::input;
use crate::server::{self, DirectoryRefused, FromError, ListenAddress};

#[derive(Debug, thiserror::Error)]
pub(super) enum Error {
    /// Go's message, which scripts match on.
    #[error("listen {} {address}: bind: {}", address.network(), go_error(source))]
    Bind { address: ListenAddress, source: io::Error, owner_hint: Option<String> },
    #[error(
        "the open file limit is {limit}, and the server needs more than {}; raise it with \
         `ulimit -n`",
        server::RESERVED_FILES
    )]
    FileLimit { limit: u64 },
    #[error("cannot start a thread: {0}")]
    Thread(io::Error),
    #[error("cannot create a temporary directory: {0}")]
    TempDir(io::Error),
    #[error("cannot write the {kind} {}: {source}", path.display())]
    ReadyFile { kind: &'static str, path: PathBuf, source: io::Error },
    #[error("the directory of the server was removed or replaced")]
    DirectoryLost,
    #[error("cannot detach the server: {0}")]
    Detach(io::Error),
    #[error("{}: {}", program.display(), go_error(source))]
    Command { program: PathBuf, source: io::Error },
    /// The data has auth enabled, but the JWT keys are unusable.
    #[error("{0}")]
    TokenKeys(String),
    #[error("--data-dir {} is not a directory", .0.display())]
    NotDirectory(PathBuf),
    /// A flag is invalid, or conflicts with another flag or with the instance.
    #[error("{0}")]
    Flags(String),
    #[error(transparent)]
    Cluster(#[from] local_cluster::Error),
    #[error("{0}")]
    Seed(String),
    #[error(
        "--auto-auth applies only to a new store, and this one has authentication disabled; \
         remove the flag or pass --auto-auth=false, and enable authentication in the running server"
    )]
    AuthDisabled,
    #[error(
        "--auto-auth applies only to a new store, and root's password in this one is unknown; \
         remove the flag or pass --auto-auth=false, and log in with that password"
    )]
    UnknownLogin,
    #[error("cannot write {INSTANCE_FILE}: {0}")]
    Record(io::Error),
    #[error("cannot enable authentication with {ROOT_PASSWORD}: {0}")]
    RootPassword(server::Refused),
    /// The start failed, and this user cannot write the data directory.
    #[error("{message}")]
    Unwritable { message: String, hint: String },
    #[error("cannot set up TLS: {0}")]
    Tls(#[from] tls::Error),
    /// A file in `directory`, which an earlier start has generated, is unusable.
    #[error("cannot set up TLS: {source}")]
    GeneratedTls { source: tls::Error, directory: PathBuf },
    #[error(transparent)]
    Input(#[from] input::Error),
    #[error(transparent)]
    Backup(#[from] FromError),
    #[error(transparent)]
    Server(#[from] server::Error),
    /// The keys of a backup could be wrong.
    #[error("{message}")]
    DamagedBackup { message: String, hint: String },
    /// The data cannot be opened. `damaged` is the path to diagnose, if its contents are at fault.
    #[error("{message}")]
    Data { message: String, damaged: Option<PathBuf> },
}

impl Error {
    /// Attributes the error to `input`, the path that the user named.
    pub(super) fn in_data(&self, input: &Path, message: String) -> Self {
        Self::Data { message, damaged: self.is_damage().then(|| input.to_owned()) }
    }

    /// Converts a failure to load the TLS files. `generated` is the directory of those that `ekd` wrote.
    pub(super) fn from_tls(source: tls::Error, generated: Option<PathBuf>) -> Self {
        use tls::Error::{KeyMismatch, NoPem, UnsupportedKey, Unusable};
        let (NoPem { file, .. }
        | Unusable { file, .. }
        | UnsupportedKey { file }
        | KeyMismatch { key: file, .. }) = &source
        else {
            return Self::Tls(source);
        };
        match generated.filter(|directory| file.starts_with(directory)) {
            Some(directory) => Self::GeneratedTls { source, directory },
            None => Self::Tls(source),
        }
    }

    /// Returns whether another process has the address, the ready file or the PID file.
    pub(super) fn is_in_use(&self) -> bool {
        match self {
            Self::Bind { source, .. } => source.kind() == io::ErrorKind::AddrInUse,
            Self::ReadyFile { source, .. } => source.kind() == io::ErrorKind::ResourceBusy,
            _ => false,
        }
    }

    fn is_damage(&self) -> bool {
        use server::Error::{Database, Open, Snap, Store};
        let first: &(dyn std::error::Error + 'static) = self;
        let is_system_error = std::iter::successors(Some(first), |error| error.source())
            .any(|error| error.downcast_ref().and_then(io::Error::raw_os_error).is_some());
        if is_system_error {
            return false;
        }
        match self {
            Self::Server(server::Error::Refused(reason)) => !matches!(
                reason,
                DirectoryRefused::Voters { .. }
                    | DirectoryRefused::Removed { .. }
                    | DirectoryRefused::UncommittedDelete { .. }
                    | DirectoryRefused::V2 { .. }
                    | DirectoryRefused::Newer { .. }
                    | DirectoryRefused::NewerCluster { .. }
            ),
            Self::Server(error) if error.is_locked() => false,
            Self::Server(error) => matches!(error, Database(_) | Store(_) | Open(_) | Snap(_)),
            Self::Backup(error) => !matches!(
                error,
                FromError::InUse { .. } | FromError::Changed { .. } | FromError::Cluster(_)
            ),
            _ => false,
        }
    }

    /// Returns the message, with what the user can do next.
    pub(super) fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Input(error) => error.diagnostic(),
            Self::Bind { owner_hint, .. } => {
                Diagnostic::new(self).hints(owner_hint).hints(self.hint())
            }
            _ => Diagnostic::new(self).hints(self.hint()),
        }
    }

    fn hint(&self) -> Option<String> {
        match self {
            Self::Bind { source, .. } if source.kind() == io::ErrorKind::AddrInUse => Some(
                "stop the other server, or choose another address with --port or \
                 --listen-client-urls; a second server also needs its own --name or --data-dir"
                    .to_owned(),
            ),
            Self::TempDir(_) => Some("set TMPDIR to a writable directory".to_owned()),
            Self::GeneratedTls { directory, .. } => Some(format!(
                "run `rm -r {}`, and the next start generates new certificates; clients then need \
                 the new files",
                quote_path(directory)
            )),
            Self::Unwritable { hint, .. } | Self::DamagedBackup { hint, .. } => Some(hint.clone()),
            Self::Cluster(error) => error.hint(),
            Self::NotDirectory(path) => suggest_flag(path),
            Self::Data { damaged: Some(path), .. } if is_named_like_seed(path) => {
                suggest_flag(path)
            }
            Self::Data { damaged: Some(path), .. } => Some(format!(
                "run `ekutl doctor {}` to see what is damaged and how to recover",
                quote_path(path)
            )),
            _ => None,
        }
    }
}

/// Describes a first argument that is probably meant as a command.
pub(super) fn unknown_command(word: &OsStr) -> Option<Diagnostic> {
    let is_word =
        |word: &&str| word.starts_with(char::is_alphabetic) && !word.contains(['.', '/', '=']);
    let word = word.to_str().filter(is_word).filter(|word| !Path::new(word).exists())?;
    let hint = match word {
        "clean" | "destroy" | "delete" | "remove" | "prune" => {
            "`ekd rm` stops an instance and deletes its data".to_owned()
        }
        "db" | "dump" | "backup" => {
            "`ekctl snapshot save FILE` saves the data, and `ekd rm` deletes it".to_owned()
        }
        "seed" | "restore" | "rollback" => "did you mean `ekd reset`?".to_owned(),
        "log" => "did you mean `ekd logs`?".to_owned(),
        "up" => "did you mean `ekd start`?".to_owned(),
        "down" => "did you mean `ekd stop`?".to_owned(),
        _ => {
            let ekd = super::help::command();
            match closest(word, ekd.get_subcommands().map(clap::Command::get_name)) {
                Some(similar) => format!("did you mean `ekd {similar}`?"),
                None => "`ekd -h` lists the commands".to_owned(),
            }
        }
    };
    Some(Diagnostic::new(format!("unknown command {word:?}")).hint(hint))
}

/// Describes an argument that is not a flag.
pub(super) fn stray_argument(arg: &OsStr) -> String {
    let text = format!("{} is not a valid flag", quoted(arg.as_encoded_bytes()));
    let hint = match arg.to_str() {
        Some(name) if name == "start" || control_command(name).is_some() => {
            Some(format!("the command comes first: ekd {name} [OPTIONS]"))
        }
        _ => suggest_flag(arg.as_ref()),
    };
    Diagnostic::new(text).hints(hint).to_string()
}
