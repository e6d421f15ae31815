//! Tests of `ekctl context`.

use std::fs;
use std::path::{Path, PathBuf};

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call_in, command_as, ekctl, outcome, run, unexpected};
use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::responses::{header, pair};
use crate::support::shell::bash;

#[tokio::test(flavor = "multi_thread")]
async fn context_selects_the_cluster() {
    let fake = FakeServer::start(|exchange| async move {
        let kvs = vec![pair("k", "v", 2)];
        exchange.answer(&RangeResponse { header: header(2), kvs, more: false, count: 1 }).await;
    })
    .await;
    let home = tempfile::tempdir().unwrap();
    let at = |args: Vec<String>| {
        let (fake, home) = (&fake, home.path());
        async move {
            let args: Vec<&str> = args.iter().map(String::as_str).collect();
            call_in("ekctl", fake, &args, "", Some(home)).await
        }
    };
    let words = |text: &str| text.split(' ').map(str::to_owned).collect::<Vec<_>>();
    let endpoints = format!("--endpoints={}", fake.address);
    let file = home.path().join("ekctl/config.yaml");
    assert_eq!(
        at(words(&format!("context add one {endpoints}"))).await,
        outcome(&format!("context one is the current context, in {}\n", file.display()), "", 0)
    );
    assert_eq!(at(words("context add two --endpoints=127.0.0.1:1")).await.code, 0);
    let list = format!("* one, {}, \n  two, 127.0.0.1:1, \n", fake.address);
    assert_eq!(at(words("context list")).await, outcome(&list, "", 0));
    assert_eq!(at(words("get k")).await, outcome("k\nv\n", "", 0));
    let refused = at(words("get k --context two")).await;
    assert_eq!((refused.code, refused.stderr.contains("connection refused")), (1, true));
    assert!(refused.stderr.ends_with("note: the endpoints come from context two\n"), "{refused:?}");
    let unknown = at(words("get k --context three")).await;
    assert!(unknown.stderr.contains("there is no context \"three\""), "{unknown:?}");
    assert_eq!(at(words("context use two")).await.code, 0);
    assert_eq!(at(words("get k")).await.code, 1);
    // The password of the current context must not go to another cluster.
    let guarded = "context add guarded --endpoints=127.0.0.1:1 --user=root";
    let mut guarded = words(&format!("{guarded} --use --password-command=CMD"));
    *guarded.last_mut().unwrap() = "--password-command=echo ASKED >&2; echo pw".to_owned();
    assert_eq!(at(guarded).await.code, 0);
    assert!(at(words("get k")).await.stderr.contains("ASKED"));
    let address = fake.address.to_string();
    // `--context` conflicts with flags that name another cluster, and overrides such variables.
    for flag in [&*endpoints, "--discovery-srv=a..b"] {
        let both = at(words(&format!("get k --context guarded {flag}"))).await;
        let part = "name different clusters";
        assert!(both.code == 128 && both.stderr.contains(part), "{both:?}");
        assert!(!both.stderr.contains("ASKED"), "{both:?}");
    }
    let own = at(words("get k --context guarded --endpoints=127.0.0.1:1")).await;
    assert!(own.code == 2 && own.stderr.contains("ASKED"), "{own:?}");
    for (variables, part, reached) in [
        (&[("ETCDCTL_ENDPOINTS", &*address)][..], "the endpoints come from context guarded", false),
        (&[("ETCDCTL_DISCOVERY_SRV", "a..b")], "the endpoints come from context guarded", false),
        (
            &[("ETCDCTL_ENDPOINTS", &*address), ("ETCDCTL_CONTEXT", "guarded")],
            "ETCDCTL_ENDPOINTS overrides context guarded",
            true,
        ),
    ] {
        let typed = ["get", "k", "--context=guarded"];
        let typed = if reached { &typed[..2] } else { &typed[..] };
        let output = command_as("ekctl")
            .args(typed)
            .env("XDG_CONFIG_HOME", home.path())
            .envs(variables.iter().copied())
            .output()
            .unwrap();
        let stderr = String::from_utf8(output.stderr).unwrap();
        assert_eq!((output.status.success(), stderr.contains(part)), (reached, true), "{stderr}");
        assert_eq!(stderr.contains("ASKED"), !reached, "{stderr}");
        assert_eq!(stderr.contains("127.0.0.1:1: connection refused"), !reached, "{stderr}");
    }
    let elsewhere = at(words("get k --discovery-srv=a..b")).await;
    assert!(elsewhere.code != 0 && !elsewhere.stderr.contains("ASKED"), "{elsewhere:?}");
    assert_eq!(at(words("context remove guarded")).await.code, 0);
    // Flags override the current context.
    assert_eq!(at(words(&format!("get k {endpoints}"))).await, outcome("k\nv\n", "", 0));
    assert_eq!(at(words("context show one")).await.code, 0);
    let kept = at(words("context add three --endpoints=127.0.0.1:1 --user=root:pw")).await;
    assert!(kept.stderr.contains("--store-password"), "{kept:?}");
    // A relative path is saved as an absolute path.
    let add = "context add four --endpoints=127.0.0.1:1 --user=root --password-file=";
    assert_eq!(at(words(&format!("{add}Cargo.toml"))).await.code, 0);
    let shown = at(words("context show four")).await.stdout;
    let absolute = std::env::current_dir().unwrap().join("Cargo.toml");
    assert!(shown.contains(absolute.to_str().unwrap()), "{shown}");
    let missing = at(words(&format!("{add}Cargo.none --force"))).await;
    assert!(missing.code == 128 && missing.stderr.contains("Cargo.none: No such"), "{missing:?}");
    assert_eq!(at(words("context remove two")).await.code, 0);
    // With `--wait-for-ready`, a refused connection is retried until the timeout.
    let waiting = "get k --endpoints=127.0.0.1:1 --wait-for-ready --command-timeout=300ms";
    let waited = at(words(waiting)).await;
    assert!(waited.stderr.contains("timed out after"), "{waited:?}");
    // Compatibility mode has no contexts.
    let original = call_in("etcdctl", &fake, &["context", "list"], "", Some(home.path())).await;
    assert_eq!((original.code, original.stdout.as_str()), (1, ""));
    std::fs::write(&file, "contexts: [").unwrap();
    let broken = at(words("get k")).await;
    assert_eq!((broken.code, broken.stderr.contains("config.yaml")), (128, true), "{broken:?}");
}

