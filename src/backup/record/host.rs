//! What the recorder needs from the machine that it runs on.

use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use tokio::task::JoinError;

use crate::backup::BackupTime;

pub(super) type Work = Box<dyn FnOnce() + Send>;

pub(super) trait Host {
    /// Reads the wall clock. Delays and timeouts use tokio's clock.
    fn now(&self) -> BackupTime;

    /// Runs storage calls without blocking the runtime.
    fn run_blocking(&self, work: Work) -> LocalBoxFuture<'_, ()>;
}

pub(super) struct System;

impl Host for System {
    fn now(&self) -> BackupTime {
        BackupTime::now()
    }

    fn run_blocking(&self, work: Work) -> LocalBoxFuture<'_, ()> {
        let task = tokio::task::spawn_blocking(work);
        task.map(|result| result.expect("storage calls do not panic")).boxed_local()
    }
}

/// Returns the result of a task, or resumes its panic.
pub(super) fn joined<T>(result: Result<T, JoinError>) -> T {
    result.unwrap_or_else(|error| std::panic::resume_unwind(error.into_panic()))
}
