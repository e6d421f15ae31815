//! No report quotes a secret, wherever it comes from.

use serde_json::json;

use super::node::{DOCTOR, MANIFEST, POD_LOG, START, fatal, kubeadm_node, write, write_log};
use crate::recovery::workspace::Workspace;
use crate::support::assertions::assert_has;
use crate::support::sweep;

const RESTORE: &str = "ekutl snapshot restore node/var/lib/etcd/member/snap/db --skip-hash-check \
    --data-dir restored";

/// Runs a command in each of its forms. Each must print `evidence`, and none the secret.
#[track_caller]
fn assert_hidden(work: &Workspace, command: &str, evidence: &str) {
    for form in sweep::last_or_all(["", "--all", "-w json"]) {
        let outcome = work.run(&command.replace("FORM", form));
        let text = outcome.stdout + &outcome.stderr;
        assert_has(&text, evidence);
        assert!(!text.contains("canary"), "{command} {form}: {text}");
    }
}

#[test]
fn planted_secrets_stay_out_of_every_report() {
    let (work, _) = kubeadm_node();
    let (doctor, logs) = (&format!("{DOCTOR} FORM"), &format!("ekutl logs {POD_LOG} FORM"));

    for (error, evidence) in [
        (r#"parse \"root:canary@a:1\": invalid port"#, "invalid port"),
        ("Get https://root:canary@a/b?c=canary: connection refused", "connection refused"),
        ("open -----BEGIN EC PRIVATE KEY-----canary: file name too long", "name too long"),
    ] {
        let warning = format!(r#""level":"error","msg":"new","error":"{error}""#);
        for record in [fatal(error), warning] {
            write_log(&work, &[START, &record]);
            assert_hidden(&work, doctor, evidence);
            assert_hidden(&work, logs, evidence);
        }
    }
    write(&work, POD_LOG, "Error: etcdctl user add root canary: permission denied\n");
    assert_hidden(&work, doctor, "permission denied");
    assert_hidden(&work, logs, "permission denied");

    write_log(&work, &[START]);
    work.expect(
        0,
        &format!("sed -i 's|https://10.0.0.1|https://root:canary@10.0.0.1|' {MANIFEST}"),
    );
    assert_hidden(&work, doctor, "m0");

    // A member has a login in its stored peer URL, and another one in the URL that it moved to.
    let (old, new) = ("http://root:canary@10.0.0.1:2380", "http://root:canary@10.0.0.3:2380");
    let cluster = format!("--initial-cluster a={old},b=http://root:canary@10.0.0.2:2380");
    work.expect(0, &format!("{RESTORE} {cluster} --name a --initial-advertise-peer-urls {old}"));
    let settings =
        format!("name: a\nlisten-peer-urls: {new}\ninitial-advertise-peer-urls: {new}\n");
    write(&work, "moved.yml", &settings);
    let moved = "ekutl doctor restored --config moved.yml FORM";
    assert_hidden(&work, moved, "--peer-urls http://10.0.0.3:2380");
    assert_hidden(&work, "ekutl doctor restored --quorum-lost FORM", "a=http://10.0.0.1:2380");
    let listed = format!("--initial-advertise-peer-urls {old} --advertise-client-urls {old}");
    let listed = listed.replace("10.0.0.1:2380", "127.0.0.1:1");
    let served = format!("ekd run {listed} -- ekctl doctor --sample 0 FORM");
    assert_hidden(&work, &served, "http://127.0.0.1:1 of default is a peer URL");

    let selected = format!("ekd run -- ekctl doctor --member {old} FORM");
    assert_hidden(&work, &selected, "no member has the name");
    let contexts = format!("contexts:\n  a:\n    endpoints: {old}\n    password: canary\n");
    write(&work, "home/ekctl/config.yaml", &contexts);
    assert_hidden(&work, "XDG_CONFIG_HOME=$PWD/home ekctl doctor --context a FORM", "line 3");

    let key = format!("LS0tLS1CRUdJT{}", "canary".repeat(20));
    write(&work, "key.env", &format!("ETCD_CERT_FILE=/{key}\nETCD_KEY_FILE={key}\n"));
    assert_hidden(&work, "ekutl doctor --config key.env FORM", "instead of its path");

    let error = r#"exec: "etcd --discovery-password canary": executable file not found in $PATH"#;
    let inspect = json!([{
        "Id": "a".repeat(64), "Name": "/etcd", "Path": "etcd --discovery-password canary", "Args": [],
        "State": {"Status": "created", "Running": false, "Error": error},
        "Config": {"Image": "etcd", "Env": ["ETCD_ROOT_PASSWORD=canary"]},
    }]);
    write(&work, "inspect.json", &inspect.to_string());
    let script = "#!/bin/sh\ncase $1 in inspect) cat inspect.json;; ps) ;; \
        *) echo 'cannot run ETCDCTL_USER=root:canary: permission denied' >&2; exit 1;; esac\n";
    write(&work, "script", script);
    work.expect(0, "install -D script bin/docker");
    let container = |command| format!("PATH=$PWD/bin:$PATH ekutl {command} --container etcd FORM");
    assert_hidden(&work, &container("doctor"), "executable file not found");
    assert_hidden(&work, &container("logs"), "permission denied");

    for url in [
        "http://root:canary@127.0.0.1:1",
        "root:canary@127.0.0.1:1",
        "http://root:canary,canary/@127.0.0.1:1",
        "http://127.0.0.1:1?token=canary",
    ] {
        let flags = "--dial-timeout 1s --command-timeout 1s --sample 0 FORM";
        assert_hidden(
            &work,
            &format!("ekctl doctor --debug --endpoints {url} {flags}"),
            "127.0.0.1:1",
        );
        let served = format!("ekd run -- ekctl doctor --metrics-urls {url} {flags}");
        assert_hidden(&work, &served, "127.0.0.1:1");
    }
}

#[test]
fn connection_errors_of_other_commands_hide_the_login() {
    let work = Workspace::fixture("data-3.5");
    for login in ["http://u:canary", "u:canary", "http://u:canary,canary/"] {
        for command in ["get a", "endpoint status", "endpoint health", "defrag", "snapshot save s"]
        {
            let line =
                format!("ekctl {command} --command-timeout 1s --endpoints {login}@127.0.0.1:1");
            let text = work.expect(0, &format!("{line} 2>&1 || true")).stdout;
            assert!(text.contains("127.0.0.1:1") && !text.contains("canary"), "{line}: {text}");
        }
    }
}

#[test]
fn doctor_accepts_only_the_logins_that_other_commands_ignore() {
    let work = Workspace::fixture("data-3.5");
    for (login, works) in [("http://u:p", true), ("http://u:p/q", false), ("u:p", false)] {
        for (command, failure) in [("get a", 1), ("doctor --sample 0", 2)] {
            let line = format!("ekctl {command} --endpoints {login}@${{ETCDCTL_ENDPOINTS#*//}}");
            work.expect(if works { 0 } else { failure }, &format!("ekd run -- sh -c '{line}'"));
        }
    }
}

#[test]
fn invalid_login_is_a_warning_if_another_endpoint_works() {
    let work = Workspace::fixture("data-3.5");
    for login in ["u:canary", "http://u:canary/canary", "http://u:canary,canary"] {
        for (other, code) in [("$ETCDCTL_ENDPOINTS", 0), ("127.0.0.1:2", 2)] {
            let line = format!("ekctl doctor --sample 0 --endpoints {other},a,{login}@127.0.0.1:1");
            let outcome = work.expect(code, &format!("ekd run -- sh -c '{line}'"));
            let report = if code == 0 { &outcome.stdout } else { &outcome.stderr };
            assert_has(report, "[hidden item 2]");
            assert_has(report, "[hidden item 3]: the address is invalid");
            assert_has(&outcome.stderr, "127.0.0.1:1 has an invalid user:password@ prefix");
            let text = outcome.stdout + &outcome.stderr;
            assert!(!text.contains("canary"), "{text}");
        }
    }
}

#[test]
fn restore_in_place_keeps_the_login_of_a_stored_url() {
    let (work, _) = kubeadm_node();
    let url = "http://root:canary@10.0.0.1:2380";
    let flags = format!("--name a --initial-cluster a={url} --initial-advertise-peer-urls {url}");
    work.expect(0, &format!("{RESTORE} {flags} && {RESTORE} --in-place"));
    assert_has(&work.expect(0, "ekutl members restored -w json").stdout, url);
}

/// etcd rejects a list that has a URL twice, or that lacks the login of a member's URL.
#[test]
fn member_without_its_wal_rejoins_with_a_list_that_etcd_accepts() {
    let plain = "m1=https://10.0.0.2:2380,m0=https://10.0.0.1:2380";
    for (login, is_copy, list) in
        [("", false, plain), ("", true, plain), ("root:canary@", false, "ETCD_INITIAL_CLUSTER")]
    {
        let (work, _) = kubeadm_node();
        let own = format!("--initial-advertise-peer-urls=https://{login}10.0.0.1:2380");
        let rest = if is_copy {
            "--name m1 --initial-advertise-peer-urls https://10.0.0.2:2380".to_owned()
        } else {
            format!("--name m0 {own}; rm restored/member/wal/*")
        };
        let cluster = plain.replace("//", &format!("//{login}"));
        work.expect(
            0,
            &format!(
            "{RESTORE} --initial-cluster {cluster} {rest}
            rm -r node/var/lib/etcd; mv restored node/var/lib/etcd; echo '    - {own}' >>{MANIFEST}"
        ),
        );
        let report = work.expect(1, DOCTOR).stdout;
        assert_has(&report, "member remove m0 ");
        assert_has(&report, &format!(r"|\1={list}\n"));
        assert!(!report.contains("canary"), "{report}");
    }
}
