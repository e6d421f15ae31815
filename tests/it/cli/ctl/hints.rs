//! Warnings and hints for common mistakes.

use super::harness::call;
use crate::support::certificates::{Authority, acceptor};
use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::shell::bash;

#[test]
fn common_mistakes_get_advice() {
    for (command, advice) in [
        ("ekctl --user app: get k", "the password is empty, so --user is ignored"),
        ("ekctl snapshot save a.db.gz", "not compressed; add --compress gzip"),
        ("ekctl lease grant 1500ms", "hint: give the TTL in whole seconds"),
        ("ekctl put k v --lease 1f", "hint: the lease has expired or was revoked"),
        ("ekctl put k", "hint: stdin was empty"),
        ("ekctl elect job", "hint: give a value to campaign with"),
        ("echo 'version(\"k\") = 0' | ekctl txn", "hint: quote the key and the value"),
        ("head -c 3000000 /dev/zero | ekctl put k", "hint: this is the client's limit"),
        ("head -c 1800000 /dev/zero | ekctl put k", "start etcd with a higher --max-request-bytes"),
        ("ekctl make-mirror a:1 b:1", "hint: separate the destination's endpoints with commas"),
        (
            "ekctl put k v; ekd run --auto-mtls -- sh -c 'unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY; ekctl --endpoints $0 make-mirror $ETCD_ENDPOINT' $ETCD_ENDPOINT",
            "hint: pass the server's CA certificate with --dest-cacert FILE",
        ),
        (
            "ekctl context add ro --read-only --endpoints $ETCD_ENDPOINT; ekctl --context ro bench watch",
            "is read-only, so the Put request was not sent",
        ),
        (
            "ekctl lock job --ttl 3 --on-loss warn -- sh -c 'ekctl lease revoke ${ETCD_LOCK_KEY#*/}; until grep -q lost log; do sleep 0.1; done' 2>log; cat log >&2",
            "lost the lock, but the command is still running",
        ),
        ("ekctl get --prefix --keys-only", "pass '' as the key"),
        ("ekutl get --prefix a.db", "pass '' as the key"),
        ("touch a.db; ekutl tree a.db /absent/", "`ekutl tree PREFIX FILE`"),
        ("touch a.db; ekutl grep a.db text", "`ekutl grep PATTERN FILE`"),
        ("touch a.db; ekutl history a.db key", "`ekutl history KEY FILE`"),
        ("ekd --from a.db --auto-auth", "ekutl auth reset-root"),
        ("ekd run --port $EKD_PORT -- true", "also needs its own --name"),
        ("ekctl --endpoints unix:none --user a:b doctor", "a password login needs a quorum"),
    ] {
        let home = tempfile::tempdir().unwrap();
        std::fs::write(home.path().join("script"), command).unwrap();
        let stderr = bash(home.path(), "ekd run -- sh script 2>&1 >/dev/null || true");
        assert!(stderr.contains(advice), "{command}: {stderr}");
    }
}

/// Each hint is pasted into a shell whose current context is another server.
#[test]
fn printed_write_reaches_the_server_of_its_command() {
    let script = r#"ekctl context add prod --use --endpoints $ETCDCTL_ENDPOINTS >&2
        state() { ekctl --context prod endpoint status -w json | jq '.[0].Status.raftIndex'; }
        before=$(state); unset ETCDCTL_ENDPOINTS
        url=$(ekd start --port 0); trap 'ekd stop' EXIT
        follow() { eval "$(ETCDCTL_ENDPOINTS=$url ekctl "$@" 2>&1 | grep -o "ekctl --[^\`']*")"; }
        ekctl --endpoints $url put /b/a 1
        follow check perf --prefix /b/
        ekctl --endpoints $url user add root:pw >&2; ekctl --endpoints $url auth enable >&2
        echo '{auth: false, roles: {app: []}}' >access.yaml; echo pw >password
        follow auth apply access.yaml --user root --password-file password
        test "$(state)" = "$before""#;
    let home = tempfile::tempdir().unwrap();
    std::fs::write(home.path().join("script"), script).unwrap();
    let output = bash(home.path(), "ekd run -- bash -e script");
    assert_eq!(output, "OK\n1\nAuthentication Disabled\n");
}

#[tokio::test(flavor = "multi_thread")]
async fn hints_describe_the_client_certificate() {
    let (authority, directory) = (Authority::new(), tempfile::tempdir().unwrap());
    let tls = acceptor(&authority.issue(&["127.0.0.1"]), Some(&authority));
    let deny = |exchange: Exchange| exchange.reject(7, "etcdserver: permission denied");
    let fake = FakeServer::start_with(Some(tls), deny).await;
    let flag = |name: &str, text: &str| {
        std::fs::write(directory.path().join(name), text).unwrap();
        format!("--{name}={}", directory.path().join(name).display())
    };
    for (year, advice) in [(4000, r#"hint: the user is "app", the common"#), (2021, "; renew it")] {
        let pair = authority.issue_with(&[], |params| {
            params.distinguished_name.push(rcgen::DnType::CommonName, "app");
            params.not_after = rcgen::date_time_ymd(year, 2, 3);
        });
        let files = [("cacert", &authority.pem()), ("cert", &pair.cert), ("key", &pair.key)];
        let [ca, cert, key] = files.map(|(name, text)| flag(name, text));
        call("ekctl", &fake, &["get", "k", &ca, &cert, &key], "").await.exits(1).warns(advice);
    }
}
