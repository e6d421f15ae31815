//! Creates clients from the resolved connection settings.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::AtomicU32;

use super::attempt_log::{DEFAULT_LOGGER, retry_logger, target};
use super::{Behavior, CommandRuntime, CtlSession, runtime};
use crate::base::container::{Workload, WorkloadRoutes};
use crate::base::excerpt::Url;
use crate::base::text::shell;
use crate::base::tls::{self, PemFile};
use crate::client::choice::ClusterPin;
use crate::client::{self, Client, Config, Endpoint, Identity, Keepalive, Proxy, Tls};
use crate::cmd::compat::go_error;
use crate::cmd::config::connection::{ConnectionSetting, FlagSources};
use crate::cmd::config::flag::Flag;
use crate::cmd::ctl::globals::Globals;
use crate::cmd::ctl::log::check_client_level;
use crate::cmd::output::{OutputOptions, warn};
use crate::cmd::parser::Inherited;
use crate::cmd::{Error, Exit, Mode, config};

/// Connection and output settings, merged from all sources.
#[derive(Debug, Clone)]
pub(crate) struct Setup {
    pub(crate) mode: Mode,
    pub(crate) behavior: Behavior,
    pub(crate) globals: Globals,
    /// The inherited flags, including those that variables set.
    pub(crate) inherited: Inherited,
    pub(super) sources: FlagSources,
    pub(crate) output: OutputOptions,
    /// The endpoints before `--member` replaced them.
    pub(crate) configured_endpoints: Vec<String>,
    pub(super) tls: Tls,
    pub(super) identity: Identity,
    /// Shared by all clients of the command.
    pub(crate) pin: Arc<ClusterPin>,
    /// The name of the read-only context that is in effect, as errors show it.
    pub(crate) read_only: Option<String>,
    /// Replaces the usual advice after a refused change.
    pub(super) read_only_hint: Option<&'static str>,
    pub(super) failed_target: Option<super::empty_target::FailedTarget>,
    /// The etcd at a guessed address of a container or a Pod must be known to be the right one.
    pub(super) needs_proof: bool,
    /// The containers or Pods behind the endpoints, with `--container` or `--pod`.
    pub(crate) routes: WorkloadRoutes,
    /// The member that `--member` chose at each endpoint.
    pub(super) expected_members: BTreeMap<String, u64>,
}

fn is_stream(path: &str) -> bool {
    path.starts_with("/dev/fd/") || path == "/dev/stdin" || !Path::new(path).is_file()
}

impl Setup {
    /// Returns the flags with which a printed command reaches the same cluster. It omits secrets.
    ///
    /// They name the cluster even if a default, a variable or the current context chose it.
    pub(crate) fn quoted_connection_flags(&self, typed: &Inherited) -> Vec<String> {
        let has_context = !self.globals.context.is_empty();
        let mut flags = Vec::new();
        if !has_context && !Flag::SELECTORS.into_iter().any(|flag| self.inherited.has(flag)) {
            flags.push(format!("--endpoints={}", self.configured_endpoints.join(",")));
        }
        if let Some(Workload::Pod(pod)) = self.routes.target().map(|it| &it.workload)
            && let Some(context) = &pod.context
            && self.globals.kube_context.is_none()
            && !has_context
        {
            flags.push(format!("--kube-context={}", shell::quote(context)));
        }
        for given in &self.inherited.given {
            let name = given.name.as_str();
            let flag = Flag::named(name);
            let selects_cluster = if has_context {
                flag == Some(Flag::Context)
            } else {
                flag.is_some_and(|flag| {
                    Flag::SELECTORS.contains(&flag) || flag == Flag::DiscoverySrvName
                })
            };
            if !selects_cluster && !typed.is_given(name) {
                continue;
            }
            let values: Vec<_> = given.values.iter().map(|it| it.to_string_lossy()).collect();
            let value = values.join(",");
            let value = match flag {
                None if ["write-out", "hex", "color", "debug"].contains(&name) => continue,
                Some(Flag::Password | Flag::AuthJwtToken) => continue,
                // Omit a pipe, because it is gone when the printed command runs. That command then
                // prompts for the password.
                Some(Flag::PasswordFile) if is_stream(&value) => continue,
                Some(Flag::Endpoints) => Url::join(&Url::list(&value), ","),
                Some(Flag::User) => value.split(':').next().unwrap_or_default().to_owned(),
                _ => value,
            };
            flags.push(format!("--{name}={}", shell::quote(&value)));
        }
        flags
    }

