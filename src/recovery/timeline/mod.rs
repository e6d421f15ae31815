//! Works out what each WAL entry did, even if the state that it saw is partly lost.
//!
//! An entry records a request, but neither its outcome nor its revision. This module therefore
//! replays the WAL with partial knowledge, and keeps what is proven apart from what is a guess.
//!
//! ```text
//!  journal    the entries as steps, with a gap step for each missing range
//!  admission  whether permissions and alarms let each step through
//!  bounds     the lowest and the highest possible revision between any two steps
//!  align      narrows the bounds by matching stored rows to the steps that can have written them
//!  deduce     narrows them by what later requests and the final state imply
//!  replay     evaluates the steps in order, which narrows the bounds again
//!  solve      repeats the last two until nothing changes, and handles contradictions
//! ```
//! A replay from an intact database is the special case in which everything is proven.

mod admission;
mod align;
mod belief;
mod bounds;
mod compare;
mod deduce;
mod journal;
mod keys;
mod leases;
mod reconcile;
mod replay;
mod request;
mod solve;
mod state;
mod txn;

pub(super) use journal::Journal;
pub(super) use keys::KeyId;
pub(super) use replay::{Outcome, Replay, Write};
pub(super) use solve::{Timeline, solve};
pub(super) use state::{KeyState, Origin, ValueCache};
