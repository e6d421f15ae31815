//! Why a background server cannot be started, found or stopped.

use std::io;
use std::path::{Path, PathBuf};

use nix::unistd::Pid;

use super::neighbors;
use super::paths::is_stream;
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::{quote, quote_path};
use crate::cmd::compat::go_error;
use crate::deployment::server_config::image::default_data_dir;
use crate::format::data_dir::layout;

pub(in crate::cmd::serve) const FORGET: &str =
    "to drop the remembered settings, add --forget, and pass the flags that you still need";

#[derive(Debug, thiserror::Error)]
pub(super) enum Error {
    #[error("{}: {}", path.display(), go_error(source))]
    Io { path: PathBuf, source: io::Error },
    #[error(transparent)]
    Server(crate::server::Error),
    #[error("{0}")]
    Flags(String),
    #[error("no server is running in {}", .0.display())]
    NotRunning(PathBuf),
    #[error("no server is running in {}", .0.display())]
    NothingToRestart(PathBuf),
    #[error("there is no instance {word:?} in this directory")]
    NoInstance { word: String, is_listed: bool },
    #[error("cannot find the list of instances: this user has no HOME or XDG_STATE_HOME")]
    NoIndex,
    #[error("{} is not an instance of `ekd start` or `ekd cluster`; nothing was deleted", .0.display())]
    NotAnInstance(PathBuf),
    #[error(
        "{} has data that is not recorded as created by `ekd start` or `ekd cluster`; nothing was deleted",
        .0.display()
    )]
    Adopted(PathBuf),
    #[error(
        "--name {name} means {name}.etcd, but a variable selects {}; choose one with --data-dir",
        directory.display()
    )]
    Ambiguous { name: String, directory: PathBuf },
    #[error(
        "{} has a temporary server, but `ekd rm` would delete the stored instance of that name; nothing was deleted",
        .0.display()
    )]
    Borrowed(PathBuf),
    #[error("{} holds a cluster", .0.display())]
    Cluster(PathBuf),
    #[error("{} is a link; nothing was deleted", link.display())]
    Link { link: PathBuf, target: PathBuf },
    #[error("{} holds a member of a larger cluster, or a store that cannot be read; nothing was deleted", .0.display())]
    NotOneMember(PathBuf),
    #[error("only a variable names {}, so --force does not apply; nothing was deleted", .0.display())]
    ForcedByVariable(PathBuf),
    #[error("there is no instance in {}", .0.display())]
    NothingToReset(PathBuf),
    #[error("the command deletes data, and cannot ask without a terminal")]
    NeedsYes,
    #[error("nothing was deleted")]
    Declined,
    #[error("the running server has loaded {}, which {reason}", input.display())]
    OutdatedBackup { directory: PathBuf, input: PathBuf, reason: &'static str },
    #[error("cannot restart the server in {}: it or its directory belongs to another user", .0.display())]
    OtherUser(PathBuf),
    #[error("cannot restart the server in {}: an earlier release has started it", directory.display())]
    UnknownStart { directory: PathBuf },
    #[error(
        "cannot restart the server in {}: cannot open its temporary directory {path}: {}",
        directory.display(),
        go_error(source)
    )]
    NoTemporaryDir { directory: PathBuf, path: String, source: io::Error },
    #[error("cannot run the new server: {0}")]
    Spawn(io::Error),
    #[error("there is no log file at {}", .0.display())]
    NoLog(PathBuf),
    #[error("{} is in use by process {pid}", directory.display())]
    InUse { directory: PathBuf, pid: i32 },
    #[error(
        "the server in {} runs with other settings:\n  {}",
        directory.display(),
        differences.join("\n  ")
    )]
    OtherSettings { directory: PathBuf, differences: Vec<String>, remedy: Remedy },
    #[error("{} is in use by a process that `ekd start` did not start here", .0.display())]
    Foreign(PathBuf),
    #[error("the server in {} runs in a container, as process {pid}", directory.display())]
    InContainer { directory: PathBuf, pid: Pid },
    #[error("the server in {} is still starting or stopping", .0.display())]
    Unsettled(PathBuf),
    #[error("the server is process {0}, but it does not answer")]
    Unresponsive(Pid),
    #[error("cannot signal process {pid}: {}", source.desc())]
    Signal { pid: Pid, source: nix::Error },
    #[error("process {0} has not stopped yet")]
    StillRunning(Pid),
    #[error("{} is not a PID file", .0.display())]
    NotPidFile(PathBuf),
    #[error("the value of {0} has a line break; use `-w sh`")]
    LineBreak(String),
}

