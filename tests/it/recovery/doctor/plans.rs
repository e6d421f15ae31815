//! How a repair fits each installer. `live::containers::repair` runs the plans on real hosts.

use std::fs;

use super::node::{
    DOCTOR, MANIFEST, PKI, START, fatal, kubeadm_node, write, write_log, write_pair,
};
use crate::recovery::workspace::{DB, PAGE, WAL, Workspace, pairs};
use crate::support::advice::{accept_loss, commands};
use crate::support::assertions::assert_has;
use crate::support::etcd;
use crate::support::process::{Server, add_member_flags};
use crate::support::sandbox::command;

fn first_plan(work: &Workspace, code: i32, doctor: &str) -> Vec<String> {
    commands(&work.json(code, doctor)["steps"][0])
}

/// Asserts that the plan has a command with each part, in this order.
#[track_caller]
fn assert_order(plan: &[String], parts: &[&str]) {
    let mut rest = plan.iter();
    for part in parts {
        assert!(rest.any(|command| command.contains(part)), "{part}: {plan:#?}");
    }
}

#[test]
fn k3s_and_rke2_manage_their_own_members() {
    for (program, service) in [("k3s", "k3s"), ("rke2", "rke2-server")] {
        let work = Workspace::fixture("data-3.5");
        let db = format!("var/lib/rancher/{program}/server/db");
        work.expect(0, &format!("mkdir -p {db}; mv data {db}/etcd"));
        let [stop, start] = ["stop", "start"].map(|verb| format!("systemctl {verb} {service}"));
        let rebuild = first_plan(&work, 0, &format!("ekutl doctor --quorum-lost {db}/etcd"));
        let reset = format!("{program} server --cluster-reset");
        assert_order(&rebuild, &[&stop, "server/db/salvaged.db", &reset, &start, "db.old", &start]);
        let replace =
            first_plan(&work, 1, &format!("rm {db}/etcd/member/snap/db; ekutl doctor {db}/etcd"));
        assert_order(&replace, &[&stop, " delete node m0", "db.old", &start, " doctor"]);
        assert_eq!(replace.concat().contains("rke2/bin/kubectl --kubeconfig"), program == "rke2");
        assert!(![rebuild, replace].concat().concat().contains("member add"));
    }
}

#[test]
fn copy_of_a_k3s_server_is_salvaged_here_and_reset_on_its_node() {
    let work = Workspace::fixture("data-3.5");
    let db = "/var/lib/rancher/k3s/server/db";
    work.expect(0, &format!("mkdir -p copy{db}; mv data copy{db}/etcd"));
    let plan = &work.json(0, &format!("ekutl doctor --quorum-lost copy{db}/etcd"))["steps"][0];
    let on_node = [format!("--cluster-reset-restore-path={db}/"), format!("mv {db} {db}.")];
    assert_order(&commands(plan), &[&format!("copy{db}/salvaged.db"), &on_node[0], &on_node[1]]);
    for step in [
        "On the node of m0: As root, stop k3s.",
        "Where you ran the doctor: Salvage",
        "On the node of m0: For the next command",
        "On the node of m2: Make sure",
    ] {
        assert_has(&plan.to_string(), step);
    }
}

#[test]
#[cfg(target_os = "linux")]
fn replaced_kubeadm_member_joins_the_existing_cluster() {
    let (work, _) = kubeadm_node();
    work.edit("node/var/lib/etcd/member/snap/db", Vec::clear);
    let plan = first_plan(&work, 1, DOCTOR);
    assert_order(
        &plan,
        &["member remove", "etcd.yaml", "member add", "member.old", "sed", "promote"],
    );
    for command in plan.iter().filter(|it| !it.starts_with("ekctl") && !it.starts_with("sleep")) {
        work.expect(0, command);
    }
    let manifest = fs::read_to_string(work.path(MANIFEST)).unwrap();
    assert!(manifest.contains("\n    - --initial-cluster-state=existing\n"), "{manifest}");
    assert!(!manifest.contains("ignored="), "{manifest}");
}

#[test]
fn commands_use_the_installers_client_certificate() {
    let (work, authority) = kubeadm_node();
    write_pair(&work, "healthcheck-client", &authority.issue(&["client"]));
    work.edit(MANIFEST, |pod| {
        pod.extend(b"    - --trusted-ca-file=/etcd/pki/ca.crt\n    - --nmae=x\n")
    });
    let pair = format!("--cert {PKI}/healthcheck-client.crt --key {PKI}/healthcheck-client.key");
    let expected = format!("--endpoints https://10.0.0.1:2379 --cacert {PKI}/ca.crt {pair}");
    assert_has(first_plan(&work, 1, DOCTOR).last().unwrap(), &expected);
}

