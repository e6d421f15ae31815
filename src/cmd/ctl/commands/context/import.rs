//! `context import`: takes the endpoint and the certificates from etcd's own configuration.

use std::ffi::OsString;
use std::io;
use std::path::Path;

use super::{ImportArgs, flags, trial};
use crate::base::container::WorkloadOrigin;
use crate::base::excerpt::Url;
use crate::cmd::Error;
use crate::cmd::config::contexts::ClusterContext;
use crate::cmd::config::{self, readable};
use crate::cmd::ctl::args;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::{warn, write_note};
use crate::cmd::workload::{CONTAINER_HINT, runner};
use crate::deployment::server_config::Flag;
use crate::deployment::{self, EtcdProcess, Installer, MemberSettings, NodeRoot};

/// Returns the default name and the settings of the context.
pub(super) fn import(
    args: &ImportArgs,
    context: &CtlContext,
) -> Result<(String, ClusterContext), Error> {
    let installer = find_installer(&args.args)?;
    let mut cluster = flags::collect(None, args.read_only, context)?;
    let is_guessed = !cluster.selects_cluster();
    let root = std::path::absolute(&args.root);
    let root = NodeRoot::at(&root.map_err(|error| Error::usage(format!("--root: {error}")))?);
    let settings = match (args.pid, installer, &args.config, context.globals.selector()?) {
        (Some(pid), None, None, None) if root.directory().is_none() => {
            let pid = u32::try_from(pid).map_err(|_| Error::usage("--pid is too large"))?;
            deployment::load_process(pid).map_err(explain)?
        }
        (Some(_), ..) => {
            return Err(Error::usage(
                "--pid cannot be used with a distribution, --config, --root, --container or --pod",
            ));
        }
        (_, Some(_), Some(_), _) => {
            return Err(Error::usage("pass a distribution or --config, not both"));
        }
        (_, Some(installer), ..) => read_installed(installer, &root, is_guessed)?,
        (_, _, Some(file), _) => read_config(file, &root)?,
        (.., Some(selector)) => {
            let workload =
                selector.find(&WorkloadOrigin::default(), false, runner()).map_err(Error::usage)?;
            deployment::load_workload(&workload).map_err(explain)?
        }
        _ => deployment::discover(&root).map_err(|error| {
            let is_absent =
                matches!(error, deployment::Error::NotFound(_)) && root.directory().is_none();
            let running = if is_absent { EtcdProcess::list() } else { Vec::new() };
            explain(error).hints(running.into_iter().map(process_hint))
        })?,
    };
    for other in &settings.other_configurations {
        write_note(format_args!("skipped {other}"));
    }
    if is_guessed {
        check_listeners(&settings)?;
        cluster.endpoints.push(endpoint(&settings));
    }
    let is_plaintext = match &cluster.endpoints[..] {
        [] => installer.is_none() && !settings.is_set(Flag::CertFile),
        endpoints => endpoints.iter().all(|url| Url::new(url).is_http()),
    };
    if !is_plaintext {
        add_certificates(&mut cluster, &settings)?;
    } else if !cluster.endpoints.is_empty() && settings.advertises_tls() {
        // Only warn after a failure. Only the other members need the certificates, so the context
        // is useful without them.
        if let Err(error) = add_certificates(&mut cluster, &settings) {
            warn(format_args!(
                "the context cannot use the members' TLS URLs: {}",
                error.diagnostic()
            ));
        }
    }
    // Check who answers only if both the endpoint and the distribution were guessed. A named
    // distribution is saved whoever answers.
    let expected = if is_guessed && installer.is_none() {
        Some(deployment::identity(&settings))
    } else {
        None
    };
    let outcome = trial::connect(&cluster, expected, context)?;
    write_note(format_args!("read {}\n{}{outcome}", source(&settings), list_settings(&cluster)));
    if config::variable("SUDO_USER").is_some() {
        write_note("this context belongs to root, so run ekctl with sudo to use it");
    }
    let name =
        settings.installer.map(Installer::name).or(settings.workload.as_ref().map(|it| it.name()));
    Ok((name.unwrap_or("etcd").to_owned(), cluster))
}

/// Refuses a file without a server's settings, for which the default endpoint would be a guess.
fn read_config(file: &Path, root: &NodeRoot) -> Result<MemberSettings, Error> {
    let settings = deployment::load(file, root).map_err(explain)?;
    if settings.command_line.is_none() && settings.flags().next().is_none() {
        return Err(Error::new(deployment::Error::NoSettings(file.to_owned()))
            .hint("for a file of ETCDCTL_* variables, pass their values to `ekctl context add`"));
    }
    Ok(settings)
}

/// A config file can have changed since the process read it, and describe another etcd by now.
fn check_listeners(settings: &MemberSettings) -> Result<(), Error> {
    let Some(process) = &settings.process else { return Ok(()) };
    // An advertised URL can lead to the process through a proxy, so only its listeners count.
    let listeners = settings.urls(Flag::ListenClientUrls);
    let mut tcp = listeners.iter().filter(|url| url.is_http() || url.is_https());
    let Some(url) = tcp.find(|url| process.listens_elsewhere(url)) else { return Ok(()) };
    Err(Error::new(format!(
        "process {} does not listen on {}, which its configuration names",
        process.pid,
        url.address()
    ))
    .hint("if its config file has changed since its start, pass its address with --endpoints"))
}

/// Describes a running etcd without its arguments, which can hold passwords.
fn process_hint(pid: u32) -> String {
    let command = format!("ekctl context import --pid {pid}");
    match deployment::load_process(pid) {
        Ok(settings) => {
            let name = settings.text(Flag::Name).unwrap_or("default");
            let url =
                deployment::local_endpoint(&settings).map(|url| format!(" at {}", url.address()));
            format!("for the running etcd {name:?}{}, run `{command}`", url.unwrap_or_default())
        }
        Err(deployment::Error::Unreadable { .. }) => {
            format!("for another user's running etcd, run `sudo {command}`")
        }
        Err(error) => format!("an etcd is running, but {error}"),
    }
}

