//! The entry point: reads the arguments, runs the server and reports how it ended.

use std::ffi::{OsStr, OsString};
use std::io::{self, IsTerminal as _, Write as _};
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use rustix::process::Pid;

use super::background::detach::{self, Detached, Prepared};
use super::background::launcher::Launcher;
use super::background::memory::StartSettings;
use super::background::reset_store::StoreOrder;
use super::background::restart::Handover;
use super::background::restart_check::Predecessor;
use super::background::seed_change::reset_hint;
use super::background::spec::InstanceSpec;
use super::command_line::{self, ServerFlags};
use super::error::{Error, stray_argument};
use super::invocation::{Form, Invocation};
use super::load::{Loaded, Loader};
use super::log::{self, Log, LogError};
use super::process::{self, Ended, Plan};
use super::settings::ServeSettings;
use super::{background, cluster, file_limit, help, ignored, parent, signals};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::compat::go_error;
use crate::cmd::output::color;
use crate::cmd::parser::CompletionSlot;
use crate::cmd::{Exit, Mode, Output, completion};
use crate::deployment::server_config::rules::NO_ADVERTISED_URL;
use crate::deployment::server_config::{self, Flag, FlagValues};
use crate::server::{self, RequestSink};

/// Runs `ekd` until it is stopped, and calls `on_ready` once the server accepts requests.
///
/// The first argument is the program name.
pub fn main(mut args: impl Iterator<Item = OsString>, on_ready: fn()) -> ExitCode {
    crate::base::os::signals::prepare_termination();
    let program = args.next().unwrap_or_default();
    crate::cmd::Mode::of(&program).choose_color(None);
    run(&program, &args.collect::<Vec<_>>(), on_ready).unwrap_or_else(|exit| exit).into()
}

fn run(program: &OsStr, args: &[OsString], on_ready: fn()) -> Result<Exit, Exit> {
    let as_etcd = Path::new(program).file_name() == Some(OsStr::new("etcd"));
    let mode = if as_etcd { Mode::Compat } else { Mode::Native };
    let parent = rustix::process::getppid();
    if !as_etcd && let Some(exit) = run_subcommand(program, args) {
        return exit;
    }
    match Invocation::parse(args, mode)? {
        Invocation::Help(page) => Ok(print_help(page)),
        Invocation::Version => Ok(print(help::version(as_etcd))),
        Invocation::UnknownCommand(error) => {
            print_error(&error.to_string());
            Err(Exit::Error)
        }
        Invocation::StrayArgument(form, arg) => Err(reject(stray_argument(&arg), form)),
        Invocation::Serve(form, values) => {
            let detaches = values.boolean(Flag::Detach);
            if detaches && !detach::is_server() {
                let exit = detach::launch(program, args);
                if exit == Exit::Success && form == Form::Start {
                    print_next_step(&values);
                }
                return Ok(exit);
            }
            let startup = Startup { program, form, mode, detaches, parent, on_ready };
            if detaches {
                let reject = |error| reject(error, form);
                if let Some(order) = StoreOrder::received().map_err(reject)? {
                    return startup.build_store(&order, *values).map(print).map_err(reject);
                }
                if let Some(predecessor) = Predecessor::received().map_err(reject)? {
                    startup.check_restart(&predecessor, *values).map_err(reject)?;
                    return Ok(Exit::Success);
                }
            }
            startup.serve(*values)
        }
    }
}

/// Runs a subcommand that does not take etcd's flags. Returns `None` for any other line.
fn run_subcommand(program: &OsStr, args: &[OsString]) -> Option<Result<Exit, Exit>> {
    let lookup =
        |slot: &CompletionSlot<'_>| (slot.name == "MEMBER").then(|| cluster::member_names(args));
    if let Some(exit) = completion::intercept_with("ekd", help::command, args, &lookup) {
        return Some(Ok(exit));
    }
    let (name, args) = args.split_first()?;
    let parse = |name, command| command_line::parse(name, command, ServerFlags::Listed, args);
    Some(match name.to_str()? {
        "cluster" => Ok(cluster::main(args)),
        "version" => parse("version", help::version_command()).map(|_| print(help::version(false))),
        "help" => parse("help", help::help_command()).and_then(|line| {
            let topic =
                Vec::from_iter(line.matches.get_many::<String>("topic").into_iter().flatten());
            if topic == ["flags"] {
                return Ok(print_help(help::flags_page()));
            }
            let words = topic.into_iter().map(String::as_str).chain(["--help"]).map(OsString::from);
            run(program, &Vec::from_iter(words), || {})
        }),
        name => background::control::intercept(name, args)?,
    })
}