#[test]
fn member_that_may_be_ahead_is_compared_before_its_data_is_set_aside() {
    for error in [
        "the member has been permanently removed from the cluster",
        "found data inconsistency with peers",
    ] {
        let (work, _) = kubeadm_node();
        write_log(&work, &[START, &fatal(error)]);
        let step = &work.json(1, DOCTOR)["steps"][0];
        assert_order(&commands(step), &[" diff node/var/lib/etcd", "member add", "member.old"]);
        assert_has(&step.to_string(), "--quorum-lost");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn unit_with_a_separate_wal_keeps_both_paths() {
    let work = Workspace::fixture("data-3.6");
    let keys = work.keys("data");
    work.edit(DB, |db| db[..2 * PAGE].fill(0));
    work.expect(0, "mkdir node; mv data/member/wal data node");
    let unit = "[Service]\nExecStart=/usr/bin/etcd --data-dir /data --wal-dir /wal\n";
    write(&work, "node/etc/systemd/system/etcd.service", unit);
    let plan = first_plan(&work, 1, DOCTOR);
    let [stop, repair @ .., start, _, _] = &plan[..] else { panic!("{plan:#?}") };
    assert_eq!([stop, start], ["systemctl stop etcd.service", "systemctl start etcd.service"]);
    work.expect(0, &repair.join(" && "));
    work.expect(
        0,
        "ekutl verify node/data --wal-dir node/wal && ls node/wal/member.old node/data/member.old",
    );
    assert_eq!(work.keys("node/data/member/snap/db"), keys);
}

#[test]
fn unit_that_wraps_etcd_gets_sentences() {
    let work = Workspace::fixture("data-3.6");
    work.edit(DB, Vec::clear);
    write(&work, "etcd.service", "[Service]\nExecStart=/opt/start-store.sh\n");
    let report = work.expect(1, "ekutl doctor data --config etcd.service").stdout;
    assert_has(&report, "1. By hand: Stop etcd");
    assert!(!report.contains("systemctl st"), "{report}");
}

#[test]
fn moved_and_damaged_member_gets_its_configured_url() {
    let work = Workspace::fixture("data-3.5");
    work.edit(DB, Vec::clear);
    work.expect(
        0,
        "printf 'ETCD_%s\n' NAME=m0 DATA_DIR=$PWD/data \
         {LISTEN,INITIAL_ADVERTISE}_PEER_URLS=http://127.0.0.1:1 >etcd.env",
    );
    let report = work.expect(1, "ekutl doctor --config etcd.env").stdout;
    let (replace, rebuild) = report.split_once("Option 2 of 2:").unwrap();
    assert_has(replace, "member add m0 --peer-urls http://127.0.0.1:1 --learner");
    assert_has(rebuild, "--initial-cluster m0=http://127.0.0.1:1 --");
    assert!(!report.contains("member update"), "{report}");
}

/// Runs the `ekutl` commands of a plan under `bash -e`, and returns their messages.
fn run_offline(work: &Workspace, code: i32, plan: &[String]) -> String {
    let offline: Vec<_> = plan.iter().filter(|it| !it.starts_with("ekctl")).cloned().collect();
    write(work, "plan", &offline.join("\n"));
    work.expect(code, "bash -e plan").stderr
}

#[test]
fn plan_stops_before_it_installs_a_loss_and_offers_the_backup_first() {
    let work = Workspace::fixture("data-3.6");
    let keys = work.keys("data");
    // After a restore, the WAL has none of the writes.
    work.expect(
        0,
        "ekutl salvage data --out BACKUP; ekutl snapshot restore BACKUP --in-place --data-dir data --bump-revision 0",
    );
    work.edit(DB, |db| db.truncate(db.len() / 2));
    let report = work.json(1, "ekutl doctor data");
    let [with_backup, without] = [0, 1].map(|at| commands(&report["steps"][at]));
    assert_has(&run_offline(&work, 1, &without), "--on-loss continue");
    work.expect(
        0,
        "test ! -e data/salvaged.db && test ! -e data/member.2.old && ! ekutl verify data",
    );
    let accepted = with_backup.iter().map(|it| accept_loss(it));
    run_offline(&work, 0, &Vec::from_iter(accepted));
    assert_eq!(work.keys("data"), keys);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn empty_database_of_a_failed_start_does_not_hide_a_loss() {
    for (version, binary) in etcd::sampled_servers() {
        let work = Workspace::fixture("data-3.4");
        work.expect(
            0,
            "ekutl salvage data --out BACKUP; rm -r data; \
             ekutl snapshot restore BACKUP --data-dir data",
        );
        let server = Server::start(&binary, &work.path("data"), &[]);
        server.stdout(&["put", "after", "restore", "--wait-for-ready", "--command-timeout=1m"]);
        server.stop();
        let keys = work.keys("data");
        work.expect(0, &format!("rm {DB}"));
        let mut start = command(&work.path(""), "timeout");
        start.arg("30").arg(&binary);
        add_member_flags(&mut start, &work.path("data"));
        assert!(!start.output().unwrap().status.success() && work.path(DB).exists(), "{version}");

        let report = work.json(1, "ekutl doctor data");
        assert_has(&report["risk"].to_string(), "All keys");
        let [with_backup, without] = [0, 1].map(|at| commands(&report["steps"][at]));
        assert_has(&run_offline(&work, 1, &without), "--on-loss continue");
        run_offline(&work, 0, &Vec::from_iter(with_backup.iter().map(|it| accept_loss(it))));
        assert_eq!(pairs(&work.keys("data")), pairs(&keys), "{version}");
    }
}

#[test]
fn plan_continues_after_a_salvage_without_loss_and_checks_the_revision() {
    for damage in [Vec::clear, |db: &mut Vec<u8>| db[..2 * PAGE].fill(0)] {
        let work = Workspace::fixture("data-3.6");
        let keys = work.keys("data");
        work.edit(DB, damage);
        let plan = first_plan(&work, 1, "ekutl doctor data");
        run_offline(&work, 0, &plan);
        assert_eq!(work.keys("data"), keys);
        let (_, check) = plan.last().unwrap().split_once(" doctor ").unwrap();
        let (check, _) = check.split_once(" --endpoints ").unwrap();
        work.expect(
            0,
            &format!(
                "ekd run --data-dir data -- ekctl doctor --sample 0 {check} -w json | \
                 jq -e '.findings[-1].status == \"ok\"'"
            ),
        );
        let empty = work.expect(1, &format!("ekd run -- ekctl doctor --sample 0 {check}"));
        assert_has(&empty.stdout, "the revision is 1, but should be at least");
    }
}

#[test]
fn salvage_prints_the_restore_of_the_plan() {
    let work = Workspace::fixture("data-3.6");
    work.edit(DB, Vec::clear);
    let plan = first_plan(&work, 1, "ekutl doctor data");
    let printed = work.expect(0, "ekutl salvage data --out data/salvaged.db").stdout;
    assert_eq!(printed.lines().last().unwrap().trim(), plan[1]);
}

#[test]
fn restore_bumps_the_revision_after_a_loss_in_the_middle() {
    let value = |at| if at == 20 { "DOOMED" } else { "intact" }.repeat(200);
    let work = Workspace::serving([]);
    let puts: String = (0..40).map(|at| format!("put k{at} {}\n", value(at))).collect();
    write(&work, "puts", &format!("\n{puts}\n\n"));
    work.expect(0, "ekd run --data-dir data -- sh -c 'ekctl txn <puts && ekctl put last 1'");
    work.zero_pages_with(b"DOOMED");
    let printed = work.run(&format!("cp {DB} damaged.db; ekutl salvage damaged.db --out saved.db"));
    assert_has(&printed.stdout, "revision 3,");
    assert_has(&printed.stdout, "--bump-revision 1000000000 --mark-compacted");
}

#[test]
fn removal_of_a_running_member_by_name_runs_only_once() {
    let work = Workspace::fixture("data-3.5");
    // The doctor reads all open files of the lock's holder, and this process has other tests' WALs.
    let doctor = format!("exec 9<{WAL}; rm {WAL}; flock {DB} ekutl doctor data");
    let plan = first_plan(&work, 1, &doctor);
    assert_order(&plan[1..], &["snapshot save", "--can-stop NAME", "member remove NAME"]);
    work.expect(0, &plan[0]);
    work.expect(0, plan.iter().find(|it| it.starts_with("mv ")).unwrap());
    work.expect(1, &plan[0]);
}

#[test]
fn connection_flags_are_dim() {
    let work = Workspace::fixture("data-3.5");
    work.edit(DB, Vec::clear);
    let report = work.expect(1, "ekutl doctor data --color always").stdout;
    assert!(report.contains("--if-safe\x1b[2m --endpoints CLIENT_URLS\x1b[0m\n"), "{report:?}");
}

#[test]
fn wal_dir_is_found_but_never_guessed() {
    let work = Workspace::fixture("data-3.6");
    work.expect(0, "mv data/member/wal data; ekutl doctor data");
    let plan = first_plan(&work, 0, "ekutl doctor --quorum-lost data");
    assert_order(
        &plan,
        &["salvage data --wal-dir data/wal ", "--in-place --data-dir data --wal-dir data/wal"],
    );
    let plan = first_plan(&work, 1, "mv data/wal elsewhere; ekutl doctor data");
    // The salvage stops a plan that runs unread. Only the user can confirm that no WAL exists.
    assert!(!plan[0].contains("--wal-dir"), "{plan:#?}");
    work.expect(1, &plan[0]);
    let report = work.expect(1, "ekutl doctor data").stdout;
    let before_restore = report.split_once("ekutl snapshot restore").unwrap().0;
    assert!(before_restore.contains("By hand: Check that etcd has no --wal-dir"), "{report}");
    work.expect(0, &format!("{}; {}", plan[0].replace("loss stop", "loss continue"), plan[1]));
}

#[test]
fn way_back_does_nothing_the_second_time() {
    let work = Workspace::fixture("data-3.6");
    let restore =
        "ekutl salvage data --out a.db; ekutl snapshot restore a.db --in-place --data-dir data";
    let messages = work.expect(0, restore).stderr;
    let back = messages.lines().find(|line| line.contains("--undo")).unwrap();
    work.expect(0, back);
    work.expect(0, back).warns("nothing was changed");
    work.expect(0, "diff -r data/member \"$FIXTURES\"/data-3.6/member");
}

#[test]
fn printed_flags_give_a_restore_that_never_ran_a_new_id() {
    let work = Workspace::fixture("data-3.6");
    let flags = "--name a --initial-advertise-peer-urls http://127.0.0.1:1 \
                 --initial-cluster a=http://127.0.0.1:1,b=http://127.0.0.1:2";
    work.expect(
        0,
        &format!("ekutl salvage data --out a.db; ekutl snapshot restore a.db --data-dir a {flags}"),
    );
    let restore = "ekutl snapshot restore a.db --in-place --data-dir a";
    assert_has(
        &work.expect(0, &format!("{restore} {flags}")).stderr,
        "can rejoin and undo the restore",
    );
    let error = work.expect(128, restore).stderr;
    let printed = error.lines().find_map(|line| line.split_once("the old data has --")).unwrap().1;
    assert!(!work.expect(0, &format!("{restore} --{printed}")).stderr.contains("can rejoin"));
}

#[test]
fn repeated_restore_states_the_condition_for_a_new_token() {
    let flags = "--name a --initial-advertise-peer-urls http://127.0.0.1:1 \
                 --initial-cluster a=http://127.0.0.1:1,b=http://127.0.0.1:2";
    for directory in ["data", "empty --wal-dir empty/member/wal"] {
        let work = Workspace::fixture("data-3.6");
        work.expect(0, "ekutl salvage data --out a.db; mkdir empty");
        let restore =
            format!("ekutl snapshot restore a.db --in-place --data-dir {directory} {flags}");
        assert!(!work.expect(0, &restore).stderr.contains("can rejoin"));
        let second = work.expect(0, &restore).stderr;
        assert_has(&second, "if any member has started since the earlier restore");
        assert!(!second.contains("warning"), "{second}");
    }
}

#[test]
fn restore_with_the_founding_flags_gets_a_new_cluster_id() {
    let work = Workspace::fixture("data-3.5");
    work.expect(0, "ekutl salvage data --out a.db");
    let restore = "ekutl snapshot restore a.db --in-place --data-dir data --name m0 \
        --initial-advertise-peer-urls http://127.0.0.1:21101 --initial-cluster \
        m0=http://127.0.0.1:21101,m1=http://127.0.0.1:21111,m2=http://127.0.0.1:21121";
    let cluster_id = || work.json(0, "ekutl status data")["cluster_id"].take();
    let founded = cluster_id();
    let restored = work.expect(0, restore);
    assert!(!restored.stderr.contains("rejoin"), "{}", restored.stderr);
    assert!(founded.is_string() && cluster_id().is_string());
    assert_ne!(cluster_id(), founded);
}

#[test]
fn replacement_sets_a_linked_wal_aside() {
    let work = Workspace::fixture("data-3.5");
    work.edit(DB, Vec::clear);
    work.expect(0, "mv data/member/wal disk; ln -s ../../disk data/member/wal");
    for command in
        first_plan(&work, 1, "ekutl doctor data").iter().filter(|it| it.starts_with("mv "))
    {
        work.expect(0, command);
    }
    work.expect(0, "test ! -e data/member && test ! -e disk && ls disk.old/*.wal");
}
