//! Parses the command line of `ek-dump-db` and runs the command.

use std::ffi::OsString;
use std::io::Write;
use std::path::Path;
use std::process::ExitCode;

use super::cli::{BBOLT, Bbolt, Command, DUMP_DB, DumpDb, EtcdDumpDb, Globals, NATIVE};
use super::errors::report;
use super::{DumpError, Form, Job, Name, bucket, job, locate, page, row, tree};
use crate::cmd::exit::print_message;
use crate::cmd::output::{color, write_stderr};
use crate::cmd::parser::{self, ParserMessage, ParserRejection};
use crate::cmd::{Exit, Mode, Output, Progress, completion};

/// Runs `ek-dump-db`. The first item of `argv` is the program name, which selects the mode.
pub fn main(argv: impl IntoIterator<Item = OsString>) -> ExitCode {
    crate::base::os::signals::discard_nonfatal_signals();
    crate::base::os::signals::prepare_termination();
    crate::base::os::signals::exit_on_sigbus(Exit::CannotTell.code());
    let mut argv = argv.into_iter();
    let called = argv.next().unwrap_or_else(|| NATIVE.our_name.into());
    let line: Vec<OsString> = argv.collect();
    let name = match (Mode::of(&called), Path::new(&called).file_name()) {
        (Mode::Compat, Some(file)) if file == "bbolt" => Name::Bbolt,
        (Mode::Compat, _) => Name::EtcdDumpDb,
        (Mode::Native, _) => Name::Native,
    };
    run(name, &line).into()
}

/// Runs the arguments of `ekutl bbolt`. Under the name `etcdutl`, the output is that of `bbolt`.
pub(in crate::cmd) fn run_for_utl(mode: Mode, line: &[OsString]) -> Exit {
    run(if mode == Mode::Native { Name::Native } else { Name::Bbolt }, line)
}

fn run(name: Name, line: &[OsString]) -> Exit {
    if name == Name::Bbolt
        && let [only] = line
        && (only == "--version" || only == "-v")
    {
        // bbolt 1.5.0 prints this when it is built from its tag.
        let stdout = "bbolt version dev\n".to_owned();
        return print_message(&ParserMessage {
            stdout,
            stderr: String::new(),
            exit: Exit::Success,
        });
    }
    name.mode().choose_color(color::find_flag(line));
    let read = match name {
        Name::Native => parser::parse::<DumpDb>(line, Mode::Native, &NATIVE)
            .inspect(|line| write_stderr(&parser::lost_value_warnings(&line.given)))
            .map(|line| (line.args.globals, line.args.command)),
        Name::EtcdDumpDb => parser::parse::<EtcdDumpDb>(line, Mode::Compat, &DUMP_DB).map(|line| {
            let timeout = Some(line.args.timeout);
            (Globals { timeout, ..Globals::default() }, line.args.command.into())
        }),
        Name::Bbolt => parser::parse::<Bbolt>(line, Mode::Compat, &BBOLT)
            .map(|line| (Globals::default(), line.args.command.into())),
    };
    let (globals, command) = match read {
        Ok(read) => read,
        Err(usage) => return print_usage(name, usage),
    };
    name.mode().choose_color(globals.color);
    let job = match job::prepare(name, &globals, &command) {
        Ok(job) => job,
        Err(fail) => return report(name, &command, fail, globals.timeout, None),
    };
    let mode = name.mode();
    mode.prepare_stderr();
    let mut out = Output::for_mode(mode);
    let progress = Progress::start_while_printing(mode, "reading");
    let done = job.run(&command, &mut out);
    // Print partial results before the error.
    let flushed = out.flush().map_err(DumpError::Write);
    drop(progress);
    match done.and(flushed) {
        Ok(()) => Exit::Success,
        Err(fail) => {
            drop(out);
            report(name, &command, fail, globals.timeout, job.input.as_deref())
        }
    }
}

impl Job {
    fn run(&self, command: &Command, out: &mut dyn Write) -> Result<(), DumpError> {
        let args = command.args();
        match command {
            Command::ListBucket(_) | Command::Buckets(_) => bucket::list(self, out),
            Command::IterateBucket(args) => row::iterate(self, args, out),
            Command::ScanKeys(args) => row::scan(self, args, out),
            Command::Hash(_) => row::hash(self, out),
            Command::Check(args) => bucket::check(self, args, out),
            Command::Get(args) => bucket::get(self, args, out),
            Command::Info(_) => bucket::info(self, out),
            Command::Inspect(_) => bucket::inspect(self, out),
            Command::Keys(args) => bucket::keys(self, args, out),
            Command::Stats(_) => bucket::stats(self, args, out),
            Command::Tree(args) => tree::run(self, args, out),
            Command::Locate(_) => locate::run(self, args, out),
            Command::Pages(_) => page::list(self, out),
            Command::Page(args) => page::show(self, args, out),
            Command::PageItem(args) => page::item(self, args, out),
            Command::Dump(_) => page::dump(self, args, out),
            Command::Version(_) => version(self, out),
            Command::Completion(_) => Ok(completion::script(args, &NATIVE, Mode::Native, out)?),
        }
    }
}

fn version(job: &Job, out: &mut dyn Write) -> Result<(), DumpError> {
    let os = std::env::consts::OS;
    let arch = std::env::consts::ARCH;
    let arch = match arch {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    };
    let version = env!("CARGO_PKG_VERSION");
    match (job.name, job.form) {
        // Scripts match on bbolt's version number. There is no Go version to report.
        (Name::Bbolt, _) => {
            write!(
                out,
                "bbolt Version: 1.4.0-alpha.0\nGo Version: none\nGo OS/Arch: {os}/{arch}\n"
            )?;
        }
        (_, Form::Json) => {
            writeln!(out, "{{\"version\":\"{version}\",\"etcd\":\"3.6.14\",\"bbolt\":\"1.5.0\"}}")?
        }
        _ => writeln!(
            out,
            "ek-dump-db version: {version}\nas etcd-dump-db: 3.6.14\nas bbolt: 1.5.0"
        )?,
    }
    Ok(())
}

fn print_usage(name: Name, ParserRejection { mut message, error }: ParserRejection) -> Exit {
    // etcd-dump-db prints the error again after cobra has printed it.
    if let (Name::EtcdDumpDb, Some(error)) = (name, error) {
        write_stderr(&std::mem::take(&mut message.stderr));
        message.stdout.push_str(&format!("{error}\n"));
    }
    print_message(&message)
}
