//! Resolves flags, environment variables and the saved context into connection settings.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::{self, IsTerminal};
use std::path::PathBuf;
use std::time::Instant;

use super::discovery::discover;
use super::{Behavior, CtlSession, NeededMembers, Setup, empty_target};
use crate::base::container::{Workload, WorkloadRoutes};
use crate::base::excerpt::Url;
use crate::client::choice::ClusterPin;
use crate::client::{self, Identity, Tls};
use crate::cmd::analysis::{KubernetesArgs, KubernetesPrinter};
use crate::cmd::config::PREFIX;
use crate::cmd::config::connection::{self, ConnectionSetting, FlagSources, ResolvedConnection};
use crate::cmd::config::contexts::{ClusterContext, SavedContexts};
use crate::cmd::config::flag::Flag;
use crate::cmd::config::variables::{FlagVariables, VariableIssue};
use crate::cmd::ctl::args::{reject_ignored, warn_ignored};
use crate::cmd::ctl::effect::Effect;
use crate::cmd::ctl::globals::Globals;
use crate::cmd::ctl::log::{Field, LogLine};
use crate::cmd::output::{
    Output, OutputFormat, OutputOptions, Show, stderr, warn, write_note, write_stderr,
};
use crate::cmd::parser::{Given, Inherited};
use crate::cmd::{Error, Exit, Mode, formats, password};
use crate::deployment::{AccessTarget, MemberAccess};
use crate::pb::redact::debug_only;

/// What every command receives: the mode, the global flags and stdout.
pub(crate) struct CtlContext {
    pub(crate) mode: Mode,
    pub(crate) behavior: Behavior,
    pub(crate) out: Output,
    /// The arguments after the program name, as typed.
    pub(crate) words: Vec<OsString>,
    /// The global flags from the command line.
    pub(crate) globals: Globals,
    pub(crate) inherited: Inherited,
    /// Every flag on the command line.
    pub(crate) given: Vec<Given>,
    pub(crate) reach: NeededMembers,
    pub(crate) effect: Effect,
    /// Where the connection settings came from, after `configure`.
    pub(crate) sources: FlagSources,
    /// The quoted flags that select this command's container or Pod, after `configure`.
    pub(super) target_flags: Option<String>,
    /// The quoted flags that reach any other cluster, after `configure`.
    pub(crate) connection_flags: Vec<String>,
    started: Instant,
    /// Whether the user was prompted for a password.
    pub(super) asked_for_password: bool,
    may_prompt: bool,
    reads_variables: bool,
    /// Set by `select_kubernetes_printer` if a Kubernetes format was requested.
    pub(crate) kubernetes: Option<KubernetesPrinter>,
    /// Arguments beyond the usage line that have not been reported yet.
    surplus: Vec<OsString>,
}

// The command line can hold a password.
debug_only!(CtlContext: mode, globals);

impl CtlContext {
    pub(crate) fn new(
        mode: Mode,
        words: &[OsString],
        globals: Globals,
        inherited: Inherited,
        surplus: Vec<OsString>,
    ) -> Self {
        let out = Output::for_mode(mode);
        let words = words.to_vec();
        let started = Instant::now();
        Self {
            mode,
            behavior: Behavior::of(mode),
            out,
            words,
            globals,
            inherited,
            given: Vec::new(),
            reach: NeededMembers::Any,
            effect: Effect::Reads,
            sources: FlagSources::default(),
            target_flags: None,
            connection_flags: Vec::new(),
            started,
            asked_for_password: false,
            may_prompt: true,
            reads_variables: true,
            kubernetes: None,
            surplus,
        }
    }

    /// Creates a native context that never prompts and never runs a password command.
    pub(crate) fn unattended(inherited: Inherited) -> Result<Self, Error> {
        let globals = Globals::default().with(&inherited.given)?;
        Ok(Self {
            may_prompt: false,
            ..Self::new(Mode::Native, &[], globals, inherited, Vec::new())
        })
    }

    /// Creates a native context for all members, which ignores variables and saved contexts.
    fn isolated(globals: Globals, inherited: Inherited) -> Self {
        let mut context = Self::new(Mode::Native, &[], globals, inherited, Vec::new());
        context.behavior.uses_saved_settings = false;
        Self {
            reach: NeededMembers::Configured,
            may_prompt: false,
            reads_variables: false,
            ..context
        }
    }

