//! Arguments, errors and text layout that the recovery commands share.

use std::ffi::OsString;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::{Error, Exit, UtlContext};
use crate::cmd::analysis::reject_age_name;
use crate::cmd::input::Opened;
use crate::cmd::output::{Color, escape_controls, fit};
use crate::format::input::InputSubject;
use crate::recovery;

const LINE_WIDTH: usize = 100;

#[derive(Debug, clap::Args)]
pub(super) struct SourceArgs {
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "string")]
    wal_dir: Option<PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl SourceArgs {
    pub(super) fn is_empty(&self) -> bool {
        self.args.is_empty()
    }

    pub(super) fn wal_dir(&self) -> Option<&Path> {
        self.wal_dir.as_deref()
    }

    /// Returns the path as the user gave it.
    pub(super) fn argument(&self) -> Result<&Path, Error> {
        match &self.args[..] {
            [path] if !path.is_empty() => Ok(Path::new(path)),
            _ => Err(Error::usage("expected one data directory, database or snapshot")),
        }
    }

    /// Returns the paths of a command that accepts several.
    pub(super) fn arguments(&self) -> Result<Vec<&Path>, Error> {
        match &self.args[..] {
            [] | [_] => Ok(vec![self.argument()?]),
            [_, _, ..] if self.wal_dir.is_some() => Err(Error::usage(
                "--wal-dir is for one data directory; to compare several, link each WAL directory \
                 as DIR/member/wal",
            )),
            paths if paths.iter().any(|path| path.is_empty()) => {
                Err(Error::usage("expected a data directory, found an empty argument"))
            }
            paths => Ok(paths.iter().map(Path::new).collect()),
        }
    }

    /// Opens the only argument, for its keys.
    pub(super) fn open(&self, context: &UtlContext) -> Result<Rc<Opened>, Error> {
        self.check(context.reader.input(self.argument()?, self.wal_dir(), InputSubject::Keys))
    }

    /// Opens an argument of the doctor. With `has_settings`, those of this machine do not apply.
    pub(super) fn open_member(
        &self,
        argument: &Path,
        has_settings: bool,
        context: &UtlContext,
    ) -> Result<Rc<Opened>, Error> {
        if has_settings && self.wal_dir.is_none() {
            return self.check(context.reader.input_without_wal(argument, InputSubject::Member));
        }
        self.check(context.reader.input(argument, self.wal_dir(), InputSubject::Member))
    }

    fn check(&self, input: Result<Rc<Opened>, Error>) -> Result<Rc<Opened>, Error> {
        let input = input.map_err(|failure| failure.with_exit(Exit::CannotTell))?;
        match &self.wal_dir {
            Some(_) if input.wal_dir().is_none() => Ok(input),
            Some(_) if input.path().is_file() => Err(Error::usage(format!(
                "--wal-dir is for a data directory, and {} is a file",
                input.path().display()
            ))),
            Some(wal) if !wal.is_dir() => {
                Err(Error::usage(format!("--wal-dir {} is not a directory", wal.display())))
            }
            _ => Ok(input),
        }
    }
}

pub(super) fn required_out(out: Option<&Path>) -> Result<&Path, Error> {
    let out = out
        .filter(|path| path.file_name().is_some() && *path != Path::new("-"))
        .ok_or_else(|| Error::usage("--out must name the snapshot file to create"))?;
    let hint = "choose another name, and then encrypt that file with `age`";
    reject_age_name(out).map_err(|error| Error::usage(error.hint(hint)))?;
    Ok(out)
}

pub(super) fn failure(error: recovery::Error) -> Error {
    Error::from(error).with_exit(Exit::CannotTell)
}

/// Writes `text` after `prefix`, escaped and wrapped with a hanging indent.
pub(super) fn paragraph(out: &mut dyn Write, prefix: &str, text: &str) -> io::Result<()> {
    let width = fit::terminal_width().map_or(LINE_WIDTH, |width| width.min(LINE_WIDTH));
    fit::paragraph(out, prefix, &escape_controls(text), width)
}

/// Writes a heading and its items, unless there are none.
pub(super) fn section(out: &mut dyn Write, heading: &str, items: &[String]) -> io::Result<()> {
    colored_section(out, Color::Heading, heading, items)
}

pub(super) fn colored_section(
    out: &mut dyn Write,
    color: Color,
    heading: &str,
    items: &[String],
) -> io::Result<()> {
    if !items.is_empty() {
        writeln!(out, "\n{}:", color.paint(heading))?;
    }
    let prefix = if items.len() == 1 { "  " } else { "  - " };
    items.iter().try_for_each(|item| paragraph(out, prefix, item))
}

/// Returns the first `limit` of `total` items, and a last one that points to the rest.
pub(super) fn abridge(
    items: impl Iterator<Item = String>,
    total: usize,
    limit: usize,
) -> Vec<String> {
    let mut shown = Vec::from_iter(items.take(limit));
    if total > limit {
        shown.push(format!("and {} more (see -w json)", total - limit));
    }
    shown
}
