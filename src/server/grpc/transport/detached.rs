//! Keeps the timers of a streaming call running while its client does not read.
//!
//! hyper polls a response body only while the client's flow-control window has room. A timer inside
//! the body would therefore never fire for a stalled client.

use std::cell::RefCell;
use std::future::poll_fn;
use std::rc::Rc;
use std::task::Poll;

use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use crate::server::error::{Refused, texts};

/// Runs `work` on its own task. Dropping the future aborts that task.
pub(super) async fn on_own_task(
    work: impl Future<Output = Result<(), Refused>> + 'static,
) -> Result<(), Refused> {
    let mut task = JoinSet::new();
    task.spawn_local(work);
    match task.join_next().await {
        Some(Ok(outcome)) => outcome,
        Some(Err(error)) => Err(Refused::unknown(error)),
        None => Ok(()),
    }
}

/// Runs `work` until `deadline`. A separate task then drops `work`, even if nothing polls it.
pub(super) async fn until_deadline(
    deadline: Instant,
    work: impl Future<Output = Result<(), Refused>> + 'static,
) -> Result<(), Refused> {
    let slot = Rc::new(RefCell::new(Some(Box::pin(work))));
    let weak = Rc::downgrade(&slot);
    let mut timer = JoinSet::new();
    timer.spawn_local(async move {
        sleep_until(deadline).await;
        drop(weak.upgrade().and_then(|slot| slot.take()));
    });
    poll_fn(|cx| match slot.borrow_mut().as_mut().map(|work| work.as_mut().poll(cx)) {
        Some(Poll::Ready(outcome)) => Poll::Ready(outcome),
        _ => timer.poll_join_next(cx).map(|_| Err(texts::DEADLINE)),
    })
    .await
}