/// The steps from the flags to a server that runs in this process.
struct Startup<'a> {
    program: &'a OsStr,
    form: Form<'a>,
    mode: Mode,
    detaches: bool,
    /// The parent at the start of the process, which may have exited since.
    parent: Option<Pid>,
    on_ready: fn(),
}

impl Startup<'_> {
    fn serve(&self, flags: FlagValues) -> Result<Exit, Exit> {
        let Self { form, mode, detaches, on_ready, .. } = *self;
        let reject = |error| reject(error, form);
        let command = form.command();
        form.check_selectors(&flags).map_err(reject)?;
        // Record the launcher first, because recalling the settings can change the working
        // directory.
        let launcher = Launcher::current(self.program, form == Form::Start);
        let given = InstanceSpec::given(&flags);
        let (Loaded { mut values, root_password }, memory) = self.load(flags).map_err(reject)?;
        let handover = if detaches { Handover::received().map_err(reject)? } else { None };
        let remembered = if handover.is_none() {
            memory.as_ref().and_then(StartSettings::describe)
        } else {
            None
        };
        if let Some(flags) = &remembered {
            print_error(&format!("using the remembered settings: {flags}"));
        }
        let validated = self.validate(&mut values, root_password.as_deref());
        let mut settings = validated.map_err(|error| {
            if form == Form::Start {
                background::logs::append_failed_start(&values.data_dir(), &error);
            }
            reject(
                Diagnostic::new(error)
                    .hints(remembered.as_ref().map(|_| background::FORGET))
                    .to_string(),
            )
        })?;

        let mut detached = None;
        if detaches {
            if let Some(handover) = handover {
                settings.take_over(handover);
            } else if let Some(memory) = &memory {
                memory.apply(&mut settings);
            }
            let spec = memory.as_ref().map_or(given, |memory| memory.spec.clone());
            match Detached::prepare(&mut values, &launcher, spec, settings.is_restart)
                .map_err(reject)?
            {
                Prepared::New(new) => detached = Some(*new),
                Prepared::Running { endpoint, pid, warning } => {
                    return Ok(report_running(&endpoint, pid, warning));
                }
            }
        }
        let log = self.open_log(&values, detached.as_mut())?;

        // A thread inherits the signal mask, so no thread may start before this.
        let signals = signals::block(settings.is_temporary() || command.is_some())
            .map_err(|error| reject(format!("cannot block signals: {error}")))?;
        crate::base::os::signals::discard_nonfatal_signals();
        file_limit::raise();

        // This fails only if the calling program has its own subscriber.
        let _ = tracing::subscriber::set_global_default(Arc::clone(&log));
        log_configuration(&values, self.as_etcd());
        if values.boolean(Flag::ExitWithParent) {
            parent::terminate_after(self.parent)
                .map_err(|error| reject(Error::Thread(error).to_string()))?;
        }

        let plain = self.reports_as_text(&values, &log);
        let plan = Plan {
            request_sink: values.boolean(Flag::LogRequests).then(|| request_sink(Arc::clone(&log))),
            quiet: command.is_some() || log.uses_stdout() || self.as_etcd() || detaches,
            settings,
            root_password,
            memory,
            log: Arc::clone(&log),
            command,
            mode,
            on_ready,
        };
        let ended = process::run(plan, detached, signals);
        if let Err(error) = &ended
            && log.echoes_warnings()
        {
            log.write_failed_start(&error.diagnostic().to_string());
            return Err(reject(self.explain(error, &values, remembered.is_some())));
        }
        self.finish(ended, plain)
    }

    /// Describes why a background server has not started.
    fn explain(&self, error: &Error, values: &FlagValues, has_remembered: bool) -> String {
        let mut diagnostic = error.diagnostic();
        if self.form == Form::Start && matches!(error, Error::AuthDisabled | Error::UnknownLogin) {
            diagnostic = diagnostic.hint(reset_hint(values));
        }
        if has_remembered {
            diagnostic = diagnostic.hint(background::FORGET);
        }
        diagnostic.to_string()
    }

    /// Completes the flags. For stored data, `ekd start` adds the settings of its last start.
    fn load(&self, flags: FlagValues) -> Result<(Loaded, Option<StartSettings>), String> {
        let loader = Loader::new(self.form.command().is_some());
        let mut loaded = loader.load(flags.clone())?;
        if self.form != Form::Start || loaded.values.is_temporary() {
            return Ok((loaded, None));
        }
        let memory = StartSettings::recall(flags, &mut loaded.values, &loader)?;
        // Do not use the remembered instance if its config file now asks for temporary data.
        let memory = (!loaded.values.is_temporary()).then_some(memory);
        Ok((loaded, memory))
    }

    fn check_restart(&self, predecessor: &Predecessor, flags: FlagValues) -> Result<(), String> {
        predecessor.check_config_file(&flags)?;
        let (Loaded { mut values, root_password }, _) = self.load(flags)?;
        let settings = self.validate(&mut values, root_password.as_deref())?;
        predecessor.check(&values, settings, root_password.as_deref(), self.mode)
    }

    fn build_store(&self, order: &StoreOrder, flags: FlagValues) -> Result<String, String> {
        let (Loaded { mut values, root_password }, _) = self.load(flags)?;
        order.check_location(&values)?;
        let settings = self.validate(&mut values, root_password.as_deref())?;
        order.build(&values, settings, root_password.as_deref(), self.mode)
    }

    fn as_etcd(&self) -> bool {
        self.mode == Mode::Compat
    }

    fn validate(
        &self,
        values: &mut FlagValues,
        root_password: Option<&str>,
    ) -> Result<ServeSettings, String> {
        if values.boolean(Flag::Detach) && !self.detaches {
            return Err("a config file cannot set detach; pass --detach".to_owned());
        }
        values.advertises_listeners |= self.form == Form::Start;
        let mut settings = ServeSettings::new(values, self.mode).map_err(|error| {
            // Add no hint in a JSON log, because programs match on its message.
            let allows_hint = !self.as_etcd() && Log::early().is_plain_text();
            let hint = (allows_hint && error == NO_ADVERTISED_URL)
                .then_some("set it to the URL that clients use, or replace both flags with --port");
            Diagnostic::new(error).hints(hint).to_string()
        })?;
        settings.options.keeps_uncommitted = !self.as_etcd();
        ignored::check(values, &settings, root_password, self.form, self.mode)?;
        Ok(settings)
    }

    fn open_log(
        &self,
        values: &FlagValues,
        detached: Option<&mut Detached>,
    ) -> Result<Arc<Log>, Exit> {
        let mut log = Log::new(values, self.as_etcd()).map_err(|error| match error {
            LogError::Level(_) => usage_error(&error.to_string()),
            LogError::Other(text) => reject(text, self.form),
        })?;
        if let Some(detached) = detached {
            detached.attach(&mut log);
        }
        log.echo_warnings(self.detaches);
        Ok(Arc::new(log))
    }

    /// Returns whether a failure is printed as text instead of being logged.
    fn reports_as_text(&self, values: &FlagValues, log: &Log) -> bool {
        let has_log_flags = values.is_set(Flag::LogFormat) || values.is_set(Flag::LogOutputs);
        log.is_plain_text() || self.detaches || self.form.command().is_some() && !has_log_flags
    }

    fn finish(&self, ended: Result<Ended, Error>, plain: bool) -> Result<Exit, Exit> {
        match ended {
            Ok(Ended::Signal(signal)) => signals::die_by(signal),
            Ok(Ended::Child(status)) => Ok(Exit::Status(status)),
            Err(Error::Command { program, source }) => Err(report_exec_failure(&program, &source)),
            Err(error) => {
                report_failure(&error, plain, self.as_etcd());
                Err(Exit::Error)
            }
        }
    }
}