    /// Creates a session. In compatibility mode it also logs in, as clientv3 does.
    pub(crate) fn connect(&self, endpoints: &[String]) -> Result<CtlSession, Error> {
        let session = self.anonymous(endpoints, &runtime()?, "etcd-client")?;
        session.log_in()?;
        Ok(session)
    }

    /// Creates a session on an existing runtime, without logging in.
    pub(crate) fn anonymous(
        &self,
        endpoints: &[String],
        runtime: &Rc<CommandRuntime>,
        logger: &'static str,
    ) -> Result<CtlSession, Error> {
        if self.behavior.logs_as_clientv3 && logger == DEFAULT_LOGGER {
            check_client_level();
        }
        let attempts = Arc::new(AtomicU32::new(0));
        let mut config = self.client_config(endpoints)?;
        if self.behavior.validates_as_clientv3 {
            self.check_target(endpoints, &attempts)?;
        }
        if self.behavior.logs_as_clientv3 {
            config.retried = Some(retry_logger(endpoints, &attempts, logger));
        }
        if self.behavior.warns && config.endpoints != endpoints {
            warn("the first endpoint uses TLS, so the http:// endpoints use it too");
        }
        let client = self.new_client(config)?;
        // Do not blame the endpoint setting if `--cluster` or `--member` took the endpoints from
        // the member list.
        let sources = if endpoints.iter().any(|it| self.configured_endpoints.contains(it)) {
            self.sources.clone()
        } else {
            self.sources.clone().without(ConnectionSetting::Endpoints)
        };
        Ok(CtlSession {
            sources,
            mode: self.mode,
            behavior: self.behavior,
            output: self.output,
            globals: self.globals.clone(),
            client,
            logger,
            read_only_hint: self.read_only_hint,
            logs_in: matches!(&self.identity, Identity::Password { .. }),
            attempts,
            runtime: runtime.clone(),
        })
    }

    /// Creates another client, for commands that need several connections to an endpoint.
    pub(crate) fn client(&self, endpoints: &[String]) -> Result<Client, Error> {
        self.new_client(self.client_config(endpoints)?)
    }

    fn new_client(&self, settings: Config) -> Result<Client, Error> {
        let variable = |name: &str| {
            let value = config::variable(name).or_else(|| config::variable(&name.to_lowercase()));
            value.unwrap_or_default().to_string_lossy().into_owned()
        };
        // gRPC uses HTTPS_PROXY for plaintext endpoints too, and ignores HTTP_PROXY.
        let proxy = Proxy::new(&variable("HTTPS_PROXY"), &variable("NO_PROXY"));
        Client::builder(settings)
            .proxy(proxy)
            .routes(self.routes.clone())
            .expect_members(self.expected_members.clone())
            .check_members(self.behavior.pins_cluster)
            .detect_restores(self.behavior.pins_cluster)
            .pin(self.pin.clone())
            .read_only(self.read_only.as_deref())
            .build()
            .map_err(|error| creation_error(&error).name_sources(&self.sources))
    }

    /// Rejects an invalid percent escape in the first endpoint, which clientv3 parses as a URL.
    fn check_target(&self, endpoints: &[String], attempts: &Arc<AtomicU32>) -> Result<(), Error> {
        let first = endpoints.first().map(String::as_str).unwrap_or_default();
        let target = target(first, attempts);
        let hex = |at: usize| target.as_bytes().get(at).is_some_and(u8::is_ascii_hexdigit);
        let wrong = target.match_indices('%').find(|(at, _)| !(hex(at + 1) && hex(at + 2)));
        let Some((at, _)) = wrong else { return Ok(()) };
        let escape: String = target[at..].chars().take(3).collect();
        let text = format!("parse \"dns:///{target}\": invalid URL escape {escape:?}");
        Err(Error::with(Exit::BadConnection, text))
    }

    /// Validates the settings without creating a client.
    pub(crate) fn check(&self) -> Result<(), Error> {
        if self.behavior.validates_as_clientv3 { self.check_files() } else { Ok(()) }
    }

