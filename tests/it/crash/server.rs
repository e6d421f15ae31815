//! Runs the server on a simulated filesystem that crashes and fails according to a seed. No
//! acknowledged write may be lost or applied twice, and the revision may never decrease.
//!
//! A run starts the server and performs random writes, commits, compactions, snapshots and
//! defragmentations. The simulated machine stops at disk operation N, or that operation fails. The
//! server then restarts on the data that survives a power loss or a process kill, and the test
//! compares it with a model.
//!
//! A write is acknowledged when `ServerParts::step` returns. Each write changes one key and uses
//! one revision, so the revision gives the number of writes.

mod auth;

use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use etcdkit::mvcc::KeyValue;
use etcdkit::pb::etcdserverpb::{CompactionRequest, DeleteRangeRequest, PutRequest};
use etcdkit::testing::disk::simulator::{DiskFault, Random, Simulator, each_seed};
use etcdkit::testing::disk::{OnDisk, Storage, Unsynced};
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::{
    Error, RunState, ServerOptions, ServerParts, WriteProposal, WriteRequest, start,
};
use etcdkit::testing::store::StoreView;
use etcdkit::wal;
use rustix::io::Errno;

use crate::support::effort::quick_or_long;
use crate::support::faulty_fs::{Action, FaultInjector, is_database, is_wal, with_faults};
use crate::support::node::put;
use crate::support::runtime::block_on;
use crate::support::sweep::{self, seeds};

const KEYS: u64 = 12;

/// The number of steps in a run that is interrupted at every disk operation.
const FULL_RUN_STEPS: u64 = 50;

fn options(release: Release) -> ServerOptions {
    let mut options = ServerOptions::new("/data");
    options.new.release = release;
    options.now = 1_700_000_000_000;
    options.ahead = etcdkit::testing::wal::Preallocation::Steps;
    options.segment_bytes = 4096;
    options.snapshot_count = Some(9);
    options.max_snapshots = 2;
    options.bolt.headroom = 0;
    options.bolt.reserve = 1 << 22;
    options
}

/// The expected state. `writes` is in revision order, starting at revision 2.
#[derive(Debug, Clone, Default)]
struct Model {
    writes: Vec<(u64, Option<u64>)>,
    compacted: i64,
}

impl Model {
    fn revision(&self) -> i64 {
        self.writes.len() as i64 + 1
    }

    fn get(&self, key: u64, at: i64) -> Option<u64> {
        let until = usize::try_from(at - 1).unwrap_or(0).min(self.writes.len());
        self.writes[..until].iter().rfind(|(name, _)| *name == key).and_then(|(_, value)| *value)
    }

    /// Generates a write and applies it to the model. It deletes only keys that exist.
    fn write(&mut self, random: &mut Random) -> WriteRequest {
        let key = random.draw() % KEYS;
        let name = format!("key-{key}").into();
        if random.draw().is_multiple_of(4) && self.get(key, self.revision()).is_some() {
            self.writes.push((key, None));
            return WriteRequest::DeleteRange(DeleteRangeRequest {
                key: name,
                ..Default::default()
            });
        }
        let value = random.draw();
        self.writes.push((key, Some(value)));
        // Some values are large, so that segments fill up and pages overflow.
        let length = if random.draw().is_multiple_of(8) { 1500 } else { 20 };
        let value = format!("{value:0length$}").into();
        WriteRequest::Put(PutRequest { key: name, value, ..Default::default() })
    }

    fn compare(&self, view: &StoreView, random: &mut Random) {
        assert_eq!(view.revision(), self.revision());
        let oldest = self.compacted.max(1);
        let between = oldest + (random.draw() % (self.revision() - oldest + 1) as u64) as i64;
        for at in [self.revision(), between] {
            for key in 0..KEYS {
                let found = view.get(format!("key-{key}").as_bytes(), at, |bytes| {
                    let value = KeyValue::decode(bytes).unwrap().value.to_vec();
                    String::from_utf8(value).unwrap().trim_start_matches('0').parse().unwrap_or(0)
                });
                assert_eq!(found.unwrap(), self.get(key, at), "key {key} at {at}");
            }
        }
    }
}

