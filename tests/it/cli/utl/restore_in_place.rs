//! `snapshot restore --in-place`.

mod plan;
mod settings;
mod undo;

use std::fs::{self, File};
use std::os::unix::fs::{MetadataExt, chown};

use super::sandbox::{FIRST_SEGMENT, OfflineSandbox, SNAPSHOT};
use crate::support::assertions::assert_has;
use crate::support::files::files;
use crate::support::fixtures::fixture;
use crate::support::shell::bash;

const RESTORE: &str = "ekutl snapshot restore backup --in-place --data-dir data";

fn member(name: &str) -> OfflineSandbox {
    let sandbox = OfflineSandbox::with_data(name);
    sandbox.write("backup", fs::read(fixture(SNAPSHOT)).unwrap());
    sandbox
}

/// Asserts that the command fails without changing the data directory, and returns its stderr.
#[track_caller]
fn refused(sandbox: &OfflineSandbox, line: &str, code: i32, message: &str) -> String {
    let before = files(&sandbox.path("data"));
    let outcome = sandbox.fails(line, code, message);
    assert!(files(&sandbox.path("data")) == before);
    outcome.stderr
}

fn line_after<'a>(text: &'a str, start: &str) -> &'a str {
    text.split_once(start).unwrap().1.lines().next().unwrap()
}

#[test]
fn single_member_keeps_its_identity_and_owner_and_can_go_back_also_as_root() {
    let sandbox = member("data-3.6");
    if rustix::process::geteuid().is_root() {
        chown(sandbox.path("data/member"), Some(65534), Some(65534)).unwrap();
    }
    let before = files(&sandbox.path("data/member"));
    let stderr = sandbox.succeeds(RESTORE).stderr;
    assert_has(&stderr, "restored revision 1000000703");
    sandbox.succeeds("ekutl diff backup data");
    let members = sandbox.succeeds("ekutl members data").stdout;
    assert_has(&members, "snapped");
    assert_has(&members, "http://127.0.0.1:21201");
    let owner = |name: &str| sandbox.path(name).metadata().unwrap().uid();
    assert_eq!(owner("data/member/snap/db"), owner("data/member.old"));

    // etcd never ran the first restore, so both ways back lead to the original data.
    let repeated = sandbox.succeeds(RESTORE).stderr;
    assert_eq!(line_after(&repeated, "run:\n"), line_after(&stderr, "run:\n"));
    bash(&sandbox.path(""), line_after(&repeated, "run:\n"));
    assert!(files(&sandbox.path("data/member")) == before);
}

#[test]
fn way_back_leads_to_an_earlier_restore_that_has_run() {
    let sandbox = member("data-3.6");
    sandbox.succeeds(RESTORE);
    sandbox.succeeds("ekd run --data-dir data -- ekctl put later 1");
    assert_has(&sandbox.succeeds(RESTORE).stderr, "the old data is in data/member.2.old");
}

#[test]
fn occupied_directory_of_several_members_gets_no_advice_to_restore_in_place() {
    let sandbox = member("data-3.6");
    let members = "--member a=http://127.0.0.1:1,b=http://127.0.0.1:2";
    let restore = format!("ekutl snapshot restore backup {members} --out");
    sandbox.succeeds(&format!("{restore} out"));
    let refusal = sandbox.fails(&format!("{restore} out"), 1, "empty directory for --out");
    assert!(!refusal.stderr.contains("--in-place"), "{refusal:?}");
    sandbox.succeeds(&format!("{restore} other"));
}

#[test]
fn member_with_peers_needs_the_flags_that_the_error_prints() {
    let sandbox = member("data-3.5");
    let stderr = refused(&sandbox, RESTORE, 128, "every member needs the same restore");
    let flags = line_after(&stderr, "hint: the old data has ");
    assert_has(flags, "--name m0 ");
    assert_has(&sandbox.succeeds(&format!("{RESTORE} {flags}")).stderr, "of the 3-member cluster");
}

