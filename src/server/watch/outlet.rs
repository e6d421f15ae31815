//! The bounded send queue of one watch stream.
//!
//! All queues of a hub share one byte budget. A full queue accepts no events, so its watchers catch
//! up from history later. It always accepts replies to requests, and the stream stops reading
//! requests while many replies are queued.

use std::collections::VecDeque;
use std::task::Waker;

use super::event::{Events, Meter};
use super::response::{Response, Says};

/// The bounds on one queue's share of the budget.
const LEAST: usize = 16 << 10;
const MOST: usize = 8 << 20;
/// The number of queued replies at which a stream stops reading requests.
const ANSWERS: usize = 128;

const ENTRY: usize = size_of::<Response>();

/// Returns how many bytes one queue may hold now.
fn allowance(meter: &Meter) -> usize {
    meter.share(LEAST, MOST)
}

#[derive(Debug, Default)]
pub(super) struct Outlet {
    queue: VecDeque<Response>,
    /// The size of the entries and their events. Adjacent entries that share a list count it once.
    held: usize,
    answers: usize,
    pub(super) waker: Option<Waker>,
}

impl Outlet {
    /// Returns whether the queue accepts events.
    pub(super) fn has_room(&self, meter: &Meter) -> bool {
        self.held < allowance(meter)
    }

    /// Returns whether parked watchers may resume. Waiting for half the allowance avoids thrashing.
    pub(super) fn is_drained(&self, meter: &Meter) -> bool {
        self.held < allowance(meter) / 2
    }

    pub(super) fn takes_requests(&self) -> bool {
        self.answers < ANSWERS
    }

    pub(super) fn push(&mut self, response: Response, meter: &Meter) {
        let new = match (&response.says, self.queue.back().map(|last| &last.says)) {
            (Says::Events(told), Some(Says::Events(last))) if told.events.is(&last.events) => 0,
            (Says::Events(told), _) => told.events.bytes(told.previous),
            _ => {
                self.answers += 1;
                0
            }
        };
        self.held += ENTRY + new;
        meter.add(ENTRY);
        self.queue.push_back(response);
    }

    /// Returns the next response, or its next fragment if it has `limit` bytes or more.
    pub(super) fn next(&mut self, limit: usize, meter: &Meter) -> Option<Response> {
        let first = self.queue.front_mut()?;
        if let Some(piece) = first.cut(limit) {
            return Some(piece);
        }
        let whole = self.queue.pop_front()?;
        meter.take(ENTRY);
        let last_of_list = |events: &Events| match self.queue.front().map(|next| &next.says) {
            Some(Says::Events(next)) => !next.events.is(events),
            _ => true,
        };
        let gone = match &whole.says {
            Says::Events(told) if last_of_list(&told.events) => told.events.bytes(told.previous),
            Says::Events(_) => 0,
            _ => {
                self.answers -= 1;
                0
            }
        };
        // A shared list has a different size with and without `prev_kv`, so the count can drift.
        self.held = if self.queue.is_empty() { 0 } else { self.held.saturating_sub(ENTRY + gone) };
        if self.queue.is_empty() && self.queue.capacity() > 1024 {
            self.queue = VecDeque::new();
        }
        Some(whole)
    }

    /// Empties the queue, and returns the number of events that it held.
    pub(super) fn clear(&mut self, meter: &Meter) -> u64 {
        meter.take(self.queue.len() * ENTRY);
        (self.held, self.answers) = (0, 0);
        self.queue.drain(..).map(|response| response.events()).sum()
    }
}
