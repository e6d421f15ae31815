//! A disk snapshot must follow the entry that lowers the cluster version. Otherwise the older etcd
//! replays the newer version's entry, and panics.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Instant;

use etcdkit::schema::Version;
use etcdkit::testing::disk::{OnDisk, Unsynced};
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::{
    ClusterChange, DowngradeChange, RunState, ServerNode, ServerOptions, WriteProposal,
    WriteRequest, WriteThreads, start,
};

use crate::server::recover::last_snapshot;
use crate::support::data_dir::{disk, new_directory, serve_puts};
use crate::support::faulty_fs::{Action, FaultInjector, is_wal, with_faults};
use crate::support::node::{put, serve};
use crate::support::process::eventually;
use crate::support::runtime::block_on;

/// While closed, blocks each fsync of a matching file.
#[derive(Debug)]
struct SyncGate {
    matches: fn(&Path) -> bool,
    closed: AtomicBool,
    blocked: AtomicUsize,
}

impl SyncGate {
    fn new(matches: fn(&Path) -> bool) -> Arc<Self> {
        Arc::new(Self { matches, closed: AtomicBool::new(false), blocked: AtomicUsize::new(0) })
    }

    fn set_closed(&self, closed: bool) {
        self.closed.store(closed, Ordering::SeqCst);
    }

    fn wait_until_blocked(&self) {
        eventually("an fsync is blocked", || self.blocked.load(Ordering::SeqCst) > 0);
    }

    fn serve(self: &Arc<Self>, options: &ServerOptions) -> (ServerNode, WriteThreads) {
        let storage = with_faults(Arc::new(Unsynced(OnDisk::default())), self.clone());
        start(&storage, options).unwrap().run(storage).unwrap()
    }
}

impl FaultInjector for SyncGate {
    fn sync(&self, path: &Path) -> Action {
        if (self.matches)(path) && self.closed.load(Ordering::SeqCst) {
            self.blocked.fetch_add(1, Ordering::SeqCst);
            eventually("the gate opens", || !self.closed.load(Ordering::SeqCst));
        }
        Action::Through
    }
}

fn wait_for_snap_file(options: &ServerOptions, index: u64) {
    let suffix = format!("{index:016x}.snap");
    eventually("an idle server writes the snapshot", || {
        let names = std::fs::read_dir(options.data_dir.join("member/snap")).unwrap();
        names.map(|it| it.unwrap().file_name()).any(|it| it.to_string_lossy().ends_with(&suffix))
    });
}

fn enable_downgrade(node: &ServerNode) {
    block_on(node.downgrade(DowngradeChange::Enable("3.6".into()))).unwrap();
}

fn is_downgraded(node: &ServerNode) -> bool {
    node.status().cluster_version == Some(Version::new(3, 6, 0))
}

#[test]
fn downgrade_during_a_snapshot_forces_another() {
    let (_dir, mut options) = new_directory(Release::V3_7);
    options.snapshot_count = Some(20);
    let gate = SyncGate::new(|path| path.to_string_lossy().contains("snap/tmp-"));
    let (node, running) = gate.serve(&options);
    gate.set_closed(true);
    for _ in 0..21 {
        block_on(node.propose(put("a", "1"))).unwrap();
    }
    gate.wait_until_blocked();
    enable_downgrade(&node);
    eventually("the version changes", || is_downgraded(&node));
    gate.set_closed(false);
    let index = node.status().raft_index;
    wait_for_snap_file(&options, index);
    running.stop().unwrap();
    assert_eq!(last_snapshot(&options), index);
}

#[test]
fn version_change_that_is_queued_at_shutdown_gets_its_snapshot() {
    let (_dir, options) = new_directory(Release::V3_7);
    let gate = SyncGate::new(is_wal);
    let (node, running) = gate.serve(&options);
    enable_downgrade(&node);
    gate.set_closed(true);
    gate.wait_until_blocked();
    let stopping = std::thread::spawn(move || running.stop());
    // The apply thread now sees the shutdown before it sees the entry.
    eventually("shutdown begins", || node.run_state() == RunState::Stopping);
    gate.set_closed(false);
    stopping.join().unwrap().unwrap();
    assert!(is_downgraded(&node));
    assert_eq!(last_snapshot(&options), node.status().raft_index);
}

