//! Builds a context from the command line. Every connection flag is either stored or rejected.

use std::ffi::{OsStr, OsString};
use std::io;
use std::path::{Path, PathBuf};

use super::AddArgs;
use crate::base::container::{Workload, WorkloadOrigin, WorkloadSelector, api_server};
use crate::base::excerpt::Url;
use crate::base::go::flags::GoDuration;
use crate::client::remove_logins;
use crate::cmd::Error;
use crate::cmd::config::connection::check_target;
use crate::cmd::config::contexts::ClusterContext;
use crate::cmd::config::flag::Flag;
use crate::cmd::config::{self, readable};
use crate::cmd::ctl::args;
use crate::cmd::ctl::globals::Globals;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::{warn, write_note};
use crate::cmd::workload::{report_choice, runner};

/// Collects the connection flags. `add` holds the password options of `context add`.
pub(super) fn collect(
    add: Option<&AddArgs>,
    read_only: bool,
    context: &CtlContext,
) -> Result<ClusterContext, Error> {
    // The pattern is exhaustive, so a new global flag does not compile until it is handled here.
    let Globals {
        endpoints,
        cacert,
        cert,
        key,
        insecure_transport,
        insecure_skip_tls_verify,
        discovery_srv,
        discovery_srv_name,
        insecure_discovery,
        dial_timeout,
        command_timeout,
        keepalive_time,
        keepalive_timeout,
        max_request_bytes,
        max_recv_bytes,
        wait_for_ready,
        auth_jwt_token,
        user,
        password,
        password_file,
        context: base,
        member,
        container: _,
        pod: _,
        kube_context: _,
        tls_server_name,
        debug: _,
        write_out: _,
        hex: _,
        color: _,
    } = &context.globals;
    if !base.is_empty() {
        return Err(Error::usage("--context cannot be stored in a context")
            .hint("pass the connection flags instead"));
    }
    if !member.is_empty() {
        return Err(Error::usage("--member cannot be stored in a context")
            .hint("pass the member's URL with --endpoints"));
    }
    let given = |flag| context.inherited.has(flag);
    let duration = |flag, value: &GoDuration| given(flag).then(|| value.to_string());
    let endpoints = if given(Flag::Endpoints) { &endpoints[..] } else { &[] };
    let mut endpoints: Vec<_> =
        endpoints.iter().filter_map(|text| non_empty(text.trim())).collect();
    if given(Flag::Endpoints) && endpoints.is_empty() {
        return Err(Error::usage("--endpoints must name at least one endpoint"));
    }
    let store_secrets = add.is_some_and(|add| add.store_password);
    if !store_secrets {
        endpoints = without_logins(&endpoints);
    }
    let (user, password) = match user.split_once(':') {
        Some(pair) if password.is_empty() => pair,
        _ => (user.as_str(), password.as_str()),
    };
    let password_file = add
        .and_then(|add| non_empty(&add.password_file))
        .or_else(|| password_file.clone())
        .map(OsString::from);
    check_target(&context.inherited)?;
    let cluster = ClusterContext {
        endpoints,
        tls_server_name: tls_server_name.clone(),
        cacert: absolute_file(Flag::Cacert, cacert.as_deref())?,
        cert: absolute_file(Flag::Cert, cert.as_deref())?,
        key: absolute_file(Flag::Key, key.as_deref())?,
        insecure_transport: given(Flag::InsecureTransport).then_some(*insecure_transport),
        insecure_skip_tls_verify: given(Flag::InsecureSkipTlsVerify)
            .then_some(*insecure_skip_tls_verify),
        discovery_srv: non_empty(discovery_srv),
        discovery_srv_name: non_empty(discovery_srv_name),
        insecure_discovery: given(Flag::InsecureDiscovery).then_some(*insecure_discovery),
        dial_timeout: duration(Flag::DialTimeout, dial_timeout),
        command_timeout: duration(Flag::CommandTimeout, command_timeout),
        keepalive_time: duration(Flag::KeepaliveTime, keepalive_time),
        keepalive_timeout: duration(Flag::KeepaliveTimeout, keepalive_timeout),
        max_request_bytes: given(Flag::MaxRequestBytes).then_some(*max_request_bytes),
        max_recv_bytes: given(Flag::MaxRecvBytes).then_some(*max_recv_bytes),
        wait_for_ready: given(Flag::WaitForReady).then_some(*wait_for_ready),
        read_only: read_only.then_some(true),
        auth_jwt_token: non_empty(auth_jwt_token),
        user: non_empty(user),
        password_file: absolute_file(Flag::PasswordFile, password_file.as_deref())?,
        password_command: add.and_then(|add| non_empty(&add.password_command)),
        password: non_empty(password),
        ..context.globals.selector()?.map(target).transpose()?.unwrap_or_default()
    };
    check_credentials(&cluster, store_secrets)?;
    report_unsaved(context);
    Ok(cluster)
}

