//! Encodes watch responses.

use std::borrow::Cow;

use bytes::{Bytes, BytesMut};
use prost::encoding::{WireType, encode_key, encode_varint};

use super::event::Events;
use crate::pb::write;

/// The watch ID of a rejected create request, or of a progress response for a whole stream.
pub(crate) const NO_WATCHER: i64 = -1;

/// A response has at most nine tagged varints before its events or its cancel reason.
const MAX_HEAD_BYTES: usize = 9 * (1 + write::MAX_VARINT);

/// The fields of a response header that never change.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Ids {
    pub cluster: u64,
    pub member: u64,
    pub term: u64,
}

/// A `WatchResponse`.
#[derive(Debug, Clone)]
pub(crate) struct WatchReply {
    pub(super) ids: Ids,
    pub(super) watch_id: i64,
    /// The revision in the header.
    pub(super) revision: i64,
    pub(super) payload: Payload,
}

#[derive(Debug, Clone)]
pub(super) enum Payload {
    Created,
    Refused(Cow<'static, str>),
    Canceled,
    /// The watcher is canceled because history was compacted up to this revision.
    Compacted(i64),
    Progress,
    Events(EventList),
}

#[derive(Debug, Clone)]
pub(super) struct EventList {
    pub(super) events: Events,
    pub(super) previous: bool,
    /// Whether the watcher allows fragments.
    pub(super) fragments: bool,
    /// The start and end of the slice of `events` to send.
    pub(super) part: (u32, u32),
    /// Whether more fragments follow.
    pub(super) more: bool,
}

impl EventList {
    pub(super) fn new(events: Events, previous: bool, fragments: bool) -> Self {
        let part = (0, events.as_slice().len() as u32);
        Self { events, previous, fragments, part, more: false }
    }

    /// Returns the encoded events that are selected by `part`.
    fn bodies(&self) -> impl DoubleEndedIterator<Item = &Bytes> {
        let events = &self.events.as_slice()[self.part.0 as usize..self.part.1 as usize];
        events.iter().map(|event| event.body(self.previous))
    }

    fn bytes(&self) -> usize {
        self.bodies().map(Bytes::len).sum()
    }
}

impl WatchReply {
    pub(super) fn events(&self) -> u64 {
        if let Payload::Events(list) = &self.payload {
            (list.part.1 - list.part.0).into()
        } else {
            0
        }
    }

    /// Returns the encoded size without the events.
    fn head_length(&self) -> usize {
        let header = self.header_length();
        let mut length = 1 + write::varint_length(header as u64) + header;
        if self.watch_id != 0 {
            length += 1 + write::varint_length(self.watch_id.cast_unsigned());
        }
        length
            + match &self.payload {
                Payload::Created | Payload::Canceled => 2,
                Payload::Refused(reason) => {
                    4 + 1 + write::varint_length(reason.len() as u64) + reason.len()
                }
                Payload::Compacted(at) => 2 + 1 + write::varint_length(at.cast_unsigned()),
                Payload::Progress => 0,
                Payload::Events(list) => usize::from(list.more) * 2,
            }
    }

    fn header_length(&self) -> usize {
        let Ids { cluster, member, term } = self.ids;
        let numbers = [cluster, member, self.revision.cast_unsigned(), term];
        let set = numbers.into_iter().filter(|number| *number != 0);
        set.map(|number| 1 + write::varint_length(number)).sum()
    }

    /// Returns the size of the encoded message.
    pub(crate) fn encoded_len(&self) -> usize {
        let events = if let Payload::Events(list) = &self.payload { list.bytes() } else { 0 };
        self.head_length() + events
    }

    /// Returns the encoded event with which the message ends, if it has events.
    pub(crate) fn last_event(&self) -> Option<&Bytes> {
        if let Payload::Events(list) = &self.payload { list.bodies().next_back() } else { None }
    }

    /// Appends the encoded message.
    pub(crate) fn encode(&self, out: &mut BytesMut) {
        self.encode_start(out, 0);
    }

    /// Appends the encoded message, except for the last `omitted` bytes of its last event.
    pub(crate) fn encode_start(&self, out: &mut BytesMut, omitted: usize) {
        // The small fields go through a stack buffer, which avoids growing `out` byte by byte.
        let mut buffer = [0; MAX_HEAD_BYTES];
        let mut head = &mut buffer[..];
        put_length(&mut head, 1, self.header_length());
        let Ids { cluster, member, term } = self.ids;
        let numbers = [cluster, member, self.revision.cast_unsigned(), term];
        for (field, number) in (1..).zip(numbers) {
            put_number(&mut head, field, number);
        }
        put_number(&mut head, 2, self.watch_id.cast_unsigned());
        match &self.payload {
            Payload::Created => put_number(&mut head, 3, 1),
            Payload::Canceled => put_number(&mut head, 4, 1),
            Payload::Refused(reason) => {
                put_number(&mut head, 3, 1);
                put_number(&mut head, 4, 1);
                put_length(&mut head, 6, reason.len());
            }
            Payload::Compacted(at) => {
                put_number(&mut head, 4, 1);
                put_number(&mut head, 5, at.cast_unsigned());
            }
            Payload::Progress => {}
            Payload::Events(list) => put_number(&mut head, 7, u64::from(list.more)),
        }
        let length = MAX_HEAD_BYTES - head.len();
        out.extend_from_slice(&buffer[..length]);
        match &self.payload {
            Payload::Refused(reason) => out.extend_from_slice(reason.as_bytes()),
            Payload::Events(list) => {
                let mut bodies = list.bodies();
                let Some(last) = bodies.next_back() else { return };
                bodies.for_each(|body| out.extend_from_slice(body));
                out.extend_from_slice(&last[..last.len() - omitted]);
            }
            _ => {}
        }
    }

    /// Splits off the next fragment, if the response is large and its watcher allows fragments.
    ///
    /// As in etcd, a fragment ends before the event that would bring its size to `limit` bytes.
    /// Every fragment has at least one event.
    pub(super) fn split_fragment(&mut self, limit: usize) -> Option<Self> {
        let whole = self.encoded_len();
        let Payload::Events(list) = &mut self.payload else { return None };
        let (from, to) = list.part;
        // etcd measures each fragment with the 2-byte `fragment` flag set. Only its first check, on
        // the unsplit response, omits the flag.
        let whole = if from == 0 { whole } else { whole + 2 };
        if !list.fragments || whole < limit || to - from < 2 {
            return None;
        }
        let mut first = self.clone();
        let Payload::Events(list) = &mut first.payload else { return None };
        list.part.1 = from;
        list.more = true;
        let mut length = first.head_length();
        let Payload::Events(list) = &mut first.payload else { return None };
        for event in &list.events.as_slice()[from as usize..to as usize] {
            length += event.body(list.previous).len();
            if length >= limit && list.part.1 > from {
                break;
            }
            list.part.1 += 1;
        }
        let end = list.part.1;
        if end == to {
            return None;
        }
        let Payload::Events(rest) = &mut self.payload else { return None };
        rest.part.0 = end;
        Some(first)
    }
}

/// Writes a varint field. As in proto3, zero is omitted.
fn put_number(out: &mut &mut [u8], field: u32, value: u64) {
    if value != 0 {
        encode_key(field, WireType::Varint, out);
        encode_varint(value, out);
    }
}

fn put_length(out: &mut &mut [u8], field: u32, length: usize) {
    encode_key(field, WireType::LengthDelimited, out);
    encode_varint(length as u64, out);
}
