//! A reader whose output blocks lets a server start, and never prints mixed data.

use std::fs::File;
use std::io::Read;
use std::process::{Child, Stdio};

use super::sandbox::OfflineSandbox;
use crate::support::process::{Server, eventually};
use crate::support::sandbox::{EKD, Outcome};

/// Each prints much more than a pipe and the output buffer hold.
const READERS: [&str; 7] = [
    "ekutl get k --prefix data",
    "ekutl get k --prefix --replay data -w json",
    "ekutl export data",
    "ekutl grep old data",
    "ekutl history k --prefix --from-wal data -w json",
    "ekutl diff data --rev-a 1 --values",
    "ek-dump-db iterate-bucket data key --decode",
];

async fn put_all(sandbox: &OfflineSandbox, word: &str) -> Server {
    let mut server = Server::start(EKD.as_ref(), &sandbox.path("data"), &[]);
    for number in 0..12 {
        server.put(&format!("k{number:02}"), &format!("{word} {number:076}\n").repeat(600)).await;
    }
    server
}

/// A reader, with its normal result and with what it has printed so far.
struct BlockedReader {
    line: &'static str,
    child: Child,
    expected: Outcome,
    first_byte: [u8; 1],
}

impl BlockedReader {
    fn finish(self) -> (Outcome, Outcome) {
        let mut output = self.child.wait_with_output().unwrap();
        output.stdout.insert(0, self.first_byte[0]);
        (output.into(), self.expected)
    }
}

/// Starts every reader on a stopped member, and waits until the database can be locked for writing.
async fn block_readers() -> (OfflineSandbox, Vec<BlockedReader>, File) {
    let sandbox = OfflineSandbox::new();
    put_all(&sandbox, "old").await.stop();
    let start = |line| {
        let expected = sandbox.run(line);
        assert!(expected.stdout.len() > 400_000, "{line}: {expected:?}");
        let mut command = sandbox.command(line);
        let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let mut first_byte = [0];
        child.stdout.as_mut().unwrap().read_exact(&mut first_byte).unwrap();
        BlockedReader { line, child, expected, first_byte }
    };
    let readers = READERS.map(start).into();
    let database = File::open(sandbox.path("data/member/snap/db")).unwrap();
    eventually("the readers release their locks", || database.try_lock().is_ok());
    (sandbox, readers, database)
}

#[track_caller]
fn assert_stopped_early(readers: Vec<BlockedReader>) {
    for reader in readers {
        let line = reader.line;
        let (Outcome { code, stdout, stderr }, expected) = reader.finish();
        assert!(code == 2 && stderr.contains("db was opened for writing"), "{line}: {stderr}");
        assert!(stderr.contains("redirect its output to a file"), "{line}: {stderr}");
        assert!(expected.stdout.starts_with(&stdout) && stdout != expected.stdout, "{line}");
    }
}

#[tokio::test]
async fn reader_finishes_if_the_database_is_unchanged() {
    let (_sandbox, readers, database) = block_readers().await;
    database.unlock().unwrap();
    for reader in readers {
        let line = reader.line;
        let (found, expected) = reader.finish();
        assert_eq!(found.code, expected.code, "{line}: {}", found.stderr);
        assert!(found.stdout == expected.stdout, "{line}");
    }
}

#[tokio::test]
async fn reader_fails_if_a_writer_has_the_lock() {
    let (_sandbox, readers, _database) = block_readers().await;
    assert_stopped_early(readers);
}

#[tokio::test]
async fn reader_fails_if_a_server_has_run_meanwhile() {
    let (sandbox, readers, database) = block_readers().await;
    database.unlock().unwrap();
    put_all(&sandbox, "new").await.stop();
    assert_stopped_early(readers);
}
