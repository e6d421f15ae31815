//! `ekutl snapshot restore --undo`: brings back the data that a restore in place has kept.

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use super::member::TargetMember;
use super::{RestoreArgs, UtlContext, target};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::Error;
use crate::cmd::output::{OutputOptions, Show, ShowError, json};
use crate::format::data_dir::layout;
use crate::inspect::restored::stored_members;
use crate::maintain::{Marker, OnDisk, RestoreError, parent_of};
use crate::recovery::preflight::{InPlaceTarget, MemberDirectories, MemberPaths, OldMember};

/// The flags of the restore that an undo accepts.
const FLAGS: [&str; 6] = ["undo", "config", "wal-dir", "force", "timeout", "write-out"];

pub(super) struct UndoReport {
    data_dir: PathBuf,
    /// The directory that keeps the restored data. An interrupted restore leaves none.
    undone_data: Option<PathBuf>,
}

/// Returns the command that brings `old` back.
pub(super) fn command(old: &Path, wal_dir: Option<&Path>, lacks_wal: bool) -> String {
    let mut line = format!("ekutl snapshot restore --undo {}", quote_path(old));
    if let Some(wal_dir) = wal_dir {
        line += &format!(" --wal-dir {}", quote_path(wal_dir));
    }
    if lacks_wal {
        line += " --force";
    }
    line
}

pub(super) fn run(
    args: &RestoreArgs,
    old: &Path,
    context: &UtlContext,
) -> Result<UndoReport, Error> {
    let name = check_arguments(args, old, context)?;
    let data_dir = parent_of(old);
    let old = data_dir.join(name);
    let marker = Marker::read(&OnDisk::default(), &data_dir.join(layout::MEMBER));
    let marker = marker.map_err(RestoreError::from)?.filter(|marker| marker.old == name);
    let mut undone = Some(layout::undone_name(name)).filter(|it| data_dir.join(it).is_dir());
    let report = |undone: Option<String>| UndoReport {
        data_dir: data_dir.to_owned(),
        undone_data: undone.map(|name| data_dir.join(name)),
    };
    let unreadable = |error: io::Error| {
        Error::new(format!("{}: {}", old.display(), crate::base::tls::io_text(&error)))
    };
    match old.symlink_metadata() {
        Ok(found) if found.is_symlink() => {
            return Err(Error::new(format!("{} is a link, not a directory", old.display())));
        }
        Err(error) if marker.is_none() => {
            if error.kind() != io::ErrorKind::NotFound || undone.is_none() {
                return Err(unreadable(error));
            }
            context.note(format_args!("{} is already back; nothing was changed", old.display()));
            return Ok(report(undone));
        }
        _ => {}
    }

    let member = TargetMember::at(data_dir, args, context)?;
    // `old` proves that this is a data directory, even if `member` is missing.
    let directories = MemberDirectories { is_configured: true, ..member.directories() };
    let paths = MemberPaths::check(directories).map_err(target::explain)?;
    let target = InPlaceTarget::lock(&paths, context.reader.opening.timeout);
    let target = target.map_err(target::explain)?;
    if let Some(marker) = marker {
        // Taking the target has finished the interrupted undo, or rolled back the restore.
        undone = marker.undone;
    } else if old.is_dir() {
        let kept = OldMember::set_aside(data_dir, paths.separate_wal(), name);
        if !args.force && kept.is_abandoned_restore(&context.reader.opening) {
            return Err(Error::new(format!(
                "{} holds a restore that was interrupted; the old data is still in {}",
                old.display(),
                data_dir.join(layout::MEMBER).display()
            ))
            .hint("to put that restore in place, add --force"));
        }
        if !args.force && kept.lacks_wal() {
            return Err(Error::new(format!("the WAL of {} is missing", old.display()))
                .hint("if etcd has a --wal-dir, pass the same one, or pass --config")
                .hint("to bring back the other files anyway, add --force"));
        }
        undone = Some(target.undo(name).map_err(target::explain)?);
    } else if undone.is_none() {
        return Err(Error::new(format!("{} holds no old data", old.display())));
    }
    describe(&paths, undone.as_deref(), context);
    Ok(report(undone))
}

/// Returns the name of the directory `old`.
fn check_arguments<'a>(
    args: &RestoreArgs,
    old: &'a Path,
    context: &UtlContext,
) -> Result<&'a str, Error> {
    if !args.args.is_empty() {
        return Err(Error::usage("--undo takes no backup"));
    }
    let mut own_flags = context.given.iter().filter(|given| !given.inherited);
    if let Some(given) = own_flags.find(|given| !FLAGS.contains(&&*given.name)) {
        return Err(Error::usage(format!("--{} cannot be used with --undo", given.name)));
    }
    match old.file_name().and_then(|name| name.to_str()) {
        Some(name) if layout::is_old_member(name) => Ok(name),
        _ => Err(Error::usage(
            "--undo needs the directory that the restore has printed, such as DATA_DIR/member.old",
        )),
    }
}

/// Says where the restored data is, and what the undo means for clients and for the other members.
fn describe(paths: &MemberPaths<'_>, undone: Option<&str>, context: &UtlContext) {
    let data_dir = paths.data_dir;
    let wal_dir = paths.separate_wal();
    let member = data_dir.join(layout::MEMBER);
    let Some(undone) = undone else {
        return context.note("the interrupted restore is rolled back");
    };
    let undone = OldMember::set_aside(data_dir, wal_dir, undone);
    context.note(format_args!(
        "the old data is back in {}; the restored data is in {}",
        member.display(),
        undone.path.display()
    ));
    let opening = &context.reader.opening;
    let current = OldMember::current(data_dir, wal_dir);
    let revision = current.as_ref().and_then(|it| it.own_revision(0, opening));
    let warn = |text: &str| {
        let hint = "restart the clients that watch or cache keys, or they will miss writes";
        context.note(Diagnostic::warning(text).hint(hint));
    };
    match (undone.own_revision(0, opening), revision) {
        (Some(from), Some(to)) if from <= to => {}
        (Some(from), Some(to)) => warn(&format!("the revision falls from {from} to {to}")),
        _ => warn("the revision may fall"),
    }
    let has_peers =
        |data: &OldMember| data.members(opening).is_some_and(|it| stored_members(&it).len() > 1);
    if current.iter().chain([&undone]).any(has_peers) {
        context.note("undo the restore on every host before you start any member");
    }
}

impl Show for UndoReport {
    fn simple(&self, _output: &OutputOptions, _out: &mut dyn Write) -> io::Result<()> {
        Ok(())
    }

    fn table(&self, _output: &OutputOptions, _out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(())
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.value("data_dir", self.data_dir.to_string_lossy())?;
            object.value("undone_data", self.undone_data.as_deref().map(Path::to_string_lossy))
        })
    }
}
