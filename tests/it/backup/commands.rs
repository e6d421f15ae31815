//! Pruning, backups as inputs, and mistakes on the command line.

use super::damage::forge;
use super::harness::{Setup, now};
use crate::support::shell::bash;

/// etcd 3.7.1 was the source, and etcdctl printed the expected keys. Never regenerate this fixture.
#[test]
fn format_version_1_stays_readable() {
    bash(
        tempfile::tempdir().unwrap().path(),
        "cd \"$FIXTURES\"/backup-v1; ekutl backup verify . | grep '2 matched'
         ekutl get '' --prefix . -w fields | sed -n '/Key/,$p' | diff - keys.txt
         ek-dump-db iterate-bucket . lease --decode | grep TTL=900",
    );
}

#[test]
fn prune_removes_only_old_chains_and_its_own_files() {
    let setup = Setup::new();
    setup.run(
        "for n in 2 3 4 5; do ekctl put a $n; once --full; done
         touch b/notes; cd b/chain-*1-*; touch notes 0000000099.changes",
    );
    let before = setup.run("find b");
    setup.expect(0, "ekutl backup prune b --keep 2 --dry-run", "Would remove 2 chains");
    setup.expect(0, "ekutl backup prune b --keep 1 --keep-for 7d", "Removed 0 chains");
    assert_eq!(setup.run("find b"), before);

    setup.run("cp -a b c; truncate -s 99 c/chain-*4-*/snapshot.db.zst");
    setup.expect(1, "ekutl backup prune c --keep 1", "nothing was removed");

    // An interrupted prune has changed the head's kind, and removed some files.
    forge(&setup, "b/chain-*1-*/head", b"\x08\x02\x12", b"\x08\x04\x12");
    setup.run("rm b/chain-*1-*/0000000001.changes");
    assert_eq!(setup.reasons().len(), 3);
    // A killed recorder can leave an empty directory or a temporary file.
    setup.run("mkdir b/chain-00000003-00000000; cd b/chain-00000002-*; touch etcdkit-a1B2c3.part");
    setup.expect(0, "ekutl backup prune b --keep 0 --keep-for 0s", "Removed 3 chains");
    assert_eq!(
        setup.run("ls b/notes; ls b/chain-*1-*; ls b | wc -l | xargs"),
        "b/notes\n0000000099.changes\nnotes\n4\n"
    );
    assert_eq!(setup.reasons().len(), 1);
    setup.assert_equals_server("b", 5);
}

#[test]
fn every_reader_accepts_a_backup() {
    let mut setup = Setup::new();
    setup.exports += "mkdir -p tmp; export TMPDIR=$PWD/tmp";
    setup.run("once; ekctl put a old; ekctl put a new; once; ekutl backup restore b --out b@9");
    setup.expect(1, "ekutl diff b@2 b", "reading revision 2");
    setup.expect(1, "ekutl get a 'b@0 seconds ago'", "is after the backup ends");
    setup.expect(0, "ekutl get a b@9", "a new");
    setup.expect(0, "ek-dump-db list-bucket b@2", "lease");
    setup.expect(0, "ekd run --from b@2 -- ekctl get a", "a old");
    setup.run("ekutl snapshot restore b@2 --data-dir restored");
    setup.assert_equals_server("restored", 2);
    assert_eq!(setup.run("ls tmp; find b b@9 -type f ! -perm 600; find b -type d ! -perm 700"), "");
}

#[test]
fn mistakes_get_clear_errors() {
    let setup = Setup::new();
    setup.run("once; echo mine >file");
    for (code, command, text) in [
        (128, "ekctl backup run", "one directory or s3:// URL"),
        (1, "ekctl backup run b --interval 0s", "at least 10ms"),
        (1, "ekctl backup run file", "Not a directory"),
        (1, "ekctl backup run gs://x/y", "gs:// URLs are not supported"),
        (2, "ekutl backup list absent", "found no backup at absent"),
        (128, "ekutl backup prune b", "--keep or --keep-for"),
        (128, "ekutl backup restore b", "--out must name"),
        (1, "ekutl backup restore b --out file", "file exists"),
        (128, "ekutl backup restore b --out x --to-rev 0", "at least 1"),
        (128, "ekutl backup restore b --out x --to-rev 1 --to-time now", "either"),
        (128, "ekutl backup restore b --out x --to-time 2025-01-01T10:00:00", "with a zone"),
        (1, "ekutl backup restore b --out x --to-time '2 days ago'", "before the backup begins"),
        (1, "ekutl backup restore b --out x --chain 7", "does not name one chain"),
        (1, "ekutl get a b@soon", "expected a time"),
    ] {
        setup.expect(code, command, text);
    }
    assert_eq!(setup.run("cat file; test ! -e x"), "mine\n");
}

