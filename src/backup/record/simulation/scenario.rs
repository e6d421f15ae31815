//! Drives the writes, the faults and the recorders of one run.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::future::pending;
use std::path::PathBuf;
use std::rc::Rc;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::FutureExt;
use tokio::sync::Notify;
use tokio::task::{JoinHandle, LocalSet, spawn_local};
use tokio::time::{Instant, sleep};

use super::cluster::{Endpoint, FakeCluster, History, World};
use super::faults::Faults;
use super::store::{FakeHost, MemoryStore, missing_bucket};
use super::{keys, oracle};
use crate::backup::record::host::Host;
use crate::backup::record::{
    BackupRecorder, FILE_SIZE, OnHistoryChange, RecorderObserver, RecorderReport, RecorderRole,
    RecorderSettings,
};
use crate::backup::{BackupKeyring, BackupTime};

pub(super) const AUTH_INTERVAL: Duration = Duration::from_secs(20);
/// The seconds in which faults happen, and the most that the recorders then get to recover.
const FAULTY_SECONDS: u32 = 60;
const RECOVERY_SECONDS: u32 = 400;
const RESTART_DELAY: Duration = Duration::from_secs(3);
/// The endpoint of the restore drill. Production has the lower ones.
const DRILL: usize = 3;

#[derive(Clone)]
pub(super) struct Log {
    lines: Arc<Mutex<Vec<String>>>,
    started: Instant,
    source: &'static str,
}

impl RecorderObserver for Log {
    fn note(&self, message: &str) {
        let time = self.started.elapsed().as_secs_f32();
        self.lines.lock().unwrap().push(format!("{time:7.3} {}: {message}", self.source));
    }

    fn progress(&self, _: u64, _: u64) {}
}

/// A recorder under a supervisor.
pub(super) struct Service {
    name: &'static str,
    endpoints: Vec<usize>,
    pub(super) recorder: Rc<BackupRecorder>,
    pub(super) process: JoinHandle<()>,
    restart_at: Option<Instant>,
    /// The revisions that waited in its spool while it was active. Only a kill empties this.
    pub(super) buffered: BTreeSet<i64>,
}

impl Service {
    fn kill(&mut self) {
        self.process.abort();
        self.buffered.clear();
    }

    /// A recorder that is not active has no finished chain, so a rival can make it drop its spool.
    fn note_buffered(&mut self) {
        let RecorderReport { role, stored, received_revision, .. } = self.recorder.report();
        if let (RecorderRole::Active, Some(stored), Some(received)) =
            (role, stored, received_revision)
            && !self.process.is_finished()
        {
            self.buffered.extend(stored.revision + 1..=received);
        }
    }
}

pub(super) struct Run {
    pub(super) faults: Faults,
    pub(super) host: FakeHost,
    pub(super) settings: RecorderSettings,
    /// The number of keys that a recorder gets when it starts. It encrypts to the last one.
    pub(super) keys: usize,
    /// Has every identity.
    pub(super) reader: BackupKeyring,
    /// Production's recorders come first.
    pub(super) services: Vec<Service>,
    /// When each of production's revisions was acknowledged, from revision 2 on.
    pub(super) acknowledged: Vec<BackupTime>,
    /// Production's revision when the backup first existed.
    pub(super) first_revision: i64,
    pub(super) world: Rc<World>,
    /// The index of production's history.
    production: usize,
    single_run: Option<JoinHandle<Result<bool, String>>>,
    random: fastrand::Rng,
    log: Log,
}

/// Runs one seed, checks the result, and returns the log.
pub(super) fn simulate(seed: u64, faults: Faults) -> Vec<String> {
    with_run(seed, faults, async |run| {
        run.play().await?;
        oracle::check(run)
    })
}

/// Runs `script` on a paused clock, and returns the log. Panics with the log if `script` fails.
pub(super) fn with_run(
    seed: u64,
    faults: Faults,
    script: impl AsyncFnOnce(&mut Run) -> Result<(), String>,
) -> Vec<String> {
    let temporary = tempfile::tempdir().unwrap();
    let lines = Arc::new(Mutex::new(Vec::new()));
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    let runtime = runtime.enable_time().start_paused(true).build().unwrap();
    let result = LocalSet::new().block_on(&runtime, async {
        let log = Log { lines: lines.clone(), started: Instant::now(), source: "world" };
        script(&mut Run::new(seed, faults, log, temporary.path().to_owned())).await
    });
    let lines = std::mem::take(&mut *lines.lock().unwrap());
    if let Err(problem) = result {
        panic!("{}\nseed {seed}: {problem}\n{faults:?}", lines.join("\n"));
    }
    lines
}

