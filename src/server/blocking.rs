//! Runs the server's async operations from synchronous code.

use crate::server::bootstrap::error::Error;

/// Runs `work` to completion on a new thread. The caller's thread may already be running a tokio
/// runtime, and runtimes cannot be nested.
pub(super) fn block_on<T: Send>(work: impl Future<Output = T> + Send) -> Result<T, Error> {
    let run =
        || Ok(tokio::runtime::Builder::new_current_thread().enable_time().build()?.block_on(work));
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().spawn_scoped(scope, run)?;
        thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
    .map_err(|source| Error::Thread { name: "a blocking call", source })
}