/// A simulated machine, and the states that its server may have.
struct World {
    storage: Simulator,
    plant: Option<Arc<dyn FaultInjector>>,
    options: ServerOptions,
    acknowledged: Model,
    /// The acknowledged state plus the requests that were in flight when the machine stopped.
    attempted: Model,
}

impl World {
    fn new(seed: u64) -> Self {
        let release = [Release::V3_7, Release::V3_6, Release::V3_5][(seed % 3) as usize];
        let acknowledged = Model { compacted: -1, ..Model::default() };
        let storage = Simulator::new(seed);
        Self {
            storage,
            plant: None,
            options: options(release),
            attempted: acknowledged.clone(),
            acknowledged,
        }
    }

    fn disk(&self) -> Arc<dyn Storage> {
        let storage: Arc<dyn Storage> = Arc::new(self.storage.clone());
        match &self.plant {
            Some(plant) => with_faults(storage, Arc::clone(plant)),
            None => storage,
        }
    }

    /// Fails if the machine has stopped. The server does not report a crash that happens while it
    /// preallocates a segment.
    fn check_running(&self) -> Result<(), Error> {
        Ok(self.disk().list(Path::new("/data")).map(drop)?)
    }

    /// Starts the server, and checks that its state is between `acknowledged` and `attempted`.
    fn start(&mut self, random: &mut Random) -> Result<ServerParts, Error> {
        let parts = start(&self.disk(), &self.options)?;
        self.check_running()?;
        let view = parts.applier.writer().shared().view();
        let (min, max) = (self.acknowledged.revision(), self.attempted.revision());
        let found = view.revision();
        assert!((min..=max).contains(&found), "revision {found}, expected {min} to {max}");
        let compacted = view.compacted();
        let allowed = [self.acknowledged.compacted, self.attempted.compacted];
        assert!(allowed.contains(&compacted), "compacted at {compacted}, expected {allowed:?}");
        let count = usize::try_from(found - 1).unwrap();
        self.acknowledged = Model { writes: self.attempted.writes[..count].to_vec(), compacted };
        self.attempted = self.acknowledged.clone();
        self.acknowledged.compare(&view, random);
        Ok(parts)
    }

    /// Starts the server and performs `steps` random steps, unless the machine stops first.
    fn run(&mut self, random: &mut Random, steps: u64) -> Result<(), Error> {
        let mut parts = self.start(random)?;
        let disk = self.disk();
        for _ in 0..steps {
            match random.draw() % 12 {
                0..=5 => {
                    let count = 1 + random.draw() % 4;
                    let requests: Vec<_> =
                        (0..count).map(|_| self.attempted.write(random)).collect();
                    self.step(&mut parts, requests)?;
                }
                6 => parts.commit()?,
                7 => {
                    let at = self.acknowledged.compacted.max(0) + 1;
                    if at <= self.acknowledged.revision() {
                        let room = (self.acknowledged.revision() - at + 1) as u64;
                        let revision = at + (random.draw() % room) as i64;
                        self.attempted.compacted = revision;
                        let compact = CompactionRequest { revision, physical: false };
                        self.step(&mut parts, vec![WriteRequest::Compact(compact)])?;
                    }
                }
                8 | 9 => drop(parts.compact()?),
                10 => drop(parts.snapshot(&*disk, 2)?),
                _ => parts.defragment(&disk)?,
            }
            self.check_running()?;
            let view = parts.applier.writer().shared().view();
            self.acknowledged.compare(&view, random);
        }
        Ok(())
    }

    fn step(&mut self, parts: &mut ServerParts, requests: Vec<WriteRequest>) -> Result<(), Error> {
        let state = Arc::clone(&parts.state);
        let proposal =
            |request| WriteProposal::new(request, state.next_id(), state.release(), None);
        parts.step(requests.into_iter().map(proposal).collect(), Instant::now())?;
        self.acknowledged = self.attempted.clone();
        Ok(())
    }

