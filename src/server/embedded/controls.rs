//! The test controls of an embedded server.

use std::time::Duration;

use super::{Error, Fault, Server};
use crate::server::blocking::block_on;
use crate::server::controls::Controls;

/// These methods require [`Builder::test_controls`](super::Builder::test_controls). Each blocks
/// until its effect is visible.
impl Server {
    /// Shortens every lease as if `by` had passed without a keepalive. Returns how many expired.
    ///
    /// # Errors
    /// The controls are disabled, or the server cannot revoke a lease.
    pub fn advance_leases(&self, by: Duration) -> Result<usize, Error> {
        let serving = self.serving.as_ref().expect("stopping consumes the server");
        let expired = block_on(self.controls()?.advance_leases(serving.node(), by))?;
        expired.map_err(|error| Error::Control(error.to_string()))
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

    /// Removes the pending faults, and returns how many more calls they would have failed.
    ///
    /// # Errors
    /// The controls are disabled.
    pub fn clear_faults(&self) -> Result<u64, Error> {
        Ok(self.controls()?.clear_faults())
    }

    fn controls(&self) -> Result<&Controls, Error> {
        self.controls.as_deref().ok_or(Error::ControlsDisabled)
    }
}
