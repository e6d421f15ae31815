//! Runs the committer on its own thread. Between jobs, the thread advances any pending compaction.

use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use super::Error;
use super::committer::{CommitJob, Committer, Defrag};
use crate::base::disk::Storage;

enum Command {
    Job(CommitJob),
    /// Starts a defragmentation, and sends the result when it ends.
    Defrag(Arc<dyn Storage>, ResultSender),
    Stop,
}

type ResultSender = SyncSender<Result<(), Error>>;

/// The commit thread. The thread exits at the first fatal error, which [`Background::stop`]
/// returns.
#[derive(Debug)]
pub struct Background {
    commits: Commits,
    thread: JoinHandle<Result<Committer, Error>>,
}

/// A handle for sending work to the commit thread. Its calls fail after the thread exits.
#[derive(Debug, Clone)]
pub(crate) struct Commits {
    commands: SyncSender<Command>,
    failed: Arc<Mutex<Option<String>>>,
}

impl std::fmt::Debug for Command {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Job(_) => "Job",
            Self::Defrag(..) => "Defrag",
            Self::Stop => "Stop",
        })
    }
}

impl Background {
    /// Starts the commit thread, which calls `failed` if it exits because of an error or a panic.
    pub fn start(
        committer: Committer,
        failed: impl FnOnce(&Error) + Send + 'static,
    ) -> std::io::Result<Self> {
        let (commands, receiver) = sync_channel(2);
        let reason = Arc::new(Mutex::new(None));
        let failure = Arc::clone(&reason);
        let thread = std::thread::Builder::new().name("commit".to_owned()).spawn(move || {
            let outcome = catch_unwind(AssertUnwindSafe(|| run(committer, &receiver)));
            let outcome = outcome.unwrap_or_else(|_| Err(stopped("the commit thread panicked")));
            if let Err(error) = &outcome {
                *failure.lock().unwrap_or_else(PoisonError::into_inner) = Some(error.to_string());
                failed(error);
            }
            outcome
        })?;
        Ok(Self { commits: Commits { commands, failed: reason }, thread })
    }

    /// Returns a new handle to the thread.
    pub(crate) fn commits(&self) -> Commits {
        self.commits.clone()
    }

    /// Queues a job. See [`Commits::hand`].
    pub fn hand(&self, job: CommitJob) -> Result<(), Error> {
        self.commits.hand(job)
    }

    /// Returns an error if the thread has exited.
    pub(crate) fn check(&self) -> Result<(), Error> {
        if self.thread.is_finished() { Err(self.commits.stop_reason()) } else { Ok(()) }
    }

    /// Defragments the database. See [`Commits::defrag`].
    pub fn defrag(&self, storage: Arc<dyn Storage>) -> Result<(), Error> {
        self.commits.defrag(storage)
    }

    /// Stops the thread after the queued jobs, and returns the committer or the thread's error.
    pub fn stop(self) -> Result<Committer, Error> {
        let Self { commits, thread } = self;
        // Sending fails only if the thread already exited, and `join` then returns the reason.
        let _ = commits.commands.send(Command::Stop);
        thread.join().unwrap_or_else(|_| Err(stopped("the commit thread panicked")))
    }
}

impl Commits {
    /// Queues a job. [`super::StoreWriter::freeze`] creates no other job until this one is
    /// committed.
    ///
    /// # Errors
    /// Fails if the thread has exited.
    pub(crate) fn hand(&self, job: CommitJob) -> Result<(), Error> {
        self.commands.send(Command::Job(job)).map_err(|_| self.stop_reason())
    }

    /// Defragments the database, and blocks until that is done.
    ///
    /// Jobs continue to commit in the meantime. Concurrent calls run one after another.
    pub(crate) fn defrag(&self, storage: Arc<dyn Storage>) -> Result<(), Error> {
        let (reply, receiver) = sync_channel(1);
        self.commands.send(Command::Defrag(storage, reply)).map_err(|_| self.stop_reason())?;
        receiver.recv().unwrap_or_else(|_| Err(self.stop_reason()))
    }

