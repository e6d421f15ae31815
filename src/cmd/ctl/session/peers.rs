//! Adds the routes to the containers or Pods of the other members.

use super::{NeededMembers, Setup, runtime};
use crate::base::container::EtcdService;
use crate::cmd::Error;
use crate::cmd::output::warn;
use crate::deployment::{self, PeerSearch};

impl Setup {
    /// Adds and opens the routes to the members that the named one lists.
    pub(super) fn add_peers(&mut self, reach: NeededMembers) -> Result<(), Error> {
        let Some(own) = self.routes.target().cloned() else { return Ok(()) };
        let candidates = deployment::peers(&own).unwrap_or_else(|error| {
            warn(format_args!("cannot look for other members: {error}"));
            Vec::new()
        });
        self.add_services(candidates.clone());
        self.open_routes()?;
        if candidates.is_empty() {
            return Ok(());
        }
        let connect = |service: &EtcdService| self.client(&[service.endpoint()]);
        let wait = self.globals.wait_for_ready.then(|| self.globals.command_timeout.wait());
        let search = runtime()?.block_on(PeerSearch::run(&own, &candidates, connect, wait))?;
        self.routes.retain_peers(|peer| match reach {
            NeededMembers::Configured => search.may_be_member(peer),
            _ => search.is_member(peer),
        });
        self.add_services([]);
        // Open the last remaining route, because the one that was open may just have been removed.
        if self.routes.services().count() == 1 { self.open_routes() } else { Ok(()) }
    }
}
