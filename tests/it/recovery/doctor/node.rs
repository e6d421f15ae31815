//! `ekutl doctor` on the file trees of nodes. Each tree is in the directory `node`.

use std::fs;

use serde_json::{Value, json};

use crate::recovery::workspace::Workspace;
use crate::support::advice::offline_commands;
use crate::support::certificates::{Authority, Pair};

pub(super) const DOCTOR: &str = "ekutl doctor --root node";
pub(super) const MANIFEST: &str = "node/etc/kubernetes/manifests/etcd.yaml";
pub(super) const PKI: &str = "node/etc/kubernetes/pki/etcd";
pub(super) const POD_LOG: &str = "node/var/log/pods/kube-system_etcd-m0_1/etcd/0.log";
const POD: &str = "kind: Pod
metadata: {name: etcd}
spec:
  volumes:
  - {name: data, hostPath: {path: /var/lib/etcd}}
  - {name: pki, hostPath: {path: /etc/kubernetes/pki/etcd}}
  containers:
  - name: etcd
    image: example:5000/etcd:3.5.21-0
    env: [{name: ETCD_NAME, value: m0}, {name: IP, valueFrom: {}}]
    volumeMounts: [{name: data, mountPath: /etcd}, {name: pki, mountPath: /etcd/pki}]
    command:
    - etcd
    - --data-dir=/etcd
    - --initial-cluster=ignored=https://10.9.9.9:2380
    - --listen-client-urls=https://0.0.0.0:2379
    - --advertise-client-urls=https://10.0.0.1:2379
    - --listen-peer-urls=https://0.0.0.0:2380
    - --cert-file=/etcd/pki/server.crt
    - --key-file=/etcd/pki/server.key
    - --peer-cert-file=/etcd/pki/peer.crt
    - --peer-key-file=/etcd/pki/peer.key
    - --peer-trusted-ca-file=/etcd/pki/ca.crt
";
const UNIT: &str = "[Service]
Environment=ETCD_NAME=%H ETCD_DATA_DIR=/overridden
EnvironmentFile=-/etc/default/%p
ExecStart=/usr/bin/etcd \\
  $DAEMON_ARGS
";

pub(super) const START: &str =
    r#""level":"info","msg":"starting an etcd server","etcd-version":"3.5.21","name":"m0""#;
pub(super) const READY: &str = r#""level":"info","msg":"ready to serve client requests""#;

pub(super) fn write(work: &Workspace, file: &str, text: &str) {
    fs::create_dir_all(work.path(file).parent().unwrap()).unwrap();
    fs::write(work.path(file), text).unwrap();
}

/// Returns the path of an executable file that a unit can name as etcd.
pub(super) fn program(work: &Workspace) -> String {
    work.expect(0, "mkdir -p programs; touch programs/etcd; chmod +x programs/etcd");
    work.path("programs/etcd").display().to_string()
}

pub(super) fn write_pair(work: &Workspace, role: &str, pair: &Pair) {
    write(work, &format!("{PKI}/{role}.crt"), &pair.cert);
    write(work, &format!("{PKI}/{role}.key"), &pair.key);
}

pub(super) fn write_log(work: &Workspace, records: &[&str]) {
    let lines = records.iter().enumerate().map(|(second, fields)| {
        let (level, rest) = fields.split_once(',').unwrap();
        format!(
            "{{{level},\"ts\":\"2024-01-02T03:04:{second:02}.5Z\",\
             \"caller\":\"etcdmain/etcd.go:1\",{rest}}}\n"
        )
    });
    write(work, POD_LOG, &lines.collect::<String>());
}

