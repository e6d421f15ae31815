//! Parses the command line, runs one command and reports its result.

use std::ffi::OsString;
use std::io::{self, Write};
use std::process::ExitCode;

use super::cli::{Command, Ctl, Ignored, STYLE};
use super::commands::{
    alarm, auth, backup, bench, browse, check, compaction, context, copy, defrag, del, diff,
    doctor, downgrade, edit, elect, endpoint, export, get, grep, history, import, k8s, lease, lock,
    ls, make_mirror, member, move_leader, put, revert, role, snapshot, status, top, tree, txn,
    user, wait, watch,
};
use super::effect::Effect;
use super::session::{CtlContext, NeededMembers};
use super::{complete, log};
use crate::base::release::{API_VERSION, NEWEST};
use crate::cmd::exit::print_message;
use crate::cmd::output::{color, write_stderr};
use crate::cmd::parser;
use crate::cmd::{Error, ErrorKind, Exit, Mode, completion, config};

/// Runs `ekctl`. The first item of `argv` is the program name, which selects the mode.
pub fn main(argv: impl IntoIterator<Item = OsString>) -> ExitCode {
    crate::base::os::signals::discard_nonfatal_signals();
    crate::base::os::signals::prepare_termination();
    let mut argv = argv.into_iter();
    let name = argv.next().unwrap_or_else(|| STYLE.our_name.into());
    let words: Vec<OsString> = argv.collect();
    run(&words, Mode::of(&name)).into()
}

fn run(words: &[OsString], mode: Mode) -> Exit {
    mode.prepare_stderr();
    if mode == Mode::Compat {
        log::check_client_level();
    } else if parser::is_completion_request(words) {
        return print_message(&complete::run(words));
    }
    let default_color = config::variable("ETCDCTL_COLOR").and_then(|it| it.to_str()?.parse().ok());
    mode.choose_color(color::find_flag(words).or(default_color));
    let (line, surplus) = match parser::parse_with_surplus::<Ctl>(words, mode, &STYLE) {
        Ok(line) => line,
        Err(rejection) => return print_message(&rejection.message),
    };
    mode.choose_color(line.args.globals.color.or(default_color));
    let effect = Effect::of(&line.args.command);
    if mode == Mode::Native {
        if effect != Effect::Reads
            && let Err(error) = parser::reject_repeated(&line.given)
        {
            return Error::usage(error).report(mode);
        }
        write_stderr(&parser::lost_value_warnings(&line.given));
    }
    let mut context = CtlContext::new(mode, words, line.args.globals, line.inherited, surplus);
    context.reach = reach(&line.args.command);
    context.effect = effect;
    context.given = line.given;
    let done = dispatch(&line.args.command, &mut context).and_then(|()| context.check_surplus());
    let mut done = done.map_err(|error| explain_format(error, &context));
    // Do not add the target to an error of `make-mirror`, because it can be about the destination.
    if !matches!(line.args.command, Command::MakeMirror(_)) {
        done = done.map_err(|error| context.add_target_to_hints(error));
        done = done.map_err(|error| error.name_sources(&context.sources));
    }
    // Partial output goes before the error message.
    let flushed = context.out.flush().map_err(Error::from);
    done.and(flushed).map_or_else(|error| error.report(mode), |()| Exit::Success)
}

/// Lists the formats after a rejected `-w`.
fn explain_format(error: Error, context: &CtlContext) -> Error {
    if *error.kind() != ErrorKind::Format {
        return error;
    }
    error.hint(context.inherited.format_hint(&context.globals.write_out))
}

fn reach(command: &Command) -> NeededMembers {
    match command {
        Command::Defrag(_) | Command::Endpoint(_) => NeededMembers::Named,
        Command::Get(_) | Command::Put(_) | Command::Del(_) | Command::Snapshot(_) => {
            NeededMembers::Any
        }
        Command::Doctor(_) => NeededMembers::Configured,
        _ => NeededMembers::All,
    }
}

fn dispatch(command: &Command, context: &mut CtlContext) -> Result<(), Error> {
    match command {
        Command::Get(args) => get::run(args, context),
        Command::Put(args) => put::run(args, context),
        Command::Del(args) => del::run(args, context),
        Command::Txn(args) => txn::run(args, context),
        Command::Compaction(args) => compaction::run(args, context),
        Command::Alarm(args) => alarm::run(args, context),
        Command::Defrag(args) => defrag::run(args, context),
        Command::Endpoint(args) => endpoint::run(args, context),
        Command::MoveLeader(args) => move_leader::run(args, context),
        Command::Lease(args) => lease::run(args, context),
        Command::Member(args) => member::run(args, context),
        Command::Snapshot(args) => snapshot::run(args, context),
        Command::Backup(args) => backup::run(args, context),
        Command::Wait(args) => wait::run(args, context),
        Command::Watch(args) => watch::run(args, context),
        Command::Auth(args) => auth::run(&args.command, context),
        Command::User(args) => user::run(&args.command, context),
        Command::Role(args) => role::run(&args.command, context),
        Command::Downgrade(args) => downgrade::run(&args.command, context),
        Command::Lock(args) => lock::run(args, context),
        Command::Elect(args) => elect::run(args, context),
        Command::MakeMirror(args) => make_mirror::run(args, context),
        Command::Browse(args) => browse::run(args, context),
        Command::Ls(args) => ls::run(args, context),
        Command::Ttl(args) => lease::time_to_live_of_key(args, context),
        Command::Tree(args) => tree::run(args, context),
        Command::History(args) => history::run(args, context),
        Command::K8s(args) => k8s::run(args, context),
        Command::Grep(args) => grep::run(args, context),
        Command::Diff(args) => diff::run(args, context),
        Command::Doctor(args) => doctor::run(args, context),
        Command::Status(args) => status::run(args, context),
        Command::Top(args) => top::run(args, context),
        Command::Export(args) => export::run(args, context),
        Command::Import(args) => import::run(args, context),
        Command::Edit(args) => edit::run(args, context),
        Command::Cp(args) => copy::run(args, copy::Operation::Copy, context),
        Command::Mv(args) => copy::run(args, copy::Operation::Move, context),
        Command::Revert(args) => revert::run(args, context),
        Command::Context(args) => context::run(&args.command, context),
        Command::Check(args) => check::run(&args.command, context),
        Command::Bench(args) => bench::run(&args.command, context),
        Command::Version(Ignored { .. }) => Ok(version(context.mode, &mut context.out)?),
        Command::Options(Ignored { .. }) => Ok(options(context.mode, &mut context.out)?),
        Command::Completion(args) => {
            Ok(completion::script(&args.args, &STYLE, context.mode, &mut context.out)?)
        }
    }
}

fn version(mode: Mode, out: &mut dyn Write) -> io::Result<()> {
    let (name, version) = match mode {
        Mode::Compat => (STYLE.name, NEWEST),
        Mode::Native => (STYLE.our_name, env!("CARGO_PKG_VERSION")),
    };
    write!(out, "{name} version: {version}\nAPI version: {API_VERSION}\n")
}

fn options(mode: Mode, out: &mut dyn Write) -> io::Result<()> {
    let flags = parser::global_flags::<Ctl>(mode, &STYLE);
    write!(out, "Every command accepts these flags:\n\n{flags}")
}
