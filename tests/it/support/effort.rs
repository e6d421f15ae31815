//! How much work the randomized tests do. `ETCDKIT_SEEDS` selects the long run.

/// Returns `ETCDKIT_SEEDS`, or `quick` if it is not set.
pub(crate) fn seeds(quick: u64) -> u64 {
    let parse = |count: String| count.parse().expect("ETCDKIT_SEEDS is a number");
    std::env::var("ETCDKIT_SEEDS").map_or(quick, parse)
}

/// Returns `long` if `ETCDKIT_SEEDS` is set, and `quick` otherwise.
pub(crate) fn quick_or_long<T>(quick: T, long: T) -> T {
    if std::env::var_os("ETCDKIT_SEEDS").is_some() { long } else { quick }
}
