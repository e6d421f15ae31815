//! Runs a receiver and an uploader until the spool has ended, or another writer has appeared.

use std::convert::Infallible;
use std::future::pending;
use std::rc::Rc;
use std::time::Duration;

use tokio::time::sleep;

use super::full::Plan;
use super::link::Link;
use super::receive::ChangeReceiver;
use super::recorder::BackupRecorder;
use super::source::{Cluster, MemberConnection};
use super::status::RecorderRole;
use super::upload::{Uploader, begin, hand_over};
use crate::backup::Error;
use crate::backup::format::{Header, State};

/// The chain that a session starts with.
pub(super) enum Start {
    Begin(Box<Plan>),
    Extend(Box<Header>),
}

/// Returns the stored head after a stop, or when `--once` has caught up.
pub(super) async fn run<C: Cluster>(
    recorder: &Rc<BackupRecorder>,
    cluster: &C,
    member: &C::Member,
    start: Start,
) -> Result<Header, Error> {
    let state = match &start {
        Start::Begin(_) => State { revision: member.revision().await?, ..State::default() },
        Start::Extend(head) => head.state.clone(),
    };
    recorder.schedule.borrow_mut().set_clock(&state);
    let link = &Link::new(&recorder.settings, state.revision);
    let mut receiver = ChangeReceiver::new(recorder, cluster, link, member.clone(), &state);
    let upload = async {
        let head = match start {
            Start::Begin(plan) => begin(recorder, cluster, member, link, *plan).await?,
            Start::Extend(head) => *head,
        };
        Ok::<_, Error>(Uploader::new(recorder, cluster, link, member.clone(), head).run().await)
    };
    let record = async {
        let receive = async {
            receiver.run().await;
            pending().await
        };
        let (head, result) = beside(upload, receive).await?;
        if let Err(Error::Conflict) = result {
            receiver.pass_on_remainder();
            hand_over(recorder, link, &head).await?;
            link.stored.set(link.received.get());
        }
        result.map(|()| head)
    };
    let result = beside(record, tick(recorder, link)).await;
    if link.has_unstored() {
        let (first, last) = (link.stored.get() + 1, link.received.get());
        recorder.status.warn(format_args!("discarding the buffered revisions {first} to {last}"));
    }
    recorder.status.session_ended();
    result
}

/// Runs `background` until `work` has ended.
async fn beside<T>(
    work: impl Future<Output = T>,
    background: impl Future<Output = Infallible>,
) -> T {
    tokio::select! {
        biased;
        result = work => result,
        never = background => match never {},
    }
}

/// Does the periodic work that must go on while both tasks wait.
async fn tick<M: MemberConnection>(recorder: &Rc<BackupRecorder>, link: &Link<M>) -> Infallible {
    loop {
        let is_buffering = link.has_unstored() && !link.spool.borrow().is_full();
        recorder.status.received(link.received.get(), is_buffering);
        if recorder.status.role() == RecorderRole::Active {
            recorder.prune_again_if_due();
        }
        sleep(Duration::from_secs(1)).await;
    }
}
