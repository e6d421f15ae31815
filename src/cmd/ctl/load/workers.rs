//! Runs concurrent clients on one thread.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Instant;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::task::LocalSet;

use super::{RequestSchedule, Samples};
use crate::base::diagnostic::Diagnostic;
use crate::client::{self, Client};
use crate::cmd::output::write_stderr_line;

/// Runs one worker per client until `turns` is exhausted. Must be called inside a `LocalSet`.
pub(in crate::cmd::ctl) async fn drive<F>(
    clients: &[Client],
    turns: &Rc<RequestSchedule>,
    samples: &Rc<RefCell<Samples>>,
    request: F,
) where
    F: AsyncFn(&Client, u64) -> Result<(), client::Error> + 'static,
{
    let request = Rc::new(request);
    let mut workers = tokio::task::JoinSet::new();
    for client in clients {
        let client = client.clone();
        let turns = turns.clone();
        let samples = samples.clone();
        let request = request.clone();
        workers.spawn_local(async move {
            while let Some(turn) = turns.next().await {
                let began = Instant::now();
                let result = request(&client, turn).await;
                samples.borrow_mut().add(began, Instant::now(), result.as_ref().err());
            }
        });
    }
    while let Some(ended) = workers.join_next().await {
        if let Err(error) = ended
            && let Ok(panic) = error.try_into_panic()
        {
            std::panic::resume_unwind(panic);
        }
    }
}

pub(in crate::cmd::ctl) async fn locally<T>(work: impl Future<Output = T>) -> T {
    LocalSet::new().run_until(work).await
}

/// Raises the soft limit on open files to fit `connections`, as far as the hard limit allows.
pub(in crate::cmd::ctl) fn raise_open_file_limit(connections: usize) {
    const RESERVE: u64 = 64;
    let needed = (connections as u64).saturating_add(RESERVE);
    let limit = getrlimit(Resource::Nofile);
    if limit.current.is_none_or(|current| current >= needed) {
        return;
    }
    let raised = limit.maximum.map_or(needed, |maximum| maximum.min(needed));
    if setrlimit(Resource::Nofile, Rlimit { current: Some(raised), ..limit }).is_err()
        || raised < needed
    {
        write_stderr_line(
            Diagnostic::warning(format_args!(
                "{connections} connections may exceed the limit on open files"
            ))
            .hint(format!("raise it with `ulimit -n {needed}`")),
        );
    }
}
