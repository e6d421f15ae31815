//! Runs async code from a synchronous test.

/// Runs a future to completion on a new runtime.
pub(crate) fn block_on<T>(run: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.unwrap().block_on(run)
}