fn source(settings: &MemberSettings) -> String {
    if let Some(process) = &settings.process {
        return format!("process {}", process.pid);
    }
    match (settings.files.first(), &settings.workload) {
        (_, Some(workload)) => workload.to_string(),
        (Some(file), _) => file.display().to_string(),
        _ => "the default paths".to_owned(),
    }
}

fn find_installer(arguments: &[OsString]) -> Result<Option<Installer>, Error> {
    let known = Installer::ALL.into_iter().filter(|it| it.authority().is_some());
    match known.clone().find(|it| arguments == [it.name()]) {
        None if !arguments.is_empty() => {
            let names = known.map(Installer::name).collect::<Vec<_>>().join(", ");
            Err(Error::usage(format!("context import takes no argument, or one of: {names}"))
                .hint("pass a configuration file with --config"))
        }
        found => Ok(found),
    }
}

/// Reads a distribution's configuration. Without one, its certificates are at their default paths.
fn read_installed(
    installer: Installer,
    root: &NodeRoot,
    needs_endpoint: bool,
) -> Result<MemberSettings, Error> {
    let file = root.locate(Path::new("/").join(installer.configuration()));
    let settings = match deployment::load_for_client(&file, root) {
        Ok(settings) => settings,
        Err(_) if !needs_endpoint => MemberSettings::default(),
        Err(deployment::Error::Unreadable { source, .. }) => match source.kind() {
            io::ErrorKind::NotFound => MemberSettings::default(),
            _ => return Err(unreadable(&file, &source)),
        },
        Err(error) => return Err(Error::new(error).hint("pass --endpoints to import without it")),
    };
    Ok(settings.installed_by(installer, root))
}

fn explain(error: deployment::Error) -> Error {
    match error {
        deployment::Error::NotFound(_) => {
            Error::new(error).hint("pass --config FILE").hint(CONTAINER_HINT)
        }
        _ => Error::new(&error).hints(error.hint()),
    }
}

fn endpoint(settings: &MemberSettings) -> String {
    deployment::local_endpoint(settings).map(|url| url.address()).unwrap_or_else(|| {
        let uses_tls = settings.is_set(Flag::CertFile) || settings.is_set(Flag::TrustedCaFile);
        let default = format!("{}://127.0.0.1:2379", if uses_tls { "https" } else { "http" });
        write_note(format_args!("found no client URL; assuming {default}"));
        default
    })
}

/// Returns a line for each setting that names the target or a certificate.
fn list_settings(cluster: &ClusterContext) -> String {
    const SHOWN: [&str; 7] =
        ["endpoints", "container", "pod", "tls-server-name", "cacert", "cert", "key"];
    let mut lines = String::new();
    for (name, value) in cluster.settings() {
        if SHOWN.contains(&&*name)
            && let Some(value) = value.as_str().or(value[0].as_str())
        {
            lines.push_str(&format!("  {name}: {value}\n"));
        }
    }
    lines
}

/// Fills in the paths that the flags do not give.
fn add_certificates(cluster: &mut ClusterContext, settings: &MemberSettings) -> Result<(), Error> {
    if cluster.cert.is_some() != cluster.key.is_some() {
        return Err(Error::usage("--cert and --key must be used together"));
    }
    let found = deployment::credentials(settings);
    let has_own_trust = cluster.cacert.is_some() || cluster.insecure_skip_tls_verify == Some(true);
    match &found.ca {
        Some(ca) if cluster.cacert.is_none() => cluster.cacert = Some(readable_path(ca)?),
        None if !has_own_trust => {
            return Err(explain_missing(settings, "CA certificate", "--cacert"));
        }
        _ => {}
    }
    if cluster.cert.is_none() && found.needs_client {
        let Some([cert, key]) = &found.client else {
            let what = "client certificate that etcd accepts";
            return Err(explain_missing(settings, what, "--cert and --key"));
        };
        cluster.cert = Some(readable_path(cert)?);
        cluster.key = Some(readable_path(key)?);
    }
    cluster.tls_server_name = cluster.tls_server_name.take().or(found.server_name);
    Ok(())
}

/// Returns the error for a certificate that was not found, and that `flags` would supply.
fn explain_missing(settings: &MemberSettings, what: &str, flags: &str) -> Error {
    // The reason why a configured file cannot be used says more than its absence.
    for flag in [Flag::CertFile, Flag::TrustedCaFile] {
        match settings.path(flag) {
            Ok(Some(path)) => {
                if let Err(error) = readable_path(&path) {
                    return error;
                }
            }
            Ok(None) => {}
            Err(reason) => return Error::new(reason).hint(format!("pass {flags}")),
        }
    }
    Error::new(format!("found no {what}")).hint(format!("pass {flags}"))
}

fn readable_path(path: &Path) -> Result<String, Error> {
    readable(path).map_err(|error| unreadable(path, &error))?;
    let path = std::path::absolute(path)?;
    // The trial connection reports a path that does not exist.
    args::text(super::flags::resolve_parents(&path).unwrap_or(path).as_os_str())
}

fn unreadable(path: &Path, error: &io::Error) -> Error {
    let hint = match error.kind() {
        io::ErrorKind::PermissionDenied => "run the command with sudo",
        _ => {
            "run the command on the node that hosts etcd, such as a control plane node, or pass --root"
        }
    };
    Error::new(format!("cannot read {}: {error}", path.display())).hint(hint)
}
