//! The flags for the data directory, commits and compaction.

use std::time::Duration;

use crate::server::{Options, QUOTA};
use crate::server_config::Values;
use crate::server_config::environment;
use crate::store::Pace;

/// Returns the server's options with the storage flags applied.
pub(super) fn options(values: &Values) -> Result<Options, String> {
    let (from, ephemeral) = (values.path("from").is_some(), values.boolean("ephemeral"));
    let directory = ["data-dir", "wal-dir"].into_iter().find(|flag| values.is_set(flag));
    if let Some(directory) = directory.filter(|_| from || ephemeral) {
        let flag = if ephemeral { "--ephemeral" } else { "--from" };
        let variable = environment::variable(directory);
        return Err(format!(
            "{flag} uses a temporary directory; remove --{directory} or {variable}"
        ));
    }
    let mut options = Options::new(values.data_dir());
    if from || ephemeral {
        options.minimize_preallocation();
    }
    options.wal_dir = values.path("wal-dir");
    options.quota = match values.int("quota-backend-bytes") {
        0 => Some(QUOTA),
        quota => u64::try_from(quota).ok(),
    };
    options.snapshot_count = values.is_set("snapshot-count").then(|| values.uint("snapshot-count"));
    options.max_wals = values.count("max-wals");
    options.max_snapshots = values.count("max-snapshots");
    options.pace = pace(values);
    options.defrag_from = Some(values.uint("bootstrap-defrag-threshold-megabytes"))
        .filter(|megabytes| *megabytes > 0)
        .map(|megabytes| megabytes.saturating_mul(1 << 20));
    Ok(options)
}

/// The batch sizes and intervals. 0 selects the default.
fn pace(values: &Values) -> Pace {
    let rows = |flag, default| match values.int(flag) {
        0 => default,
        // As in etcd, a negative limit commits every write.
        rows => usize::try_from(rows).unwrap_or(1),
    };
    let time = |flag, default| match values.duration(flag) {
        Duration::ZERO => default,
        time => time,
    };
    let defaults = Pace::default();
    Pace {
        rows: rows("backend-batch-limit", defaults.rows),
        time: time("backend-batch-interval", defaults.time),
        compact_rows: rows("compaction-batch-limit", defaults.compact_rows),
        compact_pause: time("compaction-sleep-interval", defaults.compact_pause),
    }
}