    /// Creates an isolated context that reaches a member as its own settings describe.
    pub(crate) fn for_member(access: &MemberAccess<'_>) -> Self {
        let mut globals = Globals::default();
        match &access.target {
            AccessTarget::Endpoint(url) => globals.endpoints = vec![url.address()],
            AccessTarget::Workload(Workload::Container(it)) => {
                globals.container = Some(it.name.clone())
            }
            AccessTarget::Workload(Workload::Pod(pod)) => {
                globals.pod = Some(format!("{}/{}", pod.namespace, pod.name));
                globals.kube_context.clone_from(&pod.context);
            }
        }
        globals.cacert = access.ca.as_ref().map(OsString::from);
        if let Some([cert, key]) = &access.client {
            (globals.cert, globals.key) = (Some(cert.into()), Some(key.into()));
        }
        Self::isolated(globals, Inherited::default())
    }

    /// Creates an isolated context with only the settings of `cluster`.
    pub(crate) fn trial(&self, cluster: &ClusterContext) -> Result<Self, Error> {
        let ResolvedConnection { flags: mut inherited, password, .. } =
            connection::resolve_alone(cluster, &self.inherited)?;
        if let Some(password) = password {
            password.read_into(&mut inherited, true)?;
        }
        let globals = Globals::default().with(&inherited.given)?;
        Ok(Self { reach: NeededMembers::Any, ..Self::isolated(globals, inherited) })
    }

    /// Returns the start of the command plus `--command-timeout`.
    ///
    /// In compatibility mode the environment variable is ignored here, as in etcdctl. In native
    /// mode the variable and the saved context apply once `configure` has run.
    pub(crate) fn deadline(&self) -> Instant {
        self.started + self.globals.command_timeout.wait()
    }

    /// Keeps the time of a preliminary step from counting toward `--command-timeout`.
    pub(crate) fn extend_deadline(&mut self, time: std::time::Duration) {
        self.started += time;
    }

    /// Like `deadline`, but counted from now.
    pub(crate) fn deadline_from_now(&self) -> Instant {
        Instant::now() + self.globals.command_timeout.wait()
    }

    /// Returns whether a native command line has `-w ndjson`. `-w json` does not count for a command
    /// that prints text with that flag in etcdctl, because scripts read that text.
    pub(crate) fn asks_for_ndjson(&self) -> bool {
        self.mode == Mode::Native && self.globals.write_out == "ndjson"
    }

    /// Returns the output options of a command that does not call `configure`.
    pub(crate) fn output(&self) -> Result<OutputOptions, Error> {
        self.output_in(&self.globals.write_out)
    }

    fn output_in(&self, format: &str) -> Result<OutputOptions, Error> {
        let format = formats::parse(format, self.mode, &self.inherited)?;
        Ok(OutputOptions { mode: self.mode, ..OutputOptions::of(format) })
    }

    /// Creates the printer for a Kubernetes format. Any other format rejects the decoding flags.
    pub(crate) fn select_kubernetes_printer(
        &mut self,
        args: &KubernetesArgs,
        setup: &Setup,
    ) -> Result<(), Error> {
        self.kubernetes = match Some(setup.output.format).filter(|it| it.is_kubernetes()) {
            Some(_) if setup.output.hex => {
                return Err(Error::usage("--hex cannot be used with -w k8s-json or k8s-yaml"));
            }
            Some(format) => Some(args.printer(format).map_err(Error::usage)?),
            None if args.is_set() => {
                return Err(Error::usage(
                    "--encryption-config and --show-secrets require -w k8s-json or k8s-yaml",
                ));
            }
            None => None,
        };
        Ok(())
    }

    /// Applies the environment and the saved context, and validates the connection settings.
    pub(crate) fn configure(&mut self) -> Result<Setup, Error> {
        self.configure_knowing(&[])
    }