#[test]
fn snapshot_save_prints_json_and_follows_the_extension() {
    let setup = Setup::new();
    let saved = setup.json("ekctl snapshot save s.gz --compress auto --json");
    assert_eq!(saved["size_bytes"].to_string(), setup.run("gzip -dc s.gz | wc -c").trim());
    setup.expect(0, "ekctl snapshot save s.db -w json", "Snapshot saved at s.db");
}

#[test]
fn a_capital_m_is_an_error_in_an_age_and_a_warning_in_a_period() {
    let setup = Setup::new();
    for (code, command) in [
        (0, "once --full-interval 5M"),
        (0, "ekutl backup prune b --keep-for 1M2d"),
        (0, "ekutl backup restore b --out x --min-lease-ttl 5M"),
    ] {
        let output = setup.expect(code, command, "means months");
        assert_eq!(output.matches("means months").count(), 1, "{output}");
    }
    for (code, command) in [
        (128, "ekutl backup restore b --out y --to-time '5M ago'"),
        (1, "ekutl backup list b --max-age 5M"),
        (1, "ekutl get a 'b@5M ago'"),
        (1, "ekd run --from 'b@5M ago' -- true"),
    ] {
        setup.expect(code, command, "write 5m for minutes, or 5months");
    }
    for period in ["5m", "5months"] {
        let output = setup.expect(0, &format!("ekutl backup list b --max-age {period}"), "");
        assert!(!output.contains("warning"), "{output}");
    }
}

#[test]
fn new_files_belong_to_the_owner_of_the_directory_also_as_root() {
    let setup = Setup::new();
    // Only root can write to a private directory of another user.
    let owner = setup.run("mkdir b; [ $(id -u) != 0 ] || chown 65534:65534 b; ls -ldn b");
    setup.run("once; ekctl put a 2; once --full");
    let owner = Vec::from_iter(owner.split_whitespace().skip(2).take(2)).join(" ");
    let found = setup.run("find b -exec ls -ldn {} + | awk '{ print $3, $4 }' | sort -u");
    assert_eq!(found.trim(), owner);
    assert_eq!(setup.run("ls b | wc -l | xargs; find b/* -type d ! -perm 700"), "3\n");
}

#[test]
fn only_own_symlinks_are_followed_also_as_root() {
    let setup = Setup::new();
    setup.run("once; once --full; cp -a b other; ekctl put a 2");
    setup.run("cd b; for chain in chain-*; do rm -r $chain; ln -s ../other/$chain .; done");
    if setup.run("id -u").trim() != "0" {
        // The links are this user's own.
        setup.run("once");
        return setup.assert_equals_server("b", 2);
    }
    let before = setup.run("chown -hR 65534:65534 b; cksum other/*/*");
    setup.expect(1, "once", "does not follow a symlink");
    setup.expect(1, "ekutl backup prune b --keep 1", "does not follow a symlink");
    assert_eq!(setup.run("cksum other/*/*"), before);
}

#[test]
fn a_broken_symlink_does_not_block_the_backup() {
    let setup = Setup::new();
    setup.run("once; ln -s loop b/loop; ekctl put a 2; once");
    setup.assert_equals_server("b", 2);
}

#[test]
fn history_says_when_each_revision_was_written() {
    let setup = Setup::new();
    setup.run("ekctl put a before");
    let recorder = setup.record("");
    let earliest = now();
    setup.run("ekctl put a during");
    let latest = now();
    recorder.stop();
    setup.run("ekctl put a between; once");
    let history = setup.json("ekutl history a b --who");
    let who = |at: usize| &history["events"][at]["who"];
    assert_eq!(who(0)["unknown"]["time"], "the backup did not see this write");
    let time = |text: &str| humantime::parse_rfc3339(text).unwrap();
    let period = |at| ["after", "by"].map(|end| time(who(at)["time"][end].as_str().unwrap()));
    assert!(period(1)[0] < time(&latest) && time(&earliest) < period(1)[1], "{history}");
    assert!(time(&latest) < period(2)[1], "{history}");
    setup.expect(0, "ekutl history a b --who", "time: between ");
}
