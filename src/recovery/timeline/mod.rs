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
//!  budget     limits the work of a replay, which proves less beyond that limit
//!  writer     the entry that wrote a revision, if the bounds leave only one
//! ```
//! A replay from an intact database is the special case in which everything is proven.
//!
//! # Terms
//!
//! | term | meaning |
//! |---|---|
//! | row | One revision of one key, as bucket `key` stores it. |
//! | tree | One commit of a database file: its rows, its other buckets and its consistent index. A damaged tree has lost some revisions. |
//! | step | A WAL entry that can change the state, or a gap. |
//! | gap | A step for entries that no WAL has. It can have written any key. |
//! | position | The point between two steps. Position `n` is before step `n`. |
//! | checkpoint | The position at a tree's consistent index. The tree gives the revision, leases and users there. |
//! | gate | Whether permissions and alarms let a step through. |
//! | bounds | The possible revisions at each position. |
//! | room | How many revisions a step can add within the bounds. For an entry, that is 0, 1 or either. |
//! | anchor | A row that matches an entry. A streak of anchors shows that the WAL had begun by then. |
//! | horizon | For a range of revisions, the revision by which every row that the trees lack was superseded. It is 0 if they lack none, a compacted revision if only compaction removed some, and unbounded if a lost page may have held a current row. |
//! | proven, guessed | A result is proven if it follows from the sources. Otherwise it is a guess, whose `Doubt` limits the rows that it may replace. |
//!
//! # Example
//!
//! A tree has consistent index 13 and revision 7. It has lost the leaf with revisions 5 and 6. The
//! WAL starts at entry 11, and auth is off, so every gate is open.
//!
//! ```text
//!  step  entry                             revision before   stored row
//!  0     gap for entries 1 to 10           1                 2: a=1   3: b=1   4: c=1
//!  1     11  put a=2                       4 to 7            (lost)
//!  2     12  if mod(b) = 3 then put b=2    5 to 7            (lost)
//!  3     13  put c=2                       6 to 7            7: c=2
//!        checkpoint                        7
//!  4     14  delete a
//! ```
//!
//! The checkpoint gives the bounds in the table, because an entry adds at most one revision. Steps 1
//! and 3 are proven to write, so step 3 wrote revision 7, which confirms that row. Step 2 is open:
//! the gap may have written revision 5, whose horizon is unbounded, and changed `b` there. Its room
//! is 0 or 1, so step 1 wrote revision 5 or 6.
//!
//! The replay guesses that the last known row of `b` was current, so that step 2 succeeded. If the
//! guess is wrong, that row was outdated anyway, so the guess may replace it. The result has `b=2`
//! and names `b` as uncertain. Step 4 deletes `a` at revision 8, which is proven whatever revision
//! step 1 had. With a backup from index 10, a second checkpoint would close the gap, and every step
//! would be proven.

mod admission;
mod align;
mod belief;
mod bounds;
mod budget;
mod candidates;
mod compare;
mod deduce;
mod differences;
mod journal;
mod keys;
mod leases;
mod patterns;
mod reconcile;
mod replay;
mod request;
mod solve;
mod state;
mod txn;
mod writer;

pub(super) use journal::Journal;
pub(super) use keys::KeyId;
pub(super) use replay::{ReplayedWrite, TimelineReplay, WriteCertainty};
pub(super) use solve::{Timeline, solve, solve_strictly};
pub(super) use state::{KeyState, StateOrigin, ValueCache};
pub(crate) use writer::RequestKind;