/// This order occurs if the version is proposed while the cancellation is being written.
#[test]
fn version_change_after_a_cancellation_gets_its_snapshot() {
    let (_dir, options) = new_directory(Release::V3_7);
    let (node, running) = serve(&options);
    let target = Version::new(3, 6, 0);
    for change in [
        ClusterChange::Downgrade(Some(target.clone())),
        ClusterChange::Downgrade(None),
        ClusterChange::Version(target),
    ] {
        block_on(node.propose(WriteRequest::Cluster(Box::new(change)))).unwrap();
    }
    running.stop().unwrap();
    assert_eq!(last_snapshot(&options), node.status().raft_index);
}

/// Applies `changes` and stops as a killed server does, without a snapshot. The database holds the
/// changes only if `commit` is set. Returns the last index.
fn apply_and_crash(options: &ServerOptions, changes: &[ClusterChange], commit: bool) -> u64 {
    let mut parts = start(&disk(), options).unwrap();
    let release = parts.state.release();
    let proposals = changes.iter().zip(1..).map(|(change, id)| {
        WriteProposal::new(WriteRequest::Cluster(Box::new(change.clone())), id, release, None)
    });
    parts.step(proposals.collect(), Instant::now()).unwrap();
    if commit {
        parts.commit().unwrap();
    }
    parts.persister.last_index()
}

#[test]
fn restart_writes_the_snapshot_that_a_crash_prevented() {
    for release in [Release::V3_6, Release::V3_7] {
        let target = Version::new(3, release.minor() - 1, 0);
        let changes = [
            ClusterChange::Downgrade(Some(target.clone())),
            ClusterChange::Version(target),
            ClusterChange::Downgrade(None),
        ];
        for (count, commit) in [(2, false), (2, true), (3, true)] {
            let case = format!("{release:?}, {count} changes, commit: {commit}");
            let (_dir, options) = new_directory(release);
            let index = apply_and_crash(&options, &changes[..count], commit);
            assert_eq!(last_snapshot(&options), 0, "{case}");
            serve_puts(&options, 0);
            let snapshot = last_snapshot(&options);
            assert!(snapshot > index, "{case}");
            serve_puts(&options, 0);
            assert_eq!(last_snapshot(&options), snapshot, "one snapshot is enough: {case}");
        }
    }
}

/// The defragmentation commits all rows, so no commit timer wakes the apply thread.
#[test]
fn idle_server_writes_the_missing_snapshot_after_a_startup_defragmentation() {
    let (_dir, mut options) = new_directory(Release::V3_7);
    let target = Version::new(3, 6, 0);
    let changes = [ClusterChange::Downgrade(Some(target.clone())), ClusterChange::Version(target)];
    apply_and_crash(&options, &changes, true);
    options.defrag_from = Some(0);
    let (node, running) = serve(&options);
    wait_for_snap_file(&options, node.status().raft_index);
    running.stop().unwrap();
}

/// The entry that enables the downgrade is then older than the snapshot.
#[test]
fn restart_replaces_a_snapshot_from_just_before_the_version_change() {
    let (_dir, mut options) = new_directory(Release::V3_7);
    let target = Version::new(3, 6, 0);
    apply_and_crash(&options, &[ClusterChange::Downgrade(Some(target.clone()))], true);
    options.snapshot_count = Some(1);
    assert!(start(&disk(), &options).unwrap().snapshot(&*disk(), 0).unwrap());
    options.snapshot_count = None;
    let index = apply_and_crash(&options, &[ClusterChange::Version(target)], true);
    serve_puts(&options, 0);
    assert!(last_snapshot(&options) > index);
}

#[test]
fn restart_without_a_downgrade_writes_no_snapshot() {
    for release in [Release::V3_5, Release::V3_6, Release::V3_7] {
        let (_dir, options) = new_directory(release);
        serve_puts(&options, 1);
        assert_eq!(last_snapshot(&options), 0, "{release:?}");
    }
}