    /// Restarts the machine after a process kill or a power loss.
    fn restart(&mut self, random: &mut Random) {
        let kill = random.draw().is_multiple_of(3);
        self.storage =
            if kill { self.storage.after_kill() } else { self.storage.after_power_loss() };
        // The WAL check may report a torn write after a crash, but never corruption.
        if self.plant.is_none()
            && let Ok(Some(log)) =
                wal::open_read_only_if_exists(&self.storage, Path::new("/data/member/wal"))
        {
            let found = wal::check(&log).findings;
            assert!(found.iter().all(|one| one.severity == wal::Severity::Torn), "{found:?}");
        }
    }
}

/// Returns the number of disk operations in a run without faults.
fn operations(seed: u64, steps: u64) -> u64 {
    let (mut world, mut random) = (World::new(seed), Random::new(seed));
    world.run(&mut random, steps).unwrap();
    world.storage.operations()
}

fn crash(seed: u64, at: impl Fn(&mut Random, u64) -> u64) {
    crash_world(World::new(seed), seed, at);
}

fn crash_world(mut world: World, seed: u64, at: impl Fn(&mut Random, u64) -> u64) {
    let steps = 40;
    let total = operations(seed, steps);
    let mut choices = Random::new(!seed);
    for round in 0..3 {
        let mut random = Random::new(seed + round);
        let operation = at(&mut choices, total);
        let fault = match choices.draw() % 6 {
            0 => Some(DiskFault::NoSpace),
            1 => Some(DiskFault::Io),
            2 => Some(DiskFault::Short),
            _ => None,
        };
        match fault {
            Some(fault) => world.storage.fail_at(operation, fault),
            None => world.storage.stop_at(operation),
        }
        if let Err(error) = world.run(&mut random, steps) {
            let what = error.to_string();
            assert!(world.storage.operations() >= operation, "{what}\n{}", world.storage.story());
        }
        world.restart(&mut choices);
    }
    // A start without faults must recover and continue.
    let mut random = Random::new(seed);
    if let Err(error) = world.run(&mut random, 10) {
        panic!("{error}\n{}", world.storage.story());
    }
}

#[test]
fn acknowledged_writes_survive_random_crashes() {
    each_seed(0..seeds(30), |seed| {
        crash(seed, |choices, total| choices.draw() % total);
    });
}

/// Returns the seeds whose runs cut and purge WAL segments, save and remove snapshots, and
/// defragment.
fn full_run_seeds() -> impl Iterator<Item = u64> {
    let full = |seed: &u64| {
        let (mut world, mut random) = (World::new(*seed), Random::new(*seed));
        world.run(&mut random, FULL_RUN_STEPS).unwrap();
        let history = world.storage.history().join("\n");
        [
            "rename /data/member/wal.tmp",
            "rename /data/member/wal/",
            "truncate /data/member/wal/",
            "remove /data/member/wal/",
            "rename /data/member/snap/tmp-",
            "remove /data/member/snap/",
            "rename /data/member/snap/db.tmp.defrag",
        ]
        .iter()
        .all(|part| history.contains(part))
    };
    (0..).filter(full)
}

/// For each disk operation of a run, stops the machine there once and fails the operation once.
fn interrupt_each_operation(seed: u64) {
    let (mut world, mut random) = (World::new(seed), Random::new(seed));
    world.run(&mut random, FULL_RUN_STEPS).unwrap();
    // Twenty consecutive operations count as one kind.
    for at in sweep::choose(0..world.storage.operations(), |at| [(at / 20).to_string()]) {
        for fault in [None, Some(DiskFault::Io)] {
            let (mut world, mut choices) = (World::new(seed), Random::new(seed ^ at << 20));
            match fault {
                Some(fault) => world.storage.fail_at(at, fault),
                None => world.storage.stop_at(at),
            }
            let done = world.run(&mut Random::new(seed), FULL_RUN_STEPS);
            let story = world.storage.story();
            let last = world.storage.operations() <= at + 1;
            // A run can succeed despite the fault: the server tolerates a failed removal, and
            // reports no errors from the final operations of its shutdown.
            assert!(done.is_err() || fault.is_some() || last, "at {at}: {story}");
            world.restart(&mut choices);
            // Interrupt the recovery too. The start after that one must succeed.
            world.storage.stop_at(choices.below(30));
            let _ = world.run(&mut choices.clone(), 1);
            world.restart(&mut choices);
            if let Err(error) = world.run(&mut choices, 3) {
                panic!("at {at}, {fault:?}: {error}\n{story}\n{}", world.storage.story());
            }
        }
    }
}

