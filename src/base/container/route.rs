//! Resolves the endpoint of a container or a Pod to an address that works from this machine.
//!
//! The client asks before every connection, so a route follows a restart or a replacement.

use std::sync::{Arc, Mutex, MutexGuard, Once, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use super::engines::address::Basis;
use super::engines::process::ContainerProcess;
use super::pods::forward::Forward;
use super::{ContainerAddress, Error, EtcdService, Workload, WorkloadIdentity};
use crate::base::calendar::Timestamp;
use crate::base::text::host::{is_loopback, is_wildcard};

/// How long a description or a failure is reused. This limits the rate of calls to the runtime.
const MAX_AGE: Duration = Duration::from_secs(2);

/// Another container needs longer than this to take over an address and to start etcd.
const MIN_TAKEOVER_TIME: Duration = Duration::from_millis(250);

/// If its port is taken, etcd exits within this time, and the runtime reports that.
const STARTUP_TIME: Duration = Duration::from_secs(3);

/// What happens to a connection if nothing shows who answers at the address.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Unconfirmed {
    /// The function gets one message per route.
    Warn(fn(&str)),
    Refuse,
}

#[derive(Debug)]
pub(crate) struct WorkloadRoute {
    pub(crate) service: EtcdService,
    link: Mutex<Link>,
    unconfirmed: Unconfirmed,
    warned: Once,
}

#[derive(Debug)]
struct Link {
    /// The latest description. A new container can have other settings.
    service: EtcdService,
    logged: Option<WorkloadIdentity>,
    updated: Instant,
    address: Option<Result<ContainerAddress, Error>>,
    forward: Option<Forward>,
}

/// A connection to an address for which the runtime does not vouch.
#[derive(Debug, Clone)]
pub(crate) struct Guess {
    route: Arc<WorkloadRoute>,
    address: String,
}

impl WorkloadRoute {
    pub(super) fn new(service: EtcdService, unconfirmed: Unconfirmed) -> Self {
        let updated = Instant::now();
        let link =
            Link { service: service.clone(), logged: None, updated, address: None, forward: None };
        Self { service, link: Mutex::new(link), unconfirmed, warned: Once::new() }
    }

    fn link(&self) -> MutexGuard<'_, Link> {
        self.link.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the address to connect to. This call blocks while it runs a program.
    pub(crate) fn address(&self) -> Result<ContainerAddress, Error> {
        self.link().recent_address(MAX_AGE)
    }

    /// Examines a new connection from our port `client` to `address`. This call can block.
    ///
    /// Returns a guess unless the connection is known to have reached this workload.
    pub(crate) fn confirm(
        self: &Arc<Self>,
        address: &ContainerAddress,
        client: u16,
    ) -> Result<Option<Guess>, String> {
        let mut link = self.link();
        // The engine gives the address of a stopped container to the next one, which can then
        // accept a pending connection.
        if link.forward.is_none()
            && !link.recent_address(MIN_TAKEOVER_TIME).is_ok_and(|own| own == *address)
        {
            return Err("the runtime no longer reports the address".to_owned());
        }
        let ContainerAddress { host, port, basis } = address;
        let workload = &link.service.workload;
        let place = match workload {
            Workload::Pod(_) => format!("port {} of the node", link.service.port),
            Workload::Container(_) if host.contains(':') => format!("[{host}]:{port}"),
            Workload::Container(_) => format!("{host}:{port}"),
        };
        let has_arrived = match (basis, workload) {
            (Basis::Vouched, _) => Some(true),
            (Basis::Private, Workload::Container(it)) => {
                ContainerProcess::of(&it.inspect).and_then(|process| {
                    // Look twice, because a read of the socket table can skip a line while other
                    // sockets change.
                    let look = || process.is_connected(*port, client);
                    look().map(|found| found || look() == Some(true))
                })
            }
            _ => None,
        };
        match has_arrived {
            Some(true) => Ok(None),
            Some(false) => Err(format!(
                "on this machine, {place} is not {workload}, whose engine has another network; \
                 publish the port on an address that this machine can reach"
            )),
            None => Ok(Some(Guess { route: self.clone(), address: place })),
        }
    }

    /// Ends a forward that accepts connections, but no longer delivers them.
    pub(crate) fn discard_forward(&self) {
        if let Ok(mut link) = self.link.try_lock()
            && link.updated.elapsed() >= MAX_AGE
        {
            link.forward = None;
        }
    }
}

