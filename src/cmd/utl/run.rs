//! Parses the command line of `ekutl`, runs the command and reports its error.

use std::ffi::OsString;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;
use std::process::ExitCode;

use super::cli::{Command, GLOBAL_VALUE_FLAGS, STYLE, Utl};
use super::{
    UtlContext, analysis, defrag, get, hashkv, members, migrate, recovery, snap, snapshot, verify,
};
use crate::base::release::{API_VERSION, NEWEST};
use crate::cmd::exit::print_message;
use crate::cmd::offline::{InputReader, input_flags};
use crate::cmd::output::{color, escape_controls, stderr, write_stderr};
use crate::cmd::parser;
use crate::cmd::{Error, ErrorKind, Exit, Mode, Output, completion, dump_db};
use crate::inspect::Opening;

/// Runs `ekutl`. The first item of `argv` is the program name, which selects the mode.
pub fn main(argv: impl IntoIterator<Item = OsString>) -> ExitCode {
    crate::base::os::signals::discard_nonfatal_signals();
    crate::base::os::signals::prepare_termination();
    crate::base::os::signals::exit_on_sigbus(Exit::CannotTell.code());
    let mut argv = argv.into_iter();
    let name = argv.next().unwrap_or_else(|| STYLE.our_name.into());
    let arguments: Vec<OsString> = argv.collect();
    run(&arguments, Mode::of(&name)).into()
}

fn run(arguments: &[OsString], mode: Mode) -> Exit {
    mode.prepare_stderr();
    mode.choose_color(color::find_flag(arguments));
    if let Some(line) = bbolt_line(arguments, mode) {
        return dump_db::run_for_utl(mode, &line);
    }
    // etcdutl lists its commands without groups.
    let style = if mode == Mode::Native { STYLE } else { parser::Style { groups: &[], ..STYLE } };
    let (line, surplus) =
        match parser::parse_with_surplus::<Utl>(&expand_snap(arguments, mode), mode, &style) {
            Ok(parsed) => parsed,
            Err(rejection) => return print_message(&rejection.message),
        };
    if mode == Mode::Native {
        write_stderr(&line.inherited.warnings);
        write_stderr(&parser::lost_value_warnings(&line.given));
    }
    let Utl { globals, command } = line.args;
    mode.choose_color(globals.color);
    // Native mode reads a database that is in use, unless `--timeout` is given.
    let waits = mode == Mode::Compat || line.inherited.is_given("timeout");
    let opening = Opening {
        no_mmap: globals.no_mmap,
        timeout: waits.then(|| globals.timeout.wait()),
        temporary: std::env::temp_dir(),
    };
    let write_out = globals.write_out.to_string_lossy().into_owned();
    let wait = globals.timeout.wait();
    let mut reader = InputReader::new(mode, opening, globals.input.options());
    let is_forced =
        line.given.iter().any(|it| it.name == "force" && it.parse::<bool>() == Ok(true));
    let is_rescue = matches!(&command, Command::Recovery(command) if command.is_rescue());
    reader.options.accepts_unknown = is_forced || is_rescue;
    reader.input_flags = Some(input_flags(&line.given));
    let mut context = UtlContext {
        mode,
        write_out,
        inherited: line.inherited,
        reader,
        wait,
        given: line.given,
        out: Output::for_mode(mode),
    };
    // The other commands check their own arguments.
    if mode == Mode::Native && matches!(command, Command::Defrag(_) | Command::Migrate(_)) {
        for argument in surplus {
            context.warn(format_args!("ignoring the extra argument {argument:?}"));
        }
    }
    let verifying = match &command {
        Command::Snapshot(snapshot) => snapshot.is_verify(),
        other => matches!(other, Command::Verify(_)),
    };
    let done = match command {
        Command::Snapshot(command) => snapshot::run(&command, &mut context),
        Command::Defrag(args) => defrag::run(&args, &mut context).map(|()| Exit::Success),
        Command::Migrate(args) => migrate::run(&args, &mut context).map(|()| Exit::Success),
        Command::Hashkv(args) => hashkv::run(&args, &mut context),
        Command::Get(args) => get::run(&args, &mut context).map(|()| Exit::Success),
        Command::Check(args) => super::check::run(&args, &mut context),
        Command::Logs(args) => super::logs::run(&args, &mut context),
        Command::Lease(args) => super::lease::run(&args, &mut context).map(|()| Exit::Success),
        Command::Members(args) => members::run(&args, &mut context),
        Command::Snap(args) => snap::run(&args, &mut context),
        Command::Status(args) => super::status::run(&args, &mut context),
        Command::Verify(args) => verify::run(&args, &mut context),
        Command::Analysis(command) => analysis::run(&command, &mut context),
        Command::Backup(args) => super::backup::run(&args, &mut context),
        Command::Bbolt(line) => return dump_db::run_for_utl(mode, &line.args),
        Command::Recovery(command) => recovery::run(&command, &mut context),
        Command::Version(_) => version(&mut context).map(|()| Exit::Success).map_err(Error::from),
        Command::Completion(args) => completion::script(&args.args, &STYLE, mode, &mut context.out)
            .map(|()| Exit::Success)
            .map_err(Error::from),
    };
    let done = done.and_then(|exit| {
        context.out.flush()?;
        Ok(exit)
    });
    done.unwrap_or_else(|error| {
        // Print partial results before the error.
        let _ = context.out.flush();
        let is_format = *error.kind() == ErrorKind::Format;
        let error = if is_format {
            error.hint(context.inherited.format_hint(&context.write_out))
        } else {
            error
        };
        let error = context.reader.explain(error);
        print_error(&error, mode, arguments);
        // Use another exit code for a failure with `--strict-exit`, and for a failed write of
        // `verify`, whose 1 means damage.
        let is_strict = globals.strict_exit || (verifying && *error.kind() == ErrorKind::Stdout);
        match error.exit(mode) {
            Exit::Error if is_strict => Exit::CannotTell,
            exit => exit,
        }
    })
}

