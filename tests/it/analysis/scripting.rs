//! Tests of the flags that turn a common script into one command.

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::Stdio;

use super::harness::KubernetesSandbox;
use crate::support::sandbox::EKCTL;

#[test]
fn strict_get_tests_for_a_key() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put /a/1 v; put /gone v; del /gone; snapshot save s.db");
    for (flags, code) in [
        ("/a/1", 0),
        ("/a/", 7),
        ("/a/ --prefix", 0),
        ("/b/ --prefix", 7),
        ("/a/ --prefix --count-only", 0),
        ("/b/ --prefix --count-only", 7),
        ("/a/1 --min-mod-rev 3", 7),
        ("/gone --deleted", 0),
        ("/a/1 --deleted", 7),
        ("--namespace shop", 7),
    ] {
        sandbox.ctl(&format!("get --strict {flags}")).exits(code);
        sandbox.utl(&format!("get --strict {flags} s.db")).exits(code);
        sandbox.ctl(&format!("get {flags}")).exits(0);
    }
}

#[test]
fn watch_ends_after_count_events() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.pipe("\nput /a 1\nput /b 2\nput /c 3\n\n\n", "txn").ok();
    assert_eq!(sandbox.ctl("watch / --prefix --rev 1 --count 2").ok(), "PUT\n/a\n1\nPUT\n/b\n2\n");
    assert_eq!(sandbox.ctl("watch /c --initial --count 1").ok(), "PUT\n/c\n3\n");
    let endpoints = format!("--endpoints={} --command-timeout=60s", sandbox.endpoint());
    let line = format!("{endpoints} watch /d --initial --count 1 -- echo ran");
    let waiting = sandbox.command(Path::new(EKCTL), &line).stdout(Stdio::piped()).spawn().unwrap();
    sandbox.script("put /d 4");
    let output = waiting.wait_with_output().unwrap();
    assert_eq!((output.status.code(), &output.stdout[..]), (Some(0), &b"PUT\n/d\n4\nran\n"[..]));
    for flags in ["/a --count 0", "/a --initial --rev 1", "-i --count 1"] {
        sandbox.ctl(&format!("watch {flags}")).exits(128);
    }
}

#[test]
fn progress_notifications_do_not_break_a_record_format() {
    let sandbox = KubernetesSandbox::with_ekd("--watch-progress-notify-interval=100ms");
    sandbox.script("put /a 1");
    for format in ["ndjson", "yaml"] {
        let line =
            format!("--endpoints={} watch /a --progress-notify -w {format}", sandbox.endpoint());
        let mut command = sandbox.command(Path::new(EKCTL), &line);
        let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let mut messages = BufReader::new(child.stderr.take().unwrap()).lines().map(Result::unwrap);
        // The second notification shows that the first one was printed completely.
        assert_eq!(
            messages.by_ref().filter(|line| line == "progress notify: 2").take(2).count(),
            2
        );
        child.kill().unwrap();
        let stdout = String::from_utf8(child.wait_with_output().unwrap().stdout).unwrap();
        assert!(!stdout.contains("progress notify"), "{stdout}");
    }
}

#[test]
fn compaction_keeps_the_newest_revisions() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put k 2; put k 3; put k 4; put k 5");
    assert_eq!(sandbox.ctl("compaction --keep 9").ok(), "nothing to compact at revision 5\n");
    assert_eq!(sandbox.ctl("compaction --keep 2").ok(), "compacted revision 3\n");
    assert_eq!(sandbox.ctl("get k --rev 3").ok(), "k\n3\n");
    sandbox.ctl("get k --rev 2").exits(1);
    assert_eq!(sandbox.ctl("compaction --keep 2").ok(), "nothing to compact at revision 5\n");
    assert_eq!(sandbox.ctl("compaction --keep 0 --physical").ok(), "compacted revision 5\n");
    sandbox.ctl("compaction 5 --keep 0").exits(128);
}

#[test]
fn timetolive_accepts_a_key() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put /session v --ttl 6000; put /plain v");
    let lease = sandbox.ctl("lease timetolive /session --keys").ok();
    assert!(lease.contains("granted with TTL(6000s)") && lease.contains("[/session]"), "{lease}");
    sandbox.ctl("lease timetolive /plain").exits(1).warns("has no lease");
    sandbox.ctl("lease timetolive /absent").exits(128).warns("or an existing key");
}

#[test]
fn export_is_compressed_on_request() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put /a 1");
    let plain = sandbox.ctl("export").ok();
    // The second run replaces the output of the first.
    for _ in 0..2 {
        sandbox.script("export --compress auto --out e.gz; export --compress zstd --out e");
    }
    let read = |name| std::fs::File::open(sandbox.path(name)).unwrap();
    assert_eq!(std::io::read_to_string(flate2::read::GzDecoder::new(read("e.gz"))).unwrap(), plain);
    assert_eq!(zstd::decode_all(read("e")).unwrap(), plain.as_bytes());
    sandbox.script("snapshot save s.gz --compress auto");
    sandbox.ctl("export --compress auto --out s.gz").exits(1).warns("not written by this command");
    sandbox.on_terminal("ekctl export --compress gzip").exits(128).warns("to a terminal");
    assert_eq!(sandbox.ctl("export -w yaml").warns("--format yaml").ok(), plain);
}

#[test]
fn ndjson_also_works_for_the_commands_that_have_a_json_flag() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let saved = sandbox.ctl("snapshot save s.db -w ndjson");
    assert!(!saved.stderr.contains("no effect"), "{saved:?}");
    assert_eq!(saved.json()["path"], "s.db");
    assert_eq!(sandbox.ctl("defrag -w ndjson").json()["status"], "defragmented");
    sandbox.ctl("defrag data").exits(128).warns("run `ekutl defrag data`");
}
