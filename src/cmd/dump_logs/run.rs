//! Opens the input of `ek-dump-logs` and selects the output mode.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};
use std::path::Path;

use clap::CommandFactory;

use super::args::{self, Cli, Format, Options, Parsed};
use super::errors::DumpError;
use super::{Paths, all, frames, json, normal, raw, table};
use crate::cmd::input::WalChoice;
use crate::cmd::output::Escaping;
use crate::cmd::output::{self, OutputOptions, Show};
use crate::cmd::{Error, Exit, Mode, Output, Progress, completion, input};
use crate::format::data_dir::Kind as PathKind;
use crate::format::input::{InputOptions, InputSubject};
use crate::inspect::expect_data_dir;
use crate::inspect::logs::EntriesError;
use crate::inspect::snap::SnapReport;

/// Runs `ek-dump-logs`. The first argument is the program name, which selects the mode.
pub fn run(args: &[OsString]) -> Exit {
    crate::base::os::signals::discard_nonfatal_signals();
    crate::base::os::signals::prepare_termination();
    crate::base::os::signals::exit_on_sigbus(Exit::CannotTell.code());
    let name = args.first().cloned().unwrap_or_else(|| "ek-dump-logs".into());
    let mode = Mode::of(&name);
    mode.prepare_stderr();
    mode.choose_color(output::color::find_flag(args));
    let rest = args.get(1..).unwrap_or_default();
    if mode == Mode::Native
        && let Some(exit) = completion::intercept("ek-dump-logs", Cli::command, rest)
    {
        return exit;
    }
    let mut out = Output::for_mode(mode);
    let mut errors = Escaping::new(io::stderr(), io::stderr().is_terminal()).for_stderr();
    let mut options = match args::parse(mode, &name, rest) {
        Parsed::Options(options) => Options { terminal: out.is_terminal(), ..*options },
        Parsed::Message { stdout, stderr, exit } => {
            drop(errors.write_all(stderr.as_bytes()));
            return match out
                .write_all(output::color::paint_help(&stdout).as_bytes())
                .and_then(|()| out.flush())
            {
                Ok(()) => exit,
                Err(error) => report_failure(DumpError::Output(error), mode, None, &mut errors),
            };
        }
    };
    let mut input = None;
    if mode == Mode::Native
        && let Some(path) = &mut options.data_dir
    {
        let unpacking =
            InputOptions { subject: InputSubject::RaftFiles, ..options.input.options() };
        match input::open(path, &unpacking, WalChoice::of(options.wal_dir.as_deref()), mode) {
            Ok(opened) => {
                *path = opened.path().to_owned();
                options.wal_dir = opened.wal_dir().map(Path::to_owned);
                input = Some(opened);
            }
            Err(error) => return report_failure(DumpError::Input(error), mode, None, &mut errors),
        }
    }
    let mut paths = Paths::of(&options, mode, input);
    let progress = Progress::start_while_printing(mode, "reading");
    let done = dump(&options, mode, &mut paths, &mut out, &mut errors);
    let done = done.and_then(|exit| out.flush().map(|()| exit).map_err(DumpError::Output));
    drop(progress);
    done.unwrap_or_else(|failure| {
        // Print partial results before the error.
        drop(out.flush());
        report_failure(failure, mode, Some(&paths), &mut errors)
    })
}

fn report_failure(
    failure: DumpError,
    mode: Mode,
    paths: Option<&Paths>,
    errors: &mut dyn Write,
) -> Exit {
    let error = Error::from(failure);
    if error.is_silent() {
        return error.exit(mode);
    }
    let message = match mode {
        Mode::Compat => error.render(mode),
        Mode::Native => format!("ek-dump-logs: {}\n", error.render(mode)),
    };
    let message = paths.map(|paths| paths.display(&message)).unwrap_or(message);
    drop(errors.write_all(message.as_bytes()));
    error.exit(mode)
}

fn dump(
    options: &Options,
    mode: Mode,
    paths: &mut Paths,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    if let (Mode::Native, Some(path), None) = (mode, &options.data_dir, &options.wal_dir) {
        match PathKind::of(path).map_err(DumpError::DataDir)? {
            PathKind::Snap(_) if options.frames => return Err(DumpError::NoFrames),
            PathKind::Snap(file) => return dump_snap(&file, options, paths, out),
            PathKind::Segment(file) if options.start_snap.is_none() => paths.select_segment(file),
            _ => drop(expect_data_dir(path).map_err(DumpError::DataDir)?),
        }
    }
    if paths.is_segment && !options.all && !options.frames {
        expect_records(paths, options)?;
    }
    if options.raw {
        raw::dump(options, mode, paths, out, errors)
    } else if options.frames {
        frames::dump(options, paths, out, errors)
    } else if options.all {
        all::dump(options, mode, paths, out, errors)
    } else if options.format.is_json() {
        json::dump(options, mode, paths, out, errors)
    } else if options.format == Format::Table {
        table::dump(options, paths, out, errors)
    } else {
        normal::dump(options, mode, paths, out, errors)
    }
}

/// Rejects a file that is a segment only by its name, which would look like an empty log.
fn expect_records(paths: &Paths, options: &Options) -> Result<(), DumpError> {
    let log = paths.source(options).open_all()?;
    match log.each_seen(|first| Err(first.is_ok())) {
        Err(true) => Ok(()),
        _ => Err(DumpError::NoRecord(paths.wal.clone())),
    }
}

/// Prints a `.snap` file as `ekutl snap` does.
fn dump_snap(
    file: &Path,
    options: &Options,
    paths: &Paths,
    out: &mut dyn Write,
) -> Result<Exit, DumpError> {
    let name = paths.input.as_ref().and_then(|input| input.name_of(file));
    let report = SnapReport::read(file, name.as_deref().unwrap_or(file), options.no_mmap)
        .map_err(EntriesError::Snap)?;
    let format = match options.format {
        Format::Simple | Format::Table => output::OutputFormat::Simple,
        Format::Json => output::OutputFormat::Json,
        Format::Ndjson => output::OutputFormat::Ndjson,
    };
    let output = OutputOptions::of(format);
    match format {
        output::OutputFormat::Simple => report.simple(&output, out)?,
        _ => output.write_document(out, |out| report.json(&output, out))?,
    }
    report
        .errors
        .into_iter()
        .next()
        .map_or(Ok(Exit::Success), |error| Err(EntriesError::Snap(error).into()))
}