    fn stop_reason(&self) -> Error {
        let failed = self.failed.lock().unwrap_or_else(PoisonError::into_inner);
        stopped(failed.as_deref().unwrap_or("the commit thread was shut down"))
    }
}

/// How often the commit thread checks whether the defragmentation copy has finished.
const DEFRAG_POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The thread that copies the database, and the channel to the waiting caller.
struct DefragThread {
    thread: JoinHandle<(Defrag, Result<(), Error>)>,
    reply: ResultSender,
}

fn run(mut committer: Committer, commands: &Receiver<Command>) -> Result<Committer, Error> {
    let mut copying: Option<DefragThread> = None;
    let mut pending_defrags: VecDeque<(Arc<dyn Storage>, ResultSender)> = VecDeque::new();
    let mut last_compaction = Instant::now();
    let pause = committer.pace.compact_pause;
    loop {
        let wait = match (&copying, committer.compacts()) {
            (Some(_), _) => DEFRAG_POLL_INTERVAL,
            (None, true) => pause,
            (None, false) => Duration::from_secs(3600),
        };
        match commands.recv_timeout(wait) {
            Ok(Command::Job(job)) => {
                let start = Instant::now();
                committer.commit(job)?;
                committer.shared.commits.record(start.elapsed());
            }
            Ok(Command::Defrag(storage, reply)) => pending_defrags.push_back((storage, reply)),
            Err(RecvTimeoutError::Timeout) => {}
            Ok(Command::Stop) | Err(RecvTimeoutError::Disconnected) => break,
        }
        // Compact after a job as well as after a timeout, so that writes cannot starve compaction.
        if committer.compacts() && last_compaction.elapsed() >= pause {
            committer.compact()?;
            last_compaction = Instant::now();
        }
        if let Some(done) = copying.take_if(|copying| copying.thread.is_finished()) {
            finish(&mut committer, done)?;
        }
        while copying.is_none()
            && let Some((storage, reply)) = pending_defrags.pop_front()
        {
            match committer.defrag(storage) {
                Ok(defrag) => {
                    let copy = move || {
                        let outcome = defrag.copy();
                        (defrag, outcome)
                    };
                    let thread = std::thread::Builder::new().name("defrag".to_owned());
                    let thread = thread.spawn(copy).map_err(spawn_error)?;
                    copying = Some(DefragThread { thread, reply });
                }
                // Sending fails only if the caller stopped waiting.
                Err(error) => drop(reply.send(Err(error))),
            }
        }
    }
    if let Some(DefragThread { thread, .. }) = copying
        && let Ok((defrag, _)) = thread.join()
    {
        committer.abandon_defrag(&defrag)?;
    }
    Ok(committer)
}

/// Replaces the database with the finished copy, and sends the result to the caller.
fn finish(committer: &mut Committer, done: DefragThread) -> Result<(), Error> {
    let DefragThread { thread, reply } = done;
    let outcome = match thread.join() {
        Ok((defrag, copied)) => match copied.and_then(|()| committer.carry_over(&defrag)) {
            Ok(new) => committer.take_over(defrag, new),
            Err(error) => {
                committer.abandon_defrag(&defrag)?;
                // Only the copy failed. The database is intact, so the commit thread keeps running.
                drop(reply.send(Err(error)));
                return Ok(());
            }
        },
        Err(_) => Err(stopped("the defragmentation thread panicked")),
    };
    let result = outcome.as_ref().map_err(|error| Error::Stopped { reason: error.to_string() });
    drop(reply.send(result.copied()));
    outcome
}

fn stopped(reason: &str) -> Error {
    Error::Stopped { reason: reason.to_owned() }
}

fn spawn_error(source: std::io::Error) -> Error {
    Error::Stopped { reason: format!("cannot start the defragmentation thread: {source}") }
}