#[test]
fn crash_at_each_operation_of_a_run_is_survived() {
    each_seed(full_run_seeds().take(1), interrupt_each_operation);
}

#[test]
#[ignore = "takes minutes"]
fn manual_long_crash_at_each_operation_of_many_runs_is_survived() {
    each_seed(full_run_seeds().take(60), interrupt_each_operation);
}

/// Interrupts each disk operation of the recovery from an earlier crash.
#[test]
fn crash_at_each_operation_of_a_recovery_is_survived() {
    each_seed(0..quick_or_long(3, 6), |seed| {
        let mut choices = Random::new(!seed);
        let mut world = World::new(seed);
        world.storage.stop_at(operations(seed, 40) * (1 + seed % 3) / 3);
        let _ = world.run(&mut Random::new(seed), 40);
        world.restart(&mut choices);
        // Every attempt starts from a copy of the same crashed disk.
        let crashed = world.storage;
        let begin = |at: Option<u64>| {
            let storage = crashed.after_kill();
            if let Some(at) = at {
                storage.stop_at(at);
            }
            let (acknowledged, attempted) = (world.acknowledged.clone(), world.attempted.clone());
            World { storage, plant: None, options: world.options.clone(), acknowledged, attempted }
        };
        let mut undisturbed = begin(None);
        undisturbed.run(&mut choices, 0).unwrap();
        for at in 0..undisturbed.storage.operations() {
            let mut world = begin(Some(at));
            // The result may be `Ok`, because the shutdown at the end of a run reports no errors.
            let _ = world.run(&mut choices, 0);
            assert!(world.storage.stopped());
            world.restart(&mut choices);
            if let Err(error) = world.run(&mut choices, 4) {
                panic!("at {at}: {error}\n{}", world.storage.story());
            }
        }
    });
}

/// Interrupts each disk operation of the directory's creation and of the first writes.
#[test]
fn crash_at_each_operation_of_the_first_start_is_survived() {
    let boot = operations(1, 0);
    each_seed(sweep::choose(0..boot + 6, |at| [(at / 5).to_string()]), |at| {
        for seed in 0..quick_or_long(1, 3) {
            crash(seed, |_, _| at);
        }
    });
}

/// Runs the server's real threads. No request of the failed batch may be acknowledged.
#[test]
fn failed_sync_stops_the_server() {
    for fault in [DiskFault::Io, DiskFault::NoSpace] {
        let simulator = Simulator::new(7);
        let storage: Arc<dyn Storage> = Arc::new(simulator.clone());
        let mut options = options(Release::V3_7);
        options.segment_bytes = 1 << 20;
        options.ahead = etcdkit::testing::wal::Preallocation::Never;
        let parts = start(&storage, &options).unwrap();
        let (node, running) = parts.run(storage).unwrap();
        let (mut acknowledged, mut rejected) = (0, 0);
        block_on(async {
            for number in 0..30 {
                if number == 10 {
                    simulator.fail_at(simulator.operations() + 3, fault);
                }
                match node.propose(put(&format!("key-{number}"), "v")).await {
                    Ok(_) => acknowledged += 1,
                    Err(_) => rejected += 1,
                }
            }
            assert!(matches!(node.ended().await, RunState::Failed(_)));
        });
        assert!(acknowledged >= 10 && rejected > 0, "{acknowledged} {rejected}");
        let ended = running.stop().unwrap_err().to_string();
        assert!(ended.contains("/data/member/"), "the file is named: {ended}");
        drop(node);
        let storage: Arc<dyn Storage> = Arc::new(simulator.after_kill());
        let parts = start(&storage, &options).unwrap();
        let view = parts.applier.writer().shared().view();
        for number in 0..acknowledged {
            let key = format!("key-{number}");
            assert!(view.get(key.as_bytes(), 0, |_| ()).unwrap().is_some(), "{key}");
        }
        assert!(view.revision() > acknowledged);
    }
}

