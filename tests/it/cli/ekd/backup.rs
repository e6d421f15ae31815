//! `ekd --from`.

use std::fs;
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use etcdkit::data_dir::Kind;
use rustix::process::Signal;
use sha2::{Digest as _, Sha256};

use crate::support::bolt_builder::fnv1a;
use crate::support::ekd::{ekd, rejected, start_ekd};
use crate::support::files::files;
use crate::support::process::Server;
use crate::support::runtime::block_on;

fn digest(path: &Path) -> Vec<u8> {
    Sha256::digest(fs::read(path).unwrap()).to_vec()
}

#[test]
fn database_copied_after_a_defrag_is_not_taken_for_a_snapshot() {
    let dir = tempfile::tempdir().unwrap();
    let verify_copy = || {
        let copy = dir.path().join("copy.db");
        fs::copy(dir.path().join("data/member/snap/db"), &copy).unwrap();
        assert!(matches!(Kind::of(&copy).unwrap(), Kind::Database(_)));
    };
    // The meta pages of a snapshot and of a database differ by the parity of the transaction ID.
    for defrags in 1..=4 {
        let server = start_ekd(dir.path(), &["--data-dir", "data"]);
        for _ in 0..defrags {
            server.stdout(&["put", "a", "b"]);
            server.stdout(&["defrag"]);
            verify_copy();
        }
        server.stop_with(Signal::TERM);
        verify_copy();
    }
}

#[test]
fn snapshot_is_served_unmodified() {
    let dir = tempfile::tempdir().unwrap();
    let mut server = start_ekd(dir.path(), &["--ephemeral"]);
    for number in 0..50 {
        block_on(server.put(&format!("key{number:02}"), "value"));
    }
    let saved = dir.path().join("saved.db");
    server.stdout(&["snapshot", "save", saved.to_str().unwrap()]);
    let before = digest(&saved);
    let copy = start_ekd(dir.path(), &["--from", "saved.db"]);
    let keys = copy.stdout(&["get", "--prefix", "key", "--keys-only"]);
    assert_eq!(keys.lines().filter(|line| line.starts_with("key")).count(), 50);
    copy.stdout(&["put", "key00", "another"]);
    copy.stdout(&["del", "--prefix", "key1"]);
    copy.stdout(&["compact", "52"]);
    copy.stdout(&["defrag"]);
    assert_eq!(copy.stdout(&["get", "key00"]), "key00\nanother\n");
    assert_eq!(server.stdout(&["get", "key00"]), "key00\nvalue\n");
    copy.stop_with(Signal::TERM);
    assert_eq!(digest(&saved), before, "the snapshot is unchanged");
    server.stop_with(Signal::TERM);
    assert_eq!(fs::read_dir(dir.path().join("tmp")).unwrap().count(), 0);
    // A snapshot with one changed byte is rejected.
    let mut bytes = fs::read(&saved).unwrap();
    bytes[9000] ^= 1;
    fs::write(&saved, bytes).unwrap();
    let log = rejected(dir.path(), &["--from", "saved.db", "--port=0"], 1);
    assert!(log.contains("SHA-256") && log.contains("run `ekutl salvage saved.db"), "{log}");
}

#[test]
fn signal_interrupts_loading() {
    let dir = tempfile::tempdir().unwrap();
    let server = start_ekd(dir.path(), &["--ephemeral"]);
    let saved = dir.path().join("saved.db");
    server.stdout(&["snapshot", "save", saved.to_str().unwrap()]);
    server.stop_with(Signal::TERM);
    // A sparse file that would take hours to hash.
    let file = fs::OpenOptions::new().write(true).open(&saved).unwrap();
    file.set_len((1 << 40) + 32).unwrap();
    let tmp = || fs::read_dir(dir.path().join("tmp")).unwrap().count();
    for signal in [Signal::TERM, Signal::HUP] {
        let mut command = ekd(dir.path());
        command.args(["--from=saved.db", "--port=0"]);
        let mut server = Server::spawn(&mut command, String::new(), dir.path().join("log"));
        server.wait_until("the temporary directory exists", |_| (tmp() > 0).then_some(()));
        server.stop_with(signal);
        assert_eq!(tmp(), 0);
    }
}