impl Run {
    fn new(seed: u64, faults: Faults, log: Log, temporary: PathBuf) -> Self {
        let mut random = fastrand::Rng::with_seed(seed ^ 0x5eed);
        // Chain names and recorder IDs come from the thread's generator.
        fastrand::seed(seed);
        let endpoint = Endpoint { history: Some(0), is_damaged: false, is_slow: false, process: 0 };
        let world = World {
            vote_delay: Duration::ZERO.into(),
            drops_tombstones: false.into(),
            is_large: faults.large_database.into(),
            hashes: 0.into(),
            full_reads: 0.into(),
            histories: RefCell::new(vec![History::new(1)]),
            endpoints: RefCell::new(vec![endpoint; DRILL + 1]),
            changed: Notify::new(),
        };
        let seconds = Duration::from_secs;
        let settings = RecorderSettings {
            interval: seconds(random.u64(2..=4)),
            hash_interval: seconds(random.u64(5..=40)),
            hashes_any_size: false,
            full_interval: seconds(random.u64(15..=50)),
            full_size: u64::MAX,
            file_size: if faults.small_files { 150 } else { FILE_SIZE },
            auth_interval: AUTH_INTERVAL,
            full: false,
            once: false,
            on_history_change: OnHistoryChange::Follow,
            keep: None,
            keep_for: faults.pruning.then(|| seconds(random.u64(10..=50))),
            incident_period: seconds(3600),
            timeout: seconds(5),
            temporary,
        };
        let host =
            FakeHost { name: "", store: MemoryStore::new(random.fork()), started: log.started };
        Self {
            faults,
            acknowledged: vec![host.now()],
            host,
            reader: BackupKeyring::for_reading(keys::identities(&settings.temporary, keys::COUNT)),
            settings,
            keys: faults.encrypted_from_start.into(),
            services: Vec::new(),
            first_revision: 0,
            world: world.into(),
            production: 0,
            single_run: None,
            random,
            log,
        }
    }

    pub(super) fn production(&self) -> History {
        self.world.histories.borrow()[self.production].clone()
    }

    async fn play(&mut self) -> Result<(), String> {
        self.host.store.bucket().outage_error =
            self.faults.missing_bucket.then_some(missing_bucket);
        self.host.store.bucket().snapshot_time = Duration::from_secs(self.random.u64(..15));
        self.add_service("first", vec![0, 1, 2]);
        // Nothing can be expected before there is a backup. The writes in between still count.
        while self.services[0].recorder.report().stored.is_none() {
            self.pass_second().await;
            if self.first_revision == 0 {
                self.first_revision = self.production().revision();
            }
        }
        if self.faults.second_recorder {
            self.add_service("second", vec![2, 0, 1]);
        }
        for _ in 0..FAULTY_SECONDS {
            self.inject();
            self.pass_second().await;
            if self.faults.long_outages && self.random.u8(..60) == 0 {
                self.pass_long_outage().await;
            }
        }
        self.heal();
        if let Some(single_run) = self.single_run.take() {
            while !single_run.is_finished() {
                self.pass_second().await;
            }
            single_run.await.unwrap()?;
        }
        let healed = self.host.now();
        for _ in 0..RECOVERY_SECONDS {
            self.pass_second().await;
            if oracle::has_settled(self, healed) {
                break;
            }
        }
        // The last writes need time to be stored.
        sleep(2 * self.settings.interval + Duration::from_secs(1)).await;
        Ok(())
    }

    async fn pass_long_outage(&mut self) {
        self.log.note("the storage is down for a long time");
        self.host.store.bucket().is_down = true;
        for second in 0..self.random.u32(60..180) {
            if self.faults.restarts && second % 20 == 10 {
                self.restart_members();
            }
            self.pass_second().await;
        }
        self.host.store.bucket().is_down = false;
        if self.faults.second_recorder {
            let name = self.services[self.random.usize(..2)].name;
            self.log.note(&format!("the storage is back, but not for {name}"));
            self.host.store.bucket().cut_off = Some(name);
            for _ in 0..self.random.u32(..60) {
                self.pass_second().await;
            }
            self.host.store.bucket().cut_off = None;
        }
    }