#[test]
fn concurrent_adds_are_all_saved() {
    const ALL: usize = 12;
    let home = tempfile::tempdir().unwrap();
    let done: Vec<_> = std::thread::scope(|scope| {
        let add = |nth: usize| {
            let words = ["context", "add", &format!("c{nth}"), "--endpoints=127.0.0.1:1"];
            run("ekctl", &words.map(str::to_owned), "", Some(home.path()))
        };
        let threads: Vec<_> = (0..ALL).map(|nth| scope.spawn(move || add(nth))).collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).collect()
    });
    for output in done {
        assert!(output.status.success(), "{output:?}");
    }
    let list = run("ekctl", &["context", "list"].map(str::to_owned), "", Some(home.path()));
    assert_eq!(String::from_utf8(list.stdout).unwrap().lines().count(), ALL);
}

#[tokio::test(flavor = "multi_thread")]
async fn every_connection_flag_is_saved_and_applied() {
    let fake = FakeServer::start(unexpected).await;
    let home = tempfile::tempdir().unwrap();
    let flags = [
        "discovery-srv-name=staging",
        "insecure-discovery=false",
        "dial-timeout=31s",
        "command-timeout=32s",
        "keepalive-time=33s",
        "keepalive-timeout=34s",
        "max-request-bytes=1000",
        "max-recv-bytes=2000",
        "wait-for-ready=true",
    ];
    let add = format!("context add c --endpoints={}", fake.address);
    assert_eq!(ekctl(&format!("{add} --{}", flags.join(" --")), home.path()).code, 0);
    let applied = ekctl("get k --debug", home.path()).stderr.to_lowercase().replace('_', "-");
    for flag in flags {
        assert!(applied.contains(&format!("etcdctl-{flag}\n")), "{flag}: {applied}");
    }
    for flags in [
        "--auth-jwt-token=t",
        "--context=c",
        "--password-command=true",
        "--user=u:p --store-password --password-command=true",
    ] {
        assert_eq!(ekctl(&format!("{add} --force {flags}"), home.path()).code, 128, "{flags}");
    }
    ekctl(&format!("{add} --force --auth-jwt-token=t --store-password"), home.path());
    assert!(ekctl("context show", home.path()).stdout.ends_with("auth-jwt-token: \"***\"\n"));
}

#[tokio::test(flavor = "multi_thread")]
async fn password_file_may_have_a_bom() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        let request: AuthenticateRequest = exchange.message().await.unwrap();
        exchange.reject(3, &format!("received <{}>", request.password.escape_default())).await;
    })
    .await;
    let home = tempfile::tempdir().unwrap();
    let file = home.path().join("password");
    for content in [&b"\xef\xbb\xbfpw\r\n"[..], b"\xff\xfep\0w\0\r\0\n\0"] {
        fs::write(&file, content).unwrap();
        let flags = format!("--endpoints={} --password-file={}", fake.address, file.display());
        assert_eq!(ekctl(&format!("context add c --force --user=u {flags}"), home.path()).code, 0);
        let got = ekctl("get k", home.path());
        assert!(got.stderr.contains("received <pw>"), "{got:?}");
    }
}

fn create(root: &Path, file: &str, content: &str) {
    let path = root.join(file);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, content).unwrap();
}