/// Tells a user at a terminal how to reach the server of `ekd start`.
fn print_next_step(flags: &FlagValues) {
    if io::stdout().is_terminal() && io::stderr().is_terminal() {
        let command = format!("eval \"$(ekd env{})\"", background::select::spell(flags));
        let hint = format!("to point this shell at the server, run `{command}`");
        log::write_stderr(&format!("{}\n", Diagnostic::lone_hint(log::escape_log_line(&hint))));
    }
}

fn request_sink(log: Arc<Log>) -> RequestSink {
    RequestSink(Arc::new(move |entry| log.write_request(entry)))
}

fn report_running(endpoint: &str, pid: i32, warning: Option<Diagnostic>) -> Exit {
    print_error(&format!("the server is already running as process {pid}"));
    if let Some(warning) = warning {
        print_error(&warning.to_string());
    }
    print(format_args!("{endpoint}\n"))
}

fn log_configuration(values: &FlagValues, as_etcd: bool) {
    for (variable, message) in &values.unknown_variables {
        // Hide the value, which can be a secret. Under the name `etcd`, log it as etcd does.
        let variable = match variable.split_once('=') {
            Some((name, _)) if !as_etcd => format!("{name}=<hidden>"),
            _ => variable.clone(),
        };
        tracing::warn!(environment_variable = variable, "{message}");
    }
    for (_, warning) in server_config::DEPRECATED.iter().filter(|(flag, _)| values.is_set(*flag)) {
        tracing::warn!("{warning}");
    }
    for warning in &values.warnings {
        tracing::warn!("{warning}");
    }
    for note in &values.notes {
        tracing::info!("{note}");
    }
    for flag in values.without_effect() {
        tracing::info!(flag = flag.name(), "flag has no effect in ekd");
    }
}

