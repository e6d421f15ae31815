//! Compares the rows with real etcd, and lists the WAL of a server that is writing.

use std::fs::{self, File};
use std::io::Read as _;
use std::os::unix::fs::FileExt as _;
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use super::rows::{self, Etcd};
use crate::support::etcd;
use crate::support::files::copy_dir;
use crate::support::fixtures::{copy_data_dir, read_fixture};
use crate::support::process::Server;
use crate::support::sandbox::{self, Outcome};
use crate::support::wal_records::SEGMENT;

/// Starts etcd on a copy of `input`. Returns its keys and values, or `None` if it never serves.
fn served_by(version: &str, input: &Path) -> Option<String> {
    let dir = tempfile::tempdir().unwrap();
    copy_dir(&input.join("member"), &dir.path().join("data/member"));
    let mut server = Server::start(&etcd::binary(version, "etcd"), &dir.path().join("data"), &[]);
    let deadline = Instant::now() + Duration::from_secs(20);
    while Instant::now() < deadline && server.child.try_wait().unwrap().is_none() {
        let mut get = sandbox::tool(dir.path(), "ekctl");
        get.args(["--endpoints", &server.endpoint, "--command-timeout=2s", "get", "", "--prefix"]);
        let outcome = Outcome::from(get.output().unwrap());
        if outcome.code == 0 {
            return Some(outcome.stdout);
        }
    }
    None
}

#[test]
#[ignore = "needs etcd 3.5 to 3.7, and waits for the servers that hang"]
fn manual_etcd_does_what_the_rows_record() {
    let dir = tempfile::tempdir().unwrap();
    let mut wrong = Vec::new();
    for row in rows::segments(dir.path()).into_iter().chain(rows::meta_pages(dir.path())) {
        let version = row.name.split('-').nth(1).unwrap();
        let expected = served_by(version, &row.source).unwrap();
        let outcome = match served_by(version, &row.input) {
            None => Etcd::Refuses,
            Some(keys) if keys == expected => Etcd::Serves,
            Some(_) => Etcd::Loses,
        };
        wrong.extend((outcome != row.etcd).then_some((row.name, outcome)));
    }
    assert_eq!(wrong, []);
}

/// The listing blocks on a full pipe, and the rest of the log is written meanwhile.
#[test]
fn listing_through_a_slow_pager_describes_one_moment() {
    let whole = read_fixture(&format!("data-3.6/member/wal/{SEGMENT}"));
    for (seed, flags) in
        [["--frames", "-wjson"], ["--all", "-wjson"], ["--raw", "--no-mmap"]].iter().enumerate()
    {
        let data = copy_data_dir("data-3.6");
        fs::remove_dir_all(data.path().join("member/snap")).unwrap();
        fs::create_dir(data.path().join("member/snap")).unwrap();
        // A server holds the lock of its database.
        let database = File::create(data.path().join("member/snap/db")).unwrap();
        database.lock().unwrap();
        let segment = File::create(data.path().join("member/wal").join(SEGMENT)).unwrap();
        segment.set_len(1 << 20).unwrap();
        let written = fastrand::Rng::with_seed(seed as u64).usize(80_000..90_000);
        segment.write_all_at(&whole[..written], 0).unwrap();
        let mut command = sandbox::tool(data.path(), "ek-dump-logs");
        command.arg(".").args(flags);
        let at_rest = Outcome::from(command.output().unwrap());
        assert_eq!((at_rest.code, at_rest.stderr.as_str()), (0, ""), "{flags:?}");
        assert!(!at_rest.stdout.contains("torn") && !at_rest.stdout.contains("ErrUnexpectedEOF"));

        let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
        let (mut pipe, mut listing) = (child.stdout.take().unwrap(), vec![0]);
        pipe.read_exact(&mut listing).unwrap();
        segment.write_all_at(&whole, 0).unwrap();
        pipe.read_to_end(&mut listing).unwrap();
        assert!(
            child.wait().unwrap().success() && listing == at_rest.stdout.as_bytes(),
            "{flags:?}"
        );
    }
}

#[test]
#[ignore = "needs etcd"]
fn lock_of_real_etcd_marks_a_write_in_progress() {
    for (version, binary) in etcd::servers_where(|version| version < "3.5.2") {
        let dir = tempfile::tempdir().unwrap();
        let mut server = Server::start(&binary, &dir.path().join("data"), &[]);
        server.wait_until("a put succeeds", |it| {
            it.ctl(&["put", "k", "v"]).status.success().then_some(())
        });
        // The start of a frame, beyond anything that the idle server writes.
        let segment =
            File::options().write(true).open(dir.path().join("data/member/wal").join(SEGMENT));
        segment.unwrap().write_all_at(&[64, 0, 0, 0, 0, 0, 0, 0, 8, 2], 1 << 20).unwrap();
        let args = ["--wal-dir", "data/member/wal", "--frames", "-w", "json"];
        let frames = || sandbox::run(dir.path(), "ek-dump-logs", &args).ok();
        assert!(frames().contains(r#""follows":"zeros""#), "{version}");
        server.stop();
        assert!(frames().contains(r#""follows":"ignored""#), "{version}");
    }
}
