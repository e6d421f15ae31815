//! What a nightly `ekctl snapshot save` does to the earlier file, and when it fails.

use std::fs;

use futures_util::future::join_all;

use super::bench::Bench;
use super::scripted_cluster::{Cluster, Loss, State};
use crate::support::fixtures::read_fixture;
use crate::support::shell::bash;

/// etcdutl reports the revision 703 for this file.
const OLD: &str = "bolt/compacted-3.6.14.snapshot.db";

fn at_revision(revision: i64) -> Cluster {
    let mut cluster = Cluster::healthy(1);
    cluster.members[0].revision = revision;
    cluster
}

#[tokio::test]
async fn old_file_stays_only_if_its_revision_is_higher() {
    let snapshot = read_fixture(OLD);
    let packed = zstd::encode_all(&snapshot[..], 1).unwrap();
    for (old, revision, flags, is_kept) in [
        (&snapshot[..], 702, "", true),
        (&packed, 1, "--json", true),
        (&snapshot, 703, "", false),
        (&snapshot, 702, "--force", false),
        (b"age-encryption.org/v1\n", 1, "", false),
        (b"", 1, "", false),
    ] {
        let bench = Bench::new();
        let path = |name: &str| bench.home.path().join(name);
        fs::write(path("n.db"), old).unwrap();
        let run =
            bench.run(at_revision(revision), &[1], &format!("snapshot save n.db {flags}")).await;
        assert_eq!((run.code, run.stderr.is_empty()), (0, !is_kept), "{run:?}");
        assert_eq!(run.stderr.contains("stays as n.db.before-703"), is_kept, "{run:?}");
        assert_eq!(run.stdout.contains(r#""kept_path":"n.db.before-703""#), flags == "--json");
        assert!(fs::read(path("n.db")).unwrap() != old);
        assert!(fs::read(path("n.db.before-703")).ok().as_deref() == is_kept.then_some(old));
    }
}

#[tokio::test]
async fn name_of_a_kept_file_is_not_reused_and_a_failed_save_keeps_nothing() {
    let bench = Bench::new();
    let path = |name: &str| bench.home.path().join(name);
    fs::write(path("n.db"), read_fixture(OLD)).unwrap();
    fs::write(path("n.db.before-703"), "of another cluster").unwrap();
    let mut failing = at_revision(2);
    failing.losses.push((1, "/Snapshot", Loss::Removed));
    for (cluster, code) in [(failing, 5), (at_revision(2), 0)] {
        let run = bench.run(cluster, &[1], "snapshot save n.db").await;
        assert_eq!(run.code, code, "{run:?}");
        assert_eq!(path("n.db.before-703.2").exists(), code == 0);
    }
    assert_eq!(fs::read(path("n.db.before-703")).unwrap(), b"of another cluster");
    assert!(fs::read(path("n.db.before-703.2")).unwrap() == read_fixture(OLD));
}

#[test]
fn kept_file_replaces_only_our_own_with_a_lower_revision() {
    let home = tempfile::tempdir().unwrap();
    let job = r#"for n in 2 3 4; do ekctl put a $n; ekctl snapshot save $n.db; done >&2
        mkdir b; cp 4.db b/n.db.before-3.6; echo notes >b/n.db.before-1; cp 2.db b/m.db.before-2
        ekd run -- bash -ec 'for n in 3 2 4 4 4; do
            cp $n.db b/n.db; ekctl snapshot save b/n.db >&2; echo $(ls b | grep -o "e-[234].*")
        done'"#;
    fs::write(home.path().join("job"), job).unwrap();
    let nights = bash(home.path(), "ekd run -- bash -e job; cat b/n.db.before-1");
    assert_eq!(
        Vec::from_iter(nights.replace("e-", "").lines()),
        ["2 3 3.6", "2 2 3 3.6", "2 3.6 4", "2 3.6 4 4.2", "2 3.6 4 4.3", "notes"]
    );
}

#[test]
fn small_or_damaged_kept_file_replaces_no_other() {
    let home = tempfile::tempdir().unwrap();
    let job = r#"ekctl put a 2; ekctl snapshot save 2.db
        head -c 200000 /dev/zero | tr '\0' x | ekctl put large; ekctl snapshot save 3.db
        ekctl put a 4; ekctl snapshot save 4.db
        printf damaged | dd of=4.db bs=1 seek=$(($(wc -c <4.db) - 7)) conv=notrunc
        ekd run -- sh -ec 'for n in 2 3 4 5; do ekctl put a $n; done; ekctl snapshot save 5.db'
        mkdir b; cp 2.db b/n.db.before-2; cp 3.db b/n.db.before-3
        ekd run -- bash -ec 'for n in 4 5; do
            cp $n.db b/n.db; ekctl snapshot save b/n.db; echo $(ls b | grep -o "[0-9]") >>nights
        done'"#;
    fs::write(home.path().join("job"), job).unwrap();
    assert_eq!(bash(home.path(), "ekd run -- bash -e job >&2; cat nights"), "2 3 4\n3 4 5\n");
}

#[tokio::test]
async fn kept_file_outlasts_the_target_of_a_link() {
    let bench = Bench::new();
    let path = |name: &str| bench.home.path().join(name);
    fs::write(path("monday.db"), read_fixture(OLD)).unwrap();
    std::os::unix::fs::symlink("monday.db", path("n.db")).unwrap();
    let run = bench.run(at_revision(2), &[1], "snapshot save n.db").await;
    fs::remove_file(path("monday.db")).unwrap();
    assert!(fs::read(path("n.db.before-703")).unwrap() == read_fixture(OLD), "{run:?}");
}

#[test]
fn compressed_file_is_compared_without_a_temporary_directory() {
    let home = tempfile::tempdir().unwrap();
    let save = "TMPDIR=/missing ekctl snapshot save backups/n.db.gz --compress auto";
    let script = format!(
        "mkdir backups; ekd run -- sh -ec 'ekctl put a b; {save}' >&2; ekd run -- sh -ec '{save}' >&2
         ls -A backups; ekutl get a backups/n.db.gz.before-2"
    );
    assert_eq!(bash(home.path(), &script), "n.db.gz\nn.db.gz.before-2\na\nb\n");
}

#[tokio::test]
async fn only_voter_needs_no_confirmation() {
    for (size, code) in [(1, 0), (2, 0), (3, 7)] {
        let mut cluster = Cluster::healthy(size);
        cluster.members[0].state = State::Lags;
        if size == 2 {
            cluster.members[1].is_listed_as_learner = true;
        }
        let bench = Bench::new();
        // A doubtful snapshot would not replace this file.
        fs::write(bench.home.path().join("n.db"), "unreadable").unwrap();
        let run = bench.run(cluster, &[1], "snapshot save n.db").await;
        assert_eq!((run.code, run.stderr.is_empty()), (code, code == 0), "{size}: {run:?}");
    }
}

#[tokio::test]
async fn slow_member_has_until_the_command_timeout() {
    let runs = ["snapshot save n.db", "member list"].map(async |command| {
        let mut cluster = Cluster::healthy(3);
        cluster.ignored_reads = 1;
        Bench::new().run(cluster, &[1], &format!("{command} --command-timeout 2m")).await
    });
    for run in join_all(runs).await {
        assert_eq!((run.code, &*run.stderr), (0, ""), "{run:?}");
    }
}

#[tokio::test]
async fn error_for_a_doubtful_snapshot_names_its_override() {
    let mut cluster = Cluster::healthy(3);
    cluster.members[0].state = State::CutOff;
    let run = Bench::new().run(cluster, &[1], "snapshot save n.db").await;
    assert!(run.code == 7 && run.says("pass --force"), "{run:?}");
}

/// Runs the command that the hint of a failed `ekctl` command prints.
const FOLLOW: &str = r#"follow() {
    ekctl "$@" 2>said && exit 1
    eval "$(sed -n 's/^hint: .*run `\(.*\)`$/\1/p' said)"
}"#;

#[test]
fn save_to_a_directory_prints_the_command_for_a_series() {
    let home = tempfile::tempdir().unwrap();
    let job = format!(
        "{FOLLOW}
        endpoints=$ETCDCTL_ENDPOINTS; unset ETCDCTL_ENDPOINTS
        for night in 1 2 3; do
            ekctl --endpoints $endpoints put night $night
            follow --endpoints $endpoints snapshot save 'two kept/' --keep 2
            follow --endpoints $endpoints snapshot save all/
        done"
    );
    fs::write(home.path().join("job"), job).unwrap();
    let script = "ekd run -- bash -e job >&2
        for series in 'two kept' all; do ekutl backup list \"$series\" -w json; done";
    let chains = |line| {
        serde_json::from_str::<serde_json::Value>(line).unwrap()["chains"].as_array().unwrap().len()
    };
    let listings = bash(home.path(), script);
    assert_eq!(Vec::from_iter(listings.lines().map(chains)), [2, 3]);
}

#[test]
fn moved_commands_print_a_line_that_works() {
    let home = tempfile::tempdir().unwrap();
    fs::write(home.path().join("-my backup"), read_fixture(OLD)).unwrap();
    let script = format!(
        "{FOLLOW}
        connection='--endpoints https://127.0.0.1:1 --cacert ca.crt --user root:secret'
        follow $connection snapshot restore --data-dir 'new dir' --bump-revision 100 \\
            --mark-compacted -- '-my backup' >&2
        grep -c secret said || :
        ekutl status 'new dir' -w json
        follow snapshot status './-my backup' $connection -w json"
    );
    let output = bash(home.path(), &script);
    let lines =
        Vec::from_iter(output.lines().map(|line| line.parse::<serde_json::Value>().unwrap()));
    assert_eq!(lines[0], 0);
    assert_eq!([&lines[1]["revision"], &lines[2]["revision"]], [803, 703]);
}