fn report_failure(failure: &Error, plain: bool, as_etcd: bool) {
    let diagnostic = failure.diagnostic();
    if plain {
        return print_error(&diagnostic.to_string());
    }
    let hint = diagnostic.advice();
    let error = diagnostic.text;
    let message = match failure {
        Error::FileLimit { limit } => {
            return tracing::error!(
                target: log::FATAL,
                limit,
                recommended_limit = server::RESERVED_FILES,
                error,
                "file descriptor limit of etcd process is too low; please set higher"
            );
        }
        Error::Server(server::Error::Failed { .. }) => "server failed",
        // Use etcd's message for a failed start, except beside a hint about the user, where it
        // would mislead.
        _ if as_etcd && !matches!(failure, Error::Unwritable { .. }) => "discovery failed",
        _ => "start failed",
    };
    tracing::error!(target: log::FATAL, error, hint, "{message}");
}

/// Returns the exit status that a shell would.
pub(super) fn report_exec_failure(program: &Path, error: &io::Error) -> Exit {
    print_error(&format!("{}: {}", program.display(), go_error(error)));
    Exit::Status(if error.kind() == io::ErrorKind::NotFound { 127 } else { 126 })
}

pub(super) fn usage_error(error: &str) -> Exit {
    print_error(error);
    Exit::CannotTell
}

/// Reports an invalid configuration. A plain start in the foreground writes etcd's log line,
/// unless stderr is a terminal.
fn reject(error: String, form: Form<'_>) -> Exit {
    let log = Log::early();
    if form != Form::Plain || detach::is_server() || log.is_plain_text() {
        print_error(&error);
    } else {
        log.write_line("warn", "failed to verify flags", &[("error", &error)]);
    }
    Exit::Error
}

pub(super) fn print_help(page: impl std::fmt::Display) -> Exit {
    print(color::paint_help(&page.to_string()))
}

pub(super) fn print_short_help(mut command: clap::Command) -> Exit {
    print_help(crate::cmd::output::help::short(&command.render_help().to_string()))
}

pub(super) fn print(text: impl std::fmt::Display) -> Exit {
    let mut out = Output::stdout();
    match write!(out, "{text}").and_then(|()| out.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            print_error(&format!("writing to stdout: {error}"));
            Exit::Error
        }
        _ => Exit::Success,
    }
}

pub(super) fn print_error(text: &str) {
    let lines: Vec<_> = text.lines().map(log::escape_log_line).collect();
    log::write_stderr(&format!("ekd: {}\n", lines.join("\n")));
}
