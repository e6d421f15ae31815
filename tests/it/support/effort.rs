//! The size of a test's workload. `ETCDKIT_SEEDS` selects the long run.

/// Returns `long` if `ETCDKIT_SEEDS` is set, and `quick` otherwise.
pub(crate) fn quick_or_long<T>(quick: T, long: T) -> T {
    if std::env::var_os("ETCDKIT_SEEDS").is_some() { long } else { quick }
}