    pub(super) fn restart_members(&self) {
        self.log.note("the members restart");
        for member in 0..DRILL {
            let history = self.world.endpoints.borrow()[member].history;
            self.world.serve(member, history);
        }
    }

    /// Writes to every cluster, and restarts the recorders that have exited.
    async fn pass_second(&mut self) {
        let before = self.random.u64(..1000);
        sleep(Duration::from_millis(before)).await;
        for (index, history) in self.world.histories.borrow_mut().iter_mut().enumerate() {
            if self.random.u8(..8) == 0 {
                let revision = history.revision() - self.random.i64(0..5);
                history.compacted = history.compacted.max(if revision > 1 { revision } else { -1 });
            } else if self.random.u8(..4) > 0 {
                let value = (self.random.u8(..5) > 0).then(|| self.random.u64(..));
                history.write(&self.random.u8(..6).to_string(), value);
                if index == self.production {
                    self.acknowledged.push(self.host.now());
                }
            }
        }
        self.world.changed.notify_waiters();
        sleep(Duration::from_millis(1000 - before)).await;
        for index in 0..self.services.len() {
            let service = &mut self.services[index];
            service.note_buffered();
            if service.process.is_finished()
                && *service.restart_at.get_or_insert(Instant::now() + RESTART_DELAY)
                    <= Instant::now()
            {
                let outcome = (&mut service.process).await;
                assert!(!outcome.is_err_and(|error| error.is_panic()), "a recorder panicked");
                let name = service.name;
                let endpoints = service.endpoints.clone();
                let buffered = std::mem::take(&mut service.buffered);
                self.services[index] = Service { buffered, ..self.start(name, endpoints) };
            }
        }
    }

    pub(super) fn add_service(&mut self, name: &'static str, endpoints: Vec<usize>) {
        let service = self.start(name, endpoints);
        self.services.push(service);
    }

    fn recorder(
        &self,
        name: &'static str,
        settings: RecorderSettings,
    ) -> (Rc<BackupRecorder>, Log) {
        let log = Log { source: name, ..self.log.clone() };
        let host = Box::new(FakeHost { name, ..self.host.clone() });
        let store = self.host.store.clone();
        let keyring = keys::keyring(&settings.temporary, self.keys);
        (BackupRecorder::on(host, store, keyring, settings, Box::new(log.clone())), log)
    }

    /// Starts `--once`. The task returns whether that succeeded, and fails if a success was false.
    pub(super) fn start_once(
        &self,
        full: bool,
        stop: impl Future<Output = ()> + 'static,
    ) -> JoinHandle<Result<bool, String>> {
        let (recorder, log) =
            self.recorder("once", RecorderSettings { once: true, full, ..self.settings.clone() });
        let cluster = FakeCluster { world: self.world.clone(), endpoints: vec![0, 1, 2] };
        let store = self.host.store.clone();
        let revision =
            if self.faults.can_change_history() { 0 } else { self.production().revision() };
        let snapshot_since = if full { self.host.now() } else { BackupTime(0) };
        spawn_local(async move {
            let result = recorder.record(cluster, stop.boxed_local()).await;
            log.note(&format!("exits: {result:?}"));
            let Ok(Some(_)) = result else { return Ok(false) };
            oracle::check_once(&store.copy(), revision, snapshot_since).map(|()| true)
        })
    }

    fn start(&self, name: &'static str, endpoints: Vec<usize>) -> Service {
        let (recorder, log) = self.recorder(name, self.settings.clone());
        let cluster = FakeCluster { world: self.world.clone(), endpoints: endpoints.clone() };
        let running = recorder.clone();
        let process = spawn_local(async move {
            let error = running.record(cluster, pending().boxed_local()).await.unwrap_err();
            log.note(&format!("exits: {error}"));
        });
        Service { name, endpoints, recorder, process, restart_at: None, buffered: BTreeSet::new() }
    }

