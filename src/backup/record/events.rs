//! Turns watch responses into whole, consecutive revisions.

use std::time::Duration;

use super::member::Member;
use crate::backup::Error;
use crate::client::PinnedWatch;
use crate::pb::etcdserverpb::{WatchCreateRequest, WatchResponse};
use crate::pb::mvccpb::KeyValue;
use crate::pb::mvccpb::event::EventType;

/// How long a watch may take to deliver a revision that the member is known to have.
pub(super) const STALL_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) struct Events<'a> {
    member: &'a Member,
    watch: PinnedWatch,
    assembler: Assembler,
}

/// The rows of zero or more whole revisions.
pub(super) struct Revisions {
    pub(super) rows: Vec<KeyValue>,
    /// The server may have read the rows from its database, where compaction can remove some.
    pub(super) is_backlog: bool,
}

impl<'a> Events<'a> {
    /// Watches all keys from the revision after `revision`.
    ///
    /// The watch starts one revision early. Old servers accept a start at the compaction revision,
    /// but omit its deletions. This way they report the compaction instead.
    pub(super) async fn after(member: &'a Member, revision: i64) -> Result<Self, Error> {
        let watch = member.watch().await?;
        watch.create(WatchCreateRequest {
            key: "\0".into(),
            range_end: "\0".into(),
            start_revision: revision,
            fragment: true,
            ..WatchCreateRequest::default()
        });
        Ok(Self { member, watch, assembler: Assembler::after(revision) })
    }

    /// This method is cancel safe.
    pub(super) async fn next(&mut self) -> Result<Revisions, Error> {
        match self.watch.next().await? {
            Some(reply) if !reply.canceled || reply.compact_revision > 0 => {
                self.assembler.take(reply)
            }
            Some(reply) => {
                Err(self.member.error(format!("the watch was canceled: {}", reply.cancel_reason)))
            }
            None => Err(self.member.error("the watch ended")),
        }
    }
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
        let (first, mut rows) = (self.revision + 1, Vec::new());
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
        self.revision += i64::from(!self.partial.is_empty());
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
    fn a_skipped_revision_is_an_error() {
        assert!(matches!(take(&mut Assembler::after(4), &[6], false), Err(Error::Compacted(5))));
        assert!(matches!(take(&mut Assembler::after(4), &[5, 7], false), Err(Error::Compacted(6))));
    }
}
