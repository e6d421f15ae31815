//! A temporary directory with a data directory to damage, and the commands to run on it.

use std::fs::File;
use std::path::{Path, PathBuf};

use base64::prelude::{BASE64_STANDARD, Engine};
use etcdkit::pb::etcdserverpb::compare::{CompareTarget, TargetUnion};
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::{
    CompactionRequest, Compare, LeaseGrantRequest, LeaseRevokeRequest, PutRequest, RequestOp,
    TxnRequest,
};
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::WriteRequest;
use serde_json::Value;

use crate::support::data_dir::small_options;
use crate::support::files::{copy_dir, edit_file, files};
use crate::support::fixtures::fixture;
use crate::support::node::serve;
use crate::support::requests;
use crate::support::runtime::block_on;
use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;
use crate::support::wal_records::{
    Record, RewrittenWal, entry_position, purge, snapshot_record, term_of,
};

pub(super) const DB: &str = "data/member/snap/db";
pub(super) const WAL: &str = "data/member/wal/0000000000000000-0000000000000000.wal";
pub(super) const PAGE: usize = 4096;

pub(super) struct Workspace(tempfile::TempDir);

impl Workspace {
    /// Copies a data directory to `data`.
    pub(super) fn copy_of(source: &Path) -> Self {
        let workspace = Self(tempfile::tempdir().unwrap());
        copy_dir(source, &workspace.path("data"));
        workspace
    }

    pub(super) fn fixture(name: &str) -> Self {
        Self::copy_of(&fixture(name))
    }

    /// Copies a fixture to a directory whose parents every user can enter, unlike some `TMPDIR`s.
    #[cfg(target_os = "linux")]
    pub(super) fn public_fixture(name: &str) -> Self {
        let workspace = Self(tempfile::tempdir_in("/tmp").unwrap());
        copy_dir(&fixture(name), &workspace.path("data"));
        workspace
    }

    /// Unpacks an archive of `tests/fixtures/recovery`, which has a directory `data`.
    pub(super) fn archived(name: &str) -> Self {
        let workspace = Self(tempfile::tempdir().unwrap());
        let file = File::open(fixture(&format!("recovery/{name}.tar.zst"))).unwrap();
        tar::Archive::new(zstd::Decoder::new(file).unwrap()).unpack(workspace.0.path()).unwrap();
        workspace
    }

    /// Runs a server that takes these requests.
    pub(super) fn serving(requests: impl IntoIterator<Item = WriteRequest>) -> Self {
        let workspace = Self(tempfile::tempdir().unwrap());
        workspace.serve(requests);
        workspace
    }

    /// Restarts the server for more requests. Returns the index of its last entry.
    pub(super) fn serve(&self, requests: impl IntoIterator<Item = WriteRequest>) -> u64 {
        let (node, running) = serve(&small_options(self.0.path(), Release::V3_7));
        for request in requests {
            block_on(node.propose(request)).unwrap();
        }
        block_on(node.compaction(node.view().compacted())).unwrap();
        let last = node.status().raft_index;
        drop(node);
        running.stop().unwrap();
        last
    }

    /// Creates a directory with conditional transactions, leases, range deletes and a compaction
    /// at revision 60. Each value starts with `value-N-`, where N counts from 0 to 199.
    pub(super) fn mixed_workload() -> Self {
        let mut requests = Vec::new();
        for step in 0..200_i64 {
            let lease = 1 + step / 50;
            if step % 50 == 0 {
                requests.push(WriteRequest::LeaseGrant(LeaseGrantRequest { id: lease, ttl: 9000 }));
            }
            let key =
                if step % 2 == 0 { format!("once/{step:03}") } else { format!("hot/{}", step % 7) };
            let put = PutRequest {
                key: key.into(),
                value: format!("value-{step}-{}", "x".repeat(200)).into(),
                lease: if step % 10 == 4 { lease } else { 0 },
                ..PutRequest::default()
            };
            requests.push(if step % 3 == 0 {
                guarded(0, WriteRequest::Put(put))
            } else {
                WriteRequest::Put(put)
            });
            requests.extend(match step {
                90 => Some(compact(60)),
                120 => Some(WriteRequest::LeaseRevoke(LeaseRevokeRequest { id: 1 })),
                30 => Some(delete("once/000", "once/010")),
                150 => Some(delete("once/050", "once/060")),
                _ => None,
            });
        }
        Self::serving(requests)
    }

    /// Returns a copy whose WAL starts after a snapshot at `index`.
    pub(super) fn purged(&self, index: u64) -> Self {
        self.rewritten(|records| {
            let term = term_of(records, index);
            purge(records, index);
            records.insert(2, snapshot_record(index, term));
        })
    }

    /// Returns a copy whose WAL skips from entry `left` to a snapshot at entry `returned`.
    pub(super) fn caught_up(&self, left: u64, returned: u64) -> Self {
        self.rewritten(|records| {
            let snapshot = snapshot_record(returned, term_of(records, returned));
            records.splice(
                entry_position(records, left + 1)..=entry_position(records, returned),
                [snapshot],
            );
        })
    }