    /// Like `configure`, but does not warn about the variables in `known`.
    pub(crate) fn configure_knowing(&mut self, known: &[&str]) -> Result<Setup, Error> {
        self.check_surplus()?;
        let ResolvedConnection { flags: inherited, context, guard, origin, .. } =
            self.resolve(known)?;
        let implicit = inherited.given.iter().filter(|it| !self.inherited.given.contains(it));
        let mut globals = self.globals.clone().with(implicit)?.without_empty();
        if globals.debug {
            write_stderr(&debug_lines(&inherited, known, self.behavior.uses_saved_settings));
            if self.behavior.traces_calls {
                crate::cmd::ctl::trace::enable();
            }
        }
        if self.behavior.inherits_timeout {
            self.globals.command_timeout = globals.command_timeout;
        }
        // Skip the blanks that stray commas leave. A list of only blanks fails later.
        if globals.endpoints.iter().any(|endpoint| !endpoint.trim().is_empty()) {
            globals.endpoints.retain(|endpoint| !endpoint.trim().is_empty());
        }
        self.remove_logins(&mut globals.endpoints);
        let mut tls = self.tls(&globals)?;
        self.reject_lone_key(&tls)?;
        if !globals.discovery_srv.is_empty() {
            globals.endpoints = discover(&globals, &mut tls, self.behavior)
                .map_err(|error| error.suspect(&[ConnectionSetting::Endpoints]))?;
        }
        let identity = self.identity(&globals)?;
        let output = OutputOptions { hex: globals.hex, ..self.output_in(&globals.write_out)? };
        let pin = ClusterPin::strict(|message| warn(message));
        let mut setup = Setup {
            mode: self.mode,
            behavior: self.behavior,
            configured_endpoints: globals.endpoints.clone(),
            globals,
            inherited,
            sources: self.sources.clone(),
            output,
            tls,
            identity,
            pin,
            read_only: guard.read_only.map(|name| format!("context {name}")),
            read_only_hint: None,
            failed_target: None,
            needs_proof: self.effect == Effect::ChangesCluster,
            routes: WorkloadRoutes::default(),
            expected_members: BTreeMap::new(),
        };
        if let Some(name) = &context {
            empty_target::guard(&mut setup, name, &self.inherited);
        }
        if let Some(selector) = setup.globals.selector()? {
            setup.reach_workload(&selector, &origin, self.reach)?;
            if let Some((context, _)) =
                guard.container.filter(|(_, name)| setup.reaches_container(name))
            {
                setup.read_only = Some(format!("context {context}"));
            }
            self.target_flags = setup.target_flags();
            self.started = Instant::now();
        }
        self.connection_flags = setup.quoted_connection_flags(&self.inherited);
        if !setup.globals.member.is_empty() {
            setup.select_members()?;
            self.started = Instant::now();
        }
        Ok(setup)
    }

    /// Merges the variables and the saved context into the flags, and reads the password.
    fn resolve(&mut self, known: &[&str]) -> Result<ResolvedConnection, Error> {
        let variables = if self.reads_variables {
            FlagVariables::read(&self.inherited, known)
        } else {
            FlagVariables::default()
        };
        for issue in &variables.issues {
            self.report_variable(issue)?;
        }
        if !self.behavior.uses_saved_settings {
            let flags = variables.added_to(&self.inherited);
            return Ok(ResolvedConnection { flags, ..ResolvedConnection::default() });
        }
        let mut overrides = Vec::from_iter(variables.describe_overridden());
        let mut connection =
            connection::resolve(&self.inherited, variables, SavedContexts::load())?;
        for note in &connection.notes {
            write_note(note);
        }
        overrides.append(&mut connection.overrides);
        // Print the note only on a terminal. A script overrides its variables on purpose, and would
        // repeat it on every call.
        if !overrides.is_empty() && io::stderr().is_terminal() {
            write_note(overrides.join("; "));
        }
        self.sources = connection.sources.clone();
        if let Some(password) = connection.password.take() {
            password.read_into(&mut connection.flags, self.may_prompt)?;
        }
        Ok(connection)
    }

    fn remove_logins(&self, endpoints: &mut [String]) {
        if !self.behavior.removes_logins {
            return;
        }
        for url in client::remove_logins(endpoints) {
            warn(format!(
                "endpoint {url} has an invalid user:password@ prefix; put the login in --user, \
                 and separate endpoints with commas"
            ));
        }
    }