    pub(crate) fn client_config(&self, endpoints: &[String]) -> Result<Config, Error> {
        let globals = &self.globals;
        let size = |given: i64, default: usize| match usize::try_from(given) {
            Ok(given) if given > 0 => given,
            _ => default,
        };
        let max_request = size(globals.max_request_bytes, 2 << 20);
        let max_reply = size(globals.max_recv_bytes, i32::MAX as usize);
        if globals.max_recv_bytes > 0 && globals.max_request_bytes > globals.max_recv_bytes {
            return Err(Error::with(
                Exit::BadConnection,
                format!(
                    "gRPC message recv limit ({max_reply} bytes) must be greater than send limit \
                     ({max_request} bytes)"
                ),
            ));
        }
        self.check()?;
        let connect = Config::default().connect_timeout;
        let dial = globals.dial_timeout.wait();
        // The login is the first request, so it is the one that waits for the server, and for
        // `docker` or `kubectl` to show who answers.
        let is_routed = self.routes.target().is_some() && !self.inherited.has(Flag::DialTimeout);
        let login = if globals.wait_for_ready || is_routed {
            dial.max(globals.command_timeout.wait())
        } else {
            dial
        };
        let required = self.requires_tls(endpoints);
        let secured = |url: &String| {
            if required && let Some(upgraded) = upgrade_to_https(url) {
                upgraded
            } else {
                url.clone()
            }
        };
        // As in clientv3, a keepalive time of zero disables pings.
        let keepalive = if globals.keepalive_time.wait().is_zero() {
            None
        } else {
            Some(Keepalive {
                interval: globals.keepalive_time.wait(),
                timeout: globals.keepalive_timeout.wait(),
                ..Keepalive::default()
            })
        };
        Ok(Config {
            endpoints: endpoints.iter().map(secured).collect(),
            tls: Tls { required: self.tls.required || required, ..self.tls.clone() },
            identity: self.identity.clone(),
            keepalive,
            connect_timeout: match self.mode {
                Mode::Native if self.inherited.has(Flag::DialTimeout) && !dial.is_zero() => dial,
                _ => connect.max(dial),
            },
            login_timeout: (!dial.is_zero()).then_some(login),
            max_request,
            max_reply,
            wait_for_ready: self.behavior.waits_for_ready || globals.wait_for_ready,
            ..Config::default()
        })
    }

    /// As in etcdctl, all endpoints of a client use TLS if the first one does.
    fn requires_tls(&self, endpoints: &[String]) -> bool {
        endpoints.first().is_some_and(|first| Endpoint::parse(first, self.tls.is_set()).tls)
    }

    /// Validates the TLS files before connecting. Like etcdctl, it does so even if no endpoint uses
    /// TLS.
    fn check_files(&self) -> Result<(), Error> {
        let Tls { ca, cert, key, .. } = &self.tls;
        let text = |path: &Option<PathBuf>| {
            path.as_deref().map(|path| path.display().to_string()).unwrap_or_default()
        };
        if cert.is_some() != key.is_some() {
            return Err(Error::usage(format!(
                "KeyFile and CertFile must both be present[key: {}, cert: {}]",
                text(key),
                text(cert)
            )));
        }
        let files = [cert, key].map(|path| path.as_deref().map(read_pem).transpose());
        for (file, what) in files.into_iter().zip(["certificate", "key"]) {
            if file?.is_some_and(|file| !file.has_blocks()) {
                return Err(Error::usage(format!(
                    "tls: failed to find any PEM data in {what} input"
                )));
            }
        }
        if let Some(ca) = ca {
            read_pem(ca)?;
        }
        Ok(())
    }
}

fn upgrade_to_https(endpoint: &str) -> Option<String> {
    let (scheme, rest) = endpoint.trim().split_once("://")?;
    scheme.eq_ignore_ascii_case("http").then(|| format!("https://{rest}"))
}

/// Reads a PEM file. An I/O error has Go's wording.
fn read_pem(path: &Path) -> Result<PemFile, Error> {
    PemFile::read(path).map_err(|error| {
        let tls::Error::Io { source, .. } = &error else {
            return Error::usage(error.to_string());
        };
        let call = if source.kind() == io::ErrorKind::IsADirectory { "read" } else { "open" };
        Error::usage(format!("{call} {}: {}", path.display(), go_error(source)))
    })
}

fn creation_error(error: &client::Error) -> Error {
    use client::ConfigError::{CertificateWithoutKey, File, KeyMismatch, NoEndpoints, NoPem};
    let converted = Error::from(error).with_exit(Exit::BadConnection);
    match error {
        client::Error::Config(NoEndpoints) => {
            converted.with_compat_text("etcdclient: no available endpoints".to_owned())
        }
        client::Error::Config(KeyMismatch { .. }) => converted
            .with_exit(Exit::BadArgs)
            .with_compat_text("tls: private key does not match public key".to_owned()),
        client::Error::Config(File { .. } | NoPem { .. } | CertificateWithoutKey(_)) => {
            converted.with_exit(Exit::BadArgs)
        }
        _ => converted,
    }
}
