//! Restarts the members of a cluster one at a time, through a hook that the caller supplies.
//!
//! ```text
//! until no member is left:
//!     lock         a lease with a fixed ID keeps a second run out
//!     roll call    a silent member stops the run unless it is named, and so does a new alarm
//!     choose       a member that is down, then the followers and learners, then the leader
//!     move leader  first, because without metrics the check cannot pass for a leader
//!     check        by the rule of `status --can-stop`
//!     hook         it runs once, and may return before the member stops
//!     prove        a held connection breaks, and the start time changes
//!     wait         until the same member has caught up
//! ```
//!
//! The first failure ends the run, and nothing is undone. The names of the remaining members resume
//! it, so there is no state to store.

mod lock;
mod report;
mod roll_call;
mod rolling;
mod witness;

pub(crate) use lock::{LOCK_ID, LOCK_TTL};
pub(crate) use report::{HookFailure, RestartError, RestartEvent, RestartObstacle, RestartProof};
pub(crate) use rolling::{RestartOptions, RollingRestart};
