//! The test controls of an embedded server.

use std::time::Duration;

use super::{Delay, Error, Fault, Server};
use crate::server::ServerSupervisor;
use crate::server::blocking::block_on;
use crate::server::controls::{Controls, Restart};

/// These methods require [`Builder::test_controls`](super::Builder::test_controls). Each blocks
/// until its effect is visible.
impl Server {
    /// Shortens every lease as if `by` had passed without a keepalive. Returns how many expired.
    ///
    /// # Errors
    /// The controls are disabled, the server is away, or it cannot revoke a lease.
    pub fn advance_leases(&self, by: Duration) -> Result<usize, Error> {
        let controls = self.controls()?;
        let expired = block_on(async {
            let node = self.supervisor().node().await.ok_or("the server is not running")?;
            controls.advance_leases(&node, by).await.map_err(|error| error.to_string())
        });
        expired?.map_err(Error::Control)
    }

    /// Ends every watch, keepalive and other stream with `Unavailable`. Returns their number.
    ///
    /// # Errors
    /// The controls are disabled.
    pub fn drop_streams(&self) -> Result<usize, Error> {
        Ok(block_on(self.controls()?.drop_streams())?)
    }

    /// Makes the next matching calls fail. Faults apply in the order in which they were added.
    ///
    /// # Errors
    /// The controls are disabled, or the fault is invalid.
    pub fn fail_next(&self, fault: Fault) -> Result<(), Error> {
        self.controls()?.fail_next(fault).map_err(Error::Control)
    }

    /// Delays the next matching calls, while other calls continue. Delays and faults share one queue.
    ///
    /// # Errors
    /// The controls are disabled, or the delay is invalid.
    pub fn delay_next(&self, delay: Delay) -> Result<(), Error> {
        self.controls()?.delay_next(delay).map_err(Error::Control)
    }

    /// Removes the pending faults and delays. Returns how many more calls they would have affected.
    ///
    /// # Errors
    /// The controls are disabled.
    pub fn clear_faults(&self) -> Result<u64, Error> {
        Ok(self.controls()?.clear_faults())
    }

    /// Closes every connection, forgets simple tokens, and serves the same data on the same port.
    ///
    /// If `away` is not zero, the port refuses connections for that long. This method then returns
    /// as soon as the server has stopped. Another restart or a reset replaces the remaining time.
    ///
    /// # Errors
    /// The controls are disabled, or the server has failed.
    pub fn restart(&self, away: Duration) -> Result<(), Error> {
        self.controls()?;
        self.restart_with(Restart::SameData { away })
    }

    /// Restarts the server with its seed or backup, or else empty, and removes the pending faults.
    ///
    /// Revisions start over. The generated password and certificates stay valid.
    /// A backup is read again, so it must stay in place.
    ///
    /// ```
    /// use etcdkit::pb::etcdserverpb::PutRequest;
    /// use etcdkit::server::embedded::Server;
    ///
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() -> Result<(), Box<dyn std::error::Error>> {
    /// let server = Server::builder().test_controls(true).start()?;
    /// for _ in 0..2 {
    ///     let put = PutRequest { key: "color".into(), ..Default::default() };
    ///     assert_eq!(server.client().put(put).await?.header.unwrap().revision, 2);
    ///     server.reset()?;
    /// }
    /// # Ok(())
    /// # }
    /// ```
    ///
    /// # Errors
    /// The controls are disabled, or the server has failed.
    pub fn reset(&self) -> Result<(), Error> {
        self.controls()?.clear_faults();
        self.restart_with(Restart::InitialData)
    }

    fn restart_with(&self, restart: Restart) -> Result<(), Error> {
        // Give no grace period, as in `stop`, because a client on the blocked thread could not use
        // it.
        if block_on(self.supervisor().restart(restart, Duration::ZERO))? {
            return Ok(());
        }
        Err(Error::Control("the server has failed; `stop` returns the reason".to_owned()))
    }

    fn supervisor(&self) -> &ServerSupervisor {
        self.supervisor.as_ref().expect("stopping consumes the server")
    }

    fn controls(&self) -> Result<&Controls, Error> {
        self.supervisor().controls().ok_or(Error::ControlsDisabled)
    }
}
