//! `snapshot save`: writes a member's database to a file, to S3 or to stdout.

mod doubt;
mod log;
mod moved;
mod old_file;
mod rotation;

use std::ffi::OsString;
use std::io::{Seek, Write};
use std::path::{Path, PathBuf};

use log::Log;
use moved::MovedArgs;
use old_file::OldFile;

use crate::backup::{RemoteFile, is_url, reject_remote_path};
use crate::client::snapshot::Compression;
use crate::client::{self, Client, SaveError, Saved, Saving, Status};
use crate::cmd::analysis::{choose_compression, reject_age_name};
use crate::cmd::compat::go_error;
use crate::cmd::config::flag::Flag;
use crate::cmd::ctl::session::{CtlContext, CtlSession, runtime};
use crate::cmd::input::environment;
use crate::cmd::output::write_note;
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Exit, Mode, Progress, formats};
use crate::format::input::encryption::Recipients;
use crate::ops::snapshot_source::{ChosenEndpoint, SnapshotSources, SourceScope};

const EXAMPLES: &str = "  ekctl snapshot save backup.db
  ekctl snapshot save backup.db.zst --compress zstd
  ekctl snapshot save s3://backups/etcd.db.gz --compress auto
  ekctl snapshot save backup.db.zst.age --compress auto --encrypt-to recipients.txt
  # Stream to another program without a local file
  ekctl snapshot save - --compress gzip | ssh backups 'cat > etcd.db.gz'
  # For a nightly job, add a snapshot to a directory and keep the newest three
  ekctl backup run /mnt/backups/etcd --once --full --keep 3";

