//! `ekutl snapshot list`: checks each snapshot in a directory.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use serde::Serialize;

use crate::backup::is_backup;
use crate::base::calendar::Timestamp;
use crate::base::os::parallel;
use crate::cmd::analysis::SummaryFormat;
use crate::cmd::input::{self, WalChoice};
use crate::cmd::output::{Color, single_line, table};
use crate::cmd::utl::UtlContext;
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, Exit, Progress, formats};
use crate::format::input::{InputOptions, is_blank, is_named_snapshot, may_be_backup};
use crate::inspect::verify::find_wrong_hash;
use crate::inspect::{self, BoltError, Database, OpenError};

/// List and check the snapshots in a directory
///
/// The oldest file comes first. A snapshot stores no time, so the list shows when each file was
/// modified. Other files and subdirectories are skipped. A file that is named like a snapshot and
/// is none counts as damaged. So does one whose name differs from a listed one only in digits.
///
/// The exit code is 1 if a snapshot is damaged. Otherwise it is 2 if a file cannot be read, or if no
/// file was checked. An encrypted file without an identity is listed as not checked.
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "list <directory>",
    after_long_help = "  ekutl snapshot list /var/backups/etcd",
    arg = reader_timeout(),
    arg = formats::summary()
)]
pub(super) struct ListArgs {
    #[arg(hide = true)]
    args: Vec<OsString>,
}

#[derive(Serialize)]
struct SnapshotList {
    snapshots: Vec<ListedSnapshot>,
}

#[derive(Serialize)]
struct ListedSnapshot {
    name: String,
    modified: String,
    #[serde(flatten)]
    check: SnapshotCheck,
}

#[derive(Default, Serialize)]
struct SnapshotCheck {
    revision: Option<i64>,
    keys: Option<u64>,
    checksum: HashState,
    /// The pages can be damaged although the SHA-256 is right, if the member's database was.
    damaged: bool,
    /// Why the file is damaged, or was not checked.
    problem: Option<String>,
    #[serde(skip)]
    is_unreadable: bool,
}

#[derive(Default, Clone, Copy, Serialize)]
#[serde(rename_all = "kebab-case")]
enum HashState {
    Ok,
    Wrong,
    /// A copy of a member's database has no SHA-256.
    None,
    #[default]
    NotChecked,
}

pub(super) fn run(args: &ListArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let [directory] = &args.args[..] else {
        return Err(Error::usage("snapshot list takes one directory"));
    };
    let directory = Path::new(directory);
    let format = SummaryFormat::of(context.output()?.format);
    let files = find_files(directory).map_err(|error| {
        Error::with(Exit::CannotTell, format!("cannot list {}: {error}", directory.display()))
    })?;
    let snapshots = check_files(&files, context);
    let checks = || snapshots.iter().map(|snapshot| &snapshot.check);
    let exit = if checks().any(|check| check.damaged) {
        Exit::Error
    } else if checks().any(|check| check.is_unreadable) {
        Exit::CannotTell
    } else if checks().any(|check| check.problem.is_none()) {
        Exit::Success
    } else {
        let name = directory.display();
        context.note(if is_backup(directory) {
            format!("{name} is a continuous backup, which `ekutl backup list` reads")
        } else if snapshots.is_empty() {
            format!("{name} has no snapshot files; subdirectories are not searched")
        } else {
            format!("no file in {name} could be checked")
        });
        Exit::CannotTell
    };
    format.write(&SnapshotList { snapshots }, &mut context.out, write_text)?;
    Ok(exit)
}

/// Returns the files with their modification times, oldest first.
fn find_files(directory: &Path) -> io::Result<Vec<(Timestamp, PathBuf)>> {
    let mut files = Vec::new();
    for entry in directory.read_dir()? {
        let file = entry?.path();
        match file.metadata() {
            Ok(metadata) if metadata.is_file() => files.push((metadata.modified()?.into(), file)),
            // A link can dangle, and a running job can have removed the file.
            Err(error) if error.kind() != io::ErrorKind::NotFound && !file.is_symlink() => {
                return Err(error);
            }
            _ => {}
        }
    }
    files.sort();
    Ok(files)
}

/// Checks the files that are snapshots, or are meant to be.
fn check_files(files: &[(Timestamp, PathBuf)], context: &UtlContext) -> Vec<ListedSnapshot> {
    let mut checks = Vec::new();
    // The names of a series, such as those of k3s, differ only in their times.
    let mut series = BTreeSet::new();
    for (_, file) in files {
        let is_named = is_named_snapshot(file);
        let check = if is_named || may_be_backup(file) {
            check_file(file, is_named, context)
        } else {
            None
        };
        if check.as_ref().is_some_and(|check| !check.is_unreadable) {
            series.insert(name_without_digits(file));
        }
        checks.push(check);
    }
    let mut snapshots = Vec::new();
    for ((modified, file), mut check) in files.iter().zip(checks) {
        if check.is_none() && series.contains(&name_without_digits(file)) {
            check = check_file(file, true, context);
        }
        let Some(check) = check else { continue };
        let modified = format!("{}T{}Z", modified.date(), modified.clock());
        snapshots.push(ListedSnapshot { name: name_of(file), modified, check });
    }
    snapshots
}

