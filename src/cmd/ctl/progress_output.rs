//! The output of a long-running command whose real work is in the cluster.

use crate::cmd::output::warn;
use crate::cmd::{Error, ErrorKind};

/// Keeps a full log disk from ending a command that renews a lease or feeds a mirror.
#[derive(Default)]
pub(crate) struct ProgressOutput {
    has_warned: bool,
}

impl ProgressOutput {
    /// Runs `write`, and warns of its first failure. A closed pipe still ends the command.
    pub(crate) fn try_write(
        &mut self,
        write: impl FnOnce() -> Result<(), Error>,
    ) -> Result<(), Error> {
        match write() {
            Err(error) if matches!(error.kind(), ErrorKind::Stdout) => {
                if !std::mem::replace(&mut self.has_warned, true) {
                    warn(error.diagnostic());
                }
                Ok(())
            }
            other => other,
        }
    }
}