#[derive(Debug, clap::Args)]
#[command(after_long_help = EXAMPLES, arg = formats::text_only())]
pub(crate) struct Snapshot {
    #[command(subcommand)]
    pub command: SnapshotCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum SnapshotCommand {
    /// Download a member's database and verify its hash
    ///
    /// ekctl takes the snapshot from a voter that has every acknowledged write and no CORRUPT
    /// alarm. If no endpoint is one, it tries the other members, except with --member.
    ///
    /// If the old file has a higher revision than the cluster, it stays as FILE.before-REVISION. An
    /// encrypted file or one in S3 stays as FILE.before-SIZE-bytes if it has more than twice the new
    /// size. A kept file replaces those with a lower revision or a smaller size.
    ///
    /// A doubtful snapshot is saved too. The exit code is then 7, or 0 if the quorum is lost and no
    /// better source exists. If the file has a higher or unreadable revision, a doubtful snapshot
    /// goes to FILE.doubtful-REVISION instead, and the exit code is always 7.
    #[command(
        override_usage = "save <filename>",
        after_long_help = EXAMPLES,
        arg = formats::json_flag()
    )]
    Save(SaveArgs),
    /// See `ekutl snapshot status`
    #[command(override_usage = "status <filename>", next_help_heading = NATIVE_ONLY)]
    Status(MovedArgs),
    /// See `ekutl snapshot restore`
    #[command(override_usage = "restore <filename> [options]", next_help_heading = NATIVE_ONLY)]
    Restore(MovedArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct SaveArgs {
    /// Compress the snapshot with gzip or zstd; auto follows the file extension
    #[arg(long, value_name = "string", help_heading = NATIVE_ONLY)]
    pub compress: Option<String>,
    /// Encrypt to this age recipient, or to those in this file; repeatable
    #[arg(long, value_name = "recipient", help_heading = NATIVE_ONLY)]
    pub(crate) encrypt_to: Vec<PathBuf>,
    /// Use only the given endpoints, accept a doubtful snapshot, and replace a newer file
    #[arg(long, help_heading = NATIVE_ONLY)]
    force: bool,
    /// Print the result as JSON, as -w ndjson does
    #[arg(long, help_heading = NATIVE_ONLY)]
    pub json: bool,
    #[arg(long, value_name = "uint", hide = true, help_heading = NATIVE_ONLY)]
    keep: Option<usize>,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(args: &Snapshot, context: &mut CtlContext) -> Result<(), Error> {
    match &args.command {
        SnapshotCommand::Save(args) => save(args, context),
        SnapshotCommand::Status(args) => Err(moved::explain("status", args, context)),
        SnapshotCommand::Restore(args) => Err(moved::explain("restore", args, context)),
    }
}

fn save(args: &SaveArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [path] = &args.args[..] else {
        return Err(Error::usage("snapshot save expects one argument <filename>"));
    };
    let recipients = &Recipients::parse(&args.encrypt_to).map_err(Error::usage)?;
    let mut inner_name = PathBuf::from(path);
    if recipients.is_empty() && context.mode == Mode::Native {
        reject_age_name(&inner_name)
            .map_err(|error| Error::usage(error.hint("add --encrypt-to")))?;
    } else if !recipients.is_empty() && inner_name.extension().is_some_and(|it| it == "age") {
        inner_name.set_extension("");
    }
    let compression =
        choose_compression(args.compress.as_deref(), &inner_name, context.mode == Mode::Native)
            .map_err(Error::usage)?;
    // Only native mode writes to stdout. etcdctl creates a file named "-".
    let to_stdout = path == "-" && context.mode == Mode::Native;
    if to_stdout && context.out.is_terminal() {
        return Err(Error::usage("cannot write a snapshot to a terminal")
            .hint("redirect stdout, or give a file name"));
    }
    if to_stdout && args.json {
        return Err(Error::usage("--json cannot be used while the snapshot goes to stdout"));
    }
    let setup = context.configure()?;
    setup.check()?;
    let path = Path::new(path);
    if setup.mode == Mode::Native {
        setup.expect_intended_target()?;
        reject_remote_path(path)?;
        rotation::reject(args, path, context)?;
    }
    let endpoints = &setup.globals.endpoints;
    let runtime = runtime()?;
    let interrupted = |failure: Error| failure.with_exit(Exit::Interrupted);
    if endpoints.len() != 1 && setup.mode == Mode::Compat {
        let list = endpoints.join(" ");
        return Err(Error::with(
            Exit::Interrupted,
            format!("snapshot must be requested to one selected node, not multiple [{list}]"),
        ));
    }
    let session = setup.anonymous(endpoints, &runtime, "client").map_err(interrupted)?;
    session.log_in().map_err(interrupted)?;
    let job = Job {
        session: &session,
        path,
        timed: setup.inherited.has(Flag::CommandTimeout),
        force: args.force,
    };
    if to_stdout {
        let stream = async |client: &Client, _: &Log<'_>| {
            let out = &mut context.out;
            let name = Path::new("stdout");
            client.stream_encrypted_snapshot(out, name, compression, recipients, |_| {}).await
        };
        return job.download(stream)?.verdict;
    }
    if session.mode == Mode::Native && path.exists() && !path.is_file() {
        let path = path.display();
        return Err(Error::usage(format!("{path}: not a regular file"))
            .hint("give a file name, or - to write to stdout"));
    }
    let (Download { fetched: saved, path, warning, verdict, .. }, kept) = if is_url(path) {
        save_to_url(job, compression, recipients)?
    } else {
        save_to_file(job, compression, recipients)?
    };
    if args.json || context.asks_for_ndjson() {
        let path = path.to_string_lossy();
        let size = saved.bytes;
        let version = &saved.version;
        let mut result =
            serde_json::json!({ "path": path, "size_bytes": size, "version": version });
        if let Some(kept) = kept {
            result["kept_path"] = kept.to_string_lossy().into();
        }
        if let Some(warning) = warning {
            result["warning"] = warning.into();
        }
        writeln!(context.out, "{result}")?;
    } else {
        writeln!(context.out, "Snapshot saved at {}", path.display())?;
        if !saved.version.is_empty() {
            writeln!(context.out, "Server version {}", saved.version)?;
        }
    }
    if session.behavior.warns
        && let Some(error) = saved.unsynced
    {
        write_note(format_args!("a power loss may remove the file; cannot sync {error}"));
    }
    verdict
}

/// Also returns the new name of the replaced file, if that was kept.
fn save_to_file(
    job: Job<'_>,
    compression: Option<Compression>,
    recipients: &Recipients,
) -> Result<(Download<Saved>, Option<PathBuf>), Error> {
    let Download { fetched, path, old, warning, verdict } = job.download(async |client, log| {
        let step = |step: Saving<'_>| log.step(step);
        client.download_snapshot(log.path, compression, recipients, step).await
    })?;
    let kept = old.keep_if_better(&path, fetched.size)?;
    let failed = |error| explain(&error, job.session).with_exit(Exit::Interrupted);
    let fetched = fetched.publish().map_err(failed)?;
    log::saved(job.session, &path);
    Ok((Download { fetched, path, old, warning, verdict }, kept))
}

/// Buffers the snapshot in an unnamed file, so that a slow upload does not hold up the member.
fn save_to_url(
    job: Job<'_>,
    compression: Option<Compression>,
    recipients: &Recipients,
) -> Result<(Download<Saved>, Option<PathBuf>), Error> {
    remote_file(job.path)?;
    let directory = std::env::temp_dir();
    let failed = |error| Error::new(format!("cannot buffer the snapshot in TMPDIR: {error}"));
    let mut file = tempfile::tempfile_in(&directory).map_err(failed)?;
    let saved = job.download(async |client, log| {
        let step = |step: Saving<'_>| log.step(step);
        client.stream_encrypted_snapshot(&mut file, &directory, compression, recipients, step).await
    })?;
    let size = file.stream_position().map_err(failed)?;
    let kept = saved.old.keep_if_better(&saved.path, size)?;
    file.rewind().map_err(failed)?;
    let _progress = Progress::start(job.session.mode, "uploading");
    remote_file(&saved.path)?.upload(&mut file)?;
    Ok((saved, kept))
}

fn remote_file(url: &Path) -> Result<RemoteFile, Error> {
    RemoteFile::new(url, &environment())?
        .ok_or_else(|| Error::usage("the URL must name a file, as in s3://BUCKET/backup.db"))
}

struct Download<T> {
    fetched: T,
    path: PathBuf,
    /// The file that is still at `path`.
    old: OldFile,
    /// Why the snapshot may be outdated or corrupt. It has been printed.
    warning: Option<String>,
    /// The command's result, once it has printed the path.
    verdict: Result<(), Error>,
}

#[derive(Clone, Copy)]
struct Job<'a> {
    session: &'a CtlSession,
    path: &'a Path,
    /// `--command-timeout` limits the download.
    timed: bool,
    force: bool,
}

