//! The flags that every command takes.

use std::ffi::OsString;

use clap::Parser;

use crate::base::container::WorkloadSelector;
use crate::base::go::flags::GoDuration;
use crate::cmd::Error;
use crate::cmd::config::flag::Flag;
use crate::cmd::parser::{Given, NATIVE_ONLY};
use crate::pb::redact::debug_only;

/// Connection, authentication and output flags.
#[derive(Clone, Parser)]
pub(crate) struct Globals {
    /// Comma-separated client addresses
    #[arg(long, global = true, value_name = "strings", default_value = "127.0.0.1:2379")]
    pub endpoints: Vec<String>,
    /// Print the global flags to stderr; ekctl also traces each call
    #[arg(long, global = true, hide_short_help = true)]
    pub debug: bool,
    #[arg(
        long,
        short = 'w',
        global = true,
        value_name = "string",
        default_value = "simple",
        help = "Output format (fields, json, protobuf, simple, table)",
        long_help = "Output format (fields, json, protobuf, simple, table, ndjson, yaml, raw); not every command has every format"
    )]
    pub write_out: String,
    /// Print keys, values and IDs in hexadecimal
    #[arg(long, global = true, hide_short_help = true)]
    pub hex: bool,
    /// Time limit for logging in. If you set it, it also replaces the 20s limit for connecting
    #[arg(
        long,
        global = true,
        value_name = "duration",
        default_value = "2s",
        hide_short_help = true
    )]
    pub dial_timeout: GoDuration,
    /// Time limit for a request
    #[arg(
        long,
        global = true,
        value_name = "duration",
        default_value = "5s",
        hide_short_help = true
    )]
    pub command_timeout: GoDuration,
    /// Idle time before a ping. Values below 10s count as 10s, and 0 disables pings
    #[arg(
        long,
        global = true,
        value_name = "duration",
        default_value = "2s",
        hide_short_help = true
    )]
    pub keepalive_time: GoDuration,
    /// Time to wait for a ping reply before reconnecting
    #[arg(
        long,
        global = true,
        value_name = "duration",
        default_value = "6s",
        hide_short_help = true
    )]
    pub keepalive_timeout: GoDuration,
    /// Largest request to send; 0 means 2 MiB
    #[arg(
        long,
        global = true,
        value_name = "int",
        default_value = "0",
        allow_hyphen_values = true,
        hide_short_help = true
    )]
    pub max_request_bytes: i64,
    /// Largest response to accept; 0 means 2 GiB
    #[arg(long, global = true, value_name = "int", default_value = "0", hide_short_help = true)]
    pub max_recv_bytes: i64,
    /// Allow plaintext for endpoints without a scheme
    #[arg(
        long,
        global = true,
        value_name = "bool",
        num_args = 0..=1,
        default_value = "true",
        default_missing_value = "true",
        action = clap::ArgAction::Set,
        hide_short_help = true
    )]
    pub insecure_transport: bool,
    /// Allow plaintext endpoints from SRV records
    #[arg(
        long,
        global = true,
        value_name = "bool",
        num_args = 0..=1,
        default_value = "true",
        default_missing_value = "true",
        action = clap::ArgAction::Set,
        hide_short_help = true
    )]
    pub insecure_discovery: bool,
    /// Trust any server certificate (unsafe)
    #[arg(long, global = true, hide_short_help = true)]
    pub insecure_skip_tls_verify: bool,
    /// Client certificate file (PEM)
    #[arg(long, global = true, value_name = "string")]
    pub cert: Option<OsString>,
    /// Private key file for --cert (PEM)
    #[arg(long, global = true, value_name = "string")]
    pub key: Option<OsString>,
    /// File of CA certificates to trust (PEM)
    #[arg(long, global = true, value_name = "string")]
    pub cacert: Option<OsString>,
    /// Authenticate with this JWT instead of a password
    #[arg(
        long,
        global = true,
        value_name = "string",
        default_value = "",
        hide_default_value = true,
        hide_short_help = true
    )]
    pub auth_jwt_token: String,
    /// Log in as NAME or NAME:PASSWORD; prompts for a missing password
    #[arg(
        long,
        global = true,
        value_name = "string",
        default_value = "",
        hide_default_value = true
    )]
    pub user: String,
    /// Password for --user; the user name may then contain colons
    #[arg(
        long,
        global = true,
        value_name = "string",
        default_value = "",
        hide_default_value = true,
        hide_short_help = true
    )]
    pub password: String,
    /// Read the password for --user from the first line of this file
    #[arg(long, global = true, value_name = "string", help_heading = NATIVE_ONLY, hide_short_help = true)]
    pub(crate) password_file: Option<String>,
    /// Find the endpoints in the SRV records of this domain
    #[arg(
        long,
        short = 'd',
        global = true,
        value_name = "string",
        default_value = "",
        hide_default_value = true,
        hide_short_help = true
    )]
    pub discovery_srv: String,
    /// SRV service suffix that selects one cluster in the domain
    #[arg(
        long,
        global = true,
        value_name = "string",
        default_value = "",
        hide_default_value = true,
        hide_short_help = true
    )]
    pub discovery_srv_name: String,
    /// Use saved connection settings (see also --container and --pod)
    #[arg(
        long,
        global = true,
        value_name = "string",
        default_value = "",
        hide_default_value = true,
        help_heading = NATIVE_ONLY
    )]
    pub context: String,
    /// Connect to the etcd in this Docker or Podman container
    #[arg(long, global = true, value_name = "string", help_heading = NATIVE_ONLY, hide_short_help = true)]
    pub(crate) container: Option<String>,
    /// Connect to the etcd in this Pod: NAME or NAMESPACE/NAME
    #[arg(long, global = true, value_name = "string", help_heading = NATIVE_ONLY, hide_short_help = true)]
    pub(crate) pod: Option<String>,
    /// kubectl context for --pod (default: the current one)
    #[arg(long, global = true, value_name = "string", help_heading = NATIVE_ONLY, hide_short_help = true)]
    pub(crate) kube_context: Option<String>,
    /// Expect this name in the server certificate, instead of the endpoint's host
    #[arg(long, global = true, value_name = "string", help_heading = NATIVE_ONLY, hide_short_help = true)]
    pub(crate) tls_server_name: Option<String>,
    /// Send the command to these members of the cluster, by name or ID
    #[arg(long, global = true, value_name = "strings", help_heading = NATIVE_ONLY, hide_short_help = true)]
    pub(crate) member: Vec<String>,
    /// When to use color (default: auto, which colors only a terminal)
    #[arg(long, global = true, value_name = "auto|always|never", help_heading = NATIVE_ONLY)]
    #[arg(hide_possible_values = true, hide_short_help = true)]
    pub(crate) color: Option<clap::ColorChoice>,
    /// Retry unreachable endpoints until --command-timeout
    #[arg(long, global = true, help_heading = NATIVE_ONLY, hide_short_help = true)]
    pub wait_for_ready: bool,
}

