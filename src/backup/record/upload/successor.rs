//! Brings a new chain up to date before it replaces the current one.
//!
//! The server may compact the revisions after a snapshot while that snapshot is uploaded. The new
//! chain therefore does not ask the server for them. It copies them from the current chain, or
//! takes them from the spool if there is no chain to extend.

use std::sync::Arc;

use crate::backup::Error;
use crate::backup::format::{Header, Mark, reason};
use crate::backup::record::full::{Plan, Predecessor};
use crate::backup::record::link::Link;
use crate::backup::record::part::{Part, Sealed, add_marks};
use crate::backup::record::recorder::BackupRecorder;
use crate::backup::record::source::{Cluster, MemberConnection};
use crate::backup::record::spool::Entry;

/// A chain with a stored snapshot that readers still skip.
pub(super) struct Successor {
    pub(super) head: Header,
    /// The last file of the current chain that this one has copied or does not need.
    pub(super) copied: u64,
    /// The file whose upload failed. It may be stored, and encrypting it again gives other bytes.
    pending: Option<Arc<Sealed>>,
}

impl Successor {
    /// Stores the snapshot of `plan`, which must have at least `revision`.
    pub(super) async fn create<C: Cluster>(
        recorder: &BackupRecorder,
        cluster: &C,
        member: &C::Member,
        plan: &Plan,
        revision: i64,
    ) -> Result<Self, Error> {
        let head = recorder.snapshot(cluster, member, plan).await?;
        if head.origin.revision < revision {
            return Err(member.error(format!("the snapshot ends before revision {revision}")));
        }
        let copied = plan.predecessor.head().map_or(0, |head| head.sequence);
        Ok(Self { head, copied, pending: None })
    }

    /// Appends `part` to this chain. After a failure, the caller must retry with the same part.
    async fn add(&mut self, recorder: &BackupRecorder, mut part: Part) -> Result<(), Error> {
        // Keep `seal` from writing a file only for an empty list of leases, because the finished
        // chain gets a new list at once.
        if part.header.leases.is_empty() {
            part.header.leases_complete = false;
        }
        let sealed = match self.pending.take() {
            Some(sealed) => sealed,
            None => Arc::new(part.seal(&self.head, &recorder.keyring)?),
        };
        if let Err(error) = recorder.create_file(sealed.clone()).await {
            self.pending = Some(sealed);
            return Err(error);
        }
        self.head.clone_from(&sealed.head);
        Ok(())
    }

    /// Returns whether the times of the current chain are usable. They never decrease, so they stay
    /// in the future after the system clock has jumped back.
    fn can_copy_times(&self) -> bool {
        self.head.origin.reason != reason::CLOCK_STEPPED
    }

    /// Copies the chain that ends with `current`. After a failure, another call goes on from there.
    pub(super) async fn copy(
        &mut self,
        recorder: &BackupRecorder,
        current: &Header,
    ) -> Result<(), Error> {
        for sequence in self.copied + 1..=current.sequence {
            let mut part = recorder.read_part(&recorder.chain_of(current)?, sequence).await?;
            if !self.can_copy_times() {
                part.header.marks.clear();
            }
            self.add(recorder, part).await?;
            self.copied = sequence;
        }
        Ok(())
    }

    /// Returns the head with which this chain replaces `current`, after it has copied every file.
    pub(super) fn into_head(mut self, recorder: &BackupRecorder, current: &Header) -> Header {
        if self.can_copy_times() {
            add_marks(&mut self.head, &current.marks);
        } else {
            let time = recorder.now().0;
            let revision = self.head.state.revision;
            add_marks(&mut self.head, &[Mark { time, revision, ..Mark::default() }]);
        }
        self.head.state.incidents.clone_from(&current.state.incidents);
        self.head.state.writer = current.state.writer;
        self.head
    }
}

/// Makes the chain of `head` the newest one, and tells the receiver.
pub(super) async fn publish<M: MemberConnection>(
    recorder: &BackupRecorder,
    link: &Link<M>,
    mut head: Header,
) -> Result<Header, Error> {
    recorder.publish(&mut head).await?;
    recorder.schedule.borrow_mut().completed(&head.state);
    link.request(|requests| {
        requests.new_chain = Some(head.state.clone());
        requests.flush_at = None;
    });
    Ok(head)
}

/// Stores the first chain of a session, and returns its head.
pub(in crate::backup::record) async fn begin<C: Cluster>(
    recorder: &BackupRecorder,
    cluster: &C,
    member: &C::Member,
    link: &Link<C::Member>,
    plan: Plan,
) -> Result<Header, Error> {
    let start = link.received.get();
    let mut chain = Successor::create(recorder, cluster, member, &plan, start).await?;
    let revision = chain.head.origin.revision;
    if let Predecessor::Shared(other) = &plan.predecessor {
        recorder.wait_for_writer(member, other, revision).await?;
    }
    link.request(|it| it.flush_at = Some(revision));
    loop {
        // The receiver clears `flush_at` when it cuts the part that reaches that revision.
        let is_flushed = link.requests.borrow().flush_at.is_none();
        match link.entry(0)? {
            Some(Entry::Part(part)) => {
                let add = async || {
                    recorder.check_writable().await?;
                    chain.add(recorder, (*part).clone()).await
                };
                recorder.retry(add).await?;
                // Do not count these revisions as stored yet, because a restart would still lose
                // them.
                link.release(start);
            }
            None if !is_flushed && link.is_connected() => link.wake_uploader.notified().await,
            // Finish the chain even if its member is gone, because it may be the only copy of the
            // cluster.
            _ => break,
        }
    }
    if let Predecessor::Ended(expected) = &plan.predecessor {
        recorder.check_ended(expected.as_ref()).await?;
    }
    let previous = plan.predecessor.head().and_then(|head| head.state.writer);
    chain.head.state.writer = Some(recorder.writer(cluster, previous));
    let head = publish(recorder, link, chain.head).await?;
    link.stored.set(head.state.revision);
    Ok(head)
}
