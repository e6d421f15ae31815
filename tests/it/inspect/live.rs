//! Reads of a database while a writer appends and compacts as etcd does.

use std::path::Path;

use etcdkit::bolt::check::check;
use etcdkit::disk::OnDisk;
use etcdkit::inspect::db::database_hash;
use etcdkit::inspect::{OpenError, Opening, with_database, with_steady_database};
use etcdkit::mvcc::Revision;
use etcdkit::testing::bolt::{Db, Options};

/// Writes as etcd does, and holds the database lock.
struct Writer {
    db: Db,
    revision: i64,
}

impl Writer {
    /// Creates a `key` bucket with three levels of pages.
    fn create(path: &Path) -> Self {
        let options = Options { create: Some(0o600), ..Options::default() };
        let mut writer =
            Self { db: Db::open(&OnDisk::default(), path, &options).unwrap(), revision: 0 };
        writer.append(2000);
        writer
    }

    /// Commits new rows, and rewrites a bucket that spans several pages.
    fn append(&mut self, rows: usize) {
        let mut tx = self.db.begin().unwrap();
        let [key, lease, _] =
            ["key", "lease", "meta"].map(|name| tx.bucket_or_create(name.as_bytes()).unwrap());
        for _ in 0..rows {
            self.revision += 1;
            tx.put(key, &Revision::new(self.revision, 0).encode(), &[7; 300]).unwrap();
            tx.put(lease, &(self.revision % 400).to_be_bytes(), &self.revision.to_be_bytes())
                .unwrap();
        }
        tx.commit().unwrap();
    }

    fn delete_old_rows(&mut self, record_compaction: bool) {
        let mut tx = self.db.begin().unwrap();
        let [key, meta] = ["key", "meta"].map(|name| tx.bucket_or_create(name.as_bytes()).unwrap());
        for revision in (1..1000).step_by(2) {
            tx.delete(key, &Revision::new(revision, 0).encode()).unwrap();
        }
        if record_compaction {
            for mark in ["scheduledCompactRev", "finishedCompactRev"] {
                tx.put(meta, mark.as_bytes(), &Revision::new(1000, 0).encode()).unwrap();
            }
        }
        tx.commit().unwrap();
    }

    fn hash(&mut self) -> u32 {
        database_hash(&self.db.snapshot().unwrap().tx()).unwrap()
    }
}

#[test]
fn appends_do_not_disturb_a_read() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("db");
    let mut writer = Writer::create(&path);
    for no_mmap in [false, true] {
        let expected = writer.hash();
        let found = with_database(&path, &Opening { no_mmap, ..Opening::default() }, |database| {
            (0..6).for_each(|_| writer.append(150));
            assert!(check(database.reader().image())?.findings.is_empty());
            Ok::<_, OpenError>(database_hash(&database.tx())?)
        });
        assert_eq!(found.unwrap(), expected);
    }
}

#[test]
fn deleting_old_rows_restarts_the_read() {
    for record_compaction in [true, false] {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("db");
        let (mut writer, mut attempts) = (Writer::create(&path), 0);
        let found = with_database(&path, &Opening::default(), |database| {
            attempts += 1;
            if attempts == 1 {
                writer.delete_old_rows(record_compaction);
                (0..3).for_each(|_| writer.append(150));
            }
            Ok::<_, OpenError>(database_hash(&database.tx())?)
        });
        assert_eq!((found.unwrap(), attempts), (writer.hash(), 2));
    }
}

#[test]
fn copy_under_concurrent_appends_is_one_commit() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("db");
    let mut writer = Writer::create(&path);
    let thread = std::thread::spawn(move || {
        let mut committed = vec![writer.hash()];
        for _ in 0..40 {
            writer.append(20);
            committed.push(writer.hash());
        }
        committed
    });
    let mut seen = Vec::new();
    while seen.is_empty() || !thread.is_finished() {
        let hash = with_steady_database(&path, &Opening::default(), |database| {
            Ok::<_, OpenError>(database_hash(&database.tx())?)
        });
        seen.push(hash.unwrap());
    }
    let committed = thread.join().unwrap();
    assert!(seen.iter().all(|hash| committed.contains(hash)));
}
