//! Resolves the endpoint of a container or a Pod to an address that works from this machine.
//!
//! The client asks before every connection, so a route follows a restart or a replacement.

use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::thread;
use std::time::{Duration, Instant};

use super::forward::Forward;
use super::{Error, Service, Workload};
use crate::host::{is_loopback, is_wildcard};
use crate::pb::etcdserverpb::Member;

/// How long a description or a failure is reused. This limits the rate of calls to the runtime.
const MAX_AGE: Duration = Duration::from_secs(2);

/// Another container needs longer than this to take over an address and to start etcd.
const MIN_TAKEOVER_TIME: Duration = Duration::from_millis(250);

/// How long [`Routes::open`] waits for the other routes once one works.
const GRACE: Duration = Duration::from_secs(3);

/// The routes to the members of one cluster. The first one leads to the workload that was named.
#[derive(Debug, Clone, Default)]
pub(crate) struct Routes(Vec<Arc<Route>>);

#[derive(Debug)]
pub(crate) struct Route {
    pub(crate) service: Service,
    link: Mutex<Link>,
}

#[derive(Debug)]
struct Link {
    workload: Workload,
    updated: Instant,
    address: Option<Result<(String, u16), Error>>,
    forward: Option<Forward>,
}

impl Routes {
    pub(crate) fn add(&mut self, service: Service) {
        let workload = service.workload.clone();
        let link = Link { workload, updated: Instant::now(), address: None, forward: None };
        self.0.push(Arc::new(Route { service, link: Mutex::new(link) }));
    }

    /// Returns the service that the user named.
    pub(crate) fn target(&self) -> Option<&Service> {
        self.services().next()
    }

    pub(crate) fn services(&self) -> impl Iterator<Item = &Service> {
        self.0.iter().map(|route| &route.service)
    }

    pub(crate) fn find(&self, host: &str, port: u16) -> Option<&Arc<Route>> {
        self.0.iter().find(|route| route.service.port == port && route.service.host() == host)
    }

    /// Returns the service whose settings describe `member`. The member need not run.
    pub(crate) fn service_of(&self, member: &Member) -> Option<&Service> {
        let best = self.services().filter_map(|it| it.likeness(member)).max()?;
        let mut found = self.services().filter(|it| it.likeness(member) == Some(best));
        found.next().filter(|_| found.next().is_none())
    }

    /// Opens all routes at once, so that the start of kubectl does not count against a request.
    ///
    /// Returns whether one was open within `limit`. If all fail, returns the error of the first.
    pub(crate) fn open(&self, mut limit: Duration) -> Result<bool, Error> {
        let (sender, results) = mpsc::channel();
        for (at, route) in self.0.iter().cloned().enumerate() {
            let sender = sender.clone();
            // Without a thread, the route opens at its first use.
            let _ = thread::Builder::new().spawn(move || sender.send((at, route.address())));
        }
        drop(sender);
        let (mut is_open, mut first_error) = (false, None);
        while let Ok((at, result)) = results.recv_timeout(limit) {
            match result {
                Ok(_) => (is_open, limit) = (true, GRACE),
                Err(error) if at == 0 => first_error = Some(error),
                Err(_) => {}
            }
        }
        first_error.filter(|_| !is_open).map_or(Ok(is_open), Err)
    }
}

impl Route {
    /// Returns the host and port to connect to. This call blocks while it runs a program.
    pub(crate) fn address(&self) -> Result<(String, u16), Error> {
        self.recent_address(MAX_AGE)
    }

    /// Returns whether a new connection to `address` has reached this workload. This call can block.
    ///
    /// The engine gives the address of a stopped container to the next one, which can then accept
    /// a pending connection.
    pub(crate) fn owns(&self, address: &(String, u16)) -> bool {
        matches!(self.service.workload, Workload::Pod(_))
            || self.recent_address(MIN_TAKEOVER_TIME).is_ok_and(|own| own == *address)
    }

    fn recent_address(&self, max_age: Duration) -> Result<(String, u16), Error> {
        let mut link = self.link.lock().unwrap_or_else(PoisonError::into_inner);
        let is_fresh = link.updated.elapsed() < max_age;
        let is_valid = link.forward.as_ref().map_or(is_fresh, Forward::is_alive);
        if let Some(address) = link.address.as_ref().filter(|_| is_valid) {
            return address.clone();
        }
        link.forward = None;
        let needs_refresh = !is_fresh || link.address.is_some();
        let address = self.connect(&mut link, needs_refresh);
        (link.address, link.updated) = (Some(address.clone()), Instant::now());
        address
    }

    /// Ends a forward that accepts connections, but no longer delivers them.
    pub(crate) fn discard_forward(&self) {
        if let Ok(mut link) = self.link.try_lock()
            && link.updated.elapsed() >= MAX_AGE
        {
            link.forward = None;
        }
    }

    fn connect(&self, link: &mut Link, needs_refresh: bool) -> Result<(String, u16), Error> {
        if needs_refresh {
            link.workload = link.workload.refresh()?;
        }
        let Service { listener, port, .. } = &self.service;
        let (state, workload) = (link.workload.state(), link.workload.to_string());
        if !state.is_running {
            let flags = link.workload.quoted_flags();
            return Err(Error::NotRunning { workload, status: state.status, flags });
        }
        match &link.workload {
            Workload::Container(container) => container.address(listener, *port),
            Workload::Pod(pod) if is_loopback(listener) || is_wildcard(listener) => {
                let forward = link.forward.insert(Forward::start(pod, *port)?);
                Ok(("127.0.0.1".to_owned(), forward.port))
            }
            Workload::Pod(_) => Err(Error::Unreachable {
                workload,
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