/// Returns what `--container` or `--pod` means now, so that it cannot later mean another etcd.
fn target(selector: WorkloadSelector) -> Result<ClusterContext, Error> {
    let selector = selector.complete(runner()).map_err(Error::usage)?;
    let find = |pins| selector.find(&WorkloadOrigin::default(), pins, runner());
    let mut saved = ClusterContext::default();
    match &selector {
        WorkloadSelector::Container(_) => {
            if let Workload::Container(found) =
                find(true).inspect(report_choice).map_err(Error::usage)?
            {
                saved.container = Some(found.name);
                saved.engine = found.engine.address;
            }
        }
        WorkloadSelector::Pod { context: Some(context), namespace: Some(namespace), name } => {
            saved.pod = Some(format!("{namespace}/{name}"));
            saved.kube_context = Some(context.clone());
            match api_server(context, runner()) {
                Ok(url) => saved.api_server = Some(url),
                Err(error) => {
                    warn(format_args!("the context is saved without its API server: {error}"))
                }
            }
            // The Pod need not exist yet.
            if saved.api_server.is_some()
                && let Ok(Workload::Pod(pod)) = find(false)
            {
                saved.deployment = pod.own_deployment().map(str::to_owned);
            }
        }
        WorkloadSelector::Pod { .. } => {
            return Err(Error::usage("kubectl has no current context to save")
                .hint("name one with --kube-context"));
        }
    }
    Ok(saved)
}

/// A client ignores the login of an endpoint, so the context works the same without it.
fn without_logins(given: &[String]) -> Vec<String> {
    let mut endpoints = given.to_vec();
    let invalid = remove_logins(&mut endpoints);
    for url in &invalid {
        warn(format_args!(
            "endpoint {url} has an invalid user:password@ prefix, which is not saved; log in with --user"
        ));
    }
    if !invalid.is_empty() {
        // A comma in a password has split its endpoint in two.
        return Url::list(&given.join(",")).iter().map(Url::address).collect();
    }
    if endpoints != given {
        write_note(
            "the login and query of an endpoint have no effect and are not saved; log in with --user",
        );
    }
    endpoints
}

fn check_credentials(cluster: &ClusterContext, store_secrets: bool) -> Result<(), Error> {
    let sources = [&cluster.password, &cluster.password_file, &cluster.password_command];
    let sources = sources.into_iter().flatten().count();
    let has_secret = cluster.password.is_some() || cluster.auth_jwt_token.is_some();
    if has_secret && !store_secrets {
        return Err(Error::usage(
            "a password or token is saved only by `context add --store-password`",
        )
        .hint("use --password-file or --password-command, or omit the password to be prompted"));
    }
    let problem = if sources > 1 {
        "use only one of a password, --password-file and --password-command"
    } else if sources == 1 && cluster.user.is_none() {
        "a password requires --user"
    } else if cluster.auth_jwt_token.is_some() && cluster.user.is_some() {
        "--auth-jwt-token and --user cannot be used together"
    } else {
        return Ok(());
    };
    Err(Error::usage(problem))
}

/// Names the output flags and environment variables that the user may expect to be saved.
fn report_unsaved(context: &CtlContext) {
    for flag in context.inherited.names().filter(|flag| *flag != Flag::Context.name()) {
        let variable = config::variable_of(flag);
        let is_output = matches!(flag, "color" | "debug" | "hex" | "write-out");
        match (is_output, context.inherited.is_given(flag)) {
            (true, true) => {
                write_note(format_args!("--{flag} is not a connection flag and is not saved"))
            }
            (false, false) if config::variable(&variable).is_some() => {
                write_note(format_args!("{variable} is not saved; pass --{flag} to save it"));
            }
            _ => {}
        }
    }
}

/// Checks that a file is readable, and makes its path independent of the working directory.
fn absolute_file(flag: Flag, path: Option<&OsStr>) -> Result<Option<String>, Error> {
    let Some(path) = path else { return Ok(None) };
    let path =
        std::path::absolute(path).map_err(|error| Error::usage(format!("{flag}: {error}")))?;
    let path = readable(&path)
        .and_then(|()| resolve_parents(&path))
        .map_err(|error| Error::usage(format!("cannot read {flag} {}: {error}", path.display())))?;
    args::text(path.as_os_str()).map(Some)
}

/// Resolves an absolute path up to its last `..`. Later symlinks stay, because a renewal can replace them.
pub(super) fn resolve_parents(path: &Path) -> io::Result<PathBuf> {
    let Some(start) = path.ancestors().find(|it| it.ends_with("..")) else {
        return Ok(path.to_owned());
    };
    Ok(start.canonicalize()?.join(path.strip_prefix(start).map_err(io::Error::other)?))
}

fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}