    pub(super) fn rewritten(&self, change: impl FnOnce(&mut Vec<Record>)) -> Self {
        let copy = Self::copy_of(
            RewrittenWal::of(self.path("data").to_str().unwrap(), change).folder.path(),
        );
        // A real last segment ends in preallocated zeros.
        copy.edit(WAL, |wal| wal.extend([0; 512]));
        copy
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Locks the database and opens the WAL, so that this process looks like a running etcd.
    pub(super) fn lock_as_etcd(&self) -> [File; 2] {
        let files = [DB, WAL].map(|name| File::open(self.path(name)).unwrap());
        files[0].lock().unwrap();
        files
    }

    pub(super) fn edit(&self, file: &str, change: impl FnOnce(&mut Vec<u8>)) {
        edit_file(&self.path(file), change);
    }

    /// Calls `change` with each offset at which `pattern` occurs in a file.
    pub(super) fn edit_at(&self, file: &str, pattern: &[u8], change: impl Fn(&mut [u8], usize)) {
        self.edit(file, |bytes| {
            let offsets: Vec<_> =
                (0..bytes.len()).filter(|at| bytes[*at..].starts_with(pattern)).collect();
            assert!(!offsets.is_empty(), "{file} lacks {}", pattern.escape_ascii());
            for at in offsets {
                change(bytes, at);
            }
        });
    }

    /// Zeroes every database page that contains `pattern`, including free pages.
    pub(super) fn zero_pages_with(&self, pattern: &[u8]) {
        self.edit_at(DB, pattern, |bytes, at| bytes[at / PAGE * PAGE..][..PAGE].fill(0));
    }

    /// Runs a shell command with our binaries in `PATH`.
    pub(super) fn run(&self, line: &str) -> Outcome {
        bash_command(self.0.path(), line).output().unwrap().into()
    }

    #[track_caller]
    pub(super) fn expect(&self, code: i32, line: &str) -> Outcome {
        let outcome = self.run(line);
        assert_eq!(outcome.code, code, "{line}\n{}{}", outcome.stdout, outcome.stderr);
        outcome
    }

    #[track_caller]
    pub(super) fn json(&self, code: i32, line: &str) -> Value {
        serde_json::from_str(&self.expect(code, &format!("{line} -w json")).stdout).unwrap()
    }

    /// Returns all keys with their values, revisions and leases.
    #[track_caller]
    pub(super) fn keys(&self, arguments: &str) -> Value {
        self.json(0, &format!("ekutl get '' --from-key {arguments}"))["kvs"].take()
    }

    /// Salvages to `out.db`, checks that the result verifies, and returns the report.
    #[track_caller]
    pub(super) fn salvage(&self, code: i32, arguments: &str) -> Value {
        let before = files(&self.path("data"));
        let report = self.json(code, &format!("ekutl salvage {arguments} --out out.db"));
        assert!(before == files(&self.path("data")), "the input changed");
        self.expect(0, "ekutl verify out.db");
        report
    }
}

pub(super) fn pairs(keys: &Value) -> Vec<(&Value, &Value)> {
    keys.as_array().unwrap().iter().map(|kv| (&kv["key"], &kv["value"])).collect()
}

/// Returns the sorted keys of a list in a salvage report.
pub(super) fn listed(list: &Value) -> Vec<String> {
    let decode = |listed: &Value| BASE64_STANDARD.decode(listed["key"].as_str().unwrap()).unwrap();
    let keys = list["keys"].as_array().unwrap().iter().map(decode);
    let mut keys: Vec<_> = keys.map(|key| String::from_utf8(key).unwrap()).collect();
    keys.sort();
    keys
}

/// Makes a put or a delete conditional on the mod revision of its key.
pub(super) fn guarded(revision: i64, write: WriteRequest) -> WriteRequest {
    let (key, request) = match write {
        WriteRequest::Put(put) => (put.key.clone(), Request::RequestPut(put)),
        WriteRequest::DeleteRange(delete) => {
            (delete.key.clone(), Request::RequestDeleteRange(delete))
        }
        _ => panic!("expected a put or a delete"),
    };
    let compare = Compare {
        key,
        target: CompareTarget::Mod.into(),
        target_union: Some(TargetUnion::ModRevision(revision)),
        ..Compare::default()
    };
    let success = vec![RequestOp { request: Some(request) }];
    WriteRequest::Txn(Box::new(TxnRequest { compare: vec![compare], success, failure: Vec::new() }))
}

pub(super) fn delete(key: &'static str, end: &'static str) -> WriteRequest {
    WriteRequest::DeleteRange(requests::delete(key, end))
}

pub(super) fn compact(revision: i64) -> WriteRequest {
    WriteRequest::Compact(CompactionRequest { revision, physical: true })
}