/// Skips every WAL sync, which simulates a server that acknowledges too early.
#[derive(Debug)]
struct NoSync;

impl FaultInjector for NoSync {
    fn sync(&self, path: &Path) -> Action {
        if is_wal(path) { Action::Skip } else { Action::Through }
    }
}

/// Drops one in `every` writes to the files that `applies_to` selects.
#[derive(Debug)]
struct LostWrite {
    applies_to: fn(&Path) -> bool,
    every: u64,
    count: AtomicU64,
}

impl FaultInjector for LostWrite {
    fn write(&self, path: &Path, _: &[u8]) -> Action {
        let lost = (self.applies_to)(path)
            && (self.count.fetch_add(1, Ordering::Relaxed) + 1).is_multiple_of(self.every);
        if lost { Action::Skip } else { Action::Through }
    }
}

/// Lowers the stored consistent index, so that a restart applies some entries a second time.
#[derive(Debug)]
struct AppliedTwice;

impl FaultInjector for AppliedTwice {
    fn write(&self, path: &Path, bytes: &[u8]) -> Action {
        const NAME: &[u8] = b"consistent_index";
        let mut other = bytes.to_vec();
        for at in 0..bytes.len().saturating_sub(NAME.len() + 8) {
            if is_database(path) && bytes[at..].starts_with(NAME) {
                let value = &mut other[at + NAME.len()..][..8];
                let index = u64::from_be_bytes((&*value).try_into().unwrap());
                // Leave the bootstrap entries alone.
                if index > 12 {
                    value.copy_from_slice(&(index - 3).to_be_bytes());
                }
            }
        }
        Action::Instead(other)
    }
}

/// Shows that the crash test can detect bugs. `acknowledged_writes_survive_random_crashes` passes
/// the same seeds without a planted fault.
#[test]
fn planted_faults_are_detected() {
    type Plant = fn() -> Arc<dyn FaultInjector>;
    let plants: [(&str, Plant); 4] = [
        ("acknowledged before the sync", || Arc::new(NoSync)),
        ("a write to the log lost", || {
            Arc::new(LostWrite { applies_to: is_wal, every: 20, count: AtomicU64::new(0) })
        }),
        ("a write to the database lost", || {
            Arc::new(LostWrite { applies_to: is_database, every: 20, count: AtomicU64::new(0) })
        }),
        ("applied twice", || Arc::new(AppliedTwice)),
    ];
    for (name, plant) in plants {
        let found = (0..30).filter(|seed| {
            let run = || {
                let world = World { plant: Some(plant()), ..World::new(*seed) };
                crash_world(world, *seed, |choices, total| choices.draw() % total);
            };
            std::panic::catch_unwind(run).is_err()
        });
        let found = found.take(10).count();
        assert!(found >= 10, "{name}: found by {found} of 30 seeds");
    }
}

/// Reports each WAL sync on `begun`, and blocks it until a message arrives on `go`.
#[derive(Debug)]
struct BlockedWalSync {
    begun: Mutex<Sender<()>>,
    go: Mutex<Receiver<()>>,
}

impl FaultInjector for BlockedWalSync {
    fn sync(&self, path: &Path) -> Action {
        if is_wal(path) {
            // Both calls fail after the test drops its channel ends, which lets the sync proceed.
            let _ = self.begun.lock().unwrap_or_else(PoisonError::into_inner).send(());
            let _ = self.go.lock().unwrap_or_else(PoisonError::into_inner).recv();
        }
        Action::Through
    }
}

