//! Measures the latency of WAL-style appends and syncs on a disk.
//!
//! ```text
//!  etcd-disk-check.tmp    64 MiB, preallocated like a WAL segment
//!    | record | record | ...     for each record: write `size` bytes, then fdatasync
//! ```
//!
//! The scratch file is removed even after an error. An existing file is never overwritten.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use crate::base::disk::{self, Handle, OnDisk, Open, Storage};

/// The size of the scratch file, which is about that of a WAL segment.
const FILE_BYTES: u64 = 64 << 20;

/// The parameters of a measurement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Probe {
    /// The size of each append in bytes. An append simulates one proposal or one batch of them.
    pub size: usize,
    /// The maximum number of appends.
    pub count: u64,
    /// The time limit. No append starts after it has passed.
    pub time: Duration,
}

/// The results of a measurement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DiskTimings {
    /// The duration of the write and of the sync, for each append.
    pub appends: Vec<(Duration, Duration)>,
    /// The total duration.
    pub took: Duration,
}

/// A measurement failed.
#[derive(Debug, thiserror::Error)]
pub enum SpeedError {
    #[error("{}: already exists; remove it if no other check is running", .0.display())]
    InTheWay(PathBuf),
    #[error(transparent)]
    Disk(#[from] disk::Error),
}

/// Measures the disk of the existing directory `dir`. Ends early if `stop` returns true.
pub fn measure(
    dir: &Path,
    probe: Probe,
    stop: &dyn Fn() -> bool,
) -> Result<DiskTimings, SpeedError> {
    measure_on(&OnDisk::default(), dir, probe, stop)
}

fn measure_on(
    storage: &dyn Storage,
    dir: &Path,
    probe: Probe,
    stop: &dyn Fn() -> bool,
) -> Result<DiskTimings, SpeedError> {
    let path = dir.join("etcd-disk-check.tmp");
    if storage.exists(&path)? {
        return Err(SpeedError::InTheWay(path));
    }
    // If `open` fails, the file may belong to a concurrent check, and must not be removed.
    let file = storage.open(&path, Open::New(0o600))?;
    let result = time_appends(&*file, probe, stop);
    drop(file);
    let removed = if storage.exists(&path)? { storage.remove(&path) } else { Ok(()) };
    let timings = result?;
    removed?;
    Ok(timings)
}

fn time_appends(
    file: &dyn Handle,
    probe: Probe,
    stop: &dyn Fn() -> bool,
) -> Result<DiskTimings, SpeedError> {
    file.allocate(FILE_BYTES)?;
    file.sync_all()?;
    // Write random bytes, because some disks optimize writes of zeros.
    let bytes: Vec<u8> = std::iter::repeat_with(|| fastrand::u8(..)).take(probe.size).collect();
    let size = u64::try_from(probe.size).unwrap_or(u64::MAX);
    let mut appends = Vec::new();
    let mut at = 0;
    let began = Instant::now();
    for _ in 0..probe.count {
        if stop() || began.elapsed() >= probe.time {
            break;
        }
        // A real WAL would start a new segment here. Wrap around to bound the file's size.
        if at + size > FILE_BYTES {
            at = 0;
        }
        let start = Instant::now();
        file.write_at(&bytes, at)?;
        let written = Instant::now();
        file.sync_data()?;
        appends.push((written - start, written.elapsed()));
        at += size;
    }
    Ok(DiskTimings { appends, took: began.elapsed() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::disk::InMemory;

    const PROBE: Probe = Probe { size: 100, count: 7, time: Duration::from_secs(3600) };

    #[test]
    fn every_append_is_timed_and_the_file_is_removed() {
        let storage = InMemory::new();
        storage.create_dir_all(Path::new("/d"), 0o700).unwrap();
        let timings = measure_on(&storage, Path::new("/d"), PROBE, &|| false).unwrap();
        assert_eq!(timings.appends.len(), 7);
        assert!(storage.list(Path::new("/d")).unwrap().is_empty());
    }

    #[test]
    fn writes_wrap_around_at_the_end_of_the_file() {
        let storage = InMemory::new();
        storage.create_dir_all(Path::new("/d"), 0o700).unwrap();
        let probe = Probe { size: 40 << 20, count: 3, ..PROBE };
        assert_eq!(
            measure_on(&storage, Path::new("/d"), probe, &|| false).unwrap().appends.len(),
            3
        );
    }

    #[test]
    fn stopped_measurement_removes_the_file() {
        let storage = InMemory::new();
        storage.create_dir_all(Path::new("/d"), 0o700).unwrap();
        let timings = measure_on(&storage, Path::new("/d"), PROBE, &|| true).unwrap();
        assert!(timings.appends.is_empty());
        assert!(storage.list(Path::new("/d")).unwrap().is_empty());
    }

    #[test]
    fn existing_file_is_not_overwritten() {
        let storage = InMemory::new();
        storage.create_dir_all(Path::new("/d"), 0o700).unwrap();
        let path = Path::new("/d/etcd-disk-check.tmp");
        storage.open(path, Open::New(0o600)).unwrap().write_at(b"mine", 0).unwrap();
        let error = measure_on(&storage, Path::new("/d"), PROBE, &|| false).unwrap_err();
        assert!(error.to_string().contains("already exists"), "{error}");
        assert_eq!(storage.open(path, Open::Read).unwrap().length().unwrap(), 4);
    }

    #[test]
    fn missing_directory_is_named_in_the_error() {
        let error = measure_on(&InMemory::new(), Path::new("/no"), PROBE, &|| false).unwrap_err();
        assert!(error.to_string().contains("/no"), "{error}");
    }
}