// Several flags hold a password or a token.
debug_only!(Globals: context, write_out);

impl Default for Globals {
    fn default() -> Self {
        Self::parse_from(["ekctl"])
    }
}

impl Globals {
    /// Adds settings that were not parsed with the command line, such as those of variables.
    pub(crate) fn with<'g>(
        mut self,
        settings: impl IntoIterator<Item = &'g Given>,
    ) -> Result<Self, Error> {
        for given in settings {
            self.set(given).map_err(|reason| {
                Error::usage(format!("invalid value for --{}: {reason}", given.name))
            })?;
        }
        Ok(self)
    }

    fn set(&mut self, given: &Given) -> Result<(), String> {
        let Some(flag) = Flag::named(&given.name) else {
            match given.name.as_str() {
                "color" => self.color = Some(given.parse()?),
                "debug" => self.debug = given.parse()?,
                "hex" => self.hex = given.parse()?,
                "write-out" => self.write_out = given.parse()?,
                // A group of commands can declare more flags, as `endpoint` does.
                _ => {}
            }
            return Ok(());
        };
        match flag {
            Flag::AuthJwtToken => self.auth_jwt_token = given.parse()?,
            Flag::Cacert => self.cacert = given.values.last().cloned(),
            Flag::Cert => self.cert = given.values.last().cloned(),
            Flag::CommandTimeout => self.command_timeout = given.parse()?,
            Flag::Container => self.container = Some(given.parse()?),
            Flag::Context => self.context = given.parse()?,
            Flag::DialTimeout => self.dial_timeout = given.parse()?,
            Flag::DiscoverySrv => self.discovery_srv = given.parse()?,
            Flag::DiscoverySrvName => self.discovery_srv_name = given.parse()?,
            Flag::Endpoints => self.endpoints = given.texts()?,
            Flag::InsecureDiscovery => self.insecure_discovery = given.parse()?,
            Flag::InsecureSkipTlsVerify => self.insecure_skip_tls_verify = given.parse()?,
            Flag::InsecureTransport => self.insecure_transport = given.parse()?,
            Flag::KeepaliveTime => self.keepalive_time = given.parse()?,
            Flag::KeepaliveTimeout => self.keepalive_timeout = given.parse()?,
            Flag::Key => self.key = given.values.last().cloned(),
            Flag::KubeContext => self.kube_context = Some(given.parse()?),
            Flag::MaxRecvBytes => self.max_recv_bytes = given.parse()?,
            Flag::MaxRequestBytes => self.max_request_bytes = given.parse()?,
            Flag::Member => self.member = given.texts()?,
            Flag::Password => self.password = given.parse()?,
            Flag::PasswordFile => self.password_file = Some(given.parse()?),
            Flag::Pod => self.pod = Some(given.parse()?),
            Flag::TlsServerName => self.tls_server_name = Some(given.parse()?),
            Flag::User => self.user = given.parse()?,
            Flag::WaitForReady => self.wait_for_ready = given.parse()?,
        }
        Ok(())
    }

    /// Returns the container or Pod that the flags name.
    pub(crate) fn selector(&self) -> Result<Option<WorkloadSelector>, Error> {
        let [container, pod, context] =
            [&self.container, &self.pod, &self.kube_context].map(Option::as_deref);
        WorkloadSelector::parse(container, pod, context).map_err(Error::usage)
    }

    /// Restores an empty endpoint list, which reaches clap as one empty string.
    pub(super) fn without_empty(mut self) -> Self {
        if self.endpoints == [""] {
            self.endpoints.clear();
        }
        self
    }
}