fn name_of(file: &Path) -> String {
    file.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn name_without_digits(file: &Path) -> String {
    name_of(file).replace(|letter: char| letter.is_ascii_digit(), "")
}

/// Returns `None` if the file is no snapshot, unless its name says that it `is_meant` as one.
fn check_file(file: &Path, is_meant: bool, context: &UtlContext) -> Option<SnapshotCheck> {
    // Accept an unknown format, so that a snapshot whose start is destroyed is listed as damaged.
    let options = InputOptions { accepts_unknown: true, ..context.reader.options.clone() };
    let opened = match input::open_for_checks(file, &options, WalChoice::Unused, context.mode) {
        Ok(opened) if opened.path().is_dir() => return None,
        Ok(opened) => opened,
        Err(error) if error.is_no_backup() && is_meant => {
            return Some(SnapshotCheck::failed(&error, true));
        }
        Err(error) if error.is_no_backup() => return None,
        Err(error) if error.is_io() => return Some(SnapshotCheck::unreadable(&error)),
        Err(error) => {
            return Some(SnapshotCheck::failed(&error, error.is_damage() || error.is_empty()));
        }
    };
    let _progress = Progress::start(context.mode, "checking and hashing");
    let path = opened.path();
    let mut check = match inspect::with_database(path, &context.reader.opening, check_database) {
        Ok(check) => check,
        // Without a meta page, only its name or its blank start shows that this was a snapshot.
        Err(OpenError::Bolt(BoltError::NoMeta { .. } | BoltError::Empty { .. }))
            if !is_meant && matches!(is_blank(path), Ok(false)) =>
        {
            return None;
        }
        Err(OpenError::Bolt(error)) => SnapshotCheck::failed(&error, true),
        Err(error) => SnapshotCheck::unreadable(&error),
    };
    if let Some(problem) = input::describe_truncation(path) {
        check.damaged = true;
        check.problem = Some(problem);
    }
    check.problem = check.problem.map(|problem| opened.display(&problem));
    Some(check)
}

fn check_database(database: &Database<'_>) -> Result<SnapshotCheck, OpenError> {
    let (wrong_hash, status) =
        parallel::join(|| find_wrong_hash(database), || inspect::status(database));
    let mut check = match status {
        Ok(status) => {
            let mut keys = status.total_key;
            // No client can see the key without a name that `--bump-revision` adds.
            if status.unnamed {
                keys -= 1;
            }
            SnapshotCheck { keys: Some(keys), ..SnapshotCheck::default() }
        }
        Err(error) => SnapshotCheck::failed(&error, true),
    };
    check.revision = inspect::current_revision(database.tx()).ok();
    check.checksum = if database.trailer.is_some() { HashState::Ok } else { HashState::None };
    if let Some(problem) = wrong_hash? {
        check.checksum = HashState::Wrong;
        check.damaged = true;
        check.problem = Some(format!("{}: {problem}", database.file().display()));
    }
    Ok(check)
}

impl SnapshotCheck {
    fn failed(error: &dyn std::error::Error, damaged: bool) -> Self {
        Self { damaged, problem: Some(error.to_string()), ..Self::default() }
    }

    fn unreadable(error: &dyn std::error::Error) -> Self {
        Self { is_unreadable: true, ..Self::failed(error, false) }
    }
}

fn write_text(SnapshotList { snapshots }: &SnapshotList, out: &mut dyn Write) -> io::Result<()> {
    if snapshots.is_empty() {
        return Ok(());
    }
    let rows = Vec::from_iter(snapshots.iter().map(row));
    table::borderless(out, &["name", "modified", "revision", "keys", "checksum"], &rows)?;
    for ListedSnapshot { check, .. } in snapshots {
        let Some(problem) = &check.problem else { continue };
        let label = if check.damaged {
            Color::Failure.paint("damaged:")
        } else {
            Color::Warning.paint("not checked:")
        };
        writeln!(out, "{label} {}", single_line(problem))?;
    }
    Ok(())
}

fn row(ListedSnapshot { name, modified, check }: &ListedSnapshot) -> Vec<String> {
    let checksum = match check.checksum {
        HashState::Ok => "ok".to_owned(),
        HashState::Wrong => Color::Failure.paint("wrong").to_string(),
        HashState::None => "none".to_owned(),
        HashState::NotChecked => Color::Warning.paint("not checked").to_string(),
    };
    vec![
        name.clone(),
        modified.clone(),
        check.revision.map_or("-".to_owned(), |revision| revision.to_string()),
        check.keys.map_or("-".to_owned(), |keys| keys.to_string()),
        checksum,
    ]
}
