//! Turns `--container` and `--pod` into endpoints, and explains their connection errors.

use std::time::Duration;

use super::{CtlContext, CtlSession, Setup, runtime};
use crate::base::container::{
    self, EtcdService, Unconfirmed, Workload, WorkloadOrigin, WorkloadSelector,
};
use crate::base::excerpt::Url;
use crate::base::text::host::is_loopback;
use crate::base::text::shell::quote;
use crate::client::{self, Cause, Endpoint};
use crate::cmd::config::contexts::config_path;
use crate::cmd::config::flag::Flag;
use crate::cmd::output::warn;
use crate::cmd::rpc_error::needs_leader;
use crate::cmd::workload::{report_choice, runner};
use crate::cmd::{Error, Exit, Mode};
use crate::deployment::server_config::Flag as ServerFlag;
use crate::deployment::{self, NodeRoot, PATIENCE};

/// The members that a command needs. Each Pod costs one kubectl process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NeededMembers {
    /// The command acts on each of its endpoints, so only `--cluster` adds the other members.
    Named,
    /// The command is short, so it needs the others only if the named member does not serve.
    Any,
    /// The command needs the members that the named one lists.
    All,
    /// The doctor also examines those that only the settings name, because they may have split off.
    Configured,
}

impl CtlContext {
    /// Returns the start of a printed command, which reaches the same cluster from any shell.
    pub(crate) fn program(&self) -> String {
        match (&self.target_flags, self.mode) {
            (Some(flags), _) => format!("ekctl {flags}"),
            (None, Mode::Native) => format!("ekctl {}", self.connection_flags.join(" ")),
            (None, Mode::Compat) => "etcdctl".to_owned(),
        }
    }

    /// Adds the container or Pod to each `ekctl` command in the hints of `error`.
    pub(crate) fn add_target_to_hints(&self, error: Error) -> Error {
        let Some(flags) = &self.target_flags else { return error };
        let has_target = |hint: &str| hint.contains(" --pod ") || hint.contains(" --container ");
        error.map_diagnostic(|mut diagnostic| {
            for hint in diagnostic.hints.iter_mut().filter(|hint| !has_target(hint)) {
                *hint = hint.replace("`ekctl ", &format!("`ekctl {flags} "));
            }
            diagnostic
        })
    }
}

impl Setup {
    pub(super) fn target_flags(&self) -> Option<String> {
        let workload = &self.routes.target()?.workload;
        // A context also has the credentials.
        Some(match self.globals.context.as_str() {
            "" => workload.quoted_flags(),
            context => format!("--context {}", quote(context)),
        })
    }

    pub(super) fn reaches_container(&self, name: &str) -> bool {
        let mut workloads = self.routes.services().map(|service| &service.workload);
        workloads.any(|workload| matches!(workload, Workload::Container(it) if it.name == name))
    }

    pub(super) fn reach_workload(
        &mut self,
        selector: &WorkloadSelector,
        origin: &WorkloadOrigin,
        reach: NeededMembers,
    ) -> Result<(), Error> {
        let mut runner = runner();
        if self.inherited.has(Flag::DialTimeout) && !self.globals.dial_timeout.wait().is_zero() {
            runner.timeout = self.globals.dial_timeout.wait();
        }
        let reach = match reach {
            NeededMembers::Named | NeededMembers::Any if !self.globals.member.is_empty() => {
                NeededMembers::All
            }
            reach => reach,
        };
        // Only a long command looks up its target again much later.
        let pins = reach != NeededMembers::Any || self.globals.wait_for_ready;
        let workload = selector.find(origin, pins, runner).map_err(|it| self.lookup_error(it))?;
        report_choice(&workload);
        self.add_services([deployment::target_service(workload)]);
        if reach == NeededMembers::Named
            || (reach == NeededMembers::Any && self.named_member_serves()?)
        {
            return Ok(());
        }
        self.add_peers(reach)
    }

    fn lookup_error(&self, error: container::Error) -> Error {
        let hint = match (&error, config_path()) {
            (container::Error::OtherRuntime { saved, found, .. }, Ok(file)) => Some(format!(
                "if context {} has moved there, replace {saved} with {found} in {}",
                self.globals.context,
                file.display()
            )),
            _ => None,
        };
        Error::with(Exit::BadConnection, error).hints(hint)
    }

    /// Opens the routes of a command with [`Reach::Named`].
    pub(super) fn open_targets(&mut self, cluster: bool) -> Result<(), Error> {
        if !self.globals.member.is_empty() {
            return Ok(());
        }
        if cluster { self.add_peers(NeededMembers::All) } else { self.open_routes() }
    }