pub(super) fn fatal(error: &str) -> String {
    format!(r#""level":"fatal","msg":"discovery failed","error":"{error}""#)
}

/// Returns a node with the data of the voter m0, and no configuration.
fn bare_node() -> Workspace {
    let work = Workspace::fixture("data-3.5");
    work.expect(0, "mkdir -p node/var/lib; mv data node/var/lib/etcd");
    work
}

pub(super) fn kubeadm_node() -> (Workspace, Authority) {
    let (work, authority) = (bare_node(), Authority::new());
    write(&work, MANIFEST, POD);
    write(&work, &format!("{PKI}/ca.crt"), &authority.pem());
    write(&work, &format!("{PKI}/ca.key"), "");
    for role in ["server", "peer"] {
        write_pair(&work, role, &authority.issue(&["10.0.0.1"]));
    }
    write_log(&work, &[START, READY]);
    (work, authority)
}

#[track_caller]
fn assert_has(value: &Value, text: &str) {
    assert!(value.to_string().contains(text), "{text:?} is missing from {value:#}");
}

/// Asserts that there is exactly one cause, and returns the report.
#[track_caller]
fn assert_cause(work: &Workspace, text: &str) -> Value {
    let report = work.json(1, DOCTOR);
    assert_eq!(report["causes"].as_array().unwrap().len(), 1, "{report:#}");
    assert_has(&report["causes"], text);
    report
}

#[test]
fn healthy_node_has_no_findings() {
    let (work, _) = kubeadm_node();
    let report = work.json(0, DOCTOR);
    assert_eq!([&report["causes"], &report["warnings"], &report["steps"]], [&json!([]); 3]);
    assert_eq!([&report["path"], &report["node"]["logs"][0]], ["node/var/lib/etcd", POD_LOG]);
    work.expect(0, "rm -r node/var");
    write(&work, MANIFEST, &POD.replace("ignored", "m0"));
    assert_has(&work.json(0, DOCTOR)["warnings"], "would create a new, empty cluster");
    write(&work, MANIFEST, &POD.replace("--initial-cluster=ignored", "--discovery"));
    assert_has(&work.json(2, DOCTOR)["warnings"], "can join only as a new member");
}

#[test]
fn certificate_defects_name_the_file_and_the_repair() {
    let (work, authority) = kubeadm_node();
    let expired = authority.issue_with(&[], |it| it.not_after = rcgen::date_time_ymd(2020, 1, 2));
    write_pair(&work, "peer", &expired);
    let report = assert_cause(
        &work,
        &format!("m0's peer certificate expired on 2020-01-02 00:00 UTC ({PKI}/peer.crt)"),
    );
    assert_eq!(offline_commands(&report["steps"][0]), ["kubeadm certs renew etcd-peer"]);
    let external = work.json(1, &format!("rm {PKI}/ca.key; {DOCTOR}"));
    assert_eq!(offline_commands(&external["steps"][0]), [""; 0]);
    let server_only = authority.issue_with(&[], |it| {
        it.extended_key_usages = vec![rcgen::ExtendedKeyUsagePurpose::ServerAuth]
    });
    work.expect(0, &format!("echo '    - --trusted-ca-file=/etcd/pki/ca.crt' >>{MANIFEST}"));
    for (role, pair, cause) in [
        ("peer", server_only, "lacks the extended key usage clientAuth"),
        ("peer", Authority::new().issue(&[]), "not signed by a trusted CA"),
        ("peer", Pair { key: expired.key, ..authority.issue(&[]) }, "does not match"),
        ("server", authority.issue(&["10.0.0.2"]), "not for 10.0.0.1"),
        ("server", Authority::new().issue(&["10.0.0.1"]), "not signed by a trusted CA"),
    ] {
        write_pair(&work, role, &pair);
        assert_cause(&work, cause);
        write_pair(&work, role, &authority.issue(&["10.0.0.1"]));
    }
    // The clients can have a CA of their own.
    write(&work, &format!("{PKI}/clients.crt"), &Authority::new().pem());
    let edit = format!("sed -i '/--trusted-ca-file/s/ca.crt/clients.crt/' {MANIFEST}");
    work.expect(0, &format!("{edit}; {DOCTOR}"));
}

#[test]
fn wrong_settings_are_named_without_their_values() {
    let (work, _) = kubeadm_node();
    for (flags, cause) in [
        ("--name=secret", "both --name and ETCD_NAME"),
        ("--heartbeat-interval=500", "five times"),
        ("--listen-metrics-urls=http://m0:2381", "an IP address"),
        ("--data-dir=/restored", "outside the Pod's volumes"),
        ("--cert-file=/server.crt", "outside the Pod's volumes"),
        ("--wal-dir=/etcd/new", "but the WAL is in node/var/lib/etcd/member/wal"),
        ("--debug", "3.5 no longer accepts --debug"),
        ("--discovery-password=secret", "needs 3.6"),
        ("--auto-compaction-retention=7d", "such as 168h"),
        ("--tls-min-version=1.2", "must be TLS1.2 or TLS1.3"),
        ("--cipher-suites=ECDHE-RSA-AES128-GCM-SHA256", "IANA names"),
        ("--auth-token=secret", "--auth-token must be"),
        ("--pasword secret", "no flag --pasword"),
        ("--quota-backend-bytes=8GB", "must be an integer"),
        ("--pre-vote secret", "argument 12"),
        ("--force-new-cluster", "removes all other members"),
        ("--key-file=/etcd/pki/gone", "pki/etcd/gone: no such file"),
        (
            "--listen-peer-urls=http://10.0.0.1:1 --initial-advertise-peer-urls=http://10.0.0.1:1",
            "but it listens on",
        ),
    ] {
        write(&work, MANIFEST, &format!("{POD}    - {}\n", flags.replace(' ', "\n    - ")));
        assert!(!assert_cause(&work, cause).to_string().contains("secret"), "{flags}");
    }
    write(&work, MANIFEST, &POD.replace("3.5.21", "3.7.1"));
    assert_cause(&work, "skips a minor version");
}

#[test]
fn variable_that_an_old_release_ignores_is_only_a_warning() {
    let (work, _) = kubeadm_node();
    let pod = POD.replace("env: [", "env: [{name: ETCD_TLS_MIN_VERSION, value: '1.2'}, ");
    write(&work, MANIFEST, &pod);
    assert_cause(&work, "--tls-min-version must be");
    write(&work, MANIFEST, &pod.replace("3.5.21", "3.5.1"));
    assert_has(&work.json(0, DOCTOR)["warnings"], "3.5.8 and later do not start");
}

#[test]
fn file_that_describes_no_member_is_explained() {
    let work = bare_node();
    for (text, expected) in [
        ("\n", "is empty"),
        ("services: {etcd: {image: etcd}}", "use --container"),
        ("name: project\nservices: {etcd: {image: etcd}}", "use --container"),
        ("kind: StatefulSet\nspec: {template: {spec: {}}}", "use --pod"),
    ] {
        write(&work, MANIFEST, text);
        let error = work.expect(2, &format!("ekutl doctor --config {MANIFEST}")).stderr;
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn space_after_a_backslash_ends_the_command() {
    let work = bare_node();
    let unit = "[Service]\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd \\ \n --name=m0\n";
    write(&work, "node/etc/systemd/system/etcd.service", unit);
    let report = assert_cause(&work, "argument 2");
    assert_has(&report["warnings"], "etcd.service:2: a space follows the backslash");
}

#[test]
fn second_manifest_is_moved_away() {
    let (work, _) = kubeadm_node();
    write(&work, &format!("{MANIFEST}.bak"), &POD.replace("3.5.21", "3.5.9"));
    write(&work, "node/etc/kubernetes/manifests/.etcd.yaml", POD);
    let report = assert_cause(&work, "etcd.yaml.bak defines the same Pod");
    assert_eq!(report["causeIds"], json!(["second-manifest"]));
    work.expect(0, &offline_commands(&report["steps"][0])[0]);
    assert_eq!(work.json(0, DOCTOR)["warnings"], json!([]));
}

#[test]
fn unknown_values_skip_their_checks() {
    let (work, _) = kubeadm_node();
    write(&work, MANIFEST, &POD.replace("10.0.0.1", "$(IP)"));
    assert_has(&work.json(0, DOCTOR)["node"]["skipped"], "--advertise-client-urls depends on");
    write(&work, MANIFEST, &POD.replace("hostPath: {path: /var/lib/etcd}", "emptyDir: {}"));
    assert_has(&work.json(2, DOCTOR)["node"]["skipped"], "on no hostPath volume");
}

#[test]
fn each_layout_is_found_as_people_save_it() {
    let yaml = "name: m0\r\ndata-dir: '/var/lib/etcd' # here\r\ncert-file: /ignored\r\n";
    for (installer, file, text) in [
        ("k3s", "var/lib/rancher/k3s/server/db/etcd/config", yaml),
        ("rke2", "var/lib/rancher/rke2/server/db/etcd/config", yaml),
        ("kubespray", "etc/etcd.env", "\u{feff}ETCD_DATA_DIR=/var/lib/etcd\r\nETCDCTL_KEY=/k\r\n"),
        ("debian", "etc/default/etcd", "export ETCD_DATA_DIR='/var/lib/etcd' # it's here"),
        (
            "rpm",
            "etc/etcd/etcd.conf",
            "#[Member]\nA=\"1\n2\"\nETCD_DATA_DIR=\"/var/\\\nlib/etcd\"\n",
        ),
    ] {
        let work = bare_node();
        assert!(work.expect(2, DOCTOR).stderr.contains(file));
        write(&work, &format!("node/{file}"), text);
        let report = work.json(0, DOCTOR);
        assert_eq!([&report["node"]["installer"], &report["verdict"]], [installer, "sound"]);
    }
}

#[test]
fn unit_is_read_with_its_drop_ins_and_nothing_is_run() {
    let work = bare_node();
    write(&work, "node/lib/systemd/system/etcd.service", UNIT);
    write(&work, "node/etc/default/etcd", "ETCD_DATA_DIR=/var/lib/etcd\nDAEMON_ARGS=\"--name a\"");
    assert_cause(&work, "both --name and ETCD_NAME");
    let drop_in =
        "[Service]\nExecStart=\nExecStart=/bin/bash -c \"A=$(touch ran) /usr/bin/etcd --debug\"";
    write(&work, "node/etc/systemd/system/etcd.service.d/a.conf", drop_in);
    assert_cause(&work, "no longer accepts --debug");
    assert!(!work.path("ran").exists());
}

#[test]
fn journal_of_the_unit_is_read() {
    let work = bare_node();
    write(&work, "node/etc/etcd.env", "ETCD_DATA_DIR=/var/lib/etcd");
    write(&work, "node/var/log/journal/system.journal", "");
    write_log(&work, &[START, &fatal("bind: address already in use")]);
    write(&work, "script", &format!("#!/bin/sh\necho \"$@\" >arguments; cat {POD_LOG}"));
    let report = work.json(1, &format!("install script journalctl; PATH=$PWD:$PATH {DOCTOR}"));
    assert_has(&report["causes"], "address already in use");
    work.expect(0, "grep -e '--unit=etcd.service --directory node/var/log/journal' arguments");
}

#[test]
fn advice_for_a_silent_journal_fits_the_user_also_as_root() {
    let work = bare_node();
    write(&work, "node/etc/etcd.env", "ETCD_DATA_DIR=/var/lib/etcd");
    write(&work, "node/var/log/journal/system.journal", "");
    write(&work, "script", "#!/bin/sh");
    let report = work.run(&format!("install script journalctl; PATH=$PWD:$PATH {DOCTOR} -w json"));
    let expected = if rustix::process::geteuid().is_root() {
        "in the journal of etcd.service; pass --log FILE"
    } else {
        "etcd.service that this user can read; run the command with sudo"
    };
    assert!(report.stdout.contains(expected), "{report:?}");
}

#[test]
fn links_stay_inside_the_root() {
    let (work, _) = kubeadm_node();
    work.expect(0, "mv node/var/lib/etcd node/disk; ln -s /../disk node/var/lib/etcd");
    assert_eq!(work.json(0, DOCTOR)["path"], "node/disk");
    work.expect(0, &format!("mv {PKI}/peer.key .; ln -s $PWD/peer.key {PKI}"));
    assert_cause(&work, "peer.key: no such file");
}

#[test]
fn files_of_another_user_are_a_cause() {
    let (work, _) = kubeadm_node();
    write(&work, MANIFEST, &format!("{POD}    securityContext: {{runAsUser: 23790}}\n"));
    work.expect(0, "chmod -R go= node/var/lib/etcd");
    assert_has(&work.json(0, DOCTOR)["node"]["skipped"], "as in a copy");
    write_log(&work, &[START, &fatal("open /etcd/member: permission denied")]);
    let report = assert_cause(&work, "user 23790 lacks the permission");
    assert_eq!(offline_commands(&report["steps"][0])[0], "chown -RH 23790 node/var/lib/etcd");
}

#[test]
fn failed_start_counts_until_it_is_over() {
    let (work, _) = kubeadm_node();
    let failure = fatal("bind: address already in use");
    for records in [&[START, &failure][..], &[START, &failure, START]] {
        write_log(&work, records);
        assert_eq!(assert_cause(&work, "m0 failed to start on 2024-01-02")["start"], "fails");
    }
    write_log(&work, &[START, &failure, START, READY]);
    assert_eq!(work.json(0, &format!("{DOCTOR} --log - <{POD_LOG}"))["warnings"], json!([]));
    work.expect(
        0,
        &format!(
            "printf 'flag provided but not defined: -a\\nUsage:\\n  etcd [flags]\\n' >>{POD_LOG}"
        ),
    );
    assert_has(&work.json(0, DOCTOR)["warnings"], "the cause of that failure is gone");
}

#[test]
fn member_that_lost_its_data_is_replaced() {
    let (work, _) = kubeadm_node();
    write(&work, MANIFEST, &POD.replace("ignored", "m0"));
    work.expect(0, "rm -r node/var/lib/etcd/member");
    assert_cause(&work, "its log shows that it had some");
    write_log(&work, &[START, &fatal("member 1 has already been bootstrapped")]);
    assert_has(&assert_cause(&work, "lost its data")["steps"], "member remove m0");
}

#[test]
fn member_without_data_and_without_peers_cannot_join() {
    let (work, _) = kubeadm_node();
    work.expect(0, "rm -r node/var/lib/etcd/member");
    let pod = POD.replace("ignored", "m0") + "    - --initial-cluster-state=existing\n";
    write(&work, MANIFEST, &pod);
    write_log(&work, &[START, &fatal("cannot fetch cluster info from peer urls")]);
    for _ in ["with the log", "without it"] {
        let steps = assert_cause(&work, "lists no other member to join")["steps"].to_string();
        assert!(steps.contains("--initial-cluster-state to new") && !steps.contains("member add"));
        work.expect(0, "rm -rf node/var/log");
    }
    write(&work, MANIFEST, &pod.replace("=m0=", "=m1=https://10.9.9.8:2380,m0="));
    assert_eq!(work.json(2, DOCTOR)["causes"], json!([]));
}

#[test]
fn rejected_handshakes_are_a_cause_only_without_a_quorum() {
    let (work, _) = kubeadm_node();
    let rejected = [r#""level":"warn","msg":"rejected connection","remote-addr":"10.0.0.2:1","error":"remote error: tls: bad certificate""#;
        12];
    write_log(&work, &[&[START][..], &rejected].concat());
    assert_cause(&work, "probably has another CA");
    write_log(&work, &[&[START, READY][..], &rejected].concat());
    assert_has(&work.json(0, DOCTOR)["warnings"], "(10.0.0.2): 12 times");
}

#[test]
fn repeated_elections_are_a_warning() {
    let (work, _) = kubeadm_node();
    let changes = (2..8).map(|term| {
        let elected = format!("15309eb48fb80c71 elected leader 4cb81874f399421{term}");
        format!(r#""level":"info","msg":"raft.node: {elected} at term {term}""#)
    });
    let changes: Vec<_> = changes.collect();
    write_log(
        &work,
        &Vec::from_iter([START, READY].into_iter().chain(changes.iter().map(String::as_str))),
    );
    assert_has(&work.json(0, DOCTOR)["warnings"], "the leader changed 6 times");
}

#[test]
fn manifests_with_different_data_are_left_to_the_user() {
    let (work, _) = kubeadm_node();
    write(&work, &format!("{MANIFEST}.bak"), &POD.replace("/var/lib/etcd", "/old"));
    let step = &assert_cause(&work, "the same Pod")["steps"][0]["then"][0];
    assert_has(&step["description"], "node/old and node/var/lib/etcd");
    assert_eq!(step["commands"], json!([]));
}

#[test]
fn package_does_not_stand_in_for_a_moved_manifest() {
    let (work, _) = kubeadm_node();
    write(&work, "node/lib/systemd/system/etcd.service", UNIT);
    work.expect(2, &format!("mv {MANIFEST} .; {DOCTOR}")).warns("etcd.yaml is missing");
}

#[test]
fn environment_of_a_unit_follows_systemd() {
    let work = bare_node();
    write(&work, "node/lib/systemd/system/etcd.service", UNIT);
    for (code, text, expected) in [
        (0, "export ETCD_DATA_DIR=/var/lib/etcd", "node/overridden"),
        (1, "ETCD_MAX_WALS=5 # more", "keeps the comment"),
        (1, "ETCD_LISTEN_PEER_URLS=http://${IP}:2380", "does not expand"),
        (1, "ETCD_LISTEN_CLIENT_URLS=http://[::1]:2379", "--advertise-client-urls must be set"),
        (1, "ETCD_DATA_DIR=\"/data\nETCDCTL_USER=\"root:secret\"", "unclosed quote"),
    ] {
        write(&work, "node/etc/default/etcd", text);
        let report = work.json(code, DOCTOR);
        assert_has(&report, expected);
        assert!(!report.to_string().contains("secret"), "{report}");
    }
    work.expect(0, "rm node/etc/default/etcd");
    write(&work, "node/lib/systemd/system/etcd.service", &UNIT.replace("bin/etcd", "bin/docker"));
    assert_has(&work.json(2, DOCTOR)["node"]["skipped"], "may be a path inside a container");
}

#[test]
fn yaml_types_follow_etcd() {
    let work = bare_node();
    for line in [
        "listen-peer-urls: ['http://[::]:1']",
        "auto-compaction-retention: 1",
        "grpc-keepalive-timeout: 20s",
        "enable-pprof: 'true'",
    ] {
        write(&work, "etcd.yml", line);
        assert_has(&work.json(1, "ekutl doctor --config etcd.yml")["causes"], "must be");
    }
    // The data is from etcd 3.5, which ignores this key.
    write(&work, "etcd.yml", "watch-progress-notify-interval: 5s");
    let doctor = "ekutl doctor node/var/lib/etcd --config etcd.yml";
    assert_has(&work.json(0, doctor)["warnings"], "or etcd rejects the file (since 3.6)");
    let upgrade = work.json(1, &format!("{doctor} --etcd-version 3.6"));
    assert_has(&upgrade["causes"], "watch-progress-notify-interval must be a number");
}

#[test]
fn running_etcd_does_not_vouch_for_its_config_file() {
    let work = Workspace::fixture("data-3.5");
    let _running = work.lock_as_etcd();
    write(&work, "etcd.yml", "name: m0\nexperimental-compact-hash-check-time: 1m");
    let doctor = "ekutl doctor data --config etcd.yml";
    assert_has(&work.json(2, doctor)["warnings"], "pass etcd's exact release with --etcd-version");
    work.json(1, &format!("{doctor} --etcd-version 3.5.21"));
}

#[test]
fn only_etcd_3_6_rejects_a_key_beside_its_successor() {
    let work = Workspace::fixture("data-3.6");
    for (text, is_rejected) in [
        ("experimental-compaction-batch-limit: 9\ncompaction-batch-limit: 9", true),
        ("experimental-initial-corrupt-check: true\nfeature-gates: InitialCorruptCheck=true", true),
        ("experimental-initial-corrupt-check: true\nfeature-gates: CompactHashCheck=true", false),
    ] {
        write(&work, "etcd.yml", text);
        let doctor = "ekutl doctor data --config etcd.yml --etcd-version";
        let causes = work.json(is_rejected.into(), &format!("{doctor} 3.6"))["causes"].to_string();
        assert_eq!(causes.contains("without its successor"), is_rejected, "{text}");
        assert!(!work.run(&format!("{doctor} 3.7 -w json")).stdout.contains("successor"), "{text}");
    }
}

#[test]
fn denied_users_are_named_except_for_the_doctors_own() {
    let (work, authority) = kubeadm_node();
    let own = authority.issue_with(&["10.0.0.1"], |it| {
        it.distinguished_name.push(rcgen::DnType::CommonName, "health");
    });
    write_pair(&work, "healthcheck-client", &own);
    let [health, app] = ["health", "app"].map(|user| {
        format!(
            r#""level":"error","msg":"cannot find a user for permission check","user-name":"{user}""#
        )
    });
    write_log(&work, &[START, READY, &health]);
    assert_has(&work.json(0, DOCTOR)["warnings"], "its user does not exist (health)");
    let flags = "    - --client-cert-auth=true\n    - --trusted-ca-file=/etcd/pki/ca.crt\n";
    write(&work, MANIFEST, &format!("{POD}{flags}"));
    assert_eq!(work.json(0, DOCTOR)["warnings"], json!([]));
    write_log(&work, &[START, READY, &health, &app]);
    assert_has(&work.json(0, DOCTOR)["warnings"], "its user does not exist (app)");

    // A client shares the doctor's certificate, and writes.
    let put = r#""level":"warn","msg":"failed to apply request","request":"header:<username:\"health\" >","error":"auth: permission denied""#;
    write_log(&work, &[START, READY, put, &health]);
    let warnings = &work.json(0, DOCTOR)["warnings"];
    assert_eq!(warnings.as_array().unwrap().len(), 1, "{warnings:#}");
    assert_has(warnings, "ekctl user add NAME --no-password");
}

#[test]
fn empty_cluster_is_a_cause_until_the_old_data_is_back() {
    let work = Workspace::fixture("data-3.6");
    let won = r#""level":"info","msg":"8e9e05c52164694d became leader at term 2""#;
    let run = [START, r#""level":"info","msg":"starting local member""#, won, READY];
    write_log(&work, &run.repeat(2));
    let doctor = format!("ekutl doctor data --log {POD_LOG}");
    work.expect(0, "TZ=UTC touch -t 202401020304.06 data/member");
    assert_eq!(work.json(1, &doctor)["causeIds"], json!(["empty-cluster"]));
    // The old volume is mounted again, or its files are copied back.
    for time in ["202001010000", "202401020305"] {
        work.expect(0, &format!("TZ=UTC touch -t {time} data/member"));
        assert!(!work.json(0, &doctor).to_string().contains("empty cluster"), "{time}");
    }
}

#[test]
fn stalled_handshakes_blame_the_network_only_if_no_peer_is_reached() {
    let (work, _) = kubeadm_node();
    let listed =
        etcdkit::inspect::members(&work.path("node/var/lib/etcd"), None, &Default::default());
    let mut peers = listed.unwrap().log.unwrap().members;
    peers.retain(|_, it| !it.is_learner && it.name.as_deref() != Some("m0"));
    let lost = Vec::from_iter(peers.keys().map(|id| {
        format!(r#""level":"warn","msg":"peer became inactive","peer-id":"{id:x}","error":"EOF""#)
    }));
    let lost = Vec::from_iter(lost.iter().map(String::as_str));
    for (sender, lost, is_cause) in [
        ("127.0.0.1", &lost[..], true),
        ("127.0.0.1", &lost[1..], false),
        ("10.9.9.9", &lost[..], false),
    ] {
        let stalled = format!(
            r#""level":"warn","msg":"rejected connection","remote-addr":"{sender}:9","error":"read tcp: i/o timeout""#
        );
        write_log(&work, &[&[START, READY, &stalled], lost].concat());
        let report = work.json(is_cause.into(), DOCTOR);
        assert_eq!(report["steps"].to_string().contains("wrong MTU"), is_cause, "{report:#}");
    }
}

#[test]
fn only_member_that_gets_raft_messages_for_another_has_split_off() {
    let misaddressed = r#""level":"warn","msg":"rejected Raft message to mismatch member""#;
    let work = Workspace::fixture("data-3.6");
    let doctor = format!("ekutl doctor data --log {POD_LOG}");
    write_log(&work, &[START, READY, misaddressed]);
    assert_eq!(work.json(1, &doctor)["causeIds"], json!(["split-cluster"]));
    write_log(&work, &[START, READY, misaddressed, START, READY]);
    assert_eq!(work.json(0, &doctor)["causes"], json!([]));

    // A member with peers can get such a message for the member that it replaced.
    let (work, _) = kubeadm_node();
    write_log(&work, &[START, READY, misaddressed]);
    assert_eq!(work.json(0, DOCTOR)["causes"], json!([]));
}

#[test]
fn only_member_that_restarted_without_its_data_gets_a_warning() {
    let work = Workspace::fixture("data-3.6");
    let first = [START, r#""level":"info","msg":"starting local member""#, READY];
    for starts in [1, 2] {
        write_log(&work, &first.repeat(starts));
        let report = work.json(0, &format!("ekutl doctor data --log {POD_LOG}"));
        assert_eq!(
            report.to_string().contains("without its earlier data"),
            starts == 2,
            "{report}"
        );
    }
}

#[test]
fn data_of_another_member_is_not_adopted() {
    let work = bare_node();
    let listed =
        etcdkit::inspect::members(&work.path("node/var/lib/etcd"), None, &Default::default());
    let mut members = listed.unwrap().log.unwrap().members.into_values();
    let other = members
        .find(|it| {
            !it.is_learner
                && it.name.as_ref().is_some_and(|name| !["", "m0"].contains(&name.as_str()))
        })
        .unwrap();
    let (name, url) = (other.name.unwrap(), other.peer_urls.unwrap().remove(0));
    let urls = format!("ETCD_LISTEN_PEER_URLS={url}\nETCD_INITIAL_ADVERTISE_PEER_URLS={url}");
    write(
        &work,
        "node/etc/etcd.env",
        &format!("ETCD_DATA_DIR=/var/lib/etcd\nETCD_NAME={name}\n{urls}"),
    );
    let report = assert_cause(&work, "data of another member");
    assert_eq!(report["causeIds"], json!(["foreign-data"]));
    let own_endpoint = other.client_urls.unwrap().remove(0);
    for damage in ["true", "truncate -s 9000 snap/db", "cp ../db snap; rm wal/*"] {
        work.expect(
            0,
            &format!("cd node/var/lib/etcd/member; test -e ../db || cp snap/db ..; {damage}"),
        );
        let text = work.expect(1, DOCTOR).stdout;
        let removals: Vec<_> = text.lines().filter(|it| it.contains(" member remove ")).collect();
        let [removal] = removals[..] else { panic!("{damage}: {text}") };
        assert!(removal.contains(&format!("remove {name} ")), "{removal}");
        assert!(!removal.contains(&own_endpoint), "{removal}");
    }
}

#[test]
fn changed_configuration_leaves_the_outcome_open() {
    let work = bare_node();
    write_log(&work, &[START, &fatal("bind: address already in use")]);
    write(&work, "etcd.env", "ETCD_NAME=m0");
    let report =
        work.json(1, &format!("ekutl doctor node/var/lib/etcd --config etcd.env --log {POD_LOG}"));
    assert_eq!(report["start"], "unknown");
}

#[test]
fn own_view_of_the_file_system_dismisses_no_failure() {
    let work = Workspace::fixture("data-3.6");
    let data = work.path("data").display().to_string();
    write(&work, "etcd.env", &format!("ETCD_NAME=m0\nETCD_DATA_DIR='{data}'\n"));
    let doctor = format!("ekutl doctor --config etcd.env --log {POD_LOG}");
    let start = START.replace("3.5.21", "3.6.14");

    write_log(&work, &[&start, &fatal("open /data/.touch: read-only file system")]);
    let report = work.json(1, &doctor);
    assert_eq!([&report["start"], &report["causeIds"][0]], ["unknown", "storage-error"]);
    assert_has(&report["causes"], "read-only file system");
    assert_has(&report["steps"], &format!("add {data} to ReadWritePaths"));

    write_log(&work, &[&start, &fatal("write /data/.touch: no space left on device")]);
    let report = work.json(2, &doctor);
    assert_eq!(report["start"], "unknown");
    assert_has(&report["warnings"], "no space left on device");
}

#[test]
#[ignore = "needs the right to mount a file system"]
fn manual_full_and_read_only_file_systems_are_causes() {
    let work = Workspace::fixture("data-3.6");
    write(&work, "etcd.env", &format!("ETCD_DATA_DIR={}\n", work.path("disk").display()));
    for (code, change, expected) in [
        (1, "fallocate -l 70M disk/other", "is full"),
        (1, "fallocate -l 70M disk/member/snap/db.tmp.1", "defragmentation takes 73 MB"),
        (0, "fallocate -l 70M disk/member/wal/0.tmp", "has allocated its next WAL segment"),
        (1, "mount -o remount,ro disk", "is read-only"),
    ] {
        let setup = format!(
            "mkdir -p disk; mount -t tmpfs -o size=100M none disk; cp -R data/member disk; {change}"
        );
        let line = format!("unshare -m sh -ec '{setup}; \"$@\"' - ekutl doctor --config etcd.env");
        assert_has(&work.json(code, &line), expected);
    }
    let setup = "mount -t tmpfs -o size=20M none disk; cp -R data/member disk; \
        truncate -s 64000000 disk/member/wal/*.wal; truncate -s +16M disk/member/snap/db; \
        ! cat /dev/zero >disk/other";
    let line = format!("unshare -m sh -ec '{setup}; \"$@\"' - ekutl doctor --config etcd.env");
    assert_has(&work.json(1, &line), "is full");
}

#[test]
#[ignore = "needs the right to mount a file system"]
fn manual_compaction_needs_room_only_for_the_live_keys() {
    let work = Workspace::fixture("data-3.6");
    let fill = "head -c 1000000 /dev/zero | tr -c x x >value; while ekctl put k <value; do :; done";
    work.expect(
        0,
        &format!("ekd run --data-dir full --quota-backend-bytes 110000000 -- sh -c '{fill}'"),
    );
    write(&work, "etcd.env", &format!("ETCD_DATA_DIR={}\n", work.path("disk").display()));
    let setup = "mkdir disk; mount -t tmpfs -o size=500M none disk; cp -R full/member disk; \
        fallocate -l $(($(df -B1 --output=avail disk | tail -1) - 80000000)) disk/other";
    let line = format!("unshare -m sh -ec '{setup}; \"$@\"' - ekutl doctor --config etcd.env");
    assert_has(&work.json(0, &line), "defrag --compact --disarm --command-timeout");
}

#[test]
fn config_file_replaces_flags_and_variables() {
    let work = bare_node();
    let unit = "[Service]\nEnvironment=ETCD_NAME=m0 ETCD_SNAPSHOT_COUNT=5\n\
                ExecStart=/usr/bin/etcd --config-file=/etc/e.yml --quota-backend-bytes=9000000\n";
    write(&work, "node/etc/systemd/system/etcd.service", unit);
    write(&work, "node/etc/e.yml", "name: m0\ndata-dir: /var/lib/etcd\nforce-new-cluster: true\n");
    let report = assert_cause(&work, "--force-new-cluster is set");
    assert_has(&report["warnings"], "ignores --quota-backend-bytes, ETCD_SNAPSHOT_COUNT, because");
    assert_has(&report["steps"], "from node/etc/e.yml before");
}

#[test]
fn empty_peer_section_stops_etcd_since_3_6() {
    let work = Workspace::fixture("data-3.5");
    write(&work, "e.yml", "name: m0\nclient-transport-security:\npeer-transport-security:\n");
    for (version, code, list) in [("3.5", 0, "warnings"), ("3.6", 1, "causes")] {
        let line = format!("ekutl doctor data --config e.yml --etcd-version {version}");
        assert_has(&work.json(code, &line)[list], "peer-transport-security is empty");
    }
}

#[test]
fn loopback_listener_contradicts_a_remote_client_url() {
    let (work, _) = kubeadm_node();
    write(&work, MANIFEST, &POD.replace("0.0.0.0:2379", "127.0.0.1:2379"));
    assert_has(&work.json(0, DOCTOR)["warnings"], "--listen-client-urls has only loopback");
}