impl Job<'_> {
    /// Runs `fetch` on the endpoints, best first, until one starts to send data.
    fn download<T>(
        self,
        mut fetch: impl AsyncFnMut(&Client, &Log<'_>) -> Result<T, SaveError>,
    ) -> Result<Download<T>, Error> {
        let Self { session, path, timed, force } = self;
        let client =
            if timed { session.client.within(session.timeout()) } else { session.client.clone() };
        let failed = |error| explain(&error, session).with_exit(Exit::Interrupted);
        let mut sources = match session.mode {
            Mode::Compat => None,
            Mode::Native => Some(
                session
                    .block_on(SnapshotSources::find(&client))
                    .map_err(|error| failed(SaveError::Refused(error)))?,
            ),
        };
        let scope = if session.globals.member.is_empty() {
            SourceScope::Cluster
        } else {
            SourceScope::Endpoints
        };
        let mut given = client.endpoints().into_iter();
        let mut next = || match &mut sources {
            Some(sources) if force => session.block_on(sources.take_best()),
            Some(sources) => session.block_on(sources.take_checked(scope)),
            None => given
                .next()
                .map(|endpoint| ChosenEndpoint { endpoint, ..ChosenEndpoint::default() }),
        };
        let mut refusal = None;
        let protects_file = session.mode == Mode::Native && !force;
        while let Some(choice) = next() {
            let old = if protects_file && !choice.is_doubtful() {
                OldFile::examine(path, &choice, session)
            } else {
                OldFile::Replaceable
            };
            let (path, verdict) = if protects_file && choice.is_doubtful() {
                doubt::place(path, &choice)
            } else {
                (path.to_owned(), Ok(()))
            };
            let endpoint = &choice.endpoint;
            let log = Log::start(session, endpoint, &path);
            match session.block_on(fetch(&client.at(endpoint), &log)) {
                Ok(fetched) => {
                    drop(log);
                    let warning = doubt::report(&choice);
                    return Ok(Download { fetched, path, old, warning, verdict });
                }
                Err(SaveError::Refused(error)) => {
                    log.refused(session, &error);
                    refusal.get_or_insert(session.block_on(session.explained(error)));
                }
                Err(error) => return Err(failed(error)),
            }
        }
        Err(match refusal {
            Some(error) => failed(SaveError::Refused(error)),
            None => Error::with(Exit::Interrupted, "no available endpoints"),
        })
    }
}

/// Formats the error. Under etcdctl's name, file errors have Go's form.
fn explain(error: &SaveError, session: &CtlSession) -> Error {
    match error {
        SaveError::Refused(error) => match error.status() {
            Some(Status { code, message, .. }) => Error::from(error)
                .with_compat_text(format!("rpc error: code = {code} desc = {message}")),
            None => session.advise(error),
        },
        SaveError::Broken(error) => match error {
            // A download changes nothing, so omit the outcome.
            client::Error::Lost { failure, .. } => {
                Error::new(failure).with_compat_text(error.upstream_text())
            }
            _ => error.into(),
        }
        .map_text(|text| format!("could not write snapshot: {text}")),
        SaveError::Create { part, source } => {
            let part = part.display();
            let text = format!("could not open {part} (open {part}: {})", go_error(source));
            Error::new(error).with_compat_text(text)
        }
        SaveError::Rename { part, path, source } => {
            // Go reports "file exists" if the target is a directory.
            let cause = if path.is_dir() { "file exists".to_owned() } else { go_error(source) };
            let part = part.display();
            let path = path.display();
            let text = format!("could not rename {part} to {path} (rename {part} {path}: {cause})");
            Error::new(error).with_compat_text(text)
        }
        _ => Error::new(error),
    }
}
