//! The flags for the data directory, commits and compaction.

use std::time::Duration;

use crate::deployment::server_config::environment;
use crate::deployment::server_config::{Flag, FlagValues};
use crate::server::{QUOTA, ServerOptions};
use crate::store::BatchLimits;

/// Returns the server's options with the storage flags applied.
pub(super) fn options(values: &FlagValues) -> Result<ServerOptions, String> {
    let from = values.path(Flag::From).is_some();
    let ephemeral = values.boolean(Flag::Ephemeral);
    let directory = [Flag::DataDir, Flag::WalDir].into_iter().find(|&flag| values.is_set(flag));
    if (from || ephemeral)
        && let Some(directory) = directory
    {
        let flag = if ephemeral { "--ephemeral" } else { "--from" };
        let variable = environment::variable(directory.name());
        return Err(format!(
            "{flag} uses a temporary directory; remove --{directory} or {variable}"
        ));
    }
    let mut options = ServerOptions::new(values.data_dir());
    if from || ephemeral {
        options.minimize_preallocation();
    }
    options.wal_dir = values.path(Flag::WalDir);
    options.quota = match values.int(Flag::QuotaBackendBytes) {
        0 => Some(QUOTA),
        quota => u64::try_from(quota).ok(),
    };
    options.snapshot_count =
        values.is_set(Flag::SnapshotCount).then(|| values.uint(Flag::SnapshotCount));
    options.max_wals = values.count(Flag::MaxWals);
    options.max_snapshots = values.count(Flag::MaxSnapshots);
    options.pace = pace(values);
    options.defrag_from = Some(values.uint(Flag::BootstrapDefragThresholdMegabytes))
        .filter(|megabytes| *megabytes > 0)
        .map(|megabytes| megabytes.saturating_mul(1 << 20));
    Ok(options)
}

/// The batch sizes and intervals. 0 selects the default.
fn pace(values: &FlagValues) -> BatchLimits {
    let rows = |flag, default| match values.int(flag) {
        0 => default,
        // As in etcd, a negative limit commits every write.
        rows => usize::try_from(rows).unwrap_or(1),
    };
    let time = |flag, default| match values.duration(flag) {
        Duration::ZERO => default,
        time => time,
    };
    let defaults = BatchLimits::default();
    BatchLimits {
        rows: rows(Flag::BackendBatchLimit, defaults.rows),
        time: time(Flag::BackendBatchInterval, defaults.time),
        compact_rows: rows(Flag::CompactionBatchLimit, defaults.compact_rows),
        compact_pause: time(Flag::CompactionSleepInterval, defaults.compact_pause),
    }
}
