//! A store in memory, and a host that turns its work into simulated time.

use std::collections::BTreeMap;
use std::io::{self, Cursor, ErrorKind, Read};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use tokio::time::{Instant, sleep};

use crate::backup::format::{LATEST, is_snapshot};
use crate::backup::record::host::{Host, Work};
use crate::backup::storage::{BackupStore, Download};
use crate::backup::{BackupTime, Error};

pub(super) struct Bucket {
    pub(super) files: BTreeMap<String, Vec<u8>>,
    /// The chains whose snapshot was removed.
    pruned: Vec<String>,
    /// Only writes use this, because a replay reads from several threads.
    random: fastrand::Rng,
    pub(super) is_down: bool,
    /// The error while the storage is down. The default is a timeout.
    pub(super) outage_error: Option<fn() -> io::Error>,
    /// The name of a recorder for which alone the storage is down.
    pub(super) cut_off: Option<&'static str>,
    /// A recorder that freezes for a minute after it has next read which chain is the newest.
    pub(super) freezes: Option<&'static str>,
    /// The recorder whose calls are running.
    caller: &'static str,
    pub(super) rejects_snapshots: bool,
    pub(super) rejects_removals: bool,
    /// Writes fail until a snapshot is removed.
    pub(super) is_full: bool,
    pub(super) ignores_conditions: bool,
    /// The percentage of writes that fail. Half of those take effect anyway.
    pub(super) failure_rate: u8,
    pub(super) snapshot_time: Duration,
    /// The time that the calls since the last [`Host::run_blocking`] take.
    owed: Duration,
}

pub(super) struct MemoryStore(Mutex<Bucket>);

impl MemoryStore {
    pub(super) fn new(random: fastrand::Rng) -> Arc<Self> {
        Arc::new(Self(Mutex::new(Bucket {
            files: BTreeMap::new(),
            pruned: Vec::new(),
            random,
            is_down: false,
            outage_error: None,
            cut_off: None,
            freezes: None,
            caller: "",
            rejects_snapshots: false,
            rejects_removals: false,
            is_full: false,
            ignores_conditions: false,
            failure_rate: 0,
            snapshot_time: Duration::ZERO,
            owed: Duration::ZERO,
        })))
    }

    pub(super) fn bucket(&self) -> MutexGuard<'_, Bucket> {
        self.0.lock().unwrap()
    }

    /// Returns a copy that has no faults.
    pub(super) fn copy(&self) -> Arc<dyn BackupStore> {
        let copy = Self::new(fastrand::Rng::with_seed(0));
        copy.bucket().files.clone_from(&self.bucket().files);
        copy
    }

    fn available(&self, name: &str) -> Result<MutexGuard<'_, Bucket>, Error> {
        let bucket = self.bucket();
        if bucket.is_down || bucket.cut_off == Some(bucket.caller) {
            return Err(bucket.outage_error.map_or(outage(name), |error| Error::io(name)(error())));
        }
        Ok(bucket)
    }

    fn check_space(&self, name: &str) -> Result<(), Error> {
        let is_full = self.bucket().is_full;
        if is_full { Err(Error::io(name)(ErrorKind::StorageFull.into())) } else { Ok(()) }
    }

    fn change<T>(&self, name: &str, work: impl FnOnce(&mut Bucket) -> T) -> Result<T, Error> {
        let mut bucket = self.available(name)?;
        let fails = bucket.random.u8(..100) < bucket.failure_rate;
        if fails && bucket.random.bool() {
            return Err(outage(name));
        }
        let result = work(&mut bucket);
        if fails { Err(outage(name)) } else { Ok(result) }
    }
}

pub(super) fn missing_bucket() -> io::Error {
    ErrorKind::InvalidInput.into()
}

fn outage(name: &str) -> Error {
    Error::io(name)(ErrorKind::TimedOut.into())
}

impl BackupStore for MemoryStore {
    fn list(&self, directory: &str) -> Result<BTreeMap<String, u64>, Error> {
        let prefix = if directory.is_empty() { String::new() } else { format!("{directory}/") };
        let bucket = self.available(directory)?;
        let mut entries = BTreeMap::new();
        let mut from = prefix.clone();
        while let Some((name, content)) = bucket.files.range(from..).next()
            && let Some(name) = name.strip_prefix(&prefix)
        {
            let entry = name.split('/').next().unwrap();
            entries.insert(entry.to_owned(), content.len() as u64);
            from = format!("{prefix}{entry}/~");
        }
        Ok(entries)
    }

    fn open(&self, name: &str) -> Result<Option<Download>, Error> {
        let mut bucket = self.available(name)?;
        if name == LATEST && bucket.freezes == Some(bucket.caller) {
            bucket.freezes = None;
            bucket.owed = Duration::from_secs(60);
        }
        let content = bucket.files.get(name).cloned();
        Ok(content.map(|content| {
            let size = content.len() as u64;
            (Box::new(Cursor::new(content)) as Box<dyn Read>, size)
        }))
    }

    fn create(&self, name: &str, content: &[u8]) -> Result<bool, Error> {
        self.check_space(name)?;
        self.change(name, |bucket| {
            if bucket.ignores_conditions {
                bucket.files.remove(name);
            }
            if bucket.pruned.iter().any(|chain| name.starts_with(chain)) {
                cov_mark::hit!(file_is_created_in_a_pruned_chain);
            }
            let is_free = !bucket.files.contains_key(name);
            bucket.files.entry(name.to_owned()).or_insert_with(|| content.to_vec());
            is_free
        })
    }

    fn write(&self, name: &str, content: &mut dyn Read) -> Result<u64, Error> {
        self.check_space(name)?;
        if name.rsplit('/').next().is_some_and(is_snapshot) {
            let mut bucket = self.available(name)?;
            if bucket.rejects_snapshots {
                return Err(outage(name));
            }
            bucket.owed = bucket.snapshot_time;
        }
        let mut bytes = Vec::new();
        let size = content.read_to_end(&mut bytes).unwrap() as u64;
        self.change(name, |bucket| bucket.files.insert(name.to_owned(), bytes)).map(|_| size)
    }

    fn remove(&self, directory: &str, names: &[String]) -> Result<(), Error> {
        if self.bucket().rejects_removals {
            return Err(outage(directory));
        }
        self.change(directory, |bucket| {
            for name in names {
                if is_snapshot(name) {
                    bucket.is_full = false;
                    bucket.pruned.push(format!("{directory}/"));
                }
                bucket.files.remove(&format!("{directory}/{name}"));
            }
        })
    }
}

#[derive(Clone)]
pub(super) struct FakeHost {
    pub(super) name: &'static str,
    pub(super) store: Arc<MemoryStore>,
    pub(super) started: Instant,
}

impl Host for FakeHost {
    fn now(&self) -> BackupTime {
        const EPOCH: i64 = 1_700_000_000_000_000;
        BackupTime(EPOCH + i64::try_from(self.started.elapsed().as_micros()).unwrap())
    }

    fn run_blocking(&self, work: Work) -> LocalBoxFuture<'_, ()> {
        async {
            let latency = self.store.bucket().random.u64(1..60);
            sleep(Duration::from_millis(latency)).await;
            self.store.bucket().caller = self.name;
            work();
            self.store.bucket().caller = "";
            let owed = std::mem::take(&mut self.store.bucket().owed);
            if !owed.is_zero() {
                sleep(owed).await;
            }
        }
        .boxed_local()
    }
}