    /// Adds a copy of production as a restore of a recent revision has it.
    fn copy_production(&mut self) -> usize {
        let production = self.production();
        let revision = (production.revision() - self.random.i64(0..12)).max(2);
        self.log.note(&format!("revision {revision} of {} is restored", production.revision()));
        self.add_history(production.restored(revision))
    }

    pub(super) fn add_history(&self, history: History) -> usize {
        let mut histories = self.world.histories.borrow_mut();
        histories.push(history);
        histories.len() - 1
    }

    fn inject(&mut self) {
        let Self { faults, .. } = *self;
        let member = self.random.usize(..DRILL);
        // At most one member is a stray, so that the other two are the cluster.
        let is_whole = self.world.endpoints.borrow()[..DRILL]
            .iter()
            .all(|endpoint| endpoint.history.is_none_or(|history| history == self.production));
        let service = self.random.usize(..self.services.len());
        let store = self.host.store.clone();
        let event = match self.random.u8(..60) {
            0 | 1 => {
                self.world.histories.borrow_mut()[self.production].auth += 1;
                "the auth settings change"
            }
            2 => {
                self.services[service].recorder.request_snapshot();
                return;
            }
            3 | 4 => {
                store.bucket().snapshot_time = Duration::from_secs(self.random.u64(..25));
                "the time of an upload changes"
            }
            5 | 6 if faults.storage_errors => {
                store.bucket().is_down = true;
                "the storage is down"
            }
            7 | 8 if faults.storage_errors => {
                store.bucket().failure_rate = 25;
                "the storage loses requests and replies"
            }
            9 if faults.storage_errors => {
                store.bucket().rejects_snapshots = true;
                "the storage rejects snapshots"
            }
            10..=13 if faults.partitions => {
                self.world.serve(member, None);
                "a member is cut off"
            }
            14 | 15 if faults.kills => {
                self.services[service].kill();
                "a recorder is killed"
            }
            16 | 17 if faults.wiped_member && is_whole => {
                let empty = self.add_history(History::new(2));
                self.world.serve(member, Some(empty));
                "a member is wiped"
            }
            18 | 19 if faults.damaged_member => {
                self.world.endpoints.borrow_mut()[0].is_damaged = true;
                "a value is damaged"
            }
            20 | 21 if faults.copied_member && is_whole => {
                let copy = self.copy_production();
                self.world.serve(member, Some(copy));
                "a member is replaced by a copy"
            }
            22 if faults.rollbacks => {
                self.production = self.copy_production();
                let revision = self.production().revision();
                self.acknowledged.truncate(revision as usize - 1);
                (0..DRILL).for_each(|member| self.world.serve(member, Some(self.production)));
                "production is rolled back"
            }
            23 | 24 if faults.drill && self.services.iter().all(|it| it.name != "drill") => {
                let copy = self.copy_production();
                self.world.histories.borrow_mut()[copy].write("drill", Some(1));
                self.world.serve(DRILL, Some(copy));
                self.add_service("drill", vec![DRILL]);
                "a drill begins"
            }
            25..=29 => return self.heal(),
            30 | 31 if faults.key_changes && self.keys < keys::COUNT => {
                self.keys += 1;
                self.services[service].kill();
                "a recorder gets a new key"
            }
            32 | 33 if faults.restarts => return self.restart_members(),
            34..=36 if faults.single_runs && self.single_run.is_none() => {
                self.single_run = Some(self.start_once(true, pending()));
                "--once --full starts"
            }
            _ => return,
        };
        self.log.note(&format!("{event} (member {member}, recorder {service})"));
    }

    fn heal(&mut self) {
        self.log.note("the members and the storage are repaired");
        let mut bucket = self.host.store.bucket();
        bucket.is_down = false;
        bucket.rejects_snapshots = false;
        bucket.failure_rate = 0;
        for member in 0..DRILL {
            if self.world.endpoints.borrow()[member].history != Some(self.production) {
                self.world.serve(member, Some(self.production));
            }
        }
    }

    /// Returns what production's recorders report. A process that has exited reports nothing.
    pub(super) fn own_reports(&self) -> impl Iterator<Item = RecorderReport> {
        let running = self.services.iter().filter(|service| !service.process.is_finished());
        running.filter(|service| service.name != "drill").map(|service| service.recorder.report())
    }
}
