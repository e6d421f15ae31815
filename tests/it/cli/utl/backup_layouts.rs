//! Backups as OpenShift, kOps and Gardener store them.

use super::sandbox::{OfflineSandbox, SNAPSHOT};
use crate::support::shell::bash;

/// Runs `script` next to a snapshot at revision 703, named `input`.
fn prepare(script: &str) -> OfflineSandbox {
    let sandbox = OfflineSandbox::with_input(SNAPSHOT);
    bash(&sandbox.path(""), script);
    sandbox
}

#[test]
fn only_snapshot_in_a_directory_is_read() {
    let sandbox = prepare(
        "mkdir openshift kops; cp input openshift/snapshot_1.db; cp input openshift/next.db.part
         echo a >a; tar -czf openshift/static_kuberesources_1.tar.gz a
         gzip -c input >kops/etcd.backup.gz; echo '{\"a\":1}' >kops/_etcd_backup.meta",
    );
    for (directory, file) in [("openshift", "snapshot_1.db"), ("kops", "etcd.backup.gz")] {
        let status = sandbox.succeeds(&format!("ekutl snapshot status {directory}"));
        assert!(status.stdout.starts_with("8f8c229b, 703, "), "{status:?}");
        assert_eq!(status.stderr, format!("reading the snapshot {directory}/{file}\n"));
        sandbox
            .succeeds(&format!("ekutl snapshot restore {directory} --data-dir {directory}.etcd"));
    }
}

#[test]
fn several_snapshots_are_listed() {
    let sandbox = prepare("mkdir all; cp input all/a.db; gzip -c input >all/b.gz");
    sandbox.fails(
        "ekutl hashkv all",
        1,
        "all contains 2 possible backups:\n  all/a.db\n  all/b.gz\n",
    );
}

#[test]
fn older_snapshot_never_stands_in_for_a_packed_or_damaged_backup() {
    for (name, script) in [
        ("b", "tar -cf all/b input"),
        ("b.db.gz", "gzip -c input >whole; head -c 30 whole >all/b.db.gz"),
        ("b.zst", ": >all/b.zst"),
        ("b.db", "echo '<html>' >all/b.db"),
        ("b.etcd", "mkdir -p all/b.etcd/member"),
        ("b", "echo BZh9 >all/b"),
        ("b.db.gpg", "echo binary >all/b.db.gpg"),
        ("b.logistics.db.gz", ": >all/b.logistics.db.gz"),
        ("b.logistics.db.gpg", "echo binary >all/b.logistics.db.gpg"),
        ("b", "head -c 100000 /dev/zero >all/b"),
        ("latest/b.db", "mkdir new; cp input new/b.db; ln -s ../new all/latest"),
        ("new/b.db", "mkdir all/new; cp input all/new/b.db"),
    ] {
        let sandbox = prepare(&format!("mkdir all; cp input all/a.db; {script}"));
        let list = format!("\n  all/a.db\n  all/{name}\n");
        sandbox.fails("ekutl snapshot restore all --data-dir out", 1, &list);
    }
}

#[test]
fn archive_with_a_plain_and_a_packed_backup_lists_both() {
    for script in ["tar -czf all/b input", "echo BZh9 >all/b"] {
        let sandbox =
            prepare(&format!("mkdir all; cp input all/a.db; {script}; tar -cf all.tar all"));
        sandbox.fails(
            "ekutl snapshot restore all.tar --data-dir out",
            1,
            "\n  all/a.db\n  all/b\n",
        );
        sandbox.succeeds("ekutl hashkv all.tar --archive-path all/a.db");
    }
}

#[test]
fn static_pods_and_logs_in_an_archive_are_not_backups() {
    let sandbox = prepare(
        "mkdir all; cp input all/a.db; echo a >a; gzip -c a >all/etcd.log.1.gz
         tar -czf all/static_kuberesources_1.tar.gz a; tar -cf all.tar all",
    );
    sandbox.succeeds("ekutl hashkv all.tar");
}

#[test]
fn packed_files_without_etcd_data_are_not_backups() {
    let sandbox = prepare(
        "mkdir -p all/config; cp input all/a.db; echo a >a; gzip -c a >all/syslog.2.gz
         gzip -c a >all/config/kubeadm.yaml.gz; tar -czf all/pki.tar.gz a; tar -cf all.tar all
         ln -s . all/latest",
    );
    sandbox.succeeds("ekutl hashkv all");
    sandbox.succeeds("ekutl hashkv all.tar");
}

#[test]
fn snapshot_never_stands_in_for_a_damaged_data_directory() {
    let sandbox = prepare("mkdir -p data/member/snap; cp input data/backup.db");
    sandbox.fails("ekutl hashkv data", 1, "data/member/snap/db");
}

#[test]
fn newer_gardener_deltas_are_reported() {
    let sandbox = prepare(
        "mkdir v2; cp input v2/Full-00000000-00000703-20
         delta() { echo '[{\"etcdEvent\":{}}]' | gzip >v2/Incr-$1.gz; }
         delta 00000600-00000703-10; tar -cf current.tar v2
         delta 00000704-00000710-30; delta 00000711-00000720-40; tar -cf behind.tar v2",
    );
    let full = "v2/Full-00000000-00000703-20";
    let selected = format!("behind.tar --archive-path {full}");
    let omission = "deltas are left out (2, up to revision 720)";
    for (input, code) in
        [("behind.tar", 1), ("v2", 1), ("v2 --force", 0), (&selected, 0), (full, 0)]
    {
        let outcome = sandbox.fails(&format!("ekutl get c/20 {input}"), code, omission);
        assert_eq!(outcome.stderr.matches(omission).count(), 1, "{outcome:?}");
        assert_eq!(outcome.stdout.is_empty(), code == 1, "{outcome:?}");
    }
    sandbox.fails("ekutl hashkv v2", 0, omission);
    assert_eq!(sandbox.succeeds("ekutl hashkv current.tar").stderr, "");
    sandbox.fails(
        "ekutl snapshot status v2/Incr-00000704-00000710-30.gz",
        1,
        "is a Gardener delta",
    );
}
