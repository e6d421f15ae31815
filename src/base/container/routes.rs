//! The routes to the containers or Pods of one cluster.

use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use super::{Error, EtcdService, Unconfirmed, WorkloadRoute};
use crate::pb::etcdserverpb::Member;

/// How long [`WorkloadRoutes::open`] waits for the other routes once one works.
const GRACE: Duration = Duration::from_secs(3);

/// The routes to the members of one cluster. The first one leads to the workload that was named.
#[derive(Debug, Clone, Default)]
pub(crate) struct WorkloadRoutes(Vec<Arc<WorkloadRoute>>);

impl WorkloadRoutes {
    pub(crate) fn add(&mut self, service: EtcdService, unconfirmed: Unconfirmed) {
        self.0.push(Arc::new(WorkloadRoute::new(service, unconfirmed)));
    }

    /// Removes the routes to other members that `keep` rejects.
    pub(crate) fn retain_peers(&mut self, keep: impl Fn(&EtcdService) -> bool) {
        // Always keep the first route, which leads to the target.
        let mut is_target = true;
        self.0.retain(|route| std::mem::take(&mut is_target) || keep(&route.service));
    }

    /// Returns the service that the user named.
    pub(crate) fn target(&self) -> Option<&EtcdService> {
        self.services().next()
    }

    pub(crate) fn services(&self) -> impl Iterator<Item = &EtcdService> {
        self.0.iter().map(|route| &route.service)
    }

    pub(crate) fn find(&self, host: &str, port: u16) -> Option<&Arc<WorkloadRoute>> {
        self.0.iter().find(|route| route.service.port == port && route.service.host() == host)
    }

    /// Returns the service whose settings describe `member`. The member need not run.
    pub(crate) fn service_of(&self, member: &Member) -> Option<&EtcdService> {
        let best = self.services().filter_map(|it| it.likeness(member)).max()?;
        let mut found = self.services().filter(|it| it.likeness(member) == Some(best));
        let first = found.next()?;
        found.next().is_none().then_some(first)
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
        let mut is_open = false;
        let mut first_error = None;
        while let Ok((at, result)) = results.recv_timeout(limit) {
            match result {
                Ok(_) => {
                    is_open = true;
                    limit = GRACE;
                }
                Err(error) if at == 0 => first_error = Some(error),
                Err(_) => {}
            }
        }
        if !is_open && let Some(error) = first_error {
            return Err(error);
        }
        Ok(is_open)
    }
}
