//! Turns watch responses into whole, consecutive revisions.
//!
//! etcd sends a backlog in responses of up to 1,000 revisions, which can exceed a gigabyte. It can
//! split a response into fragments, but that takes time quadratic in the events per fragment:
//! minutes of CPU for a deletion of 150,000 keys. The watch therefore asks for fragments only after
//! it has rejected a response as too large, and only if that response is not a mass deletion.
//!
//! If the recorder falls behind while 10,000 or more keys are deleted, it must therefore hold up to
//! 1,000 revisions in memory at once.

use futures_util::stream::{self, StreamExt};

use super::member::EtcdMember;
use crate::backup::Error;
use crate::backup::record::source::{Events, MemberConnection, Revisions};
use crate::client::{self, Code, PinnedWatch};
use crate::pb::etcdserverpb::{WatchCreateRequest, WatchResponse};
use crate::pb::mvccpb::KeyValue;
use crate::pb::mvccpb::event::EventType;

const MAX_RESPONSE_SIZE: usize = 32 << 20;
/// The most revisions that etcd puts into one response.
const RESPONSE_REVISIONS: i64 = 1000;
/// The number of deleted keys from which fragments are too expensive.
const MASS_DELETION: i64 = 10_000;
/// A large response is passed on in pieces of about this size, so that change files stay small.
const PIECE_SIZE: usize = 1 << 20;

/// Watches all keys from the revision after `revision`.
///
/// The watch starts one revision early. Old servers accept a start at the compaction revision, but
/// omit its deletions. This way they report the compaction instead.
pub(super) async fn watch_after(member: &EtcdMember, revision: i64) -> Result<Events<'_>, Error> {
    let reader = Reader {
        member,
        watch: open_watch(member, revision, Delivery::Limited).await?,
        delivery: Delivery::Limited,
        assembler: Assembler::after(revision),
        rest: Vec::new(),
    };
    let pieces =
        stream::unfold(reader, |mut reader| async move { Some((reader.next().await, reader)) });
    Ok(Events(pieces.boxed_local()))
}

/// How a watch receives its responses.
#[derive(Clone, Copy, PartialEq)]
enum Delivery {
    /// Whole, and at most [`MAX_RESPONSE_SIZE`]. The other kinds are used for one response only.
    Limited,
    Unlimited,
    Fragments,
}

async fn open_watch(
    member: &EtcdMember,
    start: i64,
    delivery: Delivery,
) -> Result<PinnedWatch, Error> {
    let mut watch = member.watch().await?;
    if delivery == Delivery::Limited {
        watch.limit_responses(MAX_RESPONSE_SIZE);
    }
    watch.create(WatchCreateRequest {
        key: "\0".into(),
        range_end: "\0".into(),
        start_revision: start,
        fragment: delivery == Delivery::Fragments,
        ..WatchCreateRequest::default()
    });
    Ok(watch)
}

struct Reader<'a> {
    member: &'a EtcdMember,
    watch: PinnedWatch,
    delivery: Delivery,
    assembler: Assembler,
    /// The rows of the last response that are not yet passed on.
    rest: Vec<KeyValue>,
}

impl Reader<'_> {
    async fn next(&mut self) -> Result<Revisions, Error> {
        // Compaction can have removed rows only from the first revision of a response.
        let Revisions { mut rows, is_backlog } = match std::mem::take(&mut self.rest) {
            rows if rows.is_empty() => self.read_response().await?,
            rows => Revisions { rows, is_backlog: false },
        };
        self.rest = rows.split_off(first_piece(&rows));
        Ok(Revisions { rows, is_backlog })
    }

    async fn read_response(&mut self) -> Result<Revisions, Error> {
        let reply = loop {
            match self.watch.next().await {
                Err(error @ client::Error::Reply { .. })
                    if error.code() == Code::ResourceExhausted
                        && self.delivery == Delivery::Limited =>
                {
                    self.reopen(self.choose_delivery().await?).await?;
                }
                reply => break reply?.ok_or_else(|| self.member.error("the watch ended"))?,
            }
        };
        if reply.canceled && reply.compact_revision == 0 {
            let problem = format!("the watch was canceled: {}", reply.cancel_reason);
            return Err(self.member.error(problem));
        }
        let is_complete = !reply.fragment && !reply.events.is_empty();
        let revisions = self.assembler.take(reply)?;
        if is_complete && self.delivery != Delivery::Limited {
            self.reopen(Delivery::Limited).await?;
        }
        Ok(revisions)
    }

    /// Chooses how to receive the response that was too large.
    async fn choose_delivery(&self) -> Result<Delivery, Error> {
        let member = self.member;
        let before = self.assembler.revision;
        let after = member.revision().await?.min(before + RESPONSE_REVISIONS);
        if after <= before {
            // The response only repeated the revision at which the watch started.
            return Ok(Delivery::Limited);
        }
        let count = async |revision: i64| {
            member.count_keys(revision).await?.ok_or(Error::Compacted(before + 1))
        };
        let deleted = count(before).await? - count(after).await?;
        Ok(if deleted >= MASS_DELETION { Delivery::Unlimited } else { Delivery::Fragments })
    }

    async fn reopen(&mut self, delivery: Delivery) -> Result<(), Error> {
        self.watch = open_watch(self.member, self.assembler.revision + 1, delivery).await?;
        self.delivery = delivery;
        // This watch does not start early, so its first response counts as a backlog.
        self.assembler.announced = i64::MAX;
        Ok(())
    }
}

