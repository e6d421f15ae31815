//! A watch event, encoded once for all its watchers.
//!
//! ```text
//!  WatchResponse     protobuf bytes, with tags in hex
//!    header          0a len ...        encoded for each watcher
//!    watch_id        10 varint         encoded for each watcher
//!    fragment        38 01             encoded for each watcher
//!    events          5a len            one per event; shared, see `Event::body`
//!      type            08 01           only in a deletion
//!      kv              12 len KeyValue
//!      prev_kv         1a len KeyValue
//! ```
//! For a put, `kv` is the stored row. For a deletion, `kv` has only the key and the revision.

use std::cell::{Cell, OnceCell};
use std::rc::Rc;

use bytes::Bytes;

use crate::format::mvcc::{KeyValue, OutOfRange};
use crate::pb::write;
use crate::store::{Error, StoreChange, StoreView};

/// The memory budget for unsent responses. When it is used up, each queue may hold only 16 KiB.
const BUDGET_BYTES: usize = 32 << 20;
const SHARE_DIVISOR: usize = 8;

/// Tracks the memory that unsent responses use. A shared event is counted once.
#[derive(Debug, Clone)]
pub(super) struct MemoryBudget {
    bytes: Rc<Cell<usize>>,
    limit: usize,
}

impl Default for MemoryBudget {
    fn default() -> Self {
        Self { bytes: Rc::default(), limit: BUDGET_BYTES }
    }
}

impl MemoryBudget {
    #[cfg(test)]
    pub(super) fn with_limit(limit: usize) -> Self {
        Self { limit, ..Self::default() }
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes.get()
    }

    /// Returns one queue's share of the free budget, clamped to `min..=max`.
    pub(super) fn share(&self, min: usize, max: usize) -> usize {
        (self.limit.saturating_sub(self.bytes()) / SHARE_DIVISOR).clamp(min, max)
    }

    pub(super) fn add(&self, bytes: usize) {
        self.bytes.set(self.bytes.get() + bytes);
    }

    pub(super) fn release(&self, bytes: usize) {
        self.bytes.set(self.bytes.get() - bytes);
    }
}

/// A put or a deletion of one key.
#[derive(Debug)]
pub(super) struct Event {
    pub(super) main: i64,
    /// Whether this is a put that created the key, in which case there is no previous value.
    created: bool,
    key: Box<[u8]>,
    plain: Bytes,
    with_previous: OnceCell<Bytes>,
    budget: MemoryBudget,
}

const EVENTS: u32 = 11;

impl Event {
    /// Encodes the event for `change`. `record` is the decoded form of `change.record`.
    pub(super) fn new(
        change: &StoreChange<'_>,
        record: &KeyValue<'_>,
        budget: &MemoryBudget,
    ) -> Rc<Self> {
        let main = change.revision.main;
        let mut tombstone = Vec::new();
        let kv = if change.tombstone {
            KeyValue { key: record.key, modified: main, ..KeyValue::default() }
                .encode(&mut tombstone);
            &tombstone
        } else {
            change.record
        };
        let mut kind = Vec::new();
        if change.tombstone {
            write::number(&mut kind, 1, 1);
        }
        let plain = field(&kind, 2, kv);
        budget.add(plain.len());
        Rc::new(Self {
            main,
            created: !change.tombstone && record.create == main,
            key: record.key.into(),
            plain,
            with_previous: OnceCell::new(),
            budget: budget.clone(),
        })
    }

    /// Builds a second encoding of the event, which includes `prev_kv` unless it was compacted.
    ///
    /// Returns the number of bytes that `prev_kv` adds, or 0 if that encoding was already built.
    pub(super) fn load_previous(&self, view: &StoreView) -> Result<usize, Error> {
        if self.created || self.main < 2 || self.with_previous.get().is_some() {
            return Ok(0);
        }
        let content = field_content(&self.plain);
        let found = view.get(&self.key, self.main - 1, |previous| field(content, 3, previous));
        let body = match found {
            Ok(found) => found.unwrap_or_else(|| self.plain.clone()),
            Err(Error::OutOfRange(OutOfRange::Compacted | OutOfRange::Future)) => {
                self.plain.clone()
            }
            Err(error) => return Err(error),
        };
        self.budget.add(body.len());
        let added = body.len() - self.plain.len();
        let _first = self.with_previous.set(body);
        Ok(added)
    }

    /// Returns the encoded `events` field, including its tag and length.
    pub(super) fn body(&self, previous: bool) -> &Bytes {
        if previous { self.with_previous.get().unwrap_or(&self.plain) } else { &self.plain }
    }
}

impl Drop for Event {
    fn drop(&mut self) {
        let more = self.with_previous.get().map_or(0, Bytes::len);
        self.budget.release(self.plain.len() + more);
    }
}

/// Encodes an event that has the encoded fields `earlier`, and then `record` as the field `number`.
fn field(earlier: &[u8], number: u32, record: &[u8]) -> Bytes {
    let length = earlier.len() + 1 + write::varint_length(record.len() as u64) + record.len();
    let mut out = Vec::with_capacity(length + 1 + write::MAX_VARINT);
    write::bytes_head(&mut out, EVENTS, length);
    out.extend_from_slice(earlier);
    write::bytes(&mut out, number, record);
    out.into()
}

/// Returns the content of a field that [`field`] encoded.
fn field_content(field: &[u8]) -> &[u8] {
    let length = field[1..].iter().position(|byte| *byte < 0x80).map_or(0, |at| at + 1);
    &field[1 + length..]
}

/// The events of one response, in order.
#[derive(Debug, Clone)]
pub(super) enum Events {
    One(Rc<Event>),
    Many(Rc<[Rc<Event>]>),
}

impl Events {
    pub(super) fn as_slice(&self) -> &[Rc<Event>] {
        match self {
            Self::One(event) => std::slice::from_ref(event),
            Self::Many(events) => events,
        }
    }

    pub(super) fn ptr_eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::One(a), Self::One(b)) => Rc::ptr_eq(a, b),
            (Self::Many(a), Self::Many(b)) => Rc::ptr_eq(a, b),
            _ => false,
        }
    }

    pub(super) fn bytes(&self, previous: bool) -> usize {
        self.as_slice().iter().map(|event| event.body(previous).len()).sum()
    }
}
