//! Replays history to watchers that are behind.
//!
//! Watchers that need the same revision next form a group, so that history is read once for all of
//! them. The groups advance in round-robin order, one step at a time. A step reads a bounded number
//! of rows. No `StoreView` of the store is held between steps.
//!
//! Groups merge when they reach the same revision. For example, if one group is at revision 12 and
//! another at 57, a step of the first group stops after revision 56 at the latest.
//!
//! A watcher whose send queue is full is parked: it leaves its group until the queue drains.

use std::collections::{BTreeMap, HashMap};
use std::ops::ControlFlow;
use std::rc::Rc;

use super::event::{Event, Events};
use super::hub::{Hub, State, decode};
use super::matcher::Matcher;
use super::response::Payload;
use crate::store::{Error, StoreView};

const MAX_STEP_ROWS: usize = 2000;
const MAX_STEP_BYTES: usize = 1 << 20;
/// The maximum number of revisions in one response. The value is etcd's.
const MAX_REVISIONS: u32 = 1000;
/// A group sends its buffered events when their size reaches a threshold, which varies between
/// these bounds with the free memory budget. The maximum is below gRPC's default message limit of
/// 4 MiB. A revision is never split, so a response can exceed the threshold by one revision.
const MAX_BUFFERED_BYTES: usize = 3 << 20;
const MIN_BUFFERED_BYTES: usize = 256 << 10;

/// Watchers that resume from the same revision.
#[derive(Debug, Default)]
pub(super) struct Group {
    /// The next revision to read.
    pub(super) position: i64,
    pub(super) members: Matcher,
    /// The watchers with buffered events. Some of them may already be canceled.
    touched: Vec<u32>,
    /// The total size of the buffered events.
    bytes: usize,
    /// The highest number of revisions that any one watcher has buffered.
    revisions: u32,
}

#[derive(Debug, Default)]
pub(super) struct Groups {
    by_id: HashMap<u32, Group>,
    by_position: BTreeMap<i64, u32>,
    last_id: u32,
    /// The position of the group that ran last.
    last_position: i64,
}

impl Groups {
    pub(super) fn is_empty(&self) -> bool {
        self.by_id.is_empty()
    }

    /// Returns the group at `position` with its ID, and creates the group if necessary.
    pub(super) fn at(&mut self, position: i64) -> (u32, &mut Group) {
        let group_id = *self.by_position.entry(position).or_insert_with(|| {
            self.last_id = self.last_id.wrapping_add(1);
            self.last_id
        });
        let new = || Group { position, ..Group::default() };
        (group_id, self.by_id.entry(group_id).or_insert_with(new))
    }

    pub(super) fn get_mut(&mut self, group_id: u32) -> Option<&mut Group> {
        self.by_id.get_mut(&group_id)
    }

    pub(super) fn remove(&mut self, group_id: u32) -> Option<Group> {
        let group = self.by_id.remove(&group_id)?;
        self.by_position.remove(&group.position);
        Some(group)
    }

    /// Removes and returns the next group in round-robin order.
    fn next(&mut self) -> Option<(u32, Group)> {
        let after = self.by_position.range(self.last_position + 1..).next();
        let (position, group_id) = after.or_else(|| self.by_position.iter().next())?;
        let group_id = *group_id;
        self.last_position = *position;
        self.remove(group_id).map(|group| (group_id, group))
    }

    /// Returns the position of the first group at or after `position`.
    fn first_from(&self, position: i64) -> Option<i64> {
        self.by_position.range(position..).next().map(|(position, _)| *position)
    }

    fn insert(&mut self, group_id: u32, group: Group) {
        self.by_position.insert(group.position, group_id);
        self.by_id.insert(group_id, group);
    }
}

impl Hub {
    /// Advances one group by one step through the current `view`. Returns whether work remains.
    /// Fails if the store cannot be read.
    pub(crate) fn catch_up(&mut self, view: &StoreView) -> Result<bool, Error> {
        let Some((group_id, mut group)) = self.groups.next() else { return Ok(false) };
        if group.position < view.compacted() {
            self.flush(group_id, &mut group, view.revision());
            self.cancel_compacted(&mut group, view.compacted());
        } else {
            match self.read(group_id, &mut group, view) {
                Ok(position) => group.position = position,
                Err(error) => {
                    // Put the group back, because closing a stream looks up each watcher's group.
                    self.groups.insert(group_id, group);
                    return Err(error);
                }
            }
            self.reinsert(group_id, group, view);
        }
        self.wake();
        Ok(!self.groups.is_empty())
    }