#[test]
fn unknown_member_needs_the_flags() {
    let sandbox = member("data-3.6");
    refused(&sandbox, &format!("{RESTORE} --name other"), 128, "together or not at all");
    sandbox.write("data/member/snap/db", "");
    sandbox.write(&format!("data/{FIRST_SEGMENT}"), "");
    refused(&sandbox, RESTORE, 128, "does not show which member");
}

#[test]
fn running_member_and_damaged_backup_are_refused() {
    let sandbox = member("data-3.6");
    let database = File::open(sandbox.path("data/member/snap/db")).unwrap();
    database.lock().unwrap();
    refused(&sandbox, RESTORE, 1, "the member is running");
    database.unlock().unwrap();
    sandbox.edit("backup", |bytes| *bytes.last_mut().unwrap() ^= 1);
    refused(&sandbox, RESTORE, 1, "SHA-256");
}

#[test]
fn wal_that_may_be_elsewhere_is_refused() {
    let sandbox = member("data-3.6");
    fs::rename(sandbox.path("data/member/wal"), sandbox.path("log")).unwrap();
    refused(&sandbox, &format!("{RESTORE} --wal-dir lgo"), 1, "is missing");
    refused(&sandbox, &format!("{RESTORE} --wal-dir data"), 1, "choose a separate directory");
    let stderr = refused(&sandbox, RESTORE, 1, "may keep its WAL elsewhere");
    sandbox.succeeds(&format!("{RESTORE} {}", line_after(&stderr, "has no --wal-dir, add ")));
}

#[test]
fn directory_without_a_member_is_refused() {
    let sandbox = member("data-3.6");
    fs::remove_dir_all(sandbox.path("data/member")).unwrap();
    let flags = "--name a --initial-cluster a=http://a:1 --initial-advertise-peer-urls http://a:1";
    refused(&sandbox, &format!("{RESTORE} {flags}"), 1, "has no `member`");
    let confirmed = format!("{RESTORE} {flags} --wal-dir data/member/wal");
    assert_has(&sandbox.succeeds(&confirmed).stderr, "restored revision 703 ");
}

#[test]
fn separate_or_linked_wal_is_replaced_and_the_way_back_restores_both_also_as_root() {
    for (layout, flag) in [
        ("mv data/member/wal disk", " --wal-dir disk"),
        ("mv data/member/wal disk; ln -s disk log", " --wal-dir log/"),
        ("mv data/member/wal disk; ln -s ../../disk data/member/wal", ""),
    ] {
        let sandbox = member("data-3.6");
        let run = |script: &str| bash(&sandbox.path(""), script);
        run(&format!("{layout}; [ $(id -u) != 0 ] || chown -R 65534 data disk"));
        let listing =
            "find data/member disk -name member.undone -prune -o -type f -exec cksum {} + | sort";
        let before = run(listing);
        let stderr = sandbox.succeeds(&format!("{RESTORE}{flag}")).stderr;
        assert_eq!(run("ls data; ls disk | grep -v wal$"), "member\nmember.old\nmember.old\n");
        assert_eq!(run("find data disk ! -type l ! -uid $(stat -c %u data)"), "", "{layout}");
        // The WAL of a restore has only the entry that adds the member.
        assert_has(
            &sandbox.succeeds(&format!("ekutl verify data{flag}")).stdout,
            "entries 1 to 1,",
        );
        let old_wal = if flag.is_empty() { "" } else { " --wal-dir disk/member.old" };
        let old = sandbox.succeeds(&format!("ekutl verify data/member.old{old_wal}")).stdout;

        // The second restore must see the WAL of the first, which has not run.
        let back = line_after(&stderr, "run:\n");
        let repeated = sandbox.succeeds(&format!("{RESTORE}{flag}")).stderr;
        assert_eq!(line_after(&repeated, "run:\n"), back);
        run(&format!(
            "ekd run --data-dir data{flag} -- ekctl put later 1; rm -r disk/member.2.old"
        ));
        run(&format!("{back}; rm -f disk/*.tmp; {back}"));
        assert_eq!(run(listing), before, "{layout}");
        let log = |report: &str| line_after(report, "log: ").to_owned();
        assert_eq!(log(&sandbox.succeeds(&format!("ekutl verify data{flag}")).stdout), log(&old));
    }
}

