//! The bounded send queue of one watch stream.
//!
//! All queues on a server thread share one memory budget. A full queue accepts no events. A watcher
//! that cannot send is parked until the queue drains, and then catches up from history.
//!
//! A response without events is called a reply, and is accepted even by a full queue. To bound the
//! number of replies, the stream stops reading requests while `MAX_REPLIES` are queued.

use std::collections::VecDeque;
use std::task::Waker;

use super::event::{Events, MemoryBudget};
use super::response::{Payload, WatchReply};

/// The bounds on one queue's share of the budget.
const MIN_BYTES: usize = 16 << 10;
const MAX_BYTES: usize = 8 << 20;
/// The number of queued replies at which a stream stops reading requests.
const MAX_REPLIES: usize = 128;

const ENTRY_BYTES: usize = size_of::<WatchReply>();

/// Returns how many bytes one queue may hold now.
fn allowance(budget: &MemoryBudget) -> usize {
    budget.share(MIN_BYTES, MAX_BYTES)
}

#[derive(Debug, Default)]
pub(super) struct SendQueue {
    queue: VecDeque<WatchReply>,
    /// The size of the responses and their events. Events shared by adjacent responses count once.
    bytes: usize,
    replies: usize,
    pub(super) waker: Option<Waker>,
}

impl SendQueue {
    pub(super) fn has_room(&self, budget: &MemoryBudget) -> bool {
        self.bytes < allowance(budget)
    }

    /// Returns whether parked watchers may resume. They wait until the queue is less than half
    /// full, so that they are not parked again at once.
    pub(super) fn is_drained(&self, budget: &MemoryBudget) -> bool {
        self.bytes < allowance(budget) / 2
    }

    pub(super) fn takes_requests(&self) -> bool {
        self.replies < MAX_REPLIES
    }

    pub(super) fn push(&mut self, response: WatchReply, budget: &MemoryBudget) {
        let new = match (&response.payload, self.queue.back().map(|last| &last.payload)) {
            (Payload::Events(list), Some(Payload::Events(last)))
                if list.events.ptr_eq(&last.events) =>
            {
                0
            }
            (Payload::Events(list), _) => list.events.bytes(list.previous),
            _ => {
                self.replies += 1;
                0
            }
        };
        self.bytes += ENTRY_BYTES + new;
        budget.add(ENTRY_BYTES);
        self.queue.push_back(response);
    }

    /// Returns the next response or fragment. `limit` is the fragmentation threshold in bytes.
    pub(super) fn next(&mut self, limit: usize, budget: &MemoryBudget) -> Option<WatchReply> {
        let first = self.queue.front_mut()?;
        if let Some(fragment) = first.split_fragment(limit) {
            return Some(fragment);
        }
        let response = self.queue.pop_front()?;
        budget.release(ENTRY_BYTES);
        let last_of_list = |events: &Events| match self.queue.front().map(|next| &next.payload) {
            Some(Payload::Events(next)) => !next.events.ptr_eq(events),
            _ => true,
        };
        let freed = match &response.payload {
            Payload::Events(list) if last_of_list(&list.events) => list.events.bytes(list.previous),
            Payload::Events(_) => 0,
            _ => {
                self.replies -= 1;
                0
            }
        };
        // Reset `bytes` when the queue is empty. The count can drift, because shared events have a
        // different size with and without `prev_kv`.
        self.bytes =
            if self.queue.is_empty() { 0 } else { self.bytes.saturating_sub(ENTRY_BYTES + freed) };
        if self.queue.is_empty() && self.queue.capacity() > 1024 {
            self.queue = VecDeque::new();
        }
        Some(response)
    }

    /// Empties the queue, and returns the number of events that it held.
    pub(super) fn clear(&mut self, budget: &MemoryBudget) -> u64 {
        budget.release(self.queue.len() * ENTRY_BYTES);
        self.bytes = 0;
        self.replies = 0;
        self.queue.drain(..).map(|response| response.events()).sum()
    }
}