/// Returns the number of leading rows that make whole revisions of about [`PIECE_SIZE`].
fn first_piece(rows: &[KeyValue]) -> usize {
    let mut size = 0;
    let last = rows.windows(2).position(|pair| {
        size += pair[0].key.len() + pair[0].value.len();
        size >= PIECE_SIZE && pair[0].mod_revision != pair[1].mod_revision
    });
    last.map_or(rows.len(), |index| index + 1)
}

struct Assembler {
    start: i64,
    /// The last whole revision.
    revision: i64,
    /// The rows of the next revision, which the next fragment may continue.
    partial: Vec<KeyValue>,
    /// The server's revision at its previous response.
    announced: i64,
}

impl Assembler {
    fn after(revision: i64) -> Self {
        Self { start: revision, revision, partial: Vec::new(), announced: 0 }
    }

    fn take(&mut self, reply: WatchResponse) -> Result<Revisions, Error> {
        let first = self.revision + 1;
        let mut rows = Vec::new();
        if reply.compact_revision > 0 {
            return Err(Error::Compacted(first));
        }
        if reply.events.is_empty() {
            return Ok(Revisions { rows, is_backlog: false });
        }
        for event in reply.events {
            let is_deletion = event.r#type() == EventType::Delete;
            let mut row = event.kv.unwrap_or_default();
            let mod_revision = row.mod_revision;
            if is_deletion {
                row = KeyValue { key: row.key, mod_revision, ..KeyValue::default() };
            }
            if mod_revision <= self.start {
                continue;
            }
            if mod_revision <= self.revision {
                return Err(Error::Member(format!("the watch repeated revision {mod_revision}")));
            }
            if mod_revision > self.revision + 1 {
                self.complete(&mut rows);
            }
            // Every revision changes a key, so a skipped one was lost to compaction.
            if mod_revision != self.revision + 1 {
                return Err(Error::Compacted(self.revision + 1));
            }
            self.partial.push(row);
        }
        if !reply.fragment {
            self.complete(&mut rows);
        }
        let current = reply.header.unwrap_or_default().revision;
        let previous = std::mem::replace(&mut self.announced, current);
        Ok(Revisions { rows, is_backlog: current > first || previous >= first })
    }

    fn complete(&mut self, rows: &mut Vec<KeyValue>) {
        if !self.partial.is_empty() {
            self.revision += 1;
        }
        rows.append(&mut self.partial);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::mvccpb::Event;

    fn take(
        assembler: &mut Assembler,
        revisions: &[i64],
        fragment: bool,
    ) -> Result<Vec<i64>, Error> {
        let event = |&mod_revision| Event {
            kv: Some(KeyValue { mod_revision, ..Default::default() }),
            ..Default::default()
        };
        let events = revisions.iter().map(event).collect();
        let taken = assembler.take(WatchResponse { events, fragment, ..Default::default() })?;
        Ok(taken.rows.iter().map(|row| row.mod_revision).collect())
    }

    #[test]
    fn a_revision_waits_for_its_last_fragment() {
        let mut assembler = Assembler::after(4);
        assert_eq!(take(&mut assembler, &[4, 5, 6], true).unwrap(), [5]);
        assert!(take(&mut assembler, &[6], true).unwrap().is_empty());
        assert!(take(&mut assembler, &[], false).unwrap().is_empty());
        assert_eq!(take(&mut assembler, &[6, 7], false).unwrap(), [6, 6, 6, 7]);
        assert!(matches!(take(&mut assembler, &[7], false), Err(Error::Member(_))));
    }

    #[test]
    fn a_piece_ends_between_revisions() {
        let value = vec![0_u8; PIECE_SIZE / 2];
        let row = |mod_revision| KeyValue {
            mod_revision,
            value: value.clone().into(),
            ..Default::default()
        };
        assert_eq!(first_piece(&[1, 2, 2, 2, 3].map(row)), 4);
        assert_eq!(first_piece(&[1, 1, 1].map(row)), 3);
        assert_eq!(first_piece(&[]), 0);
    }

    #[test]
    fn a_skipped_revision_is_an_error() {
        assert!(matches!(take(&mut Assembler::after(4), &[6], false), Err(Error::Compacted(5))));
        assert!(matches!(take(&mut Assembler::after(4), &[5, 7], false), Err(Error::Compacted(6))));
    }
}