    /// Buffers the next events for a group's watchers, and returns the group's new position.
    fn read(&mut self, group_id: u32, group: &mut Group, view: &StoreView) -> Result<i64, Error> {
        let limit = self.groups.first_from(group.position).unwrap_or(i64::MAX);
        let max = self.budget.share(MIN_BUFFERED_BYTES, MAX_BUFFERED_BYTES);
        let mut main = 0;
        let mut rows = 0;
        let mut bytes = 0;
        let mut reached = None;
        let mut matches = Vec::new();
        view.changes(group.position, |change| {
            if change.revision.main != main {
                main = change.revision.main;
                if group.bytes >= max || group.revisions >= MAX_REVISIONS {
                    self.flush(group_id, group, view.revision());
                    reached = Some(main.min(limit));
                } else if main >= limit || rows >= MAX_STEP_ROWS || bytes >= MAX_STEP_BYTES {
                    reached = Some(main.min(limit));
                }
                if reached.is_some() {
                    return Ok(ControlFlow::Break(()));
                }
            }
            rows += 1;
            bytes += change.record.len();
            let record = decode(&change)?;
            matches.clear();
            group.members.find(record.key, &mut matches);
            let mut event = None;
            for slot in matches.drain(..) {
                let Some(watcher) = self.watchers[slot as usize].as_mut() else { continue };
                if !watcher.wants(change.tombstone) {
                    continue;
                }
                let event = event.get_or_insert_with(|| {
                    group.bytes += change.record.len();
                    Event::new(&change, &record, &self.budget)
                });
                if watcher.previous {
                    group.bytes += event.load_previous(view)?;
                }
                if watcher.buffered.is_empty() {
                    group.touched.push(slot);
                }
                if watcher.buffered.last().is_none_or(|last| last.main != main) {
                    watcher.revisions += 1;
                    group.revisions = group.revisions.max(watcher.revisions);
                }
                watcher.buffered.push(Rc::clone(event));
            }
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(reached.unwrap_or_else(|| limit.min(view.revision() + 1)))
    }

    /// Reinserts a group at its new position. If the group has caught up, its watchers become
    /// synced instead, and get further events from `Hub::feed`.
    fn reinsert(&mut self, group_id: u32, mut group: Group, view: &StoreView) {
        if group.position > view.revision().max(self.revision) {
            self.flush(group_id, &mut group, view.revision());
            for slot in group.members.drain() {
                self.join_synced(slot, group.position);
            }
            return;
        }
        if group.members.len() == 0 {
            return;
        }
        let Some(other) = self.groups.by_position.get(&group.position).copied() else {
            return self.groups.insert(group_id, group);
        };
        // Two groups are at the same position. Merge the smaller into the larger.
        let met = self.groups.remove(other).expect("both indexes hold the same groups");
        let ((group_id, mut large), mut small) = if group.members.len() < met.members.len() {
            ((other, met), group)
        } else {
            ((group_id, group), met)
        };
        for slot in small.members.drain() {
            let keys = self.watcher(slot).keys.clone();
            let index = large.members.insert(&keys, slot);
            let watcher = self.watcher_mut(slot);
            watcher.state = State::Group(group_id);
            watcher.index = index;
        }
        large.touched.append(&mut small.touched);
        large.bytes += small.bytes;
        large.revisions = large.revisions.max(small.revisions);
        self.groups.insert(group_id, large);
    }

    /// Sends the buffered events. If a watcher's queue is full, its events are dropped and the
    /// watcher is parked. It reads those events from history again when it resumes.
    fn flush(&mut self, group_id: u32, group: &mut Group, revision: i64) {
        group.bytes = 0;
        group.revisions = 0;
        let mut last: Option<Events> = None;
        for slot in std::mem::take(&mut group.touched) {
            // Skip a watcher that was canceled. Its slot may be empty or reused.
            let Some(watcher) = self.watchers[slot as usize].as_mut() else { continue };
            if watcher.state != State::Group(group_id) {
                continue;
            }
            let buffered = std::mem::take(&mut watcher.buffered);
            watcher.revisions = 0;
            let Some(from) = buffered.first().map(|event| event.main) else { continue };
            let shared = last.as_ref().filter(|last| {
                let list = last.as_slice();
                list.len() == buffered.len()
                    && buffered.iter().zip(list).all(|(a, b)| Rc::ptr_eq(a, b))
            });
            let events = shared.cloned().unwrap_or_else(|| Events::Many(buffered.into()));
            last = Some(events.clone());
            if !self.send(slot, revision, events) {
                let watcher = self.watcher(slot);
                let keys = watcher.keys.clone();
                let index = watcher.index;
                if let Some(moved) = group.members.remove(&keys, index) {
                    self.watcher_mut(moved).index = index;
                }
                self.park(slot, from);
            }
        }
    }

    /// Cancels the watchers of a group whose position was compacted. A watcher whose queue is full
    /// is parked, and is canceled after the queue drains.
    fn cancel_compacted(&mut self, group: &mut Group, compacted: i64) {
        for slot in group.members.drain() {
            let watcher = self.watcher(slot);
            let stream = watcher.stream;
            let id = watcher.id;
            if self.stream(stream).queue.has_room(&self.budget) {
                self.watcher_mut(slot).state = State::Ended;
                self.counts.slow -= 1;
                self.reply(stream, id, 0, Payload::Compacted(compacted));
            } else {
                self.park(slot, group.position);
            }
        }
    }
}