    /// Also makes the endpoints those of the routes.
    pub(super) fn add_services(&mut self, services: impl IntoIterator<Item = EtcdService>) {
        let unconfirmed = if self.needs_proof {
            Unconfirmed::Refuse
        } else {
            Unconfirmed::Warn(|text| warn(text))
        };
        services.into_iter().for_each(|service| self.routes.add(service, unconfirmed));
        self.globals.endpoints = self.routes.services().map(EtcdService::endpoint).collect();
        self.configured_endpoints = self.globals.endpoints.clone();
    }

    pub(super) fn open_routes(&self) -> Result<(), Error> {
        match self.routes.open(Duration::MAX) {
            Err(error) if !self.globals.wait_for_ready => {
                Err(Error::with(Exit::BadConnection, error))
            }
            _ => Ok(()),
        }
    }

    fn named_member_serves(&self) -> Result<bool, Error> {
        if !matches!(self.routes.open(PATIENCE), Ok(true)) {
            return Ok(false);
        }
        let client = self.client(&self.globals.endpoints)?.wait_for_ready(false).within(PATIENCE);
        Ok(runtime()?.block_on(client.serves_reads()))
    }
}

impl CtlSession {
    /// Returns the hint for a failure to connect to a container or a Pod.
    pub(super) fn workload_hint(&self, error: &client::Error) -> Option<String> {
        let failures = error.failures();
        let failure = failures.iter().min_by_key(|it| !it.cause.is_tls_failure())?;
        let service = self.client.service_at(&failure.endpoint)?;
        let workload = &service.workload;
        let tls = &self.client.config().tls;
        let lacks_certificate = service.requires_client_certificate && tls.cert.is_none();
        let flags = workload.quoted_flags();
        Some(match &failure.cause {
            Cause::OtherMember(_) => format!(
                "if you know an address that leads to {workload}, pass that with --endpoints"
            ),
            Cause::UnknownAuthority | Cause::SpeaksTls if lacks_certificate => format!(
                "{workload} requires TLS and a client certificate; pass --cacert, --cert and --key"
            ),
            Cause::SpeaksTls => format!("{workload} requires TLS; pass its CA with --cacert FILE"),
            Cause::SpeaksPlaintext => format!("{workload} does not use TLS; remove the TLS flags"),
            Cause::WrongName { .. } => "pass one of these names with --tls-server-name".to_owned(),
            cause => {
                if !cause.is_tls_failure() && matches!(error, client::Error::Unreachable(_)) {
                    format!("`ekutl doctor {flags}` checks whether etcd runs")
                } else if needs_leader(error) {
                    format!(
                        "run `ekctl doctor {flags}`, or read possibly stale data with `get \
                         --consistency s`"
                    )
                } else if matches!(cause, Cause::Silent(_)) {
                    format!(
                        "etcd answers only after it has joined a quorum; run `ekutl doctor {flags}`"
                    )
                } else {
                    return None;
                }
            }
        })
    }

    /// Points to `context import` after a TLS error, if the certificates are on this machine.
    pub(super) fn import_hint(&self, error: &client::Error) -> Option<String> {
        let failures = error.failures();
        let failure = failures.iter().find(|it| it.cause.is_tls_failure())?;
        if !self.behavior.uses_saved_settings || !self.globals.context.is_empty() {
            return None;
        }
        let command = "`sudo ekctl context import";
        if let Some(EtcdService { workload, .. }) = self.client.service_at(&failure.endpoint) {
            let is_local = matches!(workload, Workload::Container(_));
            let settings = deployment::load_workload(workload).ok()?;
            if !is_local || deployment::tls_flags(&settings).is_none() {
                return None;
            }
            return Some(format!(
                "{command} {} --use` saves its certificates; then leave out --container",
                workload.quoted_flags()
            ));
        }
        let used = Endpoint::parse(&failure.endpoint, false);
        let is_used = |url: &Url| {
            let url = Endpoint::of(url);
            url.port() == used.port() && (url.name == used.name || is_loopback(&used.name))
        };
        let is_local_etcd = match deployment::discover(&NodeRoot::default()) {
            Ok(settings) => {
                settings.is_set(ServerFlag::CertFile)
                    && settings.urls(ServerFlag::AdvertiseClientUrls).iter().any(is_used)
            }
            Err(error) => {
                matches!(error, deployment::Error::Unreadable { .. }) && is_loopback(&used.name)
            }
        };
        if !is_local_etcd {
            return None;
        }
        Some(format!(
            "{command} --use` saves the endpoint and the certificates of this node's etcd"
        ))
    }

    /// Returns whether nothing listens at the default endpoint, or no endpoint's name resolves.
    pub(super) fn found_no_etcd(&self, error: &client::Error) -> bool {
        let failures = error.failures();
        !failures.is_empty()
            && failures.iter().all(|it| match it.cause {
                Cause::Refused => client::Config::default().endpoints.contains(&it.endpoint),
                Cause::Resolve { .. } => true,
                _ => false,
            })
    }
}