fn print_error(error: &Error, mode: Mode, arguments: &[OsString]) {
    if error.is_silent() {
        return;
    }
    let text = match mode {
        Mode::Native => escape_controls(&error.render(mode)).as_bytes().to_vec(),
        Mode::Compat => with_raw_arguments(error.render(mode), arguments),
    };
    let _ = stderr().write_all(&[b"Error: ", &text[..], b"\n"].concat());
}

/// Returns the index and text of each argument that is not a flag or the value of a global flag.
fn positionals(arguments: &[OsString], mode: Mode) -> impl Iterator<Item = (usize, &OsString)> {
    let mut is_value = false;
    arguments.iter().enumerate().filter(move |(_, argument)| {
        let text = argument.to_string_lossy();
        let was_value = is_value;
        let is_alias = mode == Mode::Native && text == "-o";
        is_value = !was_value && (is_alias || GLOBAL_VALUE_FLAGS.contains(&&*text));
        !was_value && !text.starts_with('-')
    })
}

/// Returns the line without `bbolt`, if it runs one of those commands. They have their own flags.
fn bbolt_line(arguments: &[OsString], mode: Mode) -> Option<Vec<OsString>> {
    let mut names = positionals(arguments, mode);
    let (index, _) = names.next().filter(|(_, name)| *name == "bbolt")?;
    let wants_own_help = mode == Mode::Native && names.next().is_none();
    if wants_own_help {
        return None;
    }
    // The global flags of etcdutl have no effect on its `bbolt` commands.
    let globals = if mode == Mode::Native { &arguments[..index] } else { &[] };
    Some([globals, &arguments[index + 1..]].concat())
}

/// Keeps `snap status` and `snap restore` working as abbreviations of the `snapshot` commands.
fn expand_snap(arguments: &[OsString], mode: Mode) -> Vec<OsString> {
    let mut expanded = arguments.to_vec();
    let mut names = positionals(arguments, mode);
    if let (Some((index, first)), Some((_, second))) = (names.next(), names.next())
        && first == "snap"
        && !second.is_empty()
        && ["status", "restore"].iter().any(|name| name.as_bytes().starts_with(second.as_bytes()))
        && (names.next().is_some() || !std::path::Path::new(second).exists())
    {
        expanded[index] = "snapshot".into();
    }
    expanded
}

fn version(context: &mut UtlContext) -> io::Result<()> {
    let (name, version) = match context.mode {
        Mode::Compat => (STYLE.name, NEWEST),
        Mode::Native => (STYLE.our_name, env!("CARGO_PKG_VERSION")),
    };
    write!(context.out, "{name} version: {version}\nAPI version: {API_VERSION}\n")
}

/// Restores the original bytes of non-UTF-8 arguments in a message, as etcdutl prints them.
fn with_raw_arguments(text: String, arguments: &[OsString]) -> Vec<u8> {
    let mut text = text.into_bytes();
    for argument in arguments.iter().filter(|argument| argument.to_str().is_none()) {
        // Take the value of `--flag=value`.
        let value = argument.as_bytes().splitn(2, |byte| *byte == b'=').last().unwrap_or_default();
        let lossy = String::from_utf8_lossy(value).into_owned();
        if lossy.is_empty() {
            continue;
        }
        let mut from = 0;
        let is_lossy = |window: &[u8]| window == lossy.as_bytes();
        while let Some(at) = text[from..].windows(lossy.len()).position(is_lossy) {
            let at = from + at;
            text.splice(at..at + lossy.len(), value.iter().copied());
            from = at + value.len();
        }
    }
    text
}