    /// Refuses surplus arguments, or warns once if the command only reads.
    ///
    /// This runs after the command has had its chance to reject them with a better message.
    pub(crate) fn check_surplus(&mut self) -> Result<(), Error> {
        let surplus = std::mem::take(&mut self.surplus);
        if self.effect != Effect::Reads {
            return reject_ignored(&surplus, self.behavior);
        }
        warn_ignored(&surplus, self.behavior);
        Ok(())
    }

    /// Reports a variable that could not be applied. Fails if the mode treats that as fatal.
    fn report_variable(&self, issue: &VariableIssue) -> Result<(), Error> {
        match (issue, self.mode) {
            (VariableIssue::Shadowed { variable, .. }, Mode::Compat) => {
                LogLine {
                    level: "fatal",
                    logger: "",
                    caller: "flags/flag.go:86",
                    msg: "conflicting environment variable is shadowed by corresponding \
                          command-line flag (either unset environment variable or disable flag))",
                    fields: &[("environment-variable", Field::Text(variable))],
                }
                .write();
                return Err(Error::reported(Exit::Error));
            }
            // Print nothing here, because one note names all shadowed variables.
            (VariableIssue::Shadowed { .. }, Mode::Native) => {}
            (VariableIssue::Unrecognized(text), Mode::Compat) => LogLine {
                level: "warn",
                logger: "",
                caller: "flags/flag.go:94",
                msg: "unrecognized environment variable",
                fields: &[("environment-variable", Field::Text(text))],
            }
            .write(),
            // Many scripts set `ETCDCTL_API`. It is harmless, and so are empty variables.
            (VariableIssue::Unrecognized(text), Mode::Native) => {
                let (name, value) = text.split_once('=').unwrap_or((text, ""));
                if name != "ETCDCTL_API" && !value.is_empty() {
                    write_note(format_args!("ignoring {name}, which matches no global flag"));
                }
            }
            (VariableIssue::Unreadable { .. }, Mode::Compat) => {}
            (VariableIssue::Unreadable { variable, reason }, Mode::Native) => {
                return Err(Error::usage(format!("invalid value in {variable}: {reason}")));
            }
        }
        Ok(())
    }

    fn tls(&self, globals: &Globals) -> Result<Tls, Error> {
        let file = |flag: Flag, value: &Option<OsString>| match value {
            Some(value) if value.is_empty() => {
                Err(Error::usage(format!("empty string is passed to {flag} option")))
            }
            value => Ok(value.clone().map(PathBuf::from)),
        };
        let ca = file(Flag::Cacert, &globals.cacert)?;
        Ok(Tls {
            cert: file(Flag::Cert, &globals.cert)?,
            key: file(Flag::Key, &globals.key)?,
            ca_may_be_empty: ca.is_some() && self.behavior.validates_as_clientv3,
            ca,
            server_name: globals.tls_server_name.clone().filter(|name| !name.is_empty()),
            skip_verify: globals.insecure_skip_tls_verify,
            required: !globals.insecure_transport,
        })
    }

    /// Rejects a `--key` that was probably meant to select a key. A plaintext endpoint would ignore
    /// it, and the command would then apply to all keys.
    fn reject_lone_key(&self, tls: &Tls) -> Result<(), Error> {
        let is_lone = self.inherited.has(Flag::Key) && !self.inherited.has(Flag::Cert);
        if !is_lone || self.behavior.validates_as_clientv3 {
            return Ok(());
        }
        // A variable or a context can supply the certificate.
        let error = match (&tls.cert, &tls.key) {
            (Some(_), Some(key)) => match key.metadata() {
                Ok(_) => return Ok(()),
                Err(error) => Error::usage(format!("cannot read --key {}: {error}", key.display())),
            },
            _ => Error::usage("--key requires --cert"),
        };
        Err(error.hint(
            "--key is the private key for TLS; commands such as import select one key with \
             --exact-key",
        ))
    }

    pub(super) fn identity(&mut self, globals: &Globals) -> Result<Identity, Error> {
        if !globals.auth_jwt_token.is_empty() {
            return Ok(Identity::Token(globals.auth_jwt_token.clone()));
        }
        if globals.user.is_empty() {
            if self.inherited.has(Flag::PasswordFile) {
                return Err(Error::usage("--password-file requires --user"));
            }
            return Ok(Identity::None);
        }
        let (user, password) = if !globals.password.is_empty() {
            (globals.user.clone(), globals.password.clone())
        } else if let Some((user, password)) = globals.user.split_once(':') {
            (user.to_owned(), password.to_owned())
        } else {
            self.asked_for_password = true;
            (globals.user.clone(), self.ask("Password: ")?)
        };
        if password.is_empty() && self.behavior.warns {
            warn("the password is empty, so --user is ignored");
        }
        Ok(Identity::Password { user, password })
    }