#[test]
fn interrupted_restore_is_replaced() {
    let sandbox = member("data-3.6");
    bash(&sandbox.path(""), "cp -r data/member data/member.unfinished");
    let other = File::open(sandbox.path("data")).unwrap();
    other.lock().unwrap();
    refused(&sandbox, RESTORE, 1, "another restore to it is running");
    other.unlock().unwrap();
    sandbox.succeeds(RESTORE);
    assert_eq!(bash(&sandbox.path(""), "ls data"), "member\nmember.old\n");
}

fn restored_revision(sandbox: &OfflineSandbox, line: &str) -> u64 {
    let stderr = sandbox.succeeds(line).stderr;
    line_after(&stderr, "restored revision ").split(' ').next().unwrap().parse().unwrap()
}

fn with_kubernetes_backup(name: &str) -> OfflineSandbox {
    let sandbox = OfflineSandbox::with_data(name);
    sandbox.write("pod", r#"{"apiVersion":"v1","kind":"Pod"}"#);
    let save = "ekctl put /registry/pods/default/web <pod && ekctl snapshot save backup";
    bash(&sandbox.path(""), &format!("ekd run -- sh -c '{save}'"));
    sandbox
}

#[test]
fn one_member_with_kubernetes_data_follows_the_clock() {
    let sandbox = with_kubernetes_backup("data-3.6");
    let clock =
        || bash(&sandbox.path(""), "echo $(($(date +%s%3N) - $(date -ud 2025-01-01 +%s%3N)))");
    for line in [RESTORE, "ekutl snapshot restore backup --data-dir new"] {
        let (before, revision, after) = (clock(), restored_revision(&sandbox, line), clock());
        let [before, after] = [before, after].map(|it| it.trim().parse::<u64>().unwrap());
        assert!((before..=after).contains(&revision), "{line}: {revision}");
    }
    let stderr = sandbox.succeeds("ekutl snapshot restore backup --data-dir said").stderr;
    assert_has(line_after(&stderr, "because this is Kubernetes data"), "--bump-revision 0");
    let restore = "snapshot restore backup --data-dir";
    assert_eq!(restored_revision(&sandbox, &format!("ekutl {restore} a --bump-revision 0")), 2);
    sandbox.succeeds(&format!("etcdutl {restore} b"));
    assert_has(&sandbox.succeeds("etcdutl snapshot status b/member/snap/db").stdout, ", 2, ");
}

#[test]
fn fixed_bump_of_several_members_has_its_own_cluster_id() {
    let sandbox = with_kubernetes_backup("data-3.6");
    let restore = |tool: &str, flags: &str| {
        let line = format!(
            "{tool} snapshot restore backup --name a --initial-advertise-peer-urls http://a:1 \
             --initial-cluster a=http://a:1,b=http://b:1 --data-dir {flags}"
        );
        sandbox.succeeds(&line).stderr
    };
    let automatic = restore("ekutl", "automatic");
    assert_has(&automatic, "restored revision 1000000002 ");
    let id = line_after(&automatic, "-member cluster ");
    for other in ["plain", "bumped --bump-revision 1000000000 --mark-compacted"] {
        assert!(!restore("etcdutl", other).contains(id));
    }
    let flags = line_after(&automatic, "only etcdutl needs this backup and ");
    assert_has(&restore("etcdutl", &format!("same {flags}")), id);
}

#[test]
fn bump_that_falls_short_is_refused_with_one_that_suffices() {
    let sandbox = member("data-3.6");
    let bumped = format!("{RESTORE} --bump-revision 1000000000 --mark-compacted");
    // Clients see the bumped revision only when a server runs.
    for _ in 0..2 {
        let stderr = sandbox.succeeds(&bumped).stderr;
        assert!(!stderr.contains("warning"), "{stderr}");
    }
    // The old database has neither of these writes, as after a crash before its commit.
    let before = fs::read(sandbox.path("data/member/snap/db")).unwrap();
    bash(&sandbox.path(""), "ekd run --data-dir data -- sh -c 'ekctl put a 1; ekctl put a 2'");
    sandbox.write("data/member/snap/db", before);
    let falls = "the revision would go from 1000000705 to 1000000703";
    let stderr = refused(&sandbox, &bumped, 1, falls);
    let forced = sandbox.succeeds(&format!("{bumped} --force")).stderr;
    assert!(forced.contains(falls) && forced.contains("restored revision 1000000703"), "{forced}");
    refused(&sandbox, &format!("{RESTORE} --bump-revision 0"), 1, "from 1000000705 to 703");
    let hinted = format!("{RESTORE} {}", line_after(&stderr, "restore with "));
    assert_eq!(restored_revision(&sandbox, &hinted), 2_000_000_703);
    assert_eq!(restored_revision(&sandbox, RESTORE), 2_000_000_703);

    sandbox.edit("data/member/snap/db", |bytes| bytes.fill(0));
    assert_has(&sandbox.succeeds(&bumped).stderr, "cannot read the revision of the old data");
}

#[test]
fn flags_of_another_member_are_refused() {
    let sandbox = member("data-3.5");
    let stderr = refused(&sandbox, RESTORE, 128, "every member needs the same restore");
    let own = line_after(&stderr, "hint: the old data has ");
    let cluster = own.split(' ').nth(3).unwrap();
    let other = cluster.split(',').find(|entry| !entry.starts_with("m0=")).unwrap();
    let (name, url) = other.split_once('=').unwrap();
    let wrong = format!("{RESTORE} {own} --name {name} --initial-advertise-peer-urls {url}");
    let stderr =
        refused(&sandbox, &wrong, 1, &format!("the old data belongs to m0, not to {name}"));
    let corrected = format!("{RESTORE} {own} {}", line_after(&stderr, "restore with "));
    let stderr = sandbox.succeeds(&corrected).stderr;
    assert!(stderr.contains("as member m0 ") && !stderr.contains("warning"), "{stderr}");
    refused(&sandbox, &wrong, 1, "the old data belongs to m0");
    assert_has(
        &sandbox.succeeds(&format!("{wrong} --force")).stderr,
        &format!("as member {name} "),
    );

    // A member keeps its host if only its name changes.
    let renamed = member("data-3.5");
    let stderr = renamed.succeeds(&format!("{RESTORE} {}", own.replace("m0", "first"))).stderr;
    assert!(!stderr.contains("belongs to"), "{stderr}");
}

/// Writes the Pod manifest of a node that has joined with kubeadm, and lists only itself.
fn write_manifest(sandbox: &OfflineSandbox, name: &str, port: u16, data: &str) {
    let (url, data) = (format!("http://127.0.0.1:{port}"), sandbox.path(data));
    let manifest = serde_json::json!({
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": "etcd"},
        "spec": {
            "containers": [{
                "name": "etcd",
                "image": "registry.k8s.io/etcd:3.5.21-0",
                "command": [
                    "etcd",
                    format!("--name={name}"),
                    "--data-dir=/var/lib/etcd",
                    format!("--initial-advertise-peer-urls={url}"),
                    format!("--initial-cluster={name}={url}"),
                ],
                "volumeMounts": [{"name": "data", "mountPath": "/var/lib/etcd"}],
            }],
            "volumes": [{"name": "data", "hostPath": {"path": data}}],
        },
    });
    sandbox.write("etcd.yaml", manifest.to_string());
}

#[test]
fn config_gives_one_line_for_every_host_also_on_an_empty_disk() {
    const LINE: &str = "ekutl snapshot restore backup --config etcd.yaml";
    let sandbox = member("data-3.5");
    write_manifest(&sandbox, "m0", 21101, "data");
    let stderr = refused(&sandbox, LINE, 128, "--config needs --initial-cluster");
    let line = line_after(&stderr, "run:\n  ");
    assert_has(line, " --bump-revision 1000000000 --mark-compacted");
    let first = sandbox.succeeds(line).stderr;
    assert_has(&first, "as member m0 ");

    write_manifest(&sandbox, "m2", 21121, "new/disk");
    sandbox.fails(LINE, 128, "no old data shows that this is the only member");
    assert!(!sandbox.path("new").exists());
    let second = sandbox.succeeds(line).stderr;
    assert_has(&second, "restored revision 1000000703 ");
    assert_has(&second, "as member m2 ");
    assert_eq!(line_after(&second, "3-member cluster "), line_after(&first, "3-member cluster "));
}

#[test]
fn config_of_the_only_member_needs_no_other_flag() {
    let sandbox = member("data-3.6");
    fs::rename(sandbox.path("data/member/wal"), sandbox.path("log")).unwrap();
    let [data, log] = ["data", "log"].map(|name| sandbox.path(name).display().to_string());
    sandbox.write("env", format!("ETCD_DATA_DIR={data}\nETCD_WAL_DIR={log}\n"));
    let other = "ekutl snapshot restore backup --config env --data-dir other";
    refused(&sandbox, other, 128, "belongs to another --data-dir");
    // The input is the member itself, whose WAL is in the configured directory.
    let stderr = sandbox.succeeds("ekutl snapshot restore data --config env --to-rev 700").stderr;
    assert_has(&stderr, "restored revision 1000000700 ");
    assert_has(&stderr, "as member snapped ");
    let keys = |source| sandbox.succeeds(&format!("ekutl get '' --prefix {source}")).stdout;
    assert_eq!(
        keys("data --wal-dir log"),
        keys("data/member.old --wal-dir log/member.old --rev 700")
    );
}

#[test]
fn no_line_for_every_host_names_what_differs_between_hosts() {
    let sandbox = member("data-3.5");
    write_manifest(&sandbox, "m0", 21101, "data");
    let restore = |rest: &str| format!("ekutl snapshot restore {rest} --config etcd.yaml");
    let list = "--initial-cluster m0=http://127.0.0.1:21101,m2=http://127.0.0.1:21121";
    for input in ["data".to_owned(), format!("data/member/snap/db --skip-hash-check {list}")] {
        let stderr = refused(&sandbox, &restore(&input), 128, "this host's own data");
        assert_has(&stderr, "`ekutl salvage ");
    }
    let stderr =
        refused(&sandbox, &restore("backup --name m0"), 128, "restore with --initial-cluster");
    assert!(!stderr.contains("--name"), "{stderr}");

    bash(&sandbox.path(""), "ekd run -- sh -c 'ekctl put a 1; ekctl backup run b --once'");
    let plain = format!(
        "ekutl snapshot restore b --data-dir new --name m0 {list} \
        --initial-advertise-peer-urls http://127.0.0.1:21101"
    );
    sandbox.fails(&plain, 128, "--to-rev 2");
    sandbox.succeeds(&format!("{plain} --to-rev 2"));
}

#[test]
fn refused_source_also_lists_what_force_would_override() {
    let sandbox = member("data-3.5");
    write_manifest(&sandbox, "m0", 21101, "data");
    sandbox.edit("backup", |bytes| *bytes.last_mut().unwrap() ^= 1);
    let line = "ekutl snapshot restore backup --config etcd.yaml \
        --initial-cluster m0=http://127.0.0.1:21101,m2=http://127.0.0.1:21121";
    let stderr = refused(&sandbox, line, 1, "the revision may fall below");
    let hinted = sandbox.succeeds(&format!("{} --force", line_after(&stderr, "run:\n  "))).stderr;
    assert!(!hinted.contains("would"), "{hinted}");
}