/// Runs the server's real threads. During its sync, a write is neither answered nor visible.
#[test]
fn write_is_not_acknowledged_before_its_sync() {
    let (begun, began) = channel();
    let (go, gone) = channel();
    let held = Arc::new(BlockedWalSync { begun: Mutex::new(begun), go: Mutex::new(gone) });
    let storage: Arc<dyn Storage> = Arc::new(Simulator::new(3));
    let mut options = options(Release::V3_7);
    options.segment_bytes = 1 << 20;
    options.ahead = etcdkit::testing::wal::Preallocation::Never;
    options.snapshot_count = None;
    // Let the syncs of the startup through.
    (0..200).for_each(|_| go.send(()).unwrap());
    let storage = with_faults(storage, held.clone());
    let parts = start(&storage, &options).unwrap();
    let spare = 200 - began.try_iter().count();
    assert_eq!(held.go.lock().unwrap().try_iter().count(), spare);
    let (node, running) = parts.run(storage).unwrap();
    let tick = || tokio::time::sleep(Duration::from_millis(1));
    block_on(async {
        for round in 0..20 {
            let mut request = std::pin::pin!(node.propose(put(&format!("key-{round}"), "v")));
            while began.try_recv().is_err() {
                tokio::select! {
                    _ = &mut request => panic!("answered before its sync has begun"),
                    () = tick() => {}
                }
            }
            for _ in 0..5 {
                tokio::select! {
                    _ = &mut request => panic!("answered while its sync is under way"),
                    () = tick() => {}
                }
                assert_eq!(node.view().revision(), round + 1);
            }
            go.send(()).unwrap();
            request.await.unwrap();
            assert_eq!(node.view().revision(), round + 2);
        }
    });
    drop(go);
    running.stop().unwrap();
}

/// While `broken` is set, fails operations on the files that `applies_to` selects. It fails syncs
/// if `sync` is set, and otherwise writes and allocations.
#[derive(Debug)]
struct BrokenDisk {
    applies_to: fn(&Path) -> bool,
    sync: bool,
    errno: Errno,
    broken: AtomicBool,
}

impl BrokenDisk {
    fn action(&self, path: &Path) -> Action {
        let broken = self.broken.load(Ordering::SeqCst) && (self.applies_to)(path);
        if broken { Action::Fail(self.errno) } else { Action::Through }
    }
}

impl FaultInjector for BrokenDisk {
    fn write(&self, path: &Path, _: &[u8]) -> Action {
        if self.sync { Action::Through } else { self.action(path) }
    }

    fn sync(&self, path: &Path) -> Action {
        if self.sync { self.action(path) } else { Action::Through }
    }

    fn grow(&self, path: &Path) -> Action {
        self.write(path, &[])
    }
}

/// Fails writes and syncs of real WAL and database files. The server must stop and name the file.
/// After the fault is cleared, it must start with every acknowledged write.
#[test]
fn full_or_broken_disk_stops_the_server_without_losing_writes() {
    for (log, sync, errno) in [
        (true, false, Errno::NOSPC),
        (true, false, Errno::IO),
        (true, true, Errno::NOSPC),
        (true, true, Errno::IO),
        (false, false, Errno::NOSPC),
        (false, false, Errno::IO),
        (false, true, Errno::NOSPC),
        (false, true, Errno::IO),
    ] {
        let dir = tempfile::tempdir().unwrap();
        let applies_to = if log { is_wal } else { is_database };
        let disk = Arc::new(BrokenDisk { applies_to, sync, errno, broken: AtomicBool::new(false) });
        let storage = with_faults(Arc::new(OnDisk::default()), disk.clone());
        let options = crate::support::node::options(dir.path());
        let (node, running) = start(&storage, &options).unwrap().run(Arc::clone(&storage)).unwrap();
        let what = format!(
            "{} {} {errno}",
            if log { "log" } else { "db" },
            if sync { "sync" } else { "write" }
        );
        let acknowledged = block_on(async {
            let mut acknowledged = 0;
            for number in 0.. {
                if number == 10 {
                    disk.broken.store(true, Ordering::SeqCst);
                }
                if node.propose(put(&format!("key-{number}"), "v")).await.is_err() {
                    break;
                }
                acknowledged += 1;
            }
            assert!(matches!(node.ended().await, RunState::Failed(_)), "{what}");
            for _ in 0..5 {
                assert!(node.propose(put("late", "v")).await.is_err(), "{what}");
            }
            acknowledged
        });
        if log {
            assert_eq!(acknowledged, 10, "{what}: no write is acknowledged without its WAL entry");
        }
        drop(node);
        let error = running.stop().unwrap_err().to_string();
        let file = if log { "/wal/" } else { "/snap/db" };
        assert!(error.contains(file) && error.contains("os error"), "{what}: {error}");
        if log {
            assert!(
                start(&storage, &options).is_err(),
                "{what}: the server started without a writable WAL"
            );
        }
        disk.broken.store(false, Ordering::SeqCst);
        let parts = start(&storage, &options).unwrap();
        let view = parts.applier.writer().shared().view();
        for number in 0..acknowledged {
            let key = format!("key-{number}");
            assert!(view.get(key.as_bytes(), 0, |_| ()).unwrap().is_some(), "{what}: {key}");
        }
        // The write that was in flight may be present, but only once.
        let revision = view.revision();
        assert!((acknowledged + 1..=acknowledged + 2).contains(&revision), "{what}: {revision}");
        let (node, running) = parts.run(storage).unwrap();
        block_on(node.propose(put("after", "v"))).unwrap();
        drop(node);
        running.stop().unwrap();
    }
}

