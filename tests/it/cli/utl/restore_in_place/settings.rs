//! Settings that lead elsewhere, have moved, or would split the cluster.

use std::fs;

use super::{line_after, member, refused, write_manifest};
use crate::support::assertions::assert_has;
use crate::support::sandbox::Outcome;
use crate::support::shell::{bash, bash_command};

#[test]
fn new_directory_is_accepted_after_the_printed_command() {
    let sandbox = member("data-3.6");
    write_manifest(&sandbox, "m0", 21101, "data");
    let member = "ETCD_NAME=m0\nETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:21101";
    sandbox.write("env", format!("{member}\nETCD_DATA_DIR={}\n", sandbox.path("data").display()));
    for config in ["etcd.yaml", "env"] {
        let restore = |directory: &str| {
            format!(
                "ekutl snapshot restore backup --config {config} --data-dir {directory} \
                 --initial-cluster m0=http://127.0.0.1:21101"
            )
        };
        let directory = format!("new/{config}");
        let stderr = refused(&sandbox, &restore(&directory), 1, "does not name this directory");
        bash(&sandbox.path(""), stderr.split('`').nth(1).unwrap());
        assert_has(&sandbox.succeeds(&restore(&directory)).stderr, "names another data directory");
        sandbox.succeeds(&format!("ekutl diff backup {directory}"));
    }
}

#[test]
fn stop_of_a_static_pod_keeps_an_earlier_copy_and_the_old_path_gets_a_hint() {
    let sandbox = member("data-3.6");
    write_manifest(&sandbox, "m0", 21101, "data");
    let run = |script: &str| bash(&sandbox.path(""), script);
    run("mkdir manifests; mv etcd.yaml manifests; echo copy >etcd.yaml");
    run("touch manifests/kube-{apiserver,scheduler}.yaml");
    let restore = "ekutl snapshot restore backup --config manifests/etcd.yaml";
    let plan = sandbox.succeeds(&format!("{restore} --dry-run")).stdout;
    run(line_after(&plan, "exited:\n  "));
    assert_eq!(run("ls manifests; cat etcd.yaml.~1~"), "kube-scheduler.yaml\ncopy\n");
    let stderr = refused(&sandbox, restore, 2, "if you have moved the manifest");
    sandbox.succeeds(&format!("ekutl snapshot restore backup {}", line_after(&stderr, "pass ")));
}

#[test]
fn new_directory_with_a_separate_wal_names_both_changes() {
    let sandbox = member("data-3.6");
    let [data, log, new, new_log] = ["data", "log", "new", "new-log"].map(|it| sandbox.path(it));
    sandbox.write(
        "env",
        format!("ETCD_DATA_DIR={}\nETCD_WAL_DIR={}\n", data.display(), log.display()),
    );
    bash(&sandbox.path(""), "mv data/member/wal log; mkdir new new-log");
    let restore = "ekutl snapshot restore backup --config env --data-dir new --wal-dir new-log \
                   --name m0 --initial-advertise-peer-urls http://a:1 --initial-cluster m0=http://a:1";
    let (new, new_log) = (new.canonicalize().unwrap(), new_log.canonicalize().unwrap());
    let change = format!("to {}, and the WAL directory to {},", new.display(), new_log.display());
    assert_has(&sandbox.succeeds(restore).stderr, &change);
}

#[test]
fn outdated_copy_of_a_manifest_that_has_not_moved_is_refused() {
    let sandbox = member("data-3.6");
    let run = |script: &str| bash(&sandbox.path(""), script);
    write_manifest(&sandbox, "m0", 21101, "data");
    run("mkdir manifests; mv etcd.yaml manifests; cp -r data former");
    write_manifest(&sandbox, "m0", 21101, "former");
    let restore = "ekutl snapshot restore backup --config etcd.yaml";
    sandbox.succeeds(&format!("{restore} --data-dir former --dry-run"));
    let stderr = refused(&sandbox, restore, 128, "directory than manifests/etcd.yaml");
    sandbox.succeeds(&format!("ekutl snapshot restore backup {}", line_after(&stderr, "pass ")));
    sandbox.succeeds("ekutl diff backup data");
}

#[test]
fn other_file_in_a_directory_of_manifests_is_not_moved() {
    let sandbox = member("data-3.6");
    fs::create_dir(sandbox.path("manifests")).unwrap();
    sandbox.write("manifests/env", format!("ETCD_DATA_DIR={}\n", sandbox.path("data").display()));
    let plan = sandbox.succeeds("ekutl snapshot restore backup --config manifests/env --dry-run");
    assert!(plan.stdout.ends_with("--config=manifests/env\n") && !plan.stdout.contains("mv "));
}

#[test]
fn forced_cluster_is_refused_only_for_several_members() {
    let sandbox = member("data-3.5");
    let data = sandbox.path("data");
    sandbox.write("etcd.yml", format!("data-dir: {}\nforce-new-cluster: true\n", data.display()));
    let plan = "ekutl snapshot restore backup --config etcd.yml --dry-run --name m0 \
                --initial-advertise-peer-urls http://127.0.0.1:21101";
    refused(&sandbox, plan, 1, "force-new-cluster is set in etcd.yml");
    assert_has(&sandbox.succeeds(&format!("{plan} --force")).stderr, "force-new-cluster");
    sandbox.succeeds(&format!(
        "{plan} --initial-cluster m0=http://127.0.0.1:21101 --initial-cluster-token new"
    ));
}

#[test]
#[ignore = "needs the right to mount a file system"]
fn manual_settings_of_the_node_apply_to_every_form_of_the_restore() {
    let sandbox = member("data-3.6");
    let script = r#"mkdir -p etc/systemd/system; mv data/member/wal log
        printf '[Service]\nEnvironmentFile=%s\nExecStart=/bin/etcd\n' $PWD/env \
          >etc/systemd/system/etcd.service
        mount --bind etc /etc
        printf 'ETCD_%s\n' NAME=a INITIAL_ADVERTISE_PEER_URLS=http://a:1 DATA_DIR=$PWD/out/a >base
        list=a=http://a:1,b=http://b:1; restore='ekutl snapshot restore backup'
        one="--data-dir out/a --name a --initial-advertise-peer-urls http://a:1 --initial-cluster $list"

        (cat base; echo ETCD_FORCE_NEW_CLUSTER=true) >env
        $restore --out out --member $list 2>&1 | grep 'force-new-cluster is set'
        $restore $one 2>&1 | grep 'force-new-cluster is set'
        test ! -e out
        $restore $one --force
        $restore $one --in-place 2>&1 | grep 'force-new-cluster is set'

        rm -r out; (cat base; echo ETCD_WAL_DIR=$PWD/log) >env
        if $restore --out out --member $list 2>said; then exit 1; fi
        test ! -e out
        $restore --out elsewhere --member $list
        $restore $(grep -o -- '--config [^ ]*' said) --initial-cluster $list
        ekutl verify out/a | grep 'entries 1 to 2,'"#;
    let mut command = bash_command(&sandbox.path(""), r#"unshare -m bash -ec "$SCRIPT""#);
    Outcome::from(command.env("SCRIPT", script).output().unwrap()).ok();
}