impl Guess {
    /// Returns whether `found` is known to be the workload's member. This call can block.
    ///
    /// # Errors
    ///
    /// Fails if it is another member.
    pub(crate) fn check(&self, found: &WorkloadIdentity) -> Result<bool, Error> {
        let link = &mut *self.route.link();
        let EtcdService { workload, identity, read_log, .. } = &link.service;
        // Two servers on one host cannot have the same client URLs. Those of two engines can.
        let reaches_its_host = match workload {
            Workload::Container(it) => it.has_local_engine(),
            Workload::Pod(_) => true,
        };
        let is_distinct =
            reaches_its_host && workload.uses_host_network() && !identity.client_urls.is_empty();
        if is_distinct && identity.is_same(found) == Some(true) {
            return Ok(true);
        }
        // Prefer the identity in the log, because it has the IDs, and a start script can override
        // the settings.
        link.logged = link.logged.take().or_else(|| read_log(workload));
        let expected = link.logged.as_ref().unwrap_or(identity);
        match expected.is_same(found) {
            Some(false) => Err(Error::OtherMember {
                address: self.address.clone(),
                workload: workload.to_string(),
                expected: expected.to_string(),
                found: found.to_string(),
            }),
            verdict => Ok(verdict.is_some()),
        }
    }

    /// Decides whether the connection is used without proof. The error is the reason.
    pub(crate) fn accept_unconfirmed(&self) -> Result<(), String> {
        let WorkloadRoute { service: EtcdService { workload, .. }, unconfirmed, warned, .. } =
            &*self.route;
        let doubt =
            format!("cannot confirm that the etcd at {} is that of {workload}", self.address);
        let Unconfirmed::Warn(warn) = unconfirmed else {
            return Err(format!("{doubt}, so no change was sent"));
        };
        warned.call_once(|| warn(&doubt));
        Ok(())
    }
}

impl Link {
    fn recent_address(&mut self, max_age: Duration) -> Result<ContainerAddress, Error> {
        let is_fresh = self.updated.elapsed() < max_age;
        let is_valid = self.forward.as_ref().map_or(is_fresh, Forward::is_alive);
        if is_valid && let Some(address) = &self.address {
            return address.clone();
        }
        self.forward = None;
        let address = self.connect(!is_fresh || self.address.is_some());
        self.address = Some(address.clone());
        self.updated = Instant::now();
        address
    }

    /// Asks the runtime for a new description. Returns whether the process is another one.
    fn refresh(&mut self) -> Result<bool, Error> {
        let workload = self.service.workload.refresh()?;
        let has_restarted = workload.state().started != self.service.workload.state().started;
        if has_restarted {
            self.service = (self.service.read_settings)(workload);
            self.logged = None;
        } else {
            self.service.workload = workload;
        }
        Ok(has_restarted)
    }

    /// Returns whether the process has outlasted [`STARTUP_TIME`], and waits for that if necessary.
    ///
    /// An etcd that is about to fail on a taken port can have the same settings as the port's owner.
    fn outlasts_startup(&mut self) -> Result<bool, Error> {
        let started = self.service.workload.state().started;
        let age = started.map(|time| Timestamp::now().since(time));
        let Some(rest) = age.and_then(|age| STARTUP_TIME.checked_sub(age)) else { return Ok(true) };
        thread::sleep(rest);
        Ok(!self.refresh()?)
    }

    fn connect(&mut self, needs_refresh: bool) -> Result<ContainerAddress, Error> {
        if needs_refresh {
            self.refresh()?;
        }
        let shares_ports = self.service.workload.uses_host_network();
        let is_stable = !shares_ports || self.outlasts_startup()?;
        let EtcdService { workload, listener, port, .. } = &self.service;
        let state = workload.state();
        if !state.is_running || !is_stable {
            let status = if state.is_running { "restarting".to_owned() } else { state.status };
            let flags = workload.quoted_flags();
            return Err(Error::NotRunning { workload: workload.to_string(), status, flags });
        }
        match workload {
            Workload::Container(container) => container.address(listener, *port),
            Workload::Pod(pod) if is_loopback(listener) || is_wildcard(listener) => {
                let port = self.forward.insert(Forward::start(pod, *port)?).port;
                let basis = if shares_ports { Basis::Guessed } else { Basis::Vouched };
                Ok(ContainerAddress { host: "127.0.0.1".to_owned(), port, basis })
            }
            Workload::Pod(_) => Err(Error::Unreachable {
                workload: workload.to_string(),
                reason: format!(
                    "etcd listens only on {listener}, but kubectl forwards to localhost"
                ),
                hint:
                    "add 127.0.0.1 to --listen-client-urls, or use --endpoints inside the cluster"
                        .to_owned(),
            }),
        }
    }
}