/// Blocks each database sync while the mutex is locked.
#[derive(Debug, Default)]
struct BlockedDatabaseSync(Mutex<()>);

impl FaultInjector for BlockedDatabaseSync {
    fn sync(&self, path: &Path) -> Action {
        if is_database(path) {
            drop(self.0.lock().unwrap());
        }
        Action::Through
    }
}

/// Writes stay in memory until the database commits them, so the server must limit that backlog.
#[test]
fn writes_wait_for_a_database_that_is_far_behind() {
    const WRITERS: usize = 8;
    const EACH: usize = 30;
    let dir = tempfile::tempdir().unwrap();
    let gate = Arc::new(BlockedDatabaseSync::default());
    let storage = with_faults(Arc::new(Unsynced(OnDisk::default())), gate.clone());
    let mut options = ServerOptions::new(dir.path().join("data"));
    options.snapshot_count = Some(1_000_000);
    let parts = start(&storage, &options).unwrap();
    let (node, running) = parts.run(storage).unwrap();
    let closed = gate.0.lock().unwrap();
    let answered = Arc::new(AtomicU64::new(0));
    block_on(async {
        let value = bytes::Bytes::from(vec![b'v'; 1 << 20]);
        let writers = (0..WRITERS).map(|writer| {
            let (node, value, answered) = (node.clone(), value.clone(), Arc::clone(&answered));
            tokio::spawn(async move {
                for number in 0..EACH {
                    let key = format!("key-{writer}-{number}").into();
                    let request = PutRequest { key, value: value.clone(), ..Default::default() };
                    node.propose(WriteRequest::Put(request)).await.unwrap();
                    answered.fetch_add(1, Ordering::SeqCst);
                }
            })
        });
        let writers: Vec<_> = writers.collect();
        // No event shows that the writers are blocked, so wait for 500 ms without a reply.
        let (mut before, mut quiet) = (0, 0);
        while before < 128 || quiet < 50 {
            assert!(quiet < 6000, "writes stalled at {before}");
            tokio::time::sleep(Duration::from_millis(10)).await;
            let now = answered.load(Ordering::SeqCst);
            quiet = if now == before { quiet + 1 } else { 0 };
            before = now;
        }
        // Each write is 1 MiB. The blocked commit holds up to 32, the backlog holds 128, and one
        // more batch holds a write from each writer.
        assert!((128..=180).contains(&before), "{before} of {}", WRITERS * EACH);
        drop(closed);
        for writer in writers {
            writer.await.unwrap();
        }
    });
    assert_eq!(node.view().revision(), (WRITERS * EACH) as i64 + 1);
    running.stop().unwrap();
}
