//! Opening a database while another process commits to it.

use std::fs::{File, OpenOptions};
use std::os::unix::fs::FileExt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use etcdkit::bolt::Error as BoltError;
use etcdkit::inspect::{
    OpenError, Opening, database_path, with_database, with_image, with_steady_database,
};
use rustix::fs::{FlockOperation, flock};

use crate::support::bolt_builder::{self, Builder, PAGE};
use crate::support::fixtures::bolt_fixture;
use crate::support::stop_flag::SetOnDrop;

/// Appends a `key` bucket in which every value is `number`, and returns the root page.
fn generation(builder: &mut Builder, number: u32) -> u64 {
    let rows = (0..200u32).map(|n| (n.to_be_bytes().to_vec(), number.to_be_bytes().to_vec()));
    builder.buckets(&[(b"key".to_vec(), rows.collect())].into(), 8)
}

/// Writes a database with space for two transactions. Like bbolt, each commit reuses the pages that
/// the previous commit freed.
struct Writer {
    file: File,
    pages: u64,
}

impl Writer {
    fn create(path: &std::path::Path) -> Self {
        let mut builder = Builder::new();
        let root = generation(&mut builder, 0);
        let pages = builder.hwm() - 2;
        generation(&mut builder, 1);
        builder.meta(0, root, u64::MAX, 2 + 2 * pages);
        std::fs::write(path, &builder.pages).unwrap();
        let file = OpenOptions::new().read(true).write(true).open(path).unwrap();
        flock(&file, FlockOperation::NonBlockingLockExclusive).unwrap();
        Self { file, pages }
    }

    /// Commits transaction `txid`. It writes the data pages before the meta page.
    fn commit(&self, txid: u64) {
        let mut builder = Builder::new();
        let base = 2 + (txid % 2) * self.pages;
        builder.pages.resize(usize::try_from(base).unwrap() * PAGE, 0);
        let root = generation(&mut builder, u32::try_from(txid).unwrap());
        let at = usize::try_from(base).unwrap() * PAGE;
        self.file.write_all_at(&builder.pages[at..], base * PAGE as u64).unwrap();
        let meta = bolt_builder::meta(txid, root, u64::MAX, 2 + 2 * self.pages);
        self.file.write_all_at(&meta, (txid % 2) * PAGE as u64).unwrap();
    }
}

/// Returns the number that all values hold, or `u32::MAX` if they differ. Sleeps for `pause`
/// halfway through the read.
fn read_number(db: &etcdkit::inspect::Database<'_>, pause: Duration) -> Result<u32, OpenError> {
    let tx = db.tx();
    let Some(bucket) = tx.bucket(b"key")? else { return Ok(u32::MAX) };
    let mut seen = Vec::new();
    let mut cursor = bucket.cursor();
    cursor.first()?;
    while let Some(entry) = cursor.entry()? {
        seen.push(u32::from_be_bytes(entry.value.try_into().unwrap_or_default()));
        cursor.forward()?;
        if seen.len() == 100 {
            std::thread::sleep(pause);
        }
    }
    seen.sort_unstable();
    seen.dedup();
    // Different values mean a torn read, which the caller must never receive.
    if seen.len() == 1 { Ok(seen[0]) } else { Ok(u32::MAX) }
}

#[test]
fn concurrent_read_sees_one_transaction_or_reports_busy() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("db");
    let writer = Writer::create(&path);
    let (stop, opening) = (AtomicBool::new(false), Opening::default());
    let (mut reads, mut busy) = (0, 0);
    std::thread::scope(|threads| {
        let _stop = SetOnDrop(&stop);
        threads.spawn(|| {
            let mut txid = 1;
            while !stop.load(Ordering::Relaxed) {
                writer.commit(txid);
                txid += 1;
                std::thread::sleep(Duration::from_micros(300));
            }
        });
        for round in 0..60 {
            let no_mmap = round % 2 == 1;
            let opening = Opening { no_mmap, temporary: dir.path().into(), ..opening.clone() };
            let result = if round % 3 == 0 {
                with_steady_database(&path, &opening, |db| read_number(db, Duration::ZERO))
            } else {
                with_database(&path, &opening, |db| read_number(db, Duration::from_micros(200)))
            };
            match result {
                Ok(number) => {
                    assert_ne!(number, u32::MAX, "a torn read was returned");
                    reads += 1;
                }
                Err(OpenError::Busy { .. }) => busy += 1,
                Err(error) => panic!("{error}"),
            }
        }
    });
    assert!(reads + busy == 60 && reads > 0, "{reads} reads, {busy} times busy");
    let left: Vec<_> = std::fs::read_dir(dir.path()).unwrap().collect();
    assert_eq!(left.len(), 1, "a copy was left behind");
}

#[test]
fn read_that_is_always_overtaken_reports_busy() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("db");
    let writer = Writer::create(&path);
    let mut txid = 0;
    let result: Result<(), OpenError> = with_database(&path, &Opening::default(), |db| {
        txid += 1;
        writer.commit(txid);
        assert!(db.live);
        Ok(())
    });
    let error = result.unwrap_err().to_string();
    assert!(
        error.contains("in use by a writer") && error.contains("ekctl snapshot save"),
        "{error}"
    );
    assert_eq!(txid, 5);
    // An error is discarded too, because the concurrent commit may have caused it.
    let result: Result<(), OpenError> = with_image(&path, &Opening::default(), |_, _| {
        txid += 1;
        writer.commit(txid);
        Err(BoltError::Empty { file: "db".into() }.into())
    });
    assert!(matches!(result, Err(OpenError::Busy { .. })));
}

#[test]
fn lock_timeout_reports_the_locked_file() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("db");
    let writer = Writer::create(&path);
    let opening = Opening { timeout: Some(Duration::from_millis(60)), ..Opening::default() };
    let result = with_database(&path, &opening, |db| read_number(db, Duration::ZERO));
    assert_eq!(
        result.unwrap_err().to_string(),
        format!("{}: locked by another process", path.display())
    );
    // Closing the file is not enough, because another test's child process may have inherited it.
    flock(&writer.file, FlockOperation::Unlock).unwrap();
    assert_eq!(with_database(&path, &opening, |db| read_number(db, Duration::ZERO)).unwrap(), 0);
}

#[test]
fn directory_file_and_snapshot_open_without_changes() {
    let dir = tempfile::tempdir().unwrap();
    let snap = dir.path().join("member").join("snap");
    std::fs::create_dir_all(&snap).unwrap();
    let source = bolt_fixture("compacted-3.6.14.snapshot.db");
    let bytes = std::fs::read(&source).unwrap();
    std::fs::write(snap.join("db"), &bytes[..bytes.len() - 32]).unwrap();
    assert_eq!(database_path(dir.path()), snap.join("db"));
    let before = std::fs::metadata(snap.join("db")).unwrap().modified().unwrap();
    for (path, trailer) in [(dir.path(), false), (&snap.join("db"), false), (&source, true)] {
        let found = with_database(path, &Opening::default(), |db| {
            Ok::<_, OpenError>((db.trailer.is_some(), db.live, db.tx().buckets()?.len()))
        });
        assert_eq!(found.unwrap(), (trailer, false, 10));
    }
    assert_eq!(std::fs::metadata(snap.join("db")).unwrap().modified().unwrap(), before);
    assert_eq!(std::fs::read(snap.join("db")).unwrap(), &bytes[..bytes.len() - 32]);
}
