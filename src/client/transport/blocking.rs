//! Runs blocking work on its own thread.

use std::io;

use tokio::sync::oneshot;

/// Runs `work` on a new thread. Dropping the future detaches the thread.
///
/// Unlike tokio's `spawn_blocking`, this function does not panic if the OS cannot create a thread.
///
/// # Errors
///
/// Fails if the thread cannot be created or `work` panics.
pub async fn run_on_thread<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> io::Result<T> {
    let (done, result) = oneshot::channel();
    let run = move || {
        // The future may have been dropped.
        let _ = done.send(work());
    };
    let thread = std::thread::Builder::new().spawn(run);
    thread
        .map_err(|error| io::Error::new(error.kind(), format!("cannot start a thread: {error}")))?;
    result.await.map_err(|_| io::Error::other("the thread has panicked"))
}