/// How a running server can get other settings.
#[derive(Debug)]
pub(super) enum Remedy {
    Restart,
    /// Holds the hint.
    Reset(String),
    Stop,
}

pub(super) fn at(path: &Path) -> impl FnOnce(io::Error) -> Error {
    move |source| Error::Io { path: path.to_owned(), source }
}

/// Returns the hint for a server that `ekd restart` cannot replace.
pub(super) fn start_anew(directory: &Path) -> String {
    let directory = quote_path(directory);
    format!("stop it with `ekd stop --data-dir {directory}`, and start it again with its flags")
}

/// Names the instances that the user may mean instead of `directory`, or else adds `hint`.
fn hint_unless_near(diagnostic: Diagnostic, directory: &Path, hint: &str) -> Diagnostic {
    let hints = neighbors::hints(directory);
    if hints.is_empty() { diagnostic.hint(hint) } else { diagnostic.hints(hints) }
}

impl Error {
    /// Returns the message, with what the user can do next.
    pub(super) fn diagnostic(&self) -> Diagnostic {
        let diagnostic = Diagnostic::new(self);
        match self {
            Self::NotRunning(directory) | Self::NothingToReset(directory) => hint_unless_near(
                diagnostic,
                directory,
                "run `ekd start`, or select an instance with --data-dir or --name",
            ),
            Self::OtherSettings { remedy: Remedy::Reset(hint), .. } => diagnostic.hint(hint),
            Self::OtherSettings { remedy: Remedy::Restart, .. } => diagnostic
                .hint("to change them, repeat the command with `restart` in place of `start`")
                .hint("a second server needs its own --port, and its own --name or --data-dir"),
            Self::InUse { directory, .. } | Self::OtherSettings { directory, .. } => diagnostic
                .hint(format!("to replace it, run `ekd stop --data-dir {}`", quote_path(directory)))
                .hint("a second server needs its own --port, and its own --name or --data-dir"),
            Self::NoInstance { word, is_listed: false } => diagnostic
                .hints(neighbors::hints(default_data_dir(word).as_ref()))
                .hint(format!("`ekd start --name {}` creates one", quote(word))),
            Self::NoInstance { word, .. } => hint_unless_near(
                diagnostic,
                default_data_dir(word).as_ref(),
                "`ekd list` shows that name elsewhere; select its directory with --data-dir",
            ),
            Self::Adopted(_) => {
                diagnostic.hint("it can be a real member's; if you do not need it, add --force")
            }
            Self::NotOneMember(_) => diagnostic
                .hint("if you do not need it, stop its server and remove the directory yourself"),
            Self::ForcedByVariable(directory) => {
                diagnostic.hint(format!("name it with `--data-dir {}`", quote_path(directory)))
            }
            Self::Link { target, .. } if target.join(layout::MEMBER).exists() => {
                diagnostic.hint(format!("for its target, use `--data-dir {}`", quote_path(target)))
            }
            Self::Cluster(directory) => diagnostic.hint(format!(
                "`ekd cluster status --data-dir {}` shows its members, endpoints and logs",
                quote_path(directory)
            )),
            Self::Borrowed(directory) => diagnostic.hint(format!(
                "to discard the temporary server, run `ekd stop --data-dir {}`",
                quote_path(directory)
            )),
            Self::NeedsYes => diagnostic.hint("to confirm, add --yes"),
            Self::OutdatedBackup { directory, input, .. } if is_stream(input) => {
                diagnostic.hint(start_anew(directory))
            }
            Self::OutdatedBackup { directory, .. } => diagnostic.hint(format!(
                "to load it, run `ekd restart --data-dir {}`",
                quote_path(directory)
            )),
            Self::NothingToRestart(directory) => hint_unless_near(
                diagnostic,
                directory,
                "use `ekd start` with the server's flags, or select another server with --data-dir or --name",
            ),
            Self::UnknownStart { directory } | Self::NoTemporaryDir { directory, .. } => {
                diagnostic.hint(start_anew(directory))
            }
            Self::NoLog(log) => hint_unless_near(
                diagnostic,
                log.parent().unwrap_or(log),
                "select the server with --data-dir or --name",
            )
            .note("a temporary server removes its log when it stops"),
            Self::Foreign(_) => {
                diagnostic.hint("look for etcd, an ekd in the foreground, or a container")
            }
            Self::InContainer { .. } => diagnostic
                .hint("run this command in that container, or end the server with `ekd stop`"),
            Self::StillRunning(pid) => {
                diagnostic.hint(format!("read its log, or end it with `kill -9 {pid}`"))
            }
            _ => diagnostic,
        }
    }
}
