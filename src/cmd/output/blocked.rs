//! Releases a reader's database locks while its output blocks, as it does in a pager.
//!
//! The locks are taken again before the blocked write returns. If a server has opened the database
//! meanwhile, that write and every later write to stdout fail. Whatever is printed was therefore
//! read under the lock.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd;
use std::sync::{Mutex, MutexGuard, Once, PoisonError};
use std::time::Duration;

use crate::inspect::reader_locks::{self, DatabaseTaken};

/// A write blocks if it is in progress at two consecutive ticks.
const TICK: Duration = Duration::from_millis(100);
/// A busy consumer such as `gzip` blocks for less than this in total, so its reader can finish.
const PATIENCE: Duration = Duration::from_secs(1);

static WRITES: Mutex<Writes> = Mutex::new(Writes { begun: 0, active: 0, failure: None });

struct Writes {
    begun: u64,
    active: usize,
    failure: Option<DatabaseTaken>,
}

impl Writes {
    fn get() -> MutexGuard<'static, Self> {
        WRITES.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn check(&self) -> io::Result<()> {
        self.failure.clone().map_or(Ok(()), |failure| Err(io::Error::other(failure)))
    }
}

/// Makes the database locks that this process takes from now on yield to a server.
pub(crate) fn yield_locks_while_blocked() {
    static START: Once = Once::new();
    START.call_once(|| {
        let stdout = io::stdout().as_fd().try_clone_to_owned().map(File::from);
        // Do not watch output to a file, which waits for no user even if its disk is slow.
        if !stdout.and_then(|file| file.metadata()).is_ok_and(|it| it.is_file()) {
            reader_locks::track();
            // Ignore a failure to start the thread. The reader then only keeps its locks.
            let _ = std::thread::Builder::new().spawn(watch);
        }
    });
}

fn watch() {
    let mut blocked = Duration::ZERO;
    let mut seen = 0;
    loop {
        std::thread::sleep(TICK);
        let writes = Writes::get();
        if writes.active > 0 && writes.begun == seen {
            blocked += TICK;
            if blocked >= PATIENCE {
                reader_locks::release();
            }
        }
        seen = writes.begun;
    }
}

/// Runs a write during which the locks may be released.
fn watched<T>(write: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
    let mut writes = Writes::get();
    writes.begun += 1;
    writes.active += 1;
    drop(writes);
    let result = write();
    let mut writes = Writes::get();
    writes.active -= 1;
    if writes.failure.is_none() {
        writes.failure = reader_locks::retake().err();
    }
    result
}

#[derive(Debug)]
pub(super) struct WatchedStdout(pub(super) io::StdoutLock<'static>);

impl WatchedStdout {
    fn run<T>(write: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
        Writes::get().check()?;
        let value = watched(write)?;
        Writes::get().check()?;
        Ok(value)
    }
}

impl Write for WatchedStdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        Self::run(|| self.0.write(bytes))
    }

    fn write_all(&mut self, bytes: &[u8]) -> io::Result<()> {
        Self::run(|| self.0.write_all(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        Self::run(|| self.0.flush())
    }
}

/// stderr, which can share a full pipe with stdout.
#[derive(Debug)]
pub(crate) struct WatchedStderr;

impl WatchedStderr {
    fn run<T>(write: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
        // Before stdout is used, the result may go to a file, which no failure would stop.
        let has_output = Writes::get().begun > 0;
        if has_output { watched(write) } else { write() }
    }
}

impl Write for WatchedStderr {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        Self::run(|| io::stderr().write(bytes))
    }

    fn write_all(&mut self, bytes: &[u8]) -> io::Result<()> {
        Self::run(|| io::stderr().write_all(bytes))
    }

    fn write_fmt(&mut self, text: std::fmt::Arguments<'_>) -> io::Result<()> {
        self.write_all(text.to_string().as_bytes())
    }

    fn flush(&mut self) -> io::Result<()> {
        io::stderr().flush()
    }
}