#[test]
fn data_directory_is_served_unmodified() {
    let dir = tempfile::tempdir().unwrap();
    let server = start_ekd(dir.path(), &["--data-dir", "d"]);
    server.stdout(&["put", "a", "1"]);
    // The running server locks the directory.
    let log = rejected(dir.path(), &["--from", "d", "--port=0"], 1);
    assert!(log.contains("is in use by a running server"), "{log}");
    server.stop_with(Signal::KILL);
    let before = files(&dir.path().join("d"));
    let copy = start_ekd(dir.path(), &["--from", "d"]);
    assert_eq!(copy.stdout(&["get", "a"]), "a\n1\n", "the WAL is replayed");
    copy.stdout(&["put", "a", "2"]);
    assert_eq!(copy.stdout(&["get", "a"]), "a\n2\n");
    copy.stop_with(Signal::TERM);
    assert!(files(&dir.path().join("d")) == before, "the directory is unchanged");
}

#[test]
fn input_is_neither_read_nor_locked_after_the_start() {
    let script = r#"for name in old new; do
            seq 500 | sed "s|.*|/$name/&: $name-&|" >seed.yaml
            ekd run --data-dir $name --seed seed.yaml -- ekctl snapshot save $name.db >&2
        done
        for input in old.db old/member/snap/db old; do
            cp -R old saved; cp old.db saved.db
            ekd start --port 0 --test-controls --from $input >&2; eval "$(ekd env)"
            ekd start --data-dir old --port 0 >&2; ekd stop --data-dir old
            cp new.db old.db; cat new/member/snap/db >old/member/snap/db
            ekctl get /old/317 --print-value-only; code ekd start --port 0 --test-controls --from $input
            rm -r old old.db; curl -fsX POST $EKD_ENDPOINT/ekd/test/reset >&2
            ekctl get --prefix / --keys-only | grep -c old
            ekd stop; mv saved old; mv saved.db old.db
        done"#;
    let outcome = super::background::run(script).warns("which may have changed since");
    assert_eq!(outcome.ok(), "old-317\n1\n500\n".repeat(3));
}

#[test]
fn compressed_snapshot_is_unpacked_and_cleaned_up() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    let server = start_ekd(dir, &["--ephemeral"]);
    server.stdout(&["put", "a", "1"]);
    server.stdout(&["snapshot", "save", dir.join("saved.db").to_str().unwrap()]);
    server.stop_with(Signal::TERM);
    let mut bytes = fs::read(dir.join("saved.db")).unwrap();
    fs::write(dir.join("good.zst"), zstd::encode_all(&bytes[..], 1).unwrap()).unwrap();
    bytes[9000] ^= 1;
    fs::write(dir.join("bad one.zst"), zstd::encode_all(&bytes[..], 1).unwrap()).unwrap();

    let copy = start_ekd(dir, &["--from=good.zst"]);
    assert_eq!(copy.stdout(&["get", "a"]), "a\n1\n");
    copy.stop_with(Signal::TERM);
    let log = rejected(dir, &["--port=0", "--from=good.zst", "--max-unpacked-size=1KiB"], 1);
    assert!(log.contains("--max-unpacked-size"), "{log}");
    let log = rejected(dir, &["--port=0", "--from=bad one.zst"], 1);
    assert!(log.contains("\"error\":\"bad one.zst is damaged"), "{log}");
    assert!(log.contains("`ekutl salvage 'bad one.zst'"), "{log}");
    let log = rejected(dir, &["--port=0", "--from=missing"], 1);
    assert!(!log.contains("doctor"), "{log}");
    assert_eq!(fs::read_dir(dir.join("tmp")).unwrap().count(), 0);
}

#[test]
fn backup_above_the_default_quota_accepts_writes() {
    const SIZE: u64 = 2100 << 20;
    let dir = tempfile::tempdir().unwrap();
    start_ekd(dir.path(), &["--data-dir=data"]).stop_with(Signal::TERM);
    // Append free pages as a hole, by raising the page count in both meta pages.
    let path = dir.path().join("data/member/snap/db");
    let file = fs::File::options().read(true).write(true).open(path).unwrap();
    for offset in [16, 4096 + 16] {
        let mut meta = [0; 56];
        file.read_exact_at(&mut meta, offset).unwrap();
        meta[40..48].copy_from_slice(&(SIZE / 4096).to_le_bytes());
        file.write_all_at(&[&meta[..], &fnv1a(&meta).to_le_bytes()].concat(), offset).unwrap();
    }
    file.set_len(SIZE).unwrap();
    assert_eq!(start_ekd(dir.path(), &["--from=data"]).stdout(&["put", "k", "v"]), "OK\n");

    let limited = start_ekd(dir.path(), &["--from=data", "--quota-backend-bytes=1000000"]);
    assert!(!limited.ctl(&["put", "k", "v"]).status.success());
    assert!(limited.stop_with(Signal::TERM).contains("raise --quota-backend-bytes"));
}