    /// Returns the settings for a second cluster. The environment does not apply, as in etcdctl.
    pub(crate) fn destination(
        &self,
        mut endpoints: Vec<String>,
        tls: Tls,
        identity: Identity,
    ) -> Setup {
        self.remove_logins(&mut endpoints);
        Setup {
            mode: self.mode,
            behavior: self.behavior,
            configured_endpoints: endpoints.clone(),
            globals: Globals { endpoints, context: String::new(), ..self.globals.clone() },
            inherited: self.inherited.clone(),
            sources: FlagSources::default(),
            output: OutputOptions::of(OutputFormat::Simple),
            tls,
            identity,
            pin: ClusterPin::strict(|message| warn(message)),
            read_only: None,
            read_only_hint: None,
            failed_target: None,
            needs_proof: true,
            routes: WorkloadRoutes::default(),
            expected_members: BTreeMap::new(),
        }
    }

    /// Asks for a password on the terminal, or takes a line of stdin.
    pub(crate) fn ask(&mut self, prompt: &str) -> Result<String, Error> {
        if !self.may_prompt {
            return Err(Error::new("a password is required"));
        }
        // etcdctl prompts on stdout, which would corrupt redirected output.
        let answer = match self.mode {
            Mode::Native if !self.out.is_terminal() => password::ask(prompt, &mut stderr(), true),
            _ => password::ask(prompt, &mut self.out, self.behavior.warns),
        };
        let answer = answer.map_err(|error| {
            if error.kind() == io::ErrorKind::Interrupted {
                Error::reported(Exit::Status(255))
            } else {
                Error::new(format!("failed during password entry: {error}"))
            }
        })?;
        String::from_utf8(answer).map_err(|_| Error::new("the password is not UTF-8"))
    }

    /// Configures and connects in one step.
    pub(crate) fn connect(&mut self) -> Result<CtlSession, Error> {
        let setup = self.configure()?;
        setup.connect(&setup.globals.endpoints)
    }

    pub(crate) fn show<T: Show>(
        &mut self,
        output: &OutputOptions,
        answer: &T,
    ) -> Result<(), Error> {
        Ok(output.show(answer, &mut self.out)?)
    }
}

/// Lists every setting for `--debug`, as a variable. A context supplies secrets that the user never
/// typed, so they are hidden wherever contexts apply.
fn debug_lines(inherited: &Inherited, known: &[&str], hides_secrets: bool) -> String {
    let known = known.iter().map(|name| (name[PREFIX.len() + 1..].to_owned(), String::new()));
    let flags =
        inherited.values().map(|(name, value)| (name.to_uppercase().replace('-', "_"), value));
    let mut values: Vec<(String, String)> = flags.chain(known).collect();
    values.sort();
    let mut lines = String::new();
    for (name, mut value) in values {
        if hides_secrets && !value.is_empty() {
            value = without_secret(&name, value);
        }
        lines.push_str(&format!("{PREFIX}_{name}={value}\n"));
    }
    lines
}

/// Hides the password or the token in the value of the variable `name`, which has no prefix.
fn without_secret(name: &str, value: String) -> String {
    match (name, value.split_once(':')) {
        ("PASSWORD" | "AUTH_JWT_TOKEN", _) => "***".to_owned(),
        ("USER", Some((user, _))) => format!("{user}:***"),
        ("ENDPOINTS", _) => {
            let list = value.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
            format!("[{}]", Url::join(&Url::list(list.unwrap_or(&value)), ","))
        }
        _ => value,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn printed_command_names_the_default_endpoint() {
        let line = Inherited::default();
        let setup = CtlContext::isolated(Globals::default(), line.clone()).configure().unwrap();
        assert_eq!(setup.quoted_connection_flags(&line), ["--endpoints=127.0.0.1:2379"]);
    }
}
