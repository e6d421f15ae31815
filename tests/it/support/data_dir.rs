//! Creates small data directories, and appends entries to their WALs.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use etcdkit::disk::{OnDisk, Storage};
use etcdkit::pb::raftpb::HardState;
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::ServerOptions;
use etcdkit::testing::wal::{self, Entry, EntryKind, Start};

use super::node::{options, put, serve};
use super::runtime::block_on;

/// Returns the options for a data directory with small files.
pub(crate) fn small_options(dir: &Path, release: Release) -> ServerOptions {
    let mut options = options(dir);
    options.new.release = release;
    options.segment_bytes = 1 << 17;
    options.bolt.headroom = 0;
    options
}

/// Creates a data directory with small files, on which a server has made one put.
pub(crate) fn new_directory(release: Release) -> (tempfile::TempDir, ServerOptions) {
    let dir = tempfile::tempdir().unwrap();
    let options = small_options(dir.path(), release);
    serve_puts(&options, 1);
    (dir, options)
}

pub(crate) fn disk() -> Arc<dyn Storage> {
    Arc::new(OnDisk::default())
}

/// Starts a server, makes `puts` puts, and stops it. Returns the last Raft index.
pub(crate) fn serve_puts(options: &ServerOptions, puts: usize) -> u64 {
    let (node, running) = serve(options);
    for number in 0..puts {
        block_on(node.propose(put(&format!("key-{number}"), &"v".repeat(2000)))).unwrap();
    }
    let last = node.status().raft_index;
    drop(node);
    running.stop().unwrap();
    last
}

pub(crate) fn db_of(options: &ServerOptions) -> PathBuf {
    options.data_dir.join("member/snap/db")
}

pub(crate) fn wal_of(options: &ServerOptions) -> PathBuf {
    options.data_dir.join("member/wal")
}

pub(crate) fn segment(options: &ServerOptions) -> PathBuf {
    wal_of(options).join("0000000000000000-0000000000000000.wal")
}

/// Appends committed entries to the WAL of a stopped server, and returns the last index.
pub(crate) fn append(
    options: &ServerOptions,
    release: Release,
    kind: EntryKind,
    data: &[&[u8]],
) -> u64 {
    write(options, release, kind, data, true)
}

/// Like [`append`], but writes the hard state that commits the entries only if `committed` is set.
pub(crate) fn write(
    options: &ServerOptions,
    release: Release,
    kind: EntryKind,
    data: &[&[u8]],
    committed: bool,
) -> u64 {
    let wal_options = wal::Options {
        ahead: wal::Preallocation::Never,
        segment_bytes: options.segment_bytes,
        ..wal::Options::new(release)
    };
    let mut opened =
        wal::open(&disk(), &wal_of(options), Start::default(), 0, &wal_options).unwrap();
    let last = opened.summary.last_index.unwrap();
    let entries = (last + 1..).zip(data).map(|(index, data)| Entry {
        kind,
        term: 2,
        index,
        data: Some(data),
    });
    let last = last + data.len() as u64;
    let state = HardState { commit: Some(last), ..opened.summary.hard_state };
    opened.writer.append(entries, Some(state).filter(|_| committed)).unwrap();
    opened.writer.flush().unwrap();
    last
}

pub(crate) fn hard_state(term: u64, vote: u64, commit: u64) -> HardState {
    HardState { term: Some(term), vote: Some(vote), commit: Some(commit) }
}