/// Imports from a relative path to `root`. Returns the saved context, or the error.
fn import(root: &Path, args: &str) -> String {
    let up: PathBuf = std::env::current_dir().unwrap().iter().skip(1).map(|_| "..").collect();
    let relative = up.join(root.strip_prefix("/").unwrap());
    let got =
        ekctl(&format!("context import {args} --force --use --root={}", relative.display()), root);
    if got.code == 0 { ekctl("context show", root).stdout } else { got.stderr }
}

#[test]
fn import_finds_certificates() {
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    let error = import(root, "kubeadm");
    assert!(error.contains("etcd/ca.crt") && error.contains("control plane"), "{error}");
    create(root, "etc/kubernetes/pki/etcd/ca.crt", "");
    // Each pair is preferred over the ones before it.
    for stem in ["etcd/server", "apiserver-etcd-client", "etcd/healthcheck-client"] {
        create(root, &format!("etc/kubernetes/pki/{stem}.crt"), "");
        create(root, &format!("etc/kubernetes/pki/{stem}.key"), "");
        let saved = import(root, "kubeadm");
        assert!(
            saved.starts_with("name: kubeadm\n") && saved.contains(&format!("{stem}.key")),
            "{saved}"
        );
        assert_eq!(saved.matches(": \"/").count(), 3, "paths must be absolute: {saved}");
    }
    let saved = import(root, "kubeadm --pod kube-system/etcd --kube-context none --name pod");
    assert!(saved.contains("etcd/ca.crt") && saved.contains("healthcheck-client.key"), "{saved}");
    assert!(import(root, "rke2").contains("rke2/server/tls"));
    assert!(import(root, "minikube").contains("kubeadm, k3s, rke2"));
}

#[test]
fn import_reads_the_variables_of_a_pod() {
    let directory = tempfile::tempdir().unwrap();
    let env = "[{name: ETCD_LISTEN_CLIENT_URLS, value: 'http://$(IP):1,http://0.0.0.0:4001'}]";
    let pod = format!("spec:\n  containers:\n  - command: [etcd]\n    env: {env}\n");
    create(directory.path(), "etc/kubernetes/manifests/etcd.yaml", &pod);
    let saved = import(directory.path(), "kubeadm");
    assert!(saved.contains("http://127.0.0.1:4001"), "{saved}");
}

#[test]
fn import_reads_the_manifest() {
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    for file in ["ca.crt", "server.crt", "server.key", "client.crt", "client.key"] {
        create(root, &format!("certs/{file}"), "");
    }
    for (urls, endpoint) in [
        ("https://[fd00::77]:2379,https://[::1]:2379", "https://[::1]:2379"),
        ("https://0.0.0.0:4001", "https://127.0.0.1:4001"),
        ("https://192.0.2.7:2379", "https://192.0.2.7:2379"),
    ] {
        let command =
            format!("[etcd, '--listen-client-urls={urls}', --trusted-ca-file, /certs/ca.crt]");
        create(
            root,
            "etc/kubernetes/manifests/etcd.yaml",
            &format!("spec:\n  containers:\n  - command: {command}\n"),
        );
        let security = "client-transport-security:\n  trusted-ca-file: /certs/ca.crt";
        create(
            root,
            "var/lib/rancher/k3s/server/db/etcd/config",
            &format!("listen-client-urls: {urls}\n{security}\n"),
        );
        for distribution in ["kubeadm", "k3s"] {
            let saved = import(root, distribution);
            assert!(saved.contains(&format!("endpoints: [\"{endpoint}\"]")), "{saved}");
            assert!(saved.contains("/certs/ca.crt"), "{saved}");
        }
    }
    assert!(import(root, "kubeadm --endpoints=https://h:1").contains("[\"https://h:1\"]"));
}

#[test]
fn no_command_prints_a_saved_secret() {
    let home = tempfile::tempdir().unwrap();
    let file = home.path().join(".config/ekctl/config.yaml");
    let added =
        bash(home.path(), "ekctl context add a --endpoints http://u:canary@127.0.0.1:1 2>&1");
    assert!(added.contains("not saved"), "{added}");
    assert!(!(added + &fs::read_to_string(&file).unwrap()).contains("canary"));
    for (settings, shown) in [
        ("user: 'root:canary'", "root:***"),
        ("user: root, password-command: TOKEN=canary false", "password-command \"***\""),
        ("user: root, password-command: false canary", "password-command \"false ***\""),
        ("auth-jwt-token: canary", "http://127.0.0.1:1"),
        ("password:canary", "line 1"),
        ("password: *canary", "line 1"),
        ("password: one,canary", "line 1"),
    ] {
        let endpoints = "endpoints: ['http://u:canary@127.0.0.1:1', 'u:canary@127.0.0.1:2']";
        fs::write(&file, format!("contexts: {{a: {{{endpoints}, {settings}}}}}")).unwrap();
        let script = "for line in 'context '{list,show}' -w '{simple,json} 'get k --debug'; do
            ekctl --context a $line 2>&1 || true
        done";
        let output = bash(home.path(), script);
        assert!(output.contains(shown) && !output.contains("canary"), "{output}");
    }
}
